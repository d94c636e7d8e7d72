"""Checks lines of `TOPIC JSON` from stdin, and exits with 1 if there is a problem or no order.

Two topics begin a new run. `layout` has a LIF file, or null for none. `types` may follow it, and has an object from
serial numbers to vehicleTypeIds. Topics other than these, orders and instant actions are skipped.
"""

from __future__ import annotations

import json
import sys
from collections import Counter
from collections.abc import Iterable
from typing import NoReturn

from .messages import Checker
from .rules import VERSIONS

SHOWN = 20


def _refuse(constant: str) -> NoReturn:
    raise ValueError(f"{constant} is not JSON")


def main(lines: Iterable[str]) -> int:
    decode = json.JSONDecoder(parse_constant=_refuse).decode
    checker, layout = Checker(), None
    orders: Counter[str] = Counter()
    instant = count = 0
    for number, line in enumerate(lines, 1):
        # A manufacturer's name may have a space, so the topic ends before the brace.
        cut = line.find(" {") if " {" in line else line.find(" ")
        topic = line[:cut] if cut >= 0 else line.strip()
        if topic not in ("layout", "types") and not topic.endswith(("/order", "/instantActions")):
            continue
        try:
            value = decode(line[len(topic) :])
        except ValueError as error:
            problems = [f"json: {error} [{topic}]"]
        else:
            if topic == "layout":
                checker, layout = Checker(value), value
                continue
            if topic == "types":
                checker = Checker(layout, value)
                continue
            problems = checker.check(topic, value)
            if topic.endswith("/order"):
                orders[str(value.get("version") if isinstance(value, dict) else None)] += 1
            else:
                instant += 1
        for problem in problems[: max(0, SHOWN - count)]:
            print(f"line {number}: {problem}")
        count += len(problems)
    versions = ", ".join(f"{orders[version]} of {version}" for version in VERSIONS)
    print(f"{sum(orders.values())} orders, {instant} instant actions, {count} problems (orders: {versions})")
    return 1 if count or not orders else 0


if __name__ == "__main__":
    sys.exit(main(sys.stdin))

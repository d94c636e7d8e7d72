"""Run in the parent folder: python3 -m unittest checker.test_checker"""

from __future__ import annotations

import contextlib
import io
import json
import unittest
from collections.abc import Iterator
from typing import Any

from . import Checker
from .__main__ import main
from .cases import cases
from .rules import SECTIONS, V21, V30, VERSIONS, Json
from .samples import GONE, action, curve, edit, instant, layout, order, topic


def paths(value: Any, prefix: str = "") -> Iterator[str]:
    items = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, item in items:
        yield f"{prefix}{key}"
        yield from paths(item, f"{prefix}{key}.")


class Rules(unittest.TestCase):
    def test_an_order_of_each_version_passes(self) -> None:
        for version in VERSIONS:
            message = order(version)
            self.assertEqual(Checker(layout(), {"s": "truck"}).check(topic(message), message), [])

    def test_each_case_breaks_only_its_rule(self) -> None:
        for version in VERSIONS:
            for number, case in enumerate(cases(version)):
                with self.subTest(version=version, number=number, rule=case.rule):
                    checker = Checker(case.layout, {"s": case.vehicle_type} if case.vehicle_type else None)
                    *before, last = [checker.check(case.topic or topic(message), message) for message in case.messages]
                    self.assertFalse(any(before), before)
                    self.assertEqual([problem.split()[0] for problem in last], [case.rule] if case.rule else [], last)

    def test_each_rule_of_each_version_has_a_case(self) -> None:
        for column, version in enumerate(VERSIONS):
            rules = {rule for rule, sections in SECTIONS.items() if sections[column]}
            self.assertEqual({case.rule for case in cases(version) if case.rule}, rules)

    def test_a_problem_cites_the_section_of_its_version(self) -> None:
        for version, section in ((V21, "6.6.1"), (V30, "6.1.1")):
            message = order(version, "ab")
            self.assertIn(f"released (VDA 5050 {version}, {section}): ", Checker().check(topic(message), message)[0])

    def test_a_caller_may_change_a_message_after_the_check(self) -> None:
        checker, message = Checker(), order(V21)
        checker.check(topic(message), message)
        message["nodes"][0]["nodePosition"]["x"] = 9
        self.assertIn("same-update", checker.check(topic(message), message)[0])

    def test_no_wrong_value_raises(self) -> None:
        values: list[Any] = [GONE, None, True, -1, 0.5, "", [], {}, [None]]
        for version in VERSIONS:
            curved = edit(order(version), "edges.0.trajectory", curve(1, [0, 0, 1, 1], 0, 1))
            for message in (curved, instant(version, action("cancelOrder", orderId="o"))):
                for path in paths(message):
                    checker = Checker(layout(), {"s": "truck"})
                    for value in values:
                        checker.check(topic(message), edit(message, path, value))


class CommandLine(unittest.TestCase):
    def run_on(self, *lines: str | Json) -> tuple[int, list[str]]:
        output = io.StringIO()
        with contextlib.redirect_stdout(output):
            code = main(f"{line}\n" if isinstance(line, str) else f"{topic(line)} {json.dumps(line)}\n" for line in lines)
        return code, output.getvalue().splitlines()

    def test_a_layout_begins_a_new_run(self) -> None:
        result = self.run_on(order(V21), "vda/v2/m/s/state {}", "", f"layout {json.dumps(layout())}", order(V30), instant(V30))
        self.assertEqual(result, (0, ["2 orders, 1 instant actions, 0 problems (orders: 0 of 2.0.0, 1 of 2.1.0, 1 of 3.0.0)"]))

    def test_types_apply_to_the_layout(self) -> None:
        code, lines = self.run_on(f"layout {json.dumps(layout())}", 'types {"s": "cart"}', order(V21, "A"))
        self.assertEqual((code, lines[0].split()[:3]), (1, ["line", "3:", "layout-type"]))

    def test_no_order_fails(self) -> None:
        self.assertEqual(self.run_on(instant(V21))[0], 1)

    def test_only_the_first_problems_are_shown(self) -> None:
        code, lines = self.run_on(*["a/order {", "a/order []", 'a/order {"x": NaN}'] * 10)
        self.assertEqual((code, len(lines)), (1, 21))
        self.assertIn("30 problems", lines[-1])

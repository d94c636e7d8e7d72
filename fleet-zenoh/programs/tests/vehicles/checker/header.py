"""The rules for the header and the topic."""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import datetime
from functools import lru_cache

from .rules import Json, Problem

# The versions show two or three digits of a second. Their schemas take any number of digits, and so does this.
_TIMESTAMP = re.compile(r"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(\.\d+)?Z", re.ASCII)
_SERIAL_NUMBER = re.compile(r"[A-Za-z0-9_.:-]+")


def check_header(topic: str, message: Json) -> Iterator[Problem]:
    if not _is_timestamp(message["timestamp"]):
        yield Problem("timestamp", f"{message['timestamp']!r} is not a time in UTC like 2030-01-31T08:00:00.000Z")
    yield from _check_topic(topic, message["version"], message["manufacturer"], message["serialNumber"])


def _is_timestamp(text: str) -> bool:
    match = _TIMESTAMP.fullmatch(text)
    if not match:
        return False
    try:
        datetime.fromisoformat(match[1])
    except ValueError:
        return False
    return True


@lru_cache(maxsize=4096)
def _check_topic(topic: str, version: str, manufacturer: str, serial: str) -> tuple[Problem, ...]:
    problems = []
    levels = topic.split("/")
    major = "v" + version.partition(".")[0]
    if len(levels) < 5 or levels[-3:-1] != [manufacturer, serial]:
        problems.append(Problem("topic", f"the topic is not INTERFACE/{major}/{manufacturer}/{serial}/{levels[-1]}"))
    elif levels[-4] != major:
        problems.append(Problem("topic-version", f"the topic has {levels[-4]!r} in place of {major!r}"))
    if not _SERIAL_NUMBER.fullmatch(serial):
        problems.append(Problem("serial-number", f"{serial!r} is not made of letters, digits and _ . : -"))
    return tuple(problems)


class HeaderIds:
    """The count of the messages on one topic. It may skip after a loss, and go back after a restart."""

    def __init__(self) -> None:
        self._id = 0
        self._timestamp = ""

    def missed(self, message: Json) -> int:
        """How many messages were published before this one, and not seen."""
        return max(0, int(message["headerId"]) - self._id - 1)

    def check(self, message: Json) -> Iterator[Problem]:
        # A count begins at 0 or 1, so a restart can repeat those. With the same time, it is one message seen twice.
        if message["headerId"] == self._id > 1 and message["timestamp"] != self._timestamp:
            yield Problem("header-id", f"the previous message also had headerId {self._id}")
        self._id, self._timestamp = message["headerId"], message["timestamp"]

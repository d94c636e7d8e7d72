"""The rule that an actionId stands for one action of a vehicle."""

from __future__ import annotations

import json
from collections.abc import Iterator

from .rules import Json, Problem, label


class ActionIds:
    """An id is spent when its action is released. Until then, each update may send it again in its horizon."""

    def __init__(self) -> None:
        self._released: set[str] = set()
        self._horizon: set[str] = set()
        self._instant: dict[str, int] = {}

    def was_instant(self, action: Json) -> bool:
        return action["actionId"] in self._instant

    def check_order(self, elements: list[Json], resent: int) -> Iterator[Problem]:
        """Elements up to the sequenceId `resent` were released before, so their ids are known."""
        here: set[str] = set()
        self._horizon = set()
        for element in elements:
            for action in element["actions"]:
                key = action["actionId"]
                spent = key in self._released and element["sequenceId"] > resent
                if spent or key in here or key in self._instant:
                    yield Problem("action-id", f"{label(element)} uses the actionId {key!r} again")
                here.add(key)
                (self._released if element["released"] else self._horizon).add(key)

    def check_instant(self, actions: list[Json]) -> Iterator[Problem]:
        """An instant action may be lost, so a later message may have it again unchanged."""
        here: set[str] = set()
        for action in actions:
            key, content = action["actionId"], hash(json.dumps(action, sort_keys=True))
            if self._instant.setdefault(key, content) != content or key in here or key in self._released or key in self._horizon:
                yield Problem("action-id", f"{action['actionType']} uses the actionId {key!r} again")
            here.add(key)

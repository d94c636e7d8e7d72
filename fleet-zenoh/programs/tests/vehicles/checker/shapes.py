"""Compares a JSON value with a table of fields."""

from __future__ import annotations

import reprlib
import sys
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from .rules import Json, Problem

# The schemas round pi up to this.
PI = 3.14159265359
LARGEST = sys.float_info.max


@dataclass(frozen=True)
class Shape:
    """A value of one of some types. Types are compared exactly, because Python counts a boolean as an integer."""

    name: str
    types: tuple[type, ...]
    allows: Callable[[Any], bool] | None = None

    def check(self, value: Any, path: str, problems: list[Problem]) -> None:
        if type(value) not in self.types:
            problems.append(Problem("field-type", f"{path} is {reprlib.repr(value)}, not {self.name}"))
        elif self.allows and not self.allows(value):
            problems.append(Problem("field-value", f"{path} is {reprlib.repr(value)}, not {self.name}"))


def number(low: float = -LARGEST, high: float = LARGEST, name: str = "a finite number") -> Shape:
    return Shape(name, (float, int), lambda value: low <= value <= high)


def enum(*names: str) -> Shape:
    return Shape("one of " + ", ".join(names), (str,), frozenset(names).__contains__)


STRING = Shape("a string", (str,))
BOOLEAN = Shape("a boolean", (bool,))
UINT32 = Shape("a uint32", (int,), range(2**32).__contains__)
NUMBER = number()
NOT_NEGATIVE = number(0, name="a number of at least 0")
ANGLE = number(-PI, PI, "an angle from -pi to pi")
_LIST = Shape("an array", (list,))
_DICT = Shape("an object", (dict,))


@dataclass(frozen=True)
class Array:
    item: Shape | Table

    def check(self, value: Any, path: str, problems: list[Problem]) -> None:
        if type(value) is not list:
            _LIST.check(value, path, problems)
            return
        for index, item in enumerate(value):
            self.item.check(item, f"{path}[{index}]", problems)


@dataclass(frozen=True)
class Alias:
    """A second key for a field. It may only stand beside the standard's key, and must say the same."""

    key: str
    agrees: Callable[[Any, Any], bool]

    def holds(self, value: Any, parent: Json) -> bool:
        return self.key in parent and self.agrees(value, parent[self.key])


class Table:
    """An object with required and optional fields, and no others."""

    def __init__(self, required: Fields, optional: Fields | None = None, aliases: dict[str, Alias] | None = None) -> None:
        self._required = frozenset(required)
        self._fields = {**required, **(optional or {})}
        self._aliases = aliases or {}

    def check(self, value: Any, path: str, problems: list[Problem]) -> None:
        if type(value) is not dict:
            _DICT.check(value, path, problems)
            return
        if not value.keys() >= self._required:
            problems += [Problem("missing-field", f"{path} lacks {key}") for key in sorted(self._required - value.keys())]
        for key, item in value.items():
            field = self._fields.get(key)
            if type(field) is Shape and type(item) in field.types and (field.allows is None or field.allows(item)):
                continue  # Most values end here. That saves a call and a path for each.
            if field is not None:
                field.check(item, f"{path}.{key}", problems)
            elif key not in self._aliases:
                problems.append(Problem("unknown-field", f"{path} has {key}, which this version lacks"))
            elif not self._aliases[key].holds(item, value):
                problems.append(Problem("alias", f"{path} has {key} without a matching {self._aliases[key].key}"))


Fields = dict[str, "Shape | Array | Table"]

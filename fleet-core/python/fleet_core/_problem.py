"""Robots and tasks as users describe them, and their way into a problem."""

from __future__ import annotations

import math
import numbers
import reprlib
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any, Literal, Union

import numpy as np
from numpy.typing import NDArray

from ._native import Problem
from ._values import is_whole, items, matrix, number, pair, whole

Numbers = Union[Sequence[float], NDArray[Any]]
Place = Union[Numbers, int, "np.integer[Any]"]
"""A point (x, y), or the number of a row of the travel matrix."""

PRIORITIES = ("low", "normal", "high", "critical")

# The limits of the library.
COORDINATE = 1e9
DISTANCE = 1e12
SECONDS = 1e12
SPEED = (1e-6, 1e4)
LOAD = 1e9
DIMENSIONS = 4
ABILITIES = 64


@dataclass(frozen=True, eq=False)
class Robot:
    """A robot, as far as its route is concerned."""

    start: Place
    speed: float = 1.0
    """In metres per second."""
    capacity: float | Numbers | None = None
    """What it can carry, in up to four dimensions. By default there is no limit."""
    abilities: Collection[str] = ()
    returns: bool = False
    """Whether its route ends at `start`."""
    end: Place | None = None
    """Another place where its route ends. Without this and `returns`, it ends at the last stop."""
    shift: Numbers = (0.0, math.inf)
    """When it sets out, and when its route must have ended."""


@dataclass(frozen=True, eq=False)
class Stop:
    """A place with work to do."""

    at: Place
    service: float = 0.0
    """The seconds of the work."""
    window: Numbers | None = None
    """The earliest and the latest time at which the work may begin. A robot that is early waits."""


@dataclass(frozen=True, eq=False)
class Task:
    """One stop, or a pickup and then a delivery by the same robot."""

    at: Stop | Place
    to: Stop | Place | None = None
    load: float | Numbers = 0.0
    """Is aboard from `at` until `to`. Without `to`, it takes capacity for the rest of the route."""
    needs: Collection[str] = ()
    """The abilities that its robot must have."""
    priority: Literal["low", "normal", "high", "critical"] = "normal"
    """Leaving the task out, or ending it late, counts twice as much with each step."""
    due: float | None = None
    """When it should end. Each second later costs 1 at normal priority."""
    deadline: float | None = None
    """When it must have ended."""


class Places:
    """Gives each place its number. Points are numbered in the order in which they come."""

    def __init__(self, travel: NDArray[np.float64] | None) -> None:
        self.travel = travel
        self.points: list[tuple[float, float]] = []
        self.first_numbered: str | None = None
        self.first_point: str | None = None
        self.shared: dict[tuple[float, float], int] = {}

    def add(self, field: str, place: object, *, shares: bool = False) -> int:
        """With `shares`, equal points are one place: the search is faster if it knows which robots are alike."""
        if self.travel is not None and is_whole(place):
            self.first_numbered = self.first_numbered or field
            return whole(field, place, 0, len(self.travel) - 1)
        kinds = "a point (x, y)" if self.travel is None else "a point (x, y), or an integer that names a row of travel"
        point = pair(field, place, kinds, COORDINATE)
        self.first_point = self.first_point or field
        new = len(self.points)
        known = self.shared.setdefault(point, new) if shares and self.travel is None else new
        if known == new:
            self.points.append(point)
        return known

    def finish(self) -> NDArray[np.float64]:
        """The x and y of all places."""
        if self.first_numbered and self.first_point:
            raise ValueError(f"{self.first_point}: is a point, but {self.first_numbered} is a number: use one kind of place")
        if self.travel is not None and self.first_numbered:
            return np.full((len(self.travel), 2), 0.0)
        if self.travel is not None and len(self.travel) != len(self.points):
            raise ValueError(
                f"travel: must have the shape {(len(self.points),) * 2}, but has {self.travel.shape}: "
                "it needs a row for each robot, then for each stop, then for each end"
            )
        return np.array(self.points, dtype=np.float64).reshape(-1, 2)


def problem_of(robots: object, tasks: object, travel: object) -> Problem:
    """Checks all that a user has passed."""
    places = Places(None if travel is None else matrix("travel", travel, DISTANCE))
    fleet = described("robots", robots, Robot, "start")
    work = described("tasks", tasks, Task, "at")
    if not fleet:
        raise ValueError("robots: must not be empty")
    starts = [places.add(at, robot.start, shares=True) for _, at, robot in fleet]
    bits: dict[str, int] = {}
    task_rows = [task_row(field, at, task, places, bits) for field, at, task in work]
    robot_rows = [robot_row(field, robot, start, places, bits) for (field, _, robot), start in zip(fleet, starts)]
    return Problem.of(places.finish(), robot_rows, task_rows, places.travel)


def described(field: str, given: object, kind: type, place: str) -> list[tuple[str, str, Any]]:
    """Each item as a `kind`, with its name and the name of its place."""
    if isinstance(given, np.ndarray) and given.size and given.dtype != object:
        has_numbers = given.ndim == 1 and given.dtype.kind in "iu"
        if not has_numbers and (given.ndim != 2 or given.shape[1] != 2):
            raise ValueError(f"{field}: must have the shape (n, 2), but has {given.shape}")
    named = [(f"{field}[{k}]", item) for k, item in enumerate(items(field, given, "an array of shape (n, 2), or a list"))]
    return [(name, f"{name}.{place}", item) if isinstance(item, kind) else (name, name, kind(item)) for name, item in named]


def robot_row(field: str, robot: Robot, start: int, places: Places, bits: dict[str, int]) -> Any:
    if robot.returns and robot.end is not None:
        raise ValueError(f"{field}.end: must not be given together with returns")
    end = start if robot.returns else None
    if robot.end is not None:
        end = places.add(f"{field}.end", robot.end, shares=True)
    capacity = [LOAD] * DIMENSIONS if robot.capacity is None else amounts(f"{field}.capacity", robot.capacity)
    abilities = sum(bits.get(name, 0) for name in names(f"{field}.abilities", robot.abilities))
    shift = span(f"{field}.shift", robot.shift)
    number(f"{field}.shift[0]", shift[0], 0, SECONDS)
    return start, end, number(f"{field}.speed", robot.speed, *SPEED), capacity, abilities, shift


def task_row(field: str, at: str, task: Task, places: Places, bits: dict[str, int]) -> Any:
    stops = [stop_row(at, task.at, places)]
    if task.to is not None:
        stops.append(stop_row(f"{field}.to", task.to, places))
    needs = sum(bits.setdefault(name, 1 << len(bits)) for name in names(f"{field}.needs", task.needs))
    if len(bits) > ABILITIES:
        raise ValueError(f"{field}.needs: all tasks together must need at most {ABILITIES} different abilities")
    if not isinstance(task.priority, str) or task.priority not in PRIORITIES:
        raise ValueError(f"{field}.priority: there is no {task.priority!r}: choose from {', '.join(PRIORITIES)}")
    due = math.inf if task.due is None else number(f"{field}.due", task.due, -SECONDS)
    deadline = math.inf if task.deadline is None else number(f"{field}.deadline", task.deadline, -SECONDS)
    return stops, amounts(f"{field}.load", task.load), needs, PRIORITIES.index(task.priority), due, deadline


def stop_row(field: str, stop: object, places: Places) -> tuple[int, float, list[tuple[float, float]]]:
    if not isinstance(stop, Stop):
        return places.add(field, stop), 0.0, []
    windows = [] if stop.window is None else [span(f"{field}.window", stop.window)]
    return places.add(f"{field}.at", stop.at), number(f"{field}.service", stop.service, 0, SECONDS), windows


def span(field: str, value: object) -> tuple[float, float]:
    begin, end = pair(field, value, "two times (from, until)")
    if end < begin:
        raise ValueError(f"{field}: must not end before it begins, but is ({begin:g}, {end:g})")
    return number(f"{field}[0]", begin, most=SECONDS), number(f"{field}[1]", end, -SECONDS)


def amounts(field: str, value: object) -> list[float]:
    if isinstance(value, numbers.Real):
        return [number(field, value, 0, LOAD)]
    each = items(field, value, "a number, or one for each dimension")
    if len(each) > DIMENSIONS:
        raise ValueError(f"{field}: must have at most {DIMENSIONS} dimensions, but has {len(each)}")
    return [number(f"{field}[{k}]", amount, 0, LOAD) for k, amount in enumerate(each)]


def names(field: str, value: object) -> list[str]:
    """Without doubles, and in order: that of a set differs from run to run."""
    each = [value] if isinstance(value, str) else items(field, value, "a list of names")
    for k, name in enumerate(each):
        if not isinstance(name, str):
            raise TypeError(f"{field}[{k}]: must be a name, but is {reprlib.repr(name)}")
    return sorted({str(name) for name in each})

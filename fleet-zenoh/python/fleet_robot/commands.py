"""What handlers get: commands that expire, and the settings."""

from __future__ import annotations

import asyncio
import dataclasses
import inspect
import threading
import time
from typing import Any, Callable, Dict, Generator

from .way import Point, Way, end_of_line, optional

Json = Dict[str, Any]

CLOCK = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)
TICK = 0.05  # the longest wait without a look at the clock: timeouts do not run while the machine sleeps


def now() -> float:
    """Seconds on a monotonic clock that also runs while the machine sleeps."""
    return time.clock_gettime(CLOCK)


class Stopped(asyncio.CancelledError):
    """The command was halted, or has expired. `except Exception` does not catch this. Let it end the handler."""


class Blocked(Exception):
    """Raise this in a drive when something is in the way, with words for people. The robot keeps its task and its load."""


class NotDone(Exception):
    """Raise this in work of which nothing was done, with words for people. The task is then tried again."""


class Permit:
    """What `permit` returns. To await it is allowed, and does nothing."""

    def __await__(self) -> Generator[None, None, None]:
        yield from ()


class Validity:
    """Until when a command is valid, and what its handler knows of that. All threads share it."""

    def __init__(self, deadline: float) -> None:
        self.changed = threading.Condition()
        self.deadline = deadline
        self.end: str | None = None  # `stopped` or `expired`, for good
        self.seen = False  # the handler has learnt of the end
        self.raised = False  # by an exception, so it is cleaning up
        self.finished = False  # the handler has called `finish`
        self.result: object = None

    def left(self) -> float:
        """The seconds left, by the clock at this moment."""
        with self.changed:
            left = self.deadline - now()
            if left <= 0:
                self.stop("expired")
            return 0.0 if self.end else left

    def extend(self, deadline: float) -> None:
        """Gives more time, unless the time is over."""
        with self.changed:
            if self.left():
                self.deadline = max(self.deadline, deadline)

    def stop(self, end: str) -> None:
        """Ends the command. The first cause counts."""
        with self.changed:
            self.end = self.end or (end if now() < self.deadline else "expired")
            self.changed.notify_all()


class Command:
    """Something to do, for a limited time. `robot` extends that time while the body may go on."""

    def __init__(self, line: Json, validity: Validity) -> None:
        self._validity = validity

    def __repr__(self) -> str:
        fields = (f"{name}={value!r}" for name, value in vars(self).items() if name[0] != "_" and name != "task")
        return f"{type(self).__name__}({', '.join(fields)})"

    @property
    def left(self) -> float:
        """The seconds for which the body may act from now on; 0 after a halt. No command to the motors may last longer."""
        left = self._validity.left()
        if not left:
            self._validity.seen = True
        return left

    @property
    def stopped(self) -> bool:
        """Whether the command was halted or has expired, by the clock at this moment."""
        return not self.left

    def permit(self) -> Permit:
        """Raises `Stopped` if the body may not act at this moment. Call it just before each step that cannot be undone."""
        if self.stopped:
            self._validity.raised = True
            raise Stopped("the command was halted" if self._validity.end == "stopped" else "the command has expired")
        return Permit()

    def sleep(self, seconds: float) -> None:
        """Blocks for this long, and raises `Stopped` as soon as the command ends. `async` handlers use `asyncio.sleep`."""
        end = now() + seconds
        with self._validity.changed:
            while self._validity.left() and end > now():
                self._validity.changed.wait(min(end - now(), TICK))
        self.permit()


class Drive(Command):
    """Drive to `x`, `y`, in metres. `heading`, in radians, and the name `site` are there if the stop or the map has them.

    With `Robot(extends=True)` that is only the first point, and more come while the body drives. Follow `next_corner` then.
    """

    def __init__(self, line: Json, validity: Validity, way: Way | None = None) -> None:
        super().__init__(line, validity)
        self.x = float(line["x"])
        self.y = float(line["y"])
        self.heading = None if line.get("heading") is None else float(line["heading"])
        self.site: str | None = line.get("site")
        self._first, self._way = Point(self.x, self.y, self.heading, self.site, optional(line, "leeway")), way or Way()
        self._passed = 0

    @property
    def points(self) -> list[tuple[float, float]]:
        """A copy of all points so far, as x and y. The body drives through them in straight lines."""
        return [(point.x, point.y) for point in self._all()]

    @property
    def leeway(self) -> float | None:
        """Under traffic control: how many metres the pose may be from the straight line to `x`, `y`."""
        return self._first.leeway

    @property
    def lines(self) -> list[Point]:
        """A copy of all points so far, each with the `leeway` of the line that ends there."""
        return self._all()

    @property
    def last(self) -> Point:
        """The last point so far, with its `heading` and `site`. The body must always be able to stop there."""
        return self._all()[-1]

    def next_corner(self, is_at: Callable[[float, float], object]) -> Point | None:
        """The end of the straight line that the body is on. Ask again and again: it moves on as the drive grows.

        `is_at(x, y)` says whether the body stands at a corner, so that the next line begins. At the last point this returns
        `None`, and the drive grows no more. The `leeway` of the result is the least on that line.
        """
        while True:
            with self._way.lock:
                points = [self._first, *self._way.added]
                if self._passed == len(points):
                    self._way.closed = True
                    return None
            index = end_of_line(self._way.start, points, self._passed)
            is_there = is_at(points[index].x, points[index].y)
            if inspect.isawaitable(is_there):
                # It would count as true, and the drive as done.
                if inspect.iscoroutine(is_there):
                    is_there.close()
                raise TypeError("next_corner: give a plain function, not an `async` one")
            if not is_there:
                leeways = [point.leeway for point in points[self._passed : index + 1] if point.leeway is not None]
                return dataclasses.replace(points[index], leeway=min(leeways, default=None))
            self._passed = index + 1

    def _all(self) -> list[Point]:
        with self._way.lock:
            return [self._first, *self._way.added]


class Work(Command):
    """Do the work at stop number `stop`, from 0, of the task `name`. A `load` below 0 is put down."""

    def __init__(self, line: Json, validity: Validity) -> None:
        super().__init__(line, validity)
        self.name = str(line["name"])
        self.stop = int(line["stop"])
        self.epoch = int(line["epoch"])
        self.service = float(line.get("service") or 0)
        self.load = [float(amount) for amount in line.get("load") or ()]
        self.action: str | None = line.get("action")
        self.parameters: dict[str, str] = dict(line.get("parameters") or {})
        self.task: Json = line.get("task") or {}

    def finish(self, result: object = None) -> None:
        """Says that the work is done, however the handler ends: a halt while the arm goes back then undoes nothing."""
        self._validity.result, self._validity.finished = result, True


class Enter(Command):
    """Get the door or lift `resource` ready for the next drive. Equipment checks `slot` and `epoch`."""

    def __init__(self, line: Json, validity: Validity) -> None:
        super().__init__(line, validity)
        self.resource = str(line["resource"])
        self.slot = int(line["slot"])
        self.epoch = int(line["epoch"])


class Charge(Command):
    """Charge to the level `to`, from 0 to 1."""

    def __init__(self, line: Json, validity: Validity) -> None:
        super().__init__(line, validity)
        self.to = float(line["to"])


KINDS = {"drive": Drive, "work": Work, "enter": Enter, "dock": Command, "charge": Charge, "undock": Command}


class Welcome:
    """The name of the `robot`, and the seconds for `stopping`. `speed` and `at` are for a body that is simulated."""

    def __init__(self, line: Json) -> None:
        self.robot = str(line["robot"])
        self.stopping = float(line["stopping"])
        self.speed = float(line["speed"])
        x, y, heading = map(float, line["at"])
        self.at = (x, y, heading)


class Settings:
    """The settings of the fleet: `speed_limit` in metres a second, if there is one, and the `parameters` of the site."""

    def __init__(self, line: Json) -> None:
        self.speed_limit = None if line.get("speed_limit") is None else float(line["speed_limit"])
        self.parameters: Json = dict(line.get("parameters") or {})

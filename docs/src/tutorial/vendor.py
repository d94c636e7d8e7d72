"""Stands for the SDK of a vehicle. Like a real one, the vehicle keeps its place, charge and load when your program dies."""

from __future__ import annotations

import json
import math
import os
import threading
import time
from pathlib import Path

SPEED = 2.0  # metres a second
RANGE = 2_000.0  # metres on a full battery
CHARGING = 0.2  # of a full battery, each second
CONTACTS = (1.0, 1.0)  # where the charger is
MEMORY = Path("vehicle.json")
START = "[1.5, 3.0, 0.0, 0.2, 0]"  # x, y, heading, battery, boxes


class Vehicle:
    """Each order ends by itself after `seconds`. The vehicle drives in straight lines, and sees no walls."""

    def __init__(self) -> None:
        self._lock = threading.RLock()
        self._memory = os.open(MEMORY, os.O_RDWR | os.O_CREAT, 0o644)
        self._x, self._y, self._heading, self._battery, self._boxes = json.loads(MEMORY.read_text() or START)
        self._speed = SPEED
        self._goal: tuple[float, float] | None = None  # an order without a goal charges
        self._since = self._until = 0.0

    def pose(self) -> tuple[float, float, float]:
        with self._lock:
            self._advance()
            return self._x, self._y, self._heading

    def battery(self) -> float:
        self._advance()
        return float(self._battery)

    def boxes(self) -> int:
        return int(self._boxes)

    def is_at(self, x: float, y: float) -> bool:
        return math.dist(self.pose()[:2], (x, y)) < 0.01

    def limit(self, speed: float | None) -> None:
        self._advance()
        self._speed = SPEED if speed is None else min(speed, SPEED)

    def go(self, x: float, y: float, seconds: float) -> None:
        self._order((x, y), seconds)

    def charge(self, seconds: float) -> None:
        if not self.is_at(*CONTACTS):
            raise RuntimeError("the vehicle is not on its charger")
        self._order(None, seconds)

    def stop(self) -> None:
        self._order(None, 0.0)

    def pick(self) -> None:
        self._boxes += 1
        self._store()

    def drop(self) -> None:
        if not self._boxes:
            raise RuntimeError("the vehicle carries nothing")
        self._boxes -= 1
        self._store()

    def _order(self, goal: tuple[float, float] | None, seconds: float) -> None:
        until = time.monotonic() + seconds
        with self._lock:
            self._advance()
            self._goal, self._until = goal, until

    def _advance(self) -> None:
        """Does what the vehicle has done since the last call."""
        with self._lock:
            now = time.monotonic()
            seconds, self._since = min(now, self._until) - self._since, now
            if seconds <= 0:
                return
            if self._goal is None:
                self._battery = min(self._battery + CHARGING * seconds, 1.0)
            elif (distance := math.dist((self._x, self._y), self._goal)) > 1e-6:
                metres = min(self._speed * seconds, distance)
                self._heading = math.atan2(self._goal[1] - self._y, self._goal[0] - self._x)
                self._x += metres * math.cos(self._heading)
                self._y += metres * math.sin(self._heading)
                self._battery = max(self._battery - metres / RANGE, 0.0)
            self._store()

    def _store(self) -> None:
        with self._lock:
            state = json.dumps([self._x, self._y, self._heading, self._battery, self._boxes])
            # One write of one size, so that a kill leaves no half of it.
            os.pwrite(self._memory, state.ljust(200).encode(), 0)

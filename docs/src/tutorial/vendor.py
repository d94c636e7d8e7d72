"""Stands for the SDK of a vehicle. Like a real one, the vehicle keeps its place, charge and load when your program dies."""

from __future__ import annotations

import json
import math
import os
import random
import threading
import time
from pathlib import Path

SPEED = 2.0  # metres a second
ACCELERATION = 4.0  # metres a second, each second; also to brake for a goal
BRAKING = 6.0  # the same when an order ends: a third of a second from full speed
TURNING = 4.0  # radians a second, on the spot
STEERING = 0.1  # radians by which it changes its course without a stop
NOISE = 0.01  # metres by which a pose is wrong at most, and radians
NEAR = 0.01  # metres within which it is at a place
STEP = 0.005  # seconds of one step of the simulation
RANGE = 2_000.0  # metres on a full battery
CHARGING = 0.2  # of a full battery, each second
CONTACTS = (1.0, 1.0)  # where the charger is
MEMORY = Path("vehicle.json")
PALLET = Path("pallet.txt")  # `X Y` of a pallet on the floor
TOUCH = 0.3 + 0.2  # the radii of a pallet and of the vehicle
GAP = 0.05  # metres that it leaves before a pallet
START = "[1.5, 3.0, 0.0, 0.2, 0]"  # x, y, heading, battery, boxes


def pallet() -> tuple[float, float] | None:
    try:
        x, y = map(float, PALLET.read_text().split())
    except (OSError, ValueError):
        return None
    return (x, y) if math.isfinite(x + y) else None


class Vehicle:
    """Each order ends by itself after `seconds`, and the vehicle brakes. It drives straight, and sees pallets but no walls."""

    def __init__(self) -> None:
        self._lock = threading.RLock()
        self._memory = os.open(MEMORY, os.O_RDWR | os.O_CREAT, 0o644)
        self._x, self._y, self._heading, self._battery, self._boxes = json.loads(MEMORY.read_text() or START)
        self._speed, self._limit = 0.0, SPEED
        self._goal: tuple[float, float] | None = None  # an order without a goal charges
        self._since = self._until = 0.0

    def pose(self) -> tuple[float, float, float]:
        with self._lock:
            self._advance()
            error, angle = random.uniform(0.0, NOISE), random.uniform(0.0, math.tau)
            heading = self._heading + random.uniform(-NOISE, NOISE)
            return self._x + error * math.cos(angle), self._y + error * math.sin(angle), heading

    def battery(self) -> float:
        self._advance()
        return float(self._battery)

    def boxes(self) -> int:
        return int(self._boxes)

    def is_at(self, x: float, y: float) -> bool:
        """Whether it stands there."""
        with self._lock:
            self._advance()
            return not self._speed and math.dist((self._x, self._y), (x, y)) < NEAR

    def is_blocked(self) -> bool:
        """Whether it stands before a pallet, with an order that leads into it."""
        with self._lock:
            self._advance()
            if self._speed or self._goal is None or self._since >= self._until:
                return False
            _, distance, free = self._course(self._goal, pallet())
            return free < NEAR <= distance

    def limit(self, speed: float | None) -> None:
        self._advance()
        self._limit = SPEED if speed is None else min(speed, SPEED)

    def go(self, x: float, y: float, seconds: float) -> None:
        self._order((x, y), seconds)

    def charge(self, seconds: float) -> None:
        if not self.is_at(*CONTACTS):
            raise RuntimeError("the vehicle is not on its charger")
        self._order(None, seconds)

    def stop(self) -> None:
        """Returns when it stands."""
        while True:
            with self._lock:
                # Again in each round, since another thread may have given an order.
                self._order(None, 0.0)
                if not self._speed:
                    return
            time.sleep(0.01)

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
            at, self._since = self._since, now
            if not self._speed and at >= self._until:
                return
            obstacle = pallet()
            while at < now:
                seconds, goal = min(STEP, now - at), self._goal if at < self._until else None
                if goal is None and not self._speed:
                    self._battery = min(self._battery + CHARGING * max(min(now, self._until) - at, 0.0), 1.0)
                    break
                if goal is None:
                    self._roll(0.0, seconds)
                elif not self._drive(goal, obstacle, seconds):
                    break
                at += STEP
            self._store()

    def _course(self, goal: tuple[float, float], obstacle: tuple[float, float] | None) -> tuple[float, float, float]:
        """The direction of the goal, the metres to it, and how many of them are free."""
        bearing, distance = math.atan2(goal[1] - self._y, goal[0] - self._x), math.dist((self._x, self._y), goal)
        if obstacle:
            x, y = obstacle[0] - self._x, obstacle[1] - self._y
            ahead, beside = x * math.cos(bearing) + y * math.sin(bearing), y * math.cos(bearing) - x * math.sin(bearing)
            if ahead > 1e-6 and abs(beside) < TOUCH and (touches := ahead - math.sqrt(TOUCH**2 - beside**2)) < distance:
                return bearing, distance, max(touches - GAP, 0.0)
        return bearing, distance, distance

    def _drive(self, goal: tuple[float, float], obstacle: tuple[float, float] | None, seconds: float) -> bool:
        """One step towards the goal. Returns false if it stands and can get no nearer."""
        bearing, _, free = self._course(goal, obstacle)
        turn = math.remainder(bearing - self._heading, math.tau)
        if not self._speed and free < NEAR:
            return False
        if not self._speed and abs(turn) > TURNING * seconds:
            self._heading = math.remainder(self._heading + math.copysign(TURNING * seconds, turn), math.tau)
        elif abs(turn) > STEERING:
            self._roll(0.0, seconds)
        else:
            self._heading = bearing
            self._roll(min(self._limit, math.sqrt(2 * ACCELERATION * free)), seconds, free)
        return True

    def _roll(self, wanted: float, seconds: float, free: float = math.inf) -> None:
        """One step straight ahead, at a speed as near to `wanted` as its mass allows."""
        self._speed = min(max(wanted, self._speed - BRAKING * seconds), self._speed + ACCELERATION * seconds)
        metres = self._speed * seconds
        # Steps would carry it a little past the place. If it is too fast to stop, it does roll past.
        if free - metres < 1e-4 and self._speed < 0.1:
            metres, self._speed = free, 0.0
        self._x += metres * math.cos(self._heading)
        self._y += metres * math.sin(self._heading)
        self._battery = max(self._battery - metres / RANGE, 0.0)

    def _store(self) -> None:
        with self._lock:
            state = json.dumps([self._x, self._y, self._heading, self._battery, self._boxes])
            # One write of one size, so that a kill leaves no half of it.
            os.pwrite(self._memory, state.ljust(200).encode(), 0)

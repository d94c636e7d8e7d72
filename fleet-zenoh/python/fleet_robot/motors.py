"""Passes the velocities of `robot` on to the user's function."""

from __future__ import annotations

import math
import threading

from .commands import TICK, Json, now
from .handlers import Handlers, start

STAND = (0.0, 0.0, 0.0)
STANDING = 0.5  # seconds of a velocity of zero that the module gives by itself


class Motors:
    """A thread that gives the latest velocity of one connection, and a zero when that has expired."""

    def __init__(self, handlers: Handlers) -> None:
        self.handlers, self.changed = handlers, threading.Condition()
        self.velocity: tuple[float, ...] = STAND
        self.deadline = self.moved = -math.inf
        self.is_new = self.closed = False
        self.thread = start("velocity", self.run)

    def take(self, line: Json, deadline: float) -> None:
        """Replaces a velocity that still waits, so that a slow function gets no old ones."""
        velocity = tuple(float(line[key]) for key in ("ahead", "left", "turn"))
        if not all(map(math.isfinite, velocity)):
            raise ValueError(f"{velocity} is no velocity")
        with self.changed:
            self.velocity, self.deadline, self.is_new = velocity, deadline, True
            self.changed.notify()

    def run(self) -> None:
        may_move = False
        while not self.handlers.closed and (may_move or not self.closed):
            with self.changed:
                self.changed.wait_for(lambda: self.is_new, TICK)
                velocity, deadline, is_new, self.is_new = self.velocity, self.deadline, self.is_new, False
            if self.closed or (left := deadline - now()) <= 0:
                velocity, left, is_new = STAND, STANDING, may_move
            if is_new:
                if may_move:
                    self.moved = now()
                may_move = not self.handlers.attempt("velocity", *velocity, left) or velocity != STAND

    def close(self) -> None:
        """Lets the thread stop the body, and end."""
        self.closed = True

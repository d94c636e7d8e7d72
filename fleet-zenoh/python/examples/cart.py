#!/usr/bin/env python3
"""A simulated cart that joins a fleet: python cart.py --id cart-1 --config robot.toml

To make it your robot, replace `Base` with calls to your vendor's SDK.
CART_LOAD is the number of loads that are on the cart at its start. A real cart reads its load sensor instead.
"""

from __future__ import annotations

import argparse
import asyncio
import math
import os
import threading
import time

import fleet


class Base:
    """Stands for a motor controller: it keeps a velocity for as long as it was told to, also while this program is frozen."""

    def __init__(self) -> None:
        self.lock = threading.RLock()
        self.x, self.y, self.heading = math.nan, math.nan, 0.0
        self.speed = self.since = self.until = 0.0
        self.battery = 1.0

    def pose(self) -> tuple[float, float, float]:
        with self.lock:
            now = time.monotonic()
            metres = self.speed * max(min(now, self.until) - self.since, 0.0)
            self.x += metres * math.cos(self.heading)
            self.y += metres * math.sin(self.heading)
            self.battery = max(self.battery - metres / 5_000, 0.0)
            self.since = now
            return self.x, self.y, self.heading

    def is_at(self, x: float, y: float) -> bool:
        return math.dist(self.pose()[:2], (x, y)) < 1e-3

    def move(self, speed: float, heading: float, seconds: float = 0.0, expires: float = 0.0) -> None:
        with self.lock:
            self.pose()
            self.speed, self.heading, self.until = speed, heading, min(self.since + seconds, expires)


parser = argparse.ArgumentParser(description="A simulated cart that joins a fleet.")
parser.add_argument("--id", help="the robot's name; by default that of the settings")
parser.add_argument("--config", help="the settings file")
given, more = parser.parse_known_args()
# The robot remembers a load over a restart of this program, and stands while the cart tells none.
on_board = os.environ.get("CART_LOAD") or "0"
if not on_board.isdecimal():
    parser.error(f"CART_LOAD must be a number of loads, such as 1, but is '{on_board}'")

robot = fleet.Robot(given.id, config=given.config, stops_itself=True, extends=True, arguments=more)
base = Base()
top_speed, speed_limit, carried = 0.0, math.inf, int(on_board)


@robot.welcome
def welcome(settings: fleet.Welcome) -> None:
    global top_speed
    top_speed = settings.speed
    if math.isnan(base.x):  # the cart stays where it is when `robot` starts again
        base.x, base.y, base.heading = settings.at


@robot.configure
def configure(settings: fleet.Settings) -> None:
    global speed_limit
    speed_limit = math.inf if settings.speed_limit is None else settings.speed_limit


@robot.halt
def halt() -> None:
    base.move(0.0, base.heading)


@robot.drive
async def drive(to: fleet.Drive) -> None:
    while corner := to.next_corner(base.is_at):
        x, y, _ = base.pose()
        distance, speed = math.hypot(corner.x - x, corner.y - y), min(top_speed, speed_limit)
        seconds = distance / speed if speed else math.inf
        # The velocity never lasts longer than the command.
        base.move(speed, math.atan2(corner.y - y, corner.x - x), seconds, expires=time.monotonic() + to.left)
        await asyncio.sleep(min(seconds, 0.05))
    base.move(0.0, base.heading if to.last.heading is None else to.last.heading)


async def grip(job: fleet.Work, change: int, word: str) -> None:
    global carried
    print("reaching", job.name, flush=True)
    await asyncio.sleep(job.service)
    job.permit()  # the last moment at which nothing has happened
    carried += change
    print(word, job.name, flush=True)


@robot.work("pick")
async def pick(job: fleet.Work) -> None:
    await grip(job, +1, "picked")


@robot.work("drop")
async def drop(job: fleet.Work) -> None:
    await grip(job, -1, "dropped")


@robot.charge
async def charge(order: fleet.Charge) -> None:
    while base.battery < order.to:
        await asyncio.sleep(0.05)
        base.battery = min(base.battery + 0.01, 1.0)


robot.run(pose=base.pose, battery=lambda: base.battery, load=lambda: carried)

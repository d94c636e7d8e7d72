"""The five G1s of the example do 30 deliveries, with a fall across another's way, a halt, and a reset of odometry.

MuJoCo's true state is judged. A person only stands the fallen robot up, and localises the lost one.
"""

import argparse
import inspect
import itertools
import json
import math
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import adapter
import hall
from ports import free_port
from world import G1, World

TASKS = 30
PATIENCE = 120  # seconds for whatever must happen next
MISS = 0.15  # metres between a pick or drop and its stop, at most
ASKEW = 0.2  # radians between their headings


def place(g1: G1) -> tuple[float, float]:
    return g1.true_pose()[:2]


def walks(g1: G1) -> bool:
    return math.hypot(*g1.velocity[:2]) > 0.6


class Run:
    """Gives the orders, and keeps watch while it waits."""

    def __init__(self, world: World, url: str) -> None:
        self.world, self.url, self.began = world, url, time.monotonic()
        self.tasks: dict[str, Any] = {}
        self.done, self.closest = 0, math.inf
        self.alerts: list[str] = []
        self.excused: str | None = None  # alerts with this word are expected

    def say(self, words: str) -> None:
        print(f"{time.monotonic() - self.began:3.0f} s, {self.done} done: {words}", flush=True)

    def require(self, holds: object, fault: str) -> None:
        if not holds:
            poses = {name: [round(it, 2) for it in g1.true_pose()] for name, g1 in self.world.robots.items()}
            self.say(f"{poses}\n{hall.ask(f'{self.url}/v1/traffic')}\n{hall.ask(f'{self.url}/v1/status')}")
            sys.exit(f"error: {fault}")

    def submit(self, *tasks: dict[str, Any]) -> None:
        self.tasks.update({task["id"]: task for task in tasks})
        refused = hall.ask(f"{self.url}/v1/orders/submit", {"tasks": tasks})["refused"]
        self.require(not refused, f"tasks are refused: {refused}")

    def look(self) -> None:
        time.sleep(0.25)
        robots, counts = self.world.robots.values(), hall.ask(f"{self.url}/v1/status")["tasks"]
        self.done = counts["done"]
        self.closest = min(self.closest, *(math.dist(*pair) for pair in itertools.combinations(map(place, robots), 2)))
        # A warning of health, such as of a busy processor, is about this machine.
        alerts = hall.ask(f"{self.url}/api/view", "fleet")["alerts"]
        self.alerts = [json.dumps(alert) for alert in alerts if not alert["id"].startswith("check:")]
        # A robot that cannot move may also cut a stop off.
        others = [it for it in self.alerts if not (self.excused and (self.excused in it or '"unreachable"' in it))]
        self.require(not others, f"a person is asked: {others}")
        self.require(not self.world.touches, "two robots have touched")
        self.require(not counts["failed"], "a task has failed")
        self.require(not any(g1.policy and g1.lies() for g1 in robots), "a robot has fallen by itself")

    def until(self, what: str, holds: Callable[[], object]) -> None:
        end = time.monotonic() + PATIENCE
        while not holds():
            self.require(time.monotonic() < end, f"not within {PATIENCE} s: {what}")
            self.look()

    def deliver(self, count: int) -> None:
        for _ in range(count):
            self.until("the next delivery", self.has_done(min(self.done + 1, count)))

    def has_done(self, count: int) -> Callable[[], bool]:
        return lambda: self.done >= count

    def stay(self, robots: list[G1], seconds: float, metres: float) -> None:
        places, end = list(map(place, robots)), time.monotonic() + seconds
        while time.monotonic() < end:
            self.look()
            moved = max(map(math.dist, places, map(place, robots)))
            self.require(moved <= metres, f"a robot that must stand has moved {moved:.2f} m")

    def is_called(self) -> bool:
        return any(self.excused and self.excused in alert for alert in self.alerts)

    def end_incident(self) -> None:
        self.until("the alert ends", lambda: not self.alerts)
        self.excused = None

    def fall(self) -> None:
        """One robot works beside a way that the other has been granted already."""
        walker, worker, line = self.world.robots["g1-1"], self.world.robots["g1-2"], 3.5
        beside = {"x": 7.7, "y": 2.1, "heading": math.pi / 2, "service": 20}
        self.submit({**hall.delivery("beside", beside, hall.TABLES[2]), "robot": "g1-2"})
        self.until("g1-2 is at its stop", lambda: math.dist(place(worker), (7.7, 2.1)) < 0.5)
        self.submit({**hall.delivery("along", {"x": 2.1, "y": line}, {"x": 13.3, "y": line}), "robot": "g1-1"})
        self.until("g1-1 comes near", lambda: place(walker)[0] > 4.4)
        self.require(abs(place(walker)[1] - line) < 0.25, "g1-1 has taken another way")
        with self.world.lock:
            worker.trip(math.pi / 2)
        self.excused = "g1-2"
        self.until("g1-1 has gone around, and a person is called", lambda: place(walker)[0] > 9.5 and self.is_called())
        self.require(worker.lies() and abs(place(worker)[1] - line) < 0.6, "g1-2 does not lie across the way")
        self.say(f"g1-1 has gone around g1-2: {self.alerts}")
        with self.world.lock:
            worker.stand_up()
        self.end_incident()

    def halt(self) -> None:
        robots = list(self.world.robots.values())
        self.until("two robots walk", lambda: sum(map(walks, robots)) >= 2)
        self.excused = "halt"
        hall.ask(f"{self.url}/v1/orders/halt", {"all": True})
        self.stay(robots, 2, 0.8)
        self.stay(robots, 10, 0.12)
        self.say("all have held their places in a halt")
        hall.ask(f"{self.url}/v1/orders/resume", {"all": True})
        self.end_incident()

    def reset(self) -> None:
        lost = self.world.robots["g1-4"]
        self.until("g1-4 walks with a box", lambda: walks(lost) and lost.load())
        with self.world.lock:
            lost.reset_odometry()
        self.excused = "g1-4"
        self.stay([lost], 3, 1.0)
        self.stay([lost], 10, 0.12)
        self.until("a person is called", self.is_called)
        self.say(f"g1-4 has stood since its odometry began anew: {self.alerts}")
        with self.world.lock:
            lost.localise()
        self.end_incident()

    def judge(self) -> None:
        """Each pair of a robot's grips must be the stops of a task that no other pair is for."""
        left, miss, askew = [task["stops"] for task in self.tasks.values()], 0.0, 0.0
        for g1 in self.world.robots.values():
            self.require([boxes for boxes, _ in g1.grips] == [1, -1] * (len(g1.grips) // 2), "a box was picked twice")
            poses = [pose for _, pose in g1.grips]
            for pair in zip(poses[::2], poses[1::2]):
                misses = [max(math.dist(at[:2], (to["x"], to["y"])) for at, to in zip(pair, stops)) for stops in left]
                stops, miss = left.pop(misses.index(min(misses))), max(miss, min(misses))
                if min(misses) > MISS:
                    self.say(f"{stops} were served at {pair}")
                turns = [math.remainder(at[2] - to.get("heading", at[2]), math.tau) for at, to in zip(pair, stops)]
                askew = max(askew, *map(abs, turns))
        self.say(f"picks and drops were within {miss:.3f} m and {askew:.2f} rad; pelvises were {self.closest:.2f} m apart")
        self.require(not left and miss <= MISS and askew <= ASKEW, "a box was not picked or dropped at its stop")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("model", type=Path, help="the folder with g1.xml and policy.npz")
    source, page = inspect.getsource(adapter), Path(__file__).parents[4] / "docs/src/python.md"
    if len(source.splitlines()) > 20 or inspect.getsource(adapter.join) not in page.read_text(encoding="utf-8"):
        sys.exit("error: the adapter has more than 20 lines, or the manual shows another")
    world = World(parser.parse_args().model, hall.scene(), hall.STARTS)
    with hall.running(world, free_port(), free_port()) as url:
        run = Run(world, url)
        run.fall()
        run.submit(*hall.deliveries(TASKS - len(run.tasks)))
        run.deliver(8)
        run.halt()
        run.deliver(12)
        run.reset()
        run.deliver(TASKS)
        run.judge()
    print(f"{TASKS} deliveries are done, no two robots have touched, and only the fall and the reset needed a person")


if __name__ == "__main__":
    main()

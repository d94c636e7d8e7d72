"""Five robots of two sizes do 40 deliveries in ir-sim, among three walking people. Each has a real `robot` process.

ir-sim's velocity obstacles steer each robot around people, pillars and walls. They do not see the other robots, so only the
fleet keeps those apart. A body slows down at the edge of the leeway that comes with its drive. With `--ignore-leeway` it
does not, like Nav2, and the fleet must halt it in time.

No order is given but the tasks. The run fails if two robots touch, by ir-sim's true geometry, or if any alert calls a person.
"""

import argparse
import contextlib
import itertools
import json
import math
import os
import random
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen

import hall
import irsim  # type: ignore[import-not-found, import-untyped, unused-ignore]
from body import NOISE, Body
from ports import free_port

import fleet

TASKS = 40
PATIENCE = 120  # seconds for the next delivery


class World:
    """Steps ir-sim by the wall clock, and measures how near the robots come to each other."""

    def __init__(self, folder: Path, keeps_leeway: bool, seed: int) -> None:
        self.env = irsim.make(str(hall.write_world(folder)), display=False, disable_all_plot=True, log_level="ERROR", seed=seed)
        models = enumerate(zip(hall.RADII, self.env.robot_list))
        self.bodies = {name: Body(model, keeps_leeway, seed + k) for k, (name, model) in models}
        self.closest = (math.inf, "")
        self.is_over = False

    def run(self) -> None:
        """On a busy machine the world is slower than the clock."""
        while not self.is_over:
            due, bodies = time.monotonic() + hall.TICK, self.bodies.values()
            self.env.step([body.velocity(self.env.obstacle_list) for body in bodies], [body.model.id for body in bodies])
            for body in bodies:
                body.sense()
            for (name, one), (other_name, other) in itertools.combinations(self.bodies.items(), 2):
                if (gap := one.model.geometry.distance(other.model.geometry)) < self.closest[0]:
                    self.closest = (gap, f"{name} and {other_name}, at ({one.here[0]:.1f}, {one.here[1]:.1f})")
            time.sleep(max(0.0, due - time.monotonic()))


@contextlib.contextmanager
def site(folder: Path, programs: Path, world: World) -> Iterator[str]:
    """Runs an orchestrator and the robots. Gives the address of its HTTP server."""
    link, http = f"tcp/127.0.0.1:{free_port()}", f"127.0.0.1:{free_port()}"
    hall.write_map(folder)
    settings = folder / "site.toml"
    settings.write_text(
        f"map = '{folder / 'hall.toml'}'\ndata = '{folder / 'data'}'\ntiming.stopping = 1.0\n"
        f"robot = {{ speed = {hall.SPEED}, capacity = [1], silence = 3.0 }}\n"
        f"traffic = {{ robots = {len(world.bodies)}, parking = {list(hall.PARKING)} }}\n",
        encoding="utf-8",
    )
    with contextlib.ExitStack() as running:
        command = [str(programs / "orchestrator"), "--config", str(settings), "--id", "orchestrator-1", "--log-level", "warn"]
        running.callback(running.enter_context(subprocess.Popen([*command, "--listen", link, "--http", http])).kill)
        for (name, body), place in zip(world.bodies.items(), hall.PARKING):
            robot = fleet.Robot(
                name,
                settings,
                stops_itself=True,
                extends=True,
                radius=hall.RADII[name],
                pose_error=NOISE,
                braking=hall.ACCELERATION,
                arguments=["--connect", link, "--site", place, "--log-level", "warn"],
                program=programs / "robot",
                socket=folder / f"{name}.sock",
            )
            robot.drive(body.drive)
            robot.halt(body.halt)
            thread = threading.Thread(target=robot.run, kwargs={"pose": lambda body=body: (*body.here, 0.0)}, daemon=True)
            thread.start()
            running.callback(thread.join, 10)
            # The second call ends it at once.
            running.callback(robot.stop)
            running.callback(robot.stop)
        yield f"http://{http}"


def ask(url: str, body: object = None) -> Any:
    """Gets an answer of the orchestrator, or posts `body`."""
    data = None if body is None else json.dumps(body).encode()
    with urlopen(Request(url, data, {"Content-Type": "application/json"}), timeout=30) as answer:
        return json.load(answer)


def wait_for_grants(url: str) -> None:
    """They start when all robots have reported."""
    end = time.monotonic() + PATIENCE
    while time.monotonic() < end:
        with contextlib.suppress(OSError):
            if ask(f"{url}/v1/traffic")["started"]:
                return
        time.sleep(0.5)
    sys.exit("error: grants have not started")


def deliver(url: str, world: World, stepping: threading.Thread, seed: int) -> None:
    """Submits the tasks, and watches until all are done."""
    draw = random.Random(seed)
    trips = [zip(draw.sample(list(hall.STATIONS), 2), (1, -1)) for _ in range(TASKS)]
    stops = [[{"site": at, "load": [load], "service": 0.5} for at, load in trip] for trip in trips]
    ask(f"{url}/v1/orders/submit", {"tasks": [{"id": f"d{k}", "stops": one} for k, one in enumerate(stops)]})
    done, end = 0, time.monotonic() + PATIENCE
    while done < TASKS:
        time.sleep(1)
        counts = ask(f"{url}/v1/status")["tasks"]
        # A warning of health, such as of a busy processor, is about this machine.
        alerts = [alert for alert in ask(f"{url}/api/view", "fleet")["alerts"] if not alert["id"].startswith("check:")]
        if counts["done"] > done:
            done, end = counts["done"], time.monotonic() + PATIENCE
        faults = {
            "ir-sim has ended": not stepping.is_alive(),
            f"two robots touch: {world.closest[1]}": world.closest[0] <= 0,
            f"a person is asked: {alerts}": alerts,
            "a task has failed": counts["failed"],
            f"no delivery for {PATIENCE} s": time.monotonic() > end,
        }
        for fault in (fault for fault, holds in faults.items() if holds):
            bodies = "\n".join(f"{name}: {', '.join(body.trail)}" for name, body in world.bodies.items())
            sys.exit(f"error: after {done} deliveries, {fault}\n{json.dumps(ask(f'{url}/v1/traffic'))}\n{bodies}")


def report(world: World, seconds: float) -> None:
    """Prints the figures of a run."""
    counts = sum((body.counts for body in world.bodies.values()), Counter[str]())
    print(f"{seconds:.0f} s; {counts['drives']} drives, {counts['halts']} halts (aim: under one in 20)")
    if leeways := [leeway for body in world.bodies.values() for leeway in body.leeways]:
        print(f"the median leeway was {statistics.median(leeways):.2f} m, and the most {max(leeways):.2f} m")
    print(f"the widest swerve was {max(body.widest for body in world.bodies.values()):.2f} m")
    print(f"the closest two robots were {world.closest[0]:.2f} m apart: {world.closest[1]}")


def main() -> None:
    """Runs the site once."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder with `orchestrator` and `robot`")
    parser.add_argument("--ignore-leeway", action="store_true")
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    # All bodies would connect to that one socket.
    os.environ.pop("FLEET_BODY_SOCKET", None)
    with tempfile.TemporaryDirectory() as name:
        world = World(Path(name), not arguments.ignore_leeway, arguments.seed)
        stepping = threading.Thread(target=world.run, daemon=True)
        stepping.start()
        with site(Path(name), arguments.programs.resolve(), world) as url:
            wait_for_grants(url)
            began = time.monotonic()
            try:
                deliver(url, world, stepping, arguments.seed)
            finally:
                report(world, time.monotonic() - began)
        world.is_over = True
        stepping.join()
    print(f"{TASKS} deliveries are done, no two robots have touched, and no person was asked")


if __name__ == "__main__":
    main()

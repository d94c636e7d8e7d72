#!/usr/bin/env python3
"""Measures what traffic control costs a socket body that brakes, on a way of 24 m in a hall of 30 m.

The body drives 1 m/s, brakes with 0.5 m/s², and turns on the spot with 1.5 rad/s. A second robot is parked aside.
The first way runs along lanes of the roadmap. The second is between two named places, which hang from it by side lanes.

Usage: straight_drive.py FOLDER, where FOLDER has the programs `orchestrator`, `robot` and `fleetctl`.
"""

import contextlib
import json
import math
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

SPEED, ACCELERATION, TURNING_RATE = 1.0, 0.5, 1.5
TICK = 0.01  # seconds
PATIENCE = 180.0  # seconds for one run
WEST = (3.0, 9.0)
WAYS = {"along lanes": ((3.15, 14.85), (27.45, 14.85)), "between named places": (WEST, (27.0, 9.0))}
FILES = {
    "hall.pgm": b"P5\n300 300\n255\n" + b"\xfe" * 300 * 300,
    "hall.yaml": b"image: hall.pgm\nresolution: 0.1\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.2\n",
    "hall.toml": b'file = "hall.yaml"\nradius = 0.3\n[places]\nwest = { x = 3.0, y = 9.0 }\neast = { x = 27.0, y = 9.0 }\n',
}

Point = tuple[float, float]


class Vehicle:
    """Drives through its points in straight lines. It stops at corners, and at the last."""

    def __init__(self, start: Point) -> None:
        self.x, self.y = start
        self.heading = self.speed = self.metres = 0.0
        self.stops = 0
        self.points: list[Point] = []

    def advance(self, seconds: float) -> None:
        """Moves on. A point that is passed or reached leaves the list."""
        while len(self.points) > 1 and self.is_on_the_way(self.points[0], self.points[1]):
            del self.points[0]
        x, y = self.points[0]
        left = math.hypot(x - self.x, y - self.y)
        turn = math.remainder(math.atan2(y - self.y, x - self.x) - self.heading, math.tau) if left > 1e-6 else 0.0
        self.heading += max(-TURNING_RATE * seconds, min(turn, TURNING_RATE * seconds))
        if abs(turn) > TURNING_RATE * seconds:
            return
        self.speed = min(SPEED, self.speed + ACCELERATION * seconds, math.sqrt(2 * ACCELERATION * left))
        step = min(self.speed * seconds, left)
        self.x, self.y = self.x + step * math.cos(self.heading), self.y + step * math.sin(self.heading)
        self.metres += step
        if step == left:
            del self.points[0]
            self.speed, self.stops = 0.0, self.stops + 1

    def is_on_the_way(self, point: Point, to: Point) -> bool:
        """Whether the straight line from here `to` a point leads over `point`."""
        here = (self.x, self.y)
        return math.dist(here, point) + math.dist(point, to) < math.dist(here, to) + 1e-9


def drive(link: socket.socket, way: tuple[Point, Point], extends: bool, submit: list[str]) -> tuple[float, Vehicle]:
    """Plays the body. Submits the task when the site has settled, and returns the seconds from then to the work."""
    vehicle, seq, rest, drive_id, submitted = Vehicle(way[0]), 0, b"", None, math.inf
    link.sendall(json.dumps({"hello": 1, "stops_itself": True, "extends": extends}).encode() + b"\n")
    link.settimeout(TICK)
    began = moved = told = time.monotonic()
    while (now := time.monotonic()) < began + PATIENCE:
        # A new site waits for a lease before it grants.
        if now > began + 12 and submitted == math.inf:
            submitted = now
            task = "id,x,y,robot\ntrip,{},{},cart\n".format(*way[1])
            subprocess.run(submit, input=task.encode(), check=True, stdout=subprocess.DEVNULL)
            vehicle.metres, vehicle.stops = 0.0, 0
        if vehicle.points:
            vehicle.advance(now - moved)
        moved, has_arrived = now, drive_id is not None and not vehicle.points
        if has_arrived or now > told + 0.1:
            seq, told = seq + 1, now
            link.sendall(json.dumps({"seq": seq, "pose": [vehicle.x, vehicle.y, vehicle.heading]}).encode() + b"\n")
        if has_arrived:
            link.sendall(json.dumps({"id": drive_id, "is": "done"}).encode() + b"\n")
            drive_id = None
        with contextlib.suppress(TimeoutError):
            *lines, rest = (rest + link.recv(1 << 16)).split(b"\n")
            for line in map(json.loads, lines):
                if line.get("do") == "work":
                    return time.monotonic() - submitted, vehicle
                if line.get("do") == "halt" and line["id"] == drive_id:
                    sys.exit("error: `robot` has halted the body")
                if line.get("do") == "drive":
                    drive_id, moved = line["id"], time.monotonic()
                if line.get("do") in ("drive", "extend") and line["id"] == drive_id:
                    vehicle.points.append((line["x"], line["y"]))
    sys.exit("error: the body has not arrived")


def measure(programs: Path, way: tuple[Point, Point], has_control: bool, extends: bool) -> tuple[float, Vehicle]:
    """Runs a site for one trip."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"tcp/127.0.0.1:{free.getsockname()[1]}"
    with tempfile.TemporaryDirectory() as name, contextlib.ExitStack() as running, socket.socket(socket.AF_UNIX) as link:
        folder = Path(name)
        # An idle robot would leave a named place that is not for parking.
        parking = b"['west']" if way[0] == WEST else b"[]"
        traffic = b"traffic = { radius = 0.3, tolerance = 0.1, robots = 2, parking = %s }\n" % parking if has_control else b""
        for file, content in {**FILES, "site.toml": b'map = "hall.toml"\n' + traffic}.items():
            (folder / file).write_bytes(content)
        for program, *arguments in (
            ("orchestrator", "--id", "orchestrator-1", "--listen", address),
            ("robot", "--id", "cart", "--connect", address, "--body", f"socket:{folder / 'body.sock'}"),
            ("robot", "--id", "parked", "--connect", address, "--at", "15,20", "--body", "simulated"),
        ):
            command = [str(programs / program), "--config", "site.toml", *arguments]
            process = subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            running.callback(running.enter_context(process).kill)
        end = time.monotonic() + PATIENCE
        while link.connect_ex(str(folder / "body.sock")):
            if time.monotonic() > end:
                sys.exit("error: `robot` does not listen")
            time.sleep(0.1)
        return drive(link, way, extends, [str(programs / "fleetctl"), "--connect", address, "submit"])


if __name__ == "__main__":
    if len(sys.argv) != 2 or not Path(sys.argv[1], "robot").exists():
        sys.exit(__doc__)
    runs = {"no traffic control": (False, False), "drives that grow": (True, True), "drives that do not": (True, False)}
    for name, way in WAYS.items():
        baseline = None
        for what, run in runs.items():
            seconds, driven = measure(Path(sys.argv[1]).resolve(), way, *run)
            baseline = baseline or seconds
            ratio = seconds / baseline
            print(f"{name}, {what}: {seconds:.1f} s, {ratio:.2f} times, {driven.metres:.1f} m, stops: {driven.stops}")

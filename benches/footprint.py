"""Memory, disk and radio of a site with three orchestrators and traffic control, idle and at work.

The robots drive at 1 m/s between drawn places of an open hall, with two open orders for each robot.
The bytes are those of their TCP connections, as `ss` counts them,
with 52 bytes of headers for each packet. `FLEET_PROGRAMS` names the folder with the programs. It needs Linux.
"""

import argparse
import random
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "fleet-zenoh/programs/tests/http"))
from processes import Fleet, until

HEADERS = 52  # bytes of IP and TCP
SIDE = 40  # metres


def radio(fleet: Fleet) -> tuple[float, float]:
    """The bytes and packets that a robot has sent and received so far, as the mean of all."""
    sockets = subprocess.run(["ss", "-tinpOH"], capture_output=True, text=True, check=True).stdout.splitlines()
    own = "".join(line for line in sockets if any(f"pid={fleet.processes[robot].pid}," in line for robot in fleet.robots))
    keys = ["bytes_sent|bytes_received", "segs_out|segs_in"]
    payload, packets = (sum(map(int, re.findall(rf" (?:{key}):(\d+)", own))) for key in keys)
    return (payload + HEADERS * packets) / len(fleet.robots), packets / len(fleet.robots)


def watch(fleet: Fleet, phase: str, seconds: float, meanwhile: Callable[[], object]) -> None:
    """Prints what the site takes during this time. Calls `meanwhile` every second."""

    def counts() -> list[float]:
        return [*radio(fleet), fleet.disk("o1.*"), fleet.metric("o1", 'tasks{.*state="done"')]

    before, end = counts(), time.monotonic() + seconds
    while time.monotonic() < end:
        meanwhile()
        time.sleep(1)
    sent, packets, disk, done = (now - earlier for now, earlier in zip(counts(), before))
    memory = [max(fleet.megabytes(name, "VmRSS") for name in names) for names in [list(fleet.links), fleet.robots]]
    print(
        f"{len(fleet.robots)} robots, {phase}: {done * 3600 / seconds:.0f} deliveries an hour. "
        f"Orchestrator: {memory[0]:.0f} MB, and {disk * 3600 / seconds:.1f} MB of disk an hour. "
        f"Robot: {memory[1]:.0f} MB, {sent / seconds / 1e3:.1f} kB and {packets / seconds:.0f} packets a second",
        flush=True,
    )


def run(folder: Path, robots: int, seconds: float) -> None:
    """Measures a new site."""
    floor = ("." * SIDE + "\n") * SIDE
    (folder / "hall.map").write_text(f"type octile\nheight {SIDE}\nwidth {SIDE}\nmap\n{floor}", encoding="utf-8")
    luck = random.Random(1)
    fleet = Fleet(folder, 3, robots, f'map = "hall.map"\nrobot.speed = 1.0\ntraffic.robots = {robots}\n')
    fleet.places = {robot: f"{k % 10 * 4 + 0.5},{k // 10 * 4 + 0.5}" for k, robot in enumerate(fleet.robots)}

    def stop(load: int) -> dict[str, object]:
        return {"x": luck.randrange(SIDE) + 0.5, "y": luck.randrange(SIDE) + 0.5, "load": [load]}

    ordered = 0

    def top_up() -> int:
        """Replaces the orders that are done, and returns their number."""
        nonlocal ordered
        done = int(fleet.metric("o1", 'tasks{.*state="done"'))
        if new := range(ordered, done + 2 * robots):
            fleet.ctl("submit", given=[{"id": f"t{k}", "stops": [stop(1), stop(-1)]} for k in new])
            ordered = new.stop
        return done

    with fleet:
        watch(fleet, "idle", seconds / 4, lambda: None)
        until("the work has begun", top_up)
        watch(fleet, "at work", seconds, top_up)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--robots", type=int, nargs="+", default=[5, 50], help="up to 100")
    parser.add_argument("--seconds", type=float, default=120)
    options = parser.parse_args()
    for size in options.robots:
        with tempfile.TemporaryDirectory() as scratch:
            run(Path(scratch), size, options.seconds)

"""Three orchestrators and 50 robots, all processes on two cores, get 550 orders at once under traffic control.

A case fails if the leader changes, a lease is lost, no robot sets out within 5 s, or the robots deliver less than 0.8 of
what the simulator of 89a0a581 delivers, where computing takes no time. It needs Linux, and an idle machine.
"""

import argparse
import json
import math
import os
import random
import signal
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from large_map import FREE, SCALE, WALL, paint

sys.path.append(str(Path(__file__).resolve().parents[1] / "fleet-zenoh/programs/tests/http"))
from processes import PROGRAMS, Fleet, until

Place = tuple[float, float]

LATEST_START = 5.0  # seconds
LEAST_SHARE = 0.8
# Each case has a floor, and a number of busy loops that compete for the two cores.
CASES = {"hall": ("hall", 0), "scan": ("scan", 0), "busy": ("hall", 2)}
# The simulator of 89a0a581 delivers this many orders, by floor, robots, orders, seconds and seed. `--simulate` counts anew.
BASELINES = {("hall", 50, 550, 180, 1): 287, ("scan", 50, 550, 180, 1): 197}
# These are the defaults of the programs. The simulator has others, so both are told.
TRAFFIC = "traffic.radius = 0.22\ntraffic.tolerance = 0.25\ntraffic.reach = 0.5\n"
BODY = {"acceleration": 1.0, "turning_rate": 2.0}
TIMING = "timing.heartbeat = 0.5\ntiming.suspicion = 1.2\n"


@dataclass
class Work:
    """What the processes and the simulator have in common."""

    map: str
    starts: list[Place]
    orders: list[list[Place]]


def hall(folder: Path, _: random.Random) -> tuple[str, list[Place]]:
    """Writes an empty hall of 40 x 40 m. Returns its file, and the middle of each square metre."""
    (folder / "hall.map").write_text("type octile\nheight 40\nwidth 40\nmap\n" + ("." * 40 + "\n") * 40, encoding="utf-8")
    return "hall.map", [(x + 0.5, y + 0.5) for x in range(40) for y in range(40)]


def scan(folder: Path, luck: random.Random, metres: tuple[int, int] = (100, 60)) -> tuple[str, list[Place]]:
    """Writes ragged racks of 20 x 2 m with aisles of 3 m, and a speck on every 10 square metres, in cells of 5 cm.

    Returns the file, and the middle of each square metre that is 0.8 m from all of these.
    """
    columns, rows = (20 * side for side in metres)
    cells = bytearray(columns * rows)
    paint(cells, 4, 4, columns - 8, rows - 8, FREE, columns)
    for top in range(160, rows - 120, 100):
        for left in range(100, columns - 480, 480):
            paint(cells, left, top, 400, 40, WALL, columns)
            for along in luck.choices(range(400), k=130):
                paint(cells, left + along, top + luck.choice([-2, -1, 39, 40]), 2, 2, WALL, columns)
    for speck in luck.sample(range(len(cells)), math.prod(metres) // 10):
        cells[speck] = WALL
    (folder / "scan.pgm").write_bytes(f"P5 {columns} {rows} 255\n".encode() + cells)
    (folder / "scan.yaml").write_text(f"image: scan.pgm\n{SCALE}", encoding="utf-8")

    def has_room(x: int, y: int) -> bool:
        # The picture begins at the top, and the map at the bottom.
        middle = (rows - 20 * y - 11) * columns + 20 * x + 10
        return all(cells.find(WALL, middle + k * columns - 16, middle + k * columns + 17) < 0 for k in range(-16, 17))

    return "scan.yaml", [(x + 0.5, y + 0.5) for x in range(1, metres[0] - 1) for y in range(1, metres[1] - 1) if has_room(x, y)]


def draw(folder: Path, floor: str, args: argparse.Namespace) -> Work:
    """Writes the map, and draws the orders and the places where the robots start, 2 m apart or more."""
    luck = random.Random(args.seed)
    file, places = (hall if floor == "hall" else scan)(folder, luck)
    starts: list[Place] = []
    for place in luck.sample(places, len(places)):
        if len(starts) < args.robots and all(math.dist(place, other) >= 2 for other in starts):
            starts.append(place)
    if len(starts) < args.robots:
        sys.exit(f"--robots: the floor {floor} has room for {len(starts)}")
    return Work(file, starts, [luck.sample(places, 2) for _ in range(args.orders)])


def simulate(program: Path, folder: Path, work: Work, seconds: int) -> int:
    """Writes the work as a scenario, and returns how many orders this simulator delivers."""

    def spots(places: list[Place]) -> str:
        return "[" + ", ".join(f"{{ x = {x}, y = {y} }}" for x, y in places) + "]"

    joined = 10  # The orders come after this many seconds, when all robots have joined.
    text = f'map = "{work.map}"\nduration = {joined + seconds}\n{TRAFFIC}{TIMING}'
    text += "".join(f"bodies.{key} = {value}\n" for key, value in BODY.items())
    text += f"[[robots]]\ncapacity = [1]\nat = {spots(work.starts)}\n"
    text += "".join(f"[[task]]\nat = {joined}\nload = [1]\nstops = {spots(order)}\n" for order in work.orders)
    (folder / "scenario.toml").write_text(text, encoding="utf-8")
    command = [str(program.resolve()), "scenario.toml", "--json", "--quiet", "--report=report.html"]
    summary = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, check=True).stdout
    return int(json.loads(summary)["tasks"]["done"])


def processor_seconds(fleet: Fleet) -> list[float]:
    """The processor time so far of all orchestrators, and of all robots."""

    def ticks(name: str) -> int:
        stat = Path(f"/proc/{fleet.processes[name].pid}/stat").read_text(encoding="utf-8")
        return sum(map(int, stat.rpartition(")")[2].split()[11:13]))

    return [sum(map(ticks, names)) / os.sysconf("SC_CLK_TCK") for names in (fleet.links, fleet.robots)]


def takeovers(fleet: Fleet) -> int:
    """How often an orchestrator has taken the lead. The logs also show a change that was soon undone."""
    return sum((fleet.folder / f"{name}.log").read_bytes().count(b"this orchestrator leads") for name in fleet.links)


def join(fleet: Fleet, starts: list[Place]) -> None:
    """Starts the robots once there is a leader, as robots that miss one would begin to choose for themselves."""

    def missing() -> int:
        return len(fleet.robots) - len(fleet.get("o1", "robots")["robots"])

    until("an orchestrator leads", fleet.leader)
    for k, (x, y) in enumerate(starts, 1):
        fleet.robots.append(f"robot-{k}")
        fleet.places[f"robot-{k}"] = f"{x},{y}"
        fleet.start_robot(f"robot-{k}")
        # Real robots read their maps on cores of their own. Here, too many at once would starve the others.
        until("robots join", lambda: missing() < 3)
    until("all robots have joined", lambda: missing() == 0)
    time.sleep(3)  # The last robot still has to report its place, and to be granted it.


def run(case: str, folder: Path, work: Work, baseline: int, args: argparse.Namespace) -> list[str]:
    """Gives the work to a new fleet, prints its figures, and returns what is wrong with them."""
    settings = f'map = "{work.map}"\ntraffic.robots = {len(work.starts)}\n{TRAFFIC}{TIMING}robot.speed = 1.0\n'
    fleet = Fleet(folder, 3, 0, settings + "".join(f"robot.{key} = {value}\n" for key, value in BODY.items()))
    fleet.programs = args.programs.resolve()
    stops = [[{"x": x, "y": y, "load": [load]} for (x, y), load in zip(order, (1, -1))] for order in work.orders]
    with fleet, ExitStack() as loops:
        join(fleet, work.starts)
        for _ in range(CASES[case][1]):
            loops.callback(loops.enter_context(subprocess.Popen([sys.executable, "-c", "while True: pass"])).kill)
        used, led, began = processor_seconds(fleet), takeovers(fleet), time.time()
        submit = fleet.ctl("submit", given=[{"id": f"t{k}", "stops": two} for k, two in enumerate(stops)], check=False)
        time.sleep(max(0, began + args.seconds - time.time()))
        orchestrators, robots = (now - before for now, before in zip(processor_seconds(fleet), used))
        changes = takeovers(fleet) - led
        dead = [name for name, process in fleet.processes.items() if process.poll() is not None]
        taken_back = sum(fleet.metric(name, "lease_losses") for name in fleet.links if name not in dead)

    lines = [json.loads(line) for name in fleet.robots for line in (folder / f"{name}.jsonl").read_bytes().splitlines()]
    lines = [line for line in lines if line["at"] <= began + args.seconds]
    first = min((line["at"] - began for line in lines if line["what"] == "start"), default=math.inf)
    done = len({line["task"] for line in lines if line["what"] == "end"})
    # A robot and its leader can each give up a lease before the other knows, and mostly both count the same one.
    lost = max(int(taken_back), sum(line["what"] == "stop" and "LeaseLost" in line["why"] for line in lines))
    share = f"{done / baseline:.2f} of the simulator's {baseline}" if baseline else "no baseline"
    print(
        f"{case}: {done} delivered in {args.seconds} s ({share}), first start after {first:.2f} s, "
        f"{changes} changes of the leader, {lost} leases lost, "
        f"processor: orchestrators {orchestrators:.1f} s, robots {robots:.1f} s",
        flush=True,
    )
    wrongs = {
        f"fleetctl submit has failed: {submit.stderr[-300:].strip()}": submit.returncode,
        f"these programs have ended: {', '.join(dead)}": dead,
        "the leader has changed": changes,
        "a lease was lost": lost,
        f"no robot has set out within {LATEST_START:g} s": first > LATEST_START,
        f"the robots have delivered less than {LEAST_SHARE} of the baseline": done < LEAST_SHARE * baseline,
    }
    return [f"{case}: {wrong}" for wrong, holds in wrongs.items() if holds]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--cases", nargs="+", choices=CASES, default=list(CASES), help="default: all; busy adds two busy loops")
    for name, default in {"robots": 50, "orders": 550, "seconds": 180, "seed": 1}.items():
        parser.add_argument(f"--{name}", type=int, default=default, help="default: %(default)s")
    parser.add_argument("--programs", type=Path, default=PROGRAMS.with_name("release"), help="their folder (%(default)s)")
    parser.add_argument("--simulate", type=Path, help="the simulator for the baseline, if the numbers are not the defaults")
    parser.add_argument("--only-simulate", action="store_true", help="print the baselines, and start no fleet")
    parser.add_argument("--keep", type=Path, help="a new folder that keeps the maps, the scenarios and the logs")
    args = parser.parse_args()
    if min(args.robots, args.orders, args.seconds) < 1:
        parser.error("--robots, --orders and --seconds must be at least 1")
    if args.only_simulate and not args.simulate:
        parser.error("--only-simulate needs --simulate")
    if args.keep and any((args.keep / case).exists() for case in args.cases):
        parser.error(f"--keep: {args.keep} has an earlier run: name another folder")
    # Python's own way to end on this signal would leave the programs running.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))
    os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:2])
    wrongs = []
    with tempfile.TemporaryDirectory() as scratch:
        for case in args.cases:
            folder, floor = (args.keep or Path(scratch)).resolve() / case, CASES[case][0]
            folder.mkdir(parents=True)
            work = draw(folder, floor, args)
            noted = BASELINES.get((floor, args.robots, args.orders, args.seconds, args.seed), 0)
            baseline = simulate(args.simulate, folder, work, args.seconds) if args.simulate else noted
            if args.only_simulate:
                print(f"{case}: the simulator delivers {baseline} in {args.seconds} s", flush=True)
            else:
                wrongs += run(case, folder, work, baseline, args)
    if wrongs:
        sys.exit("\n".join(wrongs))


if __name__ == "__main__":
    main()

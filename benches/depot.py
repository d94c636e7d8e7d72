"""Five braking robots do 60 deliveries between ten stations of the Nav2 depot, with traffic control and as ghosts.

It fails if they deliver at less than 0.6 of the ghosts' rate.
"""

import argparse
import json
import random
import subprocess
import sys
import tempfile
from pathlib import Path

STATIONS = [(1.5, 5.5), (1.5, 9.5), (13, 1.5), (13, 4.5), (12, 13.8), (19.2, 13.8), (27.5, 13.8)]
STATIONS += [(15, 7.2), (22.9, 7.2), (28.8, 8)]
DELIVERIES = 60
LEAST = 0.6


def spot(x: float, y: float) -> str:
    return f"{{ x = {x}, y = {y} }}"


def scenario(depot: Path, seed: int) -> str:
    draw = random.Random(seed)
    starts = ", ".join(spot(3 + 1.5 * k, 2) for k in range(5))
    trips = (", ".join(spot(*station) for station in draw.sample(STATIONS, 2)) for _ in range(DELIVERIES))
    return (
        f"map = '{depot}'\ntraffic = {{ radius = 0.3, tolerance = 0.1 }}\nbodies.acceleration = 0.6\n"
        f"robots = [{{ capacity = [1], at = [{starts}] }}]\n"
    ) + "".join(f"[[task]]\nload = [1]\nservice = 5\nstops = [{stops}]\n" for stops in trips)


def seconds(simulate: Path, file: Path, option: str) -> float:
    command = [str(simulate), str(file), option, "--json"]
    summary = json.loads(subprocess.run(command, cwd=file.parent, capture_output=True, check=True).stdout)
    if summary["tasks"]["done"] != DELIVERIES or (option == "--traffic" and summary["overlaps"]):
        sys.exit(f"with {option}, deliveries are left or robots have overlapped")
    return float(summary["makespan"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("simulate", type=Path, help="the program")
    parser.add_argument("depot", type=Path, help="depot.yaml of Nav2")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "depot.toml"
        for seed in range(3):
            file.write_text(scenario(args.depot.resolve(), seed), encoding="utf-8")
            ghosts, grants = (seconds(args.simulate.resolve(), file, option) for option in ("--no-traffic", "--traffic"))
            print(f"seed {seed}: ghosts {ghosts:.0f} s, with grants {grants:.0f} s, {ghosts / grants:.2f} of their rate")
            if ghosts / grants < LEAST:
                sys.exit(f"that is less than {LEAST}")


if __name__ == "__main__":
    main()

"""One robot drives a drawn tour on each map, with traffic control and as a ghost, with a body that brakes and an ideal one.

It fails if the ghost takes over 1.02 times as long: comparisons with such ghosts would flatter traffic control.
Only legs count that both drive: traffic control moves the start, and stops short of a place that is close to a wall.
"""

import argparse
import json
import re
import subprocess
import sys
import tempfile
from itertools import pairwise
from pathlib import Path

MOST = 1.02
BODIES = {"braking": "bodies = {}\n", "ideal": ""}
ENDINGS = {".map", ".yaml", ".geojson", ".json", ".xml", ".toml"}
WORK = re.compile(r"^([\d.]+)s Body .* Point\(\((\S+), (\S+)\)\).* doing: Working", re.MULTILINE)
# The coordinates of both ends, and the seconds.
Legs = list[tuple[list[float], float]]


class RefusedError(Exception):
    """The file is no map, or none for traffic control."""


def legs(simulate: Path, scenario: str, option: str) -> Legs:
    """Returns the legs from stop to stop, or none if the robot does not finish."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "tour.toml").write_text(scenario, encoding="utf-8")
        command = [str(simulate), "tour.toml", option, "--json", "--quiet", "--no-report", "--trace", "trace"]
        run = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
        if run.returncode == 1 and option == "--traffic":
            raise RefusedError(run.stderr.strip())
        if not run.stdout:
            sys.exit(run.stderr)
        summary = json.loads(run.stdout)
        lines = WORK.findall(Path(folder, "trace").read_text(encoding="utf-8"))
    stops = [[round(float(number), 3) for number in line] for line in dict.fromkeys(lines)]
    return [(a[1:] + b[1:], b[0] - a[0]) for a, b in pairwise(stops)] if summary["tasks"]["done"] else []


def ratios(args: argparse.Namespace, file: Path, bodies: str) -> list[tuple[float, int]]:
    """Returns the ghost's time divided by the other's, and the number of legs, for each tour that traffic control finishes."""
    found = []
    for seed in args.seeds:
        scenario = f"map = {json.dumps(str(file.resolve()))}\nseed = {seed}\n{bodies}robots = [{{}}]\n"
        scenario += f"tasks = [{{ count = 1, kind = 'errands', stops = {args.stops}, service = 0.1 }}]\n"
        led, ghost = (legs(args.simulate.resolve(), scenario, option) for option in ("--traffic", "--no-traffic"))
        if led and not ghost:
            sys.exit(f"only the ghost does not finish:\n{scenario}")
        if both := [(a[1], b[1]) for a, b in zip(ghost, led, strict=False) if a[0] == b[0]]:
            found.append((sum(seconds for seconds, _ in both) / sum(seconds for _, seconds in both), len(both)))
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("simulate", type=Path, help="the program")
    parser.add_argument("maps", type=Path, nargs="+", help="maps, or folders in which to look for them")
    parser.add_argument("--seeds", type=int, nargs="+", default=[0, 1], help="one tour for each (default: 0 1)")
    parser.add_argument("--stops", type=int, default=20, help="of a tour (default: 20)")
    args = parser.parse_args()
    if missing := [path for path in [args.simulate, *args.maps] if not path.exists()]:
        parser.error(f"there is no {missing[0]}")
    files = [file for path in args.maps for file in [path, *sorted(path.rglob("*"))] if file.suffix in ENDINGS]
    worst = []
    for file in files:
        try:
            found = {name: ratios(args, file, bodies) for name, bodies in BODIES.items()}
        except RefusedError as refusal:
            # Most files with these endings are settings, scenarios or problems.
            if file in args.maps or file.suffix not in {".toml", ".json"} or "traffic control" in str(refusal):
                print(f"left out: {file}: {refusal}")
            continue
        if not all(found.values()):
            print(f"left out: {file}: traffic control drives no leg of the tours")
            continue
        count = sum(count for tours in found.values() for _, count in tours)
        print(*(f"{name} {max(tours)[0]:.3f}" for name, tours in found.items()), f"{count} legs", file, sep="  ", flush=True)
        worst.append(max(max(tours)[0] for tours in found.values()))
    if not worst:
        sys.exit("no map was compared")
    print(f"on {len(worst)} maps, a ghost takes at most {max(worst):.3f} times as long")
    if max(worst) > MOST:
        sys.exit(f"that is more than {MOST}")


if __name__ == "__main__":
    main()

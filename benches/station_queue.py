"""How long fleets of 4 to 24 robots need for 60 deliveries to one station, with traffic control.

Usage: python3 benches/station_queue.py target/release/examples/simulate
"""

import json
import subprocess
import sys
import tempfile
from pathlib import Path

FLEETS = [4, 8, 12, 16, 24]
# A hall of 16 x 8 m. One row goes on for 4 m, as a dead end.
FLOOR = "type octile\nheight 8\nwidth 20\nmap\n" + "".join("." * 16 + ("...." if row == 3 else "@@@@") + "\n" for row in range(8))
STATIONS = {"in a dead end": (19, 3), "on open floor": (13, 3)}
BODIES = {"ideal": "", "braking": "[bodies]\n"}
SCENARIO = """\
map = "hall.map"
duration = 10000
traffic.stations = [[{x}, {y}]]
zones.shelves = [[0, 0, 8, 7]]
zones.station = [[{x}, {y}, {x}, {y}]]
robots = [{{ count = {robots}, capacity = [1] }}]
tasks = [{{ count = 60, kind = "delivery", from = "shelves", to = "station", load = [1], service = 10 }}]
"""


def seconds(simulate: str, folder: Path, scenario: str) -> float:
    """Returns the simulated time until all deliveries are done."""
    (folder / "hall.toml").write_text(scenario)
    command = [simulate, str(folder / "hall.toml"), "--json", "--no-report"]
    summary = json.loads(subprocess.run(command, check=True, capture_output=True).stdout)
    if summary["tasks"]["done"] != summary["tasks"]["total"] or summary["overlaps"]:
        sys.exit(f"error: work is undone, or robots have overlapped:\n{scenario}")
    return float(summary["makespan"])


def main() -> None:
    """Prints the table."""
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    print(f"| station | bodies | {' | '.join(map(str, FLEETS))} | worst, of the best smaller fleet |")
    print("|---|---|" + "--:|" * (len(FLEETS) + 1))
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "hall.map").write_text(FLOOR)
        for station, (x, y) in STATIONS.items():
            for bodies, table in BODIES.items():
                times = [seconds(sys.argv[1], folder, SCENARIO.format(x=x, y=y, robots=robots) + table) for robots in FLEETS]
                worst = max(times[k] / min(times[:k]) for k in range(1, len(times)))
                print(f"| {station} | {bodies} | {' | '.join(f'{time:,.0f} s' for time in times)} | {worst:.2f} |", flush=True)


if __name__ == "__main__":
    main()

"""What an orchestrator takes of memory and disk after many deliveries, and how long it then needs to start.

The robots stand at their stops, so the deliveries come as fast as the machine allows. All of them are then younger than
`timing.keep`, which is the worst case. Only Linux has the figures.
"""

import argparse
import os
import tempfile
import time
from pathlib import Path

from processes import Fleet, until

MOST = 250  # MB
BATCH = 200


def cpu_seconds(fleet: Fleet, name: str) -> float:
    """The processor time that a process has used."""
    fields = Path(f"/proc/{fleet.processes[name].pid}/stat").read_text(encoding="utf-8").rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def run(folder: Path, deliveries: int, orchestrators: int, robots: int) -> None:
    """Fails if an orchestrator takes too much memory, or a cursor from the start misses a load."""
    stops = [{"x": 0, "y": 0, "load": [1]}, {"x": 0, "y": 0, "load": [-1]}]
    with Fleet(folder, orchestrators, robots) as fleet:
        until("the events are served", lambda: fleet.get("o1", "events?what=load"))
        first, began, done = fleet.get("o1", "events?what=load")["cursor"], time.monotonic(), 0
        cursor = fleet.get("o1", "events")["cursor"]
        print(f"at the start: {fleet.megabytes('o1', 'VmRSS'):.0f} MB; a robot: {fleet.megabytes('robot-1', 'VmRSS'):.0f} MB")
        for ordered in range(0, deliveries + 1, BATCH):
            while done < ordered - (BATCH if ordered < deliveries else 0):
                page = fleet.get("o1", f"events?wait=5&limit=1000&after={cursor}")
                cursor, done = page["cursor"], done + sum(event["what"] == "done" for event in page["events"])
                time.sleep(0.2)
            if ordered and ordered % (deliveries // 10) < BATCH:
                taken = ", ".join(f"{fleet.megabytes(name, 'VmRSS'):.0f}" for name in fleet.links)
                print(f"{done} deliveries after {time.monotonic() - began:.0f} s: {taken} MB", flush=True)
            names = range(ordered, min(ordered + BATCH, deliveries))
            if names:
                fleet.ctl("submit", given=[{"id": f"WMS-2027-order-{k:06}", "stops": stops} for k in names])
        peak = max(fleet.megabytes(name, "VmHWM") for name in fleet.links)
        files = {kind: fleet.disk(f"o1.{kind}") for kind in ["journal", "archive", "*"]}
        print(f"peak: {peak:.0f} MB. Disk: {files['*']:.0f} MB, journal {files['journal']:.0f}, archive {files['archive']:.0f}")

        fleet.kill("o1")
        began = time.monotonic()
        fleet.start("o1")
        until("it serves again", lambda: fleet.get("o1", "events?what=load&after=now"))
        print(f"a restart: {time.monotonic() - began:.1f} s, with {cpu_seconds(fleet, 'o1'):.1f} s of the processor")
        loads = 0
        while events := (page := fleet.get("o1", f"events?what=load&limit=1000&wait=2&after={first}"))["events"]:
            first, loads = page["cursor"], loads + len(events)
        restarted, start = (fleet.megabytes("o1", key) for key in ["VmRSS", "VmHWM"])
        print(f"the first cursor reads {loads} loads. Since the restart: {restarted:.0f} MB, and {start:.0f} at its peak")
    assert loads == 2 * deliveries
    assert max(peak, start) <= MOST, f"{max(peak, start):.0f} MB are more than {MOST}"


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--deliveries", type=int, default=100_000)
    parser.add_argument("--orchestrators", type=int, default=3)
    parser.add_argument("--robots", type=int, default=8)
    parser.add_argument("--keep", type=Path, help="an empty folder that keeps the data and the logs")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        run(options.keep or Path(scratch), options.deliveries, options.orchestrators, options.robots)

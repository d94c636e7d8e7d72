"""What slow disks cost six robots under traffic control, as a share of their deliveries with sound ones.

It needs `cc` and Linux.
"""

import argparse
import random
import subprocess
import tempfile
import time
from pathlib import Path

from processes import Fleet, until

LEAST = 0.8  # of the deliveries, with one slow disk of three
ROBOTS = 6
SETTINGS = f'map = "hall.map"\nrobot.speed = 4.0\ntraffic.robots = {ROBOTS}\n'


def deliveries(folder: Path, library: Path, slow: dict[str, int], seconds: float) -> int:
    """The deliveries of a new site in this time, from when these disks take these milliseconds for a sync."""
    folder.mkdir()
    (folder / "hall.map").write_text("type octile\nheight 12\nwidth 12\nmap\n" + ("." * 12 + "\n") * 12, encoding="utf-8")
    fleet = Fleet(folder, 3, ROBOTS, SETTINGS)
    fleet.environment = {"LD_PRELOAD": str(library), "SICK_DISK": "{name}.disk"}
    fleet.places = {robot: f"{2 * k + 0.5},0.5" for k, robot in enumerate(fleet.robots)}
    luck, reader = random.Random(1), next((name for name in fleet.links if name not in slow), "o3")

    def stop(load: int) -> dict[str, object]:
        return {"x": luck.randrange(12) + 0.5, "y": luck.randrange(2, 12) + 0.5, "load": [load]}

    def done() -> int:
        return int(fleet.metric(reader, 'tasks{.*state="done"'))

    with fleet:
        fleet.ctl("submit", given=[{"id": f"t{k}", "stops": [stop(1), stop(-1)]} for k in range(int(3 * seconds))])
        until("the work has begun", lambda: done() >= ROBOTS)
        for name, millis in slow.items():
            (folder / f"{name}.disk").write_text(str(millis), encoding="utf-8")
        before = done()
        time.sleep(seconds)
        count = done() - before
        for name in fleet.links:
            level = fleet.metric(reader, f'health_check_level{{.*node="{name}",check="disk-sync"')
            assert level == (slow.get(name, 0) >= 100), f"the check of {name} has the level {level}"
    return count


def run(folder: Path, seconds: float) -> None:
    """Fails if one slow disk costs too much, or its check does not warn."""
    library = folder / "sick_disk.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, Path(__file__).with_name("sick_disk.c")], check=True)
    sound = deliveries(folder / "sound", library, {}, seconds)
    print(f"sound disks: {sound} deliveries in {seconds:.0f} s", flush=True)
    for k, slow in enumerate([{"o1": 200}, {"o2": 200}, {"o3": 200}, dict.fromkeys(["o1", "o2", "o3"], 50)]):
        share = deliveries(folder / str(k), library, slow, seconds) / sound
        print(f"syncs of {slow} ms: {share:.2f}", flush=True)
        assert share >= LEAST or len(slow) > 1


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=60)
    parser.add_argument("--keep", type=Path, help="an empty folder that keeps the data and the logs")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        run((options.keep or Path(scratch)).resolve(), options.seconds)

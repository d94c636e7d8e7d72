"""50 braking robots deliver on occupancy maps of 400 x 200 m at 5 cm, with and without traffic control.

It prints the peak memory and the CPU time of each run, and fails above 2 GB.
"""

import argparse
import json
import os
import random
import struct
import subprocess
import sys
import tempfile
import zlib
from pathlib import Path

WIDTH, HEIGHT = 8000, 4000
WALL, UNKNOWN, FREE = 0, 205, 254
SCALE = "resolution: 0.05\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.196\n"
MOST_BYTES = 2_000_000_000
MODES = {"ghosts": ["--no-traffic"], "traffic": ["--traffic"], "wide": ["--traffic", "--radius", "0.3"]}


def paint(cells: bytearray, left: int, top: int, width: int, height: int, grey: int = WALL, columns: int = WIDTH) -> None:
    for row in range(top, top + height):
        cells[row * columns + left : row * columns + left + width] = bytes([grey]) * width


def empty() -> bytearray:
    cells = bytearray(WIDTH * HEIGHT)
    paint(cells, 4, 4, WIDTH - 8, HEIGHT - 8, FREE)
    return cells


def hall() -> bytearray:
    """A pillar every 10 m."""
    cells = empty()
    for top in range(200, HEIGHT, 200):
        for left in range(200, WIDTH, 200):
            paint(cells, left, top, 10, 10)
    return cells


def rack_corners() -> list[tuple[int, int]]:
    return [(left, top) for top in range(400, HEIGHT - 150, 108) for left in range(150, WIDTH - 700, 700)]


def racks() -> bytearray:
    """Racks of 30 x 2.4 m, with aisles of 3 m."""
    cells = empty()
    for left, top in rack_corners():
        paint(cells, left, top, 600, 48)
    return cells


def scan() -> bytearray:
    """The racks as a laser sees them: hollow and ragged, with a speck on every 10 square metres."""
    cells, draw = racks(), random.Random(0)
    for left, top in rack_corners():
        paint(cells, left + 2, top + 2, 596, 44, UNKNOWN)
        for _ in range(200):
            paint(cells, left + draw.randrange(600), top + draw.choice([-2, -1, 47, 48]), 2, 2)
    for _ in range(8000):
        cells[draw.randrange(len(cells))] = draw.choice([WALL, UNKNOWN])
    return cells


def pgm(cells: bytearray) -> bytes:
    return f"P5 {WIDTH} {HEIGHT} 255\n".encode() + cells


def png(cells: bytearray) -> bytes:
    rows = b"".join(b"\0" + cells[first : first + WIDTH] for first in range(0, len(cells), WIDTH))
    chunks = [b"IHDR" + struct.pack(">IIB4x", WIDTH, HEIGHT, 8), b"IDAT" + zlib.compress(rows), b"IEND"]
    framed = (struct.pack(">I", len(chunk) - 4) + chunk + struct.pack(">I", zlib.crc32(chunk)) for chunk in chunks)
    return b"\x89PNG\r\n\x1a\n" + b"".join(framed)


FLOORS = {"hall": (hall, pgm), "racks": (racks, png), "scan": (scan, pgm)}


def write_scenario(folder: Path, floor: str) -> Path:
    draw, encode = FLOORS[floor]
    image, file = f"{floor}.{encode.__name__}", folder / f"{floor}.toml"
    (folder / image).write_bytes(encode(draw()))
    file.with_suffix(".yaml").write_text(f"image: {image}\n{SCALE}", encoding="utf-8")
    file.write_text(
        f"map = '{floor}.yaml'\npool = 100\n[bodies]\n[[robots]]\ncount = 50\n[[tasks]]\ncount = 2000\nkind = 'delivery'\n",
        encoding="utf-8",
    )
    return file


def measure(simulate: Path, file: Path, mode: str, duration: int) -> None:
    name = f"{file.stem}, {mode}"
    command = [str(simulate), file.name, *MODES[mode], f"--duration={duration}", "--json", "--report=report.html"]
    output, notes = file.with_suffix(".json"), file.with_suffix(".log")
    with output.open("wb") as stdout, notes.open("wb") as stderr:
        child = subprocess.Popen(command, cwd=file.parent, stdout=stdout, stderr=stderr)
        _, child.returncode, usage = os.wait4(child.pid, 0)
    if child.returncode:
        sys.exit(f"{name}: the run has failed\n{notes.read_text(encoding='utf-8')}")
    summary = json.loads(output.read_bytes())
    peak, done = usage.ru_maxrss * (1 if sys.platform == "darwin" else 1024), summary["tasks"]["done"]
    print(f"{name}: {peak / 1e9:.2f} GB, {usage.ru_utime + usage.ru_stime:.0f} s of CPU, {done} done", flush=True)
    if peak > MOST_BYTES:
        sys.exit(f"that is more than {MOST_BYTES / 1e9:g} GB")
    if not done or (mode != "ghosts" and summary["overlaps"]):
        sys.exit("nothing was delivered, or robots have overlapped")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("simulate", type=Path, help="the program")
    parser.add_argument("--floors", nargs="+", choices=FLOORS, default=list(FLOORS), help="default: all")
    parser.add_argument("--modes", nargs="+", choices=MODES, default=list(MODES), help="default: all; wide is 0.3 m")
    parser.add_argument("--duration", type=int, default=120, help="simulated seconds (default: %(default)s)")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        for floor in args.floors:
            file = write_scenario(Path(folder), floor)
            for mode in args.modes:
                measure(args.simulate.resolve(), file, mode, args.duration)


if __name__ == "__main__":
    main()

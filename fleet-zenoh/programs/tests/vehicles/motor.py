"""What the libraries in Python leave to the maker of a vehicle: its flags, its wheels, and a log of what it really does."""

import argparse
import json
import math
import time

SPEED = 4.0  # metres a second
TICK = 0.05  # seconds
MAP = "hall"


def flags() -> argparse.ArgumentParser:
    """The flags that each vehicle has."""
    parser = argparse.ArgumentParser()
    parser.add_argument("serial")
    parser.add_argument("port", type=int)
    parser.add_argument("x", type=float)
    parser.add_argument("y", type=float)
    return parser


def log(**line: object) -> None:
    """Writes a line as `vehicle.js` does."""
    print(json.dumps({"at": time.time(), **line}) + "\n", end="", flush=True)


def towards(here: tuple[float, float], goal: tuple[float, float]) -> tuple[float, float]:
    """Where the vehicle is after one tick."""
    share = SPEED * TICK / max(math.dist(here, goal), SPEED * TICK)
    x, y = goal if share == 1 else (here[0] + share * (goal[0] - here[0]), here[1] + share * (goal[1] - here[1]))
    log(x=x, y=y)
    return x, y

"""The body of one robot in ir-sim. The fleet gives it lines, and ir-sim's planner chooses each velocity."""

import math
import random
import time
from collections import Counter, deque
from dataclasses import dataclass
from typing import Any

from hall import ACCELERATION, SPEED, TICK, WALLS, Point
from irsim.lib.behavior.behavior_methods import OmniRVO  # type: ignore[import-not-found, import-untyped, unused-ignore]

import fleet

NOISE = 0.05  # metres by which each reading of the pose can be off
ARRIVED = 0.12  # metres from a corner
CARROT = 0.8  # metres ahead on the line, to which the planner heads
SIGHT = 1.0  # metres of free floor within which the planner sees a person. It sees what stands at half of that
MARGIN = 0.1  # metres of its leeway that the body leaves unused


@dataclass(frozen=True)
class Line:
    """A straight part of a drive."""

    drive: fleet.Drive
    start: Point
    end: Point
    leeway: float


def ahead(start: Point, end: Point, here: Point, metres: float = 0.0) -> Point:
    """The point of a line that is so many `metres` further than the one nearest to `here`."""
    length = math.dist(start, end) or 1e-9
    x, y = (end[0] - start[0]) / length, (end[1] - start[1]) / length
    along = min(max((here[0] - start[0]) * x + (here[1] - start[1]) * y + metres, 0.0), length)
    return start[0] + along * x, start[1] + along * y


class Body:
    """`model` is the robot in ir-sim. The body knows only a noisy pose of it."""

    def __init__(self, model: Any, keeps_leeway: bool, seed: int) -> None:
        self.model, self.keeps_leeway, self.draw = model, keeps_leeway, random.Random(seed)
        self.line: Line | None = None
        self.counts: Counter[str] = Counter()
        self.widest = 0.0  # how far it has steered from a line
        self.leeways: list[float] = []  # of each tick on a line
        self.trail: deque[str] = deque(maxlen=30)  # its latest drives and corners, for the report of a failure
        self.sense()

    def sense(self) -> None:
        """Takes a new reading of the pose."""
        off, angle = NOISE * math.sqrt(self.draw.random()), self.draw.uniform(0, math.tau)
        x, y = map(float, self.model.state[:2, 0])
        self.here = (x + off * math.cos(angle), y + off * math.sin(angle))

    def drive(self, to: fleet.Drive) -> None:
        """The handler of a drive."""
        self.counts["drives"] += 1
        start = self.here
        self.note("drive", start)

        def is_at(x: float, y: float) -> bool:
            nonlocal start
            if is_there := math.dist(self.here, (x, y)) < ARRIVED:
                start = (x, y)
                self.note("corner", start)
            return is_there

        try:
            while corner := to.next_corner(is_at):
                assert corner.leeway is not None, "the drive has come without its room"
                self.line = Line(to, start, (corner.x, corner.y), corner.leeway)
                to.sleep(TICK)
        except fleet.Stopped:
            self.counts["halts"] += 1
            self.note("halt", self.here)
            raise
        finally:
            self.halt()

    def note(self, what: str, at: Point) -> None:
        """Adds to the trail."""
        self.trail.append(f"{time.strftime('%M:%S')} {what} ({at[0]:.2f}, {at[1]:.2f})")

    def halt(self) -> None:
        """Returns when the body stands."""
        self.line = None
        while self.model.velocity.any():
            time.sleep(TICK / 2)

    def velocity(self, obstacles: list[Any]) -> list[float]:
        """The velocity for the next tick. The planner sees the `obstacles` and the walls, but no other robot."""
        line, here, radius = self.line, self.here, self.model.radius
        if line is None or not line.drive.left:
            return [0.0, 0.0]
        self.leeways.append(line.leeway)
        left, carrot = math.dist(here, line.end), ahead(line.start, line.end, here, CARROT)
        scale = min(SPEED, 2 * left + 0.1) / (math.dist(here, carrot) or 1e-9)
        state = [*here, *self.model.rvo_state[2:5], scale * (carrot[0] - here[0]), scale * (carrot[1] - here[1])]

        # The planner has no horizon: it would avoid all that lies ahead, even beyond the end of the line.
        def is_seen(at: Point, size: float, sight: float) -> bool:
            return bool(math.dist(here, at) - size - radius < min(sight, left))

        seen = [one for one in obstacles if is_seen(one.state[:2, 0], one.radius, SIGHT / 2 if one.static else SIGHT)]
        walls = [wall for wall in WALLS if is_seen(ahead((wall[0], wall[1]), (wall[2], wall[3]), here), 0, SIGHT / 2)]
        discs = [one.rvo_neighbor_state for one in seen]
        x, y = map(float, OmniRVO(state, discs, SPEED, SPEED, mode="vo", line_segments=walls)[:, 0])
        share = self.share_within(line, x, y)
        return [share * x, share * y]

    def share_within(self, line: Line, x: float, y: float) -> float:
        """The share of a velocity with which the body can still stop within its leeway. At the edge it waits."""
        foot = ahead(line.start, line.end, self.here)
        off = math.dist(foot, self.here)
        self.widest = max(self.widest, off)
        outward = (x * (self.here[0] - foot[0]) + y * (self.here[1] - foot[1])) / (off or 1e-9)
        if not self.keeps_leeway or outward <= 0 or off <= 2 * NOISE:
            return 1.0
        return min(1.0, math.sqrt(ACCELERATION * max(line.leeway - MARGIN - off, 0.0) / 2) / outward)

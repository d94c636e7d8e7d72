"""An open hall with pillars, as a map for the fleet and as a world for ir-sim. Lengths are in metres."""

import json
import math
from pathlib import Path

Point = tuple[float, float]

WIDTH, HEIGHT, CELL = 18.0, 12.0, 0.1
WALLS = [[0, 0, WIDTH, 0], [WIDTH, 0, WIDTH, HEIGHT], [WIDTH, HEIGHT, 0, HEIGHT], [0, HEIGHT, 0, 0]]
PILLARS, PILLAR_RADIUS = [(6.0, 4.5), (12.0, 4.5), (6.0, 7.5), (12.0, 7.5)], 0.3
STATIONS = {f"s{k}": at for k, at in enumerate((x, y) for x in (4.1, 7.4, 10.6, 13.9) for y in (1.6, 10.4))}
PARKING = {"p1": (1.2, 3.0), "p2": (1.2, 6.0), "p3": (1.2, 9.0), "p4": (16.8, 4.0), "p5": (16.8, 8.0)}
RADII = {"small-1": 0.25, "large-1": 0.45, "small-2": 0.25, "large-2": 0.45, "small-3": 0.25}
PEOPLE, WALKING = [(9.0, 6.0), (4.0, 6.0), (14.0, 6.0)], 0.6
SPEED, ACCELERATION = 1.2, 3.0
TICK = 0.05  # seconds


def write_map(folder: Path) -> None:
    """Writes `hall.toml`, and the occupancy map that it names."""
    columns, rows = round(WIDTH / CELL), round(HEIGHT / CELL)
    cells = [((column + 0.5) * CELL, HEIGHT - (row + 0.5) * CELL) for row in range(rows) for column in range(columns)]
    image = bytes(0 if any(math.dist(cell, at) < PILLAR_RADIUS + CELL / 2 for at in PILLARS) else 254 for cell in cells)
    (folder / "hall.pgm").write_bytes(b"P5\n%d %d\n255\n" % (columns, rows) + image)
    keys = f"resolution: {CELL}\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.2\n"
    (folder / "hall.yaml").write_text(f"image: hall.pgm\n{keys}", encoding="utf-8")
    places = "".join(f"{name} = {{ x = {x}, y = {y} }}\n" for name, (x, y) in {**STATIONS, **PARKING}.items())
    (folder / "hall.toml").write_text(f"file = 'hall.yaml'\nradius = {min(RADII.values())}\n[places]\n{places}", encoding="utf-8")


def write_world(folder: Path) -> Path:
    """Writes the world, in which nothing stops at a touch. People walk to random goals, and avoid all that they meet."""

    def disc(at: Point, radius: float, **more: object) -> dict[str, object]:
        return {"shape": {"name": "circle", "radius": radius}, "state": [*at, 0], **more}

    def mover(at: Point, radius: float, speed: float, **more: object) -> dict[str, object]:
        limits = {"vel_min": [-speed] * 2, "vel_max": [speed] * 2, "acce": [ACCELERATION] * 2}
        return disc(at, radius, kinematics={"name": "omni"}, **limits, **more)

    area = {"range_low": [1, 1, 0], "range_high": [WIDTH - 1, HEIGHT - 1, 0]}
    walks = {"name": "rvo", "wander": True, "vxmax": WALKING, "vymax": WALKING, "neighbor_threshold": 2.0, **area}
    people = [mover(at, 0.25, WALKING, behavior=walks, goal=[at[0], 2, 0], goal_threshold=1.0) for at in PEOPLE]
    world = {
        "world": {"width": WIDTH, "height": HEIGHT, "step_time": TICK, "collision_mode": "unobstructed"},
        "robot": [mover(at, radius, SPEED) for at, radius in zip(PARKING.values(), RADII.values())],
        "obstacle": [*people, *(disc(at, PILLAR_RADIUS) for at in PILLARS)],
    }
    # JSON is YAML.
    (folder / "world.yaml").write_text(json.dumps(world), encoding="utf-8")
    return folder / "world.yaml"

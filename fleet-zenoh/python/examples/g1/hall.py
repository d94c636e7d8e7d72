"""A hall with five shelves and five tables, and the fleet that works there."""

from __future__ import annotations

import contextlib
import json
import math
import os
import random
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen

from adapter import join
from world import World

import fleet

WIDTH, DEPTH, CELL = 15.4, 8.4, 0.2
SHELVES = [{"x": x, "y": 7.7, "heading": math.pi / 2} for x in (2.1, 4.9, 7.7, 10.5, 13.3)]
TABLES = [{**shelf, "y": 0.7, "heading": -math.pi / 2} for shelf in SHELVES]
STARTS = {"g1-1": (0.7, 3.5), "g1-2": (14.7, 2.1), "g1-3": (0.7, 6.3), "g1-4": (14.7, 6.3), "g1-5": (0.7, 2.1)}


def scene() -> str:
    """The floor, and furniture just outside the map."""
    boxes = [(at["x"], DEPTH + 0.2, z, 0.02) for at in SHELVES for z in (0.3, 0.8, 1.3)]
    boxes += [(at["x"], -0.2, 0.3, 0.3) for at in TABLES]
    furniture = "".join(f'<geom type="box" pos="{x} {y} {z}" size=".6 .2 {h}" rgba=".6 .5 .4 1"/>' for x, y, z, h in boxes)
    return f"""<mujoco>
      <visual><global offwidth="1400" offheight="700"/><headlight ambient=".4 .4 .4" diffuse=".3 .3 .3"/></visual>
      <asset>
        <texture type="skybox" builtin="flat" rgb1="1 1 1" rgb2="1 1 1" width="8" height="48"/>
        <texture name="tiles" type="2d" builtin="checker" rgb1=".9 .9 .9" rgb2=".83 .84 .86" width="256" height="256"/>
        <material name="floor" texture="tiles" texuniform="true" specular="0"/>
      </asset>
      <worldbody>
        <light directional="true" pos="7 0 10" dir=".2 .4 -1" diffuse=".45 .45 .45"/>
        <geom type="plane" pos="{WIDTH / 2} {DEPTH / 2} 0" size="{WIDTH / 2 + 1} {DEPTH / 2 + 1} 1" material="floor"/>
        {furniture}
      </worldbody>
    </mujoco>"""


def write_settings(folder: Path) -> Path:
    """Writes the map, and the settings that all programs share."""
    columns, rows = round(WIDTH / CELL), round(DEPTH / CELL)
    (folder / "hall.pgm").write_bytes(b"P5\n%d %d\n255\n" % (columns, rows) + b"\xfe" * columns * rows)
    keys = f"resolution: {CELL}\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.2\n"
    (folder / "hall.yaml").write_text(f"image: hall.pgm\n{keys}")
    places = "".join(f"park-{name} = {{ x = {x}, y = {y} }}\n" for name, (x, y) in STARTS.items())
    (folder / "hall.toml").write_text(f"file = 'hall.yaml'\n[places]\n{places}")
    (folder / "site.toml").write_text(
        f"map = '{folder / 'hall.toml'}'\ndata = '{folder / 'data'}'\ntiming = {{ stopping = 2.0, lease = 8.0 }}\n"
        "robot = { speed = 0.8, capacity = [1], silence = 3.0 }\n"
        f"traffic = {{ radius = 0.4, ahead = 4.0, robots = {len(STARTS)}, parking = {[f'park-{name}' for name in STARTS]} }}\n"
    )
    return folder / "site.toml"


def delivery(name: str, pick: dict[str, float], drop: dict[str, float]) -> dict[str, Any]:
    return {"id": name, "stops": [{"service": 1, **pick, "load": [1]}, {"service": 1, **drop, "load": [-1]}]}


def deliveries(count: int) -> list[dict[str, Any]]:
    """Boxes from shelves to tables, and back."""
    draw = random.Random(1)
    return [delivery(f"box-{k}", *map(draw.choice, (TABLES, SHELVES) if k % 2 else (SHELVES, TABLES))) for k in range(count)]


def ask(url: str, body: object = None) -> Any:
    """Gets an answer of the orchestrator, or posts `body`."""
    data = None if body is None else json.dumps(body).encode()
    with urlopen(Request(url, data, {"Content-Type": "application/json"}), timeout=30) as answer:
        return json.load(answer)


@contextlib.contextmanager
def running(world: World, link_port: int, http_port: int) -> Iterator[str]:
    """Runs the world, an orchestrator, and a `robot` for each G1. Gives the orchestrator's URL when grants have started."""
    # All bodies would connect to that one socket.
    os.environ.pop("FLEET_BODY_SOCKET", None)
    link, http = f"tcp/127.0.0.1:{link_port}", f"127.0.0.1:{http_port}"
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as ending:
        settings = write_settings(Path(folder))
        command = ["orchestrator", "--config", str(settings), "--id", "orchestrator-1", "--log-level", "error"]
        orchestrator = subprocess.Popen([*command, "--listen", link, "--http", http], start_new_session=True)
        ending.callback(ending.enter_context(orchestrator).kill)
        (stepping := threading.Thread(target=world.run)).start()
        ending.callback(stepping.join)
        ending.callback(setattr, world, "is_over", True)
        for name, g1 in world.robots.items():
            arguments = ["--connect", link, "--site", f"park-{name}", "--log-level", "error"]
            robot = fleet.Robot(name, settings, stops_itself=True, braking=1.0, arguments=arguments, socket=f"{folder}/{name}")
            (thread := threading.Thread(target=join, args=(g1, robot), daemon=True)).start()
            ending.callback(thread.join, 10)
            # The second call ends it at once.
            ending.callback(robot.stop)
            ending.callback(robot.stop)
        for _ in range(120):
            time.sleep(0.5)
            with contextlib.suppress(OSError):
                if ask(f"http://{http}/v1/traffic")["started"]:
                    break
        else:
            raise SystemExit("error: grants have not started within a minute")
        yield f"http://{http}"

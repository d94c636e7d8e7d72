"""Five Unitree G1s walk in MuJoCo, and deliver boxes as a fleet. `orchestrator` and `robot` must be on the PATH."""

import argparse
import contextlib
import copy
import shutil
import signal
import socket
import time
from pathlib import Path
from typing import Any

import hall
import mujoco  # type: ignore[import-not-found, import-untyped, unused-ignore]
from PIL import Image  # type: ignore[import-not-found, unused-ignore]
from world import World


def free_ports() -> list[int]:
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
        return [one.getsockname()[1], other.getsockname()[1]]


def draw(model: Any, data: Any, file: Path) -> None:
    camera = mujoco.MjvCamera()
    camera.lookat, camera.distance, camera.azimuth, camera.elevation = [hall.WIDTH / 2, hall.DEPTH / 2 - 1, 0.2], 10, 90, -27
    with mujoco.Renderer(model, 700, 1400) as renderer:
        renderer.update_scene(data, camera)
        Image.fromarray(renderer.render()).save(file)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("model", type=Path, help="a folder with g1.xml and policy.npz, as make_model.py writes it")
    parser.add_argument("--tasks", type=int, default=10, help="how many boxes")
    parser.add_argument("--picture", type=Path, help="draws the hall into this file; without a display, set MUJOCO_GL=egl")
    given = parser.parse_args()
    if not all((given.model / name).is_file() for name in ("g1.xml", "policy.npz")):
        parser.error(f"{given.model} lacks g1.xml or policy.npz: make them with make_model.py")
    if not (shutil.which("orchestrator") and shutil.which("robot")):
        parser.error("`orchestrator` or `robot` is not on the PATH: install the programs")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    world, done, moment = World(given.model, hall.scene(), hall.STARTS), 0, None
    with contextlib.suppress(KeyboardInterrupt), hall.running(world, *free_ports()) as url:
        hall.ask(f"{url}/v1/orders/submit", {"tasks": hall.deliveries(given.tasks)})
        while done < given.tasks:
            time.sleep(1)
            counts = hall.ask(f"{url}/v1/status")["tasks"]
            if counts["failed"] or world.touches:
                raise SystemExit("error: two robots have touched" if world.touches else "error: a task has failed")
            if counts["done"] > done:
                done = counts["done"]
                print(f"{done} of {given.tasks} boxes are delivered", flush=True)
                with world.lock:
                    moment = moment or (copy.copy(world.model), copy.copy(world.data))
    if given.picture and moment:
        draw(*moment, given.picture)


if __name__ == "__main__":
    main()

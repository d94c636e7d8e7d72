"""A body whose work never ends by itself, and that needs 4 s to stow its arm when the work is broken off."""

import asyncio
import sys
import threading
import time

import fleet

robot = fleet.Robot(stops_itself=True)
place = [0.0, 0.0, 0.0]
arm_out = threading.Event()


def stow() -> None:
    arm_out.clear()
    print("stowed", flush=True)


@robot.drive
def drive(to: fleet.Drive) -> None:
    print("drives", flush=True)
    place[:2] = to.x, to.y


@robot.work("pick")
async def work(job: fleet.Work) -> None:
    arm_out.set()
    print("works", flush=True)
    try:
        await asyncio.sleep(600)
    finally:
        if sys.argv[1] == "finally":
            await asyncio.sleep(4)
            stow()


@robot.halt
def halt() -> None:
    if arm_out.is_set() and sys.argv[1] == "halt":
        time.sleep(4)
        stow()


robot.run(pose=lambda: place)

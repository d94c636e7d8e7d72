"""A body that is at its goal at once, and whose work at the task `slow` waits for a person who never comes."""

import asyncio
import sys

import fleet

robot = fleet.Robot(stops_itself=True)
place = [float(sys.argv[1]), 0.0, 0.0]


@robot.drive
def drive(to: fleet.Drive) -> None:
    place[:2] = to.x, to.y


@robot.work
async def work(job: fleet.Work) -> None:
    print("begins", job.name, flush=True)
    await asyncio.sleep(600 if job.name == "slow" else job.service)


robot.run(pose=lambda: place)

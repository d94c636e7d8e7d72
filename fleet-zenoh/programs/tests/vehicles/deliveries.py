"""Ten vehicles of vda-5050-lib and two robots do 200 deliveries, while a link, a vehicle and three programs fail."""

import argparse
import itertools
import json
import math
import random
import subprocess
import tempfile
import time
from collections import defaultdict
from pathlib import Path

from site_of_vehicles import RADIUS, ROBOTS, STATIONS, VEHICLES, Site, until

TASKS = 200
KILLED = VEHICLES[1]


def submit(site: Site) -> None:
    """Each action names its pallet, so that the vehicles can say which one they handle."""
    draw, tasks = random.Random(1), []
    for number in range(TASKS):
        places = zip(draw.sample(STATIONS, 2), ("pick", "drop"), (1, -1))
        pallet = {"pallet": f"p{number}"}
        stops = [{"site": at, "load": [load], "action": name, "parameters": pallet} for at, name, load in places]
        tasks.append({"id": f"p{number}", "stops": stops})
    answer = site.ctl("submit", given=json.dumps(tasks))
    assert answer.returncode == 0, answer.stderr


def done(site: Site) -> int:
    """How many tasks are done. It is 0 while no orchestrator answers."""
    answer = site.ctl("--json", "list", "--phase", "done")
    return len(json.loads(answer.stdout)) if answer.returncode == 0 else 0


def deeds(site: Site, vehicle: str) -> list[dict]:
    """Each change of the vehicle's picks and drops."""
    return [line for line in site.lines(f"{vehicle}.log") if "pallet" in line]


def is_at(site: Site, vehicle: str, action: str, *statuses: str) -> bool:
    """Whether this is the latest that the vehicle has done."""
    return any(deed["action"] == action and deed["status"] in statuses for deed in deeds(site, vehicle)[-1:])


def kill_vehicle(site: Site) -> tuple[str, float]:
    """Kills a vehicle with a load, and frees its task as a person would. Returns that task, and when it was freed."""
    until("the vehicle carries a pallet", lambda: is_at(site, KILLED, "pick", "FINISHED"), 300)
    site.kill(KILLED)
    task = deeds(site, KILLED)[-1]["pallet"]
    until("the load is named", lambda: f"the load of {task} " in site.ctl("list").stdout)
    time.sleep(15)
    assert "done" not in site.ctl("explain", task).stdout.split("\n")[0], "the task has not waited for a person"
    freed = time.time()
    for order in (["halt", KILLED], ["traffic", "remove", KILLED], ["clear", KILLED, task], ["reopen", task]):
        until(f"{order} is taken", lambda order=order: site.ctl(*order).returncode == 0)
    return task, freed


def cause_faults(site: Site) -> tuple[str, float]:
    """One fault after the other, each while the fleet is at work."""

    def after(count: int, what: str) -> None:
        until(f"{count} tasks are done", lambda: time.sleep(1) or done(site) >= count, 400)
        print(f"{count} done: {what}", flush=True)

    def at_a_pick() -> None:
        until("a vehicle picks", lambda: any(is_at(site, name, "pick", "INITIALIZING") for name in VEHICLES[2:]))

    after(25, "a link falls silent before a pick")
    site.radio.is_armed = True
    until("the link is silent", lambda: not site.radio.is_armed, 300)
    after(55, "a vehicle is killed")
    freed = kill_vehicle(site)
    after(95, "the broker is killed")
    at_a_pick()
    site.kill("broker")
    time.sleep(3)
    site.start("broker")
    after(125, "the gateway is killed")
    at_a_pick()
    site.kill("gateway-1")
    after(160, "the leader is killed")
    site.kill("o1")
    time.sleep(5)
    site.start("o1")
    after(TASKS, "the end")
    return freed


def check_work(site: Site, freed_task: str, freed: float) -> None:
    """Each pallet is picked once and dropped once, by one vehicle or robot. Only a person's order makes a second pick."""
    work = defaultdict(list)
    for vehicle in VEHICLES:
        finished = [deed for deed in deeds(site, vehicle) if deed["status"] == "FINISHED"]
        assert len({deed["id"] for deed in deeds(site, vehicle)}) - len(finished) <= (vehicle == KILLED), vehicle
        for deed in finished:
            work[deed["pallet"]].append((deed["at"], vehicle, deed["action"]))
    for robot in ROBOTS:
        for line in site.lines(f"{robot}.jsonl"):
            if line["what"] in ("begin", "end"):
                work[line.get("name", line["task"])].append((line["at"], robot, "pick" if line["what"] == "begin" else "drop"))
    assert len(work) == TASKS, len(work)
    for pallet, steps in work.items():
        steps.sort()
        if pallet == freed_task:
            assert steps.pop(0)[1:] == (KILLED, "pick") and steps[0][0] > freed, steps
        assert [step[1:] for step in steps] == [(steps[0][1], "pick"), (steps[0][1], "drop")], (pallet, steps)
    by_robots = sum(steps[0][1] in ROBOTS for steps in work.values())
    assert 0 < by_robots < TASKS / 2, by_robots
    print(f"{TASKS} pallets were picked once and dropped once, {by_robots} by robots; {freed_task} waited for a person")


def check_floor(site: Site, freed: float) -> None:
    """No two vehicles come closer than their size, by their own positions."""
    moves = [(line["at"], name, (line["x"], line["y"])) for name in VEHICLES for line in site.lines(f"{name}.log") if "x" in line]
    places, closest = {}, math.inf
    for at, name, place in sorted(moves):
        places[name] = place
        if at > freed:
            places.pop(KILLED, None)
        closest = min([closest, *(math.dist(place, there) for other, there in places.items() if other != name)])
    assert closest >= 2 * RADIUS, closest
    print(f"the closest two vehicles were {closest:.2f} m apart")


def run(folder: Path) -> None:
    """Starts the site, and does the work."""
    with Site(folder) as site:
        for name in itertools.chain(["broker"], VEHICLES):
            site.start(name)
        until("the vehicle has started", lambda: site.lines(f"{VEHICLES[-1]}.log"))
        checked = site.ctl("vda", "check", f"acme/{VEHICLES[-1]}", "--move", "n9-4")
        print(checked.stdout, checked.stderr, sep="", end="")
        assert checked.returncode == 0 and "there and back" in checked.stdout
        for name in [*site.links, *ROBOTS, "gateway-1"]:
            site.start(name)
        babble = ["mosquitto_pub", "-h", "127.0.0.1", "-p", str(site.plain), "-t", "uagv/v2/acme/babbler/state", "-m", "[1, 2"]
        babble += ["--repeat", "100000", "--repeat-delay", "0.02"]
        site.processes["babbler"] = subprocess.Popen(babble, stderr=subprocess.DEVNULL)
        until("grants have started", lambda: "grants have started" in site.ctl("traffic").stdout)
        site.start("gateway-2")
        for reason in ("acme/mute: the vehicle has sent no state", "the vehicle is silent: its state cannot be read"):
            until(f"the fleet shows: {reason}", lambda reason=reason: reason in site.ctl("--json", "health").stdout)
        began = time.monotonic()
        submit(site)
        task, freed = cause_faults(site)
        print(f"all tasks were done after {time.monotonic() - began:.0f} s")
        check_work(site, task, freed)
        check_floor(site, freed)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keep", type=Path, help="an empty folder for settings and logs")
    with tempfile.TemporaryDirectory() as temporary:
        run(parser.parse_args().keep or Path(temporary))

"""Vehicles of vda-5050-lib, vda5050-sdk and vda5050-core do 60 deliveries in one fleet, with the settings of the check."""

import argparse
import json
import math
import random
import tempfile
import time
from collections import Counter, defaultdict
from pathlib import Path

from checker import Checker
from deliveries import done
from site_of_vehicles import until
from yard import NODES, RADIUS, STATIONS, TYPES, Yard, layout

TASKS = 60
VEHICLES = {
    "a1": ("acme", "n0-1"),
    "s1": ("sdk", "n2-2"),
    "c1": ("core", "n3-2"),
    "a2": ("acme", "n5-2"),
    "s2": ("sdk", "n5-3"),
    "c2": ("core", "n0-3"),
}
# Where the check drives the first vehicle of each maker.
CHECKED = {"a1": "n2-0", "s1": "n2-0", "c1": "n4-0"}


def find_settings(yard: Yard) -> None:
    """Tries one vehicle of each maker, and gives all of that maker the settings that suit it."""
    for name, (maker, node) in VEHICLES.items():
        yard.start_vehicle(name)
        if maker == "core":
            print(yard.must("vda", "locate", f"core/{name}", node, "--heading", "0"), end="")
    tables = []
    for name, place in CHECKED.items():
        maker = VEHICLES[name][0]
        report = json.loads(yard.must("--json", "vda", "check", f"{maker}/{name}", "--move", place, "--actions", "pick,drop"))
        print(json.dumps(report, indent=1), flush=True)
        serials = [other for other, (its, _) in VEHICLES.items() if its == maker]
        tables += [report["settings"].replace(f'"{name}"', f'"{serial}"') + "\n" for serial in serials]
    yard.write_settings(tables)


def deliver(yard: Yard) -> None:
    """A vehicle of each maker is halted once on a long edge."""
    draw, tasks = random.Random(1), []
    for number in range(TASKS):
        places = zip(draw.sample(STATIONS, 2), ("pick", "drop"), (1, -1))
        pallet = {"pallet": f"p{number}"}
        stops = [{"site": at, "load": [load], "action": name, "parameters": pallet} for at, name, load in places]
        tasks.append({"id": f"p{number}", "stops": stops})
    yard.start_fleet()
    until("grants have started", lambda: "grants have started" in yard.ctl("traffic").stdout)
    began = time.monotonic()
    yard.must("submit", given=json.dumps(tasks))
    for name in CHECKED:
        until(f"{name} is between two nodes", lambda name=name: 10 < moves(yard, name)[-1][2][0] < 24, 300)
        yard.must("halt", name)
        time.sleep(5)
        yard.must("resume", "--robot", name)
    for count in range(10, TASKS + 1, 10):
        until(f"{count} tasks are done", lambda count=count: time.sleep(1) or done(yard) >= count, 400)
        print(f"{count} done after {time.monotonic() - began:.0f} s", flush=True)


def moves(yard: Yard, name: str) -> list[tuple[float, str, tuple[float, float]]]:
    """Where a vehicle has been, by its own log."""
    return [(line["at"], name, (line["x"], line["y"])) for line in yard.lines(f"{name}.log") if "x" in line]


def check_work(yard: Yard, began: float) -> None:
    """Each pallet is picked once and dropped once, each maker has delivered, and none has touched another since `began`."""
    work = defaultdict(list)
    for name in VEHICLES:
        for deed in yard.lines(f"{name}.log"):
            if deed.get("pallet") and deed["status"] == "FINISHED":
                work[deed["pallet"]].append((name, deed["action"]))
    assert len(work) == TASKS, len(work)
    for pallet, steps in work.items():
        assert steps == [(steps[0][0], "pick"), (steps[0][0], "drop")], (pallet, steps)
    by_maker = Counter(VEHICLES[steps[0][0]][0] for steps in work.values())
    assert all(by_maker[maker] >= TASKS / 10 for maker in TYPES), by_maker
    places, closest = {}, math.inf
    for at, name, place in sorted(move for vehicle in VEHICLES for move in moves(yard, vehicle)):
        places[name] = place
        closest = min([closest, *(math.dist(place, there) for other, there in places.items() if other != name and at > began)])
    assert closest >= 2 * RADIUS, closest
    print(f"each pallet was picked once and dropped once: {dict(by_maker)}; the closest two vehicles were {closest:.2f} m apart")


def ended_by_cancel(yard: Yard) -> set[str]:
    """The actions in passing that a `cancelOrder` has interrupted. The standard makes the vehicle report them as failed."""
    ended, before = set(), defaultdict(dict)
    for _, state in yard.passed("state"):
        actions, statuses = state["actionStates"], before[state["serialNumber"]]
        is_cancelling = any(it.get("actionType") == "cancelOrder" and it["actionStatus"] == "RUNNING" for it in actions)
        for action in actions:
            step = (statuses.get(action["actionId"]), action["actionStatus"])
            if is_cancelling and action.get("actionType") == "noop" and step == ("RUNNING", "FAILED"):
                ended.add(action["actionId"])
            statuses[action["actionId"]] = action["actionStatus"]
    return ended


def check_messages(yard: Yard) -> None:
    """All orders keep to the standard and the layout, and no vehicle has refused one."""
    checker = Checker(layout(), {name: TYPES[maker] for name, (maker, _) in VEHICLES.items()})
    problems = [problem for topic, message in yard.passed("order", "instantActions") for problem in checker.check(topic, message)]
    # The standard wants numbers there, but vda5050-core refuses them.
    problems = [it for it in problems if not (it.startswith("action-parameter") and "initPosition" in it and "/core/" in it)]
    assert not problems, problems[:10]
    errors = {(state["serialNumber"], json.dumps(error)) for _, state in yard.passed("state") for error in state["errors"]}
    # A cancel can cross the end of its order.
    refusals = [error for error in errors if "cancelOrder" not in error[1] and "noOrderToCancel" not in error[1]]
    interrupted = ended_by_cancel(yard)
    refusals = [error for error in refusals if not any(f'"{action}"' in error[1] for action in interrupted)]
    assert not refusals, refusals[:10]
    print(f"a cancel has interrupted {len(interrupted)} actions in passing")
    orders = [order for _, order in yard.passed("order")]
    assert {node["nodeId"] for order in orders for node in order["nodes"]} <= set(NODES)
    wide = sum(order["nodes"][0]["nodePosition"]["allowedDeviationXY"] > 1 for order in orders)
    updates = sum(order["orderUpdateId"] > 0 for order in orders)
    assert wide > 0 and updates > 0
    print(f"{len(orders)} orders pass the checker, and none was refused: {updates} updates, {wide} that begin between nodes")


def run(folder: Path) -> None:
    """Starts the site, and does the work."""
    with Yard(folder, VEHICLES) as yard:
        find_settings(yard)
        began = time.time()
        deliver(yard)
        check_work(yard, began)
        check_messages(yard)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keep", type=Path, help="an empty folder for settings and logs")
    with tempfile.TemporaryDirectory() as temporary:
        run(parser.parse_args().keep or Path(temporary))

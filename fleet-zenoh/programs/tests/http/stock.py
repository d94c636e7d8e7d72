"""Robots and leaders die, and an operator cancels, clears, reopens, unloads and delivers by hand.

The bodies count their own loads. In the end, the `load` events of each robot must add up to what its body carries.
"""

import argparse
import json
import random
import socket
import tempfile
import threading
import time
from collections import Counter
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from processes import Fleet, until

SETTINGS = """on_loss_with_load = "ask"
robot.actions = ["pick", "drop"]
timing = { lease = 3.0, heartbeat = 0.5 }
"""
Json = dict[str, Any]


class Body(threading.Thread):
    """Speaks the body protocol, and outlives its robot. A drive or a piece of work takes a moment, and happens at its end."""

    def __init__(self, path: Path) -> None:
        super().__init__(daemon=True)
        self.path, self.load, self.pose = path, 0, [0.0, 0.0, 0.0]
        self.lowest = 0

    def run(self) -> None:
        while True:
            with suppress(OSError), socket.socket(socket.AF_UNIX) as link:
                link.connect(str(self.path))
                self.serve(link)
            time.sleep(0.1)

    def serve(self, link: socket.socket) -> None:
        def send(**line: object) -> None:
            link.sendall(json.dumps(line).encode() + b"\n")

        send(hello=1, stops_itself=True)
        link.settimeout(0.05)
        seq, rest, command, due = 0, b"", None, 0.0
        while True:
            ended = None
            with suppress(TimeoutError):
                if not (data := link.recv(1 << 16)):
                    return
                *lines, rest = (rest + data).split(b"\n")
                for line in map(json.loads, lines):
                    if line.get("do") in ("drive", "work"):
                        command, due = line, time.monotonic() + 0.4
                    elif line.get("do") == "halt" and command:
                        ended = "stopped"
            if command and not ended and time.monotonic() >= due:
                ended = "done"
                self.pose = [command.get("x", self.pose[0]), command.get("y", self.pose[1]), 0.0]
                self.load += round(sum(command.get("load", [])))
                self.lowest = min(self.lowest, self.load)
            seq += 1
            send(seq=seq, pose=self.pose, load=self.load)
            if command and ended:
                send(**{"id": command["id"], "is": ended, "load": self.load})
                command = None


class Site(Fleet):
    """Three orchestrators, and robots with such bodies."""

    def __init__(self, folder: Path, seed: int) -> None:
        super().__init__(folder, 3, 0, SETTINGS)
        self.luck = random.Random(seed)
        self.bodies = {f"robot-{k}": Body(folder / f"{k}.sock") for k in range(1, 4)}
        self.events: dict[str, Json] = {}
        self.cursor = ""
        self.tasks = 0
        self.deeds: Counter[str] = Counter()

    def start_robot(self, name: str) -> None:
        self._run(name, "robot", "--body", f"socket:{self.bodies[name].path}")

    def call(self, path: str, body: Json | None = None) -> Json:
        """The answer of any orchestrator. A refusal is one too."""
        headers = {"content-type": "application/json", "idempotency-key": str(self.luck.random())}
        for _ in range(200):
            url = f"{random.choice(list(self.urls.values()))}/v1/{path}"
            try:
                with urlopen(Request(url, body and json.dumps(body).encode(), headers), timeout=20) as answer:
                    return dict(json.load(answer))
            except HTTPError as error:
                if error.code != 503:
                    return dict(json.load(error))
            except OSError:
                pass
            time.sleep(0.1)
        raise TimeoutError(path)

    def order(self, verb: str, **body: object) -> Json:
        answer = self.call(f"orders/{verb}", body)
        if "error" not in answer and not answer.get("refused"):
            self.deeds[f"{verb} (delivered)" if body.get("delivered") else verb] += 1
        return answer

    def read(self) -> None:
        """Books the events, each time from any orchestrator."""
        page = self.call(f"events?what=load&limit=1000&after={self.cursor}")
        self.cursor = page["cursor"]
        for event in page["events"]:
            self.events.setdefault(event["id"], event)

    def booked(self) -> dict[str, float]:
        self.read()
        events = self.events.values()
        return {name: sum(sum(event.get("load", [])) for event in events if event["robot"] == name) for name in self.bodies}

    def live_tasks(self) -> list[Json]:
        return list(self.call("tasks?phase=open&phase=held&phase=running")["tasks"])

    def keep_busy(self) -> None:
        for _ in range(6 - len(self.live_tasks())):
            self.tasks += 1
            pick = {"x": self.tasks % 7, "y": 0, "load": [1], "action": "pick"}
            drop = {"x": self.tasks % 7, "y": 3, "load": [-1], "action": "drop"}
            self.order("submit", tasks=[{"id": f"t{self.tasks}", "stops": [pick, drop]}])

    def strand_a_load(self) -> bool:
        """Cancels all tasks just after a pick. Says whether a load has stayed aboard."""
        self.keep_busy()
        until("a robot carries a load", lambda: any(body.load for body in self.bodies.values()))
        self.order("cancel", tasks=[task["id"] for task in self.live_tasks()])
        time.sleep(2)
        return any(body.load for body in self.bodies.values())

    def mend(self, name: str) -> None:
        """What an operator does about the stranded loads of a robot."""
        for load in self.call("status").get("stranded", []):
            if load["robot"] != name:
                continue
            task, draw = load["task"], self.luck.random()
            if load["certain"] and name in self.processes and draw < 0.5:
                self.order("unload", robot=name, task=task, x=9, y=9)
                continue
            # A person takes a load off only a robot that cannot move.
            was_running = name in self.processes
            if was_running:
                self.kill(name)
                self.until_lost(name)
            if draw > 0.75 and "error" not in self.order("clear", robot=name, task=task, delivered=True):
                self.bodies[name].load = 0
            elif self.order("clear", robot=name)["cleared"]:
                self.bodies[name].load = 0
                self.order("reopen", tasks=[task])
            if was_running:
                self.start_robot(name)
            return

    def until_lost(self, name: str) -> None:
        until(f"{name} is lost", lambda: not any(it["alive"] for it in self.call("robots")["robots"] if it["robot"] == name))

    def kill_leader(self) -> None:
        leader = self.call("status")["orchestrator"]
        self.kill(leader)
        self.deeds["leader killed"] += 1
        time.sleep(self.luck.random() * 2)
        self.start(leader)

    def trouble(self) -> None:
        """One fault, and what an operator does about it."""
        name, draw = self.luck.choice(list(self.bodies)), self.luck.random()
        if draw < 0.35:
            running = [task["id"] for task in self.live_tasks() if task["phase"] == "running"]
            if running:
                self.order("cancel", tasks=running[:1])
        elif draw < 0.85:
            self.kill(name)
            self.deeds["robot killed"] += 1
            if self.luck.random() < 0.7:
                self.until_lost(name)
                self.mend(name)
            self.start_robot(name)
        if self.luck.random() < 0.25:
            self.kill_leader()
        self.mend(self.luck.choice(list(self.bodies)))


def run(folder: Path, seed: int, faults: int) -> None:
    """Fails if the books differ from the bodies, or a body has put down what it did not have."""
    with Site(folder, seed) as site:
        for name, body in site.bodies.items():
            site.start_robot(name)
            body.start()
        until("all robots have joined", lambda: len(site.call("robots")["robots"]) == len(site.bodies))
        for _ in range(faults):
            site.keep_busy()
            time.sleep(0.5 + site.luck.random())
            site.trouble()
            site.read()
        # Books that stayed empty would add up too if all bodies were empty.
        until("a load is stranded", site.strand_a_load, 60)

        def carried() -> dict[str, int]:
            return {name: body.load for name, body in site.bodies.items()}

        def adds_up() -> bool:
            # A clearing that lacks its author is booked after 3 s, so the books must also stay right.
            return all(time.sleep(1) or site.booked() == carried() for _ in range(6))

        try:
            until("the stock adds up", adds_up, 60)
        finally:
            reasons = Counter(event["reason"] for event in site.events.values())
            print(f"seed {seed}: booked {site.booked()}, carried {carried()}")
            print(f"events {dict(reasons)}; {dict(site.deeds)}", flush=True)
        assert any(carried().values())
        assert all(body.lowest == 0 for body in site.bodies.values())
        assert reasons["stop"] > 0 and reasons["cleared"] + reasons["delivered"] > 0


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--faults", type=int, default=60)
    parser.add_argument("--keep", type=Path, help="an empty folder that keeps the data and the logs")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        run(options.keep or Path(scratch), options.seed, options.faults)

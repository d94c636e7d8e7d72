#!/usr/bin/env python3
"""Records what the programs of a release store and say, for the tests of later ones: record.py PROGRAMS FOLDER [PART]...

PROGRAMS is the folder of the programs. FOLDER gets a new folder for each PART, by default for all:

- `site`: the data and a backup of a site with traffic control, whose robot has died in a bay with a load, and answers about it.
  The site has a locked halt and an interruptible task too.
- `orders`: the data and a backup of a site with halted robots, a retired one, and orders with ids.
- `halts`: the data and a backup of a site with named halts, a locked one, an ended one, and a refused order with an id.
- `witnesses`: the data of a fleet without a server that has replaced a witness.
- `founded`: the data of a founded fleet without a server, with a stranded load, a locked halt, an interruptible task, and orders
  that a former witness has yet to hand over. One robot has the folder of another fleet.
- `ages`: the journal of an orchestrator with two ended tasks of different ages.
- `archive`: the first entries of a segment of the history's archive, their index, and the journal with their task.
- `body`: the lines between `robot` and a body. `<` is from the body, `>` is to it, and `$` has the arguments of `fleetctl`.
- `traffic-body`: the same under traffic control, for a body that states its size, takes growing drives, and is blocked once.
"""

from __future__ import annotations

import base64
import hashlib
import json
import os
import queue
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any, TypeVar

Json = dict[str, Any]
T = TypeVar("T")

SECONDS = 60
UNCONFIRMED = 4  # the exit code of `fleetctl` if a robot or a majority has not answered

SITE = {
    "hall.map": "type octile\nheight 3\nwidth 10\nmap\n..........\n....@@....\n..........\n",
    "hall.toml": """file = "hall.map"

[places]
park = { x = 0.5, y = 0.5 }
shelf = { x = 2.5, y = 0.5 }
scales = { x = 6.5, y = 0.5 }
dock = { x = 9.5, y = 0.5 }
""",
    "settings.toml": """robot.capacity = [10]
robot.silence = 60.0
on_loss_with_load = "ask"
resources = [{ name = "bay", kind = "bay", regions = [[6, 0, 7, 1]] }]
traffic = { radius = 0.3, tolerance = 0.1, robots = 1, parking = ["park"] }
""",
}
BOX = {"id": "box", "stops": [{"site": "park", "load": [2]}, {"site": "shelf", "load": [-2]}]}
PALLET = {"id": "pallet", "stops": [{"site": "shelf", "load": [5]}, {"site": "scales"}, {"site": "dock", "load": [-5]}]}
WELD = {"id": "weld", "stops": [{"site": "dock"}], "needs": ["welder"], "interruptible": True}

ORDERS = {
    # The ids of orders are remembered for a century, so that the recording does not expire.
    "settings.toml": """timing = { remember = 3.2e9 }
link.assumed = { round_trip = 0.05, loss = 0.05, outage = 2.0 }
size = 4
""",
}
WAITING = {"stops": [{"x": 1, "y": 1}], "needs": ["welder"]}
WITNESSES = 'fleet = "alone"\nwitnesses = ["r1", "r2", "r3"]\ntiming.lease = 3.0\ndata = "data"\n'
FOUNDED = {
    # A task that is older than half of `remember` is not handed over, so that is a century.
    "settings.toml": """timing.remember = 3.2e9
succession.require_founding = true
on_loss_with_load = "ask"
robot.capacity = [10]
""",
}
CRATE = {"id": "crate", "robot": "r5", "stops": [{"x": 0, "y": 0, "load": [5]}, {"x": 50, "y": 0, "load": [-5]}]}
COUNT = {"id": "count", "stops": [{"x": 1, "y": 1}, {"x": 2, "y": 1}, {"x": 3, "y": 1}], "needs": ["scanner"], "interruptible": 2}
# An orchestrator notes how long it has run 64 times in each `remember`, which is once a second here.
AGES = {"settings.toml": "timing = { keep = 60.0, remember = 64.0 }\n"}
# The index of a segment has a key of this many bytes for each event. It begins with a hash of the event's id.
KEY, HASH = 16, 8

DELIVERY = {
    "id": "WMS-2026-12-27-000001",
    "on_loss": "ask",
    "stops": [
        {"x": 2, "y": 0, "action": "pick", "parameters": {"force": 2.5, "shelf": "B2"}, "service": 0.5, "load": [1]},
        {"x": 9, "y": 0, "action": "drop", "load": [-1]},
    ],
}
BODY = {
    "settings.toml": """robot.capacity = [10]
robot.silence = 60.0
robot.battery = { capacity = 1000.0, level = 1.0, reserve = 0.0, per_metre = 1.0, per_second = 0.0 }
chargers = [[-3, 0]]
resources = [{ name = "gate", kind = "door", regions = [[5, -1, 6, 1]] }]
""",
    "delivery.json": json.dumps(DELIVERY) + "\n",
    "errand.json": json.dumps({"id": "errand", "stops": [{"x": 12, "y": 0}]}) + "\n",
}
TRAFFIC_BODY = {
    # There is only one way, so that a better planner gives the same lines.
    "corner.map": "type octile\nheight 2\nwidth 2\nmap\n@.\n..\n",
    "corner.toml": 'file = "corner.map"\ncell_size = 1.5\nplaces.dock = { x = 2.25, y = 2.25 }\n',
    "settings.toml": "robot.silence = 60.0\ntraffic = { radius = 0.3, tolerance = 0.1, robots = 1, ahead = 10.0 }\n",
    "errand.json": json.dumps({"id": "errand", "stops": [{"site": "dock"}]}) + "\n",
}
SIZE = {"radius": 0.35, "pose_error": 0.05, "leeway": 0.25, "braking": 2.0}


def until(what: str, found: Callable[[], T | None]) -> T:
    """Waits until there is something."""
    end = time.monotonic() + SECONDS
    while time.monotonic() < end:
        with suppress(ConnectionError, FileNotFoundError):
            if result := found():
                return result
        time.sleep(0.05)
    sys.exit(f"error: waited in vain until {what}")


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


class Fleet:
    """Programs in a folder of their own. All paths are relative, so that no file names this machine."""

    def __init__(self, programs: Path, stack: ExitStack, files: dict[str, str], more: str = "") -> None:
        self.programs, self.stack = programs, stack
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self.endpoint, self.http = f"tcp/127.0.0.1:{free_port()}", free_port()
        common = f'fleet = "recorded"\nlink.connect = ["{self.endpoint}"]\ndata = "data"\n'
        write(self.folder, files | {"fleet.toml": common + files["settings.toml"] + more})

    def start(self, program: str, *arguments: str) -> subprocess.Popen[bytes]:
        command = [str(self.programs / program), "--config", "fleet.toml", *arguments]
        process = subprocess.Popen(command, cwd=self.folder, env={}, stdin=subprocess.DEVNULL)
        self.stack.enter_context(process)
        self.stack.callback(process.kill)
        return process

    def start_orchestrator(self, *arguments: str) -> subprocess.Popen[bytes]:
        own = ["--id", "orchestrator-1", "--listen", self.endpoint, "--http", f"127.0.0.1:{self.http}"]
        return self.start("orchestrator", *own, *arguments)

    def ctl(self, *arguments: str) -> None:
        if self.start("fleetctl", "--timeout", str(SECONDS), *arguments).wait():
            sys.exit(f"error: fleetctl {' '.join(arguments)} has failed")

    def lock(self, author: str, why: str) -> None:
        """Gives a locked halt of the whole site, which some robots cannot confirm."""
        halting = self.start("fleetctl", "--timeout", "5", "halt", "--all", "--lock", "--as", author, "--why", why)
        if halting.wait() not in {0, UNCONFIRMED}:
            sys.exit("error: the halt has failed")

    def save(self, orchestrator: subprocess.Popen[bytes], into: Path) -> None:
        """Takes a backup, stops the orchestrator, and keeps both folders."""
        if self.start("orchestrator", "--id", "orchestrator-1", "--backup", "backup").wait():
            sys.exit("error: the backup has failed")
        orchestrator.terminate()
        orchestrator.wait()
        shutil.copytree(self.folder / "backup", into / "backup", ignore=shutil.ignore_patterns("*.lock"))
        # With the note of its place on this disk, the folder would count as a copy, and not as one that is upgraded.
        shutil.copytree(self.folder / "data", into / "data", ignore=shutil.ignore_patterns("*.folder", "*.lock"))

    def send(self, path: str, order: Json | None = None, order_id: str = "") -> Json:
        """Sends one request to `/v1`, and returns whatever comes back."""
        connection = HTTPConnection("127.0.0.1", self.http, timeout=SECONDS)
        method, body = ("GET", None) if order is None else ("POST", json.dumps(order))
        connection.request(method, f"/v1/{path}", body, {"Content-Type": "application/json", "Idempotency-Key": order_id})
        answer: Json = json.load(connection.getresponse())
        return answer

    def ask(self, path: str, order: Json | None = None, order_id: str = "") -> Json:
        """The answer of `/v1`."""

        def answered() -> Json | None:
            answer = self.send(path, order, order_id)
            if answer.get("refused") or ("error" in answer and not answer["error"]["again"]):
                sys.exit(f"error: {path}: {answer}")
            return None if "error" in answer else answer

        return until(f"{path} is answered", answered)


class Robots(Fleet):
    """A fleet without a server, whose first witnesses are `r1`, `r2` and `r3`."""

    def __init__(self, programs: Path, stack: ExitStack, settings: str = "") -> None:
        super().__init__(programs, stack, {"settings.toml": ""})
        write(self.folder, {"fleet.toml": WITNESSES + settings})
        self.endpoints: dict[str, str] = {}
        self.running: dict[str, subprocess.Popen[bytes]] = {}

    def start(self, program: str, *arguments: str) -> subprocess.Popen[bytes]:
        laptop = ["--connect", self.endpoint] if program == "fleetctl" else []
        return super().start(program, *laptop, *arguments)

    def start_robots(self, *names: str, speed: float = 1.0) -> None:
        """Each one connects to the robots that run, and to the laptop."""
        for name in names:
            connect = ",".join([self.endpoint, *(self.endpoints[other] for other in self.running if other != "laptop")])
            self.endpoints[name] = f"tcp/127.0.0.1:{free_port()}"
            own = ["--id", name, "--speed", str(speed), "--listen", self.endpoints[name]]
            self.running[name] = self.start("robot", *own, "--connect", connect)

    def start_laptop(self) -> None:
        """Starts an observer. Do that before the robots start."""
        own = ["--id", "laptop", "--listen", self.endpoint, "--http", f"127.0.0.1:{self.http}"]
        self.running["laptop"] = self.start("orchestrator", "--observer", "--events=false", *own)

    def found(self) -> None:
        until("the fleet is founded", lambda: self.start("fleetctl", "found").wait() == 0)
        self.until_joined()

    def until_joined(self) -> None:
        until("all have joined", lambda: len(self.ask("robots")["robots"]) == len(self.running) - 1)

    def kill(self, *names: str) -> None:
        """Switches these programs off at once, so that none hands its seat over."""
        processes = [self.running.pop(name) for name in names]
        for process in processes:
            process.kill()
        for process in processes:
            process.wait()

    def keep(self, into: Path, *names: str) -> None:
        (into / "data").mkdir(exist_ok=True)
        for name in names:
            for kind in ["journal", "witnesses"]:
                shutil.copy(self.folder / f"data/{name}.{kind}", into / "data")


class Body:
    """A body that does at once what it is told, and keeps a transcript without the lines that only repeat."""

    def __init__(self, fleet: Fleet, state: Json, **hello: object) -> None:
        self.fleet, self.state, self.seq = fleet, state, 0
        self.transcript: list[str] = []
        self.lines: queue.Queue[Json] = queue.Queue()
        self.socket = fleet.stack.enter_context(socket.socket(socket.AF_UNIX))
        until("`robot` listens", lambda: self.socket.connect_ex(str(fleet.folder / "body.sock")) == 0)
        threading.Thread(target=self.read, daemon=True).start()
        self.send({"hello": 1, "stops_itself": True, "rides_lifts": False} | hello)
        self.receive()
        self.send_state()

    def read(self) -> None:
        with suppress(OSError):
            for line in self.socket.makefile("rb"):
                self.lines.put(json.loads(line))

    def note(self, sign: str, line: object) -> None:
        self.transcript.append(f"{sign} {json.dumps(line, separators=(',', ':'))}\n")

    def send(self, line: Json, is_noted: bool = True) -> None:
        self.socket.sendall(json.dumps(line).encode() + b"\n")
        if is_noted:
            self.note("<", line)

    def send_state(self, is_noted: bool = True) -> None:
        self.seq += 1
        self.send({"seq": self.seq} | self.state, is_noted)

    def ctl(self, *arguments: str) -> None:
        self.note("$", arguments)
        self.fleet.ctl(*arguments)

    def receive(self, word: str = "") -> Json:
        """The next line. One that can come at any time counts only if it is this `word`."""

        def taken() -> Json | None:
            if self.lines.empty():
                self.send_state(is_noted=False)
                return None
            line = self.lines.get()
            return None if line.get("do") in {"continue", "configure"} - {word} else line

        line = until(f"a line follows {self.transcript}", taken)
        self.note(">", line)
        return line

    def expect(self, word: str) -> Json:
        line = self.receive(word)
        if line.get("do") != word:
            sys.exit(f"error: the last line is no `{word}`:\n{''.join(self.transcript)}")
        return line

    def answer(self, command: Json, end: str = "done", **more: object) -> None:
        if end == "done" and command["do"] in {"drive", "extend"}:
            self.state["pose"] = [command["x"], command["y"], 0]
        if end == "done" and command["do"] == "charge":
            self.state["battery"] = command["to"]
        if end == "done" and command["do"] == "work":
            self.state["load"] += sum(command["load"])
        self.send_state()
        self.send({"id": command["id"], "is": end, "load": self.state["load"]} | more)

    def obey_until_work(self) -> Json:
        """Carries out all commands before the next work, and returns that."""
        while (command := self.receive())["do"] != "work":
            self.answer(command)
        return command


class Receiver(BaseHTTPRequestHandler):
    """Takes all events of a webhook."""

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(204)
        self.end_headers()


def write(folder: Path, files: dict[str, str]) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    for name, text in files.items():
        (folder / name).write_text(text, encoding="utf-8")


def by_line(answers: Json) -> str:
    lines = ",\n".join(f"{json.dumps(path)}: {json.dumps(answer)}" for path, answer in answers.items())
    return f"{{\n{lines}\n}}\n"


def record_site(programs: Path, into: Path, stack: ExitStack) -> None:
    # The feed also stores how far each webhook has come.
    receiver = stack.enter_context(HTTPServer(("127.0.0.1", 0), Receiver))
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    secret = {"secret": "whsec_" + base64.b64encode(os.urandom(32)).decode()}
    webhook = f'webhook = [{{ url = "http://127.0.0.1:{receiver.server_port}/", secret_file = "secret" }}]\n'
    fleet = Fleet(programs, stack, SITE | secret, webhook)
    orchestrator = fleet.start_orchestrator("--map", "hall.toml", "--events=false")
    robot = fleet.start("robot", "--id", "amr-1", "--body=socket:body.sock", "--site", "park")
    body = Body(fleet, {"pose": [0.5, 0.5, 0], "load": 0}, radius=0.35, leeway=0.25)

    fleet.ask("orders/submit", {"tasks": [BOX, WELD]})
    body.answer(body.obey_until_work(), result="weighed 1.9 kg")
    body.answer(body.obey_until_work())
    fleet.ask("orders/submit", {"tasks": [PALLET]})
    body.answer(body.obey_until_work())
    body.obey_until_work()
    robot.kill()

    fleet.ctl("traffic", "close", "spill", "4,2", "6,3")
    until("the load is stranded", lambda: any(event["what"] == "stranded" for event in fleet.ask("events")["events"]))
    until("the lease of the bay ends", lambda: fleet.ask("resources")["resources"][0]["holders"][0]["slot"] is None)
    fleet.lock("anna", "a robot has died")
    paths = ["traffic", "resources", "tasks/pallet", "tasks/weld", "events", "events?limit=2", "history"]
    answers = {path: fleet.ask(path) for path in paths}
    answers["status"] = {"halts": fleet.ask("status")["halts"]}
    answers["orders/acknowledge"] = fleet.ask("orders/acknowledge", {"alert": "impossible"})
    fleet.save(orchestrator, into)
    write(into, SITE | {"answers.json": by_line(answers)})


def record_orders(programs: Path, into: Path, stack: ExitStack) -> None:
    fleet = Fleet(programs, stack, ORDERS)
    orchestrator = fleet.start_orchestrator("--events=false")

    def join(name: str) -> subprocess.Popen[bytes]:
        robot = fleet.start("robot", "--id", name)
        until(f"{name} has joined", lambda: any(one["robot"] == name for one in fleet.ask("robots")["robots"]))
        return robot

    def order(line: str) -> None:
        fleet.ctl("--as", "anna", *line.split())

    join("retired").kill()
    until("it is lost", lambda: not fleet.ask("robots")["robots"][0]["alive"])
    order("retire retired")

    # A later order undoes each one that has an id, so that a second effect would show.
    join("halted-with-all")
    join("resumed")
    order("halt --all --order-id 1")
    order("resume --robot resumed")
    join("halted-by-name")
    order("halt halted-by-name")
    order("resume --robot halted-by-name --order-id 2")
    order("halt halted-by-name")
    fleet.ask("orders/submit", {"tasks": [WAITING | {"id": "weld"}]})
    answers = {"orders/change": fleet.ask("orders/change", {"id": "weld", "priority": "high"}, order_id="3")}
    fleet.ask("orders/change", {"id": "weld", "priority": "low"}, order_id="4")
    time.sleep(3)  # the id of a halt is stored up to two seconds after its answer
    fleet.save(orchestrator, into)
    write(into, ORDERS | {"answers.json": by_line(answers)})


def record_halts(programs: Path, into: Path, stack: ExitStack) -> None:
    fleet = Fleet(programs, stack, ORDERS)
    orchestrator = fleet.start_orchestrator("--events=false")
    for name in ["locked", "resumed"]:
        fleet.start("robot", "--id", name)
    until("both have joined", lambda: len(fleet.ask("robots")["robots"]) == 2)
    time.sleep(6)  # a new orchestrator allows no backup during its first lease

    fleet.ctl("halt", "resumed", "--as", "anna", "--why", "a test", "--order-id", "1")
    fleet.ctl("resume", "--halt", fleet.ask("status")["halts"][0]["name"], "--as", "anna")
    fleet.ctl("halt", "locked", "--as", "anna", "--why", "changing a wheel", "--lock")
    fleet.ctl("halt", "--all", "--as", "bob", "--why", "visitors")
    fleet.ctl("resume", "--robot", "resumed", "--as", "bob")
    # The task comes after the refusal, so that a second try would succeed.
    answers = {"orders/change": fleet.send("orders/change", {"id": "weld", "priority": "high"}, order_id="2")}
    fleet.ask("orders/submit", {"tasks": [WAITING | {"id": "weld"}]})
    answers["status"] = {"halts": fleet.ask("status")["halts"]}
    time.sleep(3)  # the id of a halt is stored up to two seconds after its answer
    fleet.save(orchestrator, into)
    write(into, ORDERS | {"answers.json": by_line(answers)})


def record_witnesses(programs: Path, into: Path, stack: ExitStack) -> None:
    fleet = Robots(programs, stack)
    fleet.start_laptop()
    fleet.start_robots("r1", "r2", "r3", "r4")
    fleet.until_joined()
    fleet.ask("orders/submit", {"tasks": [WAITING | {"id": "weld"}]})
    fleet.ask("orders/halt", {"all": True, "why": "visitors"})

    # A witness that is stopped lets a running robot take its place first.
    fleet.running["r1"].terminate()
    fleet.running["r1"].wait()
    time.sleep(3)  # until all have stored the last step of the change
    answers = {"status": {"halts": fleet.ask("status")["halts"]}}
    fleet.kill(*fleet.running)
    fleet.keep(into, "r2", "r3", "r4")
    write(into, {"answers.json": by_line(answers)})


def record_foreign_folder(programs: Path, into: Path, stack: ExitStack) -> None:
    fleet = Robots(programs, stack, FOUNDED["settings.toml"])
    fleet.start_laptop()
    fleet.start_robots("r1", "r2", "r3", "r6")
    fleet.found()
    fleet.kill(*fleet.running)
    fleet.keep(into, "r6")


def record_handover(fleet: Robots, into: Path) -> None:
    """Gives orders to `r1`, which does not know that it was replaced, and keeps its files once it has packed them."""
    fleet.start_laptop()
    fleet.start_robots("r1")
    fleet.until_joined()
    fleet.lock("bob", "a spill")
    until("r1 has the task", lambda: "is kept" in str(fleet.send("orders/submit", {"tasks": [WAITING | {"id": "late"}]})))
    fleet.kill("laptop")

    # `r2` tells it who the witnesses are now. They lack a majority, so the handover cannot end.
    journal = fleet.folder / "data/r1.journal"
    copies = journal.read_bytes().count(b"a spill")
    fleet.start_robots("r2")
    until("r1 has packed its orders", lambda: journal.read_bytes().count(b"a spill") > copies)
    time.sleep(3)  # until it has stored the rest
    fleet.kill("r1", "r2")
    fleet.keep(into, "r1")


def record_founded(programs: Path, into: Path, stack: ExitStack) -> None:
    record_foreign_folder(programs, into, stack)
    fleet = Robots(programs, stack, FOUNDED["settings.toml"])
    fleet.start_laptop()
    fleet.start_robots("r1", "r2", "r3", "r4")
    fleet.start_robots("r5", speed=0.01)
    fleet.found()
    fleet.ask("orders/submit", {"tasks": [{"id": "errand", "robot": "r4", "stops": [{"x": 1, "y": 0}]}, CRATE, COUNT]})
    until("the errand is done", lambda: fleet.send("tasks/errand").get("phase") == "done")
    until("r5 has the load", lambda: fleet.send("tasks/crate").get("stops_done") == 1)
    fleet.kill("r5")
    until("the load is stranded", lambda: fleet.ask("tasks/crate").get("stranded"))
    fleet.lock("anna", "a robot has died")

    fleet.kill("r1")
    until("r4 has taken its place", lambda: sorted(fleet.ask("status")["observes"]) == ["r2", "r3", "r4"])
    time.sleep(3)  # until all have stored the last step of the change
    answers = {path: fleet.ask(path) for path in ["tasks/errand", "tasks/crate", "tasks/count"]}
    answers["status"] = {"halts": fleet.ask("status")["halts"]}
    fleet.kill(*fleet.running)
    fleet.keep(into, "r2", "r3", "r4", "r5")

    # A laptop with its old folder would tell `r1` who the witnesses are.
    for path in fleet.folder.glob("data/laptop.*"):
        path.unlink()
    record_handover(fleet, into)
    write(into, FOUNDED | {"answers.json": by_line(answers)})


def record_ages(programs: Path, into: Path, stack: ExitStack) -> None:
    fleet = Fleet(programs, stack, AGES)
    orchestrator = fleet.start_orchestrator("--events=false")
    for name, seconds in [("old", 30), ("young", 3)]:
        fleet.ask("orders/submit", {"tasks": [WAITING | {"id": name}]})
        fleet.ask("orders/cancel", {"tasks": [name]})
        time.sleep(seconds)
    orchestrator.terminate()
    orchestrator.wait()
    write(into, AGES)
    shutil.copy(fleet.folder / "data/orchestrator-1.journal", into)


def copy_start_of_segment(segment: Path, count: int, into: Path) -> None:
    """Copies the first entries of a segment and their part of its index. A whole segment has half a MiB."""
    lines = segment.read_text(encoding="utf-8").splitlines(keepends=True)[: 1 + count]
    rows = [json.loads(line) for line in lines[1:]]
    write(into, {segment.name: "".join(lines)})

    index = segment.with_suffix(".index")
    first_line, keys = index.read_bytes().split(b"\n", 1)
    origin, number, *_ = rows[-1]
    head = json.loads(first_line) | {"end": f"{origin:08x}-{number:x}"}
    hashes = {hashlib.sha256(row[2]["id"].encode()).digest()[:HASH] for row in rows}
    kept = [keys[k : k + KEY] for k in range(0, len(keys), KEY) if keys[k : k + HASH] in hashes]
    (into / index.name).write_bytes(json.dumps(head, separators=(",", ":")).encode() + b"\n" + b"".join(kept))


def record_archive(programs: Path, into: Path, stack: ExitStack) -> None:
    fleet = Fleet(programs, stack, {"settings.toml": ""})
    fleet.start_orchestrator("--events=false")
    fleet.ask("orders/submit", {"tasks": [WAITING | {"id": "archived"}]})
    fleet.ask("orders/cancel", {"tasks": ["archived"]})
    until("its end is in the history", lambda: len(fleet.ask("history")["events"]) == 4)
    answers = {path: fleet.ask(path) for path in ["history?task=archived", "events?what=submitted&what=cancelled&limit=1"]}
    (into / "data").mkdir()
    shutil.copy(fleet.folder / "data/orchestrator-1.journal", into / "data")

    names = [f"filler-{k:057}" for k in range(1000)]
    fleet.ask("orders/submit", {"tasks": [WAITING | {"id": name} for name in names]})
    while not (segments := list(fleet.folder.glob("data/*.archive/history-*-1.events"))):
        fleet.ask("orders/pause", {"tasks": names}, order_id=str(time.monotonic_ns()))
    copy_start_of_segment(segments[0], 4, into / "data" / segments[0].parent.name)
    write(into, {"answers.json": by_line(answers)})


def record_body(programs: Path, into: Path, stack: ExitStack) -> None:
    fleet = Fleet(programs, stack, BODY)
    fleet.start_orchestrator()
    fleet.start("robot", "--id", "cart", "--body=socket:body.sock", "--actions", "pick,drop", "--speed", "2")
    health = [{"name": "gripper", "level": "ok", "message": "closes"}]
    body = Body(fleet, {"pose": [0, 0, 0], "battery": 0.1, "load": 0, "unavailable": None, "health": health})
    for word in ["undock", "drive", "dock", "charge"]:
        body.answer(body.expect(word))

    body.ctl("submit", "delivery.json")
    body.answer(body.expect("undock"))
    drive = body.expect("drive")
    body.expect("continue")
    body.send({"seq": 0, "pose": "here"})
    body.receive()
    body.answer(drive, "expired")
    pick = body.obey_until_work()
    body.note("$", ("halt", "cart"))
    halting = body.fleet.start("fleetctl", "halt", "cart")  # it waits until the body has stopped
    body.expect("halt")
    body.answer(pick, "stopped")
    halting.wait()
    body.ctl("resume", "--robot", "cart")
    body.answer(body.obey_until_work(), result="weighed 4.9 kg")
    body.answer(body.obey_until_work())

    body.ctl("settings", "set", "speed=1.5", "attempts=1", "--why", "wet floor")
    body.expect("configure")
    body.ctl("submit", "errand.json")
    body.answer(body.obey_until_work(), "failed", why="the way is wet")
    write(into, BODY | {"transcript.txt": "".join(body.transcript)})


def record_traffic_body(programs: Path, into: Path, stack: ExitStack) -> None:
    fleet = Fleet(programs, stack, TRAFFIC_BODY)
    fleet.start_orchestrator("--map", "corner.toml")
    fleet.start("robot", "--id", "cart", "--body=socket:body.sock", "--at", "0.75,0.75", "--speed", "2")
    body = Body(fleet, {"pose": [0.75, 0.75, 0], "load": 0}, extends=True, **SIZE)
    body.ctl("submit", "errand.json")
    body.expect("drive")
    body.answer(body.expect("extend"), "failed", blocked=True, why="a pallet is in the way")
    body.expect("drive")
    body.answer(body.expect("extend"))
    work = body.expect("work")
    body.state["radius"] = 0.45
    body.answer(work)
    write(into, TRAFFIC_BODY | {"transcript.txt": "".join(body.transcript)})


PARTS = {
    "site": record_site,
    "orders": record_orders,
    "halts": record_halts,
    "witnesses": record_witnesses,
    "founded": record_founded,
    "ages": record_ages,
    "archive": record_archive,
    "body": record_body,
    "traffic-body": record_traffic_body,
}


def main(programs: Path, folder: Path, parts: list[str]) -> None:
    for name in parts or PARTS:
        (folder / name).mkdir(parents=True)
        with ExitStack() as stack:
            PARTS[name](programs.resolve(), folder / name, stack)


if __name__ == "__main__":
    if len(sys.argv) < 3 or set(sys.argv[3:]) - set(PARTS):
        sys.exit(__doc__)
    main(Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3:])

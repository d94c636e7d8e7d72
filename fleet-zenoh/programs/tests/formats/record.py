#!/usr/bin/env python3
"""Records what the programs of a release store and say, for the tests of later ones: record.py PROGRAMS FOLDER

PROGRAMS is the folder of the programs. The new FOLDER gets two folders, each with its settings:

- `site`: the data of a site with traffic control, whose robot has died in a bay with a load, and the answers about it.
- `body`: the lines between `robot` and a body. `<` is from the body, `>` is to it, and `$` has the arguments of `fleetctl`.
"""

from __future__ import annotations

import base64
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
WELD = {"id": "weld", "stops": [{"site": "dock"}], "needs": ["welder"]}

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

    def ask(self, path: str, order: Json | None = None) -> Json:
        """The answer of `/v1`."""

        def answered() -> Json | None:
            connection = HTTPConnection("127.0.0.1", self.http, timeout=SECONDS)
            method, body = ("GET", None) if order is None else ("POST", json.dumps(order))
            connection.request(method, f"/v1/{path}", body, {"Content-Type": "application/json"})
            answer: Json = json.load(connection.getresponse())
            if answer.get("refused") or ("error" in answer and not answer["error"]["again"]):
                sys.exit(f"error: {path}: {answer}")
            return None if "error" in answer else answer

        return until(f"{path} is answered", answered)


class Body:
    """A body that does at once what it is told, and keeps a transcript without the lines that only repeat."""

    def __init__(self, fleet: Fleet, state: Json) -> None:
        self.fleet, self.state, self.seq = fleet, state, 0
        self.transcript: list[str] = []
        self.lines: queue.Queue[Json] = queue.Queue()
        self.socket = fleet.stack.enter_context(socket.socket(socket.AF_UNIX))
        until("`robot` listens", lambda: self.socket.connect_ex(str(fleet.folder / "body.sock")) == 0)
        threading.Thread(target=self.read, daemon=True).start()
        self.send({"hello": 1, "stops_itself": True, "rides_lifts": False})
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

    def answer(self, command: Json, end: str = "done", **more: str) -> None:
        if end == "done" and command["do"] == "drive":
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


def record_site(programs: Path, into: Path, stack: ExitStack) -> None:
    # The feed also stores how far each webhook has come.
    receiver = stack.enter_context(HTTPServer(("127.0.0.1", 0), Receiver))
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    secret = {"secret": "whsec_" + base64.b64encode(os.urandom(32)).decode()}
    webhook = f'webhook = [{{ url = "http://127.0.0.1:{receiver.server_port}/", secret_file = "secret" }}]\n'
    fleet = Fleet(programs, stack, SITE | secret, webhook)
    orchestrator = fleet.start_orchestrator("--map", "hall.toml", "--events=false")
    robot = fleet.start("robot", "--id", "amr-1", "--body=socket:body.sock", "--site", "park")
    body = Body(fleet, {"pose": [0.5, 0.5, 0], "load": 0})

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
    answers = {path: fleet.ask(path) for path in ["traffic", "resources", "tasks/pallet", "events", "events?limit=2"]}
    answers["orders/acknowledge"] = fleet.ask("orders/acknowledge", {"alert": "impossible"})
    orchestrator.terminate()
    orchestrator.wait()

    lines = ",\n".join(f"{json.dumps(path)}: {json.dumps(answer)}" for path, answer in answers.items())
    write(into, SITE | {"answers.json": f"{{\n{lines}\n}}\n"})
    # With the note of its place on this disk, the folder would count as a copy, and not as one that is upgraded.
    shutil.copytree(fleet.folder / "data", into / "data", ignore=shutil.ignore_patterns("*.folder", "*.lock"))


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
    body.ctl("halt", "cart")
    body.expect("halt")
    body.answer(pick, "stopped")
    body.ctl("resume", "--robot", "cart")
    body.answer(body.obey_until_work(), result="weighed 4.9 kg")
    body.answer(body.obey_until_work())

    body.ctl("settings", "set", "speed=1.5", "attempts=1", "--why", "wet floor")
    body.expect("configure")
    body.ctl("submit", "errand.json")
    body.answer(body.obey_until_work(), "failed", why="the way is wet")
    write(into, BODY | {"transcript.txt": "".join(body.transcript)})


def main(programs: Path, folder: Path) -> None:
    folder.mkdir()
    for name, record in [("site", record_site), ("body", record_body)]:
        with ExitStack() as stack:
            record(programs.resolve(), folder / name, stack)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]), Path(sys.argv[2]))

"""Plays the program `robot` on a socket in a temporary folder."""

from __future__ import annotations

import contextlib
import json
import logging
import os
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path
from unittest import mock

import fleet

HERE = Path(__file__).resolve().parent
WITHIN = 20.0  # seconds for what must happen
BRIEF = 2.0  # seconds of a command that is to expire, but must first begin on a busy machine
WELCOME = {"welcome": 1, "robot": "r", "stopping": 0.5, "speed": 1.0, "at": [2.0, 7.0, 0.0]}
GOAL = {"x": 4.0, "y": 7.0}
JOB = {"name": "pallet-9", "stop": 0, "epoch": 1, "service": 0.0, "load": [5.0], "task": {}}


def until(condition):
    """The first value of `condition` that is true."""
    end = time.monotonic() + WITHIN
    while not (value := condition()):
        if time.monotonic() > end:
            raise AssertionError("it has not happened in time")
        time.sleep(0.005)
    return value


def environment(**more):
    """The variables of an interpreter that finds the modules, and belongs to no fleet."""
    own = {name: value for name, value in os.environ.items() if not name.startswith(("FLEET_", "ROBOT_"))}
    return {**own, "PYTHONPATH": str(HERE.parent), "PYTHONDONTWRITEBYTECODE": "1", **more}


class Case(unittest.TestCase):
    """Has a `robot`, and is the other end of its socket."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.path = str(self.folder / "body.sock")
        self.robot = fleet.Robot("r", stops_itself=True)
        self.events, self.records, self.id, self.stream = [], [], 0, None
        handler = logging.Handler()
        handler.emit = self.records.append
        logging.getLogger("fleet").addHandler(handler)
        self.addCleanup(logging.getLogger("fleet").removeHandler, handler)

    def logged(self):
        return "\n".join(map(logging.Formatter().format, self.records))

    def listen(self):
        self.listener = socket.socket(socket.AF_UNIX)
        self.addCleanup(self.listener.close)
        self.addCleanup(self.hang_up)
        self.listener.bind(self.path)
        self.listener.listen()
        self.listener.settimeout(WITHIN)

    def launch(self, drives=True, **readings):
        """Runs the robot in a thread."""
        with contextlib.suppress(ValueError):
            if drives:
                self.robot.drive(lambda to: None)
        variable = mock.patch.dict(os.environ, FLEET_BODY_SOCKET=self.path)
        variable.start()
        self.addCleanup(variable.stop)
        self.thread = threading.Thread(target=self.robot.run, kwargs={"pose": lambda: (1, 2, 3), **readings}, daemon=True)
        self.thread.start()
        self.addCleanup(self.thread.join, WITHIN)
        self.addCleanup(self.robot.stop)

    def start(self, **readings):
        self.listen()
        self.launch(**readings)
        return self.accept()

    def spawn(self, *arguments, **variables):
        """Runs an interpreter, whose output goes to `printed` and `said`."""
        with open(self.folder / "out", "a") as out, open(self.folder / "err", "a") as err:
            process = subprocess.Popen(
                [sys.executable, *map(str, arguments)], env=environment(**variables), stdout=out, stderr=err, cwd=self.folder
            )
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def printed(self):
        return (self.folder / "out").read_text().splitlines()

    def said(self):
        return (self.folder / "err").read_text()

    def accept(self, **welcome):
        """Welcomes the body, and returns its first state."""
        self.connect()
        self.send({**WELCOME, **welcome})
        return self.read()

    def connect(self):
        self.hang_up()
        self.stream = self.listener.accept()[0]
        self.stream.settimeout(WITHIN)
        self.lines = self.stream.makefile("rb")
        self.hello = self.read()

    def hang_up(self):
        if self.stream:
            self.lines.close()
            self.stream.close()

    def send(self, *lines):
        self.stream.sendall(b"".join(json.dumps(line).encode() + b"\n" for line in lines))

    def read(self):
        data = self.lines.readline()
        self.assertTrue(0 < len(data) <= 64 << 10, len(data))
        line = json.loads(data.decode(), parse_constant=self.fail)
        if "seq" in line:
            self.state = line
        return line

    def state_with(self, condition):
        """The first state that meets the condition. No answer may come before it."""

        def is_next():
            self.assertIn("seq", self.read())
            return condition(self.state)

        until(is_next)
        return self.state

    def no_answer(self, states=2):
        last = self.state["seq"] + states
        self.state_with(lambda state: state["seq"] >= last)

    def command(self, do, seconds=WITHIN, **fields):
        self.id += 1
        usual = {"drive": GOAL, "work": JOB}.get(do, {})
        self.send({"do": do, "id": self.id, "seq": self.state["seq"], "for": seconds, **usual, **fields})

    def halt(self):
        self.send({"do": "halt", "id": self.id})

    def extend(self, x, y, **fields):
        self.send({"do": "extend", "id": self.id, "x": x, "y": y, **fields})

    def all_read(self):
        """Waits until the body has handled all lines so far."""
        mark = f"mark {len(self.records)}."
        self.send({"error": mark})
        until(lambda: mark in self.logged())

    def answer(self):
        answer = until(lambda: "is" in (line := self.read()) and line)
        self.assertEqual(answer.pop("id"), self.id)
        return answer

    def ask(self, do, **fields):
        self.command(do, **fields)
        return self.answer()

    def happens(self, event):
        until(lambda: event in self.events)

    def gate(self):
        """An event that is set at the end of the test at the latest."""
        gate = threading.Event()
        self.addCleanup(gate.set)
        return gate

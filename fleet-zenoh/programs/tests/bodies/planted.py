"""A body that keeps the body protocol, but for the one fault that its argument names. It uses no library of ours."""

import contextlib
import json
import math
import os
import select
import socket
import sys
import time

FAULT = sys.argv[1]
STOPS_ITSELF = FAULT != "cannot-stop-itself"
BRAKING = {"overstates-braking": 20, "brakes-gently": 0.4}.get(FAULT)  # both go on for half a second after a halt


class Body:
    def __init__(self):
        self.x, self.speed, self.moved = 0.0, 0.0, time.monotonic()
        self.goal = self.command = self.link = None
        self.sent, self.seq, self.until, self.halts_at = {}, 0, 0.0, math.inf

    def move(self):
        now = time.monotonic()
        if self.goal is not None:
            step = self.speed * (now - self.moved)
            self.x = min(max(self.goal, self.x - step), self.x + step)
        elif FAULT == "drifts":
            self.x += 1.5 / 60 * (now - self.moved)
        self.moved = now

    def send(self, **line):
        self.link.sendall(json.dumps(line).encode() + b"\n")

    def tell(self):
        self.seq += 1
        self.sent[self.seq] = time.monotonic()
        self.send(seq=self.seq, pose=[self.x, 0, 0], battery=80 if FAULT == "tells-percent" and self.seq == 5 else 0.8)

    def answer(self, end):
        self.tell()
        self.send(**{"id": self.command["id"], "is": end})
        if FAULT == "rolls-on" and end == "stopped" and self.goal is not None:
            self.goal = self.x + math.copysign(0.3, self.goal - self.x)
        else:
            self.goal = None
        self.command, self.halts_at = None, math.inf

    def end_of(self, line):
        if FAULT == "never-expires" or not STOPS_ITSELF:
            return math.inf
        if FAULT == "counts-from-receipt" or (FAULT == "renews-from-receipt" and line["do"] == "continue"):
            return time.monotonic() + line["for"]
        return self.sent.get(line["seq"], -math.inf) + line["for"]

    def obey(self, line):
        do, is_open = line.get("do"), self.command is not None and self.command["id"] == line.get("id")
        if do == "configure":
            self.speed = line["speed_limit"] * (2 if FAULT == "speeds" else 1)
        elif do == "halt" and is_open:
            is_late = FAULT == "halts-late" and self.goal is not None
            self.halts_at = min(self.halts_at, time.monotonic() + (3 if is_late else 0.5 if BRAKING else 0))
        elif do == "continue":
            if is_open and time.monotonic() < self.until:
                self.until = self.end_of(line)
        elif "for" in line:
            self.command, self.until = line, self.end_of(line)
            if time.monotonic() >= self.until:
                self.answer("expired")
            elif do == "drive":
                self.goal = line["x"] - (0.7 if FAULT == "stops-short" else 0)
            elif do != "work":
                self.answer("failed")

    def serve(self):
        self.send(hello=1, stops_itself=STOPS_ITSELF, braking=BRAKING)
        rest = b""
        while True:
            self.move()
            if self.command and time.monotonic() >= self.halts_at:
                self.answer("stopped")
            elif self.command and time.monotonic() >= self.until:
                self.answer("expired")
            elif self.command and self.x == self.goal:
                self.answer("done")
            elif time.monotonic() > self.sent.get(self.seq, 0) + 0.1:
                self.tell()
            if select.select([self.link], [], [], 0.03)[0]:
                received = self.link.recv(65536)
                if not received:
                    return
                *lines, rest = (rest + received).split(b"\n")
                self.move()
                for line in lines:
                    self.obey(json.loads(line))

    def run(self):
        old_goal = None
        while True:
            with socket.socket(socket.AF_UNIX) as self.link:
                try:
                    self.link.connect(os.environ["FLEET_BODY_SOCKET"])
                except OSError:
                    time.sleep(0.05)
                    continue
                self.move()
                self.goal = old_goal if FAULT == "resumes-after-restart" else None
                with contextlib.suppress(OSError):
                    self.serve()
            old_goal, self.command = self.goal, None
            if FAULT != "drives-on-when-closed":
                self.goal = None


Body().run()

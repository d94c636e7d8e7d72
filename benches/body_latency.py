#!/usr/bin/env python3
"""Measures the time from a body's `done` to its next command, beside a bare round trip over a Unix socket.

Usage: body_latency.py FOLDER, where FOLDER has the programs `orchestrator`, `robot` and `fleetctl`.
"""

import contextlib
import json
import os
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

TASKS, STOPS = 40, 8


def through_robot(link: socket.socket) -> list[float]:
    """Answers each command at once. Returns the seconds from the end of each drive to the command for the work there."""
    pose, seq, answered, times, rest = [0.0, 0.0, 0.0], 0, 0.0, list[float](), b""
    link.sendall(b'{"hello":1,"stops_itself":true}\n')
    link.settimeout(0.1)
    while len(times) < TASKS * STOPS:
        answer = ""
        with contextlib.suppress(TimeoutError):
            received = link.recv(1 << 16)
            now = time.perf_counter()
            if not received:
                sys.exit("error: `robot` has closed the socket")
            *lines, rest = (rest + received).split(b"\n")
            commands = [line for line in map(json.loads, lines) if line.get("do") in ("drive", "work")]
            if not commands:
                continue
            if commands[0]["do"] == "drive":
                pose = [commands[0]["x"], commands[0]["y"], 0.0]
            else:
                times.append(now - answered)
            answer = json.dumps({"id": commands[0]["id"], "is": "done"}) + "\n"
        seq += 1
        text = (json.dumps({"seq": seq, "pose": pose}) + "\n" + answer).encode()
        if answer:
            answered = time.perf_counter()
        link.sendall(text)
    return times


def bare() -> list[float]:
    """Returns the seconds in which `cat` sends a line back."""
    here, there = socket.socketpair()
    times = []
    with subprocess.Popen(["cat"], stdin=there.fileno(), stdout=there.fileno()), here, there:
        for _ in range(TASKS * STOPS):
            began = time.perf_counter()
            here.sendall(b'{"id":1,"is":"done"}\n')
            here.recv(1 << 16)
            times.append(time.perf_counter() - began)
    return times


def measure(programs: Path) -> list[float]:
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"tcp/127.0.0.1:{free.getsockname()[1]}"
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as running:
        path = os.path.join(folder, "body.sock")
        for name, *arguments in (
            ("orchestrator", "--id", "orchestrator-1", "--listen", address),
            ("robot", "--id", "cart", "--connect", address, "--body", f"socket:{path}"),
        ):
            process = running.enter_context(
                subprocess.Popen([programs / name, *arguments], cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            )
            running.callback(process.kill)
        tasks = [{"id": f"t{k}", "stops": [{"x": x, "y": k} for x in range(STOPS)]} for k in range(TASKS)]
        submit = [str(programs / "fleetctl"), "--connect", address, "submit"]
        subprocess.run(submit, input=json.dumps(tasks).encode(), check=True, stdout=subprocess.DEVNULL)
        with socket.socket(socket.AF_UNIX) as link:
            link.connect(path)
            return through_robot(link)


if __name__ == "__main__":
    if len(sys.argv) != 2 or not Path(sys.argv[1], "robot").exists():
        sys.exit(__doc__)
    for what, seconds in (("`done` to the next command", measure(Path(sys.argv[1]).resolve())), ("bare round trip", bare())):
        steps = statistics.quantiles(seconds, n=100)
        print(f"{what}: median {steps[49] * 1e3:.2f} ms, 99 % within {steps[98] * 1e3:.2f} ms, of {len(seconds)}")

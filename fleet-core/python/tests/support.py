"""What the tests share. They run against the installed wheel: see the step `native` of .ci/release."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import threading
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent


def folder(variable: str, content: str) -> Path:
    """The folder that a variable of the environment names. Skips the test without it."""
    if not os.environ.get(variable):
        raise unittest.SkipTest(f"{variable} names no folder with {content}")
    return Path(os.environ[variable])


def published(name: str) -> Path:
    return folder("FLEET_DATA", f"published problems, such as {name}") / name


def program(name: str, *arguments: object) -> Any:
    """What `solve` or `simulate` prints as JSON."""
    path = folder("FLEET_PROGRAMS", "the programs solve and simulate") / name
    return json.loads(subprocess.run([str(path), "--json", *map(str, arguments)], capture_output=True, check=True).stdout)


def longest_stall(work: Callable[[], object]) -> float:
    """The longest time in which this thread did not run while another did `work`, as a share of the whole time."""
    thread = threading.Thread(target=work)
    ticks = [time.monotonic()]
    thread.start()
    while thread.is_alive():
        thread.join(0.001)
        ticks.append(time.monotonic())
    ticks.append(time.monotonic())
    return max(after - before for before, after in zip(ticks, ticks[1:])) / (ticks[-1] - ticks[0])


def interrupt(prepare: str, work: str) -> str:
    """Sends Ctrl-C to another interpreter in the midst of `work`, which would take hours. Returns what that prints then."""
    script = f"""
import signal, threading, time, numpy as np, fleet_core
signal.signal(signal.SIGINT, signal.default_int_handler)
{prepare}
def tell(began):
    while time.process_time() < began + 0.3:
        time.sleep(0.01)
    print("working", flush=True)
threading.Thread(target=tell, args=[time.process_time()], daemon=True).start()
try:
    {work}
except KeyboardInterrupt:
    print("interrupted, then", fleet_core.solve([(0, 0)], [(3, 4)], rounds=0).cost)
"""
    with subprocess.Popen([sys.executable, "-c", script], stdout=subprocess.PIPE, text=True) as child:
        watchdog = threading.Timer(30, child.kill)
        watchdog.start()
        try:
            assert child.stdout is not None
            assert child.stdout.readline() == "working\n"
            child.send_signal(signal.SIGINT)
            return str(child.stdout.read()).strip()
        finally:
            watchdog.cancel()
            child.kill()

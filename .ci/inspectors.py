#!/usr/bin/env python3
"""Twenty copies of the example `inspector` find each other, and are replaced one at a time while 100 tasks arrive.

The argument is the program. The copies run in a network namespace that has only a loopback interface, so this needs root.
"""

import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

ROBOTS, TASKS = 20, 100
LINKED_WITHIN, PATIENCE = 10, 180  # seconds


class Copies:
    """The running copies, each with a log in `folder`."""

    def __init__(self, program: Path, folder: Path) -> None:
        self.program, self.folder = program, folder
        self.running: dict[str, subprocess.Popen[bytes]] = {}

    def start(self, name: str, *flags: str) -> None:
        with (self.folder / f"{name}.log").open("wb") as log:
            command = [str(self.program), name, *flags]
            copy = subprocess.Popen(command, cwd=self.folder, stdin=subprocess.PIPE, stdout=log, stderr=log, bufsize=0)
        self.running[name] = copy

    def stop(self, name: str) -> None:
        copy = self.running.pop(name)
        copy.send_signal(signal.SIGINT)
        if copy.wait(PATIENCE):
            sys.exit(f"{name} has not left in good order:\n{self.said(name)}")

    def show_gauge(self, name: str, number: int) -> None:
        keyboard = self.running[name].stdin
        assert keyboard is not None
        keyboard.write(f"gauge-{number} {number % 5} {number % 3}\n".encode())

    def said(self, name: str = "*") -> str:
        return "".join(log.read_text(encoding="utf-8") for log in self.folder.glob(f"{name}.log"))

    def until(self, what: str, holds: Callable[[], bool]) -> None:
        deadline = time.monotonic() + PATIENCE
        while not holds():
            if time.monotonic() > deadline:
                sys.exit(f"waited in vain until {what}:\n{self.said()[-3000:]}")
            time.sleep(0.1)


def try_out(copies: Copies) -> None:
    began = time.monotonic()
    for k in range(ROBOTS):
        copies.start(f"old-{k}", *(["--found"] if k == 0 else []))
    copies.until("all are linked", lambda: copies.said().count(f"linked with {ROBOTS - 1} of") == ROBOTS)
    seconds = time.monotonic() - began
    print(f"{ROBOTS} copies are linked after {seconds:.1f} s", flush=True)
    if seconds > LINKED_WITHIN:
        sys.exit(f"that is more than {LINKED_WITHIN} s")
    for k in range(ROBOTS):
        # The new robot finds the tasks, so it stays to hear their ends.
        copies.start(f"new-{k}")
        numbers = range(k * TASKS // ROBOTS, (k + 1) * TASKS // ROBOTS)
        for number in numbers:
            copies.show_gauge(f"new-{k}", number)
        copies.until("it takes part", lambda: f"gauge-{numbers[0]}: " in copies.said())  # noqa: B023
        copies.stop(f"old-{k}")
    copies.until("all tasks are done", lambda: copies.said().count(": Ok(Done)") == TASKS)
    readings = re.findall(r"the camera has read (\S+)", copies.said())
    if sorted(readings) != sorted(f"gauge-{number}" for number in range(TASKS)):
        sys.exit(f"not each gauge was read once: {sorted(readings)}")
    if "this build lacks" in copies.said():
        sys.exit("a copy has warned of a missing patch")
    print(f"all were replaced, and each of {TASKS} tasks was done once, in {time.monotonic() - began:.0f} s")


def main() -> None:
    if sys.argv[2:] != ["--inside"]:
        os.execvp("unshare", ["unshare", "--net", sys.executable, *sys.argv[:2], "--inside"])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with tempfile.TemporaryDirectory() as folder:
        copies = Copies(Path(sys.argv[1]).resolve(), Path(folder))
        try:
            try_out(copies)
        finally:
            for copy in copies.running.values():
                copy.kill()
                copy.wait()


if __name__ == "__main__":
    main()

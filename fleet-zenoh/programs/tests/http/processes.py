"""A fleet of processes on this machine, whose orchestrators serve HTTP."""

import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from urllib.request import urlopen

ROOT = Path(__file__).resolve().parents[4]
PROGRAMS = Path(os.environ.get("FLEET_PROGRAMS", Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")) / "debug")).resolve()
DESCRIPTION = ROOT / "docs/src/openapi.json"

sys.path.append(str(ROOT / ".ci"))
from ports import free_port  # noqa: E402


def until(what: str, holds: Callable[[], object], seconds: float = 120) -> None:
    """Waits for a condition. One that meets a closed port does not hold yet."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        try:
            if holds():
                return
        except OSError:
            pass
        time.sleep(0.1)
    raise TimeoutError(what)


class Fleet:
    """Starts its programs in `folder`, with `more` at the end of their settings file."""

    def __init__(self, folder: Path, orchestrators: int, robots: int, more: str = "") -> None:
        self.folder = folder
        self.programs = PROGRAMS
        self.links = {f"o{k}": f"tcp/127.0.0.1:{free_port()}" for k in range(1, orchestrators + 1)}
        self.urls = {name: f"http://127.0.0.1:{free_port()}" for name in self.links}
        self.metrics = {name: f"127.0.0.1:{free_port()}" for name in self.links}
        self.robots = [f"robot-{k}" for k in range(1, robots + 1)]
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.environment: dict[str, str] = {}
        self.places: dict[str, str] = {}
        settings = f"orchestrators = {list(self.links)}\nlink.connect = {list(self.links.values())}\n"
        speed = "" if "robot.speed" in more else "robot.speed = 100.0\n"
        (folder / "fleet.toml").write_text(f"{settings}{speed}robot.capacity = [1.0]\n{more}", encoding="utf-8")

    def __enter__(self) -> "Fleet":
        try:
            for name in self.links:
                self.start(name)
            for name in self.robots:
                self.start_robot(name)
            until("all robots have joined", lambda: len(self.get("o1", "robots")["robots"]) == len(self.robots))
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        for name in list(self.processes):
            self.kill(name)

    def start(self, name: str) -> None:
        """Starts an orchestrator."""
        addresses = ["--http", self.urls[name].removeprefix("http://"), "--metrics", self.metrics[name]]
        self._run(name, "orchestrator", "--listen", self.links[name], *addresses)

    def start_robot(self, name: str) -> None:
        """Starts a robot."""
        self._run(name, "robot", "--log", f"{name}.jsonl", "--at", self.places.get(name, "0,0"))

    def ctl(self, *arguments: str, given: object = None, check: bool = True) -> subprocess.CompletedProcess[str]:
        """Runs `fleetctl`, with `given` as JSON on its standard input."""
        command = [str(self.programs / "fleetctl"), "--config", "fleet.toml", "--timeout", "60", *arguments]
        text, variables = "" if given is None else json.dumps(given), self.variables("fleetctl")
        done = subprocess.run(command, cwd=self.folder, env=variables, input=text, capture_output=True, text=True, check=False)
        assert not check or done.returncode == 0, f"fleetctl {arguments[0]}: {done.stdout[-500:]}{done.stderr[-500:]}"
        return done

    def variables(self, name: str) -> dict[str, str]:
        """The environment of a program. `{name}` in a value stands for its name."""
        return os.environ | {key: value.format(name=name) for key, value in self.environment.items()}

    def metric(self, name: str, series: str) -> float:
        """The sum of the series of an orchestrator that match a regular expression."""
        with urlopen(f"http://{self.metrics[name]}/metrics", timeout=20) as answer:
            return sum(map(float, re.findall(rf"^fleet_{series}.* (\S+)$", answer.read().decode(), re.MULTILINE)))

    def megabytes(self, name: str, key: str) -> float:
        """A figure of the memory of a program, such as `VmRSS`."""
        status = Path(f"/proc/{self.processes[name].pid}/status").read_text(encoding="utf-8")
        return int(re.findall(rf"{key}:\s*(\d+)", status)[0]) * 1024 / 1e6

    def disk(self, pattern: str) -> float:
        """The megabytes of the files and folders of the data folder that match."""
        paths = [file for path in (self.folder / "fleet-data").glob(pattern) for file in [path, *path.rglob("*")]]
        return sum(path.stat().st_size for path in paths if path.is_file()) / 1e6

    def leader(self) -> str | None:
        """Who leads, by the metrics. A leader with a backlog of orders leaves the answer to `status` to the others."""
        for name in self.metrics.keys() & self.processes.keys():
            with urlopen(f"http://{self.metrics[name]}/metrics", timeout=20) as answer:
                if re.search(r"^fleet_leader\S* 1", answer.read().decode(), re.MULTILINE):
                    return name
        return None

    def kill(self, name: str) -> None:
        """Kills a program without a warning."""
        process = self.processes.pop(name)
        process.kill()
        process.wait()

    def get(self, name: str, path: str) -> dict[str, list[object]]:
        """What an orchestrator answers."""
        with urlopen(f"{self.urls[name]}/v1/{path}", timeout=20) as answer:
            return dict(json.load(answer))

    def _run(self, name: str, program: str, *arguments: str) -> None:
        command = [str(self.programs / program), "--config", "fleet.toml", "--id", name, *arguments]
        with (self.folder / f"{name}.log").open("ab") as log:
            self.processes[name] = subprocess.Popen(
                command, cwd=self.folder, env=self.variables(name), stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )

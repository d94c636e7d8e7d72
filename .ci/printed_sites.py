#!/usr/bin/env python3
"""A robot that was built outside the checkout joins the sites that the manual prints, does a task, and warns of nothing.

The argument is that robot, the example `join_site`. The sites' own programs are those that the tests use. All run in network
namespaces with the addresses and ports of the pages, so this needs root.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PROGRAMS = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")).resolve() / "debug"
MACHINES = 4
PATIENCE = 60  # seconds


def ip(words: str) -> None:
    subprocess.run(["ip", *words.split()], check=True)


def machine(number: int) -> str:
    """The namespace with the address 10.0.0.NUMBER. Number 0 is the switch."""
    return f"fleet-{os.getpid()}-{number}"


def make_network(stack: ExitStack) -> None:
    for number in range(MACHINES + 1):
        ip(f"netns add {machine(number)}")
        stack.callback(ip, f"netns delete {machine(number)}")
    ip(f"-n {machine(0)} link add switch up type bridge")
    for number in range(1, MACHINES + 1):
        ip(f"-n {machine(0)} link add port{number} up master switch type veth peer eth0 netns {machine(number)}")
        for words in (f"address add 10.0.0.{number}/24 dev eth0", "link set eth0 up", "link set lo up"):
            ip(f"-n {machine(number)} {words}")


class Site:
    """A folder with the files that a page of the manual names, and the programs that run in it."""

    def __init__(self, page: str, stack: ExitStack) -> None:
        self.text = (ROOT / "docs/src" / page).read_text(encoding="utf-8").replace("\\\n", "")
        self.folder, self.stack = Path(stack.enter_context(tempfile.TemporaryDirectory())), stack
        for name, content in re.findall(r"^```\w+\n# ([\w.]+)\n(.*?)^```", self.text, re.MULTILINE | re.DOTALL):
            if not (self.folder / name).exists():
                self.write(name, content)

    def write(self, name: str, content: str) -> None:
        (self.folder / name).write_text(content, encoding="utf-8")

    def printed(self, beginning: str) -> str:
        """The first command of the page that begins like this, without its redirections."""
        return str(re.findall(rf"^(?:\$ )?({re.escape(beginning)}[^>&\n]*)", self.text, re.MULTILINE)[0])

    def start(self, command: str, log: str = "site.log", on: int = 1) -> subprocess.Popen[bytes]:
        words = ["ip", "netns", "exec", machine(on), "env", f"PATH={PROGRAMS}", *command.split()]
        with (self.folder / log).open("ab") as file:
            program = self.stack.enter_context(subprocess.Popen(words, cwd=self.folder, stdout=file, stderr=file))
        self.stack.callback(program.kill)
        return program

    def succeeds(self, command: str) -> bool:
        return self.start(command).wait(PATIENCE) == 0

    def said(self, log: str) -> str:
        return (self.folder / log).read_text(encoding="utf-8")

    def until(self, what: str, holds: Callable[[], bool]) -> None:
        deadline = time.monotonic() + PATIENCE
        while not holds():
            if time.monotonic() > deadline:
                logs = [f"---- {log.name}\n{self.said(log.name)[-3000:]}" for log in self.folder.glob("*.log")]
                sys.exit("\n".join([f"waited in vain until {what}", *logs]))
            time.sleep(0.2)

    def try_robot(self, fleetctl: str, on: int = 1) -> None:
        """Starts the robot with `robot.toml`, and gives it a task with this command."""
        self.until("an orchestrator leads", lambda: self.succeeds(f"{fleetctl} status") and " leads " in self.said("site.log"))
        self.start(sys.argv[1], "robot.log", on)
        self.write("near.csv", "id,x,y\nnear,1.5,2.5\n")
        self.until("the task is accepted", lambda: self.succeeds(f"{fleetctl} submit near.csv"))
        self.until("the robot works", lambda: "works at" in self.said("robot.log"))
        if set(re.findall(r"\b(INFO|WARN|ERROR)\b", self.said("robot.log"))) != {"INFO"}:
            sys.exit(f"the robot has warned, or has no log:\n{self.said('robot.log')}")


def tutorial(stack: ExitStack) -> None:
    """The robot takes the place of the cart."""
    site = Site("tutorial.md", stack)
    shutil.copytree(ROOT / "docs/src/tutorial", site.folder, dirs_exist_ok=True)
    site.write("robot.toml", site.said("fleet.toml").partition("\n\n")[0] + '\nrobot.id = "cart"\n')
    site.start("FLEET_CONFIG=fleet.toml " + site.printed("orchestrator --"))
    site.start("FLEET_CONFIG=fleet.toml " + site.printed("robot --id amr"))
    site.try_robot("fleetctl --config fleet.toml")


def smallest_site(stack: ExitStack) -> None:
    site = Site("deploy.md", stack)
    site.start(site.printed("orchestrator --"))
    site.try_robot("fleetctl --config robot.toml")


def three_orchestrators(stack: ExitStack) -> None:
    """Each program has a machine and a certificate of its own."""
    site = Site("deploy.md", stack)
    settings = re.findall(r"### Three orchestrators.*?```toml\n(.*?)```", site.text, re.DOTALL)[0]
    site.until("the certificates are made", lambda: site.succeeds(site.printed("fleetctl certs fleet")))
    for number in (1, 2, 3):
        name = f"orchestrator-{number}"
        site.write(f"{name}.toml", settings.replace('orchestrator = "orchestrator-1"', f'orchestrator = "{name}"'))
        site.start(f"orchestrator --config {name}.toml --certs certs/{name}", on=number)
    shared = re.sub(r"^(orchestrator|listen) = .*\n", "", settings, flags=re.MULTILINE)
    site.write("robot.toml", f'robot.id = "amr-1"\ntls.folder = "certs/amr-1"\n{shared}')
    site.try_robot("fleetctl --config orchestrator-1.toml --certs certs/anna", on=4)


def security(stack: ExitStack) -> None:
    site = Site("security.md", stack)
    site.until("the certificates are made", lambda: site.succeeds(site.printed("fleetctl certs fleet")))
    site.start(site.printed("orchestrator --"))
    site.try_robot(site.printed("fleetctl --fleet depot").removesuffix(" status"))


if __name__ == "__main__":
    for trial in (tutorial, smallest_site, three_orchestrators, security):
        with ExitStack() as programs:
            make_network(programs)
            trial(programs)
        print(f"{trial.__name__}: the robot has done its task, with no warning", flush=True)

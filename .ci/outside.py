#!/usr/bin/env python3
"""Builds the example without a server in a project of its own, from the last commit of this repository, and runs five copies.

The argument is an empty folder for the project. The second build lacks the patches of Zenoh, and must say so when it runs.
"""

import os
import re
import shutil
import subprocess
import sys
import time
from contextlib import ExitStack
from pathlib import Path

from ports import free_port

ROOT = Path(__file__).resolve().parent.parent
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")) / "outside"
HEAD = '[workspace]\n[package]\nname = "cart"\nedition = "2024"\n[profile.dev]\ndebug = false\n'
ROBOTS = 5
PATIENCE = 120  # seconds
WARNING = "this build lacks the fix for TCP links"


def build(project: Path, dependencies: str) -> None:
    """Builds the example with the versions that this repository has locked."""
    (project / "src").mkdir(parents=True)
    (project / "Cargo.toml").write_text(HEAD + dependencies, encoding="utf-8")
    shutil.copy(ROOT / "Cargo.lock", project)
    shutil.copy(ROOT / "fleet-zenoh/examples/alone.rs", project / "src/main.rs")
    subprocess.run(["cargo", "build", "--target-dir", str(TARGET)], cwd=project, check=True)


def run(project: Path) -> list[str]:
    """Runs the copies until each has its result, and returns what they have said."""
    addresses = [f"tcp/127.0.0.1:{free_port()}" for _ in range(ROBOTS)]
    logs = [project / f"r{k}.log" for k in range(1, ROBOTS + 1)]
    with ExitStack() as stack:
        for k, log in enumerate(logs, 1):
            file = stack.enter_context(log.open("w", encoding="utf-8"))
            command = [str(TARGET / "debug/cart"), str(k), *addresses, *(["--found"] if k == 1 else [])]
            copy = stack.enter_context(subprocess.Popen(command, cwd=project, stdout=file, stderr=file))
            stack.callback(copy.kill)
        deadline = time.monotonic() + PATIENCE
        while True:
            said = [log.read_text(encoding="utf-8") for log in logs]
            if all(': Done: Some("all is clean' in text for text in said):
                return said
            if time.monotonic() > deadline:
                sys.exit("not all copies have their results:\n" + "\n".join(said))
            time.sleep(0.2)


def main() -> None:
    """Tries the manual's dependencies with and without its patches."""
    page = (ROOT / "docs/src/embedding.md").read_text(encoding="utf-8")
    shown = re.findall(r"^```toml\n(.*?)^```", page, re.MULTILINE | re.DOTALL)[0].replace("URL", ROOT.as_uri())
    for name, dependencies, warnings in [("patched", shown, 0), ("unpatched", shown.split("[patch")[0], 1)]:
        project = Path(sys.argv[1], name)
        build(project, dependencies)
        for said in run(project):
            if said.count(WARNING) != warnings:
                sys.exit(f"{name}: expected {warnings} warnings:\n{said}")
        print(f"{name}: {ROBOTS} copies have their results, with {warnings} warnings each")


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Holds the manual to the project: runs its commands as written, and looks for flags and files that do not exist.

Run this after `cargo test --workspace --no-run`, as .ci/run does. It also lists, as
warnings, long sentences, long pages, and flags that the manual does not mention.
"""

import os
import re
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target"))
EXAMPLES = ["simulate", "compare", "soak", "solve"]
PROGRAMS = ["orchestrator", "robot", "router", "scheduler", "fleetctl", "demo", "offload"]

SECONDS = 8  # a command that takes longer is ended as by Ctrl-C: it has begun, so its arguments were right
# Budgets, in words as `words` counts them.
MANUAL_BUDGET = 25_000
PAGE_BUDGET = 1_000
LONGER_PAGES = {
    "client.md": 1_400,
    "embedding.md": 1_500,
    "guarantees.md": 2_000,
    "operations.md": 1_600,
    "performance.md": 2_500,
    "scenario-file.md": 1_500,
    "security.md": 1_300,
    "settings.md": 1_600,
    "simulator.md": 1_200,
}
LONG_SENTENCE = 35  # words

# Why a command is not run here.
ELSEWHERE = {
    r"\bcargo (test|fmt|bench|install)|^bash |--features planted": "has a step of its own in .ci/run or .ci/release",
    r"^export": "sets a variable",
    r"^cargo (build [^&]*|run -p .*)$": "builds for minutes what the tests build and run too",
    r"(orchestrator|robot-1)\.toml$|127\.0\.0\.1:7447 submit": "is run as written by fleet-zenoh/programs/tests/fleet/astray.rs",
    r"^simulate orchestrator\.toml --tasks tasks\.csv": "is run as written by examples/tests/simulate/site.rs",
    r"/10\.0\.0\.|/var/fleet|--config |depot\.yaml": "needs a site",
    r"^ros2|--ros2|--body ros2": "needs ROS 2",
    r"\.txt|FOLDER|^pip ": "needs published problems, or packages",
    r"--kill-leader": "takes minutes; fleet-zenoh/programs/tests does it with fewer kills",
}

# Flags of cargo, ROS 2, systemctl, fleet-etcd, the client in Python, and the comparison with other solvers.
FOREIGN = {
    "--all-targets",
    "--allocators",
    "--bench",
    "--bin",
    "--endpoints",
    "--example",
    "--examples",
    "--families",
    "--features",
    "--force-recreate",
    "--git",
    "--ignored",
    "--lib",
    "--locked",
    "--name",
    "--no-default-features",
    "--no-recreate",
    "--nocapture",
    "--now",
    "--once",
    "--open",
    "--path",
    "--precise",
    "--prefix",
    "--profile",
    "--release",
    "--test",
    "--workspace",
}

# What looks like a file of this repository, but is made by a run or is a label of Kubernetes.
NO_FILES = ("fuzz/artifacts", "fuzz/corpus", "fleet-core/machine", "fleet-core/monitoring")


def pages() -> list[Path]:
    """All pages that users read."""
    own = [ROOT / name for name in ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "fuzz/README.md"]]
    return [*own, *sorted(ROOT.glob("fleet-*/README.md")), *sorted(ROOT.glob("docs/src/*.md"))]


def blocks(text: str) -> list[str]:
    """The blocks of commands of a page."""
    return re.findall(r"^```sh\n(.*?)^```", text, re.MULTILINE | re.DOTALL)


def commands(block: str) -> Iterator[str]:
    """The commands of a block: each line is one, but for loops and lines that go on."""
    text = re.sub(r"\s+#.*|^#.*", "", block, flags=re.MULTILINE).replace("\\\n", " ")
    whole = [text] if re.search(r"^\s*(for|while) ", text, re.MULTILINE) else text.splitlines()
    yield from (command.strip() for command in whole if command.strip())


def run(command: str, scratch: Path) -> str | None:
    """Runs a command, and returns what went wrong."""
    # The programs are there: built by themselves, they would be compiled anew, with other features or another profile.
    command = command.replace("cargo build -p fleet-deploy && ", "").replace("target/debug", str(TARGET / "debug"))
    of_root = re.match(r"cargo |examples/|fleet-(core|zenoh)/", command)
    command = re.sub(r"cargo run (?:--release )?--example (\w+)(?: --(?= ))?", rf"{TARGET}/debug/examples/\1", command)
    path = f"{TARGET / 'debug/examples'}:{TARGET / 'debug'}:{os.environ['PATH']}"
    process = subprocess.Popen(
        ["bash", "-ec", command],
        cwd=ROOT if of_root else scratch,
        env={**os.environ, "PATH": path},
        stdout=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
    )
    try:
        _, said = process.communicate(timeout=SECONDS)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGINT)
        process.communicate(timeout=60)
        return None
    return None if process.returncode == 0 else f"exit code {process.returncode}\n{said[-2000:]}"


def flags(text: str) -> set[str]:
    """All long flags in a text."""
    return set(re.findall(r"(?<![\w-])--[a-z][a-z-]+", text))


@cache
def help_of(*command: str) -> str:
    """The help of a program, or of one of its commands."""
    return subprocess.run([*command, "--help"], capture_output=True, text=True, check=True).stdout


def verbs_of(*command: str) -> set[str]:
    """The commands of a program, or those below one of its commands."""
    listed = help_of(*command).partition("Commands:")[2].partition("Options:")[0]
    return set(re.findall(r"^  ([a-z]+)(?:  |$)", listed, re.MULTILINE)) - {"help"}


def flags_of(*command: str) -> set[str]:
    """The long flags of a program, and of all its commands."""
    return flags(help_of(*command)).union(*(flags_of(*command, verb) for verb in verbs_of(*command)))


def code(text: str) -> list[str]:
    """The commands in all blocks of a page, also in those that are not run, and the code within its sentences."""
    listed = re.findall(r"^```(?:sh|console|text)\n(.*?)^```", text, re.MULTILINE | re.DOTALL)
    prose = re.sub(r"^```.*?^```", "", text, flags=re.MULTILINE | re.DOTALL)
    spans = [" ".join(span.split()) for span in re.findall(r"`([^`]+)`", prose)]
    lines = [line for block in listed for command in commands(block) for line in command.splitlines()]
    return [line.removeprefix("$ ") for line in [*lines, *spans] if line.strip()]


def misuse(line: str, programs: dict[str, str]) -> Iterator[str]:
    """If a line calls one of the programs, names the commands and flags in it that this program does not have."""
    called = re.sub(r"^cargo run .*--example (\w+).* -- ", r"\1 ", line).removeprefix("target/debug/")
    name, *arguments = called.partition(" |")[0].split()
    if name not in programs:
        return
    command = [programs[name]]
    known = flags(help_of(*command))
    for before, word in zip([name, *arguments], arguments, strict=False):
        if word in verbs_of(*command):
            command.append(word)
            known |= flags(help_of(*command))
        elif verbs_of(*command) and re.fullmatch(r"[a-z]+", word) and not before.startswith("-"):
            yield f"`{line}`: {name} has no command {word}"
    for flag in sorted(flags(" ".join(arguments)) - known):
        yield f"`{line}`: {name} has no flag {flag} there"


def missing_files(line: str) -> list[str]:
    """The files and folders of this repository that a line names, and that do not exist."""
    named = re.findall(r"(?<![\w/.-])(?:\.ci|benches|docs|examples|fleet-core|fleet-zenoh|fuzz)/[\w./-]*", line)
    return [path for path in named if not (ROOT / path).exists() and not path.startswith(NO_FILES)]


def sentences(text: str) -> Iterator[str]:
    """The sentences of a page, without code, tables and titles."""
    prose = re.sub(r"^```.*?^```|^[|#<!\[].*?$", "\n\n", text, flags=re.MULTILINE | re.DOTALL)
    for paragraph in re.split(r"\n\s*\n|\n(?=\s*(?:[-*]|\d+\.) )", prose):
        yield from re.split(r"(?<=[.:!?])\s+", " ".join(paragraph.split()))


def words(text: str) -> int:
    """The number of words, with those in code. Table bars and other marks without a letter or digit do not count."""
    return sum(any(character.isalnum() for character in word) for word in text.split())


def over_budget(texts: dict[Path, str]) -> Iterator[str]:
    """Names the pages that are too long, and the manual if it is."""
    for page, text in texts.items():
        if words(text) > (budget := LONGER_PAGES.get(page.name, PAGE_BUDGET)):
            yield f"{page} has {words(text)} words, and a budget of {budget}"
    total = sum(words(text) for page, text in texts.items() if page.is_relative_to("docs"))
    if total > MANUAL_BUDGET:
        yield f"the manual has {total} words, and a budget of {MANUAL_BUDGET}"


def main() -> int:
    """Prints what is wrong, and what reads badly. The exit code is 1 if anything is wrong."""
    texts = {page.relative_to(ROOT): page.read_text(encoding="utf-8") for page in pages()}
    programs = {name: str(TARGET / "debug/examples" / name) for name in EXAMPLES}
    programs |= {name: str(TARGET / "debug" / name) for name in PROGRAMS}
    known = set().union(*map(flags_of, programs.values()))
    wrong = []
    for page, text in texts.items():
        for line in code(text):
            wrong += [f"{page}: no program has the flag {flag}" for flag in sorted(flags(line) - known - FOREIGN)]
            wrong += [f"{page}: {problem}" for problem in misuse(line, programs)]
            wrong += [f"{page}: {path} does not exist" for path in missing_files(line)]
        for sentence in sentences(text):
            if len(sentence.split()) > LONG_SENTENCE:
                print(f"warning: {page}: a sentence of {len(sentence.split())} words: {sentence[:80]}...")
    for warning in over_budget(texts):
        print(f"warning: {warning}")
    unmentioned = known - set().union(*map(flags, texts.values()))
    print(f"warning: not in the manual: {' '.join(sorted(unmentioned))}")
    with tempfile.TemporaryDirectory() as scratch:
        for page, text in texts.items():
            for command in (command for block in blocks(text) for command in commands(block)):
                reason = next((why for pattern, why in ELSEWHERE.items() if re.search(pattern, command)), None)
                print(f"{page}: {command.splitlines()[0]}{f': {reason}' if reason else ''}", flush=True)
                if reason is None and (problem := run(command, Path(scratch))):
                    wrong.append(f"{page}: {command}: {problem}")
    print("\n".join(f"error: {problem}" for problem in wrong))
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())

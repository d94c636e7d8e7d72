#!/usr/bin/env python3
"""Holds the manual to the project: runs its commands as written, and looks for flags and files that do not exist.

`.ci/run manual` builds and installs what this needs, and runs it. It also lists, as
warnings, long sentences and flags that the manual does not mention.
With the names of pages, such as `live.md`, it only follows their whole examples.
"""

import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from functools import cache
from pathlib import Path

from ports import free_port

ROOT = Path(__file__).resolve().parent.parent
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target"))
EXAMPLES = ["simulate", "compare", "grants", "soak", "solve"]
PROGRAMS = ["orchestrator", "robot", "router", "scheduler", "fleetctl", "demo", "offload"]
DATA = os.environ.get("FLEET_DATA")  # published problems: the manual's FOLDER
ENVIRONMENT = {
    **os.environ,
    "PATH": f"{TARGET / 'debug/examples'}:{TARGET / 'debug'}:{TARGET / 'python/bin'}:{os.environ['PATH']}",
    "PYTHONPATH": str(ROOT / "fleet-zenoh/python"),  # stands for `pip install`
}

SECONDS = 8  # a command that takes longer is ended as by Ctrl-C: it has begun, so its arguments were right
MEASUREMENT_SECONDS = 2  # the same for the measurements of performance.md, which keep all cores busy for minutes
LONG_SENTENCE = 35  # words

# The named files and `console` blocks of a page are one whole example, whose commands must print what the page shows.
# A further example on the same page begins with this line.
NEW_EXAMPLE = "<!-- new example -->"
# tutorial.py follows this page.
NOT_FOLLOWED = ["tutorial.md"]
# Each page in these parts of the manual has a whole example, unless it is one of NO_CONSOLE.
GUIDES = ("Connect a robot", "Set up a site", "Work with a site")
# The tests fleet::embedded and fleet::ros2::manual run the examples of these pages.
NO_CONSOLE = ["embedding.md", "ros2.md"]
PATIENCE = 60  # seconds until a command of a whole example must print what the page shows
LOG_LINES = 10  # if it never does, this many lines of each log are shown
# What differs from run to run: keys and hashes, moments, dates, times of day, and measurements.
VARIES = (
    r"[0-9a-f]{16,}|\d{10}\.\d+|\d{4}-\d\d-\d\d|\d{8}T\d{6}Z|(?<!\d)\d\d(?::\d\d)+"
    r"|[\d.]+(?= (?:s|ms|events)\b| %)"
)

# Why a command is not run here. The patterns match `PAGE: COMMAND`.
ELSEWHERE = {
    r"\bcargo (quick )?(test|fmt|bench|install)|\.md: bash |--features planted|pip wheel": "has a step in .ci/run or .ci/release",
    r"\.md: export": "sets a variable",
    r"\.md: cargo (quick )?(build [^&]*|run -p .*)$": "builds for minutes what the tests build and run too",
    r"^deploy\.md: .*(orchestrator\.toml|robot\.toml.*|tasks\.csv)$": "is run as written by fleet::operator_errors",
    r"^simulator\.md: simulate orchestrator\.toml --tasks tasks\.csv": "is run as written by examples/tests/simulate/site.rs",
    r"^embedding\.md: (?s:.*)--config fleet\.toml": "is run as written by the test fleet::embedded",
    r"(?s:.*)target/debug/examples/alone ": "is run by the test fleet::alone::examples, and by `.ci/release outside`",
    r"^ros2\.md: (orchestrator|robot) ": "is run as written by the test fleet::ros2::manual",
    r"^python\.md: python3 \S*/g1/": "needs the files of Unitree; `.ci/release humanoids` runs the example",
    r"^ros2\.md: ros2 ": "needs ROS 2; the test fleet::ros2::manual stands in for it",
    r"\.md: pip install (\./fleet-|fleet_core_client)": "installs what the steps tutorial, native and wheel install",
}
if not DATA:
    ELSEWHERE["FOLDER"] = "needs published problems in FLEET_DATA"

# Flags of cargo, curl, ROS 2, systemctl, fleet-etcd, `alone`, the scripts in Python, and the comparison with other solvers.
FOREIGN = {
    "--all-targets",
    "--bench",
    "--bin",
    "--bins",
    "--cacert",
    "--cert",
    "--endpoints",
    "--every",
    "--example",
    "--examples",
    "--families",
    "--features",
    "--force-recreate",
    "--found",
    "--ignored",
    "--key",
    "--lib",
    "--locked",
    "--no-recreate",
    "--no-run",
    "--nocapture",
    "--now",
    "--once",
    "--open",
    "--path",
    "--peers",
    "--picture",
    "--profile",
    "--release",
    "--test",
    "--workspace",
    "--write",
}

# What looks like a file of this repository, but is made by a run or is a label of Kubernetes.
NO_FILES = ("fuzz/artifacts", "fuzz/corpus", "fleet-core/machine", "fleet-core/monitoring")


def pages() -> list[Path]:
    """All pages that users read."""
    own = [*sorted(ROOT.glob("*.md")), ROOT / "docs/ARCHITECTURE.md", ROOT / "fuzz/README.md"]
    return [*own, *sorted(ROOT.glob("fleet-*/README.md")), *sorted(ROOT.glob("docs/src/*.md"))]


def blocks(text: str) -> list[str]:
    """The blocks of commands of a page."""
    return re.findall(r"^```sh\n(.*?)^```", text, re.MULTILINE | re.DOTALL)


def commands(block: str) -> Iterator[str]:
    """The commands of a block: each line is one, but for loops and lines that go on."""
    text = re.sub(r"\s+#.*|^#.*", "", block, flags=re.MULTILINE).replace("\\\n", " ")
    whole = [text] if re.search(r"^\s*(for|while) ", text, re.MULTILINE) else text.splitlines()
    yield from (command.strip() for command in whole if command.strip())


def leave_out(name: str, why: str) -> None:
    """Says what is not checked, in one write. .ci/run ends with a list of these lines."""
    sys.stderr.write(f"left out: manual.py, {name}: {why}\n")


def run(command: str, scratch: Path, seconds: int) -> str | None:
    """Runs a command until it ends or its time is up, and returns what went wrong."""
    # The programs are there: built by themselves, they would be compiled anew, with other features or another profile.
    command = command.replace("cargo build -p fleet-deploy && ", "").replace("target/debug", str(TARGET / "debug"))
    command = command.replace("FOLDER", '"$FLEET_DATA"')
    of_root = re.match(r"cargo |pip |examples/|fleet-(core|zenoh)/", command)
    command = re.sub(r"cargo (?:quick )?run (?:--release )?--example (\w+)(?: --(?= ))?", rf"{TARGET}/debug/examples/\1", command)
    command = command.replace("cargo run --release -p fleet-benches --bin compare --", str(TARGET / "debug/compare"))
    process = subprocess.Popen(
        # Without the trap, a loop would go on after a program that ends well on Ctrl-C.
        ["bash", "-ec", f"trap exit INT\n{command}"],
        cwd=ROOT if of_root else scratch,
        env=ENVIRONMENT,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
    )
    try:
        _, said = process.communicate(timeout=seconds)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGINT)
        process.communicate(timeout=60)
        leave_out(f"the end of `{command.splitlines()[0].replace(f'{TARGET}/', '')}`", f"it was interrupted after {seconds} s")
        return None
    return None if process.returncode == 0 else f"exit code {process.returncode}\n{said[-2000:]}"


def shows(printed: str, shown: str) -> bool:
    """Whether the lines that a page shows were printed, in their order. `...` stands for any text."""

    def lines(text: str) -> Iterator[str]:
        return (" ".join(line.split()) for line in re.sub(VARIES, "N", text).splitlines() if line.strip())

    rest = lines(printed)
    patterns = (".*".join(map(re.escape, line.split("..."))) for line in lines(shown))
    return all(any(re.fullmatch(pattern, line) for line in rest) for pattern in patterns)


def wait_for(command: str, shown: str, folder: str) -> str | None:
    """Repeats a command until it prints what the page shows, as a reader would. Returns what it printed if it never does."""
    deadline = time.monotonic() + PATIENCE
    while True:
        ran = subprocess.run(
            ["timeout", str(PATIENCE), "bash", "-ec", command],
            cwd=folder,
            env=ENVIRONMENT,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        if (ran.returncode != 0) == ("error: " in shown) and shows(ran.stdout, shown):
            return None
        if time.monotonic() > deadline:
            return f"exit code {ran.returncode}\n{ran.stdout[-2000:]}"
        time.sleep(0.5)


def end(program: subprocess.Popen[bytes]) -> None:
    """Ends a program as a reader would. A robot in Python that is killed would leave its `robot` running."""
    program.terminate()
    try:
        program.wait(SECONDS)
    except subprocess.TimeoutExpired:
        program.kill()


def kill_noted(folder: Path) -> None:
    """Kills the programs that an example has noted in `.pid` files, in case it failed before it killed them itself."""
    for file in folder.glob("*.pid"):
        pid = int(file.read_bytes())
        with suppress(OSError):
            # Another process may have the number by now.
            if folder.samefile(f"/proc/{pid}/cwd"):
                os.kill(pid, signal.SIGKILL)


def complaints(folder: Path) -> str:
    """The last lines above the level INFO in each log of an example. They begin with `error`, so that .ci/run lists them."""
    found = []
    for log in sorted(folder.glob("*.log")):
        lines = [line for line in log.read_text(errors="replace").splitlines() if " INFO " not in line]
        found += [f"error: {log.name}: {line}\n" for line in lines[-LOG_LINES:]]
    return "".join(found)


def whole_examples(page: str) -> list[str]:
    """The parts of a page that each have a whole example."""
    parts = (ROOT / "docs/src" / page).read_text(encoding="utf-8").split(NEW_EXAMPLE)
    return [part for part in parts if "\n```console\n" in part]


def guides_without_example() -> list[str]:
    """Names each guide that lacks a whole example."""
    parts = (ROOT / "docs/src/SUMMARY.md").read_text(encoding="utf-8").split("\n# ")
    listed = {part.partition("\n")[0]: re.findall(r"\((.*\.md)\)", part) for part in parts}
    guides = [page for title in GUIDES for page in listed[title] if page not in NO_CONSOLE]
    return [f"docs/src/{page} has no whole example" for page in guides if not whole_examples(page)]


def follow(page: str, example: str) -> str | None:
    """Follows a whole example in an empty folder and on free ports, and returns what went wrong."""
    text = example.replace("../fleet-core/", f"{ROOT}/")
    text = re.sub(r"(?<=--http )8080|(?<=127\.0\.0\.1:)8080", str(free_port()), text.replace(":7447", f":{free_port()}"))
    for port in set(re.findall(r":745\d\b", text)):
        text = re.sub(rf"{port}\b", f":{free_port()}", text)
    consoles = "".join(re.findall(r"^```console\n(.*?)^```", text, re.MULTILINE | re.DOTALL))
    steps = re.findall(r"^\$ (.*)\n((?:(?!\$ ).*\n)*)", consoles, re.MULTILINE)
    with tempfile.TemporaryDirectory() as folder, ExitStack() as programs:
        for name, content in re.findall(r"^```\w+\n# ([\w./-]+\.\w+)\n(.*?)^```", text, re.MULTILINE | re.DOTALL):
            Path(folder, name).parent.mkdir(exist_ok=True)
            Path(folder, name).write_text(content, encoding="utf-8")
        programs.callback(kill_noted, Path(folder))
        exports = ""
        for command, shown in steps:
            if command.startswith("export "):
                exports += f"{command}\n"
            elif command.endswith(" &"):
                script = f"{exports}exec {command.removesuffix(' &')} >>.background.log 2>&1"
                program = subprocess.Popen(["bash", "-ec", script], cwd=folder, env=ENVIRONMENT)
                programs.enter_context(program)
                programs.callback(end, program)
            elif problem := wait_for(exports + command, shown, folder):
                return f"docs/src/{page}: {command}: {problem}{complaints(Path(folder))}"
    return None if steps else f"docs/src/{page}: a `console` block has no command"


def follow_all(names: list[str]) -> list[str]:
    """Follows the whole examples of these pages side by side, since they mostly wait. Returns what went wrong."""
    with ThreadPoolExecutor(4) as pool:
        runs = [pool.submit(follow, name, example) for name in names for example in whole_examples(name)]
        return [problem for one in runs if (problem := one.result())]


def flags(text: str) -> set[str]:
    """All long flags in a text."""
    return set(re.findall(r"(?<![\w-])--[a-z][a-z-]+", text))


@cache
def help_of(*command: str) -> str:
    """The help of a program, or of one of its commands."""
    return subprocess.run([*command, "--help"], capture_output=True, text=True, check=True).stdout


def verbs_of(*command: str) -> set[str]:
    """The commands of a program, or those below one of its commands."""
    listed = help_of(*command).partition("Usage:")[2].partition("Options:")[0]
    return set(re.findall(r"^  ([a-z][a-z-]*)(?:  |$)", listed, re.MULTILINE)) - {"help"}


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
    name, *arguments = re.split(r" [|&]| -- ", called)[0].split()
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


def check_pages() -> list[str]:
    """Checks the names and runs the `sh` blocks of all pages. Prints what reads badly, and returns what is wrong."""
    texts = {page.relative_to(ROOT): page.read_text(encoding="utf-8") for page in pages()}
    programs = {name: str(TARGET / "debug/examples" / name) for name in EXAMPLES}
    programs |= {name: str(TARGET / "debug" / name) for name in PROGRAMS}
    known = set().union(*map(flags_of, programs.values()))
    wrong = []
    for page, text in texts.items():
        # The changelog has to name the flags and files that are gone.
        for line in code(text) if page.name != "CHANGELOG.md" else []:
            wrong += [f"{page}: no program has the flag {flag}" for flag in sorted(flags(line) - known - FOREIGN)]
            wrong += [f"{page}: {problem}" for problem in misuse(line, programs)]
            wrong += [f"{page}: {path} does not exist" for path in missing_files(line)]
        for sentence in sentences(text):
            if len(sentence.split()) > LONG_SENTENCE:
                print(f"warning: {page}: a sentence of {len(sentence.split())} words: {sentence[:80]}...")
    unmentioned = known - set().union(*map(flags, texts.values()))
    print(f"warning: not in the manual: {' '.join(sorted(unmentioned))}")
    not_run: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as scratch:
        for page, text in texts.items():
            for command in (command for block in blocks(text) for command in commands(block)):
                reason = next((why for pattern, why in ELSEWHERE.items() if re.search(pattern, f"{page.name}: {command}")), None)
                print(f"{page}: {command.splitlines()[0]}{f': {reason}' if reason else ''}", flush=True)
                is_measurement = page.name == "performance.md" and command.startswith("cargo run")
                seconds = MEASUREMENT_SECONDS if is_measurement else SECONDS
                if reason is None and (problem := run(command, Path(scratch), seconds)):
                    wrong.append(f"{page}: {command}: {problem}")
                if reason and reason.startswith("needs "):
                    not_run[reason] += 1
    for reason, count in not_run.items():
        leave_out(f"{count} of the commands", f"each {reason}")
    return wrong


def main() -> int:
    """Prints what is wrong. The exit code is 1 if anything is."""
    # A job in the background ignores Ctrl-C, and its commands would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    followed = [page.name for page in sorted(ROOT.glob("docs/src/*.md")) if page.name not in NOT_FOLLOWED]
    wrong = follow_all(sys.argv[1:]) if sys.argv[1:] else guides_without_example() + check_pages() + follow_all(followed)
    print("\n".join(f"error: {problem}" for problem in wrong))
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())

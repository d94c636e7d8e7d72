#!/usr/bin/env python3
"""Makes the manual's tables of verbs, flags, HTTP paths, metrics and keys, from the programs, openapi.json and doc comments.

Run this after `cargo test --workspace --no-run`. It fails if a page is out of date. With `--write` it updates the pages.
"""

import json
import re
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, suppress
from functools import partial
from http.client import HTTPConnection
from pathlib import Path

import keys
from manual import PATIENCE, ROOT, TARGET, end, help_of, verbs_of
from ports import free_port

PROGRAMS = ["fleetctl", "orchestrator", "robot", "router", "scheduler", "demo", "offload", "simulate", "solve"]
# A flag, and its help: beside it, or on the lines below.
FLAG = re.compile(r"^ {2,6}(?:-\w, )?(--[a-z][a-z0-9-]*(?:[ =]\S+)*)(.*\n(?: {10}.*\n|\n(?= {10}))*)", re.MULTILINE)
# A metric of /metrics: its name, its description, its type, and the labels of its first series.
METRIC = re.compile(r"^# HELP (\w+) (.*)\n# TYPE \1 (\w+)\n\1\w*\{(.*)\}", re.MULTILINE)
# A site that has every metric: it has a size, and its robot has lost an ability.
SITE = """
size = 1
orchestrator = "orchestrator-1"
robot = { id = "amr-1", abilities = ["inspect"] }
health.checks.lidar = { file = "missing", loses = ["inspect"] }
"""
# These metrics have no series until the programs have met, and the robot's check has failed.
LATE = {"fleet_health_ability_lost", "fleet_link_round_trip_seconds", "fleet_frame_bytes", "fleet_health_changes"}


def cell(text: str) -> str:
    """Text on one line, with nothing that Markdown would take for the end of a cell or for HTML."""
    parts = " ".join(text.split()).replace("|", r"\|").split("`")
    parts[::2] = (part.replace("<", "&lt;").replace("*", r"\*") for part in parts[::2])
    return "`".join(parts)


def first_paragraph(text: str) -> str:
    """The summary with which a help text begins."""
    return cell(text.strip().partition("\n\n")[0]).removesuffix(".")


def flags(*command: str) -> dict[str, str]:
    """The flags of a command, each with its summary, default and variable."""
    found = {}
    for flag, text in FLAG.findall(help_of(*command)):
        summary = first_paragraph(text)
        notes = [note for note in re.findall(r"\[(?:default|env): [^\]]*\]", cell(text)) if note not in summary]
        found[re.sub(r"[<>]", "", flag)] = re.sub(r"(\[env: \w+)=[^\]]*", r"\1", " ".join([summary, *notes]))
    return {flag: text for flag, text in found.items() if flag not in ("--help", "--version")}


def verbs(program: str, *path: str) -> Iterator[str]:
    """A row for each verb below this one: how it is called, what it does, and the flags that the program itself lacks."""
    for verb in sorted(verbs_of(program, *path)):
        text = help_of(program, *path, verb)
        usage = text.partition("Usage:")[2].strip().splitlines()[0]
        if not usage.endswith(" <COMMAND>"):
            usage = re.sub(r" \[OPTIONS\]| \[COMMAND\]|[<>]", "", usage).split(maxsplit=1)[1]
            own = [f"`{flag.split()[0]}`" for flag in flags(program, *path, verb) if flag not in flags(program)]
            yield f"| {cell(f'`{usage}`')} | {first_paragraph(text)} | {', '.join(own)} |"
        yield from verbs(program, *path, verb)


def table(head: str, rows: list[str]) -> list[str]:
    """A table with an empty line after it, or nothing if it has no rows."""
    return [head, "|---" * (head.count("|") - 1) + "|", *rows, ""] if rows else []


def programs() -> list[str]:
    """A section for each program, and one for the flags that several have."""
    paths = {name: str(TARGET / "debug" / name) for name in PROGRAMS}
    owners = defaultdict(list)
    for name, path in paths.items():
        for flag, text in flags(path).items():
            owners[f"| {cell(f'`{flag}`')} | {text} |"].append(name)
    lines = []
    for name, path in paths.items():
        own = [row for row, names in owners.items() if names == [name]]
        if tables := table("| verb | what it does | own flags |", list(verbs(path))) + table("| flag | meaning |", own):
            lines += [f"## {name}", "", *tables]
    shared = [f"{row} {'all' if names == PROGRAMS else ', '.join(names)} |" for row, names in owners.items() if len(names) > 1]
    return [*lines, "## Flags of several programs", "", *table("| flag | meaning | programs |", shared)]


def http_paths() -> list[str]:
    """The table of the HTTP interface."""
    described = json.loads((ROOT / "docs/src/openapi.json").read_bytes())["paths"]
    rows = [
        f"| `{method.upper()} {path}` | {cell(operation['summary'])} |"
        for path, operations in described.items()
        for method, operation in operations.items()
    ]
    return table("| request | what it does |", rows)


def scrape(port: int) -> list[tuple[str, str, str, str]]:
    """The metrics of the program at this port, or none while it does not listen yet."""
    with suppress(OSError), closing(HTTPConnection("127.0.0.1", port, timeout=PATIENCE)) as connection:
        connection.request("GET", "/metrics")
        return METRIC.findall(connection.getresponse().read().decode())
    return []


def scrape_site() -> dict[str, list[tuple[str, str, str, str]]]:
    """Runs a small site, and returns the metrics of each program once they are complete."""
    link = f"tcp/127.0.0.1:{free_port()}"
    links = {"orchestrator": ["--listen", link], "router": ["--listen", f"tcp/127.0.0.1:{free_port()}"]}
    ports = {name: free_port() for name in ["orchestrator", "robot", "router", "scheduler"]}
    with tempfile.TemporaryDirectory() as folder, ExitStack() as running:
        Path(folder, "site.toml").write_text(SITE, encoding="utf-8")
        for name, port in ports.items():
            command = [str(TARGET / "debug" / name), "--config", "site.toml", "--metrics", str(port), "--log-level", "error"]
            program = running.enter_context(subprocess.Popen([*command, *links.get(name, ["--connect", link])], cwd=folder))
            running.callback(end, program)
        deadline = time.monotonic() + PATIENCE
        before: dict[str, set[str]] = {}
        while time.monotonic() < deadline:
            found = {name: scrape(port) for name, port in ports.items()}
            names = {name: {metric[0] for metric in served} for name, served in found.items()}
            # The checks of the programs do not fail at the same moment, so wait until no further metric appears.
            if names == before and all(names.values()) and all(names[name] >= LATE for name in ["orchestrator", "robot"]):
                return found
            before = names
            time.sleep(3)
    raise TimeoutError(f"a program has not started, or lacks one of {sorted(LATE)}")


def metrics() -> list[str]:
    """The table of metrics, from what the programs serve."""
    scraped, owners = scrape_site(), defaultdict(list)
    for program, found in scraped.items():
        for name, text, kind, series in found:
            labels = [f"`{label}`" for label in re.findall(r'(\w+)="', series) if label not in ("fleet", "program")]
            suffix = "_total" if kind == "counter" else ""
            owners[f"| `{name}{suffix}` | {kind} | {', '.join(labels)} | {cell(text)} |"].append(program)
    rows = [f"{row} {'all' if names == list(scraped) else ', '.join(names)} |" for row, names in sorted(owners.items())]
    return table("| metric | type | labels | meaning | programs |", rows)


def key_table(page: str, source: keys.Table) -> list[str]:
    """A table of keys, from the doc comments of their fields."""
    return table(source.head(), list(source.rows(page)))


# Each part has a page, a name in that page's marker, and a function that makes it.
PARTS: list[tuple[str, str, Callable[[], list[str]]]] = [
    ("docs/src/commands.md", "programs", programs),
    ("docs/src/interfaces.md", "paths", http_paths),
    ("docs/src/interfaces.md", "metrics", metrics),
    *((page, name, partial(key_table, page, source)) for page, tables in keys.PAGES.items() for name, source in tables.items()),
]


def main() -> int:
    """Compares each made part of a page with today's, or writes it. The exit code is 1 if a page is out of date."""
    status = 0
    for page, name, make in PARTS:
        text = (ROOT / page).read_text(encoding="utf-8")
        begin = f"<!-- made by .ci/reference.py: {name} -->\n"
        before, rest = text.split(begin)
        made = before + "\n".join([begin, *make(), rest[rest.index("<!-- end -->") :]])
        if sys.argv[1:] == ["--write"]:
            (ROOT / page).write_text(made, encoding="utf-8")
        elif made != text:
            print(f"error: {page} is out of date ({name}): run `python3 .ci/reference.py --write`")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())

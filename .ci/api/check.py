#!/usr/bin/env python3
"""Holds the API to that of earlier commits, the oldest first: check.py COMMIT...

- cargo-semver-checks finds no break, but those against the first release that semver-breaks.txt lists.
- That list has no line that the newest commit's list lacks.
- Each library, and each of its features, is still there.
- The libraries, programs, examples and benches of each commit compile against today's libraries. Those of the first
  release need not, because of the known breaks.
- Each public type that the newest commit lacks can grow: it has a private field, or is `non_exhaustive`.
"""

import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from crates import CHECK, ROOT, Compiled, Json, Workspace, library_target, output
from rustdoc import is_frozen, joined, public_items

KNOWN = ".ci/semver-breaks.txt"
FIRST = "f440f76"  # the release that the known breaks are against
DOCUMENT = ["rustdoc", "-Zunstable-options", "--output-format=json", "--document-private-items", "--document-hidden-items"]


def describe(workspace: Workspace, out: Path) -> Json:
    """The API of all libraries."""
    crates = []
    libraries = workspace.libraries()
    # An earlier library needs the other libraries of its own commit. Clippy has compiled today's.
    needed = {name for package in libraries.values() for name in workspace.siblings(package) if workspace.root != ROOT}
    for name, package in libraries.items():
        library = library_target(package)
        for tool in [DOCUMENT, CHECK] if name in needed else [DOCUMENT]:
            if not workspace.compile(tool, package, library, out):
                sys.exit(f"error: {name} in {workspace.root} does not compile")
        crates.append(json.loads((out / f"{library['name']}.json").read_bytes()))
    return joined(crates)


def breaks(old: Json, new: Json, scratch: Path) -> set[str]:
    """What cargo-semver-checks finds, as lines of rule and item."""
    command = ["cargo", "semver-checks", "--color=never", "--release-type=minor"]
    for side, crate in (("baseline", old), ("current", new)):
        (file := scratch / f"{side}.json").write_text(json.dumps(crate), encoding="utf-8")
        command.append(f"--{side}-rustdoc={file}")
    ended = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    found = set()
    for rule, items in re.findall(r"^--- failure (\w+).*?^Failed in:\n((?:  [^\n]*\n)+)", ended.stdout, re.MULTILINE | re.DOTALL):
        for item in items.splitlines():
            found.add(f"{rule}: " + re.sub(r",? (previously )?(in|at) (file )?\S+:\d+", "", item.strip()))
    if not found:
        ended.check_returncode()
    return found


def listed(text: str) -> set[str]:
    """The lines of a list of known breaks, without their first word, the crate."""
    return {line.partition(" ")[2] for line in text.splitlines() if line and not line.startswith("#")}


def new_frozen_types(old: Json, new: Json) -> Iterator[str]:
    """The types that cannot grow, unless they were so already under one of their paths."""
    frozen = {path for path, item in public_items(old) if is_frozen(old, item)}
    paths: dict[int, set[str]] = {}
    for path, item in public_items(new):
        if is_frozen(new, item):
            paths.setdefault(item["id"], set()).add(path)
    print(f"{len(paths)} public types cannot grow")
    return (min(all_paths).removeprefix("all::") for all_paths in paths.values() if not all_paths & frozen)


def not_compiling(earlier: Workspace, scratch: Path) -> list[str]:
    """The targets of an earlier commit, but for its tests, that do not compile against today's libraries."""
    targets = [
        (package, target)
        for package in earlier.members
        for target in package["targets"]
        # A library that uses no other one of ours would tell nothing about them.
        if target["kind"] != ["test"] and (target != library_target(package) or earlier.siblings(package))
    ]

    def compiles(package: Json, target: Json) -> bool:
        return earlier.compile(CHECK, package, target, Path(tempfile.mkdtemp(dir=scratch)))

    with ThreadPoolExecutor(max_workers=2) as pool:
        results = list(pool.map(compiles, *zip(*targets)))
    print(f"{sum(results)} of {len(targets)} earlier libraries, programs, examples and benches compile")
    return [
        f"{target['kind'][0]} {target['name']} of {package['name']}" for (package, target), ok in zip(targets, results) if not ok
    ]


def missing(earlier: Workspace, today: Workspace) -> Iterator[str]:
    """The libraries and features that a manifest could name at an earlier commit, and cannot today."""
    libraries = today.libraries()
    for name, package in earlier.libraries().items():
        if name in libraries:
            features = package["features"].keys() - libraries[name]["features"].keys()
            yield from (f"the feature {feature} of {name}" for feature in features)
        else:
            yield f"the package {name}"


def faults(commits: list[str], scratch: Path) -> Iterator[str]:
    """All that is wrong with the API."""
    compiled = Compiled()
    workspace = Workspace(ROOT, compiled)
    today = describe(workspace, scratch / "today")
    known = listed((ROOT / KNOWN).read_text(encoding="utf-8"))
    grown = known - listed(output("git", "show", f"{commits[-1]}:{KNOWN}").decode())
    yield from (f"{KNOWN} never grows, but has: {line}" for line in grown)
    for commit in commits:
        (root := scratch / commit).mkdir()
        subprocess.run(["tar", "-x", "-C", root], input=output("git", "archive", commit), check=True)
        earlier = Workspace(root, compiled)
        if gone := list(missing(earlier, workspace)):
            yield from (f"{what} of {commit:.7} is gone" for what in gone)
            continue
        then = describe(earlier, root / "out")
        found = breaks(then, today, scratch)
        accepted = known if commit.startswith(FIRST) else set()
        print(f"against {commit:.7}: {len(found & accepted)} known breaks, {len(found - accepted)} others")
        yield from (f"break against {commit:.7}: {line}" for line in found - accepted)
        yield from (f"mended, so remove it from {KNOWN}: {line}" for line in accepted - found)
        if not commit.startswith(FIRST):
            yield from (f"{target} at {commit:.7} does not compile" for target in not_compiling(earlier, scratch))
        if commit == commits[-1]:
            yield from (
                f"{name} cannot grow: give it a private field, or non_exhaustive" for name in new_frozen_types(then, today)
            )


def main(commits: list[str]) -> int:
    """Prints what is wrong. The exit code is 1 if anything is."""
    with tempfile.TemporaryDirectory() as scratch:
        found = sorted(faults(commits, Path(scratch)))
    for fault in found:
        print(f"error: {fault}")
    return int(bool(found))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) if sys.argv[1:] else __doc__)

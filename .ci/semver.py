#!/usr/bin/env python3
"""Compares the API of the published crates with that of an earlier commit: semver.py COMMIT

cargo-semver-checks judges. By itself it would compile Zenoh four times, so this script runs rustdoc for it, on the
dependencies that Clippy has compiled. The breaks must be exactly those that semver-breaks.txt lists.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from graphlib import TopologicalSorter
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
KNOWN = ROOT / ".ci/semver-breaks.txt"


@dataclass
class Crate:
    """A library, and how Cargo compiled it."""

    name: str
    folder: Path
    flags: list[str]
    externs: dict[str, str]


def output(*command: str) -> bytes:
    """The output of a command in the workspace."""
    return subprocess.check_output(command, cwd=ROOT)


def published_crates() -> list[Crate]:
    """The published libraries, each after its dependencies."""
    built = output("cargo", "clippy", "--locked", "--workspace", "--lib", "--test=examples", "--message-format=json")
    libraries = {
        message["package_id"]: message
        for message in map(json.loads, built.splitlines())
        # A library with a second file was compiled for a build script or a macro.
        if len(message.get("filenames", ())) == 1 and "bin" not in message["target"]["crate_types"]
    }
    metadata = json.loads(output("cargo", "metadata", "--locked", "--format-version=1"))
    needs = {node["id"]: node["deps"] for node in metadata["resolve"]["nodes"]}
    crates = {}
    for package in metadata["packages"]:
        if package["source"] is None and package["publish"] != []:
            library = libraries[package["id"]]
            flags = [f"--edition={package['edition']}", f"-Ldependency={Path(library['filenames'][0]).parent}"]
            flags += [f'--cfg=feature="{feature}"' for feature in library["features"]]
            normal = [need for need in needs[package["id"]] if any(use["kind"] is None for use in need["dep_kinds"])]
            externs = {need["name"]: libraries[need["pkg"]]["filenames"][0] for need in normal if need["pkg"] in libraries}
            name = library["target"]["name"]
            crates[name] = Crate(name, Path(package["manifest_path"]).parent.relative_to(ROOT), flags, externs)
    order = TopologicalSorter({name: list(crate.externs) for name, crate in crates.items()}).static_order()
    return [crates[name] for name in order if name in crates]


def compile_with(tool: list[str], crate: Crate, root: Path, out: Path) -> None:
    """Runs rustc or rustdoc on the crate's sources in `root`. Libraries in `out` replace those that Cargo compiled."""
    command = [*tool, str(crate.folder / "src/lib.rs"), "--crate-type=lib", f"--crate-name={crate.name}", *crate.flags]
    for name, file in crate.externs.items():
        own = out / f"lib{name}.rmeta"
        command.append(f"--extern={name}={own if own.exists() else file}")
    # Rustdoc's JSON is not stable yet.
    variables = {"RUSTC_BOOTSTRAP": "1", "CARGO_PKG_VERSION": "0.0.0", "CARGO_PKG_NAME": crate.name, "CARGO_PKG_REPOSITORY": ""}
    command += ["--cap-lints=allow", f"-Ldependency={out}", f"--out-dir={out}"]
    subprocess.run(command, cwd=root, env=os.environ | variables, check=True)


def document(crate: Crate, root: Path, out: Path) -> Path:
    """Writes the crate's API as JSON."""
    flags = ["-Zunstable-options", "--output-format=json", "--document-private-items", "--document-hidden-items"]
    compile_with(["rustdoc", *flags], crate, root, out)
    return out / f"{crate.name}.json"


def breaks(old: Path, new: Path) -> set[str]:
    """What cargo-semver-checks finds, as lines of crate, rule and item."""
    command = ["cargo", "semver-checks", "--color=never", "--release-type=minor"]
    ended = subprocess.run(
        [*command, f"--baseline-rustdoc={old}", f"--current-rustdoc={new}"], stdout=subprocess.PIPE, text=True, check=False
    )
    found = set()
    for rule, items in re.findall(r"^--- failure (\w+).*?^Failed in:\n((?:  [^\n]*\n)+)", ended.stdout, re.MULTILINE | re.DOTALL):
        for item in items.splitlines():
            found.add(f"{new.stem} {rule}: " + re.sub(r",? (previously )?(in|at) (file )?\S+:\d+", "", item.strip()))
    if not found:
        ended.check_returncode()
    return found


def main(commit: str) -> int:
    """Prints all breaks. The exit code is 1 if they differ from the known ones."""
    found: set[str] = set()
    with tempfile.TemporaryDirectory() as folder:
        earlier = Path(folder)
        subprocess.run(["tar", "-x", "-C", folder], input=output("git", "archive", commit), check=True)
        for crate in published_crates():
            if (earlier / crate.folder / "Cargo.toml").exists():
                compile_with(["rustc", "--emit=metadata"], crate, earlier, earlier / "old")
                found |= breaks(document(crate, earlier, earlier / "old"), document(crate, ROOT, earlier / "new"))
    known = {line for line in KNOWN.read_text(encoding="utf-8").splitlines() if line and not line.startswith("#")}
    for label, lines in (("known break", found & known), ("error: new break", found - known), ("error: mended", known - found)):
        for line in sorted(lines):
            print(f"{label}: {line}")
    if found != known:
        print(f"Mend new breaks, or list them in {KNOWN.name} and the changelog. Remove mended ones from the list.")
    return int(found != known)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)

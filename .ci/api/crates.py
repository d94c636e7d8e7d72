"""Compiles the sources of any commit against the dependencies that Clippy has compiled for this one.

Cargo would compile Zenoh anew for each commit and each package.
"""

import json
import os
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from graphlib import TopologicalSorter
from pathlib import Path
from typing import Any

Json = dict[str, Any]

ROOT = Path(__file__).resolve().parent.parent.parent
# Only the benches use the first, and only Zenoh the second.
WITHOUT_API = {"fleet-benches", "zenoh-link-tcp", "zenoh-link-tls"}


def output(*command: str, cwd: Path = ROOT) -> bytes:
    """The output of a command."""
    return subprocess.check_output(command, cwd=cwd)


@dataclass
class Library:
    """A library as Clippy has compiled it."""

    file: Path
    features: list[str]


class Compiled:
    """The libraries that Clippy has compiled for this checkout."""

    def __init__(self) -> None:
        clippy = ["cargo", "clippy", "--locked", "--workspace", "--all-targets", "--message-format=json"]
        # With the arguments of the step `lint`, or Clippy would check everything again.
        messages = map(json.loads, output(*clippy, "--", "-D", "warnings").splitlines())
        self.by_id: dict[str, Library] = {}
        self.by_name: dict[str, Library] = {}
        for message in messages:
            # A library with a second file was compiled for a build script or a macro.
            if len(message.get("filenames", ())) != 1 or message["profile"]["test"]:
                continue
            if {"lib", "rlib", "proc-macro"} & set(message["target"]["kind"]):
                library = Library(Path(message["filenames"][0]), message["features"])
                self.by_id[message["package_id"]] = self.by_name[message["target"]["name"]] = library

    def find(self, package: Json) -> Library | None:
        """That package or, if this checkout has it in another folder or version, the library of its name."""
        return self.by_id.get(package["id"]) or self.by_name.get(library_target(package)["name"])


def library_target(package: Json) -> Json:
    """The target that is the package's library."""
    targets: list[Json] = package["targets"]
    return next(target for target in targets if {"lib", "rlib", "proc-macro"} & set(target["kind"]))


class Workspace:
    """The sources of one commit."""

    def __init__(self, root: Path, compiled: Compiled) -> None:
        command = ["cargo", "metadata", "--locked", "--format-version=1"]
        metadata = json.loads(output(*command, "--all-features", cwd=root))
        by_default = json.loads(output(*command, cwd=root))["resolve"]["nodes"]
        self.features: dict[str, list[str]] = {node["id"]: node["features"] for node in by_default}
        self.root, self.compiled = root, compiled
        self.packages: dict[str, Json] = {package["id"]: package for package in metadata["packages"]}
        self.needs: dict[str, list[Json]] = {node["id"]: node["deps"] for node in metadata["resolve"]["nodes"]}
        own = {member: [need["pkg"] for need in self.needed(member, tests=False)] for member in metadata["workspace_members"]}
        # Each package comes after its dependencies.
        self.members = [self.packages[member] for member in TopologicalSorter(own).static_order() if member in own]

    def libraries(self) -> dict[str, Json]:
        """The packages that users can depend on, by name."""
        return {package["name"]: package for package in self.members if package["name"] not in WITHOUT_API}

    def needed(self, package: str, tests: bool) -> Iterator[Json]:
        """The dependencies of a package; with `tests` also those of its tests, examples and benches."""
        kinds = {None, "dev"} if tests else {None}
        return (need for need in self.needs[package] if kinds & {use["kind"] for use in need["dep_kinds"]})

    def siblings(self, package: Json) -> set[str]:
        """The names of the libraries of this commit that the library of a package depends on."""
        needs = {need["pkg"] for need in self.needed(package["id"], tests=False)}
        return {name for name, library in self.libraries().items() if library["id"] in needs}

    def compile(self, tool: list[str], package: Json, target: Json, out: Path) -> bool:
        """Runs rustc or rustdoc on a target. Libraries in `out` replace those of this checkout. Returns whether it compiles."""
        library = library_target(package)
        own = self.compiled.find(package)
        assert own, f"the library of {package['name']} is gone"
        needs = self.needed(package["id"], tests=bool({"example", "bench"} & set(target["kind"])))
        externs = {need["name"]: self.compiled.find(self.packages[need["pkg"]]) for need in needs}
        if target != library:
            externs[library["name"]] = own
        name = target["name"].replace("-", "_")
        command = [*tool, target["src_path"], f"--crate-name={name}", f"--crate-type={target['crate_types'][0]}"]
        command += [f"--edition={target['edition']}", "--cap-lints=allow", f"--out-dir={out}"]
        command += [f"-Ldependency={out}", f"-Ldependency={own.file.parent}"]
        # Nobody may ask today for a feature whose code is now always there, but the earlier code is still behind it.
        features = {*own.features, *(self.features[package["id"]] if self.root != ROOT else ())}
        command += [f'--cfg=feature="{feature}"' for feature in sorted(features)]
        for extern, found in externs.items():
            if (replaced := out / f"lib{extern}.rmeta").exists():
                command.append(f"--extern={extern}={replaced}")
            elif found:
                command.append(f"--extern={extern}={found.file}")
        variables = {
            "RUSTC_BOOTSTRAP": "1",  # rustdoc's JSON is not stable yet
            "CARGO_MANIFEST_DIR": str(Path(package["manifest_path"]).parent),
            "CARGO_TARGET_TMPDIR": str(out),
            "CARGO_PKG_NAME": package["name"],
            "CARGO_PKG_VERSION": package["version"],
            "CARGO_PKG_REPOSITORY": "",
        }
        return subprocess.run(command, cwd=self.root, env=os.environ | variables, check=False).returncode == 0

"""Compiles the sources of any commit against the dependencies that Clippy has compiled for this one.

Cargo would compile Zenoh anew for each commit and each package.
"""

import json
import os
import re
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from dataclasses import dataclass
from graphlib import TopologicalSorter
from pathlib import Path
from typing import Any

Json = dict[str, Any]

ROOT = Path(__file__).resolve().parent.parent.parent
# Only the benches use the first, and only Zenoh the second.
WITHOUT_API = {"fleet-benches", "zenoh-link-tcp", "zenoh-link-tls"}
CHECK = ["rustc", "--emit=metadata"]


def output(*command: str, cwd: Path = ROOT) -> bytes:
    """The output of a command."""
    return subprocess.check_output(command, cwd=cwd)


@dataclass
class Library:
    """A library as Clippy has compiled it."""

    file: Path
    features: list[str]


def series(package_id: str) -> str:
    """The part of a package's version that compatible releases share: 1 of 1.2.3, and 0.4 of 0.4.1."""
    major, minor, *_ = re.split("[#@]", package_id)[-1].split(".")
    return f"0.{minor}" if major == "0" else major


class Compiled:
    """The libraries that Clippy has compiled for this checkout."""

    def __init__(self) -> None:
        clippy = ["cargo", "clippy", "--locked", "--workspace", "--all-targets", "--message-format=json"]
        # With the arguments of the step `lint`, or Clippy would check everything again.
        messages = map(json.loads, output(*clippy, "--", "-D", "warnings").splitlines())
        self.by_id: dict[str, Library] = {}
        self.by_name: dict[str, Library] = {}
        self.by_series: dict[tuple[str, str], Library] = {}
        for message in messages:
            # A library with a second file was compiled for a build script or a macro.
            if len(message.get("filenames", ())) != 1 or message["profile"]["test"]:
                continue
            if {"lib", "rlib", "proc-macro"} & set(message["target"]["kind"]):
                library = Library(Path(message["filenames"][0]), message["features"])
                package_id, name = message["package_id"], message["target"]["name"]
                self.by_id[package_id] = self.by_name[name] = self.by_series[name, series(package_id)] = library

    def find_compatible(self, package: Json) -> Library | None:
        """That package, or a release of it with the same API."""
        return self.by_id.get(package["id"]) or self.by_series.get((library_target(package)["name"], series(package["id"])))

    def find(self, package: Json) -> Library | None:
        """That package or, if this checkout has it in another folder or version, the library of its name."""
        return self.find_compatible(package) or self.by_name.get(library_target(package)["name"])


def library_target(package: Json) -> Json:
    """The target that is the package's library."""
    targets: list[Json] = package["targets"]
    return next(target for target in targets if {"lib", "rlib", "proc-macro"} & set(target["kind"]))


class Workspace:
    """The sources of one commit."""

    def __init__(self, root: Path, compiled: Compiled) -> None:
        command = ["cargo", "metadata", "--locked", "--format-version=1", "--filter-platform=host-tuple"]
        metadata = json.loads(output(*command, "--all-features", cwd=root))
        by_default = json.loads(output(*command, cwd=root))["resolve"]["nodes"]
        self.features: dict[str, list[str]] = {node["id"]: node["features"] for node in by_default}
        self.all_features: dict[str, list[str]] = {node["id"]: node["features"] for node in metadata["resolve"]["nodes"]}
        self.root, self.compiled = root, compiled
        self.superseded: dict[str, Library] = {}
        self.lock = threading.RLock()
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

    def dependency(self, package: Json) -> Library | None:
        """The library that this commit's code gets for a dependency."""
        today = self.compiled.find(package)
        has_build_script = any(target["kind"] == ["custom-build"] for target in package["targets"])
        if not today or not package["source"] or has_build_script:
            return today
        return self.as_it_was(package)

    def as_it_was(self, package: Json) -> Library:
        """A dependency with the API that this commit was written for. If that API has changed, the old release is compiled."""
        with self.lock:
            if found := self.compiled.find_compatible(package) or self.superseded.get(package["id"]):
                return found
            target, features = library_target(package), self.all_features[package["id"]]
            out = Path(tempfile.mkdtemp(dir=self.root))
            needs = self.needed(package["id"], tests=False)
            externs = {need["name"]: self.as_it_was(self.packages[need["pkg"]]).file for need in needs}
            tool = [*CHECK, f"-Cmetadata={package['version']}"]
            assert self.run(tool, package, target, out, features=features, externs=externs), f"{package['id']} does not compile"
            library = self.superseded[package["id"]] = Library(out / f"lib{target['name']}.rmeta", features)
            return library

    def compile(self, tool: list[str], package: Json, target: Json, out: Path) -> bool:
        """Runs rustc or rustdoc on a target. Libraries in `out` replace those of this checkout. Returns whether it compiles."""
        library = library_target(package)
        own = self.compiled.find(package)
        assert own, f"the library of {package['name']} is gone"
        needs = self.needed(package["id"], tests=bool({"example", "bench"} & set(target["kind"])))
        found = {need["name"]: self.dependency(self.packages[need["pkg"]]) for need in needs}
        if target != library:
            found[library["name"]] = own
        externs = {name: library.file for name, library in found.items() if library}
        externs |= {name: replaced for name in found if (replaced := out / f"lib{name}.rmeta").exists()}
        # Nobody may ask today for a feature whose code is now always there, but the earlier code is still behind it.
        features = {*own.features, *(self.features[package["id"]] if self.root != ROOT else ())}
        return self.run(tool, package, target, out, features=sorted(features), externs=externs)

    def run(
        self, tool: list[str], package: Json, target: Json, out: Path, *, features: list[str], externs: dict[str, Path]
    ) -> bool:
        """Runs rustc or rustdoc as Cargo would. Returns whether the target compiles."""
        name = target["name"].replace("-", "_")
        command = [*tool, target["src_path"], f"--crate-name={name}", f"--crate-type={target['crate_types'][0]}"]
        command += [f"--edition={target['edition']}", "--cap-lints=allow", f"--out-dir={out}", f"-Ldependency={out}"]
        # Cargo gives each library a folder of its own.
        libraries = [*self.compiled.by_id.values(), *self.superseded.values()]
        command += [f"-Ldependency={library.file.parent}" for library in libraries]
        command += [f'--cfg=feature="{feature}"' for feature in features]
        command += [f"--extern={extern}={file}" for extern, file in externs.items()]
        variables = {
            "RUSTC_BOOTSTRAP": "1",  # rustdoc's JSON is not stable yet
            "CARGO_MANIFEST_DIR": str(Path(package["manifest_path"]).parent),
            "CARGO_TARGET_TMPDIR": str(out),
            "CARGO_PKG_NAME": package["name"],
            "CARGO_PKG_VERSION": package["version"],
            "CARGO_PKG_REPOSITORY": "",
        }
        return subprocess.run(command, cwd=self.root, env=os.environ | variables, check=False).returncode == 0

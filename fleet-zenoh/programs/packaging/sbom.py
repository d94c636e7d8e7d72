#!/usr/bin/env python3
"""Writes the SBOM of the programs (fleet-deploy.cdx.json, CycloneDX) and the licences of their crates (licenses.txt).

Scanners of Cargo.lock also list the crates of tests and of other platforms. This script asks Cargo what goes into the programs.
"""

import argparse
import json
import re
import subprocess
from pathlib import Path
from typing import Any
from urllib.parse import quote

ROOT = Path(__file__).resolve().parents[3]
Json = dict[str, Any]


def cargo(*arguments: str) -> str:
    """The output of a Cargo command in the workspace."""
    return subprocess.check_output(["cargo", *arguments, "--locked"], cwd=ROOT, encoding="utf-8")


def dependency_graph(features: str) -> dict[str, set[str]]:
    """The dependencies of each crate, as `name@version`. The programs' own crate comes first."""
    tree = cargo("tree", "--package=fleet-deploy", "--edges=normal", "--prefix=depth", f"--features={features}")
    graph: dict[str, set[str]] = {}
    path: list[str] = []
    for depth, name, version in re.findall(r"^(\d+)(\S+) v(\S+)", tree, re.MULTILINE):
        path[int(depth) :] = [f"{name}@{version}"]
        graph.setdefault(path[-1], set())
        if len(path) > 1:
            graph[path[-2]].add(path[-1])
    return graph


def checksums() -> dict[str, str]:
    """The SHA-256 of each crate from a registry."""
    lock = (ROOT / "Cargo.lock").read_text(encoding="utf-8")
    entries = re.findall(r'name = "(.+)"\nversion = "(.+)"\nsource = .+\nchecksum = "(.+)"', lock)
    return {f"{name}@{version}": checksum for name, version, checksum in entries}


def component(crate: str, package: Json, checksum: str) -> Json:
    """A crate in CycloneDX."""
    # Our crates are in no registry, where zenoh-link-tls of the same version is Zenoh's own.
    kind = "cargo" if package["source"] else "generic/fleet-core"
    return {
        "type": "library",
        "bom-ref": crate,
        "name": package["name"],
        "version": package["version"],
        "purl": f"pkg:{kind}/{quote(crate, safe='@')}",
        "licenses": [{"expression": re.sub(r" */ *", " OR ", package["license"])}] if package["license"] else [],
        "hashes": [{"alg": "SHA-256", "content": checksum}] if checksum else [],
    }


def bill(graph: dict[str, set[str]], packages: dict[str, Json]) -> Json:
    """The SBOM. It has no date, so the same sources give the same file."""
    sums = checksums()
    programs, *crates = (component(crate, packages[crate], sums.get(crate, "")) for crate in graph)
    return {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": programs | {"type": "application"}},
        "components": crates,
        "dependencies": [{"ref": crate, "dependsOn": sorted(needs)} for crate, needs in graph.items()],
    }


def licence_texts(folder: Path, pattern: str) -> list[str]:
    """The licences and notices among the files that match a pattern."""
    files = sorted(file for file in folder.glob(pattern) if file.is_file() and file.suffix != ".rs")
    return [file.read_text("utf-8", "replace") for file in files if re.match("(?i)licen[cs]e|copy|notice", file.name)]


def licences(packages: list[Json]) -> str:
    """Each licence text once, below the crates that ship it."""
    users: dict[str, list[str]] = {}
    for package in packages:
        folder = Path(package["manifest_path"]).parent
        # A crate that wraps a C library may have only the licence in that library's folder.
        texts = licence_texts(folder, "*") or licence_texts(folder, "*/*")
        for text in texts or [f"{package['license']}: see {package['repository'] or 'fleet-core'}"]:
            users.setdefault(text.strip(), []).append(f"{package['name']} {package['version']}")
    return "".join(f"==== {', '.join(crates)}\n\n{text}\n\n" for text, crates in users.items())


def main() -> None:
    """Writes both files."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="where the files go")
    parser.add_argument("--features", default="", help="the features that the programs were built with")
    given = parser.parse_args()
    graph = dependency_graph(given.features)
    metadata = json.loads(cargo("metadata", "--format-version=1", "--all-features"))
    packages = {f"{package['name']}@{package['version']}": package for package in metadata["packages"]}
    given.folder.mkdir(parents=True, exist_ok=True)
    (given.folder / "fleet-deploy.cdx.json").write_text(json.dumps(bill(graph, packages), indent=2) + "\n", "utf-8")
    (given.folder / "licenses.txt").write_text(licences([packages[crate] for crate in sorted(graph)]), "utf-8")


if __name__ == "__main__":
    main()

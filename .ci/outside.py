#!/usr/bin/env python3
"""Builds the examples without a server in projects of their own, from the last commit of this repository.

The argument is an empty folder for the projects. The example with addresses runs as five copies, with and without
the patches of Zenoh, which only `tcp/` beyond loopback needs. The async example is built from git,
and from the packed crates in a local registry. The last build has no patches, and leaves its `join_site` for printed_sites.py.
"""

import os
import re
import shutil
import subprocess
import sys
import tarfile
import time
from contextlib import ExitStack
from pathlib import Path

from ports import free_port

ROOT = Path(__file__).resolve().parent.parent
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")) / "outside"
PROFILE = "[profile.dev]\ndebug = false\n"
# The build from the packed crates runs as twenty copies on two cores. Optimising the other builds would only cost time.
OPTIMISED = '[profile.dev.package."*"]\nopt-level = 1\n'
EXAMPLES = ROOT / "fleet-zenoh/examples"
LIBRARIES = ["fleet-core", "fleet-files", "fleet-encryption", "fleet-maps", "fleet-site", "fleet-zenoh"]
ROBOTS = 5
PATIENCE = 120  # seconds
REFUSAL = "needs a fix of Zenoh that this build lacks"


def table(page: str, name: str) -> str:
    """The first block of a page of the manual that begins with this table of `Cargo.toml`."""
    text = (ROOT / "docs/src" / page).read_text(encoding="utf-8")
    return str(re.findall(rf"^```toml\n(\[{re.escape(name)}\]\n.*?)^```", text, re.MULTILINE | re.DOTALL)[0])


def create(project: Path, name: str, dependencies: str) -> None:
    """Writes a project with the versions that this repository has locked. The program `cart` is the example with addresses."""
    if name == "cart":
        (project / "src/bin").mkdir(parents=True)
        shutil.copy(EXAMPLES / "alone.rs", project / "src/main.rs")
        # This robot begins at a place that is on the tutorial's map, and has the one dependency of the other examples.
        joiner = (EXAMPLES / "join_site.rs").read_text(encoding="utf-8").replace("at(-3.0, -2.0)", "at(1.5, 3.0)")
        joiner = joiner.replace("use fleet_core::", "use fleet_zenoh::fleet_core::")
        (project / "src/bin/join_site.rs").write_text(joiner, encoding="utf-8")
    else:
        shutil.copytree(EXAMPLES / name, project / "src")
    head = f'[workspace]\n[package]\nname = "{name}"\nedition = "2024"\n'
    (project / "Cargo.toml").write_text(head + PROFILE + dependencies, encoding="utf-8")
    shutil.copy(ROOT / "Cargo.lock", project)


def cargo(project: Path, *words: str) -> None:
    """Runs Cargo in the one folder that all of these projects build in."""
    subprocess.run(["cargo", *words], cwd=project, check=True, env=os.environ | {"CARGO_TARGET_DIR": str(TARGET)})


def fill_registry(registry: Path, from_git: Path) -> None:
    """Makes a folder that stands in for crates.io: what the project `from_git` needs of that, and our packed crates."""
    cargo(from_git, "vendor", "--quiet", str(registry))
    cargo(ROOT, "package", "--no-verify", *(f"--package={name}" for name in LIBRARIES))
    for name in LIBRARIES:
        shutil.rmtree(registry / name)
        crate = max((TARGET / "package").glob(f"{name}-[0-9]*.crate"))
        with tarfile.open(crate) as packed:
            packed.extractall(registry, filter="data")
        folder = registry / crate.stem
        (folder / ".cargo-checksum.json").write_text('{"files": {}}', encoding="utf-8")
        first_line = (folder / "README.md").read_text(encoding="utf-8").partition("\n")[0]
        if first_line != f"# {name}" or len(list(folder.glob("LICENSE-*"))) != 2:
            sys.exit(f"{name} lacks its own README, or a licence")


def build_inspector(folder: Path, dependencies: str) -> None:
    """Builds the async example from git, and then from the packed crates, with their API documentation."""
    from_git, packed = folder / "from-git", folder / "packed"
    create(from_git, "inspector", dependencies)
    cargo(from_git, "build")
    fill_registry(folder / "registry", from_git)
    create(packed, "inspector", OPTIMISED + re.sub(r"\{ git = [^}]*\}", '"0.2"', dependencies))
    (packed / ".cargo").mkdir()
    source = '[source.crates-io]\nreplace-with = "local"\n[source.local]\ndirectory = "../registry"\n'
    (packed / ".cargo/config.toml").write_text(source, encoding="utf-8")
    cargo(packed, "build")
    cargo(packed, "doc", "--no-deps", *(f"--package={name}" for name in LIBRARIES))


def run(project: Path, protocol: str) -> list[str]:
    """Runs the copies until each has its result, and returns what they have said."""
    addresses = [f"{protocol}/127.0.0.1:{free_port()}" for _ in range(ROBOTS)]
    folder = project / protocol
    folder.mkdir()
    logs = [folder / f"r{k}.log" for k in range(1, ROBOTS + 1)]
    with ExitStack() as stack:
        for k, log in enumerate(logs, 1):
            file = stack.enter_context(log.open("w", encoding="utf-8"))
            command = [str(TARGET / "debug/cart"), str(k), *addresses, *(["--found"] if k == 1 else [])]
            copy = stack.enter_context(subprocess.Popen(command, cwd=folder, stdout=file, stderr=file))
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
    of_inspector = table("tutorial-rust.md", "dependencies").replace("URL", ROOT.as_uri())
    build_inspector(Path(sys.argv[1]), of_inspector)
    without_tokio = re.sub(r"^tokio = .*\n", "", of_inspector, flags=re.MULTILINE)
    # The page shows the patches with paths, and says to replace those if the dependency comes from git.
    patches = re.sub(r'path = "[^"]*"', f'git = "{ROOT.as_uri()}"', table("embedding.md", "patch.crates-io"))
    for name, dependencies in [("patched", without_tokio + patches), ("unpatched", without_tokio)]:
        project = Path(sys.argv[1], name)
        create(project, "cart", dependencies)
        cargo(project, "build")
        for protocol in ("quic", "tcp"):
            for said in run(project, protocol):
                if "this build lacks" in said:
                    sys.exit(f"{name}: expected no warning over {protocol}:\n{said}")
        print(f"{name}: {ROBOTS} copies have their results, with no warning")
    # The last build has no patches, and ends before it connects.
    command = [str(TARGET / "debug/cart"), "2", "tcp/192.0.2.1:7447", "tcp/127.0.0.1:0"]
    said = subprocess.run(command, cwd=project, capture_output=True, text=True, timeout=PATIENCE, check=False).stderr
    if REFUSAL not in said:
        sys.exit(f"unpatched: expected a refusal of tcp/ beyond loopback:\n{said}")


if __name__ == "__main__":
    main()

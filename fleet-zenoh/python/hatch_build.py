"""Puts programs that are built already into the wheel: FLEET_PROGRAMS=/path/to/target/release pip wheel ."""

from __future__ import annotations

import os
import struct
import sysconfig
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

PROGRAMS = ("robot", "orchestrator", "fleetctl")
MACHINES = {62: "linux_x86_64", 183: "linux_aarch64"}  # by the number in an ELF header


def platform(program: Path) -> str:
    """The wheel's tag for a program, which may have been built for another machine."""
    with program.open("rb") as file:
        header = file.read(20)
    machine = struct.unpack("<H", header[18:])[0] if len(header) == 20 and header.startswith(b"\x7fELF\x02\x01") else 0
    return MACHINES.get(machine, sysconfig.get_platform().replace("-", "_").replace(".", "_"))


class Programs(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        folder = os.environ.get("FLEET_PROGRAMS")
        if not folder:
            return
        if not os.path.isabs(folder):
            raise ValueError(f"FLEET_PROGRAMS: pip builds in another folder, so give the whole path of {folder}")
        programs = [Path(folder, name) for name in PROGRAMS]
        for program in programs:
            if not program.is_file():
                raise ValueError(f"FLEET_PROGRAMS: {program} is missing: cargo build --release -p fleet-deploy")
        build_data["shared_scripts"].update({str(program): program.name for program in programs})
        build_data["pure_python"] = False
        build_data["tag"] = f"py3-none-{platform(programs[0])}"

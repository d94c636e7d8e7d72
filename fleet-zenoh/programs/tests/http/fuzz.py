"""Lets schemathesis try a fleet against the OpenAPI file. Arguments go to `schemathesis run`."""

import subprocess
import sys
import tempfile
from pathlib import Path

from processes import DESCRIPTION, ROOT, Fleet

SETTINGS = f"""map = "{ROOT}/fleet-core/maps/tests/data/hall.yaml"
robot.at = [-3.0, -2.0]
chargers = [[3.0, -2.0]]
"""

if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder, Fleet(Path(folder), 1, 2, SETTINGS) as fleet:
        command = [Path(sys.executable).with_name("schemathesis"), "run", DESCRIPTION, "--url", fleet.urls["o1"]]
        sys.exit(subprocess.run([*command, "--checks", "all", *sys.argv[1:]], cwd=folder, check=False).returncode)

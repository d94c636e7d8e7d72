"""The examples of the manual's page, as they are written there."""

import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from support import HERE

PAGE = HERE.parents[2] / "docs/src/allocation.md"


class Manual(unittest.TestCase):
    def test_each_example_runs_by_itself_and_prints_what_the_page_shows(self) -> None:
        examples = re.findall(r"^```python\n(.*?)^```\n(?:\n```text\n(.*?)^```)?", PAGE.read_text(), re.MULTILINE | re.DOTALL)
        self.assertGreater(len(examples), 4)
        for code, shown in examples:
            with self.subTest(code), tempfile.TemporaryDirectory() as folder:
                Path(folder, "yard.txt").write_bytes((HERE / "yard.txt").read_bytes())
                run = subprocess.run([sys.executable, "-c", code], cwd=folder, capture_output=True, text=True, check=False)
                self.assertEqual((run.returncode, run.stderr, run.stdout), (0, "", shown))

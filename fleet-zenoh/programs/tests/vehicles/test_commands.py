"""What people see of a vehicle of vda5050-sdk through the programs."""

import fcntl
import json
import signal
import tempfile
import unittest
from pathlib import Path
from urllib.request import Request, urlopen

from site_of_vehicles import until
from yard import Yard

TASK = json.dumps({"id": "p", "stops": [{"site": "n2-0", "load": [1]}, {"site": "n3-0", "load": [-1]}]})


class Commands(unittest.TestCase):
    """Each test has a site of its own."""

    def yard(self, *names: str) -> Yard:
        """A site that ends with the test."""
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        return self.enterContext(Yard(folder, {name: ("sdk", f"n{2 + k}-2") for k, name in enumerate(names)}))

    def submit(self, yard: Yard) -> None:
        """Starts the fleet, and gives it the task."""
        tables = [yard.table(name) + 'dialect.version = "2.1"\n' for name in yard.vehicles]
        yard.write_settings(tables)
        yard.start_fleet()
        until("the task is accepted", lambda: yard.ctl("submit", given=TASK).returncode == 0)

    def test_the_check_finds_an_unusual_prefix(self) -> None:
        """Only a state shows the prefix, and one comes each 5 s."""
        yard = self.yard("v")
        yard.start_vehicle("v", "--first-version")
        self.assertIn('dialect.prefix = "uagv/v1"', yard.must("vda", "check", "sdk/v"))

    def test_the_check_fails_where_the_fleet_would_send_other_orders(self) -> None:
        """Traffic control that cuts edges sends nodes that the check has not tried."""
        yard = self.yard("v")
        yard.start_vehicle("v")
        file = yard.folder / "site.toml"
        file.write_text(file.read_text().replace("traffic = { ", "traffic = { whole_edges = false, "))
        answer = yard.ctl("vda", "check", "sdk/v", "--move", "n2-0")
        self.assertEqual(answer.returncode, 1)
        self.assertIn("traffic.whole_edges is false", answer.stdout)

    def test_a_position_elsewhere_needs_force(self) -> None:
        """A vehicle that knows its position must not be given a wrong one by a slip."""
        yard = self.yard("v")
        yard.start_vehicle("v")
        locate = ["vda", "locate", "sdk/v", "n3-2", "--heading"]
        self.assertEqual(yard.ctl(*locate, "90").returncode, 2)
        self.assertIn("reports that it is at (7.0, 4.0)", yard.ctl(*locate, "1.57").stderr)
        self.assertIn("is at (27, 4)", yard.must(*locate, "1.57", "--force"))

    def test_a_load_from_the_start_gets_no_pick(self) -> None:
        """The commands say why."""
        yard = self.yard("v")
        yard.start_vehicle("v", "--loaded")
        self.submit(yard)
        for command in ("status", "health"):
            until(f"{command} names the load", lambda command=command: "no task explains" in yard.ctl(command).stdout, 40)
        self.assertNotIn("pick", json.dumps(yard.passed("order")))

    def test_the_words_of_a_vehicle_reach_people(self) -> None:
        """It stands before a box on its way to the drop, and goes on when that is gone."""
        yard, words = self.yard("v"), "noRouteError: a <box> is in the way"
        yard.start_vehicle("v")
        self.submit(yard)
        until("the vehicle is on the long edge", lambda: yard.lines("v.log")[-1].get("x", 0) > 8)
        yard.processes["v"].send_signal(signal.SIGUSR1)
        until("the vehicle is blocked", lambda: "blocked" in yard.ctl("status").stdout)
        for command in (["status"], ["explain", "p"], ["health"]):
            self.assertIn(words, yard.ctl(*command).stdout)
            self.assertNotIn("its way is free", yard.ctl(*command).stdout)
        view = Request(f"http://127.0.0.1:{yard.page}/api/view", b'"fleet"', {"Content-Type": "application/json"})
        with urlopen(view, timeout=10) as page:
            self.assertIn(words, json.dumps(json.load(page)))
        self.assertIn(words, (yard.folder / "gateway.log").read_text())
        yard.processes["v"].send_signal(signal.SIGUSR1)
        until("the task is done", lambda: " p " in yard.ctl("list", "--phase", "done").stdout)

    def test_a_robot_starts_again_after_an_error(self) -> None:
        """Another program has the journal of one vehicle for a while."""
        yard = self.yard("v", "w")
        for name in yard.vehicles:
            yard.start_vehicle(name)
        (yard.folder / "gateway").mkdir()
        with (yard.folder / "gateway/w.journal.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.submit(yard)
            until("the robot has failed", lambda: "starts again in" in (yard.folder / "gateway.log").read_text())
        until("the task is done", lambda: " p " in yard.ctl("list", "--phase", "done").stdout)

"""The module `fleet` by itself, and the client against the real programs in the folder FLEET_PROGRAMS."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from unittest import mock, skipIf, skipUnless

import fleet
from mock_robot import HERE, WITHIN, Case, environment, until

sys.path.append(str(Path(__file__).resolve().parents[3] / ".ci"))
from ports import free_port

PROGRAMS = os.environ.get("FLEET_PROGRAMS")
TASK, ROBOT = "WMS-2026-12-26-000417", "humanoid-line-a-07"


class Module(Case):
    def test_a_robot_needs_no_zenoh(self):
        code = "import sys; sys.modules['zenoh'] = None; import fleet; print(fleet.Robot.__name__); fleet.run()"
        self.assertEqual(self.spawn("-c", code, "--help").wait(WITHIN), 4)
        self.assertEqual(self.printed(), ["Robot"])
        self.assertIn("pip install eclipse-zenoh", self.said())

    def test_it_has_all_names_of_the_robot(self):
        package = __import__("fleet_robot")
        self.assertTrue(all(getattr(fleet, name) is getattr(package, name) for name in package.__all__))

    def test_the_file_works_alone(self):
        shutil.copy(HERE.parent / "fleet.py", self.folder)
        code = "from fleet import *; print(id_of('a'), Client.__name__)"
        self.assertEqual(self.spawn("-c", code, PYTHONPATH="").wait(WITHIN), 0, self.said())
        self.assertEqual(self.printed(), ["a Client"])


@skipIf(fleet.MISSING, fleet.MISSING)
class WithFile(Case):
    def setUp(self):
        super().setUp()
        self.config = self.folder / "fleet.toml"
        variables = mock.patch.dict(os.environ, environment(), clear=True)
        variables.start()
        self.addCleanup(variables.stop)


class Settings(WithFile):
    def site(self, text, **given):
        self.config.write_text(text, encoding=given.pop("encoding", "utf-8"))
        return fleet.site(**{"config": self.config, "fleet": None, "connect": None, "certs": None, "caller": None, **given})

    def test_an_argument_overrides_the_environment_which_overrides_the_file(self):
        text = "fleet = 'a'\n[link]\nconnect = ['tcp/a:1']\nlisten = ['tcp/0.0.0.0:2']\nlease = 3"
        expected = {"name": "a", "connect": ["tcp/a:1"], "caller": "python", "certs": None, "lease": 3}
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            self.assertEqual(self.site(text, encoding=encoding), expected)
        os.environ.update(FLEET_CONFIG=str(self.config), FLEET_ID="b", FLEET_CONNECT="tcp/b:1,tcp/b:2", FLEET_CALLER="bob")
        self.assertEqual(
            self.site(text, config=None), {**expected, "name": "b", "connect": ["tcp/b:1", "tcp/b:2"], "caller": "bob"}
        )
        found = self.site(text, fleet="c", connect="tcp/c:1", caller="cleo")
        self.assertEqual(found, {**expected, "name": "c", "connect": ["tcp/c:1"], "caller": "cleo"})

    def test_mistakes_are_named(self):
        for text, message in [
            ("fleet = ", "fleet.toml: "),
            ("fleet = 'a'", "name an orchestrator"),
            ("link.connect = 'tcp/a:1'", "link.connect: must be of the type list"),
        ]:
            with self.assertRaisesRegex(ValueError, message):
                self.site(text)


@skipUnless(PROGRAMS, "FLEET_PROGRAMS names no folder with the programs")
class Real(WithFile):
    def write(self, protocol, more=""):
        self.endpoint = f"{protocol}/127.0.0.1:{free_port()}"
        self.config.write_text(f"link.listen = ['{self.endpoint}']\n{more}")

    def program(self, name, *arguments):
        command = [Path(PROGRAMS).resolve() / name, *arguments]
        process = subprocess.Popen(command, cwd=self.folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def test_the_client_speaks_in_names(self):
        self.write("tcp", "fleet = 'names'")
        self.program("orchestrator", "--config", self.config, "--id", "orchestrator-1")
        self.program("robot", "--fleet", "names", "--connect", self.endpoint, "--id", ROBOT)
        with fleet.Client(self.config, within=WITHIN) as client:
            self.assertEqual(until(lambda: client.status()["robots"])[0]["robot"], ROBOT)
            news = client.news(quiet=0.05)
            next(news)
            task = {"id": TASK, "robot": ROBOT, "stops": [{"x": 0, "y": 0}], "note": fleet.id_of(TASK)}
            self.assertEqual(until(lambda: client.estimate({"stops": task["stops"]})["robot"]), ROBOT)
            self.assertEqual(client.submit([task])["accepted"], [TASK])
            done = until(lambda: (item := next(news)) and "done" in item.values() and item)
            self.assertEqual((done["task"], done["robot"]), (TASK, ROBOT))
            (listed,) = client.tasks()
            self.assertEqual([listed[key] for key in ("id", "only_for", "note")], [TASK, ROBOT, task["note"]])
            self.assertEqual(client.submit([listed])["refused"], [])
            self.assertEqual(client.explain(TASK)["award"]["robot"], ROBOT)
            halted = client.halt(robots=[ROBOT])
            self.assertEqual((halted["robots"], halted["unconfirmed"]), ([ROBOT], []))
            lock = client.halt(robots=[ROBOT], why="wheel", locked=True)["halt"]
            self.assertEqual((lock["robots"], lock["why"], lock["locked"]), ([ROBOT], "wheel", True))
            self.assertEqual(client.status()["halts"], [halted["halt"], lock])
            with mock.patch.object(client, "replies", wraps=client.replies) as replies:
                resumed = client.resume(all=True)
            sent = replies.call_args_list[0].kwargs["parameters"]
            self.assertEqual((set(sent["seen"].split("|")), sent["fresh"]), ({halted["halt"]["name"], lock["name"]}, "true"))
            self.assertEqual((resumed["remaining"], resumed["unconfirmed"]), ([lock], []))
            self.assertNotIn("remaining", client.resume(halts=[lock["name"]]))
            self.assertNotIn("halts", client.status())
            self.assertEqual(client.drain([ROBOT])["robots"], [ROBOT])
            answer = client.cancel([TASK, TASK + "-b"])
            self.assertEqual((answer["done"], answer["refused"][0]["id"]), ([TASK], TASK + "-b"))
            news.close()
        self.assertEqual(self.spawn(HERE.parent / "fleet.py", "--config", self.config, "list").wait(WITHIN), 0, self.said())
        self.assertEqual(json.loads("".join(self.printed()))[0]["id"], fleet.id_of(TASK))

    def test_the_certificate_names_fleet_and_caller(self):
        self.write("tls", "tls.folder = 'anna'")
        for arguments in (
            "init",
            "issue orchestrator orchestrator-1 --host 127.0.0.1 --into first",
            "issue operator anna --into anna",
        ):
            self.assertEqual(self.program("fleetctl", "certs", "--fleet", "f7", "--authority", "a", *arguments.split()).wait(), 0)
        shutil.copy(self.folder / "anna/access.json", self.folder / "first")
        self.program("orchestrator", "--config", self.config, "--id", "orchestrator-1", "--certs", "first")
        client = (HERE.parent / "fleet.py", "--config", self.config, "--timeout", WITHIN)
        self.assertEqual(self.spawn(*client, "status").wait(2 * WITHIN), 0, self.said())
        self.assertEqual(json.loads("".join(self.printed()))["fleet"], "f7")
        self.assertEqual(self.spawn(*client, "--name", "bob", "status").wait(WITHIN), 2)
        self.assertIn("the certificate is of 'anna'", self.said())
        self.assertEqual(self.spawn(*client, "status", FLEET_CERTS="first").wait(WITHIN), 2)
        self.assertIn("no certificate of an operator", self.said())

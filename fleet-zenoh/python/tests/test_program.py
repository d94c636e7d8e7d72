"""How `run` starts, keeps and ends the program `robot`."""

import contextlib
import json
import os
import signal
import sys
from unittest import mock

import fleet
from fleet_robot import program
from mock_robot import WELCOME, WITHIN, Case, until

# After the first SIGTERM it has one more piece of work done, as a robot that drains.
ROBOT = f"""#!{sys.executable}
import json, os, signal, socket, sys, threading

def note(*words):
    with open("notes", "a") as notes:
        print(json.dumps([os.getpid(), *words]), file=notes)

def serve():
    global stream
    while True:
        stream = listener.accept()[0]
        try:
            for line in map(json.loads, stream.makefile()):
                if "hello" in line:
                    stream.sendall(b'{json.dumps(WELCOME)}\\n')
                elif line.get("seq") == 1:
                    note("connected")
                elif "is" in line:
                    note(line["is"])
                    if line["is"] == "done":
                        os._exit(0)
        except OSError:
            pass

if "--wrong" in sys.argv:
    sys.exit("error: robot.speed: must be above 0")
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
path = sys.argv[sys.argv.index("--body") + 1].partition(":")[2]
if os.path.exists(path):
    os.unlink(path)
listener = socket.socket(socket.AF_UNIX)
listener.bind(path)
listener.listen()
note("started", sys.argv[1:], os.getsid(0))
print("a line of the log", file=sys.stderr, flush=True)
threading.Thread(target=serve, daemon=True).start()
if signal.sigtimedwait([signal.SIGTERM], 60):
    stream.sendall(b'{{"do":"work","id":1,"seq":1,"for":100,"name":"a","stop":0,"epoch":1,"action":"pick"}}\\n')
    signal.sigtimedwait([signal.SIGTERM], 60)
os._exit(130)
"""

BODY = """
import asyncio, os, sys, fleet
robot = fleet.Robot("g1-7", "robot.toml", stops_itself=True, program="./robot", socket="body.sock", arguments=sys.argv[1:])
robot.drive(print)
robot.work("drop")(print)

@robot.work("pick")
async def pick(job):
    print("works", flush=True)
    while not os.path.exists("finish"):
        await asyncio.sleep(0.01)

robot.run(pose=lambda: (0, 0, 0))
"""


class Program(Case):
    def setUp(self):
        super().setUp()
        (self.folder / "robot").write_text(ROBOT)
        (self.folder / "robot").chmod(0o700)
        (self.folder / "notes").touch()
        self.births = {}
        self.addCleanup(self.end_robots)

    def end_robots(self):
        self.notes("started")
        for pid, birth in self.births.items():
            if birth and program.birth(pid) == birth:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)

    def notes(self, word):
        notes = [json.loads(line) for line in (self.folder / "notes").read_text().splitlines()]
        for pid, *_ in notes:
            self.births.setdefault(pid, program.birth(pid))
        return [note for note in notes if note[1] == word]

    def connected(self, count):
        """The id of the process that was the last of so many to be connected."""
        until(lambda: len(self.notes("connected")) == count)
        return self.notes("connected")[-1][0]

    def drains(self, body, number):
        body.send_signal(number)
        until(self.printed)
        self.assertIsNone(body.poll())
        (self.folder / "finish").touch()
        self.assertEqual(body.wait(WITHIN), 0, self.said())
        self.assertIsNone(program.birth(self.notes("done")[0][0]))

    def test_it_starts_robot_and_lets_it_drain(self):
        body = self.spawn("-c", BODY, "--speed", "2")
        self.connected(1)
        ((pid, _, arguments, session),) = self.notes("started")
        expected = f"--config {self.folder}/robot.toml --id g1-7 --body socket:{self.path} --actions drop,pick --speed 2"
        self.assertEqual((arguments, session), (expected.split(), pid))
        self.drains(body, signal.SIGINT)
        self.assertIn("a line of the log", self.said())

    def test_a_second_signal_halts_at_once(self):
        body = self.spawn("-c", BODY)
        pid = self.connected(1)
        body.send_signal(signal.SIGINT)
        until(self.printed)
        body.send_signal(signal.SIGINT)
        self.assertEqual(body.wait(WITHIN), 0, self.said())
        self.assertIsNone(program.birth(pid))
        self.assertEqual(self.notes("done"), [])

    def test_a_robot_that_is_killed_starts_again(self):
        self.spawn("-c", BODY)
        first = self.connected(1)
        os.kill(first, signal.SIGKILL)
        self.assertNotEqual(self.connected(2), first)

    def test_the_robot_of_a_killed_interpreter_is_used_and_ended(self):
        body = self.spawn("-c", BODY)
        first = self.connected(1)
        body.kill()
        body.wait()
        body = self.spawn("-c", BODY)
        self.assertEqual(self.connected(2), first)
        self.drains(body, signal.SIGTERM)
        self.assertEqual(len(self.notes("started")), 1)

    def test_a_second_interpreter_leaves_the_robot_of_the_first_alone(self):
        self.spawn("-c", BODY)
        pid = self.connected(1)
        self.assertEqual(self.spawn("-c", BODY).wait(WITHIN), 1)
        self.assertIn("another interpreter runs this robot", self.said())
        self.assertIsNotNone(program.birth(pid))

    def test_refused_settings_are_raised(self):
        self.assertEqual(self.spawn("-c", BODY, "--wrong").wait(WITHIN), 1)
        self.assertIn("ProgramError: `robot` does not start: error: robot.speed: must be above 0", self.said())

    def test_the_program_beside_the_interpreter_comes_first(self):
        other = self.folder / "bin"
        other.mkdir()
        beside = mock.patch.object(sys, "executable", str(other / "python"))
        with beside, mock.patch("sysconfig.get_path", return_value=str(other)):
            with mock.patch.dict(os.environ, PATH=str(other)), self.assertRaisesRegex(fleet.ProgramError, "install the wheel"):
                program.find(None)
            with mock.patch.dict(os.environ, PATH=str(self.folder)):
                self.assertEqual(program.find(None), str(self.folder / "robot"))
                (other / "robot").symlink_to(self.folder / "robot")
                self.assertEqual(program.find(None), str(other / "robot"))

    def test_the_socket_is_stable_short_and_private(self):
        path = program.socket_for("r" * 64, "a" * 200, [])
        self.assertEqual(path, program.socket_for("r" * 64, "./" + "a" * 200, ["--speed", "2"]))
        self.assertLess(len(path), 108)
        others = [("a", "a", []), ("b", "a", []), ("a", "b", []), ("a", "a", ["--fleet=b"])]
        self.assertEqual(len({program.socket_for(*other) for other in others}), 4)
        program.prepare(str(self.folder / "new/s"))
        self.assertEqual((self.folder / "new").stat().st_mode & 0o777, 0o700)
        (self.folder / "link").symlink_to("new")
        (self.folder / "open").mkdir()
        (self.folder / "open").chmod(0o777)
        for name, why in (("link/s", "is a link"), ("open/s", "others can write"), ("s" * 108, "shorter")):
            with self.assertRaisesRegex(fleet.ProgramError, why):
                program.prepare(str(self.folder / name))

"""How handlers are stopped, and what the answer then is."""

import asyncio
import inspect
import signal
import time
from unittest import mock

import fleet
from fleet_robot.cleanup import last_finally
from mock_robot import BRIEF, HERE, Case, until


class Async(Case):
    def test_a_halt_cancels_once_and_the_answer_waits_for_the_end(self):
        @self.robot.drive
        async def drive(to):
            try:
                self.events.append("moves")
                await asyncio.sleep(100)
            finally:
                await asyncio.sleep(BRIEF + 0.1)  # past the expiry
                self.events.append("stands")

        self.start()
        self.command("drive", BRIEF)
        self.happens("moves")
        self.halt()
        self.halt()
        self.assertEqual(self.answer(), {"is": "stopped"})
        self.assertEqual(self.events, ["moves", "stands"])

    def test_neither_a_halt_nor_the_expiry_breaks_off_the_last_finally(self):
        @self.robot.drive
        async def drive(to):
            try:
                await asyncio.sleep(0)
            finally:
                self.events.append("brakes")
                await asyncio.sleep(BRIEF + 0.1)
                self.events.append("stands")

        self.start()
        self.command("drive", BRIEF)
        self.happens("brakes")
        self.halt()
        self.assertEqual(self.answer(), {"is": "stopped"})
        self.assertEqual(self.events, ["brakes", "stands"])

    def test_the_source_of_a_handler_is_read_before_it_moves_so_that_no_halt_waits_for_the_disk(self):
        @self.robot.drive
        async def drive(to):
            self.events.append("moves")
            await asyncio.sleep(100)

        def read(code, read=inspect.getsourcelines):
            self.events.append("reads")
            return read(code)

        last_finally.cache_clear()
        with mock.patch("inspect.getsourcelines", read):
            self.start()
            self.assertEqual(self.events, ["reads"], "the first read is the slow one")
            self.command("drive")
            self.happens("moves")
            self.halt()
            self.assertEqual(self.answer(), {"is": "stopped"})
        self.assertEqual(self.events, ["reads", "reads", "moves"])

    def test_a_finally_with_more_work_after_it_is_cancelled(self):
        @self.robot.work
        async def work(job):
            try:
                self.events.append("reaches")
            finally:
                await asyncio.sleep(BRIEF)
            self.events.append("grips")

        self.start()
        self.command("work")
        self.happens("reaches")
        self.halt()
        self.assertEqual(self.answer(), {"is": "stopped"})
        self.assertEqual(self.events, ["reaches"])

    def test_the_cleanup_after_a_refused_permit_is_not_cancelled(self):
        @self.robot.work
        async def work(job):
            try:
                await job.permit()
                self.events.append("reaches")
                until(lambda: job.stopped)
                await job.permit()
                self.events.append("grips")
            except Exception:
                self.events.append("caught")
            finally:
                await asyncio.sleep(0.05)
                self.events.append("stands")

        self.start()
        self.command("work")
        self.happens("reaches")
        self.halt()
        self.assertEqual(self.answer(), {"is": "stopped"})
        self.assertEqual(self.events, ["reaches", "stands"])

    def test_a_handler_that_blocks_the_loop_is_halted_all_the_same(self):
        gate = self.gate()
        self.robot.halt(lambda: self.events.append("halt"))

        @self.robot.drive
        async def drive(to):
            gate.wait()
            await asyncio.sleep(0)
            self.events.append("goes on")

        self.start()
        self.command("drive", BRIEF)
        until(lambda: self.events == ["halt", "halt"])
        self.no_answer()
        gate.set()
        self.assertEqual(self.answer(), {"is": "expired"})
        self.assertNotIn("goes on", self.events)

    def test_a_handler_that_swallows_the_cancellation_is_reported_and_never_done(self):
        gate = self.gate()

        @self.robot.drive
        async def drive(to):
            self.events.append("moves")
            while not gate.is_set():
                try:
                    await asyncio.sleep(0.01)
                except asyncio.CancelledError:
                    continue

        self.start()
        self.accept(stopping=0.05)
        self.command("drive")
        self.happens("moves")
        self.halt()
        self.assertIn("told to stop", self.state_with(lambda state: "unavailable" in state)["unavailable"])
        gate.set()
        self.assertEqual(self.answer(), {"is": "stopped"})
        self.assertNotIn("unavailable", self.state)

    def test_halted_work_winds_down_and_leaves_its_time_limit_to_robot(self):
        gate = self.gate()

        @self.robot.work
        async def work(job):
            try:
                self.events.append("reaches")
                await asyncio.sleep(100)
            finally:
                while not gate.is_set():
                    await asyncio.sleep(0.01)

        self.start()
        self.accept(stopping=0.05)
        self.command("work")
        self.happens("reaches")
        self.no_answer()
        self.assertNotIn("winding_down", self.state)
        self.halt()
        self.state_with(lambda state: state.get("winding_down"))
        self.no_answer(5)
        self.assertEqual((self.state.get("unavailable"), self.logged()), (None, ""))
        gate.set()
        self.assertEqual(self.answer(), {"is": "stopped"})
        self.no_answer()
        self.assertNotIn("winding_down", self.state)

    def test_a_timeout_within_a_handler_is_no_halt(self):
        @self.robot.drive
        async def drive(to):
            with self.assertRaises(asyncio.TimeoutError):
                await asyncio.wait_for(asyncio.sleep(100), 0.01)

        self.start()
        self.assertEqual(self.ask("drive"), {"is": "done"})

    def test_finish_keeps_the_work_done(self):
        @self.robot.work
        async def work(job):
            job.finish("gripped")
            self.events.append("goes back")
            await asyncio.sleep(100)

        self.start()
        self.command("work")
        self.happens("goes back")
        self.halt()
        self.assertEqual(self.answer(), {"is": "done", "result": "gripped"})

    def test_exceptions_fail_the_command_and_are_logged(self):
        def plain(job):
            raise errors[job.stop]

        async def other(job):
            plain(job)

        errors = [OSError("the arm is stuck"), SystemExit(3), asyncio.CancelledError()]
        self.robot.work("plain")(plain)
        self.robot.work("other")(other)
        self.robot.halt(lambda: self.events.append("halt"))
        self.start()
        for action in ("plain", "other"):
            for stop, why in enumerate(["OSError: the arm is stuck", "SystemExit: 3", "CancelledError"]):
                self.events.clear()
                self.records.clear()
                self.assertEqual(self.ask("work", action=action, stop=stop), {"is": "failed", "why": why})
                self.assertEqual(self.events, ["halt"])
                self.assertIn("raise errors[job.stop]", self.logged())


class Plain(Case):
    def halted(self, do, handler, **readings):
        """The answer, if `handler` runs when the halt has arrived."""

        def wait(command):
            self.events.append("begun")
            until(lambda: "mark" in self.logged())
            return handler(command)

        getattr(self.robot, do)(wait)
        self.start(**readings)
        self.command(do)
        self.happens("begun")
        self.halt()
        self.send({"error": "mark"})
        return self.answer()

    def with_halt(self):
        """Gives the robot a `halt`, and returns a handler that blocks until it is called."""
        self.robot.halt(lambda: self.events.append("halt"))
        return lambda _: until(lambda: self.events.count("halt") > 1)

    def test_work_that_ends_by_itself_as_the_halt_comes_is_done(self):
        self.assertEqual(self.halted("work", lambda job: "42"), {"is": "done", "result": "42"})

    def test_a_handler_that_returns_because_of_the_flag_is_not_done(self):
        self.assertEqual(self.halted("work", lambda job: job.stopped), {"is": "stopped"})

    def test_a_call_that_returns_because_of_the_halt_is_not_done(self):
        self.assertEqual(self.halted("drive", self.with_halt()), {"is": "stopped"})
        self.assertEqual(self.events, ["halt", "begun", "halt", "halt"])

    def test_work_that_the_halt_has_cut_short_is_not_done(self):
        self.assertEqual(self.halted("work", self.with_halt(), load=lambda: 0), {"is": "stopped", "load": 0})

    def test_work_that_has_moved_its_load_in_spite_of_the_halt_is_done(self):
        blocks = self.with_halt()
        answer = self.halted("work", lambda job: self.events.append(blocks(job)), load=lambda: self.events.count(True))
        self.assertEqual(answer, {"is": "done", "load": 1})

    def test_an_exception_after_the_halt_fails_no_task(self):
        self.assertEqual(self.halted("drive", lambda to: 1 / 0), {"is": "stopped"})
        self.assertIn("ZeroDivisionError", self.logged())

    def test_a_call_that_returns_because_its_time_is_over_is_not_done(self):
        self.robot.drive(lambda to: time.sleep(to.left))
        self.start()
        self.assertEqual(self.ask("drive", seconds=0.2), {"is": "expired"})

    def test_the_answer_waits_until_the_halt_has_succeeded(self):
        gate = self.gate()

        @self.robot.halt
        async def halt():
            if self.events and not gate.is_set():
                raise OSError("no reply")

        self.robot.drive(lambda to: self.events.append("moves") or to.sleep(100))
        self.start()
        self.command("drive")
        self.happens("moves")
        self.halt()
        self.state_with(lambda state: "no reply" in state.get("unavailable", ""))
        self.no_answer()
        gate.set()
        self.assertEqual(self.answer(), {"is": "stopped"})

    def test_mistakes_of_the_program_are_named(self):
        with self.assertRaisesRegex(ValueError, "@robot.drive"):
            self.robot.run(pose=lambda: None)
        self.robot.drive(print)
        with self.assertRaisesRegex(ValueError, "two functions"):
            self.robot.drive(print)
        with self.assertRaisesRegex(ValueError, "lower-case"):
            self.robot.work("Pick,drop")
        with self.assertRaisesRegex(TypeError, "pose: give a function"):
            self.robot.run(pose=(0, 0, 0))
        with self.assertRaisesRegex(TypeError, "give a list"):
            fleet.Robot("r", stops_itself=True, arguments="--speed 2")


class Blocked(Case):
    def test_a_blocked_drive_is_answered_with_its_words_once_the_body_stands(self):
        @self.robot.drive
        async def drive(to):
            raise fleet.Blocked(to.site) if to.site else fleet.Blocked

        self.robot.halt(lambda: self.events.append("halt"))
        self.start()
        for site, why in [("a pallet", "a pallet"), (None, "something is in the way")]:
            self.events.clear()
            self.assertEqual(self.ask("drive", site=site), {"is": "failed", "blocked": True, "why": why})
            self.assertEqual((self.events, self.logged()), (["halt"], ""))

    def test_a_halt_comes_before_the_obstacle(self):
        @self.robot.drive
        def drive(to):
            self.events.append("moves")
            until(lambda: to.stopped)
            raise fleet.Blocked("a pallet")

        self.start()
        self.command("drive")
        self.happens("moves")
        self.halt()
        self.assertEqual((self.answer(), self.logged()), ({"is": "stopped"}, ""))

    def test_other_commands_fail_as_usual(self):
        @self.robot.work
        def work(job):
            raise fleet.Blocked("a pallet")

        self.start()
        self.assertEqual(self.ask("work"), {"is": "failed", "why": "Blocked: a pallet"})
        self.assertIn("Traceback", self.logged())


class NotDone(Case):
    def test_work_says_that_nothing_was_done(self):
        @self.robot.work
        def work(job):
            raise fleet.NotDone("the bin is empty")

        self.start()
        self.assertEqual(self.ask("work"), {"is": "failed", "not_done": True, "why": "NotDone: the bin is empty"})
        self.assertEqual(self.logged(), "")


FROZEN = """
import asyncio, os, signal, sys, time, fleet
robot = fleet.Robot("r", stops_itself=True)
robot.drive(print)
sys.setswitchinterval(100)  # the thread that wakes first keeps the interpreter

def freeze():
    print("freezes", flush=True)
    signal.pthread_kill(__import__("threading").get_ident(), signal.SIGSTOP)

async def act():
    asyncio.get_running_loop().call_soon(freeze)
    await asyncio.sleep(0.01)
    print("acts", flush=True)

@robot.work("step")
async def step(job):
    freeze()
    await asyncio.sleep(0)
    print("acts", flush=True)

@robot.work("gathered")
async def gathered(job):
    await asyncio.gather(act())

@robot.work("plain")
def plain(job):
    freeze()
    job.permit()
    print("acts", flush=True)

robot.run(pose=lambda: (0, 0, 0))
"""


class Frozen(Case):
    def test_nothing_acts_after_a_freeze(self):
        self.listen()
        body = self.spawn("-c", FROZEN, FLEET_BODY_SOCKET=self.path)
        self.accept()
        for count, action in enumerate(("step", "gathered", "plain"), 1):
            self.command("work", BRIEF, action=action)
            until(lambda count=count: len(self.printed()) == count)
            self.send({"do": "continue", "id": self.id, "seq": self.state["seq"], "for": BRIEF + 0.05})
            time.sleep(BRIEF + 0.1)
            body.send_signal(signal.SIGCONT)
            self.assertEqual(self.answer(), {"is": "expired"}, action)
            self.assertEqual(self.printed(), ["freezes"] * count)


class Cart(Case):
    def setUp(self):
        super().setUp()
        self.listen()
        self.cart = self.spawn(HERE.parent / "examples/cart.py", FLEET_BODY_SOCKET=self.path)

    def test_a_delivery(self):
        self.assertEqual(self.accept(speed=200), {"seq": 1, "pose": [2, 7, 0], "battery": 1, "load": 0})
        self.assertEqual(self.ask("work", action="pick"), {"is": "done", "load": 1})
        self.assertEqual(self.ask("drive", x=10, y=3, heading=1), {"is": "done", "load": 1})
        self.assertEqual([round(number, 2) for number in self.accept()["pose"]], [10, 3, 1])
        self.assertLess(self.state["battery"], 1)
        self.assertEqual(self.ask("work", action="drop"), {"is": "done", "load": 0})
        self.assertEqual((self.ask("charge", to=1)["is"], self.state["battery"]), ("done", 1))
        self.assertEqual(self.printed(), [f"{word} pallet-9" for word in ("reaching", "picked", "reaching", "dropped")])

    def test_a_growing_drive_goes_round_its_corner(self):
        self.accept(speed=4)
        self.assertTrue(self.hello["extends"])
        self.send({"do": "configure", "speed_limit": 0, "parameters": {}})
        self.command("drive", x=3, y=7)
        self.extend(4, 7)
        self.extend(4, 9, heading=1)
        self.send({"do": "configure", "speed_limit": None, "parameters": {}})
        while "seq" in (line := self.read()):
            self.assertLess(min(abs(line["pose"][0] - 4), abs(line["pose"][1] - 7)), 0.01)
        self.assertEqual((line["is"], [round(number, 2) for number in self.state["pose"]]), ("done", [4, 9, 1]))

    def test_a_frozen_cart_moves_no_longer_than_its_command_and_no_faster_than_the_limit(self):
        self.accept(speed=100)
        self.send({"do": "configure", "speed_limit": 1, "parameters": {}})
        self.command("drive", BRIEF, x=1000)
        self.state_with(lambda state: state["pose"][0] > 2)
        self.cart.send_signal(signal.SIGSTOP)
        time.sleep(BRIEF + 0.2)
        self.cart.send_signal(signal.SIGCONT)
        self.assertEqual(self.answer()["is"], "expired")
        self.assertLessEqual(self.state["pose"][0], 2 + BRIEF)

    def test_sigterm_stops_the_work_and_answers_it(self):
        self.accept()
        self.command("work", action="pick", service=100)
        until(self.printed)
        self.cart.terminate()
        self.assertEqual(self.answer(), {"is": "expired", "load": 0})
        self.assertEqual((self.cart.wait(20), self.said()), (0, ""))

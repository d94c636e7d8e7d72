"""The rules of the body protocol."""

import asyncio
import math
import time
from fractions import Fraction
from unittest import skipUnless

import fleet
from mock_robot import BRIEF, GOAL, WELCOME, WITHIN, Case, until

try:
    import numpy
except ImportError:
    numpy = None


class Growing(Case):
    """The body stands at (1, 2). The test has the drive in its hands, and its handler waits."""

    def begin(self, extends=True, **readings):
        self.robot = fleet.Robot("r", stops_itself=True, extends=extends)
        self.ends = self.gate()

        @self.robot.drive
        def drive(to):
            self.events.append(to)
            self.ends.wait()
            to.permit()

        self.start(**readings)

    def drive(self, first, *more):
        self.ends.clear()
        self.command("drive", x=first[0], y=first[1])
        for point in more:
            self.extend(*point)
        self.all_read()
        until(lambda: self.events)
        return self.events.pop()

    def end(self, outcome="done"):
        self.ends.set()
        self.assertEqual(self.answer(), {"is": outcome})

    def corners(self, *points):
        to, corners = self.drive(*points), []
        self.assertIsNone(to.next_corner(lambda x, y: corners.append((x, y)) or True))
        self.end()
        return corners

    def test_points_are_added_in_order(self):
        self.begin()
        self.assertEqual(self.hello, {"hello": 1, "stops_itself": True, "rides_lifts": False, "extends": True})
        to = self.drive((2, 2), (3, 2))
        before = to.points
        self.extend(3, 4, heading=0.5, site="dock")
        self.all_read()
        self.assertEqual((before, to.points), ([(2, 2), (3, 2)], [(2, 2), (3, 2), (3, 4)]))
        self.assertEqual((to.last, repr(to)), (fleet.Point(3, 4, 0.5, "dock"), "Drive(x=2.0, y=2.0, heading=None, site=None)"))
        self.end()

    def test_a_corner_has_the_least_leeway_of_its_line(self):
        self.begin()
        self.command("drive", x=2, y=2, leeway=1.0)
        for x, y, leeway in [(3, 2, 0.25), (4, 2, 0.5), (4, 3, 0.75)]:
            self.extend(x, y, leeway=leeway)
        self.all_read()
        to = until(lambda: self.events).pop()
        self.assertEqual((to.leeway, [point.leeway for point in to.lines]), (1.0, [1.0, 0.25, 0.5, 0.75]))
        self.assertEqual(to.next_corner(lambda x, y: False), fleet.Point(4, 2, leeway=0.25))
        self.assertEqual(to.next_corner(lambda x, y: y == 2), fleet.Point(4, 3, leeway=0.75))
        self.end()

    def test_a_body_that_has_not_asked_for_them_takes_no_points(self):
        self.begin(extends=False)
        self.assertEqual(self.corners((2, 2), (3, 2)), [(2, 2)])

    def test_only_straight_lines_are_merged(self):
        self.begin()
        for points, corners in [
            ([(2, 2), (3, 2), (3, 2), (4, 2), (4, 3), (4, 4), (5, 5), (6, 6)], [(4, 2), (4, 4), (6, 6)]),
            ([(2, 2), (4, 2), (3, 2), (1, 2)], [(4, 2), (1, 2)]),
            ([(2, 2.01), (3, 2.01)], [(3, 2.01)]),
            ([(2, 2.05), (3, 2.05)], [(2, 2.05), (3, 2.05)]),
            ([(3, 2), (2, 2)], [(3, 2), (2, 2)]),
            ([(1, 2), (1, 2), (1, 3), (1, 4)], [(1, 4)]),
            ([(2, 2), (3, 2), (4, 2.0008), (5, 2.0024)], [(4, 2.0008), (5, 2.0024)]),
        ]:
            self.assertEqual(self.corners(*points), corners)

    def test_without_a_pose_the_first_point_is_a_corner(self):
        self.begin(pose=lambda: None)
        self.assertEqual(self.corners((2, 2), (3, 2), (4, 2)), [(2, 2), (4, 2)])

    def test_the_corner_moves_on_until_the_body_stands_at_the_last_point(self):
        self.begin()
        to = self.drive((2, 2))
        for point, at, corner in [((3, 2), (1, 2), (3, 2)), ((3, 3), (2, 2), (3, 2)), ((3, 4), (3, 2), (3, 4))]:
            self.extend(*point)
            self.all_read()
            self.assertEqual(to.next_corner(lambda *place, at=at: place == at), fleet.Point(*corner))
        with self.assertRaisesRegex(TypeError, "plain function"):
            to.next_corner(asyncio.sleep)
        self.assertIsNone(to.next_corner(lambda *place: place == (3, 4)))
        self.extend(3, 5)
        self.all_read()
        self.assertEqual(to.last, fleet.Point(3, 4))
        self.end()

    def test_an_extend_that_crosses_the_answer_is_ignored(self):
        self.begin()
        first = self.drive((2, 2))
        self.end()
        self.extend(9, 9)
        second = self.drive((3, 2))
        self.extend(9, 9, id=self.id - 1)
        self.extend(4, 2)
        self.all_read()
        self.assertEqual((first.points, second.points), ([(2, 2)], [(3, 2), (4, 2)]))
        self.end()

    def test_an_extend_after_a_halt_is_ignored(self):
        self.begin()
        to = self.drive((2, 2))
        self.halt()
        self.extend(3, 2)
        self.all_read()
        self.assertEqual(to.points, [(2, 2)])
        self.end("stopped")

    def test_no_point_follows_a_wrong_line(self):
        self.begin()
        wrongs = [{"x": "3"}, {"y": None}, {"x": math.nan}, {"x": True}, {"x": 10**400}, {"heading": []}, {"site": 1}]
        for wrong in [*wrongs, {"id": "1"}, None]:
            to = self.drive((2, 2), (3, 2))
            self.records.clear()
            if wrong:
                self.extend(**{"x": 3, "y": 3, **wrong})
            else:
                self.stream.sendall(b'{"do":"extend","id\n')
            self.extend(4, 3)
            self.all_read()
            self.assertEqual(to.points, [(2, 2), (3, 2)], wrong)
            self.assertIn("the drive ends at the last point", self.logged())
            self.end()

    def test_a_drive_has_a_limit(self):
        self.begin()
        self.assertEqual(self.corners(*((x, 2) for x in range(1, 1030))), [(1024, 2)])
        self.assertIn("at most 1024 points", self.logged())


class Lines(Case):
    def test_hello_comes_first_and_after_a_halt(self):
        self.robot.halt(lambda: self.events.append("halt"))
        self.assertEqual(self.start(), {"seq": 1, "pose": [1, 2, 3]})
        self.assertEqual(self.hello, {"hello": 1, "stops_itself": True, "rides_lifts": False})
        self.assertEqual(self.events, ["halt"])
        self.assertEqual(self.read()["seq"], 2)

    def test_a_body_states_its_size_and_the_radius_of_its_load(self):
        sizes = {"radius": 0.4, "pose_error": 0.05, "leeway": 0, "braking": 2}
        self.robot, radii = fleet.Robot("r", stops_itself=True, **sizes), [0.7]
        self.assertEqual(self.start(radius=lambda: radii[-1])["radius"], 0.7)
        self.assertEqual(self.hello, {"hello": 1, "stops_itself": True, "rides_lifts": False, **sizes})
        radii.append(math.nan)
        self.assertIn("radius", self.state_with(lambda state: "radius" not in state)["unavailable"])
        for name in sizes:
            with self.assertRaisesRegex(ValueError, name):
                fleet.Robot("r", stops_itself=True, **{name: -1})

    def test_a_body_that_does_not_stop_itself_says_so_and_obeys_a_halt(self):
        self.robot = fleet.Robot("r", stops_itself=False, rides_lifts=True)
        self.start()
        self.assertEqual(self.hello, {"hello": 1, "stops_itself": False, "rides_lifts": True})
        self.command("work", service=100)
        self.halt()
        self.assertEqual(self.answer(), {"is": "stopped"})

    def test_each_command_reaches_its_handler(self):
        robot = self.robot
        for decorate in (robot.drive, robot.work, robot.work("pick"), robot.enter, robot.dock, robot.charge, robot.undock):
            decorate(self.events.append)
        self.start()
        for do, fields in [
            ("drive", {"x": 1.5, "y": -2, "heading": 0.5, "site": "dock"}),
            ("drive", {**GOAL, "heading": None, "site": None}),
            ("work", {"name": "a", "stop": 1, "epoch": 3, "service": 2.0, "load": [-5.0], "task": {"note": "n"}}),
            ("work", {"action": "pick", "parameters": {"shelf": "B2"}}),
            ("enter", {"resource": "door", "slot": 0, "epoch": 4}),
            ("dock", {}),
            ("charge", {"to": 0.8}),
            ("undock", {}),
        ]:
            self.assertEqual(self.ask(do, **fields), {"is": "done"})
            command = self.events.pop()
            self.assertEqual({name: getattr(command, name) for name in fields}, fields)

    def test_what_has_no_handler(self):
        self.start()
        for do in ("enter", "dock", "undock"):
            self.assertEqual(self.ask(do, resource="door", slot=0, epoch=1), {"is": "done"})
        began = time.monotonic()
        self.assertEqual(self.ask("work", service=0.15), {"is": "done"})
        self.assertGreaterEqual(time.monotonic() - began, 0.15)
        for do, fields, why in [
            ("charge", {"to": 1}, "@robot.charge"),
            ("work", {"action": "weld"}, "@robot.work('weld')"),
            ("dance", {}, "`dance`"),
            ("drive", {"x": "left"}, "left"),
        ]:
            answer = self.ask(do, **fields)
            self.assertEqual(answer["is"], "failed")
            self.assertIn(why, answer["why"])

    def test_a_state_comes_before_the_answer_which_has_load_and_result(self):
        self.robot.work(lambda job: self.events.append("box") or "weighed 4.9 kg")
        self.start(load=lambda: len(self.events))
        self.assertEqual(self.ask("work"), {"is": "done", "result": "weighed 4.9 kg", "load": 1})
        self.assertEqual(self.state["load"], 1)

    def test_unknown_lines_fields_and_old_ids_are_ignored_and_errors_logged(self):
        self.start()
        self.assertEqual(self.ask("dock"), {"is": "done"})
        self.stream.sendall(b"no JSON\n[1]\n\xff\n")
        self.send({"do": "wave"}, {"news": 1}, {"error": "must be a number", "field": "battery"})
        self.command("work", service=0.1, colour="red")
        self.send({"do": "halt", "id": 1})
        self.assertEqual(self.answer(), {"is": "done"})
        self.halt()
        self.no_answer()
        self.assertIn("battery: must be a number", self.logged())

    def test_settings_are_applied_before_the_next_command(self):
        @self.robot.configure
        async def configure(settings):
            await asyncio.sleep(0.05)
            self.events.append((settings.speed_limit, settings.parameters))

        self.robot.drive(lambda to: self.events.append("drive"))
        self.start()
        self.send({"do": "configure", "speed_limit": 0.5, "parameters": {"a": "b"}})
        self.ask("drive")
        self.assertEqual(self.events, [(0.5, {"a": "b"}), "drive"])
        self.send(*({"do": "configure", "speed_limit": limit, "parameters": {}} for limit in (1, 2, None)))
        self.happens((None, {}))

    def test_what_has_no_text_is_answered_all_the_same(self):
        class Mute(Exception):
            __str__ = None

        def fail(to):
            raise Mute

        self.robot.drive(fail)
        self.robot.work(lambda job: Mute())
        self.start()
        self.assertEqual(self.ask("work"), {"is": "done", "result": "Mute"})
        self.assertEqual(self.ask("drive"), {"is": "failed", "why": "Mute"})

    def test_long_texts_fit_into_a_line(self):
        self.robot.work(lambda job: "\0\udc80" * 100_000)
        self.start(unavailable=lambda: "\0" * 100_000)
        self.assertEqual(self.ask("work")["is"], "done")


class Expiry(Case):
    def setUp(self):
        super().setUp()
        self.robot.drive(lambda to: self.events.append(to) or to.sleep(100))

    def test_time_counts_from_the_state_line(self):
        self.start()
        self.no_answer(3)
        self.command("drive", 10, seq=1)
        self.assertTrue(0 < until(lambda: self.events)[0].left < 9.8)

    def test_a_command_that_has_expired_is_not_started(self):
        self.start()
        self.no_answer()
        for seq, seconds in [(1, 0.1), (999, 10), (None, 10), ([], 10), (1, math.nan), (1, math.inf), (1, None)]:
            self.assertEqual(self.ask("drive", seq=seq, seconds=seconds), {"is": "expired"})
        self.assertEqual(self.events, [])

    def test_continue_gives_more_time_to_its_own_command_only(self):
        self.start()
        self.command("drive", 5)
        to = until(lambda: self.events)[0]
        more = {"do": "continue", "id": 1, "seq": 1}
        self.send({**more, "id": 7, "for": 900}, {**more, "seq": 999, "for": 900}, {**more, "for": 50})
        until(lambda: to.left > 5)
        self.assertLess(to.left, 50)

    def test_a_later_continue_revives_nothing(self):
        gate = self.gate()
        self.robot.work(lambda job: self.events.append(job) or (gate.wait() and job.permit()))
        self.start()
        self.command("work", BRIEF)
        job = until(lambda: self.events)[0]
        until(lambda: job.stopped)
        self.send({"do": "continue", "id": 1, "seq": 1, "for": 100}, {"error": "mark"})
        until(lambda: "mark" in self.logged())
        self.assertEqual(job.left, 0)
        gate.set()
        self.assertEqual(self.answer(), {"is": "expired"})


class Connections(Case):
    def test_a_closed_socket_stops_the_body_which_says_hello_when_it_stands(self):
        @self.robot.drive
        async def drive(to):
            try:
                self.events.append("moves")
                await asyncio.sleep(100)
            finally:
                await asyncio.sleep(0.3)
                self.events.append("stands")

        self.start()
        self.command("drive", 10 * WITHIN)
        self.happens("moves")
        self.assertEqual(self.accept()["seq"], 1)
        self.assertEqual(self.events, ["moves", "stands"])
        self.no_answer()

    def test_it_connects_until_it_is_welcome(self):
        self.launch()
        time.sleep(0.15)
        self.listen()
        for line in ({"error": "another body is connected"}, {**WELCOME, "welcome": 2}):
            self.connect()
            self.send(line)
        self.accept()
        self.assertIn("another body is connected", self.logged())
        self.assertIn("version 2", self.logged())

    def test_an_endless_line_or_a_second_command_ends_the_connection(self):
        self.start()
        self.stream.sendall(b"x" * ((256 << 10) + 1))
        until(lambda: "262144 bytes" in self.logged())
        self.accept()
        self.command("work", service=100)
        self.command("dock")
        until(lambda: "before the answer" in self.logged())
        self.accept()


class State(Case):
    def reading(self):
        if isinstance(self.value, Exception):
            raise self.value
        return self.value

    def test_a_pose_that_is_not_known_is_null(self):
        self.value = (1, 2, 3)
        self.start(pose=self.reading)
        for self.value in (None, (math.nan, 0, 0), (0, math.inf, 0), (1, 2), OSError("no lidar")):
            self.ask("dock")
            self.assertIsNone(self.state["pose"])
        self.no_answer()
        self.assertIn("no lidar", self.state["unavailable"])
        self.assertEqual(self.logged().count("Traceback"), 1)
        self.value = (1, 2, 3)
        self.ask("dock")
        self.assertEqual(set(self.state), {"seq", "pose"})

    def test_all_fields_with_any_kind_of_number(self):
        async def battery():
            return Fraction(101, 100)

        checks = [{"name": "motor", "level": "warn", "message": "hot"}]
        state = self.start(battery=battery, load=lambda: True, health=lambda: checks, unavailable=lambda: "in manual mode")
        self.assertEqual(
            state, {"seq": 1, "pose": [1, 2, 3], "battery": 1, "load": 1, "health": checks, "unavailable": "in manual mode"}
        )

    def test_prices_mean_what_they_say_in_python(self):
        actions = {"pick": {"time": math.inf, "decline": False}, "weld": {"decline": "cold"}}
        self.value = {"slowness": math.nan, "cost": 3, "actions": actions}
        stated = {"cost": 3, "actions": {"pick": {"time": 1e9, "decline": None}, "weld": {"decline": "cold"}}}
        self.assertEqual(self.start(prices=self.reading)["prices"], stated)
        self.value = None
        self.state_with(lambda state: state["prices"] == {"actions": {}})

    @skipUnless(numpy, "needs NumPy")
    def test_numpy(self):
        state = self.start(
            pose=lambda: numpy.array([1, 2, 0.5], numpy.float32), battery=lambda: numpy.float16(0.5), load=lambda: numpy.int64(2)
        )
        self.assertEqual(state, {"seq": 1, "pose": [1, 2, 0.5], "battery": 0.5, "load": 2})

    def test_a_wrong_reading_does_not_cost_the_line(self):
        state = self.start(battery=lambda: 80, load=lambda: math.nan, health=lambda: [{"name": "a", "level": "bad"}])
        self.assertEqual(set(state), {"seq", "pose", "unavailable"})
        for words in ("from 0 to 1, not 80", "not nan", "not 'bad'"):
            self.assertIn(words, state["unavailable"])

    def test_an_error_stays_while_the_health_cannot_be_read(self):
        checks = self.value = [{"name": "safety", "level": "error", "message": "bumper"}]
        self.start(health=self.reading)
        self.value = OSError()
        self.assertEqual(self.state_with(lambda state: "unavailable" in state)["health"], checks)

    def test_a_reading_that_blocks_does_not_delay_a_halt(self):
        gate = self.gate()
        self.robot.halt(lambda: self.events.append("halt"))
        self.robot.drive(lambda to: self.events.append("moves") or to.sleep(100))
        self.start(load=lambda: "moves" in self.events and (self.events.append("blocks") or gate.wait()))
        self.command("drive")
        self.happens("blocks")
        self.halt()
        until(lambda: self.events.count("halt") > 1)
        gate.set()

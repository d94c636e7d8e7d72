"""`Simulation`, with and without an allocator of the user's."""

from __future__ import annotations

import math
import random
import re
import tempfile
import threading
import traceback
import unittest
from pathlib import Path
from typing import Any

from fleet_core import Simulation, View
from support import HERE, interrupt, longest_stall, program

FLOOR = HERE / "floor.toml"


def repeatable(summary: dict[str, Any]) -> dict[str, Any]:
    """Without what is measured in real time."""
    return {key: value for key, value in summary.items() if key not in ("wall", "compute")}


def nearest(view: View) -> dict[str, str]:
    awards, idle = {}, [robot for robot in view.robots if not robot.tasks]
    for task in view.open:
        ways = [(view.distance(robot.position, task.stops[0]), k) for k, robot in enumerate(idle) if task.suits(robot)]
        if ways:
            awards[task.id] = idle.pop(min(ways)[1]).id
    return awards


class Runs(unittest.TestCase):
    def test_the_summary_is_that_of_the_program(self) -> None:
        result = Simulation(FLOOR, seed=3, loss=0.2, delay=(0.01, 0.05), strategy="hybrid").run()
        options = ["--seed", 3, "--loss", 0.2, "--delay", "0.01,0.05", "--strategy", "hybrid"]
        self.assertEqual(repeatable(result.summary), repeatable(program("simulate", FLOOR, "--no-report", *options)))
        self.assertEqual((result.summary["tasks"]["done"], result.broken), (19, []))
        bundled = Simulation("single-robot", duration=100).run()
        printed = program("simulate", "--scenario", "single-robot", "--duration", 100, "--no-report")
        self.assertEqual((repeatable(bundled.summary), bundled.broken), (repeatable(printed), []))

    def test_the_files_of_a_site(self) -> None:
        depot = HERE.parents[2] / "examples/scenarios/depot"
        robots = [depot / "cart.toml", depot / "forklift.toml"]
        result = Simulation(depot / "orchestrator.toml", tasks=depot / "tasks.csv", robot=robots).run(nearest)
        self.assertEqual((result.summary["complete"], result.summary["tasks"]["failed"], result.broken), (True, 0, []))

    def test_the_same_seed_gives_the_same_run(self) -> None:
        simulation = Simulation(str(FLOOR), seed=2)
        first, again, other = simulation.run(nearest), simulation.run(nearest), Simulation(FLOOR, seed=3).run(nearest)
        self.assertEqual(repeatable(first.summary), repeatable(again.summary))
        self.assertNotEqual(first.summary["travel"], other.summary["travel"])

    def test_the_report(self) -> None:
        result = Simulation(FLOOR).run(nearest)
        self.assertIn("crate-3", result.report)
        with tempfile.TemporaryDirectory() as folder:
            result.write_report(Path(folder, "run.html"))
            self.assertEqual(Path(folder, "run.html").read_text(encoding="utf-8"), result.report)
            with self.assertRaisesRegex(FileNotFoundError, "missing"):
                result.write_report(Path(folder, "missing", "run.html"))

    def test_errors_name_the_argument(self) -> None:
        cases: list[tuple[dict[str, Any], str]] = [
            ({"scenario": "shop"}, "scenario: there is no 'shop': choose from warehouse"),
            ({"loss": 2}, "loss: 2 is not from 0 to 1"),
            ({"seed": -1}, "seed: "),
            ({"duration": math.nan}, "duration: "),
            ({"delay": 0.1}, "delay: '0.1' is not like"),
            ({"strategy": "best"}, "strategy: there is no 'best': choose from centralized"),
        ]
        for arguments, message in cases:
            with self.subTest(message), self.assertRaisesRegex(ValueError, f"^{re.escape(message)}"):
                Simulation(**arguments)
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "floor.toml")
            with self.assertRaises(FileNotFoundError):
                Simulation(path)
            path.write_text(FLOOR.read_text().replace("servers", "servants"))
            with self.assertRaisesRegex(ValueError, r"floor\.toml:\d+.*servants"):
                Simulation(path)

    def test_other_threads_run_meanwhile(self) -> None:
        self.assertLess(longest_stall(Simulation("warehouse", duration=400).run), 0.5)

    def test_ctrl_c_ends_a_run(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "endless.toml")
            path.write_text(FLOOR.read_text().replace("uniform = 100.0", "uniform = 1e8"))
            for allocator in ("", "lambda view: None"):
                printed = interrupt(f"simulation = fleet_core.Simulation({str(path)!r})", f"simulation.run({allocator})")
                self.assertEqual(printed, "interrupted, then 5.0")


class Allocators(unittest.TestCase):
    def test_a_good_one_does_all_tasks_under_faults(self) -> None:
        result = Simulation(FLOOR).run(nearest)
        self.assertEqual((result.summary["tasks"]["done"], result.broken), (19, []))
        # A robot that has lost a delivery keeps its load, and refuses the next one.
        self.assertEqual(set(result.rejections), {"the robot cannot carry that much"})
        self.assertEqual(result.summary["settings"]["algorithm"], "custom")
        self.assertGreater(result.summary["messages"]["lost"], 0)

    def test_it_decides_who_works(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            # Robots that are cut off would choose for themselves.
            path = Path(folder, "whole.toml")
            path.write_text(FLOOR.read_text().partition("[[partition]]")[0])
            result = Simulation(path, loss=0).run(lambda view: [(task, "lifter") for task in view.open])
        self.assertEqual(result.summary["tasks_per_robot"]["max"], 19)

    def test_the_view(self) -> None:
        views: list[View] = []
        threads = set()

        def watch(view: View) -> None:
            views.append(view)
            threads.add(threading.current_thread())

        Simulation(FLOOR, duration=120).run(watch)
        view = views[-1]
        self.assertEqual(threads, {threading.current_thread()})
        self.assertTrue(118 <= view.now <= 120 and len(views) < 200)
        robots = {robot.id: robot for robot in view.robots}
        self.assertEqual(set(robots), {"cart-1", "cart-2", "cart-3", "cart-4", "lifter"})
        self.assertTrue(any("cart-1" not in {robot.id for robot in seen.robots} for seen in views if 35 < seen.now < 50))
        crate, lifter = view.open[0], robots["lifter"]
        self.assertEqual((crate.priority, crate.needs, crate.loads, len(crate.stops)), ("high", {"lift"}, [[25], [-25]], 2))
        self.assertEqual((lifter.capacity, lifter.abilities, lifter.battery, lifter.tasks), ([30], {"carry", "lift"}, None, []))
        self.assertEqual((crate.suits(lifter), crate.suits(robots["cart-4"])), (True, False))
        self.assertEqual((view.distance((0, 0), (3, 4)), view.distance((0, 0), (math.nan, 4))), (5, math.inf))

    def test_distances_follow_the_map(self) -> None:
        views: list[View] = []
        Simulation("warehouse", duration=20).run(views.append)
        view = views[-1]
        ways = [(robot.position, task.stops[0]) for robot in view.robots for task in view.open[:3]]
        self.assertTrue(any(math.inf > view.distance(*way) > 1.2 * math.dist(*way) for way in ways))
        self.assertEqual(view.distance((-5, -5), view.robots[0].position), math.inf)

    def test_wrong_proposals_are_harmless_and_reported(self) -> None:
        chance = random.Random(1)
        tasks: list[Any] = ["nothing", 0]
        robots: list[Any] = ["nobody", "cart-1", "cart-2", "cart-3", "cart-4", "lifter"]

        def hostile(view: View) -> list[Any]:
            tasks.extend(task.id for task in view.open if task.id not in tasks)
            return [(task, chance.choice(robots)) for task in tasks * 2]

        result = Simulation(FLOOR).run(hostile)
        self.assertEqual((result.summary["tasks"]["done"], result.broken), (19, []))
        expected = {
            "there is no such task",
            "there is no such robot",
            "the task is not among the open tasks",
            "the robot is not among those that take tasks",
            "the task was proposed twice",
            "the robot cannot lift",
        }
        self.assertEqual(expected - set(result.rejections), set())
        self.assertEqual(len(result.rejected), min(1000, sum(result.rejections.values())))
        self.assertEqual({one.task for one in result.rejected if one.why == "there is no such task"}, {"nothing", "<0>"})

    def test_one_that_leaves_tasks_open_breaks_the_promises_of_progress(self) -> None:
        def boxes_only(view: View) -> dict[str, str]:
            return {task: robot for task, robot in nearest(view).items() if task.startswith("box")}

        result = Simulation(FLOOR).run(boxes_only)
        self.assertEqual([one.promise for one in result.broken], ["L5", "L3"])
        self.assertEqual((result.summary["complete"], result.summary["tasks"]["done"]), (False, 16))
        self.assertRegex(result.broken[0].what, r"lifter and crate-\d both wait")

    def test_progress_that_is_not_checked_is_named(self) -> None:
        floor = FLOOR.read_text()
        whole = floor.partition("[[partition]]")[0]
        battery = "battery = { capacity = 3.6e6, level = 1.0, reserve = 0.15, per_metre = 1.0, per_second = 1.0 }"
        late = "last partition or repair"
        cases = [
            ("duration = 10.0\n" + whole, {"L3": "duration of 10 s, and 19 of its tasks"}),
            ("pool = 4\n" + re.sub("arrivals.*", "", whole), {"L3": "duration of 1000 s, and 19 of its tasks"}),
            (whole.replace("capacity = [", battery + "\ncapacity = ["), {"L5": "battery are not checked: 5 of 5"}),
            (whole.replace("arrivals", "deadline = 200.0\narrivals"), {"L5": "deadline are not checked: 19 of 19"}),
            ("duration = 200.0\n" + floor.replace("until = 50.0", "until = 900.0"), {"L3": "200 s", "L5": late}),
            ("duration = 81.0\n" + floor, {"L3": "81 s", "L5": f"{late}, at 80 s"}),
        ]
        for text, expected in cases:
            with self.subTest(expected), tempfile.TemporaryDirectory() as folder:
                Path(folder, "idle.toml").write_text(text)
                result = Simulation(Path(folder, "idle.toml")).run(lambda view: None)
                self.assertIn(f"unchecked {list(expected)}", repr(result))
                for promise, reason in expected.items():
                    self.assertIn(reason, result.unchecked[promise])

    def test_progress_that_is_kept_or_broken_is_not_unchecked(self) -> None:
        for simulation in (Simulation(FLOOR), Simulation(FLOOR, duration=5000)):
            result = simulation.run(nearest)
            self.assertEqual((result.broken, result.unchecked), ([], {}))
        result = Simulation(FLOOR, duration=400).run(lambda view: None)
        self.assertEqual(([one.promise for one in result.broken], list(result.unchecked)), (["L5"], ["L3"]))

    def test_work_that_waits_for_a_person_breaks_no_promise(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "doubt.toml")
            path.write_text(re.sub("on_loss.*", "", FLOOR.read_text()))
            result = Simulation(path).run()
        self.assertEqual((result.summary["tasks"]["unserved"], result.broken), (1, []))
        self.assertIn("need a person", result.unchecked["L3"])

    def test_the_view_holds_only_the_first_tasks(self) -> None:
        sizes = []
        with tempfile.TemporaryDirectory() as folder:
            text = FLOOR.read_text().partition("[[partition]]")[0].replace("count = 16", "count = 4200")
            Path(folder, "many.toml").write_text(re.sub("arrivals.*", "", text))
            Simulation(Path(folder, "many.toml"), duration=15, loss=0).run(lambda view: sizes.append(len(view.open)))
        self.assertEqual(max(sizes), 4096)
        self.assertIn("at most 4,096", (HERE.parents[2] / "docs/src/allocation.md").read_text())

    def test_an_exception_ends_the_run_and_keeps_its_traceback(self) -> None:
        times = []

        def faulty(view: View) -> None:
            times.append(view.now)
            if len(times) == 3:
                raise KeyError("lost")

        simulation = Simulation(FLOOR)
        try:
            simulation.run(faulty)
        except KeyError as error:
            self.assertEqual(traceback.extract_tb(error.__traceback__)[-1].name, "faulty")
        self.assertEqual(len(times), 3)
        self.assertTrue(simulation.run().summary["complete"])

    def test_what_is_no_proposal_is_an_error(self) -> None:
        wrong: Any
        for wrong, message in [(7, "must be a function"), (lambda _: 7, "must return a dict"), (lambda _: ["ab"], "proposal 0")]:
            with self.assertRaisesRegex(TypeError, f"^allocator: {message}"):
                Simulation(FLOOR).run(wrong)

    def test_strategies_under_which_robots_choose_refuse_it(self) -> None:
        for simulation in (Simulation(FLOOR, strategy="distributed"), Simulation(FLOOR, strategy="hybrid")):
            with self.assertRaisesRegex(ValueError, r"^strategy: must be centralized"):
                simulation.run(nearest)

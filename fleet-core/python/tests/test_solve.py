"""`solve` and `read`."""

from __future__ import annotations

import doctest
import math
import re
import tempfile
import unittest
from pathlib import Path
from typing import Any

import fleet_core
import numpy as np
from fleet_core import Plan, Robot, Stop, Task, read, solve
from support import HERE, interrupt, longest_stall, program, published

POINTS = np.random.default_rng(1).integers(0, 100, (43, 2))
ROBOTS, TASKS = POINTS[:3], POINTS[3:]


def of_arrays(path: Path) -> tuple[list[Robot], list[Task]]:
    """A problem in Solomon's format, read without the package."""
    count, capacity = np.loadtxt(path, skiprows=4, max_rows=1)
    rows = np.loadtxt(path, skiprows=9)
    robots = [Robot(rows[0, 1:3], capacity=capacity, returns=True, shift=rows[0, 4:6])] * int(count)
    return robots, [Task(Stop(row[1:3], service=row[6], window=row[4:6]), load=row[3]) for row in rows[1:]]


class LikeTheProgram(unittest.TestCase):
    def expect_same(self, plan: Plan, printed: Any, ids: list[int]) -> None:
        self.assertEqual((plan.cost, plan.makespan, plan.rounds), (printed["cost"], printed["makespan"], printed["rounds"]))
        routes = {robot: [ids[task] for task in route] for robot, route in enumerate(plan.routes) if route}
        self.assertEqual(routes, {route["robot"]: [task for task, _ in route["stops"]] for route in printed["routes"]})
        self.assertEqual(sorted(ids[task] for task in plan.unserved), sorted(printed["left_out"]))

    def expect_same_from_file_and_arrays(self, path: Path, rounds: int) -> None:
        problem = read(path)
        for seed in (1, 7):
            printed = program("solve", path, "--rounds", rounds, "--seed", seed)
            self.expect_same(solve(problem, rounds=rounds, seed=seed), printed, problem.ids)
            self.expect_same(solve(*of_arrays(path), rounds=rounds, seed=seed), printed, problem.ids)

    def test_a_small_problem(self) -> None:
        self.expect_same_from_file_and_arrays(HERE / "yard.txt", 64)

    def test_solomon(self) -> None:
        for name in ("R101", "RC208"):
            self.expect_same_from_file_and_arrays(published(f"vrptw/solomon/{name}.txt"), 1000)

    def test_other_families_with_their_own_objectives(self) -> None:
        for family in ("mdvrp/cordeau", "pdptw/li_lim_100", "taptc/group1"):
            path = min(published(family).glob("*.txt"))
            problem = read(path)
            self.expect_same(solve(problem, rounds=300), program("solve", path, "--rounds", 300), problem.ids)

    def test_options(self) -> None:
        path = HERE / "yard.txt"
        problem = read(path, format="vrptw", rounding="tenths")
        printed = program("solve", path, "--rounds", 64, "--runs", 3, "--goal", "makespan", "--rounding", "tenths")
        self.expect_same(solve(problem, rounds=64, threads=3, objective="makespan"), printed, problem.ids)


class Plans(unittest.TestCase):
    def test_the_example_of_the_package(self) -> None:
        self.assertEqual(tuple(doctest.testmod(fleet_core)), (0, 2))

    def test_a_problem_tells_its_places(self) -> None:
        problem = read(HERE / "yard.txt")
        np.testing.assert_array_equal(problem.robots, [(25, 25)] * 6)
        np.testing.assert_array_equal(problem.tasks, np.loadtxt(HERE / "yard.txt", skiprows=10)[:, 1:3])
        self.assertEqual((problem.name, problem.ids), ("yard", list(range(1, 25))))

    def test_all_kinds_of_arrays_give_one_plan(self) -> None:
        expected = solve(ROBOTS.astype(float), TASKS.astype(float), rounds=200)
        self.assertEqual(sorted(task for route in expected.routes for task in route), list(range(40)))
        ways = [np.vstack([ROBOTS[robot], TASKS[route]]) for robot, route in enumerate(expected.routes)]
        np.testing.assert_allclose(expected.distances, [np.hypot(*np.diff(way, axis=0).T).sum() for way in ways])
        wide = np.repeat(TASKS, 2, axis=1)
        typed = [TASKS.astype(dtype) for dtype in ("u1", "f4", ">f8", object)]
        kinds: list[Any] = [*typed, TASKS, wide[:, ::2], np.asfortranarray(TASKS), TASKS.tolist(), iter(TASKS)]
        for tasks in [*kinds, [Stop(point) for point in TASKS]]:
            plan = solve(ROBOTS, tasks, rounds=200)
            self.assertEqual((plan.routes, plan.cost), (expected.routes, expected.cost))

    def test_the_seed_and_the_budget_count(self) -> None:
        self.assertGreater(len({solve(ROBOTS, TASKS, rounds=0, seed=seed).cost for seed in range(5)}), 1)
        self.assertLess(solve(ROBOTS, TASKS, rounds=2000).cost, solve(ROBOTS, TASKS, rounds=0).cost)
        self.assertGreaterEqual(solve(ROBOTS, TASKS, None, 0.2).seconds, 0.2)

    def test_no_tasks(self) -> None:
        empty: list[Any] = [[], np.empty((0, 2))]
        for objective in ("distance", "robots", "served", "makespan", "tardiness"):
            for tasks in empty:
                plan = solve(ROBOTS, tasks, rounds=100, objective=objective)
                self.assertEqual((plan.routes, plan.cost, plan.unserved), ([[], [], []], 0, {}))
                self.assertEqual(plan.times[0].shape, (0, 3))

    def test_times_of_a_delivery(self) -> None:
        robot = Robot((0, 0), speed=2, shift=(1, 100), end=(20, 0))
        task = Task(Stop((4, 0), service=3, window=(10, 20)), Stop((10, 0), service=1), load=5, due=15, priority="high")
        plan = solve([robot], [task], rounds=10)
        self.assertEqual((plan.routes, plan.distance, plan.makespan, plan.tardiness), ([[0, 0]], 20, 22, 4))
        np.testing.assert_array_equal(plan.times[0], [[3, 10, 13], [16, 16, 17]])

    def test_reasons(self) -> None:
        robots = [Robot((0, 0), capacity=5, abilities={"lift", "spin"}), Robot((0, 0), capacity=(20, 1))]
        tasks = [
            Task((1, 0), load=10, needs="lift"),
            Task((50, 0), deadline=10),
            Task((2, 0), needs=["lift"]),
            Task((3, 0), load=(1, 2)),
        ]
        plan = solve(robots, tasks, rounds=100)
        self.assertEqual(plan.routes, [[2], []])
        reasons = {0: {"cannot carry it": [0], "is not able to": [1]}, 1: {"would be too late": [0, 1]}}
        self.assertEqual(plan.unserved, {**reasons, 3: {"cannot carry it": [0, 1]}})

    def test_the_higher_priority_is_served_though_it_is_farther(self) -> None:
        tasks = [Task((1, 0), load=1), Task((90, 0), load=1, priority="high"), Task((2, 0), load=1, priority="low")]
        plan = solve([Robot((0, 0), capacity=1)], tasks, rounds=200)
        self.assertEqual((plan.routes, plan.unserved[0]), ([[1]], {"has too much else to do": [0]}))

    def test_of_the_plans_of_threads_the_one_that_loses_the_least_priority_counts(self) -> None:
        # The robot carries either the critical task, or both others.
        tasks = [Task((9, 0), load=2, priority="critical"), Task((1, 0), load=1), Task((2, 0), load=1)]
        robots = [Robot((0, 0), capacity=2)]
        alone = [solve(robots, tasks, rounds=0, seed=seed).routes for seed in range(16)]
        self.assertTrue([[0]] in alone and [[1, 2]] in alone, alone)
        self.assertEqual(solve(robots, tasks, rounds=0, seed=0, threads=16).routes, [[0]])

    def test_no_task_is_left_out_for_what_it_costs(self) -> None:
        now = 1.7e9
        cases: list[tuple[Any, Any, Any]] = [
            ([(0, 0)], [Stop((1, 0), window=(now, math.inf))], None),
            ([Robot((0, 0), shift=(now, math.inf))], [Task((1, 0), due=0, priority="low")], None),
            ([(0, 0)], [Stop((1, 0), service=1e12)], None),
            ([Robot((0, 0), speed=1e-6)], [(1e4, 0)], None),
            ([Robot((-1e9, -1e9), returns=True)], [(1e9, 1e9)], None),
            ([0], [1], [[0, 1e9], [1e9, 0]]),
            ([Robot(0, returns=True)], [1], [[0, 1e12], [1e12, 0]]),
        ]
        for number, (robots, tasks, travel) in enumerate(cases):
            for objective in ("distance", "robots", "served", "makespan", "tardiness"):
                with self.subTest(number=number, objective=objective):
                    plan = solve(robots, tasks, travel, rounds=100, objective=objective)
                    self.assertEqual((plan.routes, plan.unserved), ([[0]], {}))

    def test_priorities_count_for_more_than_great_costs(self) -> None:
        tasks = [Task(1, load=1, priority="low"), Task(2, load=1)]
        plan = solve([Robot(0, capacity=1)], tasks, [[0, 1, 9e8], [1, 0, 9e8], [9e8, 9e8, 0]], rounds=200)
        self.assertEqual(plan.routes, [[1]])

    def test_a_file_with_very_long_ways(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "far.tsp")
            head = "NAME: far\nTYPE: TSP\nDIMENSION: 2\nEDGE_WEIGHT_TYPE: EUC_2D\n"
            path.write_text(head + "NODE_COORD_SECTION\n1 0 0\n2 900000000 0\nEOF\n")
            self.assertEqual(solve(read(path), rounds=100).cost, 1.8e9)

    def test_a_missing_way_is_not_called_late(self) -> None:
        ring = [[0, 1, math.inf], [math.inf, 0, 1], [1, math.inf, 0]]
        no_way = {"has no way to it or from it": [0]}
        self.assertEqual(solve([Robot(0, returns=True)], [1, 2], ring, rounds=1000).unserved, {0: no_way, 1: no_way})
        plan = solve([0], [Task(1, to=0), Task(1, deadline=0.5)], ring, rounds=100)
        self.assertEqual(plan.unserved, {0: no_way, 1: {"would be too late": [0]}})

    def test_objectives(self) -> None:
        robots, tasks = [(0, 0), (0, 0)], [Stop((10, 0), service=50), Stop((11, 0), service=50)]
        self.assertEqual(solve(robots, tasks, rounds=200).cost, 11)
        self.assertEqual(solve(robots, tasks, rounds=200, objective="makespan").cost, 61)
        due = [Task(stop, due=60) for stop in tasks]
        self.assertEqual(solve(robots, due, rounds=200, objective="tardiness").cost, 1)

    def test_a_matrix_has_a_direction_and_may_lack_ways(self) -> None:
        travel = np.array([[0, 9, 1, math.inf], [9, 0, 9, math.inf], [9, 1, 0, math.inf], [1, 1, 1, 0]])
        points = np.zeros((4, 2))
        for objective in ("distance", "robots", "served", "makespan", "tardiness"):
            plans = [
                solve([0], np.arange(1, 4), travel, rounds=100, objective=objective),
                solve(points[:1], points[1:], travel.tolist(), rounds=100, objective=objective),
                solve([Robot(0)], [Task(1), Task(Stop(2)), 3], np.asfortranarray(travel), rounds=100, objective=objective),
            ]
            for plan in plans:
                self.assertEqual((plan.routes, plan.distance, list(plan.unserved)), ([[1, 0]], 2, [2]))
        self.assertEqual(solve([Robot(0, returns=True)], [1], np.array([[5, 2], [3, 5]]), rounds=0).cost, 5)


class Errors(unittest.TestCase):
    def test_each_names_the_field_and_the_index(self) -> None:
        one: Any = [(0, 0)]
        wrong: Any = "wrong"
        cases: list[tuple[dict[str, Any], type[Exception], str]] = [
            ({"robots": []}, ValueError, "robots: must not be empty"),
            ({"robots": np.zeros((2, 3))}, ValueError, "robots: must have the shape (n, 2), but has (2, 3)"),
            ({"robots": np.zeros(2)}, ValueError, "robots: must have the shape (n, 2), but has (2,)"),
            ({"robots": (1, 2)}, TypeError, "robots[0]: must be a point (x, y), but is 1"),
            ({"robots": "problem.txt"}, TypeError, "robots: must be an array of shape (n, 2), or a list"),
            ({"robots": [Task((0, 0))]}, TypeError, "robots[0]: must be a point"),
            ({"robots": [Robot((0, 0), speed=0)]}, ValueError, "robots[0].speed: must be from"),
            ({"robots": [Robot((0, 0), capacity=[1, -1])]}, ValueError, "robots[0].capacity[1]: must be from 0"),
            ({"robots": [Robot((0, 0), shift=(5, 1))]}, ValueError, "robots[0].shift: must not end before"),
            ({"robots": [Robot((0, 0), returns=True, end=(1, 1))]}, ValueError, "robots[0].end: must not be given"),
            ({"tasks": None}, TypeError, "tasks: must be an array"),
            ({"tasks": np.array([[0, 0], [1, math.nan]])}, ValueError, "tasks[1][1]: must be from -1e+09 to 1e+09, but is nan"),
            ({"tasks": [(math.inf, 0)]}, ValueError, "tasks[0][0]: must be from"),
            ({"tasks": [(10**400, 0)]}, ValueError, "tasks[0][0]: must be from"),
            ({"tasks": [(0, 0), (1, 2, 3)]}, ValueError, "tasks[1]: must be a point (x, y), but has 3 values"),
            ({"tasks": np.array([[1j, 0]])}, TypeError, "tasks[0][0]: must be a number"),
            ({"tasks": np.ma.array([[1, 2]], mask=[[False, True]])}, TypeError, "tasks[0][1]: must be a number"),
            ({"tasks": [Task((0, 0), Stop((1, 1), service=-1))]}, ValueError, "tasks[0].to.service: must be from 0"),
            ({"tasks": [Task(Stop((0, 0), window=(2, math.nan)))]}, ValueError, "tasks[0].at.window[1]: must be from"),
            ({"tasks": [Task((0, 0), load=[1] * 5)]}, ValueError, "tasks[0].load: must have at most 4"),
            ({"tasks": [Task((0, 0), due=math.nan)]}, ValueError, "tasks[0].due: must be from"),
            ({"tasks": [Task((0, 0), priority=wrong)]}, ValueError, "tasks[0].priority: there is no 'wrong'"),
            ({"tasks": [Task((0, 0), needs=[str(k) for k in range(65)])]}, ValueError, "tasks[0].needs: all tasks"),
            ({"travel": np.zeros((3, 3))}, ValueError, "travel: must have the shape (2, 2), but has (3, 3)"),
            ({"travel": np.zeros((2, 3))}, ValueError, "travel: must be a square matrix"),
            ({"travel": [[0, 1], [1]]}, ValueError, "travel: must be a square matrix"),
            ({"travel": [[0, 1], [math.nan, 0]]}, ValueError, "travel[1, 0]: must be from 0"),
            ({"travel": [[0, -math.inf], [1, 0]]}, ValueError, "travel[0, 1]: must be from 0"),
            ({"travel": [["a"]]}, TypeError, "travel: must be a matrix of numbers"),
            ({"robots": [0], "tasks": [2], "travel": np.ones((2, 2))}, ValueError, "tasks[0]: must be from 0 to 1, but is 2"),
            ({"robots": [0], "travel": np.ones((2, 2))}, ValueError, "tasks[0]: is a point, but robots[0] is a number"),
            ({"robots": read(HERE / "yard.txt")}, ValueError, "tasks and travel: must not be given"),
            ({"seconds": 1}, ValueError, "rounds: must not be given together with seconds"),
            ({"seconds": math.nan, "rounds": None}, ValueError, "seconds: must be from 0"),
            ({"rounds": 1.5}, TypeError, "rounds: must be an integer"),
            ({"seed": -1}, ValueError, "seed: must be from 0"),
            ({"threads": 0}, ValueError, "threads: must be from 1"),
            ({"objective": "time"}, ValueError, "objective: there is no 'time': choose from distance, robots"),
        ]
        for changes, kind, message in cases:
            with self.subTest(message), self.assertRaisesRegex(kind, f"^{re.escape(message)}"):
                solve(**{"robots": one, "tasks": one, "rounds": 0, **changes})

    def test_files(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "yard.txt")
            with self.assertRaisesRegex(FileNotFoundError, r"yard\.txt"):
                read(path)
            path.write_text((HERE / "yard.txt").read_text() + "25 1 1\n")
            with self.assertRaisesRegex(ValueError, r"yard\.txt:35: "):
                read(path)


class Interpreter(unittest.TestCase):
    def test_other_threads_run_during_a_search(self) -> None:
        self.assertLess(longest_stall(lambda: solve(ROBOTS, TASKS, seconds=1)), 0.5)

    def test_ctrl_c_ends_a_search(self) -> None:
        prepare = "points = np.random.default_rng(1).random((600, 2))"
        for options in ("seconds=1e5", "rounds=10**12, threads=2", "seconds=1e5, objective='robots'"):
            printed = interrupt(prepare, f"fleet_core.solve(points[:20], points[20:], {options})")
            self.assertEqual(printed, "interrupted, then 5.0", options)

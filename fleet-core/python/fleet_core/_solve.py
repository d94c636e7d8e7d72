"""The search for routes."""

from __future__ import annotations

import os
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any, Literal

import numpy as np
from numpy.typing import ArrayLike, NDArray

from ._native import Problem
from ._problem import Place, Robot, Stop, Task, problem_of
from ._values import number, whole


@dataclass(frozen=True, eq=False)
class Plan:
    """The routes of all robots. Robots and tasks are named by their index, from 0."""

    routes: list[list[int]]
    """For each robot the task of each stop, in order. A task with a pickup and a delivery is there twice."""
    times: list[NDArray[np.float64]] = field(repr=False)
    """For each robot a row for each stop: when it arrives, when the work begins, and when that ends."""
    distances: NDArray[np.float64] = field(repr=False)
    """The length of each robot's route."""
    unserved: dict[int, dict[str, list[int]]]
    """The tasks that are left out. Each has its reasons, such as "cannot carry it", and each reason its robots."""
    cost: float
    """What the objective asks for: `makespan`, `tardiness`, or else `distance`."""
    distance: float
    """The length of all routes."""
    makespan: float
    """When the last route ends."""
    tardiness: float
    """The seconds that tasks end after they are due, weighted by their priority."""
    rounds: int
    """The rounds that the search has made."""
    seconds: float
    """The time that the search has taken."""


def read(
    path: str | os.PathLike[str],
    *,
    format: Literal["mdvrp", "vrptw", "pdptw", "taptc", "vrplib"] | None = None,
    rounding: Literal["none", "family", "nearest", "tenths"] = "none",
) -> Problem:
    """Reads a published problem as the program `solve` does, and tells the format from the content.

    It may be one of Solomon, Gehring & Homberger, Cordeau, Li & Lim, VRPLIB or TSPLIB, or have tasks with deadlines.
    Raises OSError if the file cannot be read, and ValueError with the number of a wrong line.
    """
    return Problem.read(path, format, rounding)


def solve(
    robots: Problem | NDArray[Any] | Iterable[Robot | Place],
    tasks: NDArray[Any] | Iterable[Task | Stop | Place] | None = None,
    travel: ArrayLike | None = None,
    seconds: float | None = None,
    *,
    rounds: int | None = None,
    seed: int = 1,
    objective: Literal["distance", "robots", "served", "makespan", "tardiness"] | None = None,
    threads: int = 1,
) -> Plan:
    """Plans a route for each robot. Other threads run meanwhile, and Ctrl-C ends the search.

    Args:
        robots: an array of shape (n, 2), or a list of points or of `Robot`. Or a whole problem from `read`.
        tasks: an array of shape (n, 2), or a list of points, `Stop` or `Task`.
        travel: `travel[a, b]` is the metres of the shortest way from place a to place b, also if that leads through other
            places, or inf if there is no way. The diagonal counts as 0.
            Places may then be integers that name its rows. If they are points, it has a row for each robot, then for
            each stop of each task, then for each `Robot.end`. Without it, ways are straight lines.
        seconds: how long to search. 1 by default.
        rounds: how many rounds to search, instead of `seconds`. Then the plan is the same on every machine.
        seed: what all random choices come from.
        objective: what to minimise once as many tasks as possible are served. By default "distance", or that of the file.
        threads: in a large problem each searches a part. In a small one each searches the whole, and the best plan counts.

    Raises TypeError or ValueError for a wrong argument, with the field and the index.
    """
    if seconds is not None and rounds is not None:
        raise ValueError("rounds: must not be given together with seconds")
    if not isinstance(robots, Problem):
        problem = problem_of(robots, tasks, travel)
    elif tasks is None and travel is None:
        problem = robots
    else:
        raise ValueError("tasks and travel: must not be given together with a problem, which has its own")
    found = problem._search(
        None if objective is None else str(objective),
        1.0 if seconds is None else number("seconds", seconds, 0, 1e6),
        None if rounds is None else whole("rounds", rounds, 0, 10**12),
        whole("seed", seed, 0, 2**64 - 1),
        whole("threads", threads, 1, 256),
    )
    found["times"] = [np.array(times, dtype=np.float64).reshape(-1, 3) for times in found["times"]]
    found["distances"] = np.array(found["distances"], dtype=np.float64)
    return Plan(**found)

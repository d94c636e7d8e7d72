"""A whole fleet in simulated time."""

from __future__ import annotations

import json
import os
import reprlib
import tempfile
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any, Callable, Literal, NamedTuple, Union

from . import _native
from ._native import Candidate, OpenTask, View

Proposals = Union[Mapping[Any, Any], Iterable[tuple[Union[str, OpenTask], Union[str, Candidate, None]]], None]
Allocator = Callable[[View], Proposals]
"""Returns a dict from tasks to robots, or pairs of a task and a robot. Each is named by its `id`, or is the object itself.

A task that is not named, or whose robot is None, stays open.
"""


class Broken(NamedTuple):
    """The first time that a promise was broken."""

    promise: str
    """Its number in the manual, such as "L5"."""
    at: float
    what: str


class Rejected(NamedTuple):
    """A proposal that came to nothing."""

    at: float
    task: str
    robot: str
    why: str


class Result:
    """What a run has come to."""

    def __init__(self, outcome: _native.Outcome) -> None:
        self._outcome = outcome
        self.summary: dict[str, Any] = json.loads(outcome.json)
        """What `simulate --json` prints."""
        self.broken: list[Broken] = [Broken(*one) for one in outcome.broken]
        """The promises that were broken. L3, L5 and L7 depend on the allocator. See also `unchecked`."""
        self.unchecked: dict[str, str] = outcome.unchecked
        """The promises of progress, L3 and L5, that this run could not check in full, each with the reasons."""
        self.rejected: list[Rejected] = [Rejected(*one) for one in outcome.rejected]
        """The first 1,000 proposals that came to nothing."""
        self.rejections: dict[str, int] = outcome.counts
        """How many proposals came to nothing, for each reason."""

    def write_report(self, path: str | os.PathLike[str]) -> None:
        """Writes the report, an HTML file that needs nothing else."""
        self._outcome.write_report(path)

    @property
    def report(self) -> str:
        """The report, as the text of an HTML page."""
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "report.html")
            self.write_report(path)
            return path.read_text(encoding="utf-8")

    def __repr__(self) -> str:
        tasks, broken = self.summary["tasks"], [one.promise for one in self.broken]
        rejected = sum(self.rejections.values())
        promises = f"broken promises {broken}, unchecked {list(self.unchecked)}"
        return f"<Result: {tasks['done']} of {tasks['total']} tasks done, {promises}, {rejected} rejected>"


class Simulation:
    """A scenario, ready to be run any number of times. The same scenario, options and seed give the same run.

    `scenario` is a file that the program `simulate` reads, or the name of a bundled scenario: a string without a dot or
    a slash. The other arguments are the options of that program. What is None is as the scenario says.
    """

    def __init__(
        self,
        scenario: str | os.PathLike[str] = "warehouse",
        *,
        seed: int | None = None,
        duration: float | None = None,
        strategy: Literal["centralized", "distributed", "hybrid"] | None = None,
        algorithm: str | None = None,
        priority: str | None = None,
        objective: str | None = None,
        topology: str | float | None = None,
        fading: str | None = None,
        loss: float | None = None,
        duplicate: float | None = None,
        reorder: float | None = None,
        delay: tuple[float, float] | None = None,
        robots: int | None = None,
        tasks: int | str | os.PathLike[str] | None = None,
        kind: Literal["visit", "delivery", "errands"] | None = None,
        robot: Sequence[str | os.PathLike[str]] = (),
        map: str | os.PathLike[str] | None = None,
        start: str | None = None,
    ) -> None:
        options = {
            "seed": seed,
            "duration": duration,
            "strategy": strategy,
            "algorithm": algorithm,
            "priority": priority,
            "objective": objective,
            "topology": topology,
            "fading": fading,
            "loss": loss,
            "duplicate": duplicate,
            "reorder": reorder,
            "delay": ",".join(text(end) for end in delay) if isinstance(delay, Iterable) else delay,
            "robots": robots,
            "tasks": tasks,
            "kind": kind,
            "map": map,
            "start": start,
        }
        arguments = [f"--{name}={text(value)}" for name, value in options.items() if value is not None]
        arguments += [f"--robot={text(file)}" for file in ([robot] if isinstance(robot, (str, os.PathLike)) else robot)]
        if isinstance(scenario, str) and not {".", "/", os.sep} & set(scenario):
            arguments.append(f"--scenario={scenario}")
        else:
            os.stat(scenario)  # raises the error that Python has for a missing file
            arguments += ["--", os.fspath(scenario)]
        self._simulation = _native.Simulation(arguments)
        self.notes: list[str] = self._simulation.notes
        """What you should know of how the files were read."""

    def run(self, allocator: Allocator | None = None) -> Result:
        """Runs the scenario, and checks the promises after each step. Other threads run meanwhile, and Ctrl-C ends the run.

        With an `allocator`, the coordinator awards tasks as that proposes. This needs the strategy "centralized". It is called
        in this thread, and simulated time stands still meanwhile. Its exceptions end the run, and are raised here.
        """
        if allocator is not None and not callable(allocator):
            raise TypeError(f"allocator: must be a function of a view, but is {reprlib.repr(allocator)}")
        return Result(self._simulation.run(None if allocator is None else partial(ask, allocator)))


def text(value: object) -> str:
    return str(os.fspath(value) if isinstance(value, os.PathLike) else value)


def ask(allocator: Allocator, view: View) -> list[tuple[str, str]]:
    """Calls an allocator, and returns the names of what it proposes."""
    proposals: object = allocator(view)
    if proposals is None:
        return []
    pairs = proposals.items() if isinstance(proposals, Mapping) else proposals
    if not isinstance(pairs, Iterable):
        raise TypeError(f"allocator: must return a dict or pairs of a task and a robot, but returned {reprlib.repr(pairs)}")
    named = []
    for k, pair in enumerate(pairs):
        if not isinstance(pair, (tuple, list)) or len(pair) != 2:
            raise TypeError(f"allocator: proposal {k} must be a task and a robot, but is {reprlib.repr(pair)}")
        if pair[1] is not None:
            named.append((name(pair[0]), name(pair[1])))
    return named


def name(named: object) -> str:
    if isinstance(named, (OpenTask, Candidate)):
        return named.id
    # In brackets, an index cannot be taken for a name that is a number.
    return str(named) if isinstance(named, str) else f"<{reprlib.repr(named)}>"

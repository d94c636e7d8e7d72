import os
from collections.abc import Callable, Sequence
from typing import Any, Literal, final

import numpy as np
from numpy.typing import NDArray

__all__ = ["Candidate", "OpenTask", "Outcome", "Problem", "Simulation", "View", "__version__"]

__version__: str

@final
class Problem:
    """A published problem, from `read`. Pass it to `solve`."""

    @staticmethod
    def read(path: str | os.PathLike[str], format: str | None, rounding: str) -> Problem: ...
    @staticmethod
    def of(points: NDArray[np.float64], robots: list[Any], tasks: list[Any], travel: NDArray[np.float64] | None) -> Problem: ...
    def _search(self, objective: str | None, seconds: float, rounds: int | None, seed: int, threads: int) -> dict[str, Any]: ...
    @property
    def name(self) -> str: ...
    @property
    def notes(self) -> list[str]:
        """What you should know of how the file was read."""
    @property
    def ids(self) -> list[int]:
        """The number that the file gives each task."""
    @property
    def robots(self) -> NDArray[np.float64]:
        """The x and y at which each robot starts."""
    @property
    def tasks(self) -> NDArray[np.float64]:
        """The x and y of the first stop of each task."""

@final
class View:
    """The fleet as the coordinator knows it. What it knows of a robot is as old as the robot's last heartbeat."""

    @property
    def now(self) -> float:
        """The simulated seconds since the start."""
    @property
    def open(self) -> list[OpenTask]:
        """The tasks that wait for a robot, the most urgent first. Never empty, and cut after the first 4,096."""
    @property
    def robots(self) -> list[Candidate]:
        """The robots that answer and take tasks. Never empty."""
    def distance(self, start: Sequence[float], end: Sequence[float]) -> float:
        """The metres between two points on the scenario's map, or inf if there is no way."""

@final
class OpenTask:
    """A task that waits for a robot."""

    @property
    def id(self) -> str:
        """Its name in the scenario."""
    @property
    def stops(self) -> list[tuple[float, float]]: ...
    @property
    def service(self) -> list[float]:
        """The seconds of work at each stop."""
    @property
    def loads(self) -> list[list[float]]:
        """What is picked up at each stop, in each dimension. Negative if it is put down."""
    @property
    def needs(self) -> set[str]: ...
    @property
    def priority(self) -> Literal["low", "normal", "high", "critical"]: ...
    @property
    def since(self) -> float:
        """When it was submitted, or when it is released if that is later."""
    @property
    def due(self) -> float | None: ...
    @property
    def deadline(self) -> float | None: ...
    @property
    def barred(self) -> dict[str, str]:
        """The robots that have refused it or failed at it a short while ago, each with the reason."""
    def suits(self, robot: Candidate) -> bool:
        """Whether the robot has the abilities and the room, and is not barred. It may still refuse, as for its battery."""

@final
class Candidate:
    """A robot that takes tasks."""

    @property
    def id(self) -> str:
        """Its name in the scenario."""
    @property
    def position(self) -> tuple[float, float]: ...
    @property
    def speed(self) -> float: ...
    @property
    def abilities(self) -> set[str]: ...
    @property
    def capacity(self) -> list[float]: ...
    @property
    def battery(self) -> float | None:
        """Its charge from 0 to 1, or None if it has no battery."""
    @property
    def tasks(self) -> list[str]:
        """The tasks that it has, or has been awarded. Not in the order of its route."""
    @property
    def room(self) -> int:
        """How many more tasks it may have."""
    @property
    def free_at(self) -> tuple[float, float]:
        """Where it will have finished the tasks that it had at its last heartbeat."""
    @property
    def free_in(self) -> float:
        """The seconds until then."""

@final
class Simulation:
    def __new__(cls, arguments: list[str]) -> Simulation: ...
    @property
    def notes(self) -> list[str]: ...
    def run(self, allocator: Callable[[View], list[tuple[str, str]]] | None) -> Outcome: ...

@final
class Outcome:
    @property
    def json(self) -> str: ...
    @property
    def broken(self) -> list[tuple[str, float, str]]: ...
    @property
    def unchecked(self) -> dict[str, str]: ...
    @property
    def rejected(self) -> list[tuple[float, str, str, str]]: ...
    @property
    def counts(self) -> dict[str, int]: ...
    def write_report(self, path: str | os.PathLike[str]) -> None: ...

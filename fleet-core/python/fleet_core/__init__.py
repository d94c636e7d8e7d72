"""Plans routes for robots, and simulates fleets under faults.

>>> plan = solve([(0, 0), (10, 0)], [(1, 0), (9, 0), (2, 0)], rounds=100)
>>> plan.routes, plan.cost
([[0, 2], [1]], 3.0)

Units are metres and seconds.
"""

from ._native import Candidate, OpenTask, Problem, View, __version__
from ._problem import Robot, Stop, Task
from ._simulation import Allocator, Broken, Rejected, Result, Simulation
from ._solve import Plan, read, solve

__all__ = [
    "Allocator",
    "Broken",
    "Candidate",
    "OpenTask",
    "Plan",
    "Problem",
    "Rejected",
    "Result",
    "Robot",
    "Simulation",
    "Stop",
    "Task",
    "View",
    "__version__",
    "read",
    "solve",
]

"""The rules that tie several numbers of a trajectory, a corridor or an ellipse together."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterator

from .rules import V20, V30, Json, Problem, label

# One millimetre, and a little for rounding.
TOLERANCE = 0.001 + 1e-9


def distance(one: Json, other: Json) -> float:
    return math.hypot(one["x"] - other["x"], one["y"] - other["y"])


def check_geometry(elements: list[Json], version: str) -> Iterator[Problem]:
    if version == V30:
        for node in elements[::2]:
            ellipse = node.get("nodePosition", {}).get("allowedDeviationXY")
            if ellipse and ellipse["a"] < ellipse["b"]:
                yield Problem("ellipse", f"{label(node)} has a major axis a that is shorter than b")
    for index in range(1, len(elements), 2):
        edge = elements[index]
        if version != V20 and "corridor" in edge and edge["corridor"]["leftWidth"] == edge["corridor"]["rightWidth"] == 0:
            yield Problem("corridor", f"{label(edge)} has a corridor of no width, which must be left out")
        if "trajectory" not in edge:
            continue
        if fault := _curve_fault(edge["trajectory"], version):
            yield Problem("trajectory", f"{label(edge)} has {fault}")
            continue
        points = edge["trajectory"]["controlPoints"]
        for node, point in ((elements[index - 1], points[0]), (elements[index + 1], points[-1])):
            if "nodePosition" in node and not _reaches(point, node["nodePosition"]):
                yield Problem("trajectory-ends", f"the trajectory of {label(edge)} does not reach {label(node)}")


def _reaches(point: Json, position: Json) -> bool:
    deviation = position.get("allowedDeviationXY", 0)
    radius: float = deviation["a"] if type(deviation) is dict else deviation
    return distance(point, position) <= max(radius, TOLERANCE)


def _curve_fault(curve: Json, version: str) -> str | None:
    degree, points, knots = curve.get("degree", 1), len(curve["controlPoints"]), curve.get("knotVector")
    if points <= degree:
        return f"{points} control points, too few for degree {degree}"
    if knots is None:
        return None
    if len(knots) != points + degree + 1:
        return f"{len(knots)} knots in place of {points + degree + 1}"
    if knots != sorted(knots):
        return "knots that decrease"
    return _repeats_fault(list(Counter(knots).values()), degree) if version == V30 else None


def _repeats_fault(repeats: list[int], degree: int) -> str | None:
    if not repeats[0] == repeats[-1] == degree + 1:
        return f"a first or last knot that does not occur {degree + 1} times"
    if any(count > degree for count in repeats[1:-1]):
        return f"an inner knot that occurs more than {degree} times"
    return None

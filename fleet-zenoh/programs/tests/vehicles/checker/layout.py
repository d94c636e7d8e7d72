"""The rules that compare an order with a LIF file."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass

from .geometry import TOLERANCE, distance
from .rules import Json, Problem, label

# These belong to a task. A vehicle that only passes by does not do them.
_TASK_ACTIONS = ("pick", "drop", "startCharging")


@dataclass(frozen=True)
class _Entry:
    """A node or an edge of the file, with the required actions for each vehicle type that may use it."""

    source: Json
    types: dict[str, Counter[str]]


def _entry(source: Json, properties: str) -> _Entry:
    types = {
        item["vehicleTypeId"]: Counter(
            action["actionType"]
            for action in item.get("actions") or ()
            if action.get("requirementType") == "REQUIRED" and action["actionType"] not in _TASK_ACTIONS
        )
        for item in source.get(properties) or ()
    }
    return _Entry(source, types)


class Layout:
    """All layouts of a file as one graph, since an edge may lead from one to another."""

    def __init__(self, file: Json) -> None:
        self._nodes: dict[str, _Entry] = {}
        self._edges: dict[str, _Entry] = {}
        self._stations: set[str] = set()
        for layout in file["layouts"]:
            self._nodes |= {node["nodeId"]: _entry(node, "vehicleTypeNodeProperties") for node in layout.get("nodes") or ()}
            self._edges |= {edge["edgeId"]: _entry(edge, "vehicleTypeEdgeProperties") for edge in layout.get("edges") or ()}
            for station in layout.get("stations") or ():
                self._stations.update(station.get("interactionNodeIds") or ())

    def check(self, elements: list[Json], vehicle_type: str | None) -> list[Problem]:
        problems: list[Problem] = []
        for index, element in enumerate(elements):
            kind, entries = ("edge", self._edges) if index % 2 else ("node", self._nodes)
            entry = entries.get(element[kind + "Id"])
            if entry is None:
                problems.append(Problem("layout-" + kind, f"{label(element)} is not in the layout"))
                continue
            if kind == "edge":
                ends = (entry.source["startNodeId"], entry.source["endNodeId"])
                actual = (elements[index - 1]["nodeId"], elements[index + 1]["nodeId"])
                if ends != actual:
                    problems.append(Problem("layout-ends", f"{label(element)} lies between {actual}, but its ends are {ends}"))
            elif "nodePosition" in element:
                problems += _check_position(element, entry.source)
            if vehicle_type is None or not entry.types:
                continue
            required = entry.types.get(vehicle_type)
            if required is None:
                problems.append(Problem("layout-type", f"{label(element)} has no properties for {vehicle_type!r}"))
            elif required and index and element["released"] and (kind == "edge" or element["nodeId"] not in self._stations):
                problems += _check_required(element, required)
        return problems


def _check_position(node: Json, source: Json) -> Iterator[Problem]:
    position = node["nodePosition"]
    if "nodePosition" in source and (off := distance(position, source["nodePosition"])) > TOLERANCE:
        yield Problem("layout-position", f"{label(node)} is {off:.4f} m from its place")
    if source.get("mapId") and position["mapId"] != source["mapId"]:
        yield Problem("layout-map", f"{label(node)} is on the map {position['mapId']!r}, not {source['mapId']!r}")


def _check_required(element: Json, required: Counter[str]) -> Iterator[Problem]:
    kinds = [action["actionType"] for action in element["actions"]]
    for kind, count in required.items():
        if kinds.count(kind) != count:
            yield Problem("layout-action", f"{label(element)} has {kind} {kinds.count(kind)} times, the layout requires {count}")

"""Valid messages and a layout for the tests. The nodes a to e lie on a line, one metre apart."""

from __future__ import annotations

import copy
from typing import Any

from .rules import V30, Json

GONE = object()


def action(kind: str, key: str = "x", **parameters: Any) -> Json:
    pairs = [{"key": name, "value": value} for name, value in parameters.items()]
    return {"actionType": kind, "actionId": key, "blockingType": "NONE", "actionParameters": pairs}


def _header(version: str) -> Json:
    return {"headerId": 0, "timestamp": "2030-01-31T08:00:00.12Z", "version": version, "manufacturer": "m", "serialNumber": "s"}


def _point(name: str) -> Json:
    return {"x": float("abcde".index(name)), "y": 0.0}


def order(version: str, way: str = "ABc", update: int = 0, first: int = 0, name: str = "o") -> Json:
    """An order along the letters of `way`. Capitals are released. Node b and the edge to c have an action."""
    nodes: list[Json] = []
    edges: list[Json] = []
    for index, letter in enumerate(way):
        here, sequence, released = letter.lower(), first + 2 * index, letter.isupper()
        if nodes:
            start = nodes[-1]["nodeId"]
            ends = {} if version == V30 else {"startNodeId": start, "endNodeId": here}
            actions = [action("horn", f"{name}.horn")] if here == "c" else []
            edges.append({"edgeId": start + here, "sequenceId": sequence - 1, "released": released, "actions": actions, **ends})
        actions = [action("door", f"{name}.door")] if here == "b" else []
        position = {**_point(here), "mapId": "floor"}
        nodes.append({"nodeId": here, "sequenceId": sequence, "released": released, "actions": actions, "nodePosition": position})
    return {**_header(version), "orderId": name, "orderUpdateId": update, "nodes": nodes, "edges": edges}


def instant(version: str, *actions: Json) -> Json:
    return {**_header(version), "actions": list(actions)}


def curve(degree: int, knots: list[float], *xs: float) -> Json:
    return {"degree": degree, "knotVector": knots, "controlPoints": [{"x": x, "y": 0} for x in xs]}


def layout() -> Json:
    """Trucks may go from a to d, and must do the actions that `order` has. Node e has no properties."""

    def properties(*kinds: str) -> list[Json]:
        return [{"vehicleTypeId": "truck", "actions": [{"actionType": kind, "requirementType": "REQUIRED"} for kind in kinds]}]

    on_nodes = {"a": properties("door"), "b": properties("door"), "c": properties("pick"), "d": properties("door"), "e": []}
    on_edges = {"ab": properties(), "bc": properties("horn"), "cd": properties(), "de": []}
    nodes = [
        {"nodeId": name, "mapId": "floor", "nodePosition": _point(name), "vehicleTypeNodeProperties": value}
        for name, value in on_nodes.items()
    ]
    edges = [
        {"edgeId": name, "startNodeId": name[0], "endNodeId": name[1], "vehicleTypeEdgeProperties": value}
        for name, value in on_edges.items()
    ]
    return {"layouts": [{"nodes": nodes, "edges": edges, "stations": [{"stationId": "dock", "interactionNodeIds": ["d"]}]}]}


def edit(original: Json, path: str, value: Any) -> Json:
    """A copy with another value at a path like "nodes.0.released". GONE removes the value."""
    result = copy.deepcopy(original)
    *steps, last = [int(step) if step.isdigit() else step for step in path.split(".")]
    parent: Any = result
    for step in steps:
        parent = parent[step]
    if value is GONE:
        del parent[last]
    else:
        parent[last] = value
    return result


def topic(message: Json) -> str:
    return f"vda/v{message['version'][0]}/m/{message['serialNumber']}/{'instantActions' if 'actions' in message else 'order'}"

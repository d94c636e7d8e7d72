"""The fields of the two messages in each version. Where a schema and the text differ, this follows the text."""

from __future__ import annotations

import operator
from typing import Any

from .rules import V20, V21, V30, VERSIONS
from .shapes import ANGLE, BOOLEAN, NOT_NEGATIVE, NUMBER, PI, STRING, UINT32, Alias, Array, Fields, Shape, Table, enum, number

HEADER: Fields = {"headerId": UINT32, "timestamp": STRING, "version": STRING, "manufacturer": STRING, "serialNumber": STRING}

# In a state, an empty id stands for no order or no node.
_ID = Shape("a string that is not empty", (str,), bool)
_PARAMETER = Table({"key": STRING, "value": Shape("a value other than null", (str, float, int, bool, list, dict))})


def _same_deviation(alias: Any, standard: Any) -> bool:
    """The alias is older than the ellipse, so it may be a radius beside one."""
    return bool(alias == standard) or (type(standard) is dict and type(alias) in (float, int) and alias >= 0)


def _same_actions(alias: Any, standard: Any) -> bool:
    def ids(actions: list[Any]) -> list[Any]:
        return [action.get("actionId") if type(action) is dict else action for action in actions]

    return type(alias) is list and type(standard) is list and ids(alias) == ids(standard)


def _actions(version: str) -> Array:
    optional: Fields = {"actionParameters": Array(_PARAMETER)}
    if version == V30:
        blocking = enum("NONE", "SINGLE", "SOFT", "HARD")
        optional |= {"actionDescriptor": STRING, "retriable": BOOLEAN}
    else:
        blocking = enum("NONE", "SOFT", "HARD")
        optional |= {"actionDescription": STRING}
    required: Fields = {"actionType": STRING, "actionId": STRING, "blockingType": blocking}
    return Array(Table(required, optional, {"actionName": Alias("actionType", operator.eq)}))


def _position(version: str) -> Table:
    optional: Fields = {"theta": ANGLE, "allowedDeviationTheta": number(0, PI, "an angle from 0 to pi")}
    if version == V30:
        optional |= {"allowedDeviationXY": Table({"a": NOT_NEGATIVE, "b": NOT_NEGATIVE, "theta": ANGLE})}
    else:
        optional |= {"allowedDeviationXY": NOT_NEGATIVE, "mapDescription": STRING}
    aliases = {"allowedDeviationXy": Alias("allowedDeviationXY", _same_deviation)}
    return Table({"x": NUMBER, "y": NUMBER, "mapId": STRING}, optional, aliases)


def _node(version: str) -> Table:
    return Table(
        {"nodeId": _ID, "sequenceId": UINT32, "released": BOOLEAN, "actions": _actions(version)},
        {"nodePosition": _position(version), "nodeDescriptor" if version == V30 else "nodeDescription": STRING},
    )


def _trajectory(version: str) -> Table:
    positive = Shape("a number above 0", (float, int), lambda value: 0 < value < float("inf"))
    points = Array(Table({"x": NUMBER, "y": NUMBER}, {"weight": NOT_NEGATIVE if version == V21 else positive}))
    knots = Array(number(0, 1, "a number from 0 to 1"))
    types = (int,) if version == V30 else (int, float)
    degree = Shape("a whole number of at least 1", types, lambda value: 1 <= value < 2**32 and value % 1 == 0)
    if version == V30:
        return Table({"controlPoints": points}, {"degree": degree, "knotVector": knots})
    return Table({"controlPoints": points, "degree": degree, "knotVector": knots})


def _edge(version: str) -> Table:
    required: Fields = {"edgeId": STRING, "sequenceId": UINT32, "released": BOOLEAN, "actions": _actions(version)}
    optional: Fields = {
        "orientation": ANGLE,
        "orientationType": enum("GLOBAL", "TANGENTIAL"),
        "direction": STRING,
        "trajectory": _trajectory(version),
        "length": NUMBER,
    }
    widths: Fields = {"leftWidth": NOT_NEGATIVE, "rightWidth": NOT_NEGATIVE}
    if version == V30:
        corridor: Fields = {
            "corridorReferencePoint": enum("KINEMATIC_CENTER", "CONTOUR"),
            "releaseRequired": BOOLEAN,
            "releaseLossBehavior": enum("STOP", "RETURN"),
        }
        limits = ["maximumSpeed", "maximumMobileRobotHeight", "minimumLoadHandlingDeviceHeight", "maximumRotationSpeed"]
        optional |= {"edgeDescriptor": STRING, "reachOrientationBeforeEntering": BOOLEAN, "corridor": Table(widths, corridor)}
    else:
        limits = ["maxSpeed", "maxHeight", "minHeight", "maxRotationSpeed"]
        required |= {"startNodeId": STRING, "endNodeId": STRING}
        optional |= {"edgeDescription": STRING, "rotationAllowed": BOOLEAN}
        if version != V20:
            optional |= {"corridor": Table(widths, {"corridorRefPoint": enum("KINEMATICCENTER", "CONTOUR")})}
    return Table(required, {**optional, **dict.fromkeys(limits, NUMBER)})


def _order(version: str) -> Table:
    return Table(
        {**HEADER, "orderId": _ID, "orderUpdateId": UINT32, "nodes": Array(_node(version)), "edges": Array(_edge(version))},
        {"orderDescription" if version == V30 else "zoneSetId": STRING},
    )


def _instant_actions(version: str) -> Table:
    return Table({**HEADER, "actions": _actions(version)}, aliases={"instantActions": Alias("actions", _same_actions)})


MESSAGES = {
    "order": {version: _order(version) for version in VERSIONS},
    "instantActions": {version: _instant_actions(version) for version in VERSIONS},
}

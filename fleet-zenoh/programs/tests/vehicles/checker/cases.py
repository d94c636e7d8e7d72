"""Runs of messages for the tests. The last message of each breaks one rule, or none."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from .rules import V20, V30, Json
from .samples import GONE, action, curve, edit, instant, layout, order


@dataclass
class Case:
    rule: str | None
    messages: list[Json]
    topic: str | None = None
    layout: Json | None = None
    vehicle_type: str | None = "truck"


def cases(v: str) -> Iterator[Case]:
    for group in (_fields, _geometry, _actions, _updates, _layout):
        yield from group(v)


def _edited(v: str, rule: str | None, path: str, value: Any) -> Case:
    return Case(rule, [edit(order(v), path, value)])


def _fields(v: str) -> Iterator[Case]:
    good, door, pause = order(v), "nodes.1.actions.0.", instant(v, action("startPause"))
    yield _edited(v, "version", "version", "1.1.0")
    yield _edited(v, "timestamp", "timestamp", "2030-01-31T08:00:00+01:00")
    yield _edited(v, "timestamp", "timestamp", "2030-02-31T08:00:00.00Z")
    yield _edited(v, "serial-number", "serialNumber", "s 1")
    yield Case("topic", [good], topic=f"vda/v{v[0]}/m/other/order")
    yield Case("topic-version", [good], topic="vda/v1/m/s/order")
    later = edit(good, "timestamp", "2030-01-31T08:00:01.00Z")
    yield Case("header-id", [edit(good, "headerId", 5), edit(later, "headerId", 5)])
    yield Case(None, [edit(good, "headerId", 5), later])
    yield _edited(v, "missing-field", "nodes.0.nodePosition.mapId", GONE)
    yield _edited(v, "field-type", "orderUpdateId", False)
    yield _edited(v, "field-type", "edges.0.length", None)
    yield _edited(v, "field-value", "headerId", 2**32)
    yield _edited(v, "field-value", "nodes.0.nodePosition.theta", 3.15)
    yield _edited(v, "field-value", "nodes.0.nodePosition.x", float("nan"))
    yield _edited(v, None if v == V30 else "field-value", door + "blockingType", "SINGLE")
    yield _edited(v, "unknown-field" if v == V30 else None, "edges.0.maxSpeed", 1)
    yield _edited(v, None if v == V30 else "unknown-field", "edges.0.maximumSpeed", 1)
    yield _edited(v, None, door + "actionName", "door")
    yield _edited(v, "alias", door + "actionName", "gate")
    radius = edit(good, "nodes.0.nodePosition.allowedDeviationXy", 1)
    yield Case("alias", [radius])
    yield Case(None, [edit(radius, "nodes.0.nodePosition.allowedDeviationXY", {"a": 1, "b": 1, "theta": 0} if v == V30 else 1)])
    yield Case(None, [edit(pause, "instantActions", pause["actions"])])
    yield Case("alias", [edit(pause, "instantActions", [])])
    yield _edited(v, "count", "edges.1", GONE)
    yield Case("count", [order(v, "")])
    yield _edited(v, "sequence", "edges.1.sequenceId", 5)
    yield _edited(v, "released", "edges.1.released", True)
    yield _edited(v, "released", "nodes.2.released", True)
    yield Case("released", [order(v, "ab")])
    yield _edited(v, "unknown-field" if v == V30 else "edge-ends", "edges.0.endNodeId", "c")


def _geometry(v: str) -> Iterator[Case]:
    path, clamped = "edges.0.trajectory", "trajectory" if v == V30 else None
    yield _edited(v, None, path, curve(2, [0, 0, 0, 1, 1, 1], 0, 0.5, 1))
    yield _edited(v, "trajectory", path, curve(1, [0, 0, 1], 0, 1))
    yield _edited(v, "trajectory", path, curve(1, [1, 1, 0, 0], 0, 1))
    yield _edited(v, "trajectory", path, curve(2, [0, 0, 0, 1, 1], 0, 1))
    yield _edited(v, clamped, path, curve(1, [0, 0.2, 0.8, 1], 0, 1))
    yield _edited(v, clamped, path, curve(1, [0, 0, 0.5, 0.5, 1, 1], 0, 0.3, 0.6, 1))
    yield _edited(v, "trajectory-ends", path, curve(1, [0, 0, 1, 1], 1e-4, 0.9))
    yield _edited(v, "unknown-field" if v == V20 else "corridor", "edges.0.corridor", {"leftWidth": 0, "rightWidth": 0})
    yield _edited(
        v, "ellipse" if v == V30 else "field-type", "nodes.0.nodePosition.allowedDeviationXY", {"a": 1, "b": 2, "theta": 0}
    )


def _actions(v: str) -> Iterator[Case]:
    name, other = ("initializePosition", "initPosition") if v == V30 else ("initPosition", "initializePosition")
    pose = instant(v, action(name, x=1, y=2.5, theta=0, mapId="floor", lastNodeId="a"))
    yield Case(None, [pose, pose])
    yield Case("action-parameter", [edit(pose, "actions.0.actionParameters.4", GONE)])
    yield Case("action-parameter", [edit(pose, "actions.0.actionParameters.0.value", "1")])
    yield Case("action-name", [edit(pose, "actions.0.actionType", other)])
    yield Case("instant-blocking" if v == V30 else None, [edit(pose, "actions.0.blockingType", "HARD")])
    yield Case("action-scope", [instant(v, action("pick"))])
    yield _edited(v, "action-scope", "nodes.0.actions", [action("cancelOrder")])
    yield _edited(v, "action-scope", "edges.0.actions", [action("startCharging")])
    yield _edited(v, "action-id", "nodes.2.actions", [action("drop", "o.horn")])
    yield Case("action-id", [pose, instant(v, action("startPause"))])
    yield Case("action-id", [order(v), instant(v, action("startPause", "o.horn"))])
    yield Case("action-id", [order(v, "AB"), edit(order(v, "B"), "orderId", "p")])
    yield Case("action-id", [order(v), edit(order(v, "BC", 1, 2), "nodes.1.actions", [action("drop", "o.door")])])


def _updates(v: str) -> Iterator[Case]:
    first, second, cancel = order(v), order(v, "BCd", 1, 2), instant(v, action("cancelOrder"))
    yield Case(None, [first, first, second, first, second, order(v, "CD", 5, 4), order(v, "DE", name="p")])
    yield Case(None, [first, edit(order(v, "AB"), "serialNumber", "t"), second])
    yield Case("first-update-id" if v == V30 else None, [order(v, update=1)])
    yield Case("first-sequence-id", [order(v, first=2)])
    yield Case("update-id", [first, order(v, "BC", 2, 2), order(v, "CD", 1, 4)])
    yield Case("stitch", [first, order(v, "CD", 2, 4)])
    yield Case("stitch", [first, order(v, "DE", 1, 2)])
    yield Case("stitch-changed", [first, edit(second, "nodes.0.actions", [])])
    yield Case("base-resent", [first, order(v, "ABC", 1)])
    yield Case("same-update", [first, order(v, "ABC")])
    yield Case("order-id-reused", [order(v, "A"), order(v, "A", name="p"), order(v, "A")])
    yield Case("update-after-cancel" if v == V30 else None, [first, cancel, second])
    yield Case(None, [cancel, first, cancel, second])
    yield Case(None, [first, instant(v, action("cancelOrder", orderId="p")), second])
    # A gap in the headerIds explains a missing message only if an orderUpdateId is missing too.
    yield Case(None, [first, edit(order(v, "CD", 2, 4), "headerId", 2)])
    yield Case(None, [edit(second, "headerId", 2)])
    yield Case("stitch", [first, edit(order(v, "CD", 1, 4), "headerId", 2)])


def _layout(v: str) -> Iterator[Case]:
    site, good, door = layout(), order(v, "ABCDE"), "nodes.1.actions"
    yield Case(None, [good], layout=site)
    yield Case("layout-node", [edit(order(v, "A"), "nodes.0.nodeId", "z")], layout=site)
    yield Case("layout-edge", [edit(good, "edges.0.edgeId", "z")], layout=site)
    yield Case("layout-ends", [edit(good, "edges.0.edgeId", "cd")], layout=site)
    yield Case(None, [edit(good, "nodes.1.nodePosition.y", 0.001)], layout=site)
    yield Case("layout-position", [edit(good, "nodes.1.nodePosition.y", 0.002)], layout=site)
    yield Case("layout-map", [edit(good, "nodes.1.nodePosition.mapId", "roof")], layout=site)
    yield Case("layout-type", [order(v, "DE")], layout=site, vehicle_type="cart")
    yield Case("layout-type", [good], layout=edit(site, "layouts.0.edges.0.vehicleTypeEdgeProperties.0.vehicleTypeId", "cart"))
    yield Case("layout-action", [edit(good, door, [])], layout=site)
    yield Case("layout-action", [edit(good, door, [action("door", "1"), action("door", "2")])], layout=site)
    yield Case("layout-action", [edit(good, "edges.1.actions", [])], layout=site)
    yield Case(None, [edit(good, door, [])], layout=site, vehicle_type=None)
    yield Case(None, [edit(order(v, "Ab"), door, [])], layout=site)

"""The predefined actions: where each may stand, and what parameters it takes."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from .rules import V20, V21, V30, Json, Problem
from .shapes import ANGLE, NUMBER, STRING, Array, Fields


@dataclass(frozen=True)
class _Action:
    places: tuple[str, ...]
    required: Fields = field(default_factory=dict)
    optional: Fields = field(default_factory=dict)


def _strings(*keys: str) -> Fields:
    return dict.fromkeys(keys, STRING)


_INSTANT = ("instant",)
_INSTANT_OR_NODE = ("instant", "node")
_NODE_OR_EDGE = ("node", "edge")

_SET_POSITION = _Action(_INSTANT_OR_NODE, {"x": NUMBER, "y": NUMBER, "theta": ANGLE, **_strings("mapId", "lastNodeId")})
_LOAD: Fields = {**_strings("lhd", "stationType", "stationName", "loadType", "loadId"), "height": NUMBER, "depth": NUMBER}

_SINCE_20 = {
    **dict.fromkeys(["startPause", "stopPause", "stateRequest", "cancelOrder"], _Action(_INSTANT)),
    **dict.fromkeys(["startCharging", "stopCharging"], _Action(_INSTANT_OR_NODE)),
    "logReport": _Action(_INSTANT, _strings("reason")),
    # 2.x does not mark stationType and loadType as optional. But its 6.8 asks for parameters only where they make sense.
    "pick": _Action(_NODE_OR_EDGE, optional={**_LOAD, "side": STRING}),
    "drop": _Action(_NODE_OR_EDGE, optional=_LOAD),
    "detectObject": _Action(_NODE_OR_EDGE, optional=_strings("objectType")),
    "finePositioning": _Action(_NODE_OR_EDGE, optional=_strings("stationType", "stationName")),
    "waitForTrigger": _Action(("node",), _strings("triggerType")),
}
_SINCE_21 = {
    "factsheetRequest": _Action(_INSTANT),
    "enableMap": _Action(_INSTANT_OR_NODE, _strings("mapId", "mapVersion")),
    "downloadMap": _Action(_INSTANT, _strings("mapId", "mapVersion", "mapDownloadLink"), _strings("mapHash")),
    "deleteMap": _Action(_INSTANT, _strings("mapId", "mapVersion")),
}
_SINCE_30 = {
    **dict.fromkeys(["stopHibernation", "shutdown", "trigger"], _Action(_INSTANT)),
    **dict.fromkeys(["clearInstantActions", "clearZoneActions"], _Action(_INSTANT_OR_NODE)),
    **dict.fromkeys(["retry", "skipRetry"], _Action(_INSTANT, _strings("actionId"))),
    "startHibernation": _Action(_INSTANT, optional=_strings("wakeUpTime")),
    "downloadZoneSet": _Action(_INSTANT, _strings("zoneSetId", "zoneSetDownloadLink"), _strings("zoneSetHash")),
    "enableZoneSet": _Action(_INSTANT_OR_NODE, _strings("zoneSetId")),
    "deleteZoneSet": _Action(_INSTANT, _strings("zoneSetId")),
    "waitForTrigger": _Action(("node",), {"triggerType": Array(STRING)}),
    "cancelOrder": _Action(_INSTANT, optional=_strings("orderId")),
    "updateCertificate": _Action(
        _INSTANT, _strings("service", "keyDownloadLink", "certificateDownloadLink"), _strings("certificateAuthorityDownloadLink")
    ),
}
_PREDEFINED = {
    V20: {**_SINCE_20, "initPosition": _SET_POSITION},
    V21: {**_SINCE_20, **_SINCE_21, "initPosition": _SET_POSITION},
    V30: {**_SINCE_20, **_SINCE_21, **_SINCE_30, "initializePosition": _SET_POSITION},
}
_OTHER_NAME = {"initPosition": "initializePosition", "initializePosition": "initPosition"}


def parameters(action: Json) -> Json:
    return {parameter["key"]: parameter["value"] for parameter in action.get("actionParameters", ())}


def check_action(action: Json, place: str, version: str) -> Iterator[Problem]:
    """The place is "instant", "node" or "edge". A manufacturer's own action may stand anywhere."""
    kind = action["actionType"]
    name = f"{kind} {action['actionId']!r}"
    if version == V30 and place == "instant" and action["blockingType"] != "NONE":
        yield Problem("instant-blocking", f"{name} is {action['blockingType']}, not NONE")
    known = _PREDEFINED[version].get(kind)
    if known is None:
        if kind in _OTHER_NAME:
            yield Problem("action-name", f"{name} is called {_OTHER_NAME[kind]} in this version")
        return
    if place not in known.places:
        yield Problem("action-scope", f"{name} may not be used as {place} action")
    given = parameters(action)
    for key in known.required:
        if key not in given:
            yield Problem("action-parameter", f"{name} lacks the parameter {key}")
    faults: list[Problem] = []
    for key, value in given.items():
        if shape := known.required.get(key) or known.optional.get(key):
            shape.check(value, key, faults)
    for fault in faults:
        yield Problem("action-parameter", f"in {name}, {fault.text}")

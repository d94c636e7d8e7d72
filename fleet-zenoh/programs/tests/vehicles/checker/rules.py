"""The names of the rules, and where each version of the standard states them."""

from __future__ import annotations

from typing import Any, NamedTuple

Json = dict[str, Any]

V20, V21, V30 = VERSIONS = ("2.0.0", "2.1.0", "3.0.0")

# Each row has a section for each version. An empty one means that the version lacks the rule.
_TOPIC = ("6.3", "6.3", "4.2")
_HEADER = ("6.4", "6.4", "7.2")
_TABLES = ("6.7", "6.6.6", "7.3")
_INSTANT_TABLE = ("6.9", "6.9", "7.4")
_GRAPH = ("6.6.1", "6.6.1", "6.1.1")
_UPDATES = ("6.6.2", "6.6.2", "6.1.2")
_ACTIONS = ("6.8.1", "6.8.1", "6.2.3.1")
_FIELD_RULES = ("missing-field", "field-type", "field-value", "unknown-field", "alias")

SECTIONS = {
    "version": _HEADER,
    "timestamp": _HEADER,
    "header-id": _HEADER,
    "topic": _TOPIC,
    "topic-version": _TOPIC,
    "serial-number": _TOPIC,
    **dict.fromkeys(_FIELD_RULES, _TABLES),
    "count": _GRAPH,
    "sequence": ("6.6.2", "6.6.2", "6.1.1"),
    "released": _GRAPH,
    "edge-ends": ("6.7", "6.6.6", ""),
    "trajectory": _TABLES,
    "trajectory-ends": _TABLES,
    "corridor": ("", "6.6.5", "6.1.5"),
    "ellipse": ("", "", "7.3"),
    "first-update-id": ("", "", "7.3"),
    "first-sequence-id": ("6.6.2", "6.6.2", "6.1.1"),
    "update-id": _UPDATES,
    "stitch": _UPDATES,
    "stitch-changed": _UPDATES,
    "base-resent": _UPDATES,
    "same-update": ("6.7", "6.6.6", "6.1.4.5"),
    "order-id-reused": _TABLES,
    "update-after-cancel": ("", "", "6.1.3.1"),
    "action-id": _TABLES,
    "action-scope": _ACTIONS,
    "action-name": ("6.8", "6.8", "6.2.3"),
    "action-parameter": _ACTIONS,
    "instant-blocking": ("", "", "6.2.1"),
    # The standard has no layout file. It says that an order is a part of the graph that the vehicle may use.
    "layout-node": _GRAPH,
    "layout-edge": _GRAPH,
    "layout-position": _GRAPH,
    "layout-map": _GRAPH,
    "layout-ends": _GRAPH,
    "layout-type": _GRAPH,
    "layout-action": _GRAPH,
}


class Problem(NamedTuple):
    rule: str
    text: str

    def cite(self, version: str, instant: bool) -> str:
        """The problem in words, with its rule and section."""
        column = VERSIONS.index(version)
        section = SECTIONS[self.rule][column]
        if instant and self.rule in _FIELD_RULES:
            section = f"{_INSTANT_TABLE[column]} and {section}"
        elif self.rule.startswith("layout-"):
            section += " and the layout"
        return f"{self.rule} (VDA 5050 {version}, {section}): {self.text}"


def label(element: Json) -> str:
    """How a problem names a node or an edge."""
    kind = "node" if "nodeId" in element else "edge"
    return f"{kind} {element.get(kind + 'Id')!r} (sequenceId {element['sequenceId']})"

"""Applies all rules to a message."""

from __future__ import annotations

from collections import defaultdict

from .actions import check_action
from .fields import MESSAGES
from .geometry import check_geometry
from .graph import chain, check_graph
from .header import HeaderIds, check_header
from .history import History
from .layout import Layout
from .rules import V30, VERSIONS, Json, Problem
from .shapes import Table


class Checker:
    """Checks the messages of one run, in the order in which fleet control published them.

    `layout` is a parsed LIF file. `types` maps a serial number to its vehicleTypeId.
    """

    def __init__(self, layout: Json | None = None, types: dict[str, str] | None = None) -> None:
        self._layout = None if layout is None else Layout(layout)
        self._types = types or {}
        self._histories: defaultdict[tuple[str, str], History] = defaultdict(History)
        self._header_ids: defaultdict[str, HeaderIds] = defaultdict(HeaderIds)

    def check(self, topic: str, message: Json) -> list[str]:
        """The problems of an order or of instant actions. Each begins with the name of its rule."""
        name = topic.rpartition("/")[2]
        if name not in MESSAGES:
            raise ValueError(f"{topic} ends in neither /order nor /instantActions")
        version = message.get("version") if isinstance(message, dict) else None
        if version not in VERSIONS:
            # Without a version there is none to cite, so this cites the latest.
            problems, version = [Problem("version", f"the version {version!r} is not one of {', '.join(VERSIONS)}")], V30
        else:
            problems = self._problems(topic, message, MESSAGES[name][version], name)
        if not problems:
            return []
        where = topic
        if isinstance(message, dict):
            where += "".join(f" {key}={message[key]}" for key in ("headerId", "orderId", "orderUpdateId") if key in message)
        return [f"{problem.cite(version, name != 'order')} [{where}]" for problem in problems]

    def _problems(self, topic: str, message: Json, table: Table, name: str) -> list[Problem]:
        problems: list[Problem] = []
        table.check(message, name, problems)
        # The other rules read the fields without asking. A message that they cannot read counts as lost.
        if any(problem.rule in ("missing-field", "field-type") for problem in problems):
            return problems
        elements = chain(message) if name == "order" else []
        if elements is None:
            return [*problems, Problem("count", f"there are {len(message['nodes'])} nodes and {len(message['edges'])} edges")]
        header_ids = self._header_ids[topic]
        missed = header_ids.missed(message)
        problems += check_header(topic, message)
        problems += header_ids.check(message)
        version, serial = message["version"], message["serialNumber"]
        history = self._histories[message["manufacturer"], serial]
        if name != "order":
            for action in message["actions"]:
                problems += check_action(action, "instant", version)
            problems += history.check_instant(message)
            return problems
        problems += check_graph(elements, version)
        problems += check_geometry(elements, version)
        for index, element in enumerate(elements):
            for action in element["actions"]:
                problems += check_action(action, "edge" if index % 2 else "node", version)
        problems += history.check_order(message, elements, missed)
        if self._layout:
            problems += self._layout.check(elements, self._types.get(serial))
        return problems

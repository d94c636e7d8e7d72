"""The rules that compare a message with the earlier ones for the same vehicle."""

from __future__ import annotations

import pickle
from collections.abc import Iterator
from dataclasses import dataclass, field

from .action_ids import ActionIds
from .actions import parameters
from .rules import V30, Json, Problem, label


@dataclass
class _Order:
    id: str
    latest: int = -1
    cancelled: bool = False
    # The messages by orderUpdateId, and the last base node. They are pickled, as a caller may change what it passed.
    messages: dict[int, bytes] = field(default_factory=dict)
    base_end: bytes | None = None


class History:
    """What one vehicle was sent."""

    def __init__(self) -> None:
        self._order: _Order | None = None
        self._order_ids: set[str] = set()
        self._action_ids = ActionIds()

    def check_instant(self, message: Json) -> Iterator[Problem]:
        for action in message["actions"]:
            # A repeated cancelOrder was meant for the order of its first time.
            if self._order and action["actionType"] == "cancelOrder" and not self._action_ids.was_instant(action):
                self._order.cancelled |= parameters(action).get("orderId", self._order.id) == self._order.id
        yield from self._action_ids.check_instant(message["actions"])

    def check_order(self, message: Json, elements: list[Json], missed: int) -> Iterator[Problem]:
        """`missed` is the number of orders that were not seen just before this one."""
        order_id, update = message["orderId"], message["orderUpdateId"]
        if self._order is None or self._order.id != order_id:
            if order_id in self._order_ids:
                yield Problem("order-id-reused", f"another order was sent since the last message of {order_id!r}")
            self._order_ids.add(order_id)
            self._order = _Order(order_id)
        order = self._order
        if update in order.messages:
            yield from _check_repeat(message, pickle.loads(order.messages[update]))
            return
        # If the gap in the headerIds can hold the skipped updates, then the previous message is unknown.
        after_loss = 0 < update - order.latest - 1 <= missed
        if update < order.latest:
            yield Problem("update-id", f"orderUpdateId {update} follows {order.latest}")
            return
        if order.cancelled and message["version"] == V30:
            yield Problem("update-after-cancel", "the order was cancelled before this update")
        resent = -1
        if order.base_end is not None:
            base_end = pickle.loads(order.base_end)
            resent = base_end["sequenceId"]
            yield from _check_stitch(elements[0], base_end, after_loss)
        elif not order.messages and not after_loss:
            yield from _check_beginning(message)
        yield from self._action_ids.check_order(elements, resent)
        base = [node for node in message["nodes"] if node["released"]]
        order.latest, order.messages[update] = update, pickle.dumps(message)
        if base:
            order.base_end = pickle.dumps(base[-1])


def _differences(one: Json, other: Json) -> list[str]:
    return sorted(key for key in one.keys() | other.keys() if one.get(key) != other.get(key))


def _check_repeat(message: Json, earlier: Json) -> Iterator[Problem]:
    if keys := [key for key in _differences(message, earlier) if key not in ("headerId", "timestamp")]:
        yield Problem("same-update", f"this update was sent before with other {', '.join(keys)}")


def _check_beginning(message: Json) -> Iterator[Problem]:
    if message["version"] == V30 and message["orderUpdateId"] != 0:
        yield Problem("first-update-id", f"a new order has orderUpdateId {message['orderUpdateId']}, not 0")
    if message["nodes"][0]["sequenceId"] != 0:
        yield Problem("first-sequence-id", f"a new order begins with {label(message['nodes'][0])}, not with sequenceId 0")


def _check_stitch(first: Json, base_end: Json, after_loss: bool) -> Iterator[Problem]:
    if first == base_end:
        return
    ahead = first["sequenceId"] - base_end["sequenceId"]
    if after_loss and ahead > 0 and ahead % 2 == 0:
        return
    if ahead or first["nodeId"] != base_end["nodeId"]:
        rule = "base-resent" if ahead < 0 else "stitch"
        yield Problem(rule, f"the update begins with {label(first)}, but the base ended with {label(base_end)}")
    else:
        yield Problem("stitch-changed", f"{label(first)} is sent again with other {', '.join(_differences(first, base_end))}")

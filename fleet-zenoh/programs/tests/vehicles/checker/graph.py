"""The rules for the chain of nodes and edges in one message."""

from __future__ import annotations

from collections.abc import Iterator

from .rules import V30, Json, Problem, label


def chain(order: Json) -> list[Json] | None:
    """The nodes and edges as the vehicle passes them, or None if their counts do not fit."""
    nodes, edges = order["nodes"], order["edges"]
    if len(edges) != len(nodes) - 1:
        return None
    elements: list[Json] = nodes + edges
    elements[::2], elements[1::2] = nodes, edges
    return elements


def check_graph(elements: list[Json], version: str) -> Iterator[Problem]:
    for expected, element in enumerate(elements, elements[0]["sequenceId"]):
        if element["sequenceId"] != expected:
            yield Problem("sequence", f"{label(element)} is at the place of sequenceId {expected}")
            break
    yield from _check_released(elements)
    if version != V30:
        for index in range(1, len(elements), 2):
            edge = elements[index]
            named = (edge["startNodeId"], edge["endNodeId"])
            actual = (elements[index - 1]["nodeId"], elements[index + 1]["nodeId"])
            if named != actual:
                yield Problem("edge-ends", f"{label(edge)} names {named}, but lies between {actual}")


def _check_released(elements: list[Json]) -> Iterator[Problem]:
    flags = [element["released"] for element in elements]
    if False not in flags:
        return
    base = flags.index(False)
    if base == 0:
        yield Problem("released", f"the message begins with {label(elements[0])}, which is not released")
    elif True in flags[base:]:
        yield Problem("released", f"{label(elements[flags.index(True, base)])} is released, but {label(elements[base])} is not")
    elif base % 2 == 0:
        yield Problem("released", f"{label(elements[base - 1])} is released, but its end node is not")

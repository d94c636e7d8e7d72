"""Reads the user's sensors into a state line that `robot` accepts."""

from __future__ import annotations

import json
import math
from typing import Any, Callable, Iterable

from .commands import Json
from .handlers import Handlers

TEXT = 1_000  # characters of a text at most
HEALTH = 32 << 10  # bytes of all health checks at most: half of a line
PRICES = 16 << 10  # bytes of all prices at most
SIZES = {  # what `robot` accepts
    "radius": (0.01, 50),
    "pose_error": (0, 5),
    "leeway": (0, 5),
    "braking": (0.05, 50),
    "ahead": (0.05, 10),
    "sideways": (0, 10),
    "turn": (0.1, 10),
    "lag": (0, 2),
    "sway": (0.005, 0.2),
}


def text(value: object) -> str:
    """Any value as a text that fits into a line. A dict or a list becomes JSON."""
    try:
        return (json.dumps(value, default=str) if isinstance(value, (dict, list)) else str(value))[:TEXT]
    except Exception:
        return type(value).__name__


def pose(value: Any) -> list[float] | None:
    numbers = [float(number) for number in value]
    if len(numbers) != 3:
        raise ValueError(f"give x, y and heading, not {len(numbers)} numbers")
    return numbers if all(map(math.isfinite, numbers)) else None


def pose_age(value: Any) -> float:
    # The clock of a sensor may be a little ahead.
    if not -0.1 <= float(value) < math.inf:
        raise ValueError(f"give the seconds since the pose was measured, not {value}")
    return max(float(value), 0.0)


def battery(value: Any) -> float:
    # A gauge may be a little beyond its range.
    if not -0.05 <= float(value) <= 1.05:
        raise ValueError(f"give a level from 0 to 1, not {value}")
    return min(max(float(value), 0.0), 1.0)


def load(value: Any) -> float:
    if not math.isfinite(float(value)):
        raise ValueError(f"give a number, not {value}")
    return float(value)


def size(name: str, value: Any) -> float:
    least, most = SIZES[name]
    if not least <= float(value) <= most:
        raise ValueError(f"give a {name} from {least} to {most}, not {value}")
    return float(value)


def health(value: Any) -> list[Json]:
    checks = [{"name": text(one["name"]), "level": one["level"], "message": text(one.get("message", ""))} for one in value]
    for check in checks:
        if check["level"] not in ("ok", "warn", "error"):
            raise ValueError(f"{check['name']}: the level is ok, warn or error, not {check['level']!r}")
    if len(json.dumps(checks)) > HEALTH:
        raise ValueError(f"the checks have more than {HEALTH} bytes")
    return checks


def price(value: Any, numbers: Iterable[str]) -> Json:
    checked: Json = {}
    for key, stated in value.items():
        if stated is None:
            continue
        if key == "decline":
            checked[key] = text(stated) if stated else None
        elif key not in numbers:
            raise ValueError(f"a price has no key {key!r}")
        elif not math.isnan(number := float(stated)):  # JSON has no NaN or infinity, and a wrong price must not stop the robot
            checked[key] = max(-1e9, min(number, 1e9))
    return checked


def prices(value: Any) -> Json:
    checked = price({**value, "actions": None}, ("slowness", "cost", "time"))
    checked["actions"] = {text(name): price(one, ("cost", "time")) for name, one in (value.get("actions") or {}).items()}
    if len(json.dumps(checked)) > PRICES:
        raise ValueError(f"the prices have more than {PRICES} bytes")
    return checked


def unavailable(value: Any) -> str | None:
    return text(value) if value else None


FIELDS: dict[str, Callable[[Any], object]] = {
    "localisations": int,  # before the pose, so that it never vouches for an older one
    "pose_age": pose_age,
    "pose": pose,
    "fallen": lambda value: bool(value) or None,
    "manual": lambda value: bool(value) or None,
    "battery": battery,
    "load": load,
    "radius": lambda value: size("radius", value),
    "health": health,
    "prices": prices,
    "unavailable": unavailable,
}


def read_fields(handlers: Handlers, names: Iterable[str], before: Json) -> Json:
    """What a function cannot tell is left out, and a function that fails makes the body unavailable."""
    state: Json = {}
    for name in names:
        if name not in handlers.functions:
            continue
        try:
            value = handlers.call(handlers.functions[name])
            if name == "prices" and value is None:
                value = {}  # to leave them out would keep the former ones
            if value is not None and (value := FIELDS[name](value)) is not None:
                state[name] = value
            handlers.troubles.pop(name, None)
        except BaseException as error:
            handlers.fails(name, error)
            # To leave these out would say that all is in order.
            if name in ("health", "fallen", "manual") and name in before:
                state[name] = before[name]
    return state


def read(handlers: Handlers, before: Json) -> Json:
    """The state now."""
    state: Json = {"pose": None, **read_fields(handlers, FIELDS, before)}
    if "pose_age" in state and (later := read_fields(handlers, ["pose_age"], before)):
        # A new pose has come meanwhile, and the one that was read may be either.
        if later["pose_age"] < state["pose_age"]:
            later["pose"] = read_fields(handlers, ["pose"], before).get("pose")
        state.update(later)
    if "pose_age" in handlers.troubles:
        state["pose"] = None  # without its age, an old pose would look new
    if (count := state.pop("localisations", None)) is not None:
        if handlers.localisations is not None and count > handlers.localisations:
            state["localised"] = True
        handlers.localisations = count
    reasons = [*filter(None, [state.get("unavailable")]), *handlers.troubles.copy().values()]
    if reasons:
        state["unavailable"] = text("; ".join(reasons))
    return state

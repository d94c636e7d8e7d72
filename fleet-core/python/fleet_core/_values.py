"""Checks of single values. Each error begins with the name of the field."""

from __future__ import annotations

import math
import numbers
import reprlib
from collections.abc import Iterable, Mapping

import numpy as np
from numpy.typing import NDArray


def number(field: str, value: object, least: float = -math.inf, most: float = math.inf) -> float:
    """A number in a range. It may be infinite only if the range is."""
    if isinstance(value, bool) or not isinstance(value, numbers.Real):
        raise TypeError(f"{field}: must be a number, but is {reprlib.repr(value)}")
    try:
        is_in_range = least <= float(value) <= most
    except OverflowError:
        is_in_range = False
    if not is_in_range:
        raise ValueError(f"{field}: must be from {least:g} to {most:g}, but is {value}")
    return float(value)


def is_whole(value: object) -> bool:
    """Whether it is an integer of Python or NumPy."""
    return isinstance(value, numbers.Integral) and not isinstance(value, bool)


def whole(field: str, value: object, least: int, most: int) -> int:
    """An integer in a range."""
    if isinstance(value, bool) or not isinstance(value, numbers.Integral):
        raise TypeError(f"{field}: must be an integer, but is {reprlib.repr(value)}")
    if not least <= int(value) <= most:
        raise ValueError(f"{field}: must be from {least} to {most}, but is {value}")
    return int(value)


def items(field: str, value: object, what: str) -> list[object]:
    """The items of a list, or the rows of an array."""
    if hasattr(value, "__array__"):
        value = np.asanyarray(value).tolist()  # a table of pandas would iterate over the names of its columns
    if isinstance(value, (str, bytes, Mapping)) or not isinstance(value, Iterable):
        raise TypeError(f"{field}: must be {what}, but is {reprlib.repr(value)}")
    return list(value)


def pair(field: str, value: object, what: str, most: float = math.inf) -> tuple[float, float]:
    """Two numbers."""
    both = items(field, value, what)
    if len(both) != 2:
        raise ValueError(f"{field}: must be {what}, but has {len(both)} values")
    return number(f"{field}[0]", both[0], -most, most), number(f"{field}[1]", both[1], -most, most)


def matrix(field: str, value: object, longest: float) -> NDArray[np.float64]:
    """A square table of lengths, which are infinite where there is no way."""
    try:
        table = np.asarray(value)
    except ValueError:
        raise ValueError(f"{field}: must be a square matrix, but its rows differ in length") from None
    if table.dtype.kind not in "iuf":
        raise TypeError(f"{field}: must be a matrix of numbers, but has the dtype {table.dtype}")
    if table.ndim != 2 or table.shape[0] != table.shape[1]:
        raise ValueError(f"{field}: must be a square matrix, but has the shape {table.shape}")
    lengths: NDArray[np.float64] = np.require(table, np.float64, ["C_CONTIGUOUS", "ALIGNED"])
    wrong = ~((lengths >= 0) & ((lengths <= longest) | np.isinf(lengths)))
    if wrong.any():
        row, column = np.unravel_index(wrong.argmax(), wrong.shape)
        allowed = f"from 0 to {longest:g}, or inf for no way"
        raise ValueError(f"{field}[{row}, {column}]: must be {allowed}, but is {lengths[row, column]}")
    return lengths

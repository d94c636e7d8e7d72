"""Finds out whether an `async` handler is in the `finally` with which it ends. Python would cancel it there too."""

from __future__ import annotations

import ast
import functools
import inspect
from types import CodeType


@functools.lru_cache(maxsize=256)
def last_finally(code: CodeType) -> range:
    """The numbers of the lines in that block. There are none if the source cannot be read."""
    try:
        lines, first = inspect.getsourcelines(code)
        # A method is indented, and may have texts that are not.
        tree = ast.parse(("if True:\n" if lines[0][0].isspace() else "\n") + "".join(lines))
        last = next(node for node in ast.walk(tree) if isinstance(node, ast.AsyncFunctionDef)).body[-1]
    except Exception:
        return range(0)
    if isinstance(last, ast.Try) and last.finalbody:
        return range(first + last.finalbody[0].lineno - 2, first + len(lines))
    return range(0)


def warm_up() -> None:
    """Makes the first read, in which `inspect` looks up the files of all modules. That can take seconds on a busy machine."""
    last_finally(warm_up.__code__)


def read_ahead(awaitable: object) -> None:
    """Reads the source of a handler before it moves the body, so that no halt has to wait for the disk."""
    if inspect.iscoroutine(awaitable):
        last_finally(awaitable.cr_code)


def is_cleaning_up(awaitable: object) -> bool:
    """After any other `finally` the handler would go on to act, so only the last one counts."""
    frame = getattr(awaitable, "cr_frame", None)
    return frame is not None and frame.f_lineno in last_finally(frame.f_code)

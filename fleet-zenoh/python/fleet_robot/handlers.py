"""Runs the user's functions, and decides how a command has ended."""

from __future__ import annotations

import asyncio
import contextlib
import inspect
import logging
import queue
import threading
import time
import types
from collections import deque
from typing import Any, Awaitable, Callable, Generator

from .cleanup import is_cleaning_up, read_ahead, warm_up
from .commands import TICK, Blocked, Command, Drive, Json, NotDone, Settings, Validity, Work, now

log = logging.getLogger("fleet")

RETRY = 0.2  # seconds until a `halt` function that has failed is called again


def start(name: str, function: Callable[..., object], *arguments: object) -> threading.Thread:
    """Runs a function in a thread that does not keep the interpreter alive."""
    thread = threading.Thread(target=function, args=arguments, name=f"fleet {name}", daemon=True)
    thread.start()
    return thread


class Worker:
    """A thread that calls one function after the other. To start a thread for each would delay the commands."""

    def __init__(self, name: str) -> None:
        self.calls: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()
        start(name, self.run)

    def run(self) -> None:
        while call := self.calls.get():
            call()

    def submit(self, call: Callable[[], None]) -> None:
        self.calls.put(call)

    def close(self) -> None:
        self.calls.put(None)


def describe(error: BaseException) -> str:
    """An exception in one line."""
    try:
        return f"{type(error).__name__}: {error}" if str(error) else type(error).__name__
    except Exception:
        return type(error).__name__


class Handlers:
    """The functions of a robot, by the name of their decorator, and the loop on which the `async` ones run."""

    def __init__(self, functions: dict[str, Callable[..., Any]], loop: asyncio.AbstractEventLoop) -> None:
        self.functions, self.loop = functions, loop
        self.troubles: dict[str, str] = {}  # why the body is unavailable, by function
        self.closed = False
        self.localisations: int | None = None  # the latest reading
        self.configuring = threading.Lock()
        self.waits = threading.Lock()  # held by the one thread that waits for its turn to configure
        self.settings: deque[Settings] = deque(maxlen=1)  # the latest, until they are applied
        warm_up()

    def call(self, function: Callable[..., Any], *arguments: object) -> Any:
        """Calls a plain or an `async` function from another thread than that of the loop, and waits for it."""
        value = function(*arguments)

        async def wait() -> Any:
            return await value

        return asyncio.run_coroutine_threadsafe(wait(), self.loop).result() if inspect.isawaitable(value) else value

    def attempt(self, name: str, *arguments: object) -> bool:
        """Calls the function `name`, if there is one. After a failure the body is unavailable until a call succeeds."""
        try:
            if name in self.functions:
                self.call(self.functions[name], *arguments)
        except BaseException as error:
            self.fails(name, error)
            return False
        self.troubles.pop(name, None)
        return True

    def fails(self, name: str, error: BaseException) -> None:
        """Notes that a function has failed. Only the first failure in a row is logged."""
        if name not in self.troubles and not self.closed:
            log.error("the function `%s` fails", name, exc_info=error)
        self.troubles[name] = f"the function `{name}` fails: {describe(error)}"

    def halt(self) -> None:
        """Calls `halt` until it succeeds: before that, nobody may hear that the body stands still."""
        while not self.attempt("halt") and not self.closed:
            time.sleep(RETRY)

    def configure_soon(self, settings: Settings) -> None:
        """Has `configure` called, without waiting for it."""
        self.settings.append(settings)
        if self.waits.acquire(blocking=False):
            start("configure", self.configure, self.waits.release)

    def configure(self, begun: Callable[[], None] = lambda: None) -> None:
        """Returns when the latest settings are applied."""
        with self.configuring:
            begun()
            if self.settings:
                self.attempt("configure", self.settings.pop())


class Run:
    """One call of a handler."""

    def __init__(self, handlers: Handlers, handler: Callable[[Any], Any], command: Command, validity: Validity) -> None:
        self.handlers, self.handler, self.command, self.validity = handlers, handler, command, validity
        self.task: asyncio.Task[Any] | None = None
        self.awaitable: object = None
        self.cancelled = False
        self.halting = False  # the `halt` function may have cut the handler short
        self.ended = False
        self.result: object = None
        self.error: BaseException | None = None
        self.late = False  # the command was over when the handler ended
        self.returned = False  # by itself: without an exception, and without having learnt of a stop
        self.undisturbed = False  # and neither the `halt` function nor the end of its time can be the cause

    def winds_down(self) -> bool:
        """Whether this is work that `robot` has halted. Only `robot` knows why, and so how long its end may take."""
        return isinstance(self.command, Work) and self.validity.end == "stopped"

    def watch(self, worker: Worker, stopping: float) -> None:
        """Starts the handler, stops it when the command ends, and returns when the body stands still."""
        validity = self.validity
        worker.submit(self.run)
        with validity.changed:
            while not self.ended and (left := validity.left()):
                validity.changed.wait(min(left, TICK))
            is_running = not self.ended
            self.halting = is_running and "halt" in self.handlers.functions
        if is_running:
            late = now() + stopping
            self.handlers.loop.call_soon_threadsafe(self.cancel)
            self.handlers.halt()
            with validity.changed:
                in_time = validity.changed.wait_for(lambda: self.ended, None if self.winds_down() else late - now())
            if not in_time:
                trouble = f"the handler of {self.command} goes on {stopping} s after it was told to stop"
                log.error("%s: it blocks, has caught the cancellation, or needs a longer timing.stopping", trouble)
                self.handlers.troubles["handler"] = trouble
                with validity.changed:
                    validity.changed.wait_for(lambda: self.ended)
                del self.handlers.troubles["handler"]
        if is_running or not self.undisturbed:
            # Also for the second time: the handler may have moved the body after the first.
            self.handlers.halt()
        if obstacle := self.obstacle():
            log.info("%s is blocked: %s", self.command, obstacle)
        elif isinstance(self.error, NotDone):
            log.info("%s was not done: %s", self.command, describe(self.error))
        elif self.error is not None and not (self.late and isinstance(self.error, asyncio.CancelledError)):
            log.error("the handler of %s has raised an exception", self.command, exc_info=self.error)

    def obstacle(self) -> str | None:
        """What is in the way, if the handler of a drive has raised `Blocked`."""
        if isinstance(self.error, Blocked) and isinstance(self.command, Drive):
            with contextlib.suppress(Exception):  # a subclass may fail to make its text
                return str(self.error) or "something is in the way"
        return None

    def answer(self, has_moved_load: bool) -> Json:
        """How the command has ended. A handler that returns after a stop may have given up, so `done` needs more than that."""
        is_work = isinstance(self.command, Work)
        if self.validity.finished or self.undisturbed or (self.returned and is_work and has_moved_load):
            result = self.validity.result if self.result is None else self.result
            return {"is": "done", "result": result} if is_work and result is not None else {"is": "done"}
        if self.error is None or self.late:
            return {"is": self.validity.end}
        if obstacle := self.obstacle():
            return {"is": "failed", "blocked": True, "why": obstacle}
        if is_work and isinstance(self.error, NotDone):
            return {"is": "failed", "not_done": True, "why": describe(self.error)}
        return {"is": "failed", "why": describe(self.error)}

    def run(self) -> None:
        """Calls the handler. Of an `async` one, that gives only the coroutine."""
        try:
            # A new speed limit holds for the command that follows it.
            self.handlers.configure()
            self.command.permit()
            value = self.handler(self.command)
            if inspect.isawaitable(value):
                read_ahead(value)
                asyncio.run_coroutine_threadsafe(self.run_async(value), self.handlers.loop)
            else:
                self.end(value, None)
        except BaseException as error:
            self.end(None, error)

    async def run_async(self, awaitable: Awaitable[Any]) -> None:
        """Runs an `async` handler to its end."""
        self.task, self.awaitable = asyncio.current_task(), awaitable
        try:
            if not self.validity.left() and inspect.iscoroutine(awaitable):
                awaitable.close()
            self.command.permit()
            self.cancel_when_over()
            self.end(await self.guarded(awaitable.__await__()), None)
        except BaseException as error:
            self.end(None, error)
            if isinstance(error, (KeyboardInterrupt, GeneratorExit)):
                raise

    @types.coroutine
    def guarded(self, steps: Generator[Any, Any, Any]) -> Generator[Any, Any, Any]:
        """Looks at the clock before each step. After a freeze, the loop may wake the handler before the watchdog wakes."""
        validity = self.validity
        error: BaseException | None = None
        while True:
            if now() >= validity.deadline and not validity.left() and not self.is_ending():
                error = asyncio.CancelledError()
            if isinstance(error, asyncio.CancelledError) and validity.end:
                validity.seen = validity.raised = True
            try:
                awaited = steps.send(None) if error is None else steps.throw(error)
            except StopIteration as end:
                return end.value
            try:
                error = None
                yield awaited
            except BaseException as thrown:
                error = thrown

    def cancel_when_over(self) -> None:
        """After a freeze this timer runs before any task wakes, so it also reaches those that the handler gathers."""
        if self.ended:
            return
        if left := self.validity.left():
            self.handlers.loop.call_later(left, self.cancel_when_over)
        else:
            self.cancel()

    def is_ending(self) -> bool:
        """Whether the handler stops the body already."""
        return self.validity.raised or is_cleaning_up(self.awaitable)

    def cancel(self) -> None:
        """Cancels an `async` handler, but only once: a second time would break off the `finally` that stops the body."""
        if self.task is not None and not self.cancelled and not self.is_ending():
            self.cancelled = True
            self.task.cancel()

    def end(self, result: object, error: BaseException | None) -> None:
        """Notes how the handler has ended."""
        validity = self.validity
        with validity.changed:
            in_time = now() < validity.deadline
            self.result, self.error, self.late = result, error, not validity.left()
            self.returned = error is None and not validity.seen
            self.undisturbed = self.returned and not self.halting and in_time
            self.ended = True
            validity.changed.notify_all()

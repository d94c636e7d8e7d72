"""The class that users write their robot with."""

from __future__ import annotations

import asyncio
import contextlib
import inspect
import os
import re
import signal
import sys
import threading
import time
from typing import Any, Awaitable, Callable, Iterable, Iterator, Mapping, Sequence, SupportsFloat, TypeVar, Union, overload

from . import program as programs
from .commands import TICK, Charge, Command, Drive, Enter, Settings, Welcome, Work
from .handlers import Handlers, log, start
from .link import Link
from .state import size

T = TypeVar("T")
Reading = Callable[[], Union[T, Awaitable[Union[T, None]], None]]
OnDrive = TypeVar("OnDrive", bound=Callable[[Drive], object])
OnVelocity = TypeVar("OnVelocity", bound=Callable[[float, float, float, float], object])
OnWork = TypeVar("OnWork", bound=Callable[[Work], object])
OnEnter = TypeVar("OnEnter", bound=Callable[[Enter], object])
OnCharge = TypeVar("OnCharge", bound=Callable[[Charge], object])
OnCommand = TypeVar("OnCommand", bound=Callable[[Command], object])
OnHalt = TypeVar("OnHalt", bound=Callable[[], object])
OnSettings = TypeVar("OnSettings", bound=Callable[[Settings], object])
OnWelcome = TypeVar("OnWelcome", bound=Callable[[Welcome], object])

DEFAULTS: dict[str, Callable[[Any], object]] = {
    "work": lambda job: job.sleep(job.service),
    "enter": lambda _: None,
    "dock": lambda _: None,
    "undock": lambda _: None,
}


class Robot:
    """A robot whose body is this program. Give it handlers with the decorators, then call `run`.

    A handler is `async`, and is cancelled when its command ends. Or it is a plain function, which runs in a thread and learns
    of the end from its command. It returns when the body stands still. An exception fails the command.

    `name` and the settings file `config` go to the program `robot`, with further `arguments`. `program` and `socket` replace the
    paths of that program and of its socket. Say `stops_itself=True` only if the vehicle stops when this program is frozen or
    dead, and `rides_lifts=True` if it can change levels. With `extends=True` drives grow while the body is on its way, so
    that it need not stop at each point: the handler must then follow `Drive.next_corner`, or `Drive.points`.

    For traffic control, state the `radius` in which the body can turn, its `pose_error` and the `leeway` that it wants, in
    metres, and its `braking` after a halt, in m/s².
    """

    def __init__(
        self,
        name: str | None = None,
        config: str | os.PathLike[str] | None = None,
        *,
        stops_itself: bool,
        rides_lifts: bool = False,
        extends: bool = False,
        radius: float | None = None,
        pose_error: float | None = None,
        leeway: float | None = None,
        braking: float | None = None,
        arguments: Sequence[str] = (),
        program: str | os.PathLike[str] | None = None,
        socket: str | os.PathLike[str] | None = None,
    ) -> None:
        if isinstance(arguments, str):
            raise TypeError(f"arguments: give a list, as {arguments.split()}")
        self._name, self._config = name, None if config is None else os.path.abspath(config)
        self._arguments, self._program = [str(argument) for argument in arguments], program
        self._socket = None if socket is None else os.path.abspath(socket)
        self._hello: dict[str, object] = {"stops_itself": bool(stops_itself), "rides_lifts": bool(rides_lifts)}
        if extends:
            self._hello["extends"] = True
        sizes = {"radius": radius, "pose_error": pose_error, "leeway": leeway, "braking": braking}
        self._hello.update({key: size(key, value) for key, value in sizes.items() if value is not None})
        self._functions: dict[str, Callable[..., Any]] = {}
        self._actions: list[str] = []
        self._stops = 0

    def drive(self, handler: OnDrive) -> OnDrive:
        """Decorates the handler that drives to a place. Each robot needs this, or `velocity`."""
        return self._add("drive", handler)

    def velocity(
        self, *, ahead: float, turn: float, sideways: float = 0.0, lag: float = 0.3, sway: float = 0.05, holds: bool = True
    ) -> Callable[[OnVelocity], OnVelocity]:
        """Decorates `walk(ahead, left, turn, seconds)`, in place of `drive`. The program `robot` then steers the body.

        That plain function gives the motors one velocity for at most `seconds`, and returns at once. State the top speeds
        `ahead` and `sideways` in m/s, and that of a `turn` in rad/s. In `lag` seconds the body makes two thirds of a change of
        its velocity. While it stands, its poses differ by `sway` metres. With `holds=False` it gets no velocities between drives.
        """
        speeds = {"ahead": ahead, "sideways": sideways, "turn": turn, "lag": lag, "sway": sway}
        stated = {key: size(key, value) for key, value in speeds.items()}

        def decorate(function: OnVelocity) -> OnVelocity:
            if inspect.iscoroutinefunction(function):
                raise TypeError("@robot.velocity: give a plain function, because a busy event loop would delay a stop")
            self._add("velocity", function)
            self._hello["velocity"] = {**stated, "holds": bool(holds)}
            return function

        return decorate

    @overload
    def work(self, action: str | None = None) -> Callable[[OnWork], OnWork]: ...
    @overload
    def work(self, action: OnWork) -> OnWork: ...
    def work(self, action: Any = None) -> Any:
        """`@robot.work("pick")` decorates the handler of an action. What it returns is the result of the stop, as a text.

        `@robot.work` decorates the handler of stops without an action. By default the robot waits there for `service` seconds.
        """
        if callable(action):
            return self._add("work", action)
        if action is not None and not re.fullmatch(r"[a-z0-9_.-]{1,32}", action):
            raise ValueError(f"'{action}' is no action: write 1 to 32 lower-case letters, digits, '-', '_' and '.'")

        def decorate(handler: OnWork) -> OnWork:
            self._add("work" if action is None else f"work({action!r})", handler)
            self._actions += [action] if action else []
            return handler

        return decorate

    def enter(self, handler: OnEnter) -> OnEnter:
        """Decorates the handler that opens a door or calls a lift. By default there is nothing to do."""
        return self._add("enter", handler)

    def dock(self, handler: OnCommand) -> OnCommand:
        """Decorates the handler that connects to the charger at which the robot stands. By default there is nothing to do."""
        return self._add("dock", handler)

    def charge(self, handler: OnCharge) -> OnCharge:
        """Decorates the handler that charges to a level. A robot with a battery needs one."""
        return self._add("charge", handler)

    def undock(self, handler: OnCommand) -> OnCommand:
        """Decorates the handler that leaves the charger. By default there is nothing to do."""
        return self._add("undock", handler)

    def halt(self, function: OnHalt) -> OnHalt:
        """Decorates the function that makes the body stand still, and returns when it does.

        It is called at the start, as soon as a command is halted or expires, and after a handler that was stopped or has failed.
        So it runs beside the handler, and also when the body stands already. If it raises, it is called again.
        After a cancelled task it may take longer than `timing.stopping`, as to stow an arm, while the pose stays the same.
        """
        return self._add("halt", function)

    def configure(self, function: OnSettings) -> OnSettings:
        """Decorates the function that gets the settings of the fleet whenever they change, also during a command."""
        return self._add("configure", function)

    def welcome(self, function: OnWelcome) -> OnWelcome:
        """Decorates the function that is called on each connection to `robot`, before the first state is read."""
        return self._add("welcome", function)

    def _add(self, name: str, function: T) -> T:
        if not callable(function):
            raise TypeError(f"@robot.{name} decorates a function, not {function!r}")
        if name in self._functions:
            raise ValueError(f"two functions have @robot.{name}: keep one")
        self._functions[name] = function
        return function

    def run(
        self,
        *,
        pose: Reading[Iterable[SupportsFloat]],
        battery: Reading[SupportsFloat] | None = None,
        load: Reading[SupportsFloat] | None = None,
        health: Reading[Iterable[Mapping[str, str]]] | None = None,
        unavailable: Reading[str] | None = None,
        radius: Reading[SupportsFloat] | None = None,
        pose_age: Reading[SupportsFloat] | None = None,
        localisations: Reading[int] | None = None,
        fallen: Reading[bool] | None = None,
        manual: Reading[bool] | None = None,
        prices: Reading[Mapping[str, Any]] | None = None,
    ) -> None:
        """Starts `robot`, and serves it until Ctrl-C, SIGTERM or `stop`. Raises `ProgramError` if it does not start.

        A thread calls these functions ten times a second. Each may return `None`. `pose` returns x, y and heading; `battery`
        the level from 0 to 1; `load` how much the body carries; `health` a list of `{"name", "level", "message"}`;
        `unavailable` why the body can take no task; and `radius` its present radius, if a load or a fall changes that.
        `pose_age` returns the seconds since the pose was measured; `fallen` whether the body lies on the floor; and `manual`
        whether a person steers it. `localisations` counts how often the body was localised anew: after each increase the
        fleet believes the pose, wherever that is. Do not count a reset of the odometry. `prices` returns what the robot adds
        to its bids, such as `{"slowness": 1.5, "actions": {"pick": {"time": 20}, "weld": {"decline": "the torch is cold"}}}`.

        If the variable FLEET_BODY_SOCKET is set, this starts nothing and connects there.
        """
        with contextlib.suppress(RuntimeError):
            asyncio.get_running_loop()
            raise TypeError("an event loop runs already: write `await robot.serve(...)`")
        serving = self.serve(
            pose=pose,
            battery=battery,
            load=load,
            health=health,
            unavailable=unavailable,
            radius=radius,
            pose_age=pose_age,
            localisations=localisations,
            fallen=fallen,
            manual=manual,
            prices=prices,
        )
        if sys.version_info < (3, 10) and threading.current_thread() is threading.main_thread():
            # There, locks and queues belong to the loop that was current when the user made them.
            asyncio.get_event_loop().run_until_complete(serving)
        else:
            asyncio.run(serving)

    async def serve(
        self,
        *,
        pose: Reading[Iterable[SupportsFloat]],
        battery: Reading[SupportsFloat] | None = None,
        load: Reading[SupportsFloat] | None = None,
        health: Reading[Iterable[Mapping[str, str]]] | None = None,
        unavailable: Reading[str] | None = None,
        radius: Reading[SupportsFloat] | None = None,
        pose_age: Reading[SupportsFloat] | None = None,
        localisations: Reading[int] | None = None,
        fallen: Reading[bool] | None = None,
        manual: Reading[bool] | None = None,
        prices: Reading[Mapping[str, Any]] | None = None,
    ) -> None:
        """Like `run`, on the event loop that runs already. To cancel it halts the body and ends `robot` at once."""
        if "drive" in self._functions and "velocity" in self._functions:
            raise ValueError("the robot has both @robot.drive and @robot.velocity: keep one")
        if "drive" not in self._functions and "velocity" not in self._functions:
            raise ValueError("the robot cannot drive: decorate a function with @robot.drive or @robot.velocity")
        functions: dict[str, Callable[..., Any]] = {**DEFAULTS, **self._functions}
        readings = {
            "pose": pose,
            "battery": battery,
            "load": load,
            "health": health,
            "unavailable": unavailable,
            "radius": radius,
            "pose_age": pose_age,
            "localisations": localisations,
            "fallen": fallen,
            "manual": manual,
            "prices": prices,
        }
        for name, function in readings.items():
            if callable(function):
                functions[name] = function
            elif function is not None or name == "pose":
                raise TypeError(f"{name}: give a function that returns the value, not {function!r}")
        loop = asyncio.get_running_loop()
        ended: asyncio.Future[BaseException | None] = loop.create_future()

        def supervise() -> None:
            error = None
            try:
                self._supervise(Handlers(functions, loop))
            except BaseException as raised:
                error = raised
            with contextlib.suppress(RuntimeError):  # the loop has closed
                loop.call_soon_threadsafe(ended.set_result, error)

        with self._signals():
            start("supervisor", supervise)
            try:
                error = await asyncio.shield(ended)
            except asyncio.CancelledError:
                self._stops = 2
                await asyncio.shield(ended)
                raise
            finally:
                self._stops = 0 if ended.done() else 2
        if error:
            raise error

    def stop(self) -> None:
        """Does what Ctrl-C does, from any thread. The robot finishes its task and leaves. A second call halts it at once."""
        self._stops += 1

    @contextlib.contextmanager
    def _signals(self) -> Iterator[None]:
        def told(*_: object) -> None:
            self.stop()
            # The way out of a handler that blocks the loop for ever.
            if self._stops > 2:
                raise KeyboardInterrupt

        is_main = threading.current_thread() is threading.main_thread()
        before = {number: signal.signal(number, told) for number in (signal.SIGINT, signal.SIGTERM) if is_main}
        try:
            yield
        finally:
            for number, handler in before.items():
                signal.signal(number, signal.SIG_DFL if handler is None else handler)

    def _supervise(self, handlers: Handlers) -> None:
        with contextlib.ExitStack() as ending:
            program, path = None, os.environ.get("FLEET_BODY_SOCKET")
            if not path:
                path = self._socket or programs.socket_for(self._name, self._config, self._arguments)
                program = programs.Program(self._command(path), path)
                ending.callback(program.close)
            link = Link(path, self._hello, handlers)
            ending.callback(link.close)
            while not self._stops:
                if program:
                    program.keep_running(link.welcomed)
                time.sleep(TICK)
            if program and self._stops == 1:
                program.signal()
                log.warning("the robot finishes its task, and leaves the fleet; another Ctrl-C halts it at once")
                while self._stops == 1 and program.is_running():
                    time.sleep(TICK)

    def _command(self, path: str) -> list[str]:
        command = [programs.find(self._program)]
        command += ["--config", self._config] if self._config else []
        command += ["--id", self._name] if self._name else []
        return [*command, "--body", f"socket:{path}", "--actions", ",".join(self._actions), *self._arguments]

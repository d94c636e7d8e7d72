"""The body's side of the body protocol.

One thread reads, one sends the state, and one watches the command. None of them is the thread of the event loop, and the
reader calls no function of the user. So whatever blocks, a command ends in time.
"""

from __future__ import annotations

import contextlib
import json
import math
import socket
import threading
from typing import Any, Callable

from . import state
from .commands import KINDS, Command, Drive, Json, Settings, Validity, Welcome, Work, now
from .handlers import Handlers, Run, Worker, describe, log, start
from .motors import Motors
from .way import Way

VERSION = 1
PERIOD = 0.1  # seconds between state lines
PAUSE = 0.1  # seconds between attempts to connect
REMEMBERED = 1_024  # state lines whose time is known
LINE = 256 << 10  # bytes of a line to the body at most


class Link:
    """Connects to `robot` again and again, until it is closed."""

    def __init__(self, path: str, hello: Json, handlers: Handlers) -> None:
        self.path, self.hello, self.handlers = path, hello, handlers
        self.closing = threading.Event()
        self.connection: Connection | None = None
        self.welcomed = -math.inf  # when that last happened
        self.said = ""
        self.watchdog, self.worker = Worker("watchdog"), Worker("handler")
        self.thread = start("link", self.run)

    def run(self) -> None:
        # An interpreter that was killed may have left the body moving.
        self.handlers.halt()
        failures = 0
        while not self.closing.is_set():
            with socket.socket(socket.AF_UNIX) as stream:
                try:
                    stream.connect(self.path)
                except OSError as error:
                    failures += 1
                    if failures * PAUSE >= 5:
                        self.warn(f"cannot connect to `robot` at {self.path}: {error}; trying again")
                else:
                    failures = 0
                    self.connection = Connection(self, stream)
                    self.connection.serve()
            self.closing.wait(PAUSE)
        self.watchdog.close()
        self.worker.close()

    def warn(self, message: str) -> None:
        """Logs a message, unless it is the same as the last."""
        if message != self.said:
            log.warning("%s", message)
        self.said = message

    def close(self, within: float = 5.0) -> None:
        """Stops the body, waits for the answer to its command, and disconnects."""
        self.closing.set()
        if connection := self.connection:
            connection.stop_command(within + connection.stopping)
            connection.disconnect()
        self.thread.join(1.0)
        self.handlers.closed = True


class Connection:
    """All that the body forgets when the socket closes."""

    def __init__(self, link: Link, stream: socket.socket) -> None:
        self.link, self.handlers, self.stream = link, link.handlers, stream
        self.closed = threading.Event()
        self.sending = threading.RLock()  # held from reading the sensors to sending, so that states stay in order
        self.seq = 0
        self.sent: dict[int, float] = {}
        self.state: Json = {}
        self.stopping = 0.0
        self.current: tuple[object, Validity] | None = None  # the id of the command that has no answer yet
        self.run: Run | None = None  # of that command, until the body stands still
        self.way: Way | None = None  # of the latest command, if that is a drive that may grow
        self.answered: threading.Event | None = None  # of the latest command
        self.reporter: threading.Thread | None = None
        self.motors = Motors(self.handlers) if "velocity" in link.hello else None

    def serve(self) -> None:
        """Returns when the socket has closed and the body stands still."""
        try:
            if not self.link.closing.is_set():
                self.send({"hello": VERSION, **self.link.hello})
                self.read()
        except OSError:
            pass
        except Exception as error:
            self.link.warn(f"`robot` has sent a wrong line: {describe(error)}; connecting again")
        finally:
            self.disconnect()
            self.stop_command(None)
            if self.motors:
                self.motors.thread.join()
                # The next `hello` says that the body stands.
                self.link.closing.wait(max(self.motors.moved + self.stopping - now(), 0.0))
            if self.reporter:
                self.reporter.join()

    def read(self) -> None:
        with self.stream.makefile("rb") as lines:
            while (line := lines.readline(LINE + 1)).endswith(b"\n"):
                try:
                    message = json.loads(line)
                except ValueError:
                    message = None
                if isinstance(message, dict):
                    self.handle(message)
                else:
                    self.close_way("it is no JSON object")
            if len(line) > LINE:
                raise ValueError(f"it has more than {LINE} bytes")

    def handle(self, line: Json) -> None:
        do, current = line.get("do"), self.current
        if do in ("continue", "halt"):
            if current and current[0] == line.get("id"):
                self.control(line, current[1])
        elif do == "velocity" and self.motors:
            self.motors.take(line, self.deadline(line))
        elif do == "extend" and self.link.hello.get("extends"):
            self.extend(line)
        elif do == "configure":
            self.handlers.configure_soon(Settings(line))
        elif do is not None and "for" in line:
            if current:
                raise ValueError(f"command {line.get('id')} came before the answer to command {current[0]}")
            validity = Validity(self.deadline(line))
            self.current = (line["id"], validity)
            self.way = Way(self.state.get("pose")) if do == "drive" and self.link.hello.get("extends") else None
            self.answered = answered = threading.Event()
            self.link.watchdog.submit(lambda: self.perform(line, validity))
            self.link.watchdog.submit(answered.set)
        elif "welcome" in line and self.reporter is None:
            if line["welcome"] != VERSION:
                raise ValueError(f"it speaks version {line['welcome']} of the body protocol, not {VERSION}")
            welcome = Welcome(line)
            self.stopping, self.link.welcomed, self.link.said = welcome.stopping, now(), ""
            self.reporter = start("state", self.report, welcome)
        elif "error" in line:
            self.link.warn(f"`robot` refuses: {': '.join(str(line[key]) for key in ('field', 'error') if line.get(key))}")

    def control(self, line: Json, validity: Validity) -> None:
        if line["do"] == "halt":
            validity.stop("stopped")
        else:
            validity.extend(self.deadline(line))

    def extend(self, line: Json) -> None:
        current = self.current
        if type(line.get("id")) is not int:
            self.close_way("`id` is no whole number")
        elif current and self.way and current[0] == line["id"] and current[1].left():
            try:
                self.way.extend(line)
            except (ValueError, OverflowError) as error:
                self.close_way(str(error))

    def close_way(self, why: str) -> None:
        """After a line that may have had a point, the drive takes no more: the body would cut a corner to reach them."""
        if self.current and self.way and not self.way.closed:
            self.way.closed = True
            self.link.warn(f"`robot` has sent a wrong line: {why}; the drive ends at the last point before it")

    def deadline(self, line: Json) -> float:
        """Until when a line lets the body act. That of a line that cannot be understood is over."""
        try:
            deadline = self.sent[line["seq"]] + float(line["for"])
        except (KeyError, TypeError, ValueError):
            return -math.inf
        return deadline if math.isfinite(deadline) else -math.inf

    def perform(self, line: Json, validity: Validity) -> None:
        """Has a command done, and answers it."""
        before, run = self.state.get("load"), None
        if self.link.closing.is_set():
            validity.stop("expired")
        try:
            handler, command = self.handler_for(line, validity)
        except Exception as error:
            answer: Json = {"is": "failed", "why": f"the body cannot do `{line['do']}`: {describe(error)}"}
            log.error("%s", answer["why"])
        else:
            if validity.left():
                self.run = run = Run(self.handlers, handler, command, validity)
                run.watch(self.link.worker, self.stopping)
                self.run = None
            answer = {"is": validity.end}
        if self.closed.is_set():
            return
        with self.sending:
            self.send_state()
            load = self.state.get("load")
            if run:
                answer = run.answer(has_moved_load=None not in (before, load) and load != before)
            texts: Json = {key: state.text(answer[key]) for key in ("why", "result") if key in answer}
            answer = {"id": line["id"], **answer, **texts}
            # The next command may come at once.
            self.current = None
            self.send(answer if load is None else {**answer, "load": load})

    def handler_for(self, line: Json, validity: Validity) -> tuple[Callable[[Any], Any], Command]:
        do = line["do"]
        if do not in KINDS:
            raise LookupError("it does not know that command")
        command = Drive(line, validity, self.way) if do == "drive" else KINDS[do](line, validity)
        name = f"work({command.action!r})" if isinstance(command, Work) and command.action else do
        if name not in self.handlers.functions:
            raise LookupError(f"the program has no function with @robot.{name}")
        return self.handlers.functions[name], command

    def report(self, welcome: Welcome) -> None:
        self.handlers.attempt("welcome", welcome)
        while not self.closed.is_set():
            due = now() + PERIOD
            self.send_state()
            # The lock is not fair: without a pause, slow sensors would keep an answer waiting.
            self.closed.wait(max(due - now(), 0.005))

    def send_state(self) -> None:
        with self.sending:
            self.state = state.read(self.handlers, self.state)
            if (run := self.run) and run.winds_down():
                self.state["winding_down"] = True
            self.seq += 1
            self.sent.pop(self.seq - REMEMBERED, None)
            self.sent[self.seq] = now()
            self.send({"seq": self.seq, **self.state})

    def send(self, line: Json) -> None:
        try:
            data = json.dumps(line, ensure_ascii=False, separators=(",", ":")).encode(errors="replace")
            self.stream.sendall(data + b"\n", getattr(socket, "MSG_NOSIGNAL", 0))
        except OSError:
            self.disconnect()

    def stop_command(self, within: float | None) -> None:
        """Lets the command expire now, and waits until it has ended."""
        if self.motors:
            self.motors.close()
        if current := self.current:
            current[1].stop("expired")
        if answered := self.answered:
            answered.wait(within)

    def disconnect(self) -> None:
        self.closed.set()
        with contextlib.suppress(OSError):
            self.stream.shutdown(socket.SHUT_RDWR)

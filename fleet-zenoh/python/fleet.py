#!/usr/bin/env python3
"""Submits tasks to a fleet, orders and watches, from Python.

    pip install -r requirements.txt
    ./fleet.py --fleet demo --connect quic/127.0.0.1:7447 submit tasks.json
    ./fleet.py --config fleet.toml watch --until-done

A question is a Zenoh query on `fleet/<fleet>/ask/<verb>/<caller>` with a JSON object. Every orchestrator answers with a JSON
object, or with `{"error": {"field", "message", "again"}}`. News are put on `fleet/<fleet>/news/<task|robot>/<node>/*` by the
orchestrator that leads; they may be lost, and how things stand is what `list` and `status` say.

To use it from a program of your own, import `Client`:

    with Client("fleet.toml") as fleet:
        fleet.submit([{"id": "t1", "stops": [{"x": 1.0, "y": 2.0}]}])
        for news in fleet.news():
            print(news)

To write a robot, import `Robot`. It is in the package `fleet_robot`, beside this file.
"""

from __future__ import annotations

import argparse
import base64
import importlib
import ipaddress
import json
import os
import queue
import re
import select
import signal
import socket
import struct
import sys
import threading
import time
import uuid
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any, Callable, Dict, TypeVar

# A robot needs no Zenoh, and a client needs only this file.
try:
    import zenoh
except ImportError:
    MISSING = "the package `zenoh` is missing: pip install eclipse-zenoh"
else:
    MISSING = ""

if TYPE_CHECKING:
    from fleet_robot import *  # noqa: F403
else:

    def __getattr__(name):
        of_handlers = ("Blocked", "Charge", "Command", "Drive", "Enter", "Point", "Settings", "Stopped", "Welcome", "Work")
        if name not in ("NotDone", "ProgramError", "Robot", *of_handlers):
            raise AttributeError(f"module 'fleet' has no attribute '{name}'")
        return getattr(importlib.import_module("fleet_robot"), name)


Json = Dict[str, Any]
AnyFleet = TypeVar("AnyFleet", bound="Fleet")

TASKS = 1_000  # of one question at most
QUESTION = 1 << 20  # bytes of one question at most
OTHERS = 0.5  # seconds that other orchestrators are waited for once one has answered
PAUSE = 0.05  # seconds between two tries
TOO_SHORT = 0.3  # with less time left, what cannot be done yet is not asked for again
SILENT = 2.0  # a robot that was silent for this many seconds is not waited for
REPORT = 0.5  # seconds that the reports of bodies are waited for once all robots have confirmed a halt
PROBE = 0.25  # seconds between two datagrams to an address that has not answered, and the time for others once one has
SEARCH = 2.0  # seconds for which addresses are asked in one search, and between two searches
GROUP = "239.255.70.76"  # where discovery asks by multicast
OPEN = ("submitted", "open", "held", "running")
LOOKS = ("list", "status", "explain", "estimate")  # what an observer may ask
SUBMITS = ("submit", "cancel", "change")  # what a submitter may order
URGENT = ("halt", "pause", "resume")
NOT_LEADING = "the orchestrator that leads must do this, and none is there"
USERS = ("note", "stops", "results", "values", "names", "why")  # below these keys, no id is replaced by its name


class Refused(Exception):
    """An orchestrator does not do what it was asked for; asking again would not help."""


class Silence(Exception):
    """No good answer came in time."""


class NotYet(Silence):
    """It is not done in time, or not known to be: ask again."""


def id_of(name: str) -> str:
    """The id of a task or a robot, as answers and news have it. That of a long name, or one with / # :, is a UUID."""
    if re.fullmatch(r"[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}", name):
        short = re.fullmatch(rb"([\w.-]{1,15})\x00+", uuid.UUID(name).bytes)
        return short[1].decode() if short else name.lower()
    if not re.fullmatch(r"[A-Za-z0-9_./#:-]{1,64}", name):
        raise ValueError(f"'{name}' is neither a UUID nor a name of 1 to 64 ASCII letters, digits and - _ . / # :")
    if re.fullmatch(r"[A-Za-z0-9_.-]{1,15}", name):
        return name
    # FNV-1a of 128 bits, with its last bit set.
    number = 0x6C62272E07BB014262B821756295C58D
    for byte in name.encode():
        number = (number ^ byte) * ((1 << 88) + 0x13B) % (1 << 128)
    return str(uuid.UUID(int=number | 1))


def name_of(message: Json, identifier: str) -> str:
    """The name that people gave to an id in an answer, a listed task or a piece of news."""
    own = message.get("name")
    return str(own if own and own_id(message) == identifier else message.get("names", {}).get(identifier, identifier))


def own_id(message: Json) -> Any:
    """The id whose name is in `name`."""
    return message.get("id") or message.get("task") or message.get("robot")


def long_names(answers: Iterable[Json]) -> Json:
    """The field `names` of several answers together; nothing if they have none."""
    names = {identifier: name for answer in answers for identifier, name in answer.get("names", {}).items()}
    return {"names": names} if names else {}


def in_names(value: Any, names: Json) -> Any:
    """An answer with names in the place of ids: the `names` given, and those that the answer has."""
    if isinstance(value, list):
        return [in_names(item, names) for item in value]
    if not isinstance(value, dict):
        return names.get(value, value) if isinstance(value, str) else value
    own = {own_id(value): value["name"]} if value.get("name") and isinstance(own_id(value), str) else {}
    names = {**names, **value.get("names", {}), **own} if own or "names" in value else names
    return {names.get(key, key): item if key in USERS else in_names(item, names) for key, item in value.items()}


class Fleet:
    """A fleet, as people see it. Its answers have ids; `Client` has names, and reads the settings file.

    `connect` has the endpoints of its orchestrators, `certs` the folder of a certificate for fleets that have them, and
    `caller` the name that the audit knows; with a certificate it is the one in there. An answer is waited for `within` seconds.
    If `end` is given, a moment of `time.monotonic`, nothing takes longer. `lease` is the setting `link.lease`.
    `seeds` are asked for the programs of the fleet, as `HOST:PORT`.
    """

    def __init__(
        self,
        name: str,
        connect: Iterable[str],
        caller: str = "python",
        certs: str | Path | None = None,
        within: float = 10.0,
        end: float | None = None,
        lease: float = 1.0,
        seeds: Iterable[str] = (),
    ) -> None:
        if MISSING:
            raise ImportError(MISSING)
        self.name, self.caller, self.certs, self.within, self.end = name, caller, certs, within, end
        self._listed, self._seeds, self._lease = list(connect), list(seeds), lease
        settings(self._listed, certs, lease)  # a wrong address is refused before it is asked
        self._closed, self._turn = threading.Event(), threading.Lock()
        self._former: list[zenoh.Session] = []
        self._known = self._search(self._listed, min(SEARCH, within / 2))
        self.session = self._open()
        if self._seeds or len(self._known) < len(self._listed):
            threading.Thread(target=self._follow, daemon=True).start()

    def _open(self) -> zenoh.Session:
        # The certificate of a program that was discovered may name any host.
        return zenoh.open(settings(self._known.values(), self.certs, self._lease, checks_host=not self._seeds))

    def _search(self, listed: list[str], within: float) -> dict[str, str]:
        """What Zenoh can connect to, by endpoint. A QUIC address must answer first, as Zenoh accepts one handshake at a time."""
        found = {endpoint: endpoint for endpoint in listed if not endpoint.startswith("quic/")}
        found |= answering([endpoint for endpoint in listed if endpoint not in found], bool(self.certs), within)
        return found | {endpoint: endpoint for endpoint in discovered(self.name, bool(self.certs), self._seeds, within)}

    def _follow(self) -> None:
        """Takes a new session whenever a further address answers, because Zenoh cannot add one to a session."""
        while not self._closed.wait(SEARCH if self._known else PAUSE):
            found = self._search([endpoint for endpoint in self._listed if endpoint not in self._known], SEARCH)
            with self._turn:
                if found.keys() - self._known.keys() and not self._closed.is_set():
                    self._known = found if self._seeds else self._known | found
                    self._former.append(self.session)
                    self.session = self._open()
            # Questions that were asked in the former session still get their answers.
            if self._former and not self._closed.wait(self.within):
                with self._turn:
                    while self._former:
                        self._former.pop().close()  # type: ignore[no-untyped-call]

    def __enter__(self: AnyFleet) -> AnyFleet:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Ends the session."""
        self._closed.set()
        with self._turn:
            for session in (*self._former, self.session):
                session.close()  # type: ignore[no-untyped-call]

    def submit(self, tasks: Iterable[Json]) -> Json:
        """Submits `tasks`: what a majority of the orchestrators has, what was refused, and what had ended before.

        A stop can name what to do there: `{"site": "shelf", "action": "pick", "parameters": {"item": "box-7"}}`.
        What the robot says of it is in the `results` of `explain`, `tasks` and `news`.

        To submit a task again under its id is harmless.
        """
        answers = [self.ask("submit", {"tasks": part}) for part in parts(predecessors_first(list(tasks)))]
        fields = ("accepted", "refused", "ended")
        return {field: [item for answer in answers for item in answer.get(field, [])] for field in fields} | long_names(answers)

    def cancel(self, tasks: Iterable[str]) -> Json:
        """Calls tasks off, by their names or ids."""
        return self.ask("cancel", {"tasks": list(tasks)})

    def change(self, task: str, /, **values: Any) -> Json:
        """Changes `priority`, `release`, `due`, `deadline` or `robot` of a task that has not begun. `None` removes a value.

        After a good answer, the task is never done with the old values.
        """
        return self.ask("change", {**values, "id": task})

    def reopen(self, tasks: Iterable[str]) -> Json:
        """Lets others have tasks that wait for their lost robot."""
        return self.ask("reopen", {"tasks": list(tasks)})

    def clear(self, robot: str, task: str | None = None, *, delivered: bool = False) -> Json:
        """Tells the fleet that a stranded load is off `robot`: that of `task`, or all. If it is `delivered`, `task` is done."""
        return self.ask("clear", {"robot": robot, "task": task, **({"delivered": True} if delivered else {})})

    def unload(self, robot: str, place: str | tuple[float, float], task: str | None = None) -> Json:
        """Lets `robot` take its stranded load to a named place or a point. The answer names the `task` that does it."""
        where: Json = {"site": place} if isinstance(place, str) else {"x": place[0], "y": place[1]}
        return self.ask("unload", {"robot": robot, "task": task, **where})

    def drain(self, robots: Iterable[str] = (), *, everyone: bool = False, how: str = "reassign", undo: bool = False) -> Json:
        """Takes robots out of service, or back into it. `how` is `finish`, `reassign` or `cancel`."""
        return self.ask("drain", {"robots": list(robots), "all": everyone, "how": how, "undo": undo})

    def retire(self, robot: str) -> Json:
        """Retires a robot that is switched off, and off the floor. Its floor and its resources are free at once."""
        return self.ask("retire", {"robot": robot})

    def found(self) -> Json:
        """Begins a new fleet without servers, whose settings have `succession.require_founding`."""
        return self.ask("found", {})

    def recover(self, witness: str) -> Json:
        """Recovers a fleet that has lost its majority for good, from a `witness` that has kept its data folder."""
        return self.ask("recover", {"from": witness})

    def charge(self, robots: Iterable[str]) -> Json:
        """Sends robots to charge. Each finishes the task that it has begun, charges, and then works again."""
        return self.ask("charge", {"robots": list(robots)})

    def confirm_pose(self, **whom: Any) -> Json:
        """Says that the doubted poses of `robots`, or of `all=True`, are right. Look at each robot first."""
        return self.ask("confirm-pose", {field: value for field, value in whom.items() if value})

    def pause(self, **whom: Any) -> Json:
        """Lets `tasks` rest, and robots stand still: `robots`, those with `abilities`, those in `region`, or `all=True`."""
        return self.order("pause", whom)

    def resume(self, **whom: Any) -> Json:
        """Lets them go on, or ends the `halts` of these names. The answer has the halts that are `ended`, and those `remaining`.

        Only its name ends a locked halt.
        """
        return self.order("resume", whom)

    def halt(self, **whom: Any) -> Json:
        """Lets robots stand still at once. This is no emergency stop.

        `why` is the reason. With `locked=True`, only `resume(halts=[answer["halt"]["name"]])` ends the halt.
        Robots that may still move are in `unconfirmed`, or in `unreported` if they obey without a report of their bodies.
        """
        return self.order("halt", whom)

    def order(self, verb: str, whom: Json) -> Json:
        """Gives an order to tasks and robots, and waits until the robots have confirmed it."""
        question = {field: value for field, value in whom.items() if value}
        answer = merged(list(self.answers(verb, question)))
        wanted = "free" if verb == "resume" else "halted"
        is_of_site = answer.get("halt", {}).get("all")
        end = self.until()
        while True:
            status = self.best("status", {"halts": True}) if answer["robots"] or is_of_site else {"robots": []}
            robots = {robot["robot"]: robot for robot in status["robots"]}
            if is_of_site:
                answer["robots"] = sorted({*answer["robots"], *robots})
                long = {name: robot["name"] for name, robot in robots.items() if robot.get("name", name) != name}
                answer |= long_names([answer, {"names": long}])
            states = {name: robots.get(name, {}) for name in answer["robots"] if not halts_left(answer, name)}
            unsure = [name for name, state in states.items() if state.get("halt") != wanted]
            halted = [name for name in states if name not in unsure and verb != "resume"]
            unreported = [name for name in halted if not states[name].get("stands_still")]
            near = {name for name, state in states.items() if state.get("heard") is not None and state["heard"] < SILENT}
            if near.isdisjoint(unsure):
                end = min(end, time.monotonic() + TOO_SHORT + REPORT)
            if near.isdisjoint(unsure + unreported) or time.monotonic() + TOO_SHORT >= end:
                return self._shown(answer | {"unconfirmed": unsure} | ({"unreported": unreported} if unreported else {}))
            time.sleep(PAUSE)

    def tasks(self) -> list[Json]:
        """All tasks that an orchestrator knows, one page after the other."""
        tasks: list[Json] = []
        while True:
            page = self.best("list", {"after": tasks[-1]["id"]} if tasks else {})
            tasks += page["tasks"]
            if not page["more"]:
                return [self._shown(task) for task in tasks]

    def status(self) -> Json:
        """How the fleet is, as the orchestrator that leads says; if none does, any."""
        return self._shown(self.best("status", {"halts": True}))

    def explain(self, task: str) -> Json:
        """Why a robot has a task, or why it waits."""
        return self._shown(self.best("explain", {"id": task}, knows_why))

    def estimate(self, task: Json) -> Json:
        """Which `robot` would do `task`, and when it would `end`. Nothing is submitted, and the task needs no id."""
        return self._shown(self.best("estimate", {"task": task}))

    def is_done(self) -> bool:
        """Whether no task is left to do. False while the orchestrator that answers is without its memory."""
        status = self.status()
        return status.get("ready") is not False and not any(status["tasks"].get(phase, 0) for phase in OPEN)

    def ask(self, verb: str, question: Json) -> Json:
        """The first good answer to a question."""
        return self._shown(next(self.answers(verb, question)))

    def _shown(self, answer: Json) -> Json:
        return answer

    def best(self, verb: str, question: Json, is_best: Callable[[Json], Any] = lambda answer: answer.get("leads")) -> Json:
        """The first answer that is best, by default that of the orchestrator that leads; if there is none, any."""
        any_answer: Json | None = None
        for answer in self.answers(verb, question):
            if is_best(answer):
                return answer
            any_answer = any_answer or answer
        assert any_answer is not None, "without an answer an error is raised"
        return any_answer

    def until(self) -> float:
        """When an answer to what is asked now must have come."""
        end = time.monotonic() + self.within
        return end if self.end is None else min(end, self.end)

    def answers(self, verb: str, question: Json) -> Iterator[Json]:
        """All good answers that come within half a second of the first.

        Raises `Refused` if it was refused, `NotYet` if nobody can do it in time, and `Silence` if nobody answers.
        """
        end = self.until()
        keep = min(0.7, (end - time.monotonic()) / 3)  # to find out why nobody answers
        not_yet = None
        order_id = None if verb in LOOKS else uuid.uuid4().hex  # the same for each try, so that the order takes effect once
        parameters = {"try": uuid.uuid4().hex} if order_id else {}
        if verb in URGENT:
            parameters["order"] = uuid.uuid4().hex
        reads_halts = verb == "resume" and any(value for key, value in question.items() if key != "tasks")
        while (left := end - keep - time.monotonic()) > (TOO_SHORT if not_yet else 0.0):
            if reads_halts:
                if (seen := self._halts_in_force(parameters["order"], left / 2)) is not None:
                    parameters |= {"seen": "|".join(sorted(seen)), "fresh": "true"}
                    reads_halts = False
                left = max(end - keep - time.monotonic(), PAUSE)
            refused, until, found = None, end - keep, False
            for answer in self.replies(verb, question, left, order_id=order_id, parameters=parameters):
                reads_halts = False  # the order has arrived, so it is too late
                error = answer.get("error")
                if error is None:
                    found = True
                    until = min(until, time.monotonic() + OTHERS)
                    yield answer
                elif error.get("again"):
                    # The leader's reason says more.
                    not_yet = not_yet if not_yet and error["message"] == NOT_LEADING else error["message"]
                else:
                    refused = ": ".join(filter(None, (error.get("field"), error["message"])))
                if time.monotonic() >= until:
                    break
            if found:
                return
            if refused:
                raise Refused(refused)
            time.sleep(PAUSE)
        if not_yet:
            raise NotYet(not_yet)
        raise Silence(self.why_silent(verb, keep))

    def _halts_in_force(self, token: str, within: float) -> set[str] | None:
        """The names of the present halts, so that a resume ends no later one. `None` if no orchestrator tells them."""
        names: set[str] | None = None
        until = time.monotonic() + within
        replies = self.session.get(
            f"fleet/{self.name}/ask/status/{self.caller}?order={token}",
            payload="{}",
            priority=zenoh.Priority.REAL_TIME,
            target=zenoh.QueryTarget.ALL,
            consolidation=zenoh.ConsolidationMode.NONE,
            timeout=within,
        )
        # Zenoh has no wait with a deadline. It raises an error when all have answered.
        with suppress(zenoh.ZError):
            while time.monotonic() < until:
                if (reply := replies.try_recv()) is None:
                    time.sleep(PAUSE / 10)
                elif reply.ok is not None:
                    with suppress(ValueError, KeyError, TypeError):
                        names = {*(names or ()), *json.loads(reply.ok.payload.to_bytes())["halts"]}
                        until = min(until, time.monotonic() + OTHERS)
        return names

    def why_silent(self, verb: str, within: float) -> str:
        """Why nobody answers, as far as that can be known."""
        if self.role() == "observer" and verb not in LOOKS:
            return f"not allowed: {self.caller} is an observer, who may not {verb}: use the certificate of an operator"
        if self.role() == "submitter" and verb not in LOOKS + SUBMITS:
            return f"not allowed: {self.caller} is a submitter, who may not {verb}: use the certificate of an operator"
        answers = self.replies("status", {}, max(within, 0.1), "*")
        fleets = sorted({answer["fleet"] for answer in answers if "fleet" in answer} - {self.name})
        if fleets:
            return f"wrong fleet: no orchestrator of '{self.name}' answered, but there are some of: {', '.join(fleets)}"
        return f"no orchestrator answered within {self.within} s: is it running, does --connect name it?"

    def role(self) -> str | None:
        """The role of the certificate, if there is one."""
        try:
            live = json.loads((Path(self.certs) / "access.json").read_text(encoding="utf-8"))["live"] if self.certs else []
        except (OSError, ValueError, KeyError):
            return None
        names = (name.split(".") for name in live)
        return next((name[0] for name in names if ".".join(name[1:-1]) == self.caller), None)

    def replies(
        self,
        verb: str,
        question: Json,
        within: float,
        fleet: str | None = None,
        order_id: str | None = None,
        *,
        parameters: Json | None = None,
    ) -> Iterator[Json]:
        """What orchestrators answer, as it comes: those of this fleet, or of another one."""
        topic = f"fleet/{fleet or self.name}/ask"
        given = {"order": uuid.uuid4().hex if verb in URGENT else None, "id": order_id, **(parameters or {})}
        token = given["order"]
        named = ";".join(f"{key}={value}" for key, value in given.items() if value is not None)
        replies = self.session.get(
            f"{topic}/{verb}/{self.caller}{'?' if named else ''}{named}",
            payload=json.dumps(question),
            attachment=str(within),
            # Each priority has a queue of its own on every link, so a halt passes long submissions.
            priority=zenoh.Priority.REAL_TIME if token else zenoh.Priority.DATA,
            target=zenoh.QueryTarget.ALL,
            consolidation=zenoh.ConsolidationMode.NONE,
            timeout=within,
        )
        if verb in ("halt", "pause"):
            # This marker tells the orchestrators when all that the halt has overtaken is there.
            self.session.get(
                f"{topic}/status/{self.caller}?order={token}",
                payload="{}",
                target=zenoh.QueryTarget.ALL,
                congestion_control=zenoh.CongestionControl.DROP,
                timeout=within,
            )
        for reply in replies:
            if reply.ok is None:
                continue
            try:
                answer = json.loads(reply.ok.payload.to_bytes())
            except ValueError:
                continue
            if isinstance(answer, dict):
                yield answer

    def news(self, quiet: float = 1.0) -> Iterator[Json | None]:
        """What happens, as it happens; `None` after each `quiet` seconds without news."""
        heard: queue.SimpleQueue[bytes] = queue.SimpleQueue()
        key = f"fleet/{self.name}/news/**"
        session = self.session
        subscriber = session.declare_subscriber(key, lambda sample: heard.put(sample.payload.to_bytes()))
        try:
            while True:
                if session is not self.session:
                    with suppress(zenoh.ZError):
                        subscriber.undeclare()  # type: ignore[no-untyped-call]
                    session = self.session
                    subscriber = session.declare_subscriber(key, lambda sample: heard.put(sample.payload.to_bytes()))
                try:
                    yield self._shown(json.loads(heard.get(timeout=quiet)))
                except queue.Empty:
                    yield None
                except ValueError:
                    continue
        finally:
            subscriber.undeclare()  # type: ignore[no-untyped-call]


class Client(Fleet):
    """A fleet, found as `fleetctl` finds it. Answers and news have the names of tasks and robots in the place of their ids.

    Arguments override FLEET_CONFIG, FLEET_ID, FLEET_CONNECT, FLEET_CERTS and FLEET_CALLER, which override the file `config`.
    """

    def __init__(
        self,
        config: str | Path | None = None,
        *,
        fleet: str | None = None,
        connect: Iterable[str] | None = None,
        certs: str | Path | None = None,
        caller: str | None = None,
        within: float = 10.0,
    ) -> None:
        super().__init__(**site(config, fleet, connect, certs, caller), within=within)

    def _shown(self, answer: Json) -> Json:
        return dict(in_names(answer, {}))


def site(config: Any, fleet: str | None, connect: Iterable[str] | None, certs: Any, caller: str | None) -> Json:
    """The arguments of `Fleet`. What is not given comes from the environment, the settings file or the certificate."""
    variable, file = os.environ.get, {}
    if config := config or variable("FLEET_CONFIG"):
        data = Path(config).read_bytes()
        toml = importlib.import_module("tomllib" if sys.version_info >= (3, 11) else "tomli")
        try:
            file = toml.loads(data.decode(json.detect_encoding(data), errors="replace"))
        except ValueError as error:
            raise ValueError(f"{config}: {error}") from error

    def setting(key: str, *kinds: type) -> Any:
        value: Any = file
        for part in key.split("."):
            value = value.get(part) if isinstance(value, dict) else value
        if value is not None and not isinstance(value, kinds):
            raise ValueError(f"{config}: {key}: must be of the type {kinds[0].__name__}, but is {value!r}")
        return value

    def endpoints(key: str) -> list[str]:
        listed = variable(f"FLEET_{key.upper()}")
        return listed.split(",") if listed else [str(endpoint) for endpoint in setting(f"link.{key}", list) or ()]

    # The file may be an orchestrator's.
    here = [own.replace("/0.0.0.0:", "/127.0.0.1:").replace("/[::]:", "/[::1]:") for own in endpoints("listen")]
    connect = list([connect] if isinstance(connect, str) else connect or endpoints("connect"))
    group = [GROUP] if setting("link.discover", bool) else []
    hosts = [] if connect else [*map(str, setting("link.seeds", list) or ()), *group]
    seeds = [host if ":" in host else f"{host}:{setting('link.discovery_port', int) or 7440}" for host in hosts]
    if not seeds and not (connect := connect or here):
        raise ValueError("name an orchestrator: --connect quic/HOST:PORT, FLEET_CONNECT, or link.connect in a settings file")
    fleet, caller = fleet or variable("FLEET_ID") or setting("fleet", str), caller or variable("FLEET_CALLER")
    if certs := certs or variable("FLEET_CERTS") or setting("tls.folder", str):
        fleet = fleet or json.loads(Path(certs, "access.json").read_bytes()).get("fleet")
        caller = holder(Path(certs, "node.pem"), caller)
    is_trusted = setting("link.trusted_network", bool) or variable("FLEET_TRUSTED_NETWORK") in ("true", "1")
    if not (certs or is_trusted or all(is_loopback(parts_of(seed)[0]) for seed in seeds)):
        raise ValueError("link: discovery beyond this machine needs a certificate (--certs), or link.trusted_network = true")
    lease = setting("link.lease", float, int) or 1.0
    found = {"name": fleet or "fleet", "connect": connect, "caller": caller or "python", "certs": certs, "lease": lease}
    return found | ({"seeds": seeds} if seeds else {})


def parts_of(endpoint: str) -> tuple[str, int, str]:
    """The host and the port of an endpoint or a seed, and Zenoh's options after them."""
    found = re.fullmatch(r"(?:\w+/)?\[?([^/]+?)\]?:(\d+)([?#].*)?", endpoint)
    if not found or int(found[2]) > 0xFFFF:
        raise ValueError(f"connect: '{endpoint}' is no address: write quic/HOST:PORT")
    return found[1], int(found[2]), found[3] or ""


def is_loopback(host: str) -> bool:
    """Whether `host` is this machine, whatever a name server says."""
    with suppress(ValueError):
        return ipaddress.ip_address(host).is_loopback
    return host == "localhost"


def resolved(endpoint: str) -> list[str]:
    """The IP addresses of an endpoint or a seed, in the order of the system."""
    with suppress(OSError, UnicodeError):
        return [str(found[4][0]) for found in socket.getaddrinfo(*parts_of(endpoint)[:2], type=socket.SOCK_DGRAM)]
    return []


def exchange(questions: dict[tuple[str, int], bytes], within: float) -> Iterator[tuple[bytes, str]]:
    """Repeats `questions`, which may grow meanwhile, and yields each datagram that comes with its sender's IP address.

    It ends after `within` seconds, or soon after the first answer, so that a dead address delays nothing.
    """
    sockets: dict[tuple[bool, bool], socket.socket] = {}
    asked: dict[tuple[str, int], float] = {}
    end = time.monotonic() + within
    try:
        while questions and (now := time.monotonic()) < end:
            for (ip, port), question in list(questions.items()):
                if now >= asked.get((ip, port), 0.0):
                    asked[ip, port], kind = now + PROBE, (":" in ip, is_loopback(ip))
                    with suppress(OSError):
                        if kind not in sockets:
                            sockets[kind] = socket.socket(socket.AF_INET6 if kind[0] else socket.AF_INET, socket.SOCK_DGRAM)
                            sockets[kind].bind((("::1" if kind[0] else "127.0.0.1") if kind[1] else "", 0))
                        sockets[kind].sendto(question, (ip, port))
            for ready in select.select(list(sockets.values()), [], [], PAUSE)[0]:
                with suppress(OSError):
                    answer, sender = ready.recvfrom(2_048)
                    end = min(end, now + PROBE)
                    yield answer, sender[0]
    finally:
        for own in sockets.values():
            own.close()


def answering(endpoints: list[str], is_secure: bool, within: float) -> dict[str, str]:
    """The QUIC endpoints that answer, each with what Zenoh must connect to.

    The question is a packet of a version that no QUIC has. A listener answers that without beginning a handshake.
    """
    with ThreadPoolExecutor() as pool:
        addresses = dict(zip(endpoints, pool.map(resolved, endpoints)))
    questions, meant, found = {}, {}, {}
    for endpoint, ips in addresses.items():
        # Zenoh checks a certificate by the name that it is given, and tries only the first address of that name.
        for ip in ips[:1] if is_secure else ips:
            token = os.urandom(8)
            questions[ip, parts_of(endpoint)[1]] = (b"\xc0\x1a\x2a\x3a\x4a" + 2 * (b"\x08" + token)).ljust(1_200, b"\0")
            meant[token] = endpoint, ip
    for answer, _ in exchange(questions, within):
        if answer[1:5] == bytes(4) and answer[6:14] in meant:
            endpoint, ip = meant[answer[6:14]]
            host, port, options = parts_of(endpoint)
            found[endpoint] = f"quic/{host if is_secure else ip}:{port}{options}"
            for other in addresses[endpoint]:
                questions.pop((other, port), None)
    return found


def discovered(fleet: str, is_secure: bool, seeds: list[str], within: float) -> set[str]:
    """The endpoints of the programs that `seeds` lead to. `src/discovery/datagram.rs` describes the datagrams."""
    number = 0xCBF29CE484222325
    for byte in fleet.encode() + bytes([is_secure]):
        number = (number ^ byte) * 0x100000001B3 % (1 << 64)
    start, token = b"FLT\x01" + number.to_bytes(8, "big"), os.urandom(8)
    question = start + b"\x01" + os.urandom(16) + bytes(4) + token + bytes(50 * 22)
    # The first program of a machine also has the next port.
    ports = [(ip, parts_of(seed)[1] + more) for seed in seeds for ip in resolved(seed) if ":" not in ip for more in (0, 1)]
    questions = {address: question for address in ports if address[1] <= 0xFFFF}
    found: dict[bytes, str] = {}
    for answer, sender in exchange(questions, within):
        if answer.startswith(start + b"\x02") and answer[33:41] == token and len(answer) % 22 == 41 % 22:
            if link_port := int.from_bytes(answer[31:33], "big"):
                found.setdefault(answer[13:29], f"quic/{sender}:{link_port}")
            for packed, port in struct.iter_unpack("!16x4sH", answer[41:]):
                ip = socket.inet_ntoa(packed)
                questions[sender if is_loopback(ip) else ip, port] = question
    return set(found.values())


def holder(certificate: Path, caller: str | None) -> str:
    """The person whom a certificate names. Its common name is `<role>.<name>.<serial>`."""
    encoded = base64.b64decode(certificate.read_bytes().partition(b"CERTIFICATE-----")[2].partition(b"-----")[0])
    found = re.search(rb"(?s)\x06\x03\x55\x04\x03..(?:operator|submitter|observer)\.([\w-]+)\.\d", encoded)
    if not found:
        roles = "an operator or an observer, nor of a submitter"
        raise ValueError(f"{certificate} is no certificate of {roles}: fleetctl certs issue operator NAME")
    if caller not in (None, found[1].decode()):
        raise ValueError(f"the caller is '{caller}', but the certificate is of '{found[1].decode()}': leave the name out")
    return found[1].decode()


def knows_why(answer: Json) -> bool:
    """Whether this orchestrator knows of the auction of a task, or, if nobody has the task, why it waits."""
    if answer.get("robot") is None:
        return bool(answer.get("leads"))
    return bool((answer.get("award") or {}).get("robot") == answer["robot"])


def merged(answers: list[Json]) -> Json:
    """What the orchestrators did together. Each knows the tasks and robots that it has heard of, which may not be all."""
    tasks, robots = ({name for answer in answers for name in answer[field]} for field in ("tasks", "robots"))
    refused = {refusal["id"]: refusal for answer in answers for refusal in answer["refused"] if refusal["id"] not in tasks}
    whole: Json = {"tasks": sorted(tasks), "robots": sorted(robots), "refused": list(refused.values())}
    whole |= next(({"halt": answer["halt"]} for answer in answers if "halt" in answer), {})
    for field in ("ended", "remaining"):
        if halts := {halt["name"]: halt for answer in answers for halt in answer.get(field, [])}:
            whole[field] = list(halts.values())
    if "remaining" in whole:
        # An orchestrator that has missed the end of a halt still lists it.
        agreed = set.intersection(*({halt["name"] for halt in answer.get("remaining", [])} for answer in answers))
        whole["remaining"] = [halt for halt in whole["remaining"] if halt["name"] in agreed]
    return answers[0] | long_names(answers) | whole


def halts_left(answer: Json, robot: str) -> list[str]:
    """The names of the halts that still cover `robot`, by the answer to a resume."""
    halts = answer.get("remaining", [])
    return [halt["name"] for halt in halts if (halt["all"] or robot in halt["robots"]) and robot not in halt["resumed"]]


def settings(
    connect: Iterable[str], certs: str | Path | None = None, lease: float = 1.0, *, checks_host: bool = True
) -> zenoh.Config:
    """The settings of a session that connects to orchestrators and looks for nobody else."""
    connect = list(connect)
    for endpoint in connect:
        if not re.match(r"\w+/[^/]+:\d+($|[?#])", endpoint):
            raise ValueError(f"connect: '{endpoint}' is no address: write quic/HOST:PORT")
        parts_of(endpoint)
    if certs is None:
        # Zenoh knows QUIC without certificates as reliable UDP.
        plain = r"^quic/([^?#]*)(?:\?([^#]*))?"
        connect = [re.sub(plain, lambda it: f"udp/{it[1]}?rel=1" + (f";{it[2]}" if it[2] else ""), own) for own in connect]
    config = zenoh.Config()
    fields: Json = {
        "mode": "peer",
        "connect/endpoints": connect,
        "connect/timeout_ms": -1,
        "connect/exit_on_failure": False,
        "connect/retry": {"period_init_ms": 250, "period_max_ms": 1_000, "period_increase_factor": 2},
        "listen/endpoints": [],
        "scouting/multicast/enabled": False,
        "scouting/gossip/enabled": False,
        "transport/link/tx/lease": round(lease * 1_000),
    }
    if certs is not None:
        folder = Path(certs)
        tls = "transport/link/tls/"
        fields |= {
            "transport/link/protocols": ["tls", "quic"],
            tls + "root_ca_certificate": str(folder / "authority.pem"),
            tls + "connect_certificate": str(folder / "node.pem"),
            tls + "connect_private_key": str(folder / "node.key"),
            tls + "enable_mtls": True,
            tls + "verify_name_on_connect": checks_host,
        }
    for field, value in fields.items():
        config.insert_json5(field, json.dumps(value))
    return config


def predecessors_first(tasks: list[Json]) -> list[Json]:
    """The tasks, each behind those of the list that it names in `after`."""
    by_id = {task.get("id"): task for task in tasks}
    order: dict[int, Json] = {}
    begun: set[int] = set()
    for first in tasks:
        stack = [first]
        while stack:
            task = stack[-1]
            before = [by_id[name] for name in task.get("after") or () if name in by_id]
            missing = [other for other in before if id(other) not in order and id(other) not in begun]
            begun.add(id(task))
            if missing:
                stack += reversed(missing)
            else:
                order.setdefault(id(stack.pop()), task)
    return list(order.values())


def parts(tasks: Iterable[Json]) -> Iterator[list[Json]]:
    """The tasks in questions that are not too long."""
    part: list[Json] = []
    length = 64
    for task in tasks:
        more = len(json.dumps(task)) + 2
        if part and (len(part) == TASKS or length + more > QUESTION):
            yield part
            part, length = [], 64
        part.append(task)
        length += more
    if part:
        yield part


def read(file: str) -> list[Json]:
    """The tasks of a JSON file: one, a list, or one in each line."""
    data = sys.stdin.buffer.read() if file == "-" else Path(file).read_bytes()
    try:
        text = data.decode(json.detect_encoding(data))
    except UnicodeDecodeError as error:
        raise ValueError(f"{file}: byte {error.start} is no {error.encoding}: save the file as UTF-8") from error
    try:
        value = json.loads(text)
    except ValueError:
        value = [line_of(file, k, line) for k, line in enumerate(text.splitlines(), 1) if line.strip()]
    tasks = value if isinstance(value, list) else [value]
    for k, task in enumerate(tasks, 1):
        if not isinstance(task, dict):
            raise ValueError(f"{file}: task {k} is no JSON object")
    return tasks


def line_of(file: str, number: int, line: str) -> Json:
    """The task in one line."""
    try:
        task: Json = json.loads(line)
    except ValueError as error:
        raise ValueError(f"{file}: line {number}: no JSON: {error}") from error
    return task


def with_ids(tasks: list[Json], first: str | None = None) -> list[Json]:
    """The tasks, with new ids for those that have none: `first` for the first task of the list, and so on."""
    nameless = [k for k, task in enumerate(tasks) if task.get("id") is None]
    # The last 32 bits are for those that follow.
    start = uuid.UUID(first).int if first else uuid.uuid4().int >> 32 << 32
    for k in nameless:
        tasks[k]["id"] = str(uuid.UUID(int=(start + k) % (1 << 128)))
    if nameless and not first:
        again = f"to submit the same tasks again, and not new ones: --retry {uuid.UUID(int=start)}"
        print(f"tasks without an id get new ones ({len(nameless)}); {again}", file=sys.stderr)
    return tasks


def watch(fleet: Fleet, until_done: bool) -> None:
    """Prints how the fleet is, then news, a JSON object in each line, until it is interrupted or nothing is left to do."""
    asked = None
    for news in fleet.news(quiet=0.2):
        if asked is None:
            asked = 0.0
            print(json.dumps({"what": "status", "status": fleet.status()}), flush=True)
        if news is not None:
            print(json.dumps(news), flush=True)
        is_late = fleet.end is not None and time.monotonic() >= fleet.end - 1.0
        if until_done and (is_late or time.monotonic() - asked > 1.0):
            asked = time.monotonic()
            if fleet.is_done():
                return
            if is_late:
                raise NotYet("the time is over, and tasks are left")
        elif is_late:
            return


def region(text: str) -> list[float]:
    """Two corners of a rectangle."""
    numbers = [float(number) for number in text.split(",")]
    if len(numbers) != 4:
        raise ValueError("not four numbers")
    return numbers


def key_and_value(text: str) -> tuple[str, str | None]:
    """Reads `KEY=VALUE` of the command line. An empty value is `None`."""
    key, equals, value = text.partition("=")
    if not equals:
        raise argparse.ArgumentTypeError("write KEY=VALUE, such as priority=high")
    return key, value or None


def arguments(given: Sequence[str] | None = None) -> argparse.Namespace:
    """What was asked for."""
    parser = argparse.ArgumentParser(
        description="Submits tasks to a fleet, orders and watches.",
        epilog="exit codes: 0 done, 1 refused, 2 wrong arguments or input, 3 nobody answered, "
        "4 not done in time, or a package is missing",
    )
    parser.add_argument("--config", metavar="FILE", help="the settings file, as for fleetctl; or FLEET_CONFIG")
    parser.add_argument("--fleet", help="its name; or FLEET_ID")
    parser.add_argument("--connect", action="append", metavar="ENDPOINT", help="of an orchestrator; several times")
    parser.add_argument("--certs", metavar="FOLDER", help="of a certificate; or FLEET_CERTS")
    parser.add_argument("--name", help="who asks, for the audit; by default the name in the certificate, or python")
    parser.add_argument("--timeout", type=float, metavar="SECONDS", help="of the whole command; by default 10 for each answer")
    commands = parser.add_subparsers(dest="command", required=True)
    submit = commands.add_parser("submit", help="tasks of a JSON file, or of - for the standard input")
    submit.add_argument("file")
    submit.add_argument("--retry", metavar="ID", help="the first id that an earlier run made: submits the same tasks")
    for verb, text in (("cancel", "call tasks off"), ("reopen", "let others have tasks of lost robots")):
        commands.add_parser(verb, help=text).add_argument("tasks", nargs="+", metavar="TASK")
    change = commands.add_parser("change", help="change a task that has not begun")
    change.add_argument("task")
    change.add_argument("values", nargs="+", type=key_and_value, metavar="KEY=VALUE", help="KEY= removes a value")
    commands.add_parser("charge", help="send robots to charge").add_argument("robots", nargs="+", metavar="ROBOT")
    drain = commands.add_parser("drain", help="take robots out of service, or back into it")
    drain.add_argument("robots", nargs="*", metavar="ROBOT")
    drain.add_argument("--all", action="store_true", help="all robots")
    drain.add_argument("--how", choices=("finish", "reassign", "cancel"), default="reassign")
    drain.add_argument("--undo", action="store_true", help="back into service")
    for verb, text in (
        ("pause", "let tasks rest, or robots stand still"),
        ("resume", "let them go on"),
        ("halt", "let robots stand still at once; this is no emergency stop"),
    ):
        order = commands.add_parser(verb, help=text)
        if verb == "halt":
            order.add_argument("robots", nargs="*", metavar="ROBOT")
            order.add_argument("--why", "--reason", metavar="TEXT", help="the reason, which the status shows")
            order.add_argument("--lock", dest="locked", action="store_true", help="only its name ends the halt")
        else:
            order.add_argument("tasks", nargs="*", metavar="TASK")
            order.add_argument("--robot", dest="robots", action="append", metavar="ROBOT", help="several times")
        if verb == "resume":
            order.add_argument("--halt", dest="halts", action="append", metavar="NAME", help="a halt to end; several times")
        order.add_argument("--ability", dest="abilities", action="append", help="robots that have it; several times")
        order.add_argument("--region", type=region, metavar="X,Y,X,Y", help="robots between two corners")
        order.add_argument("--all", action="store_true", help="all robots")
    commands.add_parser("list", help="the tasks, and why they wait")
    commands.add_parser("explain", help="why a robot has a task, or why it waits").add_argument("task")
    commands.add_parser("status", help="how the fleet is")
    until = commands.add_parser("watch", help="what happens")
    until.add_argument("--until-done", action="store_true", help="until no task is left to do")
    return parser.parse_args(given)


def perform(fleet: Fleet, given: argparse.Namespace) -> int:
    """Does what was asked for; the exit code."""
    if given.command == "watch":
        watch(fleet, given.until_done)
        return 0
    fields = ("tasks", "robots", "abilities", "region", "all", "why", "locked", "halts")
    whom = {field: getattr(given, field) for field in fields if getattr(given, field, None)}
    does: dict[str, Callable[[], Any]] = {
        "submit": lambda: fleet.submit(with_ids(read(given.file), given.retry)),
        "cancel": lambda: fleet.cancel(given.tasks),
        "change": lambda: fleet.change(given.task, **dict(given.values)),
        "reopen": lambda: fleet.reopen(given.tasks),
        "drain": lambda: fleet.drain(given.robots, everyone=given.all, how=given.how, undo=given.undo),
        "charge": lambda: fleet.charge(given.robots),
        "pause": lambda: fleet.pause(**whom),
        "resume": lambda: fleet.resume(**whom),
        "halt": lambda: fleet.halt(**whom),
        "list": fleet.tasks,
        "explain": lambda: fleet.explain(given.task),
        "status": fleet.status,
    }
    answer = does[given.command]()
    print(json.dumps(answer, indent=2))
    if not isinstance(answer, dict):
        return 0
    for robot in answer.get("unreported", []):
        print(f"fleet.py: {name_of(answer, robot)} is halted, without a report of its body", file=sys.stderr)
    if answer.get("remaining"):
        wanted = answer["robots"] if whom.keys() & {"abilities", "region", "all"} else map(id_of, whom.get("robots", []))
        if held := [f"{name_of(answer, robot)} by {halt}" for robot in wanted for halt in halts_left(answer, robot)]:
            print(f"fleet.py: still halted: {', '.join(held)}. Use resume --halt NAME", file=sys.stderr)
            return 1
    if answer.get("unconfirmed"):
        print(
            f"fleet.py: not confirmed by {', '.join(name_of(answer, robot) for robot in answer['unconfirmed'])}", file=sys.stderr
        )
        return 4
    return 1 if answer.get("refused") else 0


def without_sources(message: str) -> str:
    """An error without the places in source files that Zenoh adds."""
    return re.sub(r" at \S+\.rs:\d+\.?", "", message)


def main() -> int:
    """Does what was asked for; the exit code."""
    if MISSING:
        print(f"fleet.py: {MISSING}", file=sys.stderr)
        return 4
    given = arguments()
    end = None if given.timeout is None else time.monotonic() + given.timeout
    within = 10.0 if given.timeout is None else given.timeout
    try:
        with Fleet(**site(given.config, given.fleet, given.connect, given.certs, given.name), within=within, end=end) as fleet:
            return perform(fleet, given)
    except Refused as error:
        code = 1
        print(f"fleet.py: {error}", file=sys.stderr)
    except Silence as error:
        code = 4 if isinstance(error, NotYet) else 3
        print(f"fleet.py: {error}", file=sys.stderr)
    except ImportError as error:
        code = 4
        print(f"fleet.py: {error}: pip install {error.name}", file=sys.stderr)
    except (OSError, ValueError, zenoh.ZError) as error:
        code = 2
        print(f"fleet.py: {without_sources(str(error))}", file=sys.stderr)
    except KeyboardInterrupt:
        code = 130
    return code


def run() -> None:
    """Runs as a program, which SIGTERM ends in good order."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    sys.exit(main())


if __name__ == "__main__":
    run()

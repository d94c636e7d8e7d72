"""A warehouse system that a third-party tool has generated from the OpenAPI file orders deliveries while leaders die.

Each task must be done once. A reader of events and a webhook receiver that fails now and then must miss none.
"""

import argparse
import base64
import importlib
import json
import os
import random
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import httpx
from processes import DESCRIPTION, Fleet, until
from standardwebhooks import Webhook

SECRET = "whsec_" + base64.b64encode(os.urandom(32)).decode()
STEPS = [("stop", 0), ("stop", 1), ("done", None)]
AHEAD = 200  # tasks that are submitted and not done, so that each kill meets submissions


class Book:
    """What one reader has learned: for each task, its steps in the order in which they first came."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.ids: set[str] = set()
        self.steps: dict[str, list[tuple[str, int | None]]] = defaultdict(list)
        self.repeated = self.done = 0

    def note(self, event: dict[str, Any]) -> None:
        """Books an event once."""
        with self.lock:
            if event["id"] in self.ids:
                self.repeated += 1
                return
            self.ids.add(event["id"])
            self.steps[event["task"]].append((event["what"], event.get("stop")))
            self.done += event["what"] == "done"


def receiver(book: Book) -> ThreadingHTTPServer:
    """Takes signed events. It refuses some, and books some without an answer."""
    luck = random.Random(1)

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_POST(self) -> None:
            event = Webhook(SECRET).verify(self.rfile.read(int(self.headers["content-length"])), dict(self.headers))
            draw = luck.random()
            if draw > 0.005:
                book.note(event)
            if draw > 0.995:
                self.close_connection = True
                return
            self.send_response(204 if draw > 0.005 else 500)
            self.send_header("content-length", "0")
            self.end_headers()

        def handle(self) -> None:
            # A leader that is killed resets its connection.
            with suppress(ConnectionError):
                super().handle()

        def log_message(self, *_: object) -> None:
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server


class Warehouse:
    """Sends each request to the next orchestrator until one answers."""

    def __init__(self, fleet: Fleet) -> None:
        tool = Path(sys.executable).with_name("openapi-python-client")
        (fleet.folder / "generate.json").write_text('{"post_hooks": []}', encoding="utf-8")
        options = ["--meta", "none", "--output-path", "generated", "--config", "generate.json", "--fail-on-warning"]
        subprocess.run([tool, "generate", "--path", DESCRIPTION, *options], cwd=fleet.folder, check=True)
        sys.path.insert(0, str(fleet.folder))
        self.models = importlib.import_module("generated.models")
        client = importlib.import_module("generated").Client
        self.clients = [client(base_url=url, timeout=httpx.Timeout(20)) for url in fleet.urls.values()]
        self.book = Book()
        self.retries = 0
        self.has_ended = False

    def call(self, operation: str, *path: str, **arguments: object) -> Any:
        """The answer of the first orchestrator that gives one, beginning with any."""
        send = importlib.import_module(f"generated.api.fleet.{operation}").sync_detailed
        for attempt in range(random.randrange(3), 600):
            try:
                answer = send(*path, client=self.clients[attempt % len(self.clients)], **arguments)
                if answer.status_code < 300:
                    return answer.parsed
                assert answer.status_code in (429, 503), answer
            except httpx.TransportError:
                pass
            self.retries += 1
            time.sleep(0.1)
        raise TimeoutError(operation)

    def submit(self, k: int) -> str:
        """Orders a delivery, and returns its name."""
        until("the fleet catches up", lambda: self.has_ended or k < self.book.done + AHEAD)
        assert not self.has_ended
        stops = [self.models.NewStop(x=k % 7, y=0, load=[1]), self.models.NewStop(x=k % 5, y=2, load=[-1])]
        name = f"WMS-2026-order-{k:06}"
        assert self.call("submit_task", name, body=self.models.NewTask(stops=stops)).id == name
        return name

    def read(self, tasks: int) -> None:
        """Follows the events, each time at any orchestrator."""
        cursor = ""
        while self.book.done < tasks and not self.has_ended:
            page = self.call("list_events", after=cursor, wait=2)
            cursor = page.cursor
            for event in page.events:
                self.book.note(event.to_dict())


def kill_leader(fleet: Fleet) -> None:
    """Kills the leader, and starts it again when another one leads."""
    until("one leads", fleet.leader)
    victim = fleet.leader() or "o1"
    fleet.kill(victim)
    until("another one leads", fleet.leader)
    fleet.start(victim)
    until("it is back", lambda: fleet.get(victim, "events?after=now"))


def run(folder: Path, tasks: int, kills: int) -> None:
    """Fails if a task is not done once, or a reader misses an event or gets it out of order."""
    hooked, begun = Book(), time.monotonic()
    (folder / "secret").write_text(SECRET, encoding="utf-8")
    hook = f'[[webhook]]\nurl = "http://127.0.0.1:{receiver(hooked).server_port}/fleet"\nsecret_file = "secret"\n'
    with Fleet(folder, 3, 8, hook) as fleet, ThreadPoolExecutor(9) as pool:
        warehouse = Warehouse(fleet)
        try:
            reading = pool.submit(warehouse.read, tasks)
            submitted = pool.map(warehouse.submit, range(tasks))
            for kill in range(1, kills + 1):
                due = kill * max(tasks - AHEAD, 1) / (kills + 1)
                until("the work goes on", lambda: warehouse.book.done >= due, 600)  # noqa: B023
                kill_leader(fleet)
                print(f"kill {kill}: {warehouse.book.done} done after {time.monotonic() - begun:.0f} s", flush=True)
            names = list(submitted)
            reading.result(600)
            until("the webhook has all ends", lambda: hooked.done >= tasks, 600)
        finally:
            warehouse.has_ended = True
    logs = [(folder / f"{robot}.jsonl").read_text(encoding="utf-8").splitlines() for robot in fleet.robots]
    lines = [json.loads(line) for log in logs for line in log]
    ends = Counter(line.get("name", line["task"]) for line in lines if line["what"] == "end")
    assert ends == Counter(names), f"not done once: {(ends - Counter(names)) + (Counter(names) - ends)}"
    for reader, book in [("reader", warehouse.book), ("webhook", hooked)]:
        wrong = {name: book.steps[name] for name in names if book.steps[name] != STEPS}
        assert not wrong, f"{reader}: {wrong}"
        print(f"{reader}: {len(book.ids)} events, none missed, {book.repeated} repeated")
    print(f"{tasks} tasks done once in {time.monotonic() - begun:.0f} s; {warehouse.retries} requests were sent again")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--tasks", type=int, default=10_000)
    parser.add_argument("--kills", type=int, default=10)
    parser.add_argument("--keep", type=Path, help="an empty folder that keeps the data and the logs")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        run(options.keep or Path(scratch), options.tasks, options.kills)

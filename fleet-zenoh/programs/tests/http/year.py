"""A site with certificates works for 60 days with nights and weekends off, and is then off for 30 days with open tasks.

A day takes seconds, and `faketime` sets the calendar. One orchestrator is away for 20 days, another is replaced after that,
and the certificates expire. The site has room for fewer than half of its tasks. It must refuse none, and have
each delivery once.
"""

import argparse
import json
import shutil
import ssl
import tempfile
import time
from collections import Counter
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen

from processes import Fleet, until

DAY = 86_400
SHIFT = 6.0  # seconds that the site works on a day
TASKS = 20  # on a day
ROOM = 400
SETTINGS = f"max_tasks = {ROOM}\ntiming = {{ lease = 2.0, keep = 3.0, remember = 12.0 }}\n"
AWAY, REPLACED, CERTIFICATE = range(10, 30), 36, 47  # days
STEPS = ["submitted", "started", "stop", "stop", "done"]


class Site(Fleet):
    """A fleet with certificates and a calendar of its own."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder, 3, 3, SETTINGS)
        settings = folder / "fleet.toml"
        settings.write_text(settings.read_text(encoding="utf-8").replace("tcp/", "tls/"), encoding="utf-8")
        self.links = {name: link.replace("tcp/", "tls/") for name, link in self.links.items()}
        library = next(Path("/usr/lib").glob("*/faketime/libfaketime.so.1"))
        self.environment = {"LD_PRELOAD": str(library), "FAKETIME_DONT_FAKE_MONOTONIC": "1", "NO_FAKE_STAT": "1"}
        self.holders = [("orchestrator", name) for name in self.links] + [("robot", name) for name in self.robots]
        self.holders.append(("operator", "fleetctl"))
        self.began, self.token = time.time(), ""
        self.set_day(0)
        self.ctl("certs", "init")
        for role, name in self.holders:
            self.ctl("certs", "issue", role, name, "--host", "127.0.0.1", "--days", str(CERTIFICATE))
        for _, name in self.holders:
            shutil.copy(folder / "authority/access.json", folder / "certs" / name)
        self.environment |= {"FLEET_CERTS": "certs/{name}"}

    def set_day(self, day: int) -> None:
        """The programs that start from now on have this day."""
        self.environment["FAKETIME"] = f"+{day}d"

    def renew(self) -> None:
        """Renews all certificates, and changes no access list."""
        for role, name in self.holders:
            self.ctl("certs", "renew", role, name, "--into", f"renewed/{name}")
            for file in ["node.key", "node.pem"]:
                shutil.copy(self.folder / "renewed" / name / file, self.folder / "certs" / name)

    def get(self, name: str, path: str) -> dict[str, Any]:
        """What an orchestrator answers. This machine's calendar is not the site's, so it cannot judge the certificate."""
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        url = f"{self.urls[name].replace('http:', 'https:')}/v1/{path}"
        with urlopen(Request(url, headers={"authorization": f"Bearer {self.token}"}), timeout=20, context=context) as answer:
            return dict(json.load(answer))

    def morning(self, orchestrators: list[str]) -> None:
        """Switches these orchestrators on, and waits until each has its memory."""
        self.token = self.ctl("token").stdout.strip()
        for name in orchestrators:
            self.start(name)

        def are_ready() -> bool:
            statuses = json.loads(self.ctl("status", "--json", check=False).stdout or "[]")
            is_back = all(set(one.get("left_behind", [])).isdisjoint(orchestrators) for one in statuses)
            return is_back and sum(one["ready"] for one in statuses) == len(orchestrators)

        until("all orchestrators are ready", are_ready)

    def evening(self, is_power_cut: bool) -> None:
        """Switches all off."""
        for name in [] if is_power_cut else reversed(self.processes):
            self.processes[name].terminate()
            self.processes[name].wait(60)
        self.__exit__()

    def history(self, name: str, since: int) -> list[dict[str, Any]]:
        """The events from this day on."""
        events: list[dict[str, Any]] = []
        after: str | None = ""
        while after is not None:
            page = self.get(name, f"history?since={self.began + since * DAY}&after={after}")
            events += page["events"]
            after = page["next"]
        return events

    def day_of(self, event: dict[str, Any]) -> int:
        """The day that an event has."""
        return int((event["at"] - self.began) // DAY)


class Warehouse:
    """Orders deliveries, and reads each event by its cursor."""

    def __init__(self, site: Site) -> None:
        self.site, self.cursor = site, ""
        self.ordered: dict[str, int] = {}
        self.done: dict[str, int] = {}
        self.ids: Counter[str] = Counter()

    def order(self, day: int) -> None:
        """Fails if a delivery is refused."""
        names = [f"WMS-day-{day:02}-order-{k:03}" for k in range(TASKS)]
        stops = [{"x": 1, "y": 0, "load": [1]}, {"x": 2, "y": 0, "load": [-1]}]
        self.site.ctl("submit", given=[{"id": name, "stops": stops} for name in names])
        self.ordered |= dict.fromkeys(names, day)

    def has_all(self, name: str, day: int) -> bool:
        """Reads on at an orchestrator. Returns whether all deliveries are done."""
        page = self.site.get(name, f"events?wait=1&after={self.cursor}")
        self.cursor = page["cursor"]
        self.ids.update(event["id"] for event in page["events"])
        self.done |= {event["task"]: day for event in page["events"] if event["what"] == "done"}
        return len(self.done) == len(self.ordered)

    def has_history(self, name: str, day: int) -> bool:
        """Whether the last 30 days are whole at an orchestrator. Fails if an event is there twice, or on another day."""
        steps: dict[str, list[str]] = {task: [] for task, ordered in self.ordered.items() if ordered > day - 30}
        events = self.site.history(name, -1)
        twice = [key for key, count in Counter(event["id"] for event in events).items() if count > 1]
        assert not twice, f"day {day}, {name}: {[event for event in events if event['id'] == twice[0]]}"
        for event in events:
            own_day = (self.ordered if event["what"] in ("order", "submitted") else self.done)[event["task"]]
            assert self.site.day_of(event) == own_day, f"day {day}, {name}: {event}"
            if event["what"] in STEPS:
                steps.get(event["task"], []).append(event["what"])
        return all(sorted(found) == sorted(STEPS) for found in steps.values())


def work(site: Site, warehouse: Warehouse, day: int, orders: bool) -> None:
    """One day, from the morning on."""
    up = [name for name in site.links if name != "o1" or day not in AWAY]
    site.morning(up)
    began, reader = time.monotonic(), up[day % len(up)]
    for robot in site.robots:
        site.start_robot(robot)
    if orders:
        warehouse.order(day)
    until("all is delivered", lambda: warehouse.has_all(reader, day))
    for name in up:
        until(f"the history of {name} is whole", lambda: warehouse.has_history(name, day))  # noqa: B023
    time.sleep(max(0.0, began + SHIFT - time.monotonic()))
    room = max(site.metric(name, rf'health_check_value.*node="{name}",check="journal"') for name in up)
    print(f"day {day}: {len(warehouse.done)} delivered, {room:.0f} % of the room taken", flush=True)


def run(folder: Path) -> None:
    """Fails if an order is refused, or an event comes twice or on another day."""
    site = Site(folder)
    warehouse = Warehouse(site)
    try:
        for day in (day for day in range(60) if day % 7 < 5):
            site.set_day(day)
            if day == REPLACED:
                for path in (folder / "fleet-data").glob("o2.*"):
                    shutil.rmtree(path) if path.is_dir() else path.unlink()
            if day >= CERTIFICATE and not (folder / "renewed").exists():
                assert "renew it" in site.ctl("status", check=False).stderr
                site.renew()
            work(site, warehouse, day, orders=True)
            site.evening(is_power_cut=day % 3 == 0)
        site.set_day(60)
        site.morning(list(site.links))
        warehouse.order(60)
        site.evening(is_power_cut=False)
        site.set_day(90)
        work(site, warehouse, 90, orders=False)
    finally:
        site.__exit__()
    assert "has been away for longer" in (folder / "o3.log").read_text(encoding="utf-8")
    assert len(warehouse.done) > 2 * ROOM
    assert set(warehouse.ids.values()) == {1} and len(warehouse.ids) == 3 * len(warehouse.done), "an event came twice"
    print(f"{len(warehouse.done)} deliveries in room for {ROOM}: none refused, each once and on its day")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keep", type=Path, help="an empty folder that keeps the data and the logs")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        run(options.keep or Path(scratch))

"""A site for vehicles of three makers: lanes of 2 to 20 m, one-way lanes, dead ends, required actions, and closed edges."""

import json
import subprocess
import sys
from pathlib import Path

from site_of_vehicles import HERE, PROGRAMS, Site, free_port, until

COLUMNS, ROWS = (0.0, 2.0, 7.0, 27.0, 31.0, 36.0), (-3.0, 0.0, 4.0, 9.0, 12.0)
NODES = {f"n{column}-{row}": (x, y) for column, x in enumerate(COLUMNS) for row, y in enumerate(ROWS)}
STATIONS = [name for name in NODES if name[-1] in "04"]
TYPES = {"acme": "truck", "sdk": "tugger", "core": "cart"}
RADIUS = 0.3
REQUIRED = [{"actionType": "noop", "requirementType": "REQUIRED", "blockingType": "NONE"}]
WORK = {"stationType": "floor", "loadType": "EPAL", "duration": 0.5}


def layout() -> dict:
    """Three rows of lanes. The outer two are one-way, and each column has a station at both ends."""
    parameters = [{"key": key, "value": value} for key, value in WORK.items()]
    work = [{"actionType": kind, "blockingType": "HARD", "actionParameters": parameters} for kind in ("pick", "drop")]
    nodes, pairs = [], []
    for name, (x, y) in NODES.items():
        actions = work if name in STATIONS else REQUIRED * (name in ("n2-1", "n3-3", "n4-2"))
        rules = [{"vehicleTypeId": kind, "actions": actions} for kind in TYPES.values()]
        nodes.append({"nodeId": name, "mapId": "hall", "nodePosition": {"x": x, "y": y}, "vehicleTypeNodeProperties": rules})
        column, row = int(name[1]), int(name[3])
        below, left = f"n{column}-{row - 1}", f"n{column - 1}-{row}"
        pairs += [(name, below), (below, name)] * (row > 0)
        pairs += [(left, name)] * (column > 0 and row in (1, 2)) + [(name, left)] * (column > 0 and row in (2, 3))
    edges = [
        {"edgeId": f"{start}.{end}", "startNodeId": start, "endNodeId": end, "vehicleTypeEdgeProperties": edge_rules(start, end)}
        for start, end in pairs
    ]
    stations = [{"stationId": name, "interactionNodeIds": [name]} for name in STATIONS]
    return {"layouts": [{"layoutId": "hall", "nodes": nodes, "edges": edges, "stations": stations}]}


def edge_rules(start: str, end: str) -> list[dict]:
    """One lane is closed to carts, and to loaded tuggers. Trucks and carts have an action on another."""
    if {start, end} == {"n4-2", "n5-2"}:
        return [{"vehicleTypeId": "truck"}, {"vehicleTypeId": "tugger", "loadRestriction": {"unloaded": True, "loaded": False}}]
    has_action = (start, end) == ("n2-1", "n3-1")
    return [{"vehicleTypeId": kind, "actions": REQUIRED * (has_action and kind != "tugger")} for kind in TYPES.values()]


class Yard(Site):
    """A broker, all that passes it, and one orchestrator. `vehicles` has the manufacturer and the first node of each."""

    def __init__(self, folder: Path, vehicles: dict[str, tuple[str, str]]) -> None:
        super().__init__(folder)
        self.vehicles = vehicles
        self.links = {"o1": self.links["o1"]}
        self.page = free_port()

    def __enter__(self) -> "Yard":
        (self.folder / "hall.lif.json").write_text(json.dumps(layout()), encoding="utf-8")
        broker = f"user root\nset_tcp_nodelay true\nlistener {self.plain} 127.0.0.1\nallow_anonymous true\n"
        (self.folder / "mosquitto.conf").write_text(broker, encoding="utf-8")
        self.write_settings([self.table(name) for name in self.vehicles])
        self.start("broker")
        self.run("tap", ["mosquitto_sub", "-h", "127.0.0.1", "-p", str(self.plain), "-v", "-t", "#"])
        return self

    def table(self, name: str) -> str:
        """What a person knows of a vehicle before the check."""
        maker = self.vehicles[name][0]
        texts = "dialect.text_parameters = true\n" * (maker == "core")
        names = f'manufacturer = "{maker}"\nserials = ["{name}"]'
        return f'[[vda5050.vehicles]]\n{names}\ndialect.layout_type = "{TYPES[maker]}"\n{texts}'

    def write_settings(self, tables: list[str]) -> None:
        """Writes the one file of all programs."""
        text = f"""orchestrators = ["o1"]
link.connect = {list(self.links.values())}
map = "hall.lif.json"
robot = {{ speed = 4.0, capacity = [1.0], actions = ["pick", "drop"] }}
traffic = {{ radius = {RADIUS}, robots = {len(tables)} }}

[vda5050]
broker = "mqtt://127.0.0.1:{self.plain}"
"""
        (self.folder / "site.toml").write_text("\n".join([text, *tables]), encoding="utf-8")

    def run(self, name: str, command: list[str]) -> None:
        """Starts a program with a log of its own."""
        with (self.folder / f"{name}.log").open("ab") as log:
            self.processes[name] = subprocess.Popen(command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def start_vehicle(self, name: str, *more: str) -> None:
        """Starts a vehicle on its node."""
        maker, node = self.vehicles[name]
        at = [str(metres) for metres in NODES[node]]
        if maker == "acme":
            self.run(name, ["node", str(HERE / "vehicle.js"), name, f"mqtt://127.0.0.1:{self.plain}", node, *at])
        else:
            self.run(name, [sys.executable, "-B", str(HERE / f"{maker}_vehicle.py"), name, str(self.plain), *at, *more])
        until(f"{name} has started", lambda: self.lines(f"{name}.log"))

    def start_fleet(self) -> None:
        """Starts the orchestrator and a gateway."""
        flags = ["--config", "site.toml", "--id", "o1", "--listen", self.links["o1"], "--http", f"127.0.0.1:{self.page}"]
        self.run("o1", [str(PROGRAMS / "orchestrator"), *flags])
        self.start("gateway")

    def must(self, *arguments: str, given: str = "") -> str:
        """Runs `fleetctl`, which must succeed."""
        answer = self.ctl(*arguments, given=given)
        assert answer.returncode == 0, (arguments, answer.stdout, answer.stderr)
        return answer.stdout

    def passed(self, *topics: str) -> list[tuple[str, dict]]:
        """The messages that have passed the broker on topics with one of these last levels."""
        lines = (self.folder / "tap.log").read_text(encoding="utf-8").split("\n")[:-1]
        messages = (line.split(" ", 1) for line in lines)
        return [(topic, json.loads(text)) for topic, text in messages if topic.rsplit("/", 1)[-1] in topics]

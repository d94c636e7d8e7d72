"""A site on this machine: a LIF layout, mosquitto, vehicles of vda-5050-lib, two gateways, and three orchestrators."""

import json
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "http"))
from processes import PROGRAMS, free_port, until  # noqa: E402

COLUMNS, ROWS, SPACING = 12, 4, 2.0
RADIUS = 0.3
VEHICLES = [f"a{k}" for k in range(1, 11)]
ROBOTS = ["robot-1", "robot-2"]
STATIONS = [f"n{column}-{row}" for column in range(COLUMNS) for row in (0, ROWS + 1)]
SILENCE = 15  # seconds, more than a lease and the time after which a vehicle counts as silent


def layout() -> str:
    """Crossing lanes, with a station at both ends of each column."""
    kind = [{"vehicleTypeId": "pallet-truck"}]
    work = [{"key": "stationType", "value": "floor"}, {"key": "loadType", "value": "EPAL"}]
    actions = [{"actionType": name, "blockingType": "HARD", "actionParameters": work} for name in ("pick", "drop")]
    nodes, edges = [], []
    for column in range(COLUMNS):
        for row in range(ROWS + 2):
            name = f"n{column}-{row}"
            rules = [{**kind[0], "actions": actions}] if name in STATIONS else kind
            place = {"x": column * SPACING, "y": row * SPACING}
            nodes.append({"nodeId": name, "mapId": "hall", "nodePosition": place, "vehicleTypeNodeProperties": rules})
            before = [f"n{column}-{row - 1}"] * (row > 0) + [f"n{column - 1}-{row}"] * (column > 0 and name not in STATIONS)
            for start, end in [ends for other in before for ends in ((name, other), (other, name))]:
                ends = {"startNodeId": start, "endNodeId": end}
                edges.append({"edgeId": f"{start}.{end}", **ends, "vehicleTypeEdgeProperties": kind})
    stations = [{"stationId": name, "interactionNodeIds": [name]} for name in STATIONS]
    return json.dumps({"layouts": [{"layoutId": "hall", "nodes": nodes, "edges": edges, "stations": stations}]})


class Radio:
    """The link of one vehicle. Once it is armed, it passes on the next pick, and then falls silent for a while."""

    def __init__(self, broker: int) -> None:
        self.broker = broker
        self.server = socket.create_server(("127.0.0.1", 0))
        self.port = self.server.getsockname()[1]
        self.is_armed = False
        self.silent_until = 0.0
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        while True:
            near, _ = self.server.accept()
            try:
                far = socket.create_connection(("127.0.0.1", self.broker))
            except OSError:
                near.close()
                continue
            for ends in ((near, far), (far, near)):
                threading.Thread(target=self._carry, args=ends, daemon=True).start()

    def _carry(self, source: socket.socket, target: socket.socket) -> None:
        try:
            while data := source.recv(65536):
                time.sleep(max(0.0, self.silent_until - time.monotonic()))
                if self.is_armed and b'/order{' in data and b'"pick"' in data:
                    self.is_armed, self.silent_until = False, time.monotonic() + SILENCE
                target.sendall(data)
            target.shutdown(socket.SHUT_RDWR)
        except OSError:
            target.close()


class Site:
    """Starts its programs in `folder`. Gateways reach the broker over TLS, with a password."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.links = {f"o{k}": f"tcp/127.0.0.1:{free_port()}" for k in (1, 2, 3)}
        self.plain, self.secure = free_port(), free_port()
        self.radio = Radio(self.plain)

    def __enter__(self) -> "Site":
        self._write_files()
        return self

    def __exit__(self, *_: object) -> None:
        for name in list(self.processes):
            self.kill(name)

    def start(self, name: str) -> None:
        """Starts a program, or starts it again."""
        robot = [str(PROGRAMS / "robot"), "--config", "site.toml"]
        column = (VEHICLES + ROBOTS).index(name) if name in VEHICLES + ROBOTS else 0
        if name == "broker":
            command = ["mosquitto", "-c", "mosquitto.conf"]
        elif name in VEHICLES:
            broker = f"mqtt://127.0.0.1:{self.radio.port if name == VEHICLES[0] else self.plain}"
            command = ["node", str(HERE / "vehicle.js"), name, broker, f"n{column}-2", str(column * SPACING), str(2 * SPACING)]
        elif name in ROBOTS:
            command = [*robot, "--id", name, "--site", f"n{column}-2", "--actions", "pick,drop", "--log", f"{name}.jsonl"]
            command += ["--body", "simulated"]
        elif name in self.links:
            command = [str(PROGRAMS / "orchestrator"), "--config", "site.toml", "--id", name, "--listen", self.links[name]]
        else:
            command = [*robot, "--body", "vda5050", "--data", name]
        with (self.folder / f"{name}.log").open("ab") as log:
            self.processes[name] = subprocess.Popen(command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        if name == "broker":
            until("the broker listens", lambda: socket.create_connection(("127.0.0.1", self.plain)).close() is None)

    def kill(self, name: str) -> None:
        """Kills a program without a warning."""
        process = self.processes.pop(name)
        process.kill()
        process.wait()

    def ctl(self, *arguments: str, given: str = "") -> "subprocess.CompletedProcess[str]":
        """Runs `fleetctl`."""
        command = [str(PROGRAMS / "fleetctl"), "--config", "site.toml", *arguments]
        return subprocess.run(command, cwd=self.folder, input=given, capture_output=True, text=True, check=False)

    def lines(self, name: str) -> list[dict]:
        """The whole lines of JSON in a file."""
        text = (self.folder / name).read_text(encoding="utf-8")
        return [json.loads(line) for line in text.split("\n")[:-1] if line.startswith("{")]

    def _write_files(self) -> None:
        request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
        server = "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE"
        for command in (
            f"{request} -subj /CN=authority -keyout authority.key -out authority.pem",
            f"{request} -subj /CN=broker {server} -CA authority.pem -CAkey authority.key -keyout broker.key -out broker.pem",
            "mosquitto_passwd -b -c passwords gateway secret",
        ):
            subprocess.run(command.split(), cwd=self.folder, check=True, capture_output=True)
        files = {
            "hall.lif.json": layout(),
            "password": "secret\n",
            "mosquitto.conf": f"""user root
per_listener_settings true
set_tcp_nodelay true
listener {self.plain} 127.0.0.1
allow_anonymous true
listener {self.secure} 127.0.0.1
password_file passwords
certfile broker.pem
keyfile broker.key
""",
            "site.toml": f"""orchestrators = {list(self.links)}
link.connect = {list(self.links.values())}
map = "hall.lif.json"
robot = {{ speed = 4.0, capacity = [1.0] }}
traffic = {{ radius = {RADIUS}, robots = {len(VEHICLES + ROBOTS)} }}

[vda5050]
broker = "mqtts://127.0.0.1:{self.secure}"
authority = "authority.pem"
username = "gateway"
password_file = "password"

[[vda5050.vehicles]]
manufacturer = "acme"
serials = {[*VEHICLES, "mute", "babbler"]}
dialect.actions.pick.parameters.duration = 0.5
dialect.actions.drop.parameters.duration = 0.5
""",
        }
        for name, text in files.items():
            (self.folder / name).write_text(text, encoding="utf-8")

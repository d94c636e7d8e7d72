"""A vehicle of vda5050-core. The library judges each order, goes through its nodes and writes the states.

It cannot cancel an order, and passes on no action of one. So this program reads those from the order's topic, and reports them
through the library.
"""

import json
import queue
import threading
import time

from motor import MAP, TICK, flags, log, towards
from vda5050_core import rmf_migration as rmf
from vda5050_core.transport import create_default_client_shared
from vda5050_core.types import ActionState

ACTION = 0.5  # seconds


class Vehicle:
    """Does not know its position until a person sends it."""

    def __init__(self, serial: str, broker: str, here: tuple[float, float]) -> None:
        self.here, self.may_drive = here, threading.Event()
        self.may_drive.set()
        self.heard: set[tuple[str, int]] = set()
        self.orders: queue.Queue[dict] = queue.Queue()
        self.actions: dict[int, list[dict]] = {}
        self.listener = create_default_client_shared(broker, f"actions-{serial}")
        self.listener.connect()
        self.listener.subscribe(f"uagv/v2/core/{serial}/order", self.hear, 0)
        callbacks = rmf.RobotCallbacks(self.navigate, lambda _: self.pause(True), self.act_at_once)
        callbacks.localize = self.localize
        self.adapter = rmf.Adapter.make()
        fleet = self.adapter.add_vda5050_fleet(rmf.FleetConfiguration("core", broker, "core"))
        self.handle = fleet.add_robot(serial, self.state(), rmf.RobotConfiguration("core", serial), callbacks)
        self.adapter.start()
        log(x=here[0], y=here[1])

    def state(self) -> rmf.RobotState:
        """Where it is."""
        return rmf.RobotState(MAP, [*self.here, 0.0], 0.9)

    def hear(self, _: str, text: str) -> None:
        """Keeps each order and each update once."""
        order = json.loads(text)
        if (key := (order["orderId"], order["orderUpdateId"])) not in self.heard:
            self.heard.add(key)
            self.orders.put(order)

    def pause(self, is_paused: bool) -> None:
        """Stops where it is, or goes on."""
        (self.may_drive.clear if is_paused else self.may_drive.set)()
        self.handle.more().set_paused(is_paused)

    def localize(self, _: rmf.Destination, execution: rmf.CommandExecution) -> None:
        """It believes the person."""
        self.handle.more().initialize_position(*self.here, 0.0, MAP)
        execution.finished()

    def act_at_once(self, kind: str, _: object, execution: rmf.CommandExecution) -> None:
        """Of the instant actions that the library passes on, it knows one."""
        if kind == "stopPause":
            self.pause(False)
            execution.finished()
        else:
            execution.failed(f"{kind} is not supported")

    def navigate(self, node: rmf.Destination, execution: rmf.CommandExecution) -> None:
        """The library waits for this call."""
        threading.Thread(target=self.visit, args=(node.graph_index, tuple(node.xy), execution), daemon=True).start()

    def visit(self, sequence: int, goal: tuple[float, float], execution: rmf.CommandExecution) -> None:
        """Drives to a node, and does the actions of its edge and its own. The first node of an order counts as reached."""
        more = self.handle.more()
        if sequence == 0:
            self.actions.clear()
            more.clear_action_states()
        while sequence not in self.actions:
            order = self.orders.get()
            self.actions |= {part["sequenceId"]: part["actions"] for part in order["nodes"] + order["edges"]}
        while sequence > 0 and self.here != goal:
            more.set_driving(self.may_drive.is_set())
            if self.may_drive.is_set():
                self.here = towards(self.here, goal)
                self.handle.update(self.state(), execution.identifier)
            time.sleep(TICK)
        more.set_driving(False)
        for action in self.actions.get(sequence - 1, []) + self.actions[sequence]:
            named = {"actionId": action["actionId"], "actionType": action["actionType"]}
            more.add_action_state(ActionState.from_json({**named, "actionStatus": "RUNNING"}))
            time.sleep(ACTION)
            for pallet in (it["value"] for it in action["actionParameters"] if it["key"] == "pallet"):
                log(id=action["actionId"], action=action["actionType"], status="FINISHED", pallet=pallet)
            more.add_action_state(ActionState.from_json({**named, "actionStatus": "FINISHED"}))
        execution.finished()


if __name__ == "__main__":
    given = flags().parse_args()
    vehicle = Vehicle(given.serial, f"tcp://127.0.0.1:{given.port}", (given.x, given.y))
    threading.Event().wait()

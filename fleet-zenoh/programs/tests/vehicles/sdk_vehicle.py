"""A vehicle of vda5050-sdk. The library judges each order, runs it and writes the states.

SIGUSR1 puts a box in its way, or takes that away.
"""

import argparse
import asyncio
import signal

from motor import MAP, TICK, flags, log, towards
from vda5050.client.agv import OrderExecutor, StatePublisher, VehicleClient
from vda5050.config import VehicleConfig
from vda5050.model import Action, ActionStatus, Error, ErrorLevel, InstantActions, Load, Node, Order

ACTION = 0.5  # seconds


class Progress:
    """The publisher as the executor sees it, which is made for one message at a time."""

    def __init__(self, publisher: StatePublisher, order: Order) -> None:
        self.publisher = publisher
        # Otherwise it takes the first node of a new order for a stitching node, and skips its actions.
        self.last_node_id = publisher.last_node_id if order.order_update_id > 0 else ""

    def apply_order(self, _: Order) -> None:
        """The client has done that, and perhaps with a later update too."""

    def __getattr__(self, name: str) -> object:
        return getattr(self.publisher, name)


class Wheels(OrderExecutor):
    """Drives in straight lines, and carries one load."""

    def __init__(self, publisher: StatePublisher, order: Order) -> None:
        super().__init__(Progress(publisher, order))
        self.state_of = publisher

    async def visit_node(self, node: Node) -> None:
        """The first node of an order counts as reached."""
        state, goal = self.state_of, (node.node_position.x, node.node_position.y)
        while node.sequence_id > 0 and (here := (state.agv_position.x, state.agv_position.y)) != goal:
            await asyncio.sleep(TICK)
            drives = not state.paused and all(error.error_type != "noRouteError" for error in state.errors)
            if drives != state.driving:
                state.set_driving(drives)
            if drives:
                x, y = towards(here, goal)
                state.update_position(x=x, y=y, theta=0.0, map_id=MAP)

    async def run_action(self, action: Action, **_: object) -> None:
        """Each action succeeds."""
        self.state_of.report_action(action.action_id, ActionStatus.RUNNING)
        await asyncio.sleep(ACTION)
        if action.action_type in ("pick", "drop"):
            self.state_of.set_loads([Load()] * (action.action_type == "pick"))
            pallets = [it.value for it in action.action_parameters or [] if it.key == "pallet"]
            log(id=action.action_id, action=action.action_type, status="FINISHED", pallet="".join(pallets))
        self.state_of.report_action(action.action_id, ActionStatus.FINISHED)


class Quiet(VehicleClient):
    """Has the broker keep nothing that would show its topics."""

    async def _publish_connection(self, _: object) -> None:
        pass


async def main(given: argparse.Namespace) -> None:
    """Runs until it is killed."""
    names = {"manufacturer": "sdk", "serial_number": given.serial, "broker_url": f"mqtt://127.0.0.1:{given.port}"}
    if given.first_version:
        client = Quiet(VehicleConfig(**names, protocol_version="1.1.0", validate_protocol_version=False, state_interval=5))
    else:
        client = VehicleClient(VehicleConfig(**names, validate_messages=True))
    runs: list[asyncio.Task] = []

    async def run(order: Order, before: list[asyncio.Task]) -> None:
        await asyncio.gather(*before)
        await Wheels(client.publisher, order).run(order)

    def take_instant(message: InstantActions) -> None:
        while runs and any(action.action_type == "cancelOrder" for action in message.actions):
            runs.pop().cancel()

    def move_box() -> None:
        if client.publisher.errors:
            client.publisher.clear_errors()
        else:
            words = "a <box> is in the way"
            client.add_error(Error(error_type="noRouteError", error_level=ErrorLevel.WARNING, error_description=words))

    client.on_order(lambda order: runs.append(asyncio.create_task(run(order, runs[-1:]))))
    client.on_instant_actions(take_instant)
    asyncio.get_running_loop().add_signal_handler(signal.SIGUSR1, move_box)
    await client.connect()
    client.update_position(x=given.x, y=given.y, theta=0.0, map_id=MAP)
    client.set_loads([Load()] * given.loaded)
    log(x=given.x, y=given.y)
    await asyncio.Event().wait()


if __name__ == "__main__":
    parser = flags()
    parser.add_argument("--loaded", action="store_true", help="it has a load from the start")
    parser.add_argument("--first-version", action="store_true", help="it has the prefix uagv/v1, and sends a state each 5 s")
    asyncio.run(main(parser.parse_args()))

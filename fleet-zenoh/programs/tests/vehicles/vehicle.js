// A virtual vehicle of vda-5050-lib. It prints what it does, also while nobody hears it.
const { AgvController, VirtualAgvAdapter } = require("vda-5050-lib");

const [serialNumber, brokerUrl, lastNodeId, x, y] = process.argv.slice(2);
const pallets = new Map();
const statuses = new Map();
const print = (line) => console.log(JSON.stringify({ at: Date.now() / 1000, ...line }));

class Adapter extends VirtualAgvAdapter {
  executeAction(context) {
    const pallet = context.action.actionParameters?.find(({ key }) => key === "pallet");
    if (pallet) pallets.set(context.action.actionId, pallet.value);
    super.executeAction(context);
  }
}

class Controller extends AgvController {
  onStateChanged({ actionStates, agvPosition }) {
    if (agvPosition) print({ x: agvPosition.x, y: agvPosition.y });
    for (const { actionId, actionType, actionStatus } of actionStates ?? []) {
      if (pallets.has(actionId) && statuses.get(actionId) !== actionStatus) {
        statuses.set(actionId, actionStatus);
        print({ id: actionId, action: actionType, status: actionStatus, pallet: pallets.get(actionId) });
      }
    }
  }
}

new Controller(
  { manufacturer: "acme", serialNumber },
  { interfaceName: "uagv", vdaVersion: "2.0.0", transport: { brokerUrl } },
  { agvAdapterType: Adapter },
  { initialPosition: { mapId: "hall", x: Number(x), y: Number(y), theta: 0, lastNodeId }, tickRate: 20, vehicleSpeed: 4 },
).start();

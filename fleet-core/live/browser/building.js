// A building of two levels with lifts, a bay, chargers and a keep-out area, and a fleet that works in it.

const fs = require("node:fs");
const path = require("node:path");
const { file, fleetctl, freePorts, start } = require("./harness");

const LIFTS = path.resolve(__dirname, "../../../examples/scenarios/lifts");
const RESOURCES = `resources = [
  { name = "lift-north", kind = "lift", stops = ["north-0", "north-1"] },
  { name = "lift-south", kind = "lift", stops = ["south-0", "south-1"] },
  { name = "bay", kind = "bay", capacity = 2, regions = [[36, 10, 40, 15]] },
  { name = "charger-1", kind = "charger", stops = [{ x = 1.5, y = 6.5 }] },
  { name = "charger-2", kind = "charger", stops = [{ x = 1.5, y = 20.5 }] },
]`;

// Writes the map `building.toml`. Its levels are 41 by 25 metres.
function writeBuilding() {
  const isKeptOut = (x, y) => x >= 9 && x < 15 && y >= 11 && y < 14;
  const pixels = Buffer.from(Array.from({ length: 41 * 25 }, (_, k) => (isKeptOut(k % 41, Math.floor(k / 41)) ? 0 : 254)));
  fs.writeFileSync(file("mask.pgm"), Buffer.concat([Buffer.from("P5\n41 25\n255\n"), pixels]));
  fs.writeFileSync(file("mask.yaml"), "image: mask.pgm\nresolution: 1\norigin: [0, 0, 0]\nnegate: 0\noccupied_thresh: 0.65\nfree_thresh: 0.2\n");
  fs.writeFileSync(file("building.toml"), `
    radius = 0.8
    lift_length = 10.0
    lifts = [["north-0", "north-1"], ["south-0", "south-1"]]
    levels = [{ name = "ground", file = "${LIFTS}/ground.map", keep_out = "mask.yaml" }, { name = "mezzanine", file = "${LIFTS}/upper.map" }]
    [places]
    north-0 = { x = 20.5, y = 23.5 }
    north-1 = { x = 20.5, y = 23.5, level = "mezzanine" }
    south-0 = { x = 20.5, y = 1.5 }
    south-1 = { x = 20.5, y = 1.5, level = "mezzanine" }
    goods-in = { x = 4.5, y = 12.5 }
    packing = { x = 28.5, y = 20.5 }
    truck = { x = 38.5, y = 12.5 }
    returns-and-repairs-counter = { x = 28.5, y = 4.5 }
    store = { x = 20.5, y = 12.5, level = "mezzanine" }`);
}

// Starts an orchestrator with more `settings`, and `robots` by name, each with lines of its table `[robot]`.
async function startFleet(fleet, settings, robots, map = "building.toml") {
  const [port] = await freePorts(1);
  // A busy machine would add alerts of its own.
  const common = `fleet = "${fleet}"\ndata = "${fleet}"\nhealth.checks.cpu.warn = 101\n`;
  const endpoints = `["tcp/127.0.0.1:${port}"]`;
  const run = (program, name, text, ...more) => {
    fs.writeFileSync(file(`${name}.toml`), common + text);
    return start(program, "--config", `${name}.toml`, ...more);
  };
  const orchestrator = run("orchestrator", fleet, `orchestrator = "orchestrator-1"\nlink.listen = ${endpoints}\nmap = "${map}"\n${settings}`, "--http", "0");
  const url = await orchestrator.url();
  const robot = ([name, lines]) => [name, run("robot", `${fleet}-${name}`, `link.connect = ${endpoints}\n[robot]\nid = "${name}"\n${lines}`)];
  const children = Object.fromEntries(Object.entries(robots).map(robot));
  await Promise.all([orchestrator, ...Object.values(children)].map((child) => child.says(/: ready/)));
  const ctl = (...args) => fleetctl("--fleet", fleet, "--connect", `tcp/127.0.0.1:${port}`, ...args);
  // The first start takes a lease, and a hold waits for that.
  const hold = (resource, who) => ctl("--timeout", "30", "resources", "hold", resource, "--for", who, "--seconds", "600");
  return { url, orchestrator, robots: children, ctl, hold };
}

module.exports = { RESOURCES, startFleet, writeBuilding };

// Causes four faults in the robot "near", and measures how soon each shows on the page and in the orchestrator's metrics.
// During a fault the robot "far" must get a new task, and otherwise "near". All timings of the fleet are the defaults.

const assert = require("node:assert/strict");
const { once } = require("node:events");
const fs = require("node:fs");
const net = require("node:net");
const { parseArgs } = require("node:util");
const { file, finish, freePorts, open, program, send, sleep, start, startCommand, until, view, writeSettings } = require("./harness");

const rounds = Number(parseArgs({ options: { rounds: { type: "string", default: "5" } } }).values.rounds);
const TARGET = 3;
const COLLECTOR = "echo $$ >collector.pid; while echo OK; do sleep 0.5; done";
// The mount ends with the robot, which is the only process in its namespace.
const ON_DISK_IMAGE = 'mkdir disk; mkfs.ext4 -q image 32M; mount -o loop image disk; exec "$0" "$@"';
let orchestrator, near, page, url;
let [isCut, tasks] = [false, 0];

const filler = () => `/proc/${near.pid}/cwd/disk/filler`;
const FAULTS = {
  "full disk": {
    cause: () => assert.throws(() => fs.writeFileSync(filler(), Buffer.alloc(32 << 20, 1)), { code: "ENOSPC" }),
    repair: () => fs.rmSync(filler()),
    alert: "Error. Check “disk”: near", metric: 'node="near",check="disk"} 2',
  },
  "stopped network": {
    cause: () => { isCut = true; },
    repair: () => { isCut = false; },
    alert: "Health reports have stopped: near", metric: 'node="near",check="report"} 3',
  },
  "hot GPU": {
    cause: () => fs.writeFileSync(file("sensor"), "97"),
    repair: () => fs.writeFileSync(file("sensor"), "50"),
    alert: "Error. Check “gpu-temperature”: near", metric: 'node="near",check="gpu-temperature"} 2',
  },
  "killed collector": {
    cause: () => process.kill(Number(fs.readFileSync(file("collector.pid"), "utf8")), "SIGKILL"),
    repair: () => {}, // the robot restarts its collector
    alert: "No data. Check “lidar”: near", metric: 'node="near",check="lidar"} 3',
  },
};

// Forwards connections to `port`. During a cut neither bytes nor the end of a connection get through.
async function startRelay(port) {
  const forward = async (from, to) => {
    const passable = () => until("the network is back", () => !isCut);
    await from.on("error", () => {}).unref().forEach((bytes) => passable().then(() => to.write(bytes))).catch(() => {});
    await passable();
    to.destroy();
  };
  const relay = net.createServer({ noDelay: true }, (robot) => {
    const server = net.connect({ port, host: "127.0.0.1", noDelay: true });
    forward(robot, server);
    forward(server, robot);
  });
  await once(relay.listen(0, "127.0.0.1").unref(), "listening");
  return relay.address().port;
}

async function startFleet() {
  const [port] = await freePorts(1);
  const robot = (name, via, settings) => {
    writeSettings(`${name}.toml`, { "link.connect": [`tcp/127.0.0.1:${via}`], "robot.abilities": ["gpu"], ...settings });
    return ["--id", name, "--config", `${name}.toml`];
  };
  FAULTS["hot GPU"].repair();
  orchestrator = start("orchestrator", "--id", "orchestrator-1", "--listen", `tcp/127.0.0.1:${port}`, "--data", "data", "--http", "0", "--metrics", "0");
  url = await orchestrator.url();
  const checks = { "health.checks.gpu-temperature.file": file("sensor"), "health.checks.lidar.command": ["sh", "-c", COLLECTOR] };
  near = startCommand("unshare", "--mount", "sh", "-ec", ON_DISK_IMAGE, program("robot"), ...robot("near", await startRelay(port), checks), "--data", "disk");
  const far = start("robot", ...robot("far", port), "--data", "data", "--at", "500,0");
  await Promise.all([near, far].map((child) => child.says(/: ready/)));
  page = await open(url);
}

// Submits a task where "near" stands, and returns the robot that gets it.
async function winner() {
  const id = `task-${tasks += 1}`;
  await send(`${url}/api/order/submit`, { tasks: [{ id, needs: ["gpu"], stops: [{ x: 0, y: 0 }] }] });
  const robot = await until(`${id} has a robot`, async () => (await view(url, { task: id }))?.robot);
  await send(`${url}/api/order/cancel`, { tasks: [id] });
  return robot;
}

async function measure({ cause, repair, alert, metric }) {
  const isOnPage = async () => (await page.textContent("#alerts")).includes(alert);
  const isInMetrics = async () => (await orchestrator.scrape()).split("\n").some((line) => line.startsWith("fleet_health_check_level") && line.includes(metric));
  await until("near is healthy and gets tasks", async () => !await isOnPage() && !await isInMetrics() && await winner() === "near");
  // A robot with steady health reports less often. The fault comes at any point between two such reports.
  await sleep(8000 + 5000 * Math.random());
  cause();
  const began = Date.now();
  const seconds = () => (Date.now() - began) / 1000;
  const inMetrics = until(metric, isInMetrics).then(seconds);
  const moved = inMetrics.then(winner).then((robot) => assert.equal(robot, "far")).then(seconds);
  const times = await Promise.all([until(alert, isOnPage).then(seconds), inMetrics, moved]);
  repair();
  return times;
}

async function main() {
  await startFleet();
  const rows = {};
  for (const [name, fault] of Object.entries(FAULTS)) {
    const all = [];
    while (all.length < rounds) all.push(await measure(fault));
    const [onPage, inMetrics, moved] = [0, 1, 2].map((k) => Math.max(...all.map((times) => times[k])));
    rows[name] = { "on the page": onPage, "in the metrics": inMetrics, "far has a new task": moved };
    if (Math.max(onPage, inMetrics) > TARGET) process.exitCode = 1;
  }
  console.log(`Seconds after the fault, the worst of ${rounds} rounds. The target for page and metrics is ${TARGET} s.`);
  console.table(rows);
}

main().finally(finish);

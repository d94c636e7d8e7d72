// Measures server and page under a fleet that reports twice a second. Reads Linux's table of processes.

const fs = require("node:fs");
const { parseArgs } = require("node:util");
const { file, finish, open, simulate, sleep, start } = require("./harness");

const { values } = parseArgs({ options: { robots: { type: "string" }, seconds: { type: "string" }, demo: { type: "boolean" } } });
const [robots, seconds] = [Number(values.robots ?? 500), Number(values.seconds ?? 600)];
const SAMPLES = 5;
const proc = (pid, name) => fs.readFileSync(`/proc/${pid}/${name}`, "utf8");
const cpuSeconds = (pid) => proc(pid, "stat").split(") ")[1].split(" ").slice(11, 13).reduce((sum, ticks) => sum + ticks / 100, 0);

// Few but long tasks keep the robots driving, and keep auctions out of the figures.
async function startSimulator() {
  const stops = (k) => Array.from({ length: 40 }, (_, i) => `{ x = ${((k * 40 + i) * 123.607) % 200}, y = ${((k * 40 + i) * 75.488) % 100} }`);
  const tasks = Array.from({ length: robots }, (_, k) => `[[task]]\nname = "round-${k}"\nstops = [${stops(k)}]\n`);
  const fleet = `open_floor = { width = 200, height = 100 }\ntiming.heartbeat = 0.5\n[[robots]]\nname = "robot"\ncount = ${robots}\n`;
  fs.writeFileSync(file("load.toml"), fleet + tasks.join(""));
  const child = simulate("load.toml", "--speed", "1");
  return { child, pid: child.pid };
}

async function startDemo() {
  const child = start("demo", "--stay", ...Object.entries({ size: robots, tasks: robots * 8, side: 3600, limit: 86400 }).map(([flag, value]) => `--${flag}=${value}`));
  await child.says(/tasks have ended/, 600_000);
  // The first child is the leader, which serves the page.
  return { child, pid: proc(child.pid, `task/${child.pid}/children`).split(" ")[0] };
}

async function sampleServer(pid) {
  const before = cpuSeconds(pid);
  await sleep((1000 * seconds) / SAMPLES);
  return { "server, % of a core": (100 * SAMPLES * (cpuSeconds(pid) - before)) / seconds, "server, MB": proc(pid, "status").match(/VmRSS:\s*(\d+)/)[1] / 1024 };
}

// Counts the pictures that the map really draws.
function countFrames(milliseconds) {
  const context = document.getElementById("map").getContext("2d");
  let frames = 0;
  context.clearRect = (...box) => {
    frames += 1;
    CanvasRenderingContext2D.prototype.clearRect.apply(context, box);
  };
  return new Promise((resolve) => setTimeout(() => resolve(frames), milliseconds));
}

async function samplePage(page, tools) {
  const metrics = async () => Object.fromEntries((await tools.send("Performance.getMetrics")).metrics.map(({ name, value }) => [name, value]));
  const before = await metrics();
  const frames = await page.evaluate(countFrames, (1000 * seconds) / SAMPLES);
  await tools.send("HeapProfiler.collectGarbage");
  const { JSHeapUsedSize, Nodes, ProcessTime } = await metrics();
  return {
    "frames a second": (frames * SAMPLES) / seconds, "CPU ms a frame": (1000 * (ProcessTime - before.ProcessTime)) / frames,
    "page heap, MB": JSHeapUsedSize / 2 ** 20, "DOM nodes": Nodes,
  };
}

async function main() {
  const { child, pid } = await (values.demo ? startDemo() : startSimulator());
  const url = await child.url();
  await sleep(30_000); // the first auctions
  const rows = { "no page": await sampleServer(pid) };
  const page = await open(`${url}/#robot=robot-1`);
  await page.shows("#figures", `of ${robots}`);
  const tools = await page.context().newCDPSession(page);
  await tools.send("Performance.enable");
  for (let k = 1; k <= SAMPLES; k += 1) {
    rows[`${(k * seconds) / SAMPLES} s`] = Object.assign(...await Promise.all([sampleServer(pid), samplePage(page, tools)]));
  }
  console.log((await page.locator("#legend li").allTextContents()).slice(0, 5).join(", "));
  for (const row of Object.values(rows)) for (const name of Object.keys(row)) row[name] = Number(row[name].toFixed(1));
  console.table(rows);
  await child.end("SIGINT");
}

main().finally(finish);

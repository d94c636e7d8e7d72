// Measures the CPU time of health, metrics and page in each program, on Linux.
//
// Most of that work has its own threads. The rest runs on the threads of the node and of Zenoh, whose load varies with that
// of the machine. So two equal fleets run side by side, and the rest is their difference. The watched fleet has an open page,
// and each program is scraped every 5 s. The other fleet has neither, and sends hardly any health reports.
// Both have certificates, and a long task for each robot. With several orchestrators, a follower serves the page.

const fs = require("node:fs");
const { parseArgs } = require("node:util");
const { file, finish, fleetctl, freePorts, open, sleep, start, writeSettings } = require("./harness");

const { values } = parseArgs({ options: { robots: { type: "string" }, seconds: { type: "string" }, orchestrators: { type: "string" } } });
const [size, seconds] = [Number(values.robots ?? 50), Number(values.seconds ?? 120)];
const [SCRAPE, TARGET] = [5, 1];
const numbered = (name, length) => Array.from({ length }, (_, k) => `${name}-${k + 1}`);
const [orchestrators, robots] = [numbered("orchestrator", Number(values.orchestrators ?? 1)), numbered("robot", size)];
const PROGRAMS = [...orchestrators, "router-1", "scheduler-1", ...robots];
const MEASURED = [...orchestrators, "router-1", "scheduler-1", "robot-1", "robot-2"];
const kind = (name) => name.split("-")[0];
const mean = (numbers) => numbers.reduce((sum, number) => sum + number) / numbers.length;

function issueCertificates() {
  fleetctl("certs", "init", "--fleet", "depot");
  for (const name of PROGRAMS) fleetctl("certs", "issue", kind(name).replace("scheduler", "orchestrator"), name, "--host", "127.0.0.1");
  fleetctl("certs", "issue", "operator", "anna");
  for (const name of PROGRAMS) fs.copyFileSync(file("authority/access.json"), file(`certs/${name}/access.json`));
}

async function startFleet(folder, isWatched) {
  const endpoints = (await freePorts(orchestrators.length + 1)).map((port) => `tls/127.0.0.1:${port}`);
  const monitoring = isWatched ? { metrics: "0" } : { "health.every": 600 };
  writeSettings(`${folder}.toml`, { fleet: "depot", size, orchestrators, data: folder, "link.connect": endpoints.slice(0, -1), ...monitoring });
  const as = (name) => ["--config", `${folder}.toml`, "--certs", `certs/${name}`];
  const fleet = {};
  for (const [k, name] of PROGRAMS.entries()) {
    const flags = {
      orchestrator: ["--id", name, "--listen", endpoints[k], ...(isWatched ? ["--http", "0"] : [])],
      router: ["--listen", endpoints[k]], scheduler: [], robot: ["--id", name, "--at", `0,${robots.indexOf(name)}`],
    };
    fleet[name] = start(kind(name), ...as(name), ...flags[kind(name)]);
    if (k >= orchestrators.length) await fleet[name].says(/: ready/);
  }
  const tasks = robots.map((robot, y) => ({ id: `task-${y}`, robot, stops: [{ x: 1, y }, { x: 5000, y }] }));
  fs.writeFileSync(file("tasks.json"), JSON.stringify(tasks));
  fleetctl(...as("anna"), "submit", "tasks.json");
  return fleet;
}

// Returns a function that gives the percent of a core that each group of threads has used since the last call.
function meter({ pid }) {
  const before = new Map();
  let last = performance.now();
  return () => {
    const [used, now] = [{ health: 0, http: 0, shared: 0 }, performance.now()];
    for (const thread of fs.readdirSync(`/proc/${pid}/task`)) {
      try {
        const [name, stat] = ["comm", "schedstat"].map((part) => fs.readFileSync(`/proc/${pid}/task/${thread}/${part}`, "utf8"));
        const group = name.startsWith("health") ? "health" : /^(http|page)/.test(name) ? "http" : "shared";
        used[group] += (parseInt(stat) - (before.get(thread) ?? 0)) / (now - last) / 1e4;
        before.set(thread, parseInt(stat));
      } catch {
        // Idle threads end at any time.
      }
    }
    last = now;
    return used;
  };
}

function summarize(samples) {
  const totals = samples.map(([{ health, http, shared }, plain]) => health + http + shared - plain.shared);
  const [health, http, shared] = ["health", "http", "shared"].map((group) => mean(samples.map(([watched]) => watched[group])));
  const total = mean(totals);
  const error = Math.sqrt(mean(totals.map((one) => (one - total) ** 2)) / (totals.length - 1));
  const row = { health, "page, metrics": http, "node, Zenoh": total - health - http, total, "standard error": error, "whole program": health + http + shared };
  return Object.fromEntries(Object.entries(row).map(([name, value]) => [name, Number(value.toFixed(2))]));
}

async function main() {
  issueCertificates();
  const [watched, plain] = await Promise.all([startFleet("watched", true), startFleet("plain", false)]);
  const url = await watched[orchestrators.at(-1)].url();
  // Without animation the page sends the same requests, and the browser leaves the cores to the fleets.
  const page = await open(`${url}/#robot=robot-1&token=${fleetctl("--certs", "certs/anna", "token")}`, { reducedMotion: "reduce" });
  await page.shows("#figures", `${size} of ${size}`);
  await sleep(15_000); // the auctions end, and the health of the robots becomes steady
  const meters = MEASURED.map((name) => [watched[name], plain[name]].map(meter));
  const samples = [];
  while (samples.length <= seconds / SCRAPE) {
    await Promise.all([sleep(1000 * SCRAPE), ...MEASURED.map((name) => watched[name].scrape())]);
    samples.push(meters.map((pair) => pair.map((read) => read())));
  }
  // The first sample includes the start of each program.
  const rows = Object.fromEntries(MEASURED.map((name, k) => [name, summarize(samples.slice(1).map((sample) => sample[k]))]));
  console.log(`${await page.textContent("#connection")}: ${await page.textContent("#facts")}; robot-1 is selected.`);
  console.log((await page.locator("#legend li").allTextContents()).slice(0, 5).join(", "));
  console.log(`Alerts: ${await page.textContent("#alerts") || "none"}`);
  console.log(`Percent of a core by threads, with ${size} robots. The target for the total is ${TARGET} %.`);
  console.table(rows);
  if (Object.values(rows).some(({ total }) => total >= TARGET)) process.exitCode = 1;
}

main().finally(finish);

// Makes the pictures of the live page and the report, for the README and the manual.

const fs = require("node:fs");
const path = require("node:path");
const { once } = require("node:events");
const { RESOURCES, startFleet, writeBuilding } = require("./building");
const { file, finish, freePorts, open, send, simulate, sleep, start, startCommand, view } = require("./harness");

const ROOT = path.resolve(__dirname, "../../..");
const image = (name) => path.join(ROOT, "docs/src/images", name);

async function reach(url, time) {
  while ((await view(url, "fleet")).now < time) await sleep(300);
}

// Playwright has no WebP, which needs a third of the bytes.
async function shoot(page, name, clip) {
  await sleep(1000); // the map is painted in a later frame
  const chromium = await page.context().newCDPSession(page);
  const { data } = await chromium.send("Page.captureScreenshot", { format: "webp", quality: 80, clip });
  fs.writeFileSync(image(name), data, "base64");
}

// On a desktop, and two screens of a phone.
async function shootBoth(page, name, forPhone) {
  await shoot(page, `${name}.webp`);
  await page.keyboard.press("Escape");
  await page.setViewportSize({ width: 390, height: 1400 });
  await forPhone?.();
  await shoot(page, `${name}-phone.webp`);
  await page.close();
}

// What the README's first command shows after half a minute.
async function warehouse() {
  const url = await simulate("--traffic").url();
  const page = await open(url, { viewport: { width: 1440, height: 900 } });
  await reach(url, 90);
  await page.locator("#auctions .link").first().dispatchEvent("click");
  await page.shows("#inspector .bid");
  await shoot(page, "live.webp");
}

// The report of the same run.
async function report() {
  await once(start("simulate", "--traffic", "--report", "report.html"), "exit");
  const page = await open(`file://${file("report.html")}#task=20`, { viewport: { width: 1440, height: 1400 } });
  await page.shows("#inspector .bid:visible");
  await shoot(page, "report.webp");
}

// The tutorial's site, at the place where its page has the picture.
async function tutorial() {
  const target = path.dirname(process.env.FLEET_BIN);
  const reader = startCommand("env", `CARGO_TARGET_DIR=${target}`, "python3", "-B", path.join(ROOT, ".ci/tutorial.py"), "--until-picture");
  const [, url] = await reader.says(/live page: (\S+)\s/, 600_000);
  const page = await open(`${url}/#robot=cart`, { viewport: { width: 1200, height: 820 } });
  await page.check("#names");
  await page.shows("#inspector", "waits for door");
  await shoot(page, "tutorial.webp");
  await page.close();
  await reader.end("SIGTERM");
}

// The example of the manual's page, with its files and commands up to the picture.
async function site() {
  const [link, http] = await freePorts(2);
  const text = fs.readFileSync(path.join(ROOT, "docs/src/live.md"), "utf8").split("images/live-site.webp")[0]
    .replaceAll("../fleet-core/", `${ROOT}/`).replaceAll(":7447", `:${link}`).replaceAll("--http 8080", `--http ${http}`);
  const quiet = "health.checks.cpu.warn = 101\n"; // a busy machine would add alerts of its own
  fs.writeFileSync(file("quiet.toml"), quiet);
  for (const [, kind, name, content] of text.matchAll(/^```(\w+)\n# (\S+)\n(.*?)^```/gms)) {
    fs.writeFileSync(file(name), kind === "toml" ? quiet + content : content);
  }
  const [exports, ...commands] = [...text.matchAll(/^\$ (.*?)( &)?$/gm)];
  for (const [, command, keepsRunning] of commands) {
    const child = startCommand("bash", "-c", `PATH="$0:$PATH"; ${exports[1]} FLEET_CONFIG=quiet.toml; exec ${command}`, process.env.FLEET_BIN);
    if (!keepsRunning) await once(child, "exit");
  }
  const page = await open(`http://127.0.0.1:${http}/#task=refill`, { viewport: { width: 1200, height: 820 } });
  await page.check("#names");
  await page.shows("#inspector", "waits for door");
  await page.shows("#alerts-title", "1 alert");
  await shoot(page, "live-site.webp");
}

// Five robots with long names, as programs, on two levels.
async function few() {
  writeBuilding();
  const robot = (at, level) => `${at}\ncapacity = [10]\nbattery = { capacity = 3.6e6, level = ${level} }`;
  const { url, ctl, hold } = await startFleet("north-plant", RESOURCES, {
    "pallet-mover-hall-a-01": robot("at = [4.5, 8.5]", 0.9), "pallet-mover-hall-a-02": robot("at = [24.5, 16.5]", 0.7),
    "pallet-mover-hall-a-03": robot("at = [16.5, 4.5]", 0.8), "tug-7": robot("at = [3.5, 18.5]", 0.22), "humanoid-line-a-07": robot('site = "store"', 0.6),
  });
  ctl("halt", "pallet-mover-hall-a-03");
  hold("bay", "forklift");
  const places = ["goods-in", "packing", "truck", "returns-and-repairs-counter", "store"];
  const task = (_, k) => `WMS-2026-12-26-000${417 + k},${places[k % 5]},${places[(k + 2) % 5]},5,4,${k % 4 ? "normal" : "high"}\n`;
  fs.writeFileSync(file("orders.csv"), `id,site,to_site,load,service,priority\n${Array.from({ length: 12 }, task).join("")}`);
  ctl("submit", "orders.csv");
  await sleep(15_000);
  const page = await open(`${url}/#robot=pallet-mover-hall-a-02`);
  await page.check("#names");
  await page.shows("#inspector .log");
  await shootBoth(page, "live-few");
}

function simulateBuilding(robots, tasks, seconds, more = "") {
  writeBuilding();
  fs.writeFileSync(file("plant.toml"), `
    name = "north-plant"
    map = "building.toml"
    ${RESOURCES}
    zones.shelves = [[5, 4, 33, 21]]
    robots = [{ name = "pallet-mover-hall-a", count = ${robots}, at = "shelves", speed = 1.2 }]
    tasks = [{ name = "WMS-2026-12-26", count = ${tasks}, kind = "delivery", from = "shelves", to = "shelves", service = [10.0, 30.0], arrivals = { uniform = ${seconds} } }]
    ${more}`);
  return simulate("plant.toml", "--radius", "0.4", "--speed", String(seconds / 10));
}

// 200 simulated robots on two levels.
async function many() {
  const simulator = simulateBuilding(200, 60, 30, 'breakdown = [{ robot = "pallet-mover-hall-a-17", at = 10.0 }]');
  const url = await simulator.url();
  await reach(url, 30);
  const page = await open(url);
  await page.shows("#auctions .link");
  await shootBoth(page, "live-many", () => page.locator("#levels button").nth(1).click());
  await simulator.end("SIGKILL");
}

// The figures of five simulated robots.
async function day() {
  const url = await simulateBuilding(5, 130, 5400).url();
  await reach(url, 4500);
  const page = await open(url);
  await page.button("Last day").click();
  await page.shows("#day", "done and");
  await shoot(page, "live-day.webp", { ...await page.locator("#lists").boundingBox(), scale: 1 });
}

// A robot that has died with its load.
async function incident() {
  writeBuilding();
  const settings = 'on_loss_with_load = "ask"\n[traffic]\nradius = 0.3\ntolerance = 0.1\nrobots = 2';
  const { url, robots } = await startFleet("south-plant", settings, { "amr-1": 'site = "goods-in"\ncapacity = [10]', "amr-2": "at = [33.5, 12.5]\ncapacity = [10]" });
  await send(`${url}/v1/orders/submit`, { tasks: [{ id: "4711", stops: [{ site: "goods-in", load: [5] }, { site: "packing", load: [-5] }] }] });
  const page = await open(`${url}/#task=4711`);
  await page.shows("#inspector", "goods-in · picks up 5 · done");
  await robots["amr-1"].end("SIGKILL");
  await page.select({ robot: "amr-1" });
  await page.button("Halt nearby robots").click();
  await page.shows("#alerts button:enabled", "Release its area");
  await shoot(page, "live-incident.webp");
}

async function main() {
  const pictures = { warehouse, report, tutorial, site, few, many, day, incident };
  for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(pictures)) await pictures[name]();
}

main().finally(finish);

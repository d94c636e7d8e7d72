// The page of `simulate --live`.

const assert = require("node:assert/strict");
const fs = require("node:fs");
const net = require("node:net");
const { after, before, test } = require("node:test");
const axe = require("axe-core");
const { file, finish, open, send, simulate, start, submit, until } = require("./harness");

const SCRIPT = "</script><img src=x onerror=alert(1)>";
// The robot "post" stands in the middle of the map, and can do none of the tasks.
const SCENARIO = `
name = "<b>yard</b>"
map = "yard.map"
robots = [{ name = "post", at = [[20, 10]] }, { name = "cart", count = 3, abilities = ["carry"], actions = ["pick"] }, { name = "wreck", at = [[1, 1]], abilities = ["fly"] }]
task = [{ name = "long", stops = [{ x = 3.5, y = 3.5, service = 9000 }], needs = ["carry"] }]
tasks = [{ name = "later", count = 30, needs = ["carry"] }]
breakdown = [{ robot = "wreck", at = 3.0 }]
`;
let simulator, url, page, stalled;

before(async () => {
  fs.writeFileSync(file("yard.map"), `type octile\nheight 21\nwidth 41\nmap\n${`${".".repeat(41)}\n`.repeat(21)}`);
  fs.writeFileSync(file("yard.toml"), SCENARIO);
  simulator = simulate("yard.toml", "--speed", "1.5");
  url = await simulator.url();
  // This request begins first, so that the server's time limit passes during the other tests.
  stalled = net.connect(new URL(url).port, "127.0.0.1").resume();
  stalled.write("POST /api/view HTTP/1.1\r\nHost: localhost\r\nContent-Length: 7\r\n\r\n");
  page = await open(url);
  await page.shows("#connection", "Live");
});
after(finish);

test("the map moves between two answers, and a click selects a robot", async () => {
  const moves = (canvas) => new Promise((resolve) => {
    const pictures = new Set();
    const look = (left) => (left ? requestAnimationFrame(() => pictures.add(canvas.toDataURL()) && look(left - 1)) : resolve(pictures.size === 4));
    look(4);
  });
  await until("each frame differs", () => page.locator("#map").evaluate(moves));
  await page.click("#map");
  await page.shows("#inspector h2", "post");
  await page.shows("#inspector", "Nothing is planned");
});

test("without an auction the page says who decided, and what the task adds", async () => {
  for (const [choice, why] of [["--strategy=distributed", /cart-\d chose the task itself, for [\d.]+/], ["--algorithm=plan-based", /orchestrator gave the task to cart-\d by its plan/]]) {
    const other = simulate("yard.toml", "--speed", "5", choice);
    const tab = await open(`${await other.url()}/#task=long`);
    await tab.shows("#inspector .why", why);
    await tab.shows("#inspector .note", /adds [\d.]+ m and .+ to the robot's schedule/);
    await tab.close();
    await other.end("SIGKILL");
  }
});

test("the keyboard leads to a task, its bids, and its robot's schedule", async () => {
  await page.keyboard.press("/");
  await page.keyboard.type("LONG");
  await page.shows("#page-text", /^1 task$/);
  await page.locator("#table .link").first().focus();
  const facts = await page.textContent("#facts");
  await until("the page is redrawn", async () => await page.textContent("#facts") !== facts);
  await page.keyboard.press("Enter");
  await page.shows("#inspector .why", /cart-\d won with [\d.\s]+points: [\d.]+ m to drive \([\d.]+\), done after 2 h 30 min/);
  await page.shows("#inspector", "declined: cannot carry");
  await page.click("#inspector .bid.won .link");
  await page.shows("#inspector .log", "long at 3.5, 3.5");
  await page.keyboard.press("Escape");
  assert.equal(await page.evaluate(() => document.activeElement.textContent), "long");
  await page.fill("#find", "");
});

test("a silent robot is shown where it was last, with for how long", async () => {
  await page.click("#alerts >> text=wreck");
  await page.shows("#inspector", /Silent \d+ (s|min).*Last seen at1.5, 19.5/);
  await page.locator('#alerts [data-key="robot:wreck"]').getByText("Acknowledge").click();
  await page.shows('#alerts [data-key="robot:wreck"]', "Acknowledged by page");
});

test("a task named like a script stays text, says why it waits, and can be paused and cancelled", async () => {
  await submit(page, { task: SCRIPT, stops: "2, 2", needs: "fly", note: SCRIPT });
  await page.shows("#inspector .why", "cannot fly");
  await page.shows("#alerts", SCRIPT);
  assert.equal(await page.textContent("#inspector h2"), SCRIPT);
  assert.equal(await page.locator("img, h1 b").count(), 0);
  await page.button("Cancel").click();
  await page.button("Go back").click();
  await page.button("Pause").click();
  await page.shows("#inspector .chip", "Paused");
  await page.button("Cancel").click();
  await page.button("Cancel the task").click();
  await page.shows("#inspector .chip", "Cancelled");
});

test("the form names a mistake, and takes stops from the map", async () => {
  await submit(page, { task: "picked", stops: "900, 2", needs: "carry" });
  await page.shows("#form-error", /Stop 1.*outside the map/);
  await page.fill("[name=stops]", "");
  await page.click("#map");
  await page.button("Submit").click();
  await page.shows("#inspector", /picked.*Stop 120\.\d, 10\.\d/);
});

test("the form takes an action, and the details show it", async () => {
  await submit(page, { task: "grip", stops: "2, 2\n3, 3", actions: "\npick item" });
  await page.shows("#form-error", /Stop 2.*must be like/);
  await page.fill("[name=actions]", "\npick item=<b>box</b>");
  await page.button("Submit").click();
  await page.shows("#inspector", /grip.*Stop 2.*pick item=<b>box<\/b>/);
});

test("a robot is drained, and returns", async () => {
  await page.select({ robot: "post" });
  await page.button("Drain").click();
  await page.button("Give them to others").click();
  await page.button("Robots").click();
  await page.shows("#table tr", /post.*Out of service/);
  await page.button("Return to service").click();
  await page.button("Drain").waitFor();
  await page.button("Tasks").click();
});

test("the page fits and is accessible, in light and dark, from phone to wall", async () => {
  await page.select({ task: "long" });
  await page.shows("#inspector .bid");
  await page.evaluate(axe.source);
  for (const [width, height, colorScheme] of [[360, 740, "light"], [2560, 1440, "dark"], [1440, 900, "light"]]) {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    await page.shows(`html[data-theme=${colorScheme}]`);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
    const { violations } = await page.evaluate(() => window.axe.run({ preload: false, resultTypes: ["violations"] }));
    assert.deepEqual(violations.map(({ id, nodes }) => `${width}: ${id}: ${nodes[0].html}`), []);
  }
});

test("other sites, other host names and bad input are refused", async () => {
  const cancel = async (headers, order = { tasks: ["long"] }) => (await send(`${url}/api/order/cancel`, order, headers)).status;
  for (const origin of ["http://other.example", "http://127.0.0.1:1", "null"]) assert.equal(await cancel({ origin }), 403);
  assert.equal(await cancel({ host: "other.example", origin: "http://other.example" }), 421);
  assert.equal(await cancel({ "content-type": "text/plain" }), 415);
  assert.equal(await cancel({}, { tasks: 7 }), 422);
  assert.equal(await cancel({}, "x".repeat(1 << 16)), 413);
  assert.match((await send(`${url}/api/view`, { task: "long" })).text, /"phase":"(held|running)"/);
  assert.equal(await cancel({ origin: url }), 200);
});

test("a client that stops in the middle of a request is disconnected", () => until("the server closes the connection", () => stalled.closed));

test("the page says when the server is gone, and reconnects", async () => {
  assert.equal(await simulator.end("SIGINT"), 0);
  await page.shows("#outage", /as it was \d+ s ago/);
  const toast = await page.watch("#toast");
  start("simulate", "--live", "--no-traffic", "--http", new URL(url).port);
  await toast.shows("Reconnected");
  await page.shows("h1", "warehouse");
});

test("resources show who holds them and who waits", async () => {
  const lifts = await open(await simulate("--scenario", "lifts", "--speed", "10").url());
  await lifts.shows('#resources [data-key="charger-1"]', "Held by");
  await lifts.shows('#resources [data-key="charger-1"]', "Waiting:");
  await lifts.shows('#resources [data-key="bay"]', "of 2");
  await lifts.button("Tasks").click();
  await lifts.shows("#table", /Robot waits for \S+, held by/);
  await lifts.shows("#levels", /ground \d+upper \d+All/);
  await lifts.button("Last day").click();
  await lifts.shows("#day", /Busy [1-9].*Waiting [1-9]/);
  await lifts.button("Robots").click();
  await lifts.shows("#table", /Waiting.*Waits for /);
});

test("with traffic control the page says who waits for whom", async () => {
  assert.equal(await page.locator("#traffic-panel").isHidden(), true);
  fs.writeFileSync(file("queue.toml"), `
    map = "yard.map"
    robots = [{ name = "first", at = [[5, 5]] }, { name = "second", at = [[15, 5]] }]
    task = [{ stops = [[5, 5]], service = 9000, robot = "first" }, { at = 15, stops = [[5, 5]], robot = "second" }]`);
  const queue = await open(await simulate("queue.toml", "--traffic", "--speed", "20").url());
  await queue.shows("#traffic", /second waits for first \(\d+ (s|min)\)/);
  await queue.shows("#alerts", "Blocked robots: second");
});

// Has the page draw its map anew, and returns the radius of each arc in centimetres.
const arcs = (tab) => tab.evaluate(async () => {
  const [pen, radii] = [document.getElementById("map").getContext("2d"), []];
  pen.arc = (...args) => {
    radii.push(args[2]);
    CanvasRenderingContext2D.prototype.arc.apply(pen, args);
  };
  document.getElementById("map-fit").click();
  while (radii.length === 0) await new Promise(requestAnimationFrame);
  delete pen.arc;
  // The map is 41 cells wide and 21 high.
  const scale = Math.min(pen.canvas.clientWidth / 41, pen.canvas.clientHeight / 21);
  return radii.map((radius) => Math.round((100 * radius) / scale));
});

test("the page and the report draw each robot and its room to scale", async () => {
  fs.writeFileSync(file("sizes.toml"), `
    map = "yard.map"
    robots = [{ name = "small", at = [[5, 5]], radius = 0.6 }, { name = "large", at = [[15, 10]], radius = 1.2 }]
    task = [{ stops = [[30, 10]], service = 60, robot = "large" }]`);
  const written = start("simulate", "sizes.toml", "--traffic", "--report", "sizes.html");
  await written.says(/report: sizes/);
  for (const address of [await simulate("sizes.toml", "--traffic").url(), `file://${file("sizes.html")}#t=10`]) {
    const tab = await open(address);
    await tab.shows("#legend, #priority-legend", "Reserved area");
    await until(`${address} has both bodies and their room`, async () => {
      const radii = await arcs(tab);
      return [60, 65, 120, 125].every((radius) => radii.includes(radius));
    });
    await tab.close();
  }
});

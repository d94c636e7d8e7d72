// A shift with the page alone, on a desk and on a tablet. With FLEET_SHOTS set to a folder, it leaves screenshots there.

const assert = require("node:assert/strict");
const fs = require("node:fs");
const path = require("node:path");
const { after, before, describe, test } = require("node:test");
const axe = require("axe-core");
const { startFleet } = require("./building");
const { file, finish, open, send, start, submit, until, view } = require("./harness");

const ROWS = ["................@@", "................@@", "....@@@@@@@@....@@", "..................", "....@@@@@@@@....@@", "................@@", "................@@"];
const PLACES = { shelf: [17.5, 3.5], aisle: [8.5, 3.5], pack: [0.5, 3.5], "park-1": [16.5, 3.5], "park-2": [8.5, 0.5] };
// The page shows a task as done only for `timing.keep`, so that must outlast a stall. The last test waits for it to pass.
const SETTINGS = 'on_loss_with_load = "ask"\ntiming.keep = 20\n[traffic]\nradius = 0.3\ntolerance = 0.1\nrobots = 2\nparking = ["park-1", "park-2"]';
// The slow robot faces the shelf, in a dead end. After its pick it takes minutes to turn, so it is still there when it dies.
const ROBOTS = { slow: 'site = "park-1"\nturning_rate = 0.01\ncapacity = [1]', quick: 'site = "park-2"\nspeed = 10\ncapacity = [1]' };

before(async () => {
  fs.writeFileSync(file("hall.map"), `type octile\nheight ${ROWS.length}\nwidth ${ROWS[0].length}\nmap\n${ROWS.join("\n")}\n`);
  const places = Object.entries(PLACES).map(([name, [x, y]]) => `${name} = { x = ${x}, y = ${y} }\n`);
  fs.writeFileSync(file("hall.toml"), `file = "hall.map"\n[places]\n${places.join("")}`);
  fs.writeFileSync(file("run.toml"), 'map = "hall.map"\nrobots = [{ name = "one", at = [[1, 1]] }]\ntask = [{ stops = [[2, 1]] }]');
  await start("simulate", "run.toml", "--traffic", "--report", "run.html").says(/report: run/);
});
after(finish);

// Where a point of the hall is on the screen. The live page draws a `border` of walls around it.
async function pixelOf(page, x, y, border = 0.25) {
  const box = await page.locator("#map").boundingBox();
  const [columns, rows] = [ROWS[0].length, ROWS.length];
  const scale = Math.min(box.width / (columns + 2 * border), box.height / (rows + 2 * border));
  return [box.x + box.width / 2 + (x - columns / 2) * scale, box.y + box.height / 2 - (y - rows / 2) * scale];
}

// Whether all of an element is on the screen, and nothing covers it.
const isInSight = (locator) => locator.evaluate((element) => {
  const { left, top, right, bottom } = element.getBoundingClientRect();
  return [left + 6, right - 6].every((x) => [top + 6, bottom - 6].every((y) => element.contains(document.elementFromPoint(x, y))));
});

function shift(viewport) {
  let site, page;
  const shoot = (name, tab = page) => process.env.FLEET_SHOTS && tab.screenshot({ path: path.join(process.env.FLEET_SHOTS, `${name}-${viewport.width}.png`) });
  const incident = (id) => page.locator(`#alerts > [data-key="${id}"]`);
  const stepButton = (id, name) => incident(id).getByRole("button", { name, exact: true });
  const order = async (verb, body) => assert.equal((await send(`${site.url}/v1/orders/${verb}`, body)).status, 200);
  // A busy machine adds alerts about its own health.
  const isOfShift = (id) => !id.startsWith("check:") || id.startsWith("check:report:");
  const shownIds = async () => (await page.locator("#alerts > li").evaluateAll((all) => all.map(({ dataset }) => dataset.key))).filter(isOfShift);
  const noAlerts = () => until("no alert is left", async () => (await shownIds()).length === 0);
  // On a busy machine a living robot may be silent for a moment, which is an incident of its own.
  const onlyAlert = (id) => until(`${id} is the only alert`, async () => String(await shownIds()) === id);
  const isMapInSight = () => isInSight(page.locator("#map"));

  async function step(id, name, answer) {
    await stepButton(id, name).click();
    await page.locator("#confirm").getByRole("button", { name: answer, exact: true }).click();
  }

  before(async () => {
    site = await startFleet(`hall-${viewport.width}`, SETTINGS, ROBOTS, "hall.toml");
    page = await open(site.url, { viewport });
    await page.shows("#figures", "Robots2");
  });

  test("the report of a run with traffic control has the racks", async () => {
    const report = await open(`file://${file("run.html")}`, { viewport });
    await report.locator("#map").scrollIntoViewIfNeeded();
    const isWall = async (...point) => report.locator("#map").evaluate((canvas, [x, y]) => {
      const box = canvas.getBoundingClientRect();
      const colour = [...canvas.getContext("2d").getImageData(x - box.left, y - box.top, 1, 1).data].slice(0, 3);
      return `#${colour.map((part) => part.toString(16).padStart(2, "0")).join("")}` === getComputedStyle(canvas).getPropertyValue("--wall").trim();
    }, await pixelOf(report, ...point, 0));
    await until("a rack is drawn", () => isWall(8, 4.5));
    assert.equal(await isWall(8, 3.5), false);
    await shoot("report", report);
    await report.close();
  });

  test("a click near the corner of a cell makes a stop, and a place is chosen from a list", async () => {
    await page.button("New task").click();
    await page.fill("#task-form [name=task]", "errand");
    await page.fill("#task-form [name=robot]", "quick");
    await page.mouse.click(...await pixelOf(page, 13.1, 1.1));
    await until("the form has the stop", () => page.inputValue("[name=stops]"));
    await page.getByLabel("Add a stop at").selectOption("pack");
    assert.ok(await isMapInSight());
    await shoot("new-task");
    await page.button("Submit").click();
    await page.shows("#inspector", /Stop 113\.5, 1\.5.*Stop 2pack/);
    await page.shows("#inspector .chip", "Done");
  });

  test("an aisle is closed by drawing it, the reason of a wait is whole, and a task is changed", async () => {
    await page.button("Close area").click();
    await page.fill("[name=closure]", "spill");
    await page.mouse.move(...await pixelOf(page, 7, 3));
    await page.mouse.down();
    await page.mouse.move(...await pixelOf(page, 10, 4), { steps: 2 });
    await page.mouse.up();
    await shoot("close-area");
    await page.button("Close the area").click();
    await page.shows("#traffic", "spill is closed");
    assert.match(site.ctl("traffic"), /spill, from \(7.00, 3.00\) to \(10.00, 4.00\)/);

    await submit(page, { task: "rush", robot: "quick", stops: "aisle" });
    await page.shows('#alerts [data-key="closure:spill"]', /spill.*No robot can reach these tasks: rush/);
    await submit(page, { task: "anvil", robot: "", stops: "aisle\npack", load: "50" });
    await page.shows("#inspector", /its load is 50, and the largest capacity is 1.*aisle · picks up 50.*pack · puts down 50/);
    assert.doesNotMatch(await incident("closure:spill").textContent(), /anvil/, "it would wait without the closure too");
    await order("cancel", { tasks: ["anvil"] });
    await page.select({ task: "rush" });
    await page.button("Tasks").click();
    await page.shows("#table [data-key=rush]", "until people open spill");
    const isCut = (cell) => cell.scrollWidth > cell.clientWidth || cell.scrollHeight > cell.clientHeight;
    assert.equal(await page.locator("#table [data-key=rush] [data-key=Remark]").evaluate(isCut), false);
    await page.button("Change…").click();
    await page.selectOption("#change-form [name=priority]", "critical");
    await shoot("change");
    await page.button("Change the task").click();
    await page.shows("#inspector", /Critical.*Only forquick/);
    await step("closure:spill", "Open", "Open it");
    await page.shows("#inspector .chip", "Done");
  });

  test("a dead robot with a load is one incident, whose steps lead to the task done by another", async () => {
    // The other robot must stay far from the shelf, or the halt would cover it too. Left to itself, it might park beside the shelf.
    await submit(page, { task: "away", robot: "quick", stops: "park-2", load: "" });
    await page.shows("#inspector", /^away.*Done/);
    await order("drain", { robots: ["quick"] });
    await submit(page, { task: "4711", robot: "", stops: "shelf\npack", load: "1" });
    await page.shows("#inspector", /Robotslow.*Stop 1shelf · picks up 1 · done/);
    await page.select({ robot: "slow" });
    await page.shows("#inspector", /Carries1 for 4711Capacity1Top speed1.0 m\/s/);
    await site.robots.slow.end("SIGKILL");
    // The story below has this event. Before it, the other robot might still set out for the shelf.
    await until("the load counts as stranded", async () => (await (await fetch(`${site.url}/v1/history?task=4711`)).text()).includes('"stranded"'));
    await page.shows("#alerts", "wait for a person: 4711");
    await order("drain", { robots: ["quick"], undo: true });
    await order("submit", { tasks: [{ id: "next", stops: [{ site: "shelf" }] }] });
    const id = "robot:slow";
    for (const text of ["Silent robots: slow", "slow carries the load of 4711 (1)", "wait for a person: 4711", "can reach these tasks: next", "reports have stopped: slow"]) {
      await page.shows(`#alerts > [data-key="${id}"]`, text);
    }
    await onlyAlert(id);
    const buttons = incident(id).locator(".steps button");
    assert.deepEqual(await buttons.allTextContents(), ["Halt nearby robots", "Show", "Clear load", "Delivered by hand", "Release its area", "Reopen", "Cancel", "Retire"]);
    assert.ok(await stepButton(id, "Clear load").isDisabled(), "the halt comes first");
    await page.shows("#site-state", "Critical. Silent robots: slow. It holds up 1 of 2 robots and 2 of 2 tasks.");
    assert.ok(await stepButton(id, "Reopen").isDisabled(), "the load comes off first");

    const incidents = await until("the API lists one incident", async () => {
      const listed = (await (await fetch(`${site.url}/v1/alerts`)).json()).incidents.filter((one) => isOfShift(one.id));
      return listed.length === 1 && listed;
    });
    assert.deepEqual(incidents.map((one) => [one.id, one.alerts[0].subjects, one.alerts.length]), [[id, ["slow"], 5]]);
    assert.deepEqual(incidents[0].steps[2].orders[0], { verb: "clear", body: { robot: "slow", task: "4711" } });

    await stepButton(id, "Show slow").click();
    await page.shows("#inspector", "Last seen at");
    await shoot("incident");
    assert.ok(await isMapInSight());
    for (const button of await buttons.all()) assert.ok(await isInSight(button), await button.textContent());
    await page.evaluate(axe.source);
    const { violations } = await page.evaluate(() => window.axe.run("#side", { preload: false, resultTypes: ["violations"] }));
    assert.deepEqual(violations.map(({ id: rule, nodes }) => `${rule}: ${nodes[0].html}`), []);

    await stepButton(id, "Acknowledge").click();
    await page.shows("#alerts-title", ", 1 acknowledged");
    await stepButton(id, "Halt nearby robots").click();
    await step(id, "Clear load", "Clear the load");
    await step(id, "Release its area", "It is off the floor");
    await step(id, "Reopen", "Reopen");
    await step(id, "Retire", "Retire it");
    await page.shows("#figures", "Robots1 of 1");

    // The shelf is free now, and the other robot has two tasks there. It must wait for the person all the same.
    await page.shows("#inspector", /^4711.*until people open around-slow/);
    const { robots: [[, [x]]] } = await view(site.url, "fleet");
    assert.ok(x < PLACES.shelf[0] - 3, `quick is at x = ${x}`);
    await onlyAlert(id);
    assert.deepEqual(await buttons.allTextContents(), ["End the halt"]);
    await step(id, "End the halt", "Let them move");
    await page.shows("#inspector", /^4711.*Done.*Robotquick/);
    assert.ok(await isMapInSight());
    await noAlerts();
  });

  test("the timeline has the halt, the closures and the incident, with who did what, and is exported", async () => {
    await page.button("Timeline").click();
    await page.shows("#timeline", /4711: Done by quick.*Ended the halt of slow.*Closed the area spill/);
    await page.getByLabel("Kind of event").selectOption("Halts, closures and incidents");
    await page.locator("#timeline .done").first().waitFor({ state: "detached" });
    const lines = [
      "Ended the halt of slow \\(a person works at slow \\[incident\\]\\)page", "Retired slowpage", "Took slow off the floorpage", "Closed the area around-slowpage",
      "Halted slow.*page", "Incident began. Silent robots: slow", "Opened the area spillpage",
    ];
    await page.shows("#timeline", new RegExp(lines.join(".*")));
    await page.shows("#timeline", "Incident ended. Silent robots: slow");
    await shoot("timeline");
    await page.button("Export history").click();
    const [download] = await Promise.all([page.waitForEvent("download"), page.button("24 hours").click()]);
    assert.match(fs.readFileSync(await download.path(), "utf8"), /"site",,"page","floor",,,"Closed the area spill".*"incident","slow".*"4711","done"/s);
    assert.doesNotMatch(await (await fetch(`${site.url}/v1/history`)).text(), /"what":"(site|incident)"/, "a reader must ask for these");
    await page.button("Tasks").click();
  });

  test("a robot takes its stranded load to another place", async () => {
    const stops = [{ site: "aisle", load: [1] }, { site: "pack", service: 600 }, { site: "shelf", load: [-1] }];
    await order("submit", { tasks: [{ id: "wrong", stops }] });
    await page.select({ task: "wrong" });
    await page.shows("#inspector", "Stop 1aisle · picks up 1 · done");
    await order("cancel", { tasks: ["wrong"] });
    await stepButton("robot:quick", "Send load to…").click();
    await page.getByLabel("Or to the place").selectOption("aisle");
    await shoot("unload");
    const toast = await page.watch("#toast");
    await page.button("Send the load").click();
    await toast.shows("quick takes the load to aisle");
    await noAlerts();
  });

  test("a task that the fleet has forgotten is found by its name, tells its story, and is exported", async () => {
    await until("the fleet forgets it", async () => (await fetch(`${site.url}/v1/tasks/4711`)).status === 404);
    await page.fill("#find", "4711");
    await page.locator("#table .found", { hasText: "4711 is in the history: done" }).click();
    await page.shows("#inspector", "The fleet has forgotten this task");
    await page.shows("#story", /\d\d:\d\d:\d\dSubmitted.*Started by slow.*stranded on slow.*Clear load, by page.*Reopen, by page.*Started by quick.*\d\d:\d\d:\d\dDone by quick/);
    await shoot("story");
    const [download] = await Promise.all([page.waitForEvent("download"), page.button("Export as CSV").click()]);
    const csv = fs.readFileSync(await download.path(), "utf8");
    assert.match(csv, /stranded.*4711|4711.*stranded/);
    assert.doesNotMatch(csv, /errand/);
  });
}

// Most of the time goes by in waiting for robots, so the two shifts run side by side.
describe("a shift", { concurrency: 2 }, () => {
  for (const [width, height] of [[1440, 900], [1024, 768]]) describe(`at ${width} x ${height}`, { concurrency: 1 }, () => shift({ width, height }));
});

// What an operator does on the page of a site, in a building of two levels.

const assert = require("node:assert/strict");
const fs = require("node:fs");
const { after, before, test } = require("node:test");
const { RESOURCES, startFleet, writeBuilding } = require("./building");
const { file, finish, fleetctl, open, sleep, start, submit, until, view } = require("./harness");

const LONG = "humanoid-line-a-07";
let site, traffic, page;

// Where a point of the shown level is on the canvas. The page fits the free floor with a rim of 0.25 m. That floor reaches from
// (1, 1) to y = 24, and to these x.
const RIGHT = { ground: 40, mezzanine: 36 };
async function pixelOf(x, y) {
  const right = RIGHT[await page.textContent("#levels [aria-pressed=true] span")];
  const { width, height } = await page.locator("#map").boundingBox();
  const scale = Math.min(width / (right - 0.5), height / 23.5);
  return { x: width / 2 + (x - (1 + right) / 2) * scale, y: height / 2 - (y - 12.5) * scale };
}
const clickMap = async (x, y) => page.click("#map", { position: await pixelOf(x, y) });

async function confirm(tab, button, answer) {
  await tab.button(button).click();
  await tab.button(answer).click();
}

before(async () => {
  writeBuilding();
  [site, traffic] = await Promise.all([
    startFleet("plant", `on_loss_with_load = "ask"\n${RESOURCES}`, {
      cart: "at = [4.5, 8.5]\nspeed = 5\nbattery = { capacity = 3.6e6, level = 0.6 }",
      mule: "at = [33.5, 12.5]\nspeed = 5\ncapacity = [10]",
      [LONG]: 'site = "store"',
    }),
    startFleet("lanes", "[traffic]\nradius = 0.3\ntolerance = 0.1\nrobots = 1", { tug: 'site = "goods-in"' }),
  ]);
  page = await open(site.url);
  await page.shows("#figures", "Robots3");
});
after(finish);

test("the map shows one level, and follows the selection to another", async () => {
  await page.shows("#levels", /ground 2mezzanine 1All/);
  await page.shows("#legend", "Keep out");
  await page.button("mezzanine 1").click();
  await clickMap(20.5, 12.5);
  await page.shows("#inspector h2", LONG);
  await page.select({ robot: "cart" });
  await page.shows("#levels [aria-pressed=true]", "ground");
});

test("a robot is sent to a place by a click, and faces the way that it went", async () => {
  await page.button("Send to…").click();
  await clickMap(4.7, 12.3);
  await page.button("Submit").click();
  await page.shows("#inspector", /Done.*Only forcart.*Stop 1goods-in/);
  await page.select({ robot: "cart" });
  await page.shows("#inspector", /Positiongoods-in.*Heading90°/);
});

test("a robot is sent to charge", async () => {
  await page.button("Charge").click();
  await page.shows("#resources [data-key=charger-1]", "Held by cart");
});

test("a place is put on the map, and a task goes there", async () => {
  await page.button("mezzanine 1").click();
  await page.button("New place").click();
  await page.fill("[name=place]", "<b>desk</b>");
  await clickMap(20.5, 16.5);
  await page.button("Add the place").click();
  await page.shows("#place-error", /^A name has .*letters/);
  await page.fill("[name=place]", "desk");
  const toast = await page.watch("#toast");
  await page.button("Add the place").click();
  await toast.shows("desk is added");
  assert.match(site.ctl("settings", "get"), /desk.*mezzanine/);
  await submit(page, { task: "mail", robot: LONG, stops: "store\ndesk", service: "600" });
  await page.button("Tasks").click();
  await page.shows("#table [data-key=mail]", new RegExp(`${LONG}storedesk\\d\\d:\\d\\d:\\d\\d`));
  await page.shows("#inspector", /Expected end[\d:]+, in (19|20) min/);
});

test("all robots are halted, and an acknowledgement lasts as long as the trouble", async () => {
  const other = await open(site.url);
  await confirm(page, "Halt all", "Halt them");
  await page.shows("#legend", /Halted\s*3/);
  await other.shows("#site-state", /^The site is halted. By page, since \d\d:/);
  assert.equal(await other.locator("#connection.good").count(), 0);
  await page.shows("#inspector", /Expected end[\d:]+ or later/);
  // A click acknowledges only the robots that the alert names at that moment.
  for (const name of ["cart", "mule", LONG]) await page.shows("#alerts [data-key=halted]", name);
  await page.locator("#alerts [data-key=halted]").getByText("Acknowledge").click();
  await other.shows("#alerts [data-key=halted]", "Acknowledged by page");
  await confirm(page, "Resume all", "Resume them");
  await other.locator("#alerts [data-key=halted]").waitFor({ state: "detached" });
  await until("the leader forgets it", async () => {
    site.ctl("halt", "mule");
    await other.shows("#alerts [data-key=halted]", "mule");
    const isNew = !(await other.textContent("#alerts [data-key=halted]")).includes("Acknowledged");
    site.ctl("resume", "--robot", "mule");
    await other.locator("#alerts [data-key=halted]").waitFor({ state: "detached" });
    return isNew;
  });
  await other.close();
});

test("a halt shows its author and its reason, and ends alone", async () => {
  const tab = await open(site.url);
  const halt = (text) => tab.locator("#halts li", { hasText: text });
  const why = "<img src=x> wheel";
  await tab.select({ robot: LONG });
  await tab.fill("#inspector [name=why]", why);
  await tab.check("#inspector [name=locked]");
  site.ctl("halt", "mule", "--as", "anna", "--why", "loose strap");
  await tab.shows("#halts", /mule: loose strapBy anna since \d\d:/);
  await tab.button("Halt").click();
  await tab.shows("#halts", `Locked. ${LONG}: ${why}By page`);
  await tab.button("Halt all").click();
  await tab.fill("#confirm [name=why]", "visitors");
  await tab.keyboard.press("Enter");
  await tab.shows("#halts", "The whole site: visitors");
  await tab.shows("#legend", /Halted\s*3/);
  assert.equal(await tab.locator("img").count(), 0);

  await halt("visitors").getByRole("button", { name: "End" }).click();
  await tab.button("End the halt").click();
  await tab.shows("#legend", /Halted\s*2/);
  await tab.button("Resume all").click();
  await tab.shows("#confirm", "by anna (loose strap). Locked halts remain.");
  await tab.button("Resume them").click();
  await tab.shows("#halts-title", "1 halt");
  await tab.locator("#alerts .steps li", { hasText: why }).getByRole("button", { name: "End" }).click();
  await tab.button("End the halt").click();
  await tab.locator("#halts-panel").waitFor({ state: "hidden" });
  await tab.close();
});

test("a search finds a task by a place, Enter opens it, and its name is copied whole", async () => {
  await page.keyboard.press("Escape");
  await page.fill("#find", "DES");
  await page.shows("#page-text", /^1 task$/);
  await page.keyboard.press("Enter");
  await page.shows("#inspector h2", "mail");
  const copied = await page.locator("#table [data-key=mail] [data-key=Robot]").evaluate((cell) => {
    getSelection().selectAllChildren(cell.querySelector(".squeezed"));
    return getSelection().toString();
  });
  assert.equal(copied, LONG);
  await page.evaluate(() => getSelection().empty());
  await page.fill("#find", "");
});

test("the form asks about a mistyped robot, and words the refusal of a name that is in use", async () => {
  await submit(page, { task: "mail", robot: "Mulle", stops: "truck" });
  await page.shows("#question", "No robot Mulle is known. Did you mean mule?");
  await page.button("Use mule").click();
  await page.shows("#form-error", /called mail already.*Choose another name/);
  assert.equal(await page.inputValue("#task-form [name=robot]"), "mule");
  assert.doesNotMatch(await page.textContent("#form-error"), /fleetctl/);
});

test("a hold is released", async () => {
  site.hold("lift-north", "porter");
  await confirm(page, "Release for porter", "It is out");
  await page.shows("#resources [data-key=lift-north]", "0 of 1");
});

test("the load and the place of a lost robot are freed", async () => {
  await submit(page, { task: "pallet", robot: "mule", stops: "truck\npacking", load: "5", service: "600" });
  await page.shows("#inspector .chip", "Running");
  await page.shows("#resources [data-key=bay]", "Held by mule");
  // The task runs and holds the bay while the mule still drives, but only its work at the stop puts a load at stake.
  await until("the mule picks up", async () => (await view(site.url, "fleet")).conditions?.mule?.[0] === "working");
  // A robot that is silent for a moment has this button for that moment.
  await until("the bay of a living robot cannot be released", async () => await page.button("Release bay").count() === 0);
  await site.robots.mule.end("SIGKILL");
  await page.shows("#alerts", /mule (carries|may carry) the load of pallet \(5\)/);
  // Without traffic control, only a halt of the whole site keeps the other robots away.
  await page.button("Halt the site").click();
  await page.shows("#site-state", "The site is halted: a person works at mule");
  await page.locator("#alerts").getByText("Clear load").click();
  await page.button("Clear the load").click();
  await page.locator("#alerts [data-key=stranded]").waitFor({ state: "detached" });
  await confirm(page, "Release bay", "It is out");
  await page.shows("#resources [data-key=bay]", "0 of 2");
  await confirm(page, "End the halt", "Let them move");
  await page.locator("#site-state").waitFor({ state: "hidden" });
});

test("a robot that starts at another place is one incident, until its pose is confirmed", async () => {
  const tab = await open(traffic.url);
  await until("the robot holds floor", () => /grants have started.*tug/s.test(traffic.ctl("traffic")));
  await traffic.robots.tug.end("SIGKILL");
  traffic.robots.tug = start("robot", ...traffic.robots.tug.spawnargs.slice(1), "--at", "33.5,12.5");
  await tab.shows("#alerts", "Robots whose pose is in doubt: tug");
  await tab.shows("#traffic", "tug may be at");
  await tab.button("Halt nearby robots").click();
  const toast = await tab.watch("#toast");
  await confirm(tab, "Confirm pose", "Yes, I have looked");
  await toast.shows("Confirm pose tug: accepted");
  await until("the doubt has ended", () => !/cannot have reached|also taken/.test(traffic.ctl("traffic")));
  await confirm(tab, "End the halt", "Let them move");
  await tab.locator("#halts-panel").waitFor({ state: "hidden" });
  await tab.close();
});

test("the area that protects a person is closed on the robot's own level", async () => {
  // The robot parks where it starts. From any other named place it would drive away while it is idle.
  const settings = '[traffic]\nradius = 0.3\ntolerance = 0.1\nrobots = 1\nparking = ["store"]';
  const upstairs = await startFleet("upstairs", settings, { porter: 'site = "store"' });
  const tab = await open(upstairs.url);
  await until("the robot holds floor", () => /grants have started.*porter/s.test(upstairs.ctl("traffic")));
  await upstairs.robots.porter.end("SIGKILL");
  await tab.button("Halt nearby robots").click();
  await tab.shows("#traffic", "around-porter is closed");
  assert.match(upstairs.ctl("traffic"), /around-porter.*17\.50, 9\.50.*23\.50, 15\.50.*mezzanine/);
  await upstairs.orchestrator.end("SIGKILL");
  await tab.close();
});

test("closed floor is opened, and the floor of a lost robot is freed", async () => {
  const tab = await open(`${traffic.url}/#robot=tug`);
  await until("the robot holds floor", () => /grants have started.*tug/s.test(traffic.ctl("traffic")));
  traffic.ctl("traffic", "close", "spill", "24,7", "26,10");
  await traffic.robots.tug.end("SIGKILL");
  const toast = await tab.watch("#toast");
  await confirm(tab, "Open", "Open it");
  await toast.shows("Open spill: accepted");
  const refusal = tab.locator("dialog[open]", { hasText: "may still move" });
  await until("the robot counts as lost", async () => {
    await tab.locator("#inspector").getByText("Release its area").click();
    await tab.button("It is off the floor").click();
    await until("the fleet accepts or refuses", async () => await toast.hasShown("tug: accepted") || refusal.isVisible());
    if (!await tab.isVisible("#confirm")) return true;
    await tab.button("Go back").click();
  });
  assert.doesNotMatch(traffic.ctl("traffic"), /spill|tug/);
  await tab.close();
});

test("the figures of the last day outlast a restart, and the event log was on", async () => {
  const figures = /1 done and 0 failed.*The longest of 3 waits.*Busy [1-9]/;
  await page.button("Last day").click();
  await page.shows("#day", figures);
  assert.equal(await site.orchestrator.end("SIGTERM"), 0);
  fleetctl("report", "plant", "--out", "day.html");
  assert.match(fs.readFileSync(file("day.html"), "utf8"), /pallet/);
  page = await open(await start("orchestrator", "--config", "plant.toml", "--http", "0").url());
  await page.button("Tasks").click();
  await page.shows("#table [data-key=mail]", "Running");
  await sleep(2000); // the orchestrator counts once a second
  await page.button("Last day").click();
  await page.shows("#day", figures);
});

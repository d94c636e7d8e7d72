// What a visitor can do on the simulator's page, and how the page is laid out. With FLEET_SHOTS set to a folder, it leaves screenshots there.

const assert = require("node:assert/strict");
const fs = require("node:fs");
const path = require("node:path");
const { after, before, test } = require("node:test");
const { file, finish, open, send, simulate, submit, until, view } = require("./harness");

// A wall with one door parts the hall. The cart picks up its load in that door, and works there until it is killed.
const ROWS = Array.from({ length: 15 }, (_, y) => `${".".repeat(20)}${y === 7 ? "." : "@"}${".".repeat(20)}`);
const SCENARIO = `
map = "hall.map"
robots = [{ name = "cart", at = [[19, 7]], capacity = [10] }, { name = "tug", at = [[17, 3], [3, 3]], capacity = [10], abilities = ["tow"] }]
task = [{ name = "first", robot = "cart", stops = [[19, 7]] }]
`;
let url, page;

const shoot = (name) => process.env.FLEET_SHOTS && page.screenshot({ path: path.join(process.env.FLEET_SHOTS, `${name}.png`) });
const order = async (verb, body) => assert.equal((await send(`${url}/v1/orders/${verb}`, body)).status, 200);

async function confirm(button, answer) {
  await page.button(button).click();
  await page.button(answer).click();
}

async function assertMapHasHalf() {
  const { width, height } = await page.locator("#map").boundingBox();
  assert.ok(width * height >= (1440 * 900) / 2, `the map has ${width} x ${height} pixels`);
}

before(async () => {
  fs.writeFileSync(file("hall.map"), `type octile\nheight 15\nwidth 41\nmap\n${ROWS.join("\n")}\n`);
  fs.writeFileSync(file("hall.toml"), SCENARIO);
  url = await simulate("hall.toml", "--traffic", "--speed", "8").url();
  page = await open(url);
  const stops = [{ x: 19.5, y: 7.5, load: [4] }, { x: 20.5, y: 7.5, service: 9000 }, { x: 35.5, y: 7.5, load: [-4] }];
  await order("submit", { tasks: [{ id: "crate", robot: "cart", on_loss: "ask", stops }] });
  await page.shows("#legend", /Working\s*1/);
});
after(finish);

test("the map has half of the screen, and a hint stays dismissed", async () => {
  await assertMapHasHalf();
  await page.locator("#hints [data-key=auction] button").click();
  await page.reload();
  await page.shows("#hints", "Kill the leader");
  assert.equal(await page.locator("#hints [data-key=auction]").count(), 0);
});

test("the bids for an urgent task show metres, time and urgency", async () => {
  await order("submit", { tasks: [{ id: "rush", priority: "critical", needs: ["tow"], stops: [{ x: 7.5, y: 11.5 }] }] });
  await page.select({ task: "rush" });
  await page.shows("#inspector .why", /tug-2 won with [\d.]+ points: [\d.]+ m to drive \([\d.]+\), done after [\d.]+ s \([\d.]+\), urgency \([\d.]+\); next best tug-1/);
  // The robot drives at 1 m/s, so the bid's seconds must be its metres.
  const [metres, seconds] = (await view(url, { task: "rush" })).auction.parts[0].map(({ words }) => Number(words.match(/[\d.]+/)));
  assert.ok(Math.abs(metres - 4) < 0.5 && seconds >= metres && seconds < 2 * metres, `${metres} m in ${seconds} s`);
});

test("the site is halted and resumed", async () => {
  await confirm("Halt all", "Halt them");
  await page.shows("#site-state", "The site is halted");
  await page.shows("#legend", /Halted\s*3/);
  await confirm("Resume all", "Resume them");
  await page.locator("#site-state").waitFor({ state: "hidden" });
});

test("a loaded robot is killed in the door, and no robot moves near it while a person clears the door", async () => {
  await page.select({ robot: "cart" });
  await page.shows("#inspector", "Carries4 for crate");
  await confirm("Kill", "Kill it");
  // Until then the door counts as passable, so a tug could get one of these tasks and drive towards it.
  await until("the cart counts as lost", async () => (await view(url, "fleet")).events.some(({ name, text }) => name === "cart" && text.includes("counts as lost")));
  await order("submit", { tasks: ["east-1", "east-2", "east-3"].map((id, k) => ({ id, stops: [{ x: 30.5, y: 3.5 + 3 * k }] })) });
  await page.shows("#site-state", "Critical. Silent robots: cart");
  await shoot("door-details");
  const [alerts, details] = await Promise.all(["#alerts-panel", "#inspector"].map((id) => page.locator(id).boundingBox()));
  assert.ok(details.y === alerts.y && details.x + details.width <= alerts.x, "the details are beside the alerts");
  await page.keyboard.press("Escape");
  await assertMapHasHalf();

  await page.locator("#theme").focus();
  await page.keyboard.press("Tab");
  assert.ok(await page.evaluate(() => document.activeElement.closest("#alerts") !== null), "the keyboard reaches the alerts first");

  await page.button("Halt nearby robots").click();
  await page.shows("#halts", "cart, tug-1: a person works at cart");
  const positions = async () => (await view(url, "fleet")).robots.filter(([name]) => name !== "cart").map(([, at]) => at);
  await page.shows("#alerts button:enabled", "Clear load");
  const [halted] = await positions();
  await confirm("Clear load", "Clear the load");
  await confirm("Release its area", "It is off the floor");
  await confirm("Cancel", "Cancel the task");
  await confirm("Retire", "Retire it");
  await page.shows("#figures", "Robots2 of 2");
  const { now } = await view(url, "fleet");
  await until("the other robots have had the time to come", async () => {
    const [near, [x, y]] = await positions();
    assert.deepEqual(near, halted);
    assert.ok(Math.abs(x - 20.5) > 3 || Math.abs(y - 7.5) > 3, `tug-2 is at ${x}, ${y}`);
    return (await view(url, "fleet")).now > now + 30;
  });
  await confirm("End the halt", "Let them move");
  await page.shows("#alerts-title", "No alerts");
  await until("the tasks behind the door are done", async () => (await view(url, "fleet")).active === 0);
});

test("the leader is killed, and the fleet recovers", async () => {
  const outage = await page.watch("#outage");
  // The orchestrator is back after two real seconds, and a busy browser may not ask within that time.
  await until("the page has told of the outage", async () => {
    await page.locator("#witnesses").getByText("Kill").click();
    await Promise.all([page.waitForResponse("**/v1/orders/kill"), page.button("Kill it").click()]);
    await until("the orchestrator is back", async () => (await send(`${url}/api/view`, "fleet")).status === 200);
    return outage.hasShown("No connection");
  });
  await page.shows("#facts", /orchestrator\S* leads/);
  await page.locator("#outage").waitFor({ state: "hidden" });
  await submit(page, { task: "after", stops: "30.5, 11.5" });
  await page.shows("#inspector .chip", "Done");
  await page.shows("#story", /Submitted, by page.*Done by tug/);
});

test("the timeline tells all of that", async () => {
  await page.button("Timeline").click();
  const lines = ["after: Done", "Killed orchestrator", "Incident ended", "Retired cart", "Halted cart, tug-1", "Incident began", "Killed cart", "Halted the whole site"];
  await page.shows("#timeline", new RegExp(lines.join(".*")));
});

test("on a phone the list still says why a task waits", async () => {
  await order("submit", { tasks: [{ id: "later", release: 90000, stops: [{ x: 3.5, y: 3.5 }] }] });
  await order("pause", { tasks: ["later"] });
  const phone = await open(url, { viewport: { width: 390, height: 844 } });
  await phone.shows("#table [data-key=later] [data-key=Remark]", "paused");
  assert.equal(await phone.evaluate(() => document.documentElement.scrollWidth), 390);
});

// The page of a site: three orchestrators and two robots, with certificates and a map of two levels.

const assert = require("node:assert/strict");
const { X509Certificate } = require("node:crypto");
const fs = require("node:fs");
const path = require("node:path");
const { after, before, test } = require("node:test");
const { file, finish, fleetctl, freePorts, open, send, start, submit, until, writeSettings } = require("./harness");

const ORCHESTRATORS = ["orchestrator-1", "orchestrator-2", "orchestrator-3"];
const ROBOTS = ["robot-1", "robot-2"];
const MAP = path.resolve("../../maps/tests/data/floors.toml");
const read = (name) => fs.readFileSync(file(name), "utf8");
const token = (name, ...more) => fleetctl("--certs", `certs/${name}`, "token", ...more);
const member = (program, name, ...more) => start(program, "--config", "fleet.toml", "--data", "data", "--id", name, "--certs", `certs/${name}`, ...more);
let orchestrators, robots, urls, page;

function api(route, body, bearer, tls) {
  return send(`${urls[0]}/api/${route}`, body, bearer ? { authorization: `Bearer ${bearer}` } : {}, { ca: read("authority/authority.pem"), ...tls });
}

// One slow moment is enough for another orchestrator to lead, and to take an order.
const leaders = () => ORCHESTRATORS.filter((_, k) => orchestrators[k].hasSaid(/this orchestrator leads/));

function audited(who, what, allowed, auditors = () => ["orchestrator-1"]) {
  const linesOf = (name) => read(`data/${name}.audit.jsonl`).split("\n").slice(0, -1).map((line) => JSON.parse(line));
  const lines = () => auditors().flatMap(linesOf);
  return until(`the audit has ${what} of ${who}`, () => lines().some((line) => line.who === who && line.what === what && line.allowed === allowed));
}

async function showsWithin3s(t, tab, selector, pattern) {
  const began = Date.now();
  await until(`the page shows ${pattern}`, async () => pattern.test(await tab.textContent(selector)));
  const took = Date.now() - began;
  t.diagnostic(`shown after ${took} ms`);
  if (process.env.FLEET_TIMED === "1") assert.ok(took < 3000, `${took} ms`);
  else process.stderr.write(`left out: ${t.name}: its limits of time, which \`.ci/release timed\` checks\n`);
}

function issueCertificates() {
  // The other authority's "anna" has the same common name as the fleet's.
  for (const [authority, into] of [["authority", "anna"], ["other", "stranger"]]) {
    fleetctl("certs", "--authority", authority, "init", "--fleet", "depot");
    fleetctl("certs", "--authority", authority, "issue", "operator", "anna", "--into", `certs/${into}`);
  }
  for (const name of ORCHESTRATORS) fleetctl("certs", "issue", "orchestrator", name, "--host", "127.0.0.1");
  for (const name of ROBOTS) fleetctl("certs", "issue", "robot", name);
  fleetctl("certs", "issue", "observer", "screen");
  fleetctl("certs", "issue", "operator", "former");
  fleetctl("certs", "revoke", "operator", "former");
  for (const name of [...ORCHESTRATORS, ...ROBOTS, "anna"]) fs.copyFileSync(file("authority/access.json"), file(`certs/${name}/access.json`));
}

before(async () => {
  issueCertificates();
  const endpoints = (await freePorts(3)).map((port) => `tls/127.0.0.1:${port}`);
  const settings = {
    fleet: "depot", size: 5, orchestrators: ORCHESTRATORS, map: MAP, "link.connect": endpoints,
    "robot.speed": 5, "robot.abilities": ["gpu"], "health.checks.gpu-temperature.file": file("sensor"),
    "update.keys": [fleetctl("rollout", "key", "signing.key")], "update.source": file("."),
    "update.version": ["echo", "1.0"], "update.install": ["false"], "update.revert": ["true"],
  };
  fs.writeFileSync(file("sensor"), "50\n");
  writeSettings("fleet.toml", settings);
  orchestrators = ORCHESTRATORS.map((name, k) => member("orchestrator", name, "--listen", endpoints[k], "--http", "0"));
  urls = await Promise.all(orchestrators.map((child) => child.url()));
  robots = ROBOTS.map((name) => member("robot", name, "--site", "dock"));
  await Promise.all([...orchestrators, ...robots].map((child) => child.says(/: ready/)));
});
after(finish);

test("without a token there is only the form to sign in", async () => {
  page = await open(urls[1]);
  await page.fill("#token", token("anna").slice(0, -9));
  await page.button("Sign in").click();
  await page.shows("#login-error", "damaged");
  assert.doesNotMatch(await page.content(), /depot|robot-1/);
  await page.fill("#token", token("anna"));
  await page.button("Sign in").click();
  await page.shows("#user", "anna, operator");
  await page.shows("#not-drawn", "3 robots without a position");
});

test("only valid tokens and certificates of people get in", async () => {
  const certificate = (name) => ({ cert: read(`certs/${name}/node.pem`), key: read(`certs/${name}/node.key`) });
  const expired = token("anna", "--hours", "0.0000001");
  for (const [why, ...credentials] of [
    [/needs a token/], [/token has expired/, expired], [/damaged/, expired.replace(/\.\d+\./, ".9999999999.")],
    // Only a token with a good signature gets these answers, so the recorded format is still understood.
    [/token has expired|not of this fleet/, fs.readFileSync("../../../fleet-zenoh/programs/tests/formats/expired.token", "utf8").trim()],
    [/revoked/, token("former")], [/not of this fleet/, token("stranger")], [/operators and observers/, null, certificate("robot-1")],
  ]) {
    for (const route of ["site", "view", "order/halt"]) {
      const { status, text } = await api(route, { all: true }, ...credentials);
      assert.equal(status, 401);
      assert.match(text, why);
    }
  }
  // The server gives up on a view if its node is busy for two seconds.
  await until("an observer's certificate gets in", async () => (await api("view", "fleet", null, certificate("screen"))).status === 200);
  assert.throws(() => token("robot-1"), /operators and observers/);
  await audited("unknown", "page", false);
});

test("a follower takes orders, and shows the leader's auction and the robot's schedule", async () => {
  await until("the page shows the leader through a follower", async () => {
    const facts = await page.textContent("#facts");
    // One slow answer makes the page change its server, and only a reload brings it back.
    if (/through orchestrator-[13]/.test(facts)) await page.reload();
    return facts.includes("orchestrator-1 leads · through orchestrator-2");
  });
  await submit(page, { task: "mail", stops: "dok" });
  await page.shows("#form-error", "the map has no place 'dok'");
  await submit(page, { task: "mail", stops: "Büro\n-3, 1, upper", service: "900", note: "<img src=x>" });
  await page.shows("#inspector", /<img src=x>.*Büro.*-3.0, 1.0, upper.*robot-\d won with/);
  await page.shows("#auctions", "mail to robot-");
  await audited("operator.anna", "submit", true, leaders);
  await page.click("#inspector .bid.won .link");
  await page.shows("#inspector .log", "mail at Büro");
  await page.button("Halt").click();
  await page.shows("#inspector .chip", "Halted");
  await page.button("Tasks").click();
  await page.shows("#table", "is halted");
  await page.shows("#legend", /Idle\s*1Travelling\s*0Working\s*0Halted\s*1/);
  await page.shows("#alerts", "Halted robots: robot-");
  await page.close();
});

test("an observer may not cancel", async () => {
  const screen = await open(`${urls[2]}/#token=${token("screen")}&task=mail`);
  await screen.shows("#inspector .bid");
  assert.doesNotMatch(screen.url(), /token/);
  assert.equal(await screen.getByRole("button", { name: /Cancel|Pause|New task|New place|Halt all|Resume all|Acknowledge/ }).count(), 0);
  assert.equal((await api("order/cancel", { tasks: ["mail"] }, token("screen"))).status, 403);
  await audited("observer.screen", "cancel", false);
  await screen.close();
});

test("a rollout shows its state, and the robot whose installer has failed", async () => {
  fs.writeFileSync(file("image"), "2.0");
  writeSettings("plan.toml", { on_failure: "stop" });
  fleetctl("rollout", "sign", "image", "--version", "2.0", "--key", "signing.key");
  fleetctl("--config", "fleet.toml", "--certs", "certs/anna", "rollout", "start", "image.manifest", "--plan", "plan.toml");
  const screen = await open(`${urls[2]}/#token=${token("screen")}`);
  await screen.shows("#alerts", "An update has stopped: 2.0");
  await screen.shows("#rollout", /Stopped, group 1 of 3.*0 of 2 robots/);
  await screen.click("#rollout .link");
  await screen.shows("#inspector", /Update: .*Version1.0/);
  await screen.close();
});

test("a hot GPU is on the page within 3 s, with what follows from it", async (t) => {
  const screen = await open(`${urls[2]}/#token=${token("screen")}&robot=robot-2`);
  await screen.shows("#inspector", "gpu-temperatureOK");
  fs.writeFileSync(file("sensor"), "97\n");
  await showsWithin3s(t, screen, "#alerts", /Error. Check “gpu-temperature”: robot/);
  await screen.shows("#inspector", "takes no tasks that need gpu");
  await screen.shows("#cells-panel", /Health: Error.*All programsError \([0-3] of 5 programs OK/);
  await screen.close();
});

test("the page and the health check use a renewed certificate without a restart", async () => {
  fleetctl("certs", "renew", "orchestrator", "orchestrator-1", "--days", "20", "--into", "renewed");
  fs.copyFileSync(file("renewed/node.pem"), file("certs/orchestrator-1/node.pem"));
  const showsRenewed = async () => {
    let shown;
    await api("view", "fleet", null, { checkServerIdentity: (_, { raw }) => { shown = raw; } });
    return shown.equals(new X509Certificate(read("renewed/node.pem")).raw);
  };
  assert.equal(await showsRenewed(), false, "the key is still the old one");
  fs.copyFileSync(file("renewed/node.key"), file("certs/orchestrator-1/node.key"));
  assert.equal(await showsRenewed(), true);
  const bearer = token("screen");
  await until("the check warns", async () => (await api("view", "fleet", bearer)).text.includes("20 days"));
});

test("a token that was in use ends when it expires, or when its certificate is revoked", async () => {
  // On a busy machine a short token may expire before its first use, so each try takes a new one.
  const used = (...args) => until(`a token of ${args[0]} gets in`, async () => {
    const bearer = token(...args);
    return (await api("view", "fleet", bearer)).status === 200 && bearer;
  });
  const [revoked, short] = [await used("screen"), await used("anna", "--hours", "0.002")];
  fleetctl("certs", "revoke", "observer", "screen");
  fleetctl("--config", "fleet.toml", "--certs", "certs/anna", "certs", "publish");
  for (const [bearer, why] of [[revoked, "is revoked"], [short, "token has expired"]]) {
    await until(why, async () => (await api("view", "fleet", bearer)).text.includes(why));
  }
});

test("the leader that serves the page is killed, and the page is live within 3 s", async (t) => {
  page = await open(`${urls[0]}/#token=${token("anna")}&task=mail`);
  await page.waitForResponse(async (response) => (await response.json().catch(() => null))?.servers?.length === 3);
  await page.shows("#inspector .bid");
  orchestrators[0].kill("SIGKILL");
  await showsWithin3s(t, page, "header", /Live.*orchestrator-[23] leads · through orchestrator-[23]/s);
  await page.shows("#alerts", "Silent orchestrators: orchestrator-1");
  await page.button("Cancel").click();
  await page.button("Cancel the task").click();
  await page.shows("#inspector .chip", "Cancelled");
});

test("the page leaves an orchestrator that hangs, and an open page delays no shutdown", async () => {
  // One slow answer makes the page change its server, so it may be with either of the two.
  const [, serving] = await until("the page has a living server", async () => (await page.textContent("#facts")).match(/through orchestrator-([23])/));
  const [hanging, other] = serving === "2" ? [1, 2] : [2, 1];
  orchestrators[hanging].kill("SIGSTOP");
  await page.shows("#facts", `through ${ORCHESTRATORS[other]}`);
  await page.shows("#alerts", "no majority");
  await orchestrators[hanging].end("SIGKILL");
  assert.equal(await orchestrators[other].end("SIGTERM"), 0);
});

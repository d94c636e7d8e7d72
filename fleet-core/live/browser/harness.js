// Starts programs and a browser, and ends them.

const assert = require("node:assert/strict");
const { execFileSync, spawn } = require("node:child_process");
const { once } = require("node:events");
const fs = require("node:fs");
const net = require("node:net");
const os = require("node:os");
const path = require("node:path");
const { setTimeout: sleep } = require("node:timers/promises");
const { chromium } = require("playwright-core");

const PATIENCE = 60_000;
const folder = fs.mkdtempSync(path.join(os.tmpdir(), "fleet-page-"));
const options = { cwd: folder, env: { PATH: process.env.PATH, TMPDIR: folder }, encoding: "utf8", stdio: "pipe" };
const program = (name) => path.join(process.env.FLEET_BIN, name);
const file = (name) => path.join(folder, name);
const children = [];
const pageErrors = [];
let browser;

process.on("exit", () => {
  for (const child of children) child.kill("SIGKILL");
  fs.rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

async function until(what, find, patience = PATIENCE) {
  for (const end = Date.now() + patience; Date.now() < end; await sleep(50)) {
    const found = await find();
    if (found) return found;
  }
  throw new Error(`waited in vain until ${what}`);
}

// `child.says(pattern)` waits for a match in the standard error.
function startCommand(name, ...args) {
  const child = spawn(name, args, options);
  let said = "";
  child.stdout.resume();
  child.stderr.on("data", (text) => { said += text; });
  child.says = (pattern, patience) => until(`${name} says ${pattern}`, () => said.match(pattern) ?? assert.equal(child.exitCode, null, said), patience);
  child.hasSaid = (pattern) => pattern.test(said);
  child.url = async () => (await child.says(/live page: (\S+)\s/))[1];
  child.scrape = async () => (await fetch((await child.says(/metrics: at (\S+)\s/))[1])).text();
  child.end = async (signal) => (child.kill(signal) ? (await once(child, "exit"))[0] : child.exitCode);
  children.push(child);
  return child;
}

const start = (name, ...args) => startCommand(program(name), ...args);
const simulate = (...args) => start("simulate", "--live", "--http", "0", ...args);
const fleetctl = (...args) => execFileSync(program("fleetctl"), args, options).trim();

// Writes a TOML file. The keys may have dots, and the values must be no tables.
function writeSettings(name, settings) {
  fs.writeFileSync(file(name), Object.entries(settings).map(([key, value]) => `${key} = ${JSON.stringify(value)}\n`).join(""));
}

// A port on which nobody listens. On Linux a socket stays bound to it until this program ends: then nobody gets it who asks for any
// port, but a program that names it and sets SO_REUSEADDR can listen there. Node.js cannot only bind, so that socket is an accepted one.
async function freePort() {
  const server = net.createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  if (process.platform === "linux") {
    const near = net.connect(port, "127.0.0.1");
    const [far] = await once(server, "connection");
    for (const end of [near, far]) end.unref();
  }
  server.close();
  return port;
}

const freePorts = (length) => Promise.all(Array.from({ length }, freePort));

async function open(url, settings = {}) {
  const executablePath = process.env.CHROMIUM ?? execFileSync("which", ["chromium"], options).trim();
  browser ??= chromium.launch({ executablePath, args: ["--disable-gpu"] });
  // The browser does not know the test's authority. `send` checks the server's certificate.
  const page = await (await browser).newPage({ viewport: { width: 1440, height: 900 }, ignoreHTTPSErrors: true, ...settings });
  page.setDefaultTimeout(PATIENCE);
  page.on("pageerror", (error) => pageErrors.push(error.stack));
  page.on("console", (message) => /Content Security Policy/.test(message.text()) && pageErrors.push(message.text()));
  page.shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor().catch(async (error) => {
    throw new Error(`${selector} does not show ${hasText}, but ${JSON.stringify(await page.locator(`${selector}, dialog[open]`).allTextContents())}`, { cause: error });
  });
  // Notes each text that an element shows from now on, because a short-lived one may be gone before a busy test looks.
  page.watch = async (selector) => {
    const texts = await page.locator(selector).evaluateHandle((element) => {
      const shown = [];
      new MutationObserver(() => element.hidden || shown.push(element.textContent)).observe(element, { childList: true, characterData: true, subtree: true });
      return shown;
    });
    const hasShown = async (text) => (await texts.jsonValue()).some((shown) => shown.includes(text));
    return { hasShown, shows: (text) => until(`${selector} has shown ${text}`, () => hasShown(text)) };
  };
  page.button = (name) => page.getByRole("button", { name, exact: true }).first();
  page.select = (what) => page.evaluate((hash) => { location.hash = hash; }, String(new URLSearchParams(what)));
  await page.goto(url);
  return page;
}

async function submit(page, fields) {
  await page.button("New task").click();
  await page.locator("#task-form details").evaluate((details) => { details.open = true; });
  for (const [name, value] of Object.entries(fields)) await page.fill(`#task-form [name=${name}]`, value);
  await page.button("Submit").click();
}

// A POST as a script would send it.
async function send(url, body, headers = {}, tls = {}) {
  const client = require(url.startsWith("https") ? "node:https" : "node:http");
  const request = client.request(url, { method: "POST", agent: false, headers: { "content-type": "application/json", ...headers }, ...tls });
  const [response] = await once(request.end(JSON.stringify(body)), "response");
  return { status: response.statusCode, text: Buffer.concat(await response.toArray()).toString() };
}

// What the server at `url` answers to a query of the page.
const view = async (url, query) => JSON.parse((await send(`${url}/api/view`, query)).text);

async function finish() {
  await (await browser)?.close();
  await Promise.all(children.map((child) => child.end("SIGKILL")));
  assert.deepEqual(pageErrors, []);
}

module.exports = { file, finish, fleetctl, freePorts, open, program, send, simulate, sleep, start, startCommand, submit, until, view, writeSettings };

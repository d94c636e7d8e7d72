// Makes the pictures of the live page, for the README and the manual.

const fs = require("node:fs");
const path = require("node:path");
const { once } = require("node:events");
const { file, finish, freePorts, open, send, simulate, sleep, startCommand } = require("./harness");

const ROOT = path.resolve(__dirname, "../../..");
const image = (name) => path.join(ROOT, "docs/src/images", name);

// The bundled warehouse, while some robots are cut off.
async function warehouse() {
  const url = await simulate("--speed", "3").url();
  const reach = async (time) => {
    while (JSON.parse((await send(`${url}/api/view`, "fleet")).text).now < time) await sleep(300);
  };
  await reach(540);
  const page = await open(url, { viewport: { width: 1440, height: 960 } });
  await reach(607);
  await page.locator("#auctions .link").first().dispatchEvent("click");
  await page.shows("#inspector .bid");
  await page.screenshot({ path: image("live.png") });
}

// The example of the manual's page, with its files and commands.
async function site() {
  const [link, http] = await freePorts(2);
  const text = fs.readFileSync(path.join(ROOT, "docs/src/live.md"), "utf8")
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
  // Playwright has no WebP, which needs a third of the bytes.
  const chromium = await page.context().newCDPSession(page);
  const { data } = await chromium.send("Page.captureScreenshot", { format: "webp", quality: 80 });
  fs.writeFileSync(image("live-site.webp"), data, "base64");
}

async function main() {
  const pictures = { warehouse, site };
  for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(pictures)) await pictures[name]();
}

main().finally(finish);

// Makes the picture of the README: the bundled warehouse, while some robots are cut off.

const { finish, open, send, simulate, sleep } = require("./harness");

async function main() {
  const url = await simulate("--speed", "3").url();
  const reach = async (time) => {
    while (JSON.parse((await send(`${url}/api/view`, "fleet")).text).now < time) await sleep(300);
  };
  await reach(540);
  const page = await open(url, { viewport: { width: 1440, height: 960 } });
  await reach(607);
  await page.locator("#auctions .link").first().dispatchEvent("click");
  await page.shows("#inspector .bid");
  await page.screenshot({ path: "../../../docs/src/images/live.png" });
}

main().finally(finish);

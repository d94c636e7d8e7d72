// Asks the server, and changes to another one when it fails. Times are in milliseconds.

const PERIOD = 500;
const PATIENCE = 1500;
const LONGEST_PATIENCE = 12000;
const connection = { server: location.origin, hasSite: false, failures: 0, patience: PATIENCE, heard: null, token: storedToken() };
const sleep = (time) => new Promise((resolve) => setTimeout(resolve, time));

// The token lasts as long as the tab. It is no cookie, so the browser never sends it by itself.
function storedToken(token) {
  try {
    if (token !== undefined) sessionStorage.setItem("fleet-token", token);
    return sessionStorage.getItem("fleet-token");
  } catch {
    return token;
  }
}

const problemText = ({ field, message }) => (field ? `${field}: ${message}` : message);

// An error has a `status` if the server has answered.
async function respond(path, body, patience = LONGEST_PATIENCE) {
  const headers = { "content-type": "application/json" };
  if (connection.token) headers.authorization = `Bearer ${encodeURIComponent(connection.token)}`;
  const response = await fetch(`${connection.server}/${path}`, {
    method: body ? "POST" : "GET", body: JSON.stringify(body), headers, credentials: "include", signal: AbortSignal.timeout(patience),
  });
  if (response.ok) return response;
  const { error } = await response.json().catch(() => ({ error: response.statusText }));
  throw Object.assign(new Error(error.message ? problemText(error) : error), { status: response.status });
}

const request = async (...args) => (await respond(...args)).json();

async function loadSite() {
  const { site, user } = await request("api/site", undefined, connection.patience);
  if (connection.server !== location.origin && site.fleet !== data.fleet) throw new Error("another fleet answers there");
  Object.assign(data, { radius: null }, site, { placesOfMap: site.places });
  state.user = user;
  connection.hasSite = true;
  takeFloor();
}

async function loadFleet() {
  if (!connection.hasSite) await loadSite();
  const began = performance.now();
  takeFleet(await request("api/view", "fleet", connection.patience));
  if (connection.failures && connection.heard) toast(`Reconnected, through ${data.server}.`);
  Object.assign(connection, { failures: 0, heard: Date.now(), patience: clamp(3 * (performance.now() - began), PATIENCE, LONGEST_PATIENCE) });
}

function tryNextServer() {
  const servers = [...new Set([location.origin, ...(state.fleet?.servers ?? [])])];
  connection.server = servers[(servers.indexOf(connection.server) + 1) % servers.length];
  connection.hasSite = false;
  connection.failures += 1;
  // If all of them fail, the link may only be slow.
  if (connection.failures >= servers.length) connection.patience = Math.min(connection.patience * 2, LONGEST_PATIENCE);
  return connection.failures < servers.length;
}

async function follow() {
  for (;;) {
    let pause = sleep(PERIOD);
    try {
      if (!document.hidden) await loadFleet();
    } catch (error) {
      if (tryNextServer()) pause = null;
      else if (error.status === 401) await signIn(error.message);
    }
    if (!document.hidden) queueMicrotask(render); // a fault in one picture must not end this loop
    await pause;
  }
}

function renderConnection() {
  const isLive = connection.failures === 0;
  $("connection").className = `chip ${isLive ? (isSiteTroubled() ? "" : "good") : "bad"}`;
  update($("connection"), isLive ? "Live" : "Reconnecting…");
  $("fleet").classList.toggle("stale", !isLive);
  $("outage").hidden = isLive || !connection.heard;
  update($("outage"), isLive ? "" : `No connection. This is the fleet as it was ${roughly((Date.now() - connection.heard) / 1000)} ago.`);
}

// Shows nothing but the form, until there is another token.
async function signIn(why) {
  for (const id of ["fleet", "fleet-orders", "new-task", "sign-out", "outage", "site-state"]) $(id).hidden = true;
  $("connection").className = "chip";
  update($("connection"), "Signed out");
  update($("login-error"), connection.token ? `${capital(why)}.` : "");
  $("login").hidden = false;
  $("token").focus();
  await new Promise((resolve) => { connection.onToken = resolve; });
  $("login").hidden = true;
  state.user = null;
}

function useToken(token) {
  Object.assign(connection, { token: storedToken(token.trim()), hasSite: false });
  connection.onToken?.();
}

// Returns a function that loads the answer to `query()` if the query is new or the answer is old, and drops late answers.
function loader(query, take, fresh = 1.5 * PERIOD, load = (asked) => request("api/view", asked)) {
  let last = { key: null };
  return async (force) => {
    const key = JSON.stringify([connection.server, query()]);
    if (!force && key === last.key && performance.now() < last.freshUntil) return;
    const own = { key, freshUntil: Infinity };
    last = own;
    // `follow` notices a server that fails.
    const answer = query() && await load(query()).catch(() => undefined);
    own.freshUntil = performance.now() + fresh;
    if (own === last && answer !== undefined) take(answer);
  };
}

function startConnection() {
  $("login-form").addEventListener("submit", (event) => {
    event.preventDefault();
    useToken($("token").value);
    $("token").value = "";
  });
  $("sign-out").addEventListener("click", () => {
    storedToken("");
    location.reload();
  });
  follow();
}

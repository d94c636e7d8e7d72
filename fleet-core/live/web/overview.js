// The head of the page, the figures, and the panels beside the map.

const LEVELS = {
  ERROR: { text: "Error", colour: "broken", rank: 0 }, STALE: { text: "No data", colour: "cut_off", rank: 1 },
  WARN: { text: "Warning", colour: "high", rank: 2 }, OK: { text: "OK", colour: "work", rank: 3 },
};

function renderOverview() {
  for (const part of [renderHead, renderFigures, renderAlerts, renderRollout, renderResources, renderTraffic, renderCells, renderWitnesses, renderLogs]) part();
}

function renderHead() {
  const { strategy, leader, now } = state.fleet;
  const source = data.speed ? `simulated at ${data.speed}×` : `through ${data.server}`;
  update($("title"), data.fleet);
  update($("facts"), [`${capital(strategy)} strategy`, `${leader ?? "nobody"} leads`, source, clock(now)].join(" · "));
  update($("user"), state.user.name ? `${state.user.name}, ${state.user.may_order ? "operator" : "observer"}` : "");
  $("sign-out").hidden = !connection.token;
  $("new-task").hidden = !mayOrder("submit");
}

function renderFigures() {
  const { submitted = 0, open = 0, held = 0, running = 0, done = 0, failed = 0 } = state.fleet.phases;
  const online = [...state.robots.values()].filter(({ silence }) => silence === null).length;
  const all = Math.max(state.robots.size, data.size);
  const figure = (name, value, isBad, more) => el("div", { class: "card" }, el("dt", {}, name), el("dd", { class: isBad && "late" }, count(value), more));
  update($("figures"),
    figure("Robots", online, online < all, el("small", {}, ` of ${all}`)), figure("Open", open, false, submitted ? el("small", {}, ` and ${count(submitted)} submitted`) : null),
    figure("Held", held), figure("Running", running), figure("Done", done), figure("Failed", failed, failed > 0));
}

// One alert for each check and level, however many nodes have it.
function healthAlerts() {
  const alerts = new Map();
  for (const { node, checks } of state.fleet.health ?? []) {
    const kind = state.robots.has(node) ? "robot" : "node";
    for (const { name, level, message } of checks) {
      const key = `${kind} ${name} ${level}`;
      const { names = [], total = 0, detail = message } = alerts.get(key) ?? {};
      alerts.set(key, { level, kind, text: name === "report" ? "Health reports have stopped" : `Check “${name}”`, detail, names: [...names, node].slice(0, 5), total: total + 1 });
    }
  }
  return alerts.values();
}

// Only an operator can end these two states.
function rolloutAlerts() {
  const { rollout } = state.fleet;
  const alert = (text, kind, all) => ({ level: "ERROR", text, kind, names: all.slice(0, 5), total: all.length });
  return [
    alert("An update has stopped", "node", rollout?.stage === "stopped" ? [rollout.version] : []),
    alert("Stuck in an update", "robot", robotsInUpdate("stuck")),
  ].filter(({ total }) => total > 0);
}

function renderAlerts() {
  const [load] = state.fleet.stranded ?? [];
  const withLoad = (alert) => (load && alert.text === "Robots with a stranded load" ? { ...alert, detail: loadText(load) } : alert);
  const alerts = [...state.fleet.alerts.map(withLoad), ...healthAlerts(), ...rolloutAlerts()].sort((a, b) => LEVELS[a.level].rank - LEVELS[b.level].rank);
  const item = ({ level, text, kind, names: subjects, total, detail }) => el("li", { swatch: LEVELS[level].colour, "data-key": text },
    el("b", {}, `${LEVELS[level].text}. `), `${text}: `, names(subjects, total, linkTo(kind)), detail ? ` (${total > 1 ? "first: " : ""}${detail})` : null);
  update($("alerts"), alerts.map(item));
  update($("alerts-title"), alerts.length ? plural(alerts.length, "alert") : mark("work", "round", "No alerts"));
  document.title = `${alerts.length ? `(${alerts.length}) ` : ""}${data.fleet}`;
}

const robotsInUpdate = (step) => (state.fleet.rollout?.robots ?? []).filter(([, other]) => other === step).map(([name]) => name);

function renderRollout() {
  const { rollout } = state.fleet;
  $("rollout-panel").hidden = !rollout;
  if (!rollout) return;
  const { version, stage, reason, group, groups, updated, total, robots } = rollout;
  const some = (all) => names(all.slice(0, 5), all.length);
  const steps = [...new Set(robots.map(([, step]) => step))].sort();
  update($("rollout"), facts({
    Version: version, State: `${capital(stage)}, group ${group} of ${groups}`, Reason: reason, Updated: `${updated} of ${plural(total, "robot")}`,
    ...Object.fromEntries(steps.map((step) => [capital(step), some(robotsInUpdate(step))])),
  }));
}

function renderCells() {
  const { cells = [], level = "OK" } = state.fleet;
  const row = ({ name, level, ok, total }) => [
    el("dt", {}, mark(LEVELS[level].colour, "round", `Cell ${name}`)),
    el("dd", {}, LEVELS[level].text, " ", el("small", {}, `(${ok} of ${plural(total, "program")} OK)`)),
  ];
  $("cells-panel").hidden = cells.length === 0;
  update($("cells-title"), `Health: ${LEVELS[level].text}`);
  update($("cells"), cells.map(row));
}

function renderWitnesses() {
  const row = ({ name, silent, link }) => [
    el("dt", {}, mark(silent ? "cut_off" : "work", silent ? "ring" : "round", name)),
    el("dd", {}, silent ? "silent" : name === state.fleet.leader ? el("b", {}, "leads") : "follows", " ", el("small", {}, silent ? null : linkText(link))),
  ];
  update($("witnesses"), state.fleet.witnesses.map(row));
}

const logLine = (key, t, ...content) => el("li", { "data-key": key }, el("time", {}, clock(t)), el("span", {}, ...content));

function renderLogs() {
  const { auctions, events } = state.fleet;
  const award = (one) => logLine(one.task, one.closed, taskLink(one.task), " to ", robotLink(one.winner), el("br"), el("small", {}, awardText(one)));
  update($("auctions"), auctions.map(award));
  update($("events"), events.map(({ at, kind, name, text }) => logLine(`${at} ${name}`, at, linkTo(kind)(name), ` ${text}`)));
}

function renderResources() {
  const { resources = [] } = state.fleet;
  $("resources-panel").hidden = resources.length === 0;
  update($("resources"), resources.map(resourceItem));
}

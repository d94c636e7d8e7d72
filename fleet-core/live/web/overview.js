// The head of the page, the figures, and the panels beside the map.

const LEVELS = {
  ERROR: { text: "Error", colour: "broken", rank: 0 }, STALE: { text: "No data", colour: "cut_off", rank: 1 },
  WARN: { text: "Warning", colour: "high", rank: 2 }, OK: { text: "OK", colour: "work", rank: 3 },
};

function renderOverview() {
  for (const part of [renderHead, renderBanner, renderFigures, renderHints, renderHalts, renderAlerts, renderRollout, renderResources, renderTraffic, renderCells, renderWitnesses, renderAuctions]) part();
}

function renderHead() {
  const { strategy, leader, now } = state.fleet;
  const source = data.speed ? `simulated at ${data.speed}×` : `through ${data.server}`;
  update($("title"), data.fleet);
  update($("facts"), [`${capital(strategy)} strategy`, `${leader ?? "nobody"} leads`, source, clock(now)].join(" · "));
  update($("user"), state.user.name ? `${state.user.name}, ${state.user.may_order ? "operator" : "observer"}` : "");
  $("sign-out").hidden = !connection.token;
  $("new-task").hidden = !mayOrder("submit");
  $("new-place").hidden = !mayOrder("place") || !data.map;
  $("close-area").hidden = !mayOrder("floor") || !state.fleet.floor;
  $("fleet-orders").hidden = false;
  update($("fleet-orders"), fleetButtons());
}

function renderFigures() {
  const { submitted = 0, open = 0, held = 0, running = 0, done = 0, failed = 0 } = state.fleet.phases;
  const online = [...state.robots.values()].filter(({ silence }) => silence === null).length;
  const all = expectedRobots();
  const blocked = [...state.robots.values()].filter(({ condition }) => condition === "blocked").length;
  const figure = (name, value, isBad, more) => el("div", {}, el("dt", {}, name), el("dd", { class: isBad && "late" }, count(value), more));
  update($("figures"),
    figure("Robots", online, online < all, el("small", {}, ` of ${all}`)), figure("Blocked", blocked, blocked > 0),
    figure("Open", open, false, submitted ? el("small", { title: "Submitted, and not yet accepted" }, ` + ${count(submitted)}`) : null),
    figure("Assigned", held), figure("Running", running), figure("Done", done), figure("Failed", failed, failed > 0));
}

function renderRollout() {
  const { rollout } = state.fleet;
  $("rollout-panel").hidden = !rollout;
  if (!rollout) return;
  const { version, stage, reason, group, groups, updated, total, robots } = rollout;
  const some = (all) => names(all.slice(0, 5), all.length);
  const robotsInUpdate = (step) => robots.filter(([, other]) => other === step).map(([name]) => name);
  const steps = [...new Set(robots.map(([, step]) => step))].sort();
  update($("rollout"), facts({
    Version: version, State: `${capital(stage)}, group ${group} of ${groups}`, Reason: reason, Updated: `${updated} of ${plural(total, "robot")}`,
    ...Object.fromEntries(steps.map((step) => [capital(step), some(robotsInUpdate(step))])),
  }));
}

function renderCells() {
  const { cells = [], level = "OK" } = state.fleet;
  const row = ({ name, level, ok, total }) => [
    el("dt", {}, mark(LEVELS[level].colour, "round", cells.length === 1 && name === "default" ? "All programs" : `Group ${name}`)),
    el("dd", {}, LEVELS[level].text, " ", el("small", {}, `(${ok} of ${plural(total, "program")} OK)`)),
  ];
  $("cells-panel").hidden = cells.length === 0;
  update($("cells-title"), `Health: ${LEVELS[level].text}`);
  update($("cells"), cells.map(row));
}

function renderWitnesses() {
  const row = ({ name, silent, link }) => [
    el("dt", {}, mark(silent ? "cut_off" : "work", silent ? "ring" : "round", name)),
    el("dd", {}, silent ? "silent" : name === state.fleet.leader ? el("b", {}, "leads") : "follows", " ", el("small", {}, silent ? null : linkText(link)), " ", silent ? null : killButton(name, true)),
  ];
  update($("witnesses"), state.fleet.witnesses.map(row));
}

const logLine = (key, t, ...content) => el("li", { "data-key": key }, el("time", {}, clock(t)), el("span", {}, ...content));

function renderAuctions() {
  const award = (one) => logLine(one.task, one.closed, taskLink(one.task), " to ", robotLink(one.winner), el("br"), el("small", {}, awardText(one)));
  update($("auctions"), state.fleet.auctions.map(award));
}

function renderResources() {
  const { resources = [] } = state.fleet;
  $("resources-panel").hidden = resources.length === 0;
  update($("resources"), resources.map((resource) => resourceItem(resource, resourceButtons(resource))));
}

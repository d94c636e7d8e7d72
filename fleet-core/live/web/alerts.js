// The alerts, and who has acknowledged them. The server knows those of health and updates under the same ids.

const NAMED = 5;
// The server notes an acknowledgement for at most so many robots or tasks of one alert.
const CAUSES = 1000;

// One alert for each check and level, however many programs have it. It names robots first.
function healthAlerts() {
  const alerts = new Map();
  const programs = (state.fleet.health ?? []).toSorted((a, b) => state.robots.has(b.node) - state.robots.has(a.node));
  for (const { node, checks } of programs) {
    for (const { name, level, message } of checks) {
      const id = `check:${name}:${level}`;
      const text = name === "report" ? "Health reports have stopped" : `Check “${name}”`;
      const alert = alerts.get(id) ?? alerts.set(id, { id, level, kind: "program", text, detail: message, names: [], total: 0 }).get(id);
      alert.total = alert.names.push(node);
    }
  }
  return alerts.values();
}

// Only an operator can end these two states.
function rolloutAlerts() {
  const { rollout } = state.fleet;
  const alert = (id, text, kind, all) => ({ id, level: "ERROR", text, kind, names: all, total: all.length });
  return [
    alert("update-stopped", "An update has stopped", "node", rollout?.stage === "stopped" ? [rollout.version] : []),
    alert("update-stuck", "Stuck in an update", "robot", robotsInUpdate("stuck")),
  ].filter(({ total }) => total > 0);
}

function allAlerts() {
  const [load] = state.fleet.stranded ?? [];
  const completed = (alert) => ({
    ...alert,
    ...(load && alert.text === "Robots with a stranded load" && { load, detail: loadText(load) }),
    seen: state.fleet.acknowledged?.find((one) => one.alert === alert.id && one.total >= Math.min(alert.total, CAUSES)),
  });
  const alerts = [...state.fleet.alerts, ...healthAlerts(), ...rolloutAlerts()].map(completed);
  return alerts.sort((a, b) => Boolean(a.seen) - Boolean(b.seen) || LEVELS[a.level].rank - LEVELS[b.level].rank);
}

function alertItem({ id, level, text, kind, names: subjects, total, detail, load, seen }) {
  const linked = (name) => linkTo(kind !== "program" ? kind : state.robots.has(name) ? "robot" : "node")(name);
  // With the names, the order spares a robot that has joined the alert since it was drawn.
  const order = { alert: id, names: total <= NAMED ? subjects : undefined };
  return el("li", { swatch: LEVELS[level].colour, class: seen && "seen", "data-key": id ?? text },
    actions(id && !seen ? orderButton("Acknowledge", "acknowledge", order, undefined, `Acknowledge “${text}”`) : null, load ? clearButton(load) : null),
    el("b", {}, `${LEVELS[level].text}. `), `${text}: `, names(subjects.slice(0, NAMED), total, linked), detail ? ` (${total > 1 ? "first: " : ""}${detail})` : null,
    seen ? el("div", {}, el("small", {}, `Acknowledged by ${seen.by} at ${clock(seen.at)}`)) : null);
}

function renderAlerts() {
  const alerts = allAlerts();
  const fresh = alerts.filter(({ seen }) => !seen).length;
  const seen = alerts.length > fresh ? `, ${alerts.length - fresh} acknowledged` : "";
  update($("alerts"), alerts.map(alertItem));
  update($("alerts-title"), alerts.length ? `${plural(alerts.length, "alert")}${seen}` : mark("work", "round", "No alerts"));
  document.title = `${fresh ? `(${fresh}) ` : ""}${data.fleet}`;
}

// The alerts: one incident for each cause, with its steps. The server groups them.

// For each verb of a step, its button.
const STEP_BUTTONS = {
  clear: (order) => (order.delivered ? deliveredButton(order) : clearButton(order)),
  unload: (order) => unloadButton(order),
  floor: ({ open, remove }) => (open === undefined ? removeButton(remove) : openButton(open)),
  free: (order) => freeButton(order),
  reopen: ({ tasks: [task] }) => reopenButton(task),
  cancel: ({ tasks: [task] }) => cancelButton(task),
  "confirm-pose": ({ robots }) => confirmPoseButton(robots),
  retire: ({ robot }) => retireButton(robot),
  resume: ({ robots, halts }) => (halts ? endButton(halts[0]) : resumeButton(robots)),
};

function alertText({ id, text, kind, subjects, total, detail }) {
  const isLink = (name) => kind === "task" || kind === "robot" || (kind === "program" && state.robots.has(name));
  const linked = (name) => (isLink(name) ? linkTo(kind === "task" ? kind : "robot")(name) : name);
  // The detail of a load is a sentence that begins with its robot.
  if (id === "stranded" && total === 1 && detail) return ["Stranded: ", linked(subjects[0]), detail.slice(subjects[0].length)];
  return [`${text}: `, names(subjects, total, linked), detail ? ` (${total > 1 ? "first: " : ""}${detail})` : ""].flat();
}

function stepItem({ text, waits, robot, task, orders }) {
  const [kind, name] = robot === undefined ? ["task", task] : ["robot", robot];
  const show = name === undefined ? null : el("button", { type: "button", "aria-label": `Show ${name}`, click: () => select(kind, name) }, "Show");
  const buttons = orders.map(({ verb, body }) => STEP_BUTTONS[verb]?.(body)).filter(Boolean);
  // The simulator lacks some orders. An observer, who has none, still reads the steps.
  if (orders.length && !orders.some(({ verb }) => data.orders.includes(verb))) return null;
  for (const button of buttons) button.disabled ||= waits;
  const at = state.robots.get(robot)?.at;
  return el("li", { class: waits && "waits", "data-key": text }, el("div", {}, el("span", {}, text, at ? ` It is at ${placeText(at)}.` : ""), actions(show, ...buttons)));
}

function incidentItem({ id, level, alerts, steps, acknowledged: seen }) {
  const [cause, ...effects] = alerts;
  // With the names, the order spares a robot that has joined the incident since it was drawn.
  const order = { alert: id, names: alerts.every(({ subjects, total }) => subjects.length === total) ? alerts.flatMap(({ subjects }) => subjects) : undefined };
  return el("li", { swatch: LEVELS[level].colour, class: seen && "seen", "data-key": id },
    actions(seen ? null : orderButton("Acknowledge", "acknowledge", order, undefined, `Acknowledge “${cause.text}: ${cause.subjects[0]}”`)),
    el("b", {}, `${LEVELS[level].text}. `), alertText(cause),
    el("ul", { class: "effects" }, effects.map((effect) => el("li", { "data-key": effect.id }, alertText(effect)))),
    el("ol", { class: "steps" }, steps.map(stepItem)),
    seen ? el("div", {}, el("small", {}, `Acknowledged by ${seen.by} at ${clock(seen.at)}`)) : null);
}

// While a fleet is upgraded, the page may have changed to a server of an earlier build. That has only plain alerts.
const plainIncident = ({ level, names: subjects, ...alert }) => ({ id: alert.id, level, alerts: [{ ...alert, subjects }], steps: [] });

function renderAlerts() {
  const incidents = state.fleet.incidents ?? state.fleet.alerts.map(plainIncident);
  const fresh = incidents.filter(({ acknowledged }) => !acknowledged).length;
  const seen = incidents.length > fresh ? `, ${incidents.length - fresh} acknowledged` : "";
  update($("alerts"), incidents.map(incidentItem));
  update($("alerts-title"), incidents.length ? `${plural(incidents.length, "alert")}${seen}` : mark("work", "round", "No alerts"));
  document.title = `${fresh ? `(${fresh}) ` : ""}${data.fleet}`;
}

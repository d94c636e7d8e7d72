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
  if (id === "check:body-link:ERROR" && total === 1) return [linked(subjects[0]), " has lost its body program", detail ? ` (${detail})` : ""];
  // The detail of a load is a sentence that begins with its robot.
  if (id === "stranded" && total === 1 && detail) return ["Stranded: ", linked(subjects[0]), detail.slice(subjects[0].length)];
  return [id === "secured" ? `${text} ` : `${text}: `, names(subjects, total, linked), detail ? ` (${total > 1 ? "first: " : ""}${detail})` : ""].flat();
}

// The step that protects a person, and the step that ends that protection, give all their orders with one click.
function togetherButton(orders) {
  const halt = orders.find(({ verb }) => verb === "halt")?.body;
  const ends = orders.some(({ verb, body }) => verb === "resume" || body.open);
  const text = ends ? "End the halt" : halt?.all ? "Halt the site" : halt ? "Halt nearby robots" : "Close the area";
  const confirm = ends ? sure("Has everybody left the floor?", "The robots move again, unless another halt covers them.", "Let them move") : () => true;
  const click = async () => await confirm() && carryOut(text, orders);
  const isAllowed = orders.length > 0 && orders.every(({ verb }) => mayOrder(verb));
  return isAllowed ? el("button", { type: "button", class: !ends && "primary", "data-key": text, disabled: connection.failures > 0, click }, text) : null;
}

// What an incident holds up, if that is more than one robot with its task.
function costText({ held_robots: robots = 0, held_tasks: tasks = 0 }) {
  const parts = [robots && `${robots} of ${plural(Math.max(robots, state.robots.size), "robot")}`, tasks && `${tasks} of ${plural(Math.max(tasks, state.fleet.active), "task")}`];
  return Math.max(robots, tasks) > 1 ? `It holds up ${parts.filter(Boolean).join(" and ")}.` : null;
}

function stepItem({ text, waits, robot, task, orders, together }) {
  const [kind, name] = robot === undefined ? ["task", task] : ["robot", robot];
  const show = name === undefined ? null : el("button", { type: "button", "aria-label": `Show ${name}`, click: () => select(kind, name) }, "Show");
  const buttons = (together ? [togetherButton(orders)] : orders.map(({ verb, body }) => STEP_BUTTONS[verb]?.(body))).filter(Boolean);
  // The simulator lacks some orders. An observer, who has none, still reads the steps.
  if (orders.length && !orders.some(({ verb }) => data.orders.includes(verb))) return null;
  for (const button of buttons) button.disabled ||= waits;
  const at = state.robots.get(robot)?.at;
  return el("li", { class: waits && "waits", "data-key": text }, el("div", {}, el("span", {}, text, at ? ` It is at ${placeText(at)}.` : ""), actions(show, ...buttons)));
}

function incidentItem(incident) {
  const { id, level, critical, alerts, steps, acknowledged: seen } = incident;
  const { colour, text: word } = critical ? { colour: "critical", text: "Critical" } : LEVELS[level];
  const [cause, ...effects] = alerts;
  // With the names, the order spares a robot that has joined the incident since it was drawn.
  const order = { alert: id, names: alerts.every(({ subjects, total }) => subjects.length === total) ? alerts.flatMap(({ subjects }) => subjects) : undefined };
  return el("li", { swatch: colour, class: seen ? "seen" : critical && "critical", "data-key": id },
    actions(seen ? null : orderButton("Acknowledge", "acknowledge", order, undefined, `Acknowledge “${cause.text}: ${cause.subjects[0]}”`)),
    el("b", {}, `${word}. `), alertText(cause), costText(incident) && `. ${costText(incident)}`,
    el("ul", { class: "effects" }, effects.map((effect) => el("li", { "data-key": effect.id }, alertText(effect)))),
    el("ol", { class: "steps" }, steps.map(stepItem)),
    seen ? el("div", {}, el("small", {}, `Acknowledged by ${seen.by} at ${clock(seen.at)}`)) : null);
}

function renderAlerts() {
  const { incidents } = state.fleet;
  const fresh = incidents.filter(({ acknowledged }) => !acknowledged).length;
  const seen = incidents.length > fresh ? `, ${incidents.length - fresh} acknowledged` : "";
  update($("alerts"), incidents.map(incidentItem));
  update($("alerts-title"), incidents.length ? `${plural(incidents.length, "alert")}${seen}` : mark("work", "round", "No alerts"));
  document.title = `${fresh ? `(${fresh}) ` : ""}${data.fleet}`;
}

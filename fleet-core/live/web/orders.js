// What an operator can do. The orders are those of the JSON interface.

const form = $("task-form");
let toastTimer;

function toast(text) {
  update($("toast"), text);
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => update($("toast")), 5000);
}

// Returns the `value` of the chosen button, or "".
function ask(question, consequence, choices = {}) {
  const buttons = Object.entries(choices).map(([value, text]) => el("button", { value, class: "primary" }, text));
  update($("question"), question);
  update($("consequence"), consequence);
  $("choices").replaceChildren(...buttons, el("button", { value: "", autofocus: true }, "Go back"));
  $("confirm").returnValue = "";
  $("confirm").showModal();
  return new Promise((resolve) => { $("confirm").onclose = () => resolve($("confirm").returnValue); });
}

// Returns why the order was not carried out, or nothing.
async function send(verb, order) {
  try {
    const { refused = [], done = [], failed = [], ended = [] } = await request(`order/${verb}`, order);
    if (done.length + failed.length + ended.length) return "This task has ended already.";
    return refused.map(({ field, message }) => (field ? `${field}: ${message}` : message)).join("; ");
  } catch (error) {
    return error.status ? error.message : "No answer. The order may or may not have arrived. It is safe to give it again.";
  } finally {
    loadDetail(true);
    loadTasks(true);
  }
}

// `confirm` resolves to more fields of the order, or to nothing if the operator goes back.
function orderButton(text, verb, order, confirm = () => ({})) {
  const subject = order.robot ?? (order.tasks ?? order.robots)[0];
  const click = async () => {
    const more = await confirm();
    if (!more) return;
    toast(`${text} ${subject}: sending…`);
    const problem = await send(verb, { ...order, ...more });
    toast(problem ? "" : `${text} ${subject}: accepted.`);
    if (problem) ask(`${text} ${subject}: not confirmed`, problem);
  };
  return mayOrder(verb) ? el("button", { type: "button", class: verb === "cancel" && "danger", disabled: connection.failures > 0, click }, text) : null;
}

const sure = (question, consequence, yes) => async () => await ask(question, consequence, { yes }) && {};
const actions = (...buttons) => el("div", { class: "actions" }, buttons);

function taskButtons(task) {
  if (hasEnded(task)) return null;
  const order = { tasks: [task.name] };
  const reopen = sure(`Give ${task.name} to another robot?`, `Check first what ${task.robot} has done, and what it carries.`, "Reopen");
  return actions(
    task.paused ? orderButton("Resume", "resume", order) : orderButton("Pause", "pause", order),
    orderButton("Cancel", "cancel", order, sure(`Cancel ${task.name}?`, "Its robot stops work on it. This cannot be undone.", "Cancel the task")),
    state.robots.get(task.robot)?.silence || state.fleet.committed?.includes(task.name) ? orderButton("Reopen", "reopen", order, reopen) : null);
}

const loadText = ({ robot, task, load, certain, at }) =>
  `${robot} ${certain ? "carries" : "may carry"} the load of ${task ?? "finished tasks"} (${load.join(", ")}), at ${placeText(at)}`;

// The stranded loads that `fit`, each with the button that clears it.
function strandedLoads(fit) {
  const row = (load) => {
    const confirm = sure(`Is the load off ${load.robot}?`, "The robot gets its room back, and does not go on with the task.", "Clear the load");
    return el("div", {}, el("p", { class: "why" }, `${loadText(load)}.`),
      actions(orderButton("Clear load", "clear", { robot: load.robot, task: load.task }, confirm)));
  };
  return (state.fleet.stranded ?? []).filter(fit).map(row);
}

function robotButtons(robot) {
  const order = { robots: [robot.name] };
  const drain = async () => {
    const how = await ask(`Take ${robot.name} out of service?`, "The robot takes no new tasks and finishes what it has begun. What about its other tasks?",
      { reassign: "Give them to others", finish: "Finish them too" });
    return how && { how };
  };
  const resume = sure(`Let ${robot.name} move again?`, "Check that nobody is in its way.", "Resume");
  return actions(
    robot.drain ? orderButton("Return to service", "drain", { ...order, undo: true }) : orderButton("Drain", "drain", order, drain),
    robot.halt.startsWith("halt") ? orderButton("Resume", "resume", order, resume) : orderButton("Halt", "halt", order),
    mayOrder("halt") ? note("Halt is no emergency stop.") : null);
}

function draftStops() {
  return form.stops.value.split("\n").map((line) => line.trim()).filter(Boolean).map((line) => {
    const [, x, y, level] = line.match(/^(-?\d+(?:\.\d+)?)[\s,;]+(-?\d+(?:\.\d+)?)(?:\s*,\s*(.+))?$/) ?? [];
    return x ? { x: Number(x), y: Number(y), level } : { site: line };
  });
}

// An empty line is a stop without an action. The orchestrator reads the parameters.
function draftActions() {
  const lines = form.actions.value.trim() ? form.actions.value.trimEnd().split("\n") : [];
  return lines.map((line) => {
    const [, action, parameters] = line.trim().match(/^(\S+)\s*(.*)$/) ?? [];
    return { action, parameters };
  });
}

function draftPlaces() {
  const shift = (level) => data.levels.find(({ name }) => name === level)?.shift ?? 0;
  return draftStops().map(({ site, x, y, level }) => (site ? data.places.find(([name]) => name === site)?.[1] : [x + shift(level), y]));
}

function addStop(at) {
  form.stops.value = `${form.stops.value.trim()}\n${placeText(at)}`.trim();
  form.stops.dispatchEvent(new Event("input", { bubbles: true }));
}

// The task of the form. It is kept until the form changes, so that a second try is the same task, with the same due time.
let draft = null;

async function submitDraft() {
  const work = draftActions();
  if (work.length > draftStops().length) return update($("form-error"), "There are more actions than stops.");
  draft ??= {
    id: form.task.value.trim(), priority: form.priority.value, note: form.note.value,
    stops: draftStops().map((stop, k) => ({ ...stop, ...work[k], service: Number(form.service.value) })),
    needs: form.needs.value.split(/[\s,;]+/).filter(Boolean),
    due: form.due.value ? Math.round(state.fleet.now + form.due.value * 60) : undefined,
  };
  const task = draft;
  const unknown = task.stops.findIndex(({ site, level }) => (site && !data.places.length) || (level && !data.levels.length));
  form.send.disabled = true;
  const problem = unknown < 0 ? await send("submit", { tasks: [task] }) : `Stop ${unknown + 1}: write x, y in metres, as 4.5, 12`;
  form.send.disabled = false;
  update($("form-error"), problem.replace("tasks[0].", "").replace(/^id:/, "Name:").replace(/^stops\[(\d+)\][.\w]*/, (_, k) => `Stop ${Number(k) + 1}`));
  if (problem) return;
  toast(`${task.id} is submitted.`);
  select("task", task.id);
}

function openForm() {
  select();
  form.reset();
  draft = null;
  update($("form-error"));
  form.task.value = `task-${Date.now().toString(36)}`;
  form.hidden = false;
  $("map-panel").scrollIntoView();
  form.task.select();
}

function startOrders() {
  form.priority.append(...priorityOptions("normal"));
  $("new-task").addEventListener("click", openForm);
  form.discard.addEventListener("click", () => select());
  form.addEventListener("input", () => {
    draft = null;
    changed();
  });
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    submitDraft();
  });
}

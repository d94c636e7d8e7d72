// What an operator can do. The orders are those of the JSON interface.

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

// While a fleet is upgraded, the page may have changed to a server that has only the earlier route.
const post = (verb, order) => request(`v1/orders/${verb}`, order).catch((error) => (error.status === 404 ? request(`api/order/${verb}`, order) : Promise.reject(error)));

// Returns why the order was not carried out, or nothing.
async function send(verb, order) {
  try {
    const { refused = [], done = [], failed = [], ended = [] } = await post(verb, order);
    if (done.length + failed.length + ended.length) return "This task has ended already.";
    // The answer about the floor lists robots under this key, and they are no refusal of the order.
    return refused.filter((task) => task.message).map(problemText).join("; ");
  } catch (error) {
    return error.status ? error.message : "No answer. The order may or may not have arrived. It is safe to give it again.";
  } finally {
    loadDetail(true);
    loadTasks(true);
  }
}

// `confirm` resolves to more fields of the order, or to nothing if the operator goes back.
function orderButton(text, verb, order, confirm = () => ({}), what = `${text} ${order.robot ?? (order.tasks ?? order.robots)[0]}`) {
  const click = async () => {
    const more = await confirm();
    if (!more) return;
    toast(`${what}: sending…`);
    const problem = await send(verb, { ...order, ...more });
    toast(problem ? "" : `${what}: accepted.`);
    if (problem) ask(`${what}: not confirmed`, problem);
  };
  const isDrastic = verb === "cancel" || order.all;
  return mayOrder(verb) ? el("button", { type: "button", class: isDrastic && "danger", "data-key": what, disabled: connection.failures > 0, click }, text) : null;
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

function clearButton({ robot, task }) {
  const confirm = sure(`Is the load off ${robot}?`, "The robot gets its room back, and does not go on with the task.", "Clear the load");
  return orderButton("Clear load", "clear", { robot, task }, confirm);
}

// The stranded loads that `fit`, each with the button that clears it.
function strandedLoads(fit) {
  const row = (load) => el("div", {}, el("p", { class: "why" }, `${loadText(load)}.`), actions(clearButton(load)));
  return (state.fleet.stranded ?? []).filter(fit).map(row);
}

const isHalted = (robot) => robot.halt.startsWith("halt");

// "Resume all" names its robots, so that it spares one that somebody halts meanwhile.
function fleetButtons() {
  const robots = [...state.robots.values()].filter(isHalted).map(({ name }) => name);
  const halt = sure("Halt all robots?", "They stand still and keep their tasks. This is no emergency stop.", "Halt them");
  const resume = sure(`Let ${plural(robots.length, "halted robot")} move again?`, "Check that nobody is in their way.", "Resume them");
  return [
    robots.length ? orderButton("Resume all", "resume", { robots }, resume, "Resume all") : null,
    orderButton("Halt all", "halt", { all: true }, halt, "Halt all"),
  ];
}

// A hold ends when a person says so. The place of a silent robot is kept until a person has looked.
function resourceButtons({ name: resource, holders }) {
  const button = ({ robot, watched }) => {
    const confirm = sure(`Is ${robot} out of ${resource}?`, "The next robot drives in at once.", "It is out");
    if (watched) return orderButton(`Release for ${robot}`, "hold", { resource, robot, seconds: 0 }, confirm, `Release ${resource} for ${robot}`);
    const answers = state.robots.get(robot)?.silence === null;
    return answers ? null : orderButton(`Free from ${robot}`, "free", { resource, robot }, confirm, `Free ${resource} from ${robot}`);
  };
  return actions(...holders.map(button));
}

const openButton = (name) => orderButton("Open", "floor", { open: name }, sure(`Open ${name}?`, "Robots drive there again.", "Open it"), `Open ${name}`);

function robotButtons(robot) {
  const order = { robots: [robot.name] };
  const drain = async () => {
    const how = await ask(`Take ${robot.name} out of service?`, "The robot takes no new tasks and finishes what it has begun. What about its other tasks?",
      { reassign: "Give them to others", finish: "Finish them too" });
    return how && { how };
  };
  const resume = sure(`Let ${robot.name} move again?`, "Check that nobody is in its way.", "Resume");
  const remove = sure(`Is ${robot.name} off the floor?`, "Other robots will drive through the place where it was.", "It is off the floor");
  const answers = robot.silence === null;
  return actions(
    answers && mayOrder("submit") ? el("button", { type: "button", click: () => openTaskForm(robot.name) }, "Send to…") : null,
    answers && robot.battery !== null ? orderButton("Charge", "charge", order) : null,
    !answers && state.fleet.floor ? orderButton("Free its floor", "floor", { remove: robot.name }, remove, `Free the floor of ${robot.name}`) : null,
    robot.drain ? orderButton("Return to service", "drain", { ...order, undo: true }) : orderButton("Drain", "drain", order, drain),
    isHalted(robot) ? orderButton("Resume", "resume", order, resume) : orderButton("Halt", "halt", order),
    mayOrder("halt") ? note("Halt is no emergency stop.") : null);
}

// What an operator can do. The orders are those of the JSON interface.

let toastTimer;

function toast(text) {
  update($("toast"), text);
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => update($("toast")), 5000);
}

// Returns the `value` of the chosen button, or "".
function ask(question, consequence, choices = {}, ...fields) {
  const buttons = Object.entries(choices).map(([value, text]) => el("button", { value, class: "primary" }, text));
  update($("question"), question);
  update($("consequence"), consequence);
  $("confirm-fields").replaceChildren(...fields);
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
    const { refused = [], done = [], failed = [], ended = [], remaining = [] } = await post(verb, order);
    if (order.robots && remaining.length) return `Still in force: ${remaining.map(haltText).join(", ")}.`;
    // What a resume has ended are halts.
    if (verb !== "resume" && done.length + failed.length + ended.length) return "This task has ended already.";
    // The answer about the floor lists robots under this key, and they are no refusal of the order.
    return refused.filter((task) => task.message).map(problemText).join("; ");
  } catch (error) {
    return error.status ? error.message : "No answer. The command may or may not have arrived. It is safe to give it again.";
  } finally {
    loadDetail(true);
    loadTasks(true);
    loadStory(true);
    loadTimeline(true);
  }
}

// Gives the `orders` one after the other, up to the first that is refused, and says how that went. Returns whether all were accepted.
async function carryOut(what, orders) {
  toast(`${what}: sending…`);
  let problem;
  for (const { verb, body } of orders) problem ||= await send(verb, body);
  toast(problem ? "" : `${what}: accepted.`);
  if (problem) ask(`${what}: not confirmed`, problem);
  return !problem;
}

// `confirm` resolves to more fields of the order, or to nothing if the operator goes back.
function orderButton(text, verb, order, confirm = () => ({}), what = `${text} ${order.robot ?? (order.tasks ?? order.robots)[0]}`, then = () => {}) {
  const click = async () => {
    const more = await confirm();
    if (more && await carryOut(what, [{ verb, body: { ...order, ...more } }])) then();
  };
  const isDrastic = verb === "cancel" || verb === "kill" || order.all;
  return mayOrder(verb) ? el("button", { type: "button", class: isDrastic && "danger", "data-key": what, disabled: connection.failures > 0, click }, text) : null;
}

const sure = (question, consequence, yes) => async () => await ask(question, consequence, { yes }) && {};
const actions = (...buttons) => el("div", { class: "actions" }, buttons);

const formButton = (text, verb, click) => (mayOrder(verb) ? el("button", { type: "button", click }, text) : null);

const cancelButton = (task) => orderButton("Cancel", "cancel", { tasks: [task] }, sure(`Cancel ${task}?`, "Its robot stops work on it, and keeps a load that it has picked up. This cannot be undone.", "Cancel the task"));

// Afterwards the task is selected, so that the operator sees another robot do it.
function reopenButton(task) {
  const confirm = sure(`Give ${task} to another robot?`, "Check first what its robot has done, and what it carries. By default the next robot goes on after the finished stops, but picks a cleared load up again.", "Reopen");
  return orderButton("Reopen", "reopen", { tasks: [task] }, confirm, undefined, () => select("task", task));
}

function taskButtons(task) {
  if (hasEnded(task)) return null;
  const order = { tasks: [task.name] };
  return actions(
    task.phase === "running" ? null : formButton("Change…", "change", () => openChangeForm(task)),
    task.paused ? orderButton("Resume", "resume", order) : orderButton("Pause", "pause", order),
    cancelButton(task.name),
    state.robots.get(task.robot)?.silence || state.fleet.committed?.includes(task.name) ? reopenButton(task.name) : null);
}

const loadText = ({ robot, task, load, certain, at }) =>
  `${robot} ${certain ? "carries" : "may carry"} the load of ${task ?? "finished tasks"} (${load.join(", ")}), at ${placeText(at)}`;

function clearButton({ robot, task }) {
  const confirm = sure(`Is the load off ${robot}?`, "The robot's capacity is free again, and it does not go on with the task. Another robot would look for the load where it was picked up.", "Clear the load");
  return orderButton("Clear load", "clear", { robot, task }, confirm);
}

function deliveredButton({ robot, task }) {
  const confirm = sure(`Is the load of ${task} at its last stop?`, `The capacity of ${robot} is free again, and the task is done.`, "It is delivered");
  return orderButton("Delivered by hand", "clear", { robot, task, delivered: true }, confirm, `Delivered by hand: ${task}`);
}

const unloadButton = (load) => formButton("Send load to…", "unload", () => openUnloadForm(load));

// The stranded loads that `fit`, each with the buttons that take it off.
function strandedLoads(fit) {
  const row = (load) => el("div", {}, el("p", { class: "why" }, `${loadText(load)}.`), actions(
    clearButton(load), load.task && !load.ended ? deliveredButton(load) : null, load.certain && state.robots.get(load.robot)?.silence === null ? unloadButton(load) : null));
  return (state.fleet.stranded ?? []).filter(fit).map(row);
}

const sureOut = (robot, resource) => sure(`Is ${robot} out of ${resource}?`, "The next robot drives in at once.", "It is out");
const freeButton = ({ resource, robot }) => orderButton(`Release ${resource}`, "free", { resource, robot }, sureOut(robot, resource), `Release ${resource}, held by ${robot}`);

// A hold ends when a person says so. The place of a silent robot is kept until a person has looked.
function resourceButtons({ name: resource, holders }) {
  const button = ({ robot, watched }) => {
    if (watched) return orderButton(`Release for ${robot}`, "hold", { resource, robot, seconds: 0 }, sureOut(robot, resource), `Release ${resource} for ${robot}`);
    return state.robots.get(robot)?.silence === null ? null : freeButton({ resource, robot });
  };
  return actions(...holders.map(button));
}

const openButton = (name) => orderButton("Open", "floor", { open: name }, sure(`Open ${name}?`, "Robots drive there again.", "Open it"), `Open ${name}`);

function removeButton(robot) {
  const confirm = sure(`Is ${robot} off the floor?`, "Other robots will drive through the place where it was.", "It is off the floor");
  return orderButton("Release its area", "floor", { remove: robot }, confirm, `Release the area of ${robot}`);
}

function retireButton(robot) {
  const confirm = sure(`Is ${robot} switched off, and off the floor?`,
    "Other robots will drive through the place where it was. It leaves the map, the counts and the alerts until it reports again.", "Retire it");
  return orderButton("Retire", "retire", { robot }, confirm, undefined, () => isSelected("robot", robot) && select());
}

function confirmPoseButton(robots) {
  const question = robots.length === 1 ? `Is ${robots[0]} where its new pose says?` : `Are all ${robots.length} robots where their new poses say?`;
  const confirm = sure(question, "The robot drives on from there, and others drive through its former place.", "Yes, I have looked");
  return orderButton("Confirm pose", "confirm-pose", { robots }, confirm, robots.length === 1 ? undefined : `Confirm ${robots.length} poses`);
}

function robotButtons(robot) {
  const order = { robots: [robot.name] };
  const drain = async () => {
    const how = await ask(`Take ${robot.name} out of service?`, "The robot takes no new tasks and finishes what it has begun. What about its other tasks?",
      { reassign: "Give them to others", finish: "Finish them too" });
    return how && { how };
  };
  const answers = robot.silence === null;
  return actions(
    robot.condition === "pose in doubt" ? confirmPoseButton([robot.name]) : null,
    answers ? formButton("Send to…", "submit", () => openTaskForm(robot.name)) : null,
    answers && robot.battery !== null ? orderButton("Charge", "charge", order) : null,
    !answers && Object.hasOwn(state.fleet.floor?.rooms ?? {}, robot.name) ? removeButton(robot.name) : null,
    answers ? null : retireButton(robot.name),
    robot.drain ? orderButton("Return to service", "drain", { ...order, undo: true }) : orderButton("Drain", "drain", order, drain),
    isHalted(robot) && !haltsOf(robot.name).some(({ locked }) => locked) ? resumeButton([robot.name]) : null,
    haltButton(robot),
    answers ? killButton(robot.name) : null,
    mayOrder("halt") ? note("Halt is no emergency stop.") : null);
}

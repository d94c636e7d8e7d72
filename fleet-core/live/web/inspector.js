// The details of the selected task or robot.

let focusBefore = null;

const loadDetail = loader(() => (state.selected ? { [state.selected.kind]: state.selected.name } : undefined), (detail) => {
  // The fleet knows a long name only as a UUID, and the lists use that.
  if (detail) state.selected.name = detail.name;
  state.detail = detail;
  renderInspector();
  changed();
});

// Without arguments, this clears the selection.
function select(kind, name) {
  if (!document.activeElement.closest(".inspector")) focusBefore = document.activeElement;
  Object.assign(state, { selected: kind ? { kind, name, asked: name } : null, detail: undefined, story: null });
  history.replaceState(null, "", kind ? `#${new URLSearchParams({ [kind]: name })}` : location.pathname);
  closeForms();
  if (!state.fleet) return;
  loadDetail(true);
  loadStory(true);
  render();
  $("details").scrollTop = 0;
  if (kind) keepMapInSight();
  (kind ? $("inspector") : focusBefore)?.focus({ preventScroll: true });
  const at = (kind === "robot" ? state.robots.get(name) : state.stops.find((stop) => stop.name === name))?.at;
  if (at) bringIntoSight(at);
}

function renderInspector() {
  $("inspector").hidden = !state.selected;
  if (!state.selected) return update($("inspector"));
  const { selected: { kind, name }, detail } = state;
  const close = el("button", { type: "button", class: "close", "aria-label": "Close the details", click: () => select() }, "×");
  const unknown = state.story?.events.length ? "The fleet has forgotten this task. Its story is kept." : `The fleet knows no ${kind} of this name.`;
  const rest = () => [el("p", { class: "empty" }, detail === null ? unknown : "Loading…"), ...strandedLoads((load) => load[kind] === name), storyPart()];
  update($("inspector"), el("div", { class: "top" }, el("h2", {}, name), close), detail ? { task: taskDetails, robot: robotDetails }[kind](detail) : rest());
}

const chips = (...contents) => el("div", { class: "chips" }, contents.map((content) => el("span", { class: "chip" }, content)));
const block = (title, ...content) => el("section", { class: "block", "data-key": title }, el("h3", {}, title), ...content);
const note = (text) => el("p", { class: "note" }, text);
const moment = (t) => (t === null ? null : `${clock(t)}, ${fromNow(t)}`);
const taskLinks = (tasks) => tasks.length > 0 && names(tasks, tasks.length, taskLink);

// Rows without a value are left out.
function facts(rows) {
  const row = ([name, value]) => (value ? [el("dt", {}, name), el("dd", {}, value)] : []);
  return el("dl", { class: "grid" }, Object.entries(rows).flatMap(row));
}

const amountsText = (amounts) => amounts.join(" / ");

function loadChange(load) {
  if (load.every((amount) => amount >= 0)) return `picks up ${amountsText(load)}`;
  return load.every((amount) => amount <= 0) ? `puts down ${amountsText(load.map(Math.abs))}` : `load changes by ${amountsText(load)}`;
}

// What a robot has picked up for its tasks, and what is stranded on it.
function carriedPart({ name, load_capacity: capacity, loads = [] }) {
  const stranded = (state.fleet.stranded ?? []).filter(({ robot, task }) => robot === name && !loads.some(([other]) => other === task));
  const all = [...loads, ...stranded.map(({ task, load }) => [task, load])];
  if (!all.length) return capacity && "nothing";
  return all.flatMap(([task, load], k) => [k ? ", " : "", `${amountsText(load)} for `, task ? taskLink(task) : "finished tasks"]);
}

function taskDetails(task) {
  const why = reasonText(task);
  const stop = ({ at, action, load_change: load, service, done, result }, i) => [
    [`Stop ${i + 1}`, [placeText(at), action, load && loadChange(load), service && span(service), done && "done"].filter(Boolean).join(" · ")],
    [`Result ${i + 1}`, result],
  ];
  return [
    chips(phaseText(task), ...(task.paused && !hasEnded(task) ? ["Paused"] : []), priorityMark(task), ...task.needs.map((need) => `Needs ${need}`)),
    taskButtons(task),
    ...strandedLoads((load) => load.task === task.name),
    why && el("p", { class: "why" }, `${capital(why)}.`),
    facts({
      Robot: task.robot && robotLink(task.robot), "Only for": task.only_for && robotLink(task.only_for),
      Submitted: moment(task.submitted), Release: task.release > task.submitted + 1 && moment(task.release),
      "Expected end": endText(task), Due: moment(task.due), Deadline: moment(task.deadline),
      After: taskLinks(task.after), Team: taskLinks(task.team), "Failed tries": task.failures, Note: task.note,
      ...Object.fromEntries(task.stops.flatMap(stop)),
    }),
    storyPart(),
    task.robot && block("Why this robot", auctionPart(task)),
  ];
}

function auctionPart({ name, robot, auction, choice, detour }) {
  const why = (text) => el("p", { class: "why" }, text);
  const adds = detour && note(`The task adds ${number(detour.metres)} m and ${span(detour.seconds)} to the robot's schedule.`);
  if (choice) {
    const sum = terms([robot, choice.cost, choice.terms, choice.parts]);
    const rival = choice.second === null ? "it had heard no other bid" : `the best other bid that it had heard was ${points(choice.second)}`;
    return el("div", {}, why(`${robot} chose the task itself, for ${points(choice.cost)}${sum ? `: ${sum}` : ""}; ${rival}.`), adds);
  }
  if (auction?.bidders) return el("div", { "data-key": `${name} ${auction.closed}`, "data-fixed": true }, auctionBody(auction));
  if (auction) return el("div", {}, why(`The leading orchestrator gave the task to ${robot} by its plan for the fleet, without bids.`), adds);
  if (state.fleet.strategy !== "centralized") return el("div", {}, note("Robots choose their tasks themselves. This one is silent, or has forgotten its bid."), adds);
  return el("div", {}, note("No running orchestrator remembers this auction."), adds);
}

// How the abilities begin by which a robot announces its actions.
const OF_ACTION = "robot.action.";

function robotDetails(detail) {
  const robot = state.robots.get(detail.name);
  if (!robot) return null;
  const speed = (value) => `${number(value)} m/s`;
  const isAction = (ability) => ability.startsWith(OF_ACTION);
  return [
    chips(robotMark(robot), ...remarks(robot)),
    robotButtons(robot),
    ...robotHalts(robot),
    ...strandedLoads((load) => load.robot === robot.name),
    facts({
      [robot.silence === null ? "Position" : "Last seen at"]: placeText(robot.at), Battery: percent(robot.battery),
      Heading: robot.at && robot.heading !== undefined && `${robot.heading}°`,
      Carries: carriedPart(detail), Capacity: detail.load_capacity && amountsText(detail.load_capacity),
      "Top speed": detail.top_speed && speed(detail.top_speed), "Plans with": speed(detail.speed) !== speed(detail.top_speed) && speed(detail.speed),
      Body: detail.body_kind,
      Abilities: detail.abilities.filter((ability) => !isAction(ability)).join(", "),
      Actions: detail.abilities.filter(isAction).map((ability) => ability.slice(OF_ACTION.length)).join(", "),
      Link: linkText(detail.link), Tasks: taskLinks(detail.tasks),
      Version: detail.software?.version, "Update waits": detail.software?.waits, "Update error": detail.software?.error,
    }),
    block("Schedule", schedulePart(detail.stops)),
    detail.health && block("Health", healthPart(detail.health)),
  ];
}

function schedulePart(stops) {
  if (!stops) return note("The robot has not sent its schedule.");
  const line = ({ task, at, arrive, end }, i) => logLine(i, arrive, `${i + 1}. `, taskLink(task), el("small", {}, ` at ${placeText(at)}, until ${clock(end)}`));
  return stops.length ? el("ol", { class: "log" }, stops.map(line)) : note("Nothing is planned.");
}

const EFFECTS = { drain: "The robot finishes what it has begun, and takes nothing new.", abort: "The robot hands over all tasks, and takes none." };

function healthPart({ cell, checks, restriction: { effect, lost } }) {
  const row = ({ name, level, message }) => [name, [mark(LEVELS[level].colour, "round", LEVELS[level].text), message ? ` · ${message}` : ""]];
  const consequence = EFFECTS[effect] ?? (lost.length ? `The robot takes no tasks that need ${lost.join(" or ")}.` : null);
  const worstFirst = checks.toSorted((a, b) => LEVELS[a.level].rank - LEVELS[b.level].rank);
  return [consequence && el("p", { class: "why" }, consequence), facts({ ...Object.fromEntries(worstFirst.map(row)), "Health group": cell !== "default" && cell })];
}

// Halts: who has halted what and why, and the buttons that give and end them.

const isHalted = (robot) => robot.halt.startsWith("halt");
// A leader of an earlier build sends none, also while robots are halted.
const allHalts = () => state.fleet.halts ?? [];
const haltCovers = (halt, robot) => (halt.all || halt.robots.includes(robot)) && !halt.resumed.includes(robot);
const haltsOf = (robot) => allHalts().filter((halt) => haltCovers(halt, robot));
const haltAuthor = ({ by }) => by ?? "somebody unknown";
const haltScope = ({ all, robots }) => (all ? "the whole site" : plural(robots.length, "robot"));
const haltText = (halt) => `${halt.locked ? "the locked " : ""}${halt.name} of ${haltScope(halt)} by ${haltAuthor(halt)}${halt.why ? ` (${halt.why})` : ""}`;
const endsText = (halts) => (halts.length ? ` This ends ${halts.map(haltText).join(", ")}.` : "");
const unlocked = (halts) => halts.filter(({ locked }) => !locked);

// Both may stay empty, so that a halt takes no further click.
const haltFields = (key) => el("div", { class: "halt-fields", "data-key": `halt ${key}`, "data-fixed": true },
  el("input", { name: "why", maxlength: 200, autocomplete: "off", placeholder: "Reason for the halt (optional)", "aria-label": "Reason for the halt" }),
  el("label", { class: "check", title: "Only “End” at this halt ends it" }, el("input", { name: "locked", type: "checkbox" }), " Lock"));

// An empty field gives no key, which an earlier build would refuse.
function readHaltFields(parent) {
  const [why, locked] = parent.querySelectorAll(".halt-fields input");
  return { why: why.value.trim() || undefined, locked: locked.checked || undefined };
}

function haltButton(robot) {
  const clear = () => $("inspector").querySelector(".halt-fields")?.replaceWith(haltFields(robot.name));
  return orderButton(isHalted(robot) ? "Add a halt" : "Halt", "halt", { robots: [robot.name] }, () => readHaltFields($("inspector")), `Halt ${robot.name}`, clear);
}

function endButton(name) {
  const halt = allHalts().find((other) => other.name === name);
  if (!halt) return null;
  const confirm = sure(`End ${haltText(halt)}?`, "Check that nobody is in the way. Its robots move again, unless another halt covers them.", "End the halt");
  return orderButton("End", "resume", { halts: [name] }, confirm, `End ${name}`);
}

// The order names its robots, so that it spares one that somebody halts meanwhile.
function resumeButton(robots, text = "Resume") {
  const ends = unlocked(haltsOf(robots[0])).map(haltText).join(", ");
  const confirm = robots.length === 1 && text === "Resume"
    ? sure(`Let ${robots[0]} move again?`, `Check that nobody is in its way.${ends && ` This releases it from ${ends}.`}`, "Resume")
    : sure(`Let ${plural(robots.length, "halted robot")} move again?`, "Check that nobody is in their way.", "Resume them");
  return orderButton(text, "resume", { robots }, confirm, `Resume ${robots.length === 1 ? robots[0] : "all"}`);
}

// The order names the halts that the operator has seen.
function resumeAllButton() {
  const robots = [...state.robots.values()].filter(isHalted).map(({ name }) => name);
  if (!allHalts().length) return robots.length ? resumeButton(robots, "Resume all") : null;
  const halts = unlocked(allHalts());
  const locks = halts.length < allHalts().length ? " Locked halts remain." : "";
  const confirm = sure("Let the halted robots move again?", `Check that nobody is in their way.${endsText(halts)}${locks}`, "Resume them");
  return halts.length ? orderButton("Resume all", "resume", { halts: halts.map(({ name }) => name) }, confirm, "Resume all") : null;
}

function fleetButtons() {
  const consequence = "They stop and keep their tasks. Robots that join later are halted too. This is no emergency stop.";
  const confirm = async () => await ask("Halt all robots?", consequence, { yes: "Halt them" }, haltFields("all")) && readHaltFields($("confirm"));
  return [resumeAllButton(), orderButton("Halt all", "halt", { all: true }, confirm, "Halt all")];
}

const someRobots = (all) => names(all.slice(0, 5), all.length, (name) => (state.robots.has(name) ? robotLink(name) : name));

function haltItem(halt) {
  const { name, all, robots, resumed, locked, why, at } = halt;
  const whom = all ? ["The whole site", resumed.length ? [" except ", someRobots(resumed)] : null] : someRobots(robots.filter((robot) => haltCovers(halt, robot)));
  const since = at === null ? "" : ` since ${clock(at)} (${roughly(Math.max(0, state.fleet.now - at))})`;
  return el("li", { "data-key": name }, actions(endButton(name)),
    locked ? el("b", {}, "Locked. ") : null, [whom].flat(Infinity), why ? `: ${why}` : null,
    el("small", {}, `By ${haltAuthor(halt)}${since} · `, el("span", {}, name)),
    halt.lacks_majority ? el("small", { class: "late" }, " No majority is heard: robots out of reach may lack this halt.") : null);
}

// For the details of a robot.
const robotHalts = ({ name }) => [mayOrder("halt") ? haltFields(name) : null, el("ul", { class: "halts", "data-key": "halts" }, haltsOf(name).map(haltItem))];

function renderHalts() {
  const { unreported = [] } = state.fleet;
  $("halts-panel").hidden = allHalts().length === 0;
  update($("halts-title"), plural(allHalts().length, "halt"));
  update($("halts"), allHalts().map(haltItem));
  update($("unreported"), unreported.length ? ["May still move, no report of the body: ", someRobots(unreported)] : null);
}

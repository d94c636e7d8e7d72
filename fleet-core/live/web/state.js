// The state of the page: the server's last answers and the selection. Also the functions that format this state.

const data = {}; // the site: it changes only with the server
const state = { user: null, fleet: null, robots: new Map(), stops: [], tasks: null, day: null, selected: null, detail: undefined, story: null, found: null, timeline: null };

// The symbol for each state of a robot. The server gives the words, which are those of `fleetctl`.
const CONDITIONS = {
  idle: "idle", travelling: "travel", working: "work", charging: "charging", "going to a charger": "to_charger",
  waiting: "waiting", blocked: "waiting", "waiting for a charger": "waiting", halting: "halted", halted: "halted", resuming: "halted",
  "out of service": "low", "in bad health": "broken", "without a path": "broken", empty: "broken", silent: "cut_off",
  fallen: "broken", "pose in doubt": "broken", "in manual mode": "halted",
};
const symbolOf = (condition) => CONDITIONS[condition] ?? "waiting";
const hasEnded = (task) => ["done", "failed", "cancelled"].includes(task.phase);
const isSelected = (kind, name) => state.selected?.kind === kind && state.selected.name === name;
// The size of the fleet still counts its retired robots.
const expectedRobots = () => Math.max(state.robots.size, data.size - (state.fleet.retired?.length ?? 0));
const mayOrder = (verb) => Boolean(state.user?.may_order) && data.orders.includes(verb);

function takeFleet(fleet) {
  const health = new Map(fleet.health?.map((node) => [node.node, node.level]));
  const updates = new Map(fleet.rollout?.robots);
  const robot = ([name, at, activity, silence, battery, tasks, drain, halt], k) => {
    // A leader of an earlier build sends no conditions.
    const [condition, why] = fleet.conditions?.[name] ?? [silence !== null ? "silent" : halt === "free" ? activity : halt];
    const symbol = symbolOf(condition);
    const hindrances = { drain, halt, health: health.get(name), update: updates.get(name) };
    return [name, { name, at, heading: fleet.headings?.[k], condition, why, symbol, silence, battery, tasks, ...hindrances, glide: glideTo(state.robots.get(name), at) }];
  };
  // Silent robots come last, so that no other robot covers them on the map.
  state.robots = new Map(fleet.robots.map(robot).sort(([, a], [, b]) => (a.silence !== null) - (b.silence !== null)));
  state.stops = fleet.next_stops.map(([name, at, priority, isOwned]) => ({ name, at, priority, isOwned }));
  data.places = [...data.placesOfMap, ...(fleet.places ?? [])];
  state.fleet = fleet;
}

const robotName = (name) => name;
const linkTo = (kind) => (name) => (kind === "node" ? name : link(name, () => select(kind, name)));
const robotLink = linkTo("robot");
const taskLink = linkTo("task");
// Long names often differ only at their ends. So where room is short, their middle gives way.
const TAIL = 6;
function squeezed(name) {
  const letters = [...name];
  const parts = letters.length > 2 * TAIL ? [el("span", {}, letters.slice(0, -TAIL).join("")), letters.slice(-TAIL).join("")] : name;
  return el("span", { class: "squeezed", title: name }, parts);
}
const squeezedLink = (kind, name) => link(squeezed(name), () => select(kind, name), { "aria-label": name });
const shortened = (name, most = 20) => ([...name].length > most ? [...name].toSpliced(most - TAIL - 1, [...name].length - most + 1, "…").join("") : name);
const mark = (colour, shape, text) => el("span", { class: "mark" }, swatch(colour, shape), text);
const priorityMark = (task) => mark(task.priority, "diamond", capital(task.priority));
const shapeOf = (symbol) => SYMBOLS[symbol] ?? "round";
const robotMark = (robot) => mark(robot.symbol, shapeOf(robot.symbol), activityText(robot));
const activityText = (robot) => (robot.silence === null ? capital(robot.condition) : `Silent ${roughly(robot.silence)}`);
const phaseText = ({ phase }) => (phase === "held" ? "Assigned" : capital(phase));
const percent = (share) => (share === null ? null : `${Math.round(share * 100)} %`);

// What keeps a robot from normal service, beside its state.
function remarks(robot) {
  const drain = robot.drain && robot.condition !== "out of service" && (robot.tasks ? "Draining" : "Out of service");
  return [
    robot.why && capital(robot.why), robot.silence !== null && robot.halt !== "free" && capital(robot.halt), drain, robot.update && `Update: ${robot.update}`,
    state.fleet.unreported?.includes(robot.name) && "May still move",
    robot.health && `Health: ${LEVELS[robot.health].text.toLowerCase()}`,
  ].filter(Boolean);
}

const stands = (robot) => ["waiting", "halted", "broken", "cut_off", "low"].includes(robot.symbol);
// The plan of a robot does not know for how long it will stand.
const isHeldUp = (task) => state.robots.has(task.robot) && stands(state.robots.get(task.robot));
const endText = (task) => task.end && (isHeldUp(task) ? `${clock(task.end)} or later` : `${clock(task.end)}, ${fromNow(task.end)}`);
const reasonText = (task) => task.failure ?? task.waits;

function roughly(seconds) {
  const [unit, size] = [["d", 86400], ["h", 3600], ["min", 60]].find(([, size]) => seconds >= 2 * size) ?? ["s", 1];
  return `${Math.floor(seconds / size)} ${unit}`;
}

const TIME = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
// The time of day in the browser's zone, or the time since the start of a simulation.
const clock = (t) => (data.speed ? new Date(t * 1000).toISOString().slice(11, 19) : TIME.format(t * 1000));
const fromNow = (t) => (t < state.fleet.now ? `${roughly(state.fleet.now - t)} ago` : `in ${roughly(t - state.fleet.now)}`);

function linkText(link) {
  return link?.round_trip ? `${number(link.round_trip * 1000)} ms, ${percent(link.loss)} lost` : null;
}

function awardText({ cost, second, bidders }) {
  if (bidders === 0) return "by the fleet's plan";
  return `bid ${points(cost)}${second === null ? "" : `, next best ${points(second)}`}`;
}

// A point as an operator types it: its name, or x, y and its level.
const placeText = (at) => (at ? placeName(at) ?? pointText(at) : "a place without a position");

// The data, the moment shown, what is selected, and small helpers.

const data = JSON.parse($("data").textContent);
Object.assign(data, { places: [], levels: [], waits: [] }, data.site);
const { robots, tasks } = data;
const duration = Math.max(data.duration, 1e-3);
const OUTCOMES = { done: "Done", failed: "Failed", cancelled: "Cancelled", unserved: "Not served" };

const robotName = (index) => robots[index]?.name || robots[index]?.id || `Robot ${index}`;
const taskName = (index) => tasks[index]?.name || tasks[index]?.id || `Task ${index}`;

// What is shown now. Whoever changes it calls `changed`.
const shown = { t: 0, playing: false, speed: 1, task: null, robot: null };

function seek(t) {
  shown.t = clamp(Number(t) || 0, 0, duration);
  changed();
}

const robotLink = (index) => link(robotName(index), () => selectRobot(index));
const taskLink = (index) => link(taskName(index), () => selectTask(index));
const timeLink = (t) => link(clock(t), () => seek(t), { "aria-label": `Go to ${clock(t)}` });

// What the clock of a real site adds to `t`. The sum counts seconds since 1970 as that clock shows them.
const shiftAt = (t) => (data.clock ? (data.clock.findLast(([from]) => from <= t) ?? data.clock[0])[1] : 0);
const siteTime = (t) => new Date((t + shiftAt(t)) * 1000).toISOString();
const dayOf = (t) => siteTime(t).slice(0, 10);
const spansDays = Boolean(data.clock) && dayOf(0) !== dayOf(duration);

// The site's clock, with the day unless it is the report's only one. A simulation has seconds since the start, as m:ss or
// h:mm:ss, with tenths where the run is short.
function clock(t) {
  if (data.clock) return siteTime(t).slice(spansDays || dayOf(t) !== dayOf(0) ? 5 : 11, 19).replace("T", " ");
  const tenths = duration < 60;
  const total = tenths ? Math.round(t * 10) / 10 : Math.round(t);
  const pad = (value) => String(value).padStart(2, "0");
  const minutes = Math.floor(total / 60);
  const rest = total - minutes * 60;
  const seconds = tenths ? rest.toFixed(1).padStart(4, "0") : pad(rest);
  if (duration < 3600) return `${minutes}:${seconds}`;
  return `${Math.floor(minutes / 60)}:${pad(minutes % 60)}:${seconds}`;
}

// The index of the last entry that is not after `t`, or -1. `key` gives an entry's time.
function lastAt(list, t, key) {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (key(list[middle]) <= t) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

const first = (entry) => entry[0];

// Where a robot is at `t`.
function placeOf(robot, t) {
  const frames = robot.keyframes;
  if (frames.length === 0) return null;
  const at = lastAt(frames, t, first);
  if (at < 0) return [frames[0][1], frames[0][2]];
  const [from, x, y] = frames[at];
  const next = frames[at + 1];
  if (!next || next[0] <= from) return [x, y];
  const share = (t - from) / (next[0] - from);
  return [x + share * (next[1] - x), y + share * (next[2] - y)];
}

// Only a simulation knows when robots wait. A wait is [from, to, cause].
if (data.waiting) STATES.waiting = "Waiting";
robots.forEach((robot, index) => { robot.waits = data.waiting?.robots[index] ?? []; });

// The entry of a list of [from, to, ...] that lasts at `t`.
function during(list, t) {
  const entry = list[lastAt(list, t, first)];
  return entry && t < entry[1] ? entry : null;
}

function stateOf(robot, t) {
  const state = during(robot.states, t)?.[2] ?? "idle";
  return state !== "cut_off" && during(robot.waits, t) ? "waiting" : state;
}

function stateText(robot, t) {
  const state = stateOf(robot, t);
  return state === "waiting" ? `Waiting (${data.waiting.causes[during(robot.waits, t)[2]]})` : STATES[state];
}

function batteryOf(robot, t) {
  const entry = robot.battery[Math.max(lastAt(robot.battery, t, first), 0)];
  return entry ? entry[1] : null;
}

// A bar is [task, from, to, kind, outcome].
const barStart = (bar) => bar[1];
function barOf(robot, t) {
  const bar = robot.bars[lastAt(robot.bars, t, barStart)];
  return bar && t < bar[2] ? bar : null;
}

// For each task, the bars of all robots that worked on it, in order of time.
const barsOf = tasks.map(() => []);
robots.forEach((robot, index) => {
  for (const bar of robot.bars) barsOf[bar[0]]?.push({ robot: index, from: bar[1], to: bar[2], kind: bar[3], outcome: bar[4] });
});
for (const bars of barsOf) bars.sort((a, b) => a.from - b.from);

// What a task is at `t`: future, open, running, or how it ended.
function statusOf(index, t) {
  const task = tasks[index];
  if (t < (task.submitted ?? task.release ?? 0)) return "future";
  if (task.finished !== null && t >= task.finished) return task.outcome;
  return barsOf[index].some((bar) => bar.from <= t && t < bar.to) ? "running" : "open";
}

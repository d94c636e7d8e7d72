// The forms that submit a task, change one, and send a stranded load to a place.

const form = $("task-form");
const changeForm = $("change-form");
const unloadForm = $("unload-form");

const draftStops = () => form.stops.value.split("\n").map((line) => line.trim()).filter(Boolean).map(readPlace);

// An empty line is a stop without an action. The orchestrator reads the parameters.
function draftActions() {
  const lines = form.actions.value.trim() ? form.actions.value.trimEnd().split("\n") : [];
  return lines.map((line) => {
    const [, action, parameters] = line.trim().match(/^(\S+)\s*(.*)$/) ?? [];
    return { action, parameters };
  });
}

// The task of the form. It is kept until the form changes, so that a second try is the same task, with the same due time.
let draft = null;

// How many letters must be added, removed or replaced to turn one name into the other.
function editDistance(from, to) {
  let row = Array.from({ length: to.length + 1 }, (_, k) => k);
  for (let i = 0; i < from.length; i += 1) {
    const next = [i + 1];
    for (let k = 0; k < to.length; k += 1) next.push(Math.min(next[k] + 1, row[k + 1] + 1, row[k] + Number(from[i] !== to[k])));
    row = next;
  }
  return row.at(-1);
}

// A task may name a robot that joins later, so the form only asks. Returns whether the operator goes on.
async function checkRobot(field) {
  const name = field.value.trim();
  if (!name || state.robots.has(name)) return true;
  const distance = (other) => editDistance(name.toLowerCase(), other.toLowerCase());
  const [nearest] = [...state.robots.keys()].filter((other) => distance(other) <= 2).sort((a, b) => distance(a) - distance(b));
  const answer = await ask(`No robot ${name} is known.${nearest ? ` Did you mean ${nearest}?` : ""}`, `A task for ${name} waits until a robot of that name joins.`,
    { ...nearest && { nearest: `Use ${nearest}` }, keep: `Keep ${name}` });
  if (answer === "nearest") enter(field, nearest);
  return Boolean(answer);
}

async function submitDraft() {
  if (!draft && !await checkRobot(form.robot)) return;
  const work = draftActions();
  if (work.length > draftStops().length) return showProblem(form, "There are more actions than stops.");
  const [load, last] = [Number(form.load.value), draftStops().length - 1];
  if (load && last < 1) return showProblem(form, "A load needs two stops.");
  const loads = load ? { 0: [load], [last]: [-load] } : {};
  draft ??= {
    id: form.task.value.trim(), priority: form.priority.value, robot: form.robot.value.trim() || undefined, note: form.note.value,
    stops: draftStops().map((stop, k) => ({ ...stop, ...work[k], service: Number(form.service.value), load: loads[k] })),
    needs: form.needs.value.split(/[\s,;]+/).filter(Boolean),
    release: inMinutes(form.release), due: inMinutes(form.due),
  };
  const task = draft;
  const unknown = task.stops.findIndex(({ site, level }) => (site && !data.places.length) || (level && !data.levels.length));
  if (unknown >= 0) return showProblem(form, `Stop ${unknown + 1}: write x, y in metres, as 4.5, 12`);
  const reword = (problem) => problem.replace("tasks[0].", "").replace(/^id:/, "Name:").replace(/^robot:/, "Robot:")
    .replace(/To change that task, run fleetctl .*/, "Choose another name, or select that task to change or cancel it.")
    .replace(/^stops\[(\d+)\][.\w]*/, (_, k) => `Stop ${Number(k) + 1}`);
  if (!await sendForm(form, "submit", { tasks: [task] }, reword)) return;
  toast(`${task.id} is submitted.`);
  select("task", task.id);
}

// With a `robot`, the task sends that robot somewhere, ahead of its ordinary work.
function openTaskForm(robot) {
  openForm(form);
  draft = null;
  update($("form-title"), robot ? `Send ${robot}` : "New task");
  form.task.value = `${robot ? "go" : "task"}-${Date.now().toString(36)}`;
  form.task.select();
  if (robot) [form.robot.value, form.priority.value] = [robot, "high"];
}

// The task as it was when its form was opened.
let unchanged = null;

function openChangeForm(task) {
  openForm(changeForm);
  unchanged = task;
  update($("change-title"), `Change ${task.name}`);
  [changeForm.priority.value, changeForm.robot.value] = [task.priority, task.only_for ?? ""];
  const kept = (t) => (t ? `Stays ${clock(t)}` : "");
  [changeForm.release.placeholder, changeForm.due.placeholder] = [kept(task.release > state.fleet.now && task.release), kept(task.due)];
  changeForm.undue.closest("label").hidden = task.due === null;
}

// The order has only what differs, so that it undoes no change that somebody else has made meanwhile.
async function submitChange() {
  if (changeForm.robot.value.trim() !== unchanged.only_for && !await checkRobot(changeForm.robot)) return;
  const differing = (value, before) => (value === before ? undefined : value);
  const change = {
    priority: differing(changeForm.priority.value, unchanged.priority), robot: differing(changeForm.robot.value.trim() || null, unchanged.only_for),
    release: inMinutes(changeForm.release), due: changeForm.undue.checked ? null : inMinutes(changeForm.due),
  };
  const id = unchanged.name;
  if (Object.values(change).every((value) => value === undefined)) return showProblem(changeForm, "Nothing is changed yet.");
  if (!await sendForm(changeForm, "change", { id, ...change }, (problem) => (problem.startsWith("id: ") ? problem.slice(4) : capital(problem)))) return;
  toast(`${id} is changed.`);
  select("task", id);
}

// The robot and the task of the load.
let unloading = null;

function openUnloadForm({ robot, task }) {
  openForm(unloadForm);
  unloading = { robot, task };
  update($("unload-title"), `Send the load of ${task ?? "finished tasks"}, on ${robot}`);
}

const unloadPlace = () => readPlace(unloadForm.to.value.trim());

async function submitUnload() {
  const { robot } = unloading;
  if (!await sendForm(unloadForm, "unload", { ...unloading, ...unloadPlace() })) return;
  toast(`${robot} takes the load to ${unloadForm.to.value.trim()}.`);
  select("robot", robot);
}

function startTaskForms() {
  for (const one of [form, changeForm]) one.priority.append(...priorityOptions("normal"));
  $("new-task").addEventListener("click", () => openTaskForm());
  form.addEventListener("input", () => { draft = null; });
  addForm(form, { submit: submitDraft, places: draftStops, take: (text) => enter(form.stops, `${form.stops.value.trim()}\n${text}`.trim()) });
  addForm(changeForm, { submit: submitChange });
  addForm(unloadForm, { submit: submitUnload, places: () => [unloadPlace()], take: (text) => enter(unloadForm.to, text) });
}

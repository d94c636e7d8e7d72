// The forms for a new task and a new place. While one is open, a click on the map goes into it.

const form = $("task-form");
const placeForm = $("place-form");
const isPicking = () => !form.hidden || !placeForm.hidden;

function readPlace(text) {
  const [, x, y, level] = text.match(/^(-?\d+(?:\.\d+)?)[\s,;]+(-?\d+(?:\.\d+)?)(?:\s*,\s*(.+))?$/) ?? [];
  return x ? { x: Number(x), y: Number(y), level } : { site: text };
}

const draftStops = () => form.stops.value.split("\n").map((line) => line.trim()).filter(Boolean).map(readPlace);

// An empty line is a stop without an action. The orchestrator reads the parameters.
function draftActions() {
  const lines = form.actions.value.trim() ? form.actions.value.trimEnd().split("\n") : [];
  return lines.map((line) => {
    const [, action, parameters] = line.trim().match(/^(\S+)\s*(.*)$/) ?? [];
    return { action, parameters };
  });
}

function draftPlaces() {
  const onMap = ({ site, x, y, level }) => {
    if (site !== undefined) return data.places.find(([name]) => name === site)?.[1];
    const { shift = 0, rise = 0 } = data.levels.find(({ name }) => name === level) ?? {};
    return [x + shift, y + rise];
  };
  return (form.hidden ? [readPlace(placeForm.at.value.trim())] : draftStops()).map(onMap);
}

function enter(field, text) {
  field.value = text;
  field.dispatchEvent(new Event("input", { bubbles: true }));
}

// The task of the form. It is kept until the form changes, so that a second try is the same task, with the same due time.
let draft = null;

async function submitDraft() {
  const work = draftActions();
  if (work.length > draftStops().length) return update($("form-error"), "There are more actions than stops.");
  const [load, last] = [Number(form.load.value), draftStops().length - 1];
  if (load && last < 1) return update($("form-error"), "A load needs two stops.");
  const loads = load ? { 0: [load], [last]: [-load] } : {};
  const inMinutes = ({ value }) => (value ? Math.round(state.fleet.now + value * 60) : undefined);
  draft ??= {
    id: form.task.value.trim(), priority: form.priority.value, robot: form.robot.value.trim() || undefined, note: form.note.value,
    stops: draftStops().map((stop, k) => ({ ...stop, ...work[k], service: Number(form.service.value), load: loads[k] })),
    needs: form.needs.value.split(/[\s,;]+/).filter(Boolean),
    release: inMinutes(form.release), due: inMinutes(form.due),
  };
  const task = draft;
  const unknown = task.stops.findIndex(({ site, level }) => (site && !data.places.length) || (level && !data.levels.length));
  form.send.disabled = true;
  const problem = unknown < 0 ? await send("submit", { tasks: [task] }) : `Stop ${unknown + 1}: write x, y in metres, as 4.5, 12`;
  form.send.disabled = false;
  update($("form-error"), problem.replace("tasks[0].", "").replace(/^id:/, "Name:").replace(/^robot:/, "Robot:").replace(/^stops\[(\d+)\][.\w]*/, (_, k) => `Stop ${Number(k) + 1}`));
  if (problem) return;
  toast(`${task.id} is submitted.`);
  select("task", task.id);
}

async function submitPlace() {
  const [name, { x, y, level, site }] = [placeForm.place.value.trim(), readPlace(placeForm.at.value.trim())];
  if (site !== undefined) return update($("place-error"), "Position: click the map, or write x, y in metres, as 4.5, 12");
  placeForm.send.disabled = true;
  const problem = await send("place", { name, x, y, level, why: placeForm.why.value.trim() || undefined });
  placeForm.send.disabled = false;
  update($("place-error"), capital(problem.replace(`place.${name}: `, "")));
  if (problem) return;
  toast(`${name} is added.`);
  select();
}

function openForm(one) {
  select();
  one.reset();
  update(one.querySelector("[role=alert]"));
  one.hidden = false;
  $("map-panel").scrollIntoView();
  one.elements[0].focus({ preventScroll: true });
}

// With a `robot`, the task sends that robot somewhere, ahead of its ordinary work.
function openTaskForm(robot) {
  openForm(form);
  draft = null;
  update($("form-title"), robot ? `Send ${robot}` : "New task");
  update($("robot-names"), [...state.robots.keys()].sort(byName).map((value) => el("option", { value })));
  form.task.value = `${robot ? "go" : "task"}-${Date.now().toString(36)}`;
  form.task.select();
  if (robot) [form.robot.value, form.priority.value] = [robot, "high"];
}

function startForms() {
  form.priority.append(...priorityOptions("normal"));
  $("new-task").addEventListener("click", () => openTaskForm());
  $("new-place").addEventListener("click", () => openForm(placeForm));
  form.addEventListener("input", () => { draft = null; });
  for (const [one, submit] of [[form, submitDraft], [placeForm, submitPlace]]) {
    one.discard.addEventListener("click", () => select());
    one.addEventListener("input", changed);
    one.addEventListener("submit", (event) => {
      event.preventDefault();
      submit();
    });
  }
}

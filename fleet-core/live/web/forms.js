// What all forms beside the map share. One is open at a time, and a click on the map goes into it.

// For each form: `submit()`, and maybe `take(text)` for a place that is clicked or chosen, and `places()` for those that it has.
const forms = new Map();
const openedForm = () => [...forms.keys()].find((one) => !one.hidden);
const isPicking = () => Boolean(openedForm());

function readPlace(text) {
  const [, x, y, level] = text.match(/^(-?\d+(?:\.\d+)?)[\s,;]+(-?\d+(?:\.\d+)?)(?:\s*,\s*(.+))?$/) ?? [];
  return x ? { x: Number(x), y: Number(y), level } : { site: text };
}

function onMap({ site, x, y, level }) {
  if (site !== undefined) return data.places.find(([name]) => name === site)?.[1];
  const { shift = 0, rise = 0 } = data.levels.find(({ name }) => name === level) ?? {};
  return [x + shift, y + rise];
}

const draftPlaces = () => (forms.get(openedForm()).places?.() ?? []).map(onMap);
const inMinutes = ({ value }) => (value ? Math.round(state.fleet.now + value * 60) : undefined);
const showProblem = (one, text) => update(one.querySelector("[role=alert]"), text);

function enter(field, text) {
  field.value = text;
  field.dispatchEvent(new Event("input", { bubbles: true }));
}

// Under traffic control, robots cannot stop on all free floor. Only the server knows where they can.
async function stopText(point) {
  const text = pointText(point);
  if (!state.fleet.floor) return text;
  const asked = onMap(readPlace(text));
  const stop = await request("api/stop", asked).catch(() => asked);
  return Math.hypot(stop[0] - asked[0], stop[1] - asked[1]) < 0.01 ? text : placeName(stop) ?? pointText(stop, 2);
}

let lastPick = Promise.resolve();

// `named` is the named place that is near the click.
function pickOnMap(point, named) {
  const one = openedForm();
  const { take, isForNewPlace } = forms.get(one);
  if (!take) return;
  const text = named && !isForNewPlace ? named : stopText(point);
  // The stops keep the order of the clicks, however the answers come.
  lastPick = lastPick.then(async () => take(await text));
}

// Gives an order for a form. Returns whether it was carried out. `reword` makes the server's words those of the form.
async function sendForm(one, verb, order, reword = capital) {
  one.send.disabled = true;
  const problem = await send(verb, order);
  one.send.disabled = false;
  showProblem(one, reword(problem));
  return !problem;
}

function closeForms() {
  for (const one of forms.keys()) one.hidden = true;
}

function openForm(one) {
  select();
  one.reset();
  showProblem(one, "");
  const option = (value) => el("option", { value }, value);
  for (const list of one.querySelectorAll("select.places")) {
    list.replaceChildren(el("option", { value: "" }, "Choose…"), ...data.places.map(([name]) => name).sort(byName).map(option));
    list.closest("label").hidden = data.places.length === 0;
  }
  update($("robot-names"), [...state.robots.keys()].sort(byName).map((value) => el("option", { value })));
  one.hidden = false;
  keepMapInSight();
  one.scrollIntoView({ block: "nearest" });
  one.elements[0].focus({ preventScroll: true });
}

function addForm(one, handlers) {
  forms.set(one, handlers);
  one.discard.addEventListener("click", () => select());
  one.addEventListener("input", changed);
  one.addEventListener("submit", (event) => {
    event.preventDefault();
    handlers.submit();
  });
  one.querySelector("select.places")?.addEventListener("change", ({ target }) => {
    if (target.value) handlers.take(target.value);
    target.value = "";
  });
}

// The forms that name a place, and that close an area.

const placeForm = $("place-form");
const closeForm = $("close-form");
const POSITION = "write x, y in metres, as 4.5, 12";
// A pointer that has moved by more pixels drags.
const DRAG = 4;

async function submitPlace() {
  const [name, { x, y, level, site }] = [placeForm.place.value.trim(), readPlace(placeForm.at.value.trim())];
  if (site !== undefined) return showProblem(placeForm, `Position: click the map, or ${POSITION}`);
  const order = { name, x, y, level, why: placeForm.why.value.trim() || undefined };
  if (!await sendForm(placeForm, "place", order, (problem) => capital(problem.replace(`place.${name}: `, "")))) return;
  toast(`${name} is added.`);
  select();
}

const corners = () => [closeForm.from, closeForm.to].map(({ value }) => readPlace(value.trim())).filter(({ site }) => site === undefined);

// The left, bottom, right and top of what is about to be closed.
function draftClosure() {
  const [a, b] = closeForm.hidden ? [] : corners().map(onMap);
  return b && [Math.min(a[0], b[0]), Math.min(a[1], b[1]), Math.max(a[0], b[0]), Math.max(a[1], b[1])];
}

async function submitClosure() {
  const [close, [a, b]] = [closeForm.closure.value.trim().toLowerCase().replace(/\s+/g, "-"), corners()];
  if (!b) return showProblem(closeForm, `Corners: drag on the map, or ${POSITION}`);
  if (a.level !== b.level) return showProblem(closeForm, "Corners: both must be on one level.");
  // The order would move that closure, and so open its floor.
  if (isClosure(close)) return showProblem(closeForm, `Name: ${close} is closed already. Choose another name.`);
  const reword = (problem) => capital(problem.replace(/^close: (name: )?/, "Name: ").replace(/^region:/, "Corners:"));
  if (!await sendForm(closeForm, "floor", { close, region: [a.x, a.y, b.x, b.y], level: a.level }, reword)) return;
  toast(`${close} is closed.`);
  select();
}

const isClosure = (name) => state.fleet.floor.closures.some(([other]) => other === name);

function openCloseForm() {
  openForm(closeForm);
  let k = 1;
  while (isClosure(`area-${k}`)) k += 1;
  closeForm.closure.value = `area-${k}`;
  closeForm.closure.select();
}

// While the form is open, a drag draws the area and does not move the map. Two clicks on its corners do the same.
function drawClosures() {
  let start = null;
  const cornerAt = ({ clientX, clientY }) => {
    const box = mapCanvas.getBoundingClientRect();
    const [x, y] = pointAt(...[clientX - box.left, clientY - box.top].map((pixels) => (pixels * mapView.width) / box.width));
    return pointText([clamp(x, area.left, area.right), clamp(y, area.bottom, area.top)]);
  };
  const setCorners = (from, to) => {
    enter(closeForm.from, from);
    enter(closeForm.to, to);
  };
  // The frame gets each event before the canvas does.
  const on = (type, handle) => $("map-frame").addEventListener(type, handle, { capture: true });
  on("pointerdown", (event) => {
    if (closeForm.hidden || event.button !== 0) return;
    event.stopPropagation();
    mapCanvas.setPointerCapture(event.pointerId);
    start = { event, corner: cornerAt(event), hasMoved: false };
  });
  on("pointermove", (event) => {
    if (start?.event.pointerId !== event.pointerId) return;
    start.hasMoved ||= Math.hypot(event.clientX - start.event.clientX, event.clientY - start.event.clientY) > DRAG;
    if (start.hasMoved) setCorners(start.corner, cornerAt(event));
  });
  on("pointerup", () => {
    if (start && !start.hasMoved) setCorners(...(corners().length === 1 ? [closeForm.from.value || closeForm.to.value, start.corner] : [start.corner, ""]));
    start = null;
  });
  on("pointercancel", () => { start = null; });
}

function startFloorForms() {
  $("new-place").addEventListener("click", () => openForm(placeForm));
  $("close-area").addEventListener("click", openCloseForm);
  addForm(placeForm, { submit: submitPlace, places: () => [readPlace(placeForm.at.value.trim())], take: (text) => enter(placeForm.at, text), isForNewPlace: true });
  addForm(closeForm, { submit: submitClosure, places: () => (draftClosure() ? [] : corners()) });
  drawClosures();
}

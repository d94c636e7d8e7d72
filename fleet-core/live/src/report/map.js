// The map: where the robots and the open tasks are at the moment shown.

const area = mapArea();
const wallsCorner = () => [area.left, area.top];
const counters = {};

function mapArea() {
  const box = data.bounds;
  let [left, bottom, right, top] = [box.min_x, box.min_y, box.max_x, box.max_y];
  if (data.map) return { left, bottom, right: left + data.map.columns * data.map.cell, top: bottom + data.map.rows.length * data.map.cell };
  if (!(right > left && top > bottom)) {
    [left, bottom, right, top] = [Infinity, Infinity, -Infinity, -Infinity];
    const hold = (x, y) => {
      [left, right, bottom, top] = [Math.min(left, x), Math.max(right, x), Math.min(bottom, y), Math.max(top, y)];
    };
    for (const robot of robots) for (const [, x, y] of robot.keyframes) hold(x, y);
    for (const task of tasks) for (const [x, y] of task.stops) hold(x, y);
    if (left > right) [left, bottom, right, top] = [0, 0, 1, 1];
  }
  const margin = Math.max(right - left, top - bottom, 1) * 0.04;
  return { left: left - margin, bottom: bottom - margin, right: right + margin, top: top + margin };
}

function sizeMap() {
  const wide = mapCanvas.parentElement.clientWidth;
  const shape = (area.top - area.bottom) / (area.right - area.left);
  mapCanvas.style.height = `${Math.round(clamp(wide * shape, 150, Math.max(340, window.innerHeight * 0.68)))}px`;
}

function drawMap(context, width, height) {
  scaleMap(width, height);
  if (mapView.follow && shown.robot !== null && mapView.zoom > 1) {
    const place = placeOf(robots[shown.robot], shown.t);
    if (place) [mapView.x, mapView.y] = place;
  }
  drawGround(context);
  drawWaits(context);
  drawResources(context, resourcesAt(shown.t));
  drawHeld(context);
  drawPlaces(context);
  const open = drawTasks(context);
  drawPlan(context);
  if ($("trails").checked) drawTrails(context);
  const states = drawRobots(context);
  drawScale(context, width, height);
  for (const [name, value] of Object.entries({ ...states, ...open })) {
    const text = String(value);
    if (counters[name].textContent !== text) counters[name].textContent = text;
  }
  describeMap(states, open);
}

function drawTasks(context) {
  const open = Object.fromEntries(PRIORITIES.map((name) => [name, 0]));
  const size = tasks.length > 1000 || mapView.width < 500 ? 3.5 : 5;
  tasks.forEach((task, index) => {
    const status = statusOf(index, shown.t);
    if ((status !== "open" && status !== "running") || task.stops.length === 0) return;
    const [x, y] = task.stops[0];
    drawTask(context, task.priority, status === "open", toX(x), toY(y), size);
    if (status === "open") open[task.priority] += 1;
  });
  return open;
}

// The stops of the selected task, or what the selected robot still goes to.
function drawPlan(context) {
  const route = [];
  if (shown.robot !== null) {
    const robot = robots[shown.robot];
    const coming = robot.bars.filter((bar) => bar[2] > shown.t).map((bar) => bar[0]);
    const place = placeOf(robot, shown.t);
    if (place) route.push(place);
    for (const index of [...new Set(coming)].slice(0, 5)) route.push(...tasks[index].stops);
  } else if (shown.task !== null) route.push(...tasks[shown.task].stops);
  drawRoute(context, route);
  drawStops(context, route.slice(shown.robot === null ? 0 : 1));
}

function drawTrails(context) {
  const back = Math.max(duration / 20, 30);
  context.lineWidth = 1.5;
  context.globalAlpha = 0.4;
  for (const robot of robots) {
    const place = placeOf(robot, shown.t);
    if (!place) continue;
    context.strokeStyle = colours[stateOf(robot, shown.t)];
    context.beginPath();
    context.moveTo(toX(place[0]), toY(place[1]));
    for (let at = lastAt(robot.keyframes, shown.t, first); at >= 0 && robot.keyframes[at][0] > shown.t - back; at -= 1) {
      context.lineTo(toX(robot.keyframes[at][1]), toY(robot.keyframes[at][2]));
    }
    context.stroke();
  }
  context.globalAlpha = 1;
}

function robotRadius() {
  const usual = robots.length > 500 ? 2.5 : robots.length > 120 ? 4 : 6;
  const small = Math.min(usual, Math.max(mapView.width / 100, 2.5));
  return clamp(small * Math.sqrt(mapView.zoom), small, 9);
}

function drawRobots(context) {
  const states = Object.fromEntries(Object.keys(STATES).map((name) => [name, 0]));
  const radius = robotRadius();
  const chosen = chosenRobot();
  const named = $("names").checked;
  const labels = [];
  robots.forEach((robot, index) => {
    const state = stateOf(robot, shown.t);
    states[state] += 1;
    const place = placeOf(robot, shown.t);
    if (!place) return;
    const [x, y] = [toX(place[0]), toY(place[1])];
    drawBody(context, state, x, y, radiusAt(index, shown.t), radius);
    drawRobot(context, state, x, y, radius, index === chosen);
    if (index === chosen || named) labels.push([robotName(index), x + radius + 8, y]);
  });
  drawNames(context, labels);
  return states;
}

// The robot that is selected, or that has the selected task at this moment.
function chosenRobot() {
  if (shown.robot !== null || shown.task === null) return shown.robot;
  return barsOf[shown.task].find((bar) => bar.from <= shown.t && shown.t < bar.to)?.robot ?? tasks[shown.task].robot;
}

let described = -1;
function describeMap(states, open) {
  if (shown.playing || described === shown.t) return;
  described = shown.t;
  const parts = Object.keys(STATES).filter((name) => states[name]).map((name) => `${states[name]} ${STATES[name].toLowerCase()}`);
  const waiting = PRIORITIES.reduce((sum, name) => sum + open[name], 0);
  mapCanvas.setAttribute("aria-label", `Map at ${clock(shown.t)}. Robots: ${parts.join(", ") || "none"}. ${plural(waiting, "open task")}.`);
}

// What is at a place of the canvas: a robot before a task.
function mapHit(px, py) {
  let best = { gap: 14 };
  const near = (kind, index, [x, y], bonus) => {
    const gap = Math.hypot(toX(x) - px, toY(y) - py) - bonus;
    if (gap < best.gap) best = { kind, index, gap };
  };
  robots.forEach((robot, index) => {
    const place = placeOf(robot, shown.t);
    if (place) near("robot", index, place, 3);
  });
  tasks.forEach((task, index) => {
    if (task.stops.length && ["open", "running"].includes(statusOf(index, shown.t))) near("task", index, task.stops[0], 0);
  });
  return best.kind ? best : null;
}

function mapTip(px, py) {
  const hit = mapHit(px, py);
  mapCanvas.style.cursor = hit ? "pointer" : "";
  if (!hit) return waitTip(px, py);
  if (hit.kind === "task") return `${taskName(hit.index)}\n${capital(tasks[hit.index].priority)} priority, ${statusOf(hit.index, shown.t)}`;
  const bar = barOf(robots[hit.index], shown.t);
  return `${robotName(hit.index)}\n${stateText(robots[hit.index], shown.t)}${bar ? `: ${taskName(bar[0])}` : ""}`;
}

function startMap() {
  readMap();
  for (const [name, text] of Object.entries(STATES)) {
    counters[name] = el("b", {}, "0");
    $("state-legend").append(legendItem(name, SYMBOLS[name] ?? "round", text, counters[name]));
  }
  for (const name of PRIORITIES) {
    counters[name] = el("b", {}, "0");
    $("priority-legend").append(legendItem(name, "diamond", `${capital(name)} task open`, counters[name]));
  }
  $("priority-legend").append(legendItem("normal", "diamond hollow", "Task under way"));
  if (data.chargers.length) $("priority-legend").append(legendItem("to_charger", "box", "Charger"));
  if (keepOut) $("priority-legend").append(legendItem("critical", "hatch", "Keep out"));
  sizeMap();
  fitMap();
  surface(mapCanvas, drawMap);
  window.addEventListener("resize", sizeMap);
  for (const id of ["trails", "names"]) $(id).addEventListener("change", changed);
  $("names").checked = robots.length <= 12;
  steerMap(mapTip, (px, py) => {
    const hit = mapHit(px, py);
    if (!hit) clearSelection();
    else if (hit.kind === "robot") selectRobot(hit.index);
    else selectTask(hit.index);
  });
}

function drawPlaces(context) {
  const places = data.places.filter(([, at]) => isInSight(at));
  context.fillStyle = colours.muted;
  [context.textAlign, context.textBaseline] = ["center", "top"];
  for (const [name, [x, y]] of places) {
    context.fillRect(toX(x) - 1.5, toY(y) - 1.5, 3, 3);
    if (places.length <= 40) context.fillText(name, toX(x), toY(y) + 9);
  }
  drawNames(context, data.levels.map(({ name, from }) => [name, toX(from) + 8, Math.max(toY(area.top), 0) + 12]));
}

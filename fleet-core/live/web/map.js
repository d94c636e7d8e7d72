// The map: robots glide from one known position to the next.

const area = { left: 0, bottom: 0, right: 10, top: 10 };
const GLIDE = 1.2 * PERIOD;
const reducedMotion = window.matchMedia("(prefers-reduced-motion: reduce)");
// Symbols grow with the text on a wall screen.
const symbolScale = () => (window.innerWidth < 2400 ? 1 : window.innerWidth / 1920);
let isFitted = false;

// An open floor grows to hold everything. Only "Fit" shrinks it, so that the picture stands still.
function growFloor() {
  const places = [...state.robots.values(), ...state.stops, ...(state.detail?.stops ?? [])].map(({ at }) => at).concat(data.chargers).filter(Boolean);
  if (data.map || places.length === 0) return;
  const before = JSON.stringify(area);
  if (!isFitted) Object.assign(area, { left: Infinity, bottom: Infinity, right: -Infinity, top: -Infinity });
  for (const [x, y] of places) {
    [area.left, area.right] = [Math.min(area.left, Math.floor(x - 2)), Math.max(area.right, Math.ceil(x + 2))];
    [area.bottom, area.top] = [Math.min(area.bottom, Math.floor(y - 2)), Math.max(area.top, Math.ceil(y + 2))];
  }
  if (mapView.zoom === 1 && (!isFitted || before !== JSON.stringify(area))) fitMap();
  isFitted = true;
}

function glideTo(robot, at) {
  if (!robot?.at || !at || reducedMotion.matches) return null;
  if (robot.at[0] === at[0] && robot.at[1] === at[1]) return robot.glide;
  return { from: shownPlace(robot, performance.now()), began: performance.now() };
}

function shownPlace({ at, glide }, now) {
  const share = glide ? (now - glide.began) / GLIDE : 1;
  return share >= 1 ? at : at.map((to, i) => glide.from[i] + (to - glide.from[i]) * share);
}

function drawMap(context, width, height) {
  if (!state.fleet) return;
  const scale = symbolScale();
  context.scale(scale, scale);
  scaleMap(width / scale, height / scale);
  context.save();
  clipToFloor(context);
  drawGround(context);
  drawResources(context, state.fleet?.resources ?? []);
  drawTraffic(context);
  context.fillStyle = colours.muted;
  for (const [, [x, y]] of data.places) context.fillRect(toX(x) - 1.5, toY(y) - 1.5, 3, 3);
  const size = state.stops.length > 200 || width < 500 ? 3.5 : 5;
  const stamp = stamper(context, size);
  for (const { priority, isOwned, at } of state.stops) {
    stamp(`${priority} ${isOwned}`, at, (pen) => drawTask(pen, priority, !isOwned, 0, 0, size));
  }
  for (const leg of state.detail?.route ?? []) drawRoute(context, leg);
  drawStops(context, (isPicking() ? draftPlaces() : state.detail?.stops?.map(({ at }) => at) ?? []).filter(Boolean));
  context.restore();
  drawScale(context, mapView.width / 2, mapView.height);
  drawRobots(context);
}

// Copying a symbol that was drawn once to whole pixels is much quicker than drawing its path.
// Returns a function that copies a symbol to a place, and calls `draw(pen)` if the symbol is new.
const stamps = new Map();
function stamper(context, radius) {
  const ratio = context.getTransform().a;
  const half = Math.ceil((radius + 2) * ratio);
  const style = `${radius} ${colours.floor} ${ratio.toFixed(1)}`;
  const pictures = stamps.get(style) ?? stamps.set(style, {}).get(style);
  const corner = (centre) => (Math.round(centre * ratio) - half) / ratio;
  return (symbol, [x, y], draw) => {
    if (!pictures[symbol]) {
      const pen = new OffscreenCanvas(2 * half, 2 * half).getContext("2d");
      pen.setTransform(ratio, 0, 0, ratio, half, half);
      draw(pen);
      pictures[symbol] = pen.canvas.transferToImageBitmap();
    }
    context.drawImage(pictures[symbol], corner(toX(x)), corner(toY(y)), (2 * half) / ratio, (2 * half) / ratio);
  };
}

function drawRobots(context) {
  const now = performance.now();
  const isCrowded = state.robots.size > 120;
  const radius = Math.min(Math.round((isCrowded || mapView.width < 500 ? 4 : 6) * Math.sqrt(mapView.zoom)), 9);
  const shown = [];
  for (const robot of state.robots.values()) {
    const at = shownPlace(robot, now);
    if (!at || !isShown(at)) continue;
    if (at !== robot.at) changed();
    shown.push({ robot, at, x: toX(at[0]), y: toY(at[1]), isChosen: isSelected("robot", robot.name) || state.detail?.robot === robot.name });
  }
  for (const { robot, x, y } of shown) drawBody(context, robot.symbol, x, y, radiusOf(robot.name), radius);
  drawHeadings(context, shown, radius);
  const stamp = stamper(context, radius);
  for (const { robot, at, x, y, isChosen } of shown) {
    // Paths move more smoothly, so a small fleet gets them.
    if (isChosen || !isCrowded) drawRobot(context, robot.symbol, x, y, radius, isChosen);
    else stamp(robot.symbol, at, (pen) => drawRobot(pen, robot.symbol, 0, 0, radius, false));
  }
  for (const { robot, x, y } of shown) if (robot.health) drawBadge(context, LEVELS[robot.health].colour, x - radius, y - radius);
  drawLabels(context, shown, radius);
}

// A tip that points where the robot faces.
function drawHeadings(context, shown, radius) {
  for (const { robot: { heading, symbol }, x, y } of shown.filter(({ robot }) => robot.heading !== undefined)) {
    context.fillStyle = colours[symbol];
    context.beginPath();
    for (const [turn, length] of [[-55, radius], [0, 2 * radius], [55, radius]]) {
      const angle = ((heading + turn) * Math.PI) / 180;
      context.lineTo(x + length * Math.cos(angle), y - length * Math.sin(angle));
    }
    context.fill();
  }
}

// A small triangle: a health check is not OK.
function drawBadge(context, colour, x, y) {
  Object.assign(context, { fillStyle: colours[colour], strokeStyle: colours.surface, lineWidth: 1 });
  context.beginPath();
  for (const [dx, dy] of [[0, -5], [4.5, 3], [-4.5, 3]]) context.lineTo(x + dx, y + dy);
  context.closePath();
  context.fill();
  context.stroke();
}

function renderMap() {
  growFloor();
  renderLevels();
  const robots = [...state.robots.values()];
  const totals = new Map(["idle", "travelling", "working"].map((condition) => [condition, 0]));
  for (const { condition } of robots) totals.set(condition, (totals.get(condition) ?? 0) + 1);
  const order = (condition) => Object.keys(CONDITIONS).indexOf(condition);
  const item = ([condition, total]) => legendItem(symbolOf(condition), shapeOf(symbolOf(condition)), capital(condition), el("b", {}, total));
  update($("legend"),
    [...totals].sort(([a], [b]) => order(a) - order(b)).map(item),
    legendItem("normal", "diamond", "Open task"), legendItem("normal", "diamond hollow", "Assigned or running"),
    data.chargers.length ? legendItem("to_charger", "box", "Charger") : null,
    state.fleet.floor ? legendItem("travel", "box", "Reserved area") : null,
    keepOut ? legendItem("critical", "hatch", "Keep out") : null,
    robots.some(({ health }) => health) ? legendItem("high", "triangle", "Health") : null);
  const isOutside = ({ at }) => at && data.map && !isWithin(wholeMap(), at);
  const missing = [
    [robots.filter(({ at }) => !at).length + expectedRobots() - robots.length, "robot", "without a position"],
    [robots.filter(isOutside).length, "robot", "outside the map"],
    [state.fleet.active - state.stops.length, "task", "not drawn"],
  ];
  update($("not-drawn"), missing.filter(([total]) => total > 0).map(([total, what, why]) => `${plural(total, what)} ${why}`).join(" · "));
  changed();
}

// The nearest of `things` to a place on the canvas, if it is near enough.
function nearest(things, placeOf, px, py) {
  let best = { gap: 14 };
  for (const thing of things) {
    const at = placeOf(thing);
    const gap = at && isShown(at) ? Math.hypot(toX(at[0]) - px, toY(at[1]) - py) : Infinity;
    if (gap < best.gap) best = { thing, gap };
  }
  return best.thing;
}

function mapHit(px, py) {
  const robot = nearest(state.robots.values(), (one) => shownPlace(one, performance.now()), px, py);
  if (robot) return { kind: "robot", name: robot.name, text: [activityText(robot), ...remarks(robot)].join(", ") };
  const stop = nearest(state.stops, ({ at }) => at, px, py);
  return stop && { kind: "task", name: stop.name, text: `${capital(stop.priority)} priority` };
}

function hoverMap(px, py) {
  const hit = !isPicking() && mapHit(px, py);
  mapCanvas.style.cursor = hit ? "pointer" : isPicking() ? "crosshair" : "";
  return hit && `${hit.name}\n${hit.text}`;
}

const pointAt = (px, py) => [mapView.x + (px - mapView.width / 2) / mapView.scale, mapView.y - (py - mapView.height / 2) / mapView.scale];

function clickMap(px, py) {
  const hit = mapHit(px, py);
  if (!isPicking()) return select(hit?.kind, hit?.name);
  const point = pointAt(px, py);
  if (isShown(point)) pickOnMap(point, nearest(data.places, ([, at]) => at, px, py)?.[0]);
}

const isOneColumn = () => window.matchMedia("(max-width: 899px)").matches;

// On a narrow screen the page is one column, and details and forms cover its lower half.
function keepMapInSight() {
  if (isOneColumn()) $("map-frame").scrollIntoView();
}

function startMap() {
  surface(mapCanvas, drawMap);
  steerMap(hoverMap, clickMap);
  fitMap();
  $("names").addEventListener("change", changed);
  $("map-fit").addEventListener("click", () => { isFitted = false; });
}

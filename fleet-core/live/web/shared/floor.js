// The floor: its view, its gestures, and the symbols on it. The page defines `area`, `wallsCorner()`, and `map`, `chargers`, `places` and `levels` in `data`.

const SYMBOLS = { broken: "cross", cut_off: "ring" };
const mapCanvas = $("map");
const mapView = { follow: false, zoom: 1, x: 0, y: 0, scale: 1, width: 0, height: 0 };

// The walls, one pixel a cell; drawn anew only when the theme changes.
let walls = null;
// The keep-out areas, in cells from the upper left corner. `null` if the map has none.
let keepOut = null;

// Call this whenever `data.map` is new. In its rows `.` is free, `k` is a keep-out area, and anything else is a wall.
function readMap() {
  walls = keepOut = null;
  data.map?.rows.forEach((row, y) => {
    for (const run of row.matchAll(/k+/g)) (keepOut ??= new Path2D()).rect(run.index, y, run[0].length, 1);
  });
}

function wallPicture() {
  if (walls && walls.colour === colours.wall) return walls;
  const { columns, rows } = data.map;
  walls = document.createElement("canvas");
  walls.colour = colours.wall;
  [walls.width, walls.height] = [Math.max(columns, 1), Math.max(rows.length, 1)];
  const pen = walls.getContext("2d");
  pen.fillStyle = colours.wall;
  rows.forEach((row, y) => {
    for (const run of row.matchAll(/[^.k]+/g)) pen.fillRect(run.index, y, run[0].length, 1);
  });
  return walls;
}

const toX = (x) => (x - mapView.x) * mapView.scale + mapView.width / 2;
const toY = (y) => (mapView.y - y) * mapView.scale + mapView.height / 2;

function fitMap() {
  Object.assign(mapView, { zoom: 1, x: (area.left + area.right) / 2, y: (area.bottom + area.top) / 2 });
  changed();
}

function zoomMap(factor, px = mapView.width / 2, py = mapView.height / 2) {
  const before = mapView.scale;
  const zoom = clamp(mapView.zoom * factor, 1, 60);
  const scale = (before / mapView.zoom) * zoom;
  mapView.x += (px - mapView.width / 2) * (1 / before - 1 / scale);
  mapView.y -= (py - mapView.height / 2) * (1 / before - 1 / scale);
  Object.assign(mapView, { zoom, scale });
  keepInside();
  changed();
}

function keepInside() {
  mapView.x = clamp(mapView.x, area.left, area.right);
  mapView.y = clamp(mapView.y, area.bottom, area.top);
}

function scaleMap(width, height) {
  Object.assign(mapView, { width, height });
  mapView.scale = Math.min(width / (area.right - area.left), height / (area.top - area.bottom)) * mapView.zoom;
}

function drawGround(context) {
  if (data.map) {
    context.imageSmoothingEnabled = mapView.scale * data.map.cell < 1;
    const [[left, top], size] = [wallsCorner(), data.map.cell * mapView.scale];
    context.drawImage(wallPicture(), toX(left), toY(top), data.map.columns * size, data.map.rows.length * size);
    drawKeepOut(context);
  }
  context.strokeStyle = colours.line;
  context.strokeRect(toX(area.left) + 0.5, toY(area.top) + 0.5, (area.right - area.left) * mapView.scale - 1, (area.top - area.bottom) * mapView.scale - 1);
  for (const [x, y] of data.chargers) {
    const size = 11;
    context.fillStyle = colours.surface;
    context.strokeStyle = colours.to_charger;
    context.lineWidth = 1.5;
    context.beginPath();
    context.roundRect(toX(x) - size / 2, toY(y) - size / 2, size, size, 3);
    context.fill();
    context.stroke();
    context.beginPath();
    context.moveTo(toX(x) + 1.5, toY(y) - 4);
    context.lineTo(toX(x) - 2, toY(y) + 0.8);
    context.lineTo(toX(x) + 2, toY(y) - 0.8);
    context.lineTo(toX(x) - 1.5, toY(y) + 4);
    context.stroke();
  }
}

// Hatched, so that they do not look like walls.
function drawKeepOut(context) {
  if (!keepOut) return;
  const size = data.map.cell * mapView.scale;
  const [path, [left, top]] = [new Path2D(), wallsCorner()];
  path.addPath(keepOut, new DOMMatrix([size, 0, 0, size, toX(left), toY(top)]));
  context.save();
  Object.assign(context, { fillStyle: hatching(), globalAlpha: 0.5 });
  context.fill(path);
  context.restore();
}

function hatching() {
  if (!patterns.has("keep out")) {
    const pen = new OffscreenCanvas(6, 6).getContext("2d");
    pen.fillStyle = colours.critical;
    for (let k = 0; k < 6; k += 1) pen.fillRect(k, 5 - k, 1, 1);
    patterns.set("keep out", pen.createPattern(pen.canvas, "repeat"));
  }
  return patterns.get("keep out");
}

function diamond(context, x, y, size) {
  context.beginPath();
  context.moveTo(x, y - size);
  context.lineTo(x + size, y);
  context.lineTo(x, y + size);
  context.lineTo(x - size, y);
  context.closePath();
}

function drawTask(context, priority, isOpen, x, y, size) {
  diamond(context, x, y, priority === "critical" ? size + 1.5 : size);
  context.lineWidth = isOpen ? 1 : 1.5;
  context.fillStyle = isOpen ? colours[priority] : colours.floor;
  context.strokeStyle = isOpen ? colours.surface : colours[priority];
  context.fill();
  context.stroke();
}

function drawRoute(context, route) {
  context.strokeStyle = colours.accent;
  context.lineWidth = 1.5;
  context.setLineDash([5, 4]);
  context.beginPath();
  route.forEach(([x, y], i) => (i ? context.lineTo(toX(x), toY(y)) : context.moveTo(toX(x), toY(y))));
  context.stroke();
  context.setLineDash([]);
}

function drawStops(context, stops) {
  context.textAlign = "center";
  context.textBaseline = "middle";
  stops.forEach(([x, y], i) => {
    context.fillStyle = colours.accent;
    context.beginPath();
    context.arc(toX(x), toY(y), 8, 0, 7);
    context.fill();
    context.fillStyle = colours.surface;
    context.font = `600 11px ${FONT.slice(5)}`;
    context.fillText(i + 1, toX(x), toY(y) + 0.5);
  });
  context.font = FONT;
}

// A room is a list of x, y, and the metres that a robot holds around the line that ends there.
// All capsules are one path that turns one way, so the floor is no darker where they overlap.
function drawRooms(context, rooms) {
  context.save();
  context.beginPath();
  for (const room of rooms) {
    room.forEach((to, k) => {
      // In a lift, a robot holds only the ends.
      const from = k > 0 && levelAt(room[k - 1]) === levelAt(to) ? room[k - 1] : to;
      const [ax, ay, bx, by] = [toX(from[0]), toY(from[1]), toX(to[0]), toY(to[1])];
      const [radius, side] = [Math.max(to[2] * mapView.scale, 1.5), Math.atan2(by - ay, bx - ax) + Math.PI / 2];
      context.moveTo(ax + radius * Math.cos(side), ay + radius * Math.sin(side));
      context.arc(ax, ay, radius, side, side + Math.PI);
      context.arc(bx, by, radius, side - Math.PI, side);
    });
  }
  Object.assign(context, { fillStyle: colours.travel, globalAlpha: 0.2 });
  context.fill();
  context.restore();
}

// The disc that a robot takes up, to scale, where that is larger than its dot. A robot of unknown size has none.
function drawBody(context, state, x, y, metres, dot) {
  const radius = (metres ?? 0) * mapView.scale;
  if (radius <= dot + 1) return;
  context.beginPath();
  context.arc(x, y, radius, 0, 7);
  Object.assign(context, { fillStyle: colours[state], strokeStyle: colours[state], lineWidth: 1, globalAlpha: 0.3 });
  context.fill();
  context.globalAlpha = 1;
  context.stroke();
}

function drawRobot(context, state, x, y, radius, chosen) {
  context.beginPath();
  context.arc(x, y, radius, 0, 7);
  const hollow = state === "cut_off" || state === "broken";
  context.fillStyle = hollow ? colours.floor : colours[state];
  context.strokeStyle = hollow ? colours[state] : colours.surface;
  context.lineWidth = radius < 4 ? 0.8 : hollow ? 2 : 1.5;
  context.fill();
  context.stroke();
  if (state === "broken") {
    const arm = radius + 2;
    context.lineWidth = radius < 4 ? 1.5 : 2.5;
    context.beginPath();
    context.moveTo(x - arm, y - arm);
    context.lineTo(x + arm, y + arm);
    context.moveTo(x + arm, y - arm);
    context.lineTo(x - arm, y + arm);
    context.stroke();
  }
  if (chosen) {
    context.strokeStyle = colours.accent;
    context.lineWidth = 2;
    context.beginPath();
    context.arc(x, y, radius + 5, 0, 7);
    context.stroke();
  }
}

// Text with a rim, so that it can be read on walls.
function drawNames(context, labels, colour = colours.ink) {
  context.textAlign = "left";
  context.textBaseline = "middle";
  context.strokeStyle = colours.floor;
  context.lineWidth = 3;
  context.lineJoin = "round";
  context.fillStyle = colour;
  for (const [text, x, y] of labels) {
    context.strokeText(text, x, y);
    context.fillText(text, x, y);
  }
}

function drawScale(context, width, height) {
  const length = niceStep((width / mapView.scale) * 0.24, 1) / 2;
  const pixels = length * mapView.scale;
  const text = `${count(length)} m`;
  context.textAlign = "left";
  context.textBaseline = "alphabetic";
  context.fillStyle = colours.floor;
  context.globalAlpha = 0.85;
  context.fillRect(8, height - 30, Math.max(pixels, context.measureText(text).width) + 12, 24);
  context.globalAlpha = 1;
  context.fillStyle = colours.muted;
  context.fillRect(14, height - 11, pixels, 1.5);
  context.fillText(text, 14, height - 15);
}

// Buttons, pointer and keys. `hover` and `click` get a place on the canvas.
function steerMap(hover, click) {
  $("map-in").addEventListener("click", () => zoomMap(1.5));
  $("map-out").addEventListener("click", () => zoomMap(1 / 1.5));
  $("map-fit").addEventListener("click", fitMap);
  // A page may draw the whole map enlarged.
  const inView = (pixels) => (pixels * mapView.width) / mapCanvas.clientWidth;
  gestures(mapCanvas, {
    drag(dx, dy) {
      mapView.follow = false;
      mapView.x -= inView(dx) / mapView.scale;
      mapView.y += inView(dy) / mapView.scale;
      keepInside();
      changed();
    },
    zoom: (factor, px, py) => zoomMap(factor, inView(px), inView(py)),
    hover: (px, py) => hover(inView(px), inView(py)),
    click: (px, py) => click(inView(px), inView(py)),
  });
  mapCanvas.addEventListener("keydown", (event) => {
    const moves = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, 1], ArrowDown: [0, -1] };
    const move = moves[event.key];
    if (move && mapView.zoom > 1) {
      mapView.x += (move[0] * 40) / mapView.scale;
      mapView.y += (move[1] * 40) / mapView.scale;
      keepInside();
      changed();
    } else if (event.key === "+" || event.key === "=") zoomMap(1.5);
    else if (event.key === "-") zoomMap(1 / 1.5);
    else return;
    event.preventDefault();
    event.stopPropagation();
  });
}

const isInSight = ([x, y]) => toX(x) >= 0 && toX(x) <= mapView.width && toY(y) >= 0 && toY(y) <= mapView.height;

const placeName = (at) => data.places.find(([, [x, y]]) => x === at[0] && y === at[1])?.[0];

const levelAt = (at) => data.levels.findLast(({ from }) => from <= at[0]);

// A point in the coordinates of its level.
function pointText(at, digits = 1) {
  const level = levelAt(at);
  return [(at[0] - (level?.shift ?? 0)).toFixed(digits), (at[1] - (level?.rise ?? 0)).toFixed(digits), level?.name].filter(Boolean).join(", ");
}

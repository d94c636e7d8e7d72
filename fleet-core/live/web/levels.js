// The floor of the site. Its levels lie side by side in one plane, and the map shows one of them, or all.

const ALL_LEVELS = -1;
let shownLevel = 0;
// The keep-out areas, in cells from the upper left corner. `null` if the map has none.
let keepOut = null;

const wallsLeft = () => data.map.left;
const isWithin = ({ left, bottom, right, top }, [x, y]) => x >= left && x <= right && y >= bottom && y <= top;
const showsOneLevel = () => data.levels.length > 1 && shownLevel !== ALL_LEVELS;
const isOnShownLevel = (at) => !showsOneLevel() || levelAt(at) === data.levels[shownLevel];
const isShown = (at) => isOnShownLevel(at) && isInSight(at);

function wholeMap() {
  const { left, bottom, columns, rows, cell } = data.map;
  return { left, bottom, right: left + columns * cell, top: bottom + rows.length * cell };
}

function takeFloor() {
  walls = keepOut = null;
  if (!data.map) return;
  data.map.rows.forEach((row, y) => {
    for (const run of row.matchAll(/k+/g)) (keepOut ??= new Path2D()).rect(run.index, y, run[0].length, 1);
  });
  showLevel(shownLevel < data.levels.length ? shownLevel : 0);
}

function showLevel(level) {
  const before = JSON.stringify(area);
  shownLevel = level;
  Object.assign(area, wholeMap());
  if (showsOneLevel()) {
    const { shift } = data.levels[level];
    area.left += shift - data.levels[0].shift;
    area.right += shift - data.levels.at(-1).shift;
  }
  if (before !== JSON.stringify(area)) fitMap();
}

function bringIntoSight(at) {
  if (!isOnShownLevel(at)) {
    showLevel(Math.max(data.levels.indexOf(levelAt(at)), 0));
    renderLevels();
  } else if (!isInSight(at)) [mapView.x, mapView.y] = at;
}

function renderLevels() {
  const levels = [...state.robots.values()].map(({ at }) => at && levelAt(at));
  const button = (k, ...content) => {
    const click = () => {
      showLevel(k);
      renderLevels();
    };
    return el("button", { type: "button", "aria-pressed": String(k === shownLevel), click }, ...content);
  };
  const one = (level, k) => {
    const robots = levels.filter((other) => other === level).length;
    return button(k, el("span", { title: level.name }, shortened(level.name)), " ", el("small", { title: plural(robots, "robot") }, robots));
  };
  update($("levels"), data.levels.length > 1 ? [...data.levels.map(one), button(ALL_LEVELS, "All")] : []);
}

function clipToLevel(context) {
  if (!showsOneLevel()) return;
  context.beginPath();
  context.rect(toX(area.left), 0, (area.right - area.left) * mapView.scale, mapView.height);
  context.clip();
}

// Hatched, so that they do not look like walls.
function drawKeepOut(context) {
  if (!keepOut) return;
  const size = data.map.cell * mapView.scale;
  const path = new Path2D();
  path.addPath(keepOut, new DOMMatrix([size, 0, 0, size, toX(data.map.left), toY(area.top)]));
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

// The floor of the site. Its levels lie side by side in one plane, and the map shows one of them, or all.

const ALL_LEVELS = -1;
let shownLevel = 0;

// Around the floor, the map shows this many metres of its walls.
const RIM = 0.25;

const wallsCorner = () => [data.map.left, wholeMap().top];
const isWithin = ({ left, bottom, right, top }, [x, y]) => x >= left && x <= right && y >= bottom && y <= top;
const showsOneLevel = () => data.levels.length > 1 && shownLevel !== ALL_LEVELS;
const isOnShownLevel = (at) => !showsOneLevel() || levelAt(at) === data.levels[shownLevel];
const isShown = (at) => isOnShownLevel(at) && isInSight(at);

function wholeMap() {
  const { left, bottom, columns, rows, cell } = data.map;
  return { left, bottom, right: left + columns * cell, top: bottom + rows.length * cell };
}

// The smallest box around the free floor between two x. A map may have a wide border of walls or of unknown space.
function floorBetween(from, to) {
  const [whole, { cell, rows }] = [wholeMap(), data.map];
  const [first, last] = [from, to].map((x) => clamp(Math.round((x - whole.left) / cell), 0, data.map.columns));
  const box = { left: Infinity, bottom: Infinity, right: -Infinity, top: -Infinity };
  rows.forEach((row, k) => {
    const cells = row.slice(first, last);
    const begin = cells.search(/[.k]/);
    if (begin < 0) return;
    const end = Math.max(cells.lastIndexOf("."), cells.lastIndexOf("k")) + 1;
    box.left = Math.min(box.left, whole.left + (first + begin) * cell - RIM);
    box.right = Math.max(box.right, whole.left + (first + end) * cell + RIM);
    box.top = Math.max(box.top, whole.top - k * cell + RIM);
    box.bottom = whole.top - (k + 1) * cell - RIM;
  });
  if (box.left === Infinity) return whole;
  return { left: Math.max(box.left, whole.left), bottom: Math.max(box.bottom, whole.bottom), right: Math.min(box.right, whole.right), top: Math.min(box.top, whole.top) };
}

function takeFloor() {
  readMap();
  if (data.map) showLevel(shownLevel < data.levels.length ? shownLevel : 0);
}

function showLevel(level) {
  const before = JSON.stringify(area);
  shownLevel = level;
  const [from, to] = showsOneLevel() ? [data.levels[level].from, data.levels[level + 1]?.from] : [];
  Object.assign(area, floorBetween(from ?? -Infinity, to ?? Infinity));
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

function clipToFloor(context) {
  if (!data.map) return;
  context.beginPath();
  context.rect(toX(area.left), toY(area.top), (area.right - area.left) * mapView.scale, (area.top - area.bottom) * mapView.scale);
  context.clip();
}

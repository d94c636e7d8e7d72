// The floor of the site. Its levels lie side by side in one plane, and the map shows one of them, or all.

const ALL_LEVELS = -1;
let shownLevel = 0;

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
  readMap();
  if (data.map) showLevel(shownLevel < data.levels.length ? shownLevel : 0);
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

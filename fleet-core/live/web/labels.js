// The text on the map. A label takes the first free side of its subject, and is left out if all would cover a robot or another label.

const LINE = 13;
// More labels of one kind would hide the map. Zooming in brings them back.
const MOST_LABELS = { silent: 30, standing: 10, resources: 40, places: 40 };

function drawLabels(context, shown, radius) {
  const taken = shown.map(({ x, y }) => [x - radius, y - radius, x + radius, y + radius]);
  const isFree = ([left, top, right, bottom]) => left >= 0 && right <= mapView.width && top >= 0 && bottom <= mapView.height &&
    taken.every((other) => left >= other[2] || right <= other[0] || top >= other[3] || bottom <= other[1]);
  // `gap` is the distance from the subject's centre, sideways and upwards.
  const place = ({ text, x, y, gap: [dx, dy], isNeeded, isPlace }) => {
    const { width } = context.measureText(text);
    const beside = [[x + dx, y - LINE / 2], [x - dx - width, y - LINE / 2]];
    const stacked = [x - width / 2, x - dx, x + dx - width].flatMap((left) => [[left, y + dy], [left, y - dy - LINE]]);
    // Beside a robot, the name of a place would pass for that of the robot.
    const sides = isPlace ? stacked : [...beside, ...stacked];
    const boxes = sides.map(([left, top]) => [left, top, left + width, top + LINE]);
    const box = boxes.find(isFree) ?? (isNeeded && boxes[Number(x > mapView.width / 2)]);
    if (box) taken.push(box);
    return box ? [[text, box[0], box[1] + LINE / 2]] : [];
  };
  const [urgent, others] = robotLabels(shown, radius);
  drawNames(context, [...levelLabels(), ...urgent].flatMap(place));
  drawNames(context, resourceLabels().flatMap(place), colours.muted);
  drawNames(context, others.flatMap(place));
  context.font = `italic ${FONT}`;
  drawNames(context, placeLabels().flatMap(place), colours.muted);
  context.font = FONT;
}

const few = (labels, kind) => (labels.length <= MOST_LABELS[kind] ? labels : []);

// Those of the robots that are selected or need a person, and the others. A robot in a queue goes on by itself.
function robotLabels(shown, radius) {
  const gap = Array(2).fill(2 * radius + 2);
  const label = (withState) => ({ robot, x, y, isChosen }) => (
    { text: `${shortened(robot.name)}${withState && stands(robot) ? ` · ${activityText(robot)}` : ""}`, x, y, gap, isNeeded: isChosen });
  const silent = few(shown.filter(({ robot }) => robot.silence !== null), "silent");
  const standing = few(shown.filter(({ robot }) => robot.silence === null && stands(robot) && !robot.condition.startsWith("waiting")), "standing");
  const urgent = new Set([...shown.filter(({ isChosen }) => isChosen), ...silent, ...standing]);
  return [[...urgent].map(label(true)), $("names").checked ? shown.filter((one) => !urgent.has(one)).map(label(false)) : []];
}

function levelLabels() {
  if (showsOneLevel()) return [];
  const label = ({ name, shift }) => ({ text: name, x: toX(area.left + shift - data.levels[0].shift), y: Math.max(toY(area.top), 0) + LINE, gap: [8, 0] });
  return data.levels.map(label).filter(({ x }) => x < mapView.width);
}

function resourceLabels() {
  const label = (name) => ([left, bottom, right, top]) => {
    const at = [(left + right) / 2, (bottom + top) / 2];
    const gap = [right - left, top - bottom].map((metres) => Math.max(metres * mapView.scale, 16) / 2 + 4);
    return isShown(at) ? [{ text: shortened(name), x: toX(at[0]), y: toY(at[1]), gap }] : [];
  };
  return few((state.fleet.resources ?? []).flatMap(({ name, areas }) => areas.flatMap(label(name))), "resources");
}

// A place in a resource goes by the name of that.
function placeLabels() {
  const areas = (state.fleet.resources ?? []).flatMap((resource) => resource.areas).filter(([left, , right]) => (right - left) * mapView.scale < 40);
  const isAlone = (at) => !areas.some(([left, bottom, right, top]) => isWithin({ left, bottom, right, top }, at));
  const places = few(data.places.filter(([, at]) => isShown(at)), "places").filter(([, at]) => isAlone(at));
  return places.map(([name, [x, y]]) => ({ text: shortened(name), x: toX(x), y: toY(y), gap: [9, 9], isPlace: true }));
}

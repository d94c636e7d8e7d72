// Traffic control: granted and closed floor, and who waits for whom.

const WAITS_SHOWN = 8;

// In metres. Only traffic control knows each robot's own.
function radiusOf(name) {
  const rooms = state.fleet.floor?.rooms ?? {};
  return Object.hasOwn(rooms, name) ? rooms[name][0] : data.radius;
}

// A robot glides from where the answer before had it. Without the room of that answer too, it would seem to have left its own.
let lastFloors = [];
function shownRooms(floor) {
  if (floor !== lastFloors[0]) lastFloors = [floor, ...lastFloors.slice(0, 1)];
  const now = performance.now();
  const glides = ([name]) => now - state.robots.get(name)?.glide?.began < GLIDE;
  const before = Object.entries(lastFloors[1]?.rooms ?? {}).filter(glides);
  return [...Object.entries(floor.rooms ?? {}), ...before].map(([, [, room]]) => room);
}

function drawTraffic(context) {
  const { floor } = state.fleet;
  if (!floor) return;
  const stroke = (ways) => {
    context.beginPath();
    for (const way of ways) way.forEach(([x, y], i) => (i ? context.lineTo(toX(x), toY(y)) : context.moveTo(toX(x), toY(y))));
    context.stroke();
  };
  context.save();
  context.globalAlpha = 0.3;
  context.fillStyle = colours.broken;
  const box = ([left, bottom, right, top]) => [toX(left), toY(top), (right - left) * mapView.scale, (top - bottom) * mapView.scale];
  for (const [, closed] of floor.closures) context.fillRect(...box(closed));
  const drawn = draftClosure();
  if (drawn) {
    context.fillRect(...box(drawn));
    Object.assign(context, { strokeStyle: colours.broken, lineWidth: 2, globalAlpha: 1 });
    context.strokeRect(...box(drawn));
    context.globalAlpha = 0.3;
  }
  drawRooms(context, shownRooms(floor));
  Object.assign(context, { strokeStyle: colours.travel, lineWidth: 1.5, lineCap: "round", lineJoin: "round" });
  stroke(floor.ways);
  Object.assign(context, { strokeStyle: colours.high, lineWidth: 2, globalAlpha: 1 });
  stroke(floor.waits.map(({ robot, other }) => [robot, other].map((name) => state.robots.get(name)?.at)).filter((ends) => ends.every(Boolean)));
  context.strokeStyle = colours.broken;
  context.setLineDash([5, 4]);
  for (const [robot, [x, y, metres]] of floor.sightings ?? []) {
    stroke([[state.robots.get(robot)?.at ?? [x, y], [x, y]]]);
    context.beginPath();
    context.arc(toX(x), toY(y), Math.max(metres * mapView.scale, 6), 0, 7);
    context.stroke();
  }
  context.restore();
}

function renderTraffic() {
  const { floor } = state.fleet;
  $("traffic-panel").hidden = !floor;
  if (!floor) return;
  const { ways, waits, closures, sightings = [], caught = [] } = floor;
  const wait = ({ robot, seconds, other, why }) => el("li", { "data-key": `robot ${robot}` },
    robotLink(robot), other ? [" waits for ", robotLink(other)] : ` ${why ?? "waits"}`, " ", el("small", {}, `(${roughly(seconds)})`));
  update($("traffic"),
    el("li", { "data-key": "all" }, `${plural(ways.length, "robot")} on a reserved path, ${count(waits.length)} waiting`),
    closures.map(([name]) => el("li", { "data-key": `closure ${name}` }, mark("broken", "box", `${name} is closed`), " ", openButton(name))),
    caught.map(([robot, name]) => el("li", { "data-key": `caught ${robot} ${name}` }, robotLink(robot), ` is inside ${name}, or may be too near to stop`)),

    sightings.slice(0, WAITS_SHOWN).map(([robot, [x, y]], k) => el("li", { "data-key": `sighting ${k}` }, robotLink(robot), ` may be at ${placeText([x, y])}`)),
    waits.slice(0, WAITS_SHOWN).map(wait));
}

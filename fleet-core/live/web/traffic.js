// Traffic control: granted and closed floor, and who waits for whom.

const WAITS_SHOWN = 8;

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
  for (const [, [left, bottom, right, top]] of floor.closures) {
    context.fillRect(toX(left), toY(top), (right - left) * mapView.scale, (top - bottom) * mapView.scale);
  }
  Object.assign(context, { strokeStyle: colours.travel, lineWidth: Math.max(0.5 * mapView.scale, 3), lineCap: "round", lineJoin: "round" });
  stroke(floor.ways);
  Object.assign(context, { strokeStyle: colours.high, lineWidth: 2, globalAlpha: 1 });
  stroke(floor.waits.map(({ robot, other }) => [robot, other].map((name) => state.robots.get(name)?.at)).filter((ends) => ends.every(Boolean)));
  context.restore();
}

function renderTraffic() {
  const { floor } = state.fleet;
  $("traffic-panel").hidden = !floor;
  if (!floor) return;
  const { ways, waits, closures } = floor;
  const wait = ({ robot, seconds, other, why }) => el("li", { "data-key": `robot ${robot}` },
    robotLink(robot), other ? [" waits for ", robotLink(other)] : ` ${why ?? "waits"}`, " ", el("small", {}, `(${roughly(seconds)})`));
  update($("traffic"),
    el("li", { "data-key": "all" }, `${count(ways.length)} with a granted way, ${count(waits.length)} waiting`),
    closures.map(([name]) => el("li", { "data-key": `closure ${name}` }, mark("broken", "box", `${name} is closed`), " ", openButton(name))),
    waits.slice(0, WAITS_SHOWN).map(wait));
}

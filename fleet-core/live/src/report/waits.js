// Where robots waited for floor, over the whole run. A wait is [x, y, seconds].

const longestWait = data.waits.reduce((most, [, , seconds]) => Math.max(most, seconds), 0);
const waitRadius = () => Math.max(0.5 * mapView.scale, 3);

function drawWaits(context) {
  if (!$("waits").checked) return;
  context.fillStyle = colours.broken;
  for (const [x, y, seconds] of data.waits) {
    // The root keeps short waits visible beside one long jam.
    context.globalAlpha = 0.7 * Math.sqrt(seconds / longestWait);
    context.beginPath();
    context.arc(toX(x), toY(y), waitRadius(), 0, 7);
    context.fill();
  }
  context.globalAlpha = 1;
}

function waitTip(px, py) {
  const wait = $("waits").checked && data.waits.find(([x, y]) => Math.hypot(toX(x) - px, toY(y) - py) <= waitRadius());
  return wait ? `${pointText(wait)}\nRobots waited here for ${span(wait[2])}` : null;
}

function startWaits() {
  if (longestWait === 0) return;
  $("waits-choice").hidden = false;
  $("waits").checked = true;
  $("waits").addEventListener("change", changed);
  $("priority-legend").append(legendItem("broken", "round", `Time lost in the whole run, up to ${span(longestWait)} at one place`));
}

// Resources on the map and in a list: who holds each, and who waits.

const QUEUE_SHOWN = 6;
const resourceColour = ({ holders, waiting }) => (waiting.length ? "high" : holders.length ? "work" : "idle");

function drawResources(context, resources) {
  context.save();
  context.lineWidth = 1.5;
  for (const resource of resources) {
    context.fillStyle = context.strokeStyle = colours[resourceColour(resource)];
    for (const [left, bottom, right, top] of resource.areas) {
      // Large enough to show around a robot.
      const [width, height] = [right - left, top - bottom].map((metres) => Math.max(metres * mapView.scale, 16));
      const box = [toX((left + right) / 2) - width / 2, toY((bottom + top) / 2) - height / 2, width, height];
      context.globalAlpha = 0.2;
      context.fillRect(...box);
      context.globalAlpha = 1;
      context.strokeRect(...box);
    }
  }
  context.restore();
}

// `buttons` are the orders that a page has for the resource.
function resourceItem(resource, buttons = null) {
  const { name, kind, capacity, holders, waiting } = resource;
  const who = ({ robot, watched }) => (watched ? `${robot} (watched)` : robotLink(robot));
  const turn = (user) => (user.turn_in ? el("small", {}, ` about ${span(user.turn_in).replace(".0 s", " s")} more`) : null);
  const line = (label, users, rest) => (users.length ? el("div", { class: "users" }, el("small", {}, label), " ", el("div", {}, users.map((user) => el("div", {}, who(user), turn(user))), rest)) : null);
  const more = waiting.length > QUEUE_SHOWN ? `and ${waiting.length - QUEUE_SHOWN} more` : null;
  return el("li", { "data-key": name },
    el("span", { class: "mark" }, swatch(resourceColour(resource)), el("b", {}, name), el("small", {}, `${kind === name ? "" : `${kind}, `}${holders.length} of ${capacity} in use`)),
    line("Held by", holders, null), line("Waiting:", waiting.slice(0, QUEUE_SHOWN), more), buttons);
}

// The time axis of the charts.

const STEPS = [0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14400, 28800, 86400];
// Round times between two others, at most `most` of them.
function timeTicks(from, to, most) {
  // A label with the day is wider, and the site's clock has no tenths.
  const least = Math.max((to - from) / (spansDays ? most * 0.7 : most), data.clock ? 1 : 0);
  const step = STEPS.find((size) => size >= least) ?? 86400 * Math.ceil(least / 86400);
  const [ticks, shift] = [[], shiftAt(from)];
  for (let i = Math.ceil((from + shift) / step); i * step - shift <= to; i += 1) ticks.push(i * step - shift);
  return ticks;
}

const EVENT_COLOUR = { fault: "broken", recovery: "work", note: "strong-line" };

// Marks of the fleet's events and the line of the moment shown, over a drawing with time across.
function timeMarks(context, x, top, bottom, from, to) {
  for (const event of data.events) {
    if (event.t < from || event.t > to || event.kind === "note") continue;
    context.fillStyle = colours[EVENT_COLOUR[event.kind]];
    context.globalAlpha = 0.45;
    context.fillRect(Math.round(x(event.t)), top, 1, bottom - top);
    context.globalAlpha = 1;
    context.beginPath();
    context.moveTo(x(event.t) - 4, top);
    context.lineTo(x(event.t) + 4.5, top);
    context.lineTo(x(event.t), top + 6);
    context.fill();
  }
  if (shown.t < from || shown.t > to) return;
  context.fillStyle = colours.accent;
  context.fillRect(x(shown.t) - 0.75, top, 1.5, bottom - top);
}

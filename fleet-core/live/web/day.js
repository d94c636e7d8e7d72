// The figures of the last day: tasks an hour, waits, and the use of robots. Times are in seconds.

const BARS = 24;
// What the robots did with their time: the server's key, the colour and the word.
const USES = [["busy", "travel", "Busy"], ["waiting", "waiting", "Waiting"], ["charging", "charging", "Charging"], ["idle", "wall", "Idle"], ["away", "halted", "Out"]];
const SUMS = ["seconds", "done", "failed", "begun", "waited", ...USES.map(([key]) => key)];

const loadDay = loader(() => (isShownList("day") ? "day" : undefined), (day) => {
  state.day = Object.entries(day.periods).map(([start, period]) => ({ start: Number(start), ...period }));
  renderDay();
}, 10 * PERIOD);

function summed(periods) {
  const sum = Object.fromEntries(SUMS.map((key) => [key, periods.reduce((all, period) => all + period[key], 0)]));
  const ratio = (part, whole) => (whole > 0 ? part / whole : 0);
  const time = USES.reduce((all, [key]) => all + sum[key], 0);
  // One task in the first second of a bar is no rate.
  return {
    ...sum, longest: Math.max(0, ...periods.map(({ longest }) => longest)), wait: ratio(sum.waited, sum.begun),
    hourly: (key) => (3600 * sum[key]) / Math.max(sum.seconds, 60), share: (key) => ratio(sum[key], time),
  };
}

// A bar is an hour. While the fleet is younger than a few hours, it is shorter.
function dayBars() {
  const { now } = state.fleet;
  const first = Math.min(now, ...state.day.map(({ start }) => start));
  const length = [300, 900].find((short) => now - first < (BARS - 1) * short) ?? 3600;
  const begin = Math.max(Math.floor(now / length) - BARS + 1, data.speed ? 0 : -Infinity) * length;
  return Array.from({ length: BARS }, (_, k) => {
    const [from, to] = [begin + k * length, begin + (k + 1) * length];
    return { from, to, ...summed(state.day.filter(({ start }) => start >= from && start < to)) };
  });
}

const minute = (t) => clock(t).slice(0, 5);

// `parts` returns the colours and values that are stacked in a bar, and `say` a value as text.
function dayChart(bars, { title, value, about, parts, say, top }) {
  const height = (bar) => parts(bar).reduce((all, [, part]) => all + part, 0);
  const highest = top ?? Math.max(...bars.map(height));
  const words = (bar) => parts(bar).map(([, part, word]) => `${say(part)} ${word.toLowerCase()}`).join(", ");
  const column = (bar) => el("div", { class: !bar.seconds && "uncounted", title: `${minute(bar.from)} to ${minute(bar.to)}: ${bar.seconds ? words(bar) : "not counted"}` },
    parts(bar).map(([colour, part]) => el("span", { swatch: colour, rise: highest ? part / highest : 0 })));
  return el("section", { "data-key": title }, el("h2", {}, title), el("p", { class: "value" }, value), about,
    el("div", { class: "chart" },
      el("p", { class: "note scale" }, [highest, highest / 2, 0].map((tick) => el("span", {}, say(tick)))),
      el("div", { class: "columns", role: "img", "aria-label": `${title}, over time` }, bars.map(column)),
      el("p", { class: "note axis" }, [bars[0].from, bars[BARS / 2].from, bars.at(-1).to].map((t) => el("span", {}, minute(t))))));
}

function renderDay() {
  if (!isShownList("day")) return;
  if (!state.day?.length) return update($("day"), note("Nothing has been counted yet."));
  const [bars, all] = [dayBars(), summed(state.day)];
  const about = (text) => el("p", { class: "note about" }, text);
  const whole = (value) => count(value >= 10 ? Math.round(value) : value);
  update($("day"), [
    {
      title: "Tasks an hour", value: whole(all.hourly("done")), say: whole,
      about: about(`${count(all.done)} done and ${count(all.failed)} failed in ${roughly(all.seconds)}`),
      parts: (bar) => [["work", bar.hourly("done"), "done an hour"], ["broken", bar.hourly("failed"), "failed"]],
    },
    {
      title: "Mean wait until work begins", value: all.begun ? span(all.wait) : "–", say: span,
      about: about(all.begun ? `The longest of ${plural(all.begun, "wait")} was ${span(all.longest)}` : "No task has begun"),
      parts: (bar) => [["normal", bar.wait, "on average"]],
    },
    {
      title: "Use of robots", value: percent(all.share("busy")), say: percent, top: 1,
      about: el("ul", { class: "legend about" }, USES.map(([key, colour, word]) => legendItem(colour, "", word, percent(all.share(key))))),
      parts: (bar) => USES.map(([key, colour, word]) => [colour, bar.share(key), word]),
    },
  ].map((chart) => dayChart(bars, chart)));
}

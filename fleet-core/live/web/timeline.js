// The timeline of the site: tasks, halts, closures and incidents, with who and when.

const OF_TASKS = ["order", "submitted", "reopened", "stranded", "impossible", "done", "failed", "cancelled"];
// The choices of the filter, and the kinds of event that each asks for.
const TIMELINES = { Everything: ["site", "incident", ...OF_TASKS], "Halts, closures and incidents": ["site", "incident"], Tasks: OF_TASKS };
// The timeline begins with this many events, and "Show older events" adds as many. The export has all of them.
const TIMELINE_STEP = 100;
const TIMELINE_MOST = 1000;
const TIMELINE_SPAN = 86400;
let timelineLength = TIMELINE_STEP;

// Like a story, a timeline that is known is only brought up to date.
async function askTimeline({ choice, limit }) {
  const known = state.timeline?.choice === choice && state.timeline.limit === limit && state.timeline.read <= state.fleet.now ? state.timeline : null;
  const [since, read] = [Math.floor(known ? known.read - LATE : state.fleet.now - TIMELINE_SPAN), state.fleet.now];
  const query = new URLSearchParams([["newest", true], ["since", since], ["limit", limit], ...TIMELINES[choice].map((kind) => ["what", kind])]);
  const { events } = await request(`v1/history?${query}`);
  return { choice, limit, read, events: [...(known?.events.filter(({ at }) => at < since) ?? []), ...events].slice(-limit) };
}

const loadTimeline = loader(() => (isShownList("timeline") ? { choice: $("by-kind").value, limit: timelineLength } : undefined), (timeline) => {
  state.timeline = timeline;
  renderTimeline();
}, STORY_FRESH, askTimeline);

function timelineText(event) {
  const { what, action, reason, task } = event;
  if (what === "site") return [reason];
  if (what === "incident") return [el("b", {}, action === "began" ? "Incident began. " : "Incident ended. "), reason];
  return [task ? [taskLink(task), ": "] : [], eventText(event)].flat();
}

function renderTimeline() {
  if (!isShownList("timeline")) return;
  if (!state.timeline) return update($("timeline"), note("Loading…"));
  const { events, choice, limit } = state.timeline;
  // The command that has submitted a task also says who did that.
  const commanded = new Set(events.filter(isSubmission).map(({ task }) => task));
  const isNews = ({ what, task, reason }) => !(what === "submitted" && commanded.has(task)) && reason !== REPLANNED;
  // The history lacks the changes of the leader, but the leader remembers the last few.
  const changes = state.fleet.events.filter(({ kind, at }) => kind === "node" && choice !== "Tasks" && (events.length < limit || at >= events[0].at));
  const all = [...events.filter(isNews), ...changes.map(({ at, name, text }) => ({ id: `${at} ${name}`, at, what: "site", reason: `${name} ${text}` }))];
  const row = (event) => el("tr", { "data-key": event.id, class: event.what },
    el("td", {}, el("time", {}, clock(event.at))), el("td", {}, timelineText(event)), el("td", {}, event.by ?? ""));
  const older = () => {
    timelineLength += TIMELINE_STEP;
    loadTimeline();
  };
  update($("timeline"),
    el("table", {}, el("thead", {}, el("tr", {}, ["When", "What", "Who"].map((title) => el("th", { scope: "col" }, title)))),
      el("tbody", {}, all.sort((a, b) => a.at - b.at).reverse().map(row))),
    all.length ? null : note("Nothing has happened in the last 24 hours."),
    events.length < limit ? null : limit < TIMELINE_MOST ? el("p", { class: "note" }, link("Show older events", older)) : note("The export has the older events."));
}

function startTimeline() {
  $("by-kind").append(...Object.keys(TIMELINES).map((choice) => el("option", {}, choice)));
  $("by-kind").addEventListener("input", () => loadTimeline());
  $("export").addEventListener("click", exportAll);
}

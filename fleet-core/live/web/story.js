// The history: the story of a task, also of one that the fleet has forgotten, and the export.

// The most events of one story.
const STORY = 1000;
const STORY_FRESH = 2000;
// Seconds by which an event can reach the history late.
const LATE = 300;
const ORDERS = { cancel: "Cancel", clear: "Clear load", change: "Change", pause: "Pause", resume: "Resume", reopen: "Reopen", unload: "Send load" };
const LOADS = { cleared: "Load taken off ", delivered: "Load delivered by hand, from ", corrected: "Load corrected on " };
// The next award says as much.
const REPLANNED = "another robot is to do it";
const wordFor = (words, key) => (Object.hasOwn(words, key) ? words[key] : undefined);

// A search of the whole history is much work for the server. So a story that is known is only brought up to date.
async function askStory(task) {
  const known = [state.story, state.found].find((story) => story?.task === task);
  const [since, read] = [known ? Math.floor(known.read - LATE) : 0, state.fleet.now];
  // A server of an earlier build has no history, and a text that can be no name has no story.
  const none = (error) => ([400, 404, 409].includes(error.status) ? { events: [] } : Promise.reject(error));
  const { events } = await request(`v1/history?${new URLSearchParams({ task, since, limit: STORY })}`).catch(none);
  return { task, read, events: [...(known?.events.filter(({ at }) => at < since) ?? []), ...events].slice(0, STORY) };
}

const loadStory = loader(() => (state.selected?.kind === "task" ? state.selected.asked : undefined), (story) => {
  state.story = story;
  renderInspector();
}, STORY_FRESH, askStory);

const isSubmission = ({ what, action }) => what === "order" && action === "submit";

function eventText(event) {
  const { what, robot, site, stop, load, reason, action } = event;
  const who = robot ? robotLink(robot) : "a robot";
  const amounts = [load ?? []].flat().map((amount) => `${amount > 0 && what !== "stranded" ? "+" : ""}${amount}`).join(", ").replaceAll("-", "−");
  const how = what === "load" && wordFor(LOADS, reason);
  const words = {
    submitted: ["Submitted"], awarded: ["Given to ", who], started: ["Started by ", who], stop: [`Stop ${stop + 1} done`, action ? `: ${action}` : ""],
    load: [how || "Load changed on ", who], stranded: ["Load stranded on ", who], reopened: ["Open again"], impossible: ["No robot can do it"],
    order: [isSubmission(event) ? "Submitted" : `Command: ${wordFor(ORDERS, action) ?? action}`],
    done: robot ? ["Done by ", who] : [event.isByHand ? "Done by hand" : "Done"], failed: ["Failed"], cancelled: ["Cancelled"],
  };
  return [...(wordFor(words, what) ?? [what]), site ? ` at ${site}` : "", amounts && ` (${amounts})`, reason && !how ? `: ${reason}` : ""];
}

// Leaves out the events that only repeat another one.
function told(events) {
  const hasSubmitter = events.some(isSubmission);
  const repeats = ({ what, reason }) => (what === "load" && reason === "stop") || (what === "submitted" && hasSubmitter) || (what === "reopened" && reason === REPLANNED);
  // The fleet books the rest of a delivery by hand on the robot that had the load.
  const byHand = events.find(({ what, reason }) => what === "load" && reason === "delivered");
  const isLeft = ({ what, stop, robot }) => what === "stop" && robot === byHand?.robot && stop >= byHand.stop;
  const credited = (event) => (event.what === "done" && event.robot === byHand?.robot ? { ...event, robot: null, isByHand: true } : event);
  return events.filter((event) => !repeats(event) && !isLeft(event)).map(credited);
}

const DAY = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium" });

function storyPart() {
  if (!state.story?.events.length) return null;
  const [{ task }, events] = [state.story, told(state.story.events)];
  // A simulation has no calendar.
  const day = (event) => (event && !data.speed ? DAY.format(event.at * 1000) : undefined);
  const line = (event, k) => [
    day(event) === day(events[k - 1]) ? null : el("li", { class: "day", "data-key": `day ${k}` }, day(event)),
    logLine(k, event.at, eventText(event), event.by ? el("b", {}, `, by ${event.by}`) : null),
  ];
  return block("Story", el("ol", { class: "log", id: "story" }, events.flatMap(line)),
    state.story.events.length >= STORY ? note("The story is longer. The export has more of it.") : null, link("Export as CSV", () => exportHistory({ task })));
}

// A plain link would not show the token.
async function exportHistory(filter) {
  try {
    const url = URL.createObjectURL(await (await respond(`v1/history.csv?${new URLSearchParams(filter)}`, undefined, 10 * LONGEST_PATIENCE)).blob());
    el("a", { href: url, download: `${filter.task ?? data.fleet}-history.csv` }).click();
    setTimeout(() => URL.revokeObjectURL(url), LONGEST_PATIENCE);
  } catch (error) {
    ask("The history was not exported", error.status ? error.message : "No answer. Try again.");
  }
}

async function exportAll() {
  const days = await ask("Export the history", "The file has all events of tasks, halts, closures and incidents, as CSV. How far back?", { 1: "24 hours", 7: "7 days", 30: "30 days" });
  if (days) exportHistory({ what: "all", since: Math.floor(state.fleet.now - days * 86400) });
}

// The name in the search, if the list lacks it. To read the history takes time, so this waits for a pause in the typing.
function missingTask() {
  const name = $("find").value.trim();
  const isListed = state.tasks?.rows.some((task) => task.name === name);
  return isShownList("task") && name && !isListed && performance.now() > list.typed + PERIOD / 2 ? name : undefined;
}

const loadFound = loader(missingTask, (story) => {
  state.found = story;
  renderTable();
}, 5 * STORY_FRESH, askStory);

// The row of a task that only the history has, or that the filters hide.
function foundRow(columns) {
  const { task, events = [] } = state.found ?? {};
  if (!events.length || task !== missingTask()) return null;
  const last = events.findLast(({ what }) => hasEnded({ phase: what })) ?? events.at(-1);
  return el("tr", { "data-key": `history ${task}`, click: () => select("task", task) },
    el("td", { colspan: columns, class: "found" }, taskLink(task), ` is in the history: ${last.what}, ${data.speed ? "" : `${DAY.format(last.at * 1000)}, `}${clock(last.at)}`));
}

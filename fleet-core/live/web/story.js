// The history: the story of a task, also of one that the fleet has forgotten, and the export.

// The most events of one story.
const STORY = 1000;
const STORY_FRESH = 2000;
const ORDERS = { cancel: "Cancel", clear: "Clear load", change: "Change", pause: "Pause", resume: "Resume", reopen: "Reopen", unload: "Send load" };

// The simulator has no history.
const hasHistory = () => !data.speed;
const historyPath = (path, task) => `v1/${path}?${new URLSearchParams(task === undefined ? {} : { task })}`;
// A server of an earlier build has no history, and a text that can be no name has no story.
const askStory = (task) => request(`${historyPath("history", task)}&limit=${STORY}`).then(
  ({ events }) => ({ task, events }), (error) => ([400, 404, 409].includes(error.status) ? { task, events: [] } : Promise.reject(error)));

const loadStory = loader(() => (hasHistory() && state.selected?.kind === "task" ? state.selected.asked : undefined), (story) => {
  state.story = story;
  renderInspector();
}, STORY_FRESH, askStory);

function eventText({ what, robot, site, stop, load, reason, action }) {
  const who = robot ? robotLink(robot) : "a robot";
  const amounts = [load ?? []].flat().map((amount) => `${amount > 0 && what !== "stranded" ? "+" : ""}${amount}`).join(", ").replaceAll("-", "−");
  const words = {
    submitted: ["Submitted"], awarded: ["Given to ", who], started: ["Started by ", who], stop: [`Stop ${stop + 1} done`, action ? `: ${action}` : ""],
    load: ["The load of ", who, " changed"], stranded: ["Its load is stranded on ", who], reopened: ["Open to other robots again"],
    impossible: ["No robot can do it"], order: [`Order: ${Object.hasOwn(ORDERS, action) ? ORDERS[action] : action}`],
    done: robot ? ["Done by ", who] : ["Done"], failed: ["Failed"], cancelled: ["Cancelled"],
  };
  return [...(Object.hasOwn(words, what) ? words[what] : [what]), site ? ` at ${site}` : "", amounts && ` (${amounts})`, reason ? `: ${reason}` : ""];
}

const DAY = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium" });

function storyPart() {
  if (!state.story?.events.length) return null;
  const { task, events } = state.story;
  const day = (event) => event && DAY.format(event.at * 1000);
  const line = (event, k) => [
    day(event) === day(events[k - 1]) ? null : el("li", { class: "day", "data-key": `day ${k}` }, day(event)),
    logLine(k, event.at, eventText(event), event.by ? el("b", {}, `, by ${event.by}`) : null),
  ];
  return block("Story", el("ol", { class: "log", id: "story" }, events.flatMap(line)),
    events.length >= STORY ? note("The story is longer. The export has more of it.") : null, link("Export as CSV", () => exportHistory(task)));
}

// A plain link would not show the token.
async function exportHistory(task) {
  try {
    const url = URL.createObjectURL(await (await respond(historyPath("history.csv", task), undefined, 10 * LONGEST_PATIENCE)).blob());
    el("a", { href: url, download: `${task ?? data.fleet}-history.csv` }).click();
    setTimeout(() => URL.revokeObjectURL(url), LONGEST_PATIENCE);
  } catch (error) {
    ask("The history was not exported", error.status ? error.message : "No answer. Try again.");
  }
}

// The name in the search, if the list lacks it. To read the history takes time, so this waits for a pause in the typing.
function missingTask() {
  const name = $("find").value.trim();
  const isListed = state.tasks?.rows.some((task) => task.name === name);
  return hasHistory() && list.kind === "task" && name && !isListed && performance.now() > list.typed + PERIOD / 2 ? name : undefined;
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
    el("td", { colspan: columns, class: "found" }, taskLink(task), ` is in the history: ${last.what}, ${DAY.format(last.at * 1000)}, ${clock(last.at)}`));
}

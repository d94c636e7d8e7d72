// The lists of tasks and robots. The server filters and sorts the tasks, since there may be very many.

// The lists lie folded below the map until somebody asks for one.
const list = { kind: "task", isOpen: false, page: 0, typed: 0 };
const isShownList = (kind) => list.isOpen && list.kind === kind;
const TABS = { task: "show-tasks", robot: "show-robots", timeline: "show-timeline", day: "show-day" };
const ROBOTS_A_PAGE = 25;
// A search looks for tasks at no more than this many places.
const PLACES_SEARCHED = 500;
const byName = new Intl.Collator("en", { numeric: true }).compare;

// The title of a column, its cell, and whether a phone shows it. The style sheet has the widths.
const COLUMNS = {
  task: [
    ["Task", (task) => el("span", { class: "mark" }, priorityDiamond(task), squeezedLink("task", task.name)), true],
    ["State", phaseText, true],
    ["Robot", ({ robot }) => robot && squeezedLink("robot", robot), true],
    ["From", ({ from }) => placeCell(from)],
    ["To", ({ to }) => placeCell(to), true],
    ["Ends", endCell],
    ["Due", dueCell],
    ["Remark", (task) => remarkCell(capital(reasonText(task)?.replace(`its robot ${task.robot}`, "robot") ?? "")), true],
  ],
  robot: [
    ["Robot", ({ name }) => squeezedLink("robot", name), true],
    ["State", robotMark, true],
    ["Battery", ({ battery }) => percent(battery), true],
    ["Tasks", ({ tasks }) => tasks],
    ["Position", ({ at }) => placeCell(at)],
    ["Remark", (robot) => remarkCell(remarks(robot).join(" · ")), true],
  ],
};

const placeCell = (at) => at && el("span", { title: placeText(at) }, placeName(at) ?? pointText(at, 0));
const remarkCell = (text) => el("span", { class: "remark" }, text);

function priorityDiamond({ priority }) {
  const text = `${capital(priority)} priority`;
  return el("span", { class: "swatch diamond", swatch: priority, role: "img", title: text, "aria-label": text });
}

function endCell(task) {
  const { end, due } = task;
  return end && el("span", { class: due !== null && end > due && "late", title: endText(task) }, clock(end), isHeldUp(task) ? "+" : null);
}

function dueCell(task) {
  return task.due === null || hasEnded(task) ? null : el("span", { class: task.due < state.fleet.now && "late" }, fromNow(task.due));
}

function taskQuery() {
  if (!isShownList("task")) return undefined;
  const text = $("find").value.trim().toLowerCase();
  const named = text ? data.places.filter(([name, at]) => at && name.toLowerCase().includes(text)).slice(0, PLACES_SEARCHED) : [];
  const places = named.map(([, at]) => at.map((metres) => Math.round(metres * 100)));
  const phases = $("by-phase").value.split(" ").filter(Boolean);
  return { tasks: { phases, priority: $("by-priority").value || null, text, places, page: list.page } };
}

const loadTasks = loader(taskQuery, (tasks) => {
  state.tasks = tasks;
  list.page = tasks.page;
  renderTable();
});

// Robots in trouble come first.
function robotPage() {
  const text = $("find").value.trim().toLowerCase();
  const trouble = (robot) => (robot.silence === null ? Number(stands(robot) || remarks(robot).length > 0) : 2);
  const found = [...state.robots.values()].filter((robot) => `${robot.name} ${activityText(robot)} ${remarks(robot)}`.toLowerCase().includes(text));
  found.sort((a, b) => trouble(b) - trouble(a) || byName(a.name, b.name));
  const pages = Math.max(Math.ceil(found.length / ROBOTS_A_PAGE), 1);
  const page = Math.min(list.page, pages - 1);
  return { rows: found.slice(page * ROBOTS_A_PAGE, (page + 1) * ROBOTS_A_PAGE), total: found.length, page, pages };
}

function renderTable() {
  const { kind } = list;
  const content = isShownList("robot") ? robotPage() : isShownList("task") && state.tasks;
  if (!content) return;
  const { rows, total, page, pages } = content;
  const columns = COLUMNS[kind].filter(([title]) => title !== "Due" || rows.some(({ due }) => due !== null));
  const row = (item) => {
    const click = (event) => { if (!event.target.closest("button") && getSelection().isCollapsed) select(kind, item.name); };
    const cells = columns.map(([title, cell, isMajor]) => el("td", { class: !isMajor && "minor", "data-key": title }, cell(item)));
    return el("tr", { "data-key": item.name, class: isSelected(kind, item.name) && "selected", click }, cells);
  };
  const titles = columns.map(([title, , isMajor]) => el("th", { scope: "col", class: !isMajor && "minor", "data-key": `${kind} ${title}` }, title));
  const none = el("tr", {}, el("td", { colspan: 3, class: "note" }, `No ${kind} matches.`));
  const found = foundRow(Math.min(columns.length, 4));
  update($("table"), el("thead", {}, el("tr", {}, titles)), el("tbody", {}, found, total || found ? rows.map(row) : none));
  update($("page-text"), plural(total, kind), pages > 1 ? `, page ${page + 1} of ${pages}` : "");
  Object.assign($("page-back"), { disabled: page === 0, onclick: () => showList(kind, page - 1) });
  Object.assign($("page-next"), { disabled: page + 1 === pages, onclick: () => showList(kind, page + 1) });
}

function showList(kind, page, isOpen = true) {
  if (kind !== list.kind) $("find").value = "";
  Object.assign(list, { kind, page, isOpen });
  for (const [one, id] of Object.entries(TABS)) $(id).setAttribute("aria-pressed", isShownList(one));
  const isTable = kind === "task" || kind === "robot";
  const shown = {
    "list-content": isOpen, table: isTable, find: isTable, pager: isOpen && isTable, "by-phase": isShownList("task"), "by-priority": isShownList("task"),
    timeline: kind === "timeline", "by-kind": isShownList("timeline"), export: isShownList("timeline"), day: kind === "day",
  };
  for (const [id, is] of Object.entries(shown)) $(id).hidden = !is;
  $("fold").setAttribute("aria-expanded", isOpen);
  update($("fold"), isOpen ? "Hide the list" : "Show the list");
  $("list-content").scrollTop = 0;
  if (state.fleet) render();
}

// Enter opens the only match of a search, or the one whose name was typed in full.
async function openMatch() {
  const [{ kind }, text] = [list, $("find").value.trim()];
  showList(kind, 0);
  const { rows = [] } = kind === "robot" ? robotPage() : await request("api/view", taskQuery()).catch(() => ({}));
  const match = rows.length === 1 ? rows[0] : rows.find(({ name }) => name === text);
  if (match) select(kind, match.name);
}

const priorityOptions = (chosen) => PRIORITIES.map((name) => el("option", { value: name, selected: name === chosen }, capital(name)));

function startTables() {
  $("by-priority").append(...priorityOptions());
  for (const [kind, id] of Object.entries(TABS)) $(id).addEventListener("click", () => showList(kind, 0));
  for (const id of ["find", "by-phase", "by-priority"]) $(id).addEventListener("input", () => showList(list.kind, 0));
  $("find").addEventListener("beforeinput", () => { list.typed = performance.now(); });
  $("find").addEventListener("keydown", ({ key }) => key === "Enter" && openMatch());
  $("fold").addEventListener("click", () => showList(list.kind, list.page, !list.isOpen));
  // A phone scrolls, so there the list takes nothing from the map.
  showList("task", 0, isOneColumn());
}

// Starts the page, and handles its URL and its keyboard shortcuts.

function render() {
  if (!$("login").hidden) return;
  renderConnection();
  if (!state.fleet || !state.user) return;
  $("fleet").hidden = false;
  for (const part of [renderOverview, renderMap, renderTable, renderTimeline, renderDay, renderInspector]) part();
  if (connection.failures) return;
  loadTasks();
  loadTimeline();
  loadDay();
  loadDetail();
  loadStory();
  loadFound();
}

// The address: #task=NAME, #robot=NAME, #theme=dark, #token=TOKEN, joined by &. `select` takes the token out of it.
function readHash() {
  const wish = new URLSearchParams(location.hash.slice(1));
  if (wish.has("theme")) setTheme(wish.get("theme"), true);
  if (wish.has("token")) useToken(wish.get("token"));
  const kind = ["task", "robot"].find((name) => wish.has(name));
  select(kind, wish.get(kind));
}

document.addEventListener("keydown", (event) => {
  if ($("confirm").open) return;
  if (event.key === "Escape") select();
  if (event.key === "/" && !event.target.closest("input, textarea, select")) {
    event.preventDefault();
    if ($("find").hidden) showList("task", 0);
    $("find").focus();
  }
});
window.addEventListener("hashchange", readHash);
startTheme();
startMap();
startTables();
startTimeline();
startTaskForms();
startFloorForms();
readHash();
startConnection();

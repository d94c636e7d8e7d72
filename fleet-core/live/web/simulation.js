// What only the simulator's page has: faults at a click, and hints on what to try.

// The simulated seconds after which a killed orchestrator starts again.
const RESTART = 15;

function killButton(name, isOrchestrator) {
  const others = state.fleet.witnesses.length - 1;
  const meanwhile = others > 1 ? "The other orchestrators go on without it." : "The fleet lacks a majority without it, so the robots stop when their leases end.";
  const [consequence, restart] = isOrchestrator
    ? [`${meanwhile} It starts again after ${RESTART} simulated seconds.`, RESTART]
    : ["It stops where it is, and stays dead. Watch the alerts, and see who gets its tasks."];
  return orderButton("Kill", "kill", { node: name, restart }, sure(`Kill ${name}?`, consequence, "Kill it"), `Kill ${name}`);
}

const HINTS = {
  auction: "Click a diamond on the map, or a task under Auctions, to see the bids for that task.",
  urgent: "Press New task, choose the priority Critical, and click the map. The task overtakes the others.",
  closure: "Press Close area, and drag across an aisle. The robots find other paths.",
  robot: "Click a robot and press Kill. Then follow the steps of its alert.",
  leader: "Kill the leader under Orchestrators, and watch the fleet recover.",
};
const dismissed = new Set(storedHints().split(" "));

// Storage may be switched off. The hints then come back with the next visit.
function storedHints(names) {
  try {
    if (names !== undefined) localStorage.setItem("fleet-hints", names);
    return localStorage.getItem("fleet-hints") ?? "";
  } catch {
    return "";
  }
}

function renderHints() {
  const fits = ([name]) => mayOrder("kill") && !dismissed.has(name) && (name !== "closure" || state.fleet.floor);
  const item = ([name, text]) => {
    const click = () => {
      storedHints([...dismissed.add(name)].join(" "));
      renderHints();
    };
    return el("li", { "data-key": name }, el("span", {}, text), el("button", { type: "button", class: "quiet", "aria-label": `Dismiss the hint: ${text}`, click }, "×"));
  };
  const hints = Object.entries(HINTS).filter(fits);
  $("hints-panel").hidden = hints.length === 0;
  update($("hints"), hints.map(item));
}

// The banner that shows from across the room that the site is halted, or that an incident holds up most of its work.

const criticalIncidents = () => (state.fleet?.incidents ?? []).filter(({ id, critical }) => critical && id !== "halted");

function isSiteHalted() {
  const robots = [...state.robots.values()];
  return Boolean(state.fleet) && (allHalts().some(({ all }) => all) || (robots.length > 0 && robots.every(isHalted)));
}

const isSiteTroubled = () => isSiteHalted() || criticalIncidents().length > 0;

function haltedText() {
  const halt = allHalts().find(({ all }) => all);
  if (!halt) return "All robots are halted.";
  const except = halt.resumed.length ? `, except for ${plural(halt.resumed.length, "robot")}` : "";
  return `The site is halted${except}${halt.why ? `: ${halt.why}` : ""}. By ${haltAuthor(halt)}${halt.at === null ? "" : `, since ${clock(halt.at)}`}.`;
}

function renderBanner() {
  const [worst] = criticalIncidents();
  const [cause] = worst?.alerts ?? [];
  $("site-state").hidden = !isSiteTroubled();
  $("site-state").classList.toggle("halted", isSiteHalted());
  update($("site-state"), isSiteHalted() ? haltedText() : worst ? `Critical. ${cause.text}: ${cause.subjects.join(", ")}. ${costText(worst) ?? ""}` : null);
}

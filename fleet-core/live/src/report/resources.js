// The resources at the moment shown.

function resourcesAt(t) {
  const { all = [], requests = [] } = data.resources ?? {};
  const resources = new Map(all.map((resource) => [resource.name, { ...resource, holders: [], waiting: [] }]));
  for (const { robot, wanted, held, asked, granted, ended } of requests) {
    if (asked > t) break;
    if ((ended ?? Infinity) <= t) continue;
    const watched = typeof robot === "string";
    if ((granted ?? Infinity) <= t) for (const name of held) resources.get(name).holders.push({ robot, watched });
    else for (const name of wanted) resources.get(name).waiting.push({ robot, watched, seconds: Math.floor(t - asked) });
  }
  return [...resources.values()];
}

function startResources() {
  if (!data.resources) return;
  $("resources-panel").hidden = false;
  let last;
  painters.push(() => {
    const resources = resourcesAt(shown.t);
    const text = JSON.stringify(resources);
    if (text !== last) $("resources").replaceChildren(...resources.map((resource) => resourceItem(resource)));
    last = text;
  });
}

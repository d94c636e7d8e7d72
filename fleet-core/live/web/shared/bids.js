// Why a task went where it went: the sentence, the bids with their terms, who declined and who stayed silent.
// The page defines `data.terms`, `robotName`, `robotLink` and `clock`.

function auctionBody(auction) {
  const bids = auction.bids.map((bid, k) => [...bid, auction.parts?.[k]]).sort((a, b) => a[1] - b[1]);
  const used = [...new Set(bids.flatMap(partsOf).map(({ name }) => name))];
  const label = (name) => (auction.parts && name === "flowtime" ? "time" : name);
  return [
    el("p", { class: "why" }, sentence(auction, bids)),
    auction.note ? el("p", { class: "note" }, auction.note) : null,
    used.length ? el("ul", { class: "legend", "aria-label": "Terms" }, used.map((name) => legendItem(termColour(name), "", label(name)))) : null,
    bidList(auction, bids),
    auction.parts && used.includes("flowtime") ? el("p", { class: "note" }, "The lowest bid wins. Its time counts from the task's release, and includes any delay to the robot's other tasks.") : null,
    auction.left_out ? el("p", { class: "note" }, `${plural(auction.left_out, "higher bid")} not listed.`) : null,
    silentAndDeclined(auction),
    el("p", { class: "note" }, `Asked at ${clock(auction.opened)}, decided ${span(auction.closed - auction.opened)} later.`),
  ].filter(Boolean);
}

// Urgency is no term of the objective, and takes the colour after theirs.
const termColour = (name) => `c${data.terms.includes(name) ? data.terms.indexOf(name) % 8 : 7}`;

// A bid is its robot, its cost, the values of the terms, and the parts in words if the server has sent those.
const partsOf = ([, , values, parts]) => parts ?? values.map((value, i) => ({ name: data.terms[i] ?? `term ${i + 1}`, points: value })).filter((part) => part.points);

// "Robot 12 won with 38.2 points: 31.0 travel + 7.2 flowtime; next best robot 7 with 41.5 points."
function sentence(auction, bids) {
  if (auction.winner === null) return nobody(auction, bids);
  const winner = robotName(auction.winner);
  const won = bids.find((bid) => bid[0] === auction.winner);
  if (!won) return `${winner} was given it without a bid on record.`;
  const sum = terms(won);
  const others = bids.filter((bid) => bid[0] !== auction.winner);
  const start = `${winner} won with ${points(won[1])}${sum ? `: ${sum}` : ""}`;
  if (others.length === 0) return `${start}; nobody else bid.`;
  const [rival, cost] = others[0];
  const price = points(cost);
  if (cost < won[1]) return `${start}, although ${robotName(rival)} bid less: ${price}.`;
  if (price === points(won[1])) return `${start}; ${robotName(rival)} bid ${price} too.`;
  return `${start}; next best ${robotName(rival)} with ${price}.`;
}

function nobody({ declined, silent }, bids) {
  const refused = declined.reduce((sum, group) => sum + group.robots.length, 0);
  const parts = [bids.length ? plural(bids.length, "bid") : "no bids"];
  if (refused) parts.push(`${refused} declined`);
  if (silent.length) parts.push(`${silent.length} silent`);
  return `Nobody won: ${parts.join(", ")}.`;
}

// The terms of a bid that are not zero, in words.
function terms(bid) {
  if (bid[3]) return bid[3].map(({ words, points: value }) => `${words} (${number(value)})`).join(", ");
  return partsOf(bid).map(({ points: value, name }, i) => `${i === 0 ? (value < 0 ? "−" : "") : value < 0 ? " − " : " + "}${number(Math.abs(value))} ${name}`).join("");
}

function bidList(auction, bids) {
  if (bids.length === 0) return null;
  const most = 6;
  const widest = bids.reduce((top, bid) => Math.max(top, bid[2].reduce((sum, value) => sum + Math.max(value, 0), 0) || bid[1]), 1e-9);
  const list = el("ol", { class: "bids", "aria-label": "Bids, cheapest first" });
  const show = (bidsShown) => list.replaceChildren(...bidsShown.map((bid) => bidItem(bid, bid[0] === auction.winner, widest)));
  const won = bids.findIndex((bid) => bid[0] === auction.winner);
  show(bids.filter((_, i) => i < most || i === won));
  if (bids.length <= most) return list;
  const more = el("button", { type: "button", class: "more", click: () => { show(bids); more.remove(); } }, `Show all ${bids.length} bids`);
  return el("div", {}, list, more);
}

function bidItem(bid, won, widest) {
  const [robot, cost] = bid;
  const parts = partsOf(bid).map(({ name, words = name, points: value }) => (
    value > 0 ? el("span", { swatch: termColour(name), share: value / widest, title: `${words} ${number(value)}` }) : null));
  if (!parts.some(Boolean)) parts.push(el("span", { swatch: "c6", share: Math.max(cost, 0) / widest }));
  return el("li", { class: won ? "bid won" : "bid" },
    el("div", { class: "line" }, el("span", {}, robotLink(robot), won ? el("span", { class: "badge" }, "won") : null), el("b", {}, points(cost))),
    el("div", { class: "bar", "aria-hidden": "true" }, parts),
    el("small", {}, terms(bid)));
}

// A group without a reason did not answer. A group may list only some of its `total` robots.
function silentAndDeclined({ declined, silent = [] }) {
  const group = ({ reason, robots: members, total = members.length }) =>
    el("details", {}, el("summary", {}, `${total} ${reason ? `declined: ${reason}` : "did not answer"}`), el("p", {}, names(members, total)));
  const groups = [...declined].sort((a, b) => b.robots.length - a.robots.length).map(group);
  if (silent.length) groups.push(group({ robots: silent }));
  return groups.length ? el("div", { class: "groups" }, groups) : null;
}

function names(members, total = members.length, linkTo = robotLink) {
  const some = members.slice(0, 60);
  const listed = some.flatMap((member, i) => [i ? ", " : "", linkTo(member)]);
  return total > some.length ? [...listed, ` and ${total - some.length} more`] : listed;
}

// The size of each robot, and the room that it held. A change is [t, radius, room].

const roomRecord = data.rooms ?? { radii: [], changes: [], until: null };

// Nothing after the end of the record.
function heldAt(index, t) {
  const changes = roomRecord.changes[index] ?? [];
  return t < (roomRecord.until ?? Infinity) ? changes[lastAt(changes, t, first)] : undefined;
}

// In metres. A robot without floor has a radius of 0 in the record.
const radiusAt = (index, t) => heldAt(index, t)?.[1] || roomRecord.radii[index];

function drawHeld(context) {
  if ($("rooms").checked) drawRooms(context, robots.map((_, index) => heldAt(index, shown.t)?.[2] ?? []));
}

function startRooms() {
  if (roomRecord.changes.every((changes) => changes.length === 0)) return;
  $("rooms-choice").hidden = false;
  $("rooms").checked = true;
  $("rooms").addEventListener("change", changed);
  const end = roomRecord.until === null ? "" : `, recorded until ${clock(roomRecord.until)}`;
  $("priority-legend").append(legendItem("travel", "box", `Reserved area${end}`));
}

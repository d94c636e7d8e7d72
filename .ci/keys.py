"""Reads the keys of the settings file and of the scenario file from the doc comments of their fields, for reference.py.

The first paragraph of a field's comment becomes its row, and further paragraphs are for the API documentation only.
That paragraph ends with the default, in one of the forms in `DEFAULTS`. An `Option`, a list or a map may leave it out.

A link to a page would lead nowhere in the API documentation, so a comment names the page instead. In the manual,
"the *map file* (see `docs/src/maps.md#levels`)" becomes a link with the text "map file".
"""

import os
import re
from collections.abc import Iterator

from manual import ROOT

# How a comment states the default, and what the column of defaults shows for it.
DEFAULTS = {
    r"The default is (.*)\.": r"\1",
    r"By default, (?:this is )?(.*)\.": r"none: \1",
    r"This key must be given\.": "must be given",
}
# A field as rustfmt writes it: its comments and attributes, its name and its type.
FIELD = re.compile(r"(.*?)^ *(?:pub(?:\([^)]*\))? )?(?:r#)?(\w+):\s(.*?),(?: //[^\n]*)?\n", re.MULTILINE | re.DOTALL)
MANUAL_LINK = re.compile(r"\*([^*]+)\* \(see `([\w./-]+\.md)(#[\w-]+)?`\)")
API_LINK = re.compile(r"\[([^\]]+)\]\([\w:]+\)|\[(`[\w:]+`)\]")


def fields(struct: str) -> Iterator[tuple[str, str, str, str]]:
    """The name, type, serde attributes and first paragraph of each field of a struct, which is given as `FILE:NAME`."""
    file, name = struct.split(":")
    text = (ROOT / file).read_text(encoding="utf-8")
    found = re.search(rf"^((?: *#\[.*\n)*)( *)(?:pub\S* )?struct {name}\b.*\{{\n((?s:.*?))^\2\}}", text, re.MULTILINE)
    if not found or "rename" in found[1]:
        raise SystemExit(f"error: {file} has no struct {name} whose fields are named as its keys: update .ci/keys.py")
    for above, field, kind in FIELD.findall(found[3]):
        comment = "\n".join(re.findall(r"^ */// ?(.*)", above, re.MULTILINE))
        serde = " ".join(re.findall(r"#\[serde\((.*?)\)\]", above, re.DOTALL))
        yield field, kind, serde, " ".join(comment.partition("\n\n")[0].split())


class Table:
    """A table of the manual, with a row for each field of the first struct, in the order of the fields.

    A field that holds one of the further structs is replaced by the fields of that struct. `under` is the table of the
    file that has these keys: `link.` is written before each key, and `[[round]]` in the title of their column.
    `only` and `omit` name keys that belong to another table, or to the prose. Keys of `output` have no defaults.
    """

    def __init__(self, *structs: str, under: str = "", only: str = "", omit: str = "", output: bool = False) -> None:
        self.structs, self.under, self.only, self.omit, self.output = structs, under, only.split(), omit.split(), output

    def head(self) -> str:
        """The titles of the columns."""
        key = f"key in `{self.under}`" if self.under.startswith("[") else "key"
        return f"| {key} | meaning |" if self.output else f"| {key} | default | meaning |"

    def rows(self, page: str) -> Iterator[str]:
        """The row of each key, with links that start from `page`."""
        prefix = "" if self.under.startswith("[") else self.under
        for key, kind, comment, place in self.keys(self.structs[0], ""):
            text = with_links(comment, page).replace("|", r"\|")
            cells = [text] if self.output else split_default(text, kind, place)
            if not cells[-1]:
                raise SystemExit(f"error: {place} needs a doc comment that says what the key means, for {page}")
            yield f"| `{prefix}{key}` | {' | '.join(cell.removesuffix('.') for cell in cells)} |"

    def keys(self, struct: str, prefix: str) -> Iterator[tuple[str, str, str, str]]:
        """The keys of a struct that this table shows, each with its type, its comment and its place in the code."""
        for field, kind, serde, comment in fields(struct):
            key, place = prefix + field, f"`{field}` in {struct}"
            inner = next((it for it in self.structs[1:] if it.split(":")[1] in re.findall(r"\w+", kind)), None)
            if inner and "flatten" in serde:
                yield from self.keys(inner, prefix)
                continue
            is_no_key = re.search(r"\bskip\b", serde) or "IgnoredAny" in kind  # another struct reads the latter
            if is_no_key or key in self.omit or (self.only and key not in self.only):
                continue
            if "rename" in serde or "flatten" in serde:
                raise SystemExit(f"error: {place} is not named as its key: update .ci/keys.py")
            if self.output:
                key += ".*" if kind == "Spread" else "[]" if kind.startswith(("Vec<", "[")) else ""
            if inner:
                yield from self.keys(inner, f"{key}.")
            else:
                yield key, kind, comment, place


def split_default(text: str, kind: str, place: str) -> list[str]:
    """The default that a comment states, and the rest of the comment."""
    for sentence, shown in DEFAULTS.items():
        if found := re.search(rf"(?:^|(?<=\.) ){sentence}$", text):
            return [found.expand(shown), text[: found.start()]]
    may_be_empty = kind.startswith(("Option<", "Vec<", "BTreeMap<"))
    if "default" in text.lower() or (text and not may_be_empty):
        raise SystemExit(f"error: the doc comment of {place} must end with its default, as .ci/keys.py describes")
    return ["none", text]


def with_links(comment: str, page: str) -> str:
    """A comment as `page` shows it: pages that it names become links, and links to Rust items become plain text."""

    def link(found: re.Match[str]) -> str:
        file = "" if found[2] == page and found[3] else os.path.relpath(ROOT / found[2], (ROOT / page).parent)
        return f"[{found[1]}]({file}{found[3] or ''})"

    return MANUAL_LINK.sub(link, API_LINK.sub(r"\1\2", comment))


SITE, PROGRAMS = "fleet-core/site/src", "fleet-zenoh/programs/src"
FILE, ROBOT = f"{SITE}/settings/file.rs", f"{SITE}/settings/robot.rs:RobotTable"
CHOICES = "strategy algorithm priority"
SIZE = "radius loaded_radius dock pose_error leeway braking"
SOCKET = "socket silence origin goal_tolerance"
SIMULATED = "charging_time acceleration turning_rate"
SETTINGS = {
    "fleet": Table(
        f"{FILE}:SettingsFile",
        f"{FILE}:TlsTable",
        f"{SITE}/settings/succession.rs:SuccessionTable",
        omit=f"{CHOICES} metrics cut_off link bandwidth round lists timing robot resources traffic",
    ),
    "cut off": Table("fleet-core/src/node/allocation/cut_off.rs:CutOff", under="cut_off."),
    "choices": Table(f"{FILE}:SettingsFile", only=CHOICES),
    "link": Table(f"{FILE}:LinkTable", under="link.", omit="assumed"),
    "bandwidth": Table("fleet-core/src/bandwidth.rs:Bandwidth", under="bandwidth."),
    "assumed link": Table(f"{SITE}/settings/timing.rs:Assumed", under="[link.assumed]"),
    "timing": Table(f"{SITE}/settings/timing.rs:Timing", under="timing."),
    "traffic": Table(f"{SITE}/traffic.rs:TrafficTable", under="traffic."),
    "resources": Table(f"{SITE}/resources.rs:ResourceTable", under="[[resources]]"),
    "robot": Table(ROBOT, under="robot.", omit=f"{SIZE} {SOCKET} {SIMULATED} battery prices"),
    "battery": Table("fleet-core/src/domain/robot.rs:BatterySpec", under="[robot.battery]"),
    "prices": Table(f"{SITE}/settings/prices.rs:PricesTable", under="[robot.prices]", omit="actions"),
    "prices of actions": Table(f"{SITE}/settings/prices.rs:ActionKeys", under="[robot.prices.actions.NAME]"),
    "size": Table(ROBOT, under="robot.", only=SIZE),
    "socket body": Table(ROBOT, under="robot.", only=SOCKET),
    "simulated body": Table(ROBOT, under="robot.", only=SIMULATED),
    "ros2": Table(f"{PROGRAMS}/setup/ros2.rs:Ros2Table", under="ros2."),
    "vda5050": Table(f"{PROGRAMS}/setup/vda5050.rs:Vda5050Table", under="vda5050.", omit="vehicles"),
    "vehicles": Table(f"{PROGRAMS}/setup/vda5050.rs:Group", under="[[vda5050.vehicles]]", omit="dialect"),
    "dialect": Table("fleet-core/vda5050/src/dialect.rs:Dialect", under="[vda5050.vehicles.dialect]"),
    "update": Table(f"{PROGRAMS}/update/settings.rs:UpdateTable", under="update."),
    "placement": Table(f"{PROGRAMS}/placement/follow.rs:PlacementTable", under="placement."),
    "round": Table(f"{SITE}/round_table.rs:RoundTable", under="[[round]]"),
    "lists": Table(f"{SITE}/tasks/own_words.rs:ListsTable", under="lists."),
    "webhook": Table(f"{PROGRAMS}/setup/webhook.rs:WebhookTable", under="[[webhook]]"),
    "health": Table(f"{PROGRAMS}/setup/health.rs:HealthTable", under="health.", omit="checks"),
    "metrics": Table(f"{FILE}:SettingsFile", only="metrics"),
    "checks": Table(f"{PROGRAMS}/setup/health.rs:CheckTable", under="[health.checks.NAME]"),
    "events": Table(f"{PROGRAMS}/setup/events.rs:EventsTable", under="events."),
    "reports": Table(f"{PROGRAMS}/setup/reports.rs:ReportsTable", under="reports."),
}

SIMULATOR, RUN = "fleet-core/simulator/src", "fleet-core/live/src/run"
TOML = f"{SIMULATOR}/scenario/toml"
SCENARIO = {
    "run": Table(
        f"{TOML}/keys.rs:File",
        omit="allocator urgency objective open_floor zones robots task tasks timing network partition breakdown "
        "dead_charger traffic bodies vda5050 pallet person",
    ),
    "robots": Table(
        f"{TOML}/keys.rs:RobotsKeys",
        f"{TOML}/keys.rs:BatteryKeys",
        omit="battery.capacity battery.reserve battery.per_metre battery.per_second",
    ),
    "task": Table(f"{TOML}/keys.rs:TaskKeys", omit="others"),
    "tasks": Table(f"{TOML}/keys.rs:GroupKeys"),
    "traffic": Table(f"{TOML}/traffic.rs:TrafficKeys"),
    "bodies": Table(f"{TOML}/bodies.rs:BodiesKeys"),
    "vda5050": Table(f"{TOML}/vehicles.rs:VehiclesKeys"),
    "pallet": Table(f"{TOML}/bodies.rs:PalletKeys", under="[[pallet]]"),
    "person": Table(f"{TOML}/bodies.rs:PersonKeys", under="[[person]]"),
    "network": Table(f"{TOML}/keys.rs:NetworkKeys", omit="uplink"),
    "dead charger": Table(f"{TOML}/dead_chargers.rs:DeadChargerKeys"),
    "rollout": Table(f"{TOML}/rollout.rs:RolloutKeys"),
    "summary": Table(
        f"{SIMULATOR}/simulate/output.rs:Json",
        f"{SIMULATOR}/simulate/pause.rs:LongestPause",
        f"{SIMULATOR}/simulate/traffic/summary.rs:TrafficSummary",
        f"{SIMULATOR}/run/summary.rs:Summary",
        f"{SIMULATOR}/run/choices.rs:Settings",
        *(f"{SIMULATOR}/simulate/figures/mod.rs:{name}" for name in ["Figures", "RobotTime", "Wait"]),
        *(f"{SIMULATOR}/simulate/figures/unfinished.rs:{name}" for name in ["Group", "Unfinished"]),
        *(f"{RUN}/figures.rs:{name}" for name in ["Tasks", "Class", "Messages", "Compute"]),
        *(f"{RUN}/service.rs:{name}" for name in ["Throughput", "Lateness"]),
        omit="resources rollout traffic",
        output=True,
    ),
}
# The tables of each page, by the names in its markers.
PAGES = {"docs/src/settings.md": SETTINGS, "docs/src/scenario-file.md": SCENARIO}

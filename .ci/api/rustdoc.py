"""Reads the JSON in which rustdoc describes a crate."""

from collections.abc import Iterator
from typing import Any

from crates import Json

# The keys whose numbers are ids of items.
IDS = {"id", "root", "items", "impls", "implementations", "fields", "variants", "tuple", "parent"}


def shifted(value: Any, by: int, is_id: bool = False) -> Any:
    """A copy in which every id is larger `by` so much."""
    if isinstance(value, dict):
        return {key: {} if key == "links" else shifted(inner, by, key in IDS) for key, inner in value.items()}
    if isinstance(value, list):
        return [shifted(inner, by, is_id) for inner in value]
    return value + by if is_id and isinstance(value, int) else value


def joined(crates: list[Json]) -> Json:
    """One crate that has these as its modules.

    Rustdoc only names what a crate re-exports from another one. cargo-semver-checks would take such items for missing, and
    would not see their changes.
    """
    root = crates[0]["index"][str(crates[0]["root"])] | {"id": 0, "name": "all", "links": {}}
    root["inner"] = {"module": {"is_crate": True, "items": [], "is_stripped": False}}
    whole: Json = crates[0] | {"root": 0, "index": {"0": root}, "paths": {}}
    defined = {}
    for crate in crates:
        by = max(map(int, [*whole["index"], *whole["paths"]])) + 1
        for table in ("index", "paths"):
            whole[table] |= {str(int(key) + by): shifted(entry, by) for key, entry in crate[table].items()}
        for key, path in crate["paths"].items():
            if path["crate_id"] == 0:
                defined[(path["kind"], *path["path"])] = int(key) + by
        whole["index"][str(crate["root"] + by)]["inner"]["module"]["is_crate"] = False
        root["inner"]["module"]["items"].append(crate["root"] + by)
    for item in whole["index"].values():
        use = item["inner"].get("use")
        if use and (path := whole["paths"].get(str(use["id"]))):
            use["id"] = defined.get((path["kind"], *path["path"]), use["id"])
    return whole


def public_items(crate: Json, module: int | None = None, path: str = "") -> Iterator[tuple[str, Json]]:
    """Every path by which users can name an item, and the item."""
    index = crate["index"]
    parent = index[str(crate["root"] if module is None else module)]
    path = path or parent["name"]
    for child in (index[str(number)] for number in parent["inner"]["module"]["items"]):
        use = child["inner"].get("use")
        item = index.get(str(use["id"])) if use else child
        if child["visibility"] != "public" or item is None:
            continue
        own = path if use and use["is_glob"] else f"{path}::{(use or item)['name']}"
        if "module" in item["inner"]:
            yield from public_items(crate, item["id"], own)
        else:
            yield own, item


def is_frozen(crate: Json, item: Json) -> bool:
    """Whether a new field or variant of this type would break code that names all of them."""
    if "non_exhaustive" in item["attrs"]:
        return False
    if "struct" not in item["inner"]:
        return "enum" in item["inner"]
    kind = item["inner"]["struct"]["kind"]
    fields = [] if kind == "unit" else kind["tuple"] if "tuple" in kind else kind["plain"]["fields"]
    return all(crate["index"][str(field)]["visibility"] == "public" for field in fields)

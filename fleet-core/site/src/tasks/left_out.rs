//! Columns that a table of tasks cannot do without.

use std::collections::BTreeSet;

use fleet_files::table::{LeftOut, Reading};
use fleet_maps::SiteMap;

use super::own_words::{HOW, Words};
use crate::Wrong;

/// A heading for the end of a trip has one of these words.
const ENDS: [&str; 6] = ["to", "destination", "dest", "dst", "dropoff", "drop"];
/// Or one of these, which alone may be a time or a number, and a word for a place.
const VAGUE_ENDS: [&str; 4] = ["end", "target", "deliver", "delivery"];
const PLACES: [&str; 11] = [
    "x", "y", "site", "place", "location", "loc", "station", "bin", "point", "node", "off",
];

/// Refuses a table in which no column says where to go, or of which places would be lost.
pub(super) fn check(reading: &Reading, words: &Words<'_>, map: Option<&SiteMap>) -> Result<(), Wrong> {
    let has = |names: &[&str]| reading.table.columns.iter().any(|(_, name)| names.contains(name));
    if !has(&["x", "y", "site"]) {
        let headings = reading.left_out.iter().take(20);
        let headings = Vec::from_iter(headings.map(|column| format!("'{:.64}'", column.heading)));
        let unread = match headings.is_empty() {
            true => String::new(),
            false => format!(" (not read: {})", headings.join(", ")),
        };
        return Err(Wrong::new(
            "",
            format_args!("no column has the places, as site or as x and y{unread}{HOW}"),
        ));
    }
    if reading.left_out.is_empty() {
        return Ok(());
    }
    let places = map.into_iter().flat_map(SiteMap::places);
    // A name may be written without its level.
    let places = places.flat_map(|(name, _)| [name, name.rsplit('/').next().unwrap_or(name)]);
    let places: BTreeSet<String> = places.map(str::to_lowercase).collect();
    let is_number = |cell: &str| cell.replace(',', ".").parse::<f64>().is_ok();
    // Amounts would look like the places of a map that numbers them.
    let is_place = |cell: &&String| {
        !is_number(cell) && places.contains(&words.meaning("to_site", cell).unwrap_or(cell).to_lowercase())
    };
    let has_numbers = |column: &&LeftOut| column.cells.iter().any(|cell| is_number(cell));
    let numbers = Vec::from_iter(reading.left_out.iter().filter(has_numbers));
    let has_end = has(&["to_x", "to_y", "to_site"]);
    for x in numbers.iter().filter(|_| !has_end) {
        if let Some(y) = numbers.iter().find(|y| are_x_and_y(&x.heading, &y.heading)) {
            let [x, y] = [x, y].map(|column| String::from_iter(column.heading.chars().take(64)));
            let message = format!(
                "seems to have places with {y:?}, but both would be left out. If robots are to go there, call them to_x and to_y, or write in the \
                 settings file: [lists] columns = {{ {x:?} = \"to_x\", {y:?} = \"to_y\" }}. If not, write: [lists] ignore = [{x:?}, {y:?}]"
            );
            return Err(Wrong::new(x, message));
        }
    }
    for LeftOut { heading, cells, .. } in &reading.left_out {
        let is_blank =
            |cell: &&String| crate::names::means_nothing(cell) || words.meaning("to_site", cell) == Some("");
        let filled = || cells.iter().filter(|cell| !is_blank(cell));
        let Some(first) = filled().next() else {
            continue;
        };
        // Without a map, and of numbers, only the heading can tell.
        let can_be_places = || match map {
            _ if heading.ends_with(['x', 'y', 'X', 'Y']) && has(&["x"]) => is_number(first),
            Some(map) => is_number(first) && has(&["site"]) && map.place(first).is_ok(),
            None => has(&["site"]),
        };
        let why = match filled().find(is_place) {
            Some(place) if 2 * filled().filter(is_place).count() >= filled().count() => {
                format!("has places, such as '{place}'")
            }
            _ if !has_end && names_an_end(heading) && can_be_places() => {
                format!("seems to have places, such as '{first:.64}'")
            }
            _ => continue,
        };
        let heading: String = heading.chars().take(64).collect();
        let message = format!(
            "{why}, but would be left out. If robots are to go there, show it under a known heading such as to_site, or write in the \
             settings file: [lists] columns = {{ {heading:?} = \"to_site\" }}. If not, write: [lists] ignore = [{heading:?}]"
        );
        return Err(Wrong::new(heading, message));
    }
    Ok(())
}

/// Whether two headings differ only in one letter, which is x in the first and y in the second.
fn are_x_and_y(first: &str, second: &str) -> bool {
    let (first, second) = (first.to_lowercase(), second.to_lowercase());
    let differences = first.chars().zip(second.chars()).filter(|(a, b)| a != b);
    first.len() == second.len() && differences.eq([('x', 'y')])
}

fn names_an_end(heading: &str) -> bool {
    let heading = heading.to_lowercase();
    let words = || {
        heading
            .split(|c: char| !c.is_alphanumeric())
            .filter(|word| !word.is_empty())
    };
    let has = |list: &[&str]| words().any(|word| list.contains(&word));
    let is_known = |word: &str| {
        [&ENDS[..], &VAGUE_ENDS, &PLACES]
            .iter()
            .any(|list| list.contains(&word))
    };
    words().all(is_known) && (has(&ENDS) || (has(&VAGUE_ENDS) && has(&PLACES)))
}

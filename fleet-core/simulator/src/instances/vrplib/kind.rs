//! What the `TYPE` of a file says about its routes.

use super::super::text::Wrong;
use super::file::{DEMANDS, DEPOTS, File, PAIRS, WINDOWS};

/// Types with one robot.
const TOURS: [&str; 6] = ["TSP", "ATSP", "TSPTW", "ATSPTW", "PDTSP", "TSPPD"];
/// Types whose robots do not return.
const OPEN: [&str; 5] = ["OVRP", "COVRP", "OCVRP", "OVRPTW", "MDOVRP"];
/// Types whose keys and sections say all.
const ROUND_TRIPS: [&str; 14] = [
    "VRP", "CVRP", "AVRP", "ACVRP", "DVRP", "DCVRP", "ADCVRP", "VRPTW", "CVRPTW", "MDVRP", "MDCVRP",
    "MDVRPTW", "PDP", "PDPTW",
];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Tour,
    Open,
    RoundTrips,
}

impl Kind {
    pub(super) fn of(file: &File<'_>) -> Result<Self, Wrong> {
        match file.word("TYPE").as_deref() {
            None => Ok(Kind::RoundTrips),
            Some(name) if TOURS.contains(&name) => Ok(Kind::Tour),
            Some(name) if OPEN.contains(&name) => Ok(Kind::Open),
            Some(name) if ROUND_TRIPS.contains(&name) => Ok(Kind::RoundTrips),
            Some(name) => {
                let known = [&TOURS[..], &ROUND_TRIPS, &OPEN].concat().join(", ");
                let what = format!("problems of the TYPE {name} are not read: there are {known}");
                Err(file.wrong("TYPE", what))
            }
        }
    }
}

/// That the file has the capacity and the sections which its type promises. A file that was cut short has not.
pub(super) fn check_sections(file: &File<'_>) -> Result<(), Wrong> {
    let name = file.word("TYPE").unwrap_or_default();
    if (name.contains("CVRP") || name == "COVRP") && !file.has("CAPACITY") {
        let what =
            format!("is of the TYPE {name}, but has no CAPACITY: add the line, with what one robot carries");
        return Err(file.wrong("TYPE", what));
    }
    let needs = [
        (PAIRS, name.contains("PD")),
        (DEMANDS, name.contains("VRP") && file.has("CAPACITY")),
        (WINDOWS, name.ends_with("TW")),
        (DEPOTS, name.starts_with("MD")),
    ];
    // The lines of pickups and deliveries have demands and windows too.
    let missing = |(section, needed): &(&str, bool)| *needed && !file.has(section) && !file.has(PAIRS);
    match needs.into_iter().find(missing) {
        Some((section, _)) => Err(file.wrong("TYPE", format!("is of the TYPE {name}, but has no {section}"))),
        None => Ok(()),
    }
}

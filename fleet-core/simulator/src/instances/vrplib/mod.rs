//! The files of VRPLIB, CVRPLIB and TSPLIB: lines of `KEY : VALUE`, and sections with a line for each place.

mod file;
mod kind;
mod places;
mod robots;
mod stops;

use super::lengths::{Metric, Rounding};
use super::problem::Problem;
use super::text::Wrong;
use super::{Format, Goal, Instance};
use file::{COORDINATES, File, PAIRS, WINDOWS};
use kind::Kind;
use places::{METRIC, Places};
use robots::Fleet;
use stops::Stops;

/// Whether `text` is such a file.
pub(super) fn is_one(text: &str) -> bool {
    let mut lines = text.lines().map(|line| line.trim().to_ascii_uppercase());
    let signs = [COORDINATES, "EDGE_WEIGHT", "DIMENSION"];
    lines.any(|line| signs.iter().any(|sign| line.starts_with(sign)))
}

pub(super) fn parse(text: &str, rounding: Rounding) -> Result<Problem, Wrong> {
    let mut file = File::read(text)?;
    let kind = Kind::of(&file)?;
    file.unknown.take().map_or(Ok(()), Err)?;
    let mut places = Places::of(&mut file)?;
    kind::check_sections(&file)?;
    let stops = Stops::of(&file, &places)?;
    let (ids, tasks) = stops.tasks(&places)?;
    let fleet = Fleet::of(&file, kind, &places, &stops, &tasks)?;
    let metric = file.word(METRIC).unwrap_or_else(|| "EXPLICIT".to_owned());
    let other_ways =
        (!places.lengths.are_straight()).then(|| file.wrong(METRIC, format!("{METRIC} : {metric}")));
    places.lengths.rounding = match rounding {
        Rounding::Family => family_rounding(&file, &places.lengths.metric),
        rounding => rounding,
    };
    Ok(Problem {
        instance: Instance {
            name: String::new(),
            format: Format::Vrplib,
            points: places.points,
            robots: fleet.robots,
            tasks,
            ids,
            goal: Goal::Distance,
        },
        lengths: places.lengths,
        other_ways,
        route_limit: fleet.limit.map(|key| file.wrong(key, key)),
        notes: fleet.note.into_iter().collect(),
    })
}

/// How the published results of files like this one are rounded.
fn family_rounding(file: &File<'_>, metric: &Metric) -> Rounding {
    let exact = file.word(METRIC).is_some_and(|name| name == "EXACT_2D");
    if exact || file.has(PAIRS) || matches!(metric, Metric::Table(_)) {
        Rounding::None
    } else if file.has(WINDOWS) {
        Rounding::Tenths
    } else {
        Rounding::Nearest
    }
}

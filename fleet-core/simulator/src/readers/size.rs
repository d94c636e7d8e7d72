//! How many robots can be asked for.

use super::{NO_ROBOTS, Origin, ReadError};

/// The most robots of a run.
pub(crate) const MOST_ROBOTS: usize = 100_000;

/// Returns `count`, if a fleet can have that size.
pub(crate) fn fleet_size(count: usize) -> Result<usize, ReadError> {
    let origin = Origin::file("--robots");
    match count {
        0 => Err(origin.wrong(NO_ROBOTS)),
        1..=MOST_ROBOTS => Ok(count),
        _ => Err(origin.wrong(format!(
            "{count} robots are more than the {MOST_ROBOTS} that are simulated"
        ))),
    }
}

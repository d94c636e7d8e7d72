//! The table `[traffic]`.

use serde::Deserialize;

use super::floor::places;
use super::values::{Spot, number, seconds_if_given};
use crate::scenario::{Regions, Traffic, Wrong};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct TrafficKeys {
    /// Whether traffic control is on. With `false`, the other keys are kept for runs with `--traffic`. The default is
    /// `true`.
    control: Option<bool>,
    /// The radius of the disc around a robot, from 0.01 to 50. It is also used to count overlaps. The default is 0.35
    /// cells on a MovingAI map, and otherwise the map's own, or 0.22.
    radius: Option<f64>,
    /// How far a robot may be from its line. It must be 0.01 or more. The default is 0.05 cells on a MovingAI map, and
    /// otherwise 0.05.
    tolerance: Option<f64>,
    /// How much of its path a robot is granted ahead, up to 50. The default is `3.0`.
    ahead: Option<f64>,
    /// How far a stop may be from the vertex that serves it, up to 10. A task with a stop that is farther, or behind a
    /// wall, is not begun. The default is enough for the nearest vertex of each place of the scenario, and at least
    /// 0.5.
    reach: Option<f64>,
    /// The places to which idle robots go. If the list is empty, they use *the map's parking places* (see
    /// `docs/src/maps.md#parking-places-and-chargers`). Without any, robots stay until they are in the way. The default
    /// is `[]`.
    #[serde(default)]
    parking: Vec<Spot>,
    /// The places that idle robots keep clear, in addition to the chargers. The default is `[]`.
    #[serde(default)]
    stations: Vec<Spot>,
    /// A person takes a robot off the floor when it has been broken this long. By default, nobody does.
    remove_after: Option<f64>,
}

pub(super) fn read(keys: &TrafficKeys, regions: &Regions<'_>) -> Result<Traffic, Wrong> {
    let metres = |key, value: Option<f64>, least, most| value.map(|value| number(key, value, least, most));
    Ok(Traffic {
        control: keys.control.unwrap_or(true),
        radius: metres("radius", keys.radius, 0.01, 50.0).transpose()?,
        tolerance: metres("tolerance", keys.tolerance, 0.01, 50.0).transpose()?,
        ahead: metres("ahead", keys.ahead, 0.0, 50.0).transpose()?,
        reach: metres("reach", keys.reach, 0.001, 10.0).transpose()?,
        parking: places(regions, "parking", &keys.parking)?,
        stations: places(regions, "stations", &keys.stations)?,
        remove_after: seconds_if_given("remove_after", keys.remove_after)?,
        ..Traffic::default()
    })
}

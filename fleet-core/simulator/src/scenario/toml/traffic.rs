//! The table `[traffic]`.

use serde::Deserialize;

use super::floor::places;
use super::values::{Spot, number, seconds_if_given};
use crate::scenario::{Regions, Traffic, Wrong};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct TrafficKeys {
    control: Option<bool>,
    radius: Option<f64>,
    tolerance: Option<f64>,
    ahead: Option<f64>,
    reach: Option<f64>,
    #[serde(default)]
    parking: Vec<Spot>,
    #[serde(default)]
    stations: Vec<Spot>,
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

//! The table `[traffic]`.

use serde::Deserialize;

use super::floor::place;
use super::values::{Spot, number, seconds};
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
    let places = |key: &str, spots: &[Spot]| -> Result<Vec<_>, Wrong> {
        let one = |(k, spot)| place(regions, &format!("{key}[{k}]"), spot);
        spots.iter().enumerate().map(one).collect()
    };
    let metres = |key, value: Option<f64>, least, most| value.map(|value| number(key, value, least, most));
    let remove_after = keys.remove_after.map(|value| seconds("remove_after", value));
    Ok(Traffic {
        control: keys.control.unwrap_or(true),
        radius: metres("radius", keys.radius, 0.01, 50.0).transpose()?,
        tolerance: metres("tolerance", keys.tolerance, 0.01, 50.0).transpose()?,
        ahead: metres("ahead", keys.ahead, 0.0, 50.0).transpose()?,
        reach: metres("reach", keys.reach, 0.001, 10.0).transpose()?,
        parking: places("parking", &keys.parking)?,
        stations: places("stations", &keys.stations)?,
        remove_after: remove_after.transpose()?,
        ..Traffic::default()
    })
}

//! The `[[dead_charger]]` tables of a scenario file.

use fleet_core::resource::Kind;
use fleet_core::{Place, Time};
use serde::Deserialize;

use super::floor;
use super::values::{Spot, each, seconds, seconds_if_given};
use crate::scenario::{Regions, Scenario, Wrong};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct DeadChargerKeys {
    /// The name of a resource of the kind `charger`, or the place of any charger. This key must be given.
    charger: Spot,
    /// When the charger loses its power. The default is `0.0`.
    #[serde(default)]
    at: f64,
    /// The charger works again after this many seconds. By default, it never does.
    repair_after: Option<f64>,
}

/// The place of each dead charger, and from when until when it is dead.
pub(super) fn read(
    all: &[DeadChargerKeys],
    scenario: &Scenario,
    regions: &Regions<'_>,
) -> Result<Vec<(Place, Time, Time)>, Wrong> {
    each("dead_charger", all, |keys| {
        let from = Time::ZERO + seconds("at", keys.at)?;
        let repair = seconds_if_given("repair_after", keys.repair_after)?;
        let until = repair.map_or(Time::NEVER, |after| from + after);
        Ok((place(&keys.charger, scenario, regions)?, from, until))
    })
}

fn place(spot: &Spot, scenario: &Scenario, regions: &Regions<'_>) -> Result<Place, Wrong> {
    let resources = scenario.deployment.config.resources.iter();
    let shared = resources.filter(|resource| resource.kind == Kind::Charger);
    let plain = scenario.chargers.iter().map(|point| (None, Place::Point(*point)));
    let mut chargers = shared.map(|it| (Some(&it.name), it.stops[0])).chain(plain);
    let written = floor::place(regions, "charger", spot).ok().map(Place::Point);
    let found = chargers.find(|(name, place)| {
        Some(*place) == written || matches!(spot, Spot::Named(wanted) if Some(wanted) == *name)
    });
    let why = "is no charger: give the name of a resource of the kind `charger`, or a place of `chargers`";
    found
        .map(|(_, place)| place)
        .ok_or_else(|| Wrong::new("charger", why))
}

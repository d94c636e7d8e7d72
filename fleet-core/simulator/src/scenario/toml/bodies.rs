//! The table `[bodies]`, and the lists `[[pallet]]` and `[[person]]`.

use std::time::Duration;

use fleet_core::Time;
use fleet_core::sim::{Blocker, BodyModel};
use fleet_core::travel::Dynamics;
use serde::Deserialize;

use super::floor::place;
use super::values::{Spot, count, each, seconds, seconds_if_given};
use crate::scenario::{Regions, Wrong};

/// The most pallets of a scenario, and the most people. Each body looks at all of them.
const MOST: usize = 1000;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct BodiesKeys {
    acceleration: Option<f64>,
    turning_rate: Option<f64>,
    pose_noise: Option<f64>,
    pose_jumps: Option<f64>,
    sway: Option<f64>,
    growing_drives: Option<bool>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct PalletKeys {
    at: Spot,
    radius: Option<f64>,
    from: Option<f64>,
    until: Option<f64>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct PersonKeys {
    between: [Spot; 2],
    speed: Option<f64>,
    from: Option<f64>,
    until: Option<f64>,
}

pub(super) fn model(keys: &BodiesKeys) -> Result<BodyModel, Wrong> {
    let dynamics = Dynamics::new(keys.acceleration.unwrap_or(0.5), keys.turning_rate.unwrap_or(1.5))?;
    let model = BodyModel::new(dynamics).with_pose_noise(keys.pose_noise.unwrap_or(0.0))?;
    let model = model
        .with_pose_jumps(keys.pose_jumps.unwrap_or(0.0))?
        .with_sway(keys.sway.unwrap_or(0.0))?;
    Ok(model.with_growing_drives(keys.growing_drives.unwrap_or(true)))
}

pub(super) fn blockers(
    pallets: &[PalletKeys],
    people: &[PersonKeys],
    regions: &Regions<'_>,
) -> Result<Vec<Blocker>, Wrong> {
    count("pallet", pallets.len().max(1), MOST)?;
    count("person", people.len().max(1), MOST)?;
    let pallet = |keys: &PalletKeys| {
        let pallet = Blocker::pallet(place(regions, "at", &keys.at)?, keys.radius.unwrap_or(0.5))?;
        during(pallet, keys.from, keys.until)
    };
    let person = |keys: &PersonKeys| {
        let [one, other] = [0, 1].map(|k| place(regions, &format!("between[{k}]"), &keys.between[k]));
        during(
            Blocker::person([one?, other?], keys.speed.unwrap_or(1.2))?,
            keys.from,
            keys.until,
        )
    };
    let mut all = each("pallet", pallets, pallet)?;
    all.extend(each("person", people, person)?);
    Ok(all)
}

fn during(blocker: Blocker, from: Option<f64>, until: Option<f64>) -> Result<Blocker, Wrong> {
    let from = Time::ZERO + seconds("from", from.unwrap_or(0.0))?;
    match seconds_if_given("until", until)?.map_or(Time::NEVER, |until| Time::ZERO + until) {
        until if until > from => Ok(blocker.during(from, until)),
        _ => Err(Wrong::new("until", "must be after `from`")),
    }
}

/// When the last pallet or person comes or goes. `None` without any.
pub(super) fn last_change(pallets: &[PalletKeys], people: &[PersonKeys]) -> Option<Duration> {
    let times = pallets.iter().map(|keys| keys.until.or(keys.from));
    let times = times.chain(people.iter().map(|keys| keys.until.or(keys.from)));
    let read = |time| seconds_if_given("until", time).ok().flatten();
    times.map(|time| read(time).unwrap_or_default()).max()
}

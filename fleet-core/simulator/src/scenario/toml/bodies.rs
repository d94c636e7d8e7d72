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
    /// How fast a body speeds up and brakes, in m/s². A halted body brakes harder if it must, to stand within
    /// `timing.stopping`. The default is `0.5`.
    acceleration: Option<f64>,
    /// How fast a body turns, in radians a second. It stops and turns on the spot at each bend of more than 0.2 rad.
    /// The default is `1.5`.
    turning_rate: Option<f64>,
    /// The largest error of a reported pose, up to 1. State it in the robots' `pose_error`, or else a body can stand
    /// outside its reserved area by that much. Beyond `traffic.tolerance` plus `pose_error`, robots halt because they
    /// seem to have left their path. The default is `0.0`.
    pose_noise: Option<f64>,
    /// How far the reported pose jumps, up to 2. It does so for about one second in eight. State the jumps in
    /// `pose_error`. The default is `0.0`.
    pose_jumps: Option<f64>,
    /// How far a moving body sways to each side, up to 1. The default is `0.0`.
    sway: Option<f64>,
    /// Whether a drive can grow under traffic control. With `false`, bodies *stop after each drive* (see
    /// `docs/src/traffic.md#drive-without-stopping`). The default is `true`.
    growing_drives: Option<bool>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct PalletKeys {
    /// The place of the pallet. This key must be given.
    at: Spot,
    /// The size of the pallet. The default is `0.5`.
    radius: Option<f64>,
    /// When the pallet appears. By default, it is there from the start.
    from: Option<f64>,
    /// When the pallet disappears. By default, it stays.
    until: Option<f64>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct PersonKeys {
    /// A list of the two places between which the person walks. This key must be given.
    between: [Spot; 2],
    /// How fast the person walks. The default is `1.2`.
    speed: Option<f64>,
    /// When the person comes. By default, the person is there from the start.
    from: Option<f64>,
    /// When the person leaves. By default, the person stays.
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

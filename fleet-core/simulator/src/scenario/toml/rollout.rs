//! The table `[rollout]`.

use std::collections::BTreeMap;

use fleet_core::rollout::Plan;
use fleet_core::sim::updates::{Defect, UpdateSetup};
use fleet_core::{RobotId, Time};
use serde::Deserialize;

use super::names::Names;
use super::values::{name, seconds};
use crate::scenario::Wrong;

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct RolloutKeys {
    /// When the rollout starts. The default is `0.0`.
    at: f64,
    /// The seconds for which a robot is off while it installs. The default is `30.0`.
    install: Option<f64>,
    /// The *update plan* (see `docs/src/input-files.md#the-update-plan`), such as `{ at_once = 3 }`. By default, the
    /// rollout follows the default plan.
    plan: Plan,
    /// The health groups of robots, such as `{ cart-1 = "north" }`.
    cells: BTreeMap<String, String>,
    /// What goes wrong on which robot, such as `{ cart-2 = "unhealthy" }`.
    defects: BTreeMap<String, Defect>,
}

pub(super) fn read(keys: RolloutKeys, names: &Names<'_>) -> Result<UpdateSetup, Wrong> {
    keys.plan.check().map_err(|invalid| invalid.within("plan"))?;
    keys.cells
        .values()
        .try_for_each(|cell| name("cells", cell).map(drop))?;
    let (at, install) = (
        seconds("at", keys.at)?,
        seconds("install", keys.install.unwrap_or(30.0))?,
    );
    let mut setup = UpdateSetup::new(Time::ZERO + at, keys.plan, install);
    setup.cells = by_id("cells", keys.cells, names)?;
    setup.defects = by_id("defects", keys.defects, names)?;
    Ok(setup)
}

fn by_id<T>(key: &str, table: BTreeMap<String, T>, names: &Names<'_>) -> Result<BTreeMap<RobotId, T>, Wrong> {
    table
        .into_iter()
        .map(|(name, value)| Ok((names.robot(key, &name)?, value)))
        .collect()
}

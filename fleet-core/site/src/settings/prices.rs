//! The table `[robot.prices]`.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::{OwnPrice, PriceList};
use serde::Deserialize;

use crate::Wrong;

/// What a robot [adds to its bids](fleet_core::Pricing).
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct PricesTable {
    /// A factor for the driving times that follow from `speed`. The default is 1.
    slowness: Option<f64>,
    /// The points that the robot adds for each task. The default is 0.
    cost: f64,
    /// The seconds that the robot adds for each task. The default is 0.
    time: f64,
    /// For each stop with an action of this name.
    actions: BTreeMap<String, ActionKeys>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct ActionKeys {
    /// The points that the robot adds for each stop that has this action. The default is 0.
    cost: f64,
    /// The seconds that the robot adds for each stop that has this action. The default is 0.
    time: f64,
    /// A reason with which the robot declines every task that has this action.
    decline: Option<String>,
}

impl PricesTable {
    /// Returns the prices of a robot that can do these `actions`.
    ///
    /// # Errors
    /// Names the key within the table that is wrong.
    pub fn list(&self, actions: &[String]) -> Result<PriceList, Wrong> {
        let list = PriceList::new().with_slowness(self.slowness.unwrap_or(1.0))?;
        let mut list = list.with_each_task(price(self.cost, self.time)?);
        for (name, keys) in &self.actions {
            let key = format!("actions.{name}");
            // A misspelt name would silently add nothing.
            if !actions.contains(name) {
                return Err(Wrong::new(
                    key,
                    "is not among the robot's `actions`: add it there, or correct it",
                ));
            }
            let stated = price(keys.cost, keys.time).map_err(|wrong| wrong.within(&key))?;
            list = list.with_action(name, keys.decline.as_deref().map_or(stated, OwnPrice::declined))?;
        }
        Ok(list)
    }
}

/// A file can be corrected, so a value that the core would cut is refused.
fn price(cost: f64, seconds: f64) -> Result<OwnPrice, Wrong> {
    let most = OwnPrice::new().with_cost(f64::MAX).with_time(Duration::MAX);
    for (key, value, most) in [
        ("cost", cost, most.cost()),
        ("time", seconds, most.time().as_secs_f64()),
    ] {
        if !(0.0..=most).contains(&value) {
            return Err(Wrong::new(
                key,
                format_args!("must be from 0 to {most}, but is {value}"),
            ));
        }
    }
    Ok(OwnPrice::new()
        .with_cost(cost)
        .with_time(Duration::from_secs_f64(seconds)))
}

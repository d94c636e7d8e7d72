//! What a body states of its own prices. Its comments are the descriptions in the schema of the protocol.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::{OwnPrice, PriceList};
use schemars::JsonSchema;
use serde::Deserialize;

/// What the robot adds to its bids. A number out of range counts as the nearer end.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub(super) struct Prices {
    /// How many times as long drives take as the speed in the settings says: 1 to 100.
    slowness: Option<f64>,
    #[serde(flatten)]
    each_task: Price,
    /// For each stop with an action of this name.
    actions: Option<BTreeMap<String, Price>>,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
struct Price {
    /// In the unit of the objective: 0 to a million.
    cost: Option<f64>,
    /// How many seconds longer the robot needs: up to a day.
    time: Option<f64>,
    /// Why the robot does not take such a task.
    decline: Option<String>,
}

impl Price {
    fn own(&self) -> OwnPrice {
        let time = Duration::try_from_secs_f64(self.time.unwrap_or(0.0).max(0.0)).unwrap_or(Duration::MAX);
        let stated = OwnPrice::new()
            .with_cost(self.cost.unwrap_or(0.0))
            .with_time(time);
        self.decline.as_deref().map_or(stated, OwnPrice::declined)
    }
}

impl Prices {
    /// No value is an error, because that would drop the pose of the same line. No task has an action with an invalid name.
    pub(super) fn list(&self) -> PriceList {
        let slow = PriceList::new().with_slowness(self.slowness.unwrap_or(1.0).clamp(1.0, 100.0));
        let mut list = slow.unwrap_or_default().with_each_task(self.each_task.own());
        for (name, price) in self.actions.iter().flatten() {
            if fleet_core::Action::new(name).is_ok() {
                list = list.with_action(name, price.own()).expect("the name was checked");
            }
        }
        list
    }
}

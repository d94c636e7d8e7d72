//! A site's default of `on_loss`.

use fleet_core::{Assurance, OnLoss};
use serde_json::{Value, json};

/// Gives `task` the site's `on_loss`, if it is exclusive, has a load and does not say what it wants.
///
/// A site at which even deliveries start again at their first stop does that for all tasks.
pub fn default_on_loss(task: &mut Value, on_loss: OnLoss) {
    let is_amount = |value: &Value| value.as_f64().is_some_and(|amount| amount != 0.0);
    let has_load = |stop: &Value| {
        is_amount(&stop["load"]) || stop["load"].as_array().into_iter().flatten().any(is_amount)
    };
    let is_delivery = task["stops"].as_array().into_iter().flatten().any(has_load)
        && task["assurance"] != json!(Assurance::BestEffort);
    if (is_delivery || on_loss == OnLoss::Retry) && task.is_object() && task["on_loss"].is_null() {
        task["on_loss"] = json!(on_loss);
    }
}

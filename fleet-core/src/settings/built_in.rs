//! The fields of [`Config`] that the settings of the fleet can override, and the terms of a trial.
//!
//! Nodes learn of a change at different moments. So no field is here that a promise depends on, such as the lease.

use alloc::string::String;
use core::time::Duration;

use super::{Parameter, Value};
use crate::config::Config;
use crate::regime::Strategy;

pub(super) const PROMOTE_AFTER: &str = "promote_after";
pub(super) const PROMOTE_TIMEOUT: &str = "promote_timeout";
pub(super) const PROMOTE_THROUGH: &str = "promote_through";

const CHARGE_TO: &str = "charge_to";
/// The seconds after which a charge that does not rise has stopped.
pub(super) const CHARGE_PATIENCE: &str = "charge_patience";

/// Users may declare this one, to give it a default and a range of their own.
pub(super) const SPEED: &str = "speed";
/// The lowest limit of the speed, in metres a second. To stop a robot, people halt it.
pub(super) const SLOWEST: f64 = 0.01;

const STRATEGIES: [(&str, Strategy); 3] = [
    ("centralized", Strategy::Centralized),
    ("distributed", Strategy::Distributed),
    ("hybrid", Strategy::Hybrid),
];

/// Returns the type and range of a built-in parameter. Its real default is the value in each node's `Config`.
pub(super) fn parameter(name: &str) -> Option<Parameter> {
    let range = |default, min, max| Parameter::new(default).with_range(Some(min), Some(max));
    Some(match name {
        "attempts" => range(Value::Integer(1), 1.0, 1000.0),
        "auction" | "gather" | "reoffer" => range(1.0.into(), 0.01, 3600.0),
        "charge_below" | CHARGE_TO => range(0.0.into(), 0.0, 1.0),
        CHARGE_PATIENCE => range(1.0.into(), 1.0, 86_400.0),
        SPEED => Parameter::new(1.0.into()).with_range(Some(SLOWEST), None),
        PROMOTE_AFTER | PROMOTE_TIMEOUT => range(1.0.into(), 1.0, 604_800.0),
        PROMOTE_THROUGH => Parameter::new(Value::Text(String::new())),
        "strategy" => Parameter::new(Value::Text("hybrid".into()))
            .with_choices(STRATEGIES.map(|(name, _)| name.into()).into()),
        _ => return None,
    })
}

/// Whether a site that declares a parameter of this name keeps it as its own. Earlier builds did not have these built in.
pub(super) fn yields_to_declaration(name: &str) -> bool {
    matches!(name, CHARGE_TO | CHARGE_PATIENCE)
}

/// Whether coordinators use the parameter, so that it cannot differ between robots.
pub(super) fn is_fleet_wide(name: &str) -> bool {
    !matches!(name, "charge_below" | CHARGE_TO | CHARGE_PATIENCE | SPEED) && parameter(name).is_some()
}

/// Whether the parameter changes what coordinators do. They run no staged version.
pub(super) fn is_for_orchestrators(name: &str) -> bool {
    is_fleet_wide(name) && !matches!(name, PROMOTE_AFTER | PROMOTE_TIMEOUT | PROMOTE_THROUGH)
}

/// Overrides the field `name`, if that is a built-in number.
pub(super) fn apply(config: &mut Config, name: &str, value: &Value) {
    let is_valid = parameter(name).is_some_and(|parameter| parameter.check_value(value).is_ok());
    match (name, value.as_f64().filter(|_| is_valid)) {
        ("attempts", Some(count)) => config.attempts = count as u32,
        ("auction", Some(seconds)) => config.auction = Duration::from_secs_f64(seconds),
        ("gather", Some(seconds)) => config.gather = Duration::from_secs_f64(seconds),
        ("reoffer", Some(seconds)) => config.reoffer = Duration::from_secs_f64(seconds),
        ("charge_below", Some(level)) => config.charge_below = level.into(),
        (CHARGE_TO, Some(level)) => config.charge_to = level.into(),
        _ => {}
    }
}

/// The strategy that a value of the parameter `strategy` names.
pub(crate) fn strategy(value: &Value) -> Option<Strategy> {
    let Value::Text(text) = value else {
        return None;
    };
    STRATEGIES
        .into_iter()
        .find_map(|(name, strategy)| (name == text).then_some(strategy))
}

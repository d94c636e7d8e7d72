//! The groups through which `promote_through` takes a staged version.

use alloc::collections::BTreeSet;
use alloc::format;

use super::built_in::{PROMOTE_AFTER, PROMOTE_THROUGH};
use super::{Item, Key, Layer, SettingsError, Value, Values, invalid, layers};
use crate::ids::RobotId;

pub(super) fn of_fleet<'a>(values: &'a Values, name: &str) -> Option<&'a Value> {
    match values.get(&Key::Value(Layer::Fleet, name.into()))? {
        Item::Value(value) => Some(value),
        _ => None,
    }
}

/// The groups in `promote_through`.
pub(super) fn groups(values: &Values) -> impl Iterator<Item = &str> {
    let list = match of_fleet(values, PROMOTE_THROUGH) {
        Some(Value::Text(list)) => list.as_str(),
        _ => "",
    };
    list.split_terminator(',').map(str::trim)
}

/// Each promotion must take the version to more robots, and from none.
pub(super) fn check(values: &Values, stage: Option<&str>) -> Result<(), SettingsError> {
    let wrong = |problem| invalid(Key::Value(Layer::Fleet, PROMOTE_THROUGH.into()), problem);
    let mut before: Option<(&str, &BTreeSet<RobotId>)> = None;
    for group in groups(values) {
        let robots = layers::members(values, group).map_err(wrong)?;
        if let Some((earlier, fewer)) = before.replace((group, robots))
            && (fewer == robots || !fewer.is_subset(robots))
        {
            return Err(wrong(format!(
                "{group} must have all robots of {earlier}, and more"
            )));
        }
    }
    match stage.filter(|_| before.is_some() && of_fleet(values, PROMOTE_AFTER).is_some()) {
        Some(stage) if groups(values).all(|group| group != stage) => Err(wrong(format!(
            "does not name {stage}: add it, or stage to another group"
        ))),
        _ => Ok(()),
    }
}

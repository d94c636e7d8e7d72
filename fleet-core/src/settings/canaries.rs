//! Whether the robots of a staged group run all that the staged version changes. If not, their health proves nothing.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::vec::Vec;

use super::{Item, Key, Layer, Parameters, SettingsError, Values, built_in, invalid, layers};
use crate::ids::RobotId;

/// Checks that each value that some robot gets on promotion is run by a robot of `group` first, and one that `counts`.
pub(super) fn check(
    stable: &Values,
    staged: &Values,
    group: &str,
    counts: impl Fn(RobotId) -> bool,
) -> Result<(), SettingsError> {
    let members = layers::members(staged, group).map_err(|problem| invalid("stage", problem))?;
    if members.is_empty() {
        let problem = format!("the group has no robot: list its robots in members.{group}");
        return Err(invalid("stage", problem));
    }
    let resolve = |values, robot| Parameters::resolve(0, values, robot);
    let canaries: Vec<_> = members
        .iter()
        .filter(|robot| counts(**robot))
        .map(|robot| resolve(staged, Some(*robot)))
        .collect();
    let named: BTreeSet<_> = robots(stable).chain(robots(staged)).collect();
    // `None` stands for the orchestrators, and for the robots that the settings do not name.
    for robot in [None]
        .into_iter()
        .chain(named.difference(members).copied().map(Some))
    {
        let (before, after) = (resolve(stable, robot), resolve(staged, robot));
        for (name, _) in before.iter().chain(after.iter()) {
            let (old, new) = (before.get(name), after.get(name));
            // The default of `speed` takes effect without any code of the application.
            let is_only_declared = old.is_none() && after.layer(name).is_none() && name != built_in::SPEED;
            if old == new || is_only_declared {
                continue;
            }
            let layer = after.layer(name).max(before.layer(name));
            let key = layer.map_or(Key::Parameter(name.into()), |layer| {
                Key::Value(layer.clone(), name.into())
            });
            if built_in::is_for_orchestrators(name) {
                let problem = "is for the orchestrators, so no robot can try it: change it without a stage";
                return Err(invalid(key, problem));
            }
            if canaries.iter().all(|canary| canary.get(name) != new) {
                let own = canaries
                    .first()
                    .and_then(|canary| canary.layer(name))
                    .filter(|own| Some(*own) > layer);
                let advice = match own {
                    Some(own) => format!("{own}.{name} overrides it. Unset that"),
                    None => "stage it to a group that would".into(),
                };
                let problem = format!(
                    "no robot of {group} would run this change: {advice}, or change it without a stage"
                );
                return Err(invalid(key, problem));
            }
        }
    }
    Ok(())
}

/// The robots that are in a group, or have values of their own.
fn robots(values: &Values) -> impl Iterator<Item = RobotId> + '_ {
    values.iter().flat_map(|entry| match entry {
        (_, Item::Members(members)) => members.iter().copied().collect(),
        (Key::Value(Layer::Robot(robot), _), _) => alloc::vec![*robot],
        _ => Vec::new(),
    })
}

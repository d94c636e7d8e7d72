//! Orders from the page, in the JSON that a site takes.

use fleet_core::Drain;
use fleet_core::sim::Wish;
use fleet_live::Names;
use fleet_site::protocol::{Refusals, to_json};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::world::World;

pub(super) const VERBS: &[&str] = &[
    "submit",
    "cancel",
    "pause",
    "resume",
    "reopen",
    "drain",
    "acknowledge",
];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Tasks<T> {
    tasks: Vec<T>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Robots {
    robots: Vec<String>,
    how: Option<Drain>,
    #[serde(default)]
    undo: bool,
}

/// Carries out an order, up to the first part that is refused.
pub(super) fn carry_out(world: &mut World, verb: &str, order: Value) -> Result<Value, String> {
    match verb {
        "submit" => world.submit(&read::<Tasks<Value>>(order)?.tasks),
        "acknowledge" => return world.acknowledge(&read(order)?),
        "drain" => drain(world, &read(order)?),
        _ => read::<Tasks<String>>(order)?
            .tasks
            .iter()
            .try_for_each(|name| change(world, verb, name)),
    }?;
    Ok(to_json(&Refusals::default()))
}

fn read<T: DeserializeOwned>(order: Value) -> Result<T, String> {
    serde_json::from_value(order).map_err(|error| error.to_string())
}

fn change(world: &mut World, verb: &str, name: &str) -> Result<(), String> {
    let task = world
        .task_id(name)
        .ok_or_else(|| format!("there is no task {name}"))?;
    world.command(match verb {
        "cancel" => Wish::Cancel(task),
        "reopen" => Wish::Reopen(task),
        _ => Wish::Pause(task, verb == "pause"),
    })
}

fn drain(world: &mut World, order: &Robots) -> Result<(), String> {
    let how = (!order.undo).then(|| order.how.unwrap_or(Drain::Reassign));
    order.robots.iter().try_for_each(|name| {
        let robot = world
            .robot_id(name)
            .ok_or_else(|| format!("there is no robot {name}"))?;
        world.command(Wish::Drain(robot, how))
    })
}

//! Orders from the page, in the JSON that a site takes.

use std::time::Duration;

use fleet_core::sim::{Trouble, Wish};
use fleet_core::{Drain, RobotId};
use fleet_live::Names;
use fleet_site::protocol::{Drained, Pause, Question, Refusals, to_json};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::site_orders;
use super::world::World;

pub(super) const VERBS: &[&str] = &[
    "submit",
    "cancel",
    "pause",
    "resume",
    "reopen",
    "drain",
    "acknowledge",
    "halt",
    "floor",
    "clear",
    "free",
    "confirm-pose",
    "retire",
    "kill",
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

/// The simulator's own order: the process of a robot or of an orchestrator dies.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Kill {
    node: String,
    /// After how many simulated seconds the process starts again. Without this, it never does.
    restart: Option<u32>,
}

/// Carries out an order, up to the first part that is refused.
pub(super) fn carry_out(world: &mut World, verb: &str, order: Value) -> Result<Value, String> {
    match verb {
        "submit" => world.submit(&read::<Tasks<Value>>(order)?.tasks),
        "acknowledge" => return world.acknowledge(&read(order)?),
        "drain" => drain(world, &read(order)?),
        "halt" | "resume" if order.get("tasks").is_none() => {
            let order = Pause::read(&order).map_err(|wrong| wrong.to_string())?;
            return Ok(to_json(&site_orders::halt(world, verb, &order)?));
        }
        "halt" => Err("tasks: only robots are halted; pause a task".into()),
        "floor" => site_orders::change_floor(world, &read(order)?),
        "clear" => site_orders::clear(world, &read(order)?),
        "free" => site_orders::free(world, &read(order)?),
        "confirm-pose" => site_orders::confirm_pose(world, &read(order)?),
        "retire" => site_orders::retire(world, &read(order)?),
        "kill" => kill(world, &read(order)?),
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
    let task = world.known_task(name)?;
    world.command(match verb {
        "cancel" => Wish::Cancel(task),
        "reopen" => Wish::Reopen(task),
        _ => Wish::Pause(task, verb == "pause"),
    })?;
    world.note_order(verb, name);
    Ok(())
}

fn drain(world: &mut World, order: &Robots) -> Result<(), String> {
    let mut drained = Drained::default();
    drained.how = (!order.undo).then(|| order.how.unwrap_or(Drain::Reassign));
    for name in &order.robots {
        world.command(Wish::Drain(site_orders::robot(world, name)?, drained.how))?;
        drained.robots = vec![name.clone()];
        world.note_command("drain", Some(name), drained.words());
    }
    Ok(())
}

fn kill(world: &mut World, Kill { node: name, restart }: &Kill) -> Result<(), String> {
    let node = world.robot_id(name).map(RobotId::node);
    let node = node.ok_or_else(|| format!("there is no robot or orchestrator {name}"))?;
    let restart = restart.map(|seconds| Duration::from_secs(seconds.into()));
    world.cause(
        node,
        Trouble::Crash {
            restart,
            memory: true,
        },
    );
    world.note_command("kill", None, format!("Killed {name}"));
    Ok(())
}

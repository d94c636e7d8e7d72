//! Orders from the page that concern robots and the floor. They go to the leader as those of a site do.

use fleet_core::halt::{Halt, HaltId, Resume};
use fleet_core::movement::{Closure, FloorOrder};
use fleet_core::orders::Command;
use fleet_core::{Point, RobotId};
use fleet_live::Names;
use fleet_site::protocol::{
    ChangeFloor, Clear, ConfirmPose, Free, Freed, HaltRecord, Pause, Paused, PoseConfirmed, Retire,
    TaskEvent, Verb,
};

use super::world::{VISITOR, World};

/// Halts robots, or ends halts.
pub(super) fn halt(world: &mut World, verb: &str, order: &Pause) -> Result<Paused, String> {
    if !order.abilities.is_empty() || order.region.is_some() {
        return Err("the simulator knows no groups of robots: name the robots, or give `all`".into());
    }
    let mut answer = Paused::default();
    (answer.how, answer.robots) = (verb.to_owned(), order.robots.clone().unwrap_or_default());
    let robots = robots(world, &answer.robots)?;
    let name = |name: &String| HaltId::parse(name).ok_or_else(|| format!("'{name}' is no name of a halt"));
    let halts = order.halts.iter().map(name).collect::<Result<Vec<_>, _>>()?;
    let why = order.why.as_deref().unwrap_or_default();
    let give = |halt: Halt| Command::Halt(halt.by(VISITOR, why).locked(order.locked));
    let outcome = world.give(match (verb, order.all) {
        ("halt", true) => give(Halt::of_site()),
        ("halt", false) => give(Halt::of_robots(robots)),
        (_, true) => Command::Resume(Resume::robots(world.robots()).and_site()),
        _ if halts.is_empty() => Command::Resume(Resume::robots(robots)),
        _ => Command::Resume(Resume::halts(halts)),
    })?;
    let record = |halt: &Halt| {
        let mut record = HaltRecord::of(halt);
        record.robots = halt.robots().map(|robot| world.robot(robot)).collect();
        record
    };
    answer.halt = outcome.given.as_ref().map(record);
    answer.ended = outcome.ended.iter().map(record).collect();
    if let Some(words) = answer.words_of_halts() {
        world.note_command(verb, None, words);
    }
    Ok(answer)
}

pub(super) fn change_floor(world: &mut World, order: &ChangeFloor) -> Result<(), String> {
    let change = match (&order.remove, &order.close, order.region, &order.open) {
        (Some(name), None, None, None) => FloorOrder::Remove(robot(world, name)?),
        (None, Some(name), Some([x1, y1, x2, y2]), None) => {
            let corner = |x, y| world.on_floor(order.level.as_deref(), Point::new(x, y));
            let closure = Closure::new(name, corner(x1, y1)?, corner(x2, y2)?);
            FloorOrder::Close(closure.map_err(|invalid| format!("close: {invalid}"))?)
        }
        (None, None, None, Some(name)) => FloorOrder::Open(name.clone()),
        _ => return Err("give exactly one of: remove, close with a region, open".into()),
    };
    world.give(Command::Floor(change))?;
    world.note_command("floor", order.remove.as_deref(), order.words());
    Ok(())
}

pub(super) fn clear(world: &mut World, order: &Clear) -> Result<(), String> {
    let robot = robot(world, &order.robot)?;
    let task = order
        .task
        .as_deref()
        .map(|name| world.known_task(name))
        .transpose()?;
    world.give(match task {
        Some(task) if order.delivered => Command::Deliver(robot, task),
        _ => Command::Clear(robot, task),
    })?;
    world.note_order("clear", order.task.as_deref().unwrap_or_default());
    Ok(())
}

pub(super) fn free(world: &mut World, order: &Free) -> Result<(), String> {
    let outcome = world.give(Command::Free(robot(world, &order.robot)?, order.resource.clone()))?;
    let mut freed = Freed::default();
    (freed.robot, freed.resources) = (order.robot.clone(), outcome.resources);
    world.note_command("free", Some(&order.robot), freed.words());
    Ok(())
}

pub(super) fn confirm_pose(world: &mut World, order: &ConfirmPose) -> Result<(), String> {
    let named = robots(world, &order.robots)?;
    let outcome = world.give(Command::ConfirmPoses((!order.all).then_some(named)))?;
    let mut confirmed = PoseConfirmed::default();
    confirmed.robots = outcome.robots.iter().map(|robot| world.robot(*robot)).collect();
    world.note_command("confirm-pose", None, confirmed.words());
    Ok(())
}

pub(super) fn retire(world: &mut World, order: &Retire) -> Result<(), String> {
    let (name, robot) = (&order.robot, robot(world, &order.robot)?);
    world.give(Command::Retire(robot))?;
    world.note(TaskEvent::of_edit(world.calendar(), VISITOR, Verb::Retire, name));
    Ok(())
}

pub(super) fn robot(world: &World, name: &str) -> Result<RobotId, String> {
    world
        .robot_id(name)
        .ok_or_else(|| format!("there is no robot {name}"))
}

fn robots(world: &World, names: &[String]) -> Result<Vec<RobotId>, String> {
    names.iter().map(|name| robot(world, name)).collect()
}

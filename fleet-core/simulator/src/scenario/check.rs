use fleet_core::{Abilities, Ability, Load, Place, Task};

use super::{NamedRobot, Regions, Wrong};
use crate::distinct::distinct;

/// Robots that are alike as far as tasks care.
#[derive(PartialEq)]
struct Class<'r> {
    region: Option<usize>,
    abilities: &'r Abilities,
    capacity: Load,
}

fn classes<'r>(regions: &Regions<'_>, robots: &'r [NamedRobot]) -> Vec<Class<'r>> {
    distinct(robots.iter().map(|named| Class {
        region: regions.at(named.robot.pose().place).ok(),
        abilities: named.robot.abilities(),
        capacity: named.robot.capacity(),
    }))
}

/// Checks that every task has a robot that can do it, given time.
///
/// # Errors
/// The index of the first task that no robot can do, and the key of the task to blame.
pub(crate) fn check_tasks<'t>(
    regions: &Regions<'_>,
    robots: &[NamedRobot],
    tasks: impl Iterator<Item = &'t Task>,
) -> Result<(), (usize, Wrong)> {
    let all = classes(regions, robots);
    let start = |named: &NamedRobot| named.robot.pose().place;
    for (k, task) in tasks.enumerate() {
        let pin = task.needs().iter().find_map(Ability::robot);
        let pinned = pin.and_then(|id| robots.iter().find(|named| named.robot.id() == id));
        let own = pinned.map(|named| classes(regions, std::slice::from_ref(named)));
        let from = pinned.or(robots.first()).map_or(task.stops()[0].place, start);
        let Err(mut wrong) = check_task(regions, (own.as_ref().unwrap_or(&all), from), task) else {
            continue;
        };
        if let Some(named) = pinned {
            let message = format!("{} cannot do this task: see its `{}`", named.name, wrong.field);
            wrong = Wrong::new("robot", message);
        }
        return Err((k, wrong));
    }
    Ok(())
}

/// `start` is where one of the robots starts.
fn check_task(
    regions: &Regions<'_>,
    (classes, start): (&[Class<'_>], Place),
    task: &Task,
) -> Result<(), Wrong> {
    let region = common_region(regions, task)?;
    let near = || classes.iter().filter(|class| class.region == Some(region));
    if near().next().is_none() {
        let gap = regions.gap(start, task.stops()[0].place);
        return Err(Wrong::new(
            "stops",
            format_args!("cannot be reached by any robot: {gap}"),
        ));
    }
    check_needs(classes, task)?;
    let mut able = near().filter(|class| abilities(task).all(|need| class.abilities.contains(need)));
    let load = heaviest(task);
    match able.clone().next() {
        None => Err(Wrong::new(
            "needs",
            "no single robot that can get there has all of these",
        )),
        Some(_) if able.any(|class| load.fits(&class.capacity)) => Ok(()),
        Some(_) => Err(Wrong::new(
            "load",
            format_args!("{load:?} is more than any robot carries that can do this"),
        )),
    }
}

/// The region that all stops are in.
fn common_region(regions: &Regions<'_>, task: &Task) -> Result<usize, Wrong> {
    let mut common = None;
    for (k, stop) in task.stops().iter().enumerate() {
        let key = || format!("stops[{k}]");
        let region = regions
            .at(stop.place)
            .map_err(|problem| Wrong::new(key(), problem))?;
        if *common.get_or_insert(region) != region {
            return Err(Wrong::new(
                key(),
                format_args!(
                    "cannot be reached from stops[0]: {}",
                    regions.gap(task.stops()[0].place, stop.place)
                ),
            ));
        }
    }
    common.ok_or_else(|| Wrong::new("stops", "must not be empty"))
}

/// What a task needs, without the robot that it is pinned to.
fn abilities(task: &Task) -> impl Iterator<Item = &Ability> {
    task.needs().iter().filter(|need| need.robot().is_none())
}

fn check_needs(classes: &[Class<'_>], task: &Task) -> Result<(), Wrong> {
    let had = |need: &Ability| classes.iter().any(|class| class.abilities.contains(need));
    if let Some((k, action)) = task.actions().find(|(_, action)| !had(&action.need())) {
        let message = format!("no robot has {:?} among its `actions`", action.name());
        return Err(Wrong::new(format!("stops[{k}].action"), message));
    }
    match abilities(task).find(|need| !had(need)) {
        Some(need) => Err(Wrong::new(
            "needs",
            format_args!("no robot has the ability {need:?}", need = need.as_str()),
        )),
        None => Ok(()),
    }
}

/// The most that is carried at once, in each dimension.
fn heaviest(task: &Task) -> Load {
    let (mut carried, mut most) = (Load::ZERO, Load::ZERO);
    for stop in task.stops() {
        carried = carried + stop.load;
        most = most.max(&carried);
    }
    most
}

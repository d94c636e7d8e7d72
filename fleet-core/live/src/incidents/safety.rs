//! The steps that keep robots away from a person on the floor.
//!
//! A halt stops the robots that are nearby, and a closure keeps the others from coming. Nothing else is stored: the reason
//! of the halt and the name of the closure tell which incident they belong to, so every server finds the same steps.

use fleet_core::health::Level;
use fleet_core::{Ability, Point};
use fleet_maps::SiteMap;
use fleet_site::protocol::{HaltRecord, Incident, IncidentStep};
use serde_json::{Value, json};

use super::step::step;
use crate::acknowledgements::fingerprint;
use crate::shapes::{Fleet, RobotRow, rounded};
use crate::troubles::{Cause, NAMED, SECURED, Subject, Trouble};

/// The closed area reaches this many metres to each side of the robot that needs a person.
const CLOSED: f64 = 3.0;
/// Robots within this many metres are halted. Those further away have the room to brake before the closed area.
const NEARBY: f64 = 6.0;
/// The reason of a halt around a robot has the robot's name between these two texts. The second text tells such a halt
/// from one whose reason an operator has typed.
const AT_ROBOT: (&str, &str) = ("a person works at ", " [incident]");
/// A person gives these orders only after having been at the robot.
const AFTER_A_VISIT: [&str; 5] = ["clear", "floor", "free", "retire", "confirm-pose"];

/// Where a person has work to do.
#[derive(Clone, Copy)]
pub(super) enum Visit<'a> {
    /// At the robot of this name.
    Robot(&'a str),
    /// Anywhere on the floor, for the incident with this id.
    Floor(&'a str),
}

/// Returns the robot around which `halt` protects a person.
pub(super) fn robot_of(halt: &HaltRecord) -> Option<&str> {
    halt.why
        .as_deref()?
        .strip_prefix(AT_ROBOT.0)?
        .strip_suffix(AT_ROBOT.1)
}

/// Adds the trouble that keeps an incident open until its halt has ended. The halted robots, and the work behind the
/// closure, become a part of that incident.
pub(super) fn add_secured(fleet: &Fleet, troubles: &mut Vec<Trouble>) {
    let mut secured = Vec::<Subject>::new();
    for (halt, robot) in fleet
        .halts
        .iter()
        .filter_map(|halt| Some((halt, robot_of(halt)?)))
    {
        let (cause, closure) = (Cause::Robot(robot.to_owned()), Cause::Closure(closure(robot)));
        for trouble in troubles.iter_mut() {
            for subject in &mut trouble.subjects {
                let is_halted = trouble.id == "halted" && halt.covers(&subject.name);
                if is_halted || subject.cause.as_ref() == Some(&closure) {
                    subject.cause = Some(cause.clone());
                }
            }
        }
        if secured.iter().all(|subject| subject.name != robot) {
            secured.push(Subject {
                cause: Some(cause),
                ..Subject::named(robot)
            });
        }
    }
    let text = "Robots are kept away from a person at";
    let halted = troubles.iter().position(|trouble| trouble.id == "halted");
    troubles.insert(
        halted.unwrap_or(troubles.len()),
        Trouble::new(SECURED, Level::Warn, text, "robot", secured),
    );
}

/// Puts the `work` of a person between a halt and its end.
///
/// Only the incident's own halt counts. The author of any other halt does not know that a person is on the floor, and
/// may end that halt.
pub(super) fn protect(visit: Visit<'_>, mut work: Vec<IncidentStep>, fleet: &Fleet) -> Vec<IncidentStep> {
    let (robot, why) = match visit {
        Visit::Robot(robot) => (Some(robot), [AT_ROBOT.0, robot, AT_ROBOT.1].concat()),
        Visit::Floor(id) => (None, format!("people work on the floor [incident {id}]")),
    };
    let halts = Vec::from_iter(fleet.halts.iter().filter(|halt| halt.why.as_ref() == Some(&why)));
    let mut closures = fleet.floor.iter().flat_map(|floor| &floor.closures);
    let closed = robot
        .map(closure)
        .and_then(|name| closures.find(|(other, _)| *other == name));
    let mut steps = Vec::new();
    if !work.is_empty() {
        if !halts.iter().any(|halt| halt.all && halt.resumed.is_empty()) {
            steps.extend(secure(robot, &why, &halts, closed.map(|(_, area)| *area), fleet));
        }
        steps.extend(await_standstill(&halts, fleet));
    }
    let is_unsafe = !steps.is_empty();
    for step in &mut work {
        let mut verbs = step.orders.iter().map(|order| order.verb.as_str());
        step.waits |= is_unsafe && verbs.all(|verb| AFTER_A_VISIT.contains(&verb));
    }
    steps.append(&mut work);
    if is_unsafe || !halts.is_empty() {
        let open = closed.map(|(name, _)| ("floor", json!({ "open": name })));
        let names = Vec::from_iter(halts.iter().map(|halt| &halt.name));
        let resume = (!names.is_empty()).then(|| ("resume", json!({ "halts": names })));
        let text = "When everybody has left the floor, end the halt.";
        let mut end = step(text, open.into_iter().chain(resume));
        (end.together, end.waits) = (true, halts.is_empty());
        steps.push(end);
    }
    steps
}

/// The step that halts robots and closes the area, as far as that is not done yet.
fn secure(
    robot: Option<&str>,
    why: &str,
    halts: &[&HaltRecord],
    closed: Option<[f64; 4]>,
    fleet: &Fleet,
) -> Option<IncidentStep> {
    let halt = |key: &str, whom: Value| ("halt", json!({ key: whom, "why": why, "locked": true }));
    let place = robot.and_then(|robot| Some((robot, position(robot, fleet)?)));
    // Only traffic control can keep the other robots out of an area.
    let (text, orders) = match place.filter(|_| fleet.floor.is_some()) {
        None => (
            "Halt all robots before anybody goes onto the floor.".to_owned(),
            vec![halt("all", true.into())],
        ),
        Some((robot, [x, y])) => {
            // An earlier incident of this robot may have left its closure at another place.
            let is_closed = closed.is_some_and(|[left, bottom, right, top]| {
                (left..=right).contains(&x) && (bottom..=top).contains(&y)
            });
            // Once the area is closed, robots may pass beside it.
            let reach = if is_closed { CLOSED } else { NEARBY };
            let is_near = |[other_x, other_y]: [f64; 2]| (other_x - x).abs().max((other_y - y).abs()) < reach;
            let near = fleet.robots.iter().filter(|row| row.1.is_some_and(is_near));
            let near = near.map(|row| row.0.as_str()).filter(|name| *name != robot);
            let free = [robot].into_iter().chain(near);
            let free = Vec::from_iter(free.filter(|name| halts.iter().all(|halt| !halt.covers(name))));
            let region = [x - CLOSED, y - CLOSED, x + CLOSED, y + CLOSED].map(rounded);
            let orders = [
                (!free.is_empty()).then(|| halt("robots", free.into())),
                (!is_closed).then(|| ("floor", json!({ "close": closure(robot), "region": region }))),
            ];
            (
                format!("Halt the robots near {robot}, and close the area, before anybody goes there."),
                orders.into_iter().flatten().collect(),
            )
        }
    };
    let mut step = step(&text, orders);
    step.together = true;
    (!step.orders.is_empty()).then_some(step)
}

/// The step that lasts until each robot has confirmed these `halts`. A silent robot cannot, and stops when its lease ends.
fn await_standstill(halts: &[&HaltRecord], fleet: &Fleet) -> Option<IncidentStep> {
    let may_move = |(name, _, _, silence, .., state): &&RobotRow| {
        let is_unconfirmed = is_silent_with_lease(name, fleet) || (silence.is_none() && state == "halting");
        is_unconfirmed && halts.iter().any(|halt| halt.covers(name))
    };
    let robots = fleet.robots.iter().filter(may_move).take(NAMED);
    let robots = Vec::from_iter(robots.map(|row| row.0.as_str()));
    let mut step = step(
        &format!(
            "Wait for {} to confirm the halt, or to count as lost.",
            robots.join(", ")
        ),
        [],
    );
    step.waits = true;
    (!robots.is_empty()).then_some(step)
}

/// Returns whether `robot` is silent while its lease still runs, so that it may still move.
pub(super) fn is_silent_with_lease(robot: &str, fleet: &Fleet) -> bool {
    fleet.findings.iter().any(|found| found.may_move.contains(robot))
}

/// A leader that has restarted knows a dead robot only by its load or by its reserved area.
fn position(robot: &str, fleet: &Fleet) -> Option<[f64; 2]> {
    let reported = fleet
        .robots
        .iter()
        .find(|row| row.0 == robot)
        .and_then(|row| row.1);
    let loaded = || fleet.stranded.iter().find(|load| load.robot == robot)?.at;
    let reserved = || {
        let (_, area) = fleet.floor.as_ref()?.rooms.get(robot)?;
        area.first().map(|[x, y, _]| [*x, *y])
    };
    reported.or_else(loaded).or_else(reserved)
}

/// The name of the closure around `robot`. Not every name of a robot fits into the name of a closure.
fn closure(robot: &str) -> String {
    let name = format!("around-{robot}");
    match Ability::new(&name).is_ok_and(|valid| valid.as_str() == name) {
        true => name,
        false => format!("around-{:08x}", fingerprint(robot)),
    }
}

/// The levels of a map lie side by side in the fleet's plane, but an order names a level and the coordinates on it.
pub(crate) fn add_levels(incidents: &mut [Incident], map: &SiteMap) {
    let steps = incidents.iter_mut().flat_map(|incident| &mut incident.steps);
    for order in steps.flat_map(|step| &mut step.orders) {
        let Ok([left, bottom, right, top]) = serde_json::from_value::<[f64; 4]>(order.body["region"].clone())
        else {
            continue;
        };
        let centre = map.locate(Point::new(left.midpoint(right), bottom.midpoint(top)));
        let Some(level) = centre.level else { continue };
        let (x, y) = (centre.point.x(), centre.point.y());
        // The area must not reach into the next level.
        let edge = |side: f64| {
            let edges = (0..=30)
                .rev()
                .map(|tenths| x + side * CLOSED * f64::from(tenths) / 30.0);
            let mut edges = edges.map(rounded);
            edges.find(|edge| map.point(Some(level), Point::new(*edge, y)).is_ok())
        };
        let region = [
            edge(-1.0).unwrap_or(x),
            y - CLOSED,
            edge(1.0).unwrap_or(x),
            y + CLOSED,
        ];
        order.body["region"] = json!(region.map(rounded));
        order.body["level"] = level.into();
    }
}

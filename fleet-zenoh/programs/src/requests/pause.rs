//! Orders that pause and resume tasks, and that halt and resume robots.

use std::collections::BTreeSet;

use fleet_core::halt::{Halt, HaltId, Resume};
use fleet_core::membership::Member;
use fleet_core::orders::{Command, Order, Outcome};
use fleet_core::{Abilities, Ability};
use fleet_maps::SiteMap;
use fleet_site::protocol::{HaltRecord, Pause, Paused, Verb};
use fleet_site::retirement::Roster;
use fleet_zenoh::Turn;

use super::context::{Context, robot_ids, task_ids};
use super::mistakes::refused_tasks;
use crate::ask::Refusal;
use crate::{Wrong, names};

/// Robots that have all of these abilities, and are in this region.
struct Group {
    abilities: Abilities,
    region: Option<[f64; 4]>,
}

/// The commands of an order. Robots come first, because a node that does not know the tasks yet can still halt them.
pub(super) fn commands(
    context: &Context,
    verb: Verb,
    caller: &str,
    order: Pause,
    has_id: bool,
) -> Result<Vec<Command>, Refusal> {
    let (map, resumes) = (context.site.map(), verb == Verb::Resume);
    let (names, group) = (check(&order, resumes)?, Group::of(&order));
    let mut robots = robot_ids(&order.robots.unwrap_or_default());
    let is_all = order.all && order.abilities.is_empty() && order.region.is_none();
    // A plain halt without an id is refused while no robot has reported, and clients may count on that.
    let needs_members = !is_all || resumes || !(has_id || order.locked || order.why.is_some());
    if let Some(group) = group.filter(|_| needs_members) {
        let members = context.ask_first(move |turn| {
            let roster = Roster::of(turn.node, turn.now);
            let members = roster.members().filter(|member| group.has(member, map.as_ref()));
            Vec::from_iter(members.map(|member| member.robot().id()))
        });
        // The node has not noted the order, so the client's next try could end a later halt.
        robots.extend(members.map_err(|refusal| Refusal {
            again: !resumes,
            ..refusal
        })?);
    }
    let halt = |halt: Halt| {
        Command::Halt(
            halt.by(caller, order.why.as_deref().unwrap_or_default())
                .locked(order.locked),
        )
    };
    let named = (!names.is_empty()).then(|| Command::Resume(Resume::halts(names)));
    let tasks = order
        .tasks
        .map(|tasks| Command::Pause(task_ids(&tasks), !resumes));
    let robots = match (resumes, is_all) {
        (true, true) if tasks.is_none() || !robots.is_empty() => {
            Some(Command::Resume(Resume::robots(robots).and_site()))
        }
        (false, true) if !needs_members || !robots.is_empty() => Some(halt(Halt::of_site())),
        _ if robots.is_empty() && (named.is_some() || tasks.is_some()) => None,
        (true, _) => Some(Command::Resume(Resume::robots(robots))),
        (false, _) => Some(halt(Halt::of_robots(robots))),
    };
    Ok([named, robots, tasks].into_iter().flatten().collect())
}

/// Refuses keys that do not fit the verb. Returns the names of the halts.
fn check(order: &Pause, resumes: bool) -> Result<Vec<HaltId>, Wrong> {
    if (order.locked || order.why.is_some()) && (resumes || (order.robots.is_none() && !order.has_group())) {
        return Err(Wrong::new(
            if order.locked { "locked" } else { "why" },
            "is only for an order that halts robots",
        ));
    }
    let read = |name: &String| match HaltId::parse(name.trim()) {
        _ if !resumes => Err(Wrong::new("halts", "is only for resume")),
        id => id.ok_or_else(|| {
            Wrong::new(
                "halts",
                format_args!(
                    "'{}' is no name of a halt: `fleetctl status` lists them",
                    names::readable(name)
                ),
            )
        }),
    };
    order.halts.iter().map(read).collect()
}

/// Robots are told at once; `status` says which have confirmed it.
pub(super) fn answer(verb: Verb, order: &Order, outcome: &Outcome, turn: &Turn<'_>) -> Paused {
    let (mut answer, roster) = (Paused::default(), Roster::of(turn.node, turn.now));
    let is_of_site = outcome.given.iter().chain(&outcome.ended).any(Halt::is_of_site);
    let robots = BTreeSet::from_iter(
        outcome
            .robots
            .iter()
            .copied()
            .filter(|robot| !(is_of_site && roster.is_retired(*robot))),
    );
    let shows_name = |halt: &&Halt| order.id.is_some() || halt.is_locked() || !halt.reason().is_empty();
    // An observer gets the outcome before the halts that it has changed.
    let is_outdated =
        |halt: &Halt| turn.node.is_observer() && outcome.ended.iter().any(|it| it.id() == halt.id());
    let remains = |halt: &&Halt| {
        verb == Verb::Resume && !is_outdated(halt) && robots.iter().any(|robot| halt.covers(*robot))
    };
    answer.how = verb.name().to_owned();
    answer.halt = outcome.given.as_ref().filter(shows_name).map(HaltRecord::of);
    answer.ended = outcome.ended.iter().map(HaltRecord::of).collect();
    answer.remaining = turn
        .node
        .halts()
        .iter()
        .filter(remains)
        .map(HaltRecord::of)
        .collect();
    answer.robots = robots.into_iter().map(names::robot).collect();
    if let Some(Command::Pause(tasks, is_pause)) = order.commands.last() {
        let refused = BTreeSet::from_iter(outcome.tasks.iter().map(|(task, _)| *task));
        answer.tasks = tasks
            .iter()
            .copied()
            .filter(|task| !refused.contains(task))
            .map(names::task)
            .collect();
        answer.refused = refused_tasks(
            turn.node,
            &outcome.tasks,
            if *is_pause { "pause" } else { "resume" },
        );
    }
    answer
}

impl Group {
    fn of(order: &Pause) -> Option<Self> {
        let abilities = order.abilities.iter().filter_map(|name| Ability::new(name).ok());
        order.has_group().then(|| Group {
            abilities: abilities.collect(),
            region: order.region,
        })
    }

    fn has(&self, member: &Member, map: Option<&SiteMap>) -> bool {
        let inside = |[x1, y1, x2, y2]: [f64; 4]| {
            let point = member.robot().pose().place.point();
            // A region holds on all levels.
            let point = point.map(|point| map.map_or(point, |map| map.locate(point).point));
            let between = |value: f64, a: f64, b: f64| (a.min(b)..=a.max(b)).contains(&value);
            point.is_some_and(|point| between(point.x(), x1, x2) && between(point.y(), y1, y2))
        };
        // An order to all robots with a lift is also for those whose lift is broken.
        let needs = &self.abilities - member.lost_abilities();
        member.robot().lacks(&needs).is_none() && self.region.is_none_or(inside)
    }
}

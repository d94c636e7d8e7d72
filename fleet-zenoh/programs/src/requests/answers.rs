//! From the node's outcome of an order to the words of its answer.

use fleet_core::orders::{self, Command, Progress, Refusal, Stage, TaskOutcome};
use fleet_core::output::Outside;
use fleet_core::{Node, TaskId, Waiting};
use fleet_maps::SiteMap;
use fleet_site::protocol::{
    self, Cleared, Drained, Founded, Freed, HaltRecord, PoseConfirmed, Reopened, Retired, StrandedLoad,
    Submitted, TaskChanged, Unloading,
};
use fleet_zenoh::Turn;
use fleet_zenoh::site::shared::news;

use super::audit::Outcome;
use super::context::NOT_STORED;
use super::mistakes::refused_tasks;
use super::translate::Given;
use super::{change, charge, loads, pause, resources, retire, submit, traffic};
use crate::{Wrong, names};

/// What the node has said of an order so far.
#[derive(Default)]
pub(super) struct Said {
    /// What is done. Orders for the floor and those of the application have none.
    pub(super) answer: Option<Outcome>,
    pub(super) refusal: Option<Wrong>,
    /// The tasks that no majority has confirmed.
    pub(super) pending: Vec<TaskId>,
    /// Why the caller must ask again.
    pub(super) delay: Option<String>,
}

/// Runs on the node's thread. `parts` has the progress of each part of the order.
pub(super) fn said(given: &Given, parts: &[Progress], map: Option<&SiteMap>, turn: &Turn<'_>) -> Said {
    let (command, first) = (given.parts[0].commands.first(), &parts[0]);
    let tasks = Vec::from_iter(parts.iter().flat_map(|part| part.outcome.tasks.clone()));
    let mut said = Said {
        pending: parts
            .iter()
            .flat_map(|part| part.outcome.pending_tasks())
            .collect(),
        ..Said::default()
    };
    match (&first.outcome.refusal, command) {
        (Some(why), Some(Command::Change(task, _))) if first.stage == Stage::Hindered => {
            said.delay = Some(format!("{}: {why}", names::task(*task)));
        }
        (Some(why), Some(Command::Retire(_))) if first.stage == Stage::Hindered => {
            said.delay = Some(names::readable(&why.to_string()));
        }
        (why, Some(Command::Found | Command::Recover(_))) if first.stage != Stage::Done => {
            let waits = || "the robots have not answered yet: ask again".to_owned();
            said.delay = Some(
                why.as_ref()
                    .map_or_else(waits, |why| names::readable(&why.to_string())),
            );
        }
        (Some(why), _) => said.refusal = Some(explain(why, given, turn.node)),
        (None, _) if !first.outcome.answer.is_empty() => {}
        (None, Some(Command::Charge(robots))) => {
            let (going, refusal) = charge::answer(robots, &first.outcome);
            (said.answer, said.refusal) = (Some(Outcome::Charging(going)), refusal);
            said.delay = charge::awaited(robots, &first.outcome).filter(|_| turn.node.hears_majority());
        }
        (None, _) => said.answer = answer(given, parts, &tasks, map, turn),
    }
    let waits = parts
        .iter()
        .any(|part| matches!(part.stage, Stage::Waiting | Stage::Hindered));
    if waits && matches!(command, Some(Command::ConfirmPoses(_))) && turn.node.hears_majority() {
        said.delay = Some("not all of these robots have received the order yet: ask again".to_owned());
    }
    said.delay = said
        .delay
        .or_else(|| contested(&tasks))
        .or_else(|| waits.then(|| unconfirmed(&said.pending, turn)));
    said
}

fn answer(
    given: &Given,
    parts: &[Progress],
    tasks: &[(TaskId, TaskOutcome)],
    map: Option<&SiteMap>,
    turn: &Turn<'_>,
) -> Option<Outcome> {
    let (order, outcome): (_, &orders::Outcome) = (&given.parts[0], &parts[0].outcome);
    let refused = || refused_tasks(turn.node, tasks, given.verb.name());
    let mut loads = outcome.loads.iter().map(|load| StrandedLoad::of(load, map));
    Some(match order.commands[..] {
        [Command::Floor(_) | Command::Application { .. }] => return None,
        [Command::Submit(_)] => {
            let mut answer = Submitted::default();
            answer.refused.clone_from(&given.refused);
            for (order, part) in given.parts.iter().zip(parts) {
                submit::add_submitted(&mut answer, &order.commands[0], &part.outcome, turn.node, map);
            }
            answer
                .accepted
                .extend(submit::named(tasks, |it| *it == TaskOutcome::Accepted));
            Outcome::Submitted(answer)
        }
        [Command::Cancel(_)] => Outcome::Cancelled(submit::cancelled(tasks, refused())),
        [Command::Change(..)] => {
            let (_, TaskOutcome::Changed(task)) = tasks.first()? else {
                return None;
            };
            let mut answer = Box::<TaskChanged>::default();
            answer.changed = protocol::Task::of(task, map);
            Outcome::Changed(answer)
        }
        [Command::Reopen(_)] => {
            let (mut answer, reopened) = (
                Reopened::default(),
                tasks.iter().filter(|(_, it)| *it == TaskOutcome::Reopened),
            );
            answer.reopened = reopened.map(|(task, _)| names::task(*task)).collect();
            (answer.refused, answer.stranded) = (refused(), loads.collect());
            Outcome::Reopened(answer)
        }
        [ref command @ (Command::Clear(..) | Command::Deliver(..))] => {
            let mut answer = Cleared::default();
            (answer.cleared, answer.delivered) = (loads.collect(), matches!(command, Command::Deliver(..)));
            Outcome::Cleared(answer)
        }
        [Command::Unload(_)] => {
            let mut answer = Box::<Unloading>::default();
            (answer.task, answer.load) = (names::task(tasks.first()?.0), loads.next()?);
            Outcome::Unloading(answer)
        }
        [Command::Free(robot, _)] => {
            let mut answer = Freed::default();
            (answer.robot, answer.resources) = (names::robot(robot), outcome.resources.clone());
            Outcome::Freed(answer)
        }
        [Command::ConfirmPoses(_)] => {
            let mut answer = PoseConfirmed::default();
            answer.robots = outcome.robots.iter().copied().map(names::robot).collect();
            Outcome::PoseConfirmed(answer)
        }
        [Command::Found | Command::Recover(_)] => {
            let mut answer = Box::<Founded>::default();
            answer.witnesses = outcome.robots.iter().copied().map(names::robot).collect();
            answer.halt = outcome.given.as_ref().map(HaltRecord::of);
            Outcome::Founded(answer)
        }
        [Command::Retire(robot)] => {
            let (mut answer, is_new) = (Retired::default(), !outcome.robots.is_empty());
            answer.robot = names::robot(robot);
            Outcome::Retired { answer, is_new }
        }
        [Command::Drain(_, how)] => {
            let mut answer = Drained::default();
            (answer.robots, answer.how) = (outcome.robots.iter().copied().map(names::robot).collect(), how);
            Outcome::Drained(answer)
        }
        _ => Outcome::Paused(pause::answer(given.verb, order, outcome, turn).into()),
    })
}

fn explain(refusal: &Refusal, given: &Given, node: &Node) -> Wrong {
    let of_command = match &given.parts[0].commands[..] {
        [Command::Change(task, _)] => change::explain(refusal, *task, node),
        [Command::Deliver(robot, task)] => loads::explain(refusal, *robot, Some(*task), "task"),
        [Command::Unload(unload)] => loads::explain(refusal, unload.robot, unload.task, "robot"),
        [Command::Free(robot, resource)] => resources::explain(refusal, *robot, resource.as_deref()),
        [Command::Retire(robot)] => retire::explain(refusal, *robot),
        [Command::Found | Command::Recover(_)] => Some(Wrong::new("", names::readable(&refusal.to_string()))),
        _ => None,
    };
    of_command.unwrap_or_else(|| match refusal {
        Refusal::Floor(error) => traffic::explain(error, &given.json),
        Refusal::Invalid(field, problem) => Wrong::new(field, problem),
        Refusal::UnknownRobot(robot) => Wrong::new(
            "robots",
            format_args!("names {}, which has not reported here", names::robot(*robot)),
        ),
        Refusal::NoDoubt(robot) => Wrong::new(
            "robots",
            format_args!("names {}, which reports no doubted pose", names::robot(*robot)),
        ),
        Refusal::OffMap(robot) => Wrong::new("robots", format_args!("the pose of {} is outside the map, so none is confirmed: localise that robot, or bring it back", names::robot(*robot))),
        Refusal::UnknownHalt(_) => Wrong::new(
            "halts",
            format_args!("{refusal}: `fleetctl status` lists the halts"),
        ),
        Refusal::Overtaken(robots) => {
            let first = robots
                .first()
                .copied()
                .map_or_else(|| "the site".into(), names::robot);
            Wrong::new("", format_args!("{first} stays halted, because {refusal}"))
        }
        _ => Wrong::new("", refusal),
    })
}

fn contested(tasks: &[(TaskId, TaskOutcome)]) -> Option<String> {
    let (task, _) = tasks.iter().find(|(_, it)| *it == TaskOutcome::Contested)?;
    let why = "different tasks were submitted under this id, and none is accepted yet: ask again";
    Some(format!("{}: {why}", names::task(*task)))
}

/// Why an order with these `pending` tasks is not confirmed.
fn unconfirmed(pending: &[TaskId], turn: &Turn<'_>) -> String {
    if let Some(
        why @ (Outside::NotFounded
        | Outside::Unanswered(_)
        | Outside::Remembered(_)
        | Outside::MajorityLost(_)
        | Outside::Outdated),
    ) = turn.node.kept_out()
    {
        return format!(
            "the order is not given, because {}",
            news::kept_out(&names::node(turn.node.id()), why)
        );
    }
    let Some(first) = pending.first() else {
        return NOT_STORED.to_owned();
    };
    if let Some(why @ Waiting::Conflict { .. }) = turn.why_waiting(*first) {
        return format!(
            "{}: {}",
            names::task(*first),
            why.describe(&|id| names::name(id.as_u128()))
        );
    }
    let mut names = Vec::from_iter(pending.iter().take(3).copied().map(names::task));
    names.extend((pending.len() > names.len()).then(|| "...".to_owned()));
    let what = format!("{} tasks ({})", pending.len(), names.join(", "));
    let silent = Vec::from_iter(turn.node.silent_witnesses().map(names::node));
    match silent.is_empty() || turn.node.hears_majority() {
        true => format!("no majority of the orchestrators has answered for {what} yet: ask again"),
        false => format!(
            "no majority of the orchestrators yet: {} cannot be reached. The order on {what} is kept, and done when they are \
             back: start them",
            silent.join(", ")
        ),
    }
}

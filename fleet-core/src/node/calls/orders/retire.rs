//! The command that retires a robot.

use crate::ids::RobotId;
use crate::movement::{FloorError, FloorOrder};
use crate::node::orders::confirmation::Subject;
use crate::node::orders::effect::{Effect, Hitch};
use crate::node::turn::Turn;
use crate::orders::{Refusal, Stage};
use crate::record::TaskRecord;
use crate::store::ROSTER;

/// The command has begun, and goes on when a majority has stored its first step. [`Stage::Waiting`] would say that it is complete.
const NOT_STORED: Hitch = Hitch::Later(Stage::Hindered);

/// Retires `robot`, and frees what it holds. If an earlier try of the same order `may_have_run`, the order counts as its cause.
pub(super) fn retire(
    robot: RobotId,
    may_have_run: bool,
    effect: &mut Effect,
    turn: &mut Turn<'_>,
) -> Result<(), Hitch> {
    let is_listed = turn.node.retired_robots().any(|(other, _)| other == robot);
    check_lost(robot, is_listed, turn)?;
    check_work(robot, turn)?;
    if !is_listed {
        store(robot, turn)?;
        return Err(NOT_STORED);
    }
    // This is refused if the robot holds no resource.
    let _ = turn.free_resources(robot, None);
    if holds_floor(robot, turn) {
        return Err(match turn.order_floor(FloorOrder::Remove(robot)) {
            Err(FloorError::MayMove) => Hitch::Hindered(Refusal::MayMove(robot)),
            _ => NOT_STORED,
        });
    }
    effect.outcome.robots.extend(may_have_run.then_some(robot));
    effect.subjects.push(Subject::Resources(robot));
    Ok(())
}

fn store(robot: RobotId, turn: &mut Turn<'_>) -> Result<(), Hitch> {
    turn.node.with(turn.now, turn.travel, |node, cx| {
        let leader = node.coordinator.as_ref().ok_or(Hitch::Later(Stage::NotReady))?;
        let later = || Refusal::Other("a later release has stored the robots: upgrade this witness".into());
        let decision = node
            .parts
            .roster
            .retire(robot, leader, node.store, cx)
            .ok_or_else(later)?;
        if !node.store.is_writing(ROSTER) {
            node.parts.decisions.write(decision, node.store, cx);
        }
        Ok(())
    })
}

fn holds_floor(robot: RobotId, turn: &Turn<'_>) -> bool {
    let floor = turn.node.floor(turn.now);
    floor.is_some_and(|floor| floor.holders.iter().any(|holder| holder.robot == robot))
}

/// Refuses a robot that reports or that nobody knows, and waits for one whose lease may still run.
fn check_lost(robot: RobotId, is_listed: bool, turn: &Turn<'_>) -> Result<(), Hitch> {
    let (node, now) = (&*turn.node, turn.now);
    let member = node.members().find(|member| member.robot().id() == robot);
    let may_move = match member {
        Some(member) if member.is_responsive(now, node.config()) => {
            return Err(Refusal::NotLost(robot).into());
        }
        Some(member) => member.is_alive(),
        None if is_listed || is_known(robot, turn) => {
            !is_listed && !node.parts.roster.has_listened(now, node.config())
        }
        None => return Err(Refusal::UnknownRobot(robot).into()),
    };
    match may_move || node.is_heard_elsewhere(robot) {
        true => Err(Hitch::Hindered(Refusal::MayMove(robot))),
        false => Ok(()),
    }
}

/// Whether a robot that has not reported to this process is in the roster, or has left something behind.
fn is_known(robot: RobotId, turn: &Turn<'_>) -> bool {
    let node = &*turn.node;
    node.absent_members().any(|member| member.robot().id() == robot)
        || node.is_heard_elsewhere(robot)
        || node.holders(turn.now).any(|holder| holder == robot)
        || node.stored_commitments().any(|one| one.robot() == robot)
}

/// A load and a begun task need a decision of their own, which the command must not hide.
fn check_work(robot: RobotId, turn: &Turn<'_>) -> Result<(), Refusal> {
    if let Some(load) = turn.node.loads().iter().find(|load| load.robot() == robot) {
        return Err(Refusal::Loaded(robot, load.task()));
    }
    let waits = |record: &&TaskRecord| {
        let awaited = || turn.why_waiting(record.task.id())?.needs_person_for();
        !record.state.phase.is_terminal() && awaited() == Some(robot)
    };
    let waiting = turn.node.records().find(waits);
    waiting.map_or(Ok(()), |record| Err(Refusal::Awaited(robot, record.task.id())))
}

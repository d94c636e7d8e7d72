//! Completes the outcome of an order when the witnesses or the robots have answered.

use alloc::format;

use super::tasks;
use crate::condition::Condition;
use crate::ids::{RobotId, TaskId};
use crate::movement;
use crate::node::orders::effect::{Awaited, Effect, Hitch};
use crate::node::turn::Turn;
use crate::node::{ChangeError, Node};
use crate::orders::{ChargeError, Outcome, Refusal, Stage, TaskOutcome};
use crate::task::Task;

pub(super) fn follow(effect: &mut Effect, turn: &mut Turn<'_>) -> Result<(), Hitch> {
    for awaited in core::mem::take(&mut effect.awaited) {
        if !has_happened(&awaited, &mut effect.outcome, turn)? {
            effect.awaited.push(awaited);
        }
    }
    Ok(())
}

fn has_happened(awaited: &Awaited, outcome: &mut Outcome, turn: &mut Turn<'_>) -> Result<bool, Hitch> {
    let (index, new) = match *awaited {
        Awaited::Charging(robot) => return has_answered(robot, outcome, turn),
        Awaited::Placed(robot, doubt)
            if turn.node.parts.movement.bodies().last_doubt(robot) == Some(doubt) =>
        {
            let message = movement::Message::ConfirmPose(doubt.0, doubt.1);
            turn.node
                .with(turn.now, turn.travel, |_, cx| message.send(robot.node(), cx));
            return Ok(false);
        }
        // A fall hides a doubt, so the robot may not have got the order then either.
        Awaited::Placed(robot, _) if is_unplaced(robot, turn) => {
            let why = format!(
                "robot {robot} has fallen, or its pose has jumped again: look at it, and confirm its pose once more"
            );
            return Err(Refusal::Other(why).into());
        }
        Awaited::Placed(robot, _) => {
            outcome.robots.push(robot);
            return Ok(true);
        }
        Awaited::Accepted(index, ref task) => (index, accepted(turn.node, task)),
        Awaited::Ended(index) => (index, ended(turn.node, outcome.tasks[index].0)),
        Awaited::Changed(index, change) => match turn.node.change_outcome(change) {
            None => return Ok(false),
            Some(Ok(task)) => (index, TaskOutcome::Changed(Task::clone(&task).into())),
            // Only such a change may still hold, so its task stays pending.
            Some(Err(error @ ChangeError::Unconfirmed)) => {
                return Err(tasks::not_changed(outcome.tasks[index].0, error));
            }
            Some(Err(error)) => return Err(tasks::not_changed(outcome.tasks.remove(index).0, error)),
        },
    };
    outcome.tasks[index].1 = new;
    Ok(outcome.tasks[index].1 != TaskOutcome::Pending)
}

fn is_unplaced(robot: RobotId, turn: &Turn<'_>) -> bool {
    turn.node.parts.movement.bodies().last_doubt(robot).is_some()
        || turn.node.body_condition(turn.now, robot) == Some(Condition::Fallen)
}

fn accepted(node: &Node, task: &Task) -> TaskOutcome {
    match node.record(task.id()) {
        Some(record) if !record.state.is_accepted() => TaskOutcome::Pending,
        Some(record) if !record.task.stems_from(task) => {
            TaskOutcome::Refused(Refusal::OtherContent(task.id()))
        }
        // One without a record had ended long ago.
        _ => TaskOutcome::Accepted,
    }
}

fn ended(node: &Node, task: TaskId) -> TaskOutcome {
    match (node.record(task), node.state(task)) {
        (Some(record), _) if !record.state.settled => TaskOutcome::Pending,
        (_, Some(state)) => TaskOutcome::Ended(state.phase.clone()),
        (_, None) => TaskOutcome::Refused(Refusal::UnknownTask(task)),
    }
}

fn has_answered(robot: RobotId, outcome: &mut Outcome, turn: &mut Turn<'_>) -> Result<bool, Hitch> {
    match turn.send_to_charge(robot) {
        Ok(false) => return Ok(false),
        Ok(true) => outcome.robots.push(robot),
        Err(ChargeError::NotReady) => return Err(Hitch::Later(Stage::NotReady)),
        Err(error) => outcome.not_charging.push((robot, error)),
    }
    Ok(true)
}

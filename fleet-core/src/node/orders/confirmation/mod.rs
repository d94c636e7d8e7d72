//! Confirms that a majority of the witnesses has stored the effect of people's orders.
//!
//! A halt, a pause, a drain, a cleared load and a freed resource take effect at the witness that gets the order, and spread
//! from there. To confirm them, that witness sends what it knows to all others. They join it with their own, store that,
//! and answer.

mod attempts;

use alloc::vec;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use self::attempts::{ConfirmationMessage, Effect};
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::commitment::CommitmentMessage;
use crate::message::Between;
use crate::node::resources::Resources;
use crate::resource::PresenceMessage;

pub use attempts::ConfirmationId;
pub(crate) use attempts::{Attempts, KIND};

/// What people have given an order about.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Subject {
    /// Whether this robot is [halted](crate::Turn::halt), and whether it is [drained](crate::Turn::drain).
    Service(RobotId),
    /// Whether this task is [paused](crate::Turn::pause), and whether its robot's commitment was [released](crate::Turn::reopen).
    Task(TaskId),
    /// The loads that were [cleared](crate::Turn::clear_load) from this robot.
    Loads(RobotId),
    /// The resources that were [freed](crate::Turn::free_resources) of this robot.
    Resources(RobotId),
}

impl Attempts {
    pub(crate) fn receive(
        &mut self,
        from: NodeId,
        message: ConfirmationMessage,
        mut coordinator: Option<&mut Coordinator>,
        resources: &mut Resources,
        cx: &mut Context<'_>,
    ) {
        match message {
            _ if !cx.config.is_witness(from) => {}
            ConfirmationMessage::Stored(id, part) => self.note_stored(from, id, part),
            ConfirmationMessage::Store(id, part, effects) => {
                // A witness that gets its memory back from the others counts for no majority.
                let is_ready = coordinator.as_ref().is_some_and(|own| own.witness().is_ready());
                let mut has_all = is_ready || cx.config.has_one_witness();
                for effect in effects {
                    has_all &= coordinator
                        .as_mut()
                        .is_some_and(|own| store_effect(from, effect, own, resources, cx));
                }
                if has_all {
                    attempts::send(from, &ConfirmationMessage::Stored(id, part), cx);
                }
            }
        }
    }
}

/// Returns what the orders about `subjects` have left in the memory of this witness.
pub(crate) fn effects_on(
    subjects: &[Subject],
    coordinator: Option<&Coordinator>,
    resources: &Resources,
) -> Vec<Effect> {
    let Some(coordinator) = coordinator else {
        return Vec::new();
    };
    let of = |subject: &Subject| effects_on_one(*subject, coordinator, resources);
    subjects.iter().flat_map(of).collect()
}

fn effects_on_one(subject: Subject, coordinator: &Coordinator, resources: &Resources) -> Vec<Effect> {
    let commitments = coordinator.stored_commitments();
    match subject {
        Subject::Service(robot) => {
            let (halt, drain) = coordinator.orders_to(robot);
            vec![Effect::Service(halt, drain)]
        }
        Subject::Task(task) => {
            let order = coordinator
                .record(task)
                .map(|record| Effect::Task(task, record.order));
            let released = commitments.released(task).cloned().map(Effect::Commitment);
            released.chain(order).collect()
        }
        Subject::Loads(robot) => commitments
            .cleared(robot)
            .cloned()
            .map(Effect::Commitment)
            .collect(),
        Subject::Resources(robot) => {
            let presence = resources.presence(robot);
            Vec::from_iter(presence.map(|presence| Effect::Presence(robot, presence.clone())))
        }
    }
}

/// Takes `effect` as if it had come with the usual frames of its kind. Returns whether this witness has it now, or a
/// later one in its place.
fn store_effect(
    from: NodeId,
    effect: Effect,
    coordinator: &mut Coordinator,
    resources: &mut Resources,
    cx: &mut Context<'_>,
) -> bool {
    match effect {
        Effect::Service(halt, (number, drain)) => {
            coordinator.learn_halts(from, vec![halt], cx);
            let drains = Between::Drains(vec![(halt.robot, number, drain)]);
            coordinator.handle_witness(from, cx.config.edition, drains, cx);
            let (own_halt, own_drain) = coordinator.orders_to(halt.robot);
            own_halt >= halt && own_drain >= (number, drain)
        }
        Effect::Task(task, order) => {
            coordinator.learn_task_order(task, order, cx);
            let state = coordinator.witness().ledger().state(task);
            let record = coordinator.record(task);
            state.is_some_and(|state| state.settled) || record.is_some_and(|record| record.order >= order)
        }
        Effect::Commitment(commitment) => {
            // No start has the count 0, so the sender does not pass for a witness that has copied the commitment.
            let (key, boot, commitments) = (commitment.key, 0, vec![commitment]);
            coordinator.handle_commitments(from, CommitmentMessage::Share { boot, commitments }, cx);
            coordinator.stored_commitments().get(key).is_some()
        }
        Effect::Presence(robot, presence) => {
            let copy = PresenceMessage::Copy(robot.node(), presence);
            resources.receive_bodies(from, copy, coordinator, cx);
            resources.presence(robot).is_some()
        }
    }
}

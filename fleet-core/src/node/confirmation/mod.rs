//! Confirms that a majority of the witnesses has stored the effect of people's orders.
//!
//! A halt, a pause, a drain, a cleared load and a freed resource take effect at the witness that gets the order, and spread
//! from there. To confirm them, that witness sends what it knows to all others. They join it with their own, store that,
//! and answer.

mod attempts;

use alloc::vec;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::recording::Input;
use super::turn::Turn;
use super::{Node, Parts};
use crate::context::Context;
use crate::features::Features;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::commitment::CommitmentMessage;
use crate::message::Between;
use crate::resource::PresenceMessage;
use crate::strategy::SubmitError;
use crate::time::Time;
use crate::travel::Travel;
pub use attempts::ConfirmationId;
pub(super) use attempts::{Attempts, KIND};
use attempts::{ConfirmationMessage, Effect};

/// What people have given an order about.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Subject {
    /// Whether this robot is [halted](Node::halt), and whether it is [drained](Node::drain).
    Service(RobotId),
    /// Whether this task is [paused](Node::pause), and whether its robot's commitment was [released](Node::reopen).
    Task(TaskId),
    /// The loads that were [cleared](Node::clear_load) from this robot.
    Loads(RobotId),
    /// The resources that were [freed](Node::free_resources) of this robot.
    Resources(RobotId),
}

impl Node {
    /// Begins to confirm that a majority of the witnesses has stored the orders that this one knows about `subjects`.
    /// Call this after the orders. [`confirmation`](Self::confirmation) tells how it ends.
    ///
    /// # Errors
    /// If this node is no witness, or does not take part in its fleet.
    ///
    /// # Example
    /// ```
    /// use fleet_core::{Config, Euclidean, Node, NodeId, RobotId, Subject, Time};
    ///
    /// let (me, robot) = (NodeId::from_u128(100), RobotId::from_u128(1));
    /// let mut node = Node::coordinator(Config::new(me), me, 1)?;
    /// node.halt(Time::ZERO, robot, true, &mut Euclidean)?;
    /// let id = node.confirm_orders(Time::ZERO, &[Subject::Service(robot)], &mut Euclidean)?;
    /// assert_eq!(node.confirmation(id), Some(true)); // the only witness is a majority
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn confirm_orders(
        &mut self,
        now: Time,
        subjects: &[Subject],
        travel: &mut dyn Travel,
    ) -> Result<ConfirmationId, SubmitError> {
        self.note(|| Input::Confirm(now, subjects.to_vec()));
        if self.coordinator.is_none() {
            return Err(SubmitError::NotCoordinator);
        }
        if !self.is_admitted() {
            return Err(SubmitError::NotReady);
        }
        Ok(self.with(now, travel, |parts, cx| parts.begin_confirmation(subjects, cx)))
    }

    /// Returns `Some(true)` when a majority has stored the orders, and `None` while the node waits for that.
    ///
    /// After three times [`Config::suspicion`](crate::Config::suspicion) the node gives up, and returns `Some(false)`. The
    /// orders hold all the same, and go on spreading. The node keeps the latest 256 outcomes. It is itself a part of the
    /// majority, so first make durable what [`poll_output`](Self::poll_output) has returned.
    pub fn confirmation(&self, id: ConfirmationId) -> Option<bool> {
        self.extensions.confirmations.outcome(id)
    }

    /// Returns whether another witness ran an earlier build when this one last heard it. Such a witness confirms nothing.
    pub fn has_earlier_witness(&self) -> bool {
        let coordinator = self.coordinator.as_ref();
        coordinator.is_some_and(|own| own.witness().one_lacks(Features::CONFIRMATIONS))
    }
}

impl Turn<'_> {
    /// Begins to confirm that a majority has stored the orders about `subjects`.
    ///
    /// # Errors
    /// As [`Node::confirm_orders`].
    pub fn confirm_orders(&mut self, subjects: &[Subject]) -> Result<ConfirmationId, SubmitError> {
        self.node.confirm_orders(self.now, subjects, self.travel)
    }
}

impl Parts<'_> {
    pub(super) fn begin_confirmation(&mut self, subjects: &[Subject], cx: &Context<'_>) -> ConfirmationId {
        let effects = subjects
            .iter()
            .flat_map(|subject| self.effects_on(*subject))
            .collect();
        self.extensions.confirmations.begin(effects, self.boot, cx)
    }

    pub(super) fn handle_confirmation(
        &mut self,
        from: NodeId,
        message: ConfirmationMessage,
        cx: &mut Context<'_>,
    ) {
        match message {
            _ if !cx.config.is_witness(from) => {}
            ConfirmationMessage::Stored(id, part) => {
                self.extensions.confirmations.note_stored(from, id, part)
            }
            ConfirmationMessage::Store(id, part, effects) => {
                // A witness that gets its memory back from the others counts for no majority.
                let is_ready = self
                    .coordinator
                    .as_ref()
                    .is_some_and(|own| own.witness().is_ready());
                let mut has_all = is_ready || cx.config.has_one_witness();
                for effect in effects {
                    has_all &= self.store_effect(from, effect, cx);
                }
                if has_all {
                    attempts::send(from, &ConfirmationMessage::Stored(id, part), cx);
                }
            }
        }
    }

    fn effects_on(&self, subject: Subject) -> Vec<Effect> {
        let Some(coordinator) = self.coordinator.as_ref() else {
            return Vec::new();
        };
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
                let presence = self.extensions.resources.presence(robot);
                Vec::from_iter(presence.map(|presence| Effect::Presence(robot, presence.clone())))
            }
        }
    }

    /// Takes `effect` as if it had come with the usual frames of its kind. Returns whether this witness has it now, or a
    /// later one in its place.
    fn store_effect(&mut self, from: NodeId, effect: Effect, cx: &mut Context<'_>) -> bool {
        let Some(coordinator) = self.coordinator.as_mut() else {
            return false;
        };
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
                self.handle_presence(from, PresenceMessage::Copy(robot.node(), presence), cx);
                self.extensions.resources.presence(robot).is_some()
            }
        }
    }
}

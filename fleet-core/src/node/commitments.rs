//! The calls that tell what robots carry, and that clear a load.

use alloc::vec::Vec;

use super::recording::Input;
use super::turn::Turn;
use super::{Node, Parts};
use crate::context::Context;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::commitment::CommitmentMessage;
use crate::ledger::{Commitment, Outcome};
use crate::load::Load;
use crate::strategy::SubmitError;
use crate::time::Time;
use crate::travel::Travel;

impl Node {
    /// Whether this robot surely carries a load, and whether it may.
    pub(crate) fn carries(&self) -> (bool, bool) {
        let own = || self.robot.iter().flat_map(|robot| robot.commitments());
        let is_sure = own().all(Commitment::is_certain);
        let load = own().fold(Load::ZERO, |sum, one| sum + one.load());
        // A task may pick something up and name no load.
        let may_have = |one: &Commitment| {
            one.has_load() || (!one.is_cleared && (one.stops_done() > 0 || one.open_work().is_some()))
        };
        let has_begun = self.robot.as_ref().is_some_and(|robot| robot.has_begun_a_task());
        (
            is_sure && !load.fits(&Load::ZERO),
            has_begun || own().any(may_have),
        )
    }

    /// Returns the commitments that are not over: those of all robots at a witness, and its own at another robot.
    pub fn commitments(&self) -> Vec<Commitment> {
        match (&self.coordinator, &self.robot) {
            (Some(coordinator), _) => coordinator.commitments().collect(),
            (None, robot) => robot
                .iter()
                .flat_map(|robot| robot.commitments())
                .cloned()
                .collect(),
        }
    }

    /// Returns all commitments that this witness has stored. One that is over stays for
    /// [`Config::remember`](crate::Config::remember).
    pub fn stored_commitments(&self) -> impl Iterator<Item = &Commitment> {
        let coordinator = self.coordinator.iter();
        coordinator.flat_map(|witness| witness.stored_commitments().all())
    }

    /// Returns the [stored commitments](Self::stored_commitments) in the order of their [tasks](Commitment::task), from
    /// `first` on. Those without a task come before all others.
    pub fn stored_commitments_from(&self, first: Option<TaskId>) -> impl Iterator<Item = &Commitment> {
        let coordinator = self.coordinator.iter();
        coordinator.flat_map(move |witness| witness.stored_commitments().all_from(first))
    }

    /// Whether the robot on this node has begun to pick up or put down for `task`, and has not reported the end.
    pub(crate) fn is_load_open(&self, task: TaskId) -> bool {
        let mut own = self.robot.iter().flat_map(|robot| robot.commitments());
        own.any(|one| one.task() == Some(task) && !one.is_certain() && !one.is_cleared)
    }

    /// The number of the work to which the robot on this node has committed for `task`.
    pub(crate) fn work_of(&self, task: TaskId) -> Option<u64> {
        self.robot.as_ref()?.work_of(task)
    }

    /// The numbers of the work that the robot on this node has left open.
    pub(crate) fn unsettled_work(&self) -> Vec<u64> {
        let robot = self.robot.iter();
        robot.flat_map(|robot| robot.unsettled_work()).collect()
    }

    /// The body knows how such work has ended.
    pub(crate) fn settle_work(&mut self, now: Time, number: u64, outcome: Outcome, travel: &mut dyn Travel) {
        self.with(now, travel, |parts, cx| {
            if let Some(robot) = &mut parts.robot {
                robot.settle_work(number, outcome, cx);
            }
        });
    }

    /// Returns the loads that no task moves on, as this witness knows them: the robot is lost, has left the task, or
    /// the task has ended undone.
    ///
    /// A load stays stranded until its robot goes on with the task, or until you [clear](Self::clear_load) it.
    pub fn stranded_loads(&self) -> Vec<Commitment> {
        let coordinator = self.coordinator.iter();
        coordinator.flat_map(|witness| witness.stranded_loads()).collect()
    }

    /// Tells the fleet that a [stranded load](Self::stranded_loads) is off `robot`, so that the robot has its room
    /// again. Returns `false` if this node knows no such load.
    ///
    /// With a `task`, this clears the load of that task. Without one, it clears all stranded loads of the robot, and
    /// what finished tasks have left on it. The robot does not go on with a task whose load is cleared. If that task
    /// [waits for a person](crate::OnLoss::Ask), [reopen](Self::reopen) or [cancel](Self::cancel) it.
    ///
    /// Any witness takes this command, and so does the node of `robot` itself.
    ///
    /// # Errors
    /// If this node is neither a witness nor that of `robot`.
    pub fn clear_load(
        &mut self,
        now: Time,
        robot: RobotId,
        task: Option<TaskId>,
        travel: &mut dyn Travel,
    ) -> Result<bool, SubmitError> {
        self.note(|| Input::ClearLoad(now, robot, task));
        self.with(now, travel, |parts, cx| {
            match (&mut parts.robot, &mut parts.coordinator) {
                (Some(own), _) if robot.node() == parts.id => Ok(own.clear_load(task, cx)),
                (_, Some(coordinator)) if parts.extensions.observer.is_none() => {
                    Ok(coordinator.clear_load(robot, task, cx))
                }
                _ => Err(SubmitError::NotCoordinator),
            }
        })
    }

    /// Tells the fleet that a person has taken the [stranded load](Self::stranded_loads) of `task` off `robot`, and has
    /// done the rest of the task. This [clears](Self::clear_load) the load, and the task ends as done by `robot`.
    ///
    /// Returns `false`, and changes nothing, if this node does not lead, `robot` has no stranded or cleared load of the
    /// task, the task has ended, or a robot works on it.
    ///
    /// # Errors
    /// If this node is no witness.
    pub fn deliver_load(
        &mut self,
        now: Time,
        robot: RobotId,
        task: TaskId,
        travel: &mut dyn Travel,
    ) -> Result<bool, SubmitError> {
        self.note(|| Input::DeliverLoad(now, robot, task));
        self.with(now, travel, |parts, cx| {
            let coordinator = parts.coordinator.as_mut().ok_or(SubmitError::NotCoordinator)?;
            Ok(coordinator.deliver_load(robot, task, cx))
        })
    }
}

impl Turn<'_> {
    /// Tells the fleet that a person has delivered a stranded load. See [`Node::deliver_load`].
    ///
    /// # Errors
    /// If this node is no witness.
    pub fn deliver_load(&mut self, robot: RobotId, task: TaskId) -> Result<bool, SubmitError> {
        self.node.deliver_load(self.now, robot, task, self.travel)
    }

    /// Tells the fleet that a stranded load is off `robot`. See [`Node::clear_load`].
    ///
    /// # Errors
    /// If this node is neither a witness nor that of `robot`.
    pub fn clear_load(&mut self, robot: RobotId, task: Option<TaskId>) -> Result<bool, SubmitError> {
        self.node.clear_load(self.now, robot, task, self.travel)
    }
}

impl Parts<'_> {
    pub(super) fn handle_commitments(
        &mut self,
        from: NodeId,
        message: CommitmentMessage,
        cx: &mut Context<'_>,
    ) {
        match (&message, &mut self.coordinator, &mut self.robot) {
            (CommitmentMessage::Store { .. } | CommitmentMessage::Share { .. }, Some(coordinator), _) => {
                coordinator.handle_commitments(from, message, cx);
            }
            (_, _, Some(robot)) if cx.config.is_witness(from) => robot.handle_commitments(from, message, cx),
            _ => {}
        }
    }
}

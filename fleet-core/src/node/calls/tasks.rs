//! What a witness knows of the tasks, and of the loads that they move.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::coordinator::Coordinator;
use crate::epoch::Epoch;
use crate::ids::TaskId;
use crate::ledger::{Commitment, TaskRecord, TaskState};
use crate::node::turn::Turn;
use crate::node::{ChangeError, ChangeId, ConfirmationId, Node};
use crate::stop_result::StopResult;
use crate::task::Task;
use crate::time::Time;
use crate::waiting::Waiting;

/// # Tasks and loads
impl Node {
    /// Returns everything that this witness knows of a task. `None` if it does not know the task, or has kept only
    /// [how it ended](Self::state).
    pub fn record(&self, task: TaskId) -> Option<&TaskRecord> {
        self.coordinator.as_ref()?.record(task)
    }

    /// Returns all tasks that this witness keeps, in the order of their ids.
    pub fn records(&self) -> impl Iterator<Item = &TaskRecord> {
        self.coordinator.iter().flat_map(Coordinator::records)
    }

    /// Returns the same as [`records`](Self::records), from the id `first` on. So you can read many tasks in several turns.
    pub fn records_from(&self, first: TaskId) -> impl Iterator<Item = &TaskRecord> {
        let coordinator = self.coordinator.iter();
        coordinator.flat_map(move |it| it.witness().ledger().records_from(first))
    }

    /// Returns how far a task has come, as this witness knows it. `None` if the witness does not know the task.
    ///
    /// After a task has ended, this is known for longer than its [record](Self::record): for
    /// [`Config::remember`](crate::Config::remember), and not only for [`Config::keep`](crate::Config::keep).
    pub fn state(&self, task: TaskId) -> Option<&TaskState> {
        self.coordinator.as_ref()?.witness().ledger().state(task)
    }

    /// Returns whether this witness has granted or promised an epoch of a task that it keeps.
    ///
    /// After a restart, the [state](Self::state) of an owned task can be `Open` until its robot reports. This outlasts
    /// the restart.
    pub fn has_promised(&self, task: TaskId) -> bool {
        let known = self
            .coordinator
            .as_ref()
            .and_then(|it| it.witness().ledger().get(task));
        known.is_some_and(|known| known.promise.epoch > Epoch::ZERO)
    }

    /// Returns why no robot works on a task. `None` means that a robot does, that the task has ended, or that this node
    /// does not know it. Ask the witness that leads, which knows most.
    pub fn why_waiting(&self, now: Time, task: TaskId) -> Option<Waiting> {
        let (queue, moment) = (self.parts.resources.queue(), self.calendar.at(now));
        let why = self
            .coordinator
            .as_ref()?
            .why_waiting(task, queue, moment, self.config());
        let owner = self
            .state(task)
            .filter(|state| state.phase.is_owned())
            .and_then(|state| state.robot);
        if let Some((robot, condition)) =
            owner.and_then(|robot| Some((robot, self.body_condition(now, robot)?)))
        {
            return Some(Waiting::RobotHindered { robot, condition });
        }
        let goes_on = matches!(
            why,
            None | Some(Waiting::Planned { .. } | Waiting::RobotCharging(_))
        );
        if goes_on
            && let Some(robot) = owner
            && let Some(condition) = self
                .parts
                .movement
                .hindrance(robot, now, self.config())
                .or_else(|| self.overdue(robot, now))
        {
            return Some(Waiting::RobotHindered { robot, condition });
        }
        let mut why = why?;
        if let Waiting::RobotHindered { robot, condition } = &mut why {
            self.add_holders(*robot, condition, now);
        }
        Some(why)
    }

    /// Returns what the robots' bodies have [said](crate::Body::result) of their work at the stops of `task`, in the
    /// order of the stops. If the work at a stop was repeated, this is its latest result.
    ///
    /// A witness keeps the results as long as the task's [`record`](Self::record). It has them when it reports that the
    /// task is done. Other nodes have none.
    pub fn results(&self, task: TaskId) -> &[StopResult] {
        self.coordinator
            .as_ref()
            .map_or(&[], |coordinator| coordinator.results(task))
    }

    /// Returns whether closures, robots that will not move or the lanes keep all robots from a stop of `task` now.
    /// Only the witness that leads knows. [`why_waiting`](Self::why_waiting) has the cause.
    pub fn is_cut_off(&self, task: TaskId) -> bool {
        let coordinator = self.coordinator.as_ref();
        coordinator.is_some_and(|coordinator| coordinator.is_cut_off(task))
    }

    /// Returns the share of this witness's room for tasks that is taken: by their number, or by their bytes in the journal.
    /// From 1 on, it refuses new tasks. `None` if this node is no witness.
    pub fn fullness(&self) -> Option<f64> {
        Some(self.coordinator.as_ref()?.witness().fullness())
    }

    /// Returns how a change has ended; `None` while it is under way, which is a few seconds at most.
    ///
    /// `Ok` has the changed task. It is a promise: no robot has done the task with the old values, and none will. The
    /// node keeps the latest 256 outcomes. Older ones read as [`ChangeError::Unconfirmed`].
    pub fn change_outcome(&self, change: ChangeId) -> Option<Result<Arc<Task>, ChangeError>> {
        self.parts.changes.outcome(change)
    }

    /// Returns `Some(true)` when a majority has stored the orders, and `None` while the node waits for that.
    ///
    /// After three times [`Config::suspicion`](crate::Config::suspicion) the node gives up, and returns `Some(false)`. The
    /// orders hold all the same, and go on spreading. The node keeps the latest 256 outcomes. It is itself a part of the
    /// majority, so first make durable what [`poll_output`](Self::poll_output) has returned.
    pub fn confirmation(&self, id: ConfirmationId) -> Option<bool> {
        self.parts.confirmations.outcome(id)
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

    /// Returns the loads that no task moves on, as this witness knows them: the robot is lost, has left the task, or
    /// the task has ended undone.
    ///
    /// A load stays stranded until its robot goes on with the task, or until you [clear](crate::Turn::clear_load) it.
    pub fn stranded_loads(&self) -> Vec<Commitment> {
        let coordinator = self.coordinator.iter();
        coordinator.flat_map(|witness| witness.stranded_loads()).collect()
    }

    /// Returns the loads that robots carry or may carry, also those that finished tasks have left. One can be listed twice.
    pub fn loads(&self) -> Vec<Commitment> {
        let mut loads = self.commitments();
        loads.retain(|load| !load.load().amounts().is_empty());
        loads.extend(self.stranded_loads());
        loads
    }
}

impl Turn<'_> {
    /// Returns why no robot works on a task. `None` means that a robot does, that the task has ended, or that this node
    /// does not know it. Ask the witness that leads, which knows most.
    pub fn why_waiting(&self, task: TaskId) -> Option<Waiting> {
        self.node.why_waiting(self.now, task)
    }
}

//! What people order of a witness: tasks, and what becomes of tasks and robots.

use super::recording::Input;
use super::{Node, calendar};
use crate::context::Context;
use crate::features::Features;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::message::Drain;
use crate::record::Order;
use crate::regime::{Regime, Strategy};
use crate::strategy::{Coordinator, SubmitError};
use crate::task::Task;
use crate::time::Time;
use crate::travel::Travel;

impl Node {
    /// Gives the fleet a task. Any witness takes it, also one that does not lead.
    ///
    /// [`Event::Accepted`](crate::Event::Accepted) tells when a majority of the witnesses has the task in its journal.
    /// Until then the task may be lost: submit it again, to this witness or to another. Submitting a task twice changes
    /// nothing.
    ///
    /// # Errors
    /// If this node is no witness, or cannot take the task. Nothing has changed then.
    pub fn submit(&mut self, now: Time, task: Task, travel: &mut dyn Travel) -> Result<(), SubmitError> {
        self.note(|| Input::Submit(now, task.clone().into()));
        if let Some(fellow) = self.crowding_fellow(&task) {
            return Err(SubmitError::TeamTooNear(fellow));
        }
        if task.details().is_some_and(|details| !details.headings.is_empty())
            && let Some(node) = self.node_without(Features::BODY_STATE)
        {
            return Err(SubmitError::NoHeadings(node));
        }
        if task.interruptible_stops() > 0
            && let Some(node) = self.node_without(Features::PROGRESS)
        {
            return Err(SubmitError::NoInterruptions(node));
        }
        let timed = calendar::timed(&task);
        self.command(now, travel, |coordinator, cx| coordinator.submit(task, cx))?;
        self.with(now, travel, |parts, cx| parts.miss_calendar(timed, cx));
        Ok(())
    }

    /// A witness or a living robot that has shown that it lacks `feature`.
    fn node_without(&self, feature: Features) -> Option<NodeId> {
        let alive = self.members().filter(|member| member.is_alive());
        let robots = alive.map(|member| member.robot().id().node());
        let mut nodes = self.config().witnesses.iter().copied().chain(robots);
        nodes.find(|node| self.gate.register.lacks_now(*node, feature))
    }

    /// Returns the share of this witness's room for tasks that is taken: by their number, or by their bytes in the journal.
    /// From 1 on, it refuses new tasks. `None` if this node is no witness.
    pub fn fullness(&self) -> Option<f64> {
        Some(self.coordinator.as_ref()?.witness().fullness())
    }

    /// Cancels a task, at any witness. Returns `false` if the task had ended already.
    ///
    /// The task ends as soon as a majority of the witnesses agrees, even if its robot does not answer. If the robot has
    /// finished before that, the task counts as done.
    ///
    /// # Errors
    /// If this node is no witness, cannot take commands yet, or does not know the task.
    pub fn cancel(&mut self, now: Time, task: TaskId, travel: &mut dyn Travel) -> Result<bool, SubmitError> {
        self.note(|| Input::Cancel(now, task));
        self.command(now, travel, |coordinator, cx| coordinator.cancel(task, cx))
    }

    /// Pauses a task (`rest` is `true`), or lets it go on (`false`), at any witness. A robot that has begun the task
    /// stops and keeps it. No other robot gets a paused task.
    ///
    /// If both sides of a split network get different orders, either order may hold in the end. Look at the task again
    /// when the network is whole.
    ///
    /// # Errors
    /// If this node is no witness, cannot take commands yet, or does not know the task.
    pub fn pause(
        &mut self,
        now: Time,
        task: TaskId,
        rest: bool,
        travel: &mut dyn Travel,
    ) -> Result<(), SubmitError> {
        self.note(|| Input::Pause(now, task, rest));
        self.command(now, travel, |coordinator, cx| coordinator.pause(task, rest, cx))
    }

    /// Gives a task to another robot, if it [waits](crate::Event::Lost) for its robot. The other robot gets it when the
    /// lease has run out, and starts at the first stop. A load on the former robot stays
    /// [stranded](Self::stranded_loads).
    ///
    /// Only the witness that leads can do this. Another witness returns `false`, as the leader does if no robot owns
    /// the task.
    ///
    /// # Errors
    /// If this node is no witness, cannot take commands yet, or does not know the task.
    pub fn reopen(&mut self, now: Time, task: TaskId, travel: &mut dyn Travel) -> Result<bool, SubmitError> {
        self.note(|| Input::Reopen(now, task));
        self.command(now, travel, |coordinator, cx| {
            coordinator.give_to_others(task, cx)
        })
    }

    /// Takes a robot out of service, at any witness. `drain` says what happens to its tasks; `None` puts the robot back
    /// into service. [`Event::Drained`](crate::Event::Drained) tells when the robot has no task left.
    ///
    /// # Errors
    /// If this node is no witness, or cannot take commands yet.
    pub fn drain(
        &mut self,
        now: Time,
        robot: RobotId,
        drain: Option<Drain>,
        travel: &mut dyn Travel,
    ) -> Result<(), SubmitError> {
        self.note(|| Input::Drain(now, robot, drain));
        self.command(now, travel, |coordinator, cx| {
            coordinator.drain(robot, drain, cx);
            Ok(())
        })
    }

    /// What people order of a witness. One that may not take part cannot pass it on.
    fn command<R>(
        &mut self,
        now: Time,
        travel: &mut dyn Travel,
        order: impl FnOnce(&mut Coordinator, &mut Context<'_>) -> Result<R, SubmitError>,
    ) -> Result<R, SubmitError> {
        // An order may be the first call after the process stood still.
        self.see_absence(now, false);
        let takes_part = self.takes_part() && !self.gate.is_unsure();
        self.with(now, travel, |parts, cx| match &mut parts.coordinator {
            Some(_) if parts.extensions.observer.is_some() => Err(SubmitError::NotCoordinator),
            Some(_) if !takes_part => Err(SubmitError::NotReady),
            Some(coordinator) => order(coordinator, cx),
            None => Err(SubmitError::NotCoordinator),
        })
    }

    /// Changes the strategy of the whole fleet. Any node takes this command, and the nodes tell each other. Of two
    /// orders the later one holds.
    ///
    /// Robots keep the tasks that they own. Tasks that are offered or chosen, and not owned yet, are allocated again.
    pub fn set_strategy(&mut self, now: Time, strategy: Strategy, travel: &mut dyn Travel) {
        self.note(|| Input::Strategy(now, strategy));
        let utc = self.calendar.at(now).utc;
        let number = Order::number_after(self.regime.number, utc);
        self.with(now, travel, |parts, cx| {
            parts.adopt(Regime { number, strategy }, cx);
        });
    }

    /// Returns the strategy that this node uses, and the number of the order that chose it.
    pub const fn regime(&self) -> Regime {
        self.regime
    }
}

//! The commands of an order, each by itself. Nothing repeats or confirms them.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::context::Context;
use crate::coordinator::{Coordinator, SubmitError};
use crate::features::Features;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::invalid::{Invalid, Problem};
use crate::membership::HaltState;
use crate::message::Drain;
use crate::movement::{FloorError, FloorOrder};
use crate::node::admission::calendar;
use crate::node::orders::confirmation::effects_on;
use crate::node::replay::recording::Input;
use crate::node::{ChangeError, ChangeId, ConfirmationId, Node, Subject};
use crate::orders::ChargeError;
use crate::record::TaskRecord;
use crate::resource::{self, FreeError};
use crate::task::{Assurance, Task, TaskChange};
use crate::time::Time;
use crate::travel::Travel;

// The documentation of these commands is on `Turn`.
impl Node {
    pub(crate) fn submit(
        &mut self,
        now: Time,
        task: Task,
        travel: &mut dyn Travel,
    ) -> Result<(), SubmitError> {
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
        self.with(now, travel, |node, cx| calendar::miss(node.calendar, timed, cx));
        Ok(())
    }

    pub(crate) fn cancel(
        &mut self,
        now: Time,
        task: TaskId,
        travel: &mut dyn Travel,
    ) -> Result<bool, SubmitError> {
        self.note(|| Input::Cancel(now, task));
        self.command(now, travel, |coordinator, cx| coordinator.cancel(task, cx))
    }

    pub(crate) fn pause(
        &mut self,
        now: Time,
        task: TaskId,
        rest: bool,
        travel: &mut dyn Travel,
    ) -> Result<(), SubmitError> {
        self.note(|| Input::Pause(now, task, rest));
        self.command(now, travel, |coordinator, cx| coordinator.pause(task, rest, cx))
    }

    pub(crate) fn reopen(
        &mut self,
        now: Time,
        task: TaskId,
        travel: &mut dyn Travel,
    ) -> Result<bool, SubmitError> {
        self.note(|| Input::Reopen(now, task));
        self.command(now, travel, |coordinator, cx| {
            coordinator.give_to_others(task, cx)
        })
    }

    pub(crate) fn drain(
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

    pub(crate) fn halt(
        &mut self,
        now: Time,
        robot: RobotId,
        halt: bool,
        travel: &mut dyn Travel,
    ) -> Result<(), SubmitError> {
        self.note(|| Input::Halt(now, robot, halt));
        self.with(now, travel, |node, cx| node.halts().set_flag(robot, halt, cx))
    }

    pub(crate) fn change_task(
        &mut self,
        now: Time,
        task: TaskId,
        change: TaskChange,
        travel: &mut dyn Travel,
    ) -> Result<ChangeId, ChangeError> {
        self.note(|| Input::Change(now, task, change.clone()));
        self.confirm_admission(now, false);
        let is_best_effort = |record: &TaskRecord| record.task.assurance() == Assurance::BestEffort;
        let record = self.coordinator.as_ref().and_then(|own| own.record(task));
        if self.parts.apart.works() && record.is_some_and(is_best_effort) {
            let problem =
                Problem::Other("is best-effort, so a group that is cut off may have begun it: cancel it");
            return Err(ChangeError::Invalid(Invalid::new("task", problem)));
        }
        let takes_part = self.me.is_admitted() && !self.me.is_observer;
        self.with(now, travel, |node, cx| {
            let coordinator = node.coordinator.as_ref();
            let coordinator = coordinator.filter(|one| takes_part && one.witness().is_ready());
            let changes = &mut node.parts.changes;
            changes.begin(task, change, coordinator.ok_or(ChangeError::NotReady)?, cx)
        })
    }

    pub(crate) fn clear_load(
        &mut self,
        now: Time,
        robot: RobotId,
        task: Option<TaskId>,
        travel: &mut dyn Travel,
    ) -> Result<bool, SubmitError> {
        self.note(|| Input::ClearLoad(now, robot, task));
        self.with(now, travel, |node, cx| {
            match (&mut node.robot, &mut node.coordinator) {
                (Some(own), _) if robot.node() == node.me.id => Ok(own.clear_load(task, cx)),
                (_, Some(coordinator)) if !node.me.is_observer => Ok(coordinator.clear_load(robot, task, cx)),
                _ => Err(SubmitError::NotCoordinator),
            }
        })
    }

    pub(crate) fn deliver_load(
        &mut self,
        now: Time,
        robot: RobotId,
        task: TaskId,
        travel: &mut dyn Travel,
    ) -> Result<bool, SubmitError> {
        self.note(|| Input::DeliverLoad(now, robot, task));
        self.with(now, travel, |node, cx| {
            let coordinator = node.coordinator.as_mut().ok_or(SubmitError::NotCoordinator)?;
            Ok(coordinator.deliver_load(robot, task, cx))
        })
    }

    pub(crate) fn free_resources(
        &mut self,
        now: Time,
        robot: RobotId,
        resource: Option<&str>,
        travel: &mut dyn Travel,
    ) -> Result<Vec<String>, FreeError> {
        self.note(|| Input::Free(now, robot, resource));
        let member = match &self.coordinator {
            Some(coordinator) if self.me.is_admitted() => coordinator.member(robot),
            _ => return Err(FreeError::NotAWitness),
        };
        if let Some(name) = resource.filter(|name| resource::find(&self.config().resources, name).is_none()) {
            return Err(FreeError::Unknown(name.to_string()));
        }
        if member.is_some_and(|member| member.is_responsive(now, &self.config))
            || self.is_heard_elsewhere(robot)
        {
            return Err(FreeError::Heard);
        }
        Ok(self.with(now, travel, |node, cx| {
            node.parts.resources.free(robot, resource, node.me.id, cx)
        }))
    }

    pub(crate) fn send_to_charge(
        &mut self,
        now: Time,
        robot: RobotId,
        travel: &mut dyn Travel,
    ) -> Result<bool, ChargeError> {
        self.note(|| Input::Charge(now, robot));

        self.with(now, travel, |node, cx| {
            let (Some(witness), true) = (&node.coordinator, node.me.is_admitted()) else {
                return Err(ChargeError::NotReady);
            };
            let member = witness.member(robot);
            member
                .ok_or(ChargeError::Unknown)?
                .robot()
                .battery()
                .ok_or(ChargeError::NoBattery)?;
            node.parts.charge_orders.give(robot, cx)
        })
    }

    pub(crate) fn order_floor(
        &mut self,
        now: Time,
        order: FloorOrder,
        travel: &mut dyn Travel,
    ) -> Result<(), FloorError> {
        self.note(|| Input::Floor(now, order.clone()));

        self.with(now, travel, |node, cx| {
            let leader = node.parts.movement.leader_mut();
            let (leader, coordinator) = leader
                .zip(node.coordinator.as_ref())
                .ok_or(FloorError::NoControl)?;
            if !node.me.is_admitted() {
                return Err(FloorError::NotLeader);
            }
            leader.order(order, |robot| coordinator.halt_of(robot) == HaltState::Halted, cx)
        })
    }

    pub(crate) fn confirm_orders(
        &mut self,
        now: Time,
        subjects: &[Subject],
        travel: &mut dyn Travel,
    ) -> Result<ConfirmationId, SubmitError> {
        self.note(|| Input::Confirm(now, subjects.to_vec()));
        if self.coordinator.is_none() {
            return Err(SubmitError::NotCoordinator);
        }
        if !self.me.is_admitted() {
            return Err(SubmitError::NotReady);
        }
        Ok(self.with(now, travel, |node, cx| {
            let effects = effects_on(subjects, node.coordinator.as_ref(), &node.parts.resources);
            node.parts.confirmations.begin(effects, node.me.boot, cx)
        }))
    }

    /// A witness or a living robot that has shown that it lacks `feature`.
    fn node_without(&self, feature: Features) -> Option<NodeId> {
        let alive = self.members().filter(|member| member.is_alive());
        let robots = alive.map(|member| member.robot().id().node());
        let mut nodes = self.config().witnesses.iter().copied().chain(robots);
        nodes.find(|node| self.me.knows_lack(*node, feature))
    }

    /// What people order of a witness. One that may not take part cannot pass it on.
    fn command<R>(
        &mut self,
        now: Time,
        travel: &mut dyn Travel,
        order: impl FnOnce(&mut Coordinator, &mut Context<'_>) -> Result<R, SubmitError>,
    ) -> Result<R, SubmitError> {
        // An order may be the first call after the process stood still.
        self.confirm_admission(now, false);
        let takes_part = self.takes_part() && !self.me.gate.is_unsure();
        self.with(now, travel, |node, cx| match &mut node.coordinator {
            Some(_) if node.me.is_observer => Err(SubmitError::NotCoordinator),
            Some(_) if !takes_part => Err(SubmitError::NotReady),
            Some(coordinator) => order(coordinator, cx),
            None => Err(SubmitError::NotCoordinator),
        })
    }

    /// A known task of the team of a new `task`, whose robot would stand in the way of this one's.
    pub(crate) fn crowding_fellow(&self, task: &Task) -> Option<TaskId> {
        let rules = self.parts.movement.leader()?.rules();
        let ledger = self.coordinator.as_ref()?.witness().ledger();
        let is_too_near = |fellow: &TaskId| {
            let known = ledger.get(*fellow);
            known.is_some_and(|known| rules.start_too_near([task, &known.record.task]))
        };
        let fellow = task.team().iter().copied().find(is_too_near)?;
        ledger.state(task.id()).is_none().then_some(fellow)
    }
}

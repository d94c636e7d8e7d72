//! The calls of a robot's own program.

use alloc::sync::Arc;

use crate::epoch::Epoch;
use crate::health::{Restriction, Status};
use crate::ids::TaskId;
use crate::invalid::{Invalid, Problem};
use crate::node::allocation::cut_off::CutOff;
use crate::node::replay::recording::Input;
use crate::node::robot::RobotRole;
use crate::node::turn::Turn;
use crate::node::{Node, Report, ReportError};
use crate::pattern::LinkBudget;
use crate::place::Pose;
use crate::pricing::Pricing;
use crate::regime::Mode;
use crate::robot::Robot;
use crate::schedule::Planned;
use crate::time::Time;
use crate::travel::Travel;

/// # The robot on this node
impl Node {
    /// Returns the robot on this node, as the node knows it. `None` if the node has no robot.
    pub fn body(&self) -> Option<&Robot> {
        self.robot.as_ref().map(RobotRole::state)
    }

    /// Tells the node where its robot is. Call this several times a second, because the node plans from there.
    ///
    /// # Errors
    /// If this node has no robot, or a coordinate is not finite.
    pub fn moved(&mut self, pose: Pose) -> Result<(), Invalid> {
        match &mut self.robot {
            Some(robot) => {
                let moved = robot.moved(pose);
                // Without resources, a robot without a pose is in nobody's way.
                if moved.is_ok() || !self.config().resources.is_empty() {
                    self.parts.resources.note_pose(moved.is_ok());
                }
                moved
            }
            None => Err(not_a_robot("pose")),
        }
    }

    /// Tells the node the battery level of its robot, from 0 (empty) to 1 (full). Call this several times a second if
    /// the robot has a battery.
    ///
    /// # Errors
    /// If this node has no robot, or the level is not from 0 to 1.
    pub fn charged(&mut self, now: Time, level: f64, travel: &mut dyn Travel) -> Result<(), Invalid> {
        let takes_part = self.takes_part();
        self.with(now, travel, |node, cx| match &mut node.robot {
            Some(robot) => robot.charged(level, takes_part, cx),
            None => Err(not_a_robot("battery.level")),
        })
    }

    /// Tells the node how its robot got on with a task that [`Event::Start`](crate::Event::Start) gave it.
    ///
    /// # Errors
    /// The node refuses the report, and nothing has changed. After `NotReleased`, `NotTogether` and `NotCommitted` the
    /// robot stays at the stop and reports again later.
    /// After `NotStarted` it waits for `Event::Start`. After `NotOwned` it stops the task.
    pub fn report(
        &mut self,
        now: Time,
        task: TaskId,
        report: Report,
        travel: &mut dyn Travel,
    ) -> Result<(), ReportError> {
        if matches!(report, Report::Begun | Report::Ready { .. })
            && self.missing_at_stop(task, now).next().is_some()
        {
            return Err(ReportError::NoResource);
        }
        self.with(now, travel, |node, cx| match &mut node.robot {
            Some(robot) => robot.report(task, report, cx),
            None => Err(ReportError::NotOwned),
        })
    }

    /// Returns the plan of the robot on this node: its next stops in order, with times, and the task of each. Empty if
    /// this node has no robot.
    ///
    /// The plan also has tasks that the robot has claimed and does not own yet.
    pub fn plan(&self) -> impl Iterator<Item = (TaskId, Planned)> + '_ {
        self.robot.iter().flat_map(RobotRole::plan)
    }

    /// Returns whether the robot may still act on `task` at `now`. Ask this before each step that cannot be undone.
    ///
    /// The answer is the epoch of the robot's ownership. `None` means that the robot must not act. Its lease has run
    /// out, people have [halted](crate::Turn::halt) it, it [lacks a resource](Self::lacks_resource), or the task is not its
    /// own. The answer is also right after the process was asleep.
    pub fn permit(&self, task: TaskId, now: Time) -> Option<Epoch> {
        let epoch = self.robot.as_ref()?.permit(task, now)?;
        (!self.lacks_resource(task, now)).then_some(epoch)
    }

    /// Makes the robot on this node take new tasks (`true`, as at the start), or none (`false`). It keeps the tasks
    /// that it owns.
    pub fn take_tasks(&mut self, take: bool) {
        if let Some(robot) = &mut self.robot {
            robot.take_tasks(take);
        }
    }

    /// Returns whether the robot on this node can leave the fleet without leaving work behind. It has no task then, and
    /// a majority of the witnesses has stored how each of its tasks ended.
    pub fn is_clear(&self) -> bool {
        self.robot.as_ref().is_none_or(RobotRole::is_clear)
    }

    /// Sets what the robot must not do because of its [health](crate::health). `Restriction::default()` lifts that.
    ///
    /// The robot hands over the forbidden tasks at once, with [`Event::Stop`](crate::Event::Stop) for its current task.
    /// This does not count as a failed attempt. The node does not store the restriction: set it again after a restart.
    ///
    /// With [`Effect::Abort`](crate::health::Effect::Abort) the robot must also stand still, and the node sends it nowhere.
    /// A [`Pilot`](crate::Pilot) halts the body. A loop of your own must halt it, and forget its charger or refuge.
    ///
    /// # Errors
    /// If this node has no robot.
    pub fn restrict(
        &mut self,
        now: Time,
        restriction: Restriction,
        travel: &mut dyn Travel,
    ) -> Result<(), Invalid> {
        let takes_part = self.takes_part();
        self.with(now, travel, |node, cx| {
            let robot = node.robot.as_mut().ok_or_else(|| not_a_robot("restriction"))?;
            robot.restrict(restriction, takes_part, cx);
            Ok(())
        })
    }

    /// Returns the robot's [restriction](Self::restrict), without abilities that the robot never had. `None` if this
    /// node has no robot.
    pub fn restriction(&self) -> Option<&Restriction> {
        self.robot.as_ref().map(RobotRole::restriction)
    }

    /// Returns the [health check](crate::health) `charging`. It warns of each charger at which the robot's charge did not
    /// rise, and of a battery that stops below [`charge_to`](crate::Config::charge_to). Only a robot that runs an
    /// [`Executor`](crate::drive::Executor) finds these faults. `None` if this node has no robot with a battery.
    pub fn charging_health(&self) -> Option<Status> {
        let robot = self
            .robot
            .as_ref()
            .filter(|robot| robot.state().battery().is_some())?;
        Some(robot.charging_health(self.config()))
    }

    /// Lets the robot on this node use free chargers while it is idle, if those are [resources](crate::resource). It then
    /// also cuts a charge short for a robot that cannot wait.
    ///
    /// Its program must then obey [`Event::LeaveCharger`](crate::Event::LeaveCharger). The robot loops of this crate do, and
    /// call this.
    pub const fn allow_top_ups(&mut self) {
        self.parts.top_ups.allow();
    }

    /// Lets the robot on this node add its own price to its bids, or with `None` stop that. It does nothing on a node
    /// without a robot.
    ///
    /// A robot loop calls this for a body that has a [`pricing`](crate::Body::pricing). A leader of an earlier build plans
    /// without own prices, but its auctions count them.
    pub fn set_pricing(&mut self, pricing: Option<Arc<dyn Pricing>>) {
        if let Some(robot) = &mut self.robot {
            robot.set_pricing(pricing);
        }
    }

    /// Returns how the robot on this node gets new tasks at present. `None` if the node has no robot.
    pub fn mode(&self) -> Option<Mode> {
        self.robot.as_ref().map(|_| self.parts.ladder.mode())
    }

    /// Adapts to a measured link how long the robot on this node waits when it loses its leader.
    ///
    /// This sets [`Config::degrade`](crate::Config::degrade) and [`Config::restore`](crate::Config::restore) as [`LinkBudget::apply`] does, but never below the values
    /// that the node started with. All other settings stay, because the nodes must agree on them.
    ///
    /// # Errors
    /// If `link` is not valid. Nothing has changed then.
    pub fn follow_link(&mut self, link: &LinkBudget) -> Result<(), Invalid> {
        self.note(|| Input::Link(*link));
        self.link.follow(link, &mut self.config)?;
        self.refresh_config();
        Ok(())
    }

    /// Says what the robot on this node does while it is cut off. Give all nodes the same `rules`.
    ///
    /// A group [works](CutOff::works) on tasks that it finds only if robots have the [right](Self::set_rights) to submit.
    pub fn set_cut_off(&mut self, rules: CutOff) {
        self.note(|| Input::CutOff(rules));
        self.parts.apart.set_rules(rules);
    }
}

impl Turn<'_> {
    /// Tells the node where its robot is. Call this several times a second: the node plans from there.
    ///
    /// # Errors
    /// If this node has no robot, or a coordinate is not finite.
    pub fn moved(&mut self, pose: Pose) -> Result<(), Invalid> {
        self.node.moved(pose)
    }

    /// Tells the node the battery level of its robot, from 0 (empty) to 1 (full). Call this several times a second if
    /// the robot has a battery.
    ///
    /// # Errors
    /// If this node has no robot, or the level is not from 0 to 1.
    pub fn charged(&mut self, level: f64) -> Result<(), Invalid> {
        self.node.charged(self.now, level, self.travel)
    }

    /// Sets what the robot must not do because of its health. See [`Node::restrict`].
    ///
    /// # Errors
    /// If this node has no robot.
    pub fn restrict(&mut self, restriction: Restriction) -> Result<(), Invalid> {
        self.node.restrict(self.now, restriction, self.travel)
    }

    /// Asks the node whether its robot may still act on `task`. Call this before each step that cannot be undone, in a
    /// turn made just then.
    ///
    /// The answer is the epoch of the robot's ownership. `None` means that the robot must not act: its lease has run
    /// out, people have halted it, or the task is not its own.
    pub fn permit(&self, task: TaskId) -> Option<Epoch> {
        self.node.permit(task, self.now)
    }

    /// Tells the node how its robot got on with `task`, which [`Event::Start`](crate::Event::Start) gave it.
    ///
    /// # Errors
    /// The node refuses the report, and nothing has changed. After `NotReleased`, `NotTogether` and `NotCommitted` the
    /// robot stays at the stop and reports again later.
    /// After `NotStarted` it waits for `Event::Start`. After `NotOwned` it stops the task.
    pub fn report(&mut self, task: TaskId, report: Report) -> Result<(), ReportError> {
        self.node.report(self.now, task, report, self.travel)
    }

    /// Tells the node that the body has not carried out [`Event::Charge`](crate::Event::Charge): it cannot get to the charger,
    /// or has stopped charging. If the robot still needs charge, the node sends it again after a pause, to another charger
    /// if there is one.
    pub fn leave_charger(&mut self) {
        self.node
            .with_robot(self.now, self.travel, RobotRole::leave_charger);
    }

    /// Returns the level to which the body must charge: [`charge_to`](crate::Config::charge_to), or more for a long task.
    pub fn charge_to(&self) -> f64 {
        self.node.charge_to()
    }
}

pub(super) fn not_a_robot(field: &str) -> Invalid {
    Invalid::new(field, Problem::Other("is a robot's, and this node has none"))
}

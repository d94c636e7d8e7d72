//! Bodies from outside this crate: what the simulator needs of them, and their robot loop.

use std::any::Any;
use std::fmt;

use crate::drive::{Body, Executor, Standstill};
use crate::ids::TaskId;
use crate::node::Node;
use crate::node::turn::Turn;
use crate::output::Event;
use crate::place::{Place, Point, Pose};
use crate::time::Time;

/// The simulated machine behind a [`Body`] of your own. [`Sim::set_hardware`](super::Sim::set_hardware) gives it to a robot.
///
/// The body is part of the robot's process, and dies with it. The machine lives on. Pass commands and readings between
/// the two only in [`advance`](Self::advance): a process that is killed cannot halt its machine.
pub trait Hardware: Any {
    /// What the robot loop commands.
    type Body: Body;

    /// Returns the body for a process that starts.
    fn start(&mut self) -> Self::Body;

    /// Goes on until `now`. `process` has the robot's body and node, unless its process is down or hangs.
    fn advance(&mut self, now: Time, process: Option<(&mut Self::Body, &Node)>);

    /// Returns where the machine really is.
    fn pose(&self) -> Pose;

    /// Returns the points ahead of a machine that drives, each with the time at which it will be there if nothing changes.
    /// Without them, observers are told of each step of a drive.
    fn route(&self) -> Vec<(Time, Point)> {
        Vec::new()
    }

    /// Returns whether the robot works at a stop, or charges.
    fn is_working(&self, body: &Self::Body) -> bool;

    /// Takes the level of the robot's battery, from 0 to 1. The simulation computes it.
    fn set_battery(&mut self, _level: f64) {}
}

/// What a robot loop is after, and what keeps it.
#[derive(Clone, Copy, Default)]
pub(super) struct Aim {
    pub(super) task: Option<TaskId>,
    pub(super) standstill: Option<Standstill>,
    pub(super) goal: Option<Place>,
    pub(super) needs_charger: bool,
}

impl Aim {
    pub(super) fn of<B: Body>(executor: &Executor<B>) -> Self {
        Aim {
            task: executor.task(),
            standstill: executor.standstill(),
            goal: executor.goal(),
            needs_charger: executor.needs_charger(),
        }
    }
}

/// Hardware, and the robot loop of its process while that is up.
pub(super) struct Attached<H: Hardware> {
    pub(super) hardware: H,
    pub(super) executor: Option<Executor<H::Body>>,
}

/// An [`Attached`] of any type.
pub(super) trait External: Any {
    /// Starts a new process, or kills it.
    fn set_up(&mut self, is_up: bool);
    fn handle_event(&mut self, now: Time, event: &Event);
    fn step(&mut self, now: Time, turn: &mut Turn<'_>);
    /// Returns the true pose and route. `node` is that of a process that runs.
    fn advance(&mut self, now: Time, node: Option<&Node>, level: Option<f64>) -> (Pose, Vec<(Time, Point)>);
    /// Where the process believes the body to be.
    fn reading(&mut self, now: Time) -> Option<Pose>;
    fn aim(&self) -> Aim;
    fn is_working(&self) -> bool;
}

impl<H: Hardware> External for Attached<H> {
    fn set_up(&mut self, is_up: bool) {
        self.executor = is_up.then(|| Executor::new(self.hardware.start()));
    }

    fn handle_event(&mut self, now: Time, event: &Event) {
        if let Some(executor) = &mut self.executor {
            executor.handle_event(now, event);
        }
    }

    fn step(&mut self, now: Time, turn: &mut Turn<'_>) {
        if let Some(executor) = &mut self.executor {
            executor.step(now, turn);
        }
    }

    fn advance(&mut self, now: Time, node: Option<&Node>, level: Option<f64>) -> (Pose, Vec<(Time, Point)>) {
        if let Some(level) = level {
            self.hardware.set_battery(level);
        }
        let body = self.executor.as_mut().map(Executor::body_mut);
        self.hardware.advance(now, body.zip(node));
        (self.hardware.pose(), self.hardware.route())
    }

    fn reading(&mut self, now: Time) -> Option<Pose> {
        Some(self.executor.as_mut()?.read_pose(now))
    }

    fn aim(&self) -> Aim {
        self.executor.as_ref().map(Aim::of).unwrap_or_default()
    }

    fn is_working(&self) -> bool {
        let body = self.executor.as_ref().map(Executor::body);
        body.is_some_and(|body| self.hardware.is_working(body))
    }
}

impl fmt::Debug for dyn External {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Hardware")
    }
}

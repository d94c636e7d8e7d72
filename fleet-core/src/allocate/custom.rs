//! An allocator of your own, in place of the coordinator's plan.
//!
//! A [`CustomAllocator`] only proposes which robot should do which open task. The coordinator checks each proposal, the
//! robot may refuse it, and a majority of the witnesses grants the task. So no proposal can give a task two robots. But
//! tasks wait for as long as the allocator leaves them open.
//!
//! It works under [`Strategy::Centralized`](crate::Strategy::Centralized), with either kind of
//! [scheduling](crate::Scheduling). It does not decide these things:
//!
//! - Each robot puts its own tasks in order.
//! - The coordinator auctions the tasks of a team.
//! - A robot that hears no leader [chooses for itself](crate::Mode).
//!
//! # Example
//! ```
//! use fleet_core::allocate::custom::{CustomAllocator, View};
//! use fleet_core::{Config, Node, NodeId, RobotId, TaskId, Travel};
//! use std::sync::Arc;
//!
//! /// Gives each idle robot the most urgent task that suits it.
//! #[derive(Debug)]
//! struct FirstIdle;
//!
//! impl CustomAllocator for FirstIdle {
//!     fn propose(&self, view: &View<'_>, _: &mut dyn Travel) -> Vec<(TaskId, RobotId)> {
//!         let mut open: Vec<_> = view.open.iter().collect();
//!         let idle = view.robots.iter().filter(|robot| robot.tasks.is_empty());
//!         idle.filter_map(|robot| {
//!             let first = open.iter().position(|task| task.suits(robot).is_ok())?;
//!             Some((open.remove(first).task.id(), robot.robot.id()))
//!         })
//!         .collect()
//!     }
//! }
//!
//! let id = NodeId::from_u128(100);
//! let node = Node::coordinator(Config::new(id), id, 1)?.with_allocator(Arc::new(FirstIdle))?;
//! # Ok::<(), fleet_core::Invalid>(())
//! ```

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::fmt;
use core::time::Duration;

use crate::bid::Decline;
use crate::ids::{RobotId, TaskId};
use crate::place::Place;
use crate::robot::Robot;
use crate::standing::Standing;
use crate::task::Task;
use crate::time::UtcTime;
use crate::travel::Travel;

/// A rule that proposes robots for open tasks. Give it to [`Node::with_allocator`](crate::Node::with_allocator).
///
/// The node waits for each call, and answers no heartbeat meanwhile.
pub trait CustomAllocator: fmt::Debug + Send + Sync {
    /// Returns tasks of `view`, each with the robot that should do it. The other tasks stay open.
    ///
    /// While tasks are open, the leader calls this [`gather`](crate::Config::gather) after a task has become open or has
    /// ended, and at least once in each [`heartbeat`](crate::Config::heartbeat).
    fn propose(&self, view: &View<'_>, travel: &mut dyn Travel) -> Vec<(TaskId, RobotId)>;

    /// Is told of each proposal that the coordinator or the robot has rejected. By default it does nothing.
    fn rejected(&self, _now: UtcTime, _task: TaskId, _robot: RobotId, _why: Rejection) {}
}

/// The fleet as the leader knows it. What it knows of a robot is as old as the robot's last heartbeat.
#[derive(Debug)]
#[non_exhaustive]
pub struct View<'a> {
    /// The present time.
    pub now: UtcTime,
    /// The tasks that wait for a robot, the most urgent first, and of those the oldest. Never empty, and at most
    /// [`Limits::lots`](crate::Limits::lots).
    pub open: Vec<OpenTask<'a>>,
    /// The robots that answer and take tasks, in the order of their ids. Never empty.
    pub robots: Vec<Candidate<'a>>,
}

/// A task that waits for a robot.
#[derive(Debug)]
#[non_exhaustive]
pub struct OpenTask<'a> {
    /// The task.
    pub task: &'a Task,
    /// How urgent it is, and since when it has waited.
    pub standing: Standing,
    /// The robots that have refused it or failed at it a short while ago, each with the reason.
    pub barred: BTreeMap<RobotId, Decline>,
}

impl OpenTask<'_> {
    /// Checks what the coordinator knows against giving this task to `robot`. The robot may still refuse, for example
    /// because of its load or its battery.
    ///
    /// # Errors
    /// If the robot lacks an ability, is [barred](Self::barred), or has no room in its plan.
    pub fn suits(&self, robot: &Candidate<'_>) -> Result<(), Decline> {
        if let Some(need) = robot.robot.lacks(self.task.needs()) {
            return Err(Decline::Needs(need.clone()));
        }
        match self.barred.get(&robot.robot.id()) {
            Some(why) => Err(why.clone()),
            None if robot.room == 0 => Err(Decline::Full),
            None => Ok(()),
        }
    }
}

/// A robot that takes tasks.
#[derive(Debug)]
#[non_exhaustive]
pub struct Candidate<'a> {
    /// The robot, with its last known place and charge.
    pub robot: &'a Robot,
    /// The tasks that it has, or has been awarded.
    pub tasks: BTreeSet<TaskId>,
    /// How many more tasks [`Limits::plan`](crate::Limits::plan) allows it.
    pub room: usize,
    /// Where it will have finished the tasks that it had at its last heartbeat.
    pub free_at: Place,
    /// How long that will take from now.
    pub free_in: Duration,
}

/// Why a proposal came to nothing.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Rejection {
    /// The view does not have the task.
    #[error("the task is not among the open tasks")]
    NotOpen,
    /// The view does not have the robot.
    #[error("the robot is not among those that take tasks")]
    NoCandidate,
    /// An earlier proposal of the same call has given the task a robot.
    #[error("the task was proposed twice")]
    Twice,
    /// The task does not [suit](OpenTask::suits) the robot, or the robot has refused the award.
    #[error("the robot {0}")]
    Declined(Decline),
}

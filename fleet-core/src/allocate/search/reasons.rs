//! Why tasks were left out.

use alloc::vec::Vec;
use core::fmt;

use super::Solution;
use super::gaps::Gap;
use super::insert::{offer, price};
use super::model::Model;
use super::route::{Broken, Route};
use super::state::State;
use crate::invalid::Invalid;

/// Why a robot does not do a task that a plan leaves out. Variants are in order: the later one comes, the nearer the
/// robot is to doing the task.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Reason {
    /// Only other robots may do the task.
    NotAllowed,
    /// The robot lacks an ability that the task needs.
    Unable,
    /// The task has more stops than the robot's route may have.
    Stops,
    /// The robot cannot carry the load, or does not have aboard what the task puts down.
    Load,
    /// The robot cannot keep a time window, the deadline or its shift, even if it does nothing else.
    Late,
    /// The robot's charge does not last for the task, even if it does nothing else.
    Charge,
    /// The plan leaves out another task that this one waits for or begins together with. Or there was no moment at
    /// which the whole team could begin.
    Waiting,
    /// The robot could do the task if it had fewer other tasks.
    Busy,
    /// The task would cost at least as much with this robot as leaving it out.
    Dear,
    /// The robot can do the task, but the planner did not give it the task, for example for lack of time.
    Open,
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Reason::NotAllowed => "is not allowed to",
            Reason::Unable => "is not able to",
            Reason::Stops => "has no room for its stops",
            Reason::Load => "cannot carry it",
            Reason::Late => "would be too late",
            Reason::Charge => "has too little charge",
            Reason::Waiting => "would wait for what is left out",
            Reason::Busy => "has too much else to do",
            Reason::Dear => "would cost more than it is worth",
            Reason::Open => "could do it",
        })
    }
}

impl Model {
    /// Returns the tasks that a plan leaves out. With each task comes one reason for each robot, by the robot's number,
    /// why it does not do the task.
    ///
    /// O(stops) for each task and robot.
    ///
    /// # Errors
    /// If the plan breaks a rule of the model. If one route breaks the rule, the error names it, such as `routes[3]`.
    pub fn reasons(&self, plan: &Solution) -> Result<Vec<(u32, Vec<Reason>)>, Invalid> {
        let mut state = State::of(self, plan)?;
        state.mark(self);
        let absent = state.absent.clone();
        let reasons = |task: u32| {
            let waiting =
                !(self.links.team(task).is_empty() && state.wait_for_others(self, task, f64::NEG_INFINITY));
            let robots = 0..self.robots.len();
            let why = robots.map(|robot| self.reason(&state, robot, task, waiting));
            (task, why.collect())
        };
        Ok(absent.into_iter().map(reasons).collect())
    }

    fn reason(&self, state: &State, robot: usize, task: u32, waiting: bool) -> Reason {
        if !self.is_able(robot, task) {
            let has = self.tasks[task as usize].needs & !self.robots[robot].abilities == 0;
            return if has { Reason::NotAllowed } else { Reason::Unable };
        }
        let mut alone = Route::default();
        alone.put(task, self, Gap::NONE);
        alone.retime(self, &self.stops, robot, &state.docks, &[]);
        match alone.broken(self, robot) {
            Some(Broken::Length) => return Reason::Stops,
            Some(Broken::Load) => return Reason::Load,
            Some(Broken::Time) => return Reason::Late,
            Some(Broken::Charge) => return Reason::Charge,
            None if waiting => return Reason::Waiting,
            None => {}
        }
        match offer(state, self, robot, task, (0, usize::MAX)) {
            None => Reason::Busy,
            Some(gap) if price(state, self, robot as u32, gap) >= self.tasks[task as usize].prize => {
                Reason::Dear
            }
            Some(_) => Reason::Open,
        }
    }
}

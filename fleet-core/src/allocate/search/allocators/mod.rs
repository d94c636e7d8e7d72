//! Allocators: several ways to give tasks to robots, from the simplest to the best, behind one trait.

mod assign;
mod bundle;
mod exact;
mod exchange;
mod improve;
mod nearest;
mod neighbours;
mod sequential;
mod work;

use core::fmt;

use super::{Model, Solution};
use crate::invalid::Invalid;

pub use assign::OptimalAssignment;
pub use bundle::BundleAuction;
pub use exact::Exact;
pub use exchange::PairwiseExchange;
pub use improve::Improve;
pub use nearest::NearestRobot;
pub use sequential::SequentialAuction;

/// A limit on how long an allocator may work.
///
/// With [`Rounds`] the result is the same on every machine. With a clock it is not. A closure can serve as a budget by
/// the clock:
///
/// ```
/// use fleet_core::allocate::search::Budget;
/// use std::time::{Duration, Instant};
///
/// let (began, time) = (Instant::now(), Duration::from_millis(200));
/// let mut budget = move |_rounds| began.elapsed().as_secs_f64() / time.as_secs_f64();
/// assert!(budget.spent(0) < 1.0);
/// ```
pub trait Budget {
    /// Returns the part of the budget that is spent after `rounds` rounds: 0 at the beginning, 1 or more when the
    /// allocator must stop. A round is one step of the allocator, such as one award of an auction.
    fn spent(&mut self, rounds: u64) -> f64;
}

impl<F: FnMut(u64) -> f64> Budget for F {
    fn spent(&mut self, rounds: u64) -> f64 {
        self(rounds)
    }
}

/// A budget of this many rounds. With 0 rounds it is spent from the beginning.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Rounds(pub u64);

impl Budget for Rounds {
    fn spent(&mut self, rounds: u64) -> f64 {
        if self.0 == 0 {
            1.0
        } else {
            rounds as f64 / self.0 as f64
        }
    }
}

/// A method that gives tasks to robots: it makes a plan for a [`Model`].
///
/// # Example
/// ```
/// use fleet_core::allocate::search::{
///     Allocator, Improve, Model, Robot, Rounds, SequentialAuction, Stop, Task, Ways, Weights,
/// };
///
/// let points = [(0.0, 0.0), (9.0, 0.0), (2.0, 0.0), (4.0, 1.0), (7.0, 0.0)];
/// let tasks = (2..5).map(|place| Task::new(vec![Stop::new(place)])).collect();
/// let model = Model::new(Ways::straight(&points), vec![Robot::new(0), Robot::new(1)], tasks, Weights::TRAVEL)?;
///
/// let auction = SequentialAuction::default().allocate(&model, None, &mut Rounds(1_000))?;
/// let better = Improve::default().allocate(&model, Some(&auction), &mut Rounds(1_000))?;
/// assert!(better.cost <= auction.cost);
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
pub trait Allocator: fmt::Debug {
    /// Returns a plan for the robots of `model`. If there is a `plan`, the allocator continues from it, and gives
    /// robots the tasks that it does not visit. Each allocator decides whether the other tasks stay where they are.
    ///
    /// When the budget is spent, the allocator leaves out all tasks that it has not given to a robot.
    ///
    /// # Errors
    /// If `plan` breaks a rule of the model, or if the allocator does not support the model.
    fn allocate(
        &self,
        model: &Model,
        plan: Option<&Solution>,
        budget: &mut dyn Budget,
    ) -> Result<Solution, Invalid>;
}

//! The search for one problem, within a budget. The program and the Python package both call it.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use fleet_core::Invalid;
use fleet_core::allocate::search::{Solution, best_of};

use crate::instances::{Goal, Method, Problem};

/// How to search, and for how long.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Options {
    /// What is to be as little as possible.
    pub goal: Goal,
    /// Another allocator than the search.
    pub method: Option<Method>,
    /// The seconds of the search, unless there are `rounds`.
    pub seconds: f64,
    /// The rounds of the search. With them the result is the same on every machine.
    pub rounds: Option<u64>,
    /// The seed of all random choices.
    pub seed: u64,
    /// The number of threads, at least 1.
    pub threads: u64,
}

impl Options {
    /// Creates the options of a search for this many seconds, in one thread and with the seed 1.
    pub const fn new(goal: Goal, seconds: f64) -> Self {
        Options {
            goal,
            method: None,
            seconds,
            rounds: None,
            seed: 1,
            threads: 1,
        }
    }

    /// Searches until the budget is spent or `stop` is set. Returns the best solution, and the rounds. Of the
    /// solutions of several threads, the best leaves out the least in prizes, and then is the best by the goal.
    ///
    /// # Errors
    /// If a number in the problem is out of range.
    pub fn search(&self, problem: &Problem, stop: &AtomicBool) -> Result<(Solution, u64), Invalid> {
        let (goal, began) = (self.goal, Instant::now());
        let spent = |rounds| {
            let spent = match self.rounds {
                Some(most) if rounds >= most => 1.0,
                Some(most) => rounds as f64 / most as f64,
                None if self.seconds == 0.0 => 1.0,
                None => began.elapsed().as_secs_f64() / self.seconds,
            };
            if stop.load(Ordering::Relaxed) { 1.0 } else { spent }
        };
        let threads = self.threads as usize;
        if self.method.is_none() && problem.instance().has_parts(goal, threads) {
            return problem.solve_in_parts(goal, self.seed, threads, spent);
        }
        best_of(0..self.threads, |thread| {
            let found = problem.allocate(goal, self.method, self.seed.wrapping_add(thread), spent)?;
            let (tasks, absent) = (&problem.instance().tasks, found.0.absent.iter());
            let lost: f64 = absent.map(|task| tasks[*task as usize].prize).sum();
            Ok(((lost, goal.rank(&found.0)), found))
        })
    }
}

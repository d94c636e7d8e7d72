//! Runs of the planner by the rules of the League of Robot Runners 2023.
//!
//! Robots begin facing east. In a step each drives one cell ahead, turns by a quarter, or waits. Errand `i` of robot `k`
//! of `n` is entry `i * n + k` of the list, which begins again at its end. A robot learns an errand when the one before
//! is done.

mod ghosts;
mod problem;
mod solution;

use std::time::{Duration, Instant};

use fleet_core::Invalid;
use fleet_core::movement::{Aim, Heading, Mover, Planner, PlannerSettings};

use self::ghosts::Ghosts;
pub use self::problem::Problem;
use self::solution::Solution;

/// A run under way.
#[derive(Debug)]
pub struct Run<'a> {
    problem: &'a Problem,
    planner: Planner,
    robots: Vec<Mover>,
    /// By robot: the errands that it has done, and the step in which it did the last.
    done: Vec<(usize, u32)>,
    ghosts: Ghosts,
    figures: Figures,
    solution: Option<Solution>,
}

/// What a run has come to.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct Figures {
    /// The steps so far.
    pub steps: u32,
    /// The errands that are done.
    pub errands: u64,
    /// The errands that robots do in as many steps if they pass through each other.
    pub ghosts: u64,
    /// The most steps that one errand took, or has taken so far.
    pub longest_trip: u32,
    /// The time in which the planner was made.
    pub preparation: Duration,
    /// The time in which all steps were planned.
    pub planning: Duration,
    /// The time of the slowest step.
    pub slowest_step: Duration,
}

impl Figures {
    /// The mean time in which a step was planned.
    pub fn mean_step(&self) -> Duration {
        self.planning / self.steps.max(1)
    }
}

impl<'a> Run<'a> {
    /// Begins a run. `settings` come from [`Problem::settings`].
    ///
    /// # Errors
    /// If the planner refuses the settings.
    pub fn new(problem: &'a Problem, settings: &PlannerSettings) -> Result<Self, Invalid> {
        let began = Instant::now();
        let planner = Planner::new(&problem.roadmap, settings)?;
        let preparation = began.elapsed();
        let robot =
            |(k, start): (usize, &u32)| Mover::new(*start, Heading::East, Aim::Goal(problem.errand(k, 0)));
        Ok(Run {
            problem,
            planner,
            robots: problem.starts.iter().enumerate().map(robot).collect(),
            done: vec![(0, 0); problem.robots()],
            ghosts: Ghosts::new(problem),
            figures: Figures {
                preparation,
                ..Figures::default()
            },
            solution: None,
        })
    }

    /// Keeps all that happens, for [`Self::solution`]. Only before the first step.
    pub(crate) fn record(&mut self) {
        self.solution = Some(Solution::new(self.problem));
    }

    /// The run in the league's output format, if it is recorded.
    pub(crate) fn solution(&self) -> Option<&impl serde::Serialize> {
        self.solution.as_ref()
    }

    /// Returns what the run has come to.
    pub fn figures(&self) -> Figures {
        self.figures
    }

    /// Plans and takes one step.
    ///
    /// # Errors
    /// If the planner refuses the robots.
    pub fn step(&mut self) -> Result<(), Invalid> {
        let began = Instant::now();
        let moves = self.planner.step(&self.robots)?;
        let (took, figures) = (began.elapsed(), &mut self.figures);
        figures.steps += 1;
        figures.planning += took;
        figures.slowest_step = figures.slowest_step.max(took);
        figures.ghosts += self.ghosts.step(self.problem, figures.steps);
        if let Some(solution) = &mut self.solution {
            solution.step(&self.robots, &moves, took);
        }
        for (k, (robot, step)) in self.robots.iter_mut().zip(&moves).enumerate() {
            robot.advance(step);
            let (count, since) = &mut self.done[k];
            figures.longest_trip = figures.longest_trip.max(figures.steps - *since);
            if robot.aim == Aim::Goal(robot.vertex) {
                (*count, *since) = (*count + 1, figures.steps);
                figures.errands += 1;
                let next = self.problem.errand(k, *count);
                robot.aim = Aim::Goal(next);
                if let Some(solution) = &mut self.solution {
                    solution.finish(k);
                    solution.assign(k, self.problem.cell(next));
                }
            }
        }
        Ok(())
    }
}

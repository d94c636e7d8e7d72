//! Published routing and allocation problems, read from their files.
//!
//! The fuzz targets compile this folder without the rest of the crate, so it uses nothing else of the crate.

mod assign;
mod check;
mod goal;
mod lengths;
mod mdvrp;
mod method;
mod pdptw;
mod prizes;
mod problem;
mod read;
mod taptc;
mod text;
mod vrplib;
mod vrptw;

use std::path::Path;

use fleet_core::Invalid;
use fleet_core::allocate::search::{Reason, Robot, Solution, Task};

pub use assign::Table;
pub use check::{Checked, Walked, check};
pub use goal::Goal;
pub use lengths::Rounding;
pub use method::{Method, show_choice};
pub use problem::Problem;
pub use taptc::Team;
pub use text::{ReadError, Wrong};

/// A search of the whole is as good up to this many tasks, for each of the threads.
const WHOLE: usize = 1_000;

/// The formats of files.
#[derive(Clone, Copy, PartialEq, Eq, Debug, clap::ValueEnum)]
pub enum Format {
    /// Cordeau's multi-depot problems.
    Mdvrp,
    /// Solomon's problems with time windows, and those of Gehring & Homberger.
    Vrptw,
    /// Li & Lim's pickups and deliveries with time windows.
    Pdptw,
    /// Robots, and tasks with deadlines (Mitiche, Boughaci & Gini 2018).
    Taptc,
    /// OR-Library's tables of costs: a column for each row.
    Assign,
    /// The files of VRPLIB, CVRPLIB and TSPLIB.
    Vrplib,
}

impl Format {
    /// Returns the format of the file at `path`, by its content.
    ///
    /// # Errors
    /// If it cannot be read, or is none of these.
    pub fn of(path: &Path) -> Result<Self, ReadError> {
        Format::guess(&text::read(path)?).ok_or_else(|| ReadError::format(path))
    }

    /// What this text is, if it is any of these.
    pub(crate) fn guess(text: &str) -> Option<Self> {
        if vrplib::is_one(text) {
            return Some(Format::Vrplib);
        }
        if text
            .lines()
            .any(|line| line.trim_start().to_ascii_uppercase().starts_with("VEHICLE"))
        {
            return Some(Format::Vrptw);
        }
        let mut lines = text.lines().filter(|line| !line.trim().is_empty());
        let first = lines.next()?;
        if !first.split_whitespace().all(|word| word.parse::<f64>().is_ok()) {
            return None;
        }
        let first = first.split_whitespace().count();
        let second = lines.next()?.split_whitespace().count();
        match (first, second) {
            (4, 2) => Some(Format::Mdvrp),
            (3, 9) => Some(Format::Pdptw),
            (4, 5) => Some(Format::Taptc),
            (1, 1..) => Some(Format::Assign),
            _ => None,
        }
    }
}

/// A routing problem with straight ways, as it was read from a file. A [`Problem`] can have other ways too.
#[derive(Clone, Debug)]
pub struct Instance {
    /// The name of the problem.
    pub name: String,
    /// The format of the problem's file.
    pub format: Format,
    /// The x and y of each place.
    pub points: Vec<(f64, f64)>,
    /// The robots of the problem.
    pub robots: Vec<Robot>,
    /// The tasks of the problem.
    pub tasks: Vec<Task>,
    /// The number of each task in the file.
    pub ids: Vec<u32>,
    /// What a solution minimises, unless the user chooses another goal.
    pub goal: Goal,
}

impl Instance {
    /// A problem without places, robots or tasks, for a reader to fill.
    const fn empty(format: Format, goal: Goal) -> Self {
        Instance {
            name: String::new(),
            format,
            points: Vec::new(),
            robots: Vec::new(),
            tasks: Vec::new(),
            ids: Vec::new(),
            goal,
        }
    }

    /// Returns whether the problem is large enough for `threads` threads to [work on its
    /// parts](Self::solve_in_parts). Otherwise each thread should search for a solution of its own.
    pub fn has_parts(&self, goal: Goal, threads: usize) -> bool {
        // What a part does not know of the others is when the last robot is ready, and how many are used.
        matches!(goal, Goal::Distance | Goal::Tardiness) && self.tasks.len() * threads > WHOLE
    }

    /// Searches [part by part](fleet_core::allocate::search::Partwise), on this many threads, until `spent`, which
    /// tells from the number of rounds so far what part of the budget is spent, reaches 1. Returns the best solution,
    /// and the rounds.
    ///
    /// # Errors
    /// If a number in it is out of range.
    pub fn solve_in_parts(
        &self,
        goal: Goal,
        seed: u64,
        threads: usize,
        spent: impl Fn(u64) -> f64 + Sync,
    ) -> Result<(Solution, u64), Invalid> {
        Problem::from(self.clone()).solve_in_parts(goal, seed, threads, spent)
    }

    /// Searches until `spent`, which tells from the number of rounds so far what part of the budget is spent, reaches 1.
    /// Returns the best solution, and the rounds.
    ///
    /// # Errors
    /// If a number in it is out of range.
    pub fn solve(
        &self,
        goal: Goal,
        seed: u64,
        spent: impl FnMut(u64) -> f64,
    ) -> Result<(Solution, u64), Invalid> {
        Problem::from(self.clone()).solve(goal, seed, spent)
    }

    /// Returns, for each task that `solution` leaves out, why each robot does not do it.
    ///
    /// # Errors
    /// If the solution breaks a rule.
    pub fn reasons(&self, goal: Goal, solution: &Solution) -> Result<Vec<(u32, Vec<Reason>)>, Invalid> {
        Problem::from(self.clone()).reasons(goal, solution)
    }
}

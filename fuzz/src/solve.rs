//! What must hold of every problem that a reader takes.

use crate::instances::{Format, Problem, Rounding, Team};

/// Larger problems are read, but not solved: an input is to take milliseconds.
const SMALL: usize = 40;
const ROUNDS: f64 = 64.0;

/// Reads `text` with each rounding, and solves what was read.
pub fn solve(text: &str, format: Format, team: Option<&Team>) {
    for rounding in [
        Rounding::None,
        Rounding::Family,
        Rounding::Nearest,
        Rounding::Tenths,
    ] {
        if let Ok(problem) = Problem::parse(text, format, team, rounding) {
            solve_and_check(&problem);
        }
    }
}

/// A problem that was read can be refused for a number that it has, or is solved as its checker wants it.
fn solve_and_check(problem: &Problem) {
    let instance = problem.instance();
    assert_eq!(instance.ids.len(), instance.tasks.len());
    if instance.robots.len().max(instance.points.len()) > SMALL {
        return;
    }
    let Ok((solution, _)) = problem.solve(instance.goal, 1, |rounds| rounds as f64 / ROUNDS) else {
        return;
    };
    let checked = problem.check(&solution);
    assert!(checked.feasible, "{:?}", checked.wrong);
}

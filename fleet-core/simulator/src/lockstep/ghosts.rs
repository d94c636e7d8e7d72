//! Robots that pass through each other, and drive each errand in the fewest steps.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::problem::Problem;

/// A vertex, and a heading in quarter turns from east.
type State = (u32, u8);

#[derive(Debug)]
pub(super) struct Ghosts {
    /// By robot: where its errand ends, in which step, and how many errands it did before. `None` once it has no way.
    trips: Vec<Option<(State, u32, usize)>>,
}

impl Ghosts {
    pub(super) fn new(problem: &Problem) -> Self {
        Ghosts {
            trips: problem
                .starts
                .iter()
                .map(|start| Some(((*start, 0), 0, 0)))
                .collect(),
        }
    }

    /// Takes step number `step`, from 1, and returns the errands that end in it.
    pub(super) fn step(&mut self, problem: &Problem, step: u32) -> u64 {
        let mut done = 0;
        for (robot, trip) in self.trips.iter_mut().enumerate() {
            if let Some((state, ends, count)) = *trip
                && ends < step
            {
                let way = fewest_steps(problem, state, problem.errand(robot, count));
                *trip = way.map(|(state, steps)| (state, ends + steps.max(1), count + 1));
            }
            done += u64::from(trip.is_some_and(|(_, ends, _)| ends == step));
        }
        done
    }
}

/// Searches with A*, and returns the state at the goal and the steps to it.
fn fewest_steps(problem: &Problem, start: State, goal: u32) -> Option<(State, u32)> {
    let (roadmap, end) = (&problem.roadmap, problem.cell(goal));
    let at_least = |vertex: u32| {
        let cell = problem.cell(vertex);
        cell.row.abs_diff(end.row) + cell.column.abs_diff(end.column)
    };
    let mut seen = vec![0_u8; roadmap.vertex_count()];
    let mut open = BinaryHeap::from([(Reverse(0), 0, start)]);
    while let Some((_, steps, (vertex, heading))) = open.pop() {
        if vertex == goal {
            return Some(((vertex, heading), steps));
        }
        if seen[vertex as usize] & (1 << heading) != 0 {
            continue;
        }
        seen[vertex as usize] |= 1 << heading;
        let here = problem.cell(vertex);
        let mut around = roadmap
            .lanes_from(vertex)
            .iter()
            .map(|lane| roadmap.lane(*lane).to);
        let ahead = around.find(|to| {
            let to = problem.cell(*to);
            [
                to.column > here.column,
                to.row < here.row,
                to.column < here.column,
                to.row > here.row,
            ][usize::from(heading)]
        });
        let turns = [(vertex, (heading + 1) % 4), (vertex, (heading + 3) % 4)];
        for next in ahead.map(|to| (to, heading)).into_iter().chain(turns) {
            open.push((Reverse(steps + 1 + at_least(next.0)), steps + 1, next));
        }
    }
    None
}

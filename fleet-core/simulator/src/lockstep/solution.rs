//! A run in the output format of the league's Start-Kit of 2023.

use std::time::Duration;

use fleet_core::movement::{Move, Mover};
use fleet_core::travel::Cell;
use serde::ser::{Serialize, SerializeMap, Serializer};

use super::problem::Problem;

#[derive(Debug)]
pub(super) struct Solution {
    /// Row, column and heading.
    starts: Vec<(u32, u32, &'static str)>,
    /// By robot: F is forward, R clockwise, C counter-clockwise and W a wait, with commas between.
    paths: Vec<String>,
    /// Seconds, by step.
    times: Vec<f64>,
    /// By robot: task, step, and what happened.
    events: Vec<Vec<(usize, usize, &'static str)>>,
    /// Task, row and column.
    tasks: Vec<(usize, u32, u32)>,
}

impl Solution {
    pub(super) fn new(problem: &Problem) -> Self {
        let cells = problem.starts.iter().map(|start| problem.cell(*start));
        let mut solution = Solution {
            starts: cells.map(|cell| (cell.row, cell.column, "E")).collect(),
            paths: vec![String::new(); problem.robots()],
            times: Vec::new(),
            events: vec![Vec::new(); problem.robots()],
            tasks: Vec::new(),
        };
        for robot in 0..problem.robots() {
            solution.assign(robot, problem.cell(problem.errand(robot, 0)));
        }
        solution
    }

    pub(super) fn step(&mut self, robots: &[Mover], moves: &[Move], took: Duration) {
        for ((path, robot), step) in self.paths.iter_mut().zip(robots).zip(moves) {
            if !path.is_empty() {
                path.push(',');
            }
            path.push(match step.heading() {
                _ if step.lane().is_some() => 'F',
                heading if heading == robot.heading.left() => 'C',
                heading if heading == robot.heading.right() => 'R',
                _ => 'W',
            });
        }
        self.times.push(took.as_secs_f64());
    }

    pub(super) fn assign(&mut self, robot: usize, cell: Cell) {
        let task = self.tasks.len();
        self.tasks.push((task, cell.row, cell.column));
        self.events[robot].push((task, self.times.len(), "assigned"));
    }

    /// The robot has done the errand that it was last assigned.
    pub(super) fn finish(&mut self, robot: usize) {
        if let Some(&(task, ..)) = self.events[robot].last() {
            self.events[robot].push((task, self.times.len(), "finished"));
        }
    }
}

impl Serialize for Solution {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let (robots, steps) = (self.starts.len(), self.times.len());
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("actionModel", "MAPF_T")?;
        map.serialize_entry("AllValid", "Yes")?;
        map.serialize_entry("teamSize", &robots)?;
        map.serialize_entry("start", &self.starts)?;
        // Each robot always has one errand that is not done.
        map.serialize_entry("numTaskFinished", &(self.tasks.len() - robots))?;
        map.serialize_entry("sumOfCost", &(robots * steps))?;
        map.serialize_entry("makespan", &steps)?;
        map.serialize_entry("actualPaths", &self.paths)?;
        map.serialize_entry("plannerPaths", &self.paths)?;
        map.serialize_entry("plannerTimes", &self.times)?;
        map.serialize_entry("errors", &[(); 0])?;
        map.serialize_entry("events", &self.events)?;
        map.serialize_entry("tasks", &self.tasks)?;
        map.end()
    }
}

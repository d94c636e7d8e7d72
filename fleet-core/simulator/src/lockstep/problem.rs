//! A map, where the robots begin, and the list of errands.

use std::collections::BTreeMap;
use std::path::Path;

use fleet_core::Place;
use fleet_core::movement::{PlannerSettings, Roadmap, Spacing};
use fleet_core::travel::{Cell, GridMap};

use crate::readers::{self, Options, Origin, ReadError};
use crate::scenario::Floor;

/// The robots' radius, in cells: those in neighbouring cells do not touch.
const RADIUS: f64 = 0.4;

/// A problem for a run in lockstep.
#[derive(Clone, Debug)]
pub struct Problem {
    pub(crate) name: String,
    pub(crate) grid: GridMap,
    pub(crate) roadmap: Roadmap,
    /// By vertex.
    cells: Vec<Cell>,
    /// Vertices; neither is empty.
    pub(crate) starts: Vec<u32>,
    pub(crate) errands: Vec<u32>,
}

impl Problem {
    /// Reads a problem of the league, or draws one on a MovingAI map. Each stop of a task is an errand of its own.
    ///
    /// # Errors
    /// If the file is wrong or of another kind, there is no errand, or two robots begin in one cell.
    pub fn open(path: &Path, options: &Options) -> Result<Self, ReadError> {
        let wrong = |message: String| Origin::file(path.display()).wrong(message);
        let other_kind = || {
            wrong("cannot be run in lockstep: name a League of Robot Runners problem (.json) or a MovingAI map (.map)".into())
        };
        if path
            .extension()
            .is_some_and(|extension| extension.eq_ignore_ascii_case("toml"))
        {
            return Err(other_kind());
        }
        let (scenario, site) = readers::open_site(path, options)?;
        let (Floor::Map(map), None) = (&scenario.floor, site) else {
            return Err(other_kind());
        };
        let roadmap =
            Roadmap::of_grid(map, RADIUS * map.cell_size()).map_err(|invalid| wrong(invalid.to_string()))?;
        let vertex = |place: Place| {
            let vertex = map
                .cell_at(place)
                .ok()
                .and_then(|cell| roadmap.vertex_at(map.centre(cell)));
            vertex.ok_or_else(|| wrong(format!("{place:?} is in no free cell")))
        };
        let starts = scenario
            .robots
            .iter()
            .map(|named| vertex(named.robot.pose().place));
        let stops = scenario.tasks.iter().flat_map(|timed| timed.task.stops());
        let problem = Problem {
            starts: starts.collect::<Result<_, _>>()?,
            errands: stops.map(|stop| vertex(stop.place)).collect::<Result<_, _>>()?,
            name: scenario.name.clone(),
            cells: map.free_cells().collect(),
            grid: map.clone(),
            roadmap,
        };
        if problem.errands.is_empty() {
            return Err(wrong("has no errands: give it at least one task".into()));
        }
        let mut taken = BTreeMap::new();
        for (k, &start) in problem.starts.iter().enumerate() {
            if let Some(other) = taken.insert(start, k) {
                let (one, other) = (&scenario.robots[other].name, &scenario.robots[k].name);
                let Cell { column, row } = problem.cell(start);
                return Err(wrong(format!(
                    "{one} and {other} both begin at column {column}, row {row}: give each its own cell"
                )));
            }
        }
        Ok(problem)
    }

    /// Returns the number of robots.
    pub fn robots(&self) -> usize {
        self.starts.len()
    }

    /// Returns the planner's settings for the league's rules.
    pub fn settings(&self) -> PlannerSettings {
        PlannerSettings::new(self.robots()).with_spacing(Spacing::Rings)
    }

    /// The vertex of the errand that `robot` gets when it has done `done`.
    pub(super) fn errand(&self, robot: usize, done: usize) -> u32 {
        self.errands[(done * self.robots() + robot) % self.errands.len()]
    }

    pub(super) fn cell(&self, vertex: u32) -> Cell {
        self.cells[vertex as usize]
    }
}

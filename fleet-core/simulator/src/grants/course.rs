//! A floor, where the robots begin, and each robot's list of goals.

use std::path::Path;
use std::time::Duration;

use fleet_core::movement::Roadmap;
use fleet_core::travel::{GridMap, GridTravel, RoadMap, RoadMapSpec, RoadTravel};
use fleet_core::{Invalid, Point, Travel};
use fleet_maps::{QuickWays, SiteMap};
use rand::RngExt;

use crate::lockstep::Problem;
use crate::scenario::generator;

/// The radius of the plant's roadmap, in metres: robots on neighbouring vertices do not touch.
const RADIUS: f64 = 0.4;
/// The goals that are drawn for each robot of the plant. Then its list begins again.
const DRAWN: usize = 1000;

/// What robots are to do in a run.
#[derive(Clone, Debug)]
pub struct Course {
    name: String,
    floor: Floor,
    pub(super) roadmap: Roadmap,
    pub(super) starts: Vec<Point>,
    /// Goal `i` of robot `k` of `n` is entry `i * n + k`. The list begins again at its end.
    goals: Vec<Point>,
    /// The work at each goal.
    pub(super) service: Duration,
}

#[derive(Clone, Debug)]
enum Floor {
    Grid(GridMap),
    Roads(RoadMap, SiteMap),
}

impl Course {
    /// Returns the course of a problem of the league: each robot has the errands that it has in lockstep, without work.
    pub fn of_problem(problem: &Problem) -> Self {
        let points = |vertices: &[u32]| vertices.iter().map(|k| problem.roadmap.point(*k)).collect();
        Course {
            name: problem.name.clone(),
            floor: Floor::Grid(problem.grid.clone()),
            roadmap: problem.roadmap.clone(),
            starts: points(&problem.starts),
            goals: points(&problem.errands),
            service: Duration::ZERO,
        }
    }

    /// Draws a plant of 3 x 2 blocks of 12 x 10 m, with single two-way lanes around them. Each long lane has two dead
    /// ends of 3 m. Their ends are the goals, with 5 s of work at each. The robots begin on the lanes.
    ///
    /// # Errors
    /// If there is no robot, or the lanes have no room for that many.
    pub fn plant(robots: usize, seed: u64) -> Result<Self, String> {
        let mut roads = RoadMapSpec::default();
        for y in [0, 10, 20] {
            lane(&mut roads, (0, y), (1, 0), 36);
        }
        for x in [0, 12, 24, 36] {
            lane(&mut roads, (x, 0), (0, 1), 20);
        }
        let mut free = roads.vertices.clone();
        if !(1..free.len()).contains(&robots) {
            let most = free.len() - 1;
            return Err(format!(
                "robots: must be from 1 to {most} in the plant, but is {robots}"
            ));
        }
        let mut ends = Vec::new();
        for y in [0, 10, 20] {
            ends.extend([4, 8, 16, 20, 28, 32].map(|x| lane(&mut roads, (x, y), (0, 1), 3)));
        }
        let mut rng = generator(seed, 1);
        let starts = (0..robots).map(|_| free.swap_remove(rng.random_range(0..free.len())));
        let starts = starts.collect();
        let goals = (0..robots * DRAWN).map(|_| ends[rng.random_range(0..ends.len())]);
        let wrong = |invalid: Invalid| invalid.to_string();
        Ok(Course {
            name: "plant".into(),
            roadmap: Roadmap::of_roads(&roads, RADIUS).map_err(wrong)?,
            floor: Floor::Roads(RoadMap::new(roads.clone()).map_err(wrong)?, site_map(&roads)?),
            starts,
            goals: goals.collect(),
            service: Duration::from_secs(5),
        })
    }

    /// Returns the name of the problem, or `plant`.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the number of robots.
    pub fn robots(&self) -> usize {
        self.starts.len()
    }

    /// Returns the vertices and lanes.
    pub const fn roadmap(&self) -> &Roadmap {
        &self.roadmap
    }

    /// Entry `number` of the list of `robot`.
    pub(super) fn goal(&self, robot: usize, number: usize) -> Point {
        self.goals[(number * self.robots() + robot) % self.goals.len()]
    }

    /// The ways of bodies without traffic control.
    pub(super) fn quick_ways(&self) -> QuickWays {
        match &self.floor {
            Floor::Grid(grid) => QuickWays::of_grid(self.travel(), grid),
            Floor::Roads(_, map) => QuickWays::new(self.travel(), map),
        }
    }

    pub(super) fn travel(&self) -> Box<dyn Travel> {
        match &self.floor {
            Floor::Grid(grid) => Box::new(GridTravel::new(grid.clone())),
            Floor::Roads(roads, _) => Box::new(RoadTravel::new(roads.clone())),
        }
    }
}

fn site_map(roads: &RoadMapSpec) -> Result<SiteMap, String> {
    let file = |_: &Path| serde_json::to_vec(roads).map_err(|error| error.to_string());
    SiteMap::read(Path::new("plant.json"), &file).map_err(|error| error.to_string())
}

/// Adds a straight lane, and returns its end. It has a vertex at each metre, since bids count from the nearest one.
fn lane(roads: &mut RoadMapSpec, (x, y): (u32, u32), (dx, dy): (u32, u32), metres: u32) -> Point {
    let point = |k| Point::new(f64::from(x + k * dx), f64::from(y + k * dy));
    for k in 0..metres {
        let [from, to] = [point(k), point(k + 1)].map(|point| {
            let known = roads.vertices.iter().position(|other| *other == point);
            known.map_or_else(|| roads.vertex(point), |number| number as u32)
        });
        roads.two_way(from, to, 1.0);
    }
    point(metres)
}

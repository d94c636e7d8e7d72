//! A problem with all that its file says, and the search for its solution.

use fleet_core::Invalid;
use fleet_core::allocate::search::{Model, Partwise, Reason, Robot, Search, Solution, Task};

use super::check::{Checked, Walked, check_on, walk_all};
use super::lengths::{Lengths, Metric};
use super::text::Wrong;
use super::{Goal, Instance};

/// Of a search for the most tasks, the part in which one may be given up for another.
const GIVING_UP: f64 = 0.85;

/// Of a search for the fewest robots, the part in which robots are spared; in the rest the routes get shorter.
const SPARING: f64 = 0.4;

/// A routing problem with the lengths of its ways, which may be rounded, of another metric, or from a table.
#[derive(Clone, Debug)]
pub struct Problem {
    pub(super) instance: Instance,
    pub(super) lengths: Lengths,
    /// The key by which ways are no straight lines in the plane, and its line.
    pub(super) other_ways: Option<Wrong>,
    /// The key that limits the length or the duration of a route, and its line.
    pub(super) route_limit: Option<Wrong>,
    pub(super) notes: Vec<String>,
}

/// Ways are straight, and are not rounded.
impl From<Instance> for Problem {
    fn from(instance: Instance) -> Self {
        Problem {
            instance,
            lengths: Lengths::default(),
            other_ways: None,
            route_limit: None,
            notes: Vec::new(),
        }
    }
}

impl Problem {
    /// Creates a problem whose ways come from a table: `lengths[a * places + b]` is the way from place `a` to place `b`,
    /// or infinite if there is none. The points of `instance` tell only how many places there are.
    ///
    /// # Errors
    /// If the number of lengths is not that of the places squared.
    pub fn with_table(instance: Instance, lengths: Vec<f64>) -> Result<Self, Invalid> {
        if instance.points.len().checked_pow(2) != Some(lengths.len()) {
            let problem = fleet_core::Problem::Other("must be as many as places squared");
            return Err(Invalid::new("lengths", problem));
        }
        let mut problem = Problem::from(instance);
        problem.lengths.metric = Metric::Table(lengths);
        Ok(problem)
    }

    /// Returns the places, robots and tasks. Its own methods take all ways for straight: use those of the problem.
    pub fn instance(&self) -> &Instance {
        &self.instance
    }

    /// Returns what a person should know about how the file was read.
    pub fn notes(&self) -> &[String] {
        &self.notes
    }

    /// Returns the key of the file that limits the length or the duration of a route, with the number of its line.
    pub fn route_limit(&self) -> Option<(usize, &str)> {
        self.route_limit.as_ref().map(|key| (key.line, key.what.as_str()))
    }

    /// Follows all routes of `solution`, measures them and checks them against the problem.
    pub fn check(&self, solution: &Solution) -> Checked {
        check_on(&self.instance, &self.lengths, solution)
    }

    /// Returns the length and the times of each robot's route in `solution`.
    pub fn walk(&self, solution: &Solution) -> Vec<Walked> {
        walk_all(&self.instance, &self.lengths, solution)
    }

    /// Searches [part by part](Partwise), on this many threads, until `spent`, which tells from the number of rounds so
    /// far what part of the budget is spent, reaches 1. Returns the best solution, and the rounds.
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
        let model = self.model(goal, None)?;
        let mut search = Partwise::new(&model, seed, threads);
        search.run(spent);
        Ok((search.best(), search.rounds()))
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
        mut spent: impl FnMut(u64) -> f64,
    ) -> Result<(Solution, u64), Invalid> {
        if goal == Goal::Robots {
            return self.solve_with_fewest(seed, spent);
        }
        if goal != Goal::Served {
            let model = self.model(goal, None)?;
            let mut search = Search::new(&model, seed);
            search.run(spent);
            return Ok((search.best(), search.rounds()));
        }
        // First one task may be given up for another, on the way to more of them; then none any more.
        let model = self.model(goal, Some(0.35 * self.longest_way() + self.mean_service()))?;
        let mut search = Search::new(&model, seed).with_heat(3.0, 0.05);
        search.run(|rounds| spent(rounds) / GIVING_UP);
        let (best, before) = (search.best(), search.rounds());
        let model = self.model(goal, None)?;
        let mut search = Search::resume(&model, seed, &best)?.with_heat(0.05, 0.01);
        search.run(|rounds| (spent(before + rounds) - GIVING_UP) / (1.0 - GIVING_UP));
        Ok((search.best(), before + search.rounds()))
    }

    /// Returns, for each task that `solution` leaves out, why each robot does not do it.
    ///
    /// # Errors
    /// If the solution breaks a rule.
    pub fn reasons(&self, goal: Goal, solution: &Solution) -> Result<Vec<(u32, Vec<Reason>)>, Invalid> {
        if solution.absent.is_empty() {
            return Ok(Vec::new());
        }
        self.model(goal, None)?.reasons(solution)
    }

    /// Returns whether the ways exist that `robot` needs to do only `task`: to each stop, and on to its end.
    pub fn has_ways(&self, robot: &Robot, task: &Task) -> bool {
        let stops = task.stops.iter().map(|stop| stop.place);
        let exits = std::iter::once(robot.start).chain(stops.clone().map(|place| place.1));
        let entries = stops.map(|place| place.0).chain(robot.end);
        let length = |(from, to): (u32, u32)| {
            self.lengths
                .between(&self.instance.points, from as usize, to as usize)
        };
        exits.zip(entries).map(length).all(f64::is_finite)
    }

    fn solve_with_fewest(
        &self,
        seed: u64,
        mut spent: impl FnMut(u64) -> f64,
    ) -> Result<(Solution, u64), Invalid> {
        let model = self.model(Goal::Robots, None)?;
        let mut search = Search::new(&model, seed).with_heat(0.3, 0.1);
        // All tasks first, if they can be done at all.
        while !search.best().absent.is_empty() && spent(search.rounds()) < 0.5 * SPARING {
            let until = search.rounds() + 32;
            search.run(|rounds| rounds as f64 / until as f64);
        }
        search.run_fewer(|rounds| spent(rounds) / SPARING);
        let begun = spent(search.rounds()).min(SPARING);
        // Where robots have little room it takes more to change much.
        let mut search = search.with_heat(10.0, 0.05).with_lenience();
        search.run(|rounds| (spent(rounds) - begun) / (1.0 - begun));
        Ok((search.best(), search.rounds()))
    }

    /// It as the search takes it; with a prize of each task, or one that is above everything.
    pub(super) fn model(&self, goal: Goal, prize: Option<f64>) -> Result<Model, Invalid> {
        let mut tasks = self.instance.tasks.clone();
        if let Some(prize) = prize {
            tasks.iter_mut().for_each(|task| task.prize = prize);
        }
        Model::new(
            self.lengths.ways(&self.instance.points)?,
            self.instance.robots.clone(),
            tasks,
            goal.weights(),
        )
    }

    fn mean_service(&self) -> f64 {
        let stops = self.instance.tasks.iter().flat_map(|task| &task.stops);
        let times: Vec<f64> = stops.flat_map(|stop| &stop.service).copied().collect();
        times.iter().sum::<f64>() / times.len().max(1) as f64
    }

    fn longest_way(&self) -> f64 {
        if !self.lengths.are_straight() {
            let ways = self.lengths.all(&self.instance.points);
            return ways.filter(|way| way.is_finite()).fold(0.0, f64::max);
        }
        let [low, high] = self.instance.corners();
        (high.0 - low.0).hypot(high.1 - low.1)
    }
}

impl Instance {
    /// The corner of least coordinates, and the opposite one, of the rectangle that all places are in.
    pub(crate) fn corners(&self) -> [(f64, f64); 2] {
        let none = [
            (f64::INFINITY, f64::INFINITY),
            (f64::NEG_INFINITY, f64::NEG_INFINITY),
        ];
        self.points.iter().fold(none, |[low, high], (x, y)| {
            [(low.0.min(*x), low.1.min(*y)), (high.0.max(*x), high.1.max(*y))]
        })
    }
}

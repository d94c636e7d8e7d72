//! A problem in flat arrays.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use super::charge::Charger;
use super::links::Links;
use super::route::TOLERANCE;
use super::spec::{Rate, Robot, Stop, Task, Weights, check_charger, check_robot, check_task, wrong};
use super::ways::Ways;
use crate::graph::BreadthFirst;
use crate::invalid::Invalid;
use crate::load::Load;

/// No place, no stop.
pub(super) const NONE: u32 = u32::MAX;

/// A stop, without what depends on the robot.
#[derive(Clone, Copy, Debug)]
pub(super) struct Flat {
    pub(super) at: u32,
    pub(super) leave: u32,
    pub(super) task: u32,
    pub(super) metres: f64,
    pub(super) open: f64,
    pub(super) close: f64,
    /// Which of the windows, if there are several.
    pub(super) windows: (u32, u32),
    pub(super) finish: f64,
    pub(super) load: Load,
    pub(super) peak: Load,
    pub(super) dip: Load,
}

/// What is known of a task besides its stops.
#[derive(Clone, Copy, Debug)]
pub(super) struct Terms {
    pub(super) first: u32,
    /// Its second stop, if it is a pair.
    pub(super) second: u32,
    pub(super) prize: f64,
    pub(super) needs: u64,
    pub(super) home: u32,
    /// What it costs to leave it.
    pub(super) leave: f64,
    pub(super) fixed: bool,
    pub(super) since: f64,
    pub(super) waiting: f64,
    pub(super) due: f64,
    pub(super) lateness: f64,
}

impl Terms {
    /// The stop at which the task ends.
    pub(super) const fn last(&self) -> u32 {
        if self.second == NONE {
            self.first
        } else {
            self.second
        }
    }
}

/// A routing problem: the ways between places, the robots, the tasks, and what a plan costs. Places, robots and tasks
/// have numbers, from 0 on, in the order in which you give them.
#[derive(Clone, Debug)]
pub struct Model {
    pub(super) ways: Ways,
    pub(super) weights: Weights,
    pub(super) robots: Vec<Robot>,
    pub(super) chargers: Vec<Charger>,
    /// For each robot the metres from each place to a charger, which its charge must last for after its route. Empty if it
    /// need not reach one.
    pub(super) ways_back: Vec<Arc<[f64]>>,
    /// What a metre and a second of each costs in all.
    pub(super) rates: Vec<Rate>,
    /// The least that a metre costs.
    pub(super) least_rate: f64,
    /// Robots that are alike have the same.
    pub(super) kind: Vec<u32>,
    pub(super) kinds: usize,
    /// Robots that are as fast, on the way and at work, have the same.
    pub(super) manner: Vec<u32>,
    pub(super) stops: Vec<Flat>,
    pub(super) windows: Vec<(f64, f64)>,
    pub(super) links: Links,
    /// For each task a bit for each robot that may do it, in this many words; none if all may do all.
    pub(super) able: Vec<u64>,
    pub(super) able_words: usize,
    /// By pace, then by stop.
    pub(super) service: Vec<f64>,
    pub(super) tasks: Vec<Terms>,
    /// What a task costs beside its ways and times: by pace, then by task. Empty if nothing.
    pub(super) own_costs: Vec<f64>,
    /// Whether time costs anything.
    pub(super) timed: bool,
    /// Whether there is more aboard at some time than is loaded in all.
    pub(super) mixed: bool,
    /// Whether anything is put down that its task did not pick up.
    pub(super) draws: bool,
}

fn named(list: &str, k: usize, field: &str) -> String {
    alloc::format!("{list}[{k}].{field}")
}

impl Model {
    /// Creates a problem without chargers.
    ///
    /// # Errors
    /// If a number is out of range, if a field refers to a place, robot or task that does not exist, or if tasks wait
    /// for each other in a circle. The error names the field, such as `tasks[3].prize`.
    pub fn new(
        ways: Ways,
        mut robots: Vec<Robot>,
        tasks: Vec<Task>,
        weights: Weights,
    ) -> Result<Self, Invalid> {
        let paces = robots.iter().map(|robot| robot.pace + 1).max().unwrap_or(1);
        for (k, robot) in robots.iter().enumerate() {
            check_robot(&ways, robot).map_err(|(field, what)| wrong(named("robots", k, field), what))?;
        }
        for (k, task) in tasks.iter().enumerate() {
            check_task(&ways, task, paces, (robots.len(), tasks.len()))
                .map_err(|(field, what)| wrong(named("tasks", k, field), what))?;
        }
        let terms = [weights.travel, weights.work, weights.makespan];
        if terms.iter().any(|weight| !weight.is_finite() || *weight < 0.0) {
            return Err(wrong("weights", "must be finite and not negative"));
        }
        for robot in &mut robots {
            // Where there is no way a robot arrives at infinity. That has to be too late for every shift.
            robot.shift.1 = robot.shift.1.min(f64::MAX);
        }
        let mut model = Model {
            ways,
            weights,
            kind: Vec::new(),
            kinds: 0,
            manner: Vec::new(),
            rates: robots.iter().map(|robot| total_rate(robot, &weights)).collect(),
            least_rate: 0.0,
            robots,
            chargers: Vec::new(),
            ways_back: Vec::new(),
            stops: Vec::new(),
            windows: Vec::new(),
            links: Links::new(&tasks)?,
            able: Vec::new(),
            able_words: 0,
            service: Vec::new(),
            tasks: Vec::new(),
            own_costs: Vec::new(),
            timed: weights.makespan > 0.0,
            mixed: false,
            draws: false,
        };
        let rates = model.rates.iter().map(|rate| rate.metre);
        model.least_rate = rates.fold(f64::INFINITY, f64::min);
        let by_time = |robot: &Robot| robot.cost.second > 0.0 || robot.draw.second > 0.0;
        model.timed |= model.robots.iter().any(by_time);
        model.compute_kinds(&tasks);
        model.compute_able(&tasks);
        tasks.iter().for_each(|task| model.add(task));
        model.fix_what_others_need();
        for pace in 0..paces {
            let stops = tasks.iter().flat_map(|task| &task.stops);
            let own = |stop: &Stop| stop.service.get(pace).or(stop.service.last()).copied();
            model.service.extend(stops.map(|stop| own(stop).unwrap_or(0.0)));
        }
        Ok(model)
    }

    /// Sets the chargers: places where robots charge on the way, if their charge does not last for the route.
    ///
    /// # Errors
    /// If a charger is at a place that does not exist, or has no dock or no power.
    pub fn with_chargers(mut self, chargers: Vec<Charger>) -> Result<Self, Invalid> {
        for (k, charger) in chargers.iter().enumerate() {
            check_charger(&self.ways, charger)
                .map_err(|(field, what)| wrong(named("chargers", k, field), what))?;
        }
        self.chargers = chargers;
        Ok(self)
    }

    /// Makes each robot keep the charge for this many metres after its route, by the place where that ends.
    pub(crate) fn with_ways_back(self, ways_back: Vec<Arc<[f64]>>) -> Self {
        Model { ways_back, ..self }
    }

    /// Adds a cost for each pace, and within that for each task. None may be negative.
    pub(crate) fn with_own_costs(self, own_costs: Vec<f64>) -> Self {
        Model { own_costs, ..self }
    }

    fn compute_kinds(&mut self, tasks: &[Task]) {
        // Where a task tells robots by number, no two are alike.
        let by_number = tasks
            .iter()
            .any(|task| task.robots.is_some() || task.home.is_some() || task.team.is_some());
        (self.kind, self.kinds) = classes(&self.robots, |a, b| !by_number && a == b);
        (self.manner, _) = classes(&self.robots, |a, b| (a.speed, a.pace) == (b.speed, b.pace));
    }

    fn add(&mut self, task: &Task) {
        let (number, first) = (self.tasks.len() as u32, self.stops.len() as u32);
        self.tasks.push(Terms {
            first,
            second: if task.stops.len() == 2 { first + 1 } else { NONE },
            prize: task.prize,
            needs: task.needs,
            home: task.home.map_or(NONE, |home| home.0),
            leave: task.home.map_or(0.0, |home| home.1),
            fixed: task.fixed,
            since: task.since,
            waiting: task.waiting,
            due: task.due,
            lateness: task.lateness,
        });
        self.timed |= task.waiting > 0.0 || (task.lateness > 0.0 && task.due < f64::INFINITY);
        let mut aboard = Load::ZERO;
        for stop in &task.stops {
            let (peak, dip) = (stop.peak.max(&stop.load), stop.dip.min(&stop.load));
            self.draws |= !Load::ZERO.fits(&(aboard + dip));
            self.mixed |= self.draws || !Load::ZERO.fits(&stop.load) || peak != stop.load;
            aboard = aboard + stop.load;
            let windows = if stop.windows.len() > 1 {
                &stop.windows[..]
            } else {
                &[]
            };
            let from = self.windows.len() as u32;
            self.windows.extend(windows);
            self.stops.push(Flat {
                at: stop.place.0,
                leave: stop.place.1,
                task: number,
                metres: stop.metres,
                open: stop.windows.first().map_or(f64::NEG_INFINITY, |window| window.0),
                close: stop.windows.last().map_or(f64::INFINITY, |window| window.1),
                windows: (from, self.windows.len() as u32),
                finish: stop.finish,
                load: stop.load,
                peak,
                dip,
            });
        }
    }

    /// The windows of a stop, if there are several.
    #[inline]
    pub(super) fn windows(&self, stop: &Flat) -> &[(f64, f64)] {
        &self.windows[stop.windows.0 as usize..stop.windows.1 as usize]
    }

    /// What a task that stays waits for, or begins with, stays too.
    fn fix_what_others_need(&mut self) {
        let fixed = (0..self.tasks.len()).filter(|task| self.tasks[*task].fixed);
        let mut search = BreadthFirst::new(fixed.map(|task| (task as u32, ())));
        while let Some((task, ())) = search.pop() {
            self.tasks[task as usize].fixed = true;
            for other in self.links.before(task).iter().chain(self.links.team(task)) {
                search.reach(*other, ());
            }
        }
    }

    fn compute_able(&mut self, tasks: &[Task]) {
        if tasks.iter().all(|task| task.needs == 0 && task.robots.is_none()) {
            return;
        }
        self.able_words = self.robots.len().div_ceil(64);
        self.able = vec![0; tasks.len() * self.able_words];
        for (task, bits) in tasks.iter().zip(self.able.chunks_mut(self.able_words.max(1))) {
            let able = |robot: u32| task.needs & !self.robots[robot as usize].abilities == 0;
            let allow = |robot: u32| bits[robot as usize / 64] |= u64::from(able(robot)) << (robot % 64);
            match &task.robots {
                Some(robots) => robots.iter().copied().for_each(allow),
                None => (0..self.robots.len() as u32).for_each(allow),
            }
        }
    }

    #[inline]
    pub(super) fn services(&self, robot: usize) -> &[f64] {
        let at = self.robots[robot].pace * self.stops.len();
        &self.service[at..at + self.stops.len()]
    }

    #[inline]
    pub(super) fn is_able(&self, robot: usize, task: u32) -> bool {
        if self.able.is_empty() {
            return true;
        }
        let word = self.able[task as usize * self.able_words + robot / 64];
        word >> (robot % 64) & 1 == 1
    }

    /// What it costs that this robot does the task: its own cost, and that of taking the task from the robot that has it.
    #[inline]
    pub(super) fn assigning(&self, robot: usize, task: u32) -> f64 {
        let terms = &self.tasks[task as usize];
        let stays = terms.home == NONE || terms.home == robot as u32;
        let moving = if stays { 0.0 } else { terms.leave };
        if self.own_costs.is_empty() {
            return moving;
        }
        moving + self.own_costs[self.robots[robot].pace * self.tasks.len() + task as usize]
    }

    #[inline]
    pub(super) fn has_chargers(&self) -> bool {
        !self.chargers.is_empty()
    }

    /// Whether the order of the stops matters only for the metres of a route. Then a shorter order keeps every rule
    /// that a longer one keeps, and costs no more. O(stops).
    pub(super) fn is_plain(&self) -> bool {
        let any_time = |stop: &Flat| {
            let always = stop.open == f64::NEG_INFINITY && stop.close == f64::INFINITY;
            always && stop.finish == f64::INFINITY && self.windows(stop).is_empty()
        };
        let anywhere = |task: &Terms| task.second == NONE && !task.fixed;
        !(self.timed || self.mixed || self.has_chargers())
            && self.ways_back.is_empty()
            && self.links.is_empty()
            && self.stops.iter().all(any_time)
            && self.tasks.iter().all(anywhere)
    }

    /// Whether stops take the same metres in the opposite order. O(stops).
    pub(super) fn is_symmetric(&self) -> bool {
        self.ways.are_symmetric() && self.stops.iter().all(|stop| stop.at == stop.leave)
    }

    /// Returns the number of robots.
    pub fn robots(&self) -> usize {
        self.robots.len()
    }

    /// Returns the number of tasks.
    pub fn tasks(&self) -> usize {
        self.tasks.len()
    }
}

/// When the work at a stop begins if the robot arrives at `arrive`. The stop opens at `open`; `windows` is empty unless
/// it has several.
#[inline]
pub(super) fn begin(open: f64, windows: &[(f64, f64)], arrive: f64) -> f64 {
    let arrive = arrive.max(open);
    if windows.is_empty() {
        return arrive;
    }
    let next = windows.iter().find(|window| arrive <= window.1 + TOLERANCE);
    next.map_or(f64::INFINITY, |window| arrive.max(window.0))
}

/// The latest arrival at a stop that lets work on it begin by `latest`.
#[inline]
pub(super) fn last_arrival(stop: &Flat, windows: &[(f64, f64)], latest: f64) -> f64 {
    let latest = latest.min(stop.close);
    if latest + TOLERANCE < stop.open {
        return f64::NEG_INFINITY;
    }
    let last = windows.iter().rev().find(|window| window.0 <= latest + TOLERANCE);
    last.map_or(latest, |window| latest.min(window.1))
}

fn total_rate(robot: &Robot, weights: &Weights) -> Rate {
    Rate {
        metre: robot.cost.metre + weights.travel,
        second: robot.cost.second,
    }
}

/// The class of each robot, from 0, and how many there are.
fn classes(robots: &[Robot], alike: impl Fn(&Robot, &Robot) -> bool) -> (Vec<u32>, usize) {
    let mut first: Vec<&Robot> = Vec::new();
    let mut class = Vec::new();
    for robot in robots {
        let known = first.iter().position(|other| alike(other, robot));
        class.push(known.unwrap_or(first.len()) as u32);
        if known.is_none() {
            first.push(robot);
        }
    }
    (class, first.len())
}

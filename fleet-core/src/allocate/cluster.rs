//! The schedules of some robots as a model for the search.
//!
//! The tasks that have not begun are put into a [`Model`] as they are: a task with several stops is one stop that
//! begins at its first place and ends at its last. The more urgent go first: each class of urgency is searched by
//! itself, with all that is more urgent already in its route and bound to be no later than it is there, or than it is
//! due. So a plan that keeps [L1](crate::schedule) is a plan that keeps it afterwards.

use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use super::search::{Model, Paused, Rate, Robot, Search, Solution, Stop, Task, Ways, Weights};
use crate::objective::Objective;
use crate::place::Place;
use crate::schedule::job::{Job, Micros, NEVER};
use crate::schedule::{Frozen, SPARE, Schedule};
use crate::sorted::SortedMap;
use crate::standing::Urgency;
use crate::travel::Travel;

/// Some robots, what they have to do, and what is waiting.
pub(crate) struct Cluster<'a> {
    pub(crate) schedules: Vec<&'a Schedule>,
    /// Tasks that no schedule has.
    pub(crate) waiting: Vec<&'a Job>,
    /// Whether the robot with this index is able to do the task with this number.
    pub(crate) able: &'a dyn Fn(usize, u32) -> bool,
    /// How many tasks that have not begun the robot with this index may have.
    pub(crate) room: &'a dyn Fn(usize) -> usize,
    pub(crate) objective: &'a Objective,
    /// What it costs to give the task with this number to another robot.
    pub(crate) stay: &'a dyn Fn(u32) -> f64,
    pub(crate) seed: u64,
    /// Whether the plan is a good one that is only to be mended: then little is tried that costs more at first.
    pub(crate) warm: bool,
}

/// A task that may be moved, and who has it.
#[derive(Clone)]
pub(super) struct Movable {
    pub(super) job: Job,
    home: Option<u32>,
    pub(super) places: (u32, u32),
    /// It will miss its deadline where it is, so that it has none any more.
    missed: bool,
    /// When it has to have ended, whatever less urgent tasks come: seconds.
    pub(super) bound: f64,
}

/// Times as the search reckons with them: seconds since the first robot is free.
#[derive(Clone, Copy, Default)]
pub(super) struct Clock(pub(super) Micros);

impl Clock {
    fn seconds(self, time: Micros) -> f64 {
        match time {
            NEVER => f64::INFINITY,
            Micros::MIN => f64::NEG_INFINITY,
            time => (time as f64 - self.0 as f64) / 1e6,
        }
    }
}

/// Routes of tasks by their index in the cluster.
pub(super) type Routes = Vec<Vec<usize>>;

impl Cluster<'_> {
    /// All tasks that may be moved, and the routes that they are in.
    pub(super) fn movable(&self, places: &mut Places) -> (Vec<Movable>, Routes) {
        let (mut movable, mut given) = (Vec::new(), Vec::new());
        let mut add = |job: Job, home: Option<u32>, missed: bool| {
            let places = (places.number(job.first()), places.number(job.last()));
            movable.push(Movable {
                job,
                home,
                places,
                missed,
                bound: f64::INFINITY,
            });
            movable.len() - 1
        };
        for (robot, schedule) in self.schedules.iter().enumerate() {
            let missed: Vec<u32> = schedule.missed().collect();
            let mut add = |job: Job| {
                let late = missed.contains(&job.key());
                add(job, Some(robot as u32), late)
            };
            given.push(schedule.jobs().into_iter().map(&mut add).collect());
        }
        for job in &self.waiting {
            add((*job).clone(), None, false);
        }
        (movable, given)
    }

    /// The robots that have an own price for any of the tasks.
    pub(super) fn priced(&self, movable: &[Movable]) -> Vec<usize> {
        let prices = Vec::from_iter(movable.iter().filter_map(|task| task.job.prices.as_ref()));
        let is_priced = |robot: &usize| {
            let schedule = self.schedules[*robot];
            prices
                .iter()
                .any(|prices| schedule.own_price(Some(prices)).is_some())
        };
        (0..self.schedules.len()).filter(is_priced).collect()
    }

    pub(super) fn robot(&self, number: usize, frozen: &Frozen, start: u32, clock: Clock) -> Robot {
        let schedule = self.schedules[number];
        let mut robot = Robot::new(start);
        robot.stops = (self.room)(number);
        robot.shift.0 = clock.seconds(frozen.at);
        (robot.capacity, robot.aboard) = (schedule.capacity(), frozen.load);
        robot.speed = schedule.speed();
        if let Some(battery) = schedule.battery() {
            let draw = Rate {
                metre: battery.energy(1.0, 0.0),
                second: battery.energy(0.0, 1.0),
            };
            let before = (frozen.at - schedule.start().at.as_micros()) as f64 / 1e6;
            let spare = schedule.reach().map_or(0.0, |_| SPARE);
            robot.draw = draw;
            robot.charge = (battery.usable() - battery.energy(frozen.metres, before + spare)).max(0.0);
            robot.cost = Rate {
                metre: self.objective.energy * draw.metre,
                second: self.objective.energy * draw.second,
            };
        }
        if schedule.slowness() > 1.0 {
            robot.cost.metre += (schedule.objective().travel - self.objective.travel).max(0.0);
        }
        robot
    }

    /// The schedules with these routes; `None` if they are no better.
    pub(super) fn schedules_by<T: Travel + ?Sized>(
        &self,
        movable: &[Movable],
        routes: &Routes,
        travel: &mut T,
    ) -> Option<Vec<Schedule>> {
        let mut schedules = Vec::with_capacity(routes.len());
        for (schedule, route) in self.schedules.iter().zip(routes) {
            let jobs: Vec<&Job> = route.iter().map(|task| &movable[*task].job).collect();
            let new = schedule.rebuilt(&jobs, travel)?;
            // Times are rounded to microseconds there, and not here: what was just in time may be just late.
            let spoilt = new.missed().any(|key| schedule.missed().all(|old| old != key));
            if spoilt || (new.strands(0.0, travel) && !schedule.strands(0.0, travel)) {
                return None;
            }
            schedules.push(new);
        }
        let planned = |task: &usize| routes.iter().any(|route| route.contains(task));
        let moved = (0..movable.len()).filter(|task| {
            let home = movable[*task].home;
            home.is_some_and(|home| !routes[home as usize].contains(task))
        });
        let moves: f64 = moved.map(|task| (self.stay)(movable[task].job.key())).sum();
        let worth = |task: usize| self.objective.worth(movable[task].job.weight());
        let left = |routed: &dyn Fn(&usize) -> bool| -> f64 {
            (0..movable.len()).filter(|task| !routed(task)).map(worth).sum()
        };
        let had = |task: &usize| movable[*task].home.is_some();
        let before = total(&self.schedules) + left(&had);
        let new: Vec<&Schedule> = schedules.iter().collect();
        let after = total(&new) + left(&planned) + moves;
        (after < before - 1e-9 * before.abs()).then_some(schedules)
    }
}

/// What schedules cost together, with the longest of them.
fn total(schedules: &[&Schedule]) -> f64 {
    let terms = schedules.iter().map(|schedule| schedule.terms());
    let (sum, longest) = terms.fold((0.0, 0.0_f64), |(sum, longest), terms| {
        (sum + terms.total() - terms.makespan, longest.max(terms.makespan))
    });
    sum + longest
}

/// The search of one class of urgency.
#[derive(Clone)]
pub(super) struct TierSearch {
    pub(super) model: Model,
    pub(super) search: Paused,
    /// For each task of the model, its index in the cluster.
    pub(super) tasks: Vec<usize>,
    /// How many of these are of this class.
    pub(super) own: usize,
}

/// One class of urgency, and all that is more urgent.
pub(super) struct Tier<'a> {
    pub(super) cluster: &'a Cluster<'a>,
    pub(super) movable: &'a [Movable],
    pub(super) ways_back: &'a [Arc<[f64]>],
    /// The robots with own prices. Each has a pace of its own, from 1 on.
    pub(super) priced: &'a [usize],
    pub(super) urgency: Urgency,
    pub(super) clock: Clock,
}

impl Tier<'_> {
    /// Begins to search for better routes than `routes`, which have the more urgent tasks. `given` has the original
    /// routes with the tasks of this class.
    pub(super) fn begin(
        &self,
        ways: &Ways,
        robots: &[Robot],
        routes: &Routes,
        given: &Routes,
    ) -> Option<TierSearch> {
        // What is more urgent and found no place by itself does not wait for what is less urgent to make one.
        let mut of_tier: Vec<bool> = self
            .movable
            .iter()
            .map(|task| task.job.urgency() == self.urgency)
            .collect();
        let own = of_tier.iter().filter(|is_own| **is_own).count();
        routes.iter().flatten().for_each(|task| of_tier[*task] = true);
        let of_tier = |task: &usize| of_tier[*task];
        let tasks: Vec<usize> = (0..self.movable.len()).filter(&of_tier).collect();
        let mut number = vec![u32::MAX; self.movable.len()];
        for (k, task) in tasks.iter().enumerate() {
            number[*task] = k as u32;
        }
        let specs = tasks.iter().map(|task| self.task(*task, robots.len())).collect();
        let weights = Weights {
            travel: self.cluster.objective.travel,
            work: 0.0,
            makespan: self.cluster.objective.makespan,
        };
        let model = Model::new(ways.clone(), robots.to_vec(), specs, weights).ok()?;
        let model = model
            .with_ways_back(self.ways_back.to_vec())
            .with_own_costs(self.own_costs(&tasks));
        let plan = |routes: &Routes| Solution {
            routes: routes
                .iter()
                .map(|route| route.iter().map(|task| (number[*task], 0)).collect())
                .collect(),
            ..Solution::default()
        };
        // Where what is more urgent stayed as it was, the rest stays in its place too.
        let merged = routes.iter().zip(given).map(|(route, given)| {
            let more_urgent = |task: &&usize| self.movable[**task].job.urgency() > self.urgency;
            if given.iter().filter(more_urgent).eq(route) {
                given.iter().copied().filter(&of_tier).collect()
            } else {
                route.clone()
            }
        });
        let merged: Routes = merged.collect();
        let seed = self.cluster.seed;
        let resumed = Search::resume(&model, seed, &plan(&merged));
        let search = resumed
            .or_else(|_| Search::resume(&model, seed, &plan(routes)))
            .ok()?;
        // The cost of a plan includes the work of its tasks and their waits so far, which no search changes.
        let leg = self.cost_of_leg(ways, robots, &search.best(), &tasks) / search.leg();
        let hot = if self.cluster.warm { 0.1 } else { 1.0 };
        let search = Paused::begin(search.with_heat(hot * leg, 0.01 * leg));
        Some(TierSearch {
            model,
            search,
            tasks,
            own,
        })
    }

    /// What each of the `tasks` costs more, for each pace.
    fn own_costs(&self, tasks: &[usize]) -> Vec<f64> {
        let mut costs = vec![0.0; if self.priced.is_empty() { 0 } else { tasks.len() }];
        for robot in self.priced {
            let cost = |task: &usize| {
                self.cluster.schedules[*robot].own_cost(self.movable[*task].job.prices.as_ref())
            };
            costs.extend(tasks.iter().map(cost));
        }
        costs
    }

    /// The seconds of work on `job`, for each pace.
    fn services(&self, job: &Job) -> Vec<f64> {
        let usual: f64 = job.stops.iter().map(|stop| stop.service as f64 / 1e6).sum();
        let own = |robot: &usize| usual + self.cluster.schedules[*robot].own_time(job) as f64 / 1e6;
        [usual].into_iter().chain(self.priced.iter().map(own)).collect()
    }

    /// Returns what an average way to a task costs in `plan`: its metres, and the time by which it delays its route.
    fn cost_of_leg(&self, ways: &Ways, robots: &[Robot], plan: &Solution, tasks: &[usize]) -> f64 {
        let (objective, mut cost, mut legs) = (self.cluster.objective, 0.0, 0.0_f64);
        for (robot, route) in robots.iter().zip(&plan.routes) {
            let (mut place, mut seconds) = (robot.start, 0.0);
            for (task, _) in route {
                let Movable { job, places, .. } = &self.movable[tasks[*task as usize]];
                let metres = ways.length(place, places.0);
                (place, seconds, legs) = (places.1, seconds + metres / robot.speed, legs + 1.0);
                let lateness = if job.due == NEVER {
                    0.0
                } else {
                    objective.tardiness * job.weight()
                };
                cost += (objective.travel + robot.cost.metre) * metres;
                cost += (objective.waiting(job.weight(), job.haste.0) + lateness) * seconds;
            }
            cost += objective.makespan * seconds / robots.len() as f64;
        }
        cost.max(1e-9) / legs.max(1.0)
    }

    fn task(&self, number: usize, robots: usize) -> Task {
        let Movable {
            job,
            home,
            places,
            missed,
            bound,
        } = &self.movable[number];
        let objective = self.cluster.objective;
        let mut stop = Stop::new(places.0);
        stop.place.1 = places.1;
        stop.metres = job.metres.0;
        stop.service = self.services(job);
        if job.release > Micros::MIN {
            stop.windows = vec![(self.clock.seconds(job.release), f64::INFINITY)];
        }
        let deadline = self.clock.seconds(job.deadline);
        stop.finish = if *missed { *bound } else { deadline.min(*bound) };
        (stop.load, stop.peak, stop.dip) = (job.load, job.peak, job.dip);
        let mut task = Task::new(vec![stop]);
        task.prize = objective.worth(job.weight());
        let able = |robot: &u32| (self.cluster.able)(*robot as usize, job.key());
        if !(0..robots as u32).all(|robot| able(&robot)) {
            task.robots = Some((0..robots as u32).filter(able).collect());
        }
        let stay = (self.cluster.stay)(job.key());
        task.home = home.filter(|_| stay > 0.0).map(|home| (home, stay));
        task.fixed = job.urgency() > self.urgency;
        (task.since, task.due) = (self.clock.seconds(job.since), self.clock.seconds(job.due));
        task.waiting = objective.waiting(job.weight(), job.haste.0);
        task.lateness = objective.tardiness * job.weight();
        task
    }

    /// By when each task of this class has to end from now on: by when it is due, or as now if it is late or has no due
    /// time.
    pub(super) fn bounds(&self, ways: &Ways, robots: &[Robot], routes: &Routes) -> Vec<(usize, f64)> {
        let mut bounds = Vec::new();
        for (robot, route) in robots.iter().zip(routes) {
            let (mut place, mut free) = (robot.start, robot.shift.0);
            for task in route {
                let Movable { job, places, .. } = &self.movable[*task];
                let service = self.services(job)[robot.pace];
                let arrive = free + ways.length(place, places.0) / robot.speed;
                free = arrive.max(self.clock.seconds(job.release)) + service + job.metres.0 / robot.speed;
                place = places.1;
                if job.urgency() == self.urgency {
                    let due = self.clock.seconds(job.due);
                    let bound = if due.is_finite() { due.max(free) } else { free };
                    bounds.push((*task, bound));
                }
            }
        }
        bounds
    }
}

/// Places by number.
#[derive(Clone, Default)]
pub(super) struct Places {
    known: SortedMap<Place, u32>,
    pub(super) all: Vec<Place>,
}

impl Places {
    pub(super) fn number(&mut self, place: Place) -> u32 {
        let next = self.all.len() as u32;
        let number = *self.known.entry(place).or_insert(next);
        if number == next {
            self.all.push(place);
        }
        number
    }

    /// For each schedule the metres from each place to its nearest charger. Empty if it need not reach one.
    pub(super) fn ways_back<T: Travel + ?Sized>(
        &self,
        schedules: &[&Schedule],
        travel: &mut T,
    ) -> Vec<Arc<[f64]>> {
        let mut known: SortedMap<&[Place], Arc<[f64]>> = SortedMap::new();
        let mut all = Vec::with_capacity(schedules.len());
        for schedule in schedules {
            let reach = schedule.reach();
            let reach = reach.filter(|reach| reach.way_back(schedule.start().place, travel).is_some());
            all.push(reach.map_or_else(Arc::default, |reach| {
                let back = |place: &Place| reach.way_back(*place, travel).unwrap_or(f64::INFINITY);
                let ways = known.entry(reach.docks);
                ways.or_insert_with(|| self.all.iter().map(back).collect())
                    .clone()
            }));
        }
        all
    }
}

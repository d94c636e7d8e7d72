//! The improvement search on the schedules of a fleet.
//!
//! The tasks that have not begun are put into a [`Model`] as they are: a task with several stops is one stop that
//! begins at its first place and ends at its last. The more urgent go first: each class of urgency is searched by
//! itself, with all that is more urgent already in its route and bound to be no later than it is there, or than it is
//! due. So a plan that keeps [L1](crate::schedule) is a plan that keeps it afterwards.

use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::ControlFlow;
use core::time::Duration;

use super::problem::{Plan, Problem, Unserved};
use super::search::{Budget, Model, Paused, Rate, Robot, Search, Solution, Stop, Task, Ways, Weights};
use super::sequential::reasons;
use crate::objective::Objective;
use crate::place::Place;
use crate::schedule::job::{Job, Micros, NEVER};
use crate::schedule::{Frozen, SPARE, Schedule};
use crate::sorted::{Sort, SortedMap};
use crate::standing::Urgency;
use crate::travel::{Travel, way};

/// Searches for a better plan until the budget is spent, and returns the best one found.
///
/// The result costs no more than `plan`, and keeps [L1](crate::schedule) if `plan` does. Tasks that have begun stay
/// where they are. A task goes to another robot only if that saves more than `stay`, in the unit of the objective.
///
/// All random numbers follow from `seed`. Memory: 8 bytes for each pair of places. With several classes of urgency,
/// each gets a part of the budget in proportion to its tasks.
///
/// # Example
/// ```
/// use fleet_core::allocate::search::Rounds;
/// use fleet_core::allocate::{Problem, Rule, improve, sequential_auction};
/// use fleet_core::travel::Euclidean;
/// use fleet_core::urgency::Scheme;
/// use fleet_core::{Objective, Place, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, UtcTime};
///
/// let robot = |k, x| Robot::new(RobotSpec::new(RobotId::from_u128(k), Place::at(x, 0.0))).unwrap();
/// let task = |k, x, y| Task::new(TaskSpec::new(TaskId::from_u128(k), vec![Stop::at(Place::at(x, y))])).unwrap();
/// let problem = Problem::new(
///     vec![robot(1, 0.0), robot(2, 10.0)],
///     vec![task(1, 4.0, 0.0), task(2, 4.0, 9.0), task(3, 6.0, 9.0), task(4, 6.0, 1.0)],
///     Objective::minisum(),
///     &Scheme::FixedClasses,
///     UtcTime::from_secs(0),
/// );
/// let auction = sequential_auction(&problem, Rule::LowestBid, &mut Euclidean);
/// let better = improve(&problem, &auction, 0.0, 1, &mut Rounds(1_000), &mut Euclidean);
/// assert!(better.terms(&problem).total() <= auction.terms(&problem).total());
/// ```
pub fn improve<T: Travel + ?Sized>(
    problem: &Problem,
    plan: &Plan,
    stay: f64,
    seed: u64,
    budget: &mut dyn Budget,
    travel: &mut T,
) -> Plan {
    let jobs = problem.jobs(travel);
    let waiting = plan
        .unserved
        .iter()
        .filter_map(|unserved| jobs[unserved.task].as_ref());
    let cluster = Cluster {
        schedules: plan.schedules.iter().collect(),
        waiting: waiting.collect(),
        able: &|robot, task| problem.unable(robot, task as usize).is_none(),
        room: &|_| usize::MAX,
        objective: problem.objective(),
        stay: &|_| stay,
        seed,
        warm: false,
    };
    let (Some(schedules), _) = cluster.improve(budget, travel) else {
        return plan.clone();
    };
    let mut served = vec![false; problem.tasks().len()];
    let keys = schedules.iter().flat_map(Schedule::keys);
    keys.for_each(|key| served[key as usize] = true);
    let before = plan.schedules.iter().flat_map(Schedule::keys);
    let known = before
        .map(|key| key as usize)
        .chain(plan.unserved.iter().map(|left| left.task));
    let mut left: Vec<usize> = known.filter(|task| !served[*task]).collect();
    left.order();
    let unserved = left.into_iter().map(|task| Unserved {
        task,
        reasons: reasons(task, &jobs, problem, &schedules, travel),
    });
    Plan {
        unserved: unserved.collect(),
        schedules,
    }
}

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
struct Movable {
    job: Job,
    home: Option<u32>,
    places: (u32, u32),
    /// It will miss its deadline where it is, so that it has none any more.
    missed: bool,
    /// When it has to have ended, whatever less urgent tasks come: seconds.
    bound: f64,
}

/// Times as the search reckons with them: seconds since the first robot is free.
#[derive(Clone, Copy)]
struct Clock(Micros);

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
type Routes = Vec<Vec<usize>>;

/// The work of copying and checking one length of the table.
const LENGTH: Duration = Duration::from_nanos(3);

/// Returns the work of one round of the search among this many tasks. A round moves about ten of them.
fn round(tasks: usize) -> Duration {
    Duration::from_nanos(2_500 * tasks.min(10) as u64 + 120 * tasks as u64)
}

/// The search of a [`Cluster`], in short steps. Each of them must get the same cluster.
#[derive(Clone)]
pub(crate) struct Improvement {
    clock: Clock,
    places: Places,
    robots: Vec<Robot>,
    priced: Vec<usize>,
    movable: Vec<Movable>,
    /// The routes at the beginning, and those of the classes that were searched so far.
    given: Routes,
    routes: Routes,
    /// The rows of the table that are measured, until they are all, and become the `ways`.
    lengths: Vec<f64>,
    ways: Option<Ways>,
    ways_back: Vec<Arc<[f64]>>,
    /// The classes that have yet to be searched, the most urgent last.
    urgencies: Vec<Urgency>,
    tier: Option<TierSearch>,
    /// The rounds and the tasks of the classes that were searched.
    rounds: u64,
    done: usize,
    /// The work that the caller has not [taken](Self::take_work) yet.
    work: Duration,
}

/// The search of one class of urgency.
#[derive(Clone)]
struct TierSearch {
    model: Model,
    search: Paused,
    /// For each task of the model, its index in the cluster.
    tasks: Vec<usize>,
    /// How many of these are of this class.
    own: usize,
}

impl Improvement {
    /// `None` if the cluster has no robot.
    pub(crate) fn new(cluster: &Cluster<'_>) -> Option<Self> {
        let frozen: Vec<Frozen> = cluster
            .schedules
            .iter()
            .map(|schedule| schedule.frozen())
            .collect();
        let clock = Clock(frozen.iter().map(|frozen| frozen.at).min()?);
        let mut places = Places::default();
        let robot = |(number, frozen): (usize, &Frozen)| {
            cluster.robot(number, frozen, places.number(frozen.place), clock)
        };
        let mut robots: Vec<Robot> = frozen.iter().enumerate().map(robot).collect();
        let (movable, given) = cluster.movable(&mut places);
        let mut urgencies: Vec<Urgency> = movable.iter().map(|task| task.job.urgency()).collect();
        urgencies.order();
        urgencies.dedup();
        let priced = cluster.priced(&movable);
        for (robot, pace) in priced.iter().zip(1..) {
            robots[*robot].pace = pace;
        }
        Some(Improvement {
            clock,
            lengths: Vec::with_capacity(places.all.len().pow(2)),
            places,
            routes: vec![Vec::new(); robots.len()],
            robots,
            priced,
            movable,
            given,
            ways: None,
            ways_back: Vec::new(),
            urgencies,
            tier: None,
            rounds: 0,
            done: 0,
            work: Duration::ZERO,
        })
    }

    /// Measures one row of the table, or takes a few rounds. After the last step it breaks with the better schedules,
    /// if any were found.
    pub(crate) fn step<T: Travel + ?Sized>(
        &mut self,
        cluster: &Cluster<'_>,
        budget: &mut dyn Budget,
        travel: &mut T,
    ) -> ControlFlow<Option<Vec<Schedule>>> {
        let goes_on = if self.ways.is_none() {
            self.measure(cluster, travel)
        } else if self.urgencies.is_empty() {
            return ControlFlow::Break(cluster.schedules_by(&self.movable, &self.routes, travel));
        } else {
            self.search(cluster, budget)
        };
        goes_on.map_or(ControlFlow::Break(None), ControlFlow::Continue)
    }

    /// Returns the work of the steps since the last call, without their questions to the map.
    pub(crate) fn take_work(&mut self) -> Duration {
        core::mem::take(&mut self.work)
    }

    fn measure<T: Travel + ?Sized>(&mut self, cluster: &Cluster<'_>, travel: &mut T) -> Option<()> {
        let all = &self.places.all;
        if let Some(from) = all.get(self.lengths.len() / all.len()) {
            travel.prepare(*from);
            let row = all
                .iter()
                .map(|to| way(travel, *from, *to).unwrap_or(f64::INFINITY));
            self.lengths.extend(row);
        } else {
            self.work += LENGTH * self.lengths.len() as u32;
            self.ways = Some(Ways::new(all.len(), core::mem::take(&mut self.lengths)).ok()?);
            self.ways_back = self.places.ways_back(&cluster.schedules, travel);
        }
        Some(())
    }

    /// Begins, continues or ends the search of the most urgent class that is left.
    fn search(&mut self, cluster: &Cluster<'_>, budget: &mut dyn Budget) -> Option<()> {
        let ways = self.ways.as_ref()?;
        let tier = Tier {
            cluster,
            movable: &self.movable,
            ways_back: &self.ways_back,
            priced: &self.priced,
            urgency: *self.urgencies.last()?,
            clock: self.clock,
        };
        let Some(mut running) = self.tier.take() else {
            let begun = tier.begin(ways, &self.robots, &self.routes, &self.given)?;
            self.work += LENGTH * (self.places.all.len().pow(2) + 4 * begun.tasks.len().pow(2)) as u32;
            self.tier = Some(begun);
            return Some(());
        };
        // Each class gets a part of the budget in proportion to its tasks.
        let [from, until] =
            [0, running.own].map(|more| (self.done + more) as f64 / self.movable.len() as f64);
        let rounds = running.search.rounds();
        let part = (budget.spent(self.rounds + rounds) - from) / (until - from);
        if part >= 1.0 {
            let best = running.search.into_best(&running.model);
            let tasks = |route: &Vec<(u32, u32)>| {
                route
                    .iter()
                    .map(|visit| running.tasks[visit.0 as usize])
                    .collect()
            };
            self.routes = best.routes.iter().map(tasks).collect();
            for (task, bound) in tier.bounds(ways, &self.robots, &self.routes) {
                self.movable[task].bound = bound;
            }
            (self.rounds, self.done) = (self.rounds + rounds, self.done + running.own);
            self.urgencies.pop();
        } else {
            running.search = running.search.go_on(&running.model, part);
            self.work += round(running.tasks.len()) * (running.search.rounds() - rounds) as u32;
            self.tier = Some(running);
        }
        Some(())
    }
}

impl Cluster<'_> {
    /// Searches without a pause. Returns better schedules if any were found, and the work of the search.
    pub(crate) fn improve<T: Travel + ?Sized>(
        &self,
        budget: &mut dyn Budget,
        travel: &mut T,
    ) -> (Option<Vec<Schedule>>, Duration) {
        let Some(mut improvement) = Improvement::new(self) else {
            return (None, Duration::ZERO);
        };
        loop {
            if let ControlFlow::Break(better) = improvement.step(self, budget, travel) {
                return (better, improvement.work);
            }
        }
    }

    /// All tasks that may be moved, and the routes that they are in.
    fn movable(&self, places: &mut Places) -> (Vec<Movable>, Routes) {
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
    fn priced(&self, movable: &[Movable]) -> Vec<usize> {
        let prices = Vec::from_iter(movable.iter().filter_map(|task| task.job.prices.as_ref()));
        let is_priced = |robot: &usize| {
            let schedule = self.schedules[*robot];
            prices
                .iter()
                .any(|prices| schedule.own_price(Some(prices)).is_some())
        };
        (0..self.schedules.len()).filter(is_priced).collect()
    }

    fn robot(&self, number: usize, frozen: &Frozen, start: u32, clock: Clock) -> Robot {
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
    fn schedules_by<T: Travel + ?Sized>(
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

/// One class of urgency, and all that is more urgent.
struct Tier<'a> {
    cluster: &'a Cluster<'a>,
    movable: &'a [Movable],
    ways_back: &'a [Arc<[f64]>],
    /// The robots with own prices. Each has a pace of its own, from 1 on.
    priced: &'a [usize],
    urgency: Urgency,
    clock: Clock,
}

impl Tier<'_> {
    /// Begins to search for better routes than `routes`, which have the more urgent tasks. `given` has the original
    /// routes with the tasks of this class.
    fn begin(&self, ways: &Ways, robots: &[Robot], routes: &Routes, given: &Routes) -> Option<TierSearch> {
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
    fn bounds(&self, ways: &Ways, robots: &[Robot], routes: &Routes) -> Vec<(usize, f64)> {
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
struct Places {
    known: SortedMap<Place, u32>,
    all: Vec<Place>,
}

impl Places {
    fn number(&mut self, place: Place) -> u32 {
        let next = self.all.len() as u32;
        let number = *self.known.entry(place).or_insert(next);
        if number == next {
            self.all.push(place);
        }
        number
    }

    /// For each schedule the metres from each place to its nearest charger. Empty if it need not reach one.
    fn ways_back<T: Travel + ?Sized>(&self, schedules: &[&Schedule], travel: &mut T) -> Vec<Arc<[f64]>> {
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

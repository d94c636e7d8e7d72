//! The improvement search on the schedules of a fleet: it measures the ways, and then searches one class of urgency after
//! the other.

use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::ControlFlow;
use core::time::Duration;

use super::cluster::{Clock, Cluster, Movable, Places, Routes, Tier, TierSearch};
use super::problem::{Plan, Problem, Unserved};
use super::search::{Budget, Robot, Ways};
use super::sequential::reasons;
use crate::schedule::{Frozen, Schedule};
use crate::sorted::Sort;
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

/// The work of copying and checking one length of the table.
const LENGTH: Duration = Duration::from_nanos(3);

/// Returns the work of one round of the search among this many tasks. A round moves about ten of them.
fn round(tasks: usize) -> Duration {
    Duration::from_nanos(2_500 * tasks.min(10) as u64 + 120 * tasks as u64)
}

/// The search of a [`Cluster`], in short steps. Each of them must get the same cluster.
#[derive(Clone, Default)]
pub(crate) struct Improvement {
    clock: Clock,
    places: Places,
    uses: Vec<Uses>,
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

/// Whether a route can leave a place for another task, and whether it can come there from one. Between deliveries, that
/// leaves a quarter of the table to be measured.
#[derive(Clone, Copy)]
struct Uses {
    is_left: bool,
    is_reached: bool,
}

impl Uses {
    fn of(places: &Places, robots: &[Robot], movable: &[Movable]) -> Vec<Self> {
        // If each task ends where it begins, the search has further moves, which need a symmetric table.
        let all = movable.iter().all(|task| task.places.0 == task.places.1);
        let mut uses = vec![
            Uses {
                is_left: all,
                is_reached: all
            };
            places.all.len()
        ];
        for robot in robots {
            // The search also asks how far each task ends from the nearest start.
            uses[robot.start as usize] = Uses {
                is_left: true,
                is_reached: true,
            };
        }
        for Movable { places, .. } in movable {
            uses[places.0 as usize].is_reached = true;
            uses[places.1 as usize].is_left = true;
        }
        uses
    }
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
            uses: Uses::of(&places, &robots, &movable),
            places,
            routes: vec![Vec::new(); robots.len()],
            robots,
            priced,
            movable,
            given,
            urgencies,
            ..Improvement::default()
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
        let row = self.lengths.len() / all.len();
        if let Some(from) = all.get(row) {
            let is_left = self.uses[row].is_left;
            if is_left {
                travel.prepare(*from);
            }
            for (to, uses) in all.iter().zip(&self.uses) {
                let is_needed = is_left && uses.is_reached;
                let metres = if is_needed {
                    way(travel, *from, *to)
                } else {
                    (from == to).then_some(0.0)
                };
                self.lengths.push(metres.unwrap_or(f64::INFINITY));
            }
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
}

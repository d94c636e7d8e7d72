//! The task of one class that continues a route best: the nearest, unless another one loses more by waiting.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;

use super::backlog::{Backlog, Entry, straight};
use super::demand;
use super::snapshot::TaskInPlan;
use super::stations::Stations;
use crate::load::Load;
use crate::place::{Place, Point};
use crate::robot::Robot;
use crate::schedule::Schedule;
use crate::travel::{HeldUp, Nearest, Travel, way};

/// The work of passing over one task, for which the map need not be asked.
const GLANCE: Duration = Duration::from_nanos(10);

/// Where a route ends, and in how many seconds.
#[derive(Clone, Copy)]
pub(super) struct End {
    pub(super) place: Place,
    pub(super) free: f64,
}

/// A task for a route.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Choice {
    /// Compares the choices of different robots. It includes the wait until the robot is free.
    cost: OrderedFloat<f64>,
    /// The number of the task in its class.
    pub(super) task: usize,
}

/// The tasks of one class.
#[derive(Clone)]
pub(super) struct Candidates {
    pub(super) backlog: Arc<Backlog>,
    pub(super) entries: Vec<Arc<Entry>>,
    places: Nearest,
    /// For each task: its price without the way there, infinite once it is taken, and the cost of a second of its wait.
    prices: Vec<(f64, f64)>,
    least: f64,
    /// What a second costs that a robot needs to get to a task.
    second: f64,
}

impl Candidates {
    /// Robots can begin with these `entries` in about `from` seconds. `second` is what a second of one robot costs all
    /// waiting tasks.
    pub(super) fn new(backlog: Arc<Backlog>, entries: Vec<Arc<Entry>>, from: f64, second: f64) -> Self {
        let span = backlog.span(entries.len());
        let stakes = entries.iter().map(|entry| backlog.stakes(entry, from, span));
        let stakes: Vec<_> = stakes.collect();
        let of_class = stakes.iter().map(|one| one.delay + one.risk).sum::<f64>() / backlog.robots;
        // The work of a task has to be done in any case. Done now, it delays that half of the class that it passes.
        let prices = entries.iter().zip(&stakes);
        let prices =
            prices.map(|(entry, one)| (of_class * entry.seconds / 2.0 - one.gain, one.delay + one.risk));
        let prices: Vec<(f64, f64)> = prices.collect();
        Candidates {
            places: Nearest::new(entries.iter().map(|entry| point(entry.first()))),
            least: prices
                .iter()
                .map(|(price, _)| *price)
                .fold(f64::INFINITY, f64::min),
            prices,
            second: second.max(of_class) + backlog.objective.makespan / backlog.robots,
            backlog,
            entries,
        }
    }

    /// Adds what each task is [in demand](demand) for, if routes end at `ends`. Returns the work that this took.
    pub(super) fn add_demand(&mut self, ends: &[Place]) -> Duration {
        let (demand, work) = demand::prices(&self.entries, ends);
        let metre = self.backlog.objective.travel + self.second / self.backlog.speed;
        for ((price, _), metres) in self.prices.iter_mut().zip(demand) {
            *price += metre * metres;
            self.least = self.least.min(*price);
        }
        work
    }

    pub(super) fn is_taken(&self, task: usize) -> bool {
        self.prices[task].0 == f64::INFINITY
    }

    pub(super) fn take(&mut self, task: usize) {
        self.prices[task].0 = f64::INFINITY;
    }

    /// Returns the cheapest task that `suits` the robot and keeps its deadline behind this `end` of its `schedule`.
    ///
    /// The map is asked only for tasks whose straight way is cheaper than the best task so far. O(tasks) at worst, and
    /// O(sqrt tasks) if they are spread evenly and only the way counts.
    pub(super) fn best(
        &self,
        end: End,
        schedule: &Schedule,
        stations: &Stations,
        suits: impl Fn(&Entry) -> bool,
        travel: &mut HeldUp<'_>,
    ) -> Option<Choice> {
        // If neither metres nor seconds have a price, the nearest task is still the best.
        let (speed, travel_cost) = (
            schedule.speed(),
            self.backlog.objective.travel * schedule.slowness(),
        );
        let metre = (travel_cost + self.second / speed).max(f64::EPSILON);
        let (from, scale) = (point(end.place), end.place.point().map_or(0.0, |_| metre));
        let (mut best, mut choice) = ((f64::INFINITY, 0), None);
        for (along, to, task) in self.places.outwards(from.x()) {
            let task = task as usize;
            if scale * along + self.least > best.0 {
                break;
            }
            travel.charge(GLANCE);
            let (own, delay) = self.prices[task];
            if (scale * along + own, task) >= best
                || (scale * from.distance(to) + own, task) >= best
                || !suits(&self.entries[task])
            {
                continue;
            }
            let entry = &self.entries[task];
            let prices = entry.one.prices.as_ref();
            let longer = schedule
                .own_price(prices)
                .map_or(0.0, |price| price.time().as_secs_f64());
            // The work of a task has to be done in any case, but its waits may be over when it is done later.
            let queue = metre * speed * stations.overbooked(&entry.one.task, end.free + self.backlog.pace);
            let own = own + schedule.own_cost(prices) + (self.second + delay) * longer;
            let own = own + metre * entry.held_up + queue;
            if (scale * from.distance(to) + own, task) >= best {
                continue;
            }
            // A map searches from one place to all others. There are fewer of the one kind than of the other.
            let has_more_tasks = self.entries.len() as f64 > self.backlog.robots;
            travel.prepare(if has_more_tasks { end.place } else { entry.first() });
            let Some(metres) = way(travel, end.place, entry.first()) else {
                continue;
            };
            let until = |time| self.backlog.seconds_until(time);
            let arrives = end.free + metres / speed;
            let begins = entry
                .one
                .task
                .release()
                .map_or(arrives, |release| arrives.max(until(release)));
            let is_late = |deadline| begins + entry.seconds + longer > until(deadline);
            if (metre * metres + own, task) < best && !entry.one.task.deadline().is_some_and(is_late) {
                best = (metre * metres + own, task);
                // With its queue, the robot that is free last would seem the cheapest.
                let cost = (best.0 - queue + (delay + self.backlog.objective.makespan) * begins).into();
                choice = Some(Choice { cost, task });
            }
        }
        choice
    }

    /// Returns the task that `suits` the robot and has the shortest ways `from` one place and on `to` another, if these
    /// are shorter than `most`.
    pub(super) fn between(
        &self,
        from: Place,
        to: Place,
        mut most: f64,
        suits: impl Fn(&Entry) -> bool,
        travel: &mut HeldUp<'_>,
    ) -> Option<usize> {
        let mut best = None;
        for (along, _, task) in self.places.outwards(point(from).x()) {
            if from.point().is_some() && along >= most {
                break;
            }
            let (task, entry) = (task as usize, &self.entries[task as usize]);
            travel.charge(GLANCE);
            let may_be_less = straight(from, entry.first()) + straight(entry.last(), to) < most;
            if may_be_less
                && !self.is_taken(task)
                && suits(entry)
                && let Some((there, on)) = way(travel, from, entry.first()).zip(way(travel, entry.last(), to))
                && there + on < most
            {
                (best, most) = (Some(task), there + on);
            }
        }
        best
    }
}

/// Whether a robot can do a task alone, whatever else it does. Teams get their robots in a sequence of their own.
/// A plan does not know what robots carry, so it leaves a task that unloads more than it loads to their bids.
pub(super) fn is_able(robot: &Robot, one: &TaskInPlan) -> bool {
    let mut loads = one.task.stops().iter().scan(Load::ZERO, |load, stop| {
        *load = *load + stop.load;
        Some(*load)
    });
    !one.bound
        && robot.lacks(one.task.needs()).is_none()
        && !one.barred.contains(&robot.id())
        && loads.all(|load| load.fits(&robot.capacity()) && Load::ZERO.fits(&load))
}

/// Places without coordinates all count as one point, so that no straight way tells them apart.
fn point(place: Place) -> Point {
    place.point().unwrap_or(Point::new(0.0, 0.0))
}

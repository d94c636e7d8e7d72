//! A task, prepared for being put into schedules.

use alloc::vec::Vec;

use super::visit::Finish;
use crate::load::Load;
use crate::objective::Objective;
use crate::place::Place;
use crate::pricing::OwnPrices;
use crate::standing::{Standing, Urgency};
use crate::task::Task;
use crate::time::{UtcTime, micros};
use crate::travel::{Travel, way};

/// A moment or a span of the plan, in microseconds.
pub(crate) type Micros = i64;

/// No due time, or no deadline.
pub(crate) const NEVER: Micros = Micros::MAX;

/// One stop of a [`Job`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct JobStop {
    pub(crate) place: Place,
    /// Metres from the stop before it; zero for the first.
    pub(crate) leg: ordered_float::OrderedFloat<f64>,
    pub(crate) service: Micros,
    pub(crate) load: Load,
}

/// A task that is prepared for schedules: the ways between its stops are measured, and its times have one unit.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Job {
    key: u32,
    pub(crate) stops: Vec<JobStop>,
    pub(crate) release: Micros,
    pub(crate) since: Micros,
    pub(crate) due: Micros,
    pub(crate) deadline: Micros,
    pub(crate) weight: ordered_float::OrderedFloat<f64>,
    pub(crate) haste: ordered_float::OrderedFloat<f64>,
    pub(crate) urgency: Urgency,
    /// Load after the last stop, and the most and the least on the way, all relative to the start.
    pub(crate) load: Load,
    pub(crate) peak: Load,
    pub(crate) dip: Load,
    /// Metres from the first stop to the last.
    pub(crate) metres: ordered_float::OrderedFloat<f64>,
    pub(crate) prices: Option<OwnPrices>,
}

impl Job {
    /// Prepares `task`, which schedules will know by the number `key`. Returns `None` if there is no way between its
    /// stops.
    pub fn new<T: Travel + ?Sized>(
        key: u32,
        task: &Task,
        standing: &Standing,
        travel: &mut T,
    ) -> Option<Self> {
        Job::of_rest(key, task, 0, standing, travel)
    }

    /// Prepares what is left of `task` after this many stops. Returns `None` also if nothing is left.
    pub(crate) fn of_rest<T: Travel + ?Sized>(
        key: u32,
        task: &Task,
        stops_done: usize,
        standing: &Standing,
        travel: &mut T,
    ) -> Option<Self> {
        let rest = task.stops().get(stops_done..).filter(|rest| !rest.is_empty())?;
        let mut stops = Vec::with_capacity(rest.len());
        let mut before = None;
        for stop in rest {
            let leg = before
                .map_or(Some(0.0), |from| way(travel, from, stop.place))?
                .into();
            stops.push(JobStop {
                place: stop.place,
                leg,
                // At most a month.
                service: micros(stop.service) as Micros,
                load: stop.load,
            });
            before = Some(stop.place);
        }
        let finish = Finish {
            since: standing.since.as_micros(),
            due: task.due().map_or(NEVER, UtcTime::as_micros),
            deadline: task.deadline().map_or(NEVER, UtcTime::as_micros),
            weight: standing.weight().into(),
            haste: standing.haste().into(),
        };
        let release = task.release().map_or(Micros::MIN, UtcTime::as_micros);
        Some(Job::from_parts(key, stops, release, finish, standing.urgency))
    }

    pub(crate) fn from_parts(
        key: u32,
        stops: Vec<JobStop>,
        release: Micros,
        finish: Finish,
        urgency: Urgency,
    ) -> Self {
        let (mut load, mut peak, mut dip) = (Load::ZERO, Load::ZERO, Load::ZERO);
        let metres: f64 = stops.iter().map(|stop| stop.leg.0).sum();
        for stop in &stops {
            load = load + stop.load;
            (peak, dip) = (peak.max(&load), dip.min(&load));
        }
        let Finish {
            since,
            due,
            deadline,
            weight,
            haste,
        } = finish;
        Job {
            key,
            stops,
            release,
            since,
            due,
            deadline,
            weight,
            haste,
            urgency,
            load,
            peak,
            dip,
            metres: metres.into(),
            prices: None,
        }
    }

    /// The job without this many of its first stops. `None` if no stop is left.
    pub(crate) fn without_first(mut self, stops: usize) -> Option<Self> {
        self.stops.get_mut(stops)?.leg = 0.0.into();
        let finish = Finish {
            since: self.since,
            due: self.due,
            deadline: self.deadline,
            weight: self.weight,
            haste: self.haste,
        };
        let rest = Job::from_parts(
            self.key,
            self.stops.split_off(stops),
            self.release,
            finish,
            self.urgency,
        );
        Some(rest.with_prices(self.prices))
    }

    pub(crate) fn with_prices(mut self, prices: Option<OwnPrices>) -> Self {
        self.prices = prices;
        self
    }

    /// Returns the number by which schedules know the task.
    pub const fn key(&self) -> u32 {
        self.key
    }

    /// Returns how urgent the task is.
    pub const fn urgency(&self) -> Urgency {
        self.urgency
    }

    /// Returns how much a second of waiting or lateness of the task counts in the objective.
    pub fn weight(&self) -> f64 {
        self.weight.0
    }

    /// Asks `travel` anew for the ways between its stops.
    pub(crate) fn remeasure(&mut self, travel: &mut dyn Travel) {
        for k in 1..self.stops.len() {
            let (from, stop) = (self.stops[k - 1].place, &mut self.stops[k]);
            stop.leg = way(travel, from, stop.place).map_or(stop.leg, Into::into);
        }
        self.metres = self.stops.iter().map(|stop| stop.leg).sum();
    }

    pub(crate) fn first(&self) -> Place {
        self.stops[0].place
    }

    pub(crate) fn last(&self) -> Place {
        self.stops[self.stops.len() - 1].place
    }

    /// What each second costs that the task itself is finished later, at most.
    pub(crate) fn price_of_delay(&self, objective: &Objective) -> f64 {
        let tardiness = if self.due == NEVER {
            0.0
        } else {
            objective.tardiness
        };
        objective.makespan + objective.waiting(self.weight(), self.haste.0) + self.weight() * tardiness
    }

    /// Time from the beginning of the first service to the end of the last.
    pub(crate) fn span(&self, speed: f64) -> Micros {
        self.stops.iter().fold(0, |span: Micros, stop| {
            span.saturating_add(ride(stop.leg.0, speed))
                .saturating_add(stop.service)
        })
    }
}

/// Time to drive `metres`, rounded up, so that a detour never seems shorter than the straight way.
pub(crate) fn ride(metres: f64, speed: f64) -> Micros {
    let exact = metres / speed * 1e6;
    let whole = exact as Micros;
    if (whole as f64) < exact {
        whole.saturating_add(1)
    } else {
        whole
    }
}

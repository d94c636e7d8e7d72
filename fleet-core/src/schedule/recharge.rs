//! The charging that follows a schedule: whether the robot gets to a charger, and what that costs.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;

use super::Schedule;
use super::delay::seconds;
use super::job::{Job, ride};
use super::reach::{Reach, Trip};
use crate::objective::Terms;
use crate::place::Place;
use crate::time::UtcTime;
use crate::travel::{Travel, way};

/// Where and when a robot charges.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Chargers {
    /// Each charger, and when the robots that hold it or wait for it will be gone.
    pub(crate) docks: Vec<(Place, UtcTime)>,
    /// A robot that has finished its tasks below this level charges.
    pub(crate) below: OrderedFloat<f64>,
    /// The level at which the robot stops charging.
    pub(crate) to: OrderedFloat<f64>,
    /// How long it takes to fill an empty battery.
    pub(crate) filling: Duration,
}

/// One visit to a charger.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Recharge {
    pub(crate) place: Place,
    metres: f64,
    /// The wait, the drive and the charging.
    pub(crate) span: Duration,
}

/// Where and when a schedule ends, and the joules that it uses until then.
#[derive(Clone, Copy)]
pub(super) struct End {
    pub(super) place: Place,
    pub(super) at: UtcTime,
    pub(super) joules: f64,
}

impl Chargers {
    /// The visit that ends first, for a robot that is at `from` with this `level`. A robot waits before it sets out.
    pub(crate) fn visit<T: Travel + ?Sized>(
        &self,
        (from, at): (Place, UtcTime),
        level: f64,
        speed: f64,
        travel: &mut T,
    ) -> Option<Recharge> {
        // In whole percent. Otherwise the price would creep up between each bid and its award.
        let percent = ((self.to.0 - level) * 100.0) as u32;
        let charging = self.filling.saturating_mul(percent) / 100;
        let visits = self.docks.iter().filter_map(|(place, free)| {
            let metres = way(travel, from, *place)?;
            let drive = Duration::from_micros(ride(metres, speed).unsigned_abs());
            Some(Recharge {
                place: *place,
                metres,
                span: free.since(at).saturating_add(drive).saturating_add(charging),
            })
        });
        visits.min_by_key(|visit| visit.span)
    }
}

impl Schedule {
    /// With `chargers`, the price of a task contains the charging that the task makes necessary.
    pub(crate) fn set_chargers(&mut self, chargers: Option<Chargers>) {
        self.chargers = chargers.map(Arc::new);
    }

    /// With `docks`, a task fits only if the battery also lasts for the way to one of these chargers.
    pub(crate) fn set_docks(&mut self, docks: &[Place]) {
        if self.docks.as_deref().unwrap_or_default() != docks {
            self.docks = (!docks.is_empty()).then(|| docks.into());
        }
    }

    /// `None` without a battery or a charger.
    pub(crate) fn reach(&self) -> Option<Reach<'_>> {
        Some(Reach {
            battery: self.battery?,
            speed: self.speed.0,
            docks: self.docks.as_deref()?,
        })
    }

    /// Whether the schedule and the way to a charger need more than the charge above the reserve, and `allowance` joules.
    pub(crate) fn strands<T: Travel + ?Sized>(&self, allowance: f64, travel: &mut T) -> bool {
        let Some(reach) = self.reach() else {
            return self.overdrawn();
        };
        let left = reach.battery.joules() - reach.reserve() + allowance - self.energy(&reach.battery);
        !reach.gets_back((self.start.place, self.end_place()), left, travel)
    }

    /// `job` alone as a trip of this robot, which may begin at once.
    pub(crate) fn trip_for(&self, job: &Job) -> Trip {
        let mut trip = Trip::of(job, self.speed.0);
        trip.seconds += seconds(self.own_time(job));
        trip
    }

    /// All visits as one trip, which may begin at once.
    pub(crate) fn trip(&self) -> Option<Trip> {
        let first = self.visits.first()?;
        Some(Trip {
            first: first.place,
            last: self.end_place(),
            metres: self.metres.0 - first.leg.0,
            seconds: seconds(self.finish_micros().saturating_sub(first.begin)),
            wait: 0.0,
        })
    }

    /// The visit to a charger that must follow this schedule.
    pub(crate) fn recharge<T: Travel + ?Sized>(&self, travel: &mut T) -> Option<Recharge> {
        self.recharge_after(self.end(), travel)
    }

    pub(super) fn end(&self) -> End {
        End {
            place: self.end_place(),
            at: self.finish(),
            joules: self.battery.map_or(0.0, |battery| self.energy(&battery)),
        }
    }

    fn recharge_after<T: Travel + ?Sized>(&self, end: End, travel: &mut T) -> Option<Recharge> {
        let (chargers, level) = (self.chargers.as_ref()?, self.battery?.level_after(end.joules));
        (level < chargers.below.0)
            .then(|| chargers.visit((end.place, end.at), level, self.speed.0, travel))
            .flatten()
    }

    /// What charging costs more if the schedule has this `end`. The visit counts as a task of weight 1.
    pub(super) fn price_of_recharge<T: Travel + ?Sized>(&self, end: End, travel: &mut T) -> Terms {
        let (Some(after), Some(battery)) = (self.recharge_after(end, travel), self.battery) else {
            return Terms::default();
        };
        let before = self.recharge(travel);
        // No discounts: auctions count on a task costing at least its detour.
        let metres = (after.metres - before.map_or(0.0, |before| before.metres)).max(0.0);
        let span = after
            .span
            .saturating_sub(before.map_or(Duration::ZERO, |before| before.span));
        let (objective, seconds) = (&self.objective, span.as_secs_f64());
        Terms {
            travel: objective.travel * metres,
            flowtime: objective.flowtime * seconds,
            // As in every bid, this term is for the new end of the schedule, and not for its growth.
            makespan: objective.makespan * after.span.as_secs_f64(),
            energy: objective.energy * battery.energy(metres, seconds),
            ..Terms::default()
        }
    }
}

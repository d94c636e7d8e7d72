//! How far a battery takes a robot that must reach a charger afterwards, and where it must charge for more.

use alloc::vec::Vec;

use super::delay::seconds;
use super::job::Job;
use crate::place::Place;
use crate::robot::{Battery, BatterySpec, Robot};
use crate::travel::{Travel, way};

/// A plan keeps the charge for standing this many seconds. An award takes a moment, and so does the decision to charge.
pub(crate) const SPARE: f64 = 10.0;

/// A robot's battery and speed, and the chargers that it may use.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Reach<'a> {
    pub(crate) battery: Battery,
    pub(crate) speed: f64,
    pub(crate) docks: &'a [Place],
}

/// Work that a robot must do on one charge.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Trip {
    pub(super) first: Place,
    pub(super) last: Place,
    /// From the arrival at the first stop to the end of the work at the last.
    pub(super) metres: f64,
    pub(crate) seconds: f64,
    /// Seconds from now until the work may begin.
    pub(crate) wait: f64,
}

/// The next charge on the way to a trip.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Refill {
    /// Any of these chargers will do.
    pub(crate) docks: Vec<Place>,
    /// The level that is enough at each of them.
    pub(crate) level: f64,
}

impl Trip {
    pub(crate) fn of(job: &Job, speed: f64) -> Self {
        Trip {
            first: job.first(),
            last: job.last(),
            metres: job.metres.0,
            seconds: seconds(job.span(speed)),
            wait: 0.0,
        }
    }
}

impl<'a> Reach<'a> {
    /// `None` if the robot has no battery or no charger.
    pub(crate) fn of(robot: &Robot, docks: &'a [Place]) -> Option<Self> {
        let (battery, speed) = (*robot.battery()?, robot.speed());
        (!docks.is_empty()).then_some(Reach {
            battery,
            speed,
            docks,
        })
    }

    /// The joules of the reserve.
    pub(crate) fn reserve(&self) -> f64 {
        let spec = BatterySpec::from(self.battery);
        spec.reserve * spec.capacity
    }

    /// The joules for a drive of this many metres.
    pub(crate) fn drive(&self, metres: f64) -> f64 {
        self.battery.energy(metres, metres / self.speed)
    }

    /// The metres to the nearest charger, if there is a way to any.
    pub(crate) fn way_back<T: Travel + ?Sized>(&self, from: Place, travel: &mut T) -> Option<f64> {
        let ways = self.docks.iter().filter_map(|dock| way(travel, from, *dock));
        ways.min_by(f64::total_cmp)
    }

    /// Whether this many `joules` take the robot from the `end` of its plan to a charger. Chargers ask nothing of a
    /// robot that has no way to any from the `start` either. Usually one look-up.
    pub(super) fn gets_back<T: Travel + ?Sized>(
        &self,
        (start, end): (Place, Place),
        joules: f64,
        travel: &mut T,
    ) -> bool {
        let left = joules - self.battery.energy(0.0, SPARE);
        let is_near = |dock: &Place| way(travel, end, *dock).is_some_and(|metres| self.drive(metres) <= left);
        self.docks.iter().any(is_near) || (joules >= 0.0 && self.way_back(start, travel).is_none())
    }

    /// Whether the present charge lasts from `here` for `trip` and the way to a charger.
    pub(crate) fn lasts<T: Travel + ?Sized>(&self, here: Place, trip: &Trip, travel: &mut T) -> bool {
        self.need(here, trip, travel)
            .is_some_and(|need| self.gets_back((here, trip.last), self.battery.usable() - need, travel))
    }

    /// Where and how much a robot that is `here` charges next, so that it can do `trip`. It may have to go from charger to
    /// charger. `None` if no charge allows the trip. O(chargers), and O(chargers squared) if the good ones are out of reach.
    pub(crate) fn refill<T: Travel + ?Sized>(
        &self,
        here: Place,
        trip: &Trip,
        travel: &mut T,
    ) -> Option<Refill> {
        let (spare, full) = (self.battery.energy(0.0, SPARE), self.battery.usable_when_full());
        let back = self.drive(self.way_back(trip.last, travel)?);
        let nearest = self.way_back(here, travel)?;
        let mut others = self.docks.to_vec();
        let mut good = take_within(&mut others, full - spare, |dock| {
            Some(self.need(dock, trip, travel)? + back)
        });
        while !good.is_empty() {
            let is_in_reach = |(dock, _): &&(Place, f64)| self.gets_to((here, *dock), nearest, travel);
            let (docks, needs): (Vec<Place>, Vec<f64>) = good.iter().filter(is_in_reach).copied().unzip();
            if let Some(most) = needs.into_iter().max_by(f64::total_cmp) {
                let level = (most + spare + self.reserve()) / BatterySpec::from(self.battery).capacity;
                return Some(Refill { docks, level });
            }
            good = take_within(&mut others, full - spare, |dock| {
                let hops = good.iter().filter_map(|(next, _)| way(travel, dock, *next));
                hops.min_by(f64::total_cmp).map(|metres| self.drive(metres))
            });
        }
        None
    }

    /// Whether the charge lasts from `here` to `dock`. The reserve is for the `nearest` metres to a charger, so those always count.
    pub(crate) fn gets_to<T: Travel + ?Sized>(
        &self,
        (here, dock): (Place, Place),
        nearest: f64,
        travel: &mut T,
    ) -> bool {
        way(travel, here, dock)
            .is_some_and(|metres| metres <= nearest || self.drive(metres) <= self.battery.usable())
    }

    /// The joules from `from` to the end of `trip`.
    fn need<T: Travel + ?Sized>(&self, from: Place, trip: &Trip, travel: &mut T) -> Option<f64> {
        let metres = way(travel, from, trip.first)?;
        let until_work = trip.wait.max(metres / self.speed);
        Some(
            self.battery
                .energy(metres + trip.metres, until_work + trip.seconds),
        )
    }
}

/// Takes the chargers from which the robot needs at `most` this many joules, each with its need.
fn take_within(
    docks: &mut Vec<Place>,
    most: f64,
    mut need: impl FnMut(Place) -> Option<f64>,
) -> Vec<(Place, f64)> {
    let mut taken = Vec::new();
    docks.retain(|dock| {
        let joules = need(*dock).filter(|joules| *joules <= most);
        taken.extend(joules.map(|joules| (*dock, joules)));
        joules.is_none()
    });
    taken
}

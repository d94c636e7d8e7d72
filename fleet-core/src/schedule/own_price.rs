//! What the robot of a schedule [adds by itself](crate::Pricing). Bids have it in their term for travel.

use super::job::Micros;
use super::{Job, Schedule};
use crate::pricing::{OwnPrice, OwnPrices};
use crate::time::micros;

impl Schedule {
    /// From now on a metre costs this many times as much. The speed of the schedule must include `factor`.
    pub(crate) fn set_slowness(&mut self, factor: f64) {
        (self.slowness, self.objective.travel) = (factor.into(), self.metre.0 * factor);
    }

    pub(crate) const fn slowness(&self) -> f64 {
        self.slowness.0
    }

    /// The robot's own among these `prices` of a task.
    #[inline]
    pub(crate) fn own_price<'a>(&self, prices: Option<&'a OwnPrices>) -> Option<&'a OwnPrice> {
        prices?.get(&self.robot)
    }

    /// The cost of that price and of its time, without what the later end costs.
    ///
    /// Objectives price the time of robots by their metres. If other time were free, the slowest robot would get the work.
    #[inline]
    pub(crate) fn own_cost(&self, prices: Option<&OwnPrices>) -> f64 {
        self.own_price(prices).map_or(0.0, |price| {
            price.cost() + self.objective.travel * self.speed.0 * price.time().as_secs_f64()
        })
    }

    #[inline]
    pub(crate) fn own_time(&self, job: &Job) -> Micros {
        // At most a day.
        self.own_price(job.prices.as_ref())
            .map_or(0, |price| micros(price.time()) as Micros)
    }
}

//! The application's [`Pricing`] on a robot, and the slowness that the robot plans with.

use alloc::sync::Arc;

use ordered_float::OrderedFloat;

use crate::custom::Custom;
use crate::panics::catch;
use crate::pricing::{OwnPrice, Pricing, valid_slowness};
use crate::task::Task;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Pricer {
    pricing: Option<Custom<dyn Pricing>>,
    /// As it was last read. `None` stands for 1.
    slowness: Option<OrderedFloat<f64>>,
}

impl Pricer {
    pub(super) fn set(&mut self, pricing: Option<Arc<dyn Pricing>>) {
        self.pricing = pricing.map(Custom);
    }

    pub(super) const fn is_set(&self) -> bool {
        self.pricing.is_some()
    }

    pub(super) fn price(&self, task: &Task) -> OwnPrice {
        let price = |pricing: &Custom<dyn Pricing>| catch(|| pricing.0.price(task));
        match self.pricing.as_ref().map(price) {
            None => OwnPrice::new(),
            Some(Ok(price)) => price,
            Some(Err(message)) => OwnPrice::declined(&alloc::format!("its price has panicked: {message}")),
        }
    }

    pub(super) fn slowness(&self) -> f64 {
        self.slowness.map_or(1.0, |factor| factor.0)
    }

    /// Asks the application for the slowness. Returns whether that has changed.
    pub(super) fn read_slowness(&mut self) -> bool {
        let before = self.slowness();
        self.slowness = self
            .pricing
            .as_ref()
            .map(|pricing| valid_slowness(catch(|| pricing.0.slowness()).unwrap_or(before)).into());
        self.slowness() != before
    }
}

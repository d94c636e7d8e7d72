//! Short delays of a body, as when a person crosses its way.

use std::time::Duration;

use crate::random::Random;

#[derive(Clone, Debug)]
pub(super) struct Stalls {
    pub(super) share: f64,
    pub(super) least: Duration,
    pub(super) most: Duration,
    pub(super) random: Random,
}

impl Stalls {
    /// The delay before the next line, if there is one.
    pub(super) fn draw(&mut self) -> Option<Duration> {
        let spread = self.most.saturating_sub(self.least);
        (self.random.unit() < self.share).then(|| self.least + spread.mul_f64(self.random.unit()))
    }
}

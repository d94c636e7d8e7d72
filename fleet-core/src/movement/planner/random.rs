//! The chance that the planner needs, the same everywhere for one seed.

use rand::rngs::Xoshiro256PlusPlus;
use rand::{Rng, SeedableRng};

#[derive(Clone, Debug)]
pub(super) struct Random(Xoshiro256PlusPlus);

impl Random {
    pub(super) fn new(seed: u64) -> Self {
        Random(Xoshiro256PlusPlus::seed_from_u64(seed))
    }

    /// From 0 to `count`, without `count`, which is not zero.
    #[inline]
    pub(super) fn below(&mut self, count: usize) -> usize {
        ((u128::from(self.0.next_u64()) * count as u128) >> 64) as usize
    }

    /// A number of mean 1.5 times `scale`. Each further `scale` is half as likely.
    pub(super) fn falling(&mut self, scale: i64) -> i64 {
        let bits = self.0.next_u64();
        i64::from((bits as u32).trailing_zeros()) * scale + (((bits >> 48) as i64 * scale) >> 16)
    }
}

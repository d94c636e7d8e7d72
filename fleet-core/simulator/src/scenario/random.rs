//! Numbers that are drawn from a seed.

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

/// The generator number `stream` of a seed: each part of a scenario draws from its own, so that a change to one
/// leaves the others as they were.
pub(crate) fn generator(seed: u64, stream: u64) -> Xoshiro256PlusPlus {
    Xoshiro256PlusPlus::seed_from_u64(seed ^ stream.wrapping_mul(0x9e37_79b9_7f4a_7c15))
}

/// From the least to the most, both included.
pub(crate) fn between(rng: &mut Xoshiro256PlusPlus, (least, most): (f64, f64)) -> f64 {
    rng.random_range(least..=most)
}

/// Exponentially distributed with mean 1, by comparisons only (von Neumann 1951): the same on every machine,
/// which a logarithm is not.
pub(crate) fn exponential(rng: &mut Xoshiro256PlusPlus) -> f64 {
    let mut whole = 0.0;
    loop {
        let first: f64 = rng.random();
        if falls(rng, first) % 2 == 1 {
            return whole + first;
        }
        whole += 1.0;
    }
}

/// How many draws, the first included, fall until one rises.
fn falls(rng: &mut Xoshiro256PlusPlus, first: f64) -> usize {
    let (mut last, mut count) = (first, 1);
    loop {
        let next: f64 = rng.random();
        if next >= last {
            return count;
        }
        (last, count) = (next, count + 1);
    }
}

/// The index of one of `weights`, each as likely as its weight; their sum must be above zero.
pub(crate) fn weighted(rng: &mut Xoshiro256PlusPlus, weights: impl Iterator<Item = f64> + Clone) -> usize {
    let mut left = rng.random::<f64>() * weights.clone().sum::<f64>();
    let mut chosen = 0;
    for (k, weight) in weights.enumerate().filter(|(_, weight)| *weight > 0.0) {
        chosen = k;
        if left < weight {
            break;
        }
        left -= weight;
    }
    chosen
}

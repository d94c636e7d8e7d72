//! The numbers that scenarios draw. They are tested here, as a unit test would compile the whole crate once more.

#[allow(dead_code)]
#[path = "../../fleet-core/simulator/src/scenario/random.rs"]
mod tested;

use tested::{exponential, generator, weighted};

#[test]
fn exponential_has_mean_and_variance_one() {
    let mut rng = generator(1, 0);
    let draws: Vec<f64> = (0..100_000).map(|_| exponential(&mut rng)).collect();
    let mean = draws.iter().sum::<f64>() / draws.len() as f64;
    let variance = draws.iter().map(|draw| (draw - mean).powi(2)).sum::<f64>() / draws.len() as f64;
    assert!((mean - 1.0).abs() < 0.02, "{mean}");
    assert!((variance - 1.0).abs() < 0.05, "{variance}");
}

#[test]
fn weights_of_zero_are_never_drawn() {
    let mut rng = generator(1, 0);
    for _ in 0..1000 {
        assert_eq!(weighted(&mut rng, [0.0, 2.0, 0.0].into_iter()), 1);
    }
}

//! What users wait for when a fleet gets eleven deliveries for each robot at once: the first award, the full plan, and the
//! longest call of the leader on the way there. Straight lines between the same places show what the scanned map adds.
//!
//! One simulation gives all three times. Criterion wants ten samples, but a large fleet takes too long for ten simulations.
//! So a case stops simulating after [`BUDGET`] and repeats the samples that it has, and its intervals are then too narrow.

mod floor;
mod run;

use std::hint::black_box;
use std::time::{Duration, Instant};

use criterion::{BenchmarkId, Criterion, SamplingMode, criterion_group, criterion_main};
use fleet_core::{Euclidean, Travel};
use run::{Stopwatch, Times};

const ORDERS_PER_ROBOT: usize = 11;
const SAMPLES: usize = 10;
const BUDGET: Duration = Duration::from_secs(20);

fn simulate(is_scanned: bool, robots: usize) -> Times {
    // Each run reads the map anew, so that none gains from what an earlier one has prepared.
    let map = floor::scan();
    let travel: Box<dyn Travel> = match is_scanned {
        true => Box::new(map.travel()),
        false => Box::new(Euclidean),
    };
    let places = floor::places(&map);
    let mut sim = run::fleet(travel, &places, robots, ORDERS_PER_ROBOT * robots);
    let began = Instant::now();
    Stopwatch::until_full_plan(&mut sim, || began.elapsed()).times
}

/// Simulates a case until it has `most` samples, or has spent its budget.
fn samples(is_scanned: bool, robots: usize, most: usize) -> Vec<Times> {
    let (began, mut all) = (Instant::now(), Vec::new());
    while all.len() < most && began.elapsed() < BUDGET {
        all.push(simulate(is_scanned, robots));
    }
    all
}

fn bursts(criterion: &mut Criterion) {
    let is_test = std::env::args().any(|argument| argument == "--test");
    let (sizes, most): (&[usize], _) = if is_test {
        (&[5], 1)
    } else {
        (&[50, 200, 1_000], SAMPLES)
    };
    let mut group = criterion.benchmark_group("burst");
    // The samples are ready when Criterion asks for them, so it needs next to no time of its own.
    let moment = Duration::from_millis(1);
    group.sampling_mode(SamplingMode::Flat).sample_size(SAMPLES);
    group.warm_up_time(moment).measurement_time(moment);
    for &robots in sizes {
        for (floor, is_scanned) in [("scan", true), ("straight", false)] {
            // They are taken on first use, so that a filter on the command line saves their time.
            let mut taken = None;
            for (k, measure) in ["first award", "full plan", "longest call"]
                .into_iter()
                .enumerate()
            {
                let mut turn = 0;
                group.bench_function(
                    BenchmarkId::new(format!("{measure}/{floor}"), robots),
                    |bencher| {
                        let all = taken.get_or_insert_with(|| samples(is_scanned, robots, most));
                        let times = all[turn % all.len()];
                        turn += 1;
                        let time = [times.first_award, times.full_plan, Some(times.longest_call)][k];
                        let time = time.expect("the run has lasted until the full plan");
                        bencher.iter_custom(|repeats| (0..repeats).map(|_| black_box(time)).sum());
                    },
                );
            }
        }
    }
    group.finish();
}

criterion_group!(benches, bursts);
criterion_main!(benches);

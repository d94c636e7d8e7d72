//! How long one call keeps the coordinator of a working fleet busy, while new tasks arrive.
//!
//! The fleet is simulated. It gets ten tasks for each robot at the start. Then one more task arrives in each half second. The
//! longest call of the coordinator in that half second counts as its decision. The last two columns are for the
//! calls that send an award, which with `plan-based` include the plan.

use std::time::{Duration, Instant};

use fleet_benches::{place, robot, task};
use fleet_core::message::KINDS;
use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::sim::{Arrivals, Happening, Observer, Setup, Sim};
use fleet_core::travel::Euclidean;
use fleet_core::{Config, NodeId, Scheduling, Strategy, Time, wire};
use rand::SeedableRng;
use rand::rngs::Xoshiro256PlusPlus;

const COORDINATOR: NodeId = NodeId::from_u128(1 << 64);
/// By then each robot has its next tasks. The others may still wait for an award.
const START: Duration = Duration::from_secs(5);
const APART: Duration = Duration::from_millis(500);
const ARRIVALS: u32 = 100;

#[derive(Default)]
struct Stopwatch {
    entered: Option<Instant>,
    longest: Duration,
    last: Duration,
    awards: Vec<f64>,
}

impl Observer for Stopwatch {
    fn observe(&mut self, _: Time, happening: &Happening<'_>) {
        if let Happening::Sent { frame, .. } = happening
            && wire::kind(frame).is_some_and(|kind| KINDS[kind] == "award")
        {
            self.awards.push(self.last.as_secs_f64() * 1e3);
        }
    }

    fn enter(&mut self, node: NodeId) {
        self.entered = (node == COORDINATOR).then(Instant::now);
    }

    fn leave(&mut self, _: NodeId) {
        if let Some(entered) = self.entered.take() {
            self.last = entered.elapsed();
            self.longest = self.longest.max(self.last);
        }
    }
}

fn fleet(config: Config, size: u32) -> Sim {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(1);
    let robots = (1..=size).map(|id| robot(id.into(), &mut rng)).collect();
    let first = (0..10 * size).map(|_| Duration::ZERO);
    let times = first.chain((0..ARRIVALS).map(|k| START + APART * k));
    let tasks = times.zip(1..).map(|(at, id)| (at, task(id, &mut rng))).collect();
    let setup = Setup::new(config, Box::new(Euclidean), robots, Arrivals::Timed(tasks));
    Sim::new(setup).expect("the settings are valid")
}

/// Runs the fleet until `end`, and returns the longest call of the coordinator in milliseconds.
fn longest_call(sim: &mut Sim, end: Duration, stopwatch: &mut Stopwatch) -> f64 {
    sim.run(Time::ZERO + end, stopwatch);
    std::mem::take(&mut stopwatch.longest).as_secs_f64() * 1e3
}

/// The median and the 99th percentile, as two columns.
fn columns(mut calls: Vec<f64>) -> String {
    calls.sort_by(f64::total_cmp);
    let at = |percent: usize| calls.get((calls.len() * percent / 100).checked_sub(1)?);
    [50, 99]
        .into_iter()
        .filter_map(at)
        .map(|call| format!("{call:>10.3}"))
        .collect()
}

/// Zones of 4 by 4 metres, anywhere on the floor.
fn zones(count: u32) -> Vec<Resource> {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(2);
    let zone = |k| {
        let mut zone = Resource::new(format!("zone-{k}"), Kind::Zone);
        zone.regions.extend(
            place(&mut rng)
                .point()
                .map(|at| Region::between(at, at).grown(2.0)),
        );
        zone
    };
    (0..count).map(zone).collect()
}

fn main() {
    let is_test = std::env::args().any(|argument| argument == "--test");
    let sizes: &[u32] = if is_test { &[5] } else { &[50, 200, 500] };
    println!("milliseconds    robots  first plan    median      99 %     award      99 %");
    for (name, strategy, scheduling, resources) in [
        (
            "auction-based",
            Strategy::Centralized,
            Scheduling::AuctionBased,
            0,
        ),
        (
            "50 resources",
            Strategy::Centralized,
            Scheduling::AuctionBased,
            50,
        ),
        ("plan-based", Strategy::Centralized, Scheduling::PlanBased, 0),
        ("hybrid", Strategy::Hybrid, Scheduling::AuctionBased, 0),
    ] {
        for size in sizes {
            let config = Config {
                strategy,
                scheduling,
                resources: zones(resources),
                ..Config::new(COORDINATOR)
            };
            let mut sim = fleet(config, *size);
            let first = longest_call(&mut sim, START, &mut Stopwatch::default());
            let mut stopwatch = Stopwatch::default();
            let calls = (1..=ARRIVALS)
                .map(|k| longest_call(&mut sim, START + APART * k, &mut stopwatch))
                .collect();
            println!(
                "{name:<15} {size:>6} {first:>11.1}{}{}",
                columns(calls),
                columns(stopwatch.awards)
            );
        }
    }
}

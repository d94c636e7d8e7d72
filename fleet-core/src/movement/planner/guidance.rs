//! Prices that make lanes softly one-way (after Chen et al. 2024, "Traffic flow optimisation for lifelong multi-agent
//! path finding").
//!
//! Each round sends trips from all vertices to one drawn goal, along the cheapest ways. Lanes then cost more where the
//! recent trips came the other way, or crowded. A direction that gains a little draws more trips, and so it stays.

use alloc::vec;
use alloc::vec::Vec;

use super::distances::Distances;
use super::graph::{DEAREST, Graph, STEP};
use crate::random::Random;

/// The rounds search this many states in all, unless that gives too few or too many rounds.
const STATES: usize = 20_000_000;
/// The steps that a lane costs more for each robot a step that comes the other way, and that enters its end.
const ONCOMING: f64 = 9.0;
const CROWD: f64 = 1.2;

/// Sets the prices of the lanes for this many robots.
pub(super) fn set_prices(graph: &mut Graph, robots: usize, random: &mut Random) {
    let (vertices, lanes) = (graph.vertices(), graph.prices.len());
    if lanes == 0 {
        return;
    }
    let states = vertices * graph.headings;
    let rounds = (STATES / states).clamp(16, 1000).min(8 * vertices);
    let opposite = |lane: u32| {
        let lane = graph.roadmap.lane(lane);
        graph.link(lane.to, lane.from).map(|link| link.lane as usize)
    };
    let opposites: Vec<Option<usize>> = (0..lanes as u32).map(opposite).collect();
    let (mut distances, closed) = (Distances::new(), vec![false; lanes]);
    let mut trips = vec![0.0; states];
    // Trips on each lane, and steps of all trips. Later rounds weigh more.
    let (mut flows, mut total) = (vec![0.0; lanes], 0.0);
    for round in 1..=rounds {
        distances.find(graph, random.below(vertices) as u32, &closed);
        let weight = round as f64;
        trips.fill(weight);
        for &state in distances.order.iter().rev() {
            let Some((next, lane)) = distances.next(graph, state) else {
                continue;
            };
            let count = trips[state as usize];
            trips[next as usize] += count;
            total += count;
            if let Some(lane) = lane {
                flows[lane as usize] += count;
            }
        }
        if total == 0.0 {
            continue;
        }
        // From trips to robots a step.
        let scale = robots.min(vertices) as f64 / total;
        for vertex in 0..vertices as u32 {
            let into = graph.into.of(vertex);
            let arriving: f64 = into.iter().map(|link| flows[link.lane as usize]).sum();
            for link in into {
                let against = opposites[link.lane as usize].map_or(0.0, |lane| flows[lane]);
                let extra = scale * (ONCOMING * against + CROWD * arriving);
                let time = f64::from(STEP);
                graph.prices[link.lane as usize] = ((time * (1.0 + extra) + 0.5) as u32).min(DEAREST);
            }
        }
    }
}

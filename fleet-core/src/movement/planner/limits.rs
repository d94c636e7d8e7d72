//! What the speed limits of lanes cost. That depends on the robots' speed, which the leader learns only when they report.

use alloc::vec::Vec;

use super::graph::{DEAREST, Graph, STEP};

/// The prices follow the speed when it has changed by this share, since the planner must then find all ways anew.
const CHANGE: f64 = 0.1;

#[derive(Clone, Default, Debug)]
pub(super) struct SpeedLimits {
    /// The lanes with a limit, each with its time and its price without that limit.
    lanes: Option<Vec<(u32, [u32; 2])>>,
    speed: f64,
}

impl SpeedLimits {
    /// Whether the prices are for another `speed`.
    pub(super) fn are_stale(&self, speed: f64) -> bool {
        (speed - self.speed).abs() > CHANGE * self.speed
    }

    /// Prices the lanes for robots of this `speed`. A step is the time for `usual_lane` metres. Returns whether a price has changed.
    pub(super) fn apply(&mut self, graph: &mut Graph, speed: f64, usual_lane: f64) -> bool {
        self.speed = speed;
        let lanes = self.lanes.get_or_insert_with(|| {
            let limited = (0..graph.prices.len()).filter(|k| graph.roadmap.lane(*k as u32).least_time > 0.0);
            limited
                .map(|k| (k as u32, [graph.times[k], graph.prices[k]]))
                .collect()
        });
        let mut has_changed = false;
        for &(number, plain) in lanes.iter() {
            let (lane, k) = (graph.roadmap.lane(number), number as usize);
            let extra = (f64::from(STEP) * (lane.length_at(speed) - lane.length) / usual_lane + 0.5) as u32;
            let [time, price] = plain.map(|plain| plain.saturating_add(extra).min(DEAREST));
            has_changed |= price != graph.prices[k];
            (graph.times[k], graph.prices[k]) = (time, price);
        }
        has_changed
    }
}

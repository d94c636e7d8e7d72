//! How fast tasks arrive, and whether that makes it worth to wait before a long trip.
//!
//! Each new task may lie on the way of a trip that has not begun, or bring another robot there. So a second of waiting
//! saves a share of the trip, in proportion to the arrivals for each robot. The objective says what that second costs.

use alloc::collections::VecDeque;

use crate::config::Config;
use crate::context::Context;
use crate::standing::Standing;
use crate::task::Task;
use crate::time::Time;

/// The rate is measured over this many arrivals. From 4 to 8, routes hardly differ. With more, a stream is noticed late.
const ARRIVALS: usize = 8;
/// The share of a trip that one new task for each robot saves. From 0.05 to 0.1, routes hardly differ.
const SAVING: f64 = 0.05;
/// No task is put off for longer than this many times [`Config::reoffer`]. More would break promise L5.
const LONGEST: u32 = 3;

/// The latest moments at which tasks arrived.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Arrivals(VecDeque<Time>);

impl Arrivals {
    /// Tasks that come together count once: a wave promises no further tasks.
    pub(super) fn note(&mut self, now: Time, config: &Config) {
        if self.0.back().is_none_or(|last| *last + config.gather < now) {
            self.0.push_back(now);
            self.0.drain(..self.0.len().saturating_sub(ARRIVALS));
        }
    }

    /// Returns the arrivals in a second for each of this many robots.
    pub(super) fn rate(&self, robots: usize, now: Time) -> f64 {
        match self.0.len() {
            ARRIVALS => ARRIVALS as f64 / now.since(self.0[0]).as_secs_f64() / robots as f64,
            _ => 0.0,
        }
    }

    /// Returns how many tasks each of this many robots can expect while a task may be put off.
    pub(super) fn expected(&self, robots: usize, cx: &Context<'_>) -> f64 {
        self.rate(robots, cx.now.time) * (cx.config.reoffer * LONGEST).as_secs_f64()
    }
}

/// Returns the length from which the trip to an open task is worth waiting with, at this `rate`. `None` if the task
/// must not wait.
pub(super) fn long_trip(task: &Task, standing: &Standing, rate: f64, cx: &Context<'_>) -> Option<f64> {
    let objective = cx.config.objective.breaking_ties();
    let second = objective.waiting(standing.weight(), standing.haste()) + objective.makespan;
    let is_timeless = task.due().or(task.deadline()).is_none() && task.team().is_empty();
    let is_young = (standing.since..standing.since + cx.config.reoffer * LONGEST).contains(&cx.now.utc);
    let saving = SAVING * rate * objective.travel;
    (is_timeless && is_young && saving > 0.0).then(|| second / saving)
}

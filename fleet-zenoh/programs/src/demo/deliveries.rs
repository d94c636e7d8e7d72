//! `demo --stay`: deliveries that keep coming.

use std::sync::atomic::Ordering;
use std::thread;
use std::time::{Duration, Instant};

use fleet_site::protocol::{GetStatus, Submit, TaskCounts, to_json};
use tracing::warn;

use super::children::Children;
use super::{Demo, LOOK, work};
use crate::ask::AskError;
use crate::say;

/// Time between two submissions. It bounds their rate, however short the ways are.
const PAUSE: Duration = Duration::from_secs(2);

/// Keeps the robots at work until the demo is interrupted. People may halt robots or kill programs meanwhile.
pub(super) fn keep_coming(demo: &Demo, children: &Children) {
    say::milestone(format_args!("deliveries keep coming; Ctrl-C ends the demo"));
    let (mut next, mut due, mut was_answered) = (1, Instant::now(), true);
    while !demo.stop.load(Ordering::Relaxed) {
        if Instant::now() >= due {
            let submitted = submit(demo, next);
            match &submitted {
                Ok(count) => next += count,
                Err(error) if was_answered => warn!("deliveries wait: {error}"),
                Err(_) => {}
            }
            (due, was_answered) = (Instant::now() + PAUSE, submitted.is_ok());
            children.empty_long_logs();
        }
        thread::sleep(LOOK);
    }
}

/// Submits the deliveries that the fleet lacks, from number `first` on, and returns how many. After an error the same
/// numbers come again, which is harmless.
fn submit(demo: &Demo, first: u32) -> Result<u32, AskError> {
    let status = demo.client.request(&GetStatus::default())?;
    // Another orchestrator may not know all tasks.
    let count = if status.leads {
        lacking(&status.tasks, demo.robots)
    } else {
        0
    };
    if count > 0 {
        let deliveries = (first..first + count).map(|k| work::delivery(k, &demo.floor, demo.args.service));
        let answer = demo.client.request(&Submit::new(deliveries.collect()))?;
        if !answer.refused.is_empty() {
            warn!("deliveries were refused: {}", to_json(&answer.refused));
        }
    }
    Ok(count)
}

/// Two tasks for each robot: with fewer, some stay idle while others chain theirs. Tasks of people count too.
fn lacking(tasks: &TaskCounts, robots: usize) -> u32 {
    let unfinished = tasks.submitted + tasks.open + tasks.held + tasks.running;
    (2 * robots).saturating_sub(unfinished) as u32
}

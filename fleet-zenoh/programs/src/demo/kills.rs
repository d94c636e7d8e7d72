//! The orchestrator that leads is killed, and started again.

use std::sync::atomic::Ordering;
use std::thread;
use std::time::{Duration, Instant};

use fleet_site::protocol::Status;

use super::Demo;
use super::children::{self, Children, ORCHESTRATORS};
use super::news::News;
use crate::node;
use crate::setup::Strategy;

/// Tasks that come just after the kill, so that there is something to award.
const TASKS: u32 = 25;
/// How long the next award is waited for.
const AWARD: Duration = Duration::from_secs(30);

/// Kills it once; returns how long it took until another orchestrator awarded a task.
pub(super) fn kill(
    demo: &Demo,
    children: &mut Children,
    news: &News,
    tasks: &mut u32,
) -> Result<Duration, String> {
    let leader = |status: &Status| {
        (0..ORCHESTRATORS).find(|k| status.leads && children::orchestrator(*k) == status.orchestrator)
    };
    let leader = demo.until("an orchestrator leads", children, leader)?;
    let name = children::orchestrator(leader);
    let killed = node::utc().as_secs_f64();
    children.kill_orchestrator(leader)?;
    demo.submit(*tasks..*tasks + TASKS)?;
    *tasks += TASKS;
    // Where robots choose for themselves nobody awards: then it is the next claim that is heard of.
    let what = match demo.args.common.strategy.unwrap_or_default() {
        Strategy::Centralized => "awarded",
        _ => "held",
    };
    let end = Instant::now() + AWARD;
    let awarded = loop {
        if let Some(at) = news.after(what, killed, &name) {
            break at;
        }
        if Instant::now() >= end || demo.stop.load(Ordering::Relaxed) {
            return Err(format!(
                "nobody awarded a task within {} s after {name} was killed",
                AWARD.as_secs()
            ));
        }
        thread::sleep(Duration::from_millis(5));
    };
    children.start_orchestrator(leader)?;
    whole(demo)?;
    Ok(Duration::from_secs_f64((awarded - killed).max(0.0)))
}

/// Waits until the fleet can lose an orchestrator again.
fn whole(demo: &Demo) -> Result<(), String> {
    while Instant::now() < demo.end && !demo.stop.load(Ordering::Relaxed) {
        if is_whole(&demo.statuses()) {
            return Ok(());
        }
        thread::sleep(Duration::from_millis(50));
    }
    Err("the orchestrator that was started again is not ready".to_owned())
}

/// Whether all orchestrators are ready and one leads. An orchestrator answers before it counts towards a majority.
pub(super) fn is_whole(statuses: &[Status]) -> bool {
    let count = |is: fn(&Status) -> bool| statuses.iter().filter(|status| is(status)).count();
    count(Status::is_ready) == ORCHESTRATORS && count(|status| status.leads) == 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_leader_is_killed_while_another_orchestrator_is_still_joining() {
        let status = |leads: bool, ready: bool| {
            let mut status = Status::default();
            (status.leads, status.ready) = (leads, Some(ready));
            status
        };
        let with = |third| is_whole(&[status(true, true), status(false, true), third]);
        assert!(with(status(false, true)));
        assert!(!with(status(false, false)));
        assert!(!with(status(true, true)));
    }
}

//! What a fleet has done in the last day: tasks, waits, and the time of its robots.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::ledger::TaskRecord;
use fleet_core::{Condition, Epoch, Node, Phase, TaskId, Time, UtcTime};
use fleet_site::retirement::Roster;
use serde::{Deserialize, Serialize};

/// The seconds of one period.
const PERIOD: i64 = 300;
/// The seconds that the figures cover at most.
const DAY: i64 = 86_400;
/// After a longer pause, nobody knows what the robots did meanwhile.
const PAUSE: Duration = Duration::from_secs(10);

/// The figures of the last 24 hours, in periods of five minutes. Every witness counts for itself.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Day {
    /// By their first second. A period in which nobody has counted is missing.
    periods: BTreeMap<i64, Period>,
}

#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
struct Period {
    /// For how long the witness has counted.
    seconds: f64,
    done: u32,
    failed: u32,
    /// The tasks at which work has begun, and the sum and the longest of their waits in seconds.
    begun: u32,
    waited: f64,
    longest: f64,
    /// The seconds of all robots together, by what they did.
    busy: f64,
    waiting: f64,
    charging: f64,
    idle: f64,
    away: f64,
}

impl Day {
    /// Takes each period from `other` in which that has counted for longer. So one witness fills the gaps of another.
    pub fn join(&mut self, other: Day) {
        for (start, period) in other.periods {
            let own = self.periods.entry(start).or_default();
            if period.seconds > own.seconds {
                *own = period;
            }
        }
    }

    /// Drops what is older than a day, or from a clock that was ahead.
    pub(crate) fn trim(&mut self, now: UtcTime) {
        let last = start_of_period(now);
        self.periods
            .retain(|start, _| (last - DAY + PERIOD..=last).contains(start));
    }
}

fn start_of_period(moment: UtcTime) -> i64 {
    moment.as_micros().div_euclid(PERIOD * 1_000_000) * PERIOD
}

/// Counts by comparing two looks at a witness. Events would count twice what a witness learns again after a restart.
#[derive(Debug, Default)]
pub(crate) struct Tally {
    pub(crate) day: Day,
    looked: Option<UtcTime>,
    /// The tasks that had not ended then, and whether work at them had begun.
    active: BTreeMap<TaskId, bool>,
}

impl Tally {
    pub(crate) fn look(&mut self, node: &Node, now: Time, utc: UtcTime) {
        if !node.is_ready() {
            return;
        }
        let passed = self.looked.map(|looked| utc.since(looked));
        let looked = self.looked.replace(utc).unwrap_or(utc);
        let mut period = self.day.periods.remove(&start_of_period(utc)).unwrap_or_default();
        let mut active = Vec::new();
        let is_new = |record: &TaskRecord| looked < record.submitted && record.submitted <= utc;
        let is_old = |record: &&TaskRecord| record.state.phase.is_terminal() && !is_new(record);
        // Nearly all records are old ones. To ask each of them for its id would take most of the time.
        let ended = self
            .active
            .keys()
            .filter_map(|id| node.record(*id))
            .filter(is_old);
        for record in node.records().filter(|record| !is_old(record)).chain(ended) {
            let (id, phase) = (record.task.id(), &record.state.phase);
            let had_begun = self.active.get(&id).copied();
            if let Some(had_begun) = had_begun.or(is_new(record).then_some(false)) {
                period.count_task(record, had_begun, utc);
            }
            if !phase.is_terminal() {
                // A journal does not tell whether an owner had begun. Its wait must not count twice.
                let had_owner = || record.state.epoch > Epoch::ZERO || node.has_promised(id);
                let may_have_begun = passed.is_none() && had_owner();
                let has_begun = had_begun == Some(true) || matches!(phase, Phase::Running(_));
                active.push((id, has_begun || may_have_begun));
            }
        }
        self.active = active.into_iter().collect();
        if let Some(passed) = passed.filter(|passed| *passed <= PAUSE) {
            period.count_robots(node, now, passed.as_secs_f64());
        }
        self.day.periods.insert(start_of_period(utc), period);
        self.day.trim(utc);
    }
}

impl Period {
    /// Counts what has become of a task that had not ended at the last look.
    fn count_task(&mut self, record: &TaskRecord, had_begun: bool, now: UtcTime) {
        let phase = &record.state.phase;
        if !had_begun && matches!(phase, Phase::Running(_) | Phase::Done) {
            let ready = record.task.release().unwrap_or_default().max(record.submitted);
            let wait = now.since(ready).as_secs_f64();
            self.begun += 1;
            self.waited += wait;
            self.longest = self.longest.max(wait);
        }
        self.done += u32::from(*phase == Phase::Done);
        self.failed += u32::from(matches!(phase, Phase::Failed(_)));
    }

    fn count_robots(&mut self, node: &Node, now: Time, seconds: f64) {
        self.seconds += seconds;
        let roster = Roster::of(node, now);
        let robots = roster.members().map(|member| member.robot().id());
        for condition in robots.filter_map(|robot| node.condition(now, robot)) {
            *match condition {
                Condition::Travelling | Condition::Working | Condition::Overdue(_) => &mut self.busy,
                Condition::Waiting(_)
                | Condition::WaitingForCharger(_)
                | Condition::WaitingToBegin(_)
                | Condition::Obstructed(_)
                | Condition::Blocked(_) => &mut self.waiting,
                Condition::GoingToCharger | Condition::Charging => &mut self.charging,
                Condition::Idle => &mut self.idle,
                _ => &mut self.away,
            } += seconds;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_witness_that_has_counted_longer_wins_a_period_and_only_a_day_is_kept() {
        let read =
            |periods: &str| serde_json::from_str::<Day>(&format!(r#"{{"periods":{{{periods}}}}}"#)).unwrap();
        let mut day =
            read(r#""0":{"seconds":300,"done":1},"300":{"seconds":20,"done":2},"90000":{"seconds":1}"#);
        day.join(read(
            r#""0":{"seconds":9,"done":3},"300":{"seconds":300,"done":4}"#,
        ));
        day.trim(UtcTime::from_secs(DAY - 1));
        assert_eq!(
            day,
            read(r#""0":{"seconds":300,"done":1},"300":{"seconds":300,"done":4}"#)
        );
        day.trim(UtcTime::from_secs(DAY));
        assert_eq!(day, read(r#""300":{"seconds":300,"done":4}"#));
    }
}

//! Which tasks count as equally urgent.
//!
//! If tasks of one priority were done strictly by age, a robot could choose its next task only among a few, and would
//! drive far for it. So tasks within the [leeway](crate::urgency::PriorityScheme::leeway) of an older one get its urgency.

use super::Facts;
use super::work::Work;
use crate::context::Context;
use crate::ledger::TaskRecord;
use crate::sorted::{SortedMap, SortedSet};
use crate::standing::{Standing, Urgency};
use crate::task::Priority;
use crate::time::Time;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Peers {
    /// When a task of each priority was submitted last, or waited.
    in_use: SortedMap<Priority, Time>,
    /// The greatest urgency of each group of peers.
    leaders: SortedSet<(Priority, Urgency)>,
    /// The urgencies that tasks have, each with their priorities.
    waiting: SortedSet<(Urgency, Priority)>,
}

impl Peers {
    pub(super) fn note(&mut self, priority: Priority, now: Time) {
        self.in_use.insert(priority, now);
    }

    /// Groups the tasks that have not begun, from the most urgent one on.
    pub(super) fn regroup(&mut self, work: &Work<'_>, cx: &Context<'_>) {
        self.in_use
            .retain(|_, latest| cx.now.time < *latest + cx.config.keep);
        self.leaders.clear();
        // Robots order their tasks by urgency, and only the leader can tell them of another one than they work out.
        if !work.facts.leading {
            return;
        }
        let mut all = SortedMap::new();
        let waiting = work.records().filter(|it| !it.task.is_for_later(cx.now.utc));
        for record in waiting.map(|record| work.facts.counted_as(record)) {
            let urgency = cx.scheme.urgency(&record.task, record.submitted, cx.now.utc);
            all.entry((record.task.priority(), urgency)).or_insert(record);
        }
        self.waiting = all
            .keys()
            .map(|(priority, urgency)| (*urgency, *priority))
            .collect();
        self.in_use
            .extend(all.keys().map(|(priority, _)| (*priority, cx.now.time)));
        for (key, record) in all.into_iter().rev() {
            if self.leader(record, key.1, cx).is_none() {
                self.leaders.insert(key);
            }
        }
    }

    fn leader(&self, record: &TaskRecord, urgency: Urgency, cx: &Context<'_>) -> Option<Urgency> {
        let priority = record.task.priority();
        let is_highest = self.in_use.keys().all(|used| *used <= priority);
        let reach = Urgency::new(urgency.value() + cx.scheme.leeway(&record.task, is_highest)).max(urgency);
        let mut leaders = self.leaders.range((priority, urgency)..=(priority, reach));
        // No task passes one of a higher priority in this way.
        let is_passed = |leader: Urgency| {
            let mut between = self
                .waiting
                .range((urgency, Priority::Low)..=(leader, Priority::Critical));
            leader > urgency && between.any(|(_, other)| *other > priority)
        };
        leaders
            .next()
            .map(|(_, leader)| *leader)
            .filter(|leader| !is_passed(*leader))
    }

    /// The standing with which a task is planned and sold.
    pub(super) fn standing(&self, record: &TaskRecord, facts: &Facts, cx: &Context<'_>) -> Standing {
        let mut standing = facts.standing(record, cx);
        standing.urgency = self
            .leader(facts.counted_as(record), standing.urgency, cx)
            .unwrap_or(standing.urgency);
        standing
    }
}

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

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Peers {
    /// The greatest urgency of each group of peers.
    leaders: SortedSet<(Priority, Urgency)>,
}

impl Peers {
    /// Groups the tasks that have not begun, from the most urgent one on.
    pub(super) fn regroup(&mut self, work: &Work<'_>, cx: &Context<'_>) {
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
        for (key, record) in all.into_iter().rev() {
            if self.leader(record, key.1, cx).is_none() {
                self.leaders.insert(key);
            }
        }
    }

    fn leader(&self, record: &TaskRecord, urgency: Urgency, cx: &Context<'_>) -> Option<Urgency> {
        let priority = record.task.priority();
        let reach = Urgency::new(urgency.value() + cx.scheme.leeway(&record.task)).max(urgency);
        let mut leaders = self.leaders.range((priority, urgency)..=(priority, reach));
        leaders.next().map(|(_, leader)| *leader)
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

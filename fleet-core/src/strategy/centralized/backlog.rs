//! How many tasks of a backlog are offered, and which. Robots cannot pick near tasks out of a backlog that they do not
//! see, so the coordinator picks those that continue their routes.

use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::fleet::Fleet;
use crate::context::Context;
use crate::ids::TaskId;
use crate::membership::Member;
use crate::place::Place;
use crate::travel::{Travel, way};

/// After each award the winner prices all its other lots again. More lots than this for one robot are a backlog: offering
/// them all would keep robots and coordinator too busy to renew leases.
const BACKLOG: usize = 1_024;
/// The most lots for one robot while there is a backlog.
const WINDOW: usize = 128;
/// Tasks are picked for so many robots at a time.
const NEEDY: usize = 64;
/// A route is continued among so many near tasks for each task that it gets.
const CHOICE: usize = 8;

/// A task of the backlog, and the metres to it from the end of the route in question.
struct Candidate {
    task: TaskId,
    first: Place,
    last: Place,
    metres: OrderedFloat<f64>,
}

impl Fleet {
    /// Returns how many of the `waiting` tasks the robots can price and take now, beside so many `lots`. `None` without
    /// a backlog.
    pub(super) fn window(&self, waiting: usize, lots: usize, cx: &Context<'_>) -> Option<usize> {
        let limits = &cx.config.limits;
        // In a large fleet, a robot is asked only for a part of the lots.
        let parts = self.members.len().div_ceil(limits.invited).max(1);
        // A backlog is worked off to its end. To offer the rest at once would leave a few robots with long routes.
        let most = if self.has_backlog { WINDOW } else { BACKLOG };
        if waiting + lots <= most * parts {
            return None;
        }
        let loads: Vec<usize> = self.working().map(|member| self.load(member, cx)).collect();
        // Plans stay short, so that several robots can bid for each lot. An idle robot may be able to do only few of
        // the tasks, so then all are offered in turn.
        let free = |length: usize| {
            loads
                .len()
                .saturating_mul(length)
                .saturating_sub(loads.iter().sum())
        };
        let wanted = match loads.contains(&0) {
            true => usize::MAX,
            false => free(limits.plan.div_ceil(2)).max(free(limits.plan).min(lots + self.overtaking(cx))),
        };
        Some(wanted.min(WINDOW * parts).saturating_sub(lots))
    }

    /// The number of queued tasks that would pass a task in some robot's plan.
    fn overtaking(&self, cx: &Context<'_>) -> usize {
        let urgency = |task: &TaskId| {
            self.urgency(*task, cx)
                .filter(|_| !self.is_for_later(*task, cx.now.utc))
        };
        let least = self
            .working()
            .flat_map(|member| &member.holds)
            .filter_map(urgency)
            .min();
        self.tasks
            .queue()
            .keys()
            .filter(|task| urgency(task) > least)
            .count()
    }

    /// The number of a robot's tasks that can begin now.
    fn load(&self, member: &Member, cx: &Context<'_>) -> usize {
        member
            .holds
            .iter()
            .filter(|task| !self.is_for_later(**task, cx.now.utc))
            .count()
    }

    /// Picks `count` of the `tasks` that continue the routes of the robots with the least work. O(tasks x [`NEEDY`]).
    pub(super) fn pick_near(
        &self,
        tasks: impl Iterator<Item = TaskId>,
        count: usize,
        cx: &mut Context<'_>,
    ) -> Vec<TaskId> {
        let candidate = |task| {
            let stops = self.record(task)?.task.stops();
            Some(Candidate {
                task,
                first: stops[0].place,
                last: stops.last()?.place,
                metres: OrderedFloat(0.0),
            })
        };
        let mut all: Vec<Candidate> = tasks.filter_map(candidate).collect();
        let mut picked = 0;
        for (mut end, share) in self.shares(count.min(all.len()), cx) {
            let near = put_nearest_first(&mut all[picked..], share * CHOICE, end, cx.travel);
            for k in 0..share {
                end = put_nearest_first(&mut near[k..], 1, end, cx.travel)[0].last;
            }
            picked += share;
        }
        all.iter().take(count).map(|candidate| candidate.task).collect()
    }

    /// Shares `count` tasks so that the robots' loads become even. Returns where each route ends, and its share.
    fn shares(&self, count: usize, cx: &Context<'_>) -> Vec<(Place, usize)> {
        let mut needy: Vec<(usize, &Member)> = self
            .working()
            .map(|member| (self.load(member, cx), member))
            .collect();
        needy.sort_by_key(|(load, _)| *load);
        let mut shares: Vec<_> = needy
            .iter()
            .take(NEEDY)
            .map(|(_, member)| (member.free(cx.now.time).0, 0))
            .collect();
        for _ in 0..count {
            if let Some(k) = (0..shares.len()).min_by_key(|k| needy[*k].0 + shares[*k].1) {
                shares[k].1 += 1;
            }
        }
        shares.retain(|(_, share)| *share > 0);
        shares
    }
}

/// Moves the `count` tasks that begin nearest to `from` to the front, and returns them.
fn put_nearest_first<'a>(
    tasks: &'a mut [Candidate],
    count: usize,
    from: Place,
    travel: &mut dyn Travel,
) -> &'a mut [Candidate] {
    if tasks.len() <= count {
        return tasks;
    }
    travel.prepare(from);
    for task in tasks.iter_mut() {
        task.metres = way(travel, from, task.first).unwrap_or(f64::INFINITY).into();
    }
    tasks
        .select_nth_unstable_by_key(count, |task| (task.metres, task.task))
        .0
}

//! Which of many open tasks a robot measures and prices: those that it might take next.
//!
//! To price thousands of tasks in each heartbeat would keep a robot's core busy, and it would choose only a few of them.
//! So it ranks them by urgency and by straight lines, which need no map, and prices the best ones.

use alloc::vec::Vec;
use core::cmp::Reverse;
use core::time::Duration;

use ordered_float::OrderedFloat;

use crate::allocate::consensus::Consensus;
use crate::ids::TaskId;
use crate::place::{Place, Point};
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::task::Task;
use crate::time::Time;

/// A robot prices this many tasks. The first half are always the best ones, and the second half is one page of the rest.
const SIZE: usize = 256;
const PAGE: usize = SIZE / 2;

/// Where a task begins, and the straight metres from there through its other stops.
type Sketch = (Place, OrderedFloat<f64>);

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Window {
    /// All tasks that the robot may bid for.
    open: SortedMap<TaskId, Sketch>,
    /// Those that are in the window.
    inside: SortedSet<TaskId>,
    page: usize,
    /// After it has seen all pages in vain, the robot stays on the first one until this time.
    rests_until: Time,
    is_stale: bool,
}

impl Window {
    /// The robot may bid for `task`, and has not measured it as it is now.
    pub(super) fn offer(&mut self, task: &Task) {
        let legs = task
            .stops()
            .windows(2)
            .filter_map(|leg| Some(leg[0].place.point()?.distance(leg[1].place.point()?)));
        self.close(task.id());
        self.open
            .insert(task.id(), (task.stops()[0].place, legs.sum::<f64>().into()));
        self.is_stale = true;
    }

    pub(super) fn close(&mut self, task: TaskId) {
        self.open.remove(&task);
        self.inside.remove(&task);
    }

    /// The robot has moved on, so other tasks may be the nearest. With `has_claimed`, it may be able to do others too.
    pub(super) const fn see_plan(&mut self, has_claimed: bool) {
        self.is_stale = true;
        if has_claimed {
            (self.page, self.rests_until) = (0, Time::ZERO);
        }
    }

    /// The robot has found nothing in the window, perhaps because it can carry none of these loads. Returns whether a
    /// page follows that it has not seen since it began with the first. After the last page, it rests for `pause`.
    pub(super) fn turn_page(&mut self, now: Time, pause: Duration) -> bool {
        if now < self.rests_until {
            return false;
        }
        let page = (self.page + 1) % self.pages();
        if page < self.page {
            self.rests_until = now + pause;
        }
        self.is_stale |= core::mem::replace(&mut self.page, page) != page;
        page > 0
    }

    fn pages(&self) -> usize {
        self.open.len().saturating_sub(PAGE).div_ceil(PAGE).max(1)
    }

    /// Chooses the tasks of the window anew, if that is due, and returns those that have left it and those that have come.
    /// What the robot has chosen or is `advised` to do stays inside.
    pub(super) fn choose(&mut self, consensus: &Consensus, advised: &[TaskId]) -> (Vec<TaskId>, Vec<TaskId>) {
        if !core::mem::take(&mut self.is_stale) || self.inside.len() == self.open.len() {
            return Default::default();
        }
        let mut wanted = self.best(consensus);
        let kept = consensus
            .choices()
            .map(|choice| choice.task)
            .chain(advised.iter().copied());
        wanted.extend(kept.filter(|task| self.open.contains_key(task)));
        let before = core::mem::replace(&mut self.inside, wanted);
        let left = before.difference(&self.inside).copied().collect();
        (left, self.inside.difference(&before).copied().collect())
    }

    fn best(&self, consensus: &Consensus) -> SortedSet<TaskId> {
        if self.open.len() <= SIZE {
            return self.open.keys().copied().collect();
        }
        let ends = consensus.plan().into_iter().flat_map(|plan| {
            let ends = plan.visits().filter(|visit| visit.last).map(|visit| visit.place);
            ends.chain([plan.start().place])
        });
        let ends: Vec<Point> = ends.filter_map(Place::point).collect();
        let (mut ranks, mut best) = (Vec::new(), SortedSet::new());
        for (task, (first, metres)) in &self.open {
            let approaches = ends.iter().filter_map(|end| Some(end.distance(first.point()?)));
            match approaches.reduce(f64::min) {
                Some(approach) => ranks.push((Reverse(consensus.urgency(*task)), metres + approach, *task)),
                // Only the map knows how far a site is.
                None => _ = best.insert(*task),
            }
        }
        ranks.order();
        let mut pages = ranks.chunks(PAGE);
        let pages = pages
            .next()
            .into_iter()
            .chain(pages.nth(self.page % self.pages()));
        best.extend(pages.flatten().map(|(.., task)| *task));
        best
    }
}

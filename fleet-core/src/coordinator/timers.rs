//! What a part of the coordinator looks at again later.

use core::time::Duration;

use crate::ids::{RobotId, TaskId};
use crate::sorted::SortedSet;
use crate::time::Time;

/// The timers of the coordinator's inputs. A timer whose reason has gone does nothing.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Timer {
    /// Offer a task again whose team did not come together.
    Regroup(TaskId),
    /// See whether a robot is lost.
    Silent(RobotId),
    /// See whether an open task has missed its deadline.
    Deadline(TaskId),
    /// Award what had to wait for leases from before the restart.
    Begin,
    /// See whether a task is to be opened again: its owner has not been heard of, or that it is open was not decided.
    Reopen(TaskId),
    /// Tell the other witnesses what people want of robots.
    Services,
    /// See whether all of a team are known by now.
    Team(TaskId),
    /// Tell robots again to stand still, or to go on, that have not confirmed it.
    Halts,
    /// Share the commitments with the other witnesses, and look for stranded loads.
    Commitments,
    /// Offer a task again whose change has not come.
    Changing(TaskId),
}

/// The first whole multiple of `span` after `now`. With it, looking twice sets no second timer.
pub(super) fn next_multiple(now: Time, span: Duration) -> Time {
    let span = span.as_micros().max(1) as u64;
    Time::from_micros((now.as_micros() / span + 1).saturating_mul(span))
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Timers<T>(SortedSet<(Time, T)>);

impl<T: Copy + Ord> Timers<T> {
    pub(super) const fn new() -> Self {
        Timers(SortedSet::new())
    }

    pub(super) fn set(&mut self, at: Time, timer: T) {
        self.0.insert((at, timer));
    }

    /// Sets a timer that sets itself again for as long as it is needed, unless it rings by `at` already. Otherwise each
    /// further cause would start one more chain of such timers.
    pub(super) fn repeat(&mut self, at: Time, timer: T) {
        if !self.0.range(..=(at, timer)).any(|(_, set)| *set == timer) {
            self.set(at, timer);
        }
    }

    /// Forgets all but those that `keep` names.
    pub(super) fn retain(&mut self, keep: impl Fn(&T) -> bool) {
        self.0.retain(|(_, timer)| keep(timer));
    }

    pub(super) fn next(&self) -> Option<Time> {
        self.0.first().map(|(at, _)| *at)
    }

    /// The next timer that is due at `now`.
    pub(super) fn pop(&mut self, now: Time) -> Option<T> {
        let first = *self.0.first().filter(|(at, _)| *at <= now)?;
        self.0.remove(&first);
        Some(first.1)
    }
}

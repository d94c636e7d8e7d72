//! The places at which the robot has heard a majority of the witnesses, and its way back along them.

use alloc::vec::Vec;

use crate::context::Context;
use crate::ids::TaskId;
use crate::place::Place;
use crate::sorted::SortedMap;
use crate::time::Time;
use crate::travel::Travel;

/// The robot keeps the first place, and this many of the latest.
const PLACES: usize = 4;
/// Metres between two places at least. Within half of that, the robot has arrived.
const APART: f64 = 5.0;
/// The most tasks that it remembers to be out of reach.
const TASKS: usize = 1_024;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Trail {
    /// The oldest first.
    places: Vec<Place>,
    /// A place counts only if a majority is still heard a while later: silence is noticed late.
    unproven: Option<(Place, Time)>,
    /// Since when the robot has waited: for a majority, or at the place that it was sent to.
    waits: Option<Time>,
    /// The tasks on which it has lost the link: how often, and until when it leaves them to others.
    out_of_reach: SortedMap<TaskId, (u32, Time)>,
}

impl Trail {
    pub(super) fn note_link(&mut self, here: Place, cx: &mut Context<'_>) {
        let now = cx.now.time;
        self.waits = None;
        let (place, since) = *self.unproven.get_or_insert((here, now));
        if now.since(since) <= cx.config.suspicion + cx.config.heartbeat {
            return;
        }
        self.unproven = None;
        // On the way back, the places beyond this one are of no use.
        if let Some(near) = self
            .places
            .iter()
            .position(|known| is_within(*known, place, APART, cx))
        {
            return self.places.truncate(near + 1);
        }
        self.places.push(place);
        if self.places.len() > PLACES + 1 {
            self.places.remove(1);
        }
    }

    /// Where a robot that is idle without a link should be. If nobody is heard there either, the others have moved on.
    pub(super) fn goal(&mut self, here: Place, cx: &mut Context<'_>) -> Option<Place> {
        let (now, last) = (cx.now.time, *self.places.last()?);
        self.unproven = None;
        if !is_within(here, last, APART / 2.0, cx) {
            self.waits = None;
            return Some(last);
        }
        if now.since(*self.waits.get_or_insert(now)) > cx.config.suspicion && self.places.len() > 1 {
            self.places.pop();
        }
        None
    }

    /// The robot has lost the lease of the task that it was driving to. Each time, it waits twice as long before another try.
    pub(super) fn note_loss(&mut self, task: TaskId, cx: &Context<'_>) {
        if self.places.is_empty() {
            return;
        }
        if self.out_of_reach.len() >= TASKS {
            self.out_of_reach.pop_first();
        }
        let (losses, until) = self.out_of_reach.entry(task).or_default();
        *until = cx.now.time + cx.config.reoffer * (16 << (*losses).min(6));
        *losses += 1;
    }

    pub(super) fn bars(&self, task: TaskId, now: Time) -> bool {
        self.out_of_reach
            .get(&task)
            .is_some_and(|(_, until)| now < *until)
    }
}

fn is_within(one: Place, other: Place, metres: f64, cx: &mut Context<'_>) -> bool {
    cx.travel.distance(one, other).is_some_and(|way| way <= metres)
}

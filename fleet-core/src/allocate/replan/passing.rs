//! Tasks that lie on the way. A route that was filled a while ago would lead its robot past those that have come since.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::Replanner;
use super::backlog::{Backlog, Class, Entry};
use super::nearest::{Candidates, is_able};
use crate::place::Place;
use crate::travel::{HeldUp, Travel, way};

/// A detour is short if it is below this share of the mean way to a task. In a good tour, one more stop adds half a
/// leg. From 0.4 to 1, routes hardly differ.
const DETOUR: f64 = 0.5;

/// The way to a planned task.
#[derive(Clone, Copy)]
struct Leg {
    from: Place,
    to: Place,
    metres: f64,
    seat: usize,
}

/// The look for candidates with a short detour, on the legs to the planned tasks of the same class.
#[derive(Clone)]
pub(super) struct Detours {
    legs: VecDeque<Leg>,
    most: f64,
    /// The robot and the candidate of each short detour.
    pub(super) found: VecDeque<(usize, usize)>,
}

impl Detours {
    pub(super) fn new(plan: &Replanner, candidates: &Candidates, travel: &mut HeldUp<'_>) -> Self {
        let legs = plan.legs(candidates.entries[0].class, &candidates.backlog, travel);
        Detours {
            most: DETOUR * legs.iter().map(|leg| leg.metres).sum::<f64>() / legs.len() as f64,
            legs: legs.into(),
            found: VecDeque::new(),
        }
    }

    /// Looks at the next leg. Returns `false` if there is none.
    pub(super) fn look(
        &mut self,
        plan: &Replanner,
        candidates: &Candidates,
        travel: &mut HeldUp<'_>,
    ) -> bool {
        let Some(leg) = self.legs.pop_front() else {
            return false;
        };
        let suits = |entry: &Entry| is_able(&plan.seats[leg.seat].robot, &entry.one);
        let task = candidates.between(leg.from, leg.to, leg.metres + self.most, suits, travel);
        self.found.extend(task.map(|task| (leg.seat, task)));
        true
    }
}

impl Replanner {
    /// Returns the ways to the planned tasks of one class, route by route.
    fn legs<T: Travel + ?Sized>(&self, class: Class, backlog: &Backlog, travel: &mut T) -> Vec<Leg> {
        let mut legs = Vec::new();
        for (seat, schedule) in self.seats.iter().map(|seat| &seat.schedule).enumerate() {
            let mut last = schedule.start().place;
            for known in schedule.keys().map(|key| &self.tasks[&key]) {
                let (from, to) = (core::mem::replace(&mut last, known.job.last()), known.job.first());
                if backlog.class_of(&known.task, known.job.urgency()) == class {
                    legs.extend(way(travel, from, to).map(|metres| Leg {
                        from,
                        to,
                        metres,
                        seat,
                    }));
                }
            }
        }
        legs
    }
}

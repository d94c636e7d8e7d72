//! Tasks that lie on the way. A route that was filled a while ago would lead its robot past those that have come since.

use alloc::vec::Vec;

use super::Replanner;
use super::backlog::{Backlog, Class, Entry};
use super::nearest::{Candidates, is_able};
use crate::place::Place;
use crate::travel::{Travel, way};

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

impl Replanner {
    /// Returns the robots and `candidates` for which the detour is short, on a leg to a task of the same class.
    pub(super) fn on_the_way<T: Travel + ?Sized>(
        &self,
        candidates: &Candidates<'_>,
        travel: &mut T,
    ) -> Vec<(usize, usize)> {
        let legs = self.legs(candidates.entries[0].class, candidates.backlog, travel);
        let most = DETOUR * legs.iter().map(|leg| leg.metres).sum::<f64>() / legs.len() as f64;
        let find = |leg: &Leg| {
            let suits = |entry: &Entry| is_able(&self.seats[leg.seat].robot, &entry.one);
            Some((
                leg.seat,
                candidates.between(leg.from, leg.to, leg.metres + most, suits, travel)?,
            ))
        };
        legs.iter().filter_map(find).collect()
    }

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

//! Resources in the simulator: bodies that ask before they drive, storms with resources, and their promises.

mod checks;
mod draw;
mod waits;
mod watched;

pub use checks::COVERED_RESOURCES;
pub(super) use checks::Checks;
pub(super) use watched::Sighting;

use super::happening::Observer;
use super::world::{Sim, SimEvent};
use crate::resource::{Change, Move, Purpose};

impl Sim {
    /// A body stands and asks its node how to go on.
    pub(super) fn guide(&mut self, slot: usize, observer: &mut dyn Observer) {
        let Some(body) = &self.slots[slot].body else {
            return;
        };
        let (goal, turn, task, before) = (body.goal(), body.turn, body.task(), body.doing());
        let answer = self.with(slot, observer, |node, now, travel| {
            node.next_move(now, goal, travel)
        });
        // An event of that call may have given the body another goal.
        let body = self.slots[slot].body.as_mut().filter(|body| body.turn == turn);
        let (Some(answer), Some(body)) = (answer, body) else {
            return;
        };
        let was_blocked = body.is_blocked();
        match (body.follow(&answer, self.now, &mut *self.travel), task) {
            (false, Some(task)) => self.no_way(slot, task, observer),
            _ if answer == Move::Wait && was_blocked && body.doing() == before => self.plan_milestone(slot),
            _ => self.show(slot, observer),
        }
    }

    pub(super) fn obey_resource(
        &mut self,
        slot: usize,
        purpose: &Purpose,
        change: &Change,
        observer: &mut dyn Observer,
    ) {
        let Some(body) = self.slots[slot].body.as_mut() else {
            return;
        };
        match (purpose, change) {
            (Purpose::Way | Purpose::Charging, Change::Lost) => {
                body.halt(self.now);
                self.show(slot, observer);
            }
            (Purpose::Way, Change::Granted(_)) if body.ask_again(self.now) => self.plan_milestone(slot),
            _ => {}
        }
    }

    /// Enters when the body in this place comes to the end of what it does.
    pub(super) fn plan_milestone(&mut self, robot: usize) {
        if let Some(body) = self.slots[robot]
            .body
            .as_ref()
            .filter(|body| body.next() < crate::time::Time::NEVER)
        {
            self.agenda.enter(
                body.next(),
                SimEvent::Body {
                    robot,
                    turn: body.turn,
                },
            );
        }
    }
}

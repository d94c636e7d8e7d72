//! Makes the vehicle ready for a new order.

use super::Vehicle;
use crate::ids::Id;
use crate::state::{Position, State};

/// Why a command cannot go on.
pub(super) enum Problem {
    /// A new order may help.
    Setback(String),
    /// Another way may help.
    Blocked(String),
    Failure(String),
    /// Nobody knows how much of the work is done.
    Doubt(String),
}

impl Vehicle {
    /// Returns where the vehicle is, if it can take a new order that moves it. Otherwise takes the next step to that.
    pub(super) fn make_ready(&mut self, state: &State) -> Option<Position> {
        let here = self.layout.position(state)?;
        if self.orders.is_waiting()
            || self.orders.is_unsure()
            || !self.brake.clear(state, &self.orders, &mut self.link)
        {
            return None;
        }
        // Only from an order of ours does the next process learn that another may be on its way, and that the vehicle has not restarted.
        if Id::read(&state.order).is_none() {
            self.stay(state, &here);
            return None;
        }
        Some(here)
    }

    pub(super) fn stay(&mut self, state: &State, here: &Position) {
        let start = self.layout.start_to_stay(state, here, &mut self.link.ids);
        self.orders.stay(start);
        self.listed = state.actions.len();
    }
}

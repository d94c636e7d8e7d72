//! Brings a vehicle to a stand: by a pause where that must be at once, and by a cancel to end its base.

use std::time::Duration;

use crate::ids::{Id, Kind};
use crate::link::{Link, Sent};
use crate::orders::Orders;
use crate::state::{ActionState, State, Status};

/// This many requests for a pause stay without effect before the order is cancelled instead.
const PAUSES: u32 = 2;
/// A vehicle may list the first node of its order for this long. Some list it until they leave it, and need a cancel.
const FIRST_NODE: Duration = Duration::from_secs(2);

#[derive(Default, Debug)]
pub(crate) struct Brake {
    /// Whether fleet control has asked for a pause. It ends no other: that could be a person's.
    pub(crate) has_paused: bool,
    is_pause_shown: bool,
    pause: Sent,
    resume: Sent,
    cancel: Sent,
    uncharge: Sent,
}

/// What the robot allows a vehicle that must stop.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Leave {
    /// Whether it may go on to its next node, or finish its work.
    pub(crate) may_move: bool,
    /// Whether it must stand at once.
    pub(crate) must_pause: bool,
    pub(crate) ends_work: bool,
}

impl Brake {
    /// Takes over the pause of an earlier process, if the vehicle still lists it.
    pub(crate) fn adopt(&mut self, state: &State) {
        let count = |kind| {
            let is_it = |it: &&ActionState| it.status == Status::Finished && kind_of(it) == Some(kind);
            state.all_actions().filter(is_it).count()
        };
        self.has_paused |= state.is_paused && count(Kind::StartPause) > count(Kind::StopPause);
    }

    /// Forgets the gateway's pause when the vehicle has resumed. A later pause may be a person's, and must stay.
    pub(crate) fn handle_state(&mut self, state: &State) {
        if self.is_pause_shown && !state.is_paused {
            self.forget_pause();
        }
        self.is_pause_shown = self.has_paused && state.is_paused;
    }

    /// Returns whether the vehicle stands, and nothing that it has been sent can move it.
    pub(crate) fn stop(&mut self, state: &State, leave: Leave, orders: &mut Orders, link: &mut Link) -> bool {
        orders.close(link.now);
        let (is_working, shows_order) = (orders.record.is_working(), state.has_base() || acts(state));
        let is_active = shows_order || is_working;
        // A vehicle that reports only nodes must drive on to one, or nobody would know where it stands.
        let keeps_base = state.position.is_none() && state.has_base();
        if !state.is_automatic() {
            // After an intervention the vehicle would go on with its order, before a pause could reach it.
            if shows_order && !keeps_base && (!is_working || leave.ends_work) {
                self.cancel(state, link);
            }
            if !state.is_paused && link.is_due(self.pause) {
                self.forget_pause();
            }
            return !is_active && !orders.is_unsure();
        }
        let can_pause = link.dialect.pause && (self.pause.times <= PAUSES || state.is_paused);
        // A gateway that dies during its pause leaves that to a person, so a takeover alone causes none.
        let pauses =
            leave.must_pause && can_pause && (is_active || orders.has_own_doubt() && !state.is_charging);
        if pauses && !state.is_paused {
            self.pause = link.repeat_instant(self.pause, Kind::StartPause, "startPause");
            self.has_paused = true;
        }
        let keeps_work = is_working && !leave.ends_work && (can_pause || !leave.must_pause);
        if shows_order && !keeps_work && !keeps_base && (!pauses || state.is_paused) {
            self.cancel(state, link);
        }
        if orders.is_unsure() {
            return false;
        }
        if !is_active || leave.may_move {
            self.end_pause(state, link);
        }
        !is_active && !self.has_paused && !self.is_cancelling(state, link)
    }

    /// Returns whether the vehicle, which stands, can take a new order. Ends the order or the charge that is in the way.
    pub(crate) fn clear(&mut self, state: &State, orders: &Orders, link: &mut Link) -> bool {
        if !state.nodes.is_empty() || acts(state) {
            if link.has_received_for(orders.confirmed, FIRST_NODE) {
                self.cancel(state, link);
            }
            return false;
        }
        if state.is_charging {
            self.uncharge = link.repeat_instant(self.uncharge, Kind::Instant, "stopCharging");
            return false;
        }
        let is_clear = !self.is_cancelling(state, link);
        if is_clear {
            (self.cancel, self.uncharge) = Default::default();
        }
        is_clear
    }

    /// Returns whether the vehicle has been asked this many `times` in vain to end its order or its charge, and counts anew then.
    pub(crate) fn take_refusals(&mut self, times: u32) -> bool {
        let has_refused = self.cancel.times.max(self.uncharge.times) >= times;
        if has_refused {
            (self.cancel, self.uncharge) = Default::default();
        }
        has_refused
    }

    fn cancel(&mut self, state: &State, link: &mut Link) {
        if !self.is_cancelling(state, link) {
            self.cancel = link.repeat_instant(self.cancel, Kind::Cancel, "cancelOrder");
            // A vehicle that ends its order only at a node cannot get there while it is paused.
            self.cancel.times *= u32::from(!state.is_paused);
        }
    }

    /// A new order could overtake a cancel that has not ended. But some vehicles never list its end.
    fn is_cancelling(&self, state: &State, link: &Link) -> bool {
        let runs = |action: &ActionState| kind_of(action) == Some(Kind::Cancel) && !action.status.has_ended();
        state.all_actions().any(runs) && (state.is_driving || acts(state) || !link.is_due(self.cancel))
    }

    fn end_pause(&mut self, state: &State, link: &mut Link) {
        if self.has_paused && state.is_paused {
            self.resume = link.repeat_instant(self.resume, Kind::StopPause, "stopPause");
        } else if link.is_due(self.pause) {
            self.forget_pause();
        }
    }

    fn forget_pause(&mut self) {
        (self.has_paused, self.pause, self.resume) = Default::default();
    }
}

fn kind_of(action: &ActionState) -> Option<Kind> {
    Id::read(&action.id).map(|id| id.kind)
}

/// Whether an action of an order, ours or another's, has not ended.
pub(crate) fn acts(state: &State) -> bool {
    let is_of_order = |action: &&ActionState| matches!(kind_of(action), None | Some(Kind::Work | Kind::Part));
    let mut of_order = state.actions.iter().filter(is_of_order);
    of_order.any(|action| !action.status.has_ended())
}

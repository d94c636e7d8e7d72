//! How the vehicle's latest work has ended, as its states and the ids of its orders show.

use std::time::Duration;

use fleet_core::Time;
use fleet_core::drive::Outcome;
use fleet_core::planted::{self, Bug};

use crate::ids::{Id, Kind};
use crate::state::{ActionState, State, Status};

/// Work that the vehicle has accepted, and does not list for this long, has no known end.
const UNLISTED: Duration = Duration::from_secs(5);

#[derive(Default, Debug)]
pub(crate) struct Record {
    pub(super) latest: Latest,
    work: Option<Work>,
    /// The id of a failed action that has left the number of loads as it was, and that number.
    failed: Option<(String, usize)>,
    /// What the vehicle has said of its latest work that has ended.
    pub(crate) report: String,
}

/// The latest work that was announced or released. No other was released since, unless its outcome is unknown.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Latest {
    pub(super) tag: u64,
    pub(super) outcome: Outcome,
}

impl Default for Latest {
    fn default() -> Self {
        Latest {
            tag: 0,
            outcome: Outcome::Unknown,
        }
    }
}

impl Latest {
    pub(super) const fn outcome_of(self, tag: u64) -> Outcome {
        match self.outcome {
            Outcome::Done if self.tag != tag => Outcome::NotDone,
            outcome => outcome,
        }
    }
}

/// The latest work, while it may go on.
#[derive(Debug)]
struct Work {
    order: String,
    /// When a state has last shown it. `None` until the vehicle has accepted its order.
    shown: Option<Time>,
    loads: Option<usize>,
}

impl Record {
    pub(crate) const fn is_working(&self) -> bool {
        self.work.is_some()
    }

    pub(crate) const fn is_latest(&self, tag: u64) -> bool {
        self.latest.tag == tag
    }

    /// Whether another process would read something else from `state`.
    pub(crate) fn is_hidden(&self, state: &State) -> bool {
        let read = in_order_id(state).unwrap_or_default();
        listed_work(state).is_none() && read.outcome_of(self.latest.tag) != self.latest.outcome
    }

    /// The work with this `tag` is about to be sent in `order`.
    pub(super) fn release(&mut self, tag: u64, order: String, state: &State) {
        self.announce(tag);
        self.work = Some(Work {
            order,
            shown: None,
            loads: state.loads,
        });
        self.report.clear();
    }

    pub(super) const fn announce(&mut self, tag: u64) {
        let outcome = Outcome::NotDone;
        self.latest = Latest { tag, outcome };
    }

    /// No order is on its way any more, so work that the vehicle has not accepted is not done.
    pub(super) fn drop_unaccepted(&mut self) {
        self.work.take_if(|work| work.shown.is_none());
    }

    /// Returns whether `state` is the first to show the order of the work.
    pub(super) fn note_acceptance(&mut self, state: &State, now: Time) -> bool {
        let work = self.work.as_mut();
        let new = work.filter(|work| work.shown.is_none() && work.order == state.order);
        new.map(|work| work.shown = Some(now)).is_some()
    }

    /// The vehicle has an order that this process did not expect. Only after a new link can another process have sent it.
    pub(super) fn follow_other_order(&mut self, state: &State, is_link_new: bool) {
        if self.work.as_ref().is_some_and(|work| work.order == state.order) {
            return;
        }
        let is_in_doubt = match in_order_id(state) {
            Some(latest) if is_link_new => return (self.latest, self.work) = (latest, None),
            // The order is late, and so is the outcome in its id.
            Some(_) => self.work.take_if(|work| work.shown.is_some()).is_some(),
            None => self.work.take().is_some() || is_link_new || Id::read(&state.order).is_some(),
        };
        if is_in_doubt {
            self.latest.outcome = match planted::is(Bug::ForgottenIsUndone) {
                true => Outcome::NotDone,
                false => Outcome::Unknown,
            };
        }
    }

    pub(super) fn read(&mut self, state: &State, now: Time) {
        let Some((tag, action)) = listed_work(state) else {
            let is_lost = |work: &mut Work| work.shown.is_some_and(|shown| now > shown + UNLISTED);
            if self.work.take_if(is_lost).is_some() {
                self.latest.outcome = Outcome::Unknown;
            }
            return;
        };
        // The state is older than the order of the next work.
        if self.work.as_ref().is_some_and(|work| work.order != state.order) {
            return;
        }
        let before = self.work.as_ref().map(|work| work.loads);
        let loads = before.unwrap_or(state.loads);
        let outcome = match action.status {
            Status::Finished => Outcome::Done,
            Status::Failed => {
                if before.is_some() && state.is_automatic() {
                    self.failed = loads.map(|loads| (action.id.clone(), loads));
                }
                // Only a process that has seen the loads before can know. A person may finish the work by hand.
                let is_as_before =
                    |(id, loads): &(String, usize)| *id == action.id && Some(*loads) == state.loads;
                self.failed = self.failed.take().filter(is_as_before);
                self.failed
                    .as_ref()
                    .map_or(Outcome::Unknown, |_| Outcome::NotDone)
            }
            Status::Waiting | Status::Open | Status::Retriable => {
                let (order, shown) = (state.order.clone(), Some(now));
                (self.work, self.latest.tag) = (Some(Work { order, shown, loads }), tag);
                return;
            }
        };
        let error = state
            .error_about(&action.id)
            .filter(|_| action.status == Status::Failed);
        self.report = error.unwrap_or(&action.result).to_owned();
        (self.latest, self.work) = (Latest { tag, outcome }, None);
    }
}

/// The work of the vehicle's present order, and its tag. Some vehicles also list that of earlier orders.
pub(crate) fn listed_work(state: &State) -> Option<(u64, &ActionState)> {
    let order = Id::read(&state.order).filter(|id| matches!(id.kind, Kind::Order(_)))?;
    state.actions.iter().find_map(|action| {
        // Counts repeat. Only earlier builds have another tag in the order, since they add the work by an update.
        let is_its = |id: &Id| id.count == order.count && (id.tag == order.tag || state.update > 0);
        let id = Id::read(&action.id).filter(|id| id.kind == Kind::Work && is_its(id))?;
        Some((id.tag, action))
    })
}

/// What the id of the order says. An order of an earlier build has got no work as long as it has its horizon.
fn in_order_id(state: &State) -> Option<Latest> {
    let Id { kind, tag, .. } = Id::read(&state.order)?;
    match kind {
        Kind::Plain(outcome) => Some(Latest { tag, outcome }),
        Kind::Order(outcome) if state.nodes.iter().any(|node| !node.is_released) => {
            Some(Latest { tag, outcome })
        }
        _ => None,
    }
}

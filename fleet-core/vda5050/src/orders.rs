//! The order that the vehicle has, the one message that it has not confirmed, and the record of its work.

use std::time::Duration;

use fleet_core::Time;
use fleet_core::drive::Outcome;
use fleet_core::planted::{self, Bug};

use crate::ids::{Id, Kind};
use crate::layout::Layout;
use crate::link::{Link, Sent};
use crate::message::{Action, Hop, Node, Order};
use crate::state::{ActionState, State, Status};

/// A message that so many later states do not show counts as refused.
const REPEATS: u32 = 5;
/// Released work that the vehicle does not list for so long has no known end.
const UNLISTED: Duration = Duration::from_secs(5);

#[derive(Default, Debug)]
pub(crate) struct Orders {
    /// The order of the latest state. `None` before the first.
    seen: Option<String>,
    /// The highest update of that order that this process has sent.
    sent: u32,
    /// Whether another process may have commanded the vehicle since that state.
    is_link_new: bool,
    open: Option<Open>,
    pending: Option<Pending>,
    record: Record,
    work: Option<Work>,
    /// The id of a failed action that has left the number of loads as it was, and that number.
    failed: Option<(String, usize)>,
    /// What the vehicle has said of its latest work that has ended.
    pub(crate) report: String,
}

/// An order that can take updates.
#[derive(Debug)]
pub(crate) struct Open {
    id: String,
    update: u32,
    pub(crate) end: Node,
    pub(crate) sequence: u32,
}

#[derive(Debug)]
struct Pending {
    order: Order,
    purpose: Purpose,
    sent: Sent,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Purpose {
    Opening,
    Drive,
    /// An action where the vehicle stands. It ends the order.
    Act,
    Barrier,
}

/// The latest work that was announced or released. No other was released since, unless its outcome is unknown.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Record {
    tag: u64,
    outcome: Outcome,
}

impl Default for Record {
    fn default() -> Self {
        Record {
            tag: 0,
            outcome: Outcome::Unknown,
        }
    }
}

/// The work of the record, while it may go on.
#[derive(Debug)]
struct Work {
    /// The update that releases it, until the vehicle has shown that.
    update: Option<u32>,
    listed: Time,
    loads: Option<usize>,
}

/// Reading states.
impl Orders {
    pub(crate) const fn handle_connected(&mut self) {
        self.is_link_new = true;
    }

    /// Returns whether the vehicle may do something that this process has not ordered.
    pub(crate) fn handle_state(&mut self, state: &State, layout: &Layout, link: &mut Link) -> bool {
        let is_same = self.seen.as_ref() == Some(&state.order);
        if let Some(work) = self
            .work
            .as_mut()
            .filter(|work| is_same && work.update == Some(state.update))
        {
            (work.update, work.listed) = (None, link.now);
        }
        let is_shown = |it: &mut Pending| (&it.order.id, it.order.update) == (&state.order, state.update);
        let mut is_strange = self.is_link_new;
        if let Some(Pending { order, purpose, .. }) = self.pending.take_if(is_shown).filter(|_| !is_strange) {
            let (end, sequence) = order.end();
            (self.seen, self.sent) = (Some(order.id.clone()), order.update);
            self.open = (purpose != Purpose::Act).then_some(Open {
                id: order.id,
                update: order.update,
                end,
                sequence,
            });
        } else if is_strange || !is_same {
            is_strange = true;
            self.adopt(state, is_same && state.update <= self.sent, layout, link);
        } else if self.open.as_ref().is_some_and(|open| open.update != state.update) {
            // The update that a barrier was to keep out has come first.
            (self.open, self.pending) = (None, None);
        }
        self.read_work(state, link.now);
        is_strange
    }

    fn adopt(&mut self, state: &State, is_as_left: bool, layout: &Layout, link: &mut Link) {
        if !is_as_left {
            let is_in_doubt = self.work.take().is_some() || self.is_link_new;
            self.record = match told_record(state) {
                Some(record) => record,
                None if planted::is(Bug::ForgottenIsUndone) => self.record.with(Outcome::NotDone),
                None if is_in_doubt => self.record.with(Outcome::Unknown),
                None => self.record,
            };
            self.sent = state.update;
        }
        (self.seen, self.is_link_new) = (Some(state.order.clone()), false);
        (self.open, self.pending) = (None, None);
        // An update may still be on its way, unless the order has ended with its work.
        if Id::read(&state.order).is_some() && listed_work(state).is_none() {
            let (end, sequence) = layout.end_of_base(state);
            self.open = Some(Open {
                id: state.order.clone(),
                update: state.update,
                end,
                sequence,
            });
            self.raise_barrier(link);
        }
    }

    fn read_work(&mut self, state: &State, now: Time) {
        let Some((tag, action)) = listed_work(state) else {
            let is_over = |work: &mut Work| work.update.is_some() || now > work.listed + UNLISTED;
            if let Some(work) = self.work.take_if(|work| self.pending.is_none() && is_over(work)) {
                let outcome = work.update.map_or(Outcome::Unknown, |_| Outcome::NotDone);
                self.record = self.record.with(outcome);
            }
            return;
        };
        self.open = None;
        self.pending
            .take_if(|pending| pending.purpose != Purpose::Opening);
        let before = self.work.as_ref().map(|work| work.loads);
        let loads = before.unwrap_or(state.loads);
        let outcome = match action.status {
            Status::Finished => Outcome::Done,
            Status::Failed => {
                if before.is_some() && state.is_automatic() {
                    self.failed = Some((action.id.clone(), loads.unwrap_or(0)));
                }
                // Only a process that has seen the loads before can tell. A person may finish the work by hand.
                let is_as_before =
                    |(id, loads): &(String, usize)| *id == action.id && *loads == state.loads.unwrap_or(0);
                self.failed = self.failed.take().filter(is_as_before);
                self.failed
                    .as_ref()
                    .map_or(Outcome::Unknown, |_| Outcome::NotDone)
            }
            Status::Open | Status::Retriable => {
                let (update, listed) = (None, now);
                (self.work, self.record.tag) = (
                    Some(Work {
                        update,
                        listed,
                        loads,
                    }),
                    tag,
                );
                return;
            }
        };
        let error = state
            .error_about(&action.id)
            .filter(|_| action.status == Status::Failed);
        self.report = error.unwrap_or(&action.result).to_owned();
        (self.record, self.work) = (Record { tag, outcome }, None);
    }
}

/// How things stand.
impl Orders {
    /// The order that can take an update now.
    pub(crate) fn open(&self) -> Option<&Open> {
        self.open.as_ref().filter(|_| self.pending.is_none())
    }

    pub(crate) const fn is_waiting(&self) -> bool {
        self.pending.is_some()
    }

    /// Whether a message that moves the vehicle may be on its way.
    pub(crate) fn is_unsure(&self) -> bool {
        self.pending
            .as_ref()
            .is_some_and(|it| it.purpose != Purpose::Opening)
    }

    pub(crate) const fn is_working(&self) -> bool {
        self.work.is_some()
    }

    /// How the work with this tag has ended. `None` while that can change.
    pub(crate) fn outcome(&self, tag: u64) -> Option<Outcome> {
        let is_settled = self.seen.is_some() && !self.is_link_new && !self.is_unsure() && !self.is_working();
        is_settled.then_some(match self.record.outcome {
            Outcome::Done if self.record.tag != tag => Outcome::NotDone,
            outcome => outcome,
        })
    }

    /// Whether the record is of this work.
    pub(crate) const fn is_latest(&self, tag: u64) -> bool {
        self.record.tag == tag
    }

    /// Whether another process could not read the record from `state`.
    pub(crate) fn is_record_hidden(&self, state: &State) -> bool {
        self.record.outcome != Outcome::Unknown && told_record(state).is_none()
    }
}

/// Sending.
impl Orders {
    /// The present order takes no more updates.
    pub(crate) fn close(&mut self, link: &mut Link) {
        self.take_back(link);
        if !self.is_unsure() {
            self.open = None;
        }
    }

    /// The robot has committed to this work, and the witnesses know how all earlier work has ended.
    pub(crate) fn announce(&mut self, tag: u64) {
        if self.outcome(tag).is_some() && !self.is_latest(tag) {
            let outcome = Outcome::NotDone;
            self.record = Record { tag, outcome };
        }
    }

    /// Begins a new order at the node where the vehicle stands.
    pub(crate) fn begin(&mut self, start: Node, link: &mut Link) {
        let id = Id::write(
            Kind::Order(self.record.outcome),
            self.record.tag,
            link.ids.count(),
        );
        let order = Order {
            id,
            update: 0,
            horizon: vec![Hop::stay(link.ids.next(Kind::Part), &start)],
            start,
            sequence: 0,
            base: Vec::new(),
        };
        self.pending = Some(Pending::new(order, Purpose::Opening));
    }

    /// Releases more of the way.
    pub(crate) fn drive(&mut self, base: Vec<Hop>, mut horizon: Vec<Hop>, link: &mut Link) {
        let last = horizon.last().or(base.last()).map(|hop| hop.to.clone());
        horizon.extend(last.map(|last| Hop::stay(link.ids.next(Kind::Part), &last)));
        self.update(1, base, horizon, Purpose::Drive);
    }

    /// Releases an action where the vehicle stands. With a `tag` it is the work of a task. Returns its id.
    pub(crate) fn act(
        &mut self,
        mut action: Action,
        tag: Option<u64>,
        state: &State,
        link: &mut Link,
    ) -> String {
        let Some(open) = &self.open else {
            return String::new();
        };
        let count = Id::read(&open.id).map_or(0, |id| id.count);
        action.id = tag.map_or_else(
            || link.ids.next(Kind::Part),
            |tag| Id::write(Kind::Work, tag, count),
        );
        if let Some(tag) = tag {
            let (update, listed, loads) = (Some(open.update.saturating_add(1)), link.now, state.loads);
            (self.work, self.record.tag) = (
                Some(Work {
                    update,
                    listed,
                    loads,
                }),
                tag,
            );
            self.report.clear();
        }
        let (id, mut hop) = (action.id.clone(), Hop::stay(link.ids.next(Kind::Part), &open.end));
        hop.on_node.push(action);
        self.update(1, vec![hop], Vec::new(), Purpose::Act);
        id
    }

    /// Makes sure that no update takes effect that the vehicle has not accepted yet.
    pub(crate) fn take_back(&mut self, link: &mut Link) {
        let moves = |pending: &mut Pending| matches!(pending.purpose, Purpose::Drive | Purpose::Act);
        if self
            .pending
            .take_if(moves)
            .is_some_and(|pending| pending.sent.times > 0)
        {
            self.raise_barrier(link);
        }
    }

    /// Sends or repeats the message that waits. Returns its purpose and the vehicle's reason if it counts as refused.
    pub(crate) fn send(
        &mut self,
        state: &State,
        may_order: bool,
        link: &mut Link,
    ) -> Option<(Purpose, String)> {
        let pending = self
            .pending
            .as_mut()
            .filter(|it| may_order || it.purpose == Purpose::Barrier)?;
        if pending.sent.times < REPEATS || !link.is_due(pending.sent) {
            pending.sent = link.repeat_order(pending.sent, &pending.order);
            return None;
        }
        let (purpose, last) = (pending.purpose, state.errors.last().map(|it| it.text.as_str()));
        let reason = state
            .error_about(&pending.order.id)
            .or(last)
            .unwrap_or("it gives no reason");
        match purpose {
            Purpose::Drive | Purpose::Act => self.take_back(link),
            Purpose::Opening | Purpose::Barrier => (self.open, self.pending) = (None, None),
        }
        Some((purpose, reason.to_owned()))
    }

    fn raise_barrier(&mut self, link: &mut Link) {
        if let Some(open) = self.open.as_ref().filter(|_| !planted::is(Bug::NoBarrier)) {
            let horizon = vec![Hop::stay(link.ids.next(Kind::Part), &open.end)];
            self.update(2, Vec::new(), horizon, Purpose::Barrier);
        }
    }

    fn update(&mut self, step: u32, base: Vec<Hop>, horizon: Vec<Hop>, purpose: Purpose) {
        let Some(open) = &self.open else { return };
        let order = Order {
            id: open.id.clone(),
            update: open.update.saturating_add(step),
            start: open.end.clone(),
            sequence: open.sequence,
            base,
            horizon,
        };
        self.sent = self.sent.max(order.update);
        self.pending = Some(Pending::new(order, purpose));
    }
}

impl Pending {
    fn new(order: Order, purpose: Purpose) -> Self {
        let sent = Sent::default();
        Pending { order, purpose, sent }
    }
}

impl Record {
    const fn with(self, outcome: Outcome) -> Self {
        Record { outcome, ..self }
    }
}

/// The work of the vehicle's present order, and its tag. Some vehicles also list that of earlier orders.
pub(crate) fn listed_work(state: &State) -> Option<(u64, &ActionState)> {
    let order = Id::read(&state.order)?;
    state.actions.iter().find_map(|action| {
        let id = Id::read(&action.id).filter(|id| id.kind == Kind::Work && id.count == order.count)?;
        Some((id.tag, action))
    })
}

/// The record in the id of the order. An order that has neither its horizon nor its work may have lost both.
fn told_record(state: &State) -> Option<Record> {
    let is_whole = state.nodes.iter().any(|node| !node.is_released) || listed_work(state).is_some();
    match Id::read(&state.order).filter(|_| is_whole)? {
        Id {
            kind: Kind::Order(outcome),
            tag,
            ..
        } => Some(Record { tag, outcome }),
        _ => None,
    }
}

//! The order that the vehicle has, the one message that it has not confirmed, and the doubt about one that is not wanted any more.

mod record;

use std::time::Duration;

use fleet_core::Time;
use fleet_core::drive::Outcome;
use fleet_core::planted::{self, Bug};

use crate::ids::{Id, Kind};
use crate::link::{Link, Sent};
use crate::message::{Action, Hop, Node, Order};
use crate::state::State;
use record::Record;
pub(crate) use record::listed_work;

/// A message that this many later states do not show counts as refused.
const REPEATS: u32 = 5;
/// While states arrive, an order shows in them within this time, or never.
const UNDER_WAY: Duration = Duration::from_secs(5);
/// Most show within this time. A vehicle that has just accepted one would refuse a barrier.
const USUALLY: Duration = Duration::from_secs(1);

#[derive(Default, Debug)]
pub(crate) struct Orders {
    pub(crate) record: Record,
    /// The order of the latest state. `None` before the first.
    seen: Option<String>,
    /// Whether another process may have commanded the vehicle since that state.
    is_link_new: bool,
    /// The count in the id of the latest order.
    count: u64,
    /// When the vehicle has last confirmed a message.
    pub(crate) confirmed: Time,
    open: Option<Open>,
    pending: Option<Pending>,
    doubt: Option<Doubt>,
}

/// The order of a drive, which can take updates.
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
    /// One node without an action.
    Stay,
    /// The same, to end a doubt. The broker keeps the order of messages, so no earlier one can follow it.
    Barrier,
    Drive,
    Update,
    /// One node with an action.
    Act,
}

/// An order may be on its way that nobody wants any more.
#[derive(Debug)]
struct Doubt {
    since: Time,
    /// Whether it may hold an action. A barrier that follows at once could then erase the state of that unseen.
    may_act: bool,
    /// Whether this process has sent it. Another one has seldom sent any.
    is_own: bool,
    /// Its id and its update, if it was sent once and no other is in doubt. A state that shows it ends the doubt.
    only: Option<(String, u32)>,
}

/// Reading states.
impl Orders {
    pub(crate) fn new(seed: u64) -> Self {
        Orders {
            count: seed,
            ..Orders::default()
        }
    }

    pub(crate) const fn handle_connected(&mut self) {
        self.is_link_new = true;
    }

    /// Returns whether the vehicle may do something that this process has not ordered.
    pub(crate) fn handle_state(&mut self, state: &State, link: &mut Link) -> bool {
        let (now, is_link_new) = (link.now, std::mem::take(&mut self.is_link_new));
        let has_changed = self.seen.replace(state.order.clone()).as_ref() != Some(&state.order);
        let is_it = |(id, update): &(String, u32)| (id, *update) == (&state.order, state.update);
        self.doubt.take_if(|doubt| doubt.only.as_ref().is_some_and(is_it));
        let is_accepted = self.record.note_acceptance(state, now);
        let is_shown = |it: &mut Pending| (&it.order.id, it.order.update) == (&state.order, state.update);
        let confirmed = self.pending.take_if(is_shown);
        let is_strange = is_link_new || (has_changed && confirmed.is_none());
        if let Some(pending) = confirmed {
            self.confirm(pending, state, link);
        }
        if is_strange {
            self.abandon(now);
        }
        if is_strange && has_changed {
            self.record.follow_other_order(state, is_link_new);
        }
        // No process moves a vehicle before that has an order of ours.
        if let Some(id) = Id::read(&state.order).filter(|_| is_link_new) {
            // The ids that follow may be used already.
            self.count = id.count + 100 + link.ids.count() % 1000;
            self.begin_doubt(now, !state.has_base(), false);
        }
        self.record.read(state, now);
        // Nothing is sent to a vehicle while it works.
        let works = listed_work(state).is_some_and(|(_, work)| !work.status.has_ended());
        if works || (is_accepted && !is_link_new) {
            self.doubt = None;
        }
        is_strange
    }

    fn confirm(&mut self, Pending { order, purpose, .. }: Pending, state: &State, link: &mut Link) {
        let lists_start = || state.nodes.iter().any(|node| node.sequence == order.sequence);
        if purpose == Purpose::Update && state.last.1 < order.sequence && !lists_start() {
            // The update has replaced the base, and not extended it.
            link.dialect.updates = false;
        }
        if purpose == Purpose::Barrier {
            self.end_doubt();
        }
        let (end, sequence) = order.end();
        self.confirmed = link.now;
        self.open = matches!(purpose, Purpose::Drive | Purpose::Update).then_some(Open {
            id: order.id,
            update: order.update,
            end,
            sequence,
        });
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
        self.doubt.is_some() || self.pending.as_ref().is_some_and(Pending::moves)
    }

    /// Whether this process has sent an order that it does not want any more.
    pub(crate) fn has_own_doubt(&self) -> bool {
        self.doubt.as_ref().is_some_and(|doubt| doubt.is_own)
    }

    pub(crate) const fn has_doubt(&self) -> bool {
        self.doubt.is_some()
    }

    /// How the work with this tag has ended. `None` while that can change.
    pub(crate) fn outcome(&self, tag: u64) -> Option<Outcome> {
        let outcome = self.record.latest.outcome_of(tag);
        let is_known = self.seen.is_some() && !self.is_link_new && !self.record.is_working();
        (is_known && (outcome == Outcome::Done || !self.is_unsure())).then_some(outcome)
    }
}

/// Sending.
impl Orders {
    /// The present order takes no more updates, and no message is wanted that the vehicle has not accepted yet.
    pub(crate) fn close(&mut self, now: Time) {
        self.open = None;
        let Some(pending) = self.pending.take_if(|pending| pending.moves()) else {
            return;
        };
        if pending.sent.times > 0 {
            let is_only = self.doubt.is_none() && pending.sent.times == 1;
            self.begin_doubt(now, pending.purpose == Purpose::Act, true);
            if let Some(doubt) = self.doubt.as_mut().filter(|_| is_only) {
                doubt.only = Some((pending.order.id, pending.order.update));
            }
        }
        if self.doubt.is_none() {
            self.record.drop_unaccepted();
        }
    }

    /// The same, also for a message that asks nothing.
    pub(crate) fn abandon(&mut self, now: Time) {
        self.close(now);
        self.pending = None;
    }

    /// The robot has committed to this work, and the witnesses know how all earlier work has ended.
    pub(crate) fn announce(&mut self, tag: u64) {
        if self.outcome(tag).is_some() && !self.record.is_latest(tag) {
            self.record.announce(tag);
        }
    }

    /// Goes on with the doubt. `start` gives the node for a barrier, and is `None` if the vehicle can take no order.
    pub(crate) fn clear_doubt(&mut self, start: Option<impl FnOnce(&mut Link) -> Node>, link: &mut Link) {
        let Some(doubt) = &self.doubt else { return };
        let is_late = link.has_received_for(doubt.since, UNDER_WAY);
        let is_due = is_late || !doubt.may_act && link.has_received_for(doubt.since, USUALLY);
        match start {
            Some(start) if self.pending.is_none() && is_due => {
                self.begin(start(link), Vec::new(), Purpose::Barrier);
            }
            None if is_late => {
                self.pending = None;
                self.end_doubt();
            }
            _ => {}
        }
    }

    /// Begins an order that asks nothing of the vehicle. Its id has the record.
    pub(crate) fn stay(&mut self, start: Node) {
        self.begin(start, Vec::new(), Purpose::Stay);
    }

    pub(crate) fn drive(&mut self, start: Node, base: Vec<Hop>) {
        self.begin(start, base, Purpose::Drive);
    }

    /// Releases more of the way.
    pub(crate) fn extend(&mut self, base: Vec<Hop>) {
        let Some(open) = &self.open else { return };
        let order = Order {
            id: open.id.clone(),
            update: open.update.saturating_add(1),
            start: open.end.clone(),
            sequence: open.sequence,
            base,
        };
        self.pending = Some(Pending::new(order, Purpose::Update));
    }

    /// Begins an order with an `action` at its only node. It is no work of a task.
    pub(crate) fn act(&mut self, mut at: Node, action: Action) {
        at.actions.push(action);
        self.begin(at, Vec::new(), Purpose::Act);
    }

    /// The same for the work with this `tag`. Only the state of the action shows how that ends, so the order's id claims nothing.
    pub(crate) fn work(&mut self, at: Node, mut action: Action, tag: u64, state: &State) {
        let count = self.count.wrapping_add(1);
        action.id = Id::write(Kind::Work, tag, count);
        self.act(at, action);
        if let Some(pending) = &mut self.pending {
            pending.order.id = Id::write(Kind::Order(Outcome::Unknown), tag, count);
            self.record.release(tag, pending.order.id.clone(), state);
        }
    }

    /// Sends or repeats the message that waits. Returns its purpose and the vehicle's reason if it counts as refused.
    pub(crate) fn send(
        &mut self,
        state: &State,
        may_order: bool,
        link: &mut Link,
    ) -> Option<(Purpose, String)> {
        let is_allowed =
            |it: &&mut Pending| !state.is_charging && (may_order || it.purpose == Purpose::Barrier);
        let pending = self.pending.as_mut().filter(is_allowed)?;
        if pending.sent.times < REPEATS || !link.is_due(pending.sent) {
            pending.sent = link.repeat_order(pending.sent, &pending.order);
            return None;
        }
        let (purpose, refusal) = (pending.purpose, state.error_about(&pending.order.id));
        self.abandon(link.now);
        match purpose {
            Purpose::Update => link.dialect.updates = false,
            // The vehicle hears us, and takes no order now. Without such a sign, all that was sent may still be on its way.
            Purpose::Barrier if state.is_paused || !state.errors.is_empty() => self.end_doubt(),
            _ => {}
        }
        let last = state.errors.last().map(|it| it.text.as_str());
        Some((
            purpose,
            refusal.or(last).unwrap_or("it gives no reason").to_owned(),
        ))
    }

    fn begin(&mut self, start: Node, base: Vec<Hop>, purpose: Purpose) {
        self.count = self.count.wrapping_add(1);
        let latest = self.record.latest;
        let order = Order {
            id: Id::write(Kind::Plain(latest.outcome), latest.tag, self.count),
            update: 0,
            start,
            sequence: 0,
            base,
        };
        (self.open, self.pending) = (None, Some(Pending::new(order, purpose)));
    }

    fn begin_doubt(&mut self, since: Time, may_act: bool, is_own: bool) {
        let may_act = may_act || self.doubt.as_ref().is_some_and(|doubt| doubt.may_act);
        let is_own = is_own || self.has_own_doubt();
        self.doubt = (!planted::is(Bug::NoBarrier)).then_some(Doubt {
            since,
            may_act,
            is_own,
            only: None,
        });
    }

    fn end_doubt(&mut self) {
        self.doubt = None;
        self.record.drop_unaccepted();
    }
}

impl Pending {
    fn new(order: Order, purpose: Purpose) -> Self {
        let sent = Sent::default();
        Pending { order, purpose, sent }
    }

    const fn moves(&self) -> bool {
        !matches!(self.purpose, Purpose::Stay | Purpose::Barrier)
    }
}

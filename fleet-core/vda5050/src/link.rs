//! The messages to and from one vehicle, and whether it can be reached.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use fleet_core::planted::{self, Bug};
use fleet_core::{Time, UtcTime};
use serde_json::Value;

use crate::dialect::{Address, Dialect, span};
use crate::factsheet::Factsheet;
use crate::ids::{Ids, Kind};
use crate::json::{self, Json};
use crate::message::{Action, Order};
use crate::mode::{self, STARTUP};
use crate::state::State;
use crate::write;

/// The most bytes of a message that is read.
pub const MESSAGE_BYTES: usize = 1 << 20;
/// The most messages that wait to be published. Each is repeated if it matters.
const OUTBOX: usize = 64;
/// The least time before a message is repeated.
const REPEAT: Duration = Duration::from_secs(1);
/// How often a vehicle is asked for its factsheet.
const FACTSHEET_REQUESTS: u32 = 3;
/// A vehicle of 3.0 that lists more instant actions is told to clear them.
const LISTED: usize = 20;

/// A vehicle that lists more actions is not asked for its state.
const CROWDED: usize = 300;
/// Unasked, a vehicle sends its state within this many seconds.
const UNASKED: f64 = 35.0;

/// A message for the broker. Publish it with QoS 0, and discard it if the connection is lost first.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Publish {
    /// The topic.
    pub topic: String,
    /// The content.
    pub payload: Vec<u8>,
    /// Whether the broker must retain it.
    pub retain: bool,
}

/// When a message was last sent.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Sent {
    at: Option<Time>,
    pub(crate) times: u32,
}

#[derive(Debug)]
pub(crate) struct Link {
    pub(crate) address: Address,
    pub(crate) dialect: Dialect,
    pub(crate) ids: Ids,
    pub(crate) factsheet: Option<Factsheet>,
    pub(crate) now: Time,
    /// The calendar at the time zero.
    pub(crate) origin: UtcTime,
    pub(crate) outbox: VecDeque<Publish>,
    is_connected: bool,
    /// The latest state over the present connection, and when it came.
    state: Option<(Arc<State>, Time)>,
    /// The latest state over any connection.
    before: Option<Arc<State>>,
    /// The latest mode over the present connection, and when it came. It also counts if the rest of its state does not.
    mode: Option<(String, Time)>,
    /// Whether the vehicle has said that it does not know its position, and has sent no valid state since.
    is_lost: bool,
    /// Since when states have come without a silence.
    receiving_since: Time,
    /// What the vehicle has sent since in place of a state.
    complaint: Option<String>,
    is_offline: bool,
    headers: BTreeMap<&'static str, u32>,
    next_order: Time,
    next_poll: Time,
    asked_factsheet: Sent,
    cleared: Sent,
}

impl Link {
    pub(crate) fn new(address: Address, dialect: Dialect, seed: u64) -> Self {
        Link {
            address,
            dialect,
            ids: Ids(seed),
            factsheet: None,
            now: Time::ZERO,
            origin: UtcTime::from_secs(0),
            outbox: VecDeque::new(),
            is_connected: false,
            state: None,
            before: None,
            mode: None,
            is_lost: false,
            receiving_since: Time::ZERO,
            complaint: None,
            is_offline: false,
            headers: BTreeMap::new(),
            next_order: Time::ZERO,
            next_poll: Time::ZERO,
            asked_factsheet: Sent::default(),
            cleared: Sent::default(),
        }
    }

    pub(crate) fn set_connected(&mut self, is_connected: bool) {
        (self.is_connected, self.state, self.complaint) = (is_connected, None, None);
        (self.next_poll, self.is_offline, self.mode) = (Time::ZERO, false, None);
        self.outbox.clear();
    }

    /// Takes a message, and returns it if it is a new state.
    pub(crate) fn receive(&mut self, topic: &str, payload: &[u8], is_retained: bool) -> Option<Arc<State>> {
        let name = topic.rsplit('/').next()?;
        if !self.is_connected || topic != self.dialect.topic(&self.address, name) {
            return None;
        }
        match name {
            _ if payload.len() > MESSAGE_BYTES => {
                self.complaint = Some(format!("its {name} has more than {MESSAGE_BYTES} bytes"));
            }
            // A retained state may be of any age.
            "state" if !is_retained => match State::read(payload).and_then(|state| self.take(state)) {
                Ok(state) => return state,
                Err(error) => self.complaint = Some(format!("its state cannot be read: {error}")),
            },
            "factsheet" => self.factsheet = Factsheet::read(payload).ok().or(self.factsheet.take()),
            "connection" => {
                let message = json::parse(payload).ok()?;
                let connection = Json(&message).get("connectionState").constant();
                if ["OFFLINE", "CONNECTIONBROKEN", "HIBERNATING"].contains(&connection.as_str()) {
                    self.complaint = Some(format!("its connection is {connection}"));
                    self.is_offline = true;
                }
            }
            _ => {}
        }
        None
    }

    /// Returns the state, unless the vehicle starts up.
    fn take(&mut self, state: State) -> Result<Option<Arc<State>>, String> {
        self.mode = Some((state.mode.clone(), self.now));
        let is_lost = state.is_localized() == Some(false);
        if state.mode == STARTUP {
            (self.state, self.complaint, self.is_offline) = (None, state.words(), false);
            self.is_lost |= is_lost;
            return Ok(None);
        }
        let mut state = self.complete(state)?;
        state.loads.take_if(|_| !self.dialect.loads);
        state.follow(
            self.before.as_deref(),
            std::mem::replace(&mut self.is_lost, is_lost),
        );
        if self.state().is_none() {
            self.receiving_since = self.now;
        }
        let state = Arc::new(state);
        (self.state, self.before) = (Some((state.clone(), self.now)), Some(state.clone()));
        (self.complaint, self.is_offline) = (None, false);
        self.next_poll = self.now + span(self.dialect.poll);
        Ok(Some(state))
    }

    /// What a state does not say is unknown, and so is the whole vehicle.
    fn complete(&self, state: State) -> Result<State, String> {
        let mut lacks = state.lacks().to_vec();
        lacks.retain(|key| !self.dialect.omits.iter().any(|omitted| omitted == key));
        match lacks.is_empty() {
            true => Ok(state),
            false => Err(format!("it lacks {} (see dialect.omits)", lacks.join(", "))),
        }
    }

    /// Whether states have come for this `span` without a silence, all of it after `since`.
    pub(crate) fn has_received_for(&self, since: Time, span: Duration) -> bool {
        let latest = self.state.as_ref().map(|(_, at)| *at);
        latest.is_some_and(|latest| latest >= since.max(self.receiving_since) + span)
    }

    /// The latest state, unless the vehicle is out of reach.
    pub(crate) fn state(&self) -> Option<&Arc<State>> {
        let (state, at) = self.state.as_ref().filter(|_| !self.is_offline)?;
        let least = if self.may_ask() { 0.0 } else { UNASKED };
        (self.now.since(*at) <= span(self.dialect.silence.max(least))).then_some(state)
    }

    /// The latest state, however old it is.
    pub(crate) fn last_state(&self) -> Option<&State> {
        self.before.as_deref()
    }

    /// The age of the position of a vehicle at rest. Nobody knows that of one that drives: states queue up on their way,
    /// many vehicles have no clock, and some tell only their last node.
    pub(crate) fn position_age(&self) -> Option<Duration> {
        let (state, at) = self.state.as_ref()?;
        state.is_at_rest.then(|| self.now.since(*at))
    }

    /// A vehicle of 2.x lists each request until its next order, which may be a night away. So the requests must end.
    fn is_crowded(&self) -> bool {
        self.state
            .as_ref()
            .is_some_and(|(state, at)| state.actions.len() > CROWDED && self.now.since(*at) <= span(UNASKED))
    }

    fn may_ask(&self) -> bool {
        !self.is_crowded() && self.allows("stateRequest")
    }

    /// The vehicle's mode, unless its next state is overdue.
    fn mode(&self) -> Option<&str> {
        let (mode, at) = self.mode.as_ref()?;
        (self.now.since(*at) <= span(UNASKED)).then_some(mode)
    }

    /// Whether the vehicle may be sent this instant action. One whose mode is unknown must be asked for it, and be stopped.
    pub(crate) fn allows(&self, action: &str) -> bool {
        self.mode().is_none_or(|mode| mode::allows(mode, action))
    }

    pub(crate) fn is_starting(&self) -> bool {
        self.mode() == Some(STARTUP) && !self.is_offline
    }

    /// Why there is no [`state`](Self::state).
    pub(crate) fn silence(&self) -> String {
        match (&self.complaint, &self.state) {
            _ if !self.is_connected => "there is no connection to the broker".to_owned(),
            (Some(words), _) if self.is_starting() => {
                format!("the vehicle is in the mode {STARTUP}: {words}")
            }
            _ if self.is_starting() => format!("the vehicle is in the mode {STARTUP}"),
            (Some(complaint), _) => format!("the vehicle is silent: {complaint}"),
            (None, Some(_)) => format!("the vehicle has sent no state for {} s", self.dialect.silence),
            (None, None) => "the vehicle has sent no state".to_owned(),
        }
    }

    /// Sends the requests that are due.
    pub(crate) fn poll(&mut self) {
        if self.is_connected && self.dialect.poll > 0.0 && self.may_ask() && self.now >= self.next_poll {
            self.next_poll = self.now + span(self.dialect.poll);
            self.send_instant(Kind::Instant, "stateRequest");
        }
        let Some(listed) = self.state().map(|state| state.instant.len()) else {
            return;
        };
        if self.factsheet.is_none() && self.asked_factsheet.times < FACTSHEET_REQUESTS {
            self.asked_factsheet =
                self.repeat_instant(self.asked_factsheet, Kind::Instant, "factsheetRequest");
        }
        if listed > LISTED {
            self.cleared = self.repeat_instant(self.cleared, Kind::Instant, "clearInstantActions");
        }
    }

    /// Whether a message is new, or a later state lacks its effect. A blind repeat could reach a vehicle that has done the
    /// work, and has restarted since.
    pub(crate) fn is_due(&self, sent: Sent) -> bool {
        let received = self.state.as_ref().map(|(_, at)| *at);
        sent.at
            .is_none_or(|at| received.is_some_and(|received| received >= at + REPEAT))
    }

    /// Sends an instant action if it [is due](Self::is_due), as soon as the vehicle's mode allows it.
    pub(crate) fn repeat_instant(&mut self, sent: Sent, kind: Kind, name: &str) -> Sent {
        if !self.is_due(sent) || !self.allows(name) {
            return sent;
        }
        self.send_instant(kind, name);
        self.count(sent)
    }

    /// Sends an order if it is due, the vehicle is in an automatic mode, and its least time between orders is over.
    pub(crate) fn repeat_order(&mut self, sent: Sent, order: &Order) -> Sent {
        if !self.is_due(sent) || self.now < self.next_order || !self.mode().is_none_or(mode::is_automatic) {
            return sent;
        }
        let declared = self.factsheet.as_ref().and_then(|it| it.order_interval);
        self.next_order = self.now + span(self.dialect.order_interval.max(declared.unwrap_or(0.0)));
        let retain = planted::is(Bug::RetainedOrder);
        self.publish("order", write::order(order, &self.dialect), retain);
        self.count(sent)
    }

    pub(crate) fn send_instant(&mut self, kind: Kind, name: &str) {
        self.send_instant_with(kind, name, BTreeMap::new());
    }

    pub(crate) fn send_instant_with(&mut self, kind: Kind, name: &str, parameters: BTreeMap<String, Value>) {
        if !self.allows(name) {
            return;
        }
        let action = Action {
            id: self.ids.next(kind),
            kind: name.to_owned(),
            blocking: "NONE",
            parameters,
        };
        self.publish("instantActions", write::instant(&action, &self.dialect), false);
    }

    const fn count(&self, sent: Sent) -> Sent {
        Sent {
            at: Some(self.now),
            times: sent.times.saturating_add(1),
        }
    }

    fn publish(&mut self, name: &'static str, message: Value, retain: bool) {
        let number = self.headers.entry(name).or_default();
        *number = number.wrapping_add(1);
        let utc = self.origin + self.now.since(Time::ZERO);
        if self.is_connected && self.outbox.len() < OUTBOX {
            self.outbox.push_back(Publish {
                topic: self.dialect.topic(&self.address, name),
                payload: write::with_header(message, *number, utc, &self.address, self.dialect.version),
                retain,
            });
        }
    }
}

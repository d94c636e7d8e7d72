//! One request at the node that asks: it waits for an offer, claims the slots, and renews its lease.

use alloc::string::String;
use alloc::vec::Vec;
use core::time::Duration;

use crate::config::Config;
use crate::ids::NodeId;
use crate::planted::{self, Bug};
use crate::resource::{Answer, Grant, Need, Request, Stage, Ticket};
use crate::sorted::SortedMap;
use crate::task::Priority;
use crate::time::{Time, micros};

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Claim {
    ticket: Ticket,
    need: Need,
    priority: Priority,
    stage: Stage,
    /// When the wait or the lease began.
    since: Time,
    /// When the lease ends, or the claim is given up.
    until: Time,
    /// When the request was last sent. `None` if it has changed since.
    sent: Option<Time>,
    epoch_bound: u64,
    /// When the leader expects the wait to end.
    turn: Time,
    /// When each witness last answered.
    heard: SortedMap<NodeId, Time>,
    /// The latest request that each witness has granted: its edition, and when it was sent.
    granted: SortedMap<NodeId, (u32, Time)>,
}

/// What is due for a claim.
pub(super) enum Outcome {
    Send,
    /// No majority has granted the offered slots.
    Failed,
    /// The robot needs the rest of the lease to stop.
    Lost,
}

impl Claim {
    pub(super) fn new(ticket: Ticket, need: Need, priority: Priority, now: Time) -> Self {
        Claim {
            ticket,
            stage: Stage::Waiting(need.clone()),
            need,
            priority,
            since: now,
            until: Time::NEVER,
            sent: None,
            epoch_bound: 0,
            turn: now,
            heard: SortedMap::new(),
            granted: SortedMap::new(),
        }
    }

    pub(super) const fn ticket(&self) -> Ticket {
        self.ticket
    }

    pub(super) const fn need(&self) -> &Need {
        &self.need
    }

    /// What a majority has granted, even if the lease has ended since.
    pub(super) const fn grant(&self) -> Option<&Grant> {
        match &self.stage {
            Stage::Holding(grant) => Some(grant),
            _ => None,
        }
    }

    /// The slots that the node claims or holds.
    pub(super) const fn claimed(&self) -> Option<&Grant> {
        self.stage.grant()
    }

    /// Since when the node waits, if it has no lease yet.
    pub(super) fn waits_since(&self) -> Option<Time> {
        self.grant().is_none().then_some(self.since)
    }

    /// Renews only the slots of the resources that `keeps` from now on. The leases on the others run out.
    pub(super) fn narrow(&mut self, keeps: impl Fn(&str) -> bool) {
        if let Stage::Holding(grant) = &mut self.stage {
            grant.slots.retain(|slot| keeps(&slot.resource));
        }
    }

    /// When the leader expects the wait to end, if the node waits.
    pub(super) fn turn(&self) -> Option<Time> {
        matches!(self.stage, Stage::Waiting(_)).then_some(self.turn)
    }

    pub(super) fn permit(&self, now: Time) -> Option<&Grant> {
        if now < self.until { self.grant() } else { None }
    }

    /// When the lease ends, once it has begun.
    pub(super) fn lease_end(&self) -> Option<Time> {
        matches!(self.stage, Stage::Holding(_)).then_some(self.until)
    }

    /// Waits again under a new ticket, at the same place in the queue.
    pub(super) fn retry(&mut self, ticket: Ticket) {
        (self.ticket, self.stage) = (ticket, Stage::Waiting(self.need.clone()));
        (self.until, self.sent) = (Time::NEVER, None);
        self.granted.clear();
    }

    /// Takes the answer of a witness. Returns the grant if the lease begins with this answer.
    pub(super) fn receive(
        &mut self,
        from: NodeId,
        answer: Answer,
        now: Time,
        config: &Config,
    ) -> Option<&Grant> {
        self.heard.insert(from, now);
        match (answer, &self.stage) {
            (Answer::Offer(grant), Stage::Waiting(need)) if need.is_met_by(&grant) => {
                (self.stage, self.sent) = (Stage::Claiming(grant), None);
                self.until = now + config.lease.length();
            }
            (Answer::Forecast(wait), _) => self.turn = now + wait.min(crate::limits::SERVICE),
            (Answer::Stale(highest), Stage::Claiming(_)) => {
                self.epoch_bound = self.epoch_bound.max(highest);
                // The other witnesses may still make a majority.
                self.until = self.until.min(now + config.retry);
            }
            // A lease that has ended stays ended: another robot may have held the slots meanwhile.
            (Answer::Granted(sent), Stage::Claiming(_) | Stage::Holding(_))
                if sent <= now && now < self.until =>
            {
                let latest = self.granted.entry(from).or_default();
                *latest = (config.edition, sent).max(*latest);
                return self.extend(now, config);
            }
            _ => {}
        }
        None
    }

    fn extend(&mut self, now: Time, config: &Config) -> Option<&Grant> {
        let quorum = config.quorum();
        let granted = |seat: usize| {
            let (edition, sent) = self.granted.get(&quorum.all()[seat])?;
            (*edition == config.edition).then_some(*sent)
        };
        let asked = match planted::is(Bug::SlotWithoutMajority) {
            true => (0..quorum.all().len()).filter_map(granted).max(),
            false => quorum.majority_value(granted),
        };
        let until = asked? + config.lease.length();
        match &self.stage {
            Stage::Claiming(grant) if now + config.stopping < until => {
                self.stage = Stage::Holding(grant.clone());
                (self.since, self.until, self.sent) = (now, until, None);
                return self.grant();
            }
            Stage::Holding(_) => self.until = self.until.max(until),
            _ => {}
        }
        None
    }

    /// When the next thing is due, and what.
    pub(super) fn next(&self, now: Time, config: &Config) -> (Time, Outcome) {
        let (end, outcome) = match self.stage {
            Stage::Holding(_) => {
                let stop = self.until.as_micros().saturating_sub(micros(config.stopping));
                (Time::from_micros(stop), Outcome::Lost)
            }
            _ => (self.until, Outcome::Failed),
        };
        let send = self.sent.map_or(now, |sent| sent + self.pause(sent, config));
        if end <= send.max(now) {
            (end, outcome)
        } else {
            (send, Outcome::Send)
        }
    }

    fn pause(&self, sent: Time, config: &Config) -> Duration {
        let is_answered = match self.stage {
            Stage::Waiting(_) => true,
            Stage::Claiming(_) => false,
            Stage::Holding(_) => self.until >= sent + config.lease.length(),
        };
        if is_answered {
            config.heartbeat
        } else {
            config.retry.min(config.heartbeat)
        }
    }

    /// The request for each witness.
    pub(super) fn send(
        &mut self,
        watched: Option<&String>,
        now: Time,
        config: &Config,
    ) -> Vec<(NodeId, Request)> {
        self.sent = Some(now);
        let quorum = config.quorum();
        let hears =
            |node: NodeId| now < *self.heard.get(&node).unwrap_or(&self.since) + config.lease.length();
        let request = |to: NodeId| Request {
            ticket: self.ticket,
            sent: now,
            age: now.since(self.since),
            priority: self.priority,
            watched: watched.cloned(),
            connected: hears(to) && quorum.is_majority(hears),
            epoch_bound: self.epoch_bound,
            stage: self.stage.clone(),
        };
        quorum.all().iter().map(|to| (*to, request(*to))).collect()
    }
}

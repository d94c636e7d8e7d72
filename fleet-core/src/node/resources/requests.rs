//! The requests for resources that a node has made.

use alloc::string::String;
use alloc::vec::Vec;

use super::claim::{Claim, Outcome};
use super::send::send;
use crate::config::Config;
use crate::context::Context;
use crate::ids::NodeId;
use crate::output::{Event, Outbox};
use crate::resource::{Answer, Change, Message, Need, Purpose, Slot, Ticket};
use crate::sorted::SortedMap;
use crate::task::Priority;
use crate::time::{Repeat, Time};

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Requests {
    claims: SortedMap<Purpose, Claim>,
    releases: SortedMap<Ticket, Release>,
    /// Until when each watched robot needs each resource.
    pub(super) watched: SortedMap<(String, String), Time>,
    pub(super) process: u64,
    tickets: u64,
    /// The witnesses know of this restart count, though the node may have forgotten it.
    pub(super) least_boot: u32,
    /// The resources of lost leases, and until when the body may still roll into them.
    braking: SortedMap<String, Time>,
    /// Whether the robot has asked for its way from within a resource that it did not hold. Others may be in there too.
    pub(super) asked_from_within: bool,
    pub(super) next: Option<Time>,
}

/// A release, which is repeated until all witnesses have answered or their grants have ended anyway.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Release {
    unanswered: Vec<NodeId>,
    repeat: Repeat,
    until: Time,
}

impl Requests {
    pub(super) fn get(&self, purpose: &Purpose) -> Option<&Claim> {
        self.claims.get(purpose)
    }

    /// Makes a request, in place of any other for this purpose.
    pub(super) fn ask(
        &mut self,
        purpose: Purpose,
        need: Need,
        priority: Priority,
        boot: u32,
        cx: &mut Context<'_>,
    ) {
        self.release(&purpose, cx);
        emit(&purpose, Change::Waiting(need.names().to_vec()), cx.out);
        let claim = Claim::new(self.ticket(boot), need, priority, cx.now.time);
        self.claims.insert(purpose, claim);
        self.next = Some(cx.now.time);
    }

    pub(super) fn boot(&self, boot: u32) -> u32 {
        boot.max(self.least_boot)
    }

    /// The slots that the node claims or holds for its own robot.
    pub(super) fn own_slots(&self) -> impl Iterator<Item = &Slot> {
        let own = self
            .claims
            .iter()
            .filter(|(purpose, _)| watched(purpose).is_none());
        own.filter_map(|(_, claim)| claim.claimed())
            .flat_map(|grant| &grant.slots)
    }

    /// The resources that the node's own robot may enter.
    pub(super) fn within_reach(&self, now: Time) -> impl Iterator<Item = &String> {
        let braking = self.braking.iter().filter(move |(_, until)| now < **until);
        self.own_slots()
            .map(|slot| &slot.resource)
            .chain(braking.map(|(name, _)| name))
    }

    /// Lets go of the way, except for the resources that `keeps`.
    pub(super) fn narrow_way(&mut self, keeps: impl Fn(&str) -> bool, cx: &mut Context<'_>) {
        let keeps_any = |claim: &&mut Claim| {
            claim
                .grant()
                .is_some_and(|grant| grant.slots.iter().any(|slot| keeps(&slot.resource)))
        };
        match self.claims.get_mut(&Purpose::Way).filter(keeps_any) {
            Some(claim) => claim.narrow(keeps),
            None => self.release(&Purpose::Way, cx),
        }
    }

    /// The body may still roll into what it holds for `purpose`, whatever it lets go of now.
    pub(super) fn brake(&mut self, purpose: &Purpose, cx: &Context<'_>) {
        if let Some(claim) = self.claims.get(purpose) {
            self.braking
                .extend(braking(purpose, claim, cx.now.time, cx.config));
        }
    }

    fn ticket(&mut self, boot: u32) -> Ticket {
        self.tickets += 1;
        Ticket {
            process: self.process,
            boot: self.boot(boot),
            number: self.tickets,
        }
    }

    pub(super) fn release(&mut self, purpose: &Purpose, cx: &mut Context<'_>) {
        self.end(purpose, Change::Released, cx);
    }

    /// Releases a request, and tells the application of that as `change`.
    pub(super) fn end(&mut self, purpose: &Purpose, change: Change, cx: &mut Context<'_>) {
        if let Some(claim) = self.claims.remove(purpose) {
            emit(purpose, change, cx.out);
            self.release_ticket(claim.ticket(), cx);
        }
    }

    fn release_ticket(&mut self, ticket: Ticket, cx: &Context<'_>) {
        let release = Release {
            unanswered: cx.config.quorum().all().to_vec(),
            repeat: Repeat::at(cx.now.time),
            until: cx.now.time + cx.config.lease.guard(),
        };
        self.releases.insert(ticket, release);
        self.next = Some(cx.now.time);
    }

    /// Drops all requests without a release: the robot may need the rest of its leases to stop.
    pub(super) fn abandon(&mut self, now: Time, config: &Config, out: &mut Outbox) {
        for (purpose, claim) in core::mem::take(&mut self.claims) {
            self.braking.extend(braking(&purpose, &claim, now, config));
            emit(
                &purpose,
                claim.grant().map_or(Change::Released, |_| Change::Lost),
                out,
            );
        }
        self.releases.clear();
        self.watched.clear();
        self.next = None;
    }

    pub(super) fn receive(&mut self, from: NodeId, ticket: Ticket, answer: Answer, cx: &mut Context<'_>) {
        if answer == Answer::Released
            && let Some(release) = self.releases.get_mut(&ticket)
        {
            release.unanswered.retain(|witness| *witness != from);
        } else if let Some((purpose, claim)) =
            self.claims.iter_mut().find(|(_, claim)| claim.ticket() == ticket)
            && let Some(grant) = claim.receive(from, answer, cx.now.time, cx.config)
        {
            emit(purpose, Change::Granted(grant.clone()), cx.out);
        }
        self.next = Some(cx.now.time);
    }

    fn is_due(&self, now: Time) -> bool {
        self.next.is_some_and(|next| next <= now)
    }

    /// Ends the leases that are running out. Returns whether the node's own robot has lost one.
    pub(super) fn expire(&mut self, cx: &mut Context<'_>) -> bool {
        let (now, mut must_stop) = (cx.now.time, false);
        if self.is_due(now) {
            self.claims.retain(|purpose, claim| {
                let is_lost = matches!(claim.next(now, cx.config), (at, Outcome::Lost) if at <= now);
                if is_lost {
                    emit(purpose, Change::Lost, cx.out);
                    must_stop |= watched(purpose).is_none();
                    self.braking.extend(braking(purpose, claim, now, cx.config));
                }
                !is_lost
            });
        }
        must_stop
    }

    /// Sends what is due. Without `may_send` the messages are dropped, as if the network had lost them.
    pub(super) fn step(&mut self, boot: u32, may_send: bool, cx: &mut Context<'_>) {
        let now = cx.now.time;
        if !self.is_due(now) {
            return;
        }
        self.follow_watched(boot, cx);
        let requests = self.due_requests(boot, cx);
        let releases = self.due_releases(cx);
        if may_send {
            // Releases go first, so that a node does not queue behind itself.
            for (to, message) in releases.into_iter().chain(requests) {
                send(to, &message, cx);
            }
        }
        let claims = self.claims.values().map(|claim| claim.next(now, cx.config).0);
        let releases = self.releases.values().map(|release| release.repeat.next());
        self.next = claims.chain(releases).chain(self.watched.values().copied()).min();
    }

    fn follow_watched(&mut self, boot: u32, cx: &mut Context<'_>) {
        for ((robot, resource), until) in self.watched.clone() {
            let need = Need::All(alloc::vec![resource.clone()]);
            let purpose = Purpose::Watched { robot, resource };
            if until <= cx.now.time {
                self.release(&purpose, cx);
            } else if !self.claims.contains_key(&purpose) {
                self.ask(purpose, need, Priority::Critical, boot, cx);
            }
        }
        self.watched.retain(|_, until| *until > cx.now.time);
    }

    fn due_requests(&mut self, boot: u32, cx: &Context<'_>) -> Vec<(NodeId, Message)> {
        let (mut claims, mut messages) = (core::mem::take(&mut self.claims), Vec::new());
        for (purpose, claim) in &mut claims {
            let (at, outcome) = claim.next(cx.now.time, cx.config);
            if at > cx.now.time {
                continue;
            }
            if matches!(outcome, Outcome::Failed) {
                self.release_ticket(claim.ticket(), cx);
                claim.retry(self.ticket(boot));
            }
            let requests = claim.send(watched(purpose), cx.now.time, cx.config);
            messages.extend(
                requests
                    .into_iter()
                    .map(|(to, request)| (to, Message::Request(request))),
            );
        }
        self.claims = claims;
        messages
    }

    fn due_releases(&mut self, cx: &Context<'_>) -> Vec<(NodeId, Message)> {
        let (now, mut messages) = (cx.now.time, Vec::new());
        self.releases
            .retain(|_, release| !release.unanswered.is_empty() && now < release.until);
        for (ticket, release) in &mut self.releases {
            if release.repeat.is_due(now, cx.config.retry) {
                let unanswered = release.unanswered.iter();
                messages.extend(unanswered.map(|to| (*to, Message::Release(*ticket))));
            }
        }
        messages
    }
}

const fn watched(purpose: &Purpose) -> Option<&String> {
    match purpose {
        Purpose::Watched { robot, .. } => Some(robot),
        _ => None,
    }
}

/// The body stands within `stopping`, and the node has its pose a moment later.
fn braking(purpose: &Purpose, claim: &Claim, now: Time, config: &Config) -> Vec<(String, Time)> {
    if watched(purpose).is_some() {
        return Vec::new();
    }
    let slots = claim.grant().into_iter().flat_map(|grant| &grant.slots);
    slots
        .map(|slot| (slot.resource.clone(), now + config.stopping + config.heartbeat))
        .collect()
}

fn emit(purpose: &Purpose, change: Change, out: &mut Outbox) {
    out.event(Event::Resource {
        purpose: purpose.clone(),
        change,
    });
}

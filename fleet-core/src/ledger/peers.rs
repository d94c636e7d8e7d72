//! What a witness knows of the other witnesses.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::statement::Statement;
use super::witness::Rules;
use crate::features::Features;
use crate::ids::NodeId;
use crate::message::Digest;
use crate::planted::{self, Bug};
use crate::sorted::SortedMap;
use crate::time::Time;

/// Signs of life whose echo is still of use.
const BEATS: usize = 64;

/// What a witness knows of another.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Peer {
    heard: Time,
    /// Its link has ended, and it was not heard since.
    link_is_down: bool,
    /// Restart count and number of its last sign of life.
    sign: (u32, u32),
    ready: bool,
    /// The highest restart count under which it has asked for its memory.
    recovered: u32,
    /// What that sign has stated. Earlier builds state nothing.
    statement: Option<Statement>,
    /// How far its list of ended tasks is known: its restart count, and a number.
    read: (u32, u32),
    /// The edition of its settings, and since when.
    edition: (u32, Time),
    /// It was seen to have the same live tasks, at this time or later.
    in_step: Option<Time>,
    /// When this witness gave the latest sign of life that the other one has answered.
    answered: Option<Time>,
    /// The same, of the answers that it gave with its memory.
    vouched: Option<Time>,
    /// It has restarted, and was not yet sent the tasks that an earlier build stores in part.
    lacks_details: bool,
    /// Whether this witness waits for it before it forgets; `None` unless it was left behind.
    left_behind: Option<bool>,
}

/// The other witnesses.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Peers {
    peers: SortedMap<NodeId, Peer>,
    /// The signs of life given since the start: number and time.
    sent: VecDeque<(u32, Time)>,
    next: Time,
    /// The time of the last call.
    latest: Time,
    /// What this witness states in its own signs of life.
    pub(super) statement: Option<Statement>,
}

impl Peers {
    pub(super) fn new(me: NodeId, rules: &Rules) -> Self {
        let peer = Peer {
            heard: Time::ZERO,
            link_is_down: false,
            sign: (0, 0),
            ready: true,
            recovered: 0,
            statement: None,
            read: (0, 0),
            edition: (0, Time::ZERO),
            in_step: None,
            answered: None,
            vouched: None,
            lacks_details: false,
            left_behind: None,
        };
        let others = rules.panel.all().iter().filter(|witness| **witness != me);
        Peers {
            peers: others.map(|witness| (*witness, peer.clone())).collect(),
            sent: VecDeque::new(),
            next: Time::ZERO,
            latest: Time::ZERO,
            statement: None,
        }
    }

    /// With `is_current`, this witness has nothing that can be out of date.
    pub(super) fn begin(&mut self, now: Time, is_current: bool) {
        self.next = now;
        for peer in self.peers.values_mut() {
            (peer.heard, peer.answered) = (now, is_current.then_some(now));
            peer.vouched = peer.answered;
        }
    }

    pub(super) fn ids(&self) -> Vec<NodeId> {
        self.peers.keys().copied().collect()
    }

    pub(super) fn next_beat(&self) -> Option<Time> {
        (!self.peers.is_empty()).then_some(self.next)
    }

    fn sent_at(&self, number: u32) -> Option<Time> {
        let sent = self.sent.iter().find(|(sent, _)| *sent == number);
        sent.map(|(_, at)| *at)
    }

    /// The next sign of life is due at `at`.
    pub(super) const fn beat_at(&mut self, at: Time) {
        self.next = at;
    }

    /// Notes the time of a call. Returns whether a sign of life is due.
    pub(super) fn tick(&mut self, now: Time) -> bool {
        self.latest = now;
        self.next_beat().is_some_and(|at| at <= now)
    }

    /// Notes that a sign of life is given. Returns its number.
    pub(super) fn beat(&mut self, now: Time) -> u32 {
        let number = self.sent.back().map_or(1, |(number, _)| number + 1);
        self.sent.push_back((number, now));
        if self.sent.len() > BEATS {
            self.sent.pop_front();
        }
        number
    }

    /// How many witnesses come before `me` in the order of the lead, and seem to be there.
    pub(super) fn rank(&self, me: NodeId, rules: &Rules, now: Time) -> u32 {
        let own = self.lead_order(me, rules);
        let there = self
            .peers
            .keys()
            .filter(|other| self.is_there(**other, rules, now));
        there
            .filter(|other| self.lead_order(**other, rules) < own)
            .count() as u32
    }

    /// The witness with the lowest value leads: the one with the least handicap, and of those the first in the settings.
    pub(super) fn lead_order(&self, witness: NodeId, rules: &Rules) -> (u32, usize) {
        let statement = self
            .peers
            .get(&witness)
            .map_or(self.statement, |peer| peer.statement);
        let handicap = statement.map_or(0, |statement| statement.handicap);
        let seat = rules.panel.seat(witness);
        (handicap, seat.unwrap_or(usize::MAX))
    }

    /// The witnesses whose latest sign of life has shown that they lack `feature`.
    pub(super) fn lacking(&self, feature: Features) -> impl Iterator<Item = NodeId> + '_ {
        let lacks =
            move |peer: &Peer| peer.sign.1 > 0 && !peer.statement.is_some_and(|it| it.features.has(feature));
        self.peers
            .iter()
            .filter(move |(_, peer)| lacks(peer))
            .map(|(witness, _)| *witness)
    }

    pub(super) fn is_there(&self, witness: NodeId, rules: &Rules, now: Time) -> bool {
        let peer = self.peers.get(&witness);
        peer.is_some_and(|peer| peer.ready && !peer.link_is_down && now < peer.heard + rules.suspicion)
    }

    /// When the first of those who come before `me` will be thought to be gone, if not heard until then.
    pub(super) fn next_suspicion(&self, me: NodeId, rules: &Rules) -> Option<Time> {
        let own = self.lead_order(me, rules);
        let is_before = |(witness, _): &(&NodeId, &Peer)| self.lead_order(**witness, rules) < own;
        let before = self.peers.iter().filter(is_before).map(|(_, peer)| peer);
        let suspicions = before.map(|peer| peer.heard + rules.suspicion);
        suspicions.filter(|at| *at > self.latest).min()
    }

    pub(super) fn excuse(&mut self, excuse: &dyn Fn(&mut Time)) {
        self.peers.values_mut().for_each(|peer| excuse(&mut peer.heard));
    }

    pub(super) fn link_down(&mut self, node: NodeId) {
        if let Some(peer) = self.peers.get_mut(&node) {
            peer.link_is_down = true;
        }
    }

    /// The witnesses are those of `rules` now. What is known of those that stay is kept.
    pub(super) fn change(&mut self, me: NodeId, rules: &Rules, now: Time, is_current: bool) {
        let mut new = Peers::new(me, rules);
        new.begin(now, is_current);
        for (id, peer) in &mut new.peers {
            if let Some(known) = self.peers.remove(id) {
                *peer = known;
            }
        }
        (new.sent, new.latest) = (core::mem::take(&mut self.sent), now);
        new.statement = self.statement;
        *self = new;
    }

    /// Notes the edition of a message. Returns whether `from` is one of the other witnesses.
    pub(super) fn receive_edition(&mut self, from: NodeId, edition: u32, now: Time) -> bool {
        let Some(peer) = self.peers.get_mut(&from) else {
            return false;
        };
        if edition > peer.edition.0 {
            peer.edition = (edition, now);
        }
        true
    }

    /// Since when `node` is known to have this edition of the settings; none if it has another.
    pub(super) fn has_edition_since(&self, node: NodeId, edition: u32) -> Option<Time> {
        let (known, since) = self.peers.get(&node)?.edition;
        (known == edition).then_some(since)
    }

    /// `node` asks for its memory under this restart count. Returns whether that is news.
    pub(super) fn note_recovery(&mut self, node: NodeId, boot: u32) -> bool {
        let Some(peer) = self.peers.get_mut(&node).filter(|peer| peer.recovered < boot) else {
            return false;
        };
        peer.recovered = boot;
        true
    }

    /// Whether a later start of `node` than `boot` has asked for its memory.
    pub(super) fn has_lost_memory_since(&self, node: NodeId, boot: u32) -> bool {
        self.peers.get(&node).is_some_and(|peer| peer.recovered > boot)
    }

    /// Whether `node` has said that it has its memory.
    pub(super) fn said_ready(&self, node: NodeId) -> bool {
        self.peers
            .get(&node)
            .is_some_and(|peer| peer.ready && peer.sign.1 > 0)
    }

    /// Restart count and number of the last sign of life of `node`.
    pub(super) fn last_sign(&self, node: NodeId) -> (u32, u32) {
        self.peers.get(&node).map_or((0, 0), |peer| peer.sign)
    }

    /// For an observer. A witness that has lost its disk counts its starts from 1 again, if nobody else remembers them.
    pub(super) fn forget_if_silent(&mut self, node: NodeId, rules: &Rules, now: Time) {
        if let Some(peer) = self.peers.get_mut(&node)
            && now >= peer.heard + rules.suspicion
        {
            (peer.sign, peer.read) = ((0, 0), (0, 0));
        }
    }

    /// Takes a digest for a sign of life, if it is a new one.
    pub(super) fn receive_sign(&mut self, from: NodeId, digest: &Digest, now: Time) {
        let sign = (digest.boot, digest.number);
        if let Some(peer) = self.peers.get_mut(&from)
            && digest.number > 0
            && sign > peer.sign
        {
            (peer.sign, peer.heard, peer.link_is_down, peer.ready) = (sign, now, false, digest.ready);
            peer.statement = Statement::of(digest);
        }
    }

    /// `node` had the same live tasks after it heard the sign of life with this number.
    pub(super) fn was_in_step(&mut self, node: NodeId, number: u32) {
        if let Some(asked) = self.sent_at(number)
            && let Some(peer) = self.peers.get_mut(&node)
        {
            peer.in_step = peer.in_step.max(Some(asked));
        }
    }

    /// Whether every other witness is known not to think that a task is open which ended here at `at`.
    pub(super) fn all_are_over_it(&self, at: Time) -> bool {
        let is_over_it = |peer: &Peer| peer.in_step >= Some(at) || peer.left_behind == Some(false);
        self.peers.values().all(is_over_it) || planted::is(Bug::ForgetTooEarly)
    }

    /// `node` has heard the sign of life with this number.
    pub(super) fn note_answer(&mut self, node: NodeId, number: u32, has_memory: bool) {
        let asked = self.sent_at(number);
        if let Some(peer) = self.peers.get_mut(&node) {
            peer.answered = peer.answered.max(asked);
            peer.vouched = peer.vouched.max(asked.filter(|_| has_memory));
        }
    }

    pub(super) fn vouched(&self, node: NodeId) -> Option<Time> {
        self.peers.get(&node)?.vouched
    }

    /// Sets whether `node` lacks details, and returns whether it did.
    pub(super) fn replace_lacks_details(&mut self, node: NodeId, lacks: bool) -> bool {
        let peer = self.peers.get_mut(&node);
        peer.is_some_and(|peer| core::mem::replace(&mut peer.lacks_details, lacks))
    }

    pub(super) fn answered(&self, node: NodeId) -> Option<Time> {
        self.peers.get(&node)?.answered
    }

    pub(super) fn is_left_behind(&self, node: NodeId) -> bool {
        self.peers
            .get(&node)
            .is_some_and(|peer| peer.left_behind.is_some())
    }

    /// `awaited` says of each witness that is left behind whether this one must still wait for it.
    pub(super) fn leave_behind(&mut self, awaited: impl Fn(NodeId) -> Option<bool>) {
        if self
            .peers
            .iter()
            .all(|(node, peer)| peer.left_behind == awaited(*node))
        {
            return;
        }
        for (node, peer) in &mut self.peers {
            // Since they were last in step, the others may have taken over a task from the one that is left behind.
            (peer.left_behind, peer.in_step) = (awaited(*node), None);
        }
    }

    /// How far the list of ended tasks is known that `node` keeps since its start `boot`.
    pub(super) fn read_so_far(&mut self, node: NodeId, boot: u32) -> Option<u32> {
        let peer = self.peers.get_mut(&node)?;
        if peer.read.0 != boot {
            peer.read = (boot, 0);
        }
        Some(peer.read.1)
    }

    /// That list is known up to `end`.
    pub(super) fn have_read(&mut self, node: NodeId, boot: u32, end: u32) {
        if let Some(peer) = self.peers.get_mut(&node).filter(|peer| peer.read.0 == boot) {
            peer.read.1 = peer.read.1.max(end);
        }
    }
}

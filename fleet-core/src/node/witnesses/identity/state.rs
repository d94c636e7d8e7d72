//! What a node knows of its own fleet, and of the nodes that may belong to another.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::card::Card;
use super::message::is_sign_of_life;
use crate::config::Config;
use crate::coordinator::Coordinator;
use crate::edition::Edition;
use crate::features::Features;
use crate::identity::{Identity, Tag};
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::node::admission::process::Process;
use crate::node::part::Part;
use crate::output::{Outbox, Stranger};
use crate::sorted::SortedMap;
use crate::time::{Repeat, Time};
use crate::transport::{Destination, Outgoing};

/// A card counts for this many times [`Config::suspicion`].
const LIFE_OF_CARD: u32 = 3;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Lineage {
    pub(super) identity: Option<Identity>,
    /// Whether only a person may begin the fleet.
    pub(super) requires_founding: bool,
    /// Whether a person has recovered the fleet without this witness.
    pub(super) is_superseded: bool,
    /// Whether this process has found anything of a fleet in its journal.
    pub(super) has_found_past: bool,
    /// The nodes that have shown another tag or a card lately.
    pub(super) peers: SortedMap<NodeId, Peer>,
    pub(super) attempt: Option<Attempt>,
    /// When the node next looks at its peers, and asks for their cards if it needs them.
    pub(super) next: Option<Repeat>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Peer {
    pub(super) heard: Time,
    /// When it may next be asked for its card.
    pub(super) question: Repeat,
    pub(super) card: Option<Box<Card>>,
    pub(super) stranger: Option<Stranger>,
    /// Whether people were told that it is a stranger.
    pub(super) is_reported: bool,
}

/// An order to found or to recover the fleet, which this node carries out.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Attempt {
    pub(super) key: u64,
    /// When the present round began, when the caller last asked, and when to send again.
    pub(super) since: Time,
    pub(super) asked: Time,
    pub(super) repeat: Repeat,
    /// `None` while the node collects cards.
    pub(super) decree: Option<(Identity, Edition)>,
    /// The witnesses of its first decree. They may have taken it unheard, so a later decree must not name others.
    pub(super) founders: Option<Edition>,
    pub(super) is_done: bool,
}

impl Lineage {
    pub(crate) fn tag(&self) -> Option<Tag> {
        self.identity.as_ref().map(Identity::tag)
    }

    /// Whether the fleet tags all of its frames.
    pub(crate) fn is_ordered(&self) -> bool {
        self.identity.as_ref().is_some_and(Identity::is_ordered)
    }

    /// Whether `node` has lately shown that it has another identity than this node, or none.
    pub(crate) fn differs_from(&self, node: NodeId) -> bool {
        self.peers.get(&node).is_some_and(|peer| {
            let card = peer.card.as_ref();
            card.is_none_or(|card| card.identity != self.identity)
        })
    }

    pub(super) fn cards(&self) -> impl Iterator<Item = (NodeId, &Card)> + Clone {
        let peers = self.peers.iter();
        peers.filter_map(|(node, peer)| Some((*node, peer.card.as_deref()?)))
    }

    /// Notes that `node` is heard. `None` if there is no room for it.
    pub(super) fn hear(&mut self, node: NodeId, now: Time, config: &Config) -> Option<&mut Peer> {
        if self.peers.len() >= config.limits.robots * 2 && !self.peers.contains_key(&node) {
            return None;
        }
        self.next.get_or_insert(Repeat::at(now + config.heartbeat));
        let peer = self.peers.entry(node).or_insert(Peer {
            heard: now,
            question: Repeat::at(now),
            card: None,
            stranger: None,
            is_reported: false,
        });
        peer.heard = now;
        Some(peer)
    }

    /// Looks at all `entries` of the journal, before those of former seats are dropped.
    pub(crate) fn note_past(&mut self, entries: &[Entry]) {
        self.has_found_past = entries
            .iter()
            .any(|entry| !matches!(entry, Entry::Lost | Entry::Superseded));
    }

    pub(crate) const fn identity(&self) -> Option<&Identity> {
        self.identity.as_ref()
    }

    pub(crate) fn keep(&mut self, identity: Identity, out: &mut Outbox) {
        out.store(Entry::Fleet(identity.clone().into()));
        self.identity = Some(identity);
    }

    pub(crate) const fn is_superseded(&self) -> bool {
        self.is_superseded
    }

    pub(crate) const fn require_founding(&mut self) {
        (self.requires_founding, self.next) = (true, Some(Repeat::at(Time::ZERO)));
    }

    pub(crate) fn strangers(&self) -> impl Iterator<Item = Stranger> + '_ {
        self.peers.values().filter_map(|peer| peer.stranger)
    }

    /// Tells the ledger what it may assume. This runs after each input, since the coordinator may be a new one.
    pub(crate) fn brief(&self, coordinator: &mut Coordinator, me: &Process, config: &Config) {
        if !self.requires_founding && !self.is_ordered() {
            return;
        }
        coordinator.require_memory();
        if let Some(identity) = &self.identity
            && identity.recoveries > 0
            && identity.edition == config.edition
            && me.is_newcomer_in(identity)
        {
            coordinator.note_newcomer();
        }
    }

    /// Returns whether it is time to look at the peers, and then forgets those that have been silent for long.
    pub(crate) fn begin_look(&mut self, now: Time, config: &Config) -> bool {
        let is_due = self.next.take_if(|next| next.has_come(now)).is_some();
        if is_due {
            self.peers
                .retain(|_, peer| now.since(peer.heard) < config.suspicion * LIFE_OF_CARD);
        }
        is_due
    }

    /// The tag for an `outgoing` frame, if it needs one.
    pub(crate) fn tag_for(&self, outgoing: &Outgoing, me: &Process, config: &Config) -> Option<Tag> {
        let (tag, to) = (self.tag()?, outgoing.to);
        let is_between_witnesses = matches!(to, Destination::Node(node) if config.is_witness(node))
            && config.is_witness(me.id)
            && me.gate.asks()
            && !me.register().one_lacks(to, Features::IDENTITY);
        // During a change, a sign of life also says that the sender has caught up.
        let counts = || !config.successors.is_empty() || !is_sign_of_life(&outgoing.frame);
        (self.is_ordered() || (is_between_witnesses && counts())).then_some(tag)
    }
}

impl Part for Lineage {
    fn next_timeout(&self) -> Option<Time> {
        self.next.map(Repeat::next)
    }

    fn recover(&mut self, entries: &mut Vec<Entry>) {
        for entry in entries.extract_if(.., |entry| matches!(entry, Entry::Fleet(_) | Entry::Superseded)) {
            match entry {
                Entry::Fleet(identity) => self.identity = Some(*identity),
                _ => (self.is_superseded, self.next) = (true, Some(Repeat::at(Time::ZERO))),
            }
        }
    }

    fn memory(&self, entries: &mut Vec<Entry>) {
        entries.extend(self.identity.clone().map(|it| Entry::Fleet(it.into())));
        entries.extend(self.is_superseded.then_some(Entry::Superseded));
    }
}

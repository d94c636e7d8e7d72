//! What a node knows of its own fleet, and of the nodes that may belong to another.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::card::Card;
use crate::config::Config;
use crate::edition::Edition;
use crate::identity::{Identity, Tag};
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::output::Stranger;
use crate::sorted::SortedMap;
use crate::time::Time;

/// A card counts for this many times [`Config::suspicion`].
const LIFE_OF_CARD: u32 = 3;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(in crate::node) struct Lineage {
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
    pub(in crate::node) next: Option<Time>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Peer {
    pub(super) heard: Time,
    /// When it may next be asked for its card.
    pub(super) next_question: Time,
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
    pub(super) next: Time,
    /// `None` while the node collects cards.
    pub(super) decree: Option<(Identity, Edition)>,
    pub(super) is_done: bool,
}

impl Lineage {
    pub(super) fn recover(&mut self, entries: &mut Vec<Entry>) {
        for entry in entries.extract_if(.., |entry| matches!(entry, Entry::Fleet(_) | Entry::Superseded)) {
            match entry {
                Entry::Fleet(identity) => self.identity = Some(*identity),
                _ => self.is_superseded = true,
            }
        }
        let is_past = |entry: &Entry| !matches!(entry, Entry::Lost);
        self.has_found_past = self.identity.is_some() || entries.iter().any(is_past);
    }

    pub(in crate::node) fn memory(&self) -> impl Iterator<Item = Entry> {
        let identity = self.identity.clone().map(|it| Entry::Fleet(it.into()));
        identity
            .into_iter()
            .chain(self.is_superseded.then_some(Entry::Superseded))
    }

    pub(in crate::node) fn tag(&self) -> Option<Tag> {
        self.identity.as_ref().map(Identity::tag)
    }

    /// Whether the fleet tags all of its frames.
    pub(in crate::node) fn is_ordered(&self) -> bool {
        self.identity.as_ref().is_some_and(Identity::is_ordered)
    }

    /// Whether `node` has lately shown that it has another identity than this node, or none.
    pub(in crate::node) fn differs_from(&self, node: NodeId) -> bool {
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
        self.next.get_or_insert(now + config.heartbeat);
        let peer = self.peers.entry(node).or_insert(Peer {
            heard: now,
            next_question: now,
            card: None,
            stranger: None,
            is_reported: false,
        });
        peer.heard = now;
        Some(peer)
    }

    pub(super) fn forget_silent_peers(&mut self, now: Time, config: &Config) {
        self.peers
            .retain(|_, peer| now.since(peer.heard) < config.suspicion * LIFE_OF_CARD);
    }
}

//! What a node knows of its own fleet, and of the nodes that may belong to another.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::card::{Card, Majority};
use crate::config::Config;
use crate::coordinator::Coordinator;
use crate::edition::Edition;
use crate::identity::{Forming, Identity, Tag, Youth};
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::node::admission::process::Process;
use crate::node::part::Part;
use crate::output::{Outbox, Stranger};
use crate::sorted::SortedMap;
use crate::time::{Repeat, Time};

/// A card counts for this many times [`Config::suspicion`].
const LIFE_OF_CARD: u32 = 3;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Lineage {
    pub(super) identity: Option<Identity>,
    pub(super) youth: Youth,
    /// Whether only a person may begin the fleet.
    pub(super) requires_founding: bool,
    /// Whether a person has recovered the fleet without this witness.
    pub(super) is_superseded: bool,
    /// Since when this witness listens for robots that remember a fleet.
    pub(super) listens_since: Option<Time>,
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
    /// Its card, and when that came.
    pub(super) card: Option<(Time, Box<Card>)>,
    pub(super) stranger: Option<Stranger>,
    /// The process of which people were told that it is a stranger, and when that was last heard.
    pub(super) reported: Option<(u64, Time)>,
}

/// An order to found or to recover the fleet, which this node carries out.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Attempt {
    pub(super) key: u64,
    /// When the present round began, when the caller last asked, and when to send again.
    pub(super) since: Time,
    pub(super) asked: Time,
    pub(super) repeat: Repeat,
    /// The tag that the node had when the order came.
    pub(super) had: Option<Tag>,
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

    /// Whether a person has founded or recovered the fleet.
    pub(crate) fn is_ordered(&self) -> bool {
        self.identity.as_ref().is_some_and(Identity::is_ordered)
    }

    /// Whether this node had drawn an identity before it learned the one that its fleet has.
    pub(crate) const fn was_renamed(&self) -> bool {
        self.youth.former.is_some()
    }

    /// Whether a person has trusted this journal, and the site has not worked since.
    pub(crate) const fn is_restored(&self) -> bool {
        self.youth.is_restored
    }

    pub(super) fn cards(&self) -> impl Iterator<Item = (NodeId, &Card)> + Clone {
        let peers = self.peers.iter();
        peers.filter_map(|(node, peer)| Some((*node, &*peer.card.as_ref()?.1)))
    }

    /// The card of `node`, if it has sent one within [`Config::suspicion`].
    pub(super) fn recent_card(&self, node: NodeId, now: Time, config: &Config) -> Option<&Card> {
        let (at, card) = self.peers.get(&node)?.card.as_ref()?;
        (now.since(*at) <= config.suspicion).then_some(card)
    }

    /// Keeps the card of `node`. Where two fleets have a node of one name, the card of this fleet counts, and then the one
    /// with a majority. Otherwise this node would enter and leave with each card.
    pub(super) fn keep_card(&mut self, node: NodeId, card: &Card, now: Time, config: &Config) {
        let rank = |card: &Card| {
            let is_own = card.identity == self.identity && card.majority > Majority::Absent;
            (is_own, card.majority)
        };
        let is_beaten = self.recent_card(node, now, config).is_some_and(|kept| {
            kept.process != card.process && kept.identity != card.identity && rank(kept) > rank(card)
        });
        if let Some(peer) = self.hear(node, now, config)
            && !is_beaten
        {
            peer.card = Some((now, card.clone().into()));
        }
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
            reported: None,
        });
        peer.heard = now;
        Some(peer)
    }

    pub(crate) const fn identity(&self) -> Option<&Identity> {
        self.identity.as_ref()
    }

    pub(crate) fn keep(&mut self, identity: Identity, out: &mut Outbox) {
        out.store(Entry::Fleet(identity.clone().into()));
        self.identity = Some(identity);
    }

    pub(super) fn set_youth(&mut self, youth: Youth, out: &mut Outbox) {
        if core::mem::replace(&mut self.youth, youth) != youth {
            out.store(Entry::Youth(youth));
        }
    }

    /// A person wants the fleet to go on although none of its witnesses has a memory.
    pub(crate) fn begin_empty(&mut self, out: &mut Outbox) {
        let youth = Youth {
            forming: Forming::FromNothing,
            ..Youth::default()
        };
        self.set_youth(youth, out);
        self.look_soon();
    }

    /// A person wants the fleet to go on from this witness's memory, whatever the others have lost.
    pub(crate) fn trust(&mut self, out: &mut Outbox) {
        let youth = Youth {
            forming: Forming::FromMemory,
            is_restored: true,
            is_outdated: false,
            ..self.youth
        };
        self.set_youth(youth, out);
        self.look_soon();
    }

    /// Keeps the only witness out until a person [trusts](Self::trust) its journal, also through restarts.
    pub(crate) fn mark_as_outdated(&mut self, out: &mut Outbox) {
        let youth = Youth {
            is_outdated: true,
            ..self.youth
        };
        self.set_youth(youth, out);
    }

    /// A robot has joined under this identity, so no other can replace it. A restored site waits for its other robots for as
    /// long as it `is_halted`.
    pub(crate) fn confirm(&mut self, is_halted: impl FnOnce() -> bool, out: &mut Outbox) {
        if self.youth.is_restored && is_halted() {
            return;
        }
        let youth = Youth {
            is_provisional: false,
            is_restored: false,
            ..self.youth
        };
        self.set_youth(youth, out);
    }

    pub(crate) const fn look_soon(&mut self) {
        self.next = Some(Repeat::at(Time::ZERO));
    }

    pub(crate) const fn is_superseded(&self) -> bool {
        self.is_superseded
    }

    pub(crate) const fn require_founding(&mut self) {
        self.requires_founding = true;
        self.look_soon();
    }

    pub(crate) fn strangers(&self) -> impl Iterator<Item = Stranger> + '_ {
        self.peers.values().filter_map(|peer| peer.stranger)
    }

    /// Tells the ledger what it may assume. This runs after each input, since the coordinator may be a new one.
    pub(crate) fn brief(&self, coordinator: &mut Coordinator, me: &Process, config: &Config) {
        if !self.requires_founding && !me.gate.asks() && !self.is_ordered() {
            return;
        }
        let is_alone = config.witnesses.len() == 1 && config.successors.is_empty();
        coordinator.set_forming(match is_alone {
            true => Forming::FromNothing,
            false => self.youth.forming,
        });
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
}

impl Part for Lineage {
    fn next_timeout(&self) -> Option<Time> {
        self.next.map(Repeat::next)
    }

    fn recover(&mut self, entries: &mut Vec<Entry>) {
        let is_own =
            |entry: &mut Entry| matches!(entry, Entry::Fleet(_) | Entry::Youth(_) | Entry::Superseded);
        for entry in entries.extract_if(.., is_own) {
            match entry {
                Entry::Fleet(identity) => self.identity = Some(*identity),
                Entry::Youth(youth) => self.youth = youth,
                _ => (self.is_superseded, self.next) = (true, Some(Repeat::at(Time::ZERO))),
            }
        }
    }

    fn memory(&self, entries: &mut Vec<Entry>) {
        entries.extend(self.identity.clone().map(|it| Entry::Fleet(it.into())));
        entries.extend((self.youth != Youth::default()).then_some(Entry::Youth(self.youth)));
        entries.extend(self.is_superseded.then_some(Entry::Superseded));
    }
}

//! How witnesses give their fleet an identity when no person founds it, and why an empty witness waits.

use alloc::vec::Vec;

use super::card::{Card, Kinship, Memory};
use super::{IdentityHandler, Transition};
use crate::coordinator::Coordinator;
use crate::identity::{Forming, Identity, Youth};
use crate::ids::NodeId;
use crate::output::Outside;
use crate::time::Time;
use crate::transport::Destination;

/// The recent cards of the listed witnesses, and the witnesses that have sent none.
struct RollCall<'a> {
    present: Vec<(NodeId, &'a Card)>,
    missing: Vec<NodeId>,
}

impl RollCall<'_> {
    fn first(&self, is_such: impl Fn(&Card) -> bool) -> Option<NodeId> {
        let such = self.present.iter().filter(|(_, card)| is_such(card));
        such.map(|(node, _)| *node).min()
    }

    fn are_all(&self, is_such: impl Fn(&Card) -> bool) -> bool {
        self.missing.is_empty() && self.present.iter().all(|(_, card)| is_such(card))
    }
}

impl IdentityHandler<'_> {
    fn roll_call<'a>(&'a self, own: &'a Card, now: Time) -> RollCall<'a> {
        let (mut present, mut missing) = (Vec::new(), Vec::new());
        for witness in self.config.quorum().all().iter().copied() {
            let card = self.lineage.recent_card(witness, now, self.config);
            match if witness == self.me.id { Some(own) } else { card } {
                Some(card) => present.push((witness, card)),
                None => missing.push(witness),
            }
        }
        RollCall { present, missing }
    }

    /// The robots in reach that remember a fleet, and take this node for one of its witnesses.
    pub(super) fn robots_with_past(&self) -> impl Iterator<Item = (NodeId, &Card)> {
        self.lineage.cards().filter(|(node, card)| {
            let is_robot = card.memory.is_of_member() && !self.config.is_witness(*node);
            is_robot && (card.is_newcomer || card.edition.names(self.me.id))
        })
    }

    /// A node in reach whose past forbids the witnesses to begin a fleet. Among robots, the seats may have moved to any node.
    fn node_with_past(&self) -> Option<NodeId> {
        let has_past = |card: &Card| !matches!(card.memory, Memory::Nothing | Memory::OfObserver);
        let mut cards = self.lineage.cards();
        let found = match self.rotation.rules() {
            Some(_) => cards.find(|(_, card)| has_past(card)),
            None => self.robots_with_past().next(),
        };
        found.map(|(node, _)| node)
    }

    /// Whether this node has an empty journal, and must not take part before it has an identity.
    pub(crate) fn awaits_fleet(&self) -> bool {
        if self.lineage.identity.is_some() || self.rotation.edition().is_some() {
            return false;
        }
        let requires_founding = self.lineage.requires_founding;
        match self.config.is_witness(self.me.id) {
            true => (requires_founding || self.me.gate.asks()) && self.me.lacks_memory(self.coordinator),
            false => requires_founding,
        }
    }

    /// Tells what a node that [awaits its fleet](Self::awaits_fleet) is waiting for.
    pub(super) fn reason_to_wait(&self, own: &Card, now: Time) -> Outside {
        let is_server = self.config.is_witness(self.me.id) && self.is_among_servers();
        if own.requires_founding && !is_server {
            return Outside::NotFounded;
        }
        let call = self.roll_call(own, now);
        let is_settled = |card: &Card| card.identity.is_some() && card.youth.forming == Forming::Over;
        if call.first(Card::has_own_memory).is_some() {
            return match call.first(|card| card.has_own_memory() && is_settled(card)) {
                Some(witness) if call.missing.is_empty() => Outside::MajorityLost(witness),
                _ => Outside::Unanswered(call.missing),
            };
        }
        if let Some(copy) = call.first(|card| card.is_copy) {
            return Outside::BesideCopy(copy);
        }
        let with_past = call.first(is_settled).or_else(|| self.node_with_past());
        match with_past {
            Some(node) if call.missing.is_empty() => Outside::Remembered(node),
            None if call.first(|card| card.requires_founding).is_some() => Outside::NotFounded,
            _ => Outside::Unanswered(call.missing),
        }
    }

    /// Whether this witness needs the cards of the other witnesses, because its identity is missing or is still young.
    pub(super) fn needs_roll_call(&self) -> bool {
        let lineage = &*self.lineage;
        let may_rename = (lineage.youth.is_provisional || lineage.youth.is_restored)
            && self.robots_with_past().next().is_some();
        let is_young = lineage.identity.is_none() || lineage.youth.forming != Forming::Over || may_rename;
        is_young && self.config.is_witness(self.me.id) && !lineage.is_superseded
    }

    /// Draws an identity, replaces a provisional one, or ends the forming, if the cards allow it.
    pub(crate) fn review_youth(&mut self, now: Time) -> Option<Transition> {
        if !self.needs_roll_call() {
            return None;
        }
        let own = self.card(now);
        // The lowest id draws. Where that witness does not hear all others, each later one gets its turn after a while.
        let turn = self
            .config
            .quorum()
            .all()
            .iter()
            .filter(|it| **it < self.me.id)
            .count() as u32;
        let call = self.roll_call(&own, now);
        let since = match self.lineage.listens_since {
            Some(since) if turn == 0 || call.missing.is_empty() => since,
            _ => now,
        };
        let has_listened = now.since(since) >= self.config.suspicion * (1 + turn);
        let next = match own.identity {
            None => self.draw_identity(&own, &call, has_listened, now),
            Some(_) => self.identity_of_robots(&own, &call),
        };
        let has_majority = self.config.quorum().is_majority(|witness| {
            let mut cards = call.present.iter();
            cards.any(|(node, card)| {
                *node == witness && card.has_own_memory() && card.identity == own.identity
            })
        });
        self.lineage.listens_since = Some(since);
        if let Some((identity, youth)) = next {
            return Some(Transition::Name(identity, youth));
        }
        if has_majority && own.youth.forming != Forming::Over && own.identity.is_some() {
            // The others tell a witness that was empty with them that they remember nothing, so it cannot insist on memory.
            let forming = match own.has_own_memory() {
                true => Forming::Over,
                false => Forming::FromMemory,
            };
            self.lineage.set_youth(Youth { forming, ..own.youth }, self.out);
        }
        None
    }

    /// Takes the identity that this witness has drawn or that its robots remember, and tells the others.
    pub(crate) fn take_name(&mut self, identity: Identity, youth: Youth, now: Time) {
        self.lineage.set_youth(youth, self.out);
        self.lineage.keep(identity, self.out);
        self.send_card(Destination::Near, false, now);
        self.ask_witnesses(now);
    }

    /// Whether a robot in reach has settings or an access list that people have stored in its fleet.
    pub(crate) fn robots_have_documents(&self) -> bool {
        self.robots_with_past()
            .any(|(_, card)| card.memory == Memory::OfMemberWithDocuments)
    }

    /// Returns a new identity, if all witnesses lack one and it falls to this one to draw it.
    fn draw_identity(
        &self,
        own: &Card,
        call: &RollCall<'_>,
        has_listened: bool,
        now: Time,
    ) -> Option<(Identity, Youth)> {
        if !call.are_all(|card| card.identity.is_none()) {
            return None;
        }
        let mut identity = Identity::new(self.draw_number(now), self.calendar.at(now).utc);
        let mut youth = Youth {
            is_provisional: true,
            ..own.youth
        };
        // Journals from before fleets had identities may be a backup, of a fleet whose robots have got one since.
        if let Some(holder) = call.first(Card::has_own_memory) {
            return (holder == self.me.id).then_some((identity, youth));
        }
        // The only witness need not listen for robots first, because it takes their identity when it hears them.
        let is_alone = call.present.len() == 1;
        let is_new = call.are_all(|card| card.memory == Memory::Nothing && !card.requires_founding)
            && (is_alone || (has_listened && self.node_with_past().is_none()));
        identity.newcomers.push((self.me.id, self.me.number()));
        (youth.forming, youth.is_provisional) = (Forming::FromNothing, is_alone);
        is_new.then_some((identity, youth))
    }

    /// Returns the identity that most robots remember, if it replaces a provisional or a restored one.
    ///
    /// All witnesses must have that one. Otherwise this witness may just have been given the folder of another fleet.
    fn identity_of_robots(&self, own: &Card, call: &RollCall<'_>) -> Option<(Identity, Youth)> {
        let is_open = |card: &Card| card.youth.is_provisional || card.youth.is_restored;
        let shares = |card: &Card| is_open(card) && card.identity == own.identity;
        if !call.are_all(|card| shares(card) || card.identity.is_none())
            || call.first(shares) != Some(self.me.id)
        {
            return None;
        }
        let others = self
            .robots_with_past()
            .filter(|(_, card)| match own.kinship(card) {
                Kinship::Foreign => own.youth.is_provisional,
                kinship => kinship == Kinship::Behind,
            });
        let remembered = Vec::from_iter(others.filter_map(|(_, card)| card.identity.as_ref()));
        let votes = |identity: &Identity| remembered.iter().filter(|it| **it == identity).count();
        let identity = *remembered.iter().max_by_key(|identity| votes(identity))?;
        // The only witness acts on the first robot that it hears, which may be a stray one. So more robots can outvote that.
        let was_renamed = own.youth.is_provisional && own.youth.former.is_some();
        if was_renamed && votes(identity) <= self.coordinator.map_or(0, Coordinator::robots).max(1) {
            return None;
        }
        let youth = Youth {
            is_provisional: own.youth.is_provisional && call.present.len() == 1,
            former: if was_renamed {
                own.youth.former
            } else {
                self.lineage.tag()
            },
            ..own.youth
        };
        Some((identity.clone(), youth))
    }
}

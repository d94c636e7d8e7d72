//! Which nodes are neighbours, and which are there at all.

use alloc::vec::Vec;
use core::time::Duration;

use crate::ids::{NodeId, RobotId};
use crate::message::Sign;
use crate::sorted::{Sort, SortedMap};
use crate::time::Time;

/// A node with more neighbours than this sends their names only to nodes that ask. It assumes that a neighbour hears the same
/// nodes as it does, until it knows better. If each of n nodes named all others to all others, the bytes would grow with n
/// cubed. Comparing digests corrects wrong assumptions.
const MANY: usize = 32;
/// A node with many neighbours asks one whom it hears after this many signs in a row that left this open.
const PATIENCE: u32 = 8;

/// A node that is heard directly.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Neighbour {
    heard: Time,
    /// The sum over those whom it hears, and itself.
    reach: u64,
    /// They by their names, as it last named them.
    neighbours: Vec<NodeId>,
    /// Its latest signs that left open whom it hears.
    unknown: u32,
    /// Its latest signs that did not change whom it hears.
    steady: u32,
    /// If its digests are others than here.
    differs: Option<Difference>,
}

impl Neighbour {
    fn new(now: Time) -> Self {
        Neighbour {
            heard: now,
            ..Neighbour::default()
        }
    }
}

/// Digests of a neighbour that are others than here.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Difference {
    theirs: Digests,
    here: Digests,
    /// Since when they differ, or when the neighbour was last asked.
    since: Time,
}

/// Sums over bundles and over tasks.
type Digests = (u64, u64);

/// The latest sign of a node, from wherever it was heard.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Presence {
    boot: u32,
    number: u32,
    at: Time,
    told: bool,
}

/// The nodes that this one hears directly, and all that it has heard of.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Neighbours {
    me: NodeId,
    neighbours: SortedMap<NodeId, Neighbour>,
    presences: SortedMap<NodeId, Presence>,
    /// They by their names, and the sum over them and this node.
    all: Vec<NodeId>,
    reach: u64,
}

fn sum<'a>(nodes: impl IntoIterator<Item = &'a NodeId>) -> u64 {
    let nodes = nodes.into_iter();
    nodes.map(|node| node.scrambled()).fold(0, u64::wrapping_add)
}

impl Neighbours {
    pub(super) fn new(me: NodeId) -> Self {
        Neighbours {
            me,
            reach: sum([&me]),
            ..Neighbours::default()
        }
    }

    /// A sign of a node was heard, or heard of. Whether it is the latest.
    pub(super) fn note(&mut self, node: NodeId, boot: u32, number: u32, now: Time, limit: usize) -> bool {
        if !self.presences.contains_key(&node) && self.presences.len() >= limit {
            return false;
        }
        let presence = self.presences.entry(node).or_insert(Presence {
            boot: 0,
            number: 0,
            at: now,
            told: true,
        });
        let later = (boot, number) > (presence.boot, presence.number);
        if later {
            *presence = Presence {
                boot,
                number,
                at: now,
                told: false,
            };
        }
        later
    }

    /// A neighbour gave this sign. Whether that changes who is whose neighbour.
    pub(super) fn receive(&mut self, node: NodeId, sign: &mut Sign, now: Time) -> bool {
        let new = !self.neighbours.contains_key(&node);
        let neighbour = self.neighbours.entry(node).or_insert(Neighbour::new(now));
        neighbour.heard = now;
        let other = core::mem::replace(&mut neighbour.reach, sign.reach) != sign.reach;
        neighbour.steady = if other { 0 } else { neighbour.steady + 1 };
        let mut named = sign.near.take();
        named.iter_mut().for_each(|nodes| nodes.order());
        let named = named.filter(|nodes| *nodes != neighbour.neighbours);
        let changed = new || other || named.is_some();
        if let Some(nodes) = named {
            neighbour.neighbours = nodes;
        }
        if new {
            self.count();
        }
        changed
    }

    /// A neighbour said something, though no sign of it was heard yet. Whether it is new.
    pub(super) fn meet(&mut self, node: NodeId, now: Time) -> bool {
        let new = node != self.me && !self.neighbours.contains_key(&node);
        if new {
            self.neighbours.insert(node, Neighbour::new(now));
            self.count();
        }
        new
    }

    pub(super) const fn len(&self) -> usize {
        self.all.len()
    }

    /// Whether there are so many that little is to be said to all of them.
    pub(super) const fn are_many(&self) -> bool {
        self.all.len() > MANY
    }

    fn count(&mut self) {
        self.all = self.neighbours.keys().copied().collect();
        self.reach = sum(self.all.iter().chain([&self.me]));
    }

    /// Whether a neighbour has known something else for so long that something must have been lost: neither of the two
    /// has learnt anything since its last sign, or `patience` has passed.
    pub(super) fn differs(
        &mut self,
        node: NodeId,
        theirs: Digests,
        here: Digests,
        now: Time,
        patience: Duration,
    ) -> (bool, bool) {
        let Some(neighbour) = self.neighbours.get_mut(&node) else {
            return (false, false);
        };
        let before = neighbour.differs.take();
        let differs = (theirs.0 != here.0, theirs.1 != here.1);
        if !(differs.0 || differs.1) {
            return (false, false);
        }
        let since = before.map_or(now, |before| before.since);
        let impatient = since + patience <= now;
        let still = |old: fn(&Digests) -> u64| {
            before
                .is_some_and(|before| (old(&before.theirs), old(&before.here)) == (old(&theirs), old(&here)))
        };
        let ask = (
            differs.0 && (impatient || still(|digests| digests.0)),
            differs.1 && (impatient || still(|digests| digests.1)),
        );
        let since = if impatient { now } else { since };
        neighbour.differs = Some(Difference { theirs, here, since });
        ask
    }

    /// Whether something was heard of a node, from wherever, not too long ago.
    pub(super) fn is_there(&self, node: NodeId, now: Time, absence: Duration) -> bool {
        let presence = self.presences.get(&node);
        presence.is_some_and(|presence| presence.at + absence > now)
    }

    /// Whether to ask a neighbour that has just given a sign whom it hears; `changed` says whether that is news.
    pub(super) fn is_to_be_asked(&mut self, node: NodeId, changed: bool) -> bool {
        let neighbour = self.neighbours.get(&node);
        let unknown = neighbour.is_some_and(|neighbour| self.list(node, neighbour).is_none());
        let many = self.are_many();
        let Some(neighbour) = self.neighbours.get_mut(&node) else {
            return false;
        };
        neighbour.unknown = if unknown { neighbour.unknown + 1 } else { 0 };
        match many {
            true => unknown && neighbour.unknown.is_multiple_of(PATIENCE),
            false => unknown && changed,
        }
    }

    /// Whom a neighbour hears, as far as that is known or assumed.
    fn assumed<'a>(&'a self, node: NodeId, neighbour: &'a Neighbour) -> &'a [NodeId] {
        let list = self.list(node, neighbour);
        match self.are_many() {
            // A node that has just begun hears few others yet.
            true => list.filter(|_| neighbour.steady > 0).unwrap_or(&self.all),
            false => list.unwrap_or_default(),
        }
    }

    /// Whom a neighbour hears, if that is known: the same as this node, or those whom it named.
    fn list<'a>(&'a self, node: NodeId, neighbour: &'a Neighbour) -> Option<&'a [NodeId]> {
        if neighbour.reach == self.reach {
            Some(&self.all)
        } else {
            let named = sum(neighbour.neighbours.iter().chain([&node])) == neighbour.reach;
            named.then_some(&neighbour.neighbours[..])
        }
    }

    pub(super) fn nodes(&self) -> &[NodeId] {
        &self.all
    }

    pub(super) const fn reach(&self) -> u64 {
        self.reach
    }

    /// Each with those whom it hears, as far as that is known or assumed.
    pub(super) fn lists(&self) -> impl Iterator<Item = (NodeId, &[NodeId])> {
        let neighbours = self.neighbours.iter();
        neighbours.map(|(node, neighbour)| (*node, self.assumed(*node, neighbour)))
    }

    /// Forgets neighbours that were not heard for this long. Whether there were any.
    pub(super) fn drop_silent(&mut self, now: Time, silence: Duration) -> bool {
        self.neighbours
            .retain(|_, neighbour| neighbour.heard + silence > now);
        let fewer = self.neighbours.len() < self.all.len();
        if fewer {
            self.count();
        }
        fewer
    }

    /// Signs that were not told yet and that some neighbour may not have heard itself.
    pub(super) fn take_unsent(&mut self) -> Vec<(RobotId, u32, u32)> {
        let mut told = Vec::new();
        // Most often all neighbours hear each other. Those that hear the same nodes as this one are looked at as one.
        let lists = self.lists();
        let others = lists.filter(|(_, list)| !core::ptr::eq(*list, &self.all[..]));
        let others: Vec<_> = others.collect();
        let alike = others.len() < self.neighbours.len();
        for (node, presence) in &self.presences {
            let heard_by =
                |(other, list): &(NodeId, &[NodeId])| other == node || list.binary_search(node).is_ok();
            let by_those_alike = self.neighbours.contains_key(node) || !alike;
            let by_all = by_those_alike && others.iter().all(heard_by);
            if !presence.told && !by_all {
                told.push((node.robot(), presence.boot, presence.number));
            }
        }
        self.presences
            .values_mut()
            .for_each(|presence| presence.told = true);
        told
    }

    /// Returns each node with a known sign of life, and whether its latest one is at least `absence` old.
    pub(super) fn presences(
        &self,
        now: Time,
        absence: Duration,
    ) -> impl Iterator<Item = (NodeId, bool)> + '_ {
        self.presences
            .iter()
            .map(move |(node, presence)| (*node, presence.at + absence <= now))
    }
}

//! The editions that nodes have taken, and how much more the fleet can bear.

use std::time::Duration;

use crate::edition::Edition;
use crate::ids::NodeId;
use crate::sim::draw::Random;
use crate::sim::happening::Observer;
use crate::sim::mishap::Trouble;
use crate::sim::world::Sim;
use crate::sorted::{SortedMap, SortedSet};
use crate::store::WriteId;
use crate::time::Time;

/// Two losses that last are at least this far apart. The successor of the first one may not be known before.
const APART: Duration = Duration::from_secs(25);

/// The name under which the coverage counts that the fleet has needed a person.
const RESCUE: &str = "succession: rescue, a person restarts a witness that was lost for good";

#[derive(Debug, Default)]
pub(in crate::sim) struct State {
    pub(super) editions: SortedMap<u32, Edition>,
    pub(super) storm: Option<Stirring>,
    /// The promise W1, W2 or C1, if one is broken, and how.
    pub(in crate::sim) broken: Option<(&'static str, String)>,
    pub(in crate::sim) covered: Vec<&'static str>,
}

/// What a storm does to such a fleet.
#[derive(Debug)]
pub(super) struct Stirring {
    pub(super) random: Random,
    pub(super) calm: Time,
    /// The latest edition that the storm has had its chance at.
    pub(super) seen: u32,
    /// The nodes that are down for good, or will come back without their memory, and when the last of them went.
    pub(super) lost: SortedSet<usize>,
    pub(super) last_loss: Option<Time>,
    /// Whether a person has founded the fleet.
    pub(super) is_founded: bool,
    /// The node that has the folder of another fleet, and when a person empties that.
    pub(super) old_folder: Option<(usize, Time)>,
    /// When people switch all nodes off for the night.
    pub(super) night: Option<Time>,
    /// The latest text of the document.
    pub(super) text: Vec<u8>,
    pub(super) write: Option<Write>,
}

/// A write under way: in which slot, under which restart count, and of which text.
pub(super) type Write = (usize, u32, WriteId, Vec<u8>);

impl State {
    pub(in crate::sim) const fn is_stormed(&self) -> bool {
        self.storm.is_some()
    }
}

impl Sim {
    /// A node has taken `edition`. W1: no two nodes have different witnesses under one number, and W2: they are of this fleet.
    pub(in crate::sim) fn follow_edition(&mut self, edition: &Edition) {
        let (state, quorum) = (&mut self.succession, edition.quorum());
        if quorum.all().iter().any(|node| !self.index.contains_key(node)) {
            state.broken = Some((
                "W2",
                format!("a node has taken {edition:?}, which is of another fleet"),
            ));
            return;
        }
        if let Some(known) = state.editions.get(&edition.number) {
            if known.quorum() != quorum {
                state.broken = Some(("W1", format!("one node has {known:?}, another {edition:?}")));
            }
            return;
        }
        if state.editions.keys().all(|number| *number < edition.number) {
            let was_witness = |node: &NodeId| {
                self.config.is_witness(*node) || state.editions.values().any(|it| it.names(*node))
            };
            let new = edition
                .successors
                .iter()
                .find(|node| !edition.witnesses.contains(node));
            state.covered.push(match new.map(was_witness) {
                Some(true) => "succession: a former witness is chosen again",
                Some(false) => "succession: first step",
                None => "succession: second step",
            });
            self.witnesses = quorum.all().iter().map(|node| self.index[node]).collect();
        }
        state.editions.insert(edition.number, edition.clone());
    }

    /// The witnesses that a running witness has left behind.
    pub(in crate::sim) fn left_behind(&self) -> impl Iterator<Item = NodeId> + '_ {
        let places = self.witnesses.iter().map(|slot| &self.slots[*slot]);
        places
            .filter(|place| place.up)
            .flat_map(|place| place.node.left_behind())
    }

    /// A witness without memory needs all others. It may be a successor that had not learnt from them when the change ended,
    /// or one that was left behind.
    /// If the rest has no majority, the fleet needs a person, who starts the lost witnesses again.
    pub(in crate::sim) fn restore_majority(&mut self, observer: &mut dyn Observer) {
        let latest = self.succession.editions.values().next_back();
        let edition = latest.cloned().unwrap_or_else(|| self.config.witness_set());
        let can_vote = |witness: NodeId| {
            let slot = self.index[&witness];
            let node = &self.slots[slot].node;
            let is_newcomer = node.is_new_successor(&edition)
                || (!edition.witnesses.contains(&witness) && Some(node.boot()) == edition.offered_boot);
            let is_behind = self.left_behind().any(|behind| behind == witness);
            !self.floor.is_lost(slot) && !is_behind && (is_newcomer || !node.lacks_memory())
        };
        if edition.quorum().is_majority(can_vote) {
            return;
        }
        for slot in self.witnesses.clone() {
            if !self.slots[slot].is_flat() && self.floor.bring_back(slot) {
                self.succession.covered.push(RESCUE);

                self.restart(slot, true, observer);
            }
        }
    }

    /// A node is lost for good, or loses its memory, only while all other witnesses are whole.
    pub(in crate::sim) fn bearable_in_succession(&mut self, slot: usize, what: Trouble) -> Trouble {
        let (Trouble::Crash { restart, memory }, Some(storm)) = (what, &mut self.succession.storm) else {
            return what;
        };
        if restart.is_some() && memory {
            return what;
        }
        storm.lost.retain(|lost| !self.slots[*lost].up);
        let is_whole = |other: usize| {
            let place = &self.slots[other];
            let is_gone = storm.lost.contains(&other) || place.is_flat();
            match self.witnesses.contains(&other) {
                // One that is down may have died before its memory was on its disk.
                true => !is_gone && place.up && place.node.is_ready(),
                false => !place.node.lacks_memory(),
            }
        };
        let is_apart =
            storm.old_folder.is_none() && storm.last_loss.is_none_or(|last| self.now.since(last) >= APART);
        let has_majority_left = self.config.witnesses.len() >= 3;
        if is_apart
            && has_majority_left
            && (0..self.slots.len()).all(|other| other == slot || is_whole(other))
        {
            storm.lost.insert(slot);
            storm.last_loss = Some(self.now);
            match restart {
                Some(after) if storm.is_founded && storm.random.chance(0.4) => {
                    storm.old_folder = Some((slot, self.now + after + storm.random.span(1.0, 15.0)));
                    self.succession
                        .covered
                        .push("succession: the folder of another fleet");
                    self.bring_old_folder(slot);
                }
                Some(_) => self.succession.covered.push("succession: a wiped disk"),
                None => {}
            }
            return what;
        }
        Trouble::crash(restart.or(Some(APART)))
    }
}

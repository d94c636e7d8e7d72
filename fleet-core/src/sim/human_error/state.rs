//! Which witnesses lack their memory, which names two processes have, and how much more the fleet can bear.

use super::Incident;
use crate::ids::NodeId;
use crate::node::Node;
use crate::sim::invariants::Process;
use crate::sim::mishap::Trouble;
use crate::sim::world::Sim;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;

/// The state of the human errors that are injected into a simulation; empty in a usual one.
#[derive(Debug, Default)]
pub(in crate::sim) struct HumanErrors {
    /// Whether nodes ask before they take part.
    pub(in crate::sim) asks: bool,
    pub(super) incidents: Vec<Incident>,
    /// The second processes, by the numbers of their incidents.
    pub(super) twins: SortedMap<usize, Twin>,
    /// Witnesses that have lost their memory, or may have, and did not get it back.
    pub(super) forgetful: SortedSet<NodeId>,
    /// The slots that have the folder of another site, and until when.
    pub(super) swapped: SortedMap<usize, Time>,
    /// Witnesses that only the other witnesses reach, and until when.
    pub(super) unreached: Vec<(NodeId, Time)>,
    /// How often people did what.
    pub(in crate::sim) counts: SortedMap<&'static str, u64>,
}

/// Two processes of one name, by their slots.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Twin {
    pub(super) first: usize,
    pub(super) second: usize,
    /// Whether both may run.
    pub(super) begun: bool,
    /// Until when words of the one that was stopped may be under way.
    pub(super) in_flight_until: Time,
    /// Whether the second one took part when no node could tell it of the first one. That breaks A9.
    pub(super) unanswered: bool,
}

impl Twin {
    /// Whether both run, or words of the one that was stopped may be under way.
    fn lasts(&self, now: Time) -> bool {
        self.begun || self.in_flight_until > now
    }
}

impl Sim {
    /// The other slots of the same name.
    pub(in crate::sim) fn namesakes(&self, slot: usize) -> impl Iterator<Item = usize> + '_ {
        let twins = self.human_errors.twins.values();
        twins.filter_map(move |twin| match slot {
            _ if slot == twin.first => Some(twin.second),
            _ if slot == twin.second => Some(twin.first),
            _ => None,
        })
    }

    /// Whether one of the two is a witness that only witnesses reach, and the other one is no witness.
    pub(in crate::sim) fn is_unreached(&self, one: NodeId, other: NodeId) -> bool {
        self.human_errors.unreached.iter().any(|(witness, until)| {
            let is_cut = |near, far| near == *witness && !self.config.is_witness(far);
            self.now < *until && (is_cut(one, other) || is_cut(other, one))
        })
    }

    /// Whether this node may lose its memory now: of the witnesses fewer than a majority may be without it at a time. Of a
    /// single witness robots know most, and people the rest.
    pub(super) fn may_forget(&mut self, node: NodeId) -> bool {
        if !self.human_errors.asks || !self.config.is_witness(node) {
            return true;
        }
        let own = &self.slots[self.index[&node]].node;
        // Robots may have joined the fleet before any witness has had a memory, so one of them must keep its identity.
        let is_shared = |slot: &usize| {
            let other = &self.slots[*slot];
            other.up && other.node.id() != node && other.node.fleet_tag() == own.fleet_tag()
        };
        let has_nothing =
            own.lacks_memory() && (own.fleet_tag().is_none() || self.witnesses.iter().any(is_shared));
        let may = has_nothing || !self.needs_memory_of(node);
        if may {
            self.human_errors.forgetful.insert(node);
        }
        may
    }

    /// Whether the witness in `slot` may get the folder of another site: fewer than half of them have one at a time.
    pub(super) fn may_swap(&self, slot: usize) -> bool {
        let swapped = &self.human_errors.swapped;
        !swapped.contains_key(&slot) && (swapped.len() + 1) * 2 < self.config.witnesses.len()
    }

    /// Whether a majority of several witnesses would be without memory if `witness` were.
    fn needs_memory_of(&self, witness: NodeId) -> bool {
        let witnesses = self.config.witnesses.len();
        let mut others = self.human_errors.forgetful.clone();
        others.extend(self.slots.iter().flat_map(|slot| slot.node.left_behind()));
        others.remove(&witness);
        witnesses > 1 && others.len() >= witnesses / 2
    }

    /// Whether a second process without memory waits to take the place of the one in `slot`, which has a memory.
    fn has_blank_namesake(&self, slot: usize) -> bool {
        let is_blank = |other: usize| self.slots[other].up && !self.slots[other].node.has_memory();
        self.slots[slot].node.has_memory() && self.namesakes(slot).any(is_blank)
    }

    /// Whether a second process of this node may be started: of the witnesses fewer than half run twice at a time. Two of one
    /// name may each tell the other that it does not know all.
    pub(super) fn may_begin_twice(&self, node: NodeId) -> bool {
        let witnesses = self.config.witnesses.len();
        if !self.config.is_witness(node) || witnesses == 1 {
            return true;
        }
        let is_another = |twin: &&Twin| {
            let other = self.slots[twin.first].node.id();
            twin.lasts(self.now) && other != node && self.config.is_witness(other)
        };
        let others = self.human_errors.twins.values().filter(is_another).count();
        (others + 1) * 2 < witnesses
    }

    /// A process has done something: perhaps it has its memory back, or was told that it does not know all.
    pub(in crate::sim) fn see_memory(&mut self, slot: usize) {
        if !self.human_errors.asks {
            return;
        }
        self.check_fleet_of(slot);
        if self.human_errors.swapped.contains_key(&slot) {
            return;
        }
        for twin in self
            .human_errors
            .twins
            .values_mut()
            .filter(|twin| twin.second == slot)
        {
            twin.unanswered |= self.slots[slot].node.works_unanswered();
        }
        let node = self.slots[slot].node.id();
        if self.slots[slot].node.lacks_memory() {
            self.human_errors.forgetful.insert(node);
        }
        if !self.human_errors.forgetful.contains(&node) || !self.slots[slot].node.has_memory() {
            return;
        }
        let twice = |twin: &Twin| twin.lasts(self.now) && (twin.first == slot || twin.second == slot);
        // Who has heard a second process of its name will tell it that it does not know all.
        let one = &self.slots[slot].node;
        let mut others = self
            .slots
            .iter()
            .filter(|other| other.up && other.node.id() != node);
        if !self.human_errors.twins.values().any(twice) && !others.any(|other| other.node.knows_another(one))
        {
            self.human_errors.forgetful.remove(&node);
        }
    }

    /// What happens to a node, if the fleet can bear it: nothing is lost for good while another witness asks for its memory.
    pub(in crate::sim) fn bearable(&mut self, slot: usize, what: Trouble) -> Option<Trouble> {
        if self.succession.is_stormed() {
            return Some(self.bearable_in_succession(slot, what));
        }
        let node = self.slots[slot].node.id();
        if !self.human_errors.asks || !self.config.is_witness(node) {
            return Some(what);
        }
        match what {
            // The two may have started before any witness had a memory to lose.
            _ if self.has_blank_namesake(slot) && self.needs_memory_of(node) => None,
            Trouble::Crash { restart: None, .. } => self.human_errors.forgetful.is_empty().then_some(what),
            Trouble::Crash {
                restart,
                memory: false,
            } => {
                let memory = !self.may_forget(node);
                Some(Trouble::Crash { restart, memory })
            }
            _ => Some(what),
        }
    }

    /// The processes that are up and do not take part, though they have the fleet's settings and their names for themselves.
    pub(in crate::sim) fn outsiders(&self) -> impl Iterator<Item = usize> + '_ {
        (0..self.slots.len()).filter(|slot| {
            let place = &self.slots[*slot];
            let is_rival = |other: usize| self.slots[other].up;
            place.up
                && !place.node.takes_part()
                && place.program.settings.is_none()
                && !self.namesakes(*slot).any(is_rival)
        })
    }

    /// The node of a robot's process, if that is up.
    pub(in crate::sim) fn process(&self, process: Process) -> Option<&Node> {
        let mut up = (0..self.slots.len()).filter(|slot| self.slots[*slot].up);
        let found = up.find(|slot| self.process_at(*slot) == process);
        found.map(|slot| &self.slots[slot].node)
    }

    /// Which process is in this place.
    pub(in crate::sim) fn process_at(&self, slot: usize) -> Process {
        Process {
            robot: self.slots[slot].node.id().robot(),
            number: self.slots[slot].number,
        }
    }
}

//! Sets of the machines that a node may be, as far as anybody else can tell.
//!
//! A frame is *quiet* if its receiver sends nothing new and keeps its [`View`]. Frames can always arrive again, so quiet
//! frames at different nodes do not depend on each other. One set for each node stands for all their combinations.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use fleet_core::node::model::{Index, Input, View};

use super::transitions::{FrameId, MachineId, Transition, Transitions};

pub(super) type SetId = u32;

/// A change that other nodes or the promises can see.
#[derive(Clone)]
pub(super) struct Move {
    /// The frames that were not sent before.
    pub(super) sent: Vec<FrameId>,
    pub(super) next: SetId,
}

/// What the frames of a network can do to a node.
pub(super) struct Reach {
    /// All that quiet frames can make of the node.
    pub(super) set: SetId,
    /// What the other frames do then, each with one frame that does it.
    pub(super) moves: Vec<(FrameId, Move)>,
    /// Answers that each machine of the set can give without a change.
    pub(super) free: Vec<FrameId>,
}

pub(super) struct Sets {
    pub(super) transitions: Transitions,
    sets: Vec<Arc<BTreeSet<MachineId>>>,
    ids: BTreeMap<Arc<BTreeSet<MachineId>>, SetId>,
    reaches: BTreeMap<(SetId, Vec<FrameId>), Arc<Reach>>,
}

/// The new frames of a transition, and the hash of the view after it.
type Effect = (Vec<FrameId>, u64);

impl Sets {
    pub(super) const fn new(transitions: Transitions) -> Self {
        Sets {
            transitions,
            sets: Vec::new(),
            ids: BTreeMap::new(),
            reaches: BTreeMap::new(),
        }
    }

    pub(super) fn id(&mut self, machines: BTreeSet<MachineId>) -> SetId {
        *self.ids.entry(machines.into()).or_insert_with_key(|machines| {
            self.sets.push(machines.clone());
            (self.sets.len() - 1).try_into().unwrap()
        })
    }

    fn first(&self, set: SetId) -> MachineId {
        *self.sets[set as usize].first().unwrap()
    }

    /// All machines of a set have the same view.
    pub(super) fn view(&self, set: SetId) -> &View {
        self.transitions.view(self.first(set))
    }

    fn effect(&self, transition: &Transition, network: &[FrameId]) -> Effect {
        let sent = transition.sent.iter().copied();
        let new = sent.filter(|frame| network.binary_search(frame).is_err());
        (new.collect(), self.transitions.view_hash(transition.next))
    }

    /// What a frame does to a set of one machine.
    pub(super) fn receive(&mut self, set: SetId, frame: FrameId, network: &[FrameId]) -> Move {
        assert_eq!(self.sets[set as usize].len(), 1, "only a prelude can deliver");
        let transition = self.transitions.receive(self.first(set), frame);
        Move {
            sent: self.effect(&transition, network).0,
            next: self.id([transition.next].into()),
        }
    }

    /// All that an input can do to a set.
    pub(super) fn take(&mut self, set: SetId, input: Input, network: &[FrameId]) -> Vec<Move> {
        let mut groups = BTreeMap::<Effect, BTreeSet<_>>::new();
        for machine in self.sets[set as usize].clone().iter() {
            let transition = self.transitions.take(*machine, input);
            let effect = self.effect(&transition, network);
            groups.entry(effect).or_default().insert(transition.next);
        }
        let moves = groups.into_iter().map(|((sent, _), next)| Move {
            sent,
            next: self.id(next),
        });
        moves.collect()
    }

    pub(super) fn reach(&mut self, node: Index, set: SetId, network: &[FrameId]) -> Arc<Reach> {
        let concerns = |frame: &FrameId| <[Index; 2]>::from(self.transitions.ends(*frame)).contains(&node);
        let key = (set, network.iter().copied().filter(concerns).collect());
        if let Some(known) = self.reaches.get(&key) {
            return known.clone();
        }
        let reach = Arc::new(self.explore(node, set, &key.1));
        self.reaches.insert(key, reach.clone());
        reach
    }

    fn explore(&mut self, node: Index, set: SetId, network: &[FrameId]) -> Reach {
        let mut inbox = network.to_vec();
        inbox.retain(|frame| self.transitions.ends(*frame).1 == node);
        let quiet = (Vec::new(), self.transitions.view_hash(self.first(set)));
        let mut reached = BTreeSet::clone(&self.sets[set as usize]);
        let mut open = Vec::from_iter(reached.clone());
        let mut groups = BTreeMap::<Effect, (FrameId, BTreeSet<_>)>::new();
        while let Some(machine) = open.pop() {
            for frame in &inbox {
                let transition = self.transitions.receive(machine, *frame);
                let effect = self.effect(&transition, network);
                if effect != quiet {
                    let (_, next) = groups.entry(effect).or_insert((*frame, BTreeSet::new()));
                    next.insert(transition.next);
                } else if reached.insert(transition.next) {
                    open.push(transition.next);
                }
            }
        }
        let (mut moves, mut free) = (Vec::new(), Vec::new());
        for ((sent, _), (frame, next)) in groups {
            if next == reached {
                free.extend(&sent);
            }
            let next = self.id(next);
            moves.push((frame, Move { sent, next }));
        }
        let set = self.id(reached);
        Reach { set, moves, free }
    }
}

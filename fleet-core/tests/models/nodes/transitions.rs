//! Numbers the machines and frames of a world, and remembers what each machine does with each input.
//!
//! A world has far more states than its nodes have. So a real node runs once for each of its own transitions, and a
//! state of the world is a few numbers.

use std::collections::BTreeMap;
use std::sync::Arc;

use fleet_core::node::model::{Carries, Content, Frame, Index, Input, Machine, View, World, hash};
use fleet_core::planted::{self, Bug};

pub(super) type MachineId = u32;
pub(super) type FrameId = u16;

#[derive(Clone)]
pub(super) struct Transition {
    pub(super) next: MachineId,
    pub(super) sent: Arc<[FrameId]>,
}

pub(super) struct Transitions {
    world: World,
    bug: Option<Bug>,
    machines: Vec<CachedMachine>,
    machine_ids: BTreeMap<u64, MachineId>,
    frames: Vec<Frame>,
    /// `None` for a frame that the world does not carry.
    frame_ids: BTreeMap<Frame, Option<FrameId>>,
}

struct CachedMachine {
    machine: Box<Machine>,
    view_hash: u64,
    heard: BTreeMap<FrameId, Transition>,
    taken: BTreeMap<Input, Transition>,
}

impl Transitions {
    /// The first machines are the nodes of the world, in their order, before their first input.
    pub(super) fn new(world: &World, bug: Option<Bug>) -> Self {
        let mut transitions = Transitions {
            world: world.clone(),
            bug,
            machines: Vec::new(),
            machine_ids: BTreeMap::new(),
            frames: Vec::new(),
            frame_ids: BTreeMap::new(),
        };
        for node in 0..world.nodes() {
            transitions.machine_id(Box::new(Machine::new(node, world)));
        }
        transitions
    }

    /// From now on, the world carries only these frames.
    pub(super) fn narrow(&mut self, carries: Carries) {
        self.world.carries = carries;
        self.frame_ids.clear();
        for cached in &mut self.machines {
            cached.heard.clear();
            cached.taken.clear();
        }
    }

    pub(super) fn view(&self, machine: MachineId) -> &View {
        &self.machines[machine as usize].machine.view
    }

    pub(super) fn view_hash(&self, machine: MachineId) -> u64 {
        self.machines[machine as usize].view_hash
    }

    /// The sender and the receiver.
    pub(super) fn ends(&self, frame: FrameId) -> (Index, Index) {
        let frame = &self.frames[usize::from(frame)];
        (frame.from, frame.to)
    }

    pub(super) fn describe(&self, frame: FrameId) -> String {
        let Frame { from, to, bytes } = &self.frames[usize::from(frame)];
        format!("{to} hears from {from}: {}", Content::of(bytes).unwrap().1)
    }

    pub(super) fn receive(&mut self, machine: MachineId, frame: FrameId) -> Transition {
        if let Some(known) = self.machines[machine as usize].heard.get(&frame) {
            return known.clone();
        }
        let heard = self.frames[usize::from(frame)].clone();
        let new = self.run(machine, |machine, world| machine.receive(&heard, world));
        self.machines[machine as usize].heard.insert(frame, new.clone());
        new
    }

    pub(super) fn take(&mut self, machine: MachineId, input: Input) -> Transition {
        if let Some(known) = self.machines[machine as usize].taken.get(&input) {
            return known.clone();
        }
        let new = self.run(machine, |machine, world| machine.take(input, world));
        self.machines[machine as usize].taken.insert(input, new.clone());
        new
    }

    fn run(
        &mut self,
        machine: MachineId,
        act: impl FnOnce(&mut Machine, &World) -> Vec<Frame>,
    ) -> Transition {
        let mut machine = self.machines[machine as usize].machine.clone();
        // A bug is planted on one thread, and the checker has threads of its own.
        planted::plant(self.bug);
        let sent = act(&mut machine, &self.world);
        planted::plant(None);
        Transition {
            next: self.machine_id(machine),
            sent: sent
                .into_iter()
                .filter_map(|frame| self.frame_id(frame))
                .collect(),
        }
    }

    fn machine_id(&mut self, machine: Box<Machine>) -> MachineId {
        *self.machine_ids.entry(machine.fingerprint()).or_insert_with(|| {
            self.machines.push(CachedMachine {
                view_hash: hash(&machine.view),
                machine,
                heard: BTreeMap::new(),
                taken: BTreeMap::new(),
            });
            (self.machines.len() - 1).try_into().unwrap()
        })
    }

    fn frame_id(&mut self, frame: Frame) -> Option<FrameId> {
        *self.frame_ids.entry(frame).or_insert_with_key(|frame| {
            Content::of(&frame.bytes)
                .filter(|(content, _)| self.world.can_arrive(frame.from, frame.to, content))?;
            self.frames.push(frame.clone());
            Some((self.frames.len() - 1).try_into().unwrap())
        })
    }
}

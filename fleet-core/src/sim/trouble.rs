//! What befalls a process: it crashes, stands still or loses its disk, and comes back.

use std::time::Duration;

use super::happening::{Happening, Observer};
use super::mishap::Trouble;
use super::world::{Sim, SimEvent};
use crate::ids::NodeId;
use crate::time::Time;

impl Sim {
    /// Lets a fault hit `node` now, as a [`Mishap`](super::Mishap) of the setup does. A node that is down is spared.
    pub fn cause(&mut self, node: NodeId, what: Trouble, observer: &mut dyn Observer) {
        if let Some(slot) = self.index.get(&node).copied() {
            self.trouble(slot, what, observer);
        }
    }

    pub(super) fn trouble(&mut self, slot: usize, what: Trouble, observer: &mut dyn Observer) {
        if !self.slots[slot].up {
            return;
        }
        if let Some(what) = self.bearable(slot, what) {
            self.befall(slot, what, observer);
        }
    }

    /// This happens to a process that is up, whether or not the fleet can bear it.
    pub(super) fn befall(&mut self, slot: usize, what: Trouble, observer: &mut dyn Observer) {
        self.notify_trouble(slot, what, true, observer);
        match what {
            Trouble::Crash { restart, memory } => self.crash(slot, restart, memory, observer),
            Trouble::Pause(span) => self.pause(slot, what, span, observer),
            Trouble::Disk { restart, fault } => self.slots[slot].break_disk(fault, restart),
        }
    }

    fn notify_trouble(&self, slot: usize, what: Trouble, begins: bool, observer: &mut dyn Observer) {
        let node = self.slots[slot].node.id();
        self.notify(slot, &Happening::Trouble { node, what, begins }, observer);
    }

    pub(super) fn restart(&mut self, slot: usize, memory: bool, observer: &mut dyn Observer) {
        if self.slots[slot].up || self.slots[slot].gone {
            return;
        }
        let Ok(node) = self.slots[slot].next_start(&self.config, memory) else {
            return;
        };
        let place = &mut self.slots[slot];
        (place.node, place.up, place.wake) = (node, true, Time::NEVER);
        (place.calendar, place.failing) = (Time::NEVER, None);
        if let Some(body) = &mut place.body {
            body.restart(self.now);
        }
        self.network.set_up(slot, true);
        let restart = None;
        self.notify_trouble(slot, Trouble::Crash { restart, memory }, false, observer);
        self.show(slot, observer);
        self.run_timers(slot, observer);
    }

    fn pause(&mut self, slot: usize, what: Trouble, span: Duration, observer: &mut dyn Observer) {
        let place = &mut self.slots[slot];
        if place.asleep.is_some() {
            return;
        }
        place.asleep = Some(Vec::new());
        if let Some(body) = &mut place.body {
            body.freeze(self.now);
        }
        self.show(slot, observer);
        self.agenda
            .enter(self.now + span, SimEvent::Resume { slot, what });
    }

    pub(super) fn resume(&mut self, slot: usize, what: Trouble, observer: &mut dyn Observer) {
        let Some(waiting) = self.slots[slot].asleep.take() else {
            return;
        };
        self.notify_trouble(slot, what, false, observer);
        // The first thing that a process does: it looks at its clock, and asks whether it may go on.
        if let Some(body) = &mut self.slots[slot].body {
            body.thaw(self.now);
            self.step_body(slot, observer);
        }
        self.show(slot, observer);
        self.run_timers(slot, observer);
        for (from, frame) in waiting {
            self.deliver(from, slot, &frame, observer);
        }
    }
}

//! Standing still because people want it so.

use alloc::vec::Vec;

use super::{RobotRole, StopReason};
use crate::context::Context;
use crate::ids::NodeId;
use crate::ledger::Entry;
use crate::message::{Halt, Message};
use crate::output::Event;
use crate::record::Latest;
use crate::transport::Class;

fn latest(halt: &Halt) -> Latest<bool> {
    (halt.number, halt.halted).into()
}

impl RobotRole {
    pub(crate) const fn is_halted(&self) -> bool {
        self.halt.wish
    }

    const fn halt_order(&self) -> Halt {
        Halt {
            robot: self.robot.id(),
            number: self.halt.number,
            halted: self.halt.wish,
        }
    }

    /// What it must remember over a restart.
    pub(crate) fn memory(&self) -> impl Iterator<Item = Entry> + '_ {
        let ordered = self.halt.number > 0;
        ordered.then(|| Entry::Halt(self.halt_order())).into_iter()
    }

    /// Takes over what was written down before the restart. Returns whether it is to stand still.
    pub(crate) fn recover(&mut self, entries: &[Entry]) -> bool {
        let own = entries.iter().filter_map(|entry| match entry {
            Entry::Halt(halt) if halt.robot == self.robot.id() => Some(latest(halt)),
            _ => None,
        });
        self.halt = own.max().unwrap_or_default();
        self.is_halted()
    }

    /// The witness `from` tells of orders to robots. The answer says which one this robot obeys.
    pub(crate) fn obey_halts(&mut self, from: NodeId, halts: &[Halt], cx: &mut Context<'_>) {
        let own = halts.iter().filter(|halt| halt.robot == self.robot.id());
        let Some(order) = own.map(latest).max() else {
            return;
        };
        let is_new = order > self.halt;
        if is_new {
            let before = core::mem::replace(&mut self.halt, order).wish;
            cx.out.store(Entry::Halt(self.halt_order()));
            match (before, order.wish) {
                (false, true) => self.stand_still(cx),
                (true, false) => {
                    cx.out.event(Event::Resumed);
                    self.retreat(cx);
                }
                _ => {}
            }
        }
        // A robot that is a witness hears its own answer, and must not answer that.
        if is_new || from != self.robot.id().node() {
            self.tell_halt(self.claimant.quorum().all(), cx);
        }
        self.steer(cx);
    }

    fn stand_still(&mut self, cx: &mut Context<'_>) {
        cx.out.event(Event::Halted);
        if let Some(current) = self.current.take() {
            self.leave_team(current.task);
            let (task, why) = (current.task, StopReason::Paused);
            cx.out.event(Event::Stop { task, why });
        }
        // It goes back to the charger when it may.
        self.hungry |= core::mem::take(&mut self.charging);
    }

    /// With each heartbeat: while it stands still all witnesses are told, for one may have lost its memory; otherwise
    /// those that do not know this robot.
    pub(super) fn remind_of_halt(&self, strangers: &[NodeId], cx: &mut Context<'_>) {
        if self.is_halted() {
            self.tell_halt(self.claimant.quorum().all(), cx);
        } else if self.halt.number > 0 {
            self.tell_halt(strangers, cx);
        }
    }

    fn tell_halt(&self, witnesses: &[NodeId], cx: &mut Context<'_>) {
        let halts: Vec<Halt> = alloc::vec![self.halt_order()];
        if !witnesses.is_empty() {
            cx.out.send_each(witnesses, Class::Control, Message::Halts(halts));
        }
    }
}

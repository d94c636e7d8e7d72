//! Whether the robot may work: what its program, its health, people and updates say to that.

use crate::context::Context;
use crate::health::{Effect, Restriction};
use crate::ids::{NodeId, RobotId};
use crate::ledger::Entry;
use crate::message::{Drain, Halt, Message};
use crate::planted::{self, Bug};
use crate::record::Latest;
use crate::transport::Class;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Service {
    robot: RobotId,
    /// Whether the robot's program wants tasks.
    taking: bool,
    /// What the robot's program forbids.
    given: Restriction,
    /// Whether the body itself reports that its safety check fails.
    body_effect: Effect,
    /// What follows from both.
    restriction: Restriction,
    /// How the robot is to leave service, if so.
    drain: Latest<Option<Drain>>,
    /// The robot is to stand still while this flag is set, or a [halt](crate::halt) covers it.
    halt: Latest<bool>,
    is_covered: bool,
    /// Whether the body stands, if the robot loop knows that.
    body_stands: Option<bool>,
    /// While an update keeps the robot from tasks: the battery level in percent that the update needs.
    update_charge: Option<u32>,
    is_installing: bool,
}

/// What an order to halt, or to resume, means for the robot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum HaltChange {
    /// The robot obeys this order already, or a later one.
    Stale,
    /// The order is new, and wants what the last one wanted.
    Same,
    Halt,
    Resume,
}

impl Service {
    pub(super) fn new(robot: RobotId) -> Self {
        Service {
            robot,
            taking: true,
            ..Service::default()
        }
    }

    /// What a robot keeps when it begins anew: all but a drain, which the witnesses repeat.
    pub(super) fn anew(&self) -> Self {
        Service {
            drain: Latest::default(),
            ..self.clone()
        }
    }

    pub(super) fn is_in_service(&self) -> bool {
        let is_fit = self.restriction.effect == Effect::None;
        self.taking && is_fit && self.drain.value.is_none() && !self.is_halted()
    }

    pub(super) fn takes_tasks(&self) -> bool {
        self.is_in_service() && self.update_charge.is_none()
    }

    /// Whether the body may set out for a task or a charger.
    pub(super) fn may_set_out(&self) -> bool {
        !self.must_stand() && !self.is_installing
    }

    /// Whether people or the robot's health forbid every drive.
    pub(super) fn must_stand(&self) -> bool {
        self.is_halted() || self.is_unsafe()
    }

    pub(super) fn is_unsafe(&self) -> bool {
        self.restriction.effect == Effect::Abort && !planted::is(Bug::DriveUnsafe)
    }

    pub(super) const fn body_effect(&self) -> Effect {
        self.body_effect
    }

    /// Takes effect with the next [`set_restriction`](Self::set_restriction). Returns what the program gave to the last.
    pub(super) fn set_body_effect(&mut self, effect: Effect) -> Restriction {
        self.body_effect = effect;
        self.given.clone()
    }

    pub(super) const fn set_taking(&mut self, taking: bool) {
        self.taking = taking;
    }

    pub(super) const fn is_taking(&self) -> bool {
        self.taking
    }

    pub(super) const fn restriction(&self) -> &Restriction {
        &self.restriction
    }

    /// Returns whether the restriction has changed.
    pub(super) fn set_restriction(&mut self, mut restriction: Restriction) -> bool {
        self.given = restriction.clone();
        restriction.effect = restriction.effect.max(self.body_effect);
        core::mem::replace(&mut self.restriction, restriction) != self.restriction
    }

    pub(super) const fn drain(&self) -> Latest<Option<Drain>> {
        self.drain
    }

    /// People want the robot out of service, or in it again. Returns whether it must now hand over its waiting tasks.
    pub(super) fn set_drain(&mut self, drain: Latest<Option<Drain>>) -> bool {
        let is_new = drain.number > self.drain.number;
        if is_new {
            self.drain = drain;
        }
        is_new && drain.value == Some(Drain::Reassign)
    }

    /// Returns whether the `charge` that an update needs has changed.
    pub(super) fn set_update(&mut self, charge: Option<u32>, is_installing: bool) -> bool {
        self.is_installing = is_installing;
        core::mem::replace(&mut self.update_charge, charge) != charge
    }

    pub(super) fn is_too_low_for_update(&self, level: f64) -> bool {
        self.update_charge
            .is_some_and(|least| level * 100.0 < f64::from(least))
    }

    pub(super) const fn is_halted(&self) -> bool {
        self.halt.value || self.is_covered
    }

    pub(super) const fn body_stands(&self) -> Option<bool> {
        self.body_stands
    }

    /// Returns whether this is news for the witnesses.
    pub(super) fn set_body_stands(&mut self, stands: Option<bool>) -> bool {
        core::mem::replace(&mut self.body_stands, stands) != stands && self.is_halted()
    }

    pub(super) fn set_covered(&mut self, is_covered: bool) -> HaltChange {
        let before = self.is_halted();
        self.is_covered = is_covered;
        self.change_since(before)
    }

    fn change_since(&mut self, was_halted: bool) -> HaltChange {
        match (was_halted, self.is_halted()) {
            (false, true) => {
                // The body may have set out since its last report.
                self.body_stands = self.body_stands.and(Some(false));
                HaltChange::Halt
            }
            (true, false) => HaltChange::Resume,
            _ => HaltChange::Same,
        }
    }

    /// The last order to halt or to resume, if there ever was one.
    pub(super) fn halt_order(&self) -> Option<Halt> {
        (self.halt.number > 0).then(|| self.as_order())
    }

    /// Takes over the orders that were stored before a restart.
    pub(super) fn recover_halt(&mut self, entries: &[Entry]) {
        let halts = entries.iter().filter_map(|entry| match entry {
            Entry::Halt(halt) => Some(halt),
            _ => None,
        });
        self.halt = self.latest_own(halts).unwrap_or_default();
    }

    /// Keeps and stores the latest of these orders for this robot. Returns `None` if all are for other robots.
    pub(super) fn keep_halt(&mut self, halts: &[Halt], cx: &mut Context<'_>) -> Option<HaltChange> {
        let order = self.latest_own(halts.iter())?;
        if order <= self.halt {
            return Some(HaltChange::Stale);
        }
        let before = self.is_halted();
        self.halt = order;
        cx.out.store(Entry::Halt(self.as_order()));
        Some(self.change_since(before))
    }

    pub(super) const fn latest_order(&self) -> u64 {
        self.halt.number
    }

    /// Tells the witnesses which order the robot obeys. It confirms a halt only when the body has stopped.
    pub(super) fn send_halt(&self, witnesses: &[NodeId], cx: &mut Context<'_>) {
        let is_stopping = self.halt.value && self.body_stands == Some(false);
        if !witnesses.is_empty() && self.halt.number > 0 && !is_stopping {
            let halts = Message::Halts(alloc::vec![self.as_order()]);
            cx.out.send_each(witnesses, Class::Control, halts);
        }
    }

    fn latest_own<'a>(&self, halts: impl Iterator<Item = &'a Halt>) -> Option<Latest<bool>> {
        let own = halts.filter(|halt| halt.robot == self.robot);
        own.map(|halt| (halt.number, halt.halted).into()).max()
    }

    const fn as_order(&self) -> Halt {
        Halt {
            robot: self.robot,
            number: self.halt.number,
            halted: self.halt.value,
        }
    }
}

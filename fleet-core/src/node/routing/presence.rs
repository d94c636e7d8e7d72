//! A process enters its fleet, and leaves it when it must not take part any more.

use alloc::vec::Vec;

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::ledger::Entry;
use crate::node::Node;
use crate::node::allocation::mode::Ladder;
use crate::node::robot::RobotRole;
use crate::output::{Event, Outside};
use crate::strategy::Distributed;
use crate::time::Time;
use crate::travel::{HeldUp, Travel};

impl Node {
    /// The others have let it in. It begins anew, with what it remembers of tasks.
    pub(super) fn enter(&mut self, now: Time, travel: &mut dyn Travel) {
        let (boot, config) = (self.me.boot, &self.config);
        if let Some(robot) = &self.robot {
            self.robot = Some(robot.begin_anew(boot, self.me.gate.first_ask(), config));
        }
        if self.me.is_observer {
            self.coordinator = Some(Coordinator::new(self.me.id, boot, config));
        } else if config.is_witness(self.me.id) {
            let is_unused = |it: &mut Coordinator| self.me.remembers && !it.witness().has_begun();
            let mut coordinator = match self.coordinator.take_if(is_unused) {
                Some(unused) => unused.hand_on(boot, config),
                None => self.remembered(),
            };
            coordinator.ask_robots();
            self.coordinator = Some(coordinator);
        }
        let strategy = config.strategy;
        self.parts.ladder = Ladder::new(strategy);
        self.parts.switch.begin_with(strategy);
        self.distributed = None;
        self.take_part(boot);
        self.me.gate.enter(now);
        let heard = self.me.gate.heard(&self.config);
        let witnesses = self.config.quorum().all().to_vec();
        self.introducer().introduce(now, &witnesses, None);
        self.out.event(Event::Joined { boot, heard });
        let strategy = self.regime().strategy;
        self.with(now, travel, |node, cx| {
            // People may have changed it since the settings were written.
            if let Some(coordinator) = node.coordinator
                && strategy != cx.config.strategy
            {
                coordinator.set_strategy(strategy, cx);
            }
            node.handle_timeout(cx);
        });
    }

    /// Stops taking part: the body stops, and nothing is said any more but to the gate.
    pub(super) fn leave(&mut self, now: Time, travel: &mut dyn Travel) {
        if !self.takes_part() {
            return;
        }
        self.me.gate.leave(now);
        self.parts.resources.leave(now, &self.config, &mut self.out);
        let remembers = |coordinator: &Coordinator| !coordinator.is_blank();
        self.me.remembers = self.coordinator.as_ref().is_some_and(remembers);
        if let Some(robot) = &mut self.robot {
            let mut cx = Context {
                now: self.calendar.at(now),
                config: &self.config,
                scheme: &self.config.scheme,
                allocator: None,
                travel: HeldUp::new(travel, &mut self.meter, None),
                out: &mut self.out,
            };
            robot.leave(&mut cx);
        }
        // What it says when it is back is numbered from one again. Under this count others would take that for old.
        self.recount(self.me.boot.saturating_add(1));
    }

    /// It was started more often than its journal knows.
    pub(super) fn count_from(&mut self, boot: u32) {
        if let Some(robot) = &self.robot {
            self.robot = Some(robot.begin_anew(boot, self.me.gate.first_ask(), &self.config));
        }
        if self.coordinator.is_some() {
            self.coordinator = Some(Coordinator::new(self.me.id, boot, &self.config));
        }
        self.distributed = None;
        self.take_part(boot);
        self.recount(boot);
    }

    /// Takes over a higher restart count, and writes it down: the next start has to go on from there.
    pub(super) fn recount(&mut self, boot: u32) {
        (self.me.boot, self.me.recounted) = (boot, true);
        self.parts.rotation.forget_abstention();
        self.out.store(Entry::Started(boot));
    }

    /// What a witness remembers is not all that it has promised.
    pub(super) fn forget(&mut self) {
        self.me.remembers = false;
        if self.coordinator.is_some() {
            // So that the journal has it too, should the process end before it takes part.
            self.coordinator = Some(self.remembered());
        }
    }

    /// A coordinator that begins with what this one remembers. If that is not all, only what cannot have changed
    /// counts.
    fn remembered(&self) -> Coordinator {
        let (config, all) = (&self.config, self.me.remembers);
        let entries = self.coordinator.iter().flat_map(Coordinator::memory);
        let entries: Vec<Entry> = entries.filter(|entry| all || entry.is_final()).collect();
        let mut coordinator = Coordinator::new(self.me.id, self.me.boot, config);
        coordinator.recover(entries, config);
        if !all {
            coordinator.forget();
        }
        coordinator
    }

    pub(crate) fn take_part(&mut self, boot: u32) {
        self.me.boot = boot;
        if self.config.strategy.robots_choose() && !self.me.is_observer {
            let plan = self.robot.as_ref().map(RobotRole::schedule);
            let strategy = self.config.strategy;
            self.distributed = Some(Distributed::new(self.me.id, boot, plan, strategy, &self.config));
        }
    }

    /// Leaves the fleet if the process has taken part, and tells people why.
    pub(super) fn stay_outside(&mut self, outside: Outside, now: Time, travel: &mut dyn Travel) {
        let has_worked = self.takes_part();
        self.leave(now, travel);
        self.me
            .gate
            .tell(outside, has_worked, now, &self.config, &mut self.out);
    }
}

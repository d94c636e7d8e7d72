//! What people do to nodes, done: folders that are lost, settings that differ, names that two processes have.

use std::time::Duration;

use super::state::Twin;
use super::{Astray, Incident, Slip, swaps};
use crate::ids::{NodeId, scramble};
use crate::sim::happening::Observer;
use crate::sim::mishap::Trouble;
use crate::sim::piloted::Piloted;
use crate::sim::setup::SetupError;
use crate::sim::slot::{Program, Slot};
use crate::sim::world::{Sim, SimEvent};

/// No frame is under way for longer.
const UNDER_WAY: Duration = Duration::from_secs(10);

impl Sim {
    /// The simulation of a storm with human errors.
    pub(in crate::sim) fn with_human_errors(case: &Astray) -> Result<Self, SetupError> {
        let mut sim = Sim::new(case.storm.setup())?;
        if case.replaces_witnesses {
            sim.storm_succession(case.storm.seed, case.storm.calm())?;
        }
        if !case.asks {
            return Ok(sim);
        }
        sim.human_errors.asks = true;
        sim.human_errors.incidents.clone_from(&case.incidents);
        for k in 0..sim.slots.len() {
            let id = sim.slots[k].node.id();
            let settings = case.odd.get(&id).and_then(|odd| odd.settings(&sim.config));
            let place = &mut sim.slots[k];
            place.program = Program {
                asks: true,
                settings,
                numbers: scramble(case.storm.seed ^ scramble(k as u64)),
                ..place.program.clone()
            };
            place.boot = 0;
            place.node = place.next_start(&sim.config, true)?;
        }
        // None of them knows at first whether the fleet has worked before.
        sim.human_errors.forgetful = sim.config.witnesses.iter().copied().collect();
        if !case.incidents.is_empty() {
            sim.agenda.enter(sim.now + swaps::ROUND, SimEvent::TendFolders);
        }
        for (number, Incident { node, at, what }) in case.incidents.iter().enumerate() {
            if let Slip::Twin { .. } = what {
                sim.add_twin(number, *node, case);
            }
            sim.agenda.enter(*at, SimEvent::Incident(number));
        }
        Ok(sim)
    }

    /// Makes room for a second process of a name.
    fn add_twin(&mut self, number: usize, node: NodeId, case: &Astray) {
        let (first, second) = (self.index[&node], self.slots.len());
        let robots = &case.storm.robots;
        let robot = robots.iter().find(|robot| robot.id().node() == node);
        let body = robot.map(|robot| Piloted::new(robot, case.storm.setup().charging_time, &self.config));
        let is_witness = self.config.is_witness(node);
        // A robot's second process is on a machine of its own, with a link of its own. Of two of a witness others hear both.
        let machine = match is_witness {
            true => node,
            false => NodeId::from_u128(!node.uuid().as_u128()),
        };
        self.network.join(machine);
        self.network.set_up(second, false);
        if body.is_some() {
            self.robots.push(second);
        }
        let place = &self.slots[first];
        let mut twin = Slot::new(place.node.clone(), body, place.clock, is_witness);
        twin.up = false;
        twin.number = 1 + self
            .human_errors
            .twins
            .values()
            .filter(|twin| twin.first == first)
            .count() as u32;
        twin.program = place.program.clone();
        twin.program.numbers = scramble(place.program.numbers);
        twin.program.settings = None; // nobody would correct them
        self.slots.push(twin);
        let twin = Twin {
            first,
            second,
            ..Twin::default()
        };
        self.human_errors.twins.insert(number, twin);
    }

    fn count(&mut self, node: NodeId, witness: &'static str, robot: &'static str) {
        let name = if self.config.is_witness(node) {
            witness
        } else {
            robot
        };
        *self.human_errors.counts.entry(name).or_default() += 1;
    }

    pub(in crate::sim) fn incident(&mut self, number: usize, observer: &mut dyn Observer) {
        let Incident { node, what, .. } = self.human_errors.incidents[number];
        let slot = self.index[&node];
        let (restart, memory) = match what {
            Slip::Twin { .. } => return self.begin_twice(number, observer),
            Slip::Copies { restart, trust } => return self.restore_copies(restart, trust, observer),
            Slip::Unreached { until } => {
                let leads = self.slots[slot].up && self.slots[slot].node.leads(self.clock_of(node));
                let name = "leader that only witnesses reach";
                *self.human_errors.counts.entry(name).or_default() += u64::from(leads);
                return self.human_errors.unreached.push((node, self.now + until));
            }
            Slip::Folder { restart, boot } => {
                if !self.slots[slot].up || !self.may_forget(node) {
                    return;
                }
                self.count(node, "folder of a witness lost", "folder of a robot lost");
                self.slots[slot].boot = boot.saturating_sub(1);
                (restart, false)
            }
            Slip::Swap { restart, until } => {
                if !self.slots[slot].up || !self.may_swap(slot) || !self.may_forget(node) {
                    return;
                }
                *self
                    .human_errors
                    .counts
                    .entry("folder of a witness swapped")
                    .or_default() += 1;
                self.swap_folder(slot, restart + until);
                (restart, false)
            }
            Slip::Settings { restart, odd } => {
                self.count(
                    node,
                    "settings of a witness changed",
                    "settings of a robot changed",
                );
                self.slots[slot].program.settings = odd.and_then(|odd| odd.settings(&self.config));
                (restart, true)
            }
        };
        let restart = Some(restart);
        self.trouble(slot, Trouble::Crash { restart, memory }, observer);
    }

    /// A second process of one name is started.
    fn begin_twice(&mut self, number: usize, observer: &mut dyn Observer) {
        let Incident { node, what, .. } = self.human_errors.incidents[number];
        let (Slip::Twin { boot, until, .. }, Some(twin)) =
            (what, self.human_errors.twins.get(&number).copied())
        else {
            return;
        };
        // If it takes over in the end, what only the first one knew is lost.
        if !self.may_begin_twice(node) || !self.may_forget(node) {
            return;
        }
        self.count(node, "witness started twice", "robot started twice");
        let copied = boot.is_none();
        let count = boot.map_or(self.slots[twin.first].boot, |boot| boot.saturating_sub(1));
        let journal = self.slots[twin.first].copy_of_journal().filter(|_| copied);
        let second = &mut self.slots[twin.second];
        second.boot = count;
        second.take_journal(journal);
        self.human_errors
            .twins
            .insert(number, Twin { begun: true, ..twin });
        self.agenda.enter(self.now + until, SimEvent::EndTwin(number));
        self.restart(twin.second, copied, observer);
    }

    /// One of two processes of one name is stopped for good.
    pub(in crate::sim) fn end_twin(&mut self, number: usize, observer: &mut dyn Observer) {
        let Incident { node, what, .. } = self.human_errors.incidents[number];
        let Some(twin) = self.human_errors.twins.get_mut(&number) else {
            return;
        };
        (twin.begun, twin.in_flight_until) = (false, self.now + UNDER_WAY);
        // While another witness is without its memory, the process stays that has that of this one.
        let asks = self.human_errors.asks && self.config.is_witness(node);
        let needed = asks && self.human_errors.forgetful.iter().any(|other| *other != node);
        let remembers = |slot: usize| self.slots[slot].up && self.slots[slot].node.has_memory();
        let second_stays = match what {
            _ if needed => remembers(twin.second) && !remembers(twin.first),
            Slip::Twin { first, .. } => first,
            _ => false,
        };
        let (gone, stays) = match second_stays {
            true => (twin.first, twin.second),
            false => (twin.second, twin.first),
        };
        let worked_apart = second_stays && twin.unanswered;
        if self.slots[gone].up {
            self.befall(gone, Trouble::crash(None), observer);
        }
        self.slots[gone].gone = true;
        self.index.insert(node, stays);
        let witnesses = self.witnesses.iter_mut();
        witnesses
            .filter(|witness| **witness == gone)
            .for_each(|witness| *witness = stays);
        // What the first process accepted meanwhile is lost with its journal, and the second one has ended its recall.
        if worked_apart && self.slots[stays].node.has_memory() {
            self.submit_lost(stays);
        }
    }
}

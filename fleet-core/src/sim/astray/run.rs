//! What people do to nodes, done: folders that are lost, programs that are replaced, names that two processes have.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::{Astray, Incident, Slip};
use crate::ids::{NodeId, scramble};
use crate::node::Node;
use crate::sim::happening::Observer;
use crate::sim::invariants::Process;
use crate::sim::mishap::Trouble;
use crate::sim::piloted::Piloted;
use crate::sim::setup::SetupError;
use crate::sim::slot::{Program, Slot};
use crate::sim::world::{Sim, SimEvent};
use crate::time::Time;

/// What a simulation keeps of what goes astray in it; empty in a usual one.
#[derive(Debug, Default)]
pub(in crate::sim) struct Plight {
    /// Whether nodes ask before they take part.
    pub(in crate::sim) asks: bool,
    incidents: Vec<Incident>,
    /// The second processes, by the numbers of their incidents.
    twins: BTreeMap<usize, Twin>,
    /// Witnesses that have lost their memory, or may have, and did not get it back.
    forgetful: BTreeSet<NodeId>,
    befell: BTreeMap<&'static str, u64>,
}

/// Two processes of one name, by their slots.
#[derive(Clone, Copy, Debug)]
struct Twin {
    first: usize,
    second: usize,
    /// Whether both may run.
    begun: bool,
    /// Until when words of the one that was stopped may be under way.
    heard_until: Time,
    /// Whether the second one took part when no node could tell it of the first one. That breaks A9.
    unanswered: bool,
}

impl Twin {
    /// Whether both run, or words of the one that was stopped may be under way.
    fn lasts(&self, now: Time) -> bool {
        self.begun || self.heard_until > now
    }
}

/// No frame is under way for longer.
const UNDER_WAY: Duration = Duration::from_secs(10);

impl Sim {
    /// The simulation of a storm in which things go astray.
    pub(in crate::sim) fn astray(astray: &Astray) -> Result<Self, SetupError> {
        let mut sim = Sim::new(astray.storm.setup())?;
        if !astray.asks {
            return Ok(sim);
        }
        sim.plight.asks = true;
        sim.plight.incidents.clone_from(&astray.incidents);
        for k in 0..sim.slots.len() {
            let id = sim.slots[k].node.id();
            let settings = astray.odd.get(&id).map(|odd| odd.settings(&sim.config));
            let place = &mut sim.slots[k];
            place.program = Program {
                asks: !astray.first_version.contains(&id),
                settings: settings.filter(|settings| settings.check().is_ok()),
                numbers: scramble(astray.storm.seed ^ scramble(k as u64)),
            };
            place.boot = 0;
            place.node = place.next_start(&sim.config, true)?;
        }
        // None of them knows at first whether the fleet has worked before.
        let witnesses = sim.config.witnesses.iter();
        sim.plight.forgetful = witnesses
            .filter(|node| !astray.first_version.contains(node))
            .copied()
            .collect();
        for (number, Incident { node, at, what }) in astray.incidents.iter().enumerate() {
            if let Slip::Twin { .. } = what {
                sim.add_twin(number, *node, astray);
            }
            sim.agenda.enter(*at, SimEvent::Incident(number));
        }
        Ok(sim)
    }

    /// Makes room for a second process of a name.
    fn add_twin(&mut self, number: usize, node: NodeId, astray: &Astray) {
        let (first, second) = (self.index[&node], self.slots.len());
        let robots = &astray.storm.robots;
        let robot = robots.iter().find(|robot| robot.id().node() == node);
        let body = robot.map(|robot| Piloted::new(robot, astray.storm.setup().charging_time, &self.config));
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
            .plight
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
            begun: false,
            heard_until: Time::ZERO,
            unanswered: false,
        };
        self.plight.twins.insert(number, twin);
    }

    /// The other slots of the same name.
    pub(in crate::sim) fn namesakes(&self, slot: usize) -> impl Iterator<Item = usize> + '_ {
        let twins = self.plight.twins.values();
        twins.filter_map(move |twin| match slot {
            _ if slot == twin.first => Some(twin.second),
            _ if slot == twin.second => Some(twin.first),
            _ => None,
        })
    }

    /// How often people did what.
    pub(in crate::sim) fn befell(&self) -> impl Iterator<Item = (&'static str, u64)> + '_ {
        self.plight.befell.iter().map(|(name, count)| (*name, *count))
    }

    fn count(&mut self, node: NodeId, witness: &'static str, robot: &'static str) {
        let name = if self.config.is_witness(node) {
            witness
        } else {
            robot
        };
        *self.plight.befell.entry(name).or_default() += 1;
    }

    pub(in crate::sim) fn incident(&mut self, number: usize, observer: &mut dyn Observer) {
        let Incident { node, what, .. } = self.plight.incidents[number];
        let slot = self.index[&node];
        let (restart, memory) = match what {
            Slip::Twin { .. } => return self.begin_twice(number, observer),
            Slip::Folder { restart, boot } => {
                if !self.slots[slot].up || !self.may_forget(node) {
                    return;
                }
                self.count(node, "folder of a witness lost", "folder of a robot lost");
                self.slots[slot].boot = boot.saturating_sub(1);
                (restart, false)
            }
            Slip::Version { restart, asks } => {
                self.count(
                    node,
                    "program of a witness replaced",
                    "program of a robot replaced",
                );
                self.slots[slot].program.asks = asks;
                (restart, true)
            }
            Slip::Settings { restart, odd } => {
                self.count(
                    node,
                    "settings of a witness changed",
                    "settings of a robot changed",
                );
                let settings = odd.map(|odd| odd.settings(&self.config));
                self.slots[slot].program.settings = settings.filter(|settings| settings.check().is_ok());
                (restart, true)
            }
        };
        let restart = Some(restart);
        self.trouble(slot, Trouble::Crash { restart, memory }, observer);
    }

    /// A second process of one name is started.
    fn begin_twice(&mut self, number: usize, observer: &mut dyn Observer) {
        let Incident { node, what, .. } = self.plight.incidents[number];
        let (Slip::Twin { boot, until, .. }, Some(twin)) = (what, self.plight.twins.get(&number).copied())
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
        self.plight.twins.insert(number, Twin { begun: true, ..twin });
        self.agenda.enter(self.now + until, SimEvent::EndTwin(number));
        self.restart(twin.second, copied, observer);
    }

    /// One of two processes of one name is stopped for good.
    pub(in crate::sim) fn end_twin(&mut self, number: usize, observer: &mut dyn Observer) {
        let Incident { node, what, .. } = self.plight.incidents[number];
        let Some(twin) = self.plight.twins.get_mut(&number) else {
            return;
        };
        (twin.begun, twin.heard_until) = (false, self.now + UNDER_WAY);
        // While another witness is without its memory, the process stays that has that of this one.
        let asks = self.plight.asks && self.config.is_witness(node);
        let needed = asks && self.plight.forgetful.iter().any(|other| *other != node);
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
            let what = Trouble::Crash {
                restart: None,
                memory: true,
            };
            self.befall(gone, what, observer);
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

    /// Whether this node may lose its memory now: of the witnesses fewer than a majority may be without it at a time. Of a
    /// single witness robots know most, and people the rest.
    fn may_forget(&mut self, node: NodeId) -> bool {
        let witnesses = self.config.witnesses.len();
        if !self.plight.asks || !self.config.is_witness(node) {
            return true;
        }
        let is_blank = self.slots[self.index[&node]].node.lacks_memory();
        let others = self.plight.forgetful.iter().filter(|other| **other != node);
        let may = is_blank || witnesses == 1 || others.count() < witnesses / 2;
        if may {
            self.plight.forgetful.insert(node);
        }
        may
    }

    /// Whether a second process of this node may be started: of the witnesses fewer than half run twice at a time. Two of one
    /// name may each tell the other that it does not know all.
    fn may_begin_twice(&self, node: NodeId) -> bool {
        let witnesses = self.config.witnesses.len();
        if !self.config.is_witness(node) || witnesses == 1 {
            return true;
        }
        let is_another = |twin: &&Twin| {
            let other = self.slots[twin.first].node.id();
            twin.lasts(self.now) && other != node && self.config.is_witness(other)
        };
        let others = self.plight.twins.values().filter(is_another).count();
        (others + 1) * 2 < witnesses
    }

    /// A process has done something: perhaps it has its memory back, or was told that it does not know all.
    pub(in crate::sim) fn see_memory(&mut self, slot: usize) {
        if !self.plight.asks {
            return;
        }
        for twin in self.plight.twins.values_mut().filter(|twin| twin.second == slot) {
            twin.unanswered |= self.slots[slot].node.works_unanswered();
        }
        let node = self.slots[slot].node.id();
        if self.slots[slot].node.lacks_memory() {
            self.plight.forgetful.insert(node);
        }
        if !self.plight.forgetful.contains(&node) || !self.slots[slot].node.has_memory() {
            return;
        }
        let twice = |twin: &Twin| twin.lasts(self.now) && (twin.first == slot || twin.second == slot);
        // Who has heard a second process of its name will tell it that it does not know all.
        let one = &self.slots[slot].node;
        let mut others = self
            .slots
            .iter()
            .filter(|other| other.up && other.node.id() != node);
        if !self.plight.twins.values().any(twice) && !others.any(|other| other.node.knows_another(one)) {
            self.plight.forgetful.remove(&node);
        }
    }

    /// What happens to a node, if the fleet can bear it: nothing is lost for good while another witness asks for its memory.
    pub(in crate::sim) fn bearable(&mut self, slot: usize, what: Trouble) -> Option<Trouble> {
        let node = self.slots[slot].node.id();
        if !self.plight.asks || !self.config.is_witness(node) {
            return Some(what);
        }
        match what {
            Trouble::Crash { restart: None, .. } => self.plight.forgetful.is_empty().then_some(what),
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
        let up = (0..self.slots.len()).filter(|slot| self.slots[*slot].up);
        let found = up.into_iter().find(|slot| self.process_at(*slot) == process);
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

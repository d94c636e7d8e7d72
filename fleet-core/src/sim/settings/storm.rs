//! One storm: its fleet, what befalls the fleet, and how it settles.

use rand::RngExt;

use super::plan::Plan;
use super::writers::Writers;
use super::{Broken, CALM, END, MACHINES, ROBOTS, Storm, TICK};
use crate::node::Node;
use crate::place::Place;
use crate::robot::{Robot, RobotSpec};
use crate::sim::trial::Coverage;
use crate::time::UtcTime;

impl Storm {
    pub(super) fn new(plan: &Plan, coverage: Coverage) -> Self {
        Storm {
            random: plan.random.clone(),
            cluster: plan.cluster(),
            config: plan.config.clone(),
            plan: plan.clone(),
            writers: Writers::default(),
            coverage,
        }
    }

    pub(super) fn run(&mut self) -> Result<(), Broken> {
        (0..MACHINES).try_for_each(|at| self.start(at))?;
        while self.cluster.now < CALM {
            self.disturb()?;
            if self.random.random_bool(self.plan.writes) && self.plan.writes_in.has(self.cluster.now) {
                self.write(0.6);
            }
            self.tick()?;
        }
        self.cluster.begin_calm();
        // Without a new write first, which would hide a version that does not spread by itself.
        self.settle(0)?;
        self.settle(self.writers.latest() + 1)
    }

    /// Runs until all nodes agree on a version of at least `version`.
    fn settle(&mut self, version: u64) -> Result<(), Broken> {
        while self.cluster.now < END {
            (0..MACHINES).try_for_each(|at| self.start(at))?;
            if self.writers.latest() < version {
                self.write(0.3);
            } else if self.config.successors.is_empty() && self.writers.all_agree(&self.cluster) {
                return Ok(());
            }
            self.tick()?;
        }
        let version = version.max(self.writers.latest());
        Err(("C4", format!("not all nodes run and report version {version}")))
    }

    fn tick(&mut self) -> Result<(), Broken> {
        self.change_witnesses();
        let until = self.cluster.now + TICK;
        loop {
            self.writers.check(&mut self.cluster, &mut self.coverage)?;
            if !self.cluster.step(until) {
                return Ok(());
            }
        }
    }

    fn write(&mut self, chance: f64) {
        for at in 0..MACHINES {
            if self.is_witness(at) && self.random.random_bool(chance) {
                self.writers.write(&mut self.cluster, at, &mut self.random);
            }
        }
    }

    pub(super) fn is_witness(&self, at: usize) -> bool {
        self.config.is_witness(self.cluster.machines[at].id)
    }

    pub(super) fn disturb(&mut self) -> Result<(), Broken> {
        let crashes = self.plan.crashes_in.has(self.cluster.now);
        for at in 0..MACHINES {
            let machine = &mut self.cluster.machines[at];
            match (&machine.node, self.random.random_range(0..200)) {
                (Some(_), 0..4) => machine.fuse = crashes.then_some(self.random.random_range(0..20)),
                (Some(node), 4) => {
                    machine.journal = node.memory().collect();
                    self.coverage.count("journal: compacted", 1);
                }
                (None, 0..30) if crashes => self.lose_journal(at),
                (None, 30..130) => self.start(at)?,
                _ => {}
            }
        }
        Ok(())
    }

    /// The promises hold while one witness of three or more at a time is without its memory.
    fn lose_journal(&mut self, at: usize) {
        let mut others = (0..MACHINES).filter(|other| *other != at && self.is_witness(*other));
        let is_safe = self.config.witnesses.len() >= 3
            && self.config.successors.is_empty()
            && others.all(|other| self.cluster.node(other).is_some_and(Node::has_memory));
        if (is_safe || !self.is_witness(at)) && !self.cluster.machines[at].journal.is_empty() {
            self.cluster.machines[at].journal.clear();
            self.writers.forget(at);
            let name = if self.is_witness(at) {
                "journal: lost by a witness"
            } else {
                "journal: lost by a robot"
            };
            self.coverage.count(name, 1);
        }
    }

    pub(super) fn start(&mut self, at: usize) -> Result<(), Broken> {
        if self.cluster.node(at).is_some() || (at >= ROBOTS && !self.is_witness(at)) {
            return Ok(());
        }
        let (machine, config) = (&mut self.cluster.machines[at], self.config.clone());
        machine.boot += 1;
        let node = match at < ROBOTS {
            true => Robot::new(RobotSpec::new(machine.id.robot(), Place::at(0.0, 0.0)))
                .and_then(|robot| Node::robot(config, robot, machine.boot)),
            false => Node::coordinator(config, machine.id, machine.boot),
        };
        let node = node
            .map_err(|error| ("setup", error.to_string()))?
            .with_memory(&machine.journal);
        let node = node.map_err(|error| ("setup", error.to_string()))?;
        machine.node = Some(if self.plan.joins {
            node.joining(self.random.random())
        } else {
            node
        });
        self.coverage
            .count("node: restarted", u64::from(machine.boot > 1));
        // Calendars differ by minutes, and jump at each start.
        let utc = UtcTime::from_secs(self.random.random_range(0..600));
        self.cluster.call(at, |turn| turn.set_utc(utc));
        Ok(())
    }

    pub(super) fn change_witnesses(&mut self) {
        let is_ready = |at: usize| {
            let now = self.cluster.machines[at].clock.show(self.cluster.now);
            !self.is_witness(at)
                || self
                    .cluster
                    .node(at)
                    .is_some_and(|node| node.can_complete_change(now))
        };
        if !self.config.successors.is_empty() && (0..MACHINES).all(is_ready) {
            self.config.witnesses = std::mem::take(&mut self.config.successors);
            self.coverage.count("witnesses: changed", 1);
        } else if let Some(successors) = self.plan.successors.take_if(|_| self.random.random_bool(0.03)) {
            self.config.successors = successors;
        } else {
            return;
        }
        self.config.edition += 1;
        for at in 0..MACHINES {
            let next = self.config.clone();
            self.cluster.call(at, |turn| {
                turn.node
                    .change_witnesses(turn.now, next.edition, next.witnesses, next.successors)
            });
            if at >= ROBOTS && !self.is_witness(at) {
                self.cluster.machines[at].node = None;
            }
        }
    }
}

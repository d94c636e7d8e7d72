//! A person takes stranded loads off their robots, and reopens the tasks that wait for people.

use crate::ids::{RobotId, TaskId};
use crate::ledger::Commitment;
use crate::ledger::commitment::Key;
use crate::node::Node;
use crate::sim::happening::Observer;
use crate::sim::mishap::Wish;
use crate::sim::world::Sim;
use crate::sorted::SortedSet;
use crate::time::Time;

/// What the person saw at the last visit. The person acts on what the fleet names at two visits in a row.
#[derive(Debug, Default)]
pub(in crate::sim) struct Tending {
    /// Before this time the person leaves tasks and loads alone.
    pub(in crate::sim) from: Time,
    loads: SortedSet<Key>,
    tasks: SortedSet<TaskId>,
}

impl Sim {
    /// Whether a robot is committed to `task`, so that it goes on with it under a new epoch.
    pub(in crate::sim) fn has_begun(&self, robot: crate::sim::invariants::Process, task: TaskId) -> bool {
        let mut commitments = self.process(robot).into_iter().flat_map(Node::commitments);
        commitments.any(|one| (one.robot(), one.task()) == (robot.robot, Some(task)))
    }

    /// The tasks and the robots of which a witness says that they wait for a commitment.
    pub(in crate::sim) fn kept_by_commitments(&self) -> (SortedSet<TaskId>, SortedSet<RobotId>) {
        let barring = self
            .nodes()
            .filter(|node| self.config.is_witness(node.id()))
            .flat_map(Node::commitments)
            .filter(Commitment::bars);
        let stranded = self.nodes().flat_map(Node::stranded_loads);
        (
            barring.filter_map(|one| one.task()).collect(),
            stranded.map(|one| one.robot()).collect(),
        )
    }

    pub(in crate::sim) fn tend_loads(&mut self, observer: &mut dyn Observer) {
        let leads = |slot: &&usize| self.slots[**slot].runs() && self.slots[**slot].leads(self.now);
        let leader = self.witnesses.iter().find(leads).copied();
        let Some(leader) = leader.filter(|_| self.now >= self.tending.from) else {
            return;
        };
        let (node, now) = (&self.slots[leader].node, self.slots[leader].clock.show(self.now));
        let needs_person = |task: &&TaskId| {
            let why = node.why_waiting(now, **task);
            why.is_some_and(|why| why.needs_person_for().is_some())
        };
        let tasks: SortedSet<TaskId> = self.live.iter().filter(needs_person).copied().collect();
        let loads = node.stranded_loads();
        let seen = std::mem::replace(
            &mut self.tending.loads,
            loads.iter().map(|load| load.key).collect(),
        );
        for load in loads.iter().filter(|load| seen.contains(&load.key)) {
            self.take_off(load, leader, observer);
        }
        for task in &std::mem::replace(&mut self.tending.tasks, tasks.clone()) & &tasks {
            self.command(Wish::Reopen(task), observer);
        }
    }

    fn take_off(&mut self, load: &Commitment, witness: usize, observer: &mut dyn Observer) {
        let (robot, task) = (load.robot(), load.task());
        let slots = self
            .slots
            .iter_mut()
            .filter(|slot| slot.node.id() == robot.node());
        for body in slots.filter_map(|slot| slot.body.as_mut()) {
            // The robot has just gone on with the task, and the fleet is about to say so.
            if task.is_some() && body.is_running() && body.task() == task {
                return;
            }
            body.take_off(task);
        }
        self.turn(witness, observer, |turn| turn.clear_load(robot, task).is_ok());
    }
}

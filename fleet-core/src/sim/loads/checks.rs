//! The promise B1: no load appears, vanishes or exceeds a capacity unreported.
//!
//! What is true comes from the bodies. What the witnesses say is only compared with that.

use std::time::Duration;

use crate::ids::{RobotId, TaskId};
use crate::ledger::Commitment;
use crate::load::Load;
use crate::sim::happening::{Doing, Happening};
use crate::sim::mishap::Wish;
use crate::sim::slot::Slot;
use crate::sim::world::Sim;
use crate::sorted::{SortedMap, SortedSet};
use crate::task::{Assurance, OnLoss, Task};
use crate::time::Time;

#[derive(Default)]
pub(in crate::sim) struct Checks {
    /// The exclusive tasks that have a load or ask.
    tasks: SortedMap<TaskId, TrackedTask>,
    /// The robots that have begun to work at a stop of such a task since the last look.
    begun: SortedSet<RobotId>,
    next_look: Time,
}

struct TrackedTask {
    task: Task,
    /// The robot that has worked on it last.
    worker: Option<RobotId>,
    is_reopened: bool,
}

impl Checks {
    pub(in crate::sim) fn observe(&mut self, happening: &Happening<'_>) {
        match happening {
            Happening::Submitted(task)
                if task.assurance() == Assurance::Exclusive && Commitment::is_needed_for(task) =>
            {
                let known = TrackedTask {
                    task: Task::clone(task),
                    worker: None,
                    is_reopened: false,
                };
                self.tasks.insert(task.id(), known);
            }
            Happening::Body {
                robot,
                doing: Doing::Working(task),
                ..
            } if self.tasks.contains_key(task) => drop(self.begun.insert(*robot)),
            Happening::Ordered(Wish::Reopen(task)) => {
                self.tasks
                    .entry(*task)
                    .and_modify(|known| known.is_reopened = true);
            }
            _ => {}
        }
    }

    /// Checks each body that has begun to work, and once a second all bodies.
    pub(in crate::sim) fn look(&mut self, sim: &Sim) -> Result<(), String> {
        let is_due = sim.now() >= self.next_look;
        if !is_due && self.begun.is_empty() {
            return Ok(());
        }
        if is_due {
            self.next_look = sim.now() + Duration::from_secs(1);
        }
        let begun = std::mem::take(&mut self.begun);
        // Two bodies under one name are beyond the promise: a commitment belongs to the name.
        let is_alone = |slot: &&Slot| {
            let mut namesakes = sim.slots.iter().filter(|other| other.node.id() == slot.node.id());
            namesakes.nth(1).is_none()
        };
        let is_meant = |slot: &&Slot| is_due || begun.contains(&slot.node.id().robot());
        let robots = sim.robots.iter().map(|slot| &sim.slots[*slot]);
        robots
            .filter(is_meant)
            .filter(is_alone)
            .try_for_each(|slot| self.check(sim, slot))
    }

    fn check(&mut self, sim: &Sim, slot: &Slot) -> Result<(), String> {
        let (Some(body), Some(robot)) = (&slot.body, slot.node.body()) else {
            return Ok(());
        };
        // Where people slip, the only witness can lose its memory together with the robot.
        if sim.human_errors.asks && sim.config.witnesses.len() == 1 {
            return Ok(());
        }
        let (id, mut cargo) = (robot.id(), body.cargo().clone());
        if let Some((task, stop)) = body.stop_at_work()
            && let Some(known) = self.tasks.get_mut(&task)
        {
            known.check_worker(id)?;
            let (before, has) = (
                known.load_before(stop),
                cargo.get(&Some(task)).copied().unwrap_or_default(),
            );
            if has != before {
                return Err(format!(
                    "{id:?} works at stop {stop} of {task:?} with {has:?} of it, not {before:?}"
                ));
            }
            cargo.insert(Some(task), has.max(&known.load_before(stop + 1)));
        }
        let total = cargo.values().fold(Load::ZERO, |sum, load| sum + *load);
        if !total.fits(&robot.capacity()) {
            return Err(format!("{id:?} takes {total:?}, more than it can carry"));
        }
        let witnesses = || {
            sim.slots
                .iter()
                .filter(|slot| slot.node.config().is_witness(slot.node.id()))
        };
        let is_known = |task: &TaskId| self.tasks.contains_key(task);
        for (task, load) in cargo
            .iter()
            .filter_map(|(task, load)| Some((task.filter(is_known)?, load)))
        {
            let names =
                |one: Commitment| (one.robot(), one.task()) == (id, Some(task)) && load.fits(&one.load());
            if !load.fits(&Load::ZERO) && !witnesses().flat_map(|slot| slot.node.commitments()).any(names) {
                return Err(format!("{id:?} has {load:?} of {task:?}, and no witness knows"));
            }
        }
        Ok(())
    }
}

impl TrackedTask {
    fn load_before(&self, stop: usize) -> Load {
        let stops = self.task.stops().iter().take(stop);
        stops.fold(Load::ZERO, |sum, stop| sum + stop.load)
    }

    fn check_worker(&mut self, robot: RobotId) -> Result<(), String> {
        let former = self.worker.replace(robot).filter(|former| *former != robot);
        match former.filter(|_| self.task.on_loss() == OnLoss::Ask && !self.is_reopened) {
            Some(former) => Err(format!(
                "{robot:?} works on {:?} after {former:?}, and nobody was asked",
                self.task.id()
            )),
            None => Ok(()),
        }
    }
}

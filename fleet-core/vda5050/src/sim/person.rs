//! The person who frees what waits, when the faults of a storm are over.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::drive::Standstill;
use fleet_core::{Node, RobotId, TaskId, Time};

use super::fleet::{Fleet, robot_of, unit_of};
use super::judge::{Judge, Pallet, pallet_of};

/// How long a task waits for its vehicle before the person looks.
const PATIENCE: Duration = Duration::from_secs(60);

#[derive(Default, Debug)]
pub(super) struct Person {
    /// Since when each commitment has been without progress.
    since: BTreeMap<(RobotId, TaskId), Time>,
}

impl Person {
    /// Returns the number of each vehicle whose task the person has freed.
    pub(super) fn tend(&mut self, fleet: &mut Fleet<'_>, judge: &mut Judge<'_>) -> Vec<usize> {
        let now = fleet.sim.now();
        for unit in 0..fleet.units {
            let has_trouble = fleet
                .gateway(unit)
                .is_some_and(|gateway| gateway.trouble().is_some());
            let vehicle = &mut fleet.unit(unit).vehicle;
            if has_trouble && vehicle.memory.is_paused {
                vehicle.set_paused(false);
            }
            if fleet.sim.standstill(robot_of(unit)) == Some(Standstill::Halted) {
                fleet.command(|turn| turn.halt(robot_of(unit), false));
            }
        }
        let all = fleet.leaders().next().map(Node::commitments).unwrap_or_default();
        let waiting = all.iter().filter_map(|it| Some((it.robot(), it.task()?)));
        let waiting = waiting.filter(|(robot, task)| fleet.sim.task_in_hand(*robot) != Some(*task));
        self.since = waiting
            .map(|key| (key, self.since.get(&key).copied().unwrap_or(now)))
            .collect();
        let overdue = self
            .since
            .iter()
            .filter(|(_, since)| now.since(**since) > PATIENCE);
        let overdue = Vec::from_iter(overdue.map(|(key, _)| *key));
        let free = |(robot, task): (RobotId, TaskId)| {
            self.since.remove(&(robot, task));
            let (unit, pallet) = (unit_of(robot), &mut judge.pallets[pallet_of(task)]);
            if *pallet == Pallet::On(unit) {
                (*pallet, fleet.unit(unit).vehicle.is_loaded) = (Pallet::Waits, false);
            }
            let is_delivered = *pallet == Pallet::Delivered;
            fleet.command(|turn| {
                let _ = turn.clear_load(robot, Some(task));
                if is_delivered {
                    turn.cancel(task)
                } else {
                    turn.reopen(task)
                }
            });
            unit
        };
        overdue.into_iter().map(free).collect()
    }
}

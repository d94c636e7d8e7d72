//! The person who frees what waits, when the faults of a storm are over.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::drive::Standstill;
use fleet_core::{RobotId, TaskId, Time};

use super::judge::{Judge, Pallet};
use super::world::World;

/// How long a task waits for its vehicle before the person looks.
const PATIENCE: Duration = Duration::from_secs(60);

#[derive(Default, Debug)]
pub(super) struct Person {
    /// Since when each commitment has been without progress.
    since: BTreeMap<(RobotId, TaskId), Time>,
}

impl Person {
    /// Returns the number of each vehicle whose task the person has freed.
    pub(super) fn tend(&mut self, world: &mut World, judge: &mut Judge) -> Vec<usize> {
        let now = world.now;
        for number in 0..world.units.len() {
            let unit = &mut world.units[number];
            let id = unit.id;
            let trouble = unit
                .gateway
                .running
                .as_ref()
                .and_then(|pilot| pilot.body().trouble());
            if trouble.is_some() && unit.vehicle.memory.is_paused {
                unit.vehicle.set_paused(false);
            }
            if unit
                .gateway
                .running
                .as_ref()
                .is_some_and(|pilot| pilot.standstill() == Some(Standstill::Halted))
            {
                world.command(|turn| turn.halt(id, false));
            }
        }
        let all = world.leader().map(|node| node.commitments()).unwrap_or_default();
        let in_hand = |robot: RobotId| world.units[unit_of(robot)].gateway.running.as_ref()?.task();
        let waiting = all.iter().filter_map(|it| Some((it.robot(), it.task()?)));
        let waiting = waiting.filter(|(robot, task)| in_hand(*robot) != Some(*task));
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
            let (unit, pallet) = (
                unit_of(robot),
                &mut judge.pallets[task.uuid().as_u128() as usize - 1],
            );
            if *pallet == Pallet::On(unit) {
                (*pallet, world.units[unit].vehicle.is_loaded) = (Pallet::Waits, false);
            }
            let is_delivered = *pallet == Pallet::Delivered;
            world.command(|turn| {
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

fn unit_of(robot: RobotId) -> usize {
    robot.uuid().as_u128() as usize - 1
}

//! Checks the promises on what the vehicles really do, and never on what the fleet believes.

use std::collections::BTreeSet;

use fleet_core::drive::Standstill;
use fleet_core::{Phase, TaskId};

use super::fleet::{Fleet, robot_of};
use super::site::{RADIUS, Site};
use super::vehicle::Deed;

/// A promise, and how it was broken.
pub(super) type Broken = (&'static str, String);

/// Where the pallet of a task is. Each number is that of a vehicle.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Pallet {
    Waits,
    Picked(usize),
    On(usize),
    Dropped(usize),
    Delivered,
}

#[derive(Debug)]
pub(super) struct Judge<'a> {
    pub(super) site: &'a Site,
    pub(super) pallets: Vec<Pallet>,
    /// The vehicles that have begun any work.
    pub(super) workers: BTreeSet<usize>,
    /// Those of which an action has failed.
    pub(super) failed: BTreeSet<usize>,
}

pub(super) fn pallet_of(task: TaskId) -> usize {
    task.uuid().as_u128() as usize - 1
}

impl Judge<'_> {
    pub(super) fn look(&mut self, fleet: &mut Fleet<'_>) -> Result<(), Broken> {
        for unit in 0..fleet.units {
            if let Some(why) = fleet.unit(unit).vehicle.take_refusals().pop() {
                return Err(("F3", format!("vehicle {unit} refuses an order: {why}")));
            }
            // Each vehicle of a storm tells the truth, however late.
            if fleet.sim.standstill(robot_of(unit)) == Some(Standstill::DoubtedPose) {
                return Err(("L3", format!("the true pose of vehicle {unit} is doubted")));
            }
            for deed in fleet.unit(unit).vehicle.take_deeds() {
                self.follow(unit, &deed, fleet)?;
            }
        }
        let places = Vec::from_iter((0..fleet.units).map(|unit| fleet.unit(unit).vehicle.position()));
        for (number, &a) in places.iter().enumerate() {
            for &b in &places[..number] {
                let shares =
                    |it: &&fleet_core::resource::Resource| it.covers(a.into()) && it.covers(b.into());
                if self.site.rules.is_some() && a.distance(b) < 2.0 * RADIUS {
                    return Err(("T1", format!("two vehicles overlap, at {a:?} and {b:?}")));
                } else if let Some(zone) = self.site.config.resources.iter().find(shares) {
                    return Err((
                        "B2",
                        format!("two vehicles are in {}, at {a:?} and {b:?}", zone.name),
                    ));
                }
            }
        }
        Ok(())
    }

    /// Returns whether all tasks have ended.
    pub(super) fn is_over(&self, fleet: &Fleet<'_>) -> Result<bool, Broken> {
        let (mut is_over, leader) = (true, fleet.leaders().next());
        for task in &self.site.tasks {
            let number = pallet_of(task.id());
            let pallet = &self.pallets[number];
            let phase = leader
                .and_then(|node| node.record(task.id()))
                .map(|it| &it.state.phase);
            if phase == Some(&Phase::Done) && *pallet != Pallet::Delivered {
                return Err((
                    "F1",
                    format!("task {number} is done, but its pallet is {pallet:?}"),
                ));
            }
            is_over &= phase.is_some_and(Phase::is_terminal);
        }
        Ok(is_over)
    }

    fn follow(&mut self, unit: usize, deed: &Deed, fleet: &Fleet<'_>) -> Result<(), Broken> {
        let Some(number) = deed.parameters["pallet"].as_u64().map(|number| number as usize) else {
            return Ok(());
        };
        self.workers.insert(unit);
        self.failed.extend((deed.status == "FAILED").then_some(unit));
        let pallet = &mut self.pallets[number];
        *pallet = match (deed.kind.as_str(), deed.status, *pallet) {
            ("pick", "RUNNING", Pallet::Waits) => Pallet::Picked(unit),
            ("pick", "FAILED", _) => Pallet::Waits,
            ("pick", "FINISHED", _) | ("drop", "FAILED", _) => Pallet::On(unit),
            ("drop", "RUNNING", Pallet::On(carrier)) if carrier == unit => Pallet::Dropped(unit),
            ("drop", "FINISHED", _) => Pallet::Delivered,
            (kind, ..) => {
                return Err((
                    "F1",
                    format!("vehicle {unit} begins to {kind} pallet {number}, which is {pallet:?}"),
                ));
            }
        };
        if deed.status != "RUNNING" {
            return Ok(());
        }
        let (id, task) = (robot_of(unit), TaskId::from_u128(number as u128 + 1));
        let lacks = |node: &&fleet_core::Node| {
            let has_ended = node
                .record(task)
                .is_some_and(|record| record.state.phase.is_terminal());
            !has_ended
                && !node
                    .commitments()
                    .iter()
                    .any(|it| it.robot() == id && it.task() == Some(task))
        };
        match 2 * fleet.witnesses().filter(lacks).count() > self.site.config.witnesses.len() {
            true => Err((
                "F1",
                format!("vehicle {unit} works on task {number} before a majority knows"),
            )),
            false => Ok(()),
        }
    }
}

//! Finds the vehicles and the leader of a storm in its simulation.

use fleet_core::sim::{Observer, Sim};
use fleet_core::{Node, RobotId, Turn};

use super::connected::ConnectedVehicle;
use crate::Vehicle;

/// Each vehicle, with its part of the broker and of the gateway, is a *unit*. These are numbered from 0.
pub(super) struct Fleet<'a> {
    pub(super) sim: Sim,
    pub(super) observer: &'a mut dyn Observer,
    pub(super) units: usize,
}

pub(super) fn robot_of(unit: usize) -> RobotId {
    RobotId::from_u128(unit as u128 + 1)
}

pub(super) fn unit_of(robot: RobotId) -> usize {
    robot.uuid().as_u128() as usize - 1
}

impl Fleet<'_> {
    pub(super) fn unit(&mut self, unit: usize) -> &mut ConnectedVehicle {
        self.sim.hardware_mut(robot_of(unit)).expect("a vehicle").0
    }

    /// `None` while its process is down.
    pub(super) fn gateway(&mut self, unit: usize) -> Option<&mut Vehicle> {
        self.sim.hardware_mut::<ConnectedVehicle>(robot_of(unit))?.1
    }

    /// The nodes of the witnesses that run.
    pub(super) fn witnesses(&self) -> impl Iterator<Item = &Node> {
        self.sim.nodes().filter(|node| node.body().is_none())
    }

    pub(super) fn leaders(&self) -> impl Iterator<Item = &Node> {
        self.witnesses().filter(|node| node.leads(self.sim.now()))
    }

    /// Gives a command to the leader, if there is one.
    pub(super) fn command<R>(&mut self, command: impl FnOnce(&mut Turn<'_>) -> R) -> Option<R> {
        let leader = self.leaders().next()?.id();
        self.sim.at_witness(leader, self.observer, command)
    }
}

//! Where each task is on its way to a robot.

use alloc::vec::Vec;

use super::{Facts, Market};
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::objective::Cost;
use crate::time::Time;
use crate::waiting::Obstacle;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(super) enum Stage {
    /// A robot owns it, nobody is to have it for now, or another coordinator sells it.
    #[default]
    Idle,
    /// It is offered again at this time.
    Resting(Time),
    /// It is for sale, and waits to be listed.
    Queued,
    /// Robots are asked for their price, under this lot number.
    Bidding(u32),
    /// The robot that is to have it was told, and has not answered.
    Awarded(Offer),
    /// A robot has accepted it, and is not yet known to own it.
    Accepted(Taker),
}

/// An award without an answer.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Offer {
    pub(super) robot: RobotId,
    pub(super) lot: u32,
    pub(super) cost: Cost,
    pub(super) second: Option<Cost>,
    /// When the award was first sent, and when last.
    pub(super) first: Time,
    pub(super) sent: Time,
}

/// An award that was accepted.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Taker {
    pub(super) robot: RobotId,
    pub(super) epoch: Epoch,
    pub(super) at: Time,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Sale {
    pub(super) stage: Stage,
    /// The highest epoch that this coordinator offered it under, or was told of.
    pub(super) highest_epoch: Epoch,
    /// Robots to ask next time, at least.
    pub(super) reach: usize,
    /// How often in a row nobody could be granted it.
    pub(super) contended: u32,
    /// Why nobody took it when it was last offered; none if a robot did, and was not granted it.
    pub(super) obstacles: Option<Vec<Obstacle>>,
    /// For which robot it was planned when it was offered last.
    pub(super) planned: Option<RobotId>,
    /// A robot refused it when it was awarded without bids. From then on it goes to the lowest bidder.
    pub(super) by_bids: bool,
}

impl Sale {
    pub(super) const fn offer(&self) -> Option<Offer> {
        match self.stage {
            Stage::Awarded(offer) => Some(offer),
            _ => None,
        }
    }

    /// Under which number it is for sale.
    pub(super) const fn lot(&self) -> Option<u32> {
        match self.stage {
            Stage::Bidding(lot) | Stage::Awarded(Offer { lot, .. }) => Some(lot),
            _ => None,
        }
    }
}

/// How a task stands.
impl Market {
    pub(super) fn stage(&self, task: TaskId) -> Stage {
        self.sales.get(&task).map_or(Stage::Idle, |sale| sale.stage)
    }

    pub(super) fn set_stage(&mut self, task: TaskId, stage: Stage) {
        self.sales.entry(task).or_default().stage = stage;
    }

    pub(crate) fn is_queued(&self, task: TaskId) -> bool {
        self.stage(task) == Stage::Queued
    }

    /// Whether it is for sale, and no robot has won it.
    pub(crate) fn is_open(&self, task: TaskId) -> bool {
        matches!(self.stage(task), Stage::Queued | Stage::Bidding(_))
    }

    /// The robot that was awarded it and has not answered, and the epoch.
    pub(crate) fn offered(&self, task: TaskId) -> Option<(RobotId, Epoch)> {
        let sale = self.sales.get(&task)?;
        Some((sale.offer()?.robot, sale.highest_epoch))
    }

    /// The robot that has accepted it and is not yet known to own it, and the epoch.
    pub(crate) fn taker(&self, task: TaskId) -> Option<(RobotId, Epoch)> {
        match self.stage(task) {
            Stage::Accepted(taker) => Some((taker.robot, taker.epoch)),
            _ => None,
        }
    }

    /// The robot that is to own it, whether it has accepted or not.
    pub(crate) fn winner(&self, task: TaskId) -> Option<RobotId> {
        match self.stage(task) {
            Stage::Awarded(Offer { robot, .. }) | Stage::Accepted(Taker { robot, .. }) => Some(robot),
            _ => None,
        }
    }

    /// The robot that owns it, or else the one that is to own it.
    pub(crate) fn holder(&self, task: TaskId, facts: &Facts) -> Option<RobotId> {
        let owner = facts.tasks.owner(task);
        owner.map(|(robot, _)| robot).or(self.winner(task))
    }

    pub(crate) fn backoff_until(&self, task: TaskId) -> Option<Time> {
        match self.stage(task) {
            Stage::Resting(until) => Some(until),
            _ => None,
        }
    }

    /// The highest epoch that this coordinator offered it under, or was told of.
    pub(crate) fn highest_epoch(&self, task: TaskId) -> Epoch {
        self.sales
            .get(&task)
            .map_or(Epoch::ZERO, |sale| sale.highest_epoch)
    }

    /// Why nobody took it when it was last offered; none if a robot did, and was not granted it.
    pub(crate) fn obstacles(&self, task: TaskId) -> Option<&[Obstacle]> {
        self.sales.get(&task)?.obstacles.as_deref()
    }

    /// The robot that it was planned for when it was offered last.
    pub(super) fn planned(&self, task: TaskId) -> Option<RobotId> {
        self.sales.get(&task)?.planned
    }

    /// Whether a robot has refused it when it was awarded without bids.
    pub(crate) fn needs_bids(&self, task: TaskId) -> bool {
        self.sales.get(&task).is_some_and(|sale| sale.by_bids)
    }
}

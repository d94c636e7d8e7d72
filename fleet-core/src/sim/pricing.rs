//! Simulated robots with [own prices](crate::Pricing), and estimates.

use std::sync::Arc;

use super::happening::Observer;
use super::world::Sim;
use crate::ids::{NodeId, RobotId};
use crate::node::{EstimateError, EstimateId};
use crate::pricing::Pricing;
use crate::task::Task;

impl Sim {
    /// Gives the node of `robot` [this pricing](crate::Node::set_pricing), also after each restart. Its body stays as it is,
    /// so the prices may be wrong: see [`slow_down`](Self::slow_down).
    pub fn set_pricing(&mut self, robot: RobotId, pricing: Arc<dyn Pricing>) {
        if let Some(&slot) = self.index.get(&robot.node()) {
            self.slots[slot].node.set_pricing(Some(Arc::clone(&pricing)));
            self.slots[slot].program.pricing = Some(pricing);
        }
    }

    /// Lets the body of `robot` drive and work as slowly as `truth` says. Its node is not told. Call this once, before the
    /// first step.
    pub fn slow_down(&mut self, robot: RobotId, truth: Arc<dyn Pricing>) {
        if let Some(body) = self.body_mut(robot) {
            body.slow_down(truth);
        }
    }

    /// Keeps the body of `robot` from moving, as if its wheels slipped. The body takes each drive and reports no fault, so
    /// only its pose shows the trouble. Call this before the first step.
    pub fn immobilise(&mut self, robot: RobotId) {
        if let Some(body) = self.body_mut(robot) {
            body.immobilise();
        }
    }

    /// [Begins an estimate](crate::Node::begin_estimate) at `witness`. After some steps, its [node](Self::nodes) has the result.
    ///
    /// # Errors
    /// If the node refuses, or is down.
    pub fn begin_estimate(
        &mut self,
        witness: NodeId,
        task: Task,
        observer: &mut dyn Observer,
    ) -> Result<EstimateId, EstimateError> {
        let slot = *self.index.get(&witness).ok_or(EstimateError::NotReady)?;
        let begun = self.with(slot, observer, |node, now, travel| {
            node.begin_estimate(now, task, travel)
        });
        begun.unwrap_or(Err(EstimateError::NotReady))
    }
}

//! The robot's own prices, and its answers to requests for an estimate.

use alloc::sync::Arc;

use super::super::price::{self, Situation};
use super::RobotRole;
use crate::bid::Decline;
use crate::computation::Lendable;
use crate::context::Context;
use crate::holdup::Holdups;
use crate::pricing::{OwnPrice, Pricing};
use crate::schedule::Quote;
use crate::standing::Standing;
use crate::task::Task;

impl RobotRole {
    pub(crate) fn set_pricing(&mut self, pricing: Option<Arc<dyn Pricing>>) {
        self.work.pricer_mut().set(pricing);
    }

    pub(crate) const fn has_pricing(&self) -> bool {
        self.work.pricer().is_set()
    }

    pub(crate) fn own_price(&self, task: &Task) -> OwnPrice {
        self.work.pricer().price(task)
    }

    pub(crate) const fn holdups(&self) -> Option<&Arc<Holdups>> {
        self.work.holdups()
    }

    pub(crate) fn slowness(&self) -> f64 {
        self.work.pricer().slowness()
    }

    pub(crate) fn computation(&mut self) -> &mut dyn Lendable {
        self.bidder.computation()
    }

    /// Plans with the slowness that the application states now.
    pub(crate) fn follow_slowness(&mut self, cx: &mut Context<'_>) {
        if self.work.pricer_mut().read_slowness() {
            self.set_pace(self.pace, cx);
        }
    }

    /// What the robot would answer if `task` were for sale. It takes nothing.
    pub(crate) fn quote(
        &mut self,
        task: &Task,
        standing: &Standing,
        cx: &mut Context<'_>,
    ) -> Result<Quote, Decline> {
        if let Some(need) = self.state().lacks(task.needs()) {
            return Err(Decline::Needs(need.clone()));
        }
        self.work.replan(cx);
        let job = price::job_of(self.work.new_key(), (task, 0), standing, &self.work, cx);
        let situation = Situation::new(&self.work, &self.service, cx);
        price::of_task(task, job.as_ref(), situation, &mut cx.travel)
    }
}

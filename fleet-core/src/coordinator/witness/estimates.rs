//! Which robots are asked about a task that is not submitted, and how many tasks would go before it.

use alloc::vec::Vec;
use core::time::Duration;

use crate::bid::Decline;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::coordinator::market::Bidders;
use crate::ids::{RobotId, TaskId};
use crate::standing::Urgency;
use crate::task::Task;

impl Coordinator {
    /// The robots that an auction of `task` would ask, and those that cannot do it, each with the reason.
    pub(crate) fn bidders_for(
        &self,
        task: &Task,
        cx: &mut Context<'_>,
    ) -> (Vec<RobotId>, Vec<(RobotId, Decline)>) {
        let (invited, _) = Bidders::default().invite(task, None, 0, &self.facts, cx);
        (invited, self.facts.unable_for(task, cx.now.time).collect())
    }

    /// Tells the robots what holds them up on the ways of `task`. Returns how long the question must wait for that.
    pub(crate) fn brief_for(&mut self, task: &Task, cx: &Context<'_>) -> Duration {
        if !self.briefings.send_before_bids(&self.facts, cx) {
            return Duration::ZERO;
        }
        self.facts.note_estimate(task, cx);
        cx.config.gather.min(cx.config.auction / 2)
    }

    /// The robots that have not left, and are not heard now.
    pub(crate) fn unheard(&self, cx: &Context<'_>) -> Vec<RobotId> {
        let alive = self.facts.members.alive();
        let unheard = alive.filter(|(_, it)| !it.is_responsive(cx.now.time, cx.config));
        unheard.map(|(robot, _)| robot).collect()
    }

    /// How many tasks that have at least this `urgency` could begin now, and have no robot.
    pub(crate) fn waiting_with(&self, urgency: Urgency, cx: &Context<'_>) -> usize {
        let facts = &self.facts;
        let is_ready = |task: &TaskId| facts.is_free(*task) && !facts.is_for_later(*task, cx.now.utc);
        let is_urgent = |task: &TaskId| facts.urgency(*task, cx) >= Some(urgency);
        facts.tasks.ids().filter(is_ready).filter(is_urgent).count()
    }
}

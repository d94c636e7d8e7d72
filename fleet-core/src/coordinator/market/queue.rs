//! Which tasks are for sale, and which rest before they are again.

use alloc::vec::Vec;

use super::sales::Stage;
use super::{Facts, Market, News, Timer};
use crate::bid::Decline;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::time::{Time, pause};
use crate::waiting::Obstacle;

impl Market {
    /// Queues a task and its team, as far as they are free and this coordinator sells them.
    pub(crate) fn offer(&mut self, task: TaskId, facts: &Facts) {
        for task in facts.team_of(task).into_iter().chain([task]) {
            // A task that is queued already may not have been free when the plan was made.
            let is_unsold = matches!(self.stage(task), Stage::Idle | Stage::Resting(_) | Stage::Queued);
            if is_unsold && facts.sells() && facts.is_free(task) {
                self.set_stage(task, Stage::Queued);
                self.news.push_back(News::Queued(task));
            }
        }
    }

    /// There is a new robot: what nobody wanted is offered again.
    pub(crate) fn offer_unsold(&mut self, facts: &Facts) {
        let unsold = self
            .sales
            .keys()
            .filter(|task| self.backoff_until(**task).is_some());
        let unsold: Vec<TaskId> = unsold.copied().collect();
        unsold.into_iter().for_each(|task| self.offer(task, facts));
    }

    /// Nobody wanted it a while ago: it is offered again, unless that has happened since.
    pub(super) fn offer_again(&mut self, task: TaskId, facts: &Facts, now: Time) {
        if self.backoff_until(task).is_some_and(|until| until <= now) {
            self.set_stage(task, Stage::Idle);
            self.offer(task, facts);
        }
    }

    fn rest(&mut self, task: TaskId, until: Time) {
        self.set_stage(task, Stage::Resting(until));
        self.timers.set(until, Timer::Reoffer(task));
    }

    /// Nobody took it: it is offered again later, to twice as many robots.
    pub(super) fn unsold(&mut self, task: TaskId, declined: Vec<(RobotId, Decline)>, cx: &Context<'_>) {
        let sale = self.sales.entry(task).or_default();
        sale.reach = sale.reach.max(cx.config.limits.invited).saturating_mul(2);
        self.rest(task, cx.now.time + cx.config.reoffer);
        self.news.push_back(News::Unsold(task, declined));
    }

    /// Keeps why nobody took a task, for people who ask.
    pub(crate) fn note_reasons(&mut self, task: TaskId, declined: &[(RobotId, Decline)]) {
        if let Some(sale) = self.sales.get_mut(&task) {
            sale.obstacles = Some(Obstacle::of(declined));
        }
    }

    /// A robot that had accepted it was not granted it: others are there, or this node is behind. It is offered
    /// again a little later, and not when a rival offers it.
    pub(super) fn contended(&mut self, task: TaskId, facts: &Facts, cx: &Context<'_>) {
        let sale = self.sales.entry(task).or_default();
        sale.obstacles = None;
        sale.contended = sale.contended.saturating_add(1);
        let seed = task.uuid().as_u128() as u64 ^ facts.witness.id().uuid().as_u128() as u64;
        let span = pause(cx.config.retry, sale.contended, seed);
        self.rest(task, cx.now.time + span);
    }
}

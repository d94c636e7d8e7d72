//! The robot as the distributed strategy sees it, where it chooses its tasks itself.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::charging::Takes;
use super::price::Situation;
use super::service::Service;
use super::tasks::Held;
use super::work::Work;
use super::{energy, price};
use crate::config::Config;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::health::Restriction;
use crate::ids::TaskId;
use crate::message::briefing::Briefing;
use crate::message::{News, Refusal};
use crate::output::StopReason;
use crate::place::Place;
use crate::schedule::{Job, Schedule, Surcharge};
use crate::sorted::SortedMap;
use crate::standing::Standing;
use crate::strategy::{Claims, Robot};
use crate::task::Task;
use crate::time::UtcTime;

pub(super) struct Chooser<'a> {
    work: &'a mut Work,
    service: &'a Service,
}

impl<'a> Chooser<'a> {
    pub(super) const fn new(work: &'a mut Work, service: &'a Service) -> Self {
        Chooser { work, service }
    }
}

impl Robot for Chooser<'_> {
    fn new_claims(&self, known: &Claims) -> Option<Claims> {
        let claims = || {
            self.work
                .tasks()
                .claims()
                .map(|claim| (claim.task, (claim.epoch, claim.leased)))
        };
        claims()
            .ne(known.iter().map(|(task, claim)| (*task, *claim)))
            .then(|| claims().collect())
    }

    fn take_refusals(&mut self) -> SortedMap<TaskId, Refusal> {
        self.work.take_refused()
    }

    fn plan(&mut self, cx: &mut Context<'_>) -> Schedule {
        self.work.replan(cx);
        self.work.plan().schedule().clone()
    }

    fn take_failures(&mut self) -> Vec<TaskId> {
        self.work.take_failed()
    }

    fn room(&self, now: UtcTime, config: &Config) -> (usize, bool) {
        let tasks = self.work.tasks();
        let room = config.limits.plan.saturating_sub(tasks.len());
        match price::why_closed(self.work, self.service) {
            Some(_) => (0, false),
            None if room > 0 => (room, false),
            None => (tasks.for_later(now).count(), true),
        }
    }

    fn may_do(&self, task: &Task) -> bool {
        let done = matches!(self.work.news().pending_of(task.id()), Some((_, News::Done)));
        let is_able = self.work.robot().lacks(task.needs()).is_none()
            && !task.lacks_actions()
            && !self.service.restriction().forbids(task.needs(), false);
        is_able
            && !done
            && !self.work.tasks().has_fellow_of(task)
            && price::may_break_off_for(task, self.work)
    }

    fn takes_only_critical(&self) -> bool {
        self.work.charging().takes(self.work.robot()) == Takes::Critical
    }

    fn restriction(&self) -> &Restriction {
        self.service.restriction()
    }

    fn is_barred_from(&self, task: &Task, cx: &mut Context<'_>) -> bool {
        let declines =
            self.work.pricer().price(task).refusal().is_some() || self.work.is_overdue_for(task, cx.now.time);
        let situation = Situation::new(self.work, self.service, cx);
        declines || self.work.commitments().forbid(task) || price::is_barred(task, situation, &mut cx.travel)
    }

    fn adds_to(&self, task: &Task) -> bool {
        let pricer = self.work.pricer();
        pricer.slowness() > 1.0 || !pricer.price(task).is_nothing()
    }

    fn briefing(&self) -> &Briefing {
        self.work.briefing()
    }

    fn new_key(&mut self) -> u32 {
        self.work.new_key()
    }

    fn surcharge(&self, task: &Task) -> Surcharge {
        price::surcharge(task, self.work)
    }

    fn claim(
        &mut self,
        (task, first_stop): (Arc<Task>, u32),
        standing: Standing,
        epoch: Epoch,
        cx: &mut Context<'_>,
    ) -> bool {
        let work = &mut *self.work;
        if work.fences().bars(task.id(), epoch) {
            return false;
        }
        work.drop_task(task.id(), StopReason::Revoked, cx);
        let job = price::job_of(work.new_key(), (&task, first_stop), &standing, work, cx);
        work.replan(cx);
        let quote = price::of_task(
            &task,
            job.as_ref(),
            Situation::new(work, self.service, cx),
            &mut cx.travel,
        );
        let (Ok(quote), Some(job)) = (quote, job) else {
            return false;
        };
        let held = Held::new(task, epoch, work.robot().id().node(), cx.now.time);
        work.hold(held.beginning_at(first_stop), &job, quote, cx);
        true
    }

    fn let_go(&mut self, task: TaskId, cx: &mut Context<'_>) {
        let claim = self.work.tasks().get(task).filter(|held| !held.has_begun());
        if let Some(epoch) = claim.map(Held::epoch) {
            self.work.revoke(task, epoch, StopReason::Revoked, cx);
        }
    }

    fn has_time_to_charge(&self, now: UtcTime) -> bool {
        energy::has_time_to_charge(self.work, now)
    }

    fn charge_for(&mut self, job: &Job, cx: &mut Context<'_>) -> bool {
        energy::charge_for(job, self.work, cx)
    }

    fn waits_for_team(&self) -> bool {
        self.work.tasks().has_waiting_team()
    }

    fn whereabouts(&self) -> (Place, f64) {
        let robot = self.work.robot();
        (robot.pose().place, robot.speed())
    }
}

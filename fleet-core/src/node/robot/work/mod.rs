//! Keeps the robot's leases, its plan and its body in step.
//!
//! Each task that the robot claims is in its plan, and the body works only on a task that the robot may act on. Other
//! parts can read all of this, but change it only through the methods here.

mod apart;
mod briefing;
mod charge;
mod overdue;
mod reports;
mod resume;
mod steering;

use alloc::vec::Vec;
use core::time::Duration;

use super::briefed::Briefed;
use super::charging::Charging;
use super::commitments::Commitments;
use super::fences::Fences;
use super::motion::Motion;
use super::news::FinalNews;
use super::own_price::Pricer;
use super::plan::Plan;
use super::progress::Progress;
use super::tasks::{Held, Tasks};
use super::trail::Trail;
use crate::bid::Decline;
use crate::config::Config;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::invalid::Invalid;
use crate::ledger::{Claimant, Entry};
use crate::message::{Activity, Forfeit, Heard, Message, News, Refusal};
use crate::output::StopReason;
use crate::place::{Place, Pose};
use crate::quorum::Quorum;
use crate::record::Order;
use crate::robot::Robot;
use crate::schedule::{Job, Quote};
use crate::sorted::SortedMap;
use crate::task::{Priority, Task};
use crate::time::Time;
use crate::transport::Class;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Work {
    robot: Robot,
    tasks: Tasks,
    news: FinalNews,
    fences: Fences,
    plan: Plan,
    motion: Motion,
    progress: Progress,
    charging: Charging,
    commitments: Commitments,
    briefed: Briefed,
    pricer: Pricer,
    trail: Trail,
}

/// What has come of a report that fits the task in hand.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Reported {
    Accepted,
    /// The work cannot begin: from now on the robot waits for its team. The witnesses should hear that at once.
    WaitsForTeam,
}

/// How the robot stands.
impl Work {
    pub(super) fn new(robot: Robot, boot: u32, config: &Config) -> Self {
        Work {
            commitments: Commitments::new(robot.id(), boot),
            tasks: Tasks::new(Claimant::new(config.quorum(), config.lease)),
            news: FinalNews::default(),
            fences: Fences::default(),
            plan: Plan::new(&robot, config),
            motion: Motion::default(),
            progress: Progress::default(),
            charging: Charging::default(),
            briefed: Briefed::default(),
            pricer: Pricer::default(),
            trail: Trail::default(),
            robot,
        }
    }

    /// The same robot without a task. Its heartbeats are numbered after `last_ask`.
    pub(super) fn anew(&self, boot: u32, last_ask: u32, config: &Config) -> Self {
        Work {
            tasks: Tasks::new(Claimant::new(config.quorum(), config.lease).asking_after(last_ask)),
            news: self.news.anew(),
            commitments: self.commitments.anew(boot),
            pricer: self.pricer.clone(),
            charging: self.charging.anew(),
            ..Work::new(self.robot.clone(), boot, config)
        }
    }

    pub(super) fn recover(&mut self, entries: &[Entry]) {
        self.commitments.recover(entries);
    }

    pub(super) const fn commitments(&self) -> &Commitments {
        &self.commitments
    }

    pub(super) const fn robot(&self) -> &Robot {
        &self.robot
    }

    pub(super) const fn tasks(&self) -> &Tasks {
        &self.tasks
    }

    pub(super) const fn news(&self) -> &FinalNews {
        &self.news
    }

    pub(super) const fn fences(&self) -> &Fences {
        &self.fences
    }

    pub(super) const fn plan(&self) -> &Plan {
        &self.plan
    }

    pub(super) const fn charging(&self) -> &Charging {
        &self.charging
    }

    pub(super) const fn charging_mut(&mut self) -> &mut Charging {
        &mut self.charging
    }

    pub(super) const fn pricer(&self) -> &Pricer {
        &self.pricer
    }

    pub(super) const fn pricer_mut(&mut self) -> &mut Pricer {
        &mut self.pricer
    }

    /// The priority of a task, or the one that it has inherited.
    pub(super) fn priority_of(&self, task: &Task) -> Priority {
        let inherited = self.briefed.get().inherited.get(&task.id());
        inherited.map_or(task.priority(), |inherited| {
            inherited.priority.max(task.priority())
        })
    }

    pub(super) const fn motion(&self) -> &Motion {
        &self.motion
    }

    pub(super) fn in_hand(&self) -> Option<&Held> {
        self.tasks.get(self.motion.task()?)
    }

    /// Whether the robot has no task, and the witnesses know how each of its tasks ended.
    pub(super) fn is_settled(&self) -> bool {
        self.tasks.is_empty() && self.news.is_all_noted()
    }

    /// The level of the battery. A robot without one is always full.
    pub(super) fn charge(&self) -> f64 {
        self.robot.battery().map_or(1.0, |battery| battery.level())
    }

    pub(super) fn activity(&self) -> Activity {
        match self.motion.task() {
            Some(_) if self.motion.at_work().is_some() => Activity::Working,
            Some(_) => Activity::Travelling,
            // A robot that tops up takes tasks, and leaders plan with no robot that says that it charges.
            None if self.charging.is_on() && !self.charging.is_top_up() => Activity::Charging,
            None => Activity::Idle,
        }
    }

    /// Where and in how long the robot is free: until then it has work that can begin now, or it charges.
    pub(super) fn free(&mut self, cx: &mut Context<'_>) -> (Pose, Duration) {
        if let Some(free) = self.free_after_charging(cx) {
            return free;
        }
        let (now, delay) = (cx.now.utc, self.delay(cx.now.time));
        if !delay.is_zero() {
            self.replan(cx);
        }
        let later = |key| {
            let held = self.plan.task_of(key).and_then(|task| self.tasks.get(task));
            held.is_some_and(|held| held.is_for_later(now))
        };
        match self
            .plan
            .schedule()
            .visits()
            .take_while(|visit| !later(visit.key))
            .last()
        {
            Some(last) => (last.place.into(), last.end.since(now)),
            None => (self.robot.pose().place.into(), delay),
        }
    }

    /// `None` unless the robot charges at a resource now, or must do so after its tasks.
    fn free_after_charging(&mut self, cx: &mut Context<'_>) -> Option<(Pose, Duration)> {
        let (chargers, now) = (self.charging.expected(&self.robot, cx)?, cx.now.utc);
        if self.charging.needs_resource() && !self.charging.is_top_up() {
            let start = (self.robot.pose().place, now);
            let visit = chargers.visit(start, self.charge(), self.robot.speed(), &mut cx.travel)?;
            return Some((visit.place.into(), visit.span));
        }
        // The robot charges only when it has no task left, and until a task for later begins it is free for others.
        if self.tasks.for_later(now).next().is_some() {
            return None;
        }
        self.replan(cx);
        let schedule = self.plan.schedule();
        let visit = schedule.recharge(&mut cx.travel)?;
        Some((
            visit.place.into(),
            schedule.finish().since(now).saturating_add(visit.span),
        ))
    }

    pub(super) fn set_speed(&mut self, speed: f64, cx: &mut Context<'_>) {
        self.robot.set_speed(speed);
        self.plan.set_speed(speed);
        self.replan(cx);
    }

    /// How much later than planned the robot expects to be free.
    fn delay(&self, now: Time) -> Duration {
        self.progress.delay(self.motion.at_work().is_some(), now)
    }

    /// Brings the schedule up to now: it begins where the robot can take a new way, or when the work in hand began.
    /// An overdue robot puts it off further.
    pub(super) fn replan(&mut self, cx: &mut Context<'_>) {
        self.replan_after(self.delay(cx.now.time), cx);
    }

    fn replan_after(&mut self, delay: Duration, cx: &mut Context<'_>) {
        let at_work = self.motion.at_work();
        let (place, at) = at_work
            .and_then(|(task, begun)| self.plan.start_of_work(task, begun, cx.now.utc))
            .unwrap_or_else(|| self.motion.departure(&self.robot, cx.now));
        self.plan
            .restart(place, at + delay, self.commitments.aboard(), cx);
        self.plan.set_slowness(self.pricer.slowness());
        self.plan.follow_holdups(cx);
        let docks = self
            .briefed
            .get()
            .chargers
            .usable(cx.config.docks_of(&self.robot));
        let docks = self.charging.working(docks, cx.now.time);
        self.plan
            .set_chargers(&docks, self.charging.expected(&self.robot, cx));
    }
}

/// Taking tasks, and giving them up.
impl Work {
    pub(super) const fn new_key(&mut self) -> u32 {
        self.plan.new_key()
    }

    /// Puts a task into the plan and claims it. Gives back the tasks that must make room for it.
    pub(super) fn hold(&mut self, held: Held, job: &Job, quote: Quote, cx: &mut Context<'_>) {
        let mut displaced = self.plan.add(held.id(), job, quote);
        if displaced.is_empty() && self.tasks.len() >= cx.config.limits.plan {
            displaced.extend(self.tasks.gives_way_to(held.task(), cx.now.utc));
        }
        self.news.withdraw(held.id());
        self.tasks.claim(held);
        self.forfeit_all(displaced, &Forfeit::Displaced, cx);
    }

    /// Never takes the task under `epoch` or an earlier one.
    pub(super) fn fence(&mut self, task: TaskId, epoch: Epoch, cx: &Context<'_>) {
        self.fences.raise(task, epoch, cx);
    }

    /// Forgets a task without a word to the witnesses, and stops the body if it is at that task.
    pub(super) fn drop_task(&mut self, task: TaskId, why: StopReason, cx: &mut Context<'_>) -> Option<Held> {
        let (barrier, here) = (self.tasks.barrier(task), self.robot.pose().place);
        let held = self.tasks.remove(task)?;
        let left = match &why {
            StopReason::Lost(why) => why.clone(),
            _ => Forfeit::LeaseLost,
        };
        self.commitments
            .leave(task, News::Forfeited(left), barrier, here, cx);
        self.motion.stop(task, why, cx);
        self.replan(cx);
        self.plan.abandon(task, cx);
        Some(held)
    }

    /// Forgets all tasks and all news.
    pub(super) fn drop_all(&mut self, cx: &mut Context<'_>) {
        for task in self.tasks.select(|_| true) {
            self.drop_task(task, StopReason::Revoked, cx);
        }
        self.news.withdraw_all();
    }

    /// The ownership of a task under `epoch` has ended from outside, or will not begin.
    pub(super) fn revoke(&mut self, task: TaskId, epoch: Epoch, why: StopReason, cx: &mut Context<'_>) {
        if self.tasks.get(task).is_some_and(|held| held.epoch() <= epoch) {
            self.drop_task(task, why, cx);
        }
        self.fence(task, epoch, cx);
    }

    /// Gives a task back.
    pub(super) fn forfeit(&mut self, task: TaskId, why: Forfeit, cx: &mut Context<'_>) {
        if why == Forfeit::Unreachable && self.motion.task() == Some(task) {
            self.progress.leave_drive_to_others(cx.now.time);
        }
        if !self.tasks.has_owned(task, cx.now.time) {
            self.withdraw_claim(task, StopReason::Lost(why), None, cx);
        } else if let Some(held) = self.drop_task(task, StopReason::Lost(why.clone()), cx) {
            self.send_end(&held, News::Forfeited(why), cx);
        }
    }

    /// People want to change a task that the robot was granted under `epoch`. Returns whether it has not begun it.
    pub(super) fn return_for_change(&mut self, task: TaskId, epoch: Epoch, cx: &mut Context<'_>) -> bool {
        let held = self.tasks.get(task);
        let is_done = matches!(self.news.pending_of(task), Some((_, News::Done)))
            || self
                .commitments
                .iter()
                .any(|one| one.task() == Some(task) && one.is_done());
        if is_done || held.is_some_and(Held::has_begun) || self.commitments.keep(task) {
            return false;
        }
        if held.is_some_and(|held| held.epoch() <= epoch) {
            self.forfeit(task, Forfeit::Displaced, cx);
        }
        self.fence(task, epoch, cx);
        true
    }

    pub(super) fn forfeit_all(&mut self, tasks: Vec<TaskId>, why: &Forfeit, cx: &mut Context<'_>) {
        for task in tasks {
            self.forfeit(task, why.clone(), cx);
        }
    }

    /// Gives up a task that the robot never came to own. `known` is a later epoch that a witness named.
    fn withdraw_claim(&mut self, task: TaskId, why: StopReason, known: Option<Epoch>, cx: &mut Context<'_>) {
        let Some(held) = self.drop_task(task, why, cx) else {
            return;
        };
        let epoch = held.epoch();
        self.fence(task, epoch, cx);
        let release = Message::Release(alloc::vec![(task, epoch)]);
        cx.out
            .send_each(self.tasks.quorum().all(), Class::Control, release);
        let refuse = Message::Refuse {
            task,
            epoch,
            reason: Decline::NotGranted,
            known,
            bids: Vec::new(),
        };
        cx.out.send(held.awarded_by(), Class::Control, refuse);
    }

    /// Acts as if nothing held robots up. Afterwards the plan counts the holdups again.
    pub(super) fn without_holdups<R>(
        &mut self,
        cx: &mut Context<'_>,
        act: impl FnOnce(&mut Self, &mut Context<'_>) -> R,
    ) -> R {
        let holdups = cx.travel.replace(None);
        let result = act(self, cx);
        cx.travel.replace(holdups);
        self.plan.follow_holdups(cx);
        result
    }

    /// Gives up the tasks that the robot has waited for in vain, or cannot do in time.
    pub(super) fn give_up_overdue(&mut self, cx: &mut Context<'_>) {
        let (now, config) = (cx.now.time, cx.config);
        if self.tasks.iter().any(|held| held.task().deadline().is_some()) {
            // The robot may be the next in its queue, and no other would be quicker. And overdue work may end at any moment.
            self.without_holdups(cx, |work, cx| {
                work.replan_after(Duration::ZERO, cx);
                let waits = |task: &TaskId| !work.tasks.get(*task).is_some_and(Held::has_begun);
                work.forfeit_all(work.plan.missed().filter(waits).collect(), &Forfeit::Deadline, cx);
            });
        }
        for task in self.tasks.never_granted(now, config) {
            let barrier = self.tasks.barrier(task);
            if let Some(epoch) = barrier {
                self.tasks
                    .note_refusal(task, Refusal::Taken(epoch), self.robot.id().node());
            }
            self.withdraw_claim(task, StopReason::Revoked, barrier, cx);
        }
        for (task, barrier) in self.tasks.passed_on(now, config) {
            // The work in hand goes on for as long as the network is split.
            if self.motion.task() != Some(task) || self.tasks.claimant().is_before_majority(task) {
                self.not_granted(task, Refusal::Stale(barrier), cx);
            }
        }
        self.forfeit_all(self.tasks.with_late_teams(now, config), &Forfeit::Team, cx);
    }

    /// What the witnesses refused of the robot's own choices, since the last call.
    pub(super) fn take_refused(&mut self) -> SortedMap<TaskId, Refusal> {
        self.tasks.take_refusals()
    }

    /// What the robot failed at, since the last call.
    pub(super) fn take_failed(&mut self) -> Vec<TaskId> {
        self.news.take_failures()
    }
}

/// The witnesses.
impl Work {
    pub(super) fn set_quorum(&mut self, quorum: Quorum) {
        self.tasks.change_quorum(quorum);
        // A majority of the new witnesses must have the commitments before the body goes on.
        self.commitments.ask_anew();
    }

    /// A heartbeat is about to be sent. Returns its number.
    pub(super) fn begin_heartbeat(&mut self, cx: &Context<'_>) -> u32 {
        self.fences.forget_old(cx);
        self.briefed.forget_old(cx);
        self.news
            .forget_results(|task| self.tasks.get(task).is_some() || self.commitments.keep(task));
        self.tasks.ask(cx.now.time)
    }

    /// Takes what a witness's answer to a heartbeat says of leases, news and teams.
    pub(super) fn take_answer(&mut self, from: NodeId, heard: &Heard, cx: &mut Context<'_>) {
        self.commitments.see_build(from, heard, &self.tasks, cx);
        for (task, refusal) in self.tasks.count_answer(from, heard, cx.now.time) {
            self.commitments.refused(task, refusal, cx);
            self.not_granted(task, refusal, cx);
        }
        self.news.count_answer(from, heard, self.tasks.quorum());
        self.tasks.receive_team_status(from, heard, cx);
    }

    pub(super) fn expect_team(&mut self, task: TaskId, wait: Duration, now: Time) {
        self.tasks.expect_team(task, wait, now);
    }

    pub(super) fn take_noted(&mut self, from: NodeId, task: TaskId, epoch: Epoch) {
        self.news.count_noted(from, task, epoch, self.tasks.quorum());
    }

    /// So many witnesses refuse a task that it cannot be had, or not any more.
    fn not_granted(&mut self, task: TaskId, refusal: Refusal, cx: &mut Context<'_>) {
        self.tasks.note_refusal(task, refusal, self.robot.id().node());
        let Some(epoch) = self.tasks.get(task).map(Held::epoch) else {
            return;
        };
        if self.tasks.has_owned(task, cx.now.time) || refusal == Refusal::Ended {
            return self.revoke(task, epoch, StopReason::Revoked, cx);
        }
        let known = match refusal {
            Refusal::Stale(epoch) | Refusal::Taken(epoch) => Some(epoch),
            _ => None,
        };
        self.withdraw_claim(task, StopReason::Revoked, known, cx);
    }

    /// People want a task to pause, or to go on. The robot gives back one that it has not begun, so that nothing waits
    /// behind it. Of a begun one it keeps what it has done.
    pub(super) fn obey_order(&mut self, task: TaskId, order: Order, cx: &mut Context<'_>) {
        let Some(held) = self.tasks.keep_order(task, order) else {
            return;
        };
        if order.paused && !order.cancelled && !held.has_begun() {
            self.forfeit(task, Forfeit::Paused, cx);
        } else if order.stops() {
            self.motion.stop(task, StopReason::Paused, cx);
        }
    }

    fn send_news(&self, task: TaskId, epoch: Epoch, news: News, cx: &mut Context<'_>) {
        let report = Message::Report { task, epoch, news };
        let (all, results) = (self.tasks.quorum().all(), self.news.results_of(task));
        cx.out
            .send_with_results(all, Class::Control, report, results, cx.config.limits.message());
    }

    /// Tells how the ownership of a task ended, and keeps that for the heartbeats.
    fn send_end(&mut self, held: &Held, news: News, cx: &mut Context<'_>) {
        self.fence(held.id(), held.epoch(), cx);
        // With this news the witnesses would open the task for other robots.
        if news == News::Done || !self.commitments.keep(held.id()) {
            self.news.add(held, news.clone());
            self.send_news(held.id(), held.epoch(), news, cx);
        }
    }
}

/// What the body reports.
impl Work {
    pub(super) fn set_pose(&mut self, pose: Pose) -> Result<(), Invalid> {
        self.robot.moved(pose)
    }

    pub(super) fn plan_from(&mut self, end: Option<(Place, f64)>) {
        self.motion.set_bound_for(end);
    }

    pub(super) fn set_charge(&mut self, level: f64, config: &Config) -> Result<(), Invalid> {
        let has_risen = level > self.charge();
        self.robot.charged(level)?;
        self.plan.set_battery(self.robot.battery().copied());
        if has_risen {
            self.charging.end_if_full(level, config);
        }
        Ok(())
    }

    /// Gives a task back, and does not claim it again.
    fn give_up(&mut self, task: TaskId, why: Forfeit, cx: &mut Context<'_>) {
        self.commitments.give_up(task);
        self.forfeit(task, why, cx);
    }

    /// Whether what the robot carries keeps it from a task that it has planned before.
    fn is_too_loaded_for(&self, held: &Held) -> bool {
        let is_forbidden = !held.has_begun() && self.commitments.forbid(held.task());
        is_forbidden || !held.fits(self.commitments.aboard(), self.robot.capacity())
    }

    fn put_back_or_forfeit(&mut self, job: &Job, cx: &mut Context<'_>) {
        if let Some(task) = self.plan.put_back(job, cx) {
            self.forfeit(task, Forfeit::Displaced, cx);
        }
    }
}

/// What the robot expects of resources.
impl Work {
    /// Only with a begun task does a wait delay the whole schedule. Otherwise the robot could do another task first.
    pub(super) fn plan_for_turn(&mut self, turn: Option<Time>, cx: &mut Context<'_>) {
        let has_begun = self.in_hand().is_some_and(Held::has_begun);
        let turn = if has_begun { turn } else { None };
        if self.motion.set_turn(turn) {
            self.replan(cx);
        }
    }
}

//! The calls that a node makes to its robot, and the order in which the robot's parts answer them.

mod charge;
mod prices;
mod progress;
mod resources;

use alloc::sync::Arc;
use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::bidder::Bidder;
use super::choose::Chooser;
use super::heartbeat::{Heartbeats, Leader};
use super::report::{Report, ReportError};
use super::service::{HaltChange, Service};
use super::tasks::Held;
use super::work::{Reported, Work};
use super::{energy, recall};
use crate::config::Config;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::health::{Effect, Restriction};
use crate::ids::{NodeId, TaskId};
use crate::invalid::Invalid;
use crate::ledger::commitment::CommitmentMessage;
use crate::ledger::{Commitment, Entry};
use crate::message::briefing::Briefing;
use crate::message::{Forfeit, Halt, Heard, Message, News};
use crate::orders::ChargeError;
use crate::output::{Event, StopReason};
use crate::place::{Place, Pose};
use crate::quorum::Quorum;
use crate::record::TaskRecord;
use crate::robot::Robot;
use crate::rollout::Condition;
use crate::schedule::{Planned, Schedule};
use crate::strategy;
use crate::task::Task;
use crate::time::Time;

/// What a node has if it is a robot.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct RobotRole {
    work: Work,
    service: Service,
    bidder: Bidder,
    heartbeats: Heartbeats,
    /// The speed that the robot has without a limit.
    top_speed: OrderedFloat<f64>,
    /// The speed at which it drives, and in how many percent of the time at that speed it gets through traffic.
    speed: OrderedFloat<f64>,
    pace: u16,
    /// While the robot is overdue: the heartbeat after which it last said so.
    reported_overdue: Option<u32>,
}

/// Starting and leaving.
impl RobotRole {
    pub(crate) fn new(robot: Robot, boot: u32, config: &Config) -> Self {
        RobotRole {
            top_speed: robot.speed().into(),
            speed: robot.speed().into(),
            pace: 100,
            reported_overdue: None,
            service: Service::new(robot.id()),
            work: Work::new(robot, boot, config),
            bidder: Bidder::default(),
            heartbeats: Heartbeats::new(boot),
        }
    }

    /// The same robot in a process that has just been let in, with heartbeats that are numbered from `first_ask` on, or
    /// go on from those that were sent. It owns nothing.
    pub(crate) fn begin_anew(&self, boot: u32, first_ask: u32, config: &Config) -> Self {
        RobotRole {
            work: self.work.anew(boot, first_ask.max(self.last_ask()), config),
            service: self.service.anew(),
            bidder: Bidder::default(),
            heartbeats: self.heartbeats.anew(boot),
            reported_overdue: None,
            ..*self
        }
    }

    /// The robot does not take part any more: its body stops, and it says nothing.
    pub(crate) fn leave(&mut self, cx: &mut Context<'_>) {
        self.work.drop_all(cx);
    }

    /// What the robot must remember over a restart.
    pub(crate) fn memory(&self) -> impl Iterator<Item = Entry> + '_ {
        let halt = self.service.halt_order().map(Entry::Halt);
        halt.into_iter().chain(self.work.commitments().memory())
    }

    /// Takes over what was written down before the restart. Returns whether the robot is to stand still.
    pub(crate) fn recover(&mut self, entries: &[Entry], is_covered: bool) -> bool {
        self.work.recover(entries);
        self.service.recover_halt(entries);
        self.service.set_covered(is_covered);
        self.is_halted()
    }
}

/// How the robot stands.
impl RobotRole {
    pub(crate) const fn boot(&self) -> u32 {
        self.heartbeats.restart_count()
    }

    /// The number of the last heartbeat.
    pub(crate) fn last_ask(&self) -> u32 {
        self.work.tasks().claimant().next_ask() - 1
    }

    pub(crate) const fn state(&self) -> &Robot {
        self.work.robot()
    }

    pub(crate) const fn schedule(&self) -> &Schedule {
        self.work.plan().schedule()
    }

    pub(crate) fn plan(&self) -> impl Iterator<Item = (TaskId, Planned)> + '_ {
        self.work.plan().visits()
    }

    pub(crate) fn is_clear(&self) -> bool {
        self.work.is_settled()
    }

    pub(crate) const fn is_halted(&self) -> bool {
        self.service.is_halted()
    }

    /// Whether people or the robot's health forbid every drive.
    pub(crate) fn must_stand(&self) -> bool {
        self.service.must_stand()
    }

    pub(crate) fn is_unsafe(&self) -> bool {
        self.service.is_unsafe()
    }

    pub(crate) const fn body_effect(&self) -> Effect {
        self.service.body_effect()
    }

    pub(crate) const fn restriction(&self) -> &Restriction {
        self.service.restriction()
    }

    pub(crate) fn permit(&self, task: TaskId, now: Time) -> Option<Epoch> {
        if self.must_stand() {
            return None;
        }
        self.work.tasks().owned(task, now)
    }

    pub(crate) fn has_left_for_plan(&self, task: TaskId) -> bool {
        self.work.motion().is_replanned(task)
    }

    /// When the lease on `task` ends, if the task needs one.
    pub(crate) fn lease_end(&self, task: TaskId) -> Option<Time> {
        let mut ends = self.work.tasks().lease_ends();
        ends.find_map(|(other, end)| (other == task).then_some(end))
    }

    pub(crate) fn condition(&self) -> Condition {
        Condition {
            is_at_rest: self.is_clear() && !self.work.charging().is_on() && !self.is_halted(),
            charge: self.work.charge(),
            serves: self.service.is_in_service(),
            halted: self.is_halted(),
        }
    }
}

/// Messages and time.
impl RobotRole {
    pub(crate) fn handle_message(&mut self, from: NodeId, message: Message, cx: &mut Context<'_>) {
        let (boot, work, service) = (self.boot(), &mut self.work, &self.service);
        match message {
            Message::Heard(heard) if heard.boot == boot => self.heard(from, &heard, cx),
            Message::Announce(lots) => self.bidder.answer_lots(from, lots, work, service, cx),
            Message::Award(award) if award.boot == boot => {
                self.bidder.answer_award(from, award, work, service, cx)
            }
            Message::Noted { task, epoch } => work.take_noted(from, task, epoch),
            Message::Cancel { task, epoch } => work.revoke(task, epoch, StopReason::Cancelled, cx),
            Message::Return { task, epoch } => self.give_back(task, epoch, cx),
            _ => {}
        }
        self.steer_and_claim(cx);
    }

    pub(crate) fn handle_timeout(&mut self, cx: &mut Context<'_>) {
        self.step_commitments(cx);
        self.work.give_up_overdue(cx);
        self.work.give_back_if_overdue(cx);
        self.bidder.handle_timeout(&mut self.work, &self.service, cx);
        energy::watch(&mut self.work, &self.service, cx);
        self.work.steer(&self.service, cx);
        if cx.now.time >= self.heartbeats.due() || self.work.tasks().has_new_claim() {
            self.heartbeats.beat(&mut self.work, &self.service, cx);
        }
    }

    pub(crate) fn next_timeout(&self, config: &Config) -> Time {
        let due = self.heartbeats.due().min(self.work.commitments().due());
        self.work
            .tasks()
            .next_expiry(config)
            .min(due)
            .min(self.bidder.next_timeout())
    }

    fn steer_and_claim(&mut self, cx: &mut Context<'_>) {
        self.work.steer(&self.service, cx);
        if self.work.tasks().has_new_claim() {
            self.heartbeats.beat(&mut self.work, &self.service, cx);
        }
    }

    fn heard(&mut self, from: NodeId, heard: &Heard, cx: &mut Context<'_>) {
        // This comes first, because the same answer may complete a grant.
        for (task, stops_done) in &heard.progress {
            self.work.skip_finished_stops(*task, *stops_done, cx);
        }
        self.work.take_answer(from, heard, cx);
        self.heartbeats.pace_by(from, heard, self.work.tasks(), cx);
        self.bidder.forget_before(from, heard.open_from);
        for (task, order) in &heard.orders {
            self.work.obey_order(*task, *order, cx);
            self.work.give_back_if_overdue(cx);
        }
        if self.service.set_drain(heard.drain.into()) {
            self.hand_over_waiting(cx);
        }
    }

    /// By the coordinator's plan another robot is to do a task.
    fn give_back(&mut self, task: TaskId, epoch: Epoch, cx: &mut Context<'_>) {
        let held = self.work.tasks().get(task);
        if held.is_some_and(|held| held.epoch() == epoch && !held.has_begun()) {
            self.work.forfeit(task, Forfeit::Displaced, cx);
        }
    }

    /// Gives back a task that people want to change. Returns `false` if the robot has begun it.
    pub(crate) fn return_for_change(&mut self, task: TaskId, epoch: Epoch, cx: &mut Context<'_>) -> bool {
        let is_returned = self.work.return_for_change(task, epoch, cx);
        self.steer_and_claim(cx);
        is_returned
    }

    /// Gives back the tasks that the robot has not begun.
    fn hand_over_waiting(&mut self, cx: &mut Context<'_>) {
        let waiting = self.work.tasks().select(|held| !held.has_begun());
        self.work.forfeit_all(waiting, &Forfeit::Drained, cx);
    }

    pub(crate) fn go_to_charge(&mut self, cx: &mut Context<'_>) -> Result<(), ChargeError> {
        self.work.order_charge(cx)?;
        self.work.steer(&self.service, cx);
        Ok(())
    }

    /// The leader has a free charger for the robot.
    pub(crate) fn top_up(&mut self, cx: &mut Context<'_>) {
        self.work.top_up(&self.service, cx);
    }

    /// Another robot has more need of the charger that this one holds or waits for.
    pub(crate) fn give_way(&mut self, cx: &mut Context<'_>) {
        if self.service.may_set_out() {
            self.work.share_charger(cx);
        }
    }

    /// The coordinator's plan gives these tasks to this robot, in this order.
    pub(crate) fn take_advice(&mut self, tasks: &[TaskId], config: &Config) {
        self.bidder.keep_advice(tasks, config);
    }

    pub(crate) fn take_briefing(
        &mut self,
        from: NodeId,
        stamp: (u32, Time),
        briefing: Briefing,
        cx: &mut Context<'_>,
    ) {
        self.work.take_briefing(from, stamp, briefing, cx);
        self.steer_and_claim(cx);
    }

    pub(crate) fn has_begun_a_task(&self) -> bool {
        self.work.tasks().iter().any(|held| held.has_begun())
    }

    /// The number of people's latest order to stand still or to go on.
    pub(crate) const fn latest_order(&self) -> u64 {
        self.service.latest_order()
    }

    /// The witness `from` tells of orders to robots. The answer says which one this robot obeys.
    pub(crate) fn obey_halts(&mut self, from: NodeId, halts: &[Halt], cx: &mut Context<'_>) {
        let Some(change) = self.service.keep_halt(halts, cx) else {
            return;
        };
        self.follow_halt(change, cx);
        // A robot that is a witness hears its own answer, and must not answer that.
        if change != HaltChange::Stale || from != self.state().id().node() {
            self.confirm_flag(cx);
        }
    }

    /// The node's table of halts has changed.
    pub(crate) fn obey_records(&mut self, is_covered: bool, cx: &mut Context<'_>) {
        let change = self.service.set_covered(is_covered);
        if change != HaltChange::Same {
            self.follow_halt(change, cx);
        }
    }

    fn follow_halt(&mut self, change: HaltChange, cx: &mut Context<'_>) {
        match change {
            HaltChange::Halt => {
                cx.out.event(Event::Halted);
                self.work.stand_still(cx);
            }
            HaltChange::Resume => {
                cx.out.event(Event::Resumed);
                self.work.go_to_refuge(&self.service, cx);
            }
            HaltChange::Same | HaltChange::Stale => {}
        }
        if change != HaltChange::Stale && !self.service.is_halted() {
            self.work.try_again();
        }
        self.work.steer(&self.service, cx);
    }

    pub(crate) fn confirm_flag(&self, cx: &mut Context<'_>) {
        self.service.send_halt(self.work.tasks().quorum().all(), cx);
    }

    /// The number of the flag, if that is set.
    pub(crate) fn halt_flag(&self) -> Option<u64> {
        Some(self.service.halt_order().filter(|flag| flag.halted)?.number)
    }

    pub(crate) const fn body_stands(&self) -> Option<bool> {
        self.service.body_stands()
    }

    /// Returns whether this is news for the witnesses.
    pub(crate) fn note_body(&mut self, stands: Option<bool>) -> bool {
        self.service.set_body_stands(stands)
    }

    /// Tells `witness`, which has lost its memory, of the tasks that this robot owns, was offered, or has finished, and
    /// of `others` that it knows, each with whether all that comes before that task is done.
    pub(crate) fn send_known_tasks(
        &mut self,
        witness: NodeId,
        others: Vec<(TaskRecord, bool)>,
        cx: &mut Context<'_>,
    ) {
        self.heartbeats.forgotten_by(witness);
        recall::send_records(witness, &self.work, self.bidder.for_sale(), &others, cx);
    }

    pub(crate) const fn set_leader(&mut self, leader: Leader) {
        self.heartbeats.keep_leader(leader);
    }

    pub(crate) fn change_quorum(&mut self, quorum: Quorum) {
        self.work.set_quorum(quorum);
        // The sooner all of them are asked, the better.
        self.heartbeats.make_due();
    }
}

/// Commitments.
impl RobotRole {
    pub(crate) fn commitments(&self) -> impl Iterator<Item = &Commitment> {
        self.work.commitments().iter()
    }

    pub(crate) fn handle_commitments(
        &mut self,
        from: NodeId,
        message: CommitmentMessage,
        cx: &mut Context<'_>,
    ) {
        self.work.handle_commitments(from, message, &self.service, cx);
        self.steer_and_claim(cx);
    }

    pub(crate) fn step_commitments(&mut self, cx: &mut Context<'_>) {
        self.work.step_commitments(cx);
    }

    pub(crate) fn clear_load(&mut self, task: Option<TaskId>, cx: &mut Context<'_>) -> bool {
        self.work.clear_load(task, cx)
    }

    pub(crate) fn work_of(&self, task: TaskId) -> Option<u64> {
        self.work.commitments().work_of(task)
    }

    pub(crate) fn unsettled_work(&self) -> impl Iterator<Item = u64> + '_ {
        self.work.commitments().unsettled()
    }

    pub(crate) fn settle_work(&mut self, number: u64, outcome: crate::ledger::Outcome, cx: &mut Context<'_>) {
        self.work.settle(number, outcome, cx);
    }
}

/// Where the robot chooses its tasks itself.
impl RobotRole {
    /// Lends the robot to the strategy. Afterwards call [`go_on`](Self::go_on).
    pub(crate) fn chooser(&mut self) -> impl strategy::Robot + '_ {
        Chooser::new(&mut self.work, &self.service)
    }

    /// The robot is cut off, and begins the best-effort tasks that it has chosen. Returns them.
    pub(crate) fn begin_without_grant(&mut self, cx: &mut Context<'_>) -> Vec<Arc<Task>> {
        self.work.begin_without_grant(&self.service, cx)
    }

    /// The epoch under which the robot has done `task`, until a majority has noted that.
    pub(crate) fn done_under(&self, task: TaskId) -> Option<Epoch> {
        let (epoch, news) = self.work.news().pending_of(task)?;
        (*news == News::Done).then_some(epoch)
    }

    pub(crate) fn follow_link(&mut self, has_link: bool, cx: &mut Context<'_>) {
        self.work.follow_link(has_link, &self.service, cx);
    }

    /// Sets out for what comes first, and claims what the robot took.
    pub(crate) fn go_on(&mut self, cx: &mut Context<'_>) {
        if self.work.tasks().has_new_claim() {
            self.steer_and_claim(cx);
        }
    }
}

/// Commands of the robot's program.
impl RobotRole {
    pub(crate) const fn take_tasks(&mut self, take: bool) {
        self.service.set_taking(take);
    }

    pub(crate) const fn wants_tasks(&self) -> bool {
        self.service.is_taking()
    }

    pub(crate) fn moved(&mut self, pose: Pose) -> Result<(), Invalid> {
        self.work.set_pose(pose)
    }

    /// The body will drive these metres to this `end` of its granted way, whatever the robot plans.
    pub(crate) fn note_granted_way(&mut self, end: Option<(Place, f64)>) {
        self.work.plan_from(end);
    }

    pub(crate) fn charged(
        &mut self,
        level: f64,
        takes_part: bool,
        cx: &mut Context<'_>,
    ) -> Result<(), Invalid> {
        self.work.set_charge(level, cx.config)?;
        // To join resets the charging. If the robot were sent to a charger before, it would be halted and sent again.
        if takes_part {
            energy::watch(&mut self.work, &self.service, cx);
            self.work.steer(&self.service, cx);
        }
        Ok(())
    }

    /// The level to which the robot charges.
    pub(crate) fn charge_to(&self, config: &Config) -> f64 {
        self.work.charging().target(config)
    }

    /// The body has stopped charging, or cannot get to its charger.
    pub(crate) fn leave_charger(&mut self, cx: &mut Context<'_>) {
        self.work.leave_charger(cx);
        self.work.steer(&self.service, cx);
    }

    pub(crate) fn report(
        &mut self,
        task: TaskId,
        report: Report,
        cx: &mut Context<'_>,
    ) -> Result<(), ReportError> {
        match self.work.take_report(task, report, cx)? {
            Reported::Accepted => {
                self.work.steer(&self.service, cx);
                Ok(())
            }
            Reported::WaitsForTeam => {
                self.heartbeats.beat(&mut self.work, &self.service, cx);
                Err(ReportError::NotTogether)
            }
        }
    }

    /// A robot in bad health hands over the tasks that its restriction forbids.
    pub(crate) fn restrict(&mut self, mut restriction: Restriction, takes_part: bool, cx: &mut Context<'_>) {
        restriction
            .lost
            .retain(|ability| self.state().abilities().contains(ability));
        let was_unsafe = self.is_unsafe();
        if !self.service.set_restriction(restriction) {
            return;
        }
        match (was_unsafe, self.is_unsafe()) {
            (false, true) => self.work.give_up_way_to_charger(cx),
            (true, false) => self.work.go_to_refuge(&self.service, cx),
            _ => {}
        }
        self.heartbeats.repeat_introduction(cx.now.time);
        if !takes_part {
            return;
        }
        // The coordinator should know before it offers the tasks again.
        self.heartbeats.introduce(&self.work, &self.service, cx);
        let is_forbidden = |held: &Held| self.restriction().forbids(held.task().needs(), held.has_begun());
        let forbidden = self.work.tasks().select(is_forbidden);
        self.work.forfeit_all(forbidden, &Forfeit::Application, cx);
        self.work.steer(&self.service, cx);
    }

    /// The body reports whether its safety check fails.
    pub(crate) fn set_body_effect(&mut self, effect: Effect, takes_part: bool, cx: &mut Context<'_>) {
        let given = self.service.set_body_effect(effect);
        self.restrict(given, takes_part, cx);
    }

    /// From now on the robot plans with at most this speed, and tells the witnesses so.
    pub(crate) fn limit_speed(&mut self, limit: Option<f64>, cx: &mut Context<'_>) {
        self.speed = self.top_speed.0.min(limit.unwrap_or(f64::INFINITY)).into();
        self.set_pace(self.pace, cx);
    }

    /// The speed at which the body drives. The robot plans with a lower one if its trips take longer.
    pub(crate) const fn speed(&self) -> f64 {
        self.speed.0
    }

    pub(crate) const fn top_speed(&self) -> f64 {
        self.top_speed.0
    }

    pub(crate) fn keep_pace(&mut self, percent: u16, cx: &mut Context<'_>) {
        if self.pace != percent {
            self.set_pace(percent, cx);
        }
    }

    /// From now on the robot expects trips to take this many `percent` of their time on an empty floor.
    pub(crate) fn set_pace(&mut self, percent: u16, cx: &mut Context<'_>) {
        self.pace = percent.max(100);
        let speed = self.speed.0 / (f64::from(self.pace) / 100.0) / self.work.pricer().slowness();
        if speed != self.state().speed() {
            self.work.set_speed(speed, cx);
            self.heartbeats.repeat_introduction(cx.now.time);
        }
    }

    /// With a `charge` in percent, the robot hands over the tasks that it has not begun, and takes no more.
    pub(crate) fn hold_for_update(&mut self, charge: Option<u32>, is_installing: bool, cx: &mut Context<'_>) {
        if !self.service.set_update(charge, is_installing) {
            return;
        }
        if charge.is_some() {
            self.hand_over_waiting(cx);
        }
        self.work.steer(&self.service, cx);
    }
}

//! What follows when the ledger changes, here or by what another witness says, and when the market has news.

use alloc::format;
use alloc::vec::Vec;

use super::tasks::Since;
use crate::context::Context;
use crate::coordinator::market::News;
use crate::coordinator::timers::Timer;
use crate::coordinator::{Coordinator, Decision};
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::ledger::{Commitment, Effect, Phase, TaskState};
use crate::limits::shortened_to;
use crate::message::{Forfeit, Message};
use crate::output::{Event, Reopened};
use crate::sorted::SortedSet;
use crate::transport::Class;

impl Coordinator {
    /// Does what the ledger wants done, and makes the decisions that are due, until there is nothing more. Called at
    /// the end of every call from outside.
    pub(in crate::coordinator) fn catch_up(&mut self, cx: &mut Context<'_>) {
        self.facts
            .witness
            .set_bytes_beside(self.facts.commitments.bytes());
        loop {
            if let Some(news) = self.market.poll() {
                self.follow_up(news, cx);
            } else if let Some(effect) = self.facts.witness.poll() {
                self.perform(effect, cx);
            } else if !self.see_who_leads(cx) {
                let Some(decision) = self.decisions.pop_front() else {
                    return;
                };
                self.decide(decision, cx);
            }
        }
    }

    fn follow_up(&mut self, news: News, cx: &mut Context<'_>) {
        match news {
            News::Queued(task) => self.plan_for(task, cx),
            News::Accepted(task, robot, ask) => {
                let start = Some((robot, self.facts.boot_of(robot)));
                if let Some(row) = self.facts.tasks.get_mut(task) {
                    row.since = Since { start, ask };
                }
            }
            News::Declined(task, robot, why) => {
                self.horizon.see_decline(robot, &self.facts, cx);
                self.proposals.see_decline(task, robot, why, cx);
            }
            News::Unsold(task, mut declined) => {
                self.ranges.explain(task, &mut declined, &self.facts, cx);
                self.market.note_reasons(task, &declined);
                self.horizon.see_gone(task, &self.facts, cx);
                cx.out.event(Event::Unsold { task, declined });
            }
            News::Unanswered(task, Some(robot)) => self.lose(task, robot, Reopened::Unanswered, cx),
            News::Unanswered(task, None) => self.reopen(task, Reopened::Unanswered, cx),
        }
    }

    fn perform(&mut self, effect: Effect, cx: &mut Context<'_>) {
        match effect {
            Effect::Store(entry) => cx.out.store(entry),
            Effect::Send(to, between) => {
                let (results, limit) = (
                    self.facts.witness.results_for(&between),
                    cx.config.limits.message(),
                );
                let message = Message::Witness(cx.config.edition, between);
                cx.out
                    .send_with_results(&[to], Class::Control, message, results, limit);
            }
            Effect::Changed { task, before, after } => self.changed(task, before.as_ref(), &after, cx),
            Effect::Conflict(task) => cx.out.event(Event::Conflict(task)),
            Effect::Ordered(task) => self.ordered(task, cx),
        }
    }

    fn decide(&mut self, (task, phase, robot): Decision, cx: &Context<'_>) {
        let (facts, now) = (&mut self.facts, cx.now.time);
        let highest_epoch = self.market.highest_epoch(task);
        let open = phase == Phase::Open;
        let tried = facts.witness.rule(task, phase, robot, highest_epoch, now);
        if open && !tried {
            let lease = facts.witness.taken_until(task, now);
            let at = lease.unwrap_or(now + cx.config.retry * 2);
            self.timers.set(at, Timer::Reopen(task));
        }
    }

    /// Returns whether this node has begun or ceased to lead, or to see a majority of the witnesses.
    fn see_who_leads(&mut self, cx: &mut Context<'_>) -> bool {
        let (facts, now) = (&mut self.facts, cx.now.time);
        let (leads, quorum) = (facts.witness.leads(now), facts.witness.has_quorum(now));
        let (led, had_quorum) = (facts.leading, facts.has_quorum);
        if (leads, quorum) == (led, had_quorum) {
            return false;
        }
        (facts.leading, facts.has_quorum) = (leads, quorum);
        let tasks: Vec<TaskId> = facts.tasks.ids().collect();
        if leads && (!led || quorum) {
            for task in tasks {
                self.see_team(task, cx);
                self.look_again(task, cx);
                self.see_deadline(task, cx);
                self.see_predecessors(task);
                self.see_chain(task, cx);
                self.see_called_off(task);
                self.offer(task, cx);
            }
        } else if led && !leads {
            // The coordinator that leads now sells them.
            for task in tasks {
                self.market.take_back(task, &self.facts, cx);
            }
        }
        self.horizon.revise_soon(&self.facts, cx);
        true
    }

    fn changed(&mut self, task: TaskId, before: Option<&TaskState>, after: &TaskState, cx: &mut Context<'_>) {
        self.posts.note(task);
        if before.is_none() {
            self.market.forget(task, &self.facts, cx);
            if self.facts.tasks.get(task).is_some() {
                self.facts.tasks.unfollow(task);
                cx.out.event(Event::Displaced(task));
            }
            self.facts.know(task, cx.config.remember);
            self.see_chain(task, cx);
            if !self.facts.floor.is_plain() {
                self.briefings.send_soon(cx);
            }
            if self.facts.record(task).is_some() {
                self.horizon.see_arrival(cx);
            }
            self.see_deadline(task, cx);
            self.see_predecessors(task);
            self.see_called_off(task);
            self.see_team(task, cx);
        }
        let accepted = before.is_some_and(TaskState::is_accepted);
        if !accepted && after.is_accepted() && self.is_news(task) {
            cx.out.event(Event::Accepted(task));
            self.facts.report_if_cut_off(task, cx);
            self.see_team(task, cx);
            self.rally(task, cx);
        }
        match &after.phase {
            Phase::Submitted => {}
            Phase::Held | Phase::Running(_) => self.owned(task, after, cx),
            Phase::Open if after.epoch == Epoch::ZERO => self.offer(task, cx),
            Phase::Open => self.opened(task, after, cx),
            _ if after.settled => self.ended(task, after, cx),
            _ => self.withdraw(task, cx),
        }
    }

    /// Not if this witness has learnt only a tombstone: the others told of that task when it ended.
    fn is_news(&self, task: TaskId) -> bool {
        self.facts.record(task).is_some() || self.facts.witness.others().is_empty()
    }

    /// A task has come, changed or ended. If it waits, or others wait for it, urgency may pass in another way.
    fn see_chain(&mut self, task: TaskId, cx: &Context<'_>) {
        if self.facts.tasks.is_in_a_chain(task) {
            self.facts.inheritance.update_soon(cx);
        }
    }

    /// Nobody is to get it for now.
    pub(in crate::coordinator) fn withdraw(&mut self, task: TaskId, cx: &mut Context<'_>) {
        self.market.take_back(task, &self.facts, cx);
        self.horizon.see_gone(task, &self.facts, cx);
    }

    /// A robot owns it.
    fn owned(&mut self, task: TaskId, state: &TaskState, cx: &mut Context<'_>) {
        let Some(robot) = state.robot else { return };
        let (facts, owner) = (&mut self.facts, (robot, state.epoch));
        // Its acceptance was lost, or is still on its way.
        if self.market.offered(task) == Some(owner) {
            let nothing = (0, Vec::new());
            self.market
                .accepted(robot, (task, state.epoch), nothing, facts, cx);
        }
        let Some(row) = facts.tasks.get_mut(task) else {
            return;
        };
        let (former, has_begun) = (row.owner(), matches!(state.phase, Phase::Running(_)));
        let begins = has_begun && (former != Some(owner) || row.progress.is_none());
        if let Phase::Running(stops) = state.phase {
            if former != Some(owner) || row.progress.is_none_or(|(known, _)| known != stops) {
                row.progress = Some((stops, cx.now.time));
            }
            row.parted = 0;
        }
        if former != Some(owner) {
            row.own(robot, state.epoch);
            self.market.take_back(task, facts, cx);
        }
        if let Some((former, _)) = former {
            facts.members.lost(former, task);
        }
        facts.members.has(robot, task);
        self.horizon.see_owner(task, robot, has_begun, facts, cx);
        if has_begun {
            self.rally(task, cx);
        }
        if begins {
            self.see_begun(task, robot, cx);
        }
        self.look_again(task, cx);
        emit_state(task, state, None, cx);
        // Called off, it may have been claimed under a higher epoch than that decision had.
        self.see_called_off(task);
    }

    /// Nobody owns it any more.
    fn opened(&mut self, task: TaskId, state: &TaskState, cx: &mut Context<'_>) {
        let facts = &mut self.facts;
        let Some((owner, why)) = facts.tasks.get_mut(task).map(|row| row.disown()) else {
            return;
        };
        if let Some(owner) = owner {
            facts.members.lost(owner, task);
        }
        self.market.take_back(task, facts, cx);
        if state.failures >= cx.config.attempts && facts.leading {
            let reason = match why {
                Some(Reopened::Failed(reason)) if facts.witness.is_crowded() => {
                    shortened_to(reason, Commitment::REASON)
                }
                Some(Reopened::Failed(reason)) => reason,
                _ => format!("failed {} times", state.failures),
            };
            return self.end(task, Phase::Failed(reason));
        }
        if let (Some(Reopened::Failed(_)), Some(robot)) = (&why, owner)
            && let Some(row) = facts.tasks.get_mut(task)
        {
            row.failed_by(robot, cx.now.time + cx.config.pause_after(state.failures));
        }
        if why == Some(Reopened::Forfeited(Forfeit::Team)) {
            self.part(task, cx);
        }
        if !self.facts.is_free(task) {
            self.horizon.see_gone(task, &self.facts, cx);
        }
        emit_state(task, state, why, cx);
        self.facts.report_if_cut_off(task, cx);
        self.see_called_off(task);
        self.see_deadline(task, cx);
        self.see_team(task, cx);
        self.rally(task, cx);
        self.offer(task, cx);
    }

    /// It has ended, and a majority knows.
    fn ended(&mut self, task: TaskId, state: &TaskState, cx: &mut Context<'_>) {
        self.see_chain(task, cx);
        let facts = &mut self.facts;
        facts.floor.forget(task);
        facts.shares.forget(task);
        if facts.leading
            && let Some(row) = facts.tasks.get(task)
        {
            let done_by = |owner: &(RobotId, Epoch)| (state.robot.unwrap_or(owner.0), state.epoch);
            let owner = row.owner().filter(|owner| *owner != done_by(owner));
            let at_work = [owner, self.market.offered(task), self.market.taker(task)];
            for (robot, epoch) in at_work.into_iter().flatten().collect::<SortedSet<_>>() {
                let cancel = Message::Cancel { task, epoch };
                cx.out.send(robot.node(), Class::Safety, cancel);
            }
        }
        self.market.forget(task, facts, cx);
        self.ranges.forget(task);
        self.proposals.ask_soon(cx);
        self.horizon.see_gone(task, facts, cx);
        if let Some((owner, _)) = facts.tasks.remove(task).and_then(|row| row.owner()) {
            facts.members.lost(owner, task);
            if facts
                .members
                .get(owner)
                .is_some_and(|member| member.holds.is_empty())
            {
                self.horizon.stir(owner, facts, cx);
            }
        }
        if self.is_news(task) {
            emit_state(task, state, None, cx);
        }
        self.rally(task, cx);
        for follower in self.facts.tasks.take_followers(task) {
            if let Some(row) = self.facts.tasks.get_mut(follower) {
                row.waiting_for = row.waiting_for.saturating_sub(1);
            }
            self.posts.note(follower);
            if state.phase == Phase::Done {
                self.offer(follower, cx);
            } else {
                self.fail_after(follower, task);
            }
        }
    }

    /// If the task was changed, forgets all that was worked out from its old values.
    fn see_revision(&mut self, task: TaskId, cx: &mut Context<'_>) {
        let facts = &mut self.facts;
        let Some(revision) = facts.record(task).and_then(|record| record.task.revision()) else {
            return;
        };
        let is_stored = facts.witness.awaits_change(task, revision);
        let changing = facts.tasks.get_mut(task).map(|row| &mut row.changing);
        let Some(changing) = changing.filter(|changing| changing.revision < Some(revision)) else {
            return;
        };
        (changing.revision, changing.is_stored, changing.until) = (Some(revision), is_stored, None);
        cx.out.event(Event::TaskChanged(task));
        self.ranges.forget(task);
        self.facts.prices.forget(task);
        self.facts.judge_access(task);
        self.withdraw(task, cx);
        self.see_deadline(task, cx);
        self.see_predecessors(task);
    }

    /// People ordered something of it.
    fn ordered(&mut self, task: TaskId, cx: &mut Context<'_>) {
        self.posts.note(task);
        self.see_revision(task, cx);
        self.see_chain(task, cx);
        let stops = self.facts.record(task).is_some_and(|it| it.order.stops());
        self.see_called_off(task);
        if stops && self.market.offered(task).is_none() {
            self.withdraw(task, cx);
        } else {
            self.offer(task, cx);
        }
    }
}

fn emit_state(task: TaskId, state: &TaskState, reopened: Option<Reopened>, cx: &mut Context<'_>) {
    cx.out.event(Event::Task {
        task,
        epoch: state.epoch,
        phase: state.phase.clone(),
        robot: state.robot,
        reopened,
    });
}

//! What follows when the ledger changes: here, or by what another witness says.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::vec::Vec;

use super::Coordinator;
use super::fleet::Decision;
use super::tasks::Disowned;
use super::timers::Timer;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::ledger::{Effect, Phase, TaskState};
use crate::message::{Forfeit, Message};
use crate::output::{Event, Reopened};
use crate::transport::Class;

impl Coordinator {
    /// Does what the ledger wants done, and makes the decisions that are due, until there is nothing more. Called at
    /// the end of every call from outside.
    pub(super) fn catch_up(&mut self, cx: &mut Context<'_>) {
        loop {
            while let Some(effect) = self.fleet.witness.poll() {
                self.perform(effect, cx);
            }
            self.see_who_leads(cx);
            let Some(decision) = self.fleet.decisions.pop_front() else {
                return;
            };
            self.decide(decision, cx);
        }
    }

    fn perform(&mut self, effect: Effect, cx: &mut Context<'_>) {
        match effect {
            Effect::Store(entry) => cx.out.store(entry),
            Effect::Send(to, between) => {
                let (results, limit) = (self.fleet.witness.results_for(&between), cx.config.limits.frame);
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
        let (fleet, now) = (&mut self.fleet, cx.now.time);
        let floor = fleet.tasks.get(task).map_or(Epoch::ZERO, |row| row.floor);
        let open = phase == Phase::Open;
        let tried = fleet.witness.rule(task, phase, robot, floor, now);
        if open && !tried {
            let lease = fleet.witness.taken_until(task, now);
            let at = lease.unwrap_or(now + cx.config.retry * 2);
            fleet.timers.set(at, Timer::Reopen(task));
        }
    }

    /// Whether this node has begun or ceased to lead, or sees a majority of the witnesses again.
    fn see_who_leads(&mut self, cx: &mut Context<'_>) {
        let (fleet, now) = (&mut self.fleet, cx.now.time);
        let (leads, quorum) = (fleet.witness.leads(now), fleet.witness.has_quorum(now));
        let (led, had_quorum) = (fleet.leading, fleet.has_quorum);
        if (leads, quorum) == (led, had_quorum) {
            return;
        }
        (fleet.leading, fleet.has_quorum) = (leads, quorum);
        let tasks: Vec<TaskId> = fleet.tasks.ids().collect();
        if leads && (!led || quorum) {
            for task in tasks {
                fleet.see_team(task, cx);
                fleet.look_again(task, cx);
                fleet.see_deadline(task, cx);
                fleet.see_predecessors(task);
                fleet.see_called_off(task);
                fleet.offer(task, cx);
            }
        } else if led && !leads {
            // The coordinator that leads now sells them.
            for task in tasks {
                self.awards.take_back(task, fleet, cx);
            }
        }
    }

    fn changed(&mut self, task: TaskId, before: Option<&TaskState>, after: &TaskState, cx: &mut Context<'_>) {
        let fleet = &mut self.fleet;
        fleet.posts.note(task);
        if before.is_none() {
            fleet.know(task);
            fleet.see_deadline(task, cx);
            fleet.see_predecessors(task);
            fleet.see_called_off(task);
            fleet.see_team(task, cx);
        }
        let accepted = before.is_some_and(TaskState::is_accepted);
        if !accepted && after.is_accepted() {
            cx.out.event(Event::Accepted(task));
            fleet.see_team(task, cx);
            fleet.rally(task, cx);
        }
        match &after.phase {
            Phase::Submitted => {}
            Phase::Held | Phase::Running(_) => self.owned(task, after, cx),
            Phase::Open if after.epoch == Epoch::ZERO => fleet.offer(task, cx),
            Phase::Open => self.opened(task, after, cx),
            _ if after.settled => self.ended(task, after, cx),
            _ => self.awards.take_back(task, fleet, cx),
        }
    }

    /// A robot owns it.
    fn owned(&mut self, task: TaskId, state: &TaskState, cx: &mut Context<'_>) {
        let Some(robot) = state.robot else { return };
        let (fleet, owner) = (&mut self.fleet, (robot, state.epoch));
        // Its acceptance was lost, or is still on its way.
        if fleet.is_offered(robot, task, state.epoch) {
            let nothing = (0, Vec::new());
            self.awards
                .accepted(robot, (task, state.epoch), nothing, fleet, cx);
        }
        let Some(row) = fleet.tasks.get(task) else {
            return;
        };
        let former = row.owner();
        if former != Some(owner) {
            let sold = fleet.tasks.own(task, robot, state.epoch);
            self.awards.clear(sold, fleet, cx);
        }
        if let Some((former, _)) = former {
            fleet.members.lost(former, task);
        }
        fleet.members.has(robot, task);
        if let (Phase::Running(stops), Some(row)) = (&state.phase, fleet.tasks.get_mut(task)) {
            if former != Some(owner) || row.progress.is_none_or(|(known, _)| known != *stops) {
                row.progress = Some((*stops, cx.now.time));
            }
            row.parted = 0;
            fleet.rally(task, cx);
        }
        fleet.look_again(task, cx);
        tell(task, state, None, cx);
        // Called off, it may have been claimed under a higher epoch than that decision had.
        fleet.see_called_off(task);
    }

    /// Nobody owns it any more.
    fn opened(&mut self, task: TaskId, state: &TaskState, cx: &mut Context<'_>) {
        let fleet = &mut self.fleet;
        let Some(Disowned { owner, why }) = fleet.tasks.disown(task) else {
            return;
        };
        if let Some(owner) = owner {
            fleet.members.lost(owner, task);
        }
        self.awards.take_back(task, fleet, cx);
        if state.failures >= cx.config.attempts && fleet.leading {
            let reason = match why {
                Some(Reopened::Failed(reason)) => reason,
                _ => format!("failed {} times", state.failures),
            };
            return fleet.end(task, Phase::Failed(reason));
        }
        if let (Some(Reopened::Failed(_)), Some(robot)) = (&why, owner)
            && let Some(row) = fleet.tasks.get_mut(task)
        {
            row.failed_by(robot, cx.now.time + cx.config.pause_after(state.failures));
        }
        if why == Some(Reopened::Forfeited(Forfeit::Team)) {
            fleet.part(task, cx);
        }
        tell(task, state, why, cx);
        fleet.see_called_off(task);
        fleet.see_deadline(task, cx);
        fleet.see_team(task, cx);
        fleet.rally(task, cx);
        fleet.offer(task, cx);
    }

    /// It has ended, and a majority knows.
    fn ended(&mut self, task: TaskId, state: &TaskState, cx: &mut Context<'_>) {
        let fleet = &mut self.fleet;
        if let Some(row) = fleet.tasks.get(task).filter(|_| fleet.leading) {
            let offered = row.offer().map(|offer| (offer.robot, row.floor));
            let taker = row.taker().map(|taker| (taker.robot, taker.epoch));
            let done_by = |owner: &(RobotId, Epoch)| (state.robot.unwrap_or(owner.0), state.epoch);
            let owner = row.owner().filter(|owner| *owner != done_by(owner));
            let at_work: BTreeSet<_> = [owner, offered, taker].into_iter().flatten().collect();
            for (robot, epoch) in at_work {
                let cancel = Message::Cancel { task, epoch };
                cx.out.send(robot.node(), Class::Safety, cancel);
            }
        }
        self.awards.take_back(task, fleet, cx);
        let row = fleet.tasks.remove(task);
        if let Some((owner, _)) = row.and_then(|row| row.owner()) {
            fleet.members.lost(owner, task);
            if fleet
                .members
                .get(owner)
                .is_some_and(|member| member.holds.is_empty())
            {
                fleet.plan_soon(owner, cx);
            }
        }
        tell(task, state, None, cx);
        fleet.rally(task, cx);
        for follower in fleet.tasks.take_followers(task) {
            if let Some(row) = fleet.tasks.get_mut(follower) {
                row.waiting_for = row.waiting_for.saturating_sub(1);
            }
            fleet.posts.note(follower);
            if state.phase == Phase::Done {
                fleet.offer(follower, cx);
            } else {
                fleet.fail_after(follower, task);
            }
        }
    }

    /// People ordered something of it.
    fn ordered(&mut self, task: TaskId, cx: &mut Context<'_>) {
        let fleet = &mut self.fleet;
        fleet.posts.note(task);
        let order = fleet.record(task).map(|record| record.order).unwrap_or_default();
        fleet.see_called_off(task);
        let offered = fleet.tasks.get(task).is_some_and(|row| row.offer().is_some());
        if order.stops() && !offered {
            self.awards.take_back(task, fleet, cx);
        } else {
            fleet.offer(task, cx);
        }
    }
}

fn tell(task: TaskId, state: &TaskState, reopened: Option<Reopened>, cx: &mut Context<'_>) {
    cx.out.event(Event::Task {
        task,
        epoch: state.epoch,
        phase: state.phase.clone(),
        robot: state.robot,
        reopened,
    });
}

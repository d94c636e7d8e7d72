//! Awards without an answer, owners that are gone: when a task is to be opened again.

use super::tasks::Row;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::coordinator::facts::Facts;
use crate::coordinator::timers::Timer;
use crate::ids::{RobotId, TaskId};
use crate::ledger::{Commitment, Phase};
use crate::membership::Member;
use crate::output::{Event, Reopened};
use crate::task::{Assurance, OnLoss};

impl Coordinator {
    /// Its owner, or the robot that it was offered to, will not do it: it is to be open under a new epoch.
    pub(super) fn reopen(&mut self, task: TaskId, why: Reopened, cx: &mut Context<'_>) {
        let Some(row) = self.facts.tasks.get_mut(task) else {
            return;
        };
        row.why = Some(why);
        self.market.take_back(task, &self.facts, cx);
        self.decisions.push_back((task, Phase::Open, None));
        self.reopen_later(task, cx);
    }

    /// Looks at a task again when no lease of it can run that has begun by now.
    fn reopen_later(&mut self, task: TaskId, cx: &Context<'_>) {
        self.timers
            .set(cx.now.time + cx.config.lease.guard(), Timer::Reopen(task));
    }

    /// `robot` has lost it, or is lost itself.
    pub(super) fn lose(&mut self, task: TaskId, robot: RobotId, why: Reopened, cx: &mut Context<'_>) {
        let facts = &mut self.facts;
        let row = facts.tasks.get(task);
        let owner = row.and_then(Row::owner).is_some_and(|(owner, _)| owner == robot);
        // What this robot owns by the ledger is still to be opened again, by the coordinator that leads then.
        if !owner {
            facts.members.lost(robot, task);
        }
        let Some(row) = row else {
            return;
        };
        if !facts.leading || !(owner || self.market.winner(task) == Some(robot)) {
            return;
        }
        // Unless people have ordered so already, while its robot might still act. A former leader may have taken that order.
        let is_released = |one: &Commitment| row.owner() == Some((one.robot(), one.report.epoch));
        let ordered =
            row.why == Some(Reopened::RobotLost) || facts.commitments.released(task).any(is_released);
        if owner && facts.waits_for_commitment(task, robot, &why, cx) {
            return;
        }
        let Some(record) = facts.record(task) else { return };
        let (assurance, on_loss) = (record.task.assurance(), record.task.on_loss());
        if owner && why == Reopened::RobotLost && on_loss == OnLoss::Ask && !ordered {
            return cx.out.event(Event::Lost { task, robot });
        }
        if owner && assurance == Assurance::BestEffort && !facts.has_quorum {
            if let Some(row) = facts.tasks.get_mut(task) {
                row.lapse();
            }
            self.posts.note(task);
            return self.offer(task, cx);
        }
        self.reopen(task, why, cx);
    }

    /// It was to be opened again a while ago.
    pub(in crate::coordinator) fn reopen_again(&mut self, task: TaskId, cx: &mut Context<'_>) {
        let facts = &self.facts;
        if !facts.leading || facts.tasks.get(task).is_none() {
            return;
        }
        if facts.witness.is_ruling(task) {
            return self.reopen_later(task, cx);
        }
        // Nobody owns it, and the decision that this is so was not made: that matters to nobody.
        let Some((robot, _)) = facts.tasks.owner(task) else {
            return self.offer(task, cx);
        };
        // What a robot has that does not reach this witness, only the others know.
        let member = facts.members.get(robot);
        if member.is_none_or(|member| member.is_out_of_reach) && facts.is_there(robot) {
            return self.reopen_later(task, cx);
        }
        let has_it = |member: &Member| member.is_alive() && member.holds.contains(&task);
        if !member.is_some_and(has_it) {
            self.lose(task, robot, Reopened::RobotLost, cx);
        }
    }

    /// All that `robot` owned, had accepted or was offered is to be opened again, and nobody waits for its bids.
    pub(in crate::coordinator) fn release(&mut self, robot: RobotId, why: &Reopened, cx: &mut Context<'_>) {
        let Some(member) = self.facts.members.get(robot) else {
            return;
        };
        let mut tasks = self.market.give_up_on(robot);
        tasks.extend(member.holds.iter().copied());
        let lots = self.market.forget_bids(robot, &self.facts);
        for task in tasks {
            self.lose(task, robot, why.clone(), cx);
        }
        self.market.close_answered(&lots, &self.facts, cx);
    }

    /// Looks later whether a task is to be opened again, or is still being decided on: an owner who was silent for a guard,
    /// since this node leads or knows of it, owns nothing any more.
    pub(super) fn look_again(&mut self, task: TaskId, cx: &Context<'_>) {
        let facts = &self.facts;
        let is_gone = |(robot, _)| !facts.members.get(robot).is_some_and(Member::is_alive);
        let is_unsure = |row: &Row| row.owner().is_some_and(is_gone) || facts.witness.is_ruling(task);
        if facts.leading && facts.tasks.get(task).is_some_and(is_unsure) {
            self.reopen_later(task, cx);
        }
    }
}

impl Facts {
    /// Whether a task that has left `robot` must not be opened again: it waits for a person, or the robot is there and
    /// is about to claim it again.
    fn waits_for_commitment(
        &mut self,
        task: TaskId,
        robot: RobotId,
        why: &Reopened,
        cx: &mut Context<'_>,
    ) -> bool {
        let (now, is_lost) = (cx.now.time, *why == Reopened::RobotLost);
        let goes_on = |one: &&Commitment| one.robot() == robot && one.goes_on() && !is_lost;
        let commitment = self.commitments.barring(task);
        let key = commitment
            .or_else(|| self.commitments.of_task(task).find(goes_on))
            .map(|one| one.key);
        let Some(open) = key.and_then(|key| self.commitments.open_mut(key)) else {
            return false;
        };
        // The robot may have to wait for the lease of its own former process.
        let is_overdue = *open.unclaimed.get_or_insert(now) + cx.config.lease.guard() * 2 <= now;
        let commitment = &open.commitment;
        let needs_person = commitment.bars() && (is_lost || is_overdue || !commitment.goes_on());
        if needs_person && (!core::mem::replace(&mut open.is_told, true) || is_lost) {
            let robot = commitment.robot();
            cx.out.event(Event::Lost { task, robot });
        }
        commitment.bars() || !is_overdue
    }
}

//! Awards without an answer, owners that are gone: when a task is to be opened again.

use alloc::collections::BTreeSet;

use super::awards::Awards;
use super::fleet::Fleet;
use super::tasks::Row;
use super::timers::Timer;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::ledger::{Commitment, Phase};
use crate::membership::Member;
use crate::output::{Event, Reopened};
use crate::task::{Assurance, OnLoss};

impl Awards {
    /// Its owner, or the robot that it was offered to, will not do it: it is to be open under a new epoch.
    pub(super) fn reopen(&mut self, task: TaskId, why: Reopened, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let Some(row) = fleet.tasks.get_mut(task) else {
            return;
        };
        row.why = Some(why);
        self.take_back(task, fleet, cx);
        fleet.decisions.push_back((task, Phase::Open, None));
        fleet
            .timers
            .set(cx.now.time + cx.config.lease.guard(), Timer::Reopen(task));
    }

    /// `robot` has lost it, or is lost itself.
    pub(super) fn lose(
        &mut self,
        task: TaskId,
        robot: RobotId,
        why: Reopened,
        fleet: &mut Fleet,
        cx: &mut Context<'_>,
    ) {
        let row = fleet.tasks.get(task);
        let owner = row.and_then(Row::owner).is_some_and(|(owner, _)| owner == robot);
        // What this robot owns by the ledger is still to be opened again, by the coordinator that leads then.
        if !owner {
            fleet.members.lost(robot, task);
        }
        let Some(row) = row else {
            return;
        };
        let taker = row.taker().is_some_and(|taker| taker.robot == robot);
        let offered = row.offer().is_some_and(|offer| offer.robot == robot);
        if !fleet.leading || !(owner || taker || offered) {
            return;
        }
        // Unless people have ordered so already, while its robot might still act.
        let ordered = row.why == Some(Reopened::RobotLost);
        if owner && fleet.waits_for_commitment(task, robot, &why, cx) {
            return;
        }
        let Some(record) = fleet.record(task) else { return };
        let (assurance, on_loss) = (record.task.assurance(), record.task.on_loss());
        if owner && why == Reopened::RobotLost && on_loss == OnLoss::Ask && !ordered {
            return cx.out.event(Event::Lost { task, robot });
        }
        if owner && assurance == Assurance::BestEffort && !fleet.has_quorum {
            if let Some(row) = fleet.tasks.get_mut(task) {
                row.lapse();
            }
            fleet.posts.note(task);
            return fleet.offer(task, cx);
        }
        self.reopen(task, why, fleet, cx);
    }

    /// It was to be opened again a while ago.
    pub(super) fn reopen_again(&mut self, task: TaskId, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let Some(row) = fleet.tasks.get(task).filter(|_| fleet.leading) else {
            return;
        };
        let owner = row.owner();
        if fleet.witness.is_ruling(task) {
            return fleet
                .timers
                .set(cx.now.time + cx.config.lease.guard(), Timer::Reopen(task));
        }
        // Nobody owns it, and the decision that this is so was not made: that matters to nobody.
        let Some((robot, _)) = owner else {
            return fleet.offer(task, cx);
        };
        let has_it = |member: &Member| member.is_alive() && member.holds.contains(&task);
        if !fleet.members.get(robot).is_some_and(has_it) {
            self.lose(task, robot, Reopened::RobotLost, fleet, cx);
        }
    }

    /// An award may have been lost. It is repeated for as long as a lease lasts; if even then nothing is heard of
    /// it, though the robot may be heard, others get the task once no lease of it can run.
    pub(super) fn retry(&mut self, task: TaskId, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let (now, lease) = (cx.now.time, cx.config.lease);
        let Some(row) = fleet.tasks.get(task) else {
            return;
        };
        if let Some(taker) = row.taker().filter(|taker| taker.at + lease.guard() <= now) {
            // It said that it would, and never came to own it.
            return self.lose(task, taker.robot, Reopened::Unanswered, fleet, cx);
        }
        let Some(offer) = row.offer() else {
            return;
        };
        if now < offer.sent + cx.config.retry {
            return; // of an earlier award; a later timer sees to this one
        }
        let member = fleet.members.get(offer.robot);
        let responsive = member.is_some_and(|member| member.is_responsive(now, cx.config));
        if responsive && now < offer.first + lease.length() {
            self.send_award(task, fleet, cx);
        } else if now < offer.sent + lease.guard() {
            fleet.timers.set(now + cx.config.retry, Timer::Retry(task));
        } else {
            self.reopen(task, Reopened::Unanswered, fleet, cx);
        }
    }

    /// All that `robot` owned, had accepted or was offered is to be opened again, and nobody waits for its bids.
    pub(super) fn release(
        &mut self,
        robot: RobotId,
        why: &Reopened,
        fleet: &mut Fleet,
        cx: &mut Context<'_>,
    ) {
        let Some(member) = fleet.members.get(robot) else {
            return;
        };
        let seat = member.seat;
        let took = |row: &Row| {
            let offered = row.offer().map(|offer| offer.robot);
            offered.or(row.taker().map(|taker| taker.robot)) == Some(robot)
        };
        let taken = fleet.tasks.iter().filter(|(_, row)| took(row));
        let mut tasks: BTreeSet<TaskId> = taken.map(|(task, _)| task).collect();
        tasks.extend(member.holds.iter().copied());
        self.lots.answered(robot);
        let lots = self.lots.forget_bidder(robot, seat);
        for task in tasks {
            self.lose(task, robot, why.clone(), fleet, cx);
        }
        self.close_answered(&lots, fleet, cx);
    }
}

impl Fleet {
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

    /// Looks later whether a task is to be opened again, or is still being decided on: an owner who was silent for a guard,
    /// since this node leads or knows of it, owns nothing any more.
    pub(super) fn look_again(&mut self, task: TaskId, cx: &Context<'_>) {
        let row = self.tasks.get(task).filter(|_| self.leading);
        let absent = |(robot, _)| !self.members.get(robot).is_some_and(Member::is_alive);
        let orphaned = row.and_then(Row::owner).is_some_and(absent);
        if orphaned || (row.is_some() && self.witness.is_ruling(task)) {
            self.timers
                .set(cx.now.time + cx.config.lease.guard(), Timer::Reopen(task));
        }
    }
}

//! What a coordinator makes of how its robots are getting on: who is overdue, who can be interrupted, and when teams meet.

use alloc::vec::Vec;
use core::time::Duration;

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::coordinator::facts::Facts;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::Phase;
use crate::membership::Member;
use crate::message::progress::ProgressMessage;
use crate::message::{Claim, Heartbeat};
use crate::overrun::Overrun;
use crate::task::Priority;

/// An overrun is over if the robot has not repeated it for this many heartbeats, since the news of its end may be lost.
const HEARTBEATS: u32 = 10;

impl Coordinator {
    /// `robot` says after its heartbeat `ask` whether it is overdue.
    pub(crate) fn see_overrun(
        &mut self,
        robot: RobotId,
        (boot, ask): (u32, u32),
        overrun: Option<Overrun>,
        cx: &mut Context<'_>,
    ) {
        let is_current = |member: &&mut Member| member.boot() == boot && member.overdue.0 <= ask;
        let Some(member) = self.facts.members.get_mut(robot).filter(is_current) else {
            return;
        };
        let (_, before) = core::mem::replace(&mut member.overdue, (ask, overrun));
        // The plan is revised whenever the overrun has doubled, or has become too long for another priority.
        let step = |it: Overrun| {
            let doublings = it.by().as_secs().checked_ilog2();
            (doublings, Priority::ALL.map(|p| it.exceeds_patience_of(p)))
        };
        if overrun.is_none() && before.is_some() {
            self.reconsider(robot, cx);
        } else if before.map(step) != overrun.map(step) {
            self.horizon.stir(robot, &self.facts, cx);
        }
        self.catch_up(cx);
    }

    /// Notes whether `robot` stands still with a paused task.
    pub(super) fn see_pause(&mut self, robot: RobotId, beat: &Heartbeat, cx: &mut Context<'_>) {
        let has_begun = |task| {
            beat.claims
                .iter()
                .any(|claim| claim.task == task && claim.stops_done.is_some())
        };
        let is_paused = beat
            .orders
            .iter()
            .any(|(task, order)| order.paused && has_begun(*task));
        if let Some(member) = self.facts.members.get_mut(robot)
            && core::mem::replace(&mut member.is_paused, is_paused) != is_paused
        {
            self.reconsider(robot, cx);
        }
    }

    /// Follows a heartbeat of `robot` with these `claims`.
    pub(super) fn see_progress(&mut self, robot: RobotId, claims: &[Claim], cx: &mut Context<'_>) {
        let Some(member) = self.facts.members.get(robot) else {
            return;
        };
        let (beat, (told, overrun)) = ((member.boot(), member.ask), member.overdue);
        if overrun.is_some() && beat.1 > told.saturating_add(HEARTBEATS) {
            self.see_overrun(robot, beat, None, cx);
        }
        let facts = &mut self.facts;
        if !facts.leading {
            return;
        }
        for claim in claims.iter().filter(|it| it.stops_done.is_none() && !it.there) {
            if let Some(wait) = facts.team_due(claim.task, cx) {
                let news = ProgressMessage::TeamDue(claim.task, wait);
                self.team_news.push((robot.node(), news));
            }
        }
        // A robot gives back its other tasks by itself. It tries on with its drive until another robot can take over.
        let overdue = |(robot, task): &(RobotId, TaskId)| facts.is_too_overdue(*robot, *task);
        let for_others = match overrun.is_some_and(|it| it.planned_work().is_none()) {
            true => facts.for_others(robot).filter(overdue).collect(),
            false => Vec::new(),
        };
        if facts.floor.hand_on(&for_others, cx.now.time) {
            self.briefings.send_soon(cx);
            self.reconsider(robot, cx);
        }
    }

    pub(crate) fn take_team_news(&mut self) -> Vec<(NodeId, ProgressMessage)> {
        core::mem::take(&mut self.team_news)
    }
}

impl Facts {
    /// How long the last of the other robots of the team of `task` needs at least to reach its first stop.
    fn team_due(&self, task: TaskId, cx: &mut Context<'_>) -> Option<Duration> {
        if !self.is_bound(task) {
            return None;
        }
        let arrival = |fellow: &TaskId| {
            let record = self.record(*fellow).filter(|it| it.state.phase == Phase::Held)?;
            if self.tasks.get(*fellow)?.there.is_some() {
                // The robot's own word counts, since its pose may be late.
                return Some(Duration::ZERO);
            }
            let member = self.members.get(record.state.robot?)?;
            let waits = |task: &TaskId| self.record(*task).is_some_and(|it| it.state.phase == Phase::Held);
            let (place, free) = self.start_of(member, waits, cx);
            // A straight line needs no search of the map, and no way is shorter.
            let metres = place.point()?.distance(record.task.stops()[0].place.point()?);
            let drive = Duration::try_from_secs_f64(metres / member.robot().speed()).ok()?;
            // Overdue work may end at any moment.
            let overdue = member.overrun().map_or(Duration::ZERO, Overrun::by);
            Some(
                free.since(cx.now.utc)
                    .saturating_sub(overdue)
                    .saturating_add(drive),
            )
        };
        self.record(task)?.task.team().iter().filter_map(arrival).max()
    }
}

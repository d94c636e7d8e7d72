//! How much of its route a robot is to have now. The rest stays open, so that the plan can change it without a message.

use alloc::vec::Vec;

use super::arrivals::long_trip;
use super::work::Work;
use super::{Facts, Horizon};
use crate::allocate::{Planning, Replanner};
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::membership::Member;
use crate::place::Place;
use crate::schedule::Schedule;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::UtcTime;
use crate::travel::way;

/// A robot gets this many tasks at a time. From 3 to 6, routes hardly differ. With fewer, a lost message leaves a robot
/// waiting. With more, many awards are called back.
pub(super) const NEXT: usize = 6;
/// While tasks wait outside the plan, a robot gets one whose way is held up only among this many. So a queue soon gets fewer.
const HELD_UP: usize = 2;

impl Horizon {
    /// Commits the next tasks of each route. Returns whether a task is put off.
    pub(super) fn commit(&mut self, planning: &Planning, work: &Work<'_>, cx: &mut Context<'_>) -> bool {
        let facts = work.facts;
        let (timed, extension, sequence) = (&planning.plan, &planning.extension, &planning.sequence);
        self.plan.kept = sequence.kept.keys().copied().collect();
        let could_work = |robot| {
            !self.limits.is_paused(robot)
                && !extension.lacks_charge.contains_key(&robot)
                && !sequence.kept.contains_key(&robot)
        };
        let can_begin = |task: &TaskId| !facts.is_for_later(*task, cx.now.utc);
        let is_idle =
            |member: &&Member| could_work(member.robot().id()) && self.plan.leaves_idle(member, can_begin);
        let idle: Vec<&Member> = work.robots.iter().copied().filter(is_idle).collect();
        // Robots say why they cannot do a task, and one that lacks the charge for it goes to charge.
        let homeless = extension.homeless.iter().map(|one| one.task.id());
        let mut auctioned: Vec<TaskId> = homeless.chain(extension.lacks_charge.values().copied()).collect();
        auctioned.retain(|task| self.plan.robot_of(*task).is_none());
        // A team is sold as a whole, also if one of its tasks has lost its robot.
        let planned = self.plan.tasks().map(|(task, _)| task);
        auctioned.extend(planned.filter(|task| facts.is_bound(*task)));
        let fellows: Vec<TaskId> = auctioned
            .iter()
            .filter(|task| facts.is_bound(**task))
            .flat_map(|task| facts.team_of(*task))
            .collect();
        auctioned.extend(fellows);
        let mut named = SortedSet::new();
        auctioned.retain(|task| named.insert(*task));
        // The search of a draft may yet find places for them.
        if self.search.is_draft() {
            auctioned.clear();
        }
        self.plan.has_backlog = work.len() > self.plan.tasks().count();
        (self.plan.auctioned, self.plan.has_idle_robot) = (auctioned, !idle.is_empty());
        let due: SortedSet<&TaskId> = sequence.due.iter().map(|(task, ..)| task).collect();
        let mut waits = false;
        for (robot, schedule) in timed.schedules() {
            let (tasks, puts_off) = self.next_tasks((timed, schedule), &idle, work, cx);
            let most = match self.search.is_draft() {
                true => self.of_draft(robot.id(), work, cx),
                false => tasks,
            };
            let has_due = self
                .plan
                .route(robot.id())
                .first()
                .is_some_and(|task| due.contains(task));
            self.plan
                .commit(robot.id(), usize::from(has_due) + tasks.min(most));
            waits |= puts_off;
        }
        waits
    }

    /// Returns how many tasks of a draft a robot is to have: those that it has, or else one to begin with. A robot at
    /// work waits for the search, unless its next task is urgent.
    fn of_draft(&self, robot: RobotId, work: &Work<'_>, cx: &Context<'_>) -> usize {
        let facts = work.facts;
        let route = self.plan.route(robot);
        let held = route
            .iter()
            .take_while(|task| work.held.get(task) == Some(&robot));
        let is_free = |member: &Member| member.holds.iter().all(|task| work.held.contains_key(task));
        let first = route.first().and_then(|task| facts.record(*task));
        let is_due = first.is_some_and(|record| {
            let is_urgent = self.peers.standing(record, facts, cx).haste() > 0.0;
            !facts.is_bound(record.task.id()) && (is_urgent || facts.members.get(robot).is_some_and(is_free))
        });
        held.count().max(usize::from(is_due))
    }

    /// Returns the first task of each route if it is committed, with its robot, and where and when it ends.
    pub(super) fn first_tasks(
        &self,
        timed: &Replanner,
        facts: &Facts,
    ) -> SortedMap<TaskId, (RobotId, Place, UtcTime)> {
        let firsts = timed.schedules().filter_map(|(robot, schedule)| {
            let visit = schedule.visits().find(|visit| visit.last)?;
            Some((timed.task(visit.key)?.id(), (robot.id(), visit.place, visit.end)))
        });
        firsts
            .filter(|(task, _)| self.plan.is_due(*task) && !facts.is_bound(*task))
            .collect()
    }

    /// Returns how many of the first tasks of a schedule are committed, and whether a task is worth waiting with.
    fn next_tasks(
        &self,
        (timed, schedule): (&Replanner, &Schedule),
        idle: &[&Member],
        work: &Work<'_>,
        cx: &mut Context<'_>,
    ) -> (usize, bool) {
        let facts = work.facts;
        let rate = self.arrivals.rate(work.robots.len(), cx.now.time);
        let (mut place, mut next, mut cut, mut most) = (schedule.start().place, 0, None, NEXT);
        for (before, visit) in schedule.visits().filter(|visit| visit.last).enumerate() {
            let from = core::mem::replace(&mut place, visit.place);
            let Some(record) = timed.task(visit.key).and_then(|task| facts.record(task.id())) else {
                continue;
            };
            let task = &record.task;
            if self.plan.has_backlog && cx.travel.added_within(task) > 0.0 {
                most = most.min(before.max(HELD_UP));
            }
            // Short tasks would be done before the next ones arrive.
            let is_soon = before < most || visit.end <= cx.now.utc + cx.config.commit;
            // No task stays open beside an idle robot: that one may know better than the plan, and bid for it.
            if is_soon
                || idle
                    .iter()
                    .any(|member| member.robot().lacks(task.needs()).is_none())
            {
                next = before + 1;
            }
            let long = long_trip(task, &self.peers.standing(record, facts, cx), rate, cx);
            let is_held = work.held.contains_key(&task.id());
            let mut is_long =
                |long| way(&mut cx.travel, from, task.stops()[0].place).is_some_and(|trip| trip > long);
            // The robot drives as far as its last task that cannot wait in any case.
            cut = match long {
                Some(long) if !is_held => cut.or_else(|| is_long(long).then_some(before)),
                _ => None,
            };
        }
        let cut = cut.filter(|cut| *cut < next);
        (cut.unwrap_or(next).min(cx.config.limits.plan), cut.is_some())
    }
}

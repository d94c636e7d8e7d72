//! What the plan has learnt of robots and tasks that the map and the abilities do not show.

use alloc::vec::Vec;

use super::Facts;
use super::work::Work;
use crate::allocate::Routes;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::ledger::TaskRecord;
use crate::membership::Member;
use crate::resource;
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::time::Time;
use crate::travel::SLICE;

/// If another robot than the planned one gets a task this often, it keeps the task: it knows its costs better. At 1, one
/// lost bid would fix a task for good. From 2 to 4, routes hardly differ.
const OUTBID: u32 = 2;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Limits {
    outbid: SortedMap<TaskId, u32>,
    /// The robots that have declined a task of their route, and until when they get no further one.
    paused: SortedMap<RobotId, Time>,
    /// For some tasks: the robots that may not use a resource on their way, and until when plans rely on that.
    closed: SortedMap<TaskId, (SortedSet<RobotId>, Time)>,
    /// When the way of each planned task was last checked for its robot.
    checked: SortedMap<(TaskId, RobotId), Time>,
}

impl Limits {
    pub(super) fn note_outbid(&mut self, task: TaskId) {
        *self.outbid.entry(task).or_default() += 1;
    }

    pub(super) fn pause(&mut self, robot: RobotId, until: Time) {
        self.paused.insert(robot, until);
    }

    pub(super) fn is_paused(&self, robot: RobotId) -> bool {
        self.paused.contains_key(&robot)
    }

    /// Forgets what is over. Returns the robots whose pause has ended.
    pub(super) fn tidy(&mut self, facts: &Facts, now: Time) -> Vec<RobotId> {
        self.outbid.retain(|task, _| facts.tasks.get(*task).is_some());
        self.closed.retain(|_, (_, until)| now < *until);
        let ended = self.paused.iter().filter(|(_, until)| **until <= now);
        let ended = ended.map(|(robot, _)| *robot).collect();
        self.paused.retain(|_, until| now < *until);
        ended
    }

    /// Returns the robots that are not to get a task. With `stays`, only its holder may have it.
    pub(super) fn barred(&self, task: TaskId, stays: bool, work: &Work<'_>, now: Time) -> SortedSet<RobotId> {
        let facts = work.facts;
        let (mut barred, holder) = (facts.barred(task, now), work.held.get(&task));
        let closed = self.closed.get(&task).into_iter().flat_map(|(robots, _)| robots);
        barred.extend(closed.filter(|robot| Some(*robot) != holder));
        for (robot, begun) in &work.interruptible {
            let is_no_higher = |record: &TaskRecord| facts.priority_of(&record.task) <= *begun;
            if Some(robot) != holder && facts.record(task).is_some_and(is_no_higher) {
                barred.insert(*robot);
            }
        }
        if holder.is_some() && (stays || self.outbid.get(&task).is_some_and(|times| *times >= OUTBID)) {
            barred.extend(work.robot_ids().filter(|robot| Some(robot) != holder));
        }
        barred
    }

    /// Takes each task off its route if the robot may not use a resource on the way, unless it holds the task. Returns
    /// the robots whose routes have changed, and whether some tasks were never checked.
    ///
    /// To check each robot for each task would take a path search for each pair. So only the routes are checked. If
    /// that fails for a task, all robots are checked for it, and the next plan knows the result. One call checks for a
    /// slice, and begins with the new tasks that are nearest to the front of their routes.
    pub(super) fn remove_closed_ways(
        &mut self,
        routes: &mut Routes,
        work: &Work<'_>,
        cx: &mut Context<'_>,
    ) -> (Vec<RobotId>, bool) {
        let facts = work.facts;
        let (before, mut due) = (core::mem::take(&mut self.checked), Vec::new());
        for (robot, tasks) in &*routes {
            let is_restricted =
                |member: &&Member| cx.config.resources.iter().any(|it| !it.admits(member.robot()));
            let Some(member) = facts.members.get(*robot).filter(is_restricted) else {
                continue;
            };
            let open = tasks
                .iter()
                .enumerate()
                .filter(|(_, task)| work.held.get(task) != Some(robot));
            due.extend(
                open.map(|(place, task)| (before.get(&(*task, *robot)).copied(), place, *task, member)),
            );
        }
        due.order_by_key(|(checked, place, ..)| (*checked, *place));
        let (enough, mut changed, mut has_more) = (cx.travel.work() + SLICE, Vec::new(), false);
        for (checked, _, task, member) in due {
            let robot = member.robot().id();
            if cx.travel.work() >= enough {
                has_more |= checked.is_none();
                self.checked.extend(checked.map(|at| ((task, robot), at)));
            } else if has_no_way(member, task, facts, cx) {
                let robots = facts
                    .members
                    .iter()
                    .filter(|(_, member)| has_no_way(member, task, facts, cx));
                let robots = robots.map(|(robot, _)| robot).collect();
                // Robots move, and their ways with them.
                self.closed
                    .insert(task, (robots, cx.now.time + cx.config.reoffer));
                routes
                    .iter_mut()
                    .for_each(|(_, tasks)| tasks.retain(|other| *other != task));
                changed.push(robot);
            } else {
                self.checked.insert((task, robot), cx.now.time);
            }
        }
        (changed, has_more)
    }
}

fn has_no_way(member: &Member, task: TaskId, facts: &Facts, cx: &mut Context<'_>) -> bool {
    facts.record(task).is_some_and(|record| {
        let stops = record.task.stops().iter().map(|stop| stop.place);
        resource::is_barred(&cx.config.resources, member.robot(), stops, cx.travel.map())
    })
}

//! One search at a time that runs beside the revisions, and whose result is taken as advice. A scheduler does it if there
//! is one, and else the coordinator itself.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::time::Duration;

use super::plan::robots_of;

use crate::allocate::{Effort, PlanReply, PlanRequest, Planning, Routes, Snapshot};
use crate::computation::Running;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::output::Event;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Scheduler {
    /// How long a reply may take. `None` if the coordinator searches by itself.
    pub(super) patience: Option<Duration>,
    /// The number of the latest request.
    number: u64,
    reply: Option<PlanReply>,
}

/// A request that has gone out.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Pending {
    pub(super) deadline: Time,
    /// Idle if a scheduler does the search, and when it has ended.
    pub(super) running: Running<Planning>,
    /// How many tasks and robots it has.
    pub(super) tasks: usize,
    pub(super) is_draft: bool,
    pub(super) unsearched: SortedSet<RobotId>,
    /// The tasks that the scheduler may move, each with the robot that it was planned for.
    movable: SortedMap<TaskId, Option<RobotId>>,
}

impl Scheduler {
    pub(super) fn request(
        &mut self,
        snapshot: Snapshot,
        unsearched: SortedSet<RobotId>,
        effort: Effort,
        cx: &mut Context<'_>,
    ) -> Pending {
        (self.number, self.reply) = (self.number + 1, None);
        let robots = robots_of(&snapshot.routes);
        let alone = snapshot
            .tasks
            .iter()
            .filter(|one| !one.bound)
            .map(|one| one.task.id());
        let mut pending = Pending {
            running: Running::Idle,
            is_draft: effort.is_draft,
            tasks: snapshot.tasks.len() + snapshot.robots.len(),
            deadline: cx.now.time + self.patience.unwrap_or_default(),
            unsearched: unsearched.clone(),
            movable: alone.map(|task| (task, robots.get(&task).copied())).collect(),
        };
        let request = PlanRequest {
            number: self.number,
            snapshot,
            unsearched,
            effort,
            holdups: cx.travel.holdups().cloned(),
        };
        match self.patience {
            Some(_) => cx.out.event(Event::PlanRequested(Box::new(request))),
            None => pending.running = Running::next(request.begin(), cx.now.time),
        }
        pending
    }

    /// Does a slice of a search that no scheduler does. Returns whether that has ended.
    pub(super) fn advance(&mut self, pending: &mut Pending, cx: &mut Context<'_>) -> bool {
        if pending.running.is_idle() {
            return false;
        }
        if let Some(planning) = pending.running.poll(cx.now.time, &mut cx.travel) {
            self.reply = Some(PlanReply {
                number: self.number,
                routes: planning.plan.routes(),
                unsearched: pending
                    .unsearched
                    .difference(&planning.searched)
                    .copied()
                    .collect(),
            });
        }
        pending.running.is_idle()
    }

    pub(super) fn receive(&mut self, reply: PlanReply) {
        if reply.number == self.number {
            self.reply = Some(reply);
        }
    }

    /// Whether the reply may still come.
    pub(super) fn is_busy_with(&self, pending: &Pending, now: Time) -> bool {
        !pending.running.is_idle()
            || (self.patience.is_some() && self.reply.is_none() && now < pending.deadline)
    }

    /// Ends a request: takes the reply into `routes`, or gives up on the scheduler. Returns the robots that have yet to
    /// be searched.
    pub(super) fn finish(&mut self, pending: Pending, routes: &mut Routes) -> SortedSet<RobotId> {
        // A reply without progress would keep a new plan from the robots for ever.
        let has_progress = |reply: &PlanReply| !pending.unsearched.is_subset(&reply.unsearched);
        let Some(reply) = self.reply.take().filter(has_progress) else {
            self.patience = None;
            return pending.unsearched;
        };
        merge(routes, reply.routes, &pending.movable);
        &pending.unsearched & &reply.unsearched
    }
}

/// Takes `proposed` into `routes`. A task that has come or changed its robot during the search stays where it is now.
fn merge(routes: &mut Routes, proposed: Routes, movable: &SortedMap<TaskId, Option<RobotId>>) {
    let current = robots_of(routes);
    let is_unchanged = |task: &TaskId| movable.get(task) == Some(&current.get(task).copied());
    let mut proposed: SortedMap<RobotId, Vec<TaskId>> = proposed.into_iter().collect();
    let mut placed = SortedSet::new();
    for (robot, tasks) in routes {
        // What is first stays first, because the robot may be on its way there.
        let (first, rest) = tasks.split_at(tasks.iter().take_while(|task| !is_unchanged(task)).count());
        let mut route = proposed.remove(robot).unwrap_or_default();
        route.retain(|task| is_unchanged(task) && placed.insert(*task));
        route.extend(rest.iter().filter(|task| !is_unchanged(task)));
        *tasks = [first, &route].concat();
    }
}

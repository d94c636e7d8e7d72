//! Where a revision begins: with what is left of the last plan, and with the tasks that wait besides.

use alloc::vec::Vec;

use super::Horizon;
use super::commit::NEXT;
use super::start::when_free;
use super::work::{LOOK, Work};
use crate::allocate::{Backlog, RobotInPlan, Routes, Snapshot, TaskInPlan};
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::ledger::TaskRecord;
use crate::membership::Member;
use crate::pricing::OwnPrices;
use crate::schedule::WORTH_INTERRUPTING;
use crate::sorted::{SortedMap, SortedSet};
use crate::task::Task;

/// A route is filled up to this many tasks. From 8 to 18, routes hardly differ. The work of a revision grows with it.
const DEPTH: usize = 12;

impl Horizon {
    /// Returns the last plan as far as it still holds, and all open tasks.
    pub(super) fn resume(&mut self, work: &Work<'_>, cx: &mut Context<'_>) -> (Snapshot, Backlog) {
        let facts = work.facts;
        cx.travel
            .charge(LOOK * (4 * work.len() + 10 * work.robots.len()) as u32);
        let depth = DEPTH.min(cx.config.limits.plan);
        self.search.stir(self.limits.tidy(facts, cx.now.time));
        self.peers.regroup(work, cx);
        let routes = self.kept_routes(work, depth, cx);
        let robots = self.robots_in_plan(work, &routes, depth, cx);
        let prices = facts.prices.by_task();
        let in_plan = |record: &TaskRecord| {
            let one = self.task_in_plan(record, work, cx);
            with_prices(one, prices.get(&record.task.id()))
        };
        let open: Vec<TaskInPlan> = work.open.iter().copied().map(in_plan).collect();
        let routed: SortedSet<&TaskId> = routes.iter().flat_map(|(_, tasks)| tasks).collect();
        let held = work.held.keys().filter_map(|task| facts.record(*task));
        let kept = open.iter().filter(|one| routed.contains(&one.task.id()));
        let tasks = held.map(in_plan).chain(kept.cloned()).collect();
        let mut backlog = Backlog::new(
            open,
            &robots,
            (depth, self.pace.0),
            cx.config.objective,
            cx.now.utc,
        );
        backlog.expect(self.arrivals.rate(robots.len(), cx.now.time), NEXT / 2);
        // If the routes have room for all tasks, there is nothing to choose.
        if let Some(division) = facts.floor.division()
            && backlog.exceeds_routes(work.held.len())
        {
            backlog.mind_traffic(division.turning_way());
        }
        let snapshot = Snapshot {
            now: cx.now.utc,
            objective: backlog.objective_of_plan(work.held.len()).breaking_ties(),
            group: 0, // it follows from how many tasks are new
            robots,
            tasks,
            routes,
        };
        (snapshot, backlog)
    }

    /// Returns the routes of the last plan with what is still to be done. A task that another robot took goes to that one.
    fn kept_routes(&mut self, work: &Work<'_>, depth: usize, cx: &mut Context<'_>) -> Routes {
        let is_new = |task: &TaskId, robot: &RobotId| self.held.get(task) != Some(robot);
        let taken = work
            .held
            .iter()
            .filter(|(task, robot)| is_new(task, robot) && self.plan.robot_of(**task) != Some(**robot));
        let taken: SortedMap<TaskId, RobotId> = taken.map(|(task, robot)| (*task, *robot)).collect();
        for (task, robot) in &taken {
            if self.plan.robot_of(*task).is_some() {
                self.limits.note_outbid(*task);
            }
            self.search.stir([*robot]);
        }
        // A task that was chosen before its way had a queue must compete with the backlog again.
        let edition = core::mem::replace(&mut self.ways, work.facts.trouble.edition());
        let chooses_anew = edition != self.ways && self.plan.has_backlog;
        let open = work.open.iter().map(|record| &*record.task);
        let open: SortedSet<TaskId> = open
            .filter(|task| self.plan.robot_of(task.id()).is_some())
            .filter(|task| !(chooses_anew && cx.travel.added_within(task) > 0.0))
            .map(Task::id)
            .collect();
        let longest = most_tasks(depth as f64, cx);
        let keeps = |task, robot, kept| match work.held.get(&task) {
            Some(holder) => !taken.contains_key(&task) && (*holder == robot || !self.limits.is_paused(robot)),
            // More urgent tasks may have made the route longer than its room.
            None => open.contains(&task) && kept < longest && !self.limits.is_paused(robot),
        };
        let mut routes = self.plan.routes(keeps);
        self.search.take_reply(&mut routes, cx.now.time);
        routes
    }

    /// Each robot may have more tasks than the average, by the fleet's settings.
    fn robots_in_plan(
        &self,
        work: &Work<'_>,
        routes: &Routes,
        depth: usize,
        cx: &mut Context<'_>,
    ) -> Vec<RobotInPlan> {
        let facts = work.facts;
        let average = work.len() as f64 / work.robots.len().max(1) as f64;
        let average = average + self.arrivals.expected(work.robots.len(), cx);
        let most = most_tasks(average.min(depth as f64), cx);
        // The average falls as work gets done. That is no reason to cut a planned route short, but a new robot is.
        let keeps_lengths = work.robot_ids().all(|robot| self.plan.has_robot(robot));
        let planned: SortedMap<RobotId, usize> = match keeps_lengths {
            true => routes.iter().map(|(robot, it)| (*robot, it.len())).collect(),
            false => SortedMap::new(),
        };
        let mut holds = SortedMap::<RobotId, usize>::new();
        work.held
            .values()
            .for_each(|robot| *holds.entry(*robot).or_default() += 1);
        let in_teams: SortedSet<&RobotId> = work.in_teams.values().collect();
        let in_plan = |member: &&Member| {
            let (id, docks) = (
                member.robot().id(),
                facts.chargers.docks_for(member.robot(), cx.config),
            );
            let mut free = facts.start_of(member, |task| work.held.contains_key(task), cx);
            if work.interruptible.contains_key(&id) {
                free = (
                    member.robot().pose().place,
                    free.1.min(cx.now.utc + WORTH_INTERRUPTING),
                );
            }
            let most = match self.limits.is_paused(id) {
                true => 0,
                false => most.max(planned.get(&id).copied().unwrap_or(0)),
            };
            RobotInPlan {
                robot: when_free(member.robot(), free, &docks, cx),
                free,
                docks,
                slowness: facts.prices.slowness(id),
                waits_for_team: in_teams.contains(&id),
                kept_for: None,
                // What a robot has already it may keep, however few tasks are left.
                room: most.max(holds.get(&id).copied().unwrap_or(0)),
            }
        };
        work.robots.iter().map(in_plan).collect()
    }

    fn task_in_plan(&self, record: &TaskRecord, work: &Work<'_>, cx: &Context<'_>) -> TaskInPlan {
        let task = record.task.id();
        let holder = work.held.get(&task).copied();
        // A plan that a robot has refused knows less of this task than the bids do. And routes know nothing of teams.
        let stays =
            holder.is_some_and(|robot| work.market.needs_bids(task) || self.is_promised(task, robot, cx));
        TaskInPlan {
            task: work.facts.rest_of(record),
            standing: self.peers.standing(record, work.facts, cx),
            bound: !record.task.team().is_empty() && work.facts.is_bound(task),
            holder,
            barred: self.limits.barred(task, stays, work, cx.now.time),
            prices: None,
        }
    }
}

/// A robot that declines a task does not get it, but may keep it.
fn with_prices(mut one: TaskInPlan, prices: Option<&OwnPrices>) -> TaskInPlan {
    for (robot, price) in prices.iter().flat_map(|prices| prices.iter()) {
        if price.refusal().is_some() && one.holder != Some(*robot) {
            one.barred.insert(*robot);
        }
    }
    one.prices = prices.cloned();
    one
}

/// Returns how many tasks a robot may have if robots have this many on `average`. One more than the next task is always
/// allowed.
fn most_tasks(average: f64, cx: &Context<'_>) -> usize {
    let most = libm::ceil(average * cx.config.room.0) as usize;
    most.max(2).min(cx.config.limits.plan)
}

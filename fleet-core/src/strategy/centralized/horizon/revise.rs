//! One revision of the plan: what is left of the routes is filled up from the backlog, searched, and committed.

use alloc::vec::Vec;

use super::plan::Plan;
use super::search::ROUNDS_A_SECOND;
use super::work::Work;
use super::{Facts, Horizon, Market};
use crate::allocate::search::Rounds;
use crate::allocate::{Effort, Replanner, Snapshot};
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::message::Activity;
use crate::sorted::SortedSet;
use crate::task::Priority;

/// The search takes ten tasks together for each new one, but at least and at most this many. With twice as many, routes
/// hardly differ. The work of a step grows with the square.
pub(super) const GROUP: (usize, usize) = (150, 500);

/// What a revision has left to do.
pub(super) struct Rest {
    /// How much the revision had to look at, in planned tasks.
    pub(super) size: usize,
    /// Whether the next one is needed even if nothing happens.
    pub(super) has_more: bool,
    /// Whether it has put off a task.
    pub(super) waits: bool,
}

impl Horizon {
    pub(super) fn revise(
        &mut self,
        work: &Work<'_>,
        facts: &Facts,
        market: &Market,
        cx: &mut Context<'_>,
    ) -> Rest {
        let was_draft = self.search.is_draft();
        let (snapshot, backlog) = self.resume(work, facts, market, cx);
        let mut plan = snapshot.clone().into_plan(&mut cx.travel);
        plan.forget_unheld();
        price_turns(&mut plan, work, facts);
        let mut extension = plan.extend(&backlog, &mut cx.travel);

        // What fits at the end of no route may fit between other tasks.
        let has_more_homeless = extension.homeless.len() > GROUP.1 && facts.sells();
        extension.homeless.truncate(GROUP.1);
        plan.admit(&extension.homeless, &mut cx.travel);
        let changes = plan.replan(cx.now.utc, &mut Rounds(0), &mut cx.travel);
        let mut changed = core::mem::take(&mut extension.robots);
        changed.extend(changes.iter().filter_map(|change| change.to));
        let tried: SortedSet<&TaskId> = self.plan.auctioned().iter().collect();
        if changed.is_empty()
            && extension
                .homeless
                .iter()
                .any(|one| !tried.contains(&one.task.id()))
        {
            changed.extend(work.robot_ids().next()); // the search may make a place
        }
        self.search(
            &mut plan,
            snapshot,
            (changed, extension.tasks + changes.len()),
            was_draft,
            work,
            cx,
        );
        let size = plan.tasks().count();
        if work.len() > size && plan.schedules().any(|(_, schedule)| schedule.is_empty()) {
            plan.extend(&backlog, &mut cx.travel); // the search may have taken a robot's last task
        }

        let mut routes = plan.routes();
        let mended = self.limits.remove_closed_ways(&mut routes, work, facts, cx);
        let has_more = has_more_homeless || !mended.is_empty();
        self.search.stir(mended);
        self.pace = plan.pace().into();
        (self.plan, self.held) = (Plan::of(routes), work.held.clone());
        Rest {
            // To look at a task of the backlog takes about a tenth of what it takes to plan one.
            size: work.robots.len() + size + work.len() / 10,
            has_more,
            waits: !self.search.is_draft() && self.commit(&plan, &extension, work, facts, cx),
        }
    }

    /// Takes one step of search. The routes of the `changed` robots have got this many `new` tasks.
    fn search(
        &mut self,
        plan: &mut Replanner,
        mut snapshot: Snapshot,
        (mut changed, new): (SortedSet<RobotId>, usize),
        was_draft: bool,
        work: &Work<'_>,
        cx: &mut Context<'_>,
    ) {
        let (size, visits) = plan.tasks().fold((0, 0), |(tasks, visits), task| {
            (tasks + 1, visits + task.stops().len())
        });
        let rounds = rounds_for(plan, size, work, cx);
        if rounds == 0 {
            return self.search.keep_only(|_| false);
        }
        let newcomers: Vec<RobotId> = work
            .robot_ids()
            .filter(|robot| !self.plan.has_robot(*robot))
            .collect();
        let is_mostly_new = new * 2 > size || newcomers.len() * 2 > work.robots.len();
        changed.extend(newcomers);
        if is_mostly_new && !was_draft {
            self.search.begin_draft(changed.iter().copied());
        }
        self.search.stir(changed);
        let takes_part = |robot: &RobotId| {
            work.robots
                .binary_search_by_key(robot, |member| member.robot().id())
                .is_ok()
        };
        self.search.keep_only(takes_part);
        let tasks = (10 * if self.search.is_draft() { size } else { new }).clamp(GROUP.0, GROUP.1);
        snapshot.group = (tasks * visits / size.max(1)).max(tasks);
        plan.set_group(snapshot.group);
        self.search.step(plan, (new, rounds), snapshot, cx);
    }
}

/// Under traffic control, taking the task that a robot drives to costs its braking and turning. A critical task is not
/// kept from a nearer robot for that.
fn price_turns(plan: &mut Replanner, work: &Work<'_>, facts: &Facts) {
    let Some(division) = facts.floor.division() else {
        return;
    };
    for (robot, route) in plan.routes() {
        let is_own = |task: &TaskId| work.held.get(task) == Some(&robot);
        // A robot that has begun a task drives for that one.
        let moving = facts
            .members
            .get(robot)
            .filter(|member| member.activity() == Activity::Travelling && member.holds.iter().all(is_own));
        let first = route.into_iter().find(is_own).and_then(|task| facts.record(task));
        if let Some((member, first)) = moving.zip(first)
            && first.task.priority() != Priority::Critical
        {
            plan.set_under_way(first.task.id(), division.turning_way(), member.robot().speed());
        }
    }
}

/// Returns the rounds of search for every [`Effort::TASKS`] tasks, if the plan has `size` tasks.
fn rounds_for(plan: &Replanner, size: usize, work: &Work<'_>, cx: &Context<'_>) -> u64 {
    // Tasks that were chosen as the nearest of many leave little to gain.
    let usual = cx.config.limits.search.saturating_mul(size as u64);
    let usual = usual.div_ceil(work.len().max(size).max(1) as u64);
    let seconds = plan.pace() / work.robots.len().max(1) as f64;
    usual.min(((ROUNDS_A_SECOND * seconds) as u64).saturating_mul(Effort::TASKS as u64))
}

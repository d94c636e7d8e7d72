//! One revision of the plan: what is left of the routes is filled up from the backlog, searched, and committed.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::plan::Plan;

use super::Horizon;
use super::search::{Next, ROUNDS_A_SECOND};
use super::work::{LOOK, Work};
use crate::allocate::{Effort, Planning, Replanner, Snapshot};
use crate::computation::Running;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::message::Activity;
use crate::sorted::{SortedMap, SortedSet};
use crate::task::Priority;
use crate::travel::StandIns;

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
    pub(super) missed: Missed,
}

/// For each task, the robot that has come to own it and whether that has begun it, or `None` if the task is gone.
type Missed = SortedMap<TaskId, Option<(RobotId, bool)>>;

/// What the coordinator keeps while a revision is being computed.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Revision {
    /// What it began with, without the open tasks and the routes.
    snapshot: Snapshot,
    was_draft: bool,
    /// Whether the routes are filled, so that only the search is left.
    pub(super) is_filled: bool,
    /// The search that is to follow it, beside later revisions.
    aside: Option<Effort>,
    /// Who had which task when it began, and what has happened since.
    pub(super) held: SortedMap<TaskId, RobotId>,
    pub(super) missed: Missed,
}

impl Horizon {
    /// Begins to fill the routes.
    pub(super) fn begin(&mut self, work: &Work<'_>, cx: &mut Context<'_>) {
        let was_draft = self.search.is_draft();
        let (snapshot, backlog) = self.resume(work, cx);
        let revision = Revision {
            snapshot: Snapshot {
                robots: snapshot.robots.clone(),
                tasks: snapshot
                    .tasks
                    .iter()
                    .filter(|one| one.holder.is_some())
                    .cloned()
                    .collect(),
                routes: Vec::new(),
                ..snapshot
            },
            was_draft,
            is_filled: false,
            aside: None,
            held: work.held.clone(),
            missed: Missed::new(),
        };
        let is_paused = |robot| self.limits.is_paused(robot);
        let teams = self
            .teams
            .resume((&snapshot.robots, &backlog), is_paused, &self.peers, work, cx);
        let mut planning = Planning::new(
            snapshot,
            Some(backlog),
            StandIns::of(cx.travel.holdups().cloned()),
        );
        if let Some(teams) = teams {
            planning.begin_with(teams);
        }
        (self.revision, self.revising) = (Some(Box::new(revision)), Running::now(planning, cx.now.time));
    }

    /// The routes are filled: begins one step of search.
    pub(super) fn go_on(
        &mut self,
        mut revision: Box<Revision>,
        mut planning: Box<Planning>,
        work: &Work<'_>,
        cx: &mut Context<'_>,
    ) {
        price_turns(&mut planning.plan, work);
        let mut changed = core::mem::take(&mut planning.extension.robots);
        changed.extend(planning.changes.iter().filter_map(|change| change.to));
        let tried: SortedSet<&TaskId> = self.plan.auctioned().iter().collect();
        let mut homeless = planning.extension.homeless.iter();
        if changed.is_empty() && homeless.any(|one| !tried.contains(&one.task.id())) {
            changed.extend(work.robot_ids().next()); // the search may make a place
        }
        let new = planning.extension.tasks + planning.changes.len();
        match self.next_search(&mut planning.plan, &mut revision, (changed, new), work, cx) {
            Next::Within(search) => planning.then_search(search),
            Next::Aside(effort) => revision.aside = Some(effort),
            Next::Nothing => {}
        }
        if work.len() > planning.plan.tasks().count() {
            planning.then_refill();
        }
        revision.is_filled = true;
        (self.revision, self.revising) = (Some(revision), Running::now(planning, cx.now.time));
    }

    /// Commits the new plan.
    pub(super) fn finish(
        &mut self,
        revision: Revision,
        planning: &Planning,
        work: &Work<'_>,
        cx: &mut Context<'_>,
    ) -> Rest {
        let facts = work.facts;
        let (plan, size) = (&planning.plan, planning.plan.tasks().count());
        cx.travel.charge(LOOK * (6 * size) as u32);
        let mut routes = plan.routes();
        // With these robots taken, the teams that are left may find others.
        let has_new_teams = self.teams.take(&planning.sequence, &mut routes, facts, cx);
        // A robot may have been lost while the revision was computed.
        let planned = routes.len();
        routes.retain(|(robot, _)| work.has_robot(*robot));
        let has_lost = routes.len() < planned;
        let (mended, has_unchecked) = self.limits.remove_closed_ways(&mut routes, work, cx);
        let has_more = (planning.has_more_homeless && facts.sells())
            || has_new_teams
            || has_lost
            || has_unchecked
            || !mended.is_empty();
        self.search.stir(mended);
        self.pace = plan.pace().into();
        (self.plan, self.held) = (Plan::of(routes), revision.held);
        let waits = self.commit(planning, work, cx);
        if let Some(effort) = revision.aside {
            let mut snapshot = plan.update_snapshot(revision.snapshot);
            if effort.is_draft {
                snapshot.fix_first(&self.first_tasks(plan, facts));
            }
            self.search.begin_aside(snapshot, effort, cx);
        }
        Rest {
            // To look at a task of the backlog takes about a tenth of what it takes to plan one.
            size: work.robots.len() + size + work.len() / 10,
            has_more,
            waits,
            missed: revision.missed,
        }
    }

    /// Chooses the next step of search. The routes of the `changed` robots have got this many `new` tasks.
    fn next_search(
        &mut self,
        plan: &mut Replanner,
        revision: &mut Revision,
        (mut changed, new): (SortedSet<RobotId>, usize),
        work: &Work<'_>,
        cx: &mut Context<'_>,
    ) -> Next {
        let (size, visits) = plan.tasks().fold((0, 0), |(tasks, visits), task| {
            (tasks + 1, visits + task.stops().len())
        });
        let rounds = rounds_for(plan, size, work, cx);
        if rounds == 0 {
            self.search.keep_only(|_| false);
            return Next::Nothing;
        }
        let newcomers: Vec<RobotId> = work
            .robot_ids()
            .filter(|robot| !self.plan.has_robot(*robot))
            .collect();
        let is_mostly_new = new * 2 > size || newcomers.len() * 2 > work.robots.len();
        changed.extend(newcomers);
        if self.search.drop_outgrown(size) || (is_mostly_new && !revision.was_draft) {
            self.search.begin_draft(changed.iter().copied());
        }
        self.search.stir(changed);
        self.search.keep_only(|robot| work.has_robot(*robot));

        let new = self.search.count_new(new);
        let tasks = (10 * if self.search.is_draft() { size } else { new }).clamp(GROUP.0, GROUP.1);
        revision.snapshot.group = (tasks * visits / size.max(1)).max(tasks);
        plan.set_group(revision.snapshot.group);
        self.search.next(plan, (new, rounds), cx)
    }
}

/// Under traffic control, taking the task that a robot drives to costs its braking and turning. A critical task is not
/// kept from a nearer robot for that.
fn price_turns(plan: &mut Replanner, work: &Work<'_>) {
    let facts = work.facts;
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

//! A plan for the tasks that have not begun, as many as the robots have room for.
//!
//! It is made anew when something has changed: there are new tasks, robots came or went, or one has nothing left to do.
//! Each time it begins with what was planned before, so it stays as it is but for what gets better. What follows from it
//! depends on the strategy:
//!
//! | | |
//! |---|---|
//! | tasks are given by plan | robots get what is planned for them, and give back what is planned for others; what they refuse, and teams, are auctioned |
//! | robots bid or choose | each robot is [told](super::advise) its part |

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::time::Duration;

use super::energy::when_free;
use super::fleet::Fleet;
use super::scheduler::{Pending, robots_of};
use super::tasks::Row;
use super::timers::Timer;
use crate::allocate::search::Rounds;
use crate::allocate::{Effort, Replanner, RobotInPlan, Routes, Snapshot, TaskInPlan};
use crate::config::{Config, Scheduling};
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::ledger::Phase;
use crate::membership::Member;
use crate::task::Task;
use crate::time::Time;

/// So many visits are searched together. A larger plan is searched in steps, one group of near robots in each.
pub(super) const GROUP: usize = 500;
/// The size of these groups where a large plan is only mended.
const SMALL_GROUP: usize = 150;
/// One step adds so many new tasks for each robot at most, or one [`GROUP`].
const NEW_PER_ROBOT: usize = 12;
/// The pause between two steps. In it the coordinator answers heartbeats, so that no lease runs out.
pub(super) const STEP: Duration = Duration::from_millis(20);
/// A robot may always have so many tasks.
const LEAST_ROOM: usize = 2;

/// What has to happen for robots to have what is planned for them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Move {
    /// This robot is to get a task that nobody has.
    Give(TaskId, RobotId),
    /// This robot is to give back a task that it has under this epoch.
    Return(TaskId, RobotId, Epoch),
}

/// Who has a task.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Holder {
    pub(super) robot: RobotId,
    /// Under which epoch that robot owns it, if that is known.
    pub(super) owned: Option<Epoch>,
}

/// What there is to plan.
#[derive(Debug, Default)]
pub(super) struct Work {
    /// The robots that take part.
    pub(super) robots: Vec<RobotId>,
    /// Tasks that robots have, and that others may get instead.
    pub(super) held: BTreeMap<TaskId, Holder>,
    /// Tasks that nobody has: those of teams first, then the most urgent, and what is for later last.
    pub(super) open: Vec<TaskId>,
}

impl Work {
    fn tasks(&self) -> impl Iterator<Item = TaskId> + '_ {
        self.held.keys().chain(&self.open).copied()
    }

    pub(super) fn len(&self) -> usize {
        self.held.len() + self.open.len()
    }

    /// How many tasks a robot may have: more than the average, by the fleet's settings.
    fn room(&self, fleet: &Fleet, cx: &Context<'_>) -> usize {
        let (config, robots) = (cx.config, self.robots.len());
        let average = (self.len() as f64 / robots.max(1) as f64).max(fleet.expected_tasks(robots, cx));
        let room = libm::ceil(average * config.room.0) as usize;
        room.max(LEAST_ROOM).min(config.limits.plan)
    }
}

/// The plan, as it was made last.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Planner {
    /// The tasks of each robot, in order.
    parts: Routes,
    /// Open tasks for which a plan had no place, with the time of the last attempt.
    left_out: BTreeMap<TaskId, Time>,
    /// The search that a scheduler is doing.
    pending: Option<Pending>,
    /// The robots around which the search has yet to look.
    unsearched: BTreeSet<RobotId>,
    /// The robots that have yet to be searched before a mostly new plan is told.
    draft: BTreeSet<RobotId>,
    /// Where tasks are given by plan: the earliest time for the next step.
    rests_until: Time,
    /// How many robots the first plan had, while more may join.
    early: Option<usize>,
}

impl Planner {
    /// Whether the plan is mostly new, and too rough to be told yet.
    pub(super) fn is_draft(&self) -> bool {
        !self.draft.is_empty()
    }

    /// Whether further steps of search are to come.
    pub(super) fn is_unfinished(&self) -> bool {
        self.is_draft() || !self.unsearched.is_empty() || self.pending.is_some()
    }

    /// Whether a scheduler is searching this plan.
    pub(super) fn awaits_scheduler(&self, fleet: &Fleet, now: Time) -> bool {
        self.pending
            .as_ref()
            .is_some_and(|pending| fleet.scheduler.is_busy_with(pending, now))
    }

    /// Drops the steps that are still to come.
    pub(super) fn stop_searching(&mut self) {
        (self.draft, self.unsearched, self.pending) = Default::default();
    }

    /// The next steps are to search around these robots.
    pub(super) fn stir(&mut self, robots: impl IntoIterator<Item = RobotId>) {
        self.unsearched.extend(robots);
    }

    pub(super) fn parts(&self) -> &[(RobotId, Vec<TaskId>)] {
        &self.parts
    }

    /// Forgets what is not to be planned any more.
    pub(super) fn forget_others(&mut self, work: &Work) {
        let tasks: BTreeSet<TaskId> = work.tasks().collect();
        for (_, part) in &mut self.parts {
            part.retain(|task| tasks.contains(task));
        }
    }

    /// Returns the robots of `work` that the plan does not have.
    pub(super) fn newcomers(&self, work: &Work) -> Vec<RobotId> {
        let is_new = |robot: &RobotId| {
            self.parts
                .binary_search_by_key(robot, |(known, _)| *known)
                .is_err()
        };
        work.robots.iter().copied().filter(is_new).collect()
    }

    /// Whether robots have come or gone since, or an open task has no robot.
    pub(super) fn is_outdated(&self, work: &Work) -> bool {
        let robots = self.parts.iter().map(|(robot, _)| robot);
        let planned = robots_of(&self.parts);
        !robots.eq(&work.robots) || work.open.iter().any(|task| !planned.contains_key(task))
    }

    /// Returns the open tasks that the next plan has room and time for, and how many of them are new.
    fn admit(&self, work: &Work, fleet: &Fleet, cx: &Context<'_>) -> (Vec<TaskId>, usize) {
        let is_for_later = |task: &TaskId| fleet.is_for_later(*task, cx.now.utc);
        let most = work.robots.len() * work.room(fleet, cx);
        // What robots have for later takes no room from what can begin now.
        let for_now = work.held.keys().filter(|task| !is_for_later(task)).count();
        let (mut room_now, mut room_later) =
            (most.saturating_sub(for_now), most.saturating_sub(work.held.len()));
        let most_new = GROUP.max(work.robots.len() * NEW_PER_ROBOT);
        let (planned, retried, mut room_new) = (robots_of(&self.parts), self.to_retry(), most_new);
        let admitted = work.open.iter().copied().filter(|task| {
            // Tasks that no robot can do must not take the room of the tasks behind them.
            if self.left_out.contains_key(task) {
                return retried.contains(task);
            }
            let (later, new) = (is_for_later(task), !planned.contains_key(task));
            let has_room = if later { room_later > 0 } else { room_now > 0 };
            let fits = has_room && (!new || room_new > 0);
            room_new -= usize::from(fits && new);
            room_now -= usize::from(fits && !later);
            room_later = room_later.saturating_sub(usize::from(fits));
            fits
        });
        (admitted.collect(), most_new - room_new)
    }

    /// Returns one [`GROUP`] of the tasks that were left out. They take turns.
    fn to_retry(&self) -> BTreeSet<TaskId> {
        let mut tasks: Vec<_> = self
            .left_out
            .iter()
            .map(|(task, tried)| (*tried, *task))
            .collect();
        tasks.sort_unstable();
        tasks.into_iter().take(GROUP).map(|(_, task)| task).collect()
    }

    /// Notes which of the tasks that were `admitted` have no place in `plan`.
    fn note_left_out(&mut self, plan: &Replanner, admitted: &[TaskId], work: &Work, now: Time) {
        if !self.left_out.is_empty() {
            let mut untried: BTreeSet<&TaskId> = work.open.iter().collect();
            for task in admitted {
                untried.remove(task);
            }
            self.left_out.retain(|task, _| untried.contains(task));
        }
        // A team is planned as a whole, so its tasks cannot take turns.
        let alone = plan.waiting().filter(|task| task.team().is_empty());
        self.left_out.extend(alone.map(|task| (task.id(), now)));
    }

    /// Plans anew where tasks are given by plan, and tells what follows.
    pub(super) fn steer(&mut self, fleet: &mut Fleet, cx: &mut Context<'_>) -> Vec<Move> {
        let now = cx.now.time;
        if !fleet.gives_by_plan(cx.config) {
            return Vec::new();
        }
        if !fleet.may_award(now) || now < fleet.gives_from {
            return Vec::new(); // former leases may run, or robots are still joining
        }
        if self.is_draft() && self.awaits_scheduler(fleet, now) && now >= self.rests_until {
            self.rests_until = now + STEP;
        }
        // Many timers may ring close together. In a large fleet, each plan takes a while.
        if now < self.rests_until {
            fleet.timers.set(self.rests_until, Timer::Gather);
            return Vec::new();
        }
        let work = Work {
            robots: fleet.planned_robots(cx.config),
            held: fleet.held(&fleet.claimed(), |task| fleet.is_planned(task, cx.config)),
            open: fleet.open_by_plan(cx),
        };
        self.stir(core::mem::take(&mut fleet.stirred));
        if now < fleet.complete_from {
            self.early.get_or_insert(work.robots.len());
        } else if self.early.take().is_some_and(|early| early < work.robots.len()) {
            // A plan that was mended for each late robot is worse than one for all.
            self.draft.extend(&work.robots);
        }
        let plan = self.plan(&work, true, fleet, cx);
        if self.is_draft() {
            self.rests_until = now + STEP;
            fleet.timers.set(self.rests_until, Timer::Gather);
            return Vec::new();
        }
        self.rests_until = now + if work.len() > GROUP { cx.config.retry } else { STEP };
        if self.is_unfinished() || self.awaits_return(&work.held) {
            fleet.timers.repeat(now + cx.config.retry, Timer::Gather);
        }
        fleet.put_off(&plan, &work.held, cx);
        let (mut moves, postponed) = (self.moves(&work.held), fleet.postponed(&self.parts, cx));
        moves.retain(|step| !matches!(step, Move::Give(task, _) if postponed.contains(task)));
        if now < fleet.complete_from {
            // Most of a route would have to be given back for the robots that are still joining.
            let firsts: BTreeSet<&TaskId> = self.parts.iter().filter_map(|(_, part)| part.first()).collect();
            moves.retain(|step| !matches!(step, Move::Give(task, _) if !firsts.contains(task)));
        }
        moves
    }

    /// Gives new tasks to robots. If it `searches`, it then takes one step of search where something has changed.
    pub(super) fn plan(
        &mut self,
        work: &Work,
        searches: bool,
        fleet: &mut Fleet,
        cx: &mut Context<'_>,
    ) -> Replanner {
        let was_draft = self.is_draft();
        if let Some(pending) = self
            .pending
            .take_if(|pending| !fleet.scheduler.is_busy_with(pending, cx.now.time))
        {
            let unsearched = fleet.scheduler.finish(pending, &mut self.parts);
            self.draft.retain(|robot| unsearched.contains(robot));
            self.stir(unsearched);
        }
        let (open, new) = self.admit(work, fleet, cx);
        if new * 2 > work.held.len() + open.len() && !was_draft {
            self.draft = work.robots.iter().copied().collect();
        }
        let mut plan = self.snapshot(work, &open, fleet, cx).into_plan(cx.travel);
        let changes = plan.replan(cx.now.utc, &mut Rounds(0), cx.travel);
        self.stir(changes.iter().filter_map(|change| change.to));
        if new > 0 && self.unsearched.is_empty() {
            // The auction found no place for the new tasks, but the search may make one.
            self.stir(work.robots.first().copied());
        }
        for robots in [&mut self.draft, &mut self.unsearched] {
            robots.retain(|robot| searches && work.robots.binary_search(robot).is_ok());
        }
        let effort = Effort {
            rounds: cx.config.limits.search,
            new,
            is_draft: self.is_draft(),
            times: 1,
        };
        let has_scheduler = fleet.scheduler.patience.is_some();
        if !has_scheduler {
            self.search_step(&mut plan, effort, cx);
        }
        self.parts = plan.routes();
        self.note_left_out(&plan, &open, work, cx.now.time);
        let has = |task, robot| work.held.get(&task).is_some_and(|holder| holder.robot == robot);
        let mended = fleet.remove_closed_ways(&mut self.parts, has, cx);
        self.stir(mended);
        if has_scheduler && self.pending.is_none() && self.is_unfinished() {
            let snapshot = self.snapshot(work, &open, fleet, cx);
            let unsearched = &core::mem::take(&mut self.unsearched) | &self.draft;
            self.pending = Some(fleet.scheduler.request(snapshot, unsearched, effort, cx));
        }
        plan
    }

    /// Searches one group of robots.
    fn search_step(&mut self, plan: &mut Replanner, effort: Effort, cx: &mut Context<'_>) {
        let Some(middle) = self.draft.first().or(self.unsearched.first()).copied() else {
            return;
        };
        for robot in plan.search_around(middle, effort, cx.travel) {
            self.draft.remove(&robot);
            self.unsearched.remove(&robot);
        }
    }

    /// Returns the present plan, with the held tasks and the `open` ones.
    fn snapshot(&self, work: &Work, open: &[TaskId], fleet: &Fleet, cx: &mut Context<'_>) -> Snapshot {
        let waiting = fleet.waiting_for_teams();
        let robots = work.robots.iter().zip(self.rooms(work, open, fleet, cx));
        let robots = robots.filter_map(|(robot, room)| {
            let member = fleet.members.get(*robot)?;
            let free = fleet.start_of(member, |task| work.held.contains_key(task), cx);
            let docks = cx.config.docks_of(member.robot());
            Some(RobotInPlan {
                robot: when_free(member.robot(), free, &docks, cx),
                free,
                docks,
                waits_for_team: waiting.contains(robot),
                room,
            })
        });
        let robots = robots.collect();
        let tasks = work.held.keys().chain(open).filter_map(|task| {
            let record = fleet.record(*task)?;
            let mut barred = fleet.barred(*task, cx.now.time);
            let holder = work.held.get(task).map(|holder| holder.robot);
            barred.extend(
                fleet
                    .without_way(*task, cx.now.time)
                    .filter(|robot| Some(*robot) != holder),
            );
            if holder.is_some() && fleet.tasks.get(*task).is_some_and(Row::stays) {
                barred.extend(work.robots.iter().filter(|robot| Some(**robot) != holder));
            }
            Some(TaskInPlan {
                // A plan needs no name and no actions, and a scheduler may be of an earlier build.
                task: Task::without_details(&record.task),
                standing: cx.scheme.standing(&record.task, record.submitted, cx.now.utc),
                bound: fleet.is_bound(*task),
                holder,
                barred,
            })
        });
        let is_mended = !self.is_draft() && work.len() > GROUP;
        Snapshot {
            now: cx.now.utc,
            objective: cx.config.objective.breaking_ties(),
            group: if is_mended { SMALL_GROUP } else { GROUP },
            robots,
            tasks: tasks.collect(),
            routes: self.parts.clone(),
        }
    }

    /// Returns how many tasks each robot of `work` may get.
    fn rooms(&self, work: &Work, open: &[TaskId], fleet: &Fleet, cx: &Context<'_>) -> Vec<usize> {
        let room = work.room(fleet, cx);
        let mut has = BTreeMap::<RobotId, (usize, bool)>::new();
        for (task, holder) in &work.held {
            let later = fleet.is_for_later(*task, cx.now.utc);
            let (tasks, yields) = has.entry(holder.robot).or_default();
            (*tasks, *yields) = (*tasks + 1, *yields || later);
        }
        // The average falls as work gets done. That is no reason to cut a planned route short, but a new robot is.
        let stay: BTreeSet<&TaskId> = work.held.keys().chain(open).collect();
        let kept = if self.newcomers(work).is_empty() {
            &self.parts[..]
        } else {
            &[]
        };
        let length = |part: &[TaskId]| part.iter().filter(|task| stay.contains(task)).count();
        let planned: BTreeMap<RobotId, usize> =
            kept.iter().map(|(robot, part)| (*robot, length(part))).collect();
        let room_of = |robot: &RobotId| {
            let room = room
                .max(planned.get(robot).copied().unwrap_or(0))
                .min(cx.config.limits.plan);
            let (tasks, yields) = has.get(robot).copied().unwrap_or_default();
            // What a robot has already it may keep, however few tasks are left. What it has for later makes room for more.
            room.max(tasks + usize::from(yields))
        };
        work.robots.iter().map(room_of).collect()
    }

    /// This robot took a task, whatever was planned. Whether it was planned for another one.
    pub(super) fn took(&mut self, task: TaskId, robot: RobotId) -> bool {
        let own = self.parts.binary_search_by_key(&robot, |(known, _)| *known);
        if own.is_ok_and(|place| self.parts[place].1.contains(&task)) {
            return false;
        }
        let mut changed = false;
        for (other, tasks) in &mut self.parts {
            let has = tasks.contains(&task);
            match *other == robot {
                true if !has => tasks.push(task),
                false if has => tasks.retain(|planned| *planned != task),
                _ => continue,
            }
            changed = true;
        }
        changed
    }

    /// Whether a robot still has a task that is planned for another one. The request to give it back may be lost, and
    /// cannot be made before the robot owns the task.
    pub(super) fn awaits_return(&self, held: &BTreeMap<TaskId, Holder>) -> bool {
        self.parts.iter().any(|(robot, tasks)| {
            tasks
                .iter()
                .filter_map(|task| held.get(task))
                .any(|holder| holder.robot != *robot)
        })
    }

    pub(super) fn moves(&self, held: &BTreeMap<TaskId, Holder>) -> Vec<Move> {
        let mut moves = Vec::new();
        for (robot, tasks) in &self.parts {
            for task in tasks {
                match held.get(task) {
                    None => moves.push(Move::Give(*task, *robot)),
                    Some(Holder {
                        robot: holder,
                        owned: Some(epoch),
                    }) if holder != robot => {
                        moves.push(Move::Return(*task, *holder, *epoch));
                    }
                    Some(_) => {}
                }
            }
        }
        moves
    }
}

impl Fleet {
    /// Whether tasks are given by plan. Where robots choose for themselves, they are not given at all.
    pub(super) fn gives_by_plan(&self, config: &Config) -> bool {
        config.scheduling == Scheduling::PlanBased && !self.strategy.robots_choose()
    }

    /// Whether a task is given by plan, and not to the lowest bidder.
    pub(super) fn is_planned(&self, task: TaskId, config: &Config) -> bool {
        let by_bids = |row: &Row| row.by_bids;
        self.gives_by_plan(config) && !self.is_bound(task) && !self.tasks.get(task).is_some_and(by_bids)
    }

    /// A robot has come, or has nothing left to do: perhaps there is a better plan.
    pub(super) fn plan_soon(&mut self, robot: RobotId, cx: &Context<'_>) {
        if self.gives_by_plan(cx.config) {
            self.stirred.insert(robot);
            self.timers.set(cx.now.time + cx.config.gather, Timer::Gather);
        } else if self.advises_bidders(cx.config) {
            self.stirred.insert(robot);
            self.advise_soon(cx);
        }
    }

    /// What is still queued is planned later: there was no room for it, or it could not be given to anybody yet.
    pub(super) fn look_at_queue_again(&mut self, cx: &Context<'_>) {
        if self.gives_by_plan(cx.config) && !self.tasks.queue().is_empty() {
            let soon = self.gives_from.max(cx.now.time + cx.config.retry);
            self.timers.repeat(soon, Timer::Gather);
        }
    }

    /// The robots that take part in the plan.
    pub(super) fn planned_robots(&self, config: &Config) -> Vec<RobotId> {
        let robots = self.working().map(|member| member.robot().id());
        robots.take(config.limits.robots).collect()
    }

    /// What the plan gives to no robot is offered again later.
    fn put_off(&mut self, plan: &Replanner, held: &BTreeMap<TaskId, Holder>, cx: &mut Context<'_>) {
        let left = plan.waiting().map(Task::id);
        for task in left.filter(|task| !held.contains_key(task)) {
            let reasons = plan.reasons(task, cx.travel).into_iter();
            let declined = reasons.filter_map(|(robot, reason)| Some((robot, reason?)));
            let declined = declined.chain(self.unable(task, cx.now.time)).collect();
            self.tasks.dequeue(task);
            self.unsold(task, declined, cx);
        }
    }

    /// The tasks that robots have, or are to have, and that may go to others: those of `planned` on which work has not
    /// begun.
    pub(super) fn held(
        &self,
        claimed: &BTreeMap<TaskId, RobotId>,
        planned: impl Fn(TaskId) -> bool,
    ) -> BTreeMap<TaskId, Holder> {
        let held = self.tasks.iter().filter_map(|(task, row)| {
            let robot = row.robot().or_else(|| claimed.get(&task).copied())?;
            let owned = row.owner().map(|(_, epoch)| epoch);
            let record = self.record(task)?;
            let begun = matches!(record.state.phase, Phase::Running(_));
            // Others wait for the robots of a team.
            let movable = !begun && record.task.team().is_empty() && planned(task);
            let there = self.members.get(robot).is_some_and(Member::is_alive);
            (movable && there && self.services.serves(robot)).then_some((task, Holder { robot, owned }))
        });
        held.collect()
    }

    /// The tasks that nobody has, the most urgent first.
    fn open_by_plan(&self, cx: &Context<'_>) -> Vec<TaskId> {
        let queue = self.tasks.queue().iter();
        let queue = queue.filter(|(task, _)| self.is_planned(**task, cx.config) && self.is_for_sale(**task));
        let weigh = |(task, since): (&TaskId, &Time)| {
            let later = self.is_for_later(*task, cx.now.utc);
            (later, Reverse(self.urgency(*task, cx)), *since, *task)
        };
        let mut open: Vec<_> = queue.map(weigh).collect();
        open.sort_unstable();
        open.into_iter().map(|(_, _, _, task)| task).collect()
    }
}

//! The coordinator keeps up a plan for the whole fleet, and tells every robot its part of that plan.
//!
//! | who is told | when | what robots do with it |
//! |---|---|---|
//! | all, where tasks are auctioned | when their part changes | they [bid](crate::message::Message::Bids) as if they had the rest of it |
//! | those with the least work, in a backlog | before its next tasks are announced | the same |
//! | all, where robots choose in cells | also with each heartbeat | they choose what they are advised to do |
//! | those that do not hear who leads | also with each heartbeat | the same |
//!
//! It is advice: the witnesses still grant each task, and a robot that hears no advice goes by what it knows itself.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::ops::RangeInclusive;

use super::fleet::{Fleet, ROLL_CALL};
use super::plan::{GROUP, Holder, Move, Planner, STEP, Work};
use super::scheduler::robots_of;
use super::tasks::Row;
use super::timers::Timer;
use crate::allocate::Routes;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::membership::Member;
use crate::message::Message;
use crate::output::Reopened;
use crate::regime::Strategy;
use crate::time::Time;
use crate::transport::Class;

/// A new part with so many tasks for sale is sent several times. A robot that misses its part bids too low for the
/// tasks of all others, before the next heartbeat can mend that.
const WORTH_COPIES: usize = 4;
const COPIES: usize = 4;

/// With more robots and tasks than this a plan would keep the coordinator too long from what is urgent: bids have to do alone.
const MOST: usize = 6_000;
/// Beyond one [`GROUP`], bidders get a plan only with so many tasks for each robot. With fewer, routes are too short to
/// repay the search. With more, the search takes too long.
const TASKS_PER_ROBOT: RangeInclusive<usize> = 4..=12;
/// The time that a plan takes grows with the square of the robots and tasks, and so does the pause after it, from this number
/// on. Beyond one [`GROUP`], both grow linearly.
const FEW: usize = 100;

/// The plan, and what of it was told.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Advisor {
    planner: Planner,
    /// What robots had when it was made.
    held: BTreeMap<TaskId, Holder>,
    told: BTreeMap<RobotId, Vec<TaskId>>,
    /// When all are told again.
    next: Time,
    /// Since when all robots are to be told.
    since: Option<Time>,
}

impl Advisor {
    /// Whether a mostly new plan is being searched, and robots do not know their parts yet.
    pub(super) fn is_drafting(&self) -> bool {
        self.planner.is_draft()
    }

    /// The routes of the plan. None if the robots are told no plan.
    pub(super) fn routes(&self) -> &[(RobotId, Vec<TaskId>)] {
        if self.told.is_empty() {
            &[]
        } else {
            self.planner.parts()
        }
    }

    /// Plans anew, and tells each robot what it should do next.
    pub(super) fn advise(&mut self, fleet: &mut Fleet, cx: &mut Context<'_>) {
        fleet.replans = false;
        if !fleet.may_advise(cx.config) {
            return self.planner.stop_searching();
        }
        let now = cx.now.time;
        let bidders = fleet.advises_bidders(cx.config);
        let (due, lasts) = (now >= self.next, !bidders || !fleet.adrift.is_empty());
        if due && lasts {
            self.repeat_later(fleet, cx);
        }
        let few = is_worth_a_plan(fleet.members.len(), fleet.tasks.len());
        let advises = (bidders && few) || fleet.strategy == Strategy::Hybrid;
        let to_all = advises && fleet.may_award(now);
        let waits = match bidders {
            true => to_all && fleet.is_joining(cx),
            false => self.calls_the_roll(to_all, cx),
        };
        if !to_all && fleet.adrift.is_empty() {
            let told = core::mem::take(&mut self.told);
            if bidders && !few {
                take_back(told, cx);
            }
            return self.planner.stop_searching();
        }
        if waits {
            return;
        }
        let work = fleet.to_be_advised(to_all, cx);
        if bidders {
            self.count_outbid(&work, fleet);
            let size = (work.len() + work.robots.len()) as f64 / FEW as f64;
            fleet.plans_from = now
                + cx.config
                    .retry
                    .mul_f64((size * size.min(GROUP as f64 / FEW as f64)).max(1.0));
        }
        self.plan(&work, to_all, fleet, cx);
        if self.planner.is_draft() {
            self.held = work.held;
            return fleet.timers.set(now + STEP, Timer::Advise);
        }
        if self.planner.is_unfinished() {
            fleet.advise_soon(cx);
        }
        for step in self.planner.moves(&work.held) {
            if let Move::Return(task, robot, epoch) = step {
                fleet.call_back(task, robot, epoch, cx);
            }
        }
        self.held = work.held;
        let is_free = |member: &Member| member.holds.is_empty();
        let is_idle = |robot| fleet.members.get(robot).is_some_and(is_free);
        let parts = self.planner.parts();
        let mut without = parts.iter().filter(|(_, tasks)| tasks.is_empty());
        let idle = without.any(|(robot, _)| is_idle(*robot));
        let told = core::mem::take(&mut self.told);
        let mut sells = false;
        for (robot, tasks) in parts {
            let again = !bidders || fleet.adrift.contains(robot);
            // Bids fit the plan only if robots know their part: they are told again until they have what is for sale.
            let unsold = tasks
                .iter()
                .filter(|task| bidders && !self.held.contains_key(task))
                .count();
            let is_news = told.get(robot) != Some(tasks);
            sells |= unsold > 0;
            let copies = match is_news && unsold >= WORTH_COPIES {
                true => COPIES,
                false => usize::from(is_news || due && (again || unsold > 0)),
            };
            for _ in 0..copies {
                tell(*robot, tasks.clone(), idle, cx);
            }
        }
        let planned: BTreeMap<RobotId, Vec<TaskId>> = parts.iter().cloned().collect();
        fleet.note_planned(parts);
        let is_left_out = |(robot, _): &(RobotId, _)| bidders && !planned.contains_key(robot);
        take_back(told.into_iter().filter(is_left_out), cx);
        self.told = planned;
        if due && !lasts && (sells || self.planner.awaits_return(&self.held)) {
            self.repeat_later(fleet, cx);
        }
    }

    /// A backlog has no plan. Instead robots are told the `routes` for which its next tasks were picked. Otherwise busy
    /// robots would outbid an idle one for the first task of its route, again and again.
    pub(super) fn advise_on_backlog(&self, routes: Routes, fleet: &mut Fleet, cx: &mut Context<'_>) {
        if !fleet.advises_bidders(cx.config) {
            return;
        }
        let has_no_part = |(robot, _): &(RobotId, _)| self.told.get(robot).is_none_or(Vec::is_empty);
        for (robot, mut tasks) in routes.into_iter().filter(has_no_part) {
            tasks.truncate(cx.config.limits.plan);
            for task in &tasks {
                if let Some(row) = fleet.tasks.get_mut(*task) {
                    row.planned = Some(robot);
                }
            }
            tell(robot, tasks, false, cx);
        }
    }

    /// Robots are told again with the next heartbeat.
    fn repeat_later(&mut self, fleet: &mut Fleet, cx: &Context<'_>) {
        self.next = cx.now.time + cx.config.heartbeat;
        fleet.timers.set(self.next, Timer::Advise);
    }

    /// Whether this robot had the task already when the plan was made, and has not won it back since.
    fn had(&self, task: TaskId, holder: Holder) -> bool {
        self.held.get(&task).is_some_and(|had| {
            had.robot == holder.robot && (had.owned.is_none() || had.owned == holder.owned)
        })
    }

    /// Counts for each task how often bids have given it to another robot than the plan.
    fn count_outbid(&self, work: &Work, fleet: &mut Fleet) {
        let planned = robots_of(self.planner.parts());
        for (task, holder) in &work.held {
            if let (Some(row), Some(planned)) = (fleet.tasks.get_mut(*task), planned.get(task))
                && !self.had(*task, *holder)
                && *planned != holder.robot
                && row.planned == Some(*planned)
            {
                row.outbid += 1;
            }
        }
    }

    /// Whether it is still being heard who is there: a plan for the few that are heard first would be a poor one for all.
    fn calls_the_roll(&mut self, to_all: bool, cx: &Context<'_>) -> bool {
        let (now, since) = (cx.now.time, self.since.filter(|_| to_all));
        self.since = since.or_else(|| to_all.then_some(now));
        let begun = |since: Time| since + cx.config.heartbeat * ROLL_CALL <= now;
        !self.since.is_none_or(begun)
    }

    /// Brings the plan up to date, and searches for a better one if something has changed. For the few that only do not
    /// hear who leads the auction is good enough.
    fn plan(&mut self, work: &Work, to_all: bool, fleet: &mut Fleet, cx: &mut Context<'_>) {
        if work.robots.is_empty() {
            self.planner = Planner::default();
            return;
        }
        let mut outdated = self.planner.is_outdated(work);
        for (task, holder) in &work.held {
            if !self.had(*task, *holder) && self.planner.took(*task, holder.robot) {
                self.planner.stir([holder.robot]);
            }
        }
        self.planner.forget_others(work);
        let barred = |(robot, tasks): &(RobotId, Vec<TaskId>)| {
            let mut tasks = tasks.iter();
            tasks.any(|task| fleet.is_barred(*task, *robot, cx.now.time))
        };
        outdated |= self.planner.parts().iter().any(barred);
        self.planner.stir(core::mem::take(&mut fleet.stirred));
        self.planner.stir(self.planner.newcomers(work));
        let is_due = match self.planner.awaits_scheduler(fleet, cx.now.time) {
            true => outdated && !self.planner.is_draft(),
            false => outdated || self.planner.is_unfinished(),
        };
        if is_due {
            self.planner.plan(work, to_all, fleet, cx);
        }
    }
}

/// Whether so many robots that bid for so many tasks get a plan.
fn is_worth_a_plan(robots: usize, tasks: usize) -> bool {
    let size = robots + tasks;
    size <= GROUP || (size <= MOST && TASKS_PER_ROBOT.contains(&tasks.div_ceil(robots.max(1))))
}

/// Tells a robot its part of the plan, and whether some robot has nothing to do.
fn tell(robot: RobotId, tasks: Vec<TaskId>, idle: bool, cx: &mut Context<'_>) {
    cx.out
        .send(robot.node(), Class::Control, Message::Advice { tasks, idle });
}

/// There is no plan any more for these robots: they forget the parts that they were told.
fn take_back(told: impl IntoIterator<Item = (RobotId, Vec<TaskId>)>, cx: &mut Context<'_>) {
    for (robot, _) in told.into_iter().filter(|(_, tasks)| !tasks.is_empty()) {
        tell(robot, Vec::new(), false, cx);
    }
}

impl Fleet {
    /// What robots that choose for themselves could do: all of them, or those that do not hear who leads.
    fn to_be_advised(&self, all: bool, cx: &Context<'_>) -> Work {
        let claimed = self.claimed();
        let has_taker = |row: &Row| row.offer().is_some() || row.taker().is_some();
        let open = self.tasks.iter().filter(|(_, row)| !has_taker(row));
        let open = open.map(|(task, _)| task).filter(|task| self.is_free(*task));
        let open = open.filter(|task| !claimed.contains_key(task));
        // Teams come as a whole, however many tasks there are.
        let weigh = |task: TaskId| {
            (
                self.team_of(task).is_empty(),
                self.is_for_later(task, cx.now.utc),
                Reverse(self.urgency(task, cx)),
                task,
            )
        };
        let mut open: Vec<_> = open.map(weigh).collect();
        open.sort_unstable();
        let mut robots = self.planned_robots(cx.config);
        robots.retain(|robot| all || self.adrift.contains(robot));
        Work {
            robots,
            open: open.into_iter().map(|(_, _, _, task)| task).collect(),
            held: match all {
                true => self.held(&claimed, |_| true),
                false => BTreeMap::new(),
            },
        }
    }

    /// Whether robots that began together are still joining. Then there is a plan when they are there.
    fn is_joining(&mut self, cx: &Context<'_>) -> bool {
        let joining = cx.now.time < self.complete_from;
        if joining {
            self.timers.set(self.complete_from, Timer::Advise);
        }
        joining
    }

    /// Notes for which robot each task is planned, but for tasks for which robots are bidding.
    fn note_planned(&mut self, parts: &[(RobotId, Vec<TaskId>)]) {
        for (robot, tasks) in parts {
            for task in tasks {
                if let Some(row) = self.tasks.get_mut(*task).filter(|row| row.lot().is_none()) {
                    self.relists |= row.planned.replace(*robot) != Some(*robot);
                }
            }
        }
    }

    /// By the plan another robot is to do a task: the one that owns it under this epoch is to give it back.
    pub(super) fn call_back(&mut self, task: TaskId, robot: RobotId, epoch: Epoch, cx: &mut Context<'_>) {
        if let Some(row) = self.tasks.get_mut(task) {
            row.why = Some(Reopened::Replanned);
        }
        let message = Message::Return { task, epoch };
        cx.out.send(robot.node(), Class::Control, message);
    }
}

//! The rolling horizon: one plan for the tasks that matter most, of which each robot gets its next few.
//!
//! Each revision keeps the routes of the last one, fills them up from all open tasks by urgency and nearness, and
//! searches for better routes. Its work depends on the number of robots, and only a little on how many tasks wait.
//! A revision that does not fit into one call goes on in the next ones, and the last plan holds meanwhile.
//! This file decides when the plan is revised. What becomes of a [`Plan`] is up to [delivery](super::delivery).

mod arrivals;
mod commit;
mod limits;
mod peers;
mod plan;
mod resume;
mod revise;

mod scheduler;
mod search;
mod start;
mod teams;
mod work;

use alloc::boxed::Box;
use core::time::Duration;

use ordered_float::OrderedFloat;

use arrivals::Arrivals;
use limits::Limits;
use peers::Peers;
pub(super) use plan::Plan;
use revise::{Rest, Revision};

use search::Search;
use teams::Teams;
use work::Work;

use crate::allocate::{PlanReply, Planning};
use crate::computation::{Lendable, Running};
use crate::config::Config;
use crate::context::Context;
use crate::coordinator::facts::Facts;
use crate::coordinator::market::Market;
use crate::ids::{RobotId, TaskId};
use crate::ledger::TaskRecord;
use crate::sorted::SortedMap;
use crate::standing::Standing;
use crate::time::Time;

/// The shortest pause between two revisions. In it the coordinator answers heartbeats, so that no lease runs out. From 5
/// to 100 ms, routes hardly differ.
const PAUSE: Duration = Duration::from_millis(20);
/// In a plan that is too large for one search, the pause is as long again for each further batch of this many tasks.
/// That leaves time for other work. From 25 to 400, routes hardly differ. From 100 on, the revisions of a large backlog
/// slow its awards.
const TASKS_PER_PAUSE: usize = 50;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Horizon {
    plan: Plan,
    /// Who had which task when the plan was made.
    held: SortedMap<TaskId, RobotId>,
    /// The mean seconds of a planned task, with the way to it.
    pace: OrderedFloat<f64>,
    /// The edition of the holdups on the ways that the plan was made with.
    ways: u64,
    peers: Peers,
    arrivals: Arrivals,
    limits: Limits,
    search: Search,
    teams: Teams,
    /// The revision that has begun, and its computation.
    revision: Option<Box<Revision>>,
    revising: Running<Planning>,
    /// When the plan was revised, until when only urgent tasks bring about another revision, and when the next one is.
    revised: Time,
    backoff_until: Time,
    due: Option<Time>,
}

/// What changes the plan.
impl Horizon {
    /// The plan is out of date.
    pub(crate) fn revise_soon(&mut self, facts: &Facts, cx: &Context<'_>) {
        self.revise_from(self.backoff_until, facts, cx);
    }

    fn revise_from(&mut self, earliest: Time, facts: &Facts, cx: &Context<'_>) {
        if facts.plans_for_any(cx.now.time) || self.plan != Plan::default() {
            // The other half is for the advice, which is to arrive before the lots.
            self.revise_by(earliest.max(cx.now.time + cx.config.gather / 2));
        }
    }

    fn revise_by(&mut self, time: Time) {
        self.due = Some(self.due.map_or(time, |due| due.min(time)));
    }

    /// The revision that is due waits until this time, unless there is news before.
    pub(crate) const fn put_off(&mut self, until: Time) {
        self.due = Some(until);
    }

    /// A robot has come, is late, or needs tasks: perhaps there is a better plan around it.
    pub(crate) fn stir(&mut self, robot: RobotId, facts: &Facts, cx: &Context<'_>) {
        if facts.plans_for(robot, cx.now.time) {
            self.search.stir([robot]);
        }
        self.revise_soon(facts, cx);
    }

    /// A robot was heard, or is lost.
    pub(crate) fn see_robot(&mut self, robot: RobotId, facts: &Facts, cx: &Context<'_>) {
        let Some(member) = facts.members.get(robot) else {
            return;
        };
        let takes_part = facts.takes_work(robot, member) && facts.plans_for(robot, cx.now.time);
        // Time alone changes what a robot may do: a pause ends, or its battery fills.
        let is_stale = takes_part
            && self.revised + cx.config.reoffer <= cx.now.time
            && facts.tasks.len() > member.holds.len()
            && member
                .holds
                .iter()
                .all(|task| facts.is_for_later(*task, cx.now.utc));
        if takes_part != self.plan.has_robot(robot) || is_stale {
            self.revise_soon(facts, cx);
        }
    }

    /// A task was submitted.
    pub(crate) fn see_arrival(&mut self, cx: &Context<'_>) {
        self.arrivals.note(cx.now.time, cx.config);
    }

    /// A task is open. Returns `true` if the plan has called it back, and so knows already who is to have it.
    pub(crate) fn see_open(&mut self, task: TaskId, facts: &Facts, cx: &Context<'_>) -> bool {
        let (holder, planned) = (self.held.remove(&task), self.plan.robot_of(task));
        if let Some(revision) = &mut self.revision {
            revision.held.remove(&task);
        }
        let is_called_back = holder.is_some() && planned.is_some() && holder != planned;
        if !is_called_back {
            let is_urgent = |record: &TaskRecord| self.peers.standing(record, facts, cx).haste() > 0.0;
            let earliest = match facts.record(task).is_some_and(is_urgent) {
                true => self.backoff_until.min(self.revised + cx.config.retry),
                false => self.backoff_until,
            };
            self.revise_from(earliest, facts, cx);
        }
        is_called_back
    }

    /// A robot owns a task, and perhaps has begun it.
    pub(crate) fn see_owner(
        &mut self,
        task: TaskId,
        robot: RobotId,
        has_begun: bool,
        facts: &Facts,
        cx: &Context<'_>,
    ) {
        if let Some(revision) = &mut self.revision {
            revision.missed.insert(task, Some((robot, has_begun)));
        }
        let was_known = self.knows_holder(task, robot);
        match self.plan.robot_of(task) {
            Some(planned) if planned != robot && (has_begun || !was_known) => self.stir(planned, facts, cx),
            // The robot may now be ready for its next team.
            _ if has_begun && self.plan.kept().contains(&robot) => self.revise_soon(facts, cx),
            None if !has_begun && !was_known && facts.plans_for_all(cx.now.time) => {
                self.revise_soon(facts, cx)
            }
            _ => {}
        }
    }

    /// A task has ended, is paused, or went unsold.
    pub(crate) fn see_gone(&mut self, task: TaskId, facts: &Facts, cx: &Context<'_>) {
        if let Some(revision) = &mut self.revision {
            revision.missed.insert(task, None);
        }
        self.held.remove(&task);
        if let Some(robot) = self.plan.remove(task) {
            self.stir(robot, facts, cx);
        }
    }

    /// A robot has declined a task of its route. The plan does not know enough of it, and gives it no more for a while.
    pub(crate) fn see_decline(&mut self, robot: RobotId, facts: &Facts, cx: &Context<'_>) {
        self.limits.pause(robot, cx.now.time + cx.config.reoffer);
        self.revise_soon(facts, cx);
    }

    pub(crate) const fn use_scheduler(&mut self, patience: Option<Duration>) {
        self.search.use_scheduler(patience);
    }

    pub(crate) fn handle_reply(&mut self, reply: PlanReply) {
        if self.search.receive(reply) {
            self.revise_by(self.revised + PAUSE);
        }
    }
}

/// The plan.
impl Horizon {
    pub(crate) const fn plan(&self) -> &Plan {
        &self.plan
    }

    /// Whether the plan has seen this task, and has it wait.
    pub(crate) fn keeps_waiting(&self, task: TaskId, facts: &Facts, now: Time, config: &Config) -> bool {
        let is_about_to_plan =
            self.revision.is_some() || self.due.is_some_and(|due| due <= now + config.gather);
        !is_about_to_plan && !self.search.is_draft() && !self.plan.is_due(task) && facts.plans_for_all(now)
    }

    /// Whether the plan knows that `robot` has a task.
    pub(super) fn knows_holder(&self, task: TaskId, robot: RobotId) -> bool {
        self.held.get(&task) == Some(&robot)
    }

    /// Whether teams count on `robot` to do this task next.
    pub(super) fn is_promised(&self, task: TaskId, robot: RobotId, cx: &Context<'_>) -> bool {
        self.teams.is_promised(task, robot, cx.now.utc)
    }

    /// The standing with which a task is planned and sold.
    pub(crate) fn standing(&self, record: &TaskRecord, facts: &Facts, cx: &Context<'_>) -> Standing {
        self.peers.standing(record, facts, cx)
    }

    /// Returns the standing of a task that robots claim by themselves, if it is more urgent in the plan than they would work out.
    pub(crate) fn raised(&self, task: TaskId, facts: &Facts, cx: &Context<'_>) -> Option<Standing> {
        if facts.sells() {
            return None;
        }
        let record = facts.record(task)?;
        let standing = self.standing(record, facts, cx);
        (standing.urgency > cx.scheme.urgency(&record.task, record.submitted, cx.now.utc)).then_some(standing)
    }

    pub(crate) fn next_timeout(&self) -> Option<Time> {
        let own = match &self.revising {
            Running::Idle => self.due,
            Running::Away(_, deadline) => Some(*deadline),
            // Robots get no awards from a revision until it ends, so the leader finishes it before it resumes a search.
            here => return here.due(),
        };
        own.into_iter().chain(self.search.next_timeout()).min()
    }

    /// Whether the next [`step`](Self::step) begins a revision.
    pub(crate) fn is_revision_due(&self, now: Time) -> bool {
        self.revision.is_none() && self.due.is_some_and(|due| due <= now)
    }

    /// Does a slice of what is due. Returns whether there is a new plan to deliver.
    pub(crate) fn step(&mut self, facts: &Facts, market: &Market, cx: &mut Context<'_>) -> bool {
        let now = cx.now.time;
        if self.next_timeout().is_none_or(|due| now < due) {
            return false;
        }
        if !facts.plans_for_any(now) || (cx.allocator.is_some() && facts.sells()) {
            (self.plan, self.held, self.revision, self.revising, self.due) = Default::default();
            self.search.stop();
            self.teams = Teams::default();
            return true;
        }
        if self.revising.is_away() {
            self.revising.advance(now, &mut cx.travel);
        }
        if self.revising.is_idle() && self.revision.take().is_some() {
            // The job was never given back.
            self.revise_by(now);
        }
        let mut work = None;
        if self.is_revision_due(now) {
            self.due = Some(facts.complete_from(cx.config)).filter(|from| now < *from);
            if self.due.is_some() {
                return false;
            }
            // News during the revision will be due as if it had ended now, and had been as large as the last one.
            (self.revised, self.backoff_until) = (now, now + self.backoff_until.since(self.revised));
            self.begin(work.insert(Work::of(facts, market, cx)), cx);
        } else if self.revising.is_idle() || self.revising.is_away() {
            if self.search.advance(cx) {
                self.revise_by(self.revised + PAUSE);
            }
            return false;
        }
        while let Some(planning) = self.revising.poll(now, &mut cx.travel)
            && let Some(revision) = self.revision.take()
        {
            let work = work.get_or_insert_with(|| Work::of(facts, market, cx));
            if revision.is_filled {
                let rest = self.finish(*revision, &planning, work, cx);
                self.follow_up(rest, work, cx);
                return true;
            }
            self.go_on(revision, planning, work, cx);
        }
        false
    }

    /// A revision has ended. Decides when the next one is, and takes in the news that it has missed.
    fn follow_up(&mut self, rest: Rest, work: &Work<'_>, cx: &Context<'_>) {
        let now = cx.now.time;
        let (reply, searches_on) = (self.search.awaits_reply(now), self.search.has_next_step(now));
        let further = rest.size.saturating_sub(revise::GROUP.0) / TASKS_PER_PAUSE;
        let pause = match self.search.is_draft() && searches_on {
            true => PAUSE,
            false => (PAUSE * (1 + further as u32)).min(cx.config.reoffer),
        };
        let news = self.due.map(|due| due + now.since(self.revised));
        (self.revised, self.backoff_until) = (now, now + pause);
        let again = (rest.has_more || searches_on).then_some(self.backoff_until);
        let looks_again = rest.waits.then(|| now + cx.config.heartbeat);
        // With its release a task passes those that are less urgent.
        let releases = work.open.iter().filter_map(|record| record.task.release());
        let release = releases.filter(|release| *release > cx.now.utc).min();
        let release = release.map(|release| self.backoff_until.max(now + release.since(cx.now.utc)));
        self.due = [news, reply, again, looks_again, release]
            .into_iter()
            .flatten()
            .min();
        for (task, news) in rest.missed {
            match news {
                Some((robot, has_begun)) => self.see_owner(task, robot, has_begun, work.facts, cx),
                None => self.see_gone(task, work.facts, cx),
            }
        }
    }

    pub(crate) fn computations(&mut self) -> impl Iterator<Item = &mut dyn Lendable> {
        let all = core::iter::once(&mut self.revising).chain(self.search.running());
        all.map(|running| running as &mut dyn Lendable)
    }
}

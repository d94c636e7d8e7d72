//! The order in which the robot does its tasks: its schedule, and which task each job of the schedule is.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::time::Duration;

use crate::allocate::Cluster;
use crate::allocate::search::Rounds;
use crate::config::Config;
use crate::context::Context;
use crate::holdup::Holdups;
use crate::ids::TaskId;
use crate::load::Load;
use crate::place::Place;
use crate::robot::{Battery, Robot};
use crate::schedule::{Chargers, Job, Planned, Quote, SPARE, Schedule, Start};
use crate::sorted::{Sort, SortedMap};
use crate::standing::Standing;
use crate::time::UtcTime;

/// Rounds of search for a better order, for each task.
const ROUNDS: u64 = 20;
/// A round takes time with the square of the tasks. So a plan with more tasks than this gets fewer rounds, and takes no
/// longer. Each new task continues the search.
const LONG: u64 = 10;
/// A robot plans to be at its first stop at least this long before it can begin there.
const LEAD: Duration = Duration::from_secs(5);
/// A robot that is early stops when this much of its drive is left, so that others can use the stop meanwhile.
const ASIDE: Duration = Duration::from_secs(5);
/// The share of a charge that may be lost to the rounding of sums.
const ROUNDING: f64 = 1e-6;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Plan {
    schedule: Schedule,
    /// The tasks of the schedule, by the numbers used there.
    keys: SortedMap<u32, TaskId>,
    next_key: u32,
    /// Those with which the ways of the schedule were measured.
    holdups: Option<Arc<Holdups>>,
    /// Whether a task has come since the last search for a better order.
    has_grown: bool,
    /// Whether a task has left the plan. Another one that was on the way to that task may now make more urgent ones wait.
    has_shrunk: bool,
}

impl Plan {
    pub(super) fn new(robot: &Robot, config: &Config) -> Self {
        let start = Start::new(robot.pose().place, UtcTime::default());
        Plan {
            schedule: Schedule::new(robot, config.objective.breaking_ties(), start),
            keys: SortedMap::new(),
            next_key: 0,
            holdups: None,
            has_grown: false,
            has_shrunk: false,
        }
    }

    pub(super) const fn schedule(&self) -> &Schedule {
        &self.schedule
    }

    /// A number for a task that may come into the plan.
    pub(super) const fn new_key(&mut self) -> u32 {
        let key = self.next_key;
        self.next_key = self.next_key.wrapping_add(1);
        key
    }

    pub(super) fn task_of(&self, key: u32) -> Option<TaskId> {
        self.keys.get(&key).copied()
    }

    fn key_of(&self, task: TaskId) -> Option<u32> {
        self.keys.iter().find(|(_, id)| **id == task).map(|(key, _)| *key)
    }

    pub(super) fn visits(&self) -> impl Iterator<Item = (TaskId, Planned)> + '_ {
        self.schedule
            .visits()
            .filter_map(|visit| Some((self.task_of(visit.key)?, visit)))
    }

    pub(super) fn next_task(&self) -> Option<TaskId> {
        self.task_of(self.schedule.visits().next()?.key)
    }

    /// The tasks that can no longer meet their deadlines.
    pub(super) fn missed(&self) -> impl Iterator<Item = TaskId> {
        self.schedule.missed().filter_map(|key| self.task_of(key))
    }

    /// Whether the battery and `allowance` joules do not last for all tasks and the way to a charger.
    pub(super) fn strands(&self, allowance: f64, cx: &mut Context<'_>) -> bool {
        // Half of the spare time may pass. Otherwise a robot would give back a task a moment after it took it.
        let spare = |battery: &Battery| battery.energy(0.0, SPARE / 2.0) + battery.joules() * ROUNDING;
        let spare = self.schedule.battery().map_or(0.0, spare);
        self.schedule.strands(allowance + spare, &mut cx.travel)
    }

    /// The last task, if the plan [strands](Self::strands) the robot.
    pub(super) fn beyond_battery(&self, allowance: f64, cx: &mut Context<'_>) -> Option<TaskId> {
        let last = self.task_of(self.schedule.keys().last()?)?;
        self.strands(allowance, cx).then_some(last)
    }

    /// The drive to the first stop, and the wait there until the release and until its `team` is due.
    fn approach(&self, team: Option<UtcTime>) -> Option<(Duration, Duration)> {
        let first = self.schedule.visits().next()?;
        let begin = first.begin.max(team.unwrap_or(first.begin));
        Some((
            first.arrive.since(self.schedule.start().at),
            begin.since(first.arrive),
        ))
    }

    /// Whether the robot would wait for long at its first stop if it set out now. It allows for a drive that takes twice as
    /// long as planned.
    pub(super) fn is_early(&self, team: Option<UtcTime>) -> bool {
        self.approach(team)
            .is_some_and(|(drive, wait)| wait > drive.saturating_add(LEAD))
    }

    /// Whether the robot is near its first stop, and has used so little of that allowance that it should wait aside.
    pub(super) fn should_wait_aside(&self, team: Option<UtcTime>) -> bool {
        // The second `LEAD` keeps a robot from stopping just after it has set out.
        self.approach(team)
            .is_some_and(|(drive, wait)| drive <= ASIDE && wait > ASIDE + 2 * LEAD)
    }

    /// How long the work at the next stop of `task` is planned to take.
    pub(super) fn next_work_of(&self, task: TaskId) -> Duration {
        let next = self.visits().find(|(other, _)| *other == task);
        next.map_or(Duration::ZERO, |(_, visit)| visit.end.since(visit.begin))
    }

    /// Puts a task where its price was computed. Returns the tasks that it displaces.
    pub(super) fn add(&mut self, task: TaskId, job: &Job, quote: Quote) -> Vec<TaskId> {
        let displaced = quote
            .displaced
            .iter()
            .filter_map(|key| self.task_of(*key))
            .collect();
        self.keys.insert(job.key(), task);
        self.schedule.accept(job, quote);
        self.has_grown = true;
        displaced
    }

    /// Puts what is left of a begun task first. No other task may have begun. Returns `false` if there is no way.
    pub(super) fn add_begun(&mut self, task: TaskId, job: &Job, cx: &mut Context<'_>) -> bool {
        let others = self.schedule.jobs();
        let jobs: Vec<&Job> = [job].into_iter().chain(&others).collect();
        let Some(schedule) = self.schedule.rebuilt(&jobs, &mut cx.travel) else {
            return false;
        };
        self.schedule = schedule;
        self.schedule.begin();
        self.keys.insert(job.key(), task);
        true
    }

    /// Takes out a task that the body is through with.
    pub(super) fn close(&mut self, task: TaskId, cx: &mut Context<'_>) {
        if let Some(key) = self.key_of(task) {
            self.keys.remove(&key);
            self.schedule.abandon(key, Load::ZERO, &mut cx.travel);
        }
    }

    /// Takes out a task before its turn has ended.
    pub(super) fn abandon(&mut self, task: TaskId, cx: &mut Context<'_>) {
        self.close(task, cx);
        self.has_shrunk = true;
    }

    pub(super) fn set_battery(&mut self, battery: Option<Battery>) {
        self.schedule.set_battery(battery);
    }

    /// Measures the ways anew if the floor holds robots up otherwise than before.
    pub(super) fn follow_holdups(&mut self, cx: &mut Context<'_>) {
        if cx.travel.copy_holdups_into(&mut self.holdups) {
            self.schedule.remeasure(&mut cx.travel);
        }
    }

    pub(super) fn set_slowness(&mut self, factor: f64) {
        self.schedule.set_slowness(factor);
    }

    pub(super) fn set_speed(&mut self, speed: f64) {
        self.schedule.set_speed(speed);
    }

    pub(super) fn set_chargers(&mut self, docks: &[Place], chargers: Option<Chargers>) {
        self.schedule.set_docks(docks);
        self.schedule.set_chargers(chargers);
    }

    /// Lets the schedule begin at this place and time, with this load.
    pub(super) fn restart(&mut self, place: Place, at: UtcTime, load: Load, cx: &mut Context<'_>) {
        if !self.schedule.restart(Start { place, at, load }, &mut cx.travel) {
            let start = self.schedule.start();
            self.schedule.restart(Start { load, ..start }, &mut cx.travel);
        }
    }

    /// Where and when the schedule begins, if its first stop is one of `task`, at which work has `begun`.
    pub(super) fn start_of_work(
        &self,
        task: TaskId,
        begun: UtcTime,
        now: UtcTime,
    ) -> Option<(Place, UtcTime)> {
        let first = self
            .schedule
            .visits()
            .next()
            .filter(|first| self.task_of(first.key) == Some(task))?;
        // Work that takes longer than planned ends now at the earliest. The caller adds what more it expects.
        Some((first.place, begun.max(now - first.end.since(first.begin))))
    }

    /// Work on `task` has begun. Takes out what was planned before it and could not begin because it was not granted,
    /// and returns that, the more urgent first.
    pub(super) fn begin(&mut self, task: TaskId, cx: &mut Context<'_>) -> Vec<Job> {
        let own = self.key_of(task);
        let before: Vec<u32> = self.schedule.keys().take_while(|key| Some(*key) != own).collect();
        let out = before
            .iter()
            .filter_map(|key| self.schedule.remove(*key, &mut cx.travel));
        let mut out: Vec<Job> = out.collect();
        self.schedule.begin();
        out.order_by_key(|job| Reverse(job.urgency()));
        out
    }

    /// Puts `task` before the begun one, if it is more urgent and displaces no other.
    pub(super) fn interrupt_for(&mut self, task: TaskId, cx: &mut Context<'_>) {
        let mut trial = self.schedule.clone();
        if let Some(job) = self
            .key_of(task)
            .and_then(|key| trial.remove(key, &mut cx.travel))
            && let Some(quote) = trial.quote_breaking_off(&job, cx.now.utc, &mut cx.travel)
            && quote.displaced.is_empty()
        {
            trial.accept(&job, quote);
            self.schedule = trial;
        }
    }

    /// The work at the first stop is finished.
    pub(super) fn complete(&mut self, now: UtcTime) {
        self.schedule.complete(now);
    }

    /// Takes out the first job, if it has not begun and would make more urgent ones wait.
    pub(super) fn take_out_blocker(&mut self, cx: &mut Context<'_>) -> Option<Job> {
        let first = self.schedule.keys().next()?;
        let is_in_the_way = self.schedule.first_is_in_the_way(&mut cx.travel);
        is_in_the_way.then(|| self.schedule.remove(first, &mut cx.travel))?
    }

    /// Takes out a task that has not begun and is less urgent than `standing`. Returns its job with that standing.
    pub(super) fn take_out_to_raise(
        &mut self,
        task: TaskId,
        standing: &Standing,
        cx: &mut Context<'_>,
    ) -> Option<Job> {
        let key = self.key_of(task)?;
        let is_lower = |job: &Job| job.key() == key && job.urgency() < standing.urgency;
        self.schedule.jobs().iter().any(is_lower).then_some(())?;
        let mut job = self.schedule.remove(key, &mut cx.travel)?;
        (job.urgency, job.weight, job.haste) = (
            standing.urgency,
            standing.weight().into(),
            standing.haste().into(),
        );
        self.has_shrunk = true;
        Some(job)
    }

    /// Takes out a task that has not begun. Returns its job without this many of the first `stops`.
    pub(super) fn take_out_to_shorten(
        &mut self,
        task: TaskId,
        stops: u32,
        cx: &mut Context<'_>,
    ) -> Option<Job> {
        let job = self.schedule.remove(self.key_of(task)?, &mut cx.travel)?;
        self.has_shrunk = true;
        job.without_first(stops as usize)
    }

    /// The urgency with which `task` is planned.
    #[cfg(feature = "sim")]
    pub(super) fn urgency_of(&self, task: TaskId) -> Option<crate::standing::Urgency> {
        let key = self.key_of(task)?;
        self.schedule
            .jobs()
            .iter()
            .find(|job| job.key() == key)
            .map(Job::urgency)
    }

    /// Plans a job anew that was taken out. Returns its task if it fits nowhere.
    pub(super) fn put_back(&mut self, job: &Job, cx: &mut Context<'_>) -> Option<TaskId> {
        let Ok(place) = self.schedule.best_insertion(job, &mut cx.travel) else {
            return self.task_of(job.key());
        };
        self.schedule.insert(job, &place);
        None
    }

    /// Whether a task has come since the last call, and there is more than one order for the tasks.
    pub(super) fn take_growth(&mut self) -> bool {
        core::mem::take(&mut self.has_grown) && self.schedule.not_begun() >= 2
    }

    /// Whether a task was abandoned since the last call.
    pub(super) fn take_loss(&mut self) -> bool {
        core::mem::take(&mut self.has_shrunk)
    }

    /// Looks for a better order of what has not begun. There must be such a task.
    pub(super) fn improve(&mut self, cx: &mut Context<'_>) {
        let cluster = Cluster {
            schedules: alloc::vec![&self.schedule],
            waiting: Vec::new(),
            able: &|_, _| true,
            room: &|_| usize::MAX,
            objective: self.schedule.objective(),
            stay: &|_| 0.0,
            seed: 0,
            warm: true,
        };
        let tasks = self.schedule.not_begun() as u64;
        let rounds = (ROUNDS * tasks).min(ROUNDS * LONG.pow(3) / tasks.pow(2));
        let (better, work) = cluster.improve(&mut Rounds(rounds), &mut cx.travel);
        cx.travel.charge(work);
        if let Some(schedule) = better.and_then(|mut schedules| schedules.pop()) {
            self.schedule = schedule;
        }
    }
}

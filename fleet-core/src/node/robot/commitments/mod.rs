//! The robot's commitments: what it may have done for tasks, and what it carries.
//!
//! The robot writes each change into its journal, and repeats it until a majority of the witnesses has stored it. A
//! commitment from a journal or from one witness may be out of date. So the robot neither changes nor follows it before
//! a majority has answered.

mod hand_over;
mod outcome;
mod own;
mod witnesses;

use alloc::string::ToString;
use alloc::sync::Arc;
use alloc::vec::Vec;

use self::own::{Own, Stage};
use super::tasks::{Held, Tasks};
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::commitment::WorkReport;
use crate::ledger::{Commitment, Entry};
use crate::load::Load;
use crate::message::{Forfeit, News, Refusal};
use crate::place::Place;
use crate::planted::{self, Bug};
use crate::quorum::Quorum;
use crate::sorted::SortedSet;
use crate::task::{Assurance, OnLoss, Task};
use crate::time::{Repeat, Time};

/// A robot with this many commitments that wait takes no task that needs another one.
const WAITING: usize = 8;
/// This many commitments that are over are kept, for witnesses that are behind.
const OVER: usize = 4;
const IN_DOUBT: &str = "it restarted during the work at a stop";

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Commitments {
    robot: RobotId,
    boot: u32,
    own: Vec<Own>,
    /// The number of the latest change, and the witnesses that have stored it.
    ask: u32,
    stored_by: SortedSet<NodeId>,
    /// The witnesses of earlier builds, which keep no commitments.
    earlier: SortedSet<NodeId>,
    next_send: Repeat,
}

/// Starting, and how things stand.
impl Commitments {
    pub(super) fn new(robot: RobotId, boot: u32) -> Self {
        Commitments {
            robot,
            boot,
            ask: 1,
            next_send: Repeat::at(Time::NEVER),
            ..Commitments::default()
        }
    }

    /// For a robot that begins anew. Another process may have worked under its name meanwhile.
    pub(super) fn anew(&self, boot: u32) -> Self {
        let mut anew = Commitments { boot, ..self.clone() };
        for own in &mut anew.own {
            (own.is_held, own.is_confirmed) = (false, false);
        }
        anew.ask_anew();
        anew
    }

    pub(super) fn recover(&mut self, entries: &[Entry]) {
        for entry in entries {
            if let Entry::Commitment(commitment) = entry {
                self.join(commitment);
                self.trim(Own::is_over);
            }
        }
        self.ask_anew();
    }

    pub(super) fn memory(&self) -> impl Iterator<Item = Entry> + '_ {
        let shared = self.own.iter().filter(|own| own.is_shared);
        shared.map(|own| Entry::Commitment(own.commitment.clone().into()))
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Commitment> {
        let open = self.own.iter().filter(|own| !own.is_over());
        open.map(|own| &own.commitment)
    }

    pub(super) const fn due(&self) -> Time {
        self.next_send.next()
    }

    /// What the robot carries before its next stop. A load that it may carry takes its room too.
    pub(super) fn aboard(&self) -> Load {
        let load = |own: &Own| match own.is_held {
            true => own.commitment.report.load,
            false if planted::is(Bug::ForgetLoad) && own.commitment.task().is_some() => Load::ZERO,
            false => own.commitment.load(),
        };
        self.own.iter().map(load).fold(Load::ZERO, |sum, load| sum + load)
    }

    /// Whether the robot must not begin `task` at its first stop: it has begun it before, too much waits, or the task
    /// would put down a load that is not its own.
    pub(super) fn forbid(&self, task: &Task) -> bool {
        let waiting = || self.own.iter().filter(|own| own.waits());
        let has_begun = waiting().any(|own| own.commitment.task() == Some(task.id()));
        (has_begun && !planted::is(Bug::ForgetLoad))
            || (waiting().count() >= WAITING && Commitment::is_needed_for(task))
            || self.lacks_load_for(task)
    }

    /// The tasks that the robot has begun and does not claim, for a witness that has lost its memory.
    pub(super) fn waiting(&self) -> impl Iterator<Item = (&Arc<Task>, Epoch)> {
        let waiting = self
            .own
            .iter()
            .filter(|own| own.waits() && !own.commitment.is_released);
        waiting.filter_map(|own| Some((own.task.as_ref()?, own.commitment.report.epoch)))
    }

    /// Returns the position of the commitment if `other` has told something new of it.
    fn join(&mut self, other: &Commitment) -> Option<usize> {
        if other.robot() != self.robot || !other.is_valid() {
            return None;
        }
        let Some(index) = self.own.iter().position(|own| own.commitment.key == other.key) else {
            let has_room = self.own.len() < Commitment::PER_ROBOT;
            self.own.extend(has_room.then(|| Own::new(other.clone())));
            return has_room.then(|| self.own.len() - 1);
        };
        let own = &mut self.own[index];
        if other.report.version > own.commitment.report.version {
            (own.is_confirmed, own.stage) = (false, Stage::Unknown);
        }
        // Where a witness has last heard the robot is no news to the robot.
        let seen = own.commitment.seen;
        own.commitment
            .join(&Commitment {
                seen,
                ..other.clone()
            })
            .then_some(index)
    }

    fn held(&self, task: TaskId) -> Option<usize> {
        let is_it = |own: &Own| own.is_held && own.commitment.task() == Some(task);
        self.own.iter().position(is_it)
    }

    fn is_stored(&self, quorum: &Quorum) -> bool {
        quorum.is_majority(|node| self.stored_by.contains(&node) || self.earlier.contains(&node))
    }

    pub(in crate::node::robot) fn ask_anew(&mut self) {
        self.ask = self.ask.checked_add(1).unwrap_or(1);
        self.stored_by.clear();
        if !self.own.is_empty() {
            self.next_send = Repeat::default();
        }
    }

    fn save(&mut self, index: usize, cx: &mut Context<'_>) {
        let own = &mut self.own[index];
        own.is_noted = !own.is_shared && own.is_over();
        if own.is_shared {
            cx.out.store(Entry::Commitment(own.commitment.clone().into()));
            self.ask_anew();
        }
    }

    fn change(
        &mut self,
        index: usize,
        here: Place,
        cx: &mut Context<'_>,
        change: impl FnOnce(&mut WorkReport),
    ) {
        let own = &mut self.own[index];
        let mut report = own.commitment.report.clone();
        change(&mut report);
        report.bars &= !own.can_hand_over(&report);
        let commitment = &mut own.commitment;
        if report == commitment.report {
            return;
        }
        let (boot, number) = report.version;
        report.version = (boot.max(self.boot), number.saturating_add(1));
        commitment.report = report;
        commitment.seen = (commitment.seen.0.max(cx.now.utc), here);
        self.save(index, cx);
    }

    fn add(&mut self, task: Option<TaskId>, is_shared: bool, here: Place, cx: &Context<'_>) -> usize {
        let commitment = Commitment {
            key: (task, self.robot, cx.now.utc),
            report: WorkReport {
                version: (self.boot, self.ask),
                epoch: Epoch::ZERO,
                stops_done: 0,
                load: Load::ZERO,
                work: None,
                bars: false,
                left: None,
            },
            seen: (cx.now.utc, here),
            is_released: false,
            is_cleared: false,
            first_stop: 0,
        };
        // Within one reading of the calendar, a commitment can end and the next one begin.
        self.own.retain(|own| own.commitment.key != commitment.key);
        self.own.push(Own {
            is_shared,
            is_confirmed: true,
            stage: Stage::NotBegun,
            is_untouched: true,
            ..Own::new(commitment)
        });
        self.own.len() - 1
    }

    /// Forgets the earliest of those that `may_go`.
    fn trim(&mut self, may_go: fn(&Own) -> bool) {
        let mut excess = self
            .own
            .iter()
            .filter(|own| may_go(own))
            .count()
            .saturating_sub(OVER);
        self.own.retain(|own| {
            let goes = excess > 0 && may_go(own);
            excess -= usize::from(goes);
            !goes
        });
    }
}

/// Work on a task.
impl Commitments {
    /// Announces the work at the next stop of `held`. Returns whether the work may begin.
    pub(super) fn commit(
        &mut self,
        held: &Held,
        stops_by_itself: bool,
        (here, quorum): (Place, &Quorum),
        cx: &mut Context<'_>,
    ) -> bool {
        let task = held.task();
        let is_exclusive = task.assurance() == Assurance::Exclusive;
        let (stops_done, is_needed) = (held.finished(), Commitment::is_needed_for(task));
        // Each change lifts the bar again as far as another robot could go on.
        let bars = is_exclusive && (task.on_loss() != OnLoss::Retry || !stops_by_itself);
        let index = match self.held(task.id()) {
            Some(index) => index,
            None if !is_needed && (stops_by_itself || !is_exclusive) => return true,
            None => {
                let is_shared = !quorum.is_majority(|node| self.earlier.contains(&node));
                let index = self.add(Some(task.id()), is_shared, here, cx);
                let commitment = &mut self.own[index].commitment;
                (commitment.first_stop, commitment.report.stops_done) = (stops_done, stops_done);
                if Commitment::is_unloading(task) {
                    self.take_over_load(index, task.id(), here, cx);
                }
                index
            }
        };
        let own = &mut self.own[index];
        (own.is_held, own.task, own.has_watchdog) = (true, Some(task.clone()), stops_by_itself);
        if own.commitment.report.work.is_none() {
            own.stage = Stage::NotBegun;
        }
        self.change(index, here, cx, |report| {
            (report.epoch, report.stops_done, report.left) = (held.epoch(), stops_done, None);
            report.work = task.stops().get(stops_done as usize).map(|stop| stop.load);
            report.bars |= bars;
        });
        !is_exclusive || self.is_stored(quorum) || planted::is(Bug::ActBeforeCommit)
    }

    /// The body begins the work that was announced.
    pub(super) fn begin(&mut self, task: TaskId) {
        if let Some(index) = self.held(task) {
            (self.own[index].stage, self.own[index].is_untouched) = (Stage::Begun, false);
        }
    }

    /// Takes back announced work that the body has not begun, unless it is for the task `in_hand`. After a restart,
    /// nobody would know that it has not begun. Returns the tasks for which this was the first work.
    pub(super) fn withdraw(
        &mut self,
        in_hand: Option<TaskId>,
        here: Place,
        cx: &mut Context<'_>,
    ) -> Vec<TaskId> {
        let is_put_off = |own: &Own| {
            let is_announced = own.stage == Stage::NotBegun && own.commitment.report.work.is_some();
            own.is_held && is_announced && own.commitment.task() != in_hand
        };
        let mut untouched = Vec::new();
        while let Some(index) = self.own.iter().position(is_put_off) {
            let own = &self.own[index];
            if let Some(task) = own.commitment.task()
                && own.is_only_announced()
            {
                self.leave(task, News::Forfeited(Forfeit::Forgotten), None, here, cx);
                untouched.push(task);
            } else {
                self.change(index, here, cx, |report| report.work = None);
            }
        }
        untouched
    }

    /// If the body has begun a pick, a drop or an action for `task` and has not reported its end, the epoch and the stop.
    pub(super) fn open_stop(&self, task: TaskId) -> Option<(Epoch, u32)> {
        let report = &self.own[self.open(task)?].commitment.report;
        Some((report.epoch, report.stops_done))
    }

    fn open(&self, task: TaskId) -> Option<usize> {
        self.own.iter().position(|own| {
            // The robot may have the task again, after people have cleared what its earlier attempt left.
            let is_open = own.stage == Stage::Begun && !own.commitment.is_cleared;
            own.commitment.task() == Some(task) && is_open && own.has_open_effect()
        })
    }

    /// The body has finished its work at a stop. If that was the last one, returns the task and its epoch.
    pub(super) fn end_stop(
        &mut self,
        task: TaskId,
        here: Place,
        cx: &mut Context<'_>,
    ) -> Option<(Arc<Task>, Epoch)> {
        let index = self.held(task).or_else(|| self.open(task))?;
        self.end_work(index, here, cx)
    }

    fn end_work(&mut self, index: usize, here: Place, cx: &mut Context<'_>) -> Option<(Arc<Task>, Epoch)> {
        let own = &mut self.own[index];
        let (content, report) = (own.task.clone()?, &own.commitment.report);
        let (epoch, load) = (report.epoch, report.load + report.work.unwrap_or_default());
        let is_last = report.stops_done as usize + 1 >= content.stops().len();
        (own.stage, own.is_held) = (Stage::NotBegun, own.is_held && !is_last);
        let is_shared = own.is_shared;
        self.change(index, here, cx, |report| {
            (report.stops_done, report.load, report.work) = (report.stops_done + 1, load, None);
            if is_last {
                (report.load, report.left) = (Load::ZERO, Some(News::Done));
            }
        });
        if is_last {
            self.keep_aboard(load, is_shared, here, cx);
        }
        is_last.then_some((content, epoch))
    }

    /// A task that is over has changed the robot's load for good.
    fn keep_aboard(&mut self, load: Load, is_shared: bool, here: Place, cx: &mut Context<'_>) {
        if load != Load::ZERO {
            let is_it = |own: &Own| own.commitment.task().is_none() && !own.is_over();
            let index = self.own.iter().position(is_it);
            let index = index.unwrap_or_else(|| self.add(None, is_shared, here, cx));
            self.change(index, here, cx, |report| report.load = report.load + load);
        }
    }

    /// The robot does not claim `task` any more. `barrier` is the highest epoch that a witness named against it.
    pub(super) fn leave(
        &mut self,
        task: TaskId,
        why: News,
        barrier: Option<Epoch>,
        here: Place,
        cx: &mut Context<'_>,
    ) {
        let Some(index) = self.held(task) else { return };
        // The answers of the witnesses make the robot claim the task again.
        self.next_send.bring_forward(cx.now.time + cx.config.retry);
        let own = &mut self.own[index];
        if !own.is_shared {
            self.own.remove(index);
            return;
        }
        (own.is_held, own.barrier) = (false, own.barrier.max(barrier.unwrap_or_default()));
        let has_failed = matches!(why, News::Failed(_));
        own.has_given_up |= has_failed;
        let has_acted = own.stage != Stage::NotBegun;
        let is_untouched = own.is_only_announced();
        let why = match why {
            News::Failed(reason) => News::Failed(crate::limits::shortened_to(reason, Commitment::REASON)),
            why => why,
        };
        self.change(index, here, cx, |report| {
            // A body that says that its work has failed has done none of it.
            if !has_acted || has_failed {
                report.work = None;
            }
            if is_untouched {
                (report.bars, report.left) = (false, Some(News::Forfeited(Forfeit::Forgotten)));
            }
            report.left.get_or_insert(why);
        });
    }

    /// Whether the robot keeps `task` although it does not claim it, so that it must not give the task back.
    pub(super) fn keep(&self, task: TaskId) -> bool {
        let keeps = |one: &Commitment| one.task() == Some(task) && one.is_awaited();
        self.iter().any(keeps)
    }

    /// This process will not go on with `task`.
    pub(super) fn give_up(&mut self, task: TaskId) {
        if let Some(index) = self.held(task) {
            self.own[index].has_given_up = true;
        }
    }

    /// A person has told the robot to go on. It claims the tasks that it has given up, unless their work is in doubt.
    pub(super) fn try_again(&mut self) {
        let may_go_on = |own: &Own| own.has_given_up && own.waits() && !own.would_be_in_doubt();
        while let Some(index) = self.own.iter().position(may_go_on) {
            (self.own[index].has_given_up, self.own[index].taken_since) = (false, None);
            // The answers of the witnesses make the robot claim the task again.
            self.ask_anew();
        }
    }

    /// A person has emptied this robot of the load of `task`, or of all that no task moves. Returns whether it had one.
    pub(super) fn clear(&mut self, task: Option<TaskId>, cx: &mut Context<'_>) -> bool {
        let is_meant = |own: &Own| {
            let is_of_task = task.is_none_or(|task| own.commitment.task() == Some(task));
            !own.is_held && own.commitment.has_load() && is_of_task
        };
        let mut has_any = false;
        while let Some(index) = self.own.iter().position(is_meant) {
            (self.own[index].commitment.is_cleared, has_any) = (true, true);
            self.save(index, cx);
        }
        has_any
    }
}

/// Putting down a load that another task has left on the robot.
impl Commitments {
    /// Whether `task` could do its stops only with a stranded load that it must not put down.
    fn lacks_load_for(&self, task: &Task) -> bool {
        let lowest = task.lowest_load();
        if lowest == Load::ZERO {
            return false;
        }
        if let Some(source) = self.unloaded_by(task.id()).map(|index| &self.own[index]) {
            let commitment = &source.commitment;
            if self.held(task.id()).is_some() {
                // The task has taken the load over, and the witnesses may have answered that a person was faster.
                return commitment.is_cleared;
            }
            let is_free = source.is_confirmed && !source.is_held && !commitment.is_awaited();
            return !is_free || !commitment.is_certain() || !Load::ZERO.fits(&(commitment.load() + lowest));
        }
        let is_stranded = |own: &&Own| own.waits() && own.commitment.task().is_some();
        let stranded = self.own.iter().filter(is_stranded);
        let stranded = stranded.fold(Load::ZERO, |sum, own| sum + own.commitment.load());
        // Without a stranded load the schedule decides, since an earlier task of it may bring the load.
        stranded != Load::ZERO && !stranded.fits(&(self.aboard() + lowest))
    }

    /// Moves the load that `task` was made to put down into its new commitment. From then on it is a load like any other:
    /// it can be in doubt, and stranded again.
    fn take_over_load(&mut self, index: usize, task: TaskId, here: Place, cx: &mut Context<'_>) {
        let Some(source) = self.unloaded_by(task) else {
            return;
        };
        let load = self.own[source].commitment.load();
        self.own[index].is_untouched = false;
        self.change(index, here, cx, |report| report.load = load);
        self.own[source].commitment.is_released = true;
        self.change(source, here, cx, |report| report.load = Load::ZERO);
    }

    /// A person may clear a load under its former task, before the witnesses learn that another task has taken it over.
    fn clear_taken_over(&mut self, cx: &mut Context<'_>) {
        for index in 0..self.own.len() {
            let Own { commitment, task, .. } = &self.own[index];
            let is_ordinary = matches!(task, Some(task) if !Commitment::is_unloading(task));
            if let Some(task) = commitment.task()
                && commitment.has_load()
                && !is_ordinary
                && let Some(source) = self.unloaded_by(task)
                && self.own[source].commitment.is_cleared
            {
                self.own[index].commitment.is_cleared = true;
                self.save(index, cx);
            }
        }
    }

    fn unloaded_by(&self, task: TaskId) -> Option<usize> {
        self.own
            .iter()
            .position(|own| own.commitment.is_unloaded_by(task))
    }
}

/// Going on with a task.
impl Commitments {
    /// A task that the robot may claim again now and that `suits`: the task, its finished stops, and the new epoch.
    pub(super) fn to_resume(
        &self,
        now: Time,
        suits: impl Fn(&Task, &Commitment) -> bool,
    ) -> Option<(Arc<Task>, u32, Epoch)> {
        self.own.iter().find_map(|own| {
            let (task, commitment) = (own.task.as_ref()?, &own.commitment);
            let is_due = own.waits() && own.is_confirmed && own.may_go_on() && own.next_claim.has_come(now);
            let epoch = own
                .barrier
                .max(commitment.report.epoch)
                .next(self.boot, self.robot.node());
            (is_due && suits(task, commitment)).then(|| (task.clone(), commitment.stops_done(), epoch))
        })
    }

    /// The robot claims `task` again, under `epoch`.
    pub(super) fn resume(&mut self, task: TaskId, epoch: Epoch, cx: &Context<'_>) {
        let is_it = |own: &&mut Own| own.commitment.task() == Some(task) && own.waits() && own.may_go_on();
        if let Some(own) = self.own.iter_mut().find(is_it) {
            (own.is_held, own.barrier) = (true, epoch);
            own.next_claim = Repeat::at(cx.now.time + cx.config.retry);
        }
    }

    /// No majority grants `task`, for this reason.
    pub(super) fn refused(&mut self, task: TaskId, refusal: Refusal, cx: &mut Context<'_>) {
        let Some(index) = self.held(task) else { return };
        let keeps_commitments = cx.config.witnesses.iter().any(|one| !self.earlier.contains(one));
        let own = &mut self.own[index];
        match refusal {
            // One of several witnesses says so, and may be overruled. They release the commitment once the end is settled.
            Refusal::Ended if keeps_commitments && !cx.config.has_one_witness() => own.has_given_up = true,
            Refusal::Ended | Refusal::Unknown => {
                own.commitment.is_released = true;
                self.save(index, cx);
            }
            // The lease of the robot's own former process is over after one guard.
            Refusal::Taken(_) => {
                let since = *own.taken_since.get_or_insert(cx.now.time);
                own.has_given_up |= since + cx.config.lease.guard() * 2 < cx.now.time;
            }
            _ => {}
        }
    }

    /// Reports which tasks the robot has again, and which it will not go on with.
    pub(super) fn follow(&mut self, tasks: &Tasks, here: Place, cx: &mut Context<'_>) {
        for index in 0..self.own.len() {
            let Some(own) = self.own.get_mut(index).filter(|own| own.is_confirmed) else {
                continue;
            };
            let Some(task) = own.commitment.task() else {
                continue;
            };
            if own.is_held
                && let Some(epoch) = tasks.owned(task, cx.now.time)
            {
                own.taken_since.take_if(|_| tasks.was_granted(task));
                self.change(index, here, cx, |report| {
                    (report.epoch, report.left) = (epoch, None)
                });
            } else if own.commitment.goes_on() && own.waits() && !own.may_go_on() {
                let why = match own.is_in_doubt() {
                    true => News::Failed(IN_DOUBT.to_string()),
                    false => News::Forfeited(Forfeit::Forgotten),
                };
                self.change(index, here, cx, |report| report.left = Some(why));
            } else if own.commitment.report.left.is_none() && own.waits() {
                // The robot has restarted, and may not be able to go on. Until it does, its load is stranded.
                let why = News::Forfeited(Forfeit::LeaseLost);
                self.change(index, here, cx, |report| report.left = Some(why));
            } else if own.commitment.report.load != Load::ZERO && !own.commitment.is_cleared && own.is_over()
            {
                // The task has put down what earlier tasks had left on the robot.
                let load = own.commitment.report.load;
                self.change(index, here, cx, |report| report.load = Load::ZERO);
                self.keep_aboard(load, true, here, cx);
            }
        }
        self.trim(|own| own.is_noted);
    }
}

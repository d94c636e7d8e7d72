//! What a coordinator knows of its fleet: tasks and their records, robots, and what people ordered of both.
//!
//! Only the coordinator's inputs change it. The stages read it.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use super::witness::chargers::ChargerAccess;
use super::witness::floor::Floor;
use super::witness::inheritance::Inheritance;
use super::witness::prices::Prices;
use super::witness::reach::{self, Reach};
use super::witness::services::Services;
use super::witness::shares::Shares;
use super::witness::tasks::{Row, Tasks};
use super::witness::trouble::Trouble;
use crate::bid::Decline;
use crate::config::Config;
use crate::context::Context;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::{Commitments, Known, Phase, Statement, TaskRecord, Witness};
use crate::membership::{Member, Members};
use crate::message::{Activity, Digest};
use crate::output::Event;
use crate::overrun::pause_holds_up;
use crate::place::Place;
use crate::regime::Strategy;
use crate::sorted::{SortedMap, SortedSet};
use crate::standing::{Standing, Urgency};
use crate::task::{Assurance, Priority, Task};
use crate::time::{Time, UtcTime};

/// This many heartbeats pass before who is there has been heard: one introduces a robot, and it joins with the next.
/// This follows from the protocol. More would only delay the first plan.
const ROLL_CALL: u32 = 2;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Facts {
    pub(super) witness: Witness,
    pub(super) tasks: Tasks,
    pub(super) members: Members,
    pub(super) reach: Reach,
    pub(super) services: Services,
    pub(super) commitments: Commitments,
    pub(super) floor: Floor,
    pub(super) chargers: ChargerAccess,
    pub(super) trouble: Trouble,
    /// The stops of tasks that are being estimated, the latest first, each with the end of its estimate.
    pub(super) estimated: Vec<(Place, Time)>,
    pub(super) prices: Prices,
    pub(super) inheritance: Inheritance,
    pub(super) shares: Shares,
    pub(super) strategy: Strategy,
    /// Whether this coordinator led when it last looked, and whether a majority of the witnesses was there.
    pub(super) leading: bool,
    pub(super) has_quorum: bool,
    /// Robots that hear no coordinator that leads, and that this one hears.
    pub(super) adrift: SortedSet<RobotId>,
    /// When the first robot joined a fleet without robots, and the latest of those that began with it.
    joins: (Time, Time),
}

/// The robot that owns a task. A record also names the robot of a task that has ended.
pub(super) fn owner_of(record: &TaskRecord) -> Option<RobotId> {
    let state = &record.state;
    if state.phase.is_owned() { state.robot } else { None }
}

impl Facts {
    pub(super) fn new(witness: Witness, strategy: Strategy) -> Self {
        Facts {
            witness,
            tasks: Tasks::default(),
            members: Members::default(),
            reach: Reach::default(),
            services: Services::default(),
            commitments: Commitments::default(),
            floor: Floor::default(),
            chargers: ChargerAccess::default(),
            trouble: Trouble::default(),
            estimated: Vec::new(),
            prices: Prices::default(),
            inheritance: Inheritance::default(),
            shares: Shares::default(),
            strategy,
            leading: false,
            has_quorum: false,
            adrift: SortedSet::new(),
            joins: (Time::ZERO, Time::ZERO),
        }
    }

    pub(super) fn note_join(&mut self, robot: RobotId, now: Time, config: &Config) {
        if self.members.is_alone(robot) {
            self.joins = (now, now);
        } else if now < self.complete_from(config) {
            self.joins.1 = now;
        }
    }

    /// When the robots that began together will all have joined. Until then the first few would get all tasks.
    pub(super) fn complete_from(&self, config: &Config) -> Time {
        let (first, latest) = self.joins;
        (first + config.heartbeat * ROLL_CALL).min(latest + config.retry * ROLL_CALL)
    }

    pub(super) fn record(&self, task: TaskId) -> Option<&TaskRecord> {
        self.witness.ledger().get(task).map(|known| &known.record)
    }

    /// The record of a task, unless that says that the task has ended.
    pub(super) fn unended(&self, task: TaskId) -> Option<&TaskRecord> {
        self.record(task).filter(|it| !it.state.phase.is_terminal())
    }

    /// The records of all tasks that have no settled end.
    pub(super) fn records(&self) -> impl Iterator<Item = &TaskRecord> {
        self.tasks.ids().filter_map(|task| self.record(task))
    }

    /// The records of the tasks that a robot holds.
    pub(super) fn held_by(&self, member: &Member) -> impl Iterator<Item = &TaskRecord> + Clone {
        member.holds.iter().filter_map(|task| self.record(*task))
    }

    /// The same by its id. A robot that is not known holds none.
    pub(super) fn held_by_id(&self, robot: RobotId) -> impl Iterator<Item = &TaskRecord> {
        self.members
            .get(robot)
            .into_iter()
            .flat_map(|member| self.held_by(member))
    }

    /// There is a task that was not known.
    pub(super) fn know(&mut self, task: TaskId, remember: Duration) {
        let Some(record) = self.record(task).filter(|record| !record.state.settled).cloned() else {
            return;
        };
        let mut row = Row::new(owner_of(&record).map(|robot| (robot, record.state.epoch)));
        row.changing.revision = record.task.revision();
        for fellow in record.task.team() {
            self.witness.ask_for(*fellow);
        }
        for before in record.task.after() {
            if !self.is_done(*before) {
                row.waiting_for += 1;
                self.witness.ask_for(*before);
                self.tasks.follow(*before, task);
            }
        }
        self.tasks.insert(task, row);
        self.floor.judge(&record.task);
        // A commitment can come before its task.
        let earlier = self.commitments.all_from(Some(task));
        for commitment in earlier.take_while(|one| one.task() == Some(task)) {
            if let Some(stops) = commitment.progress_of(&record, remember) {
                self.witness.note_progress(task, stops);
            }
        }
    }

    /// The stop at which the next robot begins a task.
    pub(super) fn first_stop(&self, task: TaskId) -> u32 {
        self.witness.ledger().get(task).map_or(0, Known::first_stop)
    }

    /// What is left to do of a task, to plan with.
    pub(super) fn rest_of(&self, record: &TaskRecord) -> Arc<Task> {
        Task::rest(&record.task, self.first_stop(record.task.id()))
    }

    /// Sees anew whether any robot can get to a task.
    pub(super) fn judge_access(&mut self, task: TaskId) {
        if let Some(known) = self.witness.ledger().get(task) {
            self.floor.judge(&known.record.task);
        }
    }

    /// A task that no robot can get to is in no auction, so no auction tells the application.
    pub(super) fn report_if_cut_off(&self, task: TaskId, cx: &mut Context<'_>) {
        if self.floor.is_cut_off(task) {
            let declined = self.unable(task, cx.now.time).collect();
            cx.out.event(Event::Unsold { task, declined });
        }
    }

    /// The task whose urgency `record` has: itself, or a more urgent one that waits for it.
    pub(super) fn counted_as<'a>(&'a self, record: &'a TaskRecord) -> &'a TaskRecord {
        let source = self.inheritance.source_of(record.task.id());
        source.and_then(|source| self.record(source)).unwrap_or(record)
    }

    /// The standing of a task now, with the urgency that it has inherited, or has got as the share of its priority.
    pub(super) fn standing(&self, record: &TaskRecord, cx: &Context<'_>) -> Standing {
        let of = |record: &TaskRecord| cx.scheme.standing(&record.task, record.submitted, cx.now.utc);
        let (mut own, source) = (of(record), self.counted_as(record));
        let ahead = self.shares.ahead_of(record.task.id());
        if let Some(urgency) = ahead.and_then(|priority| cx.scheme.ahead_of(priority)) {
            own.urgency = own.urgency.max(urgency);
        }
        if source.task.id() == record.task.id() {
            return own;
        }
        let source = of(source);
        Standing::new(
            source.urgency.max(own.urgency),
            source.weight().max(own.weight()),
            own.since,
        )
    }

    fn is_done(&self, task: TaskId) -> bool {
        let state = self.witness.ledger().state(task);
        state.is_some_and(|state| state.settled && state.phase == Phase::Done)
    }

    /// How urgent a task is now.
    pub(super) fn urgency(&self, task: TaskId, cx: &Context<'_>) -> Option<Urgency> {
        Some(self.standing(self.record(task)?, cx).urgency)
    }

    /// Whether work on a task must not begin yet.
    pub(super) fn is_for_later(&self, task: TaskId, now: UtcTime) -> bool {
        self.record(task)
            .is_some_and(|record| record.task.is_for_later(now))
    }

    /// Gives the witness the statement for its sign of life, if one is due.
    pub(super) fn state_fitness(&mut self, has_slow_disk: bool, cx: &Context<'_>) {
        if self.witness.is_sign_due(cx.now.time) {
            let mut statement = self.reach.statement(&self.members, cx.now.time, cx.config);
            statement.handicap += u32::from(has_slow_disk);
            self.witness.state(statement, cx.now.time);
        }
    }

    /// Answers a sign of life from a witness that hears other robots.
    pub(super) fn compare_reach(&self, from: NodeId, sign: &Digest, cx: &mut Context<'_>) {
        if let Some(theirs) = Statement::of(sign)
            && cx.config.is_witness(from)
        {
            reach::answer(from, theirs, &self.members, cx);
        }
    }

    /// Whether a robot is not lost. One that has never reached this witness may have reached a majority.
    pub(super) fn is_there(&self, robot: RobotId) -> bool {
        let member = self.members.get(robot);
        member.map_or_else(|| self.reach.is_heard_by_majority(robot), Member::is_alive)
    }

    /// The restart count of a robot, as far as this node knows.
    pub(super) fn boot_of(&self, robot: RobotId) -> u32 {
        self.members.get(robot).map_or(0, Member::boot)
    }

    /// Whether a robot is there and takes tasks, silent for a moment or not.
    pub(super) fn takes_work(&self, robot: RobotId, member: &Member) -> bool {
        member.is_alive()
            && !member.is_out_of_reach
            && member.is_fit()
            && self.services.serves(robot)
            && member.activity() != Activity::Charging
    }

    /// The robots that [take work](Self::takes_work), in the order of their ids.
    pub(super) fn working(&self) -> impl Iterator<Item = &Member> {
        let members = self.members.iter();
        members.filter_map(|(robot, member)| self.takes_work(robot, member).then_some(member))
    }

    /// The robots that are not asked for a task, and why: they lack an ability, are unfit, failed at it a while ago, or
    /// cannot get there.
    pub(super) fn unable(&self, task: TaskId, now: Time) -> impl Iterator<Item = (RobotId, Decline)> + '_ {
        let record = self.record(task).into_iter();
        record.flat_map(move |record| self.unable_for(&record.task, now))
    }

    /// The same for a task that may not be submitted.
    pub(super) fn unable_for<'a>(
        &'a self,
        task: &'a Task,
        now: Time,
    ) -> impl Iterator<Item = (RobotId, Decline)> + 'a {
        self.members.alive().filter_map(move |(robot, member)| {
            let decline = match member.robot().lacks(task.needs()) {
                Some(need) => Decline::Needs(need.clone()),
                None if !member.is_fit() || self.is_overdue_for(member, task) => Decline::NotTaking,
                None if self.is_barred(task.id(), robot, now) => Decline::Failed,
                None => self.floor.objection(robot, task)?,
            };
            Some((robot, decline))
        })
    }

    /// Whether a robot leaves `task` to others, because it is overdue for too long or stands still with a paused task.
    pub(super) fn is_overdue_for(&self, member: &Member, task: &Task) -> bool {
        if !member.is_paused && member.overrun().is_none() {
            return false;
        }
        let (priority, begun) = (self.priority_of(task), self.interruptible_work(member));
        (member.is_paused && pause_holds_up(task, priority, begun))
            || member
                .overrun()
                .is_some_and(|overrun| overrun.holds_up(task, priority, begun))
    }

    pub(super) fn is_too_overdue(&self, robot: RobotId, task: TaskId) -> bool {
        let both = self.members.get(robot).zip(self.record(task));
        both.is_some_and(|(member, record)| self.is_overdue_for(member, &record.task))
    }

    /// The priority of a task, or the one that it has inherited.
    pub(super) fn priority_of(&self, task: &Task) -> Priority {
        let source = self.record(task.id()).map(|record| self.counted_as(record));
        source.map_or(task.priority(), |source| {
            source.task.priority().max(task.priority())
        })
    }

    /// If the robot has begun tasks and may interrupt all of them now, the highest of their priorities.
    pub(super) fn interruptible_work(&self, member: &Member) -> Option<Priority> {
        let mut highest = None;
        for record in self.held_by(member) {
            if let Phase::Running(done) = record.state.phase {
                if !record.task.may_be_interrupted_at(done as usize) {
                    return None;
                }
                highest = highest.max(Some(self.priority_of(&record.task)));
            }
        }
        highest
    }

    /// Whether a robot is not to have a task for now, because it failed at it.
    pub(super) fn is_barred(&self, task: TaskId, robot: RobotId, now: Time) -> bool {
        self.tasks.get(task).is_some_and(|row| row.bars(robot, now))
    }

    /// All of these robots, and those that the floor keeps from the task. One that has it gives it back itself.
    pub(super) fn barred(&self, task: TaskId, now: Time) -> SortedSet<RobotId> {
        let barred = self.tasks.get(task).map(|row| row.barred(now));
        let mut apart = self
            .record(task)
            .map_or_else(Vec::new, |record| self.floor.barred(&record.task));
        for (robot, member) in self.members.iter() {
            if (member.is_paused || member.overrun().is_some()) && self.is_too_overdue(robot, task) {
                apart.push(robot);
            }
        }
        let holds = |member: &Member| member.holds.contains(&task);
        apart.retain(|robot| !self.members.get(*robot).is_some_and(holds));
        barred.into_iter().flatten().chain(apart).collect()
    }

    /// Whether somebody may do a task who does not own it, whatever its team.
    pub(super) fn is_free_alone(&self, task: TaskId) -> bool {
        let (Some(row), Some(record)) = (self.tasks.get(task), self.record(task)) else {
            return false;
        };
        // A task that was given back is free when all here have taken note of that, and not before.
        let free = (record.state.phase == Phase::Open && !row.is_owned()) || row.is_lapsed();
        // Without a majority of witnesses nobody would be granted it.
        let best_effort = record.task.assurance() == Assurance::BestEffort;
        let possible = best_effort || self.has_quorum;
        let waits = record.order.stops()
            || row.waiting_for > 0
            || row.apart.is_some()
            || row.changing.until.is_some()
            || self.floor.is_cut_off(task)
            || self.is_committed(task)
            || self.witness.is_ruling(task);
        free && possible && !waits
    }

    /// Whether a robot's commitment keeps all others from a task.
    pub(super) fn is_committed(&self, task: TaskId) -> bool {
        self.commitments.barring(task).is_some()
    }

    /// Whether this coordinator leads, and no lease can run that was granted before the restart and is not known here.
    pub(super) fn may_award(&self, now: Time) -> bool {
        self.leading && self.witness.grants_from().is_none_or(|from| now >= from)
    }

    /// Whether this coordinator gives tasks to robots.
    pub(super) fn sells(&self) -> bool {
        self.leading && !self.strategy.robots_choose()
    }

    /// What a robot owns that this node had not heard of.
    pub(super) fn recall(&mut self, robot: RobotId) {
        for (task, row) in self.tasks.iter() {
            if row.owner().is_some_and(|(owner, _)| owner == robot) {
                self.members.has(robot, task);
            }
        }
    }

    /// What robots say that they have, owned by the ledger or not yet.
    pub(super) fn claimed(&self) -> SortedMap<TaskId, RobotId> {
        self.members
            .alive()
            .flat_map(|(robot, member)| member.holds.iter().map(move |task| (*task, robot)))
            .collect()
    }
}

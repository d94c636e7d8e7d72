//! What a coordinator knows of its fleet: tasks and their records, robots, and what people ordered of both.
//!
//! All stages read and change it. This file decides only that a task ends: it is cancelled, too late, or can never be done.

use alloc::collections::{BTreeMap, BTreeSet, VecDeque};
use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::post::Posts;
use super::scheduler::Scheduler;
use super::services::Services;
use super::tasks::{Row, Tasks};
use super::timers::{Timer, Timers};
use crate::bid::Decline;
use crate::config::{Config, Scheduling};
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::ledger::{Commitments, Phase, TaskRecord, Witness};
use crate::membership::{Member, Members};
use crate::message::Activity;
use crate::regime::Strategy;
use crate::standing::Urgency;
use crate::task::Assurance;
use crate::time::{Time, UtcTime};

/// So many heartbeats pass before who is there has been heard: one introduces a robot, and it joins with the next.
pub(super) const ROLL_CALL: u32 = 2;

/// A decision to be made: a task, how it goes on, and who did it.
pub(super) type Decision = (TaskId, Phase, Option<RobotId>);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Fleet {
    pub(super) witness: Witness,
    pub(super) tasks: Tasks,
    pub(super) members: Members,
    pub(super) services: Services,
    pub(super) commitments: Commitments,
    pub(super) timers: Timers,
    pub(super) scheduler: Scheduler,
    /// What robots that choose for themselves are told of tasks.
    pub(super) posts: Posts,
    pub(super) strategy: Strategy,
    /// Whether this coordinator led when it last looked, and whether a majority of the witnesses was there.
    pub(super) leading: bool,
    pub(super) has_quorum: bool,
    /// When all robots will have joined that began together with the first.
    pub(super) complete_from: Time,
    /// When robots get their first tasks by plan. The other tasks follow when the fleet is complete.
    pub(super) gives_from: Time,
    /// Decisions to be made, in order.
    pub(super) decisions: VecDeque<Decision>,
    /// Robots that hear no coordinator that leads, and that this one hears.
    pub(super) adrift: BTreeSet<RobotId>,
    /// Whether a plan for the fleet has become out of date, and will be made anew soon.
    pub(super) replans: bool,
    /// The robots that have joined, or have run out of work, since the last plan.
    pub(super) stirred: BTreeSet<RobotId>,
    /// When there may be another plan for robots that bid.
    pub(super) plans_from: Time,
    /// Whether a shortlist may lack a task, or a robot its shortlist.
    pub(super) relists: bool,
    /// Whether tasks were last offered out of a [backlog](super::backlog).
    pub(super) has_backlog: bool,
    /// When open tasks are next [compared with the batteries](super::energy), and behind which task that goes on.
    pub(super) range_look: (Time, Option<TaskId>),
}

impl Fleet {
    pub(super) fn new(witness: Witness, strategy: Strategy) -> Self {
        Fleet {
            witness,
            tasks: Tasks::default(),
            members: Members::default(),
            services: Services::default(),
            commitments: Commitments::default(),
            timers: Timers::default(),
            scheduler: Scheduler::default(),
            posts: Posts::default(),
            strategy,
            leading: false,
            has_quorum: false,
            complete_from: Time::ZERO,
            gives_from: Time::ZERO,
            decisions: VecDeque::new(),
            adrift: BTreeSet::new(),
            replans: false,
            stirred: BTreeSet::new(),
            plans_from: Time::ZERO,
            relists: false,
            has_backlog: false,
            range_look: (Time::ZERO, None),
        }
    }

    pub(super) fn record(&self, task: TaskId) -> Option<&TaskRecord> {
        self.witness.ledger().get(task).map(|known| &known.record)
    }

    /// There is a task that was not known.
    pub(super) fn know(&mut self, task: TaskId) {
        let Some(record) = self.record(task).filter(|record| !record.state.settled).cloned() else {
            return;
        };
        let owned = record.state.phase.is_owned();
        let robot = record.state.robot.filter(|_| owned);
        let mut row = Row::new(robot.map(|robot| (robot, record.state.epoch)));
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
    }

    fn is_done(&self, task: TaskId) -> bool {
        let state = self.witness.ledger().state(task);
        state.is_some_and(|state| state.settled && state.phase == Phase::Done)
    }

    /// How urgent a task is now.
    pub(super) fn urgency(&self, task: TaskId, cx: &Context<'_>) -> Option<Urgency> {
        let record = self.record(task)?;
        let standing = cx.scheme.standing(&record.task, record.submitted, cx.now.utc);
        Some(standing.urgency)
    }

    /// Whether work on a task must not begin yet.
    pub(super) fn is_for_later(&self, task: TaskId, now: UtcTime) -> bool {
        self.record(task)
            .is_some_and(|record| record.task.is_for_later(now))
    }

    /// The restart count of a robot, as far as this node knows.
    pub(super) fn boot_of(&self, robot: RobotId) -> u32 {
        self.members.get(robot).map_or(0, Member::boot)
    }

    /// Whether a robot is there and takes tasks, silent for a moment or not.
    pub(super) fn takes_work(&self, robot: RobotId, member: &Member) -> bool {
        member.is_alive()
            && member.is_fit()
            && self.services.serves(robot)
            && member.activity() != Activity::Charging
    }

    /// The robots that [take work](Self::takes_work), in the order of their ids.
    pub(super) fn working(&self) -> impl Iterator<Item = &Member> {
        let members = self.members.iter();
        members.filter_map(|(robot, member)| self.takes_work(robot, member).then_some(member))
    }

    /// The robots that are not asked for a task, and why: they lack an ability, are unfit, or failed at it a while ago.
    pub(super) fn unable(&self, task: TaskId, now: Time) -> impl Iterator<Item = (RobotId, Decline)> + '_ {
        let needs = self.record(task).map(|record| record.task.needs());
        let alive = self.members.iter().filter(|(_, member)| member.is_alive());
        alive.filter_map(move |(robot, member)| {
            let decline = match member.robot().lacks(needs?) {
                Some(need) => Decline::Needs(need.clone()),
                None if !member.is_fit() => Decline::NotTaking,
                None if self.is_barred(task, robot, now) => Decline::Failed,
                None => return None,
            };
            Some((robot, decline))
        })
    }

    /// Whether a robot is not to have a task for now, because it failed at it.
    pub(super) fn is_barred(&self, task: TaskId, robot: RobotId, now: Time) -> bool {
        self.tasks.get(task).is_some_and(|row| row.bars(robot, now))
    }

    /// All of these robots.
    pub(super) fn barred(&self, task: TaskId, now: Time) -> BTreeSet<RobotId> {
        let barred = self.tasks.get(task).map(|row| row.barred(now));
        barred.into_iter().flatten().collect()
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
            || row.rest().is_some_and(|rest| rest.apart)
            || self.is_committed(task)
            || self.witness.is_ruling(task);
        free && possible && !waits
    }

    /// Whether a robot's commitment keeps all others from a task.
    pub(super) fn is_committed(&self, task: TaskId) -> bool {
        self.commitments.barring(task).is_some()
    }

    /// Whether `robot` was offered `task` under `epoch` and has not answered.
    pub(super) fn is_offered(&self, robot: RobotId, task: TaskId, epoch: Epoch) -> bool {
        let offered = |row: &Row| row.offer().is_some_and(|offer| offer.robot == robot) && row.floor == epoch;
        self.tasks.get(task).is_some_and(offered)
    }

    /// Whether leases that were granted before the restart, and of which nothing is known here, have run out.
    pub(super) fn may_award(&mut self, now: Time) -> bool {
        match self.witness.grants_from().filter(|from| now < *from) {
            Some(from) => {
                self.timers.set(from, Timer::Begin);
                false
            }
            None => self.leading,
        }
    }

    /// Whether there may be somebody to give advice to.
    pub(super) fn may_advise(&self, config: &Config) -> bool {
        match self.strategy {
            Strategy::Centralized => self.advises_bidders(config) || !self.adrift.is_empty(),
            Strategy::Distributed => false,
            Strategy::Hybrid => true,
        }
    }

    /// Whether robots bid for tasks, and are advised so that their bids fit a plan for all.
    pub(super) fn advises_bidders(&self, config: &Config) -> bool {
        config.scheduling == Scheduling::AuctionBased && !self.strategy.robots_choose()
    }

    /// A task may have become one to give advice on.
    pub(super) fn advise_soon(&mut self, cx: &Context<'_>) {
        if self.may_advise(cx.config) && !core::mem::replace(&mut self.replans, true) {
            let soon = match self.advises_bidders(cx.config) {
                // Robots are to know their part before they are asked for bids.
                true => self.plans_from.max(cx.now.time + cx.config.gather / 2),
                false => cx.now.time + cx.config.gather,
            };
            self.timers.set(soon, Timer::Advise);
        }
    }

    /// A task is to end here.
    pub(super) fn end(&mut self, task: TaskId, phase: Phase) {
        self.decisions.push_back((task, phase, None));
    }

    /// If a task that this one waits for has ended undone, this one will never be done.
    pub(super) fn see_predecessors(&mut self, task: TaskId) {
        let Some(record) = self.record(task) else { return };
        let undone = |before: &&TaskId| {
            let state = self.witness.ledger().state(**before);
            state.is_some_and(|state| state.settled && state.phase != Phase::Done)
        };
        if let Some(before) = record.task.after().iter().find(undone).copied() {
            self.fail_after(task, before);
        }
    }

    pub(super) fn fail_after(&mut self, task: TaskId, before: TaskId) {
        if self.leading {
            self.end(
                task,
                Phase::Failed(format!("its predecessor {before} is not done")),
            );
        }
    }

    /// If people want a task to end, the coordinator that leads decides so.
    pub(super) fn see_called_off(&mut self, task: TaskId) {
        let called_off = self.record(task).is_some_and(|record| record.order.cancelled);
        if called_off && self.leading {
            self.end(task, Phase::Cancelled);
        }
    }

    /// Sees whether a task has missed its deadline. Work that has begun may go on.
    pub(super) fn see_deadline(&mut self, task: TaskId, cx: &Context<'_>) {
        let Some(record) = self.record(task) else { return };
        let state = &record.state;
        let Some(deadline) = record.task.deadline().filter(|_| !state.phase.is_terminal()) else {
            return;
        };
        if cx.now.utc < deadline {
            self.timers
                .set(cx.now.time + deadline.since(cx.now.utc), Timer::Deadline(task));
        } else if !matches!(state.phase, Phase::Running(_)) && self.leading {
            self.end(task, Phase::Failed("its deadline passed".to_string()));
        }
    }

    /// What a robot owns that this node had not heard of.
    pub(super) fn recall(&mut self, robot: RobotId) {
        let owned = self
            .tasks
            .iter()
            .filter(|(_, row)| row.owner().is_some_and(|(owner, _)| owner == robot));
        let owned: Vec<TaskId> = owned.map(|(task, _)| task).collect();
        if let Some(member) = self.members.get_mut(robot) {
            member.holds.extend(owned);
        }
    }

    /// What robots say that they have, owned by the ledger or not yet.
    pub(super) fn claimed(&self) -> BTreeMap<TaskId, RobotId> {
        let alive = self.members.iter().filter(|(_, member)| member.is_alive());
        alive
            .flat_map(|(robot, member)| member.holds.iter().map(move |task| (*task, robot)))
            .collect()
    }
}

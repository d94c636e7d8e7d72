//! Where each task is on its way to a robot.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::membership::FIRST_ASK;
use crate::objective::Cost;
use crate::output::Reopened;
use crate::time::Time;
use crate::waiting::Obstacle;

/// If bids give a task to another robot than the plan so often, that robot keeps the task.
const OUTBID: u32 = 2;

/// The way of a task from its submission to the robot that owns it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(super) enum Stage {
    /// Nobody is to have it for now, or another coordinator sells it.
    #[default]
    Idle,
    /// It waits to be offered again.
    Resting(Rest),
    /// It is to be in the next announcement. If it is not announced after all, it rests as before.
    Queued(Option<Rest>),
    /// Robots are asked for their price, under this lot number.
    Bidding(u32),
    /// The robot that is to have it was told, and has not answered.
    Awarded(Offer),
    /// A robot has accepted it, and is not yet known to own it.
    Accepted(Taker),
    /// This robot owns it, by the ledger.
    Owned(RobotId, Epoch),
}

/// Why and until when a task is not offered.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Rest {
    pub(super) until: Time,
    /// Its team did not come together: it rests whatever else changes.
    pub(super) apart: bool,
}

/// An award without an answer.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Offer {
    pub(super) robot: RobotId,
    pub(super) lot: u32,
    pub(super) cost: Cost,
    pub(super) second: Option<Cost>,
    /// When the award was first sent, and when last.
    pub(super) first: Time,
    pub(super) sent: Time,
}

/// An award that was accepted.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Taker {
    pub(super) robot: RobotId,
    pub(super) epoch: Epoch,
    pub(super) at: Time,
}

/// What a coordinator minds of one task, besides its record.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Row {
    stage: Stage,
    /// Its owner is lost and no majority can take it from that robot, but it may be done twice: it is offered.
    lapsed: Option<(RobotId, Epoch)>,
    /// Predecessors that are not done.
    pub(super) waiting_for: usize,
    /// Its robot is at its first stop, and waits for others of its team; under which epoch.
    pub(super) there: Option<(RobotId, Epoch)>,
    /// How many stops its robot has finished, and since when this node knows that. None until the task has begun.
    pub(super) progress: Option<(u32, Time)>,
    /// How often in a row its team did not come together.
    pub(super) parted: u32,
    /// The highest epoch that this coordinator offered it under, or was told of.
    pub(super) floor: Epoch,
    /// Robots to ask next time.
    pub(super) reach: usize,
    /// The first heartbeat that must name it.
    pub(super) since: Since,
    /// Why it will be open again.
    pub(super) why: Option<Reopened>,
    /// How often in a row nobody could be granted it.
    pub(super) contended: u32,
    /// Why nobody took it when it was last offered; none if a robot did, and was not granted it.
    pub(super) obstacles: Option<Vec<Obstacle>>,
    /// For which robot it was planned when it was offered last.
    pub(super) planned: Option<RobotId>,
    /// How often another robot won it than that one.
    pub(super) outbid: u32,
    /// It is open because it was planned for another robot.
    pub(super) replanned: bool,
    /// The robot that it was planned for refused it, or failed at it: it goes to the lowest bidder.
    pub(super) by_bids: bool,
    /// No charge allows any robot to do it.
    pub(super) is_out_of_range: bool,
    /// Robots that failed at it, and until when others are to have it.
    failed: BTreeMap<RobotId, Time>,
    /// The robots that may not use a resource on their way to the task, and until when plans rely on that.
    pub(super) no_way: (BTreeSet<RobotId>, Time),
}

/// Who owned a task, and why that has ended.
pub(super) struct Disowned {
    pub(super) owner: Option<RobotId>,
    pub(super) why: Option<Reopened>,
}

/// From when on heartbeats must name a task.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Since {
    /// The robot, and its restart count; none if nothing was noted.
    pub(super) start: Option<(RobotId, u32)>,
    /// The number of the first such heartbeat.
    pub(super) ask: u32,
}

impl Row {
    pub(super) const fn new(owner: Option<(RobotId, Epoch)>) -> Self {
        Row {
            stage: match owner {
                Some((robot, epoch)) => Stage::Owned(robot, epoch),
                None => Stage::Idle,
            },
            lapsed: None,
            waiting_for: 0,
            there: None,
            progress: None,
            parted: 0,
            floor: Epoch::ZERO,
            reach: 0,
            since: Since { start: None, ask: 0 },
            why: None,
            contended: 0,
            obstacles: None,
            planned: None,
            outbid: 0,
            replanned: false,
            by_bids: false,
            is_out_of_range: false,
            failed: BTreeMap::new(),
            no_way: (BTreeSet::new(), Time::ZERO),
        }
    }

    /// `robot` failed at it: others are to have it until then.
    pub(super) fn failed_by(&mut self, robot: RobotId, until: Time) {
        self.by_bids = true;
        self.failed.insert(robot, until);
    }

    /// Whether `robot` is not to have it for now, because it failed at it.
    pub(super) fn bars(&self, robot: RobotId, now: Time) -> bool {
        self.failed.get(&robot).is_some_and(|until| now < *until)
    }

    /// Robots that are not to have it for now.
    pub(super) fn barred(&self, now: Time) -> impl Iterator<Item = RobotId> + '_ {
        let barred = self.failed.iter().filter(move |(_, until)| now < **until);
        barred.map(|(robot, _)| *robot)
    }

    /// Who owns it, by the ledger.
    pub(super) const fn owner(&self) -> Option<(RobotId, Epoch)> {
        match self.stage {
            Stage::Owned(robot, epoch) => Some((robot, epoch)),
            _ => self.lapsed,
        }
    }

    pub(super) const fn offer(&self) -> Option<Offer> {
        match self.stage {
            Stage::Awarded(offer) => Some(offer),
            _ => None,
        }
    }

    pub(super) const fn taker(&self) -> Option<Taker> {
        match self.stage {
            Stage::Accepted(taker) => Some(taker),
            _ => None,
        }
    }

    /// Under which number it is for sale.
    pub(super) const fn lot(&self) -> Option<u32> {
        match self.stage {
            Stage::Bidding(lot) | Stage::Awarded(Offer { lot, .. }) => Some(lot),
            _ => None,
        }
    }

    /// When it is offered again, if nothing else brings that about.
    pub(super) const fn rest(&self) -> Option<Rest> {
        match self.stage {
            Stage::Resting(rest) => Some(rest),
            Stage::Queued(rest) => rest,
            _ => None,
        }
    }

    /// Who has it, or is to have it.
    pub(super) fn robot(&self) -> Option<RobotId> {
        let owner = self.owner().map(|(robot, _)| robot);
        let offered = self.offer().map(|offer| offer.robot);
        owner.or(offered).or(self.taker().map(|taker| taker.robot))
    }

    /// Whether it is for sale, or awarded, and not yet known to be owned.
    pub(super) const fn is_being_sold(&self) -> bool {
        matches!(
            self.stage,
            Stage::Bidding(_) | Stage::Awarded(_) | Stage::Accepted(_)
        )
    }

    pub(super) const fn is_queued(&self) -> bool {
        matches!(self.stage, Stage::Queued(_))
    }

    pub(super) const fn is_owned(&self) -> bool {
        matches!(self.stage, Stage::Owned(..))
    }

    /// Whether the plan must leave the task with its robot. Robots that outbid the plan know their costs better.
    pub(super) const fn stays(&self) -> bool {
        self.outbid >= OUTBID
    }

    pub(super) const fn is_lapsed(&self) -> bool {
        self.lapsed.is_some()
    }

    /// Whether `robot` has it under this epoch, as far as is known here.
    pub(super) fn is_with(&self, robot: RobotId, epoch: Epoch) -> bool {
        self.owner() == Some((robot, epoch))
            || self
                .taker()
                .is_some_and(|taker| (taker.robot, taker.epoch) == (robot, epoch))
    }

    /// Whether heartbeat `ask` of a robot since this start has to name it, if the robot has it. Robots that ask before they take
    /// part count their heartbeats from anywhere after each start: what was noted of another start says nothing of this one.
    pub(super) fn is_due(&self, start: (RobotId, u32), ask: u32) -> bool {
        let since = self.since;
        since.ask <= ask || (since.ask.max(ask) >= FIRST_ASK && since.start != Some(start))
    }

    /// It may be offered again, whatever its team did.
    pub(super) const fn wake(&mut self) {
        if let Stage::Resting(rest) = &mut self.stage {
            rest.apart = false;
        }
    }

    pub(super) const fn set_stage(&mut self, stage: Stage) {
        self.stage = stage;
    }

    /// Its owner is lost, and need not be waited for.
    pub(super) fn lapse(&mut self) {
        if let Stage::Owned(robot, epoch) = self.stage {
            (self.stage, self.lapsed) = (Stage::Idle, Some((robot, epoch)));
        }
    }
}

/// What was for sale of a task, or awarded, until now.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub(super) struct Sold {
    pub(super) lot: Option<u32>,
    pub(super) offer: Option<Offer>,
}

/// All tasks that have not ended.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Tasks {
    rows: BTreeMap<TaskId, Row>,
    /// Those that are queued, and since when they are.
    queue: BTreeMap<TaskId, Time>,
    /// For each task that others wait for: which.
    followers: BTreeMap<TaskId, Vec<TaskId>>,
}

impl Tasks {
    pub(super) fn get(&self, task: TaskId) -> Option<&Row> {
        self.rows.get(&task)
    }

    pub(super) fn get_mut(&mut self, task: TaskId) -> Option<&mut Row> {
        self.rows.get_mut(&task)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (TaskId, &Row)> {
        self.rows.iter().map(|(task, row)| (*task, row))
    }

    pub(super) fn ids(&self) -> impl Iterator<Item = TaskId> + '_ {
        self.rows.keys().copied()
    }

    pub(super) fn len(&self) -> usize {
        self.rows.len()
    }

    pub(super) fn insert(&mut self, task: TaskId, row: Row) {
        self.rows.insert(task, row);
    }

    pub(super) fn remove(&mut self, task: TaskId) -> Option<Row> {
        self.rows.remove(&task)
    }

    /// `task` waits for `before`.
    pub(super) fn follow(&mut self, before: TaskId, task: TaskId) {
        self.followers.entry(before).or_default().push(task);
    }

    /// The tasks that waited for this one.
    pub(super) fn take_followers(&mut self, task: TaskId) -> Vec<TaskId> {
        self.followers.remove(&task).unwrap_or_default()
    }

    /// Those that are queued, and since when they are.
    pub(super) const fn queue(&self) -> &BTreeMap<TaskId, Time> {
        &self.queue
    }

    pub(super) fn enqueue(&mut self, task: TaskId, now: Time) {
        if let Some(row) = self.rows.get_mut(&task) {
            row.stage = Stage::Queued(row.rest());
            self.queue.insert(task, now);
        }
    }

    /// Takes a task out of the queue, to be announced. `false` if it is not there.
    pub(super) fn dequeue(&mut self, task: TaskId) -> bool {
        if let Some(row) = self.rows.get_mut(&task).filter(|row| row.is_queued()) {
            row.stage = row.rest().map_or(Stage::Idle, Stage::Resting);
        }
        self.queue.remove(&task).is_some()
    }

    /// Nobody is to have it for now, but for its owner. Returns what was for sale.
    pub(super) fn take_back(&mut self, task: TaskId) -> Option<Sold> {
        let row = self.rows.get_mut(&task)?;
        let (lot, offer) = (row.lot(), row.offer());
        if !row.is_owned() {
            row.stage = Stage::Idle;
        }
        self.queue.remove(&task);
        Some(Sold { lot, offer })
    }

    /// `robot` owns it from now on. Returns what was for sale.
    pub(super) fn own(&mut self, task: TaskId, robot: RobotId, epoch: Epoch) -> Option<Sold> {
        let sold = self.take_back(task);
        if let Some(row) = self.rows.get_mut(&task) {
            (row.stage, row.lapsed, row.why) = (Stage::Owned(robot, epoch), None, None);
        }
        sold
    }

    /// Nobody owns it any more.
    pub(super) fn disown(&mut self, task: TaskId) -> Option<Disowned> {
        let row = self.rows.get_mut(&task)?;
        let owner = row.owner().map(|(robot, _)| robot);
        if row.is_owned() {
            row.stage = Stage::Idle;
        }
        row.lapsed = None;
        let why = row.why.take();
        row.replanned = why == Some(Reopened::Replanned);
        Some(Disowned { owner, why })
    }
}

//! What a coordinator knows of each task that has not ended, besides its record.

use alloc::vec::Vec;

use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::membership::FIRST_ASK;
use crate::output::Reopened;
use crate::sorted::SortedMap;
use crate::time::Time;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Row {
    owner: Option<(RobotId, Epoch)>,
    /// Its owner is lost and no majority can take it from that robot, but it may be done twice: it is offered.
    is_lapsed: bool,
    /// Predecessors that are not done.
    pub(crate) waiting_for: usize,
    /// Its robot is at its first stop, and waits for others of its team; under which epoch.
    pub(super) there: Option<(RobotId, Epoch)>,
    /// How many stops its robot has finished, and since when this node knows that. None until the task has begun.
    pub(crate) progress: Option<(u32, Time)>,
    /// How often in a row its team did not come together, and until when it rests for that.
    pub(crate) parted: u32,
    pub(crate) apart: Option<Time>,
    /// The first heartbeat that must name it.
    pub(super) since: Since,
    /// Why it will be open again.
    pub(crate) why: Option<Reopened>,
    pub(crate) changing: Changing,
    /// Robots that failed at it, and until when others are to have it.
    failed: SortedMap<RobotId, Time>,
}

/// What a coordinator keeps of the changes of one task.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Changing {
    /// The revision that the plan and the market go by.
    pub(crate) revision: Option<Epoch>,
    /// Whether that revision came under this witness's promise, so that its vote counts.
    pub(super) is_stored: bool,
    /// Until then no further robot gets the task. Robots would take it again faster than a change can pass.
    pub(crate) until: Option<Time>,
    /// The epoch of the latest claim whose robot has shown its revision, and that revision.
    pub(super) shown: Option<(Epoch, Epoch)>,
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
    pub(crate) fn new(owner: Option<(RobotId, Epoch)>) -> Self {
        Row {
            owner,
            ..Row::default()
        }
    }

    /// `robot` failed at it: others are to have it until then.
    pub(super) fn failed_by(&mut self, robot: RobotId, until: Time) {
        self.failed.insert(robot, until);
    }

    /// Whether `robot` is not to have it for now, because it failed at it.
    pub(crate) fn bars(&self, robot: RobotId, now: Time) -> bool {
        self.failed.get(&robot).is_some_and(|until| now < *until)
    }

    /// Robots that are not to have it for now.
    pub(crate) fn barred(&self, now: Time) -> impl Iterator<Item = RobotId> + '_ {
        let barred = self.failed.iter().filter(move |(_, until)| now < **until);
        barred.map(|(robot, _)| *robot)
    }

    /// Who owns it, by the ledger.
    pub(crate) const fn owner(&self) -> Option<(RobotId, Epoch)> {
        self.owner
    }

    /// Whether it has an owner that others must wait for.
    pub(crate) const fn is_owned(&self) -> bool {
        self.owner.is_some() && !self.is_lapsed
    }

    pub(crate) const fn is_lapsed(&self) -> bool {
        self.is_lapsed
    }

    /// Whether heartbeat `ask` of a robot since this start has to name it, if the robot has it. Robots that ask before they take
    /// part count their heartbeats from anywhere after each start: what was noted of another start says nothing of this one.
    pub(crate) fn is_due(&self, start: (RobotId, u32), ask: u32) -> bool {
        let since = self.since;
        since.ask <= ask || (since.ask.max(ask) >= FIRST_ASK && since.start != Some(start))
    }

    /// Its owner is lost, and need not be waited for.
    pub(super) const fn lapse(&mut self) {
        self.is_lapsed = self.owner.is_some();
    }

    pub(super) fn own(&mut self, robot: RobotId, epoch: Epoch) {
        (self.owner, self.is_lapsed, self.apart, self.why) = (Some((robot, epoch)), false, None, None);
    }

    /// Nobody owns it any more. Returns who did, and why that has ended.
    pub(super) fn disown(&mut self) -> (Option<RobotId>, Option<Reopened>) {
        (self.is_lapsed, self.apart, self.progress) = (false, None, None);
        (self.owner.take().map(|(robot, _)| robot), self.why.take())
    }
}

/// All tasks that have not ended.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Tasks {
    rows: SortedMap<TaskId, Row>,
    /// For each task that others wait for: which.
    followers: SortedMap<TaskId, Vec<TaskId>>,
}

impl Tasks {
    pub(crate) fn get(&self, task: TaskId) -> Option<&Row> {
        self.rows.get(&task)
    }

    pub(crate) fn get_mut(&mut self, task: TaskId) -> Option<&mut Row> {
        self.rows.get_mut(&task)
    }

    /// Who owns it, by the ledger.
    pub(crate) fn owner(&self, task: TaskId) -> Option<(RobotId, Epoch)> {
        self.get(task)?.owner
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (TaskId, &Row)> {
        self.rows.iter().map(|(task, row)| (*task, row))
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = TaskId> + '_ {
        self.rows.keys().copied()
    }

    pub(crate) fn len(&self) -> usize {
        self.rows.len()
    }

    pub(crate) fn insert(&mut self, task: TaskId, row: Row) {
        self.rows.insert(task, row);
    }

    pub(crate) fn remove(&mut self, task: TaskId) -> Option<Row> {
        self.rows.remove(&task)
    }

    /// `task` waits for `before`.
    pub(crate) fn follow(&mut self, before: TaskId, task: TaskId) {
        self.followers.entry(before).or_default().push(task);
    }

    /// `task` waits for no other any more.
    pub(super) fn unfollow(&mut self, task: TaskId) {
        self.followers.retain(|_, followers| {
            followers.retain(|follower| *follower != task);
            !followers.is_empty()
        });
    }

    /// All tasks that wait for others, each once for each of these. Some may have ended.
    pub(super) fn followers(&self) -> impl Iterator<Item = TaskId> + '_ {
        self.followers.values().flatten().copied()
    }

    /// Whether a task waits for others, or others for it.
    pub(super) fn is_in_a_chain(&self, task: TaskId) -> bool {
        self.followers.contains_key(&task) || self.get(task).is_some_and(|row| row.waiting_for > 0)
    }

    /// The tasks that waited for this one.
    pub(super) fn take_followers(&mut self, task: TaskId) -> Vec<TaskId> {
        self.followers.remove(&task).unwrap_or_default()
    }
}

//! How teams stand: tasks that are begun together, each by another robot, or not at all.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::tasks::Row;
use crate::coordinator::facts::Facts;
use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::{Phase, TaskState};
use crate::message::{Claim, Fellows};
use crate::sorted::SortedSet;
use crate::time::Time;

/// Whether work on it has begun, and was not given up since.
fn has_begun(state: &TaskState) -> bool {
    matches!(state.phase, Phase::Running(_) | Phase::Done)
}

impl Facts {
    /// The other tasks of its team.
    pub(crate) fn team_of(&self, task: TaskId) -> Vec<TaskId> {
        self.record(task)
            .map(|record| record.task.team().to_vec())
            .unwrap_or_default()
    }

    /// Whether a task has a team, and this has not begun: all of it or nothing.
    pub(crate) fn is_bound(&self, task: TaskId) -> bool {
        let team = self.team_of(task);
        !team.is_empty() && !self.team_has_begun(task, &team)
    }

    pub(super) fn team_has_begun(&self, task: TaskId, team: &[TaskId]) -> bool {
        let own = team.iter().filter(|fellow| !self.is_stranger(task, **fellow));
        let mut states = own
            .chain([&task])
            .filter_map(|task| self.witness.ledger().state(*task));
        states.any(has_begun)
    }

    /// Whether somebody may do a task who does not own it, as far as its team goes too.
    pub(crate) fn is_free(&self, task: TaskId) -> bool {
        self.is_free_alone(task) && self.team_allows(task)
    }

    /// Whether the others of its team, if it has one that has not begun, are known, and owned or free.
    pub(super) fn team_allows(&self, task: TaskId) -> bool {
        !self.is_bound(task) || (self.is_complete(task) && self.missing_fellows(task).next().is_none())
    }

    /// The others of its team that are neither owned nor free.
    pub(super) fn missing_fellows(&self, task: TaskId) -> impl Iterator<Item = TaskId> {
        let is_owned = |fellow| self.record(fellow).is_some_and(|it| it.state.phase.is_owned());
        let team = self.team_of(task).into_iter();
        team.filter(move |fellow| !is_owned(*fellow) && !self.is_free_alone(*fellow))
    }

    /// Whether a task that `task` names is accepted and of another team.
    fn is_stranger(&self, task: TaskId, fellow: TaskId) -> bool {
        let (Some(mine), Some(other)) = (self.record(task), self.record(fellow)) else {
            return false;
        };
        other.state.is_accepted() && !mine.task.is_fellow_of(&other.task)
    }

    /// Whether all of its team are accepted, and it is theirs.
    pub(super) fn is_complete(&self, task: TaskId) -> bool {
        let Some(record) = self.record(task) else {
            return false;
        };
        let known = |fellow: &TaskId| {
            let other = self.record(*fellow);
            other.is_some_and(|other| other.state.is_accepted() && record.task.is_fellow_of(&other.task))
        };
        record.task.team().iter().all(known)
    }

    /// Why `task` cannot be begun together with `fellow` any more.
    pub(super) fn is_lost_to(&self, task: TaskId, fellow: TaskId) -> Option<String> {
        if self.is_stranger(task, fellow) {
            return Some(format!("{fellow} does not name the same team"));
        }
        // Two witnesses have each taken one of them, or they were taken before traffic control began.
        if let (Some(division), Some(mine), Some(other)) =
            (self.floor.division(), self.record(task), self.record(fellow))
            && division.rules().start_too_near([&mine.task, &other.task])
        {
            return Some(format!(
                "its first stop is too near to that of {fellow} for two robots"
            ));
        }
        let state = self.witness.ledger().state(fellow)?;
        state.settled.then(|| format!("{fellow} of its team is not done"))
    }

    /// `robot` says where it is with a task that it claims.
    pub(super) fn note_place(&mut self, robot: RobotId, task: TaskId, epoch: Epoch, there: bool) {
        let Some(row) = self.tasks.get_mut(task) else {
            return;
        };
        if there {
            row.there = Some((robot, epoch));
        } else {
            row.there.take_if(|(other, _)| *other == robot);
        }
    }

    /// How the others of the teams stand, of tasks that `robot` claims and has not begun.
    pub(super) fn fellows(&self, robot: RobotId, claims: &[Claim], now: Time) -> Vec<(TaskId, Fellows)> {
        let waiting = claims.iter().filter(|claim| claim.stops_done.is_none());
        let word = |claim: &Claim| {
            let team = self.record(claim.task)?.task.team();
            let mut robots = SortedSet::from([robot.node()]);
            let begun = self.team_has_begun(claim.task, team);
            let words = team
                .iter()
                .map(|fellow| self.fellow(*fellow, begun, &mut robots, now));
            Some((claim.task, words.min()?))
        };
        waiting.filter_map(word).collect()
    }

    /// How one of a team stands; `robots` are those that the others have. What has ended will not come any more: if the team
    /// has begun, the others go on without it.
    fn fellow(&self, fellow: TaskId, begun: bool, robots: &mut SortedSet<NodeId>, now: Time) -> Fellows {
        let over = |state: &TaskState| has_begun(state) || (begun && state.phase.is_terminal());
        if self.witness.ledger().state(fellow).is_some_and(over) {
            return Fellows::There;
        }
        let Some((node, epoch)) = self.witness.holder(fellow, now) else {
            return Fellows::Missing;
        };
        let there = |row: &Row| row.there == Some((node.robot(), epoch));
        match robots.insert(node) {
            false => Fellows::Missing,
            true if self.tasks.get(fellow).is_some_and(there) => Fellows::There,
            true => Fellows::Coming,
        }
    }
}

//! What a robot minds of the tasks that it bids for.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::time::Duration;

use super::board::Post;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::health::Restriction;
use crate::holdup::Holdups;
use crate::ids::TaskId;
use crate::message::briefing::Briefing;
use crate::sorted::{SortedMap, SortedSet};
use crate::standing::Standing;
use crate::task::Task;
use crate::time::{Time, UtcTime};

/// This many times [`Config::commit`](crate::Config::commit) a task has to be open to be anybody's, whatever cell it is
/// left to, and to be claimed by whose choice it is, however short a time it has been that.
pub(super) const STRAY: u32 = 4;

/// What a robot claims: the epoch, and whether a majority has granted it.
pub(crate) type Claims = SortedMap<TaskId, (Epoch, bool)>;

/// What a robot minds of its bids.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Bidding {
    claims: Claims,
    /// Tasks that it does not bid for until then, and how often in a row it did not get them.
    rests: SortedMap<TaskId, (Time, u32)>,
    /// Tasks that it failed at: it leaves them to others until then. And how often it did.
    failed: SortedMap<TaskId, (Time, u32)>,
    /// Epochs that it was told of.
    epoch_bounds: SortedMap<TaskId, Epoch>,
    /// The revisions of the changed tasks, as the robot has looked at them.
    revisions: SortedMap<TaskId, Epoch>,
    /// Since when it knows tasks to be open, whether it rests from them or not.
    opened: SortedMap<TaskId, Time>,
    /// Tasks that have ended, as a witness said, whatever is heard of them under this epoch.
    over: SortedMap<TaskId, Epoch>,
    /// Whether it bids only for what can begin now.
    only_now: bool,
    /// Whether it bids only for critical tasks.
    only_critical: bool,
    /// The restriction under which the robot last looked at the tasks.
    restriction: Restriction,
    /// And the briefing.
    briefing: Briefing,
    holdups: Option<Arc<Holdups>>,
    /// When its plan was last looked at; never if it is another since.
    planned: Option<Time>,
    /// Since when it has nothing to do, and what it may take therefore, whoever it was left to.
    idle: Option<Time>,
    strays: SortedSet<TaskId>,
    /// Of what it chose of teams: whether there are robots for the others, and since when.
    teams: SortedMap<TaskId, (bool, Time)>,
}

impl Bidding {
    pub(super) fn rests(&self, task: TaskId, now: Time) -> bool {
        let rests = [self.rests.get(&task), self.failed.get(&task)];
        rests.into_iter().flatten().any(|(until, _)| *until > now)
    }

    /// It failed at a task, and leaves it to others for longer each time.
    pub(super) fn fail(&mut self, task: TaskId, cx: &Context<'_>) {
        let (until, times) = self.failed.entry(task).or_default();
        *times = times.saturating_add(1);
        *until = cx.now.time + cx.config.pause_after(*times);
    }

    pub(super) fn rest(&mut self, task: TaskId, until: Time, tries: u32) {
        self.rests.insert(task, (until, tries));
    }

    /// Since when a task is known to be open.
    pub(super) fn since(&self, task: TaskId) -> Option<Time> {
        self.opened.get(&task).copied()
    }

    pub(super) fn is_stray(&self, task: TaskId) -> bool {
        self.strays.contains(&task)
    }

    pub(super) fn is_idle_for(&self, span: Duration, now: Time) -> bool {
        self.idle.is_some_and(|since| since + span <= now)
    }

    pub(super) fn claims(&self, task: TaskId) -> bool {
        self.claims.contains_key(&task)
    }

    /// When the next rest is over.
    pub(super) fn next(&self, now: Time) -> Time {
        let times = self.rests.values().chain(self.failed.values());
        let times = times.map(|(until, _)| *until);
        times.filter(|until| *until > now).min().unwrap_or(Time::NEVER)
    }

    /// The tasks whose rest is over.
    pub(super) fn rested(&self, now: Time) -> impl Iterator<Item = TaskId> + '_ {
        let rests = self.rests.iter().chain(&self.failed);
        rests
            .filter(move |(_, (until, _))| *until <= now)
            .map(|(task, _)| *task)
    }

    /// How often in a row it will not have got a task, if it does not get it now.
    pub(super) fn next_try(&self, task: TaskId) -> u32 {
        self.rests.get(&task).map_or(0, |(_, tries)| tries + 1)
    }

    /// What the robot claims, and under which epochs.
    pub(super) const fn claimed(&self) -> &Claims {
        &self.claims
    }

    /// Takes what the robot claims now, and returns what it claimed before.
    pub(super) fn see_claims(&mut self, claims: Claims) -> Claims {
        if !claims.keys().eq(self.claims.keys()) {
            self.planned = None;
        }
        core::mem::replace(&mut self.claims, claims)
    }

    /// The next claim of a task has to be above `epoch`.
    pub(super) fn raise_epoch_bound(&mut self, task: TaskId, epoch: Epoch) {
        let epoch_bound = self.epoch_bounds.entry(task).or_default();
        *epoch_bound = (*epoch_bound).max(epoch);
    }

    pub(super) fn epoch_bound(&self, task: TaskId) -> Epoch {
        self.epoch_bounds.get(&task).copied().unwrap_or_default()
    }

    /// A witness said that a task has ended, which is known here under `epoch`.
    pub(super) fn end(&mut self, task: TaskId, epoch: Epoch) {
        self.over.insert(task, epoch);
    }

    /// Returns whether people have changed a task since the last call.
    pub(super) fn see_revision(&mut self, task: TaskId, post: Option<&Post>) -> bool {
        let Some(revision) = post.filter(|post| !post.has_ended()).and_then(Post::revision) else {
            self.revisions.remove(&task);
            return false;
        };
        let is_new = self.revisions.insert(task, revision) != Some(revision);
        if is_new {
            self.rests.remove(&task);
        }
        is_new
    }

    /// Takes note of how a task stands. Returns whether it is open, and the robot neither claims it nor rests from it.
    pub(super) fn see_task(&mut self, task: TaskId, post: Option<&Post>, now: Time) -> bool {
        if let Some(post) = post.filter(|post| post.is_open()) {
            self.opened.entry(task).or_insert(now);
            return !self.claims(task)
                && !self.rests(task, now)
                && self.over.get(&task) != Some(&post.epoch());
        }
        self.opened.remove(&task);
        self.rests.remove(&task);
        self.epoch_bounds.remove(&task);
        self.over.remove(&task);
        if post.is_none_or(Post::has_ended) {
            self.failed.remove(&task);
        }
        false
    }

    /// Takes the robot's restriction. Returns whether it has changed.
    pub(super) fn restrict(&mut self, restriction: &Restriction) -> bool {
        let has_changed = *restriction != self.restriction;
        if has_changed {
            self.restriction = restriction.clone();
        }
        has_changed
    }

    /// Takes the robot's briefing. If that is news, returns the one before.
    pub(super) fn brief(&mut self, briefing: &Briefing) -> Option<Briefing> {
        (*briefing != self.briefing).then(|| core::mem::replace(&mut self.briefing, briefing.clone()))
    }

    /// Forgets all but the holdups, with which the open tasks stay measured.
    pub(super) fn clear(&mut self) {
        *self = Bidding {
            holdups: self.holdups.take(),
            ..Bidding::default()
        };
    }

    /// Returns whether the ways are held up otherwise than at the last call. The plan is then to be looked at.
    pub(super) fn see_holdups(&mut self, holdups: Option<&Arc<Holdups>>) -> bool {
        let has_changed = self.holdups.as_ref() != holdups;
        if has_changed {
            (self.holdups, self.planned) = (holdups.cloned(), None);
        }
        has_changed
    }

    /// The standing of a task, or the one that it has inherited.
    pub(super) fn standing(&self, task: &Task, submitted: UtcTime, cx: &Context<'_>) -> Standing {
        let inherited = self.briefing.inherited.get(&task.id());
        inherited.map_or_else(|| cx.standing(task, submitted), |inherited| inherited.standing)
    }

    pub(super) const fn only_now(&self) -> bool {
        self.only_now
    }

    /// Returns whether this is a change.
    pub(super) const fn set_only_now(&mut self, only_now: bool) -> bool {
        core::mem::replace(&mut self.only_now, only_now) != only_now
    }

    /// Returns whether this is a change.
    pub(super) const fn set_only_critical(&mut self, only_critical: bool) -> bool {
        core::mem::replace(&mut self.only_critical, only_critical) != only_critical
    }

    /// Whether the robot's plan is to be looked at. If so, it counts as looked at now.
    pub(super) fn takes_plan(&mut self, cx: &Context<'_>) -> bool {
        let is_stale = self
            .planned
            .is_none_or(|planned| planned + cx.config.heartbeat <= cx.now.time);
        if is_stale {
            self.planned = Some(cx.now.time);
        }
        is_stale
    }

    /// Where tasks are left to cells: whoever has had nothing to do for a while may take what nobody took for long. If
    /// those tasks are others now, returns the old ones and the new ones.
    pub(super) fn see_strays(&mut self, idle: bool, in_cells: bool, cx: &Context<'_>) -> Option<Vec<TaskId>> {
        let (now, commit) = (cx.now.time, cx.config.commit);
        self.idle = self.idle.or(Some(now)).filter(|_| idle);
        let strays = match self.idle {
            Some(since) if since + commit <= now && in_cells => {
                let old = self
                    .opened
                    .iter()
                    .filter(|(_, since)| **since + commit * STRAY <= now);
                old.map(|(task, _)| *task).collect()
            }
            None if !self.claims.is_empty() => SortedSet::new(),
            _ => return None,
        };
        let before = core::mem::replace(&mut self.strays, strays);
        (before != self.strays).then(|| (&before | &self.strays).into_iter().collect())
    }

    /// Takes the tasks of teams that the robot chose, each with whether there are robots for the others.
    pub(super) fn see_teams(&mut self, teams: Vec<(TaskId, bool)>, now: Time) {
        let before = core::mem::take(&mut self.teams);
        for (task, found) in teams {
            let same = before.get(&task).filter(|(before, _)| *before == found);
            self.teams
                .insert(task, (found, same.map_or(now, |(_, since)| *since)));
        }
    }

    /// Whether there are robots for the others of a task's team, and since when that is so.
    pub(super) fn team(&self, task: TaskId) -> Option<(bool, Time)> {
        self.teams.get(&task).copied()
    }
}

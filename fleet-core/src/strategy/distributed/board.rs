//! The tasks that a node has heard of, and how they stand: what witnesses say, passed on from neighbour to neighbour.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::hash::{Hash, Hasher};
use core::time::Duration;

use crate::config::Config;
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::ledger::{Differences, Order, Phase, Sums, TaskRecord, TaskState};
use crate::message::{Posting, Scope};
use crate::place::Place;
use crate::sorted::{SortedMap, SortedSet};
use crate::task::{OnLoss, Task};
use crate::time::{Repeat, Time, UtcTime};

/// One task. Its parts only grow, so that it does not matter in which order they are heard, and from whom.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Post {
    content: Option<(Arc<Task>, UtcTime)>,
    state: TaskState,
    order: Order,
    ready: bool,
    lapsed: Epoch,
    begun: bool,
    first_stop: u32,
    /// Its owner under this epoch does not seem to know. Witnesses that begin anew forget who owned what, so nobody may
    /// ever say so.
    doubted: Option<Epoch>,
}

/// Without a revision it has the hash of its first part, as in earlier builds.
struct Said<T>(T, Option<Epoch>);

impl<T: Hash> Hash for Said<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.hash(state);
        self.1.iter().for_each(|revision| revision.hash(state));
    }
}

impl Post {
    pub(super) fn revision(&self) -> Option<Epoch> {
        self.content.as_ref()?.0.revision()
    }

    /// The task, and when it was submitted, once that is known.
    pub(super) fn content(&self) -> Option<&(Arc<Task>, UtcTime)> {
        self.content.as_ref()
    }

    /// The stop at which the next robot begins.
    pub(super) const fn first_stop(&self) -> u32 {
        self.first_stop
    }

    pub(super) const fn epoch(&self) -> Epoch {
        self.state.epoch
    }

    /// Whether somebody may do it who does not own it.
    pub(super) fn is_open(&self) -> bool {
        let owned = self.state.phase.is_owned();
        let lapsed = self.lapsed == self.state.epoch && self.lapsed > Epoch::ZERO && owned;
        let doubtful = self.doubted == Some(self.state.epoch) && owned;
        let free = self.state.phase == Phase::Open || lapsed || doubtful;
        free && self.ready && !self.order.stops() && self.content.is_some()
    }

    pub(super) fn has_ended(&self) -> bool {
        self.state.phase.is_terminal()
    }

    /// Whether it is live, and came through an earlier build that dropped its actions.
    fn lacks_actions(&self) -> bool {
        !self.has_ended() && self.content().is_some_and(|(task, _)| task.lacks_actions())
    }

    /// Whether it is of a team that is to begin together.
    pub(super) fn is_bound(&self) -> bool {
        let team = |(task, _): &(Arc<Task>, UtcTime)| !task.team().is_empty();
        !self.begun && self.content.as_ref().is_some_and(team)
    }

    /// Its owner, if it has one.
    pub(super) fn owner(&self) -> Option<RobotId> {
        self.state.robot.filter(|_| self.state.phase.is_owned())
    }

    /// Its owner, or the last one if it has ended and most witnesses may not know: they may forget it.
    pub(super) fn last_owner(&self) -> Option<RobotId> {
        let (state, phase) = (&self.state, &self.state.phase);
        let stands = phase.is_owned() || (phase.is_terminal() && !state.settled);
        state.robot.filter(|_| stands)
    }

    /// What people last ordered of it. One witness may have called it off, as people want with the robot that had it, and have
    /// forgotten that before most others knew.
    pub(super) fn last_order(&self) -> Order {
        let called_off = self.state.phase == Phase::Cancelled && !self.state.settled;
        Order {
            cancelled: self.order.cancelled || called_off,
            ..self.order
        }
    }

    /// Whether it is to wait for a person if its owner is lost.
    fn waits_for_its_owner(&self) -> bool {
        let content = self.content.as_ref();
        content.is_none_or(|(task, _)| task.on_loss() == OnLoss::Ask)
    }

    /// What of it all who know of it agree on.
    fn said(&self) -> impl Hash + use<> {
        let submitted = self.content.as_ref().map(|(_, submitted)| *submitted);
        let flags = (self.ready, self.lapsed, self.begun);
        let said = (submitted, self.state.clone(), self.order, flags);
        Said(said, self.revision())
    }

    fn join(&mut self, other: &Posting) -> bool {
        let parts = |post: &Post| (post.ready, post.lapsed, post.order, post.begun, post.first_stop);
        let before = parts(self);
        self.ready |= other.ready;
        self.begun |= other.begun;
        self.first_stop = self.first_stop.max(other.first_stop);
        self.lapsed = self.lapsed.max(other.lapsed);
        self.order = self.order.max(other.order);
        let learned = match (&mut self.content, &other.content) {
            (None, Some(content)) => {
                self.content = Some(content.clone());
                true
            }
            (Some((_, submitted)), Some((_, other))) if other < submitted => {
                *submitted = *other;
                true
            }
            _ => false,
        };
        let contents = self.content.as_mut().zip(other.content.as_ref());
        let completed = contents.is_some_and(|((task, _), (other, _))| Task::complete(task, other));
        self.state.join(&other.state) || learned || completed || before != parts(self)
    }
}

/// What came of hearing of a task.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Heard {
    /// Nothing new.
    Known,
    /// Something about it is new.
    New,
    /// It has ended, as far as is known here, and whoever tells of it does not know.
    Ended,
}

/// All of them.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Board {
    posts: SortedMap<TaskId, Post>,
    sums: Sums,
    /// Those that have ended, the earliest first.
    ended: VecDeque<(Time, TaskId)>,
    /// Those that have an owner. In a wave these are few of all.
    owned: SortedSet<TaskId>,
    /// Those that their owners do not claim: under which epoch, and since when.
    unclaimed: SortedMap<TaskId, (Epoch, Time)>,
    /// Those that may still lack their actions, and when a robot may be asked for them again.
    incomplete: SortedSet<TaskId>,
    next_question: Repeat,
}

impl Board {
    pub(super) fn get(&self, task: TaskId) -> Option<&Post> {
        self.posts.get(&task)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (TaskId, &Post)> {
        self.posts.iter().map(|(task, post)| (*task, post))
    }

    /// Takes over what is new in `posting`, if there is room for it.
    pub(super) fn join(&mut self, posting: &Posting, now: Time, limit: usize) -> Heard {
        let task = posting.task;
        let ended = |post: &Post| post.state.phase.is_terminal();
        let before = self.posts.get(&task).is_some_and(ended);
        if !self.posts.contains_key(&task) && self.posts.len() >= limit {
            return Heard::Known;
        }
        let same = |post: &Post| {
            let contents = post.content.as_ref().zip(posting.content.as_ref());
            contents.is_some_and(|((task, _), (other, _))| task.has_spec_of(other))
        };
        let known = self.posts.get(&task).filter(|post| post.content.is_some());
        if posting.content.is_some() && known.is_some_and(|post| !same(post)) {
            return Heard::Known; // two tasks of one id: at most one of them is ever accepted
        }
        let post = self.posts.entry(task).or_insert_with(|| Post {
            content: None,
            state: TaskState {
                phase: Phase::Submitted,
                ..TaskState::open()
            },
            order: Order::default(),
            ready: false,
            lapsed: Epoch::ZERO,
            begun: false,
            first_stop: 0,
            doubted: None,
        });
        let new = post.join(posting);
        let after = ended(post);
        if new && post.lacks_actions() {
            self.incomplete.insert(task);
        }
        match post.owner() {
            Some(_) => self.owned.insert(task),
            None => self.owned.remove(&task),
        };
        if new {
            self.sums.set(task, (!after).then_some(&post.said()));
            if after && !before {
                self.ended.push_back((now, task));
            }
        }
        match new {
            true => Heard::New,
            false if after && !posting.state.phase.is_terminal() => Heard::Ended,
            false => Heard::Known,
        }
    }

    /// Takes over how a task stands, even if that is less than was known. The content stays.
    pub(super) fn replace(&mut self, posting: &Posting, now: Time, limit: usize) -> Heard {
        if self.posting(posting.task, false).as_ref() == Some(posting) {
            return Heard::Known;
        }
        let content = self.forget(posting.task).and_then(|post| post.content);
        self.join(
            &Posting {
                content,
                ..posting.clone()
            },
            now,
            limit,
        )
    }

    /// Forgets all live tasks but `tasks`, and returns the forgotten ones.
    pub(super) fn keep_only(&mut self, tasks: &SortedSet<TaskId>) -> Vec<TaskId> {
        let others: Vec<TaskId> = self
            .live(Scope::ALL)
            .filter(|task| !tasks.contains(task))
            .collect();
        for task in &others {
            self.forget(*task);
        }
        others
    }

    fn forget(&mut self, task: TaskId) -> Option<Post> {
        self.sums.set::<()>(task, None);
        self.incomplete.remove(&task);
        self.owned.remove(&task);
        let post = self.posts.remove(&task)?;
        if post.has_ended() {
            self.ended.retain(|(_, ended)| *ended != task);
        }
        Some(post)
    }

    /// A task has ended, nobody knows how any more. Whether that is news.
    pub(super) fn end(&mut self, task: TaskId, now: Time) -> bool {
        let open = self
            .posting(task, false)
            .filter(|posting| !posting.state.phase.is_terminal());
        open.is_some_and(|mut posting| {
            (posting.state.settled, posting.state.phase) = (true, Phase::Done);
            self.join(&posting, now, usize::MAX) == Heard::New
        })
    }

    /// How `task` stands here, for others; with its content if they may not know it.
    pub(super) fn posting(&self, task: TaskId, whole: bool) -> Option<Posting> {
        let post = self.posts.get(&task)?;
        Some(Posting {
            task,
            content: post.content.clone().filter(|_| whole),
            state: post.state.clone(),
            order: post.order,
            ready: post.ready,
            lapsed: post.lapsed,
            begun: post.begun,
            first_stop: post.first_stop,
        })
    }

    /// Tasks that are known by name only.
    pub(super) fn nameless(&self, tasks: impl Iterator<Item = TaskId>) -> Vec<TaskId> {
        let lacks = |task: &TaskId| {
            let post = self.posts.get(task);
            post.is_some_and(|post| post.content.is_none() && !post.state.phase.is_terminal())
        };
        tasks.filter(lacks).collect()
    }

    /// The tasks whose actions this node should ask a neighbour for now. Sums do not show that they are missing.
    pub(super) fn actions_to_ask_for(&mut self, is_witness: bool, now: Time, config: &Config) -> Vec<TaskId> {
        let posts = &self.posts;
        self.incomplete
            .retain(|task| posts.get(task).is_some_and(Post::lacks_actions));
        if self.incomplete.is_empty() || !(is_witness || self.next_question.is_due(now, config.retry)) {
            return Vec::new();
        }
        self.incomplete
            .iter()
            .copied()
            .take(config.limits.batch)
            .collect()
    }

    /// Tasks that their owners have not claimed for this long are open, until they do or there is news of them. Of which
    /// ones that has changed. Nobody knows what an absent owner claims.
    pub(super) fn doubt(
        &mut self,
        now: Time,
        patience: Duration,
        claims: impl Fn(RobotId, TaskId) -> Option<bool>,
    ) -> Vec<TaskId> {
        let mut changed = Vec::new();
        let mut unclaimed = SortedMap::new();
        for task in &self.owned {
            let Some(post) = self.posts.get_mut(task) else {
                continue;
            };
            let Some(owner) = post.owner() else { continue };
            // The witnesses remember the owner of a task that asks, and open the task if its owner has not begun it.
            let asks = post.content.is_some() && post.waits_for_its_owner();
            let claimed = asks || claims(owner, *task).unwrap_or(post.waits_for_its_owner());
            let epoch = post.state.epoch;
            if claimed {
                if post.doubted.take() == Some(epoch) {
                    changed.push(*task);
                }
                continue;
            }
            let since = match self.unclaimed.get(task) {
                Some((known, since)) if *known == epoch => *since,
                _ => now,
            };
            unclaimed.insert(*task, (epoch, since));
            if post.doubted != Some(epoch) && since + patience <= now {
                post.doubted = Some(epoch);
                changed.push(*task);
            }
        }
        self.unclaimed = unclaimed;
        changed
    }

    /// Forgets those that ended so long ago that nobody tells of them any more.
    pub(super) fn tidy(&mut self, now: Time, keep: Duration) {
        while let Some((_, task)) = self.ended.front().filter(|(at, _)| *at + keep <= now) {
            self.posts.remove(task);
            self.incomplete.remove(task);
            self.ended.pop_front();
        }
    }

    pub(super) fn sum(&self, scope: Scope) -> u64 {
        self.sums.sum(scope)
    }

    /// Compares the live tasks with those of another node.
    pub(super) fn compare(&self, theirs: &[(Scope, u64)], most: usize) -> Differences {
        self.sums.compare(theirs, most)
    }

    /// The live tasks whose content is known, each with whether all that comes before it is done.
    pub(super) fn records(&self) -> impl Iterator<Item = (TaskRecord, bool)> + '_ {
        self.live(Scope::ALL).filter_map(|task| {
            let post = self.get(task)?;
            let (content, submitted) = post.content.clone()?;
            let record = TaskRecord {
                task: content,
                submitted,
                state: post.state.clone(),
                order: post.order,
            };
            Some((record, post.ready))
        })
    }

    /// The live tasks of a part.
    pub(super) fn live(&self, scope: Scope) -> impl Iterator<Item = TaskId> + '_ {
        self.sums.tasks(scope)
    }

    /// Whether a task is of a team that is to begin together.
    pub(super) fn is_bound(&self, task: TaskId) -> bool {
        self.get(task).is_some_and(|post| post.is_bound())
    }

    fn content(&self, task: TaskId) -> Option<&Task> {
        let content = self.get(task)?.content();
        content.map(|(task, _)| &**task)
    }

    /// The others of its team.
    pub(super) fn fellows(&self, task: TaskId) -> Vec<TaskId> {
        self.content(task)
            .map(|task| task.team().to_vec())
            .unwrap_or_default()
    }

    /// By which task and place it is decided which cell a task is left to: its own, or those of the first of a team that is
    /// to begin together.
    pub(super) fn stand_in(&self, task: &Task) -> (TaskId, Place) {
        let lead = task.lead().filter(|_| self.is_bound(task.id()));
        let lead = lead.and_then(|lead| self.content(lead)).unwrap_or(task);
        (lead.id(), lead.stops()[0].place)
    }
}

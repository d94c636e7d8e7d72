//! What robots do that hear no majority of the witnesses, if the fleet lets them: they go on, and they come back.
//!
//! A robot posts the best-effort tasks that it finds to its neighbours, as a witness would. The group shares them out by the
//! distributed strategy, and a robot begins its choice without a grant. The finder and that robot both submit the task until
//! it is accepted. Only then do the witnesses take the robot's news of it, so the records join like any others.

use alloc::sync::Arc;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::config::Config;
use crate::context::{Context, Moment};
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::message::{Heard, Posting, Refusal};
use crate::movement::Follower;
use crate::node::part::Part;
use crate::node::robot::RobotRole;
use crate::node::witnesses::hearing::Hearing;
use crate::orders::{Command, Order};
use crate::record::{self, Phase, TaskState};
use crate::sorted::SortedMap;
use crate::strategy::Distributed;
use crate::task::{Assurance, Task};
use crate::time::{Repeat, UtcTime};

/// The most tasks that a robot keeps for the witnesses.
const FOUND: usize = 1_024;

/// What a robot does while it hears no majority of the witnesses. Give it to [`Node::set_cut_off`](crate::Node::set_cut_off).
///
/// By default it finishes the best-effort work that it has, and stays where it is. Neither choice applies under
/// [traffic control](crate::movement), where only a majority can grant floor.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct CutOff {
    /// Whether robots share out [best-effort](Assurance::BestEffort) tasks *while they are cut off* (see
    /// `docs/src/alone.md#groups-that-are-cut-off`). The default is `false`.
    ///
    /// A group shares out the tasks that it knows, and those that its robots [submit](crate::Node::send_order) meanwhile.
    /// Each group may do the same task. Such tasks cannot be [changed](crate::Turn::change_task) then.
    pub works: bool,
    /// Whether an idle robot drives back to where it last heard a majority, and from there to earlier such places.
    /// The default is `false`.
    pub returns: bool,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Apart {
    rules: CutOff,
    /// The tasks that this robot has found or begun while it was cut off, and that may not be accepted yet.
    found: SortedMap<TaskId, Found>,
    submission: Repeat,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Found {
    task: Arc<Task>,
    at: UtcTime,
    /// What the neighbours were told of it.
    posted: Option<Phase>,
}

impl Apart {
    pub(crate) const fn works(&self) -> bool {
        self.rules.works
    }

    /// That a witness does not know a task yet which this robot is about to submit is no reason to drop it.
    pub(crate) fn excuse(&self, heard: &mut Heard) {
        for (task, _, refusal) in &mut heard.refused {
            if *refusal == Refusal::Unknown && self.found.contains_key(task) {
                *refusal = Refusal::Later;
            }
        }
    }

    fn keep(&mut self, task: &Arc<Task>, at: UtcTime, posted: Option<Phase>) {
        if self.found.len() < FOUND {
            let task = task.clone();
            self.found.entry(task.id()).or_insert(Found { task, at, posted });
        }
    }

    pub(crate) const fn set_rules(&mut self, rules: CutOff) {
        self.rules = rules;
    }

    /// Whether this node is in a group that works by itself.
    pub(crate) const fn works_now(&self, hearing: &Hearing, follower: &Follower) -> bool {
        self.rules.works && !hearing.has_majority() && !follower.is_on
    }

    /// The application submits tasks with `order`, and the group gets those that it may begin. Returns whether any of those is new.
    pub(crate) fn find_tasks(&mut self, order: &Order, now: UtcTime) -> bool {
        let before = self.found.len();
        for command in &order.commands {
            let Command::Submit(tasks) = command else { continue };
            // Only the witnesses know whether the tasks before one are done.
            let is_free = |task: &&Task| task.assurance() == Assurance::BestEffort && task.after().is_empty();
            for task in tasks.iter().filter(is_free) {
                self.keep(&Arc::new(task.clone()), now, None);
            }
        }
        self.found.len() > before
    }

    /// Returns the found tasks that the witnesses should get now that they are heard again.
    pub(crate) fn due_tasks(&mut self, now: Moment, config: &Config) -> Vec<Task> {
        if self.found.is_empty() || !self.submission.is_due(now.time, config.retry) {
            return Vec::new();
        }
        // The witnesses may have forgotten how an older task has ended, and would take it for a new one.
        self.found
            .retain(|_, found| now.utc.since(found.at) < config.remember);
        let first = self.found.values().take(config.limits.batch);
        first.map(|found| Task::clone(&found.task)).collect()
    }

    /// The witnesses have answered the submission of `task`.
    pub(crate) fn forget(&mut self, task: TaskId) {
        self.found.remove(&task);
    }

    pub(crate) fn step(
        &mut self,
        robot: &mut RobotRole,
        distributed: Option<&mut Distributed>,
        hearing: &Hearing,
        follower: &Follower,
        cx: &mut Context<'_>,
    ) {
        if self.rules.returns && !follower.is_on {
            robot.follow_link(hearing.has_majority(), cx);
        }
        if !self.works_now(hearing, follower) {
            return;
        }
        if self.found.len() < FOUND {
            for task in robot.begin_without_grant(cx) {
                self.keep(&task, cx.now.utc, Some(Phase::Open));
            }
        }
        let Some(distributed) = distributed else { return };
        for (id, found) in &mut self.found {
            let done = |epoch| TaskState {
                epoch,
                phase: Phase::Done,
                robot: Some(robot.state().id()),
                ..TaskState::open()
            };
            let state = robot.done_under(*id).map_or_else(TaskState::open, done);
            if found.posted < Some(state.phase.clone()) {
                found.posted = Some(state.phase.clone());
                distributed.post(&found.posting(state), None, cx);
            }
        }
    }
}

impl Found {
    /// As a witness would post it.
    fn posting(&self, state: TaskState) -> Posting {
        Posting {
            task: self.task.id(),
            content: Some((self.task.clone(), self.at)),
            state,
            order: record::Order::default(),
            ready: true,
            lapsed: Epoch {
                issuer: NodeId::from(self.task.id().uuid()),
                ..Epoch::ZERO
            },
            begun: false,
            first_stop: 0,
        }
    }
}

impl Part for Apart {}

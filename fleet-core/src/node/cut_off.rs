//! What robots do that hear no majority of the witnesses, if the fleet lets them: they go on, and they come back.
//!
//! A robot posts the best-effort tasks that it finds to its neighbours, as a witness would. The group shares them out by the
//! distributed strategy, and a robot begins its choice without a grant. The finder and that robot both submit the task until
//! it is accepted. Only then do the witnesses take the robot's news of it, so the records join like any others.

use alloc::sync::Arc;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::recording::Input;
use super::{Node, Parts};
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::message::{Heard, Posting, Refusal};
use crate::orders::{Command, Order, Right, Stage};
use crate::record::{self, Phase, TaskState};
use crate::regime::Strategy;
use crate::sorted::SortedMap;
use crate::task::{Assurance, Task};
use crate::time::{Time, UtcTime};

/// The most tasks that a robot keeps for the witnesses.
const FOUND: usize = 1_024;

/// What a robot does while it hears no majority of the witnesses. Give it to [`Node::set_cut_off`].
///
/// By default it finishes the best-effort work that it has, and stays where it is. Neither choice applies under
/// [traffic control](crate::movement), where only a majority can grant floor.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct CutOff {
    /// Whether a group that is cut off shares out [best-effort](Assurance::BestEffort) tasks: those that it knows, and those
    /// that its robots [submit](Node::send_order) meanwhile. Each group may do the same task. Such tasks cannot be
    /// [changed](Node::change_task) then.
    pub works: bool,
    /// Whether an idle robot drives back to where it last heard a majority, and from there to earlier such places.
    pub returns: bool,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Apart {
    rules: CutOff,
    /// The tasks that this robot has found or begun while it was cut off, and that may not be accepted yet.
    found: SortedMap<TaskId, Found>,
    next_submission: Time,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Found {
    task: Arc<Task>,
    at: UtcTime,
    /// What the neighbours were told of it.
    posted: Option<Phase>,
}

impl Apart {
    pub(super) const fn works(&self) -> bool {
        self.rules.works
    }

    /// That a witness does not know a task yet which this robot is about to submit is no reason to drop it.
    pub(super) fn excuse(&self, heard: &mut Heard) {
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
}

impl Node {
    /// Says what the robot on this node does while it is cut off. Give all nodes the same `rules`.
    ///
    /// A group [works](CutOff::works) on tasks that it finds only if robots have the [right](Self::set_rights) to submit.
    pub fn set_cut_off(&mut self, rules: CutOff) {
        self.note(|| Input::CutOff(rules));
        self.extensions.apart.rules = rules;
    }

    /// The application submits tasks with `order`. If the robot is cut off, its group gets those that it may begin.
    /// Returns whether any of those is new.
    pub(super) fn find_tasks(&mut self, now: Time, order: &Order) -> bool {
        let parts = &mut self.extensions;
        let may = parts.apart.rules.works && parts.rights.robots_may(Right::Submit) && self.robot.is_some();
        if !may || self.hearing.has_majority() || parts.movement.follower.is_on {
            return false;
        }
        let before = parts.apart.found.len();
        for command in &order.commands {
            let Command::Submit(tasks) = command else { continue };
            // Only the witnesses know whether the tasks before one are done.
            let is_free = |task: &&Task| task.assurance() == Assurance::BestEffort && task.after().is_empty();
            for task in tasks.iter().filter(is_free) {
                parts
                    .apart
                    .keep(&Arc::new(task.clone()), self.calendar.at(now).utc, None);
            }
        }
        parts.apart.found.len() > before
    }

    /// Gives the witnesses what was found, when they are heard again.
    pub(super) fn submit_found(&mut self, now: Time) {
        let apart = &mut self.extensions.apart;
        if apart.found.is_empty() || now < apart.next_submission || !self.hearing.has_majority() {
            return;
        }
        apart.next_submission = now + self.config.retry;
        // The witnesses may have forgotten how an older task has ended, and would take it for a new one.
        let utc = self.calendar.at(now).utc;
        apart
            .found
            .retain(|_, found| utc.since(found.at) < self.config.remember);
        let first = apart.found.values().take(self.config.limits.batch);
        for task in Vec::from_iter(first.map(|found| found.task.clone())) {
            let order = Order::new(
                task.id().scrambled(),
                Command::Submit(alloc::vec![Task::clone(&task)]),
            );
            if self.ask_for_order(now, &order).stage == Stage::Done {
                self.extensions.apart.found.remove(&task.id());
            }
        }
    }
}

impl Parts<'_> {
    /// Whether this robot is in a group that works by itself.
    const fn works_apart(&self) -> bool {
        let parts = &*self.extensions;
        parts.apart.rules.works && !self.hearing.has_majority() && !parts.movement.follower.is_on
    }

    /// A leader without a majority could not award what the group finds.
    pub(super) const fn strategy_in_use(&self) -> Strategy {
        match self.works_apart() && self.robot.is_some() {
            true => Strategy::Distributed,
            false => self.regime.strategy,
        }
    }

    pub(super) fn step_cut_off(&mut self, cx: &mut Context<'_>) {
        let (works, has_majority) = (self.works_apart(), self.hearing.has_majority());
        let (apart, Some(robot)) = (&mut self.extensions.apart, self.robot.as_mut()) else {
            return;
        };
        if apart.rules.returns && !self.extensions.movement.follower.is_on {
            robot.follow_link(has_majority, cx);
        }
        if works && apart.found.len() < FOUND {
            for task in robot.begin_without_grant(cx) {
                apart.keep(&task, cx.now.utc, Some(Phase::Open));
            }
        }
        let Some(distributed) = self.distributed.as_mut().filter(|_| works) else {
            return;
        };
        for (id, found) in &mut apart.found {
            let state = robot
                .done_under(*id)
                .map_or_else(TaskState::open, |epoch| TaskState {
                    epoch,
                    phase: Phase::Done,
                    robot: Some(self.id.robot()),
                    ..TaskState::open()
                });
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
        }
    }
}

//! What people want of tasks.

use alloc::sync::Arc;

use crate::ability::Ability;
use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::coordinator::facts::Facts;
use crate::ids::TaskId;
use crate::ledger::{Commitment, Phase};
use crate::output::{Event, Reopened};
use crate::stop_result::StopResult;
use crate::task::Task;
use crate::travel::{PlaceError, Travel};

/// Why a node did not take a task or a command. Nothing has changed.
#[derive(Clone, PartialEq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SubmitError {
    /// This node is no witness. Only witnesses take tasks and commands.
    #[error("this node is no witness")]
    NotCoordinator,
    /// A different task has this id already. Until that one is accepted, it may still [lose](Event::Displaced) to a task
    /// that another witness has.
    #[error("id: another task is called {0} already")]
    OtherContent(TaskId),
    /// This witness knows no task with this id.
    #[error("id: there is no task {0}")]
    Unknown(TaskId),
    /// No robot can be at the place of this stop.
    #[error("stops[{stop}].place: {error}")]
    Place {
        /// The number of the stop, from 0.
        stop: usize,
        /// What is wrong with its place.
        error: PlaceError,
    },
    /// The task needs this ability, which [`Config::abilities`](crate::Config::abilities) does not list.
    #[error("needs: names {0}, which this fleet's settings do not list")]
    Need(Ability),
    /// The task comes after this one, which this witness does not know. Submit the earlier task first.
    #[error("after: names {0}, which was not submitted")]
    After(TaskId),
    /// The task names this one as part of its team, but that one was submitted with another team.
    #[error("team: names {0}, which is not of the same team")]
    Team(TaskId),
    /// This witness cannot take commands yet: it has lost its memory, or does not take part in the fleet. Ask another
    /// witness, or try again in a moment.
    #[error("this witness is starting: ask another one, or again in a moment")]
    NotReady,
    /// This witness keeps this many tasks already, which is its [limit](crate::Limits::tasks).
    #[error("the ledger keeps {0} tasks already, its limit")]
    Full(usize),
    /// The task needs the ability of an action that none of its stops has: see [`Task::lacks_actions`].
    #[error("needs: names {0}, but no stop has that action: name the action at its stop")]
    Action(Ability),
    /// The tasks that this witness keeps take this many bytes, which is all the room that its journal has for them. Tasks
    /// that end give most of their room back.
    #[error("no room: the stored tasks fill the {} MiB that a journal has for them; cancel some, or wait until they end. If most have ended, lower `remember`", .0 >> 20)]
    NoRoom(usize),
    /// A task with this id has ended, and this witness does not know whether it was the same one: it has learnt only the end
    /// from the others, or an earlier build has dropped the content.
    #[error(
        "id: a task called {0} has ended, and its content is no longer known: if this one is new, take another id"
    )]
    Ended(TaskId),
    /// Under [traffic control](crate::movement), no two robots can stand at the first stop of the task and at that of this
    /// task of its team at once.
    #[error(
        "team: names {0}, whose first stop is too near for two robots: move the stops apart, and cancel that task"
    )]
    TeamTooNear(TaskId),
    /// The task has a [heading](Task::heading), and this node could not read it.
    #[error("stops: a heading needs a later build on node {0}: upgrade it, or leave the heading out")]
    NoHeadings(crate::ids::NodeId),
    /// The task is [interruptible](Task::interruptible), and this node could not read it.
    #[error("interruptible: needs a later build on node {0}: upgrade it, or leave the field out")]
    NoInterruptions(crate::ids::NodeId),
    /// This robot may carry a load of the task that was to be reopened. Another robot would find nothing to pick up.
    #[error("robot {0} may still carry its load: take the load off, and clear it first")]
    Loaded(crate::ids::RobotId),
}

impl Coordinator {
    pub(crate) fn submit(&mut self, task: Task, cx: &mut Context<'_>) -> Result<(), SubmitError> {
        // It may be the copy of a changed task of another fleet.
        let task = task.with_revision(None);
        let (id, facts) = (task.id(), &self.facts);
        // One that robots tell what it has forgotten writes new tasks down meanwhile: the others know if one is not
        // new.
        if !self.is_recalling() {
            facts.can_take_orders(cx)?;
        }
        if let Some(need) = task.lost_action() {
            return Err(SubmitError::Action(need.clone()));
        }
        let is_stored = |former: &Task| match facts.record(id) {
            Some(record) => record.task.matches(former),
            None => facts.witness.ledger().has_ended_as(former) == Some(true),
        };
        let task = task.with_former_default().filter(is_stored).unwrap_or(task);
        if let Some(record) = facts.record(id) {
            if !record.task.matches(&task) {
                return Err(SubmitError::OtherContent(id));
            }
            let is_accepted = record.state.is_accepted();
            if task.has_details() && !record.task.has_details() {
                self.facts.witness.complete(task, cx.now.time);
                self.catch_up(cx);
            }
            if is_accepted {
                cx.out.event(Event::Accepted(id)); // whoever asks again did not hear of it
            }
            return Ok(());
        }
        if facts.witness.ledger().state(id).is_some() {
            return match facts.witness.ledger().has_ended_as(&task) {
                Some(true) => Ok(()),
                Some(false) => Err(SubmitError::OtherContent(id)),
                None => Err(SubmitError::Ended(id)),
            };
        }
        facts.check(&task, cx)?;
        self.facts.witness.submit(Arc::new(task), cx.now.utc, cx.now.time);
        self.catch_up(cx);
        Ok(())
    }

    pub(crate) fn results(&self, task: TaskId) -> &[StopResult] {
        self.facts.witness.ledger().results(task)
    }

    pub(crate) fn keep_results(&mut self, results: &[StopResult], cx: &mut Context<'_>) {
        for result in results {
            self.facts.witness.keep_result(result);
        }
        self.catch_up(cx);
    }

    pub(crate) fn cancel(&mut self, task: TaskId, cx: &mut Context<'_>) -> Result<bool, SubmitError> {
        let facts = &mut self.facts;
        facts.can_take_orders(cx)?;
        let state = facts.witness.ledger().state(task);
        let state = state.ok_or(SubmitError::Unknown(task))?;
        let (is_settled, has_ended) = (state.settled, state.phase.is_terminal());
        // Until an end is settled, the other witnesses may overrule it.
        if !is_settled {
            facts.witness.call_off(task, cx.now.time);
        }
        if !has_ended {
            self.end(task, Phase::Cancelled);
        }
        self.catch_up(cx);
        Ok(!has_ended)
    }

    pub(crate) fn pause(
        &mut self,
        task: TaskId,
        rest: bool,
        cx: &mut Context<'_>,
    ) -> Result<(), SubmitError> {
        let facts = &mut self.facts;
        facts.can_take_orders(cx)?;
        let record = facts.record(task).ok_or(SubmitError::Unknown(task))?;
        // Also if it is so already, as far as this node knows: others may have been ordered otherwise before.
        if !record.state.settled {
            facts.witness.order(task, rest, cx.now.utc, cx.now.time);
        }
        self.catch_up(cx);
        Ok(())
    }

    pub(crate) fn give_to_others(&mut self, task: TaskId, cx: &mut Context<'_>) -> Result<bool, SubmitError> {
        let facts = &mut self.facts;
        let record = facts.record(task).ok_or(SubmitError::Unknown(task))?;
        if !facts.leading || record.state.phase.is_terminal() {
            return Ok(false);
        }
        let is_loaded = |one: &&Commitment| one.bars() && one.has_load();
        if let Some(loaded) = facts.commitments.of_task(task).find(is_loaded) {
            return Err(SubmitError::Loaded(loaded.robot()));
        }
        let is_owned = record.state.phase.is_owned();
        let was_committed = self.release_commitments(task, cx);
        if is_owned {
            self.reopen(task, Reopened::RobotLost, cx);
            self.catch_up(cx);
        }
        Ok(is_owned || was_committed)
    }
}

impl Facts {
    /// Without its memory a witness takes nothing from people: it could not pass it on.
    fn can_take_orders(&self, cx: &Context<'_>) -> Result<(), SubmitError> {
        let can = self.witness.is_ready() || cx.config.has_one_witness();
        can.then_some(()).ok_or(SubmitError::NotReady)
    }

    fn check(&self, task: &Task, cx: &Context<'_>) -> Result<(), SubmitError> {
        let kept = self.witness.ledger().len();
        if kept >= cx.config.limits.tasks {
            return Err(SubmitError::Full(kept));
        }
        if let Some(limit) = self.witness.reached_limit() {
            return Err(SubmitError::NoRoom(limit));
        }
        for (k, stop) in task.stops().iter().enumerate() {
            cx.travel
                .check(stop.place)
                .map_err(|error| SubmitError::Place { stop: k, error })?;
        }
        // The settings list neither single robots nor actions.
        let is_listed = |need: &&Ability| need.robot().is_none() && need.action().is_none();
        let mut listed = task.needs().iter().filter(is_listed);
        if let Some(abilities) = &cx.config.abilities
            && let Some(need) = listed.find(|need| !abilities.contains(*need))
        {
            return Err(SubmitError::Need(need.clone()));
        }
        let fellow = |fellow: &&TaskId| {
            self.record(**fellow)
                .is_some_and(|other| !other.task.is_fellow_of(task))
        };
        if let Some(stranger) = task.team().iter().find(fellow) {
            return Err(SubmitError::Team(*stranger));
        }
        let unknown = task
            .after()
            .iter()
            .find(|before| self.witness.ledger().state(**before).is_none());
        unknown.map_or(Ok(()), |before| Err(SubmitError::After(*before)))
    }
}

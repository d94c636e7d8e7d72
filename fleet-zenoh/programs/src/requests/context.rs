//! What all parts of the request server share.

use std::time::{Duration, Instant};

use fleet_core::store::WriteError;
use fleet_core::{NodeId, RobotId, SubmitError, TaskId};
use fleet_files::moment::{Calendar, TimeZone};
use fleet_files::recurrence::Timestamp;
use fleet_site::protocol::{TaskEvent, Verb};
use fleet_site::traffic::SiteRules;
use fleet_zenoh::site::shared::disk::{DiskTrouble, DiskWatch};
use fleet_zenoh::{Answer, FleetId, Handle, Turn};
use serde_json::Value;
use zenoh::query::Query;

use super::audit::Scribe;
use super::history;
use crate::ask::{self, Refusal};
use crate::feed::Feed;
use crate::health::Board;
use crate::links::Neighbours;
use crate::site::Site;
use crate::{Wrong, names, node, say};

/// How long the node may take to answer.
const NODE: Duration = Duration::from_secs(2);
/// How long a question waits for a majority at most: less than most callers wait.
const PATIENCE: Duration = Duration::from_secs(4);
/// Tasks of one order that the node takes without a break. A halt waits for no more than these.
pub(super) const PART: usize = 64;

pub(super) const NOT_STORED: &str =
    "no majority of the orchestrators has stored the order yet, and it may still take effect";
const CHANGE_NOT_STORED: &str =
    "no majority of the orchestrators has stored the change yet, and it may still take effect";

/// What a request server knows of its orchestrator.
pub struct Identity {
    /// The name of the orchestrator's fleet.
    pub fleet: FleetId,
    /// The id of the orchestrator's node.
    pub id: NodeId,
    /// The number of robots in the fleet, if it is known.
    pub size: Option<usize>,
    /// The orchestrator's restart count.
    pub boot: u32,
    /// The orchestrator's measured links.
    pub neighbours: Neighbours,
    /// The site's time zone, for moments that are written without one.
    pub zone: TimeZone,
}

/// How far an order has come that edits a document. The caller asks again until it is done, so the server keeps no state.
pub(super) enum Edit<T> {
    Begun,
    Storing,
    /// The order waits for this reason, and not for a majority.
    Delayed(String),
    Done(T),
}

impl<T> Edit<T> {
    /// What follows from the try to write the document. A node that cannot write now is asked again.
    pub(super) fn after<V>(write: Result<V, WriteError>) -> Result<Self, WriteError> {
        match write {
            Ok(_) => Ok(Edit::Begun),
            Err(WriteError::Busy | WriteError::NotAWitness) => Ok(Edit::Storing),
            Err(error) => Err(error),
        }
    }
}

/// The orchestrator that a request server answers for.
pub(super) struct Context {
    pub(super) me: Identity,
    pub(super) site: Site,
    pub(super) traffic: Option<SiteRules>,
    pub(super) on_loss_with_load: fleet_core::OnLoss,
    pub(super) node: Handle,
    pub(super) audit_writer: Scribe,
    pub(super) history: Option<Feed>,
    pub(super) health: Board,
    pub(super) disk: Option<DiskWatch>,
}

impl Context {
    pub(super) fn disk_trouble(&self) -> Option<DiskTrouble> {
        self.disk.as_ref()?.trouble()
    }

    /// Refuses while this orchestrator cannot write its journal: it could neither store an order nor send it.
    pub(super) fn check_disk(&self) -> Result<(), Refusal> {
        match self.disk_trouble() {
            Some(DiskTrouble::Fails(why)) => Err(Refusal::for_now(format_args!(
                "{}: {why}",
                names::node(self.me.id)
            ))),
            _ => Ok(()),
        }
    }

    /// Asks the node.
    pub(super) fn ask<R: Send + 'static>(
        &self,
        question: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Result<R, Refusal> {
        wait(self.node.ask(question))
    }

    /// Asks the node before all that waits for it.
    pub(super) fn ask_first<R: Send + 'static>(
        &self,
        question: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Result<R, Refusal> {
        wait(self.node.ask_first(question))
    }

    /// Asks the node about each of the `items`, in order, and in parts between which a halt can pass.
    pub(super) fn ask_each<T: Clone + Send + 'static, R: Send + 'static>(
        &self,
        items: &[T],
        question: fn(&mut Turn<'_>, T) -> R,
    ) -> Result<Vec<R>, Refusal> {
        let ask = |part: Vec<T>| {
            let answer =
                move |turn: &mut Turn<'_>| part.into_iter().map(|item| question(turn, item)).collect();
            self.node.ask(answer)
        };
        // All parts are posted first, so that the node takes them in one turn and stores them together.
        let asked: Vec<Answer<Vec<R>>> = items.chunks(PART).map(<[T]>::to_vec).map(ask).collect();
        let answers: Result<Vec<_>, _> = asked.into_iter().map(wait).collect();
        Ok(answers?.into_iter().flatten().collect())
    }

    /// Answers an order that is done, and refuses any other. The audit gets `what` has begun, or why it cannot.
    pub(super) fn conclude<T>(
        &self,
        caller: &str,
        verb: Verb,
        what: &str,
        edit: Result<Edit<T>, Wrong>,
    ) -> Result<T, Refusal> {
        let note = |outcome: Result<&str, &str>| self.audit_writer.changed(caller, verb, outcome);
        match edit.inspect_err(|wrong| note(Err(&wrong.to_string())))? {
            Edit::Done(answer) => return Ok(answer),
            Edit::Delayed(why) => return Err(Refusal::for_now(why)),
            Edit::Begun => {
                note(Ok(what));
                if let Some(event) = TaskEvent::of_edit(node::utc(), caller, verb, what) {
                    history::note_site(self, &event.at.to_string(), event);
                }
            }
            Edit::Storing => {}
        }
        Err(Refusal::for_now(match verb {
            Verb::Configure | Verb::Place => CHANGE_NOT_STORED,
            _ => NOT_STORED,
        }))
    }

    pub(super) fn is_observer(&self) -> Result<bool, Refusal> {
        self.ask(|turn| turn.node.is_observer())
    }

    /// The answer to what only the orchestrator that leads can do. It is final at an observer of robots that lead themselves.
    pub(super) fn not_leading(&self) -> Refusal {
        let has_no_server = |turn: &mut Turn<'_>| {
            let leader = turn.node.leader().filter(|_| turn.node.is_observer());
            turn.node
                .members()
                .any(|member| Some(member.robot().id().node()) == leader)
        };
        match self.ask(has_no_server) {
            Ok(true) => Wrong::new(
                "",
                "only an orchestrator with a vote can do this, and the witnesses of this fleet are robots",
            )
            .into(),
            _ => Refusal::for_now(ask::NOT_LEADING),
        }
    }

    /// Why this orchestrator takes no orders now.
    pub(super) fn not_ready(&self) -> Refusal {
        match self.ask(|turn| turn.node.kept_out().cloned()) {
            Ok(Some(outside)) => Refusal::for_now(say::kept_out(&names::node(self.me.id), &outside)),
            _ => Refusal::for_now(SubmitError::NotReady),
        }
    }
}

/// Until when a question that comes now waits for a majority.
pub(super) fn deadline(query: &Query) -> Instant {
    Instant::now() + ask::patience(query).unwrap_or(PATIENCE).min(PATIENCE)
}

pub(super) fn wait<R>(answer: Answer<R>) -> Result<R, Refusal> {
    let late = |error| Refusal::for_now(format_args!("the orchestrator does not come to it: {error}"));
    answer.wait(NODE).map_err(late)
}

/// Whether an answer may say that this orchestrator leads. Clients prefer that answer, and people take it as a sign
/// that they may stop another orchestrator. A node that is still joining does not know yet what it has forgotten.
pub(super) fn leads(turn: &Turn<'_>) -> bool {
    turn.leads() && turn.node.is_ready()
}

/// Whether this orchestrator tells people what the fleet does: it leads, or it observes a fleet that has a leader.
pub(super) fn speaks(turn: &Turn<'_>) -> bool {
    turn.leads() || (turn.node.is_observer() && turn.node.leader().is_some())
}

/// The day by the fleet's calendar. That of this machine may be wrong.
pub(super) fn today(context: &Context) -> Result<Calendar, Refusal> {
    let now = Timestamp::from_microsecond(context.ask(|turn| turn.utc())?.as_micros());
    let now = now.map_err(|error| Wrong::new("", format_args!("the fleet's calendar is wrong: {error}")))?;
    Ok(Calendar::at(context.me.zone.clone(), now))
}

pub(super) fn busy() -> Refusal {
    Refusal::for_now("too many questions wait already: ask again")
}

/// The ids of the tasks in an order. Its reader has checked the names.
pub(super) fn task_ids(list: &[String]) -> Vec<TaskId> {
    list.iter().filter_map(|name| names::task_id(name).ok()).collect()
}

/// The same for robots.
pub(super) fn robot_ids(list: &[String]) -> Vec<RobotId> {
    list.iter()
        .filter_map(|name| names::id(name).ok())
        .map(RobotId::from_u128)
        .collect()
}

/// The JSON of a question.
pub(super) fn read(query: &Query) -> Result<Value, Wrong> {
    let bytes = query
        .payload()
        .map(|payload| payload.to_bytes())
        .unwrap_or_default();
    if bytes.is_empty() {
        return Ok(Value::Object(serde_json::Map::new()));
    }
    serde_json::from_slice(&bytes).map_err(|error| Wrong::new("", format_args!("is no JSON: {error}")))
}

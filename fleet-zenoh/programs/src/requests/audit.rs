//! Who ordered what, and what came of it: a line in the audit for each task, or robot.
//!
//! Questions that only look have none, and neither has what was put off: it is asked again.

use fleet_core::TaskId;
use fleet_site::protocol::{
    Cancelled, ChangeTask, Charging, Cleared, Drained, Founded, Freed, Paused, PoseConfirmed, RefusedTask,
    Reopened, Retired, Submitted, TaskChanged, Unloading, Verb, to_json,
};
use fleet_zenoh::Access;
use fleet_zenoh::audit::{Audit, AuditRecord};
use serde::Serialize;
use tracing::{info, warn};
use zenoh::Wait;
use zenoh::query::Query;

use crate::access::AccessList;
use crate::ask::Refusal;
use crate::{Wrong, names, node, wire_format};

/// The answer to an order about tasks or robots.
#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum Outcome {
    Submitted(Submitted),
    Cancelled(Cancelled),
    Drained(Drained),
    Reopened(Reopened),
    Cleared(Cleared),
    Unloading(Box<Unloading>),
    Paused(Box<Paused>),
    Charging(Charging),
    Changed(Box<TaskChanged>),
    Freed(Freed),
    PoseConfirmed(PoseConfirmed),
    Founded(Box<Founded>),
    Retired {
        #[serde(flatten)]
        answer: Retired,
        /// Whether it was this order that retired the robot.
        #[serde(skip)]
        is_new: bool,
    },
}

/// Sends an answer. Whether anybody still waits for it is not known.
pub(super) fn reply(query: &Query, answer: &impl Serialize) {
    let mut json = to_json(answer);
    names::json::add_all(&mut json);
    let answer = query.reply(query.key_expr().clone(), json.to_string());
    if let Err(error) = answer.attachment(wire_format::attachment()).wait() {
        warn!("an answer could not be sent: {error}");
    }
}

/// The audit writer: records the orders of clients, and their refusals.
#[derive(Clone, Debug)]
pub struct Scribe {
    audit: Audit,
    /// Who the callers are, if they have certificates.
    access: Option<Access>,
    pub(crate) list: AccessList,
}

impl Scribe {
    /// Creates a writer for `audit`. `access` is the list of valid certificates, if the fleet has any.
    pub fn new(audit: Audit, access: Option<Access>) -> Self {
        Scribe {
            audit,
            access,
            list: AccessList::default(),
        }
    }

    /// Returns the verb and the caller. Refuses a caller whose certificate was revoked after this program started.
    pub(super) fn check_caller<'a>(&self, query: &'a Query) -> Result<(Verb, &'a str), Wrong> {
        let caller = query.key_expr().as_str().rsplit('/').next().unwrap_or_default();
        match self.list.revoked.blocks(caller) {
            true => Err(Wrong::new(
                "",
                format_args!("the certificate of {caller} is revoked"),
            )),
            false => Verb::of(query.key_expr().as_str())
                .ok_or_else(|| Wrong::new("", "the key must be fleet/<fleet>/ask/<verb>/<caller>")),
        }
    }

    /// Refuses a question as a whole, after that is written down.
    pub(super) fn refuse(&self, query: &Query, refusal: &Refusal) {
        self.note_refusal(query, refusal);
        reply(query, &refusal.json());
    }

    pub(super) fn note_refusal(&self, query: &Query, refusal: &Refusal) {
        if let Some((verb, who)) = self.order(query).filter(|_| !refusal.again) {
            self.refused(&who, verb, None, &refusal.wrong.to_string());
            info!("{who} asked to {verb} and was refused: {}", refusal.wrong);
        }
    }

    /// Writes down the outcome of an order.
    pub(super) fn answered(&self, query: &Query, outcome: &Outcome) {
        let Some((verb, who)) = self.order(query) else {
            return;
        };
        let allowed = |tasks: &[String]| tasks.iter().for_each(|task| self.allowed(&who, verb, task, ""));
        let too_late = |tasks: &[String], why| {
            tasks
                .iter()
                .for_each(|task| self.refused(&who, verb, Some(task), why))
        };
        let refused = |tasks: &[RefusedTask]| {
            let why = |task: &RefusedTask| Wrong::new(&task.field, &task.message).to_string();
            if let Some(first) = tasks.first() {
                let (count, name) = (tasks.len(), &first.id);
                info!(
                    "{who} asked to {verb} and was refused {count} tasks; {name}: {}",
                    why(first)
                );
            }
            tasks
                .iter()
                .for_each(|task| self.refused(&who, verb, Some(&task.id), &why(task)));
        };
        let noted = |what: &str| self.allowed_with(&who, verb, what);
        let told =
            |robots: &[String], how: &str| robots.iter().for_each(|robot| noted(&format!("{robot}: {how}")));
        match outcome {
            Outcome::Submitted(answer) => {
                allowed(&answer.accepted);
                refused(&answer.refused);
            }
            Outcome::Cancelled(answer) => {
                allowed(&answer.cancelled);
                too_late(&answer.done, "was done before");
                too_late(&answer.failed, "had failed before");
                refused(&answer.refused);
            }
            Outcome::Drained(answer) => {
                told(
                    &answer.robots,
                    to_json(&answer.how).as_str().unwrap_or("back into service"),
                );
            }
            Outcome::Charging(answer) => told(&answer.robots, "goes to charge"),
            Outcome::PoseConfirmed(answer) => told(&answer.robots, "is where its pose says"),
            Outcome::Founded(answer) => told(&answer.witnesses, "is a witness"),
            Outcome::Retired { is_new: false, .. } => {}
            Outcome::Retired { answer, .. } => noted(&answer.robot),
            Outcome::Freed(answer) => noted(&format!("{} of {}", answer.resources.join(", "), answer.robot)),
            Outcome::Changed(answer) => {
                let task = to_json(&answer.changed);
                let values = ChangeTask::KEYS.map(|key| format!("{key} = {}", task[key]));
                self.allowed(&who, verb, &answer.changed.id, &values.join(", "));
            }
            Outcome::Cleared(answer) => {
                let how = if answer.delivered {
                    ": delivered by hand"
                } else {
                    ""
                };
                for load in &answer.cleared {
                    noted(&format!("{load}{how}"));
                }
            }
            Outcome::Unloading(answer) => self.allowed(&who, verb, &answer.task, &answer.load.to_string()),
            Outcome::Reopened(answer) => {
                allowed(&answer.reopened);
                refused(&answer.refused);
            }
            Outcome::Paused(answer) => {
                allowed(&answer.tasks);
                refused(&answer.refused);
                told(&answer.robots, &answer.how);
                // The lines of its robots say all about any other halt.
                let halts = answer.halt.iter().chain(&answer.ended);
                for halt in halts.filter(|halt| halt.all || halt.locked || halt.why.is_some()) {
                    let parts = [
                        Some(&*halt.name),
                        halt.all.then_some("site"),
                        halt.locked.then_some("locked"),
                        halt.why.as_deref(),
                    ];
                    noted(&Vec::from_iter(parts.into_iter().flatten()).join(": "));
                }
            }
        }
    }

    /// That these tasks of an order were taken, and no majority has noted it in time.
    pub(super) fn late(&self, query: &Query, tasks: impl Iterator<Item = TaskId>) {
        let Some((verb, who)) = self.order(query) else {
            return;
        };
        for task in tasks {
            self.allowed(&who, verb, &names::task(task), "no majority has noted it yet");
        }
    }

    /// Writes down what a caller has begun to change, or why that was refused.
    pub(super) fn changed(&self, caller: &str, verb: Verb, outcome: Result<&str, &str>) {
        let who = self.who(caller);
        match outcome {
            Ok(what) => self.allowed_with(&who, verb.name(), what),
            Err(why) => self.refused(&who, verb.name(), None, why),
        }
    }

    /// What the question orders of tasks or robots, and whose it is.
    fn order(&self, query: &Query) -> Option<(&'static str, String)> {
        let (verb, caller) = Verb::of(query.key_expr().as_str())?;
        // A client repeats these until a majority has stored them. `changed` writes each down once.
        let is_repeated = matches!(
            verb,
            Verb::Hold | Verb::Update | Verb::Configure | Verb::Floor | Verb::Place | Verb::Acknowledge
        );
        (verb.is_order() && !is_repeated).then(|| (verb.name(), self.who(caller)))
    }

    /// `<role>.<id>` of the list; an id has one role. Without certificates it is what the caller says.
    fn who(&self, caller: &str) -> String {
        let mut live = self.access.iter().flat_map(Access::live);
        let first = live.find(|holder| holder.id() == caller).cloned();
        match first.or_else(|| self.list.holder(|holder| holder.id() == caller)) {
            Some(holder) => format!("{}.{caller}", holder.role()),
            None => caller.to_owned(),
        }
    }

    fn allowed(&self, who: &str, verb: &str, task: &str, why: &str) {
        self.task(AuditRecord::allowed(node::utc(), who, verb), Some(task), why);
    }

    fn allowed_with(&self, who: &str, verb: &str, what: &str) {
        self.task(AuditRecord::allowed(node::utc(), who, verb), None, what);
    }

    fn refused(&self, who: &str, verb: &str, task: Option<&str>, why: &str) {
        self.task(AuditRecord::refused(node::utc(), who, verb, ""), task, why);
    }

    /// Under its id, and by its name as well.
    fn task(&self, mut record: AuditRecord, task: Option<&str>, why: &str) {
        let id = task.and_then(|name| names::task_id(name).ok());
        let name = task.map(names::readable);
        let name = name.filter(|name| id.is_none_or(|id| id.to_string() != *name));
        record.task = id;
        let parts = [name.unwrap_or_default(), names::readable(why)];
        record.why = parts
            .into_iter()
            .filter(|part| !part.is_empty())
            .collect::<Vec<_>>()
            .join(": ");
        self.audit.record(record);
    }
}

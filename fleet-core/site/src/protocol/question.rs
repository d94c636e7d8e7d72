//! The kinds of question.

use std::borrow::Borrow;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::json::from_json;
use crate::{Wrong, names};

/// What a client sends to the orchestrators: an order, or a question that only reads.
pub trait Question: Serialize {
    /// What an orchestrator answers, unless it [refuses](super::ErrorAnswer).
    type Answer: DeserializeOwned;

    /// Returns the verb in the key of the question.
    fn verb(&self) -> Verb;

    /// Reads the question as an orchestrator does. A task in it stays JSON, because its names depend on the site.
    ///
    /// # Errors
    /// Names the first key that is unknown, missing or wrong.
    fn read(json: &Value) -> Result<Self, Wrong>
    where
        Self: DeserializeOwned,
    {
        let question: Self = from_json(json)?;
        question.check().map(|()| question)
    }

    /// Checks what the types of the fields cannot say, such as the form of a name or the length of a list.
    ///
    /// # Errors
    /// Names the first key that is missing or wrong.
    fn check(&self) -> Result<(), Wrong> {
        Ok(())
    }

    /// Returns whether no other orchestrator can give a better answer, so that a client need not wait for the others.
    fn is_best(_answer: &Self::Answer) -> bool {
        true
    }
}

/// The kind of a question.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Verb {
    /// Submits tasks.
    Submit,
    /// Cancels tasks.
    Cancel,
    /// Takes robots out of service, or back into it.
    Drain,
    /// Lets other robots have the tasks that wait for their lost robot.
    Reopen,
    /// Pauses tasks, and halts robots.
    Pause,
    /// Resumes paused tasks and halted robots.
    Resume,
    /// Makes robots stand still.
    Halt,
    /// Lists the tasks.
    List,
    /// Asks for the state of the fleet.
    Status,
    /// Asks why a task went to its robot, or why it waits.
    Explain,
    /// Holds or releases a resource.
    Hold,
    /// Asks for the state of the rollout.
    Rollout,
    /// Steers the rollout.
    Update,
    /// Asks for the fleet's settings.
    Settings,
    /// Changes the fleet's settings or its access list.
    Configure,
    /// Frees the resources that a lost robot holds.
    Free,
    /// Clears a stranded load.
    Clear,
    /// Asks who holds which floor.
    Traffic,
    /// Starts grants of floor, removes a robot from it, or closes or opens a part of it.
    Floor,
    /// Adds a named place.
    Place,
    /// Acknowledges an alert.
    Acknowledge,
    /// Sends robots to charge.
    Charge,
    /// Changes a task that has not begun.
    Change,
    /// Lets a robot take its stranded load to another place.
    Unload,
    /// Retires a robot.
    Retire,
    /// Confirms doubted poses.
    ConfirmPose,
    /// Asks which robot would do a task, and when it would end.
    Estimate,
    /// Founds a fleet.
    Found,
    /// Recovers a fleet without servers that has lost its majority.
    Recover,
}

impl Verb {
    const ALL: [(Verb, &str); 29] = [
        (Verb::Submit, "submit"),
        (Verb::Cancel, "cancel"),
        (Verb::Drain, "drain"),
        (Verb::Reopen, "reopen"),
        (Verb::Pause, "pause"),
        (Verb::Resume, "resume"),
        (Verb::Halt, "halt"),
        (Verb::List, "list"),
        (Verb::Status, "status"),
        (Verb::Explain, "explain"),
        (Verb::Hold, "hold"),
        (Verb::Rollout, "rollout"),
        (Verb::Update, "update"),
        (Verb::Settings, "settings"),
        (Verb::Configure, "configure"),
        (Verb::Free, "free"),
        (Verb::Clear, "clear"),
        (Verb::Traffic, "traffic"),
        (Verb::Floor, "floor"),
        (Verb::Place, "place"),
        (Verb::Acknowledge, "acknowledge"),
        (Verb::Charge, "charge"),
        (Verb::Change, "change"),
        (Verb::Unload, "unload"),
        (Verb::Retire, "retire"),
        (Verb::ConfirmPose, "confirm-pose"),
        (Verb::Estimate, "estimate"),
        (Verb::Found, "found"),
        (Verb::Recover, "recover"),
    ];

    /// Returns all verbs.
    pub fn all() -> impl Iterator<Item = Verb> {
        Verb::ALL.into_iter().map(|(verb, _)| verb)
    }

    /// Returns the name of the verb in keys.
    pub fn name(self) -> &'static str {
        let known = Verb::ALL.into_iter().find(|(verb, _)| *verb == self);
        known.map_or("", |(_, name)| name)
    }

    /// Returns the verb of this name.
    pub fn named(name: &str) -> Option<Verb> {
        Verb::ALL
            .into_iter()
            .find_map(|(verb, known)| (known == name).then_some(verb))
    }

    /// Returns whether the verb changes the fleet. The other verbs only read.
    pub fn is_order(self) -> bool {
        !matches!(
            self,
            Verb::List
                | Verb::Status
                | Verb::Explain
                | Verb::Rollout
                | Verb::Settings
                | Verb::Traffic
                | Verb::Estimate
        )
    }

    /// Returns whether a question with this verb halts or resumes robots. Such a question goes before all others. To
    /// resume is as urgent as to halt, or an order to resume that has waited would undo a later halt.
    ///
    /// `question` is called only if the verb alone does not tell.
    pub fn is_urgent<V: Borrow<Value>>(self, question: impl FnOnce() -> V) -> bool {
        let is_for_tasks = |order: &Value| {
            let is_unset = |value: &Value| {
                value.is_null() || *value == false || value.as_array().is_some_and(Vec::is_empty)
            };
            let mut keys = order.as_object().into_iter().flatten();
            keys.all(|(key, value)| key == "tasks" || is_unset(value))
        };
        match self {
            Verb::Pause | Verb::Resume => !is_for_tasks(question().borrow()),
            verb => verb == Verb::Halt,
        }
    }

    /// Returns the verb and the caller of a key that ends in `<verb>/<caller>`.
    pub fn of(key: &str) -> Option<(Verb, &str)> {
        let mut parts = key.rsplitn(3, '/');
        let (caller, verb) = (parts.next()?, parts.next()?);
        names::id(caller).ok()?;
        Some((Verb::named(verb)?, caller))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_asks_what_is_read_from_the_key() {
        assert_eq!(
            Verb::of("fleet/f/ask/submit/alice"),
            Some((Verb::Submit, "alice"))
        );
        assert_eq!(Verb::of("fleet/f/ask/steal/alice"), None);
        assert_eq!(Verb::of("fleet/f/ask/submit/a b"), None);
        assert_eq!(Verb::of("submit"), None);
    }
}

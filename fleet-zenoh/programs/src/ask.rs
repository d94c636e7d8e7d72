//! What people ask orchestrators, and how.
//!
//! A question is a Zenoh query on `fleet/<fleet>/ask/<verb>/<caller>` with a JSON object; who asks is taken from the key.
//! Every orchestrator answers, with a JSON object: what was asked for, or
//! `{"error": {"field": ..., "message": ..., "again": ...}}`, where `again` says that it is worth asking again. The attachment
//! of the query says for how many seconds the caller waits, so that an orchestrator can tell in time what is not done yet.

use std::fmt;
use std::time::{Duration, Instant};

use fleet_zenoh::FleetId;
use serde_json::{Value, json};
use zenoh::query::{ConsolidationMode, Query, QueryTarget};
use zenoh::{Session, Wait};

use crate::{Wrong, answers};

/// The largest size of a question, in bytes.
pub const QUESTION: usize = 1 << 20;
/// The most tasks that one question may have.
pub const TASKS: usize = 1_000;
/// Time between two tries.
const PAUSE: Duration = Duration::from_millis(50);
/// With less time left, what cannot be done yet is not asked for again.
const TOO_SHORT: Duration = Duration::from_millis(300);
/// What an answer takes on its way, which an orchestrator leaves of the caller's time.
const WAY: Duration = Duration::from_millis(200);
/// How long the others are waited for once one has answered, where all are asked.
const OTHERS: Duration = Duration::from_millis(500);

/// The verb of the order to hold a resource for a watched robot.
pub(crate) const HOLD: &str = "hold";

/// The kind of a question to the orchestrators.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Verb {
    /// Submits tasks. The answer comes when a majority of the orchestrators has them.
    Submit,
    /// Cancels tasks. The answer comes when each has ended.
    Cancel,
    /// Takes robots out of service, or back into it.
    Drain,
    /// Lists the tasks.
    List,
    /// Asks for the state of the orchestrators, the robots and the tasks.
    Status,
    /// Asks why a task went to its robot, or why it waits.
    Explain,
    /// Lets other robots have the tasks that wait for their lost robot.
    Reopen,
    /// Pauses tasks, and halts robots.
    Pause,
    /// Resumes paused tasks and halted robots.
    Resume,
    /// Makes robots stand still.
    Halt,
}

impl Verb {
    const ALL: [(Verb, &str); 10] = [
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
    ];

    /// Returns the name of the verb in Zenoh keys.
    pub fn name(self) -> &'static str {
        Verb::ALL
            .iter()
            .find(|(verb, _)| *verb == self)
            .map_or("", |(_, name)| name)
    }

    /// Returns whether the verb changes the fleet. The other verbs only read.
    pub fn is_order(self) -> bool {
        !matches!(self, Verb::List | Verb::Status | Verb::Explain)
    }

    /// Returns the verb and the caller that a Zenoh key names.
    pub fn of(key: &str) -> Option<(Verb, &str)> {
        let mut parts = key.rsplitn(3, '/');
        let (caller, verb) = (parts.next()?, parts.next()?);
        crate::names::id(caller).ok()?;
        Some((Verb::named(verb)?, caller))
    }

    pub(crate) fn named(name: &str) -> Option<Verb> {
        Verb::ALL
            .into_iter()
            .find_map(|(verb, known)| (known == name).then_some(verb))
    }
}

/// The key of all questions to a fleet.
pub fn questions(fleet: &FleetId) -> String {
    format!("fleet/{fleet}/ask/*/*")
}

/// The key of all orders that orchestrators pass on for the users of the live page.
pub(crate) fn relayed(fleet: &FleetId) -> String {
    format!("fleet/{fleet}/page/ask/*/*")
}

/// How long the caller will wait for an answer that leaves now, if the question says so.
pub fn patience(query: &Query) -> Option<Duration> {
    let seconds = query.attachment()?.try_to_string().ok()?.parse().ok()?;
    let within = Duration::try_from_secs_f64(seconds).ok()?;
    Some(within.saturating_sub(WAY).max(within / 2))
}

/// Why an orchestrator does not do what it was asked.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Refusal {
    /// The refused field, and the reason.
    pub wrong: Wrong,
    /// Whether the same question may succeed later.
    pub again: bool,
}

impl Refusal {
    /// Creates a refusal that tells the client to ask again later.
    pub fn for_now(message: impl fmt::Display) -> Self {
        Refusal {
            wrong: Wrong::new("", message),
            again: true,
        }
    }

    /// Returns the refusal as the JSON of an answer.
    pub fn json(&self) -> Value {
        let Refusal { wrong, again } = self;
        json!({ "error": { "field": wrong.field, "message": wrong.message, "again": again } })
    }
}

impl From<Wrong> for Refusal {
    fn from(wrong: Wrong) -> Self {
        Refusal { wrong, again: false }
    }
}

/// Why a question has no good answer.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum AskError {
    /// No orchestrator answered.
    #[error("no orchestrator answered within {} s: is it running, does --connect name it?", .0.as_secs_f64())]
    Silence(Duration),
    /// The orchestrators that answered could not carry out the request yet.
    #[error("{0} (asked again for {wait} s)", wait = .1.as_secs_f64())]
    NotYet(Wrong, Duration),
    /// An orchestrator refused the request.
    #[error("{0}")]
    Refused(Wrong),
    /// The session is closed.
    #[error("the question could not be sent: {0}")]
    Send(String),
}

/// A client that sends questions to the orchestrators of a fleet.
#[derive(Clone, Debug)]
pub struct Client {
    /// The Zenoh session that carries the questions.
    pub session: Session,
    /// The name of the fleet to ask.
    pub fleet: FleetId,
    /// The caller's name.
    pub caller: String,
    /// How long the client waits for an answer.
    pub within: Duration,
}

impl Client {
    /// Asks all orchestrators, and returns the first answer that is no refusal.
    ///
    /// # Errors
    /// If there is none in time, or it was refused.
    pub fn ask(&self, verb: Verb, question: &Value) -> Result<Value, AskError> {
        self.seek(verb, question, |_| true)
    }

    /// Asks all orchestrators. Returns the first answer that `best` accepts, or else any that is no refusal.
    ///
    /// # Errors
    /// As [`ask`](Self::ask).
    pub fn seek(
        &self,
        verb: Verb,
        question: &Value,
        best: impl Fn(&Value) -> bool,
    ) -> Result<Value, AskError> {
        self.seek_at(&self.key("ask", verb), question, best)
    }

    /// Passes on an order of the caller, who uses the live page of this orchestrator.
    pub(crate) fn relay(&self, verb: Verb, order: &Value) -> Result<Value, AskError> {
        let is_whole = |answer: &Value| answers::items(&answer["refused"]).next().is_none();
        self.seek_at(&self.key("page/ask", verb), order, is_whole)
    }

    fn key(&self, topic: &str, verb: Verb) -> String {
        format!("fleet/{}/{topic}/{}/{}", self.fleet, verb.name(), self.caller)
    }

    fn seek_at(&self, key: &str, question: &Value, best: impl Fn(&Value) -> bool) -> Result<Value, AskError> {
        let mut good = None;
        let answer = self.gather(key, question, |answer| {
            let found = best(&answer);
            if found || good.is_none() {
                good = Some(answer);
            }
            found
        });
        match good {
            Some(answer) => Ok(answer),
            None => Err(answer.err().unwrap_or(AskError::Silence(self.within))),
        }
    }

    /// Like [`seek`](Self::seek), for a question that [`Verb`] does not have.
    pub(crate) fn seek_named(
        &self,
        verb: &str,
        question: &Value,
        best: impl Fn(&Value) -> bool,
    ) -> Result<Value, AskError> {
        self.seek_at(
            &format!("fleet/{}/ask/{verb}/{}", self.fleet, self.caller),
            question,
            best,
        )
    }

    /// Returns the fleet's status from the leading orchestrator, or from any if none leads.
    ///
    /// # Errors
    /// As [`ask`](Self::ask).
    pub fn status(&self) -> Result<Value, AskError> {
        self.seek(Verb::Status, &json!({}), answers::leads)
    }

    /// All good answers that come within half a second of the first, one of each orchestrator that gives its name: over
    /// several routers a question arrives more than once.
    ///
    /// # Errors
    /// As [`ask`](Self::ask).
    pub fn all(&self, verb: Verb, question: &Value) -> Result<Vec<Value>, AskError> {
        let mut answers = Vec::<Value>::new();
        let asked = self.gather(&self.key("ask", verb), question, |answer| {
            let name = &answer["orchestrator"];
            if name.is_null() || answers.iter().all(|other| other["orchestrator"] != *name) {
                answers.push(answer);
            }
            false
        });
        match answers.is_empty() {
            true => Err(asked.err().unwrap_or(AskError::Silence(self.within))),
            false => Ok(answers),
        }
    }

    /// Asks until there are good answers, and gives them to `take` until that has enough.
    fn gather(
        &self,
        key: &str,
        question: &Value,
        mut take: impl FnMut(Value) -> bool,
    ) -> Result<(), AskError> {
        let end = Instant::now() + self.within;
        let mut not_yet = None;
        loop {
            let left = end.saturating_duration_since(Instant::now());
            if let Some(wrong) = not_yet.take_if(|_| left <= TOO_SHORT) {
                return Err(AskError::NotYet(wrong, self.within));
            }
            if left.is_zero() {
                return Err(AskError::Silence(self.within));
            }
            let mut refused = None;
            let mut good = 0;
            let mut until = end;
            let replies = self.send(key, question, left)?;
            while let Ok(Some(reply)) = replies.recv_deadline(until) {
                let Ok(sample) = reply.result() else { continue };
                match judge(&sample.payload().to_bytes()) {
                    Ok(answer) => {
                        good += 1;
                        until = until.min(Instant::now() + OTHERS);
                        if take(answer) {
                            return Ok(());
                        }
                    }
                    Err(Refusal { wrong, again: true }) => not_yet = Some(wrong),
                    Err(Refusal { wrong, .. }) => refused = Some(wrong),
                }
            }
            match refused {
                _ if good > 0 => return Ok(()),
                Some(wrong) => return Err(AskError::Refused(wrong)),
                None => std::thread::sleep(PAUSE.min(left)),
            }
        }
    }

    fn send(
        &self,
        key: &str,
        question: &Value,
        within: Duration,
    ) -> Result<zenoh::handlers::FifoChannelHandler<zenoh::query::Reply>, AskError> {
        self.session
            .get(key)
            .payload(question.to_string())
            .attachment(within.as_secs_f64().to_string())
            .target(QueryTarget::All)
            .consolidation(ConsolidationMode::None)
            .timeout(within)
            .wait()
            .map_err(|error| AskError::Send(error.to_string()))
    }
}

/// The answer, or why there is none.
fn judge(bytes: &[u8]) -> Result<Value, Refusal> {
    let answer: Value = serde_json::from_slice(bytes)
        .map_err(|error| Wrong::new("", format_args!("the answer is no JSON: {error}")))?;
    let Some(error) = answer.get("error") else {
        return Ok(answer);
    };
    let text = |field: &str| error[field].as_str().unwrap_or_default().to_owned();
    let again = error["again"].as_bool().unwrap_or(false);
    let wrong = Wrong::new(text("field"), text("message"));
    Err(Refusal { wrong, again })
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

//! How people ask orchestrators. [`fleet_site::protocol`] has the questions and answers.
//!
//! A question is a Zenoh query on `fleet/<fleet>/ask/<verb>/<caller>` with a JSON object; who asks is taken from the key.
//! Every orchestrator answers, with a JSON object: what was asked for, or
//! `{"error": {"field": ..., "message": ..., "again": ...}}`, where `again` says that it is worth asking again. The attachment
//! of the query says for how many seconds the caller waits, so that an orchestrator can tell in time what is not done yet.
//! The parameter `id` names an order, so that it takes effect only once, however often it is sent. `try` is the
//! same only while a client repeats it by itself. `seen` and `fresh` are those of an [`Order`](fleet_core::orders::Order).

use std::collections::BTreeSet;
use std::fmt;
use std::time::{Duration, Instant};

use fleet_site::protocol::{self, ErrorAnswer, GetStatus, Question, Received, Refusals, to_json};
use fleet_zenoh::FleetId;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use zenoh::qos::{CongestionControl, Priority};
use zenoh::query::{ConsolidationMode, Query, QueryTarget};
use zenoh::{Session, Wait};

use crate::answers::Sender;
use crate::{Wrong, names, wire_format};

/// The largest size of a question, in bytes.
pub const QUESTION: usize = 1 << 20;
/// The most tasks that one question may have.
pub const TASKS: usize = protocol::TASKS;
/// The most long names that go with one question.
const NAMES: usize = 256;
/// Bytes of the longest token of an order.
const TOKEN: usize = 64;
/// What an orchestrator says to an order that only the leader carries out.
pub(crate) const NOT_LEADING: &str = "the orchestrator that leads must do this, and none is there";
/// The key that marks the answer to an order that was carried out before.
pub(crate) const REPEATED: &str = "repeated";
/// Time between two tries.
const PAUSE: Duration = Duration::from_millis(50);
/// With less time left, what cannot be done yet is not asked for again.
const TOO_SHORT: Duration = Duration::from_millis(300);
/// What an answer takes on its way, which an orchestrator leaves of the caller's time.
const WAY: Duration = Duration::from_millis(200);
/// How long the others are waited for once one has answered, where all are asked.
const OTHERS: Duration = Duration::from_millis(500);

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

/// The long names of the ids in a question, as its caller has sent them.
pub(crate) fn long_names(query: &Query) -> impl Iterator<Item = &str> {
    query.parameters().values("names").take(NAMES)
}

/// The token of an order that was sent at the highest priority, or of the marker that follows such a halt.
pub(crate) fn token(query: &Query) -> Option<String> {
    let token = query.parameters().get("order")?;
    (token.len() <= TOKEN).then(|| token.to_owned())
}

/// The id of an order, if its caller has given one.
pub(crate) fn order_id(query: &Query) -> Option<&str> {
    query.parameters().get("id").filter(|id| !id.is_empty())
}

/// Whether the orchestrators keep the id of such an order. The other orders carry an id or a version in their body.
pub(crate) fn has_receipt(verb: protocol::Verb) -> bool {
    use protocol::Verb::{Cancel, Configure, Submit, Update};
    verb.is_order() && !matches!(verb, Submit | Cancel | Update | Configure)
}

/// Returns a token that no other order has.
pub(crate) fn new_token() -> String {
    format!("{:x}-{:x}", crate::node::process(), crate::node::process())
}

/// The answer to a marker.
#[derive(Serialize, Deserialize)]
pub(crate) struct HaltNames {
    pub(crate) halts: Vec<String>,
}

/// Where a question goes, and the id that its caller has given to it.
struct Address<'a> {
    key: String,
    id: Option<&'a str>,
    /// Whether no order has had that id.
    is_fresh: bool,
}

impl Address<'_> {
    /// The parameters that name an order and this attempt. A hash keeps the caller's text out of the selector.
    fn id_parameter(&self) -> Option<String> {
        let hash = |id: &str| hex::encode(ring::digest::digest(&ring::digest::SHA256, id.as_bytes()));
        let needs_id = protocol::Verb::of(&self.key).is_some_and(|(verb, _)| has_receipt(verb));
        needs_id.then(|| format!("id={};try={}", self.id.map_or_else(new_token, hash), new_token()))
    }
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
        to_json(&ErrorAnswer::new(self.wrong.clone(), self.again))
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
///
/// [`fleet_site::protocol`] has a type for each message, and needs no Zenoh. A request returns the matching type of
/// answer, whose `json` is the answer as it came. `fleet_site::names::readable` replaces the UUIDs in a text by the
/// names that the client has seen in answers.
///
/// ```ignore
/// use fleet_deploy::ask::{AskError, Client};
/// use fleet_site::protocol::{Cancel, GetStatus};
///
/// fn cancel_if_nobody_works(client: &Client, task: &str) -> Result<bool, AskError> {
///     if client.request(&GetStatus::default())?.alive() > 0 {
///         return Ok(false);
///     }
///     let answer = client.request(&Cancel::new(vec![task.to_owned()]))?;
///     Ok(answer.refused.is_empty())
/// }
/// ```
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
    /// Asks the orchestrators of all fleets in reach for their names. If only other fleets answer, the name of this one
    /// is probably wrong, and the result says so.
    pub(crate) fn wrong_fleet(&self, within: Duration) -> Option<String> {
        let verb = protocol::Verb::Status.name();
        let replies = self
            .session
            .get(format!(
                "fleet/*/ask/{verb}/{}?{}",
                self.caller,
                wire_format::parameter()
            ))
            .payload(to_json(&GetStatus::default()).to_string())
            .target(QueryTarget::All)
            .consolidation(ConsolidationMode::None)
            .timeout(within)
            .wait()
            .ok()?;
        let (mut fleets, end) = (BTreeSet::new(), Instant::now() + within);
        while let Ok(Some(reply)) = replies.recv_deadline(end) {
            let Ok(sample) = reply.result() else { continue };
            let status = serde_json::from_slice::<protocol::Status>(&sample.payload().to_bytes()).ok();
            fleets.extend(
                status
                    .map(|status| status.fleet)
                    .filter(|fleet| !fleet.is_empty()),
            );
        }
        let (fleet, seconds) = (self.fleet.to_string(), self.within.as_secs_f64());
        (!fleets.is_empty() && !fleets.contains(&fleet)).then(|| {
            format!(
                "wrong fleet: no orchestrator of the fleet '{fleet}' answered within {seconds} s, but there are some of: {}. \
                 Name the fleet with --fleet, FLEET_ID, or in the settings file",
                Vec::from_iter(fleets).join(", ")
            )
        })
    }

    /// Fails if only orchestrators of another wire format answer. Those of release 0.1 would carry out an order before the
    /// client can refuse their answer, so call this first. Silence is no error: the order itself finds out why.
    pub(crate) fn check_format(&self, within: Duration) -> Result<(), AskError> {
        let key = self.address("ask", protocol::Verb::Status, None).key;
        let (end, mut refused) = (Instant::now() + within, None);
        while refused.is_none()
            && let Some(left) = end.checked_duration_since(Instant::now())
        {
            let replies = self.send(&key, &to_json(&GetStatus::default()), None, None, left)?;
            while let Ok(Some(reply)) = replies.recv_deadline(end) {
                match reply.result().map(wire_format::check_answer) {
                    Ok(Ok(())) => return Ok(()),
                    Ok(Err(wrong)) => refused = Some(wrong),
                    Err(_) => {}
                }
            }
            std::thread::sleep(PAUSE.min(left));
        }
        refused.map_or(Ok(()), |wrong| Err(AskError::Refused(wrong)))
    }

    /// Asks all orchestrators. Returns the first answer that [is best](Question::is_best), or else any that is no refusal.
    ///
    /// # Errors
    /// If there is none in time, or the question was refused.
    pub fn request<Q: Question>(&self, question: &Q) -> Result<Received<Q::Answer>, AskError> {
        self.request_with_id(question, None)
    }

    /// Asks as [`request`](Self::request) does, with your own `id` for an order.
    ///
    /// An order takes effect once, also if you send it again under the same id after an error. With `None` the client draws
    /// an id, which covers only its own tries.
    ///
    /// # Errors
    /// As [`request`](Self::request), and if another order of this caller has had the id.
    pub fn request_with_id<Q: Question>(
        &self,
        question: &Q,
        id: Option<&str>,
    ) -> Result<Received<Q::Answer>, AskError> {
        let address = self.address("ask", question.verb(), id);
        self.best_at(&address, &to_json(question), |answer| Q::is_best(answer))
    }

    /// Returns all good answers that come within half a second of the first, one of each orchestrator that gives its name.
    ///
    /// # Errors
    /// As [`request`](Self::request).
    pub fn request_all<Q: Question>(&self, question: &Q) -> Result<Vec<Received<Q::Answer>>, AskError> {
        self.request_all_with_id(question, None, true)
    }

    pub(crate) fn request_all_with_id<Q: Question>(
        &self,
        question: &Q,
        id: Option<&str>,
        is_fresh: bool,
    ) -> Result<Vec<Received<Q::Answer>>, AskError> {
        let address = self.address("ask", question.verb(), id);
        self.all_at(&Address { is_fresh, ..address }, &to_json(question))
    }

    /// Returns the fleet's status from the leading orchestrator, or from any if none leads.
    ///
    /// # Errors
    /// As [`request`](Self::request).
    pub fn status(&self) -> Result<Value, AskError> {
        self.request(&GetStatus::default()).map(Received::into_json)
    }

    /// Passes on an order of the caller, who uses the live page of this orchestrator.
    pub(crate) fn relay(
        &self,
        verb: protocol::Verb,
        order: &Value,
        id: Option<&str>,
    ) -> Result<Value, AskError> {
        // Only the answers to orders about tasks list what another orchestrator might take.
        let is_whole = |answer: &Received<IgnoredAny>| {
            Refusals::deserialize(answer.json())
                .unwrap_or_default()
                .refused
                .is_empty()
        };
        self.best_at(&self.address("page/ask", verb, id), order, is_whole)
            .map(Received::into_json)
    }

    /// Passes on a question of the caller, who uses the HTTP interface of this orchestrator.
    pub(crate) fn relay_question<Q: Question>(&self, question: &Q) -> Result<Received<Q::Answer>, AskError> {
        let address = self.address("page/ask", question.verb(), None);
        self.best_at(&address, &to_json(question), |answer| Q::is_best(answer))
    }

    fn address<'a>(&self, topic: &str, verb: protocol::Verb, id: Option<&'a str>) -> Address<'a> {
        let key = format!("fleet/{}/{topic}/{}/{}", self.fleet, verb.name(), self.caller);
        Address {
            key,
            id,
            is_fresh: id.is_none(),
        }
    }

    fn best_at<A: DeserializeOwned>(
        &self,
        address: &Address<'_>,
        question: &Value,
        best: impl Fn(&Received<A>) -> bool,
    ) -> Result<Received<A>, AskError> {
        let mut good = None;
        let asked = self.gather(address, question, |answer: Received<A>| {
            let found = best(&answer);
            if found || good.is_none() {
                good = Some(answer);
            }
            found
        });
        good.ok_or_else(|| asked.err().unwrap_or(AskError::Silence(self.within)))
    }

    fn all_at<A: DeserializeOwned>(
        &self,
        address: &Address<'_>,
        question: &Value,
    ) -> Result<Vec<Received<A>>, AskError> {
        let mut answers = Vec::<Received<A>>::new();
        let asked = self.gather(address, question, |answer: Received<A>| {
            // Over several routers a question arrives more than once.
            let name = Sender::of(answer.json()).orchestrator;
            if name.is_none()
                || answers
                    .iter()
                    .all(|other| Sender::of(other.json()).orchestrator != name)
            {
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
    fn gather<A: DeserializeOwned>(
        &self,
        address: &Address<'_>,
        question: &Value,
        mut take: impl FnMut(Received<A>) -> bool,
    ) -> Result<(), AskError> {
        let end = Instant::now() + self.within;
        let (key, mut id, mut not_yet) = (&address.key, address.id_parameter(), None);
        let verb = protocol::Verb::of(key).map(|(verb, _)| verb);
        let token = verb
            .filter(|verb| verb.is_urgent(|| question))
            .map(|_| new_token());
        let mut unseen = token.as_deref().filter(|_| verb == Some(protocol::Verb::Resume));
        loop {
            if let Some(seen) = unseen.and_then(|token| self.halts_in_force(key, token, end)) {
                (id, unseen) = (
                    id.map(|id| format!("{id};seen={seen};fresh={}", address.is_fresh)),
                    None,
                );
            }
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
            let replies = self.send(key, question, token.as_deref(), id.clone(), left)?;
            if let Some(token) = token.as_ref().filter(|_| verb != Some(protocol::Verb::Resume)) {
                self.send_marker(key, token, left);
            }
            while let Ok(Some(reply)) = replies.recv_deadline(until) {
                let Ok(sample) = reply.result() else { continue };
                // The order has arrived, so it is too late to read the halts.
                unseen = None;
                let fits = wire_format::check_answer(sample).map_err(Refusal::from);
                match fits.and_then(|()| judge(&sample.payload().to_bytes())) {
                    Ok(answer) => {
                        good += 1;
                        until = until.min(Instant::now() + OTHERS);
                        if take(answer) {
                            return Ok(());
                        }
                    }
                    // The leader's reason says more.
                    Err(Refusal { wrong, again: true })
                        if wrong.message == NOT_LEADING && not_yet.is_some() => {}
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

    /// The names of the halts that the orchestrators have now, as a parameter. The order at `key` then ends no later ones.
    /// `None` if none has answered.
    fn halts_in_force(&self, key: &str, token: &str, end: Instant) -> Option<String> {
        let within = end.saturating_duration_since(Instant::now()) / 2;
        let replies = self
            .send(
                &self.marker_key(key),
                &to_json(&GetStatus::default()),
                Some(token),
                None,
                within,
            )
            .ok()?;
        let (mut names, mut until) = (None::<BTreeSet<String>>, end - within);
        while let Ok(Some(reply)) = replies.recv_deadline(until) {
            let bytes = reply
                .result()
                .map(|sample| sample.payload().to_bytes())
                .unwrap_or_default();
            if let Ok(HaltNames { halts }) = serde_json::from_slice(&bytes) {
                names.get_or_insert_default().extend(halts);
                until = until.min(Instant::now() + OTHERS);
            }
        }
        Some(Vec::from_iter(names?).join("|"))
    }

    /// A marker has the key of a question about the status, which every role may ask.
    fn marker_key(&self, key: &str) -> String {
        let topic = key.rsplitn(3, '/').last().unwrap_or_default();
        format!("{topic}/{}/{}", protocol::Verb::Status.name(), self.caller)
    }

    /// Follows the halt at `key` at the usual priority. So the orchestrators learn when all that it has overtaken is there.
    fn send_marker(&self, key: &str, token: &str, within: Duration) {
        let selector = format!(
            "{}?order={token};{}",
            self.marker_key(key),
            wire_format::parameter()
        );
        let marker = self
            .session
            .get(selector)
            .payload("{}")
            .target(QueryTarget::All)
            .timeout(within);
        // Orchestrators do not wait long for a marker that is lost.
        let _ = marker
            .congestion_control(CongestionControl::Drop)
            .callback(drop)
            .wait();
    }

    /// An order with a `token` is urgent.
    fn send(
        &self,
        key: &str,
        question: &Value,
        token: Option<&str>,
        id: Option<String>,
        within: Duration,
    ) -> Result<zenoh::handlers::FifoChannelHandler<zenoh::query::Reply>, AskError> {
        let is_urgent = token.is_some();
        let question = question.to_string();
        // Settings have only the ids of robots, so their long names go with the question.
        let names = names::json::long_in(&question).take(NAMES).map(|(_, name)| name);
        let names = Some(names.collect::<Vec<_>>().join("|")).filter(|names| !names.is_empty());
        let parameters = [
            token.map(|token| format!("order={token}")),
            id,
            names.map(|names| format!("names={names}")),
            Some(wire_format::parameter()),
        ];
        let parameters = Vec::from_iter(parameters.into_iter().flatten()).join(";");
        self.session
            .get(format!("{key}?{parameters}"))
            // Each priority has a queue of its own on every link, so a halt passes long submissions.
            .priority(if is_urgent { Priority::RealTime } else { Priority::DEFAULT })
            .express(is_urgent)
            .payload(question)
            .attachment(within.as_secs_f64().to_string())
            .target(QueryTarget::All)
            .consolidation(ConsolidationMode::None)
            .timeout(within)
            .wait()
            .map_err(|error| AskError::Send(error.to_string()))
    }
}

/// The answer, or why there is none.
fn judge<A: DeserializeOwned>(bytes: &[u8]) -> Result<Received<A>, Refusal> {
    let answer: Value = serde_json::from_slice(bytes)
        .map_err(|error| Wrong::new("", format_args!("the answer is no JSON: {error}")))?;
    names::json::note(&answer);
    let unreadable = |error| {
        Wrong::new(
            "",
            format_args!("the answer cannot be read ({error}): upgrade this program"),
        )
    };
    match ErrorAnswer::deserialize(&answer).map_err(unreadable)?.error {
        Some(problem) => Err(Refusal {
            wrong: Wrong::new(problem.field, problem.message),
            again: problem.again,
        }),
        None => Ok(Received::read(answer).map_err(unreadable)?),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_of_the_wrong_form_is_refused_and_not_taken_for_an_empty_one() {
        let refusal = judge::<protocol::Status>(br#"{"robots": 3}"#).unwrap_err();
        assert!(
            !refusal.again && refusal.wrong.message.contains("cannot be read"),
            "{refusal:?}"
        );
        assert!(judge::<protocol::Status>(br#"{"error": "no"}"#).is_err());
        assert!(
            judge::<protocol::Status>(br#"{"error": {"again": true}}"#)
                .unwrap_err()
                .again
        );
    }
}

//! Queries for the page between the programs of a fleet.

use std::sync::mpsc;
use std::time::Duration;

use fleet_live::User;
use fleet_site::protocol::to_json;
use fleet_zenoh::FleetId;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use zenoh::handlers::DefaultHandler;
use zenoh::qos::{CongestionControl, Priority};
use zenoh::query::{ConsolidationMode, Query, Queryable, Reply};
use zenoh::session::SessionGetBuilder;
use zenoh::{Session, Wait};

use crate::ask::Client;

/// How long another program may take. After that the page does without its answer.
const PATIENCE: Duration = Duration::from_millis(500);
/// How long an order may take.
const ORDER: Duration = Duration::from_secs(5);
/// The name in the audit if there are no certificates.
const ANYBODY: &str = "page";
/// At most this many queries wait for an answer. Further queries are dropped.
const WAITING: usize = 32;

/// Answers queries until it is dropped.
pub(crate) type Responder = Queryable<()>;

/// Sends queries to the other programs, and answers theirs.
#[derive(Clone)]
pub(crate) struct Peers {
    pub(super) session: Session,
    pub(super) fleet: FleetId,
}

impl Peers {
    pub(crate) fn new(session: &Session, fleet: &FleetId) -> Self {
        Peers {
            session: session.clone(),
            fleet: fleet.clone(),
        }
    }

    /// A client that asks the request servers in the name of `user`.
    pub(crate) fn client(&self, user: &User) -> Client {
        Client {
            session: self.session.clone(),
            fleet: self.fleet.clone(),
            caller: user.name().unwrap_or(ANYBODY).to_owned(),
            within: ORDER,
        }
    }

    /// A query that never delays the frames of the fleet.
    pub(super) fn query(&self, topic: &str) -> SessionGetBuilder<'_, 'static, DefaultHandler> {
        self.session
            .get(self.key(topic))
            .priority(Priority::DataLow)
            .congestion_control(CongestionControl::Drop)
            .consolidation(ConsolidationMode::None)
            .timeout(PATIENCE)
    }

    /// The first answer, if one comes in time.
    pub(crate) fn ask<T: DeserializeOwned>(&self, topic: &str, question: &impl Serialize) -> Option<T> {
        let replies = self
            .query(topic)
            .payload(to_json(question).to_string())
            .wait()
            .ok()?;
        read(&replies.recv_timeout(PATIENCE).ok()??)
    }

    /// Answers queries on a thread of its own, so that `answer` may wait for the node.
    pub(crate) fn serve(
        &self,
        topic: &str,
        answer: impl Fn(&[u8]) -> Option<Value> + Send + 'static,
    ) -> Result<Responder, String> {
        let (inbox, queries) = mpsc::sync_channel::<Query>(WAITING);
        let key = self.key(topic);
        let queryable = self.session.declare_queryable(key.clone());
        let work = move || {
            for query in queries {
                if let Some(answer) = answer(
                    &query
                        .payload()
                        .map(|payload| payload.to_bytes())
                        .unwrap_or_default(),
                ) {
                    let reply = query.reply(&key, answer.to_string());
                    let _ = reply.attachment(crate::wire_format::attachment()).wait(); // the page asks again
                }
            }
        };
        crate::spawn("page", work)?;
        queryable
            .callback(move |query| drop(inbox.try_send(query)))
            .wait()
            .map_err(|error| format!("link: {error}"))
    }

    fn key(&self, topic: &str) -> String {
        format!("fleet/{}/{topic}/*", self.fleet)
    }
}

pub(super) fn read<T: DeserializeOwned>(reply: &Reply) -> Option<T> {
    let answer = reply.result().ok()?;
    crate::wire_format::check_answer(answer).ok()?;
    serde_json::from_slice(&answer.payload().to_bytes()).ok()
}

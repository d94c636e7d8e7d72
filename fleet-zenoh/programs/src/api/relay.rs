//! Passes the caller's orders and questions on to the request servers of all orchestrators, as `fleetctl` sends them.

use std::collections::BTreeSet;

use axum::http::StatusCode;
use fleet_live::v1::Failure;
use fleet_site::protocol::{GetStatus, Question, Received, Verb};
use serde_json::Value;

use super::refusal::{failure, refused};
use super::request::Call;
use crate::ask::AskError;
use crate::names;
use crate::page::Views;

/// The header with the caller's id for an order.
pub(super) const ORDER_ID: &str = "Idempotency-Key";

/// What an operation answers.
pub(super) type Answer = Result<(StatusCode, Value), Failure>;

pub(super) struct Relay {
    pub(super) views: Views,
}

impl Relay {
    /// Asks the fleet for the caller.
    pub(super) fn ask<Q: Question>(
        &self,
        call: &Call,
        question: &Q,
    ) -> Result<Received<Q::Answer>, AskError> {
        self.views
            .peers
            .client(call.caller.user())
            .relay_question(question)
    }

    /// Passes on the caller's order as it is.
    pub(super) fn order(&self, call: &Call, verb: Verb) -> Answer {
        let id = call
            .headers
            .get(ORDER_ID)
            .map(|id| String::from_utf8_lossy(id.as_bytes()));
        let answer = self
            .views
            .peers
            .client(call.caller.user())
            .relay(verb, &call.body, id.as_deref().filter(|id| !id.is_empty()))
            .map_err(refused)?;
        Ok((StatusCode::OK, answer))
    }

    /// The fleet takes a halt for any name, since that robot may come later. A caller who has misspelt one must not
    /// believe that the robot stands.
    pub(super) fn check_robots(&self, call: &Call) -> Result<(), Failure> {
        let Some(named) = call.body["robots"].as_array().filter(|named| !named.is_empty()) else {
            return Ok(());
        };
        let status = self.ask(call, &GetStatus::default()).map_err(refused)?;
        let heard = status.robots.iter().filter(|robot| robot.heard.is_some());
        let heard = BTreeSet::from_iter(heard.filter_map(|robot| names::id(&robot.robot).ok()));
        let is_stranger = |name: &&str| !names::id(name).is_ok_and(|id| heard.contains(&id));
        match named.iter().filter_map(Value::as_str).find(is_stranger) {
            Some(name) => Err(failure(
                StatusCode::CONFLICT,
                "robots",
                format_args!(
                    "{name} has never reported: check the name. The order stands for all that it names"
                ),
            )),
            None => Ok(()),
        }
    }
}

//! Passes the caller's orders and questions on to the request servers of all orchestrators, as `fleetctl` sends them.

use axum::http::StatusCode;
use fleet_live::v1::Failure;
use fleet_site::protocol::{Question, Received, Verb};
use serde_json::Value;

use super::refusal::refused;
use super::request::Call;
use crate::ask::AskError;
use crate::page::Views;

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
        let answer = self
            .views
            .peers
            .client(call.caller.user())
            .relay(verb, &call.body)
            .map_err(refused)?;
        Ok((StatusCode::OK, answer))
    }
}

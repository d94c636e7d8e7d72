//! The incidents that the live page shows, for other systems.

use axum::http::StatusCode;
use fleet_live::Query;
use fleet_site::protocol::{Incident, to_json};
use schemars::JsonSchema;
use serde::Serialize;

use super::refusal::failure;
use super::relay::{Answer, Relay};
use super::request::Call;

/// What needs a person now.
#[derive(Serialize, JsonSchema)]
pub(super) struct IncidentList {
    /// The most costly ones come first, and those that people have acknowledged last.
    incidents: Vec<Incident>,
}

pub(super) fn list(relay: &Relay, _: Call) -> Answer {
    let view = relay.views.best(&Query::Fleet);
    let view = view.map_err(|why| failure(StatusCode::SERVICE_UNAVAILABLE, "", why))?;
    let incidents = view.incidents().to_vec();
    Ok((StatusCode::OK, to_json(&IncidentList { incidents })))
}

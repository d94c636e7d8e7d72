//! Which status a refusal gets.

use axum::http::StatusCode;
use fleet_live::v1::Failure;

use crate::Wrong;
use crate::ask::AskError;

pub(super) fn failure(status: StatusCode, field: &str, message: impl std::fmt::Display) -> Failure {
    Failure::new(status, Wrong::new(field, message))
}

/// A request that fits its schema can still be refused: that is a conflict with how the fleet stands.
pub(super) fn refused(error: AskError) -> Failure {
    match error {
        AskError::Refused(wrong) => Failure::new(StatusCode::CONFLICT, wrong),
        AskError::NotYet(wrong, _) => Failure::new(StatusCode::SERVICE_UNAVAILABLE, wrong),
        _ => failure(
            StatusCode::SERVICE_UNAVAILABLE,
            "",
            "no orchestrator has answered in time: ask again, or ask another one",
        ),
    }
}

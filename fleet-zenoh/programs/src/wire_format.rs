//! The wire format that programs state in their questions and answers, so that those of different formats refuse each other.
//!
//! A question has it in the parameter `wire`, and an answer as its attachment. Programs of release 0.1 state none. Neither
//! need other clients, because the JSON of the requests is a public interface that does not change with the format.

use fleet_core::wire::{FrameError, VERSION};
use zenoh::query::Query;
use zenoh::sample::Sample;

use crate::Wrong;

/// The format of a program that states none.
const UNSTATED: u8 = 1;

/// Returns the parameter with which a question states the format.
pub(crate) fn parameter() -> String {
    format!("wire={VERSION}")
}

/// Returns the attachment with which an answer states the format.
pub(crate) fn attachment() -> String {
    VERSION.to_string()
}

/// Refuses the question of a program with another format.
pub(crate) fn check_question(query: &Query) -> Result<(), Wrong> {
    let stated = query.parameters().get("wire");
    // Only its key tells a program of release 0.1 from other clients.
    let (who, is_ours) = match Vec::from_iter(query.key_expr().as_str().split('/'))[..] {
        [_, _, "page", ..] => ("the orchestrator that has passed this on", true),
        [_, _, "plan", ..] => ("the orchestrator that has asked", true),
        [.., "fleetctl"] => ("this fleetctl", true),
        _ => ("this client", stated.is_some()),
    };
    if is_ours { check(who, stated) } else { Ok(()) }
}

/// Refuses the answer of an orchestrator with another format.
pub(crate) fn check_answer(answer: &Sample) -> Result<(), Wrong> {
    check_answer_of("the orchestrator that has answered", answer)
}

/// Refuses the answer of another program, which the refusal calls `who`.
pub(crate) fn check_answer_of(who: &str, answer: &Sample) -> Result<(), Wrong> {
    let stated = answer.attachment().and_then(|bytes| bytes.try_to_string().ok());
    check(who, stated.as_deref())
}

fn check(who: &str, stated: Option<&str>) -> Result<(), Wrong> {
    let version = stated.map_or(Ok(UNSTATED), str::parse);
    match version.map_err(|_| Wrong::new("wire", "must be the number of a wire format"))? {
        VERSION => Ok(()),
        other => {
            let why = FrameError::Version(other);
            Err(Wrong::new("", format_args!("{who} is refused: {why}")))
        }
    }
}

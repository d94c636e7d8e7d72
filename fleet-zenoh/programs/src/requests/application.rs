//! The orders that edit a document whose format only the site knows. The node says when it is their turn.

use fleet_core::orders::Command;
use fleet_site::protocol::{Verb, from_json, to_json};
use serde_json::Value;

use super::context::Context;
use super::ids::hash;
use super::{alerts, resources, settings};
use crate::Wrong;
use crate::ask::Refusal;

pub(super) fn command(verb: Verb, json: &Value) -> Command {
    let held = || hash(&[verb.name(), &format!("{}{}", json["resource"], json["robot"])]) as u32;
    Command::Application {
        kind: verb as u8,
        about: (verb == Verb::Hold).then(held),
        releases: verb == Verb::Hold && json["seconds"] == 0,
    }
}

/// Answers if the document is as ordered. Else it gives the node the new document, and refuses for now.
pub(super) fn act(context: &Context, verb: Verb, caller: &str, json: &Value) -> Result<Value, Refusal> {
    Ok(match verb {
        Verb::Hold => to_json(&resources::hold(context, caller, from_json(json)?)?),
        Verb::Acknowledge => to_json(&alerts::acknowledge(context, caller, from_json(json)?)?),
        Verb::Place => to_json(&settings::add_place(context, caller, &from_json(json)?)?),
        _ => return Err(Wrong::new("", "this orchestrator does not know the verb: upgrade it").into()),
    })
}

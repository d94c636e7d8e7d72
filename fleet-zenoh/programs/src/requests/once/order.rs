//! An order that has an id.

use fleet_site::protocol::Verb;
use serde_json::Value;
use zenoh::query::Query;

use crate::ask;
use crate::requests::context::read;

#[derive(Clone, Copy)]
pub(super) struct Order {
    /// A hash of the caller and the caller's id.
    pub(super) id: u64,
    /// A hash of what is ordered.
    pub(super) digest: u32,
    /// A hash of the thing that the order sets, if a later order can set it otherwise.
    pub(super) about: Option<u32>,
    /// Whether each orchestrator carries it out at once, also in a minority.
    pub(super) acts_at_once: bool,
    /// Whether it makes robots or tasks stand. Then each orchestrator must act, since each may know other robots.
    pub(super) stops: bool,
    /// Whether its answer shows the floor. That is long and soon out of date, so a repetition gets the present one.
    pub(super) shows_floor: bool,
}

impl Order {
    /// `None` if the question has no id, or needs none.
    pub(super) fn of(query: &Query) -> Option<Self> {
        let (verb, caller) = Verb::of(query.key_expr().as_str())?;
        let (id, json) = (ask::order_id(query)?, read(query).ok()?);
        let about = |kind, parts: &[&Value]| {
            let parts = parts.iter().map(|part| part.to_string());
            hash(&[kind, &String::from_iter(parts)]) as u32
        };
        let about = match verb {
            Verb::Floor => {
                let closure = json["close"].as_str().or(json["open"].as_str());
                closure.map(|name| about("closure", &[&name.into()]))
            }
            Verb::Hold => Some(about("hold", &[&json["resource"], &json["robot"]])),
            Verb::Change => Some(about("task", &[&json["id"]])),
            _ => None,
        };
        let stops = matches!(verb, Verb::Halt | Verb::Pause) || (verb == Verb::Drain && json["undo"] != true);
        let content = format!("{}\n{json}", verb.name());
        Some(Order {
            // No halt is refused because its caller has used the id for something else.
            id: hash(&[caller, id, if stops { &content } else { "" }]),
            digest: hash(&[&content]) as u32,
            stops,
            about,
            acts_at_once: matches!(verb, Verb::Halt | Verb::Pause | Verb::Resume | Verb::Drain),
            shows_floor: verb == Verb::Floor,
        })
    }
}

/// The same in every build, since the receipts store it.
fn hash(parts: &[&str]) -> u64 {
    let digest = ring::digest::digest(&ring::digest::SHA256, parts.join("\n").as_bytes());
    let bytes = digest.as_ref().iter().take(8);
    bytes.fold(0, |hash, byte| hash << 8 | u64::from(*byte))
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_hash_is_the_start_of_sha_256() {
        assert_eq!(super::hash(&["abc"]), 0xba78_16bf_8f01_cfea);
    }
}

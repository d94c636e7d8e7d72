//! The id of an order, and the other parameters of its query.

use fleet_core::halt::HaltId;
use fleet_core::orders::{Order, Refusal};
use fleet_site::protocol::Verb;
use fleet_zenoh::Turn;
use serde_json::Value;
use zenoh::query::Query;

use crate::ask;

/// The order of a query, without its commands.
pub(super) fn order(query: &Query, verb: Verb, caller: &str, json: &Value) -> Order {
    let (id, token, parameters) = (ask::order_id(query), ask::token(query), query.parameters());
    let attempt = parameters.get("try").map(str::to_owned).or_else(|| token.clone());
    let mut order = Order::default();
    // Clients that know no ids draw a token for each order.
    order.id = id.or(token.as_deref()).map(|id| hash(&[caller, id, ""]));
    order.is_fresh = id.is_none() || parameters.get("fresh") == Some("true");
    order.digest = Some(hash(&[verb.name(), &json.to_string()]) as u32);
    order.attempt = hash(&[&attempt.unwrap_or_else(ask::new_token)]) as u32;
    order.seen = parameters
        .get("seen")
        .map(|names| names.split('|').filter_map(HaltId::parse).collect());
    (order.marker, order.is_slow) = (token.as_deref().map(|token| hash(&[token])), token.is_none());
    order
}

/// The same in every build, since the receipts store it.
pub(super) fn hash(parts: &[&str]) -> u64 {
    let digest = ring::digest::digest(&ring::digest::SHA256, parts.join("\n").as_bytes());
    let bytes = digest.as_ref().iter().take(8);
    bytes.fold(0, |hash, byte| hash << 8 | u64::from(*byte))
}

/// An order as the receipts of format 1 name it. They are JSON, in a document that this build only reads.
#[derive(Clone, Copy)]
pub(super) struct FormerId {
    id: u64,
    stops: bool,
}

impl FormerId {
    pub(super) fn of(query: &Query, verb: Verb, caller: &str, json: &Value) -> Option<Self> {
        let stops = matches!(verb, Verb::Halt | Verb::Pause) || (verb == Verb::Drain && json["undo"] != true);
        let content = if stops {
            format!("{}\n{json}", verb.name())
        } else {
            String::new()
        };
        Some(FormerId {
            id: hash(&[caller, ask::order_id(query)?, &content]),
            stops,
        })
    }

    /// What such a receipt says of `order`: its answer, or why there is none. `None` if the order may act.
    pub(super) fn outcome(self, order: &Order, turn: &Turn<'_>) -> Option<Result<Value, Refusal>> {
        let text = str::from_utf8(turn.node.document("orders")?.value()).ok();
        let document: Value =
            serde_json::from_str(text.filter(|text| text.contains(&self.id.to_string()))?).ok()?;
        let mut from = document["receipts"]
            .as_array()?
            .iter()
            .skip_while(|receipt| receipt["id"] != self.id);
        let receipt = from.next()?;
        let age = turn.utc().as_secs_f64() - receipt["at"].as_f64()?;
        match receipt["answer"].clone() {
            _ if self.stops && age > turn.node.config().remember.as_secs_f64() => None,
            _ if receipt["digest"] != order.digest? => Some(Err(Refusal::IdInUse)),
            _ if !receipt["with"].is_null() => {
                let about = receipt.get("about")?;
                from.any(|later| later["about"] == *about)
                    .then_some(Err(Refusal::Replaced))
            }
            answer @ Value::Object(_) => Some(Ok(answer)),
            _ => Some(Err(Refusal::Forgotten)),
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_hash_is_the_start_of_sha_256() {
        assert_eq!(super::hash(&["abc"]), 0xba78_16bf_8f01_cfea);
    }
}

//! Holds on resources for robots that the fleet can only watch.
//!
//! A lease ends with the process that has asked for it. So the witnesses keep the [`List`] of holds as a document, and
//! each orchestrator has a [`Keeper`] that asks for the leases.

mod keeper;

use fleet_core::Node;
use fleet_core::resource::User;
use fleet_core::store::Document;
pub(crate) use keeper::Keeper;
use serde::{Deserialize, Serialize};

pub(crate) const DOCUMENT: &str = "holds";
/// The version of the document. New optional fields do not change it.
const FORMAT: u32 = 1;

/// The holds that people have ordered.
#[derive(Serialize, Deserialize)]
pub(crate) struct List {
    format: u32,
    pub(crate) holds: Vec<Hold>,
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(crate) struct Hold {
    pub(crate) resource: String,
    pub(crate) robot: String,
    /// Seconds since 1970.
    pub(crate) until: f64,
}

impl List {
    /// The holds that have not ended at `now`, as far as `node` knows. `None` if a later release has written the list.
    pub(crate) fn of(node: &Node, now: f64) -> Option<Self> {
        List::decode(node.document(DOCUMENT).map(Document::value), now)
    }

    fn decode(stored: Option<&[u8]>, now: f64) -> Option<Self> {
        let mut list = match stored {
            Some(bytes) => serde_json::from_slice(bytes).ok()?,
            None => List {
                format: FORMAT,
                holds: Vec::new(),
            },
        };
        list.holds.retain(|hold| hold.until > now);
        (list.format == FORMAT).then_some(list)
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        serde_json::to_vec(self).expect("plain data")
    }
}

impl Hold {
    pub(crate) fn is_same(&self, other: &Hold) -> bool {
        (&self.resource, &self.robot) == (&other.resource, &other.robot)
    }

    /// The requests of all orchestrators for this hold, granted ones first.
    pub(crate) fn requests(&self, turn: &fleet_core::Turn<'_>) -> Vec<User> {
        let mut usages = turn.node.resource_usage(turn.now);
        let usage = usages.find(|usage| usage.resource.name == self.resource);
        usage
            .into_iter()
            .flat_map(|usage| usage.holders.into_iter().chain(usage.waiting))
            .filter(|user| user.watched.as_ref() == Some(&self.robot))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_of_format_1_is_read_and_one_of_a_later_format_is_not() {
        let stored = r#"{"format":1,"holds":[{"resource":"bay","robot":"forklift","until":20.5}]}"#;
        let read = |text: &str, now| List::decode(Some(text.as_bytes()), now);
        assert_eq!(read(stored, 20.0).unwrap().encode(), stored.as_bytes());
        assert_eq!(read(stored, 21.0).unwrap().holds, []);
        assert!(read(&stored.replace(":1,", ":2,"), 20.0).is_none());
    }
}

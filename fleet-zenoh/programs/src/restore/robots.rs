//! The robots of which a copy knows.
//!
//! Traffic control drops a table that is out of date, and with it the only trace of an idle robot. So the witnesses keep
//! these robots as a document.

use std::collections::BTreeSet;

use fleet_core::store::Document;
use fleet_core::{Node, RobotId, Time, Turn};
use fleet_site::protocol::to_json;
use serde::{Deserialize, Serialize};

use super::halt::halts;
use crate::names;

const DOCUMENT: &str = "restored";
const FORMAT: u32 = 1;
/// This many robots fit into a document.
const KEPT: usize = 500;

#[derive(Serialize, Deserialize)]
struct Stored {
    format: u32,
    /// The list counts while this halt holds.
    halt: String,
    robots: Vec<String>,
}

/// All robots of which `node` has a trace.
pub(super) fn known(node: &Node, now: Time) -> BTreeSet<RobotId> {
    let mut robots = stored(node);
    robots.extend(node.holders(now));
    let members = node.known_members();
    robots.extend(members.map(|member| member.robot().id()));
    robots.extend(node.commitments().iter().map(|load| load.robot()));
    robots.extend(node.records().filter_map(|record| record.state.robot));
    robots.extend(node.halts().iter().flat_map(|halt| halt.robots()));
    robots
}

/// Begins to add `robots` to the document, if it lacks any. Call this again, since a write can fail.
pub(super) fn store(robots: &BTreeSet<RobotId>, turn: &mut Turn<'_>) {
    let before = stored(turn.node);
    let is_due = before.len() < KEPT && !robots.is_subset(&before);
    if let Some(halt) = halts(turn.node).pop().filter(|_| is_due) {
        let stored = Stored {
            format: FORMAT,
            halt: halt.id().to_string(),
            robots: before
                .union(robots)
                .take(KEPT)
                .copied()
                .map(names::robot)
                .collect(),
        };
        let version = turn.node.document(DOCUMENT).map_or(0, Document::version);
        let _ = turn.write_document(DOCUMENT, version, to_json(&stored).to_string().into_bytes());
    }
}

fn stored(node: &Node) -> BTreeSet<RobotId> {
    let holds = |name: &str| halts(node).iter().any(|halt| halt.id().to_string() == name);
    node.document(DOCUMENT)
        .and_then(|document| serde_json::from_slice::<Stored>(document.value()).ok())
        .filter(|stored| stored.format == FORMAT && holds(&stored.halt))
        .into_iter()
        .flat_map(|stored| stored.robots)
        .filter_map(|name| names::id(&name).ok().map(RobotId::from_u128))
        .collect()
}

//! The note in a robot's data folder that says with which witnesses its fleet has begun.
//!
//! Once a fleet has replaced a witness, the journal names the witnesses and the settings do not. So a later edit of the
//! settings would be ignored, or would make the robot misread its journal.

use std::fs;

use fleet_core::Node;
use fleet_site::settings::Settings;
use fleet_site::{Wrong, names};

/// Refuses settings with other first witnesses than those under which `node` has followed a change.
pub(super) fn check(settings: &Settings, node: &Node) -> Result<(), Wrong> {
    let path = settings
        .data
        .join(format!("{}.witnesses", names::node(node.id())));
    let ids = settings.config.witnesses.iter().map(|id| format!("{id}\n"));
    let named = String::from_iter(ids.filter(|_| settings.is_among_robots));
    let noted = fs::read_to_string(&path).unwrap_or_default();
    if noted == named {
        return Ok(());
    }
    if node.config().edition != settings.config.edition && !noted.is_empty() {
        let why = format_args!(
            "were {} when this robot's fleet began, which has replaced witnesses since: write those again, or start all robots with empty data folders",
            names::readable(&Vec::from_iter(noted.lines()).join(", "))
        );
        return Err(Wrong::new("witnesses", why));
    }
    fleet_files::durable::replace(&path, named)
        .map_err(|error| Wrong::new("data", format_args!("{}: {error}", path.display())))
}

//! Traffic control on the witnesses of a site.

use fleet_core::Node;
use fleet_site::Wrong;
use fleet_site::traffic::{SiteRules, describe};
use tracing::{info, warn};

/// Makes the witness `node` grant floor by `rules`, and logs what people must know of them.
///
/// # Errors
/// If the node refuses the rules.
pub fn control(node: &mut Node, rules: &SiteRules) -> Result<(), Wrong> {
    node.control_movement(rules.rules().clone())
        .map_err(|invalid| Wrong::new("traffic", invalid))?;
    let start = match rules.robots() {
        Some(robots) => format!("when {robots} robots have reported"),
        None => "after `fleetctl traffic start`".to_owned(),
    };
    info!(
        "traffic: {}. At a new site, grants start {start}",
        describe(rules.rules())
    );
    for remark in rules.remarks() {
        warn!("traffic: {remark}");
    }
    Ok(())
}

/// Says what to do about the robot of this `name`, which a witness has refused.
pub fn refused(name: &str) -> String {
    format!(
        "{name} does not follow grants of floor, so it gets no tasks, and other robots do not avoid it: upgrade its program, or take it off the floor"
    )
}

//! What a robot logs of its node's events.

use fleet_core::{Event, NodeId};
use fleet_site::names;
use tracing::{error, info, warn};

use super::fleet::robot_name;
use super::{map, traffic};

/// Logs what people must know to get a robot into its fleet.
pub(super) fn log(name: &str, event: &Event) {
    match event {
        Event::Joined { heard, .. } if heard.is_empty() => warn!(
            "{name}: no orchestrator has answered yet: check link.connect, and that their access.json lists this robot"
        ),
        Event::Joined { boot, .. } => info!("{name} takes part in the fleet, start {boot}"),
        Event::KeptOut(why) if !map::is_about_map(event) => {
            error!(
                "{name} is kept out of the fleet: {}",
                names::readable(&why.to_string())
            );
        }
        Event::RobotRefused(robot) => {
            error!("{}", traffic::refused(&robot_name(*robot)));
        }
        _ => match about_witnesses(event) {
            Some((true, text)) => error!("{name}: {text}"),
            Some((false, text)) => info!("{name}: {text}"),
            None => {}
        },
    }
}

/// The names of `nodes`, for people.
pub(super) fn list(nodes: &[NodeId]) -> String {
    Vec::from_iter(nodes.iter().map(|node| robot_name(node.robot()))).join(", ")
}

/// Returns whether a person must act on this event about the witnesses or the link to them, and what to tell people.
pub fn about_witnesses(event: &Event) -> Option<(bool, String)> {
    Some(match event {
        Event::Witnesses(edition) => {
            let present = list(edition.witnesses());
            let text = match edition.successors() {
                [] => format!("the witnesses are now {present}"),
                next => format!("the witnesses {present} hand over to {}", list(next)),
            };
            (false, text)
        }
        Event::MajorityLost(silent) => {
            let text = format!(
                "no majority of the witnesses answers, so none can be replaced and no task is accepted: mend this robot's link, or start {} again with their data folders",
                list(silent)
            );
            (true, text)
        }
        Event::LeftBehind(witness) => {
            let text = format!(
                "{} has been away for longer than timing.remember, so the others go on without it. When it is back and they are up, it gets its tasks anew from them",
                list(&[*witness])
            );
            (false, text)
        }
        Event::LinkTooNarrow => {
            let text = "the link is too narrow for this fleet: widen it, or raise timing.heartbeat";
            (true, text.to_owned())
        }
        _ => return None,
    })
}

//! What a robot logs of its node's events.

use fleet_core::output::Outside;
use fleet_core::wire::FrameError;
use fleet_core::{Event, NodeId, TaskId};
use fleet_site::names;
use fleet_site::protocol::ForeignFolder;
use tracing::{error, info, warn};

use super::{map, robot_name, traffic};

/// Logs what people must know to get a robot into its fleet, and to keep it there.
pub(super) fn event(name: &str, event: &Event) {
    match event {
        Event::Joined { heard, .. } if heard.is_empty() => warn!(
            "{name}: no orchestrator has answered yet: check that they run, that the name of the fleet and link.connect or link.seeds are right, and that their access.json lists this robot"
        ),
        Event::Joined { boot, .. } => info!("{name} takes part in the fleet, start {boot}"),
        Event::Majority(false) => warn!(
            "{name} does not hear a majority of the witnesses, so it cannot renew its leases: check its link, and that the orchestrators or the other robots run"
        ),
        Event::Majority(true) => info!("{name} hears a majority of the witnesses again"),
        Event::KeptOut(why @ Outside::Unanswered(_)) => warn!("{}", kept_out(name, why)),
        Event::KeptOut(why) if !map::is_about_map(event) => error!("{}", kept_out(name, why)),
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

/// Returns why the node with this `name` does not take part, and what to do.
pub fn kept_out(name: &str, why: &Outside) -> String {
    let commands = match why {
        Outside::UnnamedBody => {
            ". Name its body with --body, or in its settings, as `robot.body = \"socket\"`. If it is meant to be simulated, write `robot.body = \"simulated\"`"
        }
        Outside::TrafficUndecided => {
            ". Write `traffic.enabled = true` in the settings of all orchestrators or witnesses, and start them again. If the robots avoid each other by themselves, write `traffic.enabled = false`"
        }
        Outside::NotFounded => {
            ". Use `fleetctl found` or `fleetctl recover`, or in Rust `Fleet::found` or `Fleet::recover`"
        }
        Outside::Unanswered(_) | Outside::Remembered(_) => " with `fleetctl found`",
        Outside::Outdated => {
            ". To go on from it, stop the orchestrator, run it once with --trust-copy, and start it again"
        }
        Outside::MajorityLost(_) => {
            ". Stop that orchestrator, run it once with --trust-copy, and start it again. Without servers, use `fleetctl recover`"
        }
        _ => "",
    };
    let why = names::readable(&why.to_string());
    format!("{name} is kept out of the fleet: {why}{commands}")
}

/// Says what becomes of the tasks of a robot that was told to stop.
pub fn draining(name: &str, given_back: usize, current: Option<TaskId>) -> String {
    let waiting = match given_back {
        0 => String::new(),
        1 => " returns 1 task to the fleet, and".to_owned(),
        count => format!(" returns {count} tasks to the fleet, and"),
    };
    let current = match current {
        Some(task) => format!("finishes {}", names::readable(&names::task(task))),
        None => "has no task to finish".to_owned(),
    };
    format!("{name} drains before it stops: it{waiting} {current}")
}

/// The names of `nodes`, for people.
pub(super) fn list(nodes: &[NodeId]) -> String {
    Vec::from_iter(nodes.iter().map(|node| robot_name(node.robot()))).join(", ")
}

/// Returns whether a person must act on this event about the witnesses, other nodes or the link to them, and what to tell people.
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
                "no majority of the witnesses answers, so none can be replaced and no task is accepted: mend this robot's link, or start {} again with their data folders. If they are gone for good, see `fleetctl recover`",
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
        Event::Stranger(stranger) => (true, ForeignFolder::of(*stranger).to_string()),
        Event::NotAccepted(task) => {
            let text = format!(
                "only a minority of the witnesses has taken {}, and it cannot be passed on: submit it again, unless it is done",
                names::task(*task)
            );
            (true, text)
        }
        Event::OtherFormat { node, version } => {
            let why = FrameError::Version(*version);
            (true, format!("{} is refused: {why}", list(&[*node])))
        }
        Event::LinkTooNarrow => {
            let text = "the link is too narrow for this fleet: widen it, or raise timing.heartbeat";
            (true, text.to_owned())
        }
        _ => return None,
    })
}

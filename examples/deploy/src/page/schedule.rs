//! The schedule of a robot. Heartbeats do not carry it, so the orchestrator asks the robot that a user has selected.

use std::time::Duration;

use fleet_core::RobotId;
use fleet_live::Visit;
use fleet_zenoh::{FleetId, Handle};
use serde_json::{Value, json};
use zenoh::Session;

use super::peers::{Peers, Responder};

/// How long the node may take to answer.
const NODE: Duration = Duration::from_secs(1);

/// Runs on a robot, and answers queries for its schedule.
pub(crate) struct ScheduleServer {
    _responder: Responder,
}

impl ScheduleServer {
    pub(crate) fn start(
        session: &Session,
        fleet: &FleetId,
        robot: RobotId,
        node: Handle,
    ) -> Result<Self, String> {
        let answer = move |_: &[u8]| {
            Some(json!(
                node.ask(|turn| fleet_live::schedule(turn.node)).wait(NODE).ok()?
            ))
        };
        let _responder = Peers::new(session, fleet).serve(&format!("schedule/{robot}"), answer)?;
        Ok(ScheduleServer { _responder })
    }
}

pub(super) fn ask(peers: &Peers, robot: RobotId) -> Option<Vec<Visit>> {
    peers.ask(&format!("schedule/{robot}"), &Value::Null)
}

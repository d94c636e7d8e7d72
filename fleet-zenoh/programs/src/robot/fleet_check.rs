//! Finds out whether a robot gets no answer because it has the wrong name for its fleet.

use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::thread::JoinHandle;
use std::time::Duration;

use fleet_core::drive::NodeAccess;
use fleet_zenoh::{FleetId, Handle};
use tracing::error;
use zenoh::Session;

use crate::ask::Client;

/// The time before each check. A robot may start long before the orchestrators, so one check is not enough.
const PAUSE: Duration = Duration::from_secs(3);
/// How long a check waits for the answers of other fleets.
const ANSWER: Duration = Duration::from_secs(1);

/// Asks on a thread of its own, because the loop that controls the body must not wait for the network.
pub(super) struct FleetCheck(Option<(Sender<()>, JoinHandle<()>)>);

impl FleetCheck {
    /// Checks until an orchestrator has answered `node`, or another fleet is found and logged.
    pub(super) fn start(session: &Session, fleet: &FleetId, name: &str, mut node: Handle) -> Self {
        let client = Client {
            session: session.clone(),
            fleet: fleet.clone(),
            caller: name.to_owned(),
            within: PAUSE,
        };
        let (stop, stopped) = channel();
        let thread = crate::spawn("fleet-check", move || {
            while stopped.recv_timeout(PAUSE) == Err(RecvTimeoutError::Timeout) {
                let is_unanswered = node
                    .with_turn(|turn| turn.node.unanswered().count() == turn.node.config().witnesses.len());
                if is_unanswered != Some(true) {
                    break;
                }
                if let Some(why) = client.wrong_fleet(ANSWER) {
                    error!("{why}");
                    break;
                }
            }
        });
        // The check only gives a hint, so the robot can do without it.
        FleetCheck(thread.ok().map(|thread| (stop, thread)))
    }
}

impl Drop for FleetCheck {
    /// Waits for the thread, because the session closes only when its last clone is gone.
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.0.take() {
            drop(stop);
            let _ = thread.join();
        }
    }
}

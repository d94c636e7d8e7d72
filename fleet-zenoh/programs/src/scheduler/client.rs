//! The orchestrator's side: finds a scheduler, sends it the node's requests, and falls back without one.

use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

use fleet_core::Event;
use fleet_core::allocate::{PlanReply, PlanRequest};
use fleet_zenoh::{FleetId, Handle};
use tracing::{info, warn};
use zenoh::qos::{CongestionControl, Priority};
use zenoh::query::{ConsolidationMode, QueryTarget};
use zenoh::sample::Sample;
use zenoh::{Session, Wait};

use crate::wire_format;

/// How long a scheduler may take to answer.
const PATIENCE: Duration = Duration::from_secs(2);
/// The time between two looks for a scheduler.
const LOOK: Duration = Duration::from_secs(1);
/// How long a scheduler that failed is not asked again. Each failure can delay awards by [`PATIENCE`].
const PAUSE: Duration = Duration::from_secs(30);

/// Takes requests from the node, on the node's thread.
pub(crate) struct Requests(Sender<PlanRequest>);

impl Requests {
    pub(crate) fn on_event(&self, event: Event) {
        if let Event::PlanRequested(request) = event {
            // The queue needs no bound, as the node has only one request out at a time.
            let _ = self.0.send(*request);
        }
    }
}

/// Speaks to schedulers.
pub(crate) struct Client {
    session: Session,
    prefix: String,
    map: u64,
    requests: Receiver<PlanRequest>,
    /// The schedulers that are not to be asked, and until when.
    avoided: Vec<(String, Instant)>,
}

/// Returns both ends of the way from a node to the schedulers that have the map with this hash.
pub(crate) fn client(session: &Session, fleet: &FleetId, map: u64) -> (Requests, Client) {
    let (sender, requests) = channel();
    let client = Client {
        session: session.clone(),
        prefix: format!("fleet/{fleet}/plan"),
        map,
        requests,
        avoided: Vec::new(),
    };
    (Requests(sender), client)
}

impl Client {
    /// Serves `node` on a thread that ends when the node does.
    pub(crate) fn start(self, node: Handle) -> Result<(), String> {
        crate::spawn("schedulers", move || self.run(&node)).map(drop)
    }

    fn run(mut self, node: &Handle) {
        while self.requests.recv_timeout(LOOK) != Err(RecvTimeoutError::Disconnected) {
            let Some(name) = self.find() else { continue };
            if node.post(|turn| turn.use_scheduler(Some(PATIENCE))).is_err() {
                continue;
            }
            info!("scheduler {name} searches the plans");
            if let Err(error) = self.serve(&name, node) {
                // If this is lost, the node gives up after its own patience.
                let _ = node.post(|turn| turn.use_scheduler(None));
                warn!("scheduler {name} failed, so this orchestrator searches by itself: {error}");
                self.avoided.push((name, Instant::now() + PAUSE));
            }
        }
    }

    /// Returns the name of the first scheduler that answers with the right map.
    fn find(&mut self) -> Option<String> {
        self.avoided.retain(|(_, until)| Instant::now() < *until);
        for answer in self.ask("*", "map", Vec::new()).flatten() {
            let name = answer.key_expr().rsplit('/').nth(1)?.to_owned();
            if self.avoided.iter().any(|(avoided, _)| *avoided == name) {
                continue;
            }
            if let Err(refusal) = wire_format::check_answer_of(&format!("scheduler {name}"), &answer) {
                warn!("{refusal}");
            } else if *answer.payload().to_bytes() == self.map.to_be_bytes() {
                return Some(name);
            } else {
                warn!(
                    "scheduler {name} has another map and is not used: give it the --map of the orchestrators"
                );
            }
            self.avoided.push((name, Instant::now() + PAUSE));
        }
        None
    }

    /// Sends requests to one scheduler until the scheduler fails or the node ends.
    fn serve(&self, name: &str, node: &Handle) -> Result<(), String> {
        loop {
            let request = match self.requests.recv_timeout(PATIENCE) {
                Ok(request) => request,
                Err(RecvTimeoutError::Disconnected) => return Ok(()),
                Err(RecvTimeoutError::Timeout) => {
                    // The node gives up without a word, also on a request that was for the scheduler before this one.
                    let _ = node.post(|turn| turn.use_scheduler(Some(PATIENCE)));
                    continue;
                }
            };
            let answer = self
                .ask(name, "search", request.encode())
                .next()
                .ok_or("no answer")??;
            let reply = PlanReply::decode(&answer.payload().to_bytes()).map_err(|error| error.to_string())?;
            let posted = node.post(move |turn| {
                // The node may have given up just before this reply.
                turn.use_scheduler(Some(PATIENCE));
                turn.handle_plan(reply);
            });
            if !node.is_stopped() {
                posted.map_err(|error| error.to_string())?;
            }
        }
    }

    fn ask(
        &self,
        name: &str,
        verb: &str,
        payload: Vec<u8>,
    ) -> impl Iterator<Item = Result<Sample, String>> + use<> {
        let replies = self
            .session
            .get(format!("{}/{name}/{verb}?map={};{}", self.prefix, self.map, wire_format::parameter()))
            .payload(payload)
            .target(QueryTarget::All)
            .consolidation(ConsolidationMode::None)
            // A large plan must neither delay heartbeats nor block on a scheduler that hangs.
            .priority(Priority::DataLow)
            .congestion_control(CongestionControl::Drop)
            .timeout(PATIENCE)
            .wait();
        replies.into_iter().flatten().map(|reply| {
            let answer = reply.into_result();
            answer.map_err(|error| String::from_utf8_lossy(&error.payload().to_bytes()).into_owned())
        })
    }
}

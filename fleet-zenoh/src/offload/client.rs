//! The robot's end.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use fleet_core::NodeId;
use fleet_core::placement::{Assignment, Follower};
use zenoh::Session;
use zenoh::qos::Priority;

use super::shared::Shared;
use super::watch::Watch;
use super::{Answer, MAX_REQUEST, OffloadError, check_name};
use crate::key::FleetId;

/// Most requests that are under way at a time.
const UNDER_WAY: usize = 16;

/// When the caller needs an answer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Deadline {
    remote: Duration,
}

impl Deadline {
    /// The answer is needed `within` this time. The last part of it, `reserve`, is kept for the local fallback. No
    /// request waits for a server longer than a day.
    pub fn new(within: Duration, reserve: Duration) -> Self {
        Deadline {
            remote: within.saturating_sub(reserve).min(Duration::from_secs(86_400)),
        }
    }
}

/// Who answered a request.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Source {
    /// The server of this name.
    Server(String),
    /// The local fallback.
    Local(WhyLocal),
}

/// Why the robot answered a request itself.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum WhyLocal {
    /// The component runs on the robot, is stopped, or is not in the placement.
    #[error("the component is not on a server")]
    Placement,
    /// The request has more than [`MAX_REQUEST`] bytes.
    #[error("the request has more than 4 MiB")]
    TooLarge,
    /// The measured round trip leaves the server no time.
    #[error("the link is too slow for the deadline")]
    SlowLink,
    /// Sixteen requests are under way.
    #[error("too many requests are under way")]
    Busy,
    /// The server is away, lacks the component, or is late.
    #[error("the server did not answer in time")]
    NoAnswer,
    /// The server answered with this error.
    #[error("the server refused: {0}")]
    Refused(String),
}

/// Offloads the requests of one robot. Clones share one thread, which probes each server ten times a second and ends
/// with the last clone.
#[derive(Clone, Debug)]
pub struct Client {
    pub(super) shared: Arc<Shared>,
    _keeps_watch: Sender<()>,
}

impl Client {
    /// Starts to measure the servers of `follower`. `nodes` has the id of each one. The thread calls `on_switch` when the
    /// robot takes or leaves a fallback.
    ///
    /// # Errors
    /// If a server has no id, a component's name does not fit into a key, or no thread starts.
    pub fn start(
        session: &Session,
        fleet: &FleetId,
        robot: NodeId,
        follower: Follower,
        nodes: BTreeMap<String, NodeId>,
        on_switch: impl FnMut(&Follower) + Send + 'static,
    ) -> Result<Self, OffloadError> {
        follower
            .planned()
            .iter()
            .try_for_each(|assignment| check_name(&assignment.component))?;
        let shared = Arc::new(Shared {
            watch: Arc::new(Mutex::new(Watch::new(follower, &nodes)?)),
            session: session.clone(),
            fleet: fleet.clone(),
            under_way: AtomicUsize::new(0),
            nodes,
            robot,
        });
        let ((_keeps_watch, ended), own) = (channel(), shared.clone());
        let thread = thread::Builder::new().name("fleet-placement".to_owned());
        thread.spawn(move || super::watch::run(&own, &ended, on_switch))?;
        Ok(Client { shared, _keeps_watch })
    }

    /// Returns where `component` runs now. `None` means that the robot has no such component.
    pub fn assignment(&self, component: &str) -> Option<Assignment> {
        let watch = self.shared.watch();
        watch
            .follower
            .current()
            .iter()
            .find(|assignment| assignment.component == component)
            .cloned()
    }

    /// Returns the median round trip to `server`. `None` means that no recent probe was answered.
    pub fn round_trip(&self, server: &str) -> Option<Duration> {
        self.shared.watch().round_trip(*self.shared.nodes.get(server)?)
    }

    /// Asks the server of `component`, and blocks. Without a good answer in time, calls `local` with the request.
    ///
    /// The deadline holds if `local` needs no longer than the reserve. Both may work on the same request, so requests
    /// should have no side effects.
    pub fn request(
        &self,
        component: &str,
        request: &[u8],
        deadline: Deadline,
        local: impl FnOnce(&[u8]) -> Answer,
    ) -> (Answer, Source) {
        match self.remote(component, request, deadline.remote) {
            Ok((answer, server)) => (Ok(answer), Source::Server(server)),
            Err(why) => (local(request), Source::Local(why)),
        }
    }

    fn remote(
        &self,
        component: &str,
        request: &[u8],
        within: Duration,
    ) -> Result<(Vec<u8>, String), WhyLocal> {
        let began = Instant::now();
        let assignment = self.assignment(component).ok_or(WhyLocal::Placement)?;
        let server = assignment.server().ok_or(WhyLocal::Placement)?;
        let node = self.shared.nodes[server];
        if request.len() > MAX_REQUEST {
            return Err(WhyLocal::TooLarge);
        }
        if self.round_trip(server).unwrap_or_default() >= within {
            return Err(WhyLocal::SlowLink);
        }
        let (slot, request, (tell, told)) = (Slot::take(&self.shared)?, request.to_vec(), channel());
        let key = self.shared.key(node, "request", component);
        // Zenoh blocks the sender while a link is full, and the deadline must hold even then.
        let thread = thread::Builder::new().name("fleet-offload".to_owned());
        let ask = move || tell.send(slot.0.query(&key, request, Priority::Data, within));
        thread.spawn(ask).map_err(|_| WhyLocal::Busy)?;
        let answer = told.recv_timeout(within.saturating_sub(began.elapsed()));
        Ok((answer.unwrap_or(Err(WhyLocal::NoAnswer))?, server.to_owned()))
    }
}

/// Counts one request while it is under way.
struct Slot(Arc<Shared>);

impl Slot {
    fn take(shared: &Arc<Shared>) -> Result<Self, WhyLocal> {
        let (before, slot) = (
            shared.under_way.fetch_add(1, Ordering::Relaxed),
            Slot(shared.clone()),
        );
        (before < UNDER_WAY).then_some(slot).ok_or(WhyLocal::Busy)
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        self.0.under_way.fetch_sub(1, Ordering::Relaxed);
    }
}

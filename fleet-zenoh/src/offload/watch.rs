//! Measures the servers of a placement, and tells the follower.
//!
//! The probes are queries, so that several programs of one robot each get their own answers.

use std::collections::BTreeMap;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

use fleet_core::placement::Follower;
use fleet_core::transport::Class;
use fleet_core::{NodeId, Time};
use zenoh::Wait;
use zenoh::qos::CongestionControl;
use zenoh::query::{ConsolidationMode, Reply};

use super::OffloadError;
use super::shared::Shared;
use crate::link::{LinkMonitor, LinkReport, LinkSettings};
use crate::quality;

const PROBES: LinkSettings = LinkSettings {
    interval: Duration::from_millis(100),
    timeout: Duration::from_secs(3),
};
/// The silence, beyond the planned round trip, after which a server counts as gone.
const SILENCE: Duration = Duration::from_millis(500);
/// The largest share of lost probes on a good link.
const LOSS: f64 = 0.25;

#[derive(Debug)]
pub(super) struct Watch {
    pub follower: Follower,
    monitor: LinkMonitor,
    /// The node and the planned round trip of each server.
    servers: BTreeMap<String, (NodeId, Duration)>,
    start: Instant,
}

impl Watch {
    pub(super) fn new(follower: Follower, nodes: &BTreeMap<String, NodeId>) -> Result<Self, OffloadError> {
        let (mut monitor, mut servers) = (LinkMonitor::new(PROBES)?, BTreeMap::new());
        for (name, planned) in follower.servers() {
            let node = *nodes
                .get(name)
                .ok_or_else(|| OffloadError::NoNode(name.to_owned()))?;
            monitor.watch(node, Time::ZERO);
            servers.insert(name.to_owned(), (node, planned));
        }
        Ok(Watch {
            follower,
            monitor,
            servers,
            start: Instant::now(),
        })
    }

    fn now(&self) -> Time {
        Time::ZERO + self.start.elapsed()
    }

    pub(super) fn round_trip(&self, server: NodeId) -> Option<Duration> {
        self.monitor.report(server, self.now())?.round_trip
    }

    /// Returns a copy of the follower if it has switched.
    fn observe(&mut self) -> Option<Follower> {
        let now = self.now();
        let switched = self.follower.observe(now, |name| {
            let (node, planned) = self.servers[name];
            measured(&self.monitor.report(node, now)?, planned)
        });
        switched.then(|| self.follower.clone())
    }

    fn due_probes(&mut self) -> Vec<(NodeId, Vec<u8>)> {
        let now = self.now();
        std::iter::from_fn(|| self.monitor.poll(now))
            .map(|(server, probe)| (server, probe.to_vec()))
            .collect()
    }
}

/// The median round trip of a working link. Until the first answer is overdue, the link counts as planned.
fn measured(link: &LinkReport, planned: Duration) -> Option<Duration> {
    (link.silence <= planned + SILENCE && link.loss <= LOSS).then(|| link.round_trip.unwrap_or(planned))
}

pub(super) fn run(shared: &Shared, ended: &Receiver<()>, mut on_switch: impl FnMut(&Follower)) {
    loop {
        // The lock is not held during either call: both can come back to the client.
        let probes = shared.watch().due_probes();
        probes
            .into_iter()
            .for_each(|(server, probe)| send(shared, server, probe));
        let switched = shared.watch().observe();
        switched.iter().for_each(&mut on_switch);
        if ended.recv_timeout(PROBES.interval) == Err(RecvTimeoutError::Disconnected) {
            return;
        }
    }
}

fn send(shared: &Shared, server: NodeId, probe: Vec<u8>) {
    let watch = shared.watch.clone();
    let receive = move |reply: Reply| {
        if let (Ok(sample), Ok(mut watch)) = (reply.result(), watch.lock()) {
            let now = watch.now();
            watch.monitor.handle(now, server, &sample.payload().to_bytes());
        }
    };
    let query = shared
        .session
        .get(shared.key(server, "probe", "link"))
        .payload(probe);
    let query = query
        .priority(quality::priority(Class::Control))
        .congestion_control(CongestionControl::Drop);
    // A probe that is not sent counts as lost.
    let _ = query
        .timeout(PROBES.timeout)
        .consolidation(ConsolidationMode::None)
        .callback(receive)
        .wait();
}

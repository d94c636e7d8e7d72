//! What a client's calls and its thread share: the session, and what is measured.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicUsize;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use fleet_core::NodeId;
use zenoh::qos::{CongestionControl, Priority};
use zenoh::query::ConsolidationMode;
use zenoh::{Session, Wait};

use super::client::WhyLocal;
use super::key;
use super::watch::Watch;
use crate::key::FleetId;

#[derive(Debug)]
pub(super) struct Shared {
    pub session: Session,
    pub nodes: BTreeMap<String, NodeId>,
    pub fleet: FleetId,
    pub robot: NodeId,
    pub watch: Arc<Mutex<Watch>>,
    pub under_way: AtomicUsize,
}

impl Shared {
    pub(super) fn watch(&self) -> MutexGuard<'_, Watch> {
        self.watch.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn key(&self, server: NodeId, kind: &str, name: &str) -> String {
        key(&self.fleet, server, kind, name, self.robot)
    }

    /// Sends a query, and blocks until its reply.
    pub(super) fn query(
        &self,
        key: &str,
        payload: Vec<u8>,
        priority: Priority,
        within: Duration,
    ) -> Result<Vec<u8>, WhyLocal> {
        let began = Instant::now();
        let query = self.session.get(format!("{key}?ms={}", within.as_millis()));
        // With `Drop`, a long payload would never pass a slow link.
        let query = query
            .payload(payload)
            .priority(priority)
            .congestion_control(CongestionControl::Block);
        let replies = query
            .timeout(within)
            .consolidation(ConsolidationMode::None)
            .wait();
        let reply = replies
            .and_then(|replies| replies.recv())
            .map_err(|_| WhyLocal::NoAnswer)?;
        match reply.result() {
            Ok(sample) => Ok(sample.payload().to_bytes().into_owned()),
            // Zenoh reports its own timeout as an error reply.
            Err(_) if began.elapsed() >= within => Err(WhyLocal::NoAnswer),
            Err(error) => {
                let bytes = error.payload().to_bytes();
                let text = String::from_utf8_lossy(&bytes);
                Err(WhyLocal::Refused(
                    text.chars().filter(|c| !c.is_control()).take(512).collect(),
                ))
            }
        }
    }
}

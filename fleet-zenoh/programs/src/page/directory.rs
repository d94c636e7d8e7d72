//! The URLs of all orchestrators, so that a page can go on when its own orchestrator fails.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use fleet_core::NodeId;
use fleet_site::protocol::to_json;
use zenoh::Wait;

use super::peers::{self, Peers, Responder};

/// Time between two questions to the other orchestrators.
const REFRESH: Duration = Duration::from_secs(2);

type Urls = BTreeMap<NodeId, String>;

pub(super) struct Directory {
    peers: Peers,
    me: NodeId,
    others: Vec<NodeId>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    urls: Urls,
    asked: Option<Instant>,
}

impl Directory {
    pub(super) fn new(peers: Peers, me: NodeId, witnesses: &[NodeId]) -> Self {
        let others = witnesses.iter().copied().filter(|node| *node != me).collect();
        Directory {
            peers,
            me,
            others,
            state: Mutex::default(),
        }
    }

    /// Tells the others that this orchestrator is at `url`.
    pub(super) fn serve(self: &Arc<Self>, url: &str) -> Result<Responder, String> {
        self.state().urls.insert(self.me, url.to_owned());
        let directory = self.clone();
        self.peers.serve(&format!("page/urls/{}", self.me), move |_| {
            Some(to_json(&directory.state().urls))
        })
    }

    pub(super) fn urls(&self) -> Vec<String> {
        self.state().urls.values().cloned().collect()
    }

    /// Asks the others if that is due, and does not wait for them.
    pub(super) fn refresh(self: &Arc<Self>) {
        if self.state().asked.is_some_and(|asked| asked.elapsed() < REFRESH) {
            return;
        }
        self.state().asked = Some(Instant::now());
        for &other in &self.others {
            let directory = self.clone();
            let learn = move |reply| directory.learn(other, &peers::read(&reply).unwrap_or_default());
            let _ = self
                .peers
                .query(&format!("page/urls/{other}"))
                .callback(learn)
                .wait(); // asked again soon
        }
    }

    /// Takes the URL of `from`, and any URLs that are still unknown here. After a restart, that is the only way to learn
    /// the URL of an orchestrator that is down, whose open pages must still be admitted.
    fn learn(&self, from: NodeId, told: &Urls) {
        let urls = &mut self.state().urls;
        for node in &self.others {
            if let Some(url) = told.get(node).and_then(|url| fleet_live::url(url).ok())
                && (*node == from || !urls.contains_key(node))
            {
                urls.insert(*node, url);
            }
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

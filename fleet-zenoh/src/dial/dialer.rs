//! Makes a running session connect to an endpoint, and finds the link that came of it.

use std::future::poll_fn;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::Poll;

use zenoh::internal::runtime::{DynamicRuntime, Runtime};
use zenoh_transport::multicast::TransportMulticast;
use zenoh_transport::unicast::TransportUnicast;
use zenoh_transport::{
    TransportEventHandler, TransportMulticastEventHandler, TransportPeer, TransportPeerEventHandler,
};

/// With these settings, a further start of a runtime does nothing but one attempt to connect.
const ONLY_CONNECT: [(&str, &str); 6] = [
    ("listen/endpoints", "[]"),
    ("scouting/multicast/enabled", "false"),
    ("scouting/delay", "0"),
    ("open/return_conditions/connect_scouted", "false"),
    ("connect/timeout_ms", "0"),
    ("connect/exit_on_failure", "true"),
];

/// Opens the links of a runtime whose own settings list no address.
///
/// Zenoh's call for that needs the id of the other node, and takes no options, such as the check of a certificate's host. So this
/// puts one endpoint into the runtime's settings, and starts the runtime again.
#[derive(Clone)]
pub(crate) struct Dialer {
    runtime: Runtime,
    links: Arc<Links>,
    /// Held while the settings have an endpoint.
    turn: Arc<Mutex<()>>,
}

/// Weak handles of all that the runtime is linked with.
#[derive(Default)]
struct Links(Mutex<Vec<TransportUnicast>>);

/// A link, which may have ended since it was found.
pub(super) struct Link(TransportUnicast);

impl Link {
    pub(super) fn is_open(&self) -> bool {
        self.0.get_links().is_ok_and(|links| !links.is_empty())
    }
}

impl TransportEventHandler for Links {
    fn new_unicast(
        &self,
        _: TransportPeer,
        transport: TransportUnicast,
    ) -> zenoh::Result<Arc<dyn TransportPeerEventHandler>> {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.retain(|other| other.get_zid().is_ok());
        all.push(transport);
        // The runtime keeps the link, and only spares this handler its messages.
        Err("no messages are wanted".into())
    }

    fn new_multicast(&self, _: TransportMulticast) -> zenoh::Result<Arc<dyn TransportMulticastEventHandler>> {
        Err("no messages are wanted".into())
    }
}

impl Dialer {
    /// Takes over a `runtime` that has been started.
    pub(crate) fn new(runtime: &Runtime) -> zenoh::Result<Self> {
        for (key, value) in ONLY_CONNECT {
            runtime.config().lock().insert_json5(key, value)?;
        }
        let links = Arc::new(Links::default());
        DynamicRuntime::from(runtime.clone()).new_handler(links.clone());
        Ok(Dialer {
            runtime: runtime.clone(),
            links,
            turn: Arc::default(),
        })
    }

    /// Makes one attempt to connect to one of Zenoh's endpoints.
    pub(crate) async fn connect(self, endpoint: String) -> zenoh::Result<()> {
        let list = |endpoints: &[&str]| {
            let mut config = self.runtime.config().lock();
            config.insert_json5("connect/endpoints", &format!("{endpoints:?}"))
        };
        let mut runtime = self.runtime.clone();
        let mut start = pin!(runtime.start());
        // A start reads the settings before it first waits. If the endpoint stayed there, Zenoh would restore a lost link unasked.
        let begun = poll_fn(|context| {
            let _turn = self.turn.lock().unwrap_or_else(PoisonError::into_inner);
            Poll::Ready(list(&[&endpoint]).and_then(|()| {
                let begun = start.as_mut().poll(context);
                list(&[]).map(|()| begun)
            }))
        });
        match begun.await? {
            Poll::Ready(ended) => ended,
            Poll::Pending => start.await,
        }
    }

    /// Returns the open link that leads to one of `addresses`.
    pub(super) fn link_to(&self, addresses: &[SocketAddr]) -> Option<Link> {
        let all = self
            .links
            .0
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone();
        let leads_there = |transport: &TransportUnicast| {
            let links = transport.get_links().unwrap_or_default();
            let mut ends = links
                .iter()
                .filter_map(|link| link.dst.address().as_str().parse().ok());
            ends.any(|end| addresses.contains(&end))
        };
        all.into_iter().find(leads_there).map(Link)
    }
}

//! Who has a link: a liveliness token for each node, which goes when its session or the links to it do.
//!
//! A process that was killed is known after milliseconds, a link that is silent after the other end's
//! [lease](crate::ZenohSettings::lease). That is sooner than heartbeats can tell, and less sure: a token that has gone says
//! nothing of the node, nor do tokens of nodes that hang. So it is a hint, for [`Node::link_down`](fleet_core::Node::link_down).

use fleet_core::NodeId;
use zenoh::liveliness::LivelinessToken;
use zenoh::pubsub::Subscriber;
use zenoh::sample::{Sample, SampleKind};
use zenoh::{Session, Wait};

use crate::key::{self, FleetId};
use crate::runner::Handle;

/// A change of a node's link to the network.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Change {
    /// The node has a link, perhaps for some time already: a new [`Presence`] first reports all nodes that have one.
    Linked,
    /// The node has no link any more.
    Gone,
}

/// Reports which nodes of a fleet have a link, until it is dropped. Do not drop it within a Tokio runtime of one
/// thread.
#[derive(Debug)]
pub struct Presence {
    _subscriber: Subscriber<()>,
}

impl Presence {
    /// Calls `on_change` for each node of `fleet` that has a link, and then whenever a node gets or loses its link. The
    /// calls come from one of Zenoh's threads, which `on_change` must not block. A short change may be reported once,
    /// twice, or not at all.
    ///
    /// # Errors
    /// If the session is closed.
    pub fn watch(
        session: &Session,
        fleet: &FleetId,
        on_change: impl Fn(NodeId, Change) + Send + Sync + 'static,
    ) -> zenoh::Result<Self> {
        let prefix = key::alive_prefix(fleet);
        let keys = format!("{prefix}**");
        let tell = move |sample: Sample| {
            if let Some(node) = key::sender(sample.key_expr().as_str(), &prefix) {
                let change = match sample.kind() {
                    SampleKind::Put => Change::Linked,
                    SampleKind::Delete => Change::Gone,
                };
                on_change(node, change);
            }
        };
        let liveliness = session.liveliness();
        let watching = liveliness.declare_subscriber(keys).history(true).callback(tell);
        Ok(Presence {
            _subscriber: watching.wait()?,
        })
    }

    /// Tells the node behind `handle` when another node has lost its link. The node can then react at once: see
    /// [`Node::link_down`](fleet_core::Node::link_down).
    ///
    /// # Errors
    /// If the session is closed.
    pub fn hint(session: &Session, fleet: &FleetId, handle: Handle) -> zenoh::Result<Self> {
        Presence::watch(session, fleet, move |node, change| {
            if change == Change::Gone {
                // A node that has no room for commands will miss the other one's heartbeats instead.
                let _ = handle.post(move |turn| turn.link_down(node));
            }
        })
    }
}

/// Says that `node` is there, until the token is dropped.
pub(crate) fn declare(session: &Session, fleet: &FleetId, node: NodeId) -> zenoh::Result<LivelinessToken> {
    session.liveliness().declare_token(key::alive(fleet, node)).wait()
}

//! Tells other programs the long name of a node, which its id does not contain.
//!
//! A node with such a name has a second liveliness token, `fleet/<fleet>/alive/<node>/<name>$*`. Whoever listens gets it at
//! once, also later, and nothing is sent again. The access rules of all builds let it pass, and [`Presence`](crate::Presence)
//! skips it. The wildcard makes Zenoh spell the key out.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use fleet_core::output::Outside;
use fleet_core::{Event, Node, NodeId};
use fleet_site::names;
use zenoh::liveliness::LivelinessToken;
use zenoh::pubsub::Subscriber;
use zenoh::sample::Sample;
use zenoh::{Session, Wait};

use crate::FleetId;
use crate::key::alive_prefix;

/// The longest wait of a joining robot for the names of its orchestrators.
const PATIENCE: Duration = Duration::from_millis(500);

/// Tells a node's name, and notes those of others, until it is dropped.
pub struct GivenNames {
    session: Session,
    prefix: String,
    _token: Option<LivelinessToken>,
    /// By the part of the key that names the nodes.
    subscribers: BTreeMap<String, Subscriber<()>>,
}

impl GivenNames {
    /// Tells the name of `me`. Call this before the node sends its first frame.
    pub fn tell(session: &Session, fleet: &FleetId, me: NodeId) -> Result<Self, String> {
        let (prefix, name) = (alive_prefix(fleet), shown(me));
        let token = (name != names::node(me)).then(|| {
            let key = format!("{prefix}{me}/{name}$*");
            session.liveliness().declare_token(key).wait()
        });
        Ok(GivenNames {
            _token: token.transpose().map_err(|error| format!("link: {error}"))?,
            session: session.clone(),
            prefix,
            subscribers: BTreeMap::new(),
        })
    }

    /// Notes the names of all nodes.
    pub fn and_hear_all(mut self) -> Result<Self, String> {
        self.subscribe("*").map_err(|error| format!("link: {error}"))?;
        Ok(self)
    }

    /// Notes the names of the orchestrators that a robot meets when it joins. Call this on the node's thread, before anything is
    /// said of `event`. It waits for one round trip, once for each orchestrator whose name it lacks.
    pub(super) fn follow(&mut self, event: &Event, node: &Node) {
        let met = match event {
            Event::KeptOut(Outside::Settings { with, .. } | Outside::Unfit { with, .. }) => Some(with),
            Event::KeptOut(Outside::NameInUse { by, .. }) => Some(by),
            Event::Adopted { .. } | Event::Joined { .. } => None,
            _ => return,
        };
        let end = Instant::now() + PATIENCE;
        for other in node.config().witnesses.iter().chain(met) {
            let id = other.to_string();
            // These fail only if the session is closed.
            if shown(*other) == id
                && !self.subscribers.contains_key(&id)
                && self.subscribe(&id).is_ok()
                && let Ok(replies) = self.session.liveliness().get(self.key(&id)).wait()
            {
                while let Ok(Some(reply)) = replies.recv_deadline(end) {
                    reply.result().iter().for_each(|token| note(token.key_expr()));
                }
            }
        }
    }

    fn key(&self, nodes: &str) -> String {
        format!("{}{nodes}/*", self.prefix)
    }

    fn subscribe(&mut self, nodes: &str) -> zenoh::Result<()> {
        let liveliness = self.session.liveliness();
        let subscriber = liveliness.declare_subscriber(self.key(nodes)).history(true);
        let subscriber = subscriber
            .callback(|token: Sample| note(token.key_expr()))
            .wait()?;
        self.subscribers.insert(nodes.to_owned(), subscriber);
        Ok(())
    }
}

fn shown(node: NodeId) -> String {
    names::shown(node.uuid().as_u128())
}

/// A node tells only its own name.
fn note(key: &str) {
    let mut parts = key.strip_suffix("$*").unwrap_or_default().rsplit('/');
    if let (Some(name), Some(node)) = (parts.next(), parts.next())
        && names::id(name).is_ok_and(|id| names::name(id) == node)
    {
        names::keep(name);
    }
}

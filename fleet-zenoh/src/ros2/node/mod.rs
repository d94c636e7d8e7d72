//! A node of the ROS graph, and its topics.

mod robot;

use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use fleet_core::{RobotId, UtcTime};
use zenoh::liveliness::LivelinessToken;
use zenoh::pubsub::{Publisher, Subscriber};
use zenoh::qos::{CongestionControl, Priority};
use zenoh::sample::{Sample, SampleKind};
use zenoh::{Session, Wait};

use super::cdr::CdrError;
use super::message::Message;
use super::name::{self, Distribution, End, Identity, NameError};

/// Bytes of a message that is taken; more are refused.
const LIMIT: usize = 64 * 1024;

/// How a program takes part in the ROS graph. If `domain` and `bridge` are both `None`, it publishes and receives
/// nothing.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Ros2Settings {
    /// The ROS domain (`ROS_DOMAIN_ID`) in which nodes with `rmw_zenoh` see this node. `None` hides it from them.
    pub domain: Option<u32>,
    /// The namespace of the `zenoh-bridge-ros2dds` that connects nodes with DDS; empty if the bridge has none. `None`
    /// if no bridge is used.
    pub bridge: Option<String>,
    /// The name of this node in the ROS graph: one part without slashes, unique in its domain.
    pub node: String,
    /// The name of the coordinate frame of all places.
    pub frame: String,
    /// The names of robots in topics. A robot without an entry is called `robot_` and its id without hyphens.
    pub names: BTreeMap<RobotId, String>,
    /// The release of ROS 2 that the other nodes have.
    pub distribution: Distribution,
}

/// Why a ROS node or one of its topics cannot be used.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Ros2Error {
    /// ROS does not accept a name.
    #[error("{field}: `{name}`: {source}")]
    Name {
        /// The setting or argument that has the name, such as `topic`.
        field: &'static str,
        /// The name that was refused.
        name: String,
        /// Why the name was refused.
        source: NameError,
    },
    /// Zenoh reported an error. The session may be closed.
    #[error("{what}: {source}")]
    Zenoh {
        /// What failed, such as `nothing was published`.
        what: &'static str,
        /// The error from Zenoh.
        source: zenoh::Error,
    },
}

/// Why a received message cannot be read.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Unreadable {
    /// The message has more than 64 KiB. The value is its size in bytes.
    #[error("has {0} bytes, more than {LIMIT}")]
    TooLong(usize),
    /// The bytes are not a message of the topic's type.
    #[error(transparent)]
    Cdr(#[from] CdrError),
}

impl Default for Ros2Settings {
    /// Returns settings for a node `fleet` that nodes with `rmw_zenoh` see in domain 0. Places are in the frame `map`.
    fn default() -> Self {
        Ros2Settings {
            domain: Some(0),
            bridge: None,
            node: "fleet".to_owned(),
            frame: "map".to_owned(),
            names: BTreeMap::new(),
            distribution: Distribution::default(),
        }
    }
}

impl Ros2Settings {
    /// Returns the name of a robot in topics: its entry in `names`, or `robot_` and its id without hyphens.
    pub fn name_of(&self, robot: RobotId) -> String {
        let named = self.names.get(&robot).cloned();
        named.unwrap_or_else(|| format!("robot_{}", robot.uuid().simple()))
    }

    /// Checks the names, as [`Ros2Node::open`] does.
    ///
    /// # Errors
    /// If ROS does not accept one of them.
    pub fn check(&self) -> Result<(), Ros2Error> {
        let names = self.names.values().map(|name| ("names", name));
        for (field, part) in names.chain([("node", &self.node)]) {
            name::part(part).map_err(refused(field, part))?;
        }
        for name in self.names.values() {
            // The longest topic of a robot.
            name::topic(&format!("{name}/battery_state")).map_err(refused("names", name))?;
        }
        let mut taken = BTreeSet::new();
        if let Some(name) = self.names.values().find(|name| !taken.insert(*name)) {
            return Err(refused("names", name)(NameError::Taken));
        }
        let bridge = self
            .bridge
            .as_deref()
            .map(|namespace| namespace.trim_end_matches('/'));
        if let Some(namespace) = bridge.filter(|namespace| !namespace.is_empty()) {
            name::topic(namespace).map_err(refused("bridge", namespace))?;
        }
        Ok(())
    }
}

fn refused(field: &'static str, name: &str) -> impl FnOnce(NameError) -> Ros2Error {
    let name = name.to_owned();
    move |source| Ros2Error::Name { field, name, source }
}

fn failed(what: &'static str) -> impl FnOnce(zenoh::Error) -> Ros2Error {
    move |source| Ros2Error::Zenoh { what, source }
}

/// A node of the ROS graph. Other parts of the program may use the same Zenoh session.
///
/// While the node exists, nodes with `rmw_zenoh` see it in `ros2 node list`. All nodes see its topics and their
/// types in `ros2 topic list`.
///
/// Its methods wait a moment for Zenoh. Inside a Tokio runtime with a single thread they panic.
#[derive(Debug)]
pub struct Ros2Node {
    session: Session,
    settings: Ros2Settings,
    identity: Option<Identity>,
    _token: Option<LivelinessToken>,
}

impl Ros2Node {
    /// Joins the ROS graph over `session`.
    ///
    /// # Errors
    /// If ROS does not accept a name in `settings`, or the session is closed.
    pub fn open(session: &Session, settings: Ros2Settings) -> Result<Self, Ros2Error> {
        settings.check()?;
        let identity = settings.domain.map(|domain| Identity {
            domain,
            session: session.zid().to_string(),
            number: next_number(),
            name: settings.node.clone(),
            distribution: settings.distribution,
        });
        let token = identity
            .as_ref()
            .map(|identity| announce(session, identity.token()));
        Ok(Ros2Node {
            session: session.clone(),
            settings,
            identity,
            _token: token.transpose()?,
        })
    }

    /// Returns the settings with which the node was opened.
    pub const fn settings(&self) -> &Ros2Settings {
        &self.settings
    }

    /// Announces that this node publishes `topic`, such as `/diagnostics`, and returns the publisher.
    ///
    /// # Errors
    /// If ROS does not accept the name of the topic, or the session is closed.
    pub fn publisher<M: Message>(&self, topic: &str) -> Result<Ros2Publisher<M>, Ros2Error> {
        let topic = name::topic(topic).map_err(refused("topic", topic))?;
        let rmw = self.identity.as_ref().map(|identity| {
            let token = identity.end_token::<M>(End::Publisher, next_number(), topic);
            let key = name::rmw_key::<M>(identity.domain, topic, identity.distribution.hash::<M>());
            Ok(Outlet {
                publisher: declare(&self.session, key)?,
                gid: name::gid(&token),
                _token: announce(&self.session, token)?,
            })
        });
        let bridge = self.settings.bridge.as_ref().map(|namespace| {
            let key = name::bridge_key(namespace, topic);
            let token = self.announce_to_bridge::<M>(End::Publisher, &key)?;
            Ok((declare(&self.session, key)?, token))
        });
        Ok(Ros2Publisher {
            rmw: rmw.transpose()?,
            bridge: bridge.transpose()?,
            published: 0,
            message: PhantomData,
        })
    }

    /// Calls `on_message` for each message on `topic`, until the returned subscription is dropped. If a message cannot
    /// be read, `on_message` gets the reason. Zenoh's threads call it, so it must not block.
    ///
    /// The settings decide whether the node receives messages from nodes with `rmw_zenoh`, from a bridge, or from both.
    /// From `rmw_zenoh` it accepts any type hash, because some versions send none.
    ///
    /// # Errors
    /// If ROS does not accept the name of the topic, or the session is closed.
    pub fn subscribe<M: Message>(
        &self,
        topic: &str,
        on_message: impl Fn(Result<M, Unreadable>) + Send + Sync + 'static,
    ) -> Result<Ros2Subscription, Ros2Error> {
        let topic = name::topic(topic).map_err(refused("topic", topic))?;
        let rmw = self.identity.as_ref();
        let bridge = self.settings.bridge.as_ref();
        let bridge = bridge.map(|namespace| name::bridge_key(namespace, topic));
        let keys = rmw.map(|identity| name::rmw_key::<M>(identity.domain, topic, "*"));
        let on_message = Arc::new(on_message);
        let subscribers = keys.into_iter().chain(bridge.clone()).map(|key| {
            let on_message = on_message.clone();
            let receive = move |sample: Sample| {
                if sample.kind() == SampleKind::Put {
                    on_message(read(&sample, M::decode));
                }
            };
            let subscriber = self.session.declare_subscriber(key).callback(receive).wait();
            subscriber.map_err(failed("the topic was not subscribed"))
        });
        // The subscribers come first: a node may publish as soon as it sees a token.
        let subscribers = subscribers.collect::<Result<_, _>>()?;
        let mut tokens = Vec::new();
        if let Some(identity) = rmw {
            let end = identity.end_token::<M>(End::Subscription, next_number(), topic);
            tokens.push(announce(&self.session, end)?);
        }
        if let Some(key) = &bridge {
            tokens.push(self.announce_to_bridge::<M>(End::Subscription, key)?);
        }
        Ok(Ros2Subscription {
            _subscribers: subscribers,
            _tokens: tokens,
        })
    }

    fn announce_to_bridge<M: Message>(&self, end: End, key: &str) -> Result<LivelinessToken, Ros2Error> {
        let session = self.session.zid().to_string();
        let token = name::bridge_token::<M>(&session, end, key, self.settings.distribution);
        announce(&self.session, token)
    }
}

pub(super) fn read<M>(sample: &Sample, decode: fn(&[u8]) -> Result<M, CdrError>) -> Result<M, Unreadable> {
    match sample.payload().len() {
        length if length > LIMIT => Err(Unreadable::TooLong(length)),
        _ => Ok(decode(&sample.payload().to_bytes())?),
    }
}

/// No other entity of this process has it.
fn next_number() -> u32 {
    static NEXT: AtomicU32 = AtomicU32::new(0);
    NEXT.fetch_add(1, Ordering::Relaxed)
}

fn announce(session: &Session, token: String) -> Result<LivelinessToken, Ros2Error> {
    let announced = session.liveliness().declare_token(token).wait();
    announced.map_err(failed("the ROS graph was not told"))
}

/// Behind what the fleet says to itself, and dropped where a link is full.
fn declare(session: &Session, key: String) -> Result<Publisher<'static>, Ros2Error> {
    let declared = session
        .declare_publisher(key)
        .priority(Priority::DataLow)
        .congestion_control(CongestionControl::Drop)
        .wait();
    declared.map_err(failed("the topic was not announced"))
}

/// Publishes messages on one topic, for the kinds of ROS nodes that the settings name.
#[derive(Debug)]
pub struct Ros2Publisher<M> {
    rmw: Option<Outlet>,
    bridge: Option<(Publisher<'static>, LivelinessToken)>,
    published: i64,
    message: PhantomData<fn(M)>,
}

/// One end of a topic of `rmw_zenoh`.
#[derive(Debug)]
struct Outlet {
    publisher: Publisher<'static>,
    gid: [u8; 16],
    _token: LivelinessToken,
}

impl<M: Message> Ros2Publisher<M> {
    /// Publishes `message`, with `now` as the time of sending.
    ///
    /// # Errors
    /// If the session is closed.
    pub fn publish(&mut self, message: &M, now: UtcTime) -> Result<(), Ros2Error> {
        let payload = message.encode();
        self.published += 1;
        if let Some(outlet) = &self.rmw {
            let attachment = name::attachment(self.published, now, outlet.gid);
            let put = outlet
                .publisher
                .put(&payload[..])
                .attachment(&attachment[..])
                .wait();
            put.map_err(failed("nothing was published"))?;
        }
        if let Some((publisher, _)) = &self.bridge {
            let put = publisher.put(payload).wait();
            put.map_err(failed("nothing was published"))?;
        }
        Ok(())
    }
}

/// A subscription to a topic. It ends when this value is dropped.
#[derive(Debug)]
pub struct Ros2Subscription {
    _subscribers: Vec<Subscriber<()>>,
    _tokens: Vec<LivelinessToken>,
}

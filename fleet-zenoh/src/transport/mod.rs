//! The transport over Zenoh.

mod counts;
mod courier;
mod inbox;

use std::collections::VecDeque;
use std::collections::btree_map::{BTreeMap, Entry};
use std::io;
use std::sync::Arc;
use std::task::Waker;

use fleet_core::transport::{Class, Destination, Incoming, Outgoing, SendError, Transport};
use fleet_core::{NodeId, RobotId};
use zenoh::key_expr::KeyExpr;
use zenoh::liveliness::LivelinessToken;
use zenoh::pubsub::{Publisher, Subscriber};
use zenoh::qos::CongestionControl;
use zenoh::sample::{Sample, SampleKind};
use zenoh::{Session, Wait};

pub use counts::{Counts, Received};
use courier::{Courier, Parcel};
use inbox::Inbox;
pub use inbox::Room;

use crate::arrivals::Arrivals;
use crate::blocklist::Blocklist;
use crate::key::{self, Address, FleetId};
use crate::{presence, quality};

/// Addresses and classes that Zenoh is told of in advance. Beyond that all are forgotten and told anew.
const PUBLISHERS: usize = 4_096;

/// The node that a transport works for, and the limits on its frames.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Seat {
    /// The fleet of the node. The node does not hear nodes of other fleets.
    pub fleet: FleetId,
    /// The id of the node.
    pub node: NodeId,
    /// Whether the node is a robot. Only robots receive frames to all robots.
    pub is_robot: bool,
    /// The longest frame that can be sent and received, in bytes. It must not be less than the fleet's
    /// [`Limits::frame`](fleet_core::Limits::frame).
    pub frame: usize,
    /// How many received frames are kept until they are read.
    pub room: Room,
}

impl Seat {
    /// Creates the seat of a robot, which receives frames to all robots. Frames have up to 64 KiB.
    pub fn robot(fleet: FleetId, robot: RobotId) -> Self {
        Seat {
            is_robot: true,
            ..Seat::node(fleet, robot.node())
        }
    }

    /// Creates the seat of a coordinator, or of any other node that is not a robot. Frames have up to 64 KiB.
    pub fn node(fleet: FleetId, node: NodeId) -> Self {
        Seat {
            fleet,
            node,
            is_robot: false,
            frame: 64 * 1024,
            room: Room::default(),
        }
    }
}

/// Carries the frames of one node over a Zenoh session. The application and other nodes may share that session.
///
/// [`Near`](Destination::Near) reaches every node of the fleet that Zenoh reaches: nodes that are linked with this one,
/// and nodes behind routers.
///
/// Received frames are kept until they are read, within [limits](Seat::room) for each traffic class. The most urgent
/// class is read first, but up to 32 frames are taken together and then read in a row.
///
/// Short frames are sent by the caller of `send`, and frames that may have to wait by one of two threads: see
/// [`quality`](crate::quality). Zenoh does not report the frames that it drops because a link is full. They are in no
/// [count](Self::counts).
///
/// While the transport exists, a liveliness token shows that to programs that watch the [`Presence`](crate::Presence)
/// of nodes.
///
/// Dropping the transport ends its subscriptions, and closes the session if nothing else uses it. That takes two
/// seconds at most, and must not happen within a Tokio runtime of one thread.
///
/// # Limits
/// `send` waits for 0.1 ms at most. [`counts`](Self::counts) has the numbers of dropped and refused frames.
///
/// | what | limit | beyond it |
/// |---|---|---|
/// | frame | 64 KiB ([`Seat::frame`]) | `send` refuses it; a received one is dropped and counted |
/// | unread frames of each class | 16,384 and 8 MiB ([`Seat::room`]) | the oldest are dropped and counted |
/// | long frames that wait to be sent | 64 for each of the two threads | `send` returns `Full` |
/// | frames that wait on a link, for each priority | 16 batches: about 1 MB by default | Zenoh drops frames |
/// | keys that are declared to Zenoh in advance | 4,096 | frames with other keys take some 10 µs longer |
#[derive(Debug)]
pub struct ZenohTransport {
    seat: Seat,
    inbox: Arc<Inbox>,
    /// Taken from the inbox, and to be read next.
    in_hand: VecDeque<Incoming>,
    sent: [u64; 4],
    refused: [u64; 4],
    publishers: BTreeMap<(Address, Class), Publisher<'static>>,
    /// Keys that arrived and are not declared yet, and those that are, for as long as they are kept here. What comes under
    /// any other Zenoh looks up among all keys it knows, with each frame anew: some 10 µs.
    new_keys: Vec<String>,
    keys: Vec<KeyExpr<'static>>,
    // It goes first, while who is told of it can still be heard.
    _token: LivelinessToken,
    _subscribers: Vec<Subscriber<()>>,
    urgent: Courier,
    rest: Courier,
    blocklist: Blocklist,
    session: Session,
}

/// The reason why a transport could not be opened.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum JoinError {
    /// The session is closed, or refuses subscriptions.
    #[error("the session does not subscribe: {0}")]
    Subscribe(zenoh::Error),
    /// The system could not start a thread.
    #[error("no thread could be started: {0}")]
    Thread(#[from] io::Error),
}

impl ZenohTransport {
    /// Opens the transport of the node in `seat` over `session`. If a node has two transports at a time, each receives
    /// all frames to the node.
    ///
    /// # Errors
    /// If the session is closed, or the system cannot start a thread.
    pub fn join(session: &Session, seat: Seat) -> Result<Self, JoinError> {
        crate::patches::report_for_unknown();
        let inbox = Arc::new(Inbox::new(seat.room));
        let common = [Address::Robots, Address::Near, Address::Node(seat.node)];
        // The node's own comes last: whoever sees that one knows that the others are there.
        let addresses = &common[usize::from(!seat.is_robot)..];
        let subscribers = addresses
            .iter()
            .map(|address| subscribe(session, &seat, *address, inbox.clone()))
            .collect::<Result<_, _>>()
            .map_err(JoinError::Subscribe)?;
        let token = presence::declare(session, &seat.fleet, seat.node).map_err(JoinError::Subscribe)?;
        Ok(ZenohTransport {
            inbox,
            in_hand: VecDeque::new(),
            sent: [0; 4],
            refused: [0; 4],
            publishers: BTreeMap::new(),
            new_keys: Vec::new(),
            keys: Vec::new(),
            _token: token,
            _subscribers: subscribers,
            urgent: Courier::start(session.clone(), "fleet-urgent")?,
            rest: Courier::start(session.clone(), "fleet-rest")?,
            blocklist: Blocklist::default(),
            session: session.clone(),
            seat,
        })
    }

    /// Makes the transport drop all frames from the nodes in `blocklist`.
    #[must_use]
    pub fn with_blocklist(mut self, blocklist: Blocklist) -> Self {
        self.blocklist = blocklist;
        self
    }

    /// Returns the node that the transport works for, and the limits on its frames.
    pub const fn seat(&self) -> &Seat {
        &self.seat
    }

    /// Returns how many frames were sent, received and dropped until now.
    pub fn counts(&self) -> Counts {
        let mut counts = Counts {
            sent: self.sent,
            refused: self.refused,
            ..Counts::default()
        };
        self.inbox.count(&mut counts);
        counts
    }

    /// Returns whether Zenoh knows a subscriber for frames to `to`. For one node, this tells whether frames have a way
    /// to it. Subscribers of the same session count, also this transport itself, so [`Near`](Destination::Near) always
    /// has one.
    ///
    /// Blocks for a moment. Within a Tokio runtime of one thread it panics, like all blocking calls of Zenoh.
    pub fn is_heard(&mut self, to: Destination) -> bool {
        let Some(address) = Address::of(to) else {
            return false;
        };
        let publisher = self.publisher(address, Class::Control);
        publisher.is_ok_and(|publisher| {
            let status = publisher.matching_status().wait();
            status.is_ok_and(|status| status.matching())
        })
    }

    fn try_send(&mut self, outgoing: Outgoing) -> Result<(), SendError> {
        let Outgoing { to, class, frame } = outgoing;
        let address = Address::of(to).ok_or(SendError::Unknown)?;
        if frame.len() > self.seat.frame {
            return Err(SendError::TooLong {
                limit: self.seat.frame,
            });
        }
        if !quality::is_sent_at_once(class, frame.len()) {
            let courier = if quality::is_urgent(class) {
                &self.urgent
            } else {
                &self.rest
            };
            let key = address.key(&self.seat.fleet, class, self.seat.node);
            return courier.take(Parcel { key, class, frame });
        }
        let publisher = self.publisher(address, class)?;
        publisher.put(&frame[..]).wait().map_err(|_| SendError::Closed)
    }

    fn publisher(&mut self, address: Address, class: Class) -> Result<&Publisher<'static>, SendError> {
        if self.publishers.len() >= PUBLISHERS && !self.publishers.contains_key(&(address, class)) {
            self.publishers.clear();
        }
        match self.publishers.entry((address, class)) {
            Entry::Occupied(entry) => Ok(entry.into_mut()),
            Entry::Vacant(entry) => {
                let key = address.key(&self.seat.fleet, class, self.seat.node);
                let publisher = self
                    .session
                    .declare_publisher(key)
                    .priority(quality::priority(class))
                    .express(quality::is_express(class))
                    .congestion_control(CongestionControl::Drop)
                    .wait();
                Ok(entry.insert(publisher.map_err(|_| SendError::Closed)?))
            }
        }
    }
}

impl Transport for ZenohTransport {
    fn send(&mut self, outgoing: Outgoing) -> Result<(), SendError> {
        let rank = quality::rank(outgoing.class);
        let result = self.try_send(outgoing);
        let count = if result.is_ok() {
            &mut self.sent
        } else {
            &mut self.refused
        };
        count[rank] += 1;
        result
    }

    fn recv(&mut self) -> Option<Incoming> {
        if self.in_hand.is_empty() {
            self.inbox.take(&mut self.in_hand, &mut self.new_keys);
            self.in_hand
                .retain(|frame| !self.blocklist.blocks_node(frame.from));
            for key in self.new_keys.drain(..) {
                // Undeclared it works as well.
                self.keys.extend(self.session.declare_keyexpr(key).wait());
            }
        }
        self.in_hand.pop_front()
    }
}

impl Arrivals for ZenohTransport {
    fn has_arrived(&self) -> bool {
        !self.in_hand.is_empty() || !self.inbox.is_empty()
    }

    fn wake(&mut self, waker: Waker) {
        self.inbox.wake(waker);
    }
}

/// From now on what arrives at `address` is put into `inbox`.
fn subscribe(
    session: &Session,
    seat: &Seat,
    address: Address,
    inbox: Arc<Inbox>,
) -> zenoh::Result<Subscriber<()>> {
    let prefix = address.prefix(&seat.fleet);
    let (me, limit, keys) = (seat.node, seat.frame, format!("{prefix}**"));
    let receive = move |sample: Sample| {
        let key = sample.key_expr().as_str();
        let origin = key::origin(key, &prefix);
        let Some((class, from)) = origin.filter(|_| sample.kind() == SampleKind::Put) else {
            return inbox.refuse_nameless();
        };
        if from == me {
            return;
        }
        if sample.payload().len() > limit {
            return inbox.refuse_too_long();
        }
        let frame = sample.payload().to_bytes().as_ref().into();
        inbox.put(key, class, Incoming { from, frame });
    };
    session.declare_subscriber(keys).callback(receive).wait()
}

//! The task that runs discovery beside a session.

use std::hash::{BuildHasher, RandomState};
use std::net::{Ipv4Addr, SocketAddr, SocketAddrV4};
use std::time::Duration;

use fleet_core::Time;
use tokio::net::lookup_host;
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{MissedTickBehavior, interval};
use zenoh::config::Locator;
use zenoh::internal::runtime::Runtime;
use zenoh::session::ZenohId;

use super::Discovery;
use super::datagram::{self, Content, LONGEST, MOST_NAMED, Sender, Zid};
use super::peers::{Action, Peers};
use super::sockets::{Sockets, send};
use crate::dial::Dialer;
use crate::loopback::is_loopback;
use crate::monotonic;
use crate::protocol::{Quic, with_option};

/// The time between two searches for new nodes doubles up to this, and begins anew whenever a link comes or goes.
const LONGEST_PAUSE: Duration = Duration::from_secs(4);
/// A node without any link searches at least this often. It is also the time between two looks at the interfaces.
const SECOND: Duration = Duration::from_secs(1);
/// The most machines that a node warns about because only one side has a certificate.
const MOST_MISFITS: usize = 16;

/// FNV-1a of the fleet's name and of the kind of link, since nodes with and without certificates cannot be linked.
fn hash(discovery: &Discovery, is_secure: bool) -> u64 {
    let bytes = discovery.fleet.to_string().into_bytes().into_iter();
    let step = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    bytes
        .chain([u8::from(is_secure)])
        .fold(0xcbf2_9ce4_8422_2325, step)
}

pub(crate) struct Task {
    discovery: Discovery,
    quic: Quic,
    retry: Duration,
    runtime: Runtime,
    /// Opens the links of a node that stays on loopback. Zenoh's own call would bind their sockets to all interfaces.
    on_loopback: Option<Dialer>,
    sockets: Sockets,
    /// The hash that nodes of this fleet have if they differ from this one in having certificates.
    misfit: u64,
    /// The machines of such nodes that people were told of.
    misfits: Vec<Ipv4Addr>,
    me: Sender,
    peers: Peers,
    /// Each attempt to connect ends with the node, its address, and whether there is a link.
    attempts: JoinSet<(Zid, SocketAddrV4, bool)>,
    /// For each seed, the task that resolves its name and asks it. A name server can take long.
    lookups: Vec<Option<JoinHandle<()>>>,
    next_look: Time,
    next_search: Time,
    pause: Duration,
    searches: usize,
    /// The most nodes that this one has been linked with. Only a new record is logged, since links come and go all day.
    most_linked: usize,
}

/// Opens a link to `zid` if there is an address for it. Returns whether there is a link now.
async fn connect(runtime: &Runtime, zid: Zid, locator: Option<Locator>) -> bool {
    match ZenohId::try_from(&zid[..]) {
        Ok(zid) => runtime.connect_peer(&zid.into(), locator.as_slice()).await,
        Err(_) => false,
    }
}

impl Task {
    /// Binds the sockets, for which it needs a Tokio runtime. The node asks for lost links after each `retry`.
    pub(crate) fn new(
        runtime: &Runtime,
        discovery: &Discovery,
        on_loopback: Option<Dialer>,
        quic: Quic,
        retry: Duration,
    ) -> zenoh::Result<Self> {
        let port = discovery.port;
        let sockets = Sockets::bind(port, on_loopback.is_some())
            .map_err(|error| format!("discovery cannot use the UDP port {port}: {error}"))?;
        let listens_at = |locator: &Locator| quic.port_of(locator.as_str());
        let me = Sender {
            fleet: hash(discovery, quic == Quic::Secure),
            zid: runtime.zid().to_le_bytes(),
            port: sockets.own.local_addr()?.port(),
            link_port: runtime.get_locators().iter().find_map(listens_at).unwrap_or(0),
        };
        Ok(Task {
            discovery: discovery.clone(),
            quic,
            retry,
            runtime: runtime.clone(),
            on_loopback,
            sockets,
            misfit: hash(discovery, quic != Quic::Secure),
            misfits: Vec::new(),
            me,
            peers: Peers::new(me, retry, RandomState::new().hash_one(me.zid)),
            attempts: JoinSet::new(),
            lookups: discovery.seeds.iter().map(|_| None).collect(),
            next_look: Time::ZERO,
            next_search: Time::ZERO,
            pause: retry,
            searches: 0,
            most_linked: 0,
        })
    }

    /// Runs until it is dropped, which also ends its attempts to connect.
    pub(crate) async fn run(mut self) {
        let (clock, mut rounds) = (monotonic(), interval(self.retry));
        rounds.set_missed_tick_behavior(MissedTickBehavior::Delay);
        // The extra byte tells a datagram that is too long.
        let [mut of_shared, mut of_own, mut of_all] = [[0; LONGEST + 1]; 3];
        loop {
            tokio::select! {
                _ = rounds.tick() => self.begin_round(clock()).await,
                Ok((length, from)) = self.sockets.shared.recv_from(&mut of_shared) => {
                    self.receive(&of_shared[..length], from, true, clock());
                }
                Ok((length, from)) = self.sockets.own.recv_from(&mut of_own) => {
                    self.receive(&of_own[..length], from, false, clock());
                }
                Some((length, from)) = self.sockets.broadcast(&mut of_all) => {
                    self.receive(&of_all[..length], from, false, clock());
                }
                Some(Ok((zid, address, is_linked))) = self.attempts.join_next() => {
                    self.end_attempt(zid, address, is_linked, clock());
                }
            }
        }
    }

    async fn begin_round(&mut self, now: Time) {
        let mut has_changed = false;
        for zid in self.peers.known() {
            has_changed |= self
                .peers
                .note_link(zid, connect(&self.runtime, zid, None).await, now);
        }
        let linked = self.peers.linked().count();
        if linked > self.most_linked {
            self.most_linked = linked;
            tracing::info!("discovery: linked with {linked} of the fleet's other programs");
        }
        if self.discovery.multicast && now >= self.next_look {
            self.next_look = now + SECOND;
            has_changed |= self.sockets.follow_interfaces();
        }
        if has_changed {
            self.search_soon(now);
        }
        let question = datagram::encode(&self.me, &self.peers.question(0, now));
        for address in self.peers.due(now) {
            send(&self.sockets.own, &question, address);
        }
        if now >= self.next_search {
            self.search(now);
        }
    }

    fn search_soon(&mut self, now: Time) {
        (self.next_search, self.pause) = (now, self.retry);
    }

    /// Looks for nodes that this one does not know yet: by multicast, at the seeds, and at one linked node after the other.
    fn search(&mut self, now: Time) {
        let linked = Vec::from_iter(self.peers.linked());
        let longest = if linked.is_empty() { SECOND } else { LONGEST_PAUSE };
        self.next_search = now + self.pause.min(longest);
        (self.pause, self.searches) = ((self.pause * 2).min(LONGEST_PAUSE), self.searches.wrapping_add(1));

        let announcement = datagram::encode(&self.me, &Content::Announcement);
        self.sockets.announce(&announcement);
        if self.discovery.seeds.iter().any(|seed| is_loopback(seed)) {
            self.sockets.announce_here(&announcement);
        }
        let question = datagram::encode(&self.me, &self.peers.question(MOST_NAMED, now));
        if let Some(k) = self.searches.checked_rem(linked.len()) {
            send(&self.sockets.own, &question, linked[k].1);
        }
        for (seed, lookup) in self.discovery.seeds.iter().zip(&mut self.lookups) {
            let (Some(seed), true) = (
                self.discovery.parse_seed(seed),
                lookup.as_ref().is_none_or(JoinHandle::is_finished),
            ) else {
                continue;
            };
            // A machine gives a question only to the node that has started last, which may be this one. The first has the next port.
            let ports = [seed.1, seed.1.wrapping_add(1)]
                .into_iter()
                .take(1 + usize::from(linked.is_empty()));
            let (socket, question) = (self.sockets.own.clone(), question.clone());
            *lookup = Some(tokio::spawn(async move {
                for address in lookup_host(seed).await.into_iter().flatten() {
                    if let SocketAddr::V4(address) = address {
                        for port in ports.clone() {
                            send(&socket, &question, SocketAddrV4::new(*address.ip(), port));
                        }
                    }
                }
            }));
        }
    }

    fn receive(&mut self, bytes: &[u8], from: SocketAddr, is_on_shared: bool, now: Time) {
        let (SocketAddr::V4(from), Some((sender, content))) = (from, datagram::decode(bytes)) else {
            return;
        };
        let action = match sender.fleet == self.misfit {
            true => self.note_misfit(*from.ip(), &content),
            false => self.peers.receive(from, sender, content, now),
        };
        match action {
            Some(Action::Reply(answer)) => {
                // A firewall lets a reply pass only from the port that was asked.
                let socket = if is_on_shared {
                    &self.sockets.shared
                } else {
                    &*self.sockets.own
                };
                send(socket, &datagram::encode(&self.me, &answer), from);
            }
            Some(Action::Connect(zid, address)) => {
                let (runtime, locator) = (self.runtime.clone(), self.quic.endpoint(&address.to_string()));
                let on_loopback = self.on_loopback.clone();
                self.attempts.spawn(async move {
                    let Some(dialer) = on_loopback else {
                        return (zid, address, connect(&runtime, zid, locator.parse().ok()).await);
                    };
                    if !connect(&runtime, zid, None).await {
                        let _ = dialer.connect(with_option(&locator, "bind", "127.0.0.1:0")).await;
                    }
                    (zid, address, connect(&runtime, zid, None).await)
                });
            }
            None => {}
        }
    }

    /// Tells people of a node that can never be linked with this one. The answer lets that node tell its people too.
    fn note_misfit(&mut self, machine: Ipv4Addr, content: &Content) -> Option<Action> {
        if self.misfits.len() < MOST_MISFITS && !self.misfits.contains(&machine) {
            self.misfits.push(machine);
            let (its, own) = match self.quic {
                Quic::Secure => ("no certificate", "one"),
                Quic::Plain => ("a certificate", "none"),
            };
            tracing::warn!(
                "a node of this fleet at {machine} has {its}, and this one has {own}, so they get no link: \
                 give each node its certificate with tls.folder, --certs or FLEET_CERTS"
            );
        }
        let answer = Content::Answer {
            token: 0,
            nodes: Vec::new(),
        };
        (!matches!(content, Content::Answer { .. })).then_some(Action::Reply(answer))
    }

    fn end_attempt(&mut self, zid: Zid, address: SocketAddrV4, is_linked: bool, now: Time) {
        if self.peers.note_attempt(zid, is_linked, now) {
            let certificates = match self.quic {
                Quic::Secure => ", and that both certificates are valid and of the same authority",
                Quic::Plain => "",
            };
            tracing::warn!(
                "a node of this fleet answers at {}, but no link to it comes about: check that its UDP port {} is open{certificates}",
                address.ip(),
                address.port()
            );
        }
        if is_linked {
            self.search_soon(now);
        }
    }
}

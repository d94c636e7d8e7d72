//! Opens a session, and runs discovery beside it for as long as it lives.
//!
//! Zenoh's stable interface cannot connect to an address that its settings lacked. So this uses its feature `internal`, which
//! is one more reason why this crate depends on one exact version of Zenoh.

use std::hash::{BuildHasher, RandomState};
use std::net::{SocketAddr, SocketAddrV4};
use std::sync::{Mutex, mpsc};
use std::time::Duration;

use fleet_core::Time;
use tokio::net::lookup_host;
use tokio::sync::oneshot;
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{MissedTickBehavior, interval, sleep};
use zenoh::config::Locator;
use zenoh::internal::runtime::{Runtime, RuntimeBuilder, ZRuntime};
use zenoh::sample::Locality;
use zenoh::session::ZenohId;
use zenoh::{Config, Session};

use super::Discovery;
use super::datagram::{self, Content, LONGEST, MOST_NAMED, Sender, Zid};
use super::peers::{Action, Peers};
use super::sockets::{Sockets, send};
use crate::monotonic;
use crate::protocol::Quic;

/// The time between two searches for new nodes doubles up to this, and begins anew whenever a link comes or goes.
const LONGEST_PAUSE: Duration = Duration::from_secs(4);
/// A node without any link searches at least this often. It is also the time between two looks at the interfaces.
const SECOND: Duration = Duration::from_secs(1);
/// The time that QUIC gets to tell the other ends that their handshakes have ended.
const FAREWELL: Duration = Duration::from_millis(20);
/// The time that a session gets for the rest of its closing, before its links end.
const LEAVING: Duration = Duration::from_millis(500);

/// Ends discovery when it is dropped, and waits up to a second for that.
///
/// A program often exits right after it has closed its session. If it left a handshake unfinished, the other end would accept no
/// link for 30 s. The next program would then leave its handshake unfinished too, and so on for ever.
struct Ending {
    signal: Option<oneshot::Sender<()>>,
    has_ended: Mutex<mpsc::Receiver<()>>,
}

impl Drop for Ending {
    fn drop(&mut self) {
        drop(self.signal.take());
        if let Ok(has_ended) = self.has_ended.get_mut() {
            let _ = has_ended.recv_timeout(SECOND);
        }
    }
}

/// Opens a session with `config`. The node asks for lost links after each `retry`, and connects by this kind of `quic`.
pub(crate) fn open(
    config: Config,
    discovery: &Discovery,
    quic: Quic,
    retry: Duration,
) -> zenoh::Result<Session> {
    ZRuntime::Application.block_in_place(async {
        let port = discovery.port;
        let sockets = {
            let _within = ZRuntime::Net.enter();
            Sockets::bind(port)
                .map_err(|error| format!("discovery cannot use the UDP port {port}: {error}"))?
        };
        let mut runtime = RuntimeBuilder::new(config).build().await?;
        let session = zenoh::session::init(runtime.clone().into()).await?;
        if let Err(error) = runtime.start().await {
            let _ = runtime.close().await;
            return Err(error);
        }
        let listens_at = |locator: &Locator| quic.port_of(locator.as_str());
        let me = Sender {
            fleet: hash(discovery, quic),
            zid: runtime.zid().to_le_bytes(),
            port: sockets.own.local_addr()?.port(),
            link_port: runtime.get_locators().iter().find_map(listens_at).unwrap_or(0),
        };
        let task = Task {
            discovery: discovery.clone(),
            quic,
            retry,
            runtime,
            sockets,
            me,
            peers: Peers::new(me, retry, RandomState::new().hash_one(me.zid)),
            attempts: JoinSet::new(),
            lookups: discovery.seeds.iter().map(|_| None).collect(),
            next_look: Time::ZERO,
            next_search: Time::ZERO,
            pause: retry,
            searches: 0,
            most_linked: 0,
        };
        let ((signal, is_closed), (end, has_ended)) = (oneshot::channel(), mpsc::channel());
        ZRuntime::Net.spawn(async move {
            let runtime = task.run(is_closed).await;
            sleep(FAREWELL).await;
            let _ = end.send(());
            // A session does not close a runtime that it was given. It still needs the runtime's tables to take back what it has declared.
            sleep(LEAVING).await;
            let _ = runtime.close().await;
        });
        // Zenoh has no hook for the end of a session, but it drops the callbacks of all subscribers then.
        let ending = Ending {
            signal: Some(signal),
            has_ended: Mutex::new(has_ended),
        };
        let unused = session
            .declare_subscriber("discovery")
            .allowed_origin(Locality::SessionLocal);
        unused.callback(move |_| _ = &ending).background().await?;
        Ok(session)
    })
}

/// FNV-1a of the fleet's name and of the kind of link, since nodes with and without certificates cannot be linked.
fn hash(discovery: &Discovery, quic: Quic) -> u64 {
    let bytes = discovery.fleet.to_string().into_bytes().into_iter();
    let step = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    bytes
        .chain([u8::from(quic == Quic::Secure)])
        .fold(0xcbf2_9ce4_8422_2325, step)
}

struct Task {
    discovery: Discovery,
    quic: Quic,
    retry: Duration,
    runtime: Runtime,
    sockets: Sockets,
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
    /// Returns the runtime when the session closes, and all attempts to connect have ended.
    async fn run(mut self, mut is_closed: oneshot::Receiver<()>) -> Runtime {
        let (clock, mut rounds) = (monotonic(), interval(self.retry));
        rounds.set_missed_tick_behavior(MissedTickBehavior::Delay);
        // The extra byte tells a datagram that is too long.
        let [mut of_shared, mut of_own] = [[0; LONGEST + 1]; 2];
        loop {
            tokio::select! {
                _ = &mut is_closed => break,
                _ = rounds.tick() => self.begin_round(clock()).await,
                Ok((length, from)) = self.sockets.shared.recv_from(&mut of_shared) => {
                    self.receive(&of_shared[..length], from, true, clock());
                }
                Ok((length, from)) = self.sockets.own.recv_from(&mut of_own) => {
                    self.receive(&of_own[..length], from, false, clock());
                }
                Some(Ok((zid, address, is_linked))) = self.attempts.join_next() => {
                    self.end_attempt(zid, address, is_linked, clock());
                }
            }
        }
        self.attempts.shutdown().await;
        self.runtime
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

        self.sockets
            .announce(&datagram::encode(&self.me, &Content::Announcement));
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
        match self.peers.receive(from, sender, content, now) {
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
                self.attempts
                    .spawn(async move { (zid, address, connect(&runtime, zid, locator.parse().ok()).await) });
            }
            None => {}
        }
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

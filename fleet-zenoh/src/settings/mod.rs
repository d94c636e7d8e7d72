//! How a session is opened that suits a fleet.

use std::io;
use std::panic::resume_unwind;
use std::thread;
use std::time::{Duration, Instant};

use zenoh::{Config, Session, Wait};

use crate::discovery::Discovery;
use crate::loopback::is_loopback;
use crate::opening::OwnLinks;
use crate::own_address::without_own;
use crate::protocol::{CHECKS_HOST, Quic, with_option};
#[cfg(feature = "tls")]
use crate::tls::Tls;

/// A shorter lease would break links that are only busy.
const SHORTEST_LEASE: Duration = Duration::from_millis(20);
/// Shorter is no time to wait.
const SHORTEST_RETRY: Duration = Duration::from_millis(1);
/// An attempt that runs out in the last moment of its handshake leaves a link that sends and never reads. Our links end
/// it after 3 s, and Zenoh's own never do. Linux repeats an unanswered request after 1 and 3 s, or each second up to 5 s,
/// and next after 7 s. So with Zenoh's links, an attempt has long succeeded at this time, or has had no answer.
const ATTEMPT: Duration = Duration::from_millis(6500);
/// The time of an attempt if all links use QUIC. It must never run out, for the reason above, and it need not: QUIC ends a
/// silent handshake after 30 s, and meanwhile this node makes another attempt, or the other end does.
const ENDLESS_ATTEMPT: Duration = Duration::from_secs(120);
/// The most programs that one is linked with. Zenoh's own limit is 1,000, and it refuses the next without a word.
const SESSIONS: usize = 16_384;
/// What a silent router has parted comes together within 3 s, and a client soon tries its next router.
const ROUTED_ATTEMPT: Duration = Duration::from_secs(2);
/// How long a client waits for its first link, before it asks whether to give up.
const FIRST_LINK: Duration = Duration::from_secs(1);
/// The queues of the priorities that frames have.
const QUEUES: [&str; 6] = [
    "transport/link/tx/queue/size/real_time",
    "transport/link/tx/queue/size/interactive_high",
    "transport/link/tx/queue/size/interactive_low",
    "transport/link/tx/queue/size/data_high",
    "transport/link/tx/queue/size/data_low",
    "transport/link/tx/queue/size/background",
];
/// Batches that wait in each of them; the most that Zenoh takes.
const BATCHES: u8 = 16;
/// How long Zenoh may keep a sender waiting before it drops a frame, in microseconds. With each piece of a frame that
/// is cut into pieces, that time is doubled.
const PATIENCE: u32 = 100;

/// The settings of a node's connection. [`open`](Self::open) opens a Zenoh session that suits a fleet.
///
/// ```no_run
/// use fleet_zenoh::ZenohSettings;
///
/// let mut settings = ZenohSettings::default();
/// settings.connect = vec!["quic/10.0.0.1:7447".into()];
/// let session = settings.open()?;
/// # Ok::<(), fleet_zenoh::SettingsError>(())
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct ZenohSettings {
    /// The part of the node in Zenoh's network. The default is [`Mode::Peer`].
    pub mode: Mode,
    /// Addresses at which other nodes can connect, as `quic/<address>:<port>`. TCP is `tcp/`, or with certificates `tls/`. Beyond
    /// loopback, these two need the [patches](crate::has_tcp_fix) of Zenoh. Empty by default: then only
    /// [`discovery`](Self::discovery) lets other nodes connect to this one, at a free port.
    pub listen: Vec<String>,
    /// Addresses that the node connects to, as `quic/<host>:<port>`, or with the other protocols of [`listen`](Self::listen). The
    /// node skips its own address, and retries for ever if a link cannot be opened or is lost.
    pub connect: Vec<String>,
    /// Whether every machine on the network may give orders to the fleet. Without certificates, a node listens and discovers
    /// beyond loopback only if this is set. Off by default.
    pub trusted_network: bool,
    /// How the node finds the others of its fleet, with which it then keeps QUIC links. These need no patch of Zenoh.
    /// Only [`open`](Self::open) starts discovery: [`config`](Self::config) cannot express it. `None` by default.
    pub discovery: Option<Discovery>,
    /// Time until the node retries a link that is lost or could not be opened. At least 1 ms; the default is 250 ms.
    pub retry: Duration,
    /// How long one attempt to connect may take. It is raised to two leases, and a client or router takes at most 2 s
    /// or two leases. Closing the session waits for an attempt that has no answer. The default is 6.5 s. An attempt
    /// that runs out during its handshake can leave the link dead: for 3 s, or [without the fix](crate::has_tcp_fix) for good.
    /// So if all links use QUIC, an attempt goes on after this time, and another begins beside it.
    pub attempt: Duration,
    /// Silence of this node after which the **other end** gives up the link. This node goes by the lease of the other
    /// end, so set both. At least 20 ms; the default is 1 s. Zenoh's own default is 10 s, and the router of ROS 2 has 60 s.
    pub lease: Duration,
    /// Whether Zenoh's own scouting looks for peers on the local network. Off by default. Prefer [`discovery`](Self::discovery):
    /// scouting misses an interface that comes late or changes its address, and restores a lost link only after seconds.
    pub multicast: bool,
    /// Whether peers tell each other of further peers, and connect to these. Off by default. If such a link breaks, it
    /// is not opened again by itself. So name the nodes that this one must always reach in [`connect`](Self::connect).
    /// With certificates, each node that listens needs its IP addresses in its certificate.
    pub gossip: bool,
    /// Size of a link's send buffer, in bytes; `None` leaves it to the system. Urgent frames cannot overtake those in
    /// the buffer. On a slow link use about 8,192, and as much for [`receive_buffer`](Self::receive_buffer) at the
    /// other end.
    pub send_buffer: Option<u32>,
    /// Size of a link's receive buffer, in bytes; `None` leaves it to the system. It limits what the kernel at the
    /// other end sends in one piece, and how much arrives in one round trip.
    pub receive_buffer: Option<u32>,
    /// Largest number of bytes that are sent together; `None` means 65,535. Urgent frames cannot overtake a batch that
    /// is being sent. On a slow link use about 2,048.
    pub batch: Option<u16>,
    /// The certificate of this node, and the list of valid ones. If it is set, all links use TLS; otherwise none does.
    #[cfg(feature = "tls")]
    pub tls: Option<Tls>,
}

/// The part of a node in Zenoh's network.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Mode {
    /// The node talks to all peers and routers that it is linked with. It forwards nothing.
    Peer,
    /// The node talks to one router or peer at a time: the first that it finds, and another one when that link is lost.
    /// It forwards nothing.
    Client,
    /// The node forwards what other nodes send, beside its own part in the fleet.
    Router,
}

/// The reason why a session was not opened.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SettingsError {
    /// A time is shorter than allowed.
    #[error("`{field}` is at least {least:?}, not {is:?}")]
    TooShort {
        /// The name of the setting.
        field: &'static str,
        /// The shortest time allowed.
        least: Duration,
        /// The time that was given.
        is: Duration,
    },
    /// An address has another protocol than the links of these settings.
    #[error("`{field}` takes `{protocol}/<host>:<port>` with these settings, not `{is}`{hint}")]
    Protocol {
        /// The name of the setting.
        field: &'static str,
        /// The protocol of all links but those over QUIC: `tls` with certificates, otherwise `tcp`.
        protocol: &'static str,
        /// The address that was given.
        is: String,
        /// How to correct the address; may be empty.
        hint: &'static str,
    },
    /// The node has no certificate, and its settings would let other machines reach it.
    #[error(
        "{what} opens the fleet to other machines, and without certificates any of them could give orders. Either give each \
         machine a certificate: `fleetctl certs fleet`, and then --certs or tls.folder. Or, if you trust every machine on the \
         network, add the line `trusted_network = true` under [link] (in a file without that table, `link.trusted_network = true` \
         as its first line), or give --trusted-network"
    )]
    Closed {
        /// The setting, with its value.
        what: String,
    },
    /// This build lacks the patch of Zenoh that a link beyond loopback needs.
    #[error(
        "`{is}` needs a fix of Zenoh that this build lacks, without which a lost link can block the others or crash the program: \
         use quic/HOST:PORT at both ends, or take fleet-zenoh/link-tcp and link-tls with [patch.crates-io]"
    )]
    Unpatched {
        /// The address, or the setting that leads to such links.
        is: String,
    },
    /// The settings of discovery are wrong, for this reason.
    #[error("discovery {0}")]
    Discovery(String),
    /// Zenoh refuses a setting.
    #[error("`{field}` is no setting: {source}")]
    Field {
        /// Zenoh's name of the setting.
        field: &'static str,
        /// The reason that Zenoh gives.
        source: zenoh::Error,
    },
    /// A client has nothing to connect to: [`connect`](ZenohSettings::connect) is empty, and multicast is off.
    #[error("`connect` names nobody, and a client needs a router or peer to talk to")]
    Nobody,
    /// Zenoh could not open the session. Often it cannot listen at an address, or a client finds no router or peer.
    #[error("the session was not opened: {0}")]
    Open(zenoh::Error),
    /// The system could not start a thread.
    #[error("no thread could be started: {0}")]
    Thread(#[from] io::Error),
}

impl Default for ZenohSettings {
    /// Returns the settings of a peer that no node can connect to, and that looks for no peers. Its lease is one
    /// second, and it retries links four times a second.
    fn default() -> Self {
        ZenohSettings {
            mode: Mode::Peer,
            listen: Vec::new(),
            connect: Vec::new(),
            trusted_network: false,
            discovery: None,
            retry: Duration::from_millis(250),
            attempt: ATTEMPT,
            lease: Duration::from_secs(1),
            multicast: false,
            gossip: false,
            send_buffer: None,
            receive_buffer: None,
            batch: None,
            #[cfg(feature = "tls")]
            tls: None,
        }
    }
}

fn insert(
    config: &mut Config,
    fields: impl IntoIterator<Item = (&'static str, impl AsRef<str>)>,
) -> Result<(), SettingsError> {
    fields.into_iter().try_for_each(|(field, value)| {
        let inserted = config.insert_json5(field, value.as_ref());
        inserted.map_err(|source| SettingsError::Field { field, source })
    })
}

impl ZenohSettings {
    /// Returns the settings in Zenoh's form, for an application that adds settings of its own.
    ///
    /// Zenoh then connects by itself. It does not ask a QUIC address first, as [`open`](Self::open) does, so a node that can send
    /// but not hear keeps others from connecting there.
    ///
    /// # Errors
    /// Names the setting that is too short, has the wrong protocol, opens the fleet to strangers, or is refused by Zenoh.
    pub fn config(&self) -> Result<Config, SettingsError> {
        for (field, is, least) in [
            ("lease", self.lease, SHORTEST_LEASE),
            ("retry", self.retry, SHORTEST_RETRY),
        ] {
            if is < least {
                return Err(SettingsError::TooShort { field, least, is });
            }
        }
        self.check_protocol()?;
        self.check_discovery()?;
        let mut config = Config::default();
        insert(&mut config, self.fields())?;
        self.check_closed()?;
        self.check_patches()?;
        Ok(config)
    }

    /// Opens a session with these settings, and blocks until it listens. The nodes in [`connect`](Self::connect) need
    /// not be up. Only a [client](Mode::Client) waits until one of them answers.
    ///
    /// You can call this within any async runtime, as it opens the session on a thread of its own. In a Tokio runtime
    /// of one thread, `zenoh::open` panics, and so does dropping the last handle of a session.
    ///
    /// # Errors
    /// If a setting is refused, Zenoh cannot listen, or a client has nothing to connect to.
    pub fn open(&self) -> Result<Session, SettingsError> {
        self.open_unless(|| false)
    }

    /// Opens a session like [`open`](Self::open), but a client gives up when `ends` returns `true`. `ends` is called
    /// after each failed attempt. An attempt takes some seconds if the other end neither answers nor refuses.
    ///
    /// # Errors
    /// As [`open`](Self::open), and if a client gave up.
    pub fn open_unless(&self, ends: impl Fn() -> bool) -> Result<Session, SettingsError> {
        if self.mode == Mode::Client && self.connect.is_empty() && !self.multicast && self.discovery.is_none()
        {
            return Err(SettingsError::Nobody);
        }
        let settings = ZenohSettings {
            connect: without_own(&self.connect, &self.listen),
            ..self.clone()
        };
        loop {
            let opened = settings.try_to_open(&ends)?;
            if opened.is_ok() || self.mode != Mode::Client || settings.dials() || ends() {
                return opened.map_err(SettingsError::Open);
            }
            thread::sleep(self.retry);
        }
    }

    fn try_to_open(&self, ends: &impl Fn() -> bool) -> Result<zenoh::Result<Session>, SettingsError> {
        let mut config = self.config()?;
        let (dials, is_client) = (self.dials(), self.mode == Mode::Client);
        if dials {
            insert(&mut config, [("connect/endpoints", "[]")])?;
        }
        if dials && is_client {
            // A client without addresses would take any router that it finds.
            insert(&mut config, [("scouting/multicast/enabled", "false")])?;
        }
        let own = OwnLinks {
            discovery: self.discovery.as_ref(),
            is_closed: self.is_closed(),
            listed: dials.then_some(&self.connect),
            is_client,
            quic: self.quic(),
            retry: self.retry,
            attempt: self.patience(),
            #[cfg(feature = "tls")]
            tls: self.tls.as_ref(),
        };
        let opened = apart(|| match dials || own.discovery.is_some() {
            true => own.open(config),
            false => zenoh::open(config).wait(),
        })?;
        match opened {
            Ok(session) if dials && is_client => {
                while !apart(|| gets_link(&session))? {
                    if ends() {
                        apart(move || drop(session))?;
                        return Ok(Err(
                            format!("nobody answers at {}", self.connect.join(", ")).into()
                        ));
                    }
                }
                Ok(Ok(session))
            }
            opened => Ok(opened),
        }
    }

    /// Whether the node must stay out of the reach of other machines.
    pub(crate) fn is_closed(&self) -> bool {
        !self.is_secure() && !self.trusted_network
    }

    /// Whether this crate opens the links to the listed addresses. It opens all of them or none, as it needs Zenoh's list for that.
    fn dials(&self) -> bool {
        self.connect.iter().any(|it| is_quic(it)) || (self.discovery.is_some() && self.is_closed())
    }

    fn check_closed(&self) -> Result<(), SettingsError> {
        let beyond = |field: &str, all: &[String]| {
            let first = all.iter().find(|it| !is_loopback(it));
            first.map(|it| format!("'{it}' in `{field}`"))
        };
        let discovery = self.discovery.as_ref();
        let what = beyond("listen", &self.listen)
            .or_else(|| beyond("seeds", &discovery?.seeds))
            .or_else(|| discovery?.multicast.then(|| "discovery by multicast".to_owned()))
            .or_else(|| self.multicast.then(|| "`multicast`".to_owned()));
        match what {
            Some(what) if self.is_closed() => Err(SettingsError::Closed { what }),
            _ => Ok(()),
        }
    }

    fn check_patches(&self) -> Result<(), SettingsError> {
        let listed = || self.listen.iter().chain(&self.connect).map(String::as_str);
        // Zenoh links with any address that it learns in these ways.
        let learns = self.multicast || (self.gossip && !listed().all(is_loopback));
        let learned = learns.then_some(if self.is_secure() { "tls/" } else { "tcp/" });
        let is = match crate::patches::first_refused(listed().chain(learned)) {
            None => return Ok(()),
            Some(is) if Some(is) != learned => is,
            Some(_) if self.multicast => "multicast",
            Some(_) => "gossip",
        };
        Err(SettingsError::Unpatched { is: is.to_owned() })
    }

    /// That nothing is sent in the open if there are certificates, nor refused at every try if there are none.
    fn check_protocol(&self) -> Result<(), SettingsError> {
        let (protocol, hint) = if self.is_secure() {
            ("tls", "")
        } else {
            ("tcp", ": for TLS set `tls`, of the feature `tls`")
        };
        for (field, endpoints) in [("listen", &self.listen), ("connect", &self.connect)] {
            let other = endpoints.iter().find(|is| {
                is.split_once('/')
                    .is_some_and(|(of, _)| of != protocol && of != "quic")
            });
            if let Some(is) = other.cloned() {
                return Err(SettingsError::Protocol {
                    field,
                    protocol,
                    is,
                    hint,
                });
            }
        }
        Ok(())
    }

    fn check_discovery(&self) -> Result<(), SettingsError> {
        let Some(discovery) = &self.discovery else {
            return Ok(());
        };
        let wrong_seed = discovery
            .seeds
            .iter()
            .find(|seed| discovery.parse_seed(seed).is_none());
        // An address beyond loopback gets the refusal that names the ways out.
        let is_unreachable = |endpoint: &&String| {
            is_quic(endpoint)
                && !endpoint.starts_with(self.found_at())
                && (!self.is_closed() || is_loopback(endpoint))
        };
        Err(SettingsError::Discovery(
            match (wrong_seed, self.listen.iter().find(is_unreachable)) {
                _ if self.mode == Mode::Client => {
                    "is for peers and routers: a client has only one link".to_owned()
                }
                _ if discovery.port == 0 => "needs a fixed port, not 0".to_owned(),
                (Some(seed), _) => {
                    format!("takes seeds as HOST or HOST:PORT, with a name or an IPv4 address, not '{seed}'")
                }
                (_, Some(endpoint)) => format!(
                    "must accept links wherever it is found: listen at {}PORT, not at '{endpoint}'",
                    self.found_at()
                ),
                (None, None) => return Ok(()),
            },
        ))
    }

    /// The start of the endpoint at which discovery accepts links.
    fn found_at(&self) -> &'static str {
        if self.is_closed() {
            "quic/127.0.0.1:"
        } else {
            "quic/0.0.0.0:"
        }
    }

    /// Whether the node uses QUIC, and Zenoh opens or accepts no other link.
    fn uses_only_quic(&self) -> bool {
        let uses_quic = self.discovery.is_some() || self.dials() || !self.listen.is_empty();
        let connects = !self.connect.iter().all(|it| is_quic(it)) || self.multicast || self.gossip;
        uses_quic && !connects && self.listen.iter().all(|it| is_quic(it))
    }

    /// How long an attempt to connect is waited for.
    fn patience(&self) -> Duration {
        let attempt = match self.mode {
            Mode::Client | Mode::Router => self.attempt.min(ROUTED_ATTEMPT),
            Mode::Peer => self.attempt,
        };
        attempt.max(self.lease.saturating_mul(2))
    }

    fn quic(&self) -> Quic {
        if self.is_secure() {
            Quic::Secure
        } else {
            Quic::Plain
        }
    }

    /// Discovery turns off the check of the host in a certificate. A listed address keeps it.
    fn connect_endpoint(&self, endpoint: &str) -> String {
        let endpoint = self.quic().translate(endpoint);
        match self.is_secure() && self.discovery.is_some() {
            true => with_option(&endpoint, CHECKS_HOST, true),
            false => endpoint,
        }
    }

    /// Where the session listens. With discovery it needs a port for QUIC, unless its certificate lets nobody connect to it.
    fn listen_endpoints(&self) -> Vec<String> {
        let lacks_port =
            self.discovery.as_ref().is_some_and(|it| it.accepts) && !self.listen.iter().any(|it| is_quic(it));
        #[cfg(feature = "tls")]
        let lacks_port = lacks_port && self.tls.as_ref().is_none_or(Tls::names_host);
        let listed = self.listen.iter().map(String::as_str);
        let any_port = format!("{}0", self.found_at());
        let all = listed.chain(lacks_port.then_some(any_port.as_str()));
        all.map(|endpoint| self.quic().translate(endpoint)).collect()
    }

    #[cfg(feature = "tls")]
    fn is_secure(&self) -> bool {
        self.tls.is_some()
    }

    #[cfg(not(feature = "tls"))]
    fn is_secure(&self) -> bool {
        false
    }

    fn fields(&self) -> Vec<(&'static str, String)> {
        let mode = match self.mode {
            Mode::Peer => "peer",
            Mode::Client => "client",
            Mode::Router => "router",
        };
        // A client that tries for ever does so with the first that it is to connect to, and never comes to the others.
        let tries = if self.mode == Mode::Client { "0" } else { "-1" };
        let retry = self.retry.as_millis();
        let attempt = match self.uses_only_quic() {
            true => self.patience().max(ENDLESS_ATTEMPT).as_millis(),
            false => self.patience().as_millis(),
        };
        let connect = Vec::from_iter(self.connect.iter().map(|it| self.connect_endpoint(it)));
        let mut fields = vec![
            ("mode", format!("{mode:?}")),
            ("listen/endpoints", format!("{:?}", self.listen_endpoints())),
            ("connect/endpoints", format!("{connect:?}")),
            ("connect/timeout_ms", tries.to_owned()),
            ("connect/exit_on_failure", "false".to_owned()),
            (
                "connect/retry",
                format!("{{ period_init_ms: {retry}, period_max_ms: {retry}, period_increase_factor: 1 }}"),
            ),
            ("scouting/multicast/enabled", self.multicast.to_string()),
            ("scouting/gossip/enabled", self.gossip.to_string()),
            (
                "open/return_conditions/connect_scouted",
                self.multicast.to_string(),
            ),
            ("transport/link/tx/lease", self.lease.as_millis().to_string()),
            ("transport/unicast/open_timeout", attempt.to_string()),
            ("transport/unicast/max_sessions", SESSIONS.to_string()),
            // The end that accepts must not give up first, as that can leave a dead link too.
            (
                "transport/unicast/accept_timeout",
                (attempt.max(ATTEMPT.as_millis()) + 1000).to_string(),
            ),
            (
                "transport/link/tx/queue/congestion_control/drop/wait_before_drop",
                PATIENCE.to_string(),
            ),
            (
                "transport/link/tx/queue/congestion_control/drop/max_wait_before_drop_fragments",
                (self.lease / 2).as_micros().to_string(),
            ),
        ];
        fields.extend(QUEUES.map(|queue| (queue, BATCHES.to_string())));
        let [send, receive] = match self.is_secure() {
            true => ["transport/link/tls/so_sndbuf", "transport/link/tls/so_rcvbuf"],
            false => ["transport/link/tcp/so_sndbuf", "transport/link/tcp/so_rcvbuf"],
        };
        for (field, bytes) in [(send, self.send_buffer), (receive, self.receive_buffer)] {
            fields.extend(bytes.map(|bytes| (field, bytes.to_string())));
        }
        if let Some(bytes) = self.batch {
            fields.push(("transport/link/tx/batch_size", bytes.to_string()));
        }
        #[cfg(feature = "tls")]
        fields.extend(
            self.tls
                .iter()
                .flat_map(|tls| tls.fields(self.discovery.is_none())),
        );
        fields
    }
}

fn is_quic(endpoint: &str) -> bool {
    endpoint.starts_with("quic/")
}

/// Calls `work` on a thread of its own, because Zenoh panics if it must wait in a Tokio runtime of one thread.
fn apart<T: Send>(work: impl FnOnce() -> T + Send) -> io::Result<T> {
    let ended = thread::scope(|scope| {
        thread::Builder::new()
            .spawn_scoped(scope, work)
            .map(|it| it.join())
    });
    ended?.map_or_else(|panic| resume_unwind(panic), Ok)
}

/// Waits a while for the first link of a client, and returns whether it has come.
fn gets_link(session: &Session) -> bool {
    let (info, began) = (session.info(), Instant::now());
    while info
        .routers_zid()
        .wait()
        .chain(info.peers_zid().wait())
        .next()
        .is_none()
    {
        if began.elapsed() > FIRST_LINK {
            return false;
        }
        thread::sleep(Duration::from_millis(5));
    }
    true
}

#[cfg(test)]
mod tests;

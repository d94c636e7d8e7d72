//! How a session is opened that suits a fleet.

use std::io;
use std::panic::resume_unwind;
use std::thread;
use std::time::Duration;

use zenoh::{Config, Session, Wait};

use crate::discovery::{self, Discovery};
use crate::own_address::without_own;
use crate::protocol::Quic;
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
/// The time of an attempt if discovery opens all links. It must never run out, for the reason above, and it need not: QUIC ends a
/// silent handshake after 30 s, and meanwhile the other end connects instead, if this node accepts links.
const ENDLESS_ATTEMPT: Duration = Duration::from_secs(120);
/// The most programs that one is linked with. Zenoh's own limit is 1,000, and it refuses the next without a word.
const SESSIONS: usize = 16_384;
/// What a silent router has parted comes together within 3 s, and a client soon tries its next router.
const ROUTED_ATTEMPT: Duration = Duration::from_secs(2);
/// The option of an endpoint that makes Zenoh compare the host with the certificate.
const CHECKS_HOST: &str = "verify_name_on_connect";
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
/// settings.connect = vec!["tcp/10.0.0.1:7447".into()];
/// let session = settings.open()?;
/// # Ok::<(), fleet_zenoh::SettingsError>(())
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct ZenohSettings {
    /// The part of the node in Zenoh's network. The default is [`Mode::Peer`].
    pub mode: Mode,
    /// Addresses at which other nodes can connect, as `tcp/<address>:<port>`; with certificates `tls/<address>:<port>`.
    /// `quic/<address>:<port>` works in both cases. Empty by default: then only [`discovery`](Self::discovery) lets other nodes
    /// connect to this one, at a free port.
    pub listen: Vec<String>,
    /// Addresses that the node connects to, as `tcp/<host>:<port>`; with certificates `tls/<host>:<port>`. The node
    /// skips its own address, and retries for ever if a link cannot be opened or is lost. `quic/<host>:<port>` works too, but over a radio prefer
    /// [`discovery`](Self::discovery), which restores such a link sooner.
    pub connect: Vec<String>,
    /// How the node finds the others of its fleet, with which it then keeps QUIC links. These need no patch of Zenoh.
    /// Only [`open`](Self::open) starts discovery: [`config`](Self::config) cannot express it. `None` by default.
    pub discovery: Option<Discovery>,
    /// Time until the node retries a link that is lost or could not be opened. At least 1 ms; the default is 250 ms.
    pub retry: Duration,
    /// How long one attempt to connect may take. It is raised to two leases, and a client or router takes at most 2 s
    /// or two leases. Closing the session waits for an attempt that has no answer. The default is 6.5 s. An attempt
    /// that runs out during its handshake can leave the link dead: for 3 s, or [without the fix](crate::has_tcp_fix) for good.
    /// So this limit does not apply to a node that has all of its links from [`discovery`](Self::discovery).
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

impl ZenohSettings {
    /// Returns the settings in Zenoh's form, for an application that adds settings of its own.
    ///
    /// # Errors
    /// Names the setting that is too short, has the wrong protocol, or is refused by Zenoh.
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
        for (field, value) in self.fields() {
            config
                .insert_json5(field, &value)
                .map_err(|source| SettingsError::Field { field, source })?;
        }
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
        crate::patches::report_for(self.listen.iter().chain(&self.connect));
        if self.multicast || self.gossip {
            crate::patches::report_for([if self.is_secure() { "tls/" } else { "tcp/" }]);
        }
        let settings = ZenohSettings {
            connect: without_own(&self.connect, &self.listen),
            ..self.clone()
        };
        loop {
            let opened = settings.try_to_open()?;
            if opened.is_ok() || self.mode != Mode::Client || ends() {
                return opened.map_err(SettingsError::Open);
            }
            thread::sleep(self.retry);
        }
    }

    fn try_to_open(&self) -> Result<zenoh::Result<Session>, SettingsError> {
        let config = self.config()?;
        let open = || match &self.discovery {
            Some(discovery) => discovery::open(config, discovery, self.quic(), self.retry),
            None => zenoh::open(config).wait(),
        };
        let opened = thread::scope(|scope| {
            let opening = thread::Builder::new().spawn_scoped(scope, open);
            opening.map(|opening| opening.join())
        });
        opened?.map_or_else(|panic| resume_unwind(panic), Ok)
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
        let is_unreachable =
            |endpoint: &&String| endpoint.starts_with("quic/") && !endpoint.starts_with("quic/0.0.0.0:");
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
                    "must accept links at all addresses: listen at quic/0.0.0.0:PORT, not at '{endpoint}'"
                ),
                (None, None) => return Ok(()),
            },
        ))
    }

    /// Whether no link comes from a list of addresses, or from Zenoh's own scouting.
    fn lists_no_address(&self) -> bool {
        let listens_for_quic_only = self.listen.iter().all(|it| it.starts_with("quic/"));
        self.connect.is_empty() && listens_for_quic_only && !self.multicast && !self.gossip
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
        match self.is_secure() && self.discovery.is_some() && !endpoint.contains(CHECKS_HOST) {
            true => format!(
                "{endpoint}{}{CHECKS_HOST}=true",
                if endpoint.contains('#') { ';' } else { '#' }
            ),
            false => endpoint,
        }
    }

    /// Where the session listens. With discovery it needs a port for QUIC, unless its certificate lets nobody connect to it.
    fn listen_endpoints(&self) -> Vec<String> {
        let lacks_port = self.discovery.as_ref().is_some_and(|it| it.accepts)
            && !self.listen.iter().any(|it| it.starts_with("quic/"));
        #[cfg(feature = "tls")]
        let lacks_port = lacks_port && self.tls.as_ref().is_none_or(Tls::names_host);
        let listed = self.listen.iter().map(String::as_str);
        let all = listed.chain(lacks_port.then_some("quic/0.0.0.0:0"));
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
        let attempt = match self.mode {
            _ if self.discovery.is_some() && self.lists_no_address() => ENDLESS_ATTEMPT,
            Mode::Client | Mode::Router => self.attempt.min(ROUTED_ATTEMPT),
            Mode::Peer => self.attempt,
        };
        let attempt = attempt.max(self.lease.saturating_mul(2)).as_millis();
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zenoh_takes_every_setting_and_keeps_it() {
        let settings = ZenohSettings {
            mode: Mode::Router,
            listen: vec!["tcp/127.0.0.1:0".into()],
            connect: vec!["tcp/10.0.0.1:7447".into(), "tcp/robot.local:7447".into()],
            lease: Duration::from_millis(500),
            send_buffer: Some(16_384),
            receive_buffer: Some(8_192),
            batch: Some(2_048),
            ..ZenohSettings::default()
        };
        let config = settings.config().unwrap();
        for (field, value) in [
            ("mode", r#""router""#),
            ("listen/endpoints", r#"["tcp/127.0.0.1:0"]"#),
            (
                "connect/endpoints",
                r#"["tcp/10.0.0.1:7447","tcp/robot.local:7447"]"#,
            ),
            ("transport/link/tx/lease", "500"),
            ("transport/link/tx/batch_size", "2048"),
            ("transport/link/tcp/so_sndbuf", "16384"),
            ("transport/link/tcp/so_rcvbuf", "8192"),
            ("transport/link/tx/queue/size/real_time", "16"),
            ("scouting/multicast/enabled", "false"),
            ("scouting/gossip/enabled", "false"),
        ] {
            assert_eq!(config.get_json(field).unwrap(), value, "{field}");
        }
    }

    #[test]
    fn an_attempt_of_discovery_outlasts_a_silent_handshake_unless_an_address_is_listed() {
        for (connect, time) in [(vec![], "120000"), (vec!["tcp/10.0.0.1:7447".into()], "6500")] {
            let settings = ZenohSettings {
                discovery: Some(Discovery::new("blue".parse().unwrap())),
                connect,
                ..ZenohSettings::default()
            };
            let config = settings.config().unwrap();
            assert_eq!(config.get_json("transport/unicast/open_timeout").unwrap(), time);
        }
    }

    #[test]
    fn an_attempt_ends_long_after_a_request_and_before_the_other_end_gives_up() {
        for (mode, lease, times) in [
            (Mode::Peer, 1, ["6500", "7500"]),
            (Mode::Client, 1, ["2000", "7500"]),
            (Mode::Router, 5, ["10000", "11000"]),
        ] {
            let settings = ZenohSettings {
                mode,
                lease: Duration::from_secs(lease),
                ..ZenohSettings::default()
            };
            let config = settings.config().unwrap();
            let time = |end| config.get_json(&format!("transport/unicast/{end}_timeout"));
            assert_eq!(["open", "accept"].map(|end| time(end).unwrap()), times);
        }
    }

    #[test]
    fn a_program_takes_more_sessions_than_a_large_fleet_has_robots() {
        let config = ZenohSettings::default().config().unwrap();
        assert_eq!(
            config.get_json("transport/unicast/max_sessions").unwrap(),
            "16384"
        );
    }

    #[test]
    fn what_cannot_be_an_address_is_named() {
        let settings = ZenohSettings {
            listen: vec!["nowhere".into()],
            ..ZenohSettings::default()
        };
        let field = "listen/endpoints";
        assert!(matches!(settings.config(), Err(SettingsError::Field { field: f, .. }) if f == field));
    }

    #[test]
    fn a_lease_of_no_time_is_refused() {
        let settings = ZenohSettings {
            lease: Duration::ZERO,
            ..ZenohSettings::default()
        };
        let refused = settings.config().unwrap_err();
        assert_eq!(refused.to_string(), "`lease` is at least 20ms, not 0ns");
    }
}

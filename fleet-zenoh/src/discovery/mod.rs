//! The nodes of a fleet find each other, and keep a QUIC link with each one that they have found.
//!
//! Nodes send each other small UDP datagrams. A *question* goes to the multicast group, to the seeds, and to each known address
//! of a node to which there is no link. The *answer* proves that an address works in both directions, and may name further
//! nodes. Only then does a node open a link. That matters beyond speed: Zenoh accepts one QUIC link at a time, so a node that
//! could send but not hear would keep all others from connecting.
//!
//! Datagrams prove nothing about their sender. Whoever is found must still pass the handshake and the access rules.

mod datagram;
mod peers;
mod sockets;
mod task;

pub(crate) use task::Task;

use crate::FleetId;

/// How a node finds the others of its fleet. Put it into [`ZenohSettings::discovery`](crate::ZenohSettings::discovery).
///
/// Discovery reaches other machines only with [certificates](crate::ZenohSettings), or on a
/// [trusted network](crate::ZenohSettings::trusted_network). Otherwise it takes only seeds on loopback, and stays there.
///
/// Discovery works over IPv4, and links each node with each other one. Close or drop the session before your program exits, so that
/// no other node waits for a handshake that will never end. The links are closed in the background, half a second later.
///
/// ```no_run
/// use fleet_zenoh::{Discovery, ZenohSettings};
///
/// let mut settings = ZenohSettings::default();
/// settings.discovery = Some(Discovery::new("boiler-house".parse()?));
/// settings.trusted_network = true;
/// let session = settings.open()?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Discovery {
    /// Nodes of other fleets are ignored.
    pub fleet: FleetId,
    /// Whether the node asks by multicast, on all interfaces that it has at the moment. On by default.
    pub multicast: bool,
    /// Hosts that the node asks for the others, as `HOST` or `HOST:PORT`. One that runs is enough, and it may be this node.
    pub seeds: Vec<String>,
    /// The UDP port for multicast and seeds, by default 7440. The node also takes the next port if that is free, so give
    /// another fleet on the same machine the same port, or one that differs by two or more.
    pub port: u16,
    /// Whether other nodes can connect to this one. On by default. Turn it off for a program that runs only briefly, so that
    /// the others do not look for it when it has gone.
    pub accepts: bool,
}

impl Discovery {
    /// Returns the settings for a fleet whose nodes find each other by multicast.
    pub const fn new(fleet: FleetId) -> Self {
        Discovery {
            fleet,
            multicast: true,
            seeds: Vec::new(),
            port: 7440,
            accepts: true,
        }
    }

    /// Returns the host and the port of a seed. `None` if `seed` is neither `HOST` nor `HOST:PORT`.
    pub(crate) fn parse_seed(&self, seed: &str) -> Option<(String, u16)> {
        let (host, port) = match seed.split_once(':') {
            Some((host, port)) => (host, port.parse().ok().filter(|port| *port > 0)?),
            None => (seed, self.port),
        };
        let is_fit = |letter: char| letter.is_ascii_alphanumeric() || "-_.".contains(letter);
        (!host.is_empty() && host.chars().all(is_fit)).then(|| (host.to_owned(), port))
    }
}

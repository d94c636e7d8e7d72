#![doc = include_str!("../README.md")]
#![forbid(unsafe_code)]

#[cfg(feature = "tls")]
pub mod access;
mod arrivals;
#[cfg(feature = "tls")]
pub mod audit;
mod background;
mod blocklist;
#[cfg(feature = "tls")]
pub mod certs;
mod clock;
mod dial;
mod discovery;
#[cfg(feature = "tls")]
mod handshake;
pub mod key;
pub mod link;
mod loopback;
pub mod offload;
mod opening;
mod own_address;
mod patches;
#[cfg(feature = "site")]
pub mod prelude;
mod presence;
mod probe;
mod protocol;
pub mod quality;
#[cfg(feature = "ros2")]
pub mod ros2;
mod runner;
mod settings;
#[cfg(feature = "site")]
pub mod site;
#[cfg(feature = "spool")]
pub mod spool;
mod tcp_fix;
#[cfg(feature = "tls")]
mod tls;
#[cfg(feature = "tls")]
mod tls_fix;
mod transport;

#[cfg(feature = "tls")]
pub use access::Access;
pub use arrivals::Arrivals;
pub use blocklist::Blocklist;
pub use clock::monotonic;
pub use discovery::Discovery;
pub use fleet_core;
pub use key::{FleetId, FleetIdError};
pub use presence::{Change, Presence};
pub use runner::{Answer, AskError, Handle, PostError, Runner, StopError, Turn};
pub use settings::{Mode, SettingsError, ZenohSettings};
pub use tcp_fix::has_tcp_fix;
#[cfg(feature = "tls")]
pub use tls::Tls;
#[cfg(feature = "tls")]
pub use tls_fix::has_tls_fix;
pub use transport::{Counts, JoinError, Received, Room, Seat, ZenohTransport};
pub use zenoh;

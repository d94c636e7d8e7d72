//! All tests of this crate, as one program: each further program would have to be linked, and would run after the others.

#[cfg(feature = "site")]
mod async_body;
#[cfg(feature = "tls")]
mod audit;
#[cfg(feature = "tls")]
mod busy;
#[cfg(feature = "tls")]
mod certs;
#[cfg(feature = "tls")]
mod discovery;
#[path = "shared/folder.rs"]
mod folder;
#[path = "../../fleet-core/tests/shared/left_out.rs"]
mod left_out;
mod link;
mod links;
mod loopback;
#[cfg(feature = "ros2")]
mod navigator;
#[path = "shared/ports.rs"]
mod ports;
mod presence;
#[cfg(feature = "tls")]
mod refused;
#[path = "loopback/relay.rs"]
mod relay;
#[cfg(feature = "ros2")]
mod ros2;
#[cfg(feature = "ros2")]
mod ros2_peer;
mod routers;
mod runner;
#[cfg(feature = "s3")]
mod s3;
#[cfg(feature = "tls")]
mod secure;
#[cfg(feature = "tls")]
mod spelt_out;
#[cfg(feature = "spool")]
mod spool;
#[cfg(feature = "ros2")]
#[path = "shared/stock.rs"]
mod stock;
#[cfg(feature = "tls")]
mod tls;
mod transport;
#[cfg(feature = "tls")]
#[path = "shared/udp_port.rs"]
mod udp_port;
#[path = "shared/waiting.rs"]
mod waiting;

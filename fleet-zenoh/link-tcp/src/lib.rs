//! Zenoh's links over TCP, for networks with gaps.
//!
//! This crate has the same interface, locators and settings as Zenoh's own of this name. It mends two faults of Zenoh 1.10.2,
//! and can go when they have:
//!
//! 1. **The end of one link blocks others.** Zenoh's crate sets `SO_LINGER` to 10 s, and Zenoh drops a link on one of its two
//!    receiving threads. If the other end is gone, `close` stands there for those 10 s. Two such links make a program deaf.
//!    These links leave the last bytes to the kernel, and never wait.
//! 2. **A link can send and never read.** `open_transport_unicast` of `zenoh-transport` cancels an opening that runs out of
//!    time, also after the link has begun to send and before it has begun to read. That half keeps the other end's lease
//!    alive, and both ends refuse a second link. A [`Watchdog`] ends it.
//!
//! It also [connects](connect) as soon as a gap is over. The links over TLS use the same parts.
//!
//! Programs do not use this crate: a `[patch.crates-io]` section gives it to Zenoh.

mod config;
mod connect;
mod link;
mod unicast;
mod watchdog;

use std::str::FromStr;

use async_trait::async_trait;
use zenoh_protocol::core::{Locator, Metadata, Reliability};
use zenoh_result::ZResult;

pub use config::{TcpConfigurator, resolve, socket_options, value};
pub use connect::connect;
pub use unicast::LinkManagerUnicastTcp;
pub use watchdog::Watchdog;

/// What locators of these links begin with.
pub const TCP_LOCATOR_PREFIX: &str = "tcp";

/// Tells Zenoh what a `tcp/...` locator can do.
#[derive(Clone, Copy, Default, Debug)]
pub struct TcpLocatorInspector;

#[async_trait]
impl zenoh_link_commons::LocatorInspector for TcpLocatorInspector {
    fn protocol(&self) -> &str {
        TCP_LOCATOR_PREFIX
    }

    async fn is_multicast(&self, _: &Locator) -> ZResult<bool> {
        Ok(false)
    }

    fn is_reliable(&self, locator: &Locator) -> ZResult<bool> {
        match locator.metadata().get(Metadata::RELIABILITY) {
            Some(asked) => Ok(Reliability::from_str(asked)? == Reliability::Reliable),
            None => Ok(true),
        }
    }
}

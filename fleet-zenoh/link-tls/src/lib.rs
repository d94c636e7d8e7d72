//! Zenoh's links over TLS.
//!
//! Zenoh reads a link with one thread and writes to it with another, and rustls keeps one state for both directions. Zenoh's
//! own crate of this name locks each direction by itself, so that the threads can damage that state and end the process.
//! This crate has the same interface, locators and settings, and one lock around each connection.
//! Its listeners also read their certificate again for each connection, so a renewal needs no restart. It connects,
//! and ends a link that Zenoh never reads, as `fleet-zenoh/link-tcp` does.
//!
//! Programs do not use this crate: a `[patch.crates-io]` section gives it to Zenoh.

mod acceptor;
mod config;
mod connection;
mod ends;
mod link;
mod peer;
mod pem;
mod unicast;

use std::str::FromStr;

use async_trait::async_trait;
use zenoh_protocol::core::{Locator, Metadata, Reliability};
use zenoh_result::ZResult;

pub use config::TlsConfigurator;
pub use unicast::LinkManagerUnicastTls;

/// What locators of these links begin with.
pub const TLS_LOCATOR_PREFIX: &str = "tls";

/// Tells Zenoh what a `tls/...` locator can do.
#[derive(Clone, Copy, Default, Debug)]
pub struct TlsLocatorInspector;

#[async_trait]
impl zenoh_link_commons::LocatorInspector for TlsLocatorInspector {
    fn protocol(&self) -> &str {
        TLS_LOCATOR_PREFIX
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

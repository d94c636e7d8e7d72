//! The client for addresses that the settings name.

use std::time::Duration;

use ureq::Agent;
use ureq::tls::{RootCerts, TlsConfig};

/// A blocking client that goes to the given address only: it follows no redirect, and uses no proxy.
/// A request may take `timeout`.
pub(crate) fn agent(roots: RootCerts, timeout: Duration) -> Agent {
    let tls = TlsConfig::builder()
        .root_certs(roots)
        .unversioned_rustls_crypto_provider(crate::crypto::provider());
    let config = Agent::config_builder()
        .tls_config(tls.build())
        .timeout_global(Some(timeout))
        .http_status_as_error(false)
        .max_redirects(0)
        .proxy(None);
    config.build().into()
}

//! The cryptography behind the programs' HTTPS and MQTT connections.

use std::sync::Arc;

use rustls::crypto::CryptoProvider;

/// Returns the provider that is built on `ring`.
///
/// Rustls deprecates this provider because it has no post-quantum key exchange. Zenoh's links are tied to `ring`,
/// though, so another provider would put a second C library into every program and still leave the links as they are.
#[expect(deprecated)]
pub(crate) fn provider() -> Arc<CryptoProvider> {
    rustls::crypto::ring::default_provider().into()
}

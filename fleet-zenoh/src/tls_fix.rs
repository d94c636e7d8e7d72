//! Tells whether this build has the workspace's patch of `zenoh-link-tls`, which Cargo drops from published crates.

use zenoh_link_tls::TlsConfigurator;

/// Gives builds without the patch a fallback constant. Rust prefers the patch's inherent constant to this trait's.
#[allow(dead_code, reason = "only builds without the patch use it")]
trait Unpatched {
    const HAS_ONE_LOCK: bool = false;
}

impl Unpatched for TlsConfigurator {}

/// Returns whether this program was built with this project's fix for Zenoh's TLS links. Without the fix, a program that
/// uses `tls/` links can crash, so it refuses them beyond loopback. To get the fix, add this to
/// the `Cargo.toml` of your workspace:
///
/// ```toml
/// [patch.crates-io]
/// zenoh-link-tls = { path = "../fleet-core/fleet-zenoh/link-tls", version = "=1.10.2" } # in your checkout
/// ```
pub const fn has_tls_fix() -> bool {
    TlsConfigurator::HAS_ONE_LOCK
}

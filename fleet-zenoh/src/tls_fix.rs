//! Tells whether this build has the workspace's patch of `zenoh-link-tls`, which Cargo drops from published crates.

use zenoh_link_tls::TlsConfigurator;

/// Gives builds without the patch a fallback constant. Rust prefers the patch's inherent constant to this trait's.
#[allow(dead_code, reason = "only builds without the patch use it")]
trait Unpatched {
    #[deprecated = "this build lacks the fix for TLS links, and can crash: add fleet-zenoh/link-tls as zenoh-link-tls to \
                    [patch.crates-io] of your workspace"]
    const HAS_ONE_LOCK: bool = false;
}

impl Unpatched for TlsConfigurator {}

/// Returns whether this program was built with this project's fix for Zenoh's TLS links. Without the fix, a program that
/// uses certificates can crash. Add this to the `Cargo.toml` of your workspace:
///
/// ```toml
/// [patch.crates-io]
/// zenoh-link-tls = { path = "../fleet-core/fleet-zenoh/link-tls", version = "=1.10.2" } # in your checkout
/// ```
pub const fn has_tls_fix() -> bool {
    TlsConfigurator::HAS_ONE_LOCK
}

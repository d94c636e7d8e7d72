//! Tells whether this build has the workspace's patch of `zenoh-link-tls`, which Cargo drops from published crates.

use std::any::type_name;

/// Returns whether this program was built with this project's fix for Zenoh's TLS links. Without the fix, a program that
/// uses certificates can crash. Add this to the `Cargo.toml` of your workspace:
///
/// ```toml
/// [patch.crates-io]
/// zenoh-link-tls = { path = "../fleet-core/fleet-zenoh/link-tls" } # in your checkout
/// ```
pub fn has_tls_fix() -> bool {
    // This must compile with both crates, which have the same interface. Zenoh's crate defines the type in `utils`.
    type_name::<zenoh_link_tls::TlsConfigurator>().contains("::config::")
}

pub(crate) fn report_if_missing() {
    if !has_tls_fix() {
        tracing::error!(
            "this build lacks the fix for TLS links, and can crash: install from a checkout, or take its \
             fleet-zenoh/link-tls as zenoh-link-tls with [patch.crates-io]"
        );
    }
}

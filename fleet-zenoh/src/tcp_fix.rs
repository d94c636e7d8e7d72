//! Tells whether this build has the workspace's patch of `zenoh-link-tcp`, which Cargo drops from published crates.

use zenoh_link_tcp::TcpConfigurator;

/// Gives builds without the patch a fallback constant. Rust prefers the patch's inherent constant to this trait's.
#[allow(dead_code, reason = "only builds without the patch use it")]
trait Unpatched {
    const NEVER_LINGERS: bool = false;
}

impl Unpatched for TcpConfigurator {}

/// Returns whether this program was built with this project's fix for Zenoh's TCP links. Without the fix, two links whose
/// other ends are gone make a program without certificates deaf for 10 s, so it refuses `tcp/` beyond loopback. To get
/// the fix, add this to the `Cargo.toml` of your workspace:
///
/// ```toml
/// [patch.crates-io]
/// zenoh-link-tcp = { path = "../fleet-core/fleet-zenoh/link-tcp", version = "=1.10.2" } # in your checkout
/// ```
pub const fn has_tcp_fix() -> bool {
    TcpConfigurator::NEVER_LINGERS
}

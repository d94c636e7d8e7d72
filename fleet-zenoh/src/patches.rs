//! Keeps a build without the patches of Zenoh from the links that need them. Links over QUIC need none.

use std::sync::Once;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::loopback::is_loopback;

/// Whether this crate has opened a session, and so knows which kinds of links the process uses.
static KNOWS_LINKS: AtomicBool = AtomicBool::new(false);

/// Whether this build lacks the patch for the links of `protocol`.
fn lacks(protocol: &str) -> bool {
    match protocol {
        "tcp" => !crate::tcp_fix::has_tcp_fix(),
        #[cfg(feature = "tls")]
        "tls" => !crate::tls_fix::has_tls_fix(),
        _ => false,
    }
}

/// Warns once of a session that the application may have opened by itself, with any kind of link.
pub(crate) fn report_for_unknown() {
    const TEXT: &str = "this build lacks the fixes for TCP and TLS links, so one lost link can block the others or crash \
                        the program: use QUIC links, or open the session with `ZenohSettings`";
    static SAID: Once = Once::new();
    if !KNOWS_LINKS.load(Ordering::Relaxed) && (lacks("tcp") || lacks("tls")) {
        SAID.call_once(|| match tracing::enabled!(tracing::Level::WARN) {
            true => tracing::warn!("{TEXT}"),
            false => eprintln!("fleet-zenoh: {TEXT}"),
        });
    }
}

/// Returns the first of the `endpoints` that this build must refuse. On loopback no other end vanishes without a word.
pub(crate) fn first_refused<'a>(endpoints: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    KNOWS_LINKS.store(true, Ordering::Relaxed);
    first_lacking(endpoints, lacks)
}

fn first_lacking<'a>(
    endpoints: impl IntoIterator<Item = &'a str>,
    lacks: fn(&str) -> bool,
) -> Option<&'a str> {
    let mut beyond = endpoints.into_iter().filter(|endpoint| !is_loopback(endpoint));
    beyond.find(|endpoint| {
        endpoint
            .split_once('/')
            .is_some_and(|(protocol, _)| lacks(protocol))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_the_patches_only_tcp_and_tls_beyond_loopback_are_refused() {
        let unpatched = |protocol: &str| protocol != "quic";
        let fine = ["quic/0.0.0.0:1", "tcp/127.0.0.1:1", "tls/[::1]:1"];
        assert_eq!(first_lacking(fine, unpatched), None);
        for endpoint in ["tcp/0.0.0.0:1", "tls/boss:1"] {
            assert_eq!(first_lacking([endpoint], unpatched), Some(endpoint));
            assert_eq!(first_lacking([endpoint], |_| false), None);
        }
    }
}

//! Tells people if this build lacks a patch of Zenoh. Cargo hides the warnings of dependencies, so the program must.

use std::sync::Once;
use std::sync::atomic::{AtomicBool, Ordering};

const TCP: &str = "this build lacks the fix for TCP links, so one lost link can block the others: install from a checkout, \
                   or take its fleet-zenoh/link-tcp as zenoh-link-tcp with [patch.crates-io]";
#[cfg(feature = "tls")]
const TLS: &str = "this build lacks the fix for TLS links, and can crash: install from a checkout, or take its \
                   fleet-zenoh/link-tls as zenoh-link-tls with [patch.crates-io]";

/// Logs `text` once in the life of the process. Where nothing takes the log, it goes to standard error.
macro_rules! say_once {
    ($level:ident, $text:expr) => {{
        static SAID: Once = Once::new();
        SAID.call_once(|| match tracing::enabled!(tracing::Level::$level) {
            true => tracing::event!(tracing::Level::$level, "{}", $text),
            false => eprintln!("fleet-zenoh: {}", $text),
        });
    }};
}

/// Whether this crate has opened a session, and so knows which kinds of links the process uses.
static KNOWS_LINKS: AtomicBool = AtomicBool::new(false);

/// For a session that the application may have opened by itself, with any kind of link.
pub(crate) fn report_for_unknown() {
    if !KNOWS_LINKS.load(Ordering::Relaxed) {
        report_for(["tcp", "tls"]);
    }
}

/// Says what the links at these `endpoints` lack. Links over QUIC need no patch.
pub(crate) fn report_for(endpoints: impl IntoIterator<Item = impl AsRef<str>>) {
    KNOWS_LINKS.store(true, Ordering::Relaxed);
    for endpoint in endpoints {
        match endpoint.as_ref().split('/').next() {
            Some("tcp") if !crate::tcp_fix::has_tcp_fix() => say_once!(WARN, TCP),
            #[cfg(feature = "tls")]
            Some("tls") if !crate::tls_fix::has_tls_fix() => say_once!(ERROR, TLS),
            _ => {}
        }
    }
}

//! Tells people if this build lacks a patch of Zenoh. Cargo hides the warnings of dependencies, so the program must.

use std::sync::Once;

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

/// Says what links over TCP lack.
pub(crate) fn report_for_tcp() {
    if !crate::tcp_fix::has_tcp_fix() {
        say_once!(WARN, TCP);
    }
}

/// Says what links over TLS lack.
#[cfg(feature = "tls")]
pub(crate) fn report_for_tls() {
    if !crate::tls_fix::has_tls_fix() {
        say_once!(ERROR, TLS);
    }
}

/// For a session that the application may have opened by itself, with any kind of link.
pub(crate) fn report_for_any() {
    report_for_tcp();
    #[cfg(feature = "tls")]
    report_for_tls();
}

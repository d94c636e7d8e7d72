//! Zenoh sessions on this machine, on ports that nobody uses. They are linked over TCP and TLS, or with `FLEET_LINKS=quic` over QUIC.

use std::sync::atomic::{AtomicU32, Ordering};

use fleet_zenoh::{FleetId, ZenohSettings};
use zenoh::Session;

pub(crate) use crate::ports::free_port;
pub(crate) use crate::waiting::{LONG, until};

/// A session that listens, and the endpoint to connect to.
pub(crate) fn listening(connect: &[String]) -> (Session, String) {
    let mut settings = ZenohSettings::default();
    settings.connect = connect.to_vec();
    listening_with(&settings, "tcp")
}

/// Whether this run tries QUIC in place of TCP and TLS.
pub(crate) fn is_over_quic() -> bool {
    std::env::var("FLEET_LINKS").is_ok_and(|links| links == "quic")
}

/// A session with these settings that listens.
pub(crate) fn listening_with(settings: &ZenohSettings, protocol: &str) -> (Session, String) {
    let protocol = if is_over_quic() { "quic" } else { protocol };
    let open = || {
        let endpoint = format!("{protocol}/127.0.0.1:{}", free_port());
        let mut settings = settings.clone();
        settings.listen.push(endpoint.clone());
        settings.open().map(|session| (session, endpoint))
    };
    // Only the TCP port is kept free. The UDP port of the same number is taken in rare cases.
    open().or_else(|_| open()).unwrap()
}

/// A session that only connects.
#[allow(dead_code)]
pub(crate) fn connected(to: &str) -> Session {
    let mut settings = ZenohSettings::default();
    settings.connect.push(to.to_owned());
    settings.open().unwrap()
}

/// Each with a link to each.
#[allow(dead_code)]
pub(crate) fn mesh(sessions: usize) -> Vec<Session> {
    let mut endpoints = Vec::new();
    (0..sessions)
        .map(|_| {
            let (session, endpoint) = listening(&endpoints);
            endpoints.push(endpoint);
            session
        })
        .collect()
}

/// A name that no fleet of this test has.
#[allow(dead_code)]
pub(crate) fn new_fleet() -> FleetId {
    static NUMBER: AtomicU32 = AtomicU32::new(0);
    let number = NUMBER.fetch_add(1, Ordering::Relaxed);
    format!("fleet-{number}").parse().unwrap()
}

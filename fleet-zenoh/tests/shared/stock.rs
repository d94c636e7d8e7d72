//! Sessions with Zenoh's own settings, as ROS 2 opens them.

use zenoh::{Session, Wait};

/// A session whose `key`, `connect/endpoints` or `listen/endpoints`, names this endpoint. `None` if it cannot be opened.
pub(crate) fn open(mode: &str, key: &str, endpoint: &str) -> Option<Session> {
    let mut config = zenoh::Config::default();
    for (key, value) in [
        ("mode", format!("{mode:?}")),
        (key, format!("[{endpoint:?}]")),
        ("scouting/multicast/enabled", "false".to_owned()),
    ] {
        config.insert_json5(key, &value).unwrap();
    }
    zenoh::open(config).wait().ok()
}

/// A router, and where it listens.
pub(crate) fn router(free_port: fn() -> u16) -> (Session, String) {
    let endpoint = format!("tcp/127.0.0.1:{}", free_port());
    let session = open("router", "listen/endpoints", &endpoint);
    (session.expect("the router listens"), endpoint)
}

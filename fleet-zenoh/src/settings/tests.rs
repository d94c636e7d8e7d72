//! What Zenoh is told, and which settings are refused.

use super::*;

#[test]
fn zenoh_takes_every_setting_and_keeps_it() {
    let settings = ZenohSettings {
        mode: Mode::Router,
        listen: vec!["tcp/127.0.0.1:0".into()],
        connect: vec!["tcp/10.0.0.1:7447".into(), "tcp/robot.local:7447".into()],
        lease: Duration::from_millis(500),
        send_buffer: Some(16_384),
        receive_buffer: Some(8_192),
        batch: Some(2_048),
        ..ZenohSettings::default()
    };
    let config = settings.config().unwrap();
    for (field, value) in [
        ("mode", r#""router""#),
        ("listen/endpoints", r#"["tcp/127.0.0.1:0"]"#),
        (
            "connect/endpoints",
            r#"["tcp/10.0.0.1:7447","tcp/robot.local:7447"]"#,
        ),
        ("transport/link/tx/lease", "500"),
        ("transport/link/tx/batch_size", "2048"),
        ("transport/link/tcp/so_sndbuf", "16384"),
        ("transport/link/tcp/so_rcvbuf", "8192"),
        ("transport/link/tx/queue/size/real_time", "16"),
        ("scouting/multicast/enabled", "false"),
        ("scouting/gossip/enabled", "false"),
    ] {
        assert_eq!(config.get_json(field).unwrap(), value, "{field}");
    }
}

#[test]
fn an_attempt_of_discovery_outlasts_a_silent_handshake_unless_an_address_is_listed() {
    for (connect, time) in [(vec![], "120000"), (vec!["tcp/10.0.0.1:7447".into()], "6500")] {
        let settings = ZenohSettings {
            discovery: Some(Discovery::new("blue".parse().unwrap())),
            connect,
            trusted_network: true,
            ..ZenohSettings::default()
        };
        let config = settings.config().unwrap();
        assert_eq!(config.get_json("transport/unicast/open_timeout").unwrap(), time);
    }
}

#[test]
fn an_attempt_ends_long_after_a_request_and_before_the_other_end_gives_up() {
    for (mode, lease, times) in [
        (Mode::Peer, 1, ["6500", "7500"]),
        (Mode::Client, 1, ["2000", "7500"]),
        (Mode::Router, 5, ["10000", "11000"]),
    ] {
        let settings = ZenohSettings {
            mode,
            lease: Duration::from_secs(lease),
            ..ZenohSettings::default()
        };
        let config = settings.config().unwrap();
        let time = |end| config.get_json(&format!("transport/unicast/{end}_timeout"));
        assert_eq!(["open", "accept"].map(|end| time(end).unwrap()), times);
    }
}

#[test]
fn a_program_takes_more_sessions_than_a_large_fleet_has_robots() {
    let config = ZenohSettings::default().config().unwrap();
    assert_eq!(
        config.get_json("transport/unicast/max_sessions").unwrap(),
        "16384"
    );
}

#[test]
fn what_cannot_be_an_address_is_named() {
    let settings = ZenohSettings {
        listen: vec!["nowhere".into()],
        ..ZenohSettings::default()
    };
    let field = "listen/endpoints";
    assert!(matches!(settings.config(), Err(SettingsError::Field { field: f, .. }) if f == field));
}

#[test]
fn a_lease_of_no_time_is_refused() {
    let settings = ZenohSettings {
        lease: Duration::ZERO,
        ..ZenohSettings::default()
    };
    let refused = settings.config().unwrap_err();
    assert_eq!(refused.to_string(), "`lease` is at least 20ms, not 0ns");
}

#[test]
fn whatever_other_machines_could_reach_needs_a_trusted_network() {
    let discovery = |multicast, seed: &str| {
        let mut discovery = Discovery::new("blue".parse().unwrap());
        (discovery.multicast, discovery.seeds) = (multicast, vec![seed.into()]);
        Some(discovery)
    };
    for (listen, discovery, multicast, is_refused) in [
        ("quic/0.0.0.0:1", None, false, true),
        ("quic/0.0.0.0:1", discovery(false, "127.0.0.1"), false, true),
        ("quic/[::]:1", None, false, true),
        ("tcp/robot.local:1", None, false, true),
        ("tcp/127.0.0.1:1", discovery(false, "10.0.0.1"), false, true),
        ("tcp/127.0.0.1:1", discovery(true, "127.0.0.1"), false, true),
        ("tcp/127.0.0.1:1", None, true, true),
        ("tcp/[::1]:1", discovery(false, "localhost:7440"), false, false),
    ] {
        let mut settings = ZenohSettings {
            listen: vec![listen.into()],
            connect: vec!["quic/10.0.0.1:7447".into()],
            discovery,
            multicast,
            ..ZenohSettings::default()
        };
        let is_closed = matches!(settings.config(), Err(SettingsError::Closed { .. }));
        assert_eq!(is_closed, is_refused, "{settings:?}");
        settings.trusted_network = true;
        assert!(settings.config().is_ok(), "{settings:?}");
    }
}

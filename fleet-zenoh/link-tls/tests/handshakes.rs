//! Who gets a link, and who does not.

#[allow(dead_code)]
use std::io::{ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::time::Duration;

use tokio::time::timeout;
use zenoh_link_commons::{LinkManagerUnicastTrait, LinkUnicast};

use crate::ends::{Authority, FUTURE, LONG, Listener, Parameters, connect, runtime};
use crate::left_out;
use crate::ports::free_port;

/// Tries to connect, and returns why there is no link. Over TLS 1.3 who connects may learn that only when it reads.
async fn refused(listener: &Listener, parameters: &Parameters) -> String {
    let why = match connect(listener.locator.address().as_str(), parameters).await {
        Ok(link) => {
            let read = timeout(LONG, link.read(&mut [0], None)).await;
            read.expect("the other end answers").unwrap_err().to_string()
        }
        Err(error) => error.to_string(),
    };
    assert!(
        listener.accepted.is_empty(),
        "a link was accepted, but there is an error: {why}"
    );
    why
}

fn without_certificate(authority: &Authority) -> Parameters {
    vec![("root_ca_certificate_raw", authority.pem())]
}

fn named(link: &LinkUnicast) -> Option<&str> {
    link.get_auth_id().get_cert_common_name()
}

#[test]
fn both_ends_know_who_the_other_is() {
    runtime().block_on(async {
        let authority = Authority::new();
        let listener = Listener::new("127.0.0.1:0", &authority.valid("listener"))
            .await
            .unwrap();
        let near = connect(listener.locator.address().as_str(), &authority.valid("near"))
            .await
            .unwrap();
        let far = listener.next().await;
        assert_eq!((named(&near), named(&far)), (Some("listener"), Some("near")));
        assert_eq!((near.get_src(), near.get_dst()), (far.get_dst(), far.get_src()));
        assert_eq!(near.get_dst(), &listener.locator);
    });
}

#[test]
fn certificates_that_do_not_hold_make_no_link() {
    runtime().block_on(async {
        let (authority, other) = (Authority::new(), Authority::new());
        let listener = Listener::new("127.0.0.1:0", &authority.valid("listener"))
            .await
            .unwrap();
        let trusting = |identity| authority.mutual(identity);
        let expired = authority.issue("old", "127.0.0.1", 1_000_000_000);
        let foreign = other.issue("foreign", "127.0.0.1", FUTURE);
        for (parameters, expected) in [
            (trusting(expired.clone()), "CertificateExpired"),
            (trusting(foreign), "alert"),
            (without_certificate(&authority), "CertificateRequired"),
            (other.valid("distrustful"), "UnknownIssuer"),
        ] {
            let why = refused(&listener, &parameters).await;
            assert!(why.contains(expected), "{why}");
        }

        let listener = Listener::new("127.0.0.1:0", &trusting(expired)).await.unwrap();
        let why = refused(&listener, &authority.valid("near")).await;
        assert!(why.contains("certificate expired"), "{why}");
    });
}

#[test]
fn a_name_that_does_not_match_makes_no_link_unless_names_are_not_verified() {
    runtime().block_on(async {
        let authority = Authority::new();
        let elsewhere = authority.mutual(authority.issue("listener", "elsewhere", FUTURE));
        let listener = Listener::new("127.0.0.1:0", &elsewhere).await.unwrap();
        let mut near = authority.valid("near");
        let why = refused(&listener, &near).await;
        assert!(why.contains("not valid for name"), "{why}");

        near.push(("verify_name_on_connect", "false".to_owned()));
        connect(listener.locator.address().as_str(), &near).await.unwrap();
        assert_eq!(named(&listener.next().await), Some("near"));
    });
}

#[test]
fn without_certificates_of_clients_a_link_has_no_name() {
    runtime().block_on(async {
        let authority = Authority::new();
        let mut parameters = authority.valid("listener");
        parameters[0].1 = "false".to_owned();
        let listener = Listener::new("127.0.0.1:0", &parameters).await.unwrap();
        let address = listener.locator.address().as_str();
        let near = connect(address, &without_certificate(&authority)).await.unwrap();
        assert_eq!(
            (named(&near), named(&listener.next().await)),
            (Some("listener"), None)
        );
    });
}

#[test]
fn nobody_waits_for_those_who_hang_while_they_connect() {
    runtime().block_on(async {
        let authority = Authority::new();
        let mut parameters = authority.valid("listener");
        parameters.push(("tls_handshake_timeout_ms", "3600000".to_owned()));
        let listener = Listener::new("127.0.0.1:0", &parameters).await.unwrap();
        let address = listener.locator.address().as_str();
        let hanging: Vec<TcpStream> = (0..100)
            .map(|k| {
                let mut stream = TcpStream::connect(address).unwrap();
                if k % 2 == 0 {
                    // A record of a handshake of 512 bytes, of which the first four come.
                    stream.write_all(&[22, 3, 1, 2, 0, 1, 0, 1, 252]).unwrap();
                }
                stream
            })
            .collect();
        timeout(LONG, connect(address, &authority.valid("near")))
            .await
            .expect("it is served")
            .unwrap();
        assert_eq!(named(&listener.next().await), Some("near"));
        drop(hanging);
    });
}

#[test]
fn handshakes_have_an_end_at_both_ends() {
    runtime().block_on(async {
        let authority = Authority::new();
        let mut parameters = authority.valid("listener");
        parameters.push(("tls_handshake_timeout_ms", "50".to_owned()));
        let listener = Listener::new("127.0.0.1:0", &parameters).await.unwrap();
        // More than are served at a time.
        let mut silent: Vec<_> = (0..600)
            .map(|_| TcpStream::connect(listener.locator.address().as_str()).unwrap())
            .collect();
        for stream in &mut silent {
            stream.set_read_timeout(Some(LONG)).unwrap();
            let ended = match stream.read(&mut [0]) {
                Ok(read) => read == 0,
                Err(error) => error.kind() == ErrorKind::ConnectionReset,
            };
            assert!(ended, "the listener ends it");
        }

        let mute = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = mute.local_addr().unwrap().to_string();
        let error = timeout(LONG, connect(&address, &parameters))
            .await
            .expect("it gives up")
            .unwrap_err();
        assert!(error.to_string().contains("no handshake within 50ms"), "{error}");
    });
}

#[test]
fn a_listener_that_is_deleted_ends_with_its_handshakes() {
    runtime().block_on(async {
        let authority = Authority::new();
        let address = format!("127.0.0.1:{}", free_port());
        let listener = Listener::new(&address, &authority.valid("listener"))
            .await
            .unwrap();
        let mut silent = TcpStream::connect(&address).unwrap();
        let listening = listener.manager.get_listeners().await;
        assert_eq!(listening.len(), 1);
        assert_eq!(
            listener.manager.get_locators().await,
            std::slice::from_ref(&listener.locator)
        );
        listener.manager.del_listener(&listening[0]).await.unwrap();
        assert!(listener.manager.get_listeners().await.is_empty());
        silent.set_read_timeout(Some(LONG)).unwrap();
        assert_ne!(
            silent.read(&mut [0]).map_err(|error| error.kind()),
            Err(ErrorKind::WouldBlock)
        );
        TcpListener::bind(&address).expect("nobody listens there any more");
    });
}

#[test]
fn a_link_over_ipv6_needs_no_brackets_in_the_certificate() {
    if TcpListener::bind("[::1]:0").is_err() {
        return left_out::say("this machine has no IPv6");
    }
    runtime().block_on(async {
        let authority = Authority::new();
        let listener = authority.mutual(authority.issue("listener", "::1", FUTURE));
        let listener = Listener::new("[::1]:0", &listener).await.unwrap();
        connect(listener.locator.address().as_str(), &authority.valid("near"))
            .await
            .unwrap();
        assert_eq!(named(&listener.next().await), Some("near"));
    });
}

#[test]
fn a_link_ends_when_the_certificate_at_its_other_end_expires() {
    runtime().block_on(async {
        let authority = Authority::new();
        let listener = Listener::new("127.0.0.1:0", &authority.valid("listener"))
            .await
            .unwrap();
        let soon = time::OffsetDateTime::now_utc() + Duration::from_secs(5);
        let mut near = authority.mutual(authority.issue("near", "127.0.0.1", soon.unix_timestamp()));
        near.push(("close_link_on_expiration", "true".to_owned()));
        let keeps = connect(listener.locator.address().as_str(), &near).await.unwrap();
        let far = listener.next().await;

        let mut listening = authority.valid("strict");
        listening.push(("close_link_on_expiration", "true".to_owned()));
        let strict = Listener::new("127.0.0.1:0", &listening).await.unwrap();
        let _near = connect(strict.locator.address().as_str(), &near).await.unwrap();
        let ends = strict.next().await;
        let ended = timeout(LONG, ends.read(&mut [0], None))
            .await
            .expect("the link ends");
        assert!(ended.is_err());
        // A listener that was not told to close keeps the link.
        far.write_all(b"!", None).await.unwrap();
        keeps.read_exact(&mut [0], None).await.unwrap();
    });
}

#[test]
fn what_is_wrong_with_an_endpoint_is_named() {
    runtime().block_on(async {
        let mute = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = mute.local_addr().unwrap().to_string();
        let authority = Authority::new();
        let valid = authority.valid("near");
        let with = |key, value: &str| [valid.clone(), vec![(key, value.to_owned())]].concat();
        let without = |place: usize| {
            let mut parameters = valid.clone();
            parameters.remove(place);
            parameters
        };
        let mut key_for_certificate = valid.clone();
        key_for_certificate[4].1 = valid[5].1.clone();
        for (parameters, expected) in [
            (
                with("tls_handshake_timeout_ms", "soon"),
                "tls_handshake_timeout_ms: `soon` is no",
            ),
            (with("so_sndbuf", "-1"), "so_sndbuf: `-1` is no"),
            (without(4), "`connect_certificate_file` is missing"),
            (without(5), "`connect_private_key_file` is missing"),
            (
                key_for_certificate,
                "connect_certificate_raw: there is no certificate in it",
            ),
        ] {
            let error = connect(&address, &parameters).await.unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
        let mut file = without(5);
        file.push(("connect_private_key_file", "no/such.key".to_owned()));
        let error = connect(&address, &file).await.unwrap_err().to_string();
        assert!(
            error.contains("connect_private_key_file no/such.key: "),
            "{error}"
        );
        let mut both = with("iface", "lo");
        both.push(("bind", "127.0.0.1:0".to_owned()));
        let error = connect(&address, &both).await.unwrap_err().to_string();
        assert!(error.contains("not both"), "{error}");
    });
}

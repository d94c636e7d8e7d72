//! Clients that send many requests over one connection.

use std::io::{BufReader, Read, Write};
use std::net::TcpStream;
use std::sync::Arc;
use std::time::Duration;

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};

use super::{Client, read_message};
use crate::processes::Fleet;

const JSON: &str = "Content-Type: application/json";

struct Connection<S>(BufReader<S>);

impl Connection<TcpStream> {
    fn to(client: &Client) -> Self {
        let stream = TcpStream::connect(client.address()).unwrap();
        let patience = Some(Duration::from_secs(60));
        stream.set_read_timeout(patience).unwrap();
        stream.set_write_timeout(patience).unwrap();
        Connection(BufReader::new(stream))
    }

    /// Goes on with TLS, and trusts the authority in the folder `certs`.
    fn with_tls(self, certs: &str) -> Connection<StreamOwned<ClientConnection, TcpStream>> {
        let mut roots = RootCertStore::empty();
        let authority = CertificateDer::from_pem_file(format!("{certs}/authority.pem"));
        roots.add(authority.unwrap()).unwrap();
        let config = ClientConfig::builder_with_provider(super::provider())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_root_certificates(roots)
            .with_no_client_auth();
        let tls = ClientConnection::new(Arc::new(config), "127.0.0.1".try_into().unwrap()).unwrap();
        Connection(BufReader::new(StreamOwned::new(tls, self.0.into_inner())))
    }
}

impl<S: Read + Write> Connection<S> {
    fn send(&mut self, text: &str) {
        self.0.get_mut().write_all(text.as_bytes()).unwrap();
    }

    fn send_head(&mut self, request: &str, headers: &[&str]) {
        let headers = headers.join("\r\n");
        self.send(&format!(
            "{request} HTTP/1.1\r\nHost: 127.0.0.1\r\n{headers}\r\n\r\n"
        ));
    }

    fn status(&mut self) -> u16 {
        let (head, _) = read_message(&mut self.0);
        head[9..12].parse().unwrap()
    }
}

#[test]
fn a_refusal_before_the_body_does_not_cost_the_next_request() {
    let mut fleet = Fleet::new("http-late-body", 0);
    let mut connection = Connection::to(&Client::of(&mut fleet, &[]));
    for (request, header, status) in [
        ("PUT /v1/tasks/a", "Content-Type: text/plain", 415),
        ("PUT /v1/tasks/a?colour=red", JSON, 400),
        ("PUT /v1/nothing", JSON, 404),
        ("PUT /v1/robots", JSON, 405),
        ("POST /api/view", "Origin: https://other.example", 403),
    ] {
        for (framing, body) in [
            ("Content-Length: 2", "{}"),
            ("Transfer-Encoding: chunked", "2\r\n{}\r\n0\r\n\r\n"),
        ] {
            connection.send_head(request, &[header, framing]);
            assert_eq!(connection.status(), status, "{request}, {framing}");
            connection.send(body);
            connection.send_head("GET /v1/openapi.json", &["Accept: */*"]);
            assert_eq!(connection.status(), 200, "after {request}, {framing}");
        }
    }
}

#[test]
fn a_client_without_a_token_can_send_one_over_the_same_connection() {
    let mut fleet = Fleet::secured_with("http-late-token", 0, "");
    let client = Client::of(&mut fleet, &[]);
    let mut connection = Connection::to(&client).with_tls(&fleet.certs("anna"));
    connection.send_head("PUT /v1/tasks/a", &[JSON, "Content-Length: 2"]);
    assert_eq!(connection.status(), 401);
    connection.send("{}");
    let token = format!("Authorization: Bearer {}", client.token);
    connection.send_head("GET /v1/nothing", &[&token]);
    assert_eq!(connection.status(), 404);
}

#[test]
fn a_client_that_sends_too_much_before_it_reads_gets_the_refusal() {
    let mut fleet = Fleet::new("http-large-body", 0);
    let mut connection = Connection::to(&Client::of(&mut fleet, &[]));
    // More than the buffers of both sockets hold.
    let body = " ".repeat(16 << 20);
    for request in ["PUT /v1/tasks/a", "POST /api/view"] {
        connection.send_head(request, &[JSON, &format!("Content-Length: {}", body.len())]);
        connection.send(&body);
        assert_eq!(connection.status(), 413, "{request}");
    }
}

#[test]
fn a_refusal_in_place_of_continue_says_that_the_connection_closes() {
    let mut fleet = Fleet::new("http-continue", 0);
    let mut connection = Connection::to(&Client::of(&mut fleet, &[]));
    let headers = [JSON, "Content-Length: 2", "Expect: 100-continue"];
    connection.send_head("PUT /v1/tasks/a", &headers);
    assert_eq!(connection.status(), 100);
    connection.send("{}");
    assert_eq!(connection.status(), 400);

    connection.send_head("PUT /v1/nothing", &headers);
    let (head, _) = read_message(&mut connection.0);
    assert!(
        head.starts_with("HTTP/1.1 404") && head.lines().any(|line| line == "connection: close"),
        "{head:?}"
    );
}

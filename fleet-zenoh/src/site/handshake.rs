//! Finds out why a TLS link does not come about. Zenoh only tries again.

use std::io;
use std::net::{TcpStream, ToSocketAddrs};
use std::sync::Arc;
use std::time::Duration;

use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::{CertificateError, ClientConfig, ClientConnection, RootCertStore};

use crate::{Tls, ZenohSettings};

/// Returns what is wrong with the certificate at an address that `link` connects to, and what to do. Each step of a handshake
/// may take `within`.
pub fn wrong_certificate(link: &ZenohSettings, within: Duration) -> Option<String> {
    let config = Arc::new(config(link.tls.as_ref()?)?);
    link.connect.iter().find_map(|endpoint| {
        let address = endpoint.strip_prefix("tls/")?.split(['#', '?']).next()?;
        let host = address.rsplit_once(':')?.0.trim_matches(['[', ']']);
        let failure = shake_hands(config.clone(), address, host, within)?;
        let rustls::Error::InvalidCertificate(error) = failure.get_ref()?.downcast_ref()? else {
            return None;
        };
        let why = match error {
            CertificateError::NotValidForNameContext { presented, .. } => {
                let hosts: Vec<&str> = presented.iter().map(|name| bare(name)).collect();
                let hosts = if hosts.is_empty() { "no host".to_owned() } else { hosts.join(", ") };
                format!("is for {hosts}, not for {host}: connect to a host that it names, or issue it with --host {host}")
            }
            CertificateError::Expired | CertificateError::ExpiredContext { .. } => {
                "has expired: renew it, or set this machine's clock".to_owned()
            }
            CertificateError::NotValidYet | CertificateError::NotValidYetContext { .. } => {
                "is not valid yet: set this machine's clock".to_owned()
            }
            CertificateError::UnknownIssuer | CertificateError::BadSignature => {
                "is of another authority: use a certificate of that fleet".to_owned()
            }
            _ => "is not valid: issue it again".to_owned(),
        };
        Some(format!("the certificate at {endpoint} {why}"))
    })
}

#[expect(deprecated, reason = "Zenoh's links are tied to `ring`")]
fn config(tls: &Tls) -> Option<ClientConfig> {
    let mut roots = RootCertStore::empty();
    roots
        .add(CertificateDer::from_pem_file(&tls.authority).ok()?)
        .ok()?;
    let own = vec![CertificateDer::from_pem_file(&tls.certificate).ok()?];
    ClientConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()))
        .with_safe_default_protocol_versions()
        .ok()?
        .with_root_certificates(roots)
        .with_client_auth_cert(own, PrivateKeyDer::from_pem_file(&tls.key).ok()?)
        .ok()
}

/// Returns why the handshake has failed. `None` if it has not, or nobody listens.
fn shake_hands(config: Arc<ClientConfig>, address: &str, host: &str, within: Duration) -> Option<io::Error> {
    let mut addresses = address.to_socket_addrs().ok()?;
    let mut stream = addresses.find_map(|address| TcpStream::connect_timeout(&address, within).ok())?;
    stream.set_read_timeout(Some(within)).ok()?;
    let mut connection = ClientConnection::new(config, ServerName::try_from(host.to_owned()).ok()?).ok()?;
    connection.complete_io(&mut stream).err()
}

/// The library writes a host as `DnsName("a.example")` or `IpAddress(10.0.0.1)`.
fn bare(name: &str) -> &str {
    let inner = name.split_once('(').map_or(name, |(_, inner)| inner);
    inner.trim_matches([')', '"'])
}

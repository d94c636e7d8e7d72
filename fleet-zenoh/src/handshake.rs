//! Looks at the certificate of a listener with a handshake of its own. Zenoh does not tell why a link fails, and only tries again.

use std::io;
use std::net::{SocketAddr, TcpStream, ToSocketAddrs};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use quinn::crypto::rustls::QuicClientConfig;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::{
    CertificateError, ClientConfig, ClientConnection, DigitallySignedStruct, RootCertStore, SignatureScheme,
};
use tokio::net::lookup_host;
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::timeout;
use zenoh::internal::runtime::ZRuntime;

use crate::Tls;
use crate::background::FAREWELL;
use crate::loopback::{address_of, host_of};
use crate::probe::{first_answer, source_for};

/// The name of a protocol that all of Zenoh's QUIC listeners take.
const ALPN: &[u8] = b"hq-29";

/// Returns what is wrong with the certificate at one of `endpoints`, and what to do. Each step of a handshake may take `within`.
#[cfg_attr(
    not(feature = "site"),
    expect(dead_code, reason = "only a site gives this hint")
)]
pub(crate) fn first_wrong(tls: &Tls, endpoints: &[String], within: Duration) -> Option<String> {
    let look = |endpoint: &String| {
        let (tls, endpoint) = (tls.clone(), endpoint.clone());
        async move {
            let error = error_at(tls, endpoint.clone(), within).await?;
            Some(format!(
                "the certificate at {endpoint} {}",
                why(&error, host_of(&endpoint))
            ))
        }
    };
    ZRuntime::Application.block_in_place(async {
        let looks = JoinSet::from_iter(endpoints.iter().map(look));
        // All must end, because a handshake that is left unfinished keeps others out.
        looks.join_all().await.into_iter().flatten().min()
    })
}

async fn error_at(tls: Tls, endpoint: String, within: Duration) -> Option<CertificateError> {
    if !endpoint.starts_with("quic/") {
        return spawn_blocking(move || over_tcp(&tls, &endpoint, within))
            .await
            .ok()?;
    }
    let ask = async {
        let addresses = Vec::from_iter(lookup_host(address_of(&endpoint)).await.ok()?);
        first_answer(&addresses, within / 2).await
    };
    let address = timeout(within, ask).await.ok()??;
    over_quic(&tls, address, host_of(&endpoint), within).await.err()?
}

fn why(error: &CertificateError, host: &str) -> String {
    match error {
        CertificateError::NotValidForNameContext { presented, .. } => {
            let hosts: Vec<&str> = presented.iter().map(|name| bare(name)).collect();
            let hosts = if hosts.is_empty() {
                "no host".to_owned()
            } else {
                hosts.join(", ")
            };
            format!(
                "is for {hosts}, not for {host}: connect to a host that it names, or issue it with --host {host}"
            )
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
    }
}

/// The library writes a host as `DnsName("a.example")` or `IpAddress(10.0.0.1)`.
fn bare(name: &str) -> &str {
    let inner = name.split_once('(').map_or(name, |(_, inner)| inner);
    inner.trim_matches([')', '"'])
}

/// Succeeds if the listener at `address` proves that it is `host`. Otherwise it returns what is wrong with the certificate, if
/// that is the reason.
pub(crate) async fn over_quic(
    tls: &Tls,
    address: SocketAddr,
    host: &str,
    within: Duration,
) -> Result<(), Option<CertificateError>> {
    let (mut config, verifier) = config(tls).ok_or(None)?;
    config.alpn_protocols = vec![ALPN.to_vec()];
    let config = quinn::ClientConfig::new(Arc::new(QuicClientConfig::try_from(config).or(Err(None))?));
    let endpoint = quinn::Endpoint::client(source_for(address)).or(Err(None))?;
    let connecting = endpoint.connect_with(config, address, host).or(Err(None))?;
    let is_proved = matches!(timeout(within, connecting).await, Ok(Ok(_)));
    // The listener waits until it hears that this connection has ended.
    let _ = timeout(FAREWELL, endpoint.wait_idle()).await;
    is_proved.ok_or_else(|| verifier.refused.get().cloned())
}

fn over_tcp(tls: &Tls, endpoint: &str, within: Duration) -> Option<CertificateError> {
    let (config, verifier) = config(tls)?;
    let mut addresses = address_of(endpoint).to_socket_addrs().ok()?;
    let mut stream = addresses.find_map(|address| TcpStream::connect_timeout(&address, within).ok())?;
    stream.set_read_timeout(Some(within)).ok()?;
    let host = ServerName::try_from(host_of(endpoint).to_owned()).ok()?;
    let _: io::Result<_> = ClientConnection::new(Arc::new(config), host)
        .ok()?
        .complete_io(&mut stream);
    verifier.refused.get().cloned()
}

#[expect(deprecated, reason = "Zenoh's links are tied to `ring`")]
fn config(tls: &Tls) -> Option<(ClientConfig, Arc<Verifier>)> {
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let mut roots = RootCertStore::empty();
    roots
        .add(CertificateDer::from_pem_file(&tls.authority).ok()?)
        .ok()?;
    let verifier = Arc::new(Verifier {
        usual: WebPkiServerVerifier::builder_with_provider(roots.into(), provider.clone())
            .build()
            .ok()?,
        refused: OnceLock::new(),
    });
    let own = vec![CertificateDer::from_pem_file(&tls.certificate).ok()?];
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .ok()?
        .dangerous()
        .with_custom_certificate_verifier(verifier.clone())
        .with_client_auth_cert(own, PrivateKeyDer::from_pem_file(&tls.key).ok()?);
    Some((config.ok()?, verifier))
}

/// Checks as usual, and keeps the reason for a refusal. QUIC would pass on only its text.
#[derive(Debug)]
struct Verifier {
    usual: Arc<WebPkiServerVerifier>,
    refused: OnceLock<CertificateError>,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        host: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let verdict = self.usual.verify_server_cert(certificate, chain, host, ocsp, now);
        if let Err(rustls::Error::InvalidCertificate(error)) = &verdict {
            let _ = self.refused.set(error.clone());
        }
        verdict
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.usual.verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.usual.verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.usual.supported_verify_schemes()
    }
}

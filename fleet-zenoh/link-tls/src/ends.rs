//! What rustls is told, for the end that accepts a connection and for the one that connects.

use std::sync::Arc;

use rustls::client::WebPkiServerVerifier;
use rustls::crypto::{CryptoProvider, ring};
use rustls::server::WebPkiClientVerifier;
use rustls::version::TLS13;
use rustls::{ClientConfig, DEFAULT_VERSIONS, RootCertStore, ServerConfig, SupportedProtocolVersion};
use zenoh_link_commons::tls::WebPkiVerifierAnyServerName;
use zenoh_link_commons::tls::config::{
    TLS_ENABLE_MTLS, TLS_ENABLE_MTLS_DEFAULT, TLS_VERIFY_NAME_ON_CONNECT, TLS_VERIFY_NAME_ON_CONNECT_DEFAULT,
};
use zenoh_link_tcp::value;
use zenoh_protocol::core::endpoint::Config;
use zenoh_result::ZResult;

use crate::pem::{AUTHORITIES, CONNECT_CERTIFICATE, CONNECT_KEY, LISTEN_CERTIFICATE, LISTEN_KEY};
use crate::pem::{authorities, identity};

pub(crate) async fn server(config: &Config<'_>) -> ZResult<ServerConfig> {
    let is_mutual = value(config, TLS_ENABLE_MTLS)?.unwrap_or(TLS_ENABLE_MTLS_DEFAULT);
    let builder = ServerConfig::builder_with_provider(provider());
    let builder = builder.with_protocol_versions(versions(is_mutual))?;
    let builder = if is_mutual {
        let trusted = authorities(config).await?;
        let trusted = trusted.ok_or_else(|| {
            format!(
                "`{}` is missing, by which to verify who connects",
                AUTHORITIES.file
            )
        })?;
        let verifier = WebPkiClientVerifier::builder_with_provider(trusted.into(), provider());
        builder.with_client_cert_verifier(verifier.build()?)
    } else {
        builder.with_no_client_auth()
    };
    let (chain, key) = identity(config, [&LISTEN_CERTIFICATE, &LISTEN_KEY]).await?;
    let mut server = builder.with_single_cert(chain, key)?;
    // A ticket would let its holder in again without another look at the certificate.
    server.send_tls13_tickets = 0;
    Ok(server)
}

pub(crate) async fn client(config: &Config<'_>) -> ZResult<ClientConfig> {
    let is_mutual = value(config, TLS_ENABLE_MTLS)?.unwrap_or(TLS_ENABLE_MTLS_DEFAULT);
    let verifies_name =
        value(config, TLS_VERIFY_NAME_ON_CONNECT)?.unwrap_or(TLS_VERIFY_NAME_ON_CONNECT_DEFAULT);
    let mut trusted = RootCertStore {
        roots: webpki_roots::TLS_SERVER_ROOTS.to_vec(),
    };
    if let Some(own) = authorities(config).await? {
        trusted.extend(own.roots);
    }
    let builder = ClientConfig::builder_with_provider(provider());
    let builder = builder.with_protocol_versions(versions(is_mutual))?;
    let builder = if verifies_name {
        let verifier = WebPkiServerVerifier::builder_with_provider(trusted.into(), provider());
        builder.with_webpki_verifier(verifier.build()?)
    } else {
        tracing::warn!("The names of TLS servers are not verified: `{TLS_VERIFY_NAME_ON_CONNECT}` is false");
        let verifier = Arc::new(WebPkiVerifierAnyServerName::new(trusted));
        builder.dangerous().with_custom_certificate_verifier(verifier)
    };
    if is_mutual {
        let (chain, key) = identity(config, [&CONNECT_CERTIFICATE, &CONNECT_KEY]).await?;
        Ok(builder.with_client_auth_cert(chain, key)?)
    } else {
        Ok(builder.with_no_client_auth())
    }
}

#[expect(deprecated, reason = "Zenoh's links are tied to `ring`")]
fn provider() -> Arc<CryptoProvider> {
    ring::default_provider().into()
}

/// With certificates at both ends, nothing older than TLS 1.3 is spoken.
fn versions(is_mutual: bool) -> &'static [&'static SupportedProtocolVersion] {
    static NEWEST: &[&SupportedProtocolVersion] = &[&TLS13];
    if is_mutual { NEWEST } else { DEFAULT_VERSIONS }
}

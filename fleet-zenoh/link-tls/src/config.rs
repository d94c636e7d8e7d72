//! What users can set, beside [certificates and keys](crate::pem).

use std::time::Duration;

use secrecy::ExposeSecret;
use zenoh_link_commons::tls::config::{
    TLS_CLOSE_LINK_ON_EXPIRATION, TLS_CLOSE_LINK_ON_EXPIRATION_DEFAULT, TLS_ENABLE_MTLS,
    TLS_HANDSHAKE_TIMEOUT_MS, TLS_HANDSHAKE_TIMEOUT_MS_DEFAULT, TLS_VERIFY_NAME_ON_CONNECT,
};
use zenoh_link_commons::{ConfigurationInspector, TCP_SO_RCV_BUF, TCP_SO_SND_BUF};
use zenoh_link_tcp::value;
use zenoh_protocol::core::endpoint::Config;
use zenoh_protocol::core::parameters;
use zenoh_result::ZResult;

use crate::pem::{AUTHORITIES, CONNECT_CERTIFICATE, CONNECT_KEY, LISTEN_CERTIFICATE, LISTEN_KEY};

/// Passes the section `transport/link/tls` of Zenoh's settings on to all `tls/...` endpoints, as their parameters.
#[derive(Clone, Copy, Default, Debug)]
pub struct TlsConfigurator;

impl TlsConfigurator {
    /// Tells this crate from Zenoh's own, which has no such constant.
    pub const HAS_ONE_LOCK: bool = true;
}

impl ConfigurationInspector<zenoh_config::Config> for TlsConfigurator {
    fn inspect_config(&self, config: &zenoh_config::Config) -> ZResult<String> {
        let tls = config.transport().link().tls();
        let mut given: Vec<(&str, String)> = Vec::new();
        for (source, file, base64) in [
            (
                AUTHORITIES,
                tls.root_ca_certificate(),
                tls.root_ca_certificate_base64(),
            ),
            (
                LISTEN_KEY,
                tls.listen_private_key(),
                tls.listen_private_key_base64(),
            ),
            (
                LISTEN_CERTIFICATE,
                tls.listen_certificate(),
                tls.listen_certificate_base64(),
            ),
            (
                CONNECT_KEY,
                tls.connect_private_key(),
                tls.connect_private_key_base64(),
            ),
            (
                CONNECT_CERTIFICATE,
                tls.connect_certificate(),
                tls.connect_certificate_base64(),
            ),
        ] {
            match (file, base64) {
                (Some(_), Some(_)) => {
                    let base64 = source.base64;
                    let file = base64.trim_end_matches("_base64");
                    return Err(
                        format!("transport/link/tls: give either `{file}` or `{base64}`, not both").into(),
                    );
                }
                (Some(path), None) => given.push((source.file, path.clone())),
                (None, Some(text)) => given.push((source.base64, text.expose_secret().to_string())),
                (None, None) => {}
            }
        }
        for (key, flag) in [
            (TLS_ENABLE_MTLS, tls.enable_mtls()),
            (TLS_VERIFY_NAME_ON_CONNECT, tls.verify_name_on_connect()),
            (TLS_CLOSE_LINK_ON_EXPIRATION, tls.close_link_on_expiration()),
        ] {
            given.extend(flag.map(|flag| (key, flag.to_string())));
        }
        for (key, size) in [
            (TCP_SO_RCV_BUF, tls.so_rcvbuf()),
            (TCP_SO_SND_BUF, tls.so_sndbuf()),
        ] {
            given.extend(size.map(|size| (key, size.to_string())));
        }
        let given = given.iter().map(|(key, value)| (*key, value.as_str()));
        Ok(parameters::from_iter(given))
    }
}

/// What holds for both ends of a link.
pub(crate) struct Common {
    /// How long a handshake may take.
    pub(crate) handshake: Duration,
    /// Whether to close a link when the certificate at its other end expires.
    pub(crate) closes_on_expiration: bool,
}

impl Common {
    pub(crate) fn read(config: &Config<'_>) -> ZResult<Self> {
        let handshake = value(config, TLS_HANDSHAKE_TIMEOUT_MS)?.unwrap_or(TLS_HANDSHAKE_TIMEOUT_MS_DEFAULT);
        let closes = value(config, TLS_CLOSE_LINK_ON_EXPIRATION)?;
        Ok(Common {
            handshake: Duration::from_millis(handshake),
            closes_on_expiration: closes.unwrap_or(TLS_CLOSE_LINK_ON_EXPIRATION_DEFAULT),
        })
    }
}

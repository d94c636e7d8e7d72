//! Who may use the page of a fleet that has certificates.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use axum::http::Uri;
use fleet_live::{Credentials, User};
use fleet_zenoh::audit::{Audit, AuditRecord};
use fleet_zenoh::certs::Role;
use fleet_zenoh::{Blocklist, Tls};
use rustls::crypto::ring::default_provider;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::WebPkiClientVerifier;
use rustls::server::danger::ClientCertVerifier;
use rustls::{RootCertStore, ServerConfig};

use super::token::{self, read_pem};
use crate::node;

/// The audit gets the same refusal once in this time, so that a stranger cannot fill it.
const REPEAT: Duration = Duration::from_secs(60);

pub(super) struct Login {
    tls: Tls,
    revoked: Blocklist,
    verifier: Arc<dyn ClientCertVerifier>,
    audit: Audit,
    /// When each refusal was last written. Callers cannot choose these texts, so there are few.
    written: Mutex<BTreeMap<[String; 3], Instant>>,
}

impl Login {
    pub(super) fn new(tls: &Tls, revoked: Blocklist, audit: Audit) -> Result<Self, String> {
        let mut roots = RootCertStore::empty();
        roots.add(read_pem(&tls.authority)?).map_err(unfit)?;
        let verifier = WebPkiClientVerifier::builder_with_provider(roots.into(), default_provider().into());
        Ok(Login {
            tls: tls.clone(),
            revoked,
            // A browser without a certificate shows a token after the handshake.
            verifier: verifier.allow_unauthenticated().build().map_err(unfit)?,
            audit,
            written: Mutex::default(),
        })
    }

    /// TLS 1.3 with the certificate of the orchestrator.
    pub(super) fn https(&self) -> Result<ServerConfig, String> {
        ServerConfig::builder_with_provider(default_provider().into())
            .with_protocol_versions(&[&rustls::version::TLS13])
            .map_err(unfit)?
            .with_client_cert_verifier(self.verifier.clone())
            .with_single_cert(vec![read_pem(&self.tls.certificate)?], read_pem(&self.tls.key)?)
            .map_err(unfit)
    }

    pub(super) fn admit(&self, credentials: Credentials<'_>) -> Result<User, String> {
        let user = match (credentials.token, credentials.certificate) {
            (Some(token), _) => token::signer(token, node::utc()).and_then(|signer| self.holder(&signer)),
            (None, Some(certificate)) => self.holder(certificate),
            (None, None) => return Err("this fleet needs a token: make one with fleetctl token".into()),
        };
        Ok(user.inspect_err(|why| self.refused("unknown", "page", why))?)
    }

    pub(super) fn forbidden(&self, user: &User, verb: &str) {
        let who = format!("{}.{}", Role::Observer, user.name().unwrap_or_default());
        self.refused(&who, verb, "an observer may give no orders");
    }

    fn holder(&self, certificate: &[u8]) -> Result<User, &'static str> {
        self.verifier
            .verify_client_cert(&certificate.into(), &[], UnixTime::now())
            .map_err(|_| "the certificate has expired, or is not of this fleet")?;
        let holder = common_name(certificate).and_then(|name| self.tls.access.holder(&name));
        let holder = holder.filter(|holder| !self.revoked.blocks(holder.id()));
        let holder =
            holder.ok_or("the certificate is revoked, or newer than this orchestrator's access.json")?;
        match holder.role() {
            Role::Operator => Ok(User::new(holder.id(), true)),
            Role::Observer => Ok(User::new(holder.id(), false)),
            _ => Err("the page is for operators and observers"),
        }
    }

    fn refused(&self, who: &str, what: &str, why: &str) {
        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        written.retain(|_, at| at.elapsed() < REPEAT);
        written
            .entry([who, what, why].map(String::from))
            .or_insert_with(|| {
                self.audit
                    .record(AuditRecord::refused(node::utc(), who, what, why));
                Instant::now()
            });
    }
}

/// Whether the certificate of this program is one for the host of `url`.
pub(super) fn names_host(tls: &Tls, url: &str) -> bool {
    let verify = || {
        let (certificate, url): (CertificateDer, Uri) = (read_pem(&tls.certificate).ok()?, url.parse().ok()?);
        let host = url.host()?.trim_matches(['[', ']']).try_into().ok()?;
        rustls::client::verify_server_name(&(&certificate).try_into().ok()?, &host).ok()
    };
    verify().is_some()
}

fn common_name(certificate: &[u8]) -> Option<String> {
    let (_, parsed) = x509_parser::parse_x509_certificate(certificate).ok()?;
    let name = parsed.subject().iter_common_name().next()?;
    name.as_str().ok().map(String::from)
}

fn unfit(error: impl std::fmt::Display) -> String {
    format!("tls.folder: {error}")
}

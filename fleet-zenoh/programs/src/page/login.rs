//! Who may use the page of a fleet that has certificates.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use axum::http::Uri;
use fleet_live::{Credentials, User};
use fleet_zenoh::Tls;
use fleet_zenoh::audit::{Audit, AuditRecord};
use fleet_zenoh::certs::{Identity, Role};
use ring::digest::{SHA256, digest};
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::WebPkiClientVerifier;
use rustls::server::danger::ClientCertVerifier;
use rustls::{RootCertStore, ServerConfig};

use super::certificate::Certificate;
use super::token::{self, read_pem};
use crate::access::AccessList;
use crate::node;

/// The audit gets the same refusal once in this time, so that a stranger cannot fill it.
const REPEAT: Duration = Duration::from_secs(60);

/// The server remembers this many verified tokens and certificates.
const REMEMBERED: usize = 256;

/// The SHA-256 of a token or a certificate.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Fingerprint {
    Token(Vec<u8>),
    Certificate(Vec<u8>),
}

/// What the signatures of a token or a certificate prove.
#[derive(Clone)]
struct Proof {
    common_name: String,
    /// Seconds since 1970.
    expires: i64,
}

pub(super) struct Login {
    tls: Tls,
    list: AccessList,
    verifier: Arc<dyn ClientCertVerifier>,
    proofs: Mutex<BTreeMap<Fingerprint, Proof>>,
    audit: Audit,
    /// When each refusal was last written. Callers cannot choose these texts, so there are few.
    written: Mutex<BTreeMap<[String; 3], Instant>>,
}

impl Login {
    pub(super) fn new(tls: &Tls, list: AccessList, audit: Audit) -> Result<Self, String> {
        let mut roots = RootCertStore::empty();
        roots.add(read_pem(&tls.authority)?).map_err(unfit)?;
        let verifier = WebPkiClientVerifier::builder_with_provider(roots.into(), crate::crypto::provider());
        Ok(Login {
            tls: tls.clone(),
            list,
            // A browser without a certificate shows a token after the handshake.
            verifier: verifier.allow_unauthenticated().build().map_err(unfit)?,
            proofs: Mutex::default(),
            audit,
            written: Mutex::default(),
        })
    }

    /// TLS 1.3 with the certificate of the orchestrator.
    pub(super) fn https(&self) -> Result<ServerConfig, String> {
        let certificate = Arc::new(Certificate::open(&self.tls).map_err(unfit)?);
        Ok(ServerConfig::builder_with_provider(crate::crypto::provider())
            .with_protocol_versions(&[&rustls::version::TLS13])
            .map_err(unfit)?
            .with_client_cert_verifier(self.verifier.clone())
            .with_cert_resolver(certificate))
    }

    pub(super) fn admit(&self, credentials: Credentials<'_>) -> Result<User, String> {
        let hash = |bytes| digest(&SHA256, bytes).as_ref().to_vec();
        let proof = match (credentials.token, credentials.certificate) {
            (Some(token), _) => self.remembered(Fingerprint::Token(hash(token.as_bytes())), || {
                let (certificate, expires) = token::signer(token, node::utc())?;
                self.verify(&certificate, expires)
            }),
            (None, Some(certificate)) => self.remembered(Fingerprint::Certificate(hash(certificate)), || {
                self.verify(certificate, i64::MAX)
            }),
            (None, None) => return Err("this fleet needs a token: make one with fleetctl token".into()),
        };
        let user = proof.and_then(|proof| self.user(&proof.common_name));
        Ok(user.inspect_err(|why| self.refused("unknown", "page", why))?)
    }

    pub(super) fn forbidden(&self, user: &User, verb: &str) {
        let name = user.name().unwrap_or_default();
        let (role, why) = match self
            .list
            .holder(|holder| holder.id() == name)
            .map(|holder| holder.role())
        {
            Some(Role::Submitter) => (
                Role::Submitter,
                "a submitter may only submit, change and cancel tasks",
            ),
            _ => (Role::Observer, "an observer may give no orders"),
        };
        self.refused(&format!("{role}.{name}"), verb, why);
    }

    /// A page sends four requests a second, and checking signatures would be a large part of their cost.
    fn remembered(
        &self,
        key: Fingerprint,
        verify: impl FnOnce() -> Result<Proof, &'static str>,
    ) -> Result<Proof, &'static str> {
        let mut proofs = self.proofs.lock().unwrap_or_else(PoisonError::into_inner);
        let now = node::utc().as_micros() / 1_000_000;
        let proof = proofs
            .remove(&key)
            .filter(|proof| now < proof.expires)
            .map_or_else(verify, Ok)?;
        if proofs.len() >= REMEMBERED {
            proofs.clear();
        }
        proofs.insert(key, proof.clone());
        Ok(proof)
    }

    /// The proof ends at `expires`, or with the certificate if that is earlier.
    fn verify(&self, certificate: &[u8], expires: i64) -> Result<Proof, &'static str> {
        let read = || {
            self.verifier
                .verify_client_cert(&certificate.into(), &[], UnixTime::now())
                .ok()?;
            let (_, parsed) = x509_parser::parse_x509_certificate(certificate).ok()?;
            let common_name = parsed
                .subject()
                .iter_common_name()
                .next()?
                .as_str()
                .ok()?
                .to_owned();
            Some(Proof {
                common_name,
                expires: expires.min(parsed.validity().not_after.timestamp()),
            })
        };
        read().ok_or("the certificate has expired, or is not of this fleet")
    }

    /// Runs for each request, so that a published list takes effect at once.
    fn user(&self, common_name: &str) -> Result<User, &'static str> {
        let named: Option<Identity> = common_name.parse().ok();
        let holder = self.list.holder(|holder| Some(holder) == named.as_ref());
        let holder =
            holder.ok_or("the certificate is revoked, or newer than this orchestrator's access.json: see fleetctl certs publish")?;
        match holder.role() {
            Role::Operator => Ok(User::new(holder.id(), true)),
            Role::Submitter => Ok(User::limited(holder.id(), Role::SUBMITTER_ORDERS)),
            Role::Observer => Ok(User::new(holder.id(), false)),
            _ => Err("the page is for submitters, operators and observers"),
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

fn unfit(error: impl std::fmt::Display) -> String {
    format!("tls.folder: {error}")
}

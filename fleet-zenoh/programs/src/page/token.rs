//! Tokens for the page: `fleet1.<certificate>.<expiry>.<signature>`.
//!
//! A person signs a token with the key of their own certificate. So every orchestrator can check the token without a
//! shared secret, the token has the role of the certificate, and revoking the certificate ends the token. The expiry
//! is in seconds since 1970. The signature is over all that precedes it. Bytes are in Base64 for URLs.

use std::path::Path;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use fleet_core::UtcTime;
use fleet_zenoh::Tls;
use ring::rand::SystemRandom;
use ring::signature::{
    ECDSA_P256_SHA256_FIXED, ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, UnparsedPublicKey,
};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};

use crate::node;

const VERSION: &str = "fleet1";

/// Returns a token and its expiry: after `valid`, or with the certificate.
pub(crate) fn issue(tls: &Tls, valid: Duration) -> Result<(String, UtcTime), String> {
    let expires = tls.expires().min(node::utc() + valid).as_micros() / 1_000_000;
    let certificate: CertificateDer = read_pem(&tls.certificate)?;
    let key: PrivatePkcs8KeyDer = read_pem(&tls.key)?;
    let random = SystemRandom::new();
    let key = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, key.secret_pkcs8_der(), &random)
        .map_err(|error| format!("{}: is no P-256 key: {error}", tls.key.display()))?;
    let signed = format!("{VERSION}.{}.{expires}", BASE64.encode(certificate));
    let signature = key
        .sign(&random, signed.as_bytes())
        .map_err(|_| "the system gives no random numbers")?;
    Ok((
        format!("{signed}.{}", BASE64.encode(signature)),
        UtcTime::from_secs(expires),
    ))
}

/// Returns the certificate whose key has signed `token`, and the token's expiry. The caller must check that certificate.
pub(super) fn signer(token: &str, now: UtcTime) -> Result<(Vec<u8>, i64), &'static str> {
    match verify(token) {
        Some((certificate, expires)) if now.as_micros() / 1_000_000 < expires => Ok((certificate, expires)),
        Some(_) => Err("the token has expired: make a new one"),
        None => Err("the token is damaged: copy all of it"),
    }
}

fn verify(token: &str) -> Option<(Vec<u8>, i64)> {
    let (signed, signature) = token.rsplit_once('.')?;
    let (certificate, expires) = signed.strip_prefix(VERSION)?.strip_prefix('.')?.split_once('.')?;
    let certificate = BASE64.decode(certificate).ok()?;
    let (_, parsed) = x509_parser::parse_x509_certificate(&certificate).ok()?;
    let key = UnparsedPublicKey::new(
        &ECDSA_P256_SHA256_FIXED,
        &parsed.public_key().subject_public_key.data,
    );
    key.verify(signed.as_bytes(), &BASE64.decode(signature).ok()?)
        .ok()?;
    Some((certificate, expires.parse().ok()?))
}

pub(super) fn read_pem<T: PemObject>(path: &Path) -> Result<T, String> {
    T::from_pem_file(path).map_err(|error| format!("{}: {error}", path.display()))
}

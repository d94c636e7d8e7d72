//! The certificate that the page shows to browsers. Each handshake reads the files, so a renewal needs no restart.

use std::sync::{Arc, Mutex, PoisonError};

use fleet_zenoh::Tls;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;

use super::token::read_pem;

#[derive(Debug)]
pub(super) struct Certificate {
    tls: Tls,
    last_good: Mutex<Arc<CertifiedKey>>,
}

impl Certificate {
    pub(super) fn open(tls: &Tls) -> Result<Self, String> {
        Ok(Certificate {
            tls: tls.clone(),
            last_good: Mutex::new(read(tls)?),
        })
    }
}

impl ResolvesServerCert for Certificate {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let mut last_good = self.last_good.lock().unwrap_or_else(PoisonError::into_inner);
        // While an operator copies the two files, they do not match.
        if let Ok(pair) = read(&self.tls) {
            *last_good = pair;
        }
        Some(last_good.clone())
    }
}

fn read(tls: &Tls) -> Result<Arc<CertifiedKey>, String> {
    let (chain, key) = (vec![read_pem(&tls.certificate)?], read_pem(&tls.key)?);
    CertifiedKey::from_der(chain, key, &crate::crypto::provider())
        .map(Arc::new)
        .map_err(|error| error.to_string())
}

//! The certificate that a listener shows. It can be renewed while the listener runs.

use std::mem;
use std::sync::{Arc, Mutex, PoisonError};

use tokio_rustls::TlsAcceptor;
use zenoh_protocol::core::EndPoint;
use zenoh_result::ZResult;

use crate::ends;

/// Reads a listener's certificate, key and authorities again for each connection.
pub(crate) struct Acceptor {
    endpoint: EndPoint,
    last_good: Mutex<LastGood>,
}

struct LastGood {
    acceptor: TlsAcceptor,
    /// Whether the files have become unusable since they were read.
    is_stale: bool,
}

impl Acceptor {
    /// Fails if the files that `endpoint` names are unusable.
    pub(crate) async fn open(endpoint: EndPoint) -> ZResult<Self> {
        let last_good = Mutex::new(read(&endpoint).await?);
        Ok(Acceptor { endpoint, last_good })
    }

    /// Returns an acceptor with the files as they are now, or else as they were when last usable.
    pub(crate) async fn current(&self) -> TlsAcceptor {
        let fresh = read(&self.endpoint).await;
        let mut last_good = self.last_good.lock().unwrap_or_else(PoisonError::into_inner);
        match fresh {
            Ok(fresh) => *last_good = fresh,
            // People replace key and certificate one after the other. That must not close the port.
            Err(error) => {
                if !mem::replace(&mut last_good.is_stale, true) {
                    let address = self.endpoint.address();
                    tracing::warn!("The listener on {address} keeps its previous certificate: {error}");
                }
            }
        }
        last_good.acceptor.clone()
    }
}

async fn read(endpoint: &EndPoint) -> ZResult<LastGood> {
    let server = ends::server(&endpoint.config()).await?;
    Ok(LastGood {
        acceptor: TlsAcceptor::from(Arc::new(server)),
        is_stale: false,
    })
}

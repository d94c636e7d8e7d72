//! One link, as Zenoh uses it.

use std::fmt::Display;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use async_trait::async_trait;
use tokio::net::TcpStream;
use tokio_rustls::TlsStream;
use zenoh_link_commons::{LinkAuthId, LinkUnicastTrait, get_ip_interface_names};
use zenoh_link_tcp::Watchdog;
use zenoh_protocol::core::{Locator, Priority};
use zenoh_protocol::transport::BatchSize;
use zenoh_result::ZResult;
use zenoh_runtime::ZRuntime;

use crate::TLS_LOCATOR_PREFIX;
use crate::connection::Connection;
use crate::peer::Peer;

/// The target of the trace that a certificate has expired. Links of all kinds tell it there, and programs filter by it.
const EXPIRING: &str = "zenoh_link_commons::tls::expiration";
/// How often the calendar is asked whether a certificate has expired; somebody may set it meanwhile.
const CALENDAR: Duration = Duration::from_secs(60);

pub(crate) struct Link {
    connection: Connection,
    watchdog: Watchdog,
    from: SocketAddr,
    source: Locator,
    destination: Locator,
    peer: LinkAuthId,
}

impl Link {
    /// After the handshake.
    pub(crate) fn start(
        stream: TlsStream<TcpStream>,
        [from, to]: [SocketAddr; 2],
        peer: Peer,
        closes_on_expiration: bool,
    ) -> ZResult<Arc<Self>> {
        // Zenoh makes batches itself. To wait for more would only delay them.
        stream.get_ref().0.set_nodelay(true)?;
        let locator = |address: SocketAddr| Locator::new(TLS_LOCATOR_PREFIX, address.to_string(), "");
        let link = Arc::new(Link {
            connection: Connection::new(stream),
            watchdog: Watchdog::default(),
            from,
            source: locator(from)?,
            destination: locator(to)?,
            peer: LinkAuthId::Tls(peer.name),
        });
        if let Some(expires) = peer.expires.filter(|_| closes_on_expiration) {
            link.close_at(expires, to);
        }
        Ok(link)
    }

    fn close_at(self: &Arc<Self>, expires: SystemTime, to: SocketAddr) {
        let (closed, link) = (self.connection.closed(), Arc::downgrade(self));
        let from = self.from;
        ZRuntime::Acceptor.spawn(async move {
            let wait = async {
                while let Ok(left) = expires.duration_since(SystemTime::now()) {
                    tokio::time::sleep(left.min(CALENDAR)).await;
                }
            };
            if closed.run_until_cancelled(wait).await.is_some()
                && let Some(link) = link.upgrade()
            {
                tracing::warn!(
                    target: EXPIRING,
                    "Closing TLS link {from:?} => {to:?} : remote certificate chain expired"
                );
                let _ = link.close().await;
            }
        });
    }

    /// Names the link in an error.
    fn failed(&self, what: &str, error: impl Display) -> zenoh_result::Error {
        format!("{what} {} => {}: {error}", self.source, self.destination).into()
    }
}

#[async_trait]
impl LinkUnicastTrait for Link {
    fn get_mtu(&self) -> BatchSize {
        // Four records of TLS, which hold 16 KiB each.
        BatchSize::MAX
    }

    fn get_src(&self) -> &Locator {
        &self.source
    }

    fn get_dst(&self) -> &Locator {
        &self.destination
    }

    fn is_reliable(&self) -> bool {
        true
    }

    fn is_streamed(&self) -> bool {
        true
    }

    fn get_interface_names(&self) -> Vec<String> {
        get_ip_interface_names(&self.from)
    }

    fn get_auth_id(&self) -> &LinkAuthId {
        &self.peer
    }

    async fn write(&self, buffer: &[u8], _: Option<Priority>) -> ZResult<usize> {
        let write = async {
            self.watchdog.check()?;
            self.connection.write(buffer).await
        };
        write.await.map_err(|error| self.failed("cannot write to", error))
    }

    async fn write_all(&self, buffer: &[u8], _: Option<Priority>) -> ZResult<()> {
        let write = async {
            self.watchdog.check()?;
            self.connection.write_all(buffer).await
        };
        write.await.map_err(|error| self.failed("cannot write to", error))
    }

    async fn read(&self, buffer: &mut [u8], _: Option<Priority>) -> ZResult<usize> {
        let read = self.watchdog.during(self.connection.read(buffer)).await;
        read.map_err(|error| self.failed("cannot read from", error))
    }

    async fn read_exact(&self, buffer: &mut [u8], _: Option<Priority>) -> ZResult<()> {
        let read = self.watchdog.during(self.connection.read_exact(buffer)).await;
        read.map_err(|error| self.failed("cannot read from", error))
    }

    async fn close(&self) -> ZResult<()> {
        // The link is closed in any case: that the other end may not know it is no failure.
        if let Err(error) = self.connection.close().await {
            tracing::debug!("{}", self.failed("cannot say goodbye on", error));
        }
        Ok(())
    }

    #[cfg(all(feature = "uring", target_os = "linux"))]
    fn get_fd(&self) -> ZResult<std::os::fd::RawFd> {
        Err("what comes from the socket of a TLS link must be decrypted first".into())
    }
}

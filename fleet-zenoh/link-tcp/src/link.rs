//! One link, as Zenoh uses it.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use async_trait::async_trait;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::sync::Mutex;
use zenoh_link_commons::{LinkAuthId, LinkUnicast, LinkUnicastTrait, get_ip_interface_names};
use zenoh_protocol::core::{Locator, Priority};
use zenoh_protocol::transport::BatchSize;
use zenoh_result::ZResult;

use crate::TCP_LOCATOR_PREFIX;
use crate::watchdog::Watchdog;

struct Link {
    reader: Mutex<OwnedReadHalf>,
    writer: Mutex<OwnedWriteHalf>,
    watchdog: Watchdog,
    from: SocketAddr,
    source: Locator,
    destination: Locator,
}

/// Makes a link of a connection.
pub(crate) fn start(stream: TcpStream, [from, to]: [SocketAddr; 2]) -> ZResult<LinkUnicast> {
    // Zenoh makes batches itself. To wait for more would only delay them.
    stream.set_nodelay(true)?;
    let locator = |address: SocketAddr| Locator::new(TCP_LOCATOR_PREFIX, address.to_string(), "");
    let (reader, writer) = stream.into_split();
    let link: Arc<dyn LinkUnicastTrait> = Arc::new(Link {
        reader: Mutex::new(reader),
        writer: Mutex::new(writer),
        watchdog: Watchdog::default(),
        from,
        source: locator(from)?,
        destination: locator(to)?,
    });
    Ok(LinkUnicast::from(link))
}

impl Link {
    /// Names the link in an error.
    fn failed(&self, what: &str, error: &io::Error) -> zenoh_result::Error {
        format!("cannot {what} {} => {}: {error}", self.source, self.destination).into()
    }
}

#[async_trait]
impl LinkUnicastTrait for Link {
    fn get_mtu(&self) -> BatchSize {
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
        &LinkAuthId::Tcp
    }

    async fn write(&self, buffer: &[u8], _: Option<Priority>) -> ZResult<usize> {
        let write = async {
            self.watchdog.check()?;
            self.writer.lock().await.write(buffer).await
        };
        write.await.map_err(|error| self.failed("write to", &error))
    }

    async fn write_all(&self, buffer: &[u8], _: Option<Priority>) -> ZResult<()> {
        let write = async {
            self.watchdog.check()?;
            self.writer.lock().await.write_all(buffer).await
        };
        write.await.map_err(|error| self.failed("write to", &error))
    }

    async fn read(&self, buffer: &mut [u8], _: Option<Priority>) -> ZResult<usize> {
        let mut reader = self.reader.lock().await;
        let read = self.watchdog.during(reader.read(buffer)).await;
        read.map_err(|error| self.failed("read from", &error))
    }

    async fn read_exact(&self, buffer: &mut [u8], _: Option<Priority>) -> ZResult<()> {
        let mut reader = self.reader.lock().await;
        let read = self.watchdog.during(reader.read_exact(buffer)).await;
        read.map(drop).map_err(|error| self.failed("read from", &error))
    }

    async fn close(&self) -> ZResult<()> {
        // A write that is stuck holds the lock. Then the socket is closed when Zenoh drops the link.
        if let Ok(mut writer) = self.writer.try_lock()
            && let Err(error) = writer.shutdown().await
        {
            tracing::debug!("{}", self.failed("say goodbye on", &error));
        }
        Ok(())
    }

    #[cfg(all(feature = "uring", target_os = "linux"))]
    fn get_fd(&self) -> ZResult<std::os::fd::RawFd> {
        Err("the watchdog of a TCP link must see each read".into())
    }
}

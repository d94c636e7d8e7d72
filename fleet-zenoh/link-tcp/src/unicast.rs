//! Makes links, and accepts them.

use std::fmt::{self, Debug};
use std::net::SocketAddr;
use std::time::Duration;

use async_trait::async_trait;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;
use zenoh_link_commons::tcp::get_tcp_addrs;
use zenoh_link_commons::{LinkManagerUnicastTrait, LinkUnicast, ListenersUnicastIP, NewLinkChannelSender};
use zenoh_protocol::core::{EndPoint, Locator};
use zenoh_result::ZResult;

use crate::config::socket_options;
use crate::connect::connect;
use crate::link;

/// How long a listener waits when the system gives it no connection, as when too many files are open.
const PAUSE: Duration = Duration::from_millis(100);

/// Makes and accepts the links of a Zenoh session.
pub struct LinkManagerUnicastTcp {
    accepted: NewLinkChannelSender,
    listeners: ListenersUnicastIP,
}

impl LinkManagerUnicastTcp {
    /// Creates the manager of TCP links. It sends each link that it accepts to the given channel.
    pub fn new(accepted: NewLinkChannelSender) -> Self {
        LinkManagerUnicastTcp {
            accepted,
            listeners: ListenersUnicastIP::new(),
        }
    }
}

impl Debug for LinkManagerUnicastTcp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut named = f.debug_struct("LinkManagerUnicastTcp");
        named.field("listeners", &self.listeners).finish_non_exhaustive()
    }
}

#[async_trait]
impl LinkManagerUnicastTrait for LinkManagerUnicastTcp {
    async fn new_link(&self, endpoint: EndPoint) -> ZResult<LinkUnicast> {
        let failed = |error| format!("no TCP link to {}: {error}", endpoint.address());
        let (stream, from, to) = connect(&endpoint).await.map_err(failed)?;
        link::start(stream, [from, to])
    }

    async fn new_listener(&self, endpoint: EndPoint) -> ZResult<Locator> {
        let failed = |error| format!("cannot listen for TCP links on {}: {error}", endpoint.address());
        let (socket, address) = listen(&endpoint).await.map_err(failed)?;
        // With the port that the system has chosen if none was asked for.
        let here = address.to_string();
        let listening = EndPoint::new(endpoint.protocol(), here, endpoint.metadata(), endpoint.config())?;
        let (locator, token) = (listening.to_locator(), self.listeners.token.child_token());
        let accepting = accept(socket, token.clone(), self.accepted.clone());
        self.listeners
            .add_listener(listening, address, accepting, token)
            .await?;
        Ok(locator)
    }

    async fn del_listener(&self, endpoint: &EndPoint) -> ZResult<()> {
        for address in get_tcp_addrs(endpoint.address()).await? {
            if self.listeners.del_listener(address).await.is_ok() {
                return Ok(());
            }
        }
        Err(format!("nothing listens for TCP links on {}", endpoint.address()).into())
    }

    async fn get_listeners(&self) -> Vec<EndPoint> {
        self.listeners.get_endpoints()
    }

    async fn get_locators(&self) -> Vec<Locator> {
        self.listeners.get_locators()
    }

    async fn get_locators_noloopback(&self) -> Vec<Locator> {
        self.listeners.get_locators_noloopback()
    }
}

/// Listens at the first address of `endpoint` that this machine has.
async fn listen(endpoint: &EndPoint) -> ZResult<(TcpListener, SocketAddr)> {
    let parameters = endpoint.config();
    let options = socket_options(&parameters).await?;
    let mut listening = Err("the host has no address".into());
    for address in get_tcp_addrs(endpoint.address()).await? {
        listening = listening.or_else(|_| options.new_listener(&address));
    }
    listening
}

/// Accepts connections until the token is cancelled.
async fn accept(
    socket: TcpListener,
    token: CancellationToken,
    accepted: NewLinkChannelSender,
) -> ZResult<()> {
    while let Some(connection) = token.run_until_cancelled(socket.accept()).await {
        let (stream, from) = match connection {
            Ok(connection) => connection,
            Err(error) => {
                tracing::warn!("Cannot accept connections, tries again: {error}");
                tokio::time::sleep(PAUSE).await;
                continue;
            }
        };
        let here = stream.local_addr().map_err(Into::into);
        match here.and_then(|here| link::start(stream, [here, from])) {
            Ok(link) => accepted.send_async(link).await?,
            Err(error) => tracing::debug!("The connection from {from} has ended at once: {error}"),
        }
    }
    Ok(())
}

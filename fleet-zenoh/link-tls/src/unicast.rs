//! Makes links, and accepts them.
//!
//! The name of this module is the target of its traces: `fleet_zenoh::audit::Watch` finds them there, and reads their texts.

use std::fmt::{self, Debug};
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use rustls::pki_types::ServerName;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_rustls::{TlsConnector, TlsStream};
use tokio_util::sync::CancellationToken;
use zenoh_link_commons::{
    LinkManagerUnicastTrait, LinkUnicast, LinkUnicastTrait, ListenersUnicastIP, NewLinkChannelSender,
};
use zenoh_link_tcp::{resolve, socket_options};
use zenoh_protocol::core::{EndPoint, Locator};
use zenoh_result::ZResult;

use crate::acceptor::Acceptor;
use crate::config::Common;
use crate::ends;
use crate::link::Link;
use crate::peer::Peer;

/// Handshakes that a listener has under way. More wait in the queue of the system until one ends, or its time is over.
const HANDSHAKES: usize = 256;
/// How long a listener waits when the system gives it no connection, as when too many files are open.
const PAUSE: Duration = Duration::from_millis(100);

/// Makes and accepts the links of a Zenoh session.
pub struct LinkManagerUnicastTls {
    accepted: NewLinkChannelSender,
    listeners: ListenersUnicastIP,
}

impl LinkManagerUnicastTls {
    /// Creates the manager of TLS links. It sends each link that it accepts to the given channel.
    pub fn new(accepted: NewLinkChannelSender) -> Self {
        LinkManagerUnicastTls {
            accepted,
            listeners: ListenersUnicastIP::new(),
        }
    }
}

impl Debug for LinkManagerUnicastTls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut named = f.debug_struct("LinkManagerUnicastTls");
        named.field("listeners", &self.listeners).finish_non_exhaustive()
    }
}

#[async_trait]
impl LinkManagerUnicastTrait for LinkManagerUnicastTls {
    async fn new_link(&self, endpoint: EndPoint) -> ZResult<LinkUnicast> {
        let link = connect(&endpoint).await;
        let link = link.map_err(|error| format!("no TLS link to {}: {error}", endpoint.address()))?;
        Ok(LinkUnicast::from(link as Arc<dyn LinkUnicastTrait>))
    }

    async fn new_listener(&self, endpoint: EndPoint) -> ZResult<Locator> {
        let failed = |error| format!("cannot listen for TLS links on {}: {error}", endpoint.address());
        let address = resolve(endpoint.address().as_str()).await.map_err(failed)?;
        let parameters = endpoint.config();
        let common = Common::read(&parameters).map_err(failed)?;
        let options = socket_options(&parameters).await.map_err(failed)?;
        let acceptor = Arc::new(Acceptor::open(endpoint.clone()).await.map_err(failed)?);
        let (socket, address) = options.new_listener(&address).map_err(failed)?;

        // With the port that the system has chosen if none was asked for.
        let here = format!("{}:{}", host(&endpoint)?, address.port());
        let listening = EndPoint::new(endpoint.protocol(), here, endpoint.metadata(), endpoint.config())?;
        let locator = listening.to_locator();
        let token = self.listeners.token.child_token();
        let listener = Listener {
            acceptor,
            handshake: common.handshake,
            closes_on_expiration: common.closes_on_expiration,
            accepted: self.accepted.clone(),
        };
        let accepting = listener.accept(socket, token.clone());
        self.listeners
            .add_listener(listening, address, accepting, token)
            .await?;
        Ok(locator)
    }

    async fn del_listener(&self, endpoint: &EndPoint) -> ZResult<()> {
        let address = resolve(endpoint.address().as_str()).await?;
        self.listeners.del_listener(address).await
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

async fn connect(endpoint: &EndPoint) -> ZResult<Arc<Link>> {
    let parameters = endpoint.config();
    // An address of IPv6 is in brackets because of the port.
    let name = host(endpoint)?
        .trim_start_matches('[')
        .trim_end_matches(']')
        .to_owned();
    let name = ServerName::try_from(name)?;
    let common = Common::read(&parameters)?;
    let connector = TlsConnector::from(Arc::new(ends::client(&parameters).await?));
    let (stream, from, to) = zenoh_link_tcp::connect(endpoint).await?;
    let stream = within(common.handshake, connector.connect(name, stream)).await?;
    let stream = TlsStream::from(stream);
    let peer = Peer::of(stream.get_ref().1)?;
    Link::start(stream, [from, to], peer, common.closes_on_expiration)
}

/// The host in `host:port`.
fn host(endpoint: &EndPoint) -> ZResult<&str> {
    let address = endpoint.address().as_str();
    let host = address.rsplit_once(':').map(|(host, _)| host);
    host.ok_or_else(|| format!("`{address}` has no port: write host:port").into())
}

async fn within<T>(time: Duration, handshake: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    let late = || io::Error::new(io::ErrorKind::TimedOut, format!("no handshake within {time:?}"));
    timeout(time, handshake).await.unwrap_or_else(|_| Err(late()))
}

/// What the handshakes of a listener need.
#[derive(Clone)]
struct Listener {
    acceptor: Arc<Acceptor>,
    handshake: Duration,
    closes_on_expiration: bool,
    accepted: NewLinkChannelSender,
}

impl Listener {
    /// Accepts connections until the token is cancelled. Each handshake is a task of its own, so that nobody waits for
    /// somebody who is slow or silent.
    async fn accept(self, socket: TcpListener, token: CancellationToken) -> ZResult<()> {
        let mut handshakes = JoinSet::new();
        loop {
            tokio::select! {
                () = token.cancelled() => return Ok(()),
                Some(_) = handshakes.join_next() => {}
                connection = socket.accept(), if handshakes.len() < HANDSHAKES => match connection {
                    Ok((stream, from)) => {
                        let listener = self.clone();
                        handshakes.spawn(async move {
                            if let Err(error) = listener.greet(stream, from).await {
                                tracing::warn!("Refused TLS connection from {}: {error}", from.ip());
                            }
                        });
                    }
                    Err(error) => {
                        tracing::warn!("Cannot accept connections, tries again: {error}");
                        tokio::time::sleep(PAUSE).await;
                    }
                },
            }
        }
    }

    async fn greet(&self, stream: TcpStream, from: SocketAddr) -> ZResult<()> {
        let here = stream.local_addr()?;
        let handshake = async {
            // After a gap, several requests of one node arrive together, and it ends all connections but one unused.
            if stream.peek(&mut [0]).await.unwrap_or(0) == 0 {
                return Ok(None);
            }
            self.acceptor.current().await.accept(stream).await.map(Some)
        };
        let Some(stream) = within(self.handshake, handshake).await?.map(TlsStream::from) else {
            return Ok(());
        };
        let peer = Peer::of(stream.get_ref().1)?;
        let name = peer.name.as_deref().unwrap_or("None");
        tracing::debug!("Accepted TLS connection on {here:?}: {from:?}. Common Name: {name}.");
        let link = Link::start(stream, [here, from], peer, self.closes_on_expiration)?;
        self.accepted
            .send_async(LinkUnicast::from(link as Arc<dyn LinkUnicastTrait>))
            .await?;
        Ok(())
    }
}

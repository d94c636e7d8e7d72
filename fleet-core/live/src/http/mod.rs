//! An HTTP server on a thread of its own, for programs that have no async runtime.

mod drain;

use std::collections::VecDeque;
use std::future::ready;
use std::io;
use std::net::{Ipv4Addr, SocketAddr, ToSocketAddrs};
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use axum::{Extension, Router};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;
use tokio::task;
use tokio::time::{sleep, timeout};

/// The largest number of open connections. A further client takes the place of the oldest one. So no client waits for
/// another, and each has its connection until this many newer ones have come.
const CONNECTIONS: usize = 256;
/// How long a client may take for the handshake, and for the head of a request.
const PATIENCE: Duration = Duration::from_secs(10);
/// The server checks each connection at this interval, and closes it if no request has begun since the last check.
const STALLED: Duration = Duration::from_secs(15);
/// Time before the next try when the system refuses a connection, for example for lack of file descriptors.
const RETRY: Duration = Duration::from_millis(100);

/// Reads `HOST:PORT`, or a port alone, which is one of the loopback interface.
///
/// # Errors
/// If the text is neither, or the host is unknown.
pub fn address(text: &str) -> Result<SocketAddr, String> {
    if let Ok(port) = text.parse::<u16>() {
        return Ok((Ipv4Addr::LOCALHOST, port).into());
    }
    let found = text.to_socket_addrs().ok();
    found
        .and_then(|addresses| addresses.min_by_key(SocketAddr::is_ipv6))
        .ok_or_else(|| {
            format!("'{text}' is no address: write a port, as 8080, or ADDRESS:PORT, as 0.0.0.0:8080")
        })
}

/// Returns where a browser on this machine finds a server that listens at `address`.
pub fn reachable(address: SocketAddr) -> SocketAddr {
    match address.ip().is_unspecified() {
        true => (Ipv4Addr::LOCALHOST, address.port()).into(),
        false => address,
    }
}

/// The certificate that the client has shown in the handshake, in DER. Each request has this extension.
#[derive(Clone)]
pub(crate) struct ClientCertificate(pub(crate) Option<Arc<[u8]>>);

/// Whether the connection has been used since the last check. Each request has this extension.
#[derive(Clone, Default)]
pub(crate) struct InUse(pub(crate) Arc<AtomicBool>);

/// A running server. Dropping it closes the port and all connections.
#[derive(Debug)]
pub struct Server {
    address: SocketAddr,
    running: Option<(oneshot::Sender<()>, JoinHandle<()>)>,
}

impl Server {
    /// Serves `router` at `address`. All handlers share one thread, so they must not block.
    ///
    /// # Errors
    /// If the program cannot listen there.
    pub fn start(address: SocketAddr, router: Router) -> Result<Self, String> {
        Self::spawn(address, router, |stream| {
            ready(Ok((stream, ClientCertificate(None))))
        })
        .map_err(|error| explain(address, &error))
    }

    /// Like [`start`](Self::start), with HTTPS.
    ///
    /// # Errors
    /// If the program cannot listen there.
    #[cfg(feature = "tls")]
    pub fn start_tls(
        address: SocketAddr,
        router: Router,
        config: tokio_rustls::rustls::ServerConfig,
    ) -> Result<Self, String> {
        let acceptor = tokio_rustls::TlsAcceptor::from(Arc::new(config));
        let handshake = move |stream| {
            let stream = acceptor.accept(stream);
            async {
                let stream = stream.await?;
                let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
                let certificate = ClientCertificate(chain.first().map(|der| der[..].into()));
                Ok((stream, certificate))
            }
        };
        Self::spawn(address, router, handshake).map_err(|error| explain(address, &error))
    }

    /// Returns where the server listens, with the port that the system chose for port 0.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    fn spawn<F, S>(
        address: SocketAddr,
        router: Router,
        handshake: impl Fn(TcpStream) -> F + Send + 'static,
    ) -> io::Result<Self>
    where
        F: Future<Output = io::Result<(S, ClientCertificate)>> + Send + 'static,
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .thread_name("http-worker")
            .enable_all()
            .build()?;
        let listener = runtime.block_on(TcpListener::bind(address))?;
        let address = listener.local_addr()?;
        runtime.spawn(async move {
            let mut open = VecDeque::<task::JoinHandle<()>>::new();
            loop {
                let accepted = listener.accept().await;
                open.retain(|connection| !connection.is_finished());
                if (open.len() >= CONNECTIONS || accepted.is_err())
                    && let Some(oldest) = open.pop_front()
                {
                    oldest.abort();
                    let _ = oldest.await; // its socket is closed then
                }
                let Ok((stream, _)) = accepted else {
                    sleep(RETRY).await;
                    continue;
                };
                let _ = stream.set_nodelay(true); // only a matter of speed
                let (stream, router) = (timeout(PATIENCE, handshake(stream)), router.clone());
                open.push_back(tokio::spawn(async move {
                    if let Ok(Ok((stream, certificate))) = stream.await {
                        answer(stream, router.layer(Extension(certificate))).await;
                    }
                }));
            }
        });
        let (stop, stopped) = oneshot::channel();
        let thread = thread::Builder::new().name("http".to_owned()).spawn(move || {
            let _ = runtime.block_on(stopped);
            runtime.shutdown_background();
        })?;
        let running = Some((stop, thread));
        Ok(Server { address, running })
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.running.take() {
            drop(stop);
            let _ = thread.join(); // a panic was reported when it happened
        }
    }
}

async fn answer(stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static, router: Router) {
    let mut http = http1::Builder::new();
    http.timer(TokioTimer::new()).header_read_timeout(PATIENCE);
    let InUse(is_used) = InUse::default();
    let router = router.layer(Extension(InUse(is_used.clone())));
    let service = service_fn(|request| {
        is_used.store(true, Ordering::Relaxed);
        drain::answer(router.clone(), request)
    });
    let mut connection = pin!(http.serve_connection(TokioIo::new(stream), service));
    // A client that loses its network in the middle of a request would otherwise keep its connection for ever.
    while timeout(STALLED, &mut connection).await.is_err() && is_used.swap(false, Ordering::Relaxed) {}
}

fn explain(address: SocketAddr, error: &io::Error) -> String {
    format!("cannot listen on {address}: {error}: choose another address or port")
}

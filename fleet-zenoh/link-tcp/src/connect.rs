//! Opens a connection as soon as the other end can be reached.

use std::net::SocketAddr;
use std::pin::pin;
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::net::TcpStream;
use tokio::time::{Instant, MissedTickBehavior, interval_at, timeout};
use zenoh_link_commons::tcp::get_tcp_addrs;
use zenoh_link_commons::{BIND_INTERFACE, BIND_SOCKET};
use zenoh_protocol::core::EndPoint;
use zenoh_result::ZResult;

use crate::config::socket_options;

/// The time between two requests for a connection. `LinkBudget::over_tcp` of `fleet-core` counts on it.
const PACE: Duration = Duration::from_millis(250);
/// How long each further request waits for its answer. On a slower link, the first request succeeds.
const PATIENCE: Duration = Duration::from_secs(1);

/// Connects to `endpoint`, and returns the connection with its own address and that of the other end.
///
/// The kernel repeats an unanswered request after a second, and then ever less often. So while the first request waits, this
/// makes further ones, and takes the first that succeeds.
///
/// # Errors
/// If the parameters of the endpoint are wrong, or the first request fails.
pub async fn connect(endpoint: &EndPoint) -> ZResult<(TcpStream, SocketAddr, SocketAddr)> {
    let parameters = endpoint.config();
    if parameters.get(BIND_INTERFACE).is_some() && parameters.get(BIND_SOCKET).is_some() {
        return Err(format!("give either `{BIND_INTERFACE}` or `{BIND_SOCKET}`, not both").into());
    }
    let options = socket_options(&parameters).await?;
    let addresses: Vec<SocketAddr> = get_tcp_addrs(endpoint.address()).await?.collect();
    let request = || options.new_link_first_reachable(addresses.iter().copied());
    let (mut first, mut further) = (pin!(request()), FuturesUnordered::new());
    let mut pace = interval_at(Instant::now() + PACE, PACE);
    pace.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            biased;
            connected = &mut first => return connected,
            Some(ended) = further.next() => {
                if let Ok(Ok(connected)) = ended {
                    return Ok(connected);
                }
            }
            _ = pace.tick() => further.push(timeout(PATIENCE, request())),
        }
    }
}

//! Finds a node's own address in a list of all, so that all nodes can share the list.

use std::net::{SocketAddr, ToSocketAddrs};
use std::sync::mpsc::channel;
use std::thread;
use std::time::{Duration, Instant};

/// How long the start waits for a name server. A name that takes longer counts as that of another node.
const LOOKUP: Duration = Duration::from_secs(1);

/// Returns the endpoints of `connect` without those that lead to one of `listen`. Zenoh would log errors about them for ever.
pub(crate) fn without_own(connect: &[String], listen: &[String]) -> Vec<String> {
    let (tell, own) = channel();
    for endpoint in connect {
        let Some((protocol, address, port)) = parts(endpoint) else {
            continue;
        };
        let listeners = listen.iter().filter_map(|listener| parts(listener));
        for (_, listener, _) in
            listeners.filter(|(its_protocol, _, its_port)| (*its_protocol, *its_port) == (protocol, port))
        {
            let (tell, endpoint, pair) = (
                tell.clone(),
                endpoint.clone(),
                [address, listener].map(str::to_owned),
            );
            // Without a thread, the address only stays in the list.
            let _ = thread::Builder::new()
                .spawn(move || leads_to(&pair[0], &pair[1]).then(|| tell.send(endpoint)));
        }
    }
    drop(tell);
    let began = Instant::now();
    let own = Vec::from_iter(std::iter::from_fn(|| {
        own.recv_timeout(LOOKUP.saturating_sub(began.elapsed())).ok()
    }));
    for endpoint in &own {
        tracing::info!("link.connect: {endpoint} is this program's own address, and is skipped");
    }
    connect
        .iter()
        .filter(|endpoint| !own.contains(endpoint))
        .cloned()
        .collect()
}

/// Returns the protocol, `HOST:PORT`, and the port.
pub(crate) fn parts(endpoint: &str) -> Option<(&str, &str, &str)> {
    let (protocol, address) = endpoint.split(['#', '?']).next()?.split_once('/')?;
    Some((protocol, address, address.rsplit_once(':')?.1))
}

fn leads_to(address: &str, listener: &str) -> bool {
    let resolve = |address: &str| Vec::from_iter(address.to_socket_addrs().into_iter().flatten());
    let (addresses, listeners) = (resolve(address), resolve(listener));
    let listens_everywhere = listeners.iter().any(|listener| listener.ip().is_unspecified());
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    let is_local = |address: &SocketAddr| {
        address.ip().is_loopback() || interfaces.iter().any(|it| it.ip() == address.ip())
    };
    let is_own = |address| listeners.contains(address) || (listens_everywhere && is_local(address));
    !addresses.is_empty() && addresses.iter().all(is_own)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_address_with_the_protocol_port_and_machine_of_a_listener_is_left_out() {
        let others = ["tcp/127.0.0.1:7452", "quic/127.0.0.1:7451", "tcp/192.0.2.1:7451"].map(String::from);
        let all = [&others[..], &["tcp/127.0.0.1:7451".into()]].concat();
        for listener in ["tcp/0.0.0.0:7451", "tcp/127.0.0.1:7451#so_sndbuf=8192"] {
            assert_eq!(without_own(&all, &[listener.into()]), others);
        }
        assert_eq!(without_own(&all, &["tcp/127.0.0.2:7451".into()]), all);
    }
}

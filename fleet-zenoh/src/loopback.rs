//! Tells addresses of this machine's loopback from those that other machines can reach.

use std::net::IpAddr;

/// Returns `HOST:PORT` of an endpoint, without its protocol and options.
pub(crate) fn address_of(endpoint: &str) -> &str {
    let locator = endpoint.split(['#', '?']).next().unwrap_or_default();
    locator.split_once('/').map_or(locator, |(_, address)| address)
}

/// Returns the host of an endpoint or a seed. An IPv6 address loses its brackets.
pub(crate) fn host_of(endpoint: &str) -> &str {
    let address = address_of(endpoint);
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host);
    host.trim_matches(['[', ']'])
}

/// Whether an endpoint or a seed is on loopback. No name but `localhost` counts, since a name server can change its answer.
pub(crate) fn is_loopback(endpoint: &str) -> bool {
    let host = host_of(endpoint);
    host.eq_ignore_ascii_case("localhost") || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_loopback_addresses_and_localhost_stay_on_this_machine() {
        for near in [
            "quic/127.0.0.2:1#a=b/c:2",
            "tcp/[::1]:1",
            "localhost",
            "127.0.0.1:7440",
        ] {
            assert!(is_loopback(near), "{near}");
        }
        for far in [
            "quic/0.0.0.0:1",
            "tcp/[::]:1",
            "127.0.0.1.example",
            "localhost.example:1",
            "",
        ] {
            assert!(!is_loopback(far), "{far}");
        }
    }
}

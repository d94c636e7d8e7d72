//! Asks whether a QUIC listener can be reached in both directions, without beginning a handshake.
//!
//! The question is a packet of a version that no QUIC has. A listener answers it with the versions that it knows, and keeps no
//! state (RFC 9000, section 6). So listeners of any release answer, also while they wait for another node's handshake.

use std::hash::{BuildHasher, RandomState};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use tokio::net::UdpSocket;
use tokio::task::JoinSet;
use tokio::time::interval;

/// A listener may ignore a shorter packet.
const LENGTH: usize = 1_200;
/// One of the versions that RFC 9000 keeps free for this purpose.
const NO_VERSION: [u8; 4] = [0x1a, 0x2a, 0x3a, 0x4a];

/// Returns where a socket that talks to `to` is bound, so that a link on loopback has no port on other interfaces.
pub(crate) fn source_for(to: SocketAddr) -> SocketAddr {
    let ip: IpAddr = match (to.is_ipv4(), to.ip().is_loopback()) {
        (true, true) => Ipv4Addr::LOCALHOST.into(),
        (true, false) => Ipv4Addr::UNSPECIFIED.into(),
        (false, true) => Ipv6Addr::LOCALHOST.into(),
        (false, false) => Ipv6Addr::UNSPECIFIED.into(),
    };
    SocketAddr::new(ip, 0)
}

/// Asks all `addresses` after each `retry`, and returns the first that answers. `None` if none can be asked.
pub(crate) async fn first_answer(addresses: &[SocketAddr], retry: Duration) -> Option<SocketAddr> {
    let mut questions = JoinSet::from_iter(addresses.iter().map(|address| answer(*address, retry)));
    while let Some(ended) = questions.join_next().await {
        if let Ok(Some(address)) = ended {
            return Some(address);
        }
    }
    None
}

async fn answer(address: SocketAddr, retry: Duration) -> Option<SocketAddr> {
    // The socket is not connected, so it follows this machine to a new address.
    let socket = UdpSocket::bind(source_for(address)).await.ok()?;
    let token = RandomState::new().hash_one(address).to_be_bytes();
    let mut question = [&[0xc0][..], &NO_VERSION, &[8], &token, &[8], &token].concat();
    question.resize(LENGTH, 0);
    let expected = [&[0; 4][..], &[8], &token].concat();
    let (mut rounds, mut bytes) = (interval(retry), [0; 256]);
    loop {
        tokio::select! {
            _ = rounds.tick() => drop(socket.send_to(&question, address).await),
            Ok(length @ 1..) = socket.recv(&mut bytes) => if bytes[1..length].starts_with(&expected) {
                return Some(address);
            },
        }
    }
}

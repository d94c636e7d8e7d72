//! The UDP sockets of discovery.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, SocketAddrV4};
use std::sync::Arc;

use socket2::{Domain, SockRef, Socket, Type};
use tokio::net::UdpSocket;

/// In the range that RFC 2365 leaves to a site.
const GROUP: Ipv4Addr = Ipv4Addr::new(239, 255, 70, 76);
/// What is sent here reaches all nodes on this machine, and never leaves it.
const ALL_ON_LOOPBACK: Ipv4Addr = Ipv4Addr::new(127, 255, 255, 255);

pub(super) struct Sockets {
    /// It has the port of the fleet, which all nodes on a machine share.
    pub(super) shared: UdpSocket,
    pub(super) own: Arc<UdpSocket>,
    /// Gets the broadcasts for a node that stays on loopback, if the system has them there. Other nodes get them on `shared`.
    broadcasts: Option<UdpSocket>,
    port: u16,
    /// The addresses of this machine at the last look, if the node uses multicast.
    interfaces: Vec<Ipv4Addr>,
}

impl Sockets {
    /// This needs a Tokio runtime.
    pub(super) fn bind(port: u16, stays_on_loopback: bool) -> io::Result<Self> {
        let ip = match stays_on_loopback {
            true => Ipv4Addr::LOCALHOST,
            false => Ipv4Addr::UNSPECIFIED,
        };
        let shared = bind_shared(ip, port)?;
        // A fixed port is easier to open in a firewall, and only the first node on a machine gets it.
        let own = std::net::UdpSocket::bind((ip, port.wrapping_add(1)))
            .or_else(|_| std::net::UdpSocket::bind((ip, 0)))?;
        own.set_nonblocking(true)?;
        own.set_broadcast(true)?;
        Ok(Sockets {
            shared,
            own: Arc::new(UdpSocket::from_std(own)?),
            broadcasts: stays_on_loopback
                .then(|| bind_shared(ALL_ON_LOOPBACK, port).ok())
                .flatten(),
            port,
            interfaces: Vec::new(),
        })
    }

    /// Waits for a broadcast on loopback. Returns `None` at once if this node gets none.
    pub(super) async fn broadcast(&self, bytes: &mut [u8]) -> Option<(usize, SocketAddr)> {
        self.broadcasts.as_ref()?.recv_from(bytes).await.ok()
    }

    /// Joins the multicast group on all present interfaces. Returns whether their addresses have changed.
    pub(super) fn follow_interfaces(&mut self) -> bool {
        let all = if_addrs::get_if_addrs().unwrap_or_default();
        let present = Vec::from_iter(all.iter().filter_map(|interface| match &interface.addr {
            if_addrs::IfAddr::V4(address) => Some(address.ip),
            if_addrs::IfAddr::V6(_) => None,
        }));
        for address in &present {
            // This fails where the socket is a member already, or where the interface has no multicast.
            let _ = self.shared.join_multicast_v4(GROUP, *address);
        }
        std::mem::replace(&mut self.interfaces, present) != self.interfaces
    }

    /// Sends `bytes` to all nodes on this machine. A seed alone leads only to two of them, which may be of another fleet.
    pub(super) fn announce_here(&self, bytes: &[u8]) {
        send(&self.own, bytes, SocketAddrV4::new(ALL_ON_LOOPBACK, self.port));
    }

    /// Sends `bytes` to the multicast group, from each address of this machine.
    pub(super) fn announce(&self, bytes: &[u8]) {
        for address in &self.interfaces {
            if SockRef::from(&*self.own).set_multicast_if_v4(address).is_ok() {
                send(&self.own, bytes, SocketAddrV4::new(GROUP, self.port));
            }
        }
    }
}

/// Binds a port that all nodes on this machine can have.
fn bind_shared(ip: Ipv4Addr, port: u16) -> io::Result<UdpSocket> {
    let socket = Socket::new(Domain::IPV4, Type::DGRAM, None)?;
    socket.set_reuse_address(true)?;
    // Only with this do the systems of the BSD family let two programs have the port.
    #[cfg(all(
        unix,
        not(any(target_os = "linux", target_os = "solaris", target_os = "illumos"))
    ))]
    socket.set_reuse_port(true)?;
    socket.bind(&SocketAddr::from((ip, port)).into())?;
    socket.set_nonblocking(true)?;
    UdpSocket::from_std(socket.into())
}

/// Sends a datagram if that is possible at once. Any datagram may be lost, and all are repeated.
pub(super) fn send(socket: &UdpSocket, bytes: &[u8], to: SocketAddrV4) {
    let _ = SockRef::from(socket).send_to(bytes, &to.into());
}

//! The two UDP sockets of discovery.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, SocketAddrV4};
use std::sync::Arc;

use socket2::{Domain, SockRef, Socket, Type};
use tokio::net::UdpSocket;

/// In the range that RFC 2365 leaves to a site.
const GROUP: Ipv4Addr = Ipv4Addr::new(239, 255, 70, 76);

pub(super) struct Sockets {
    /// It has the port of the fleet, which all nodes on a machine share.
    pub(super) shared: UdpSocket,
    pub(super) own: Arc<UdpSocket>,
    port: u16,
    /// The addresses of this machine at the last look, if the node uses multicast.
    interfaces: Vec<Ipv4Addr>,
}

impl Sockets {
    /// This needs a Tokio runtime.
    pub(super) fn bind(port: u16) -> io::Result<Self> {
        let any = |port| SocketAddr::from((Ipv4Addr::UNSPECIFIED, port));
        let shared = Socket::new(Domain::IPV4, Type::DGRAM, None)?;
        shared.set_reuse_address(true)?;
        // Only with this do the systems of the BSD family let two programs have the port.
        #[cfg(all(
            unix,
            not(any(target_os = "linux", target_os = "solaris", target_os = "illumos"))
        ))]
        shared.set_reuse_port(true)?;
        shared.bind(&any(port).into())?;
        shared.set_nonblocking(true)?;
        // A fixed port is easier to open in a firewall, and only the first node on a machine gets it.
        let own = std::net::UdpSocket::bind(any(port.wrapping_add(1)))
            .or_else(|_| std::net::UdpSocket::bind(any(0)))?;
        own.set_nonblocking(true)?;
        Ok(Sockets {
            shared: UdpSocket::from_std(shared.into())?,
            own: Arc::new(UdpSocket::from_std(own)?),
            port,
            interfaces: Vec::new(),
        })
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

    /// Sends `bytes` to the multicast group, from each address of this machine.
    pub(super) fn announce(&self, bytes: &[u8]) {
        for address in &self.interfaces {
            if SockRef::from(&*self.own).set_multicast_if_v4(address).is_ok() {
                send(&self.own, bytes, SocketAddrV4::new(GROUP, self.port));
            }
        }
    }
}

/// Sends a datagram if that is possible at once. Any datagram may be lost, and all are repeated.
pub(super) fn send(socket: &UdpSocket, bytes: &[u8], to: SocketAddrV4) {
    let _ = SockRef::from(socket).send_to(bytes, &to.into());
}

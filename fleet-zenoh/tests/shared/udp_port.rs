//! A UDP port for discovery, which the nodes of one test can share, and which nobody else gets meanwhile.

use std::net::{Ipv4Addr, UdpSocket};

pub(crate) struct Port(UdpSocket);

impl Port {
    pub(crate) fn new() -> Self {
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        socket2::SockRef::from(&socket).set_reuse_address(true).unwrap();
        // A connected socket takes no datagram away from the nodes.
        socket.connect(socket.local_addr().unwrap()).unwrap();
        Port(socket)
    }

    pub(crate) fn number(&self) -> u16 {
        self.0.local_addr().unwrap().port()
    }
}

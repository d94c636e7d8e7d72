//! Ports that are kept for a test, so that nobody takes one before its program listens there, or while that is down.

use std::cell::RefCell;
use std::net::Ipv4Addr;
use std::sync::Mutex;
use std::thread;

use tokio::net::TcpSocket;

thread_local! {
    /// Each test has a thread of its own, so these are closed when it ends.
    static OF_THIS_TEST: RefCell<Vec<TcpSocket>> = const { RefCell::new(Vec::new()) };
}

/// A helper thread can end before its test, so its few sockets stay open until all tests have ended.
static OF_HELPERS: Mutex<Vec<TcpSocket>> = Mutex::new(Vec::new());

/// A port of 127.0.0.1 on which nobody listens.
///
/// A socket stays bound to it, and never listens. Linux then gives the port to nobody who asks for any port, but a program that
/// names it and sets `SO_REUSEADDR` can listen there, as those with `std`, Tokio, Zenoh or Go do. Other systems would refuse
/// that program, so there the port is let go.
pub(crate) fn free_port() -> u16 {
    let socket = TcpSocket::new_v4().unwrap();
    socket.set_reuseaddr(true).unwrap();
    socket.bind((Ipv4Addr::LOCALHOST, 0).into()).unwrap();
    let port = socket.local_addr().unwrap().port();
    if cfg!(target_os = "linux") {
        // The thread of a test has the name of that test, and a helper thread has none.
        match thread::current().name() {
            Some(_) => OF_THIS_TEST.with_borrow_mut(|kept| kept.push(socket)),
            None => OF_HELPERS.lock().unwrap().push(socket),
        }
    }
    port
}

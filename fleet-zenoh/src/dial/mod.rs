//! Opens links to listed addresses in Zenoh's place, and only once an address has answered a [probe](crate::probe).
//!
//! Zenoh accepts one QUIC handshake at a time. A node that connected without asking, and could send but not hear, would keep all
//! others out for 30 s with each attempt. Asking also finds the address of a name that works, and notices the end of an outage
//! sooner than QUIC's growing pauses do.

mod dialer;
mod listed;

pub(crate) use dialer::Dialer;
pub(crate) use listed::Listed;

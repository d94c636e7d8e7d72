//! Keeps a panic in the application's code from ending the thread of a node.
//!
//! A node is often a witness too, and the other nodes run the same code on the same tasks. So one panic could stop a fleet.

use alloc::string::String;

/// Calls code of the application, and returns the message of its panic, if it has one.
#[cfg(feature = "std")]
#[inline]
pub(crate) fn catch<T>(call: impl FnOnce() -> T) -> Result<T, String> {
    std::panic::catch_unwind(core::panic::AssertUnwindSafe(call)).map_err(|payload| {
        let text = payload.downcast_ref::<String>().map(String::as_str);
        let text = text.or_else(|| payload.downcast_ref::<&str>().copied());
        text.unwrap_or("no message").into()
    })
}

/// Without the standard library, a panic cannot be caught.
#[cfg(not(feature = "std"))]
#[inline]
pub(crate) fn catch<T>(call: impl FnOnce() -> T) -> Result<T, String> {
    Ok(call())
}

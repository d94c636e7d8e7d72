//! How the programs are told to stop.

use std::io::Read;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// A flag that becomes true on SIGINT, SIGTERM and SIGHUP; with `with_parent` also when the standard input ends, which it
/// does when the process that started this one is gone. A second signal ends the program at once, with 130.
///
/// # Errors
/// If the system lets nobody listen.
pub fn when_told(with_parent: bool) -> Result<Arc<AtomicBool>, String> {
    let stop = fleet_zenoh::site::stop_on_signal()?;
    if with_parent {
        let seen = stop.clone();
        let watch = move || {
            let mut byte = [0];
            while matches!(std::io::stdin().read(&mut byte), Ok(read) if read > 0) {}
            seen.store(true, Ordering::Relaxed);
        };
        crate::spawn("parent", watch)?;
    }
    Ok(stop)
}

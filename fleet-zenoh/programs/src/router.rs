//! A router: a Zenoh session that passes on what others send.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use zenoh::Wait;

use crate::health::{Monitoring, Program};
use crate::setup::{Settings, warn_of_missing_address};
use crate::{links, say};

/// Time between two looks at the flag.
const LOOK: Duration = Duration::from_millis(50);

/// Runs a router until `stop` is set.
///
/// # Errors
/// If it cannot begin, or its session does not close.
pub fn serve(settings: &Settings, stop: &AtomicBool) -> Result<(), String> {
    say::begin();
    let session = settings.session_of_router()?;
    let mut monitoring = Monitoring::start(settings, Program::Router, None, session.tls.as_ref())?;
    warn_of_missing_address(&session);
    let session = links::open(&session, stop)?;
    monitoring.report(&session)?;
    say::milestone(format_args!(
        "router: ready at {}",
        settings.link.listen.join(", ")
    ));
    while !stop.load(Ordering::Relaxed) && !session.is_closed() {
        thread::sleep(LOOK);
    }
    monitoring.end(stop);
    session.close().wait().map_err(|error| error.to_string())?;
    say::milestone(format_args!("router: stopped"));
    Ok(())
}

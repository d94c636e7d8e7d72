//! A robot joins its fleet only when it knows where it is, and how full its battery is. A node has no way to say that it
//! does not know: others would plan with, and show, the values of the settings.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use fleet_core::NodeId;
use tracing::warn;
use zenoh::Wait;

use crate::body::Body;
use crate::health::Monitoring;
use crate::links;
use crate::setup::{BATTERY_READING, POSE, Settings};

/// How long the first readings may take before people are told.
const QUIET: Duration = Duration::from_secs(3);
/// Time between two looks at the body.
const LOOK: Duration = Duration::from_millis(50);

/// Waits for the body's first readings, or until `stop`. Meanwhile the orchestrators get the robot's health, over a session
/// that has no node. Returns whether the body reports on its pose or its charge at all.
pub(super) fn wait(
    settings: &Settings,
    id: NodeId,
    body: &mut impl Body,
    monitoring: &Monitoring,
    stop: &AtomicBool,
) -> Result<bool, String> {
    let first = body.health();
    let has_readings = first
        .iter()
        .any(|status| status.name == POSE || status.name == BATTERY_READING);
    let Some(mut why) = monitoring.checks().missing_readings(first) else {
        return Ok(has_readings);
    };
    let mut missing = || {
        let missing = monitoring.checks().missing_readings(body.health());
        missing.filter(|_| !stop.load(Ordering::Relaxed))
    };
    let began = Instant::now();
    while began.elapsed() < QUIET {
        thread::sleep(LOOK);
        match missing() {
            Some(still) => why = still,
            None => return Ok(true),
        }
    }
    warn!(
        "the robot does not join its fleet yet: {why}. To work without a reading, set `effect = \"none\"` for its check, \
         `health.checks.{POSE}` or `health.checks.{BATTERY_READING}`"
    );
    let session = match links::open(&settings.session_of_robot(id)?, stop) {
        Err(_) if stop.load(Ordering::Relaxed) => return Ok(true),
        opened => opened?,
    };
    let reporting = monitoring.report_before_joining(&session)?;
    while missing().is_some() {
        thread::sleep(LOOK);
    }
    monitoring.follow(stop);
    drop(reporting);
    if let Err(error) = session.close().wait() {
        warn!("link: {error}");
    }
    Ok(true)
}

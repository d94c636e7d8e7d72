//! What can be written in the lists of the command line.

use std::time::Duration;

use fleet_simulator::program::seconds;
use fleet_simulator::study::number_in;

/// Nobody waits longer before it claims a task, in seconds.
const SETTLE: f64 = 60.0;

pub(crate) fn loss(text: &str) -> Result<f64, String> {
    // So that -0 is 0.
    number_in(text, 0.0..1.0, "0 to below 1").map(f64::abs)
}

pub(crate) fn settle(text: &str) -> Result<Duration, String> {
    at_most(text, SETTLE)
}

fn at_most(text: &str, most: f64) -> Result<Duration, String> {
    match seconds(text)? {
        time if time.as_secs_f64() > most => Err(format!("{text} is more than {most} seconds")),
        time => Ok(time),
    }
}

/// A time from the beginning of the simulation on.
pub(crate) fn span(text: &str) -> Result<Duration, String> {
    at_most(text, 1e6)
}

/// A multiple of an average.
pub(crate) fn room(text: &str) -> Result<f64, String> {
    number_in(text, 1.0..=1_000.0, "1 to 1000")
}

/// A time of the simulation, after its beginning.
pub(crate) fn duration(text: &str) -> Result<Duration, String> {
    let duration = seconds(text)?;
    if duration.is_zero() || duration > Duration::from_secs(1_000_000) {
        return Err(format!("{text} is not from above 0 to 1000000 seconds"));
    }
    Ok(duration)
}

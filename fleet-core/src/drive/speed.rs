//! How fast a body may be, so that it keeps the limit of its lane and enters the next ones slowly enough.

use crate::movement::{Path, SpeedLimit};
use crate::place::Point;

/// A body is taken to slow down by this many m/s², unless even its halts are softer.
const SLOWING: f64 = 0.5;
/// The seconds from a pose until the body obeys the limit that follows from it.
const REACTION: f64 = 0.5;
/// Before a slow lane the limit falls in steps of this many m/s, since each change is a message to the body.
const STEP: f64 = 0.2;

pub(super) fn metres_a_second(limit: SpeedLimit) -> Option<f64> {
    limit.map(|millimetres| f64::from(millimetres.get()) / 1e3)
}

/// The limit for a body that is `here` on `path`, and halts with this `braking`.
pub(super) fn allowed(path: &Path, here: Point, top_speed: f64, braking: Option<f64>) -> Option<f64> {
    let slowing = braking.map_or(SLOWING, |braking| braking.min(SLOWING));
    let (mut from, mut metres, lag) = (here, 0.0, slowing * REACTION);
    let for_line = |(to, limit): (&Point, &SpeedLimit)| {
        let before = metres;
        (from, metres) = (*to, metres + from.distance(*to));
        let limit = metres_a_second(*limit)?;
        let most = libm::sqrt(lag * lag + limit * limit + 2.0 * slowing * before) - lag;
        (most < top_speed.max(limit)).then(|| limit + STEP * libm::floor((most - limit).max(0.0) / STEP))
    };
    path.points
        .iter()
        .zip(&path.limits)
        .filter_map(for_line)
        .reduce(f64::min)
}

//! The velocity that takes a body along its way, or to a pose close by.

use core::f64::consts::TAU;

use super::frame::Frame;
use super::limits::{Limits, STAND, Velocity};
use super::way::Way;

/// The speed for each metre that is left. No velocity lasts long enough to carry the body past its end.
const GAIN: f64 = 1.7;
/// The same for turns.
const TURN_GAIN: f64 = 2.5;
/// The top speed of a body that adjusts its place, in metres a second.
const GENTLE: f64 = 0.25;
/// Errors of this many metres or radians are left alone, so that a body that stands gets zeros.
const SLACK: f64 = 0.005;
/// Within this many metres of its end, a body that can step aside walks in any direction.
const CLOSE: f64 = 0.2;
/// The seconds of its way that a fast body looks ahead at least. With fewer it would weave.
const FORESIGHT: f64 = 0.45;

/// Whether a body that comes to `rest` there has only to [`adjust`] its pose.
pub(super) fn can_settle(rest: Frame, way: &Way, limits: Limits) -> bool {
    let reach = if limits.steps_sideways() {
        CLOSE.min(way.sight())
    } else {
        way.tolerance() / 2.0
    };
    way.metres_left(rest.point()) <= reach
}

/// Makes this short `step`. A body that cannot step aside leaves that part out.
pub(super) fn adjust(step: Frame, limits: Limits) -> Velocity {
    let rate =
        |error: f64, gain: f64, most: f64| (gain * (error - error.clamp(-SLACK, SLACK))).clamp(-most, most);
    let velocity = Velocity {
        ahead: rate(step.x, GAIN, limits.ahead),
        left: rate(step.y, GAIN, limits.sideways),
        turn: rate(step.turn, TURN_GAIN, limits.turn),
        ..STAND
    };
    velocity.at_most(GENTLE.min(libm::sqrt(limits.braking * step.length())))
}

/// A slow turn on the spot shows whether the pose is alive, and needs no floor.
pub(super) fn probe(limits: Limits) -> Velocity {
    Velocity {
        turn: limits.turn / 4.0,
        ..STAND
    }
}

/// Heads for a point a little ahead on the way.
pub(super) fn pursue(rest: Frame, way: &Way, limits: Limits) -> Velocity {
    let top = top_speed(rest, way, limits);
    let aim = way.aim(rest.point(), way.sight().max(top * FORESIGHT));
    let bearing = rest.to(Frame::at(aim, 0.0)).bearing();
    let (sin, cos) = libm::sincos(bearing);
    // Farther off its course than this many radians, a body only turns.
    let widest = 0.2 + way.sight() * if limits.steps_sideways() { 3.0 } else { 1.5 };
    let askew = ((bearing / widest) * (bearing / widest)).min(1.0);
    let speed = top * (1.0 - askew);
    // Legs wander while they turn, so the body also steps back to its line.
    let on_line = way.ahead(rest.point()).next().filter(|_| limits.steps_sideways());
    let back = on_line.map_or(STAND, |[point, _]| adjust(rest.to(Frame::at(point, 0.0)), limits));
    let (speed, aside) = match limits.steps_sideways() {
        true => (speed.min(limits.sideways / sin.abs().max(1e-9)), sin),
        false => (speed, 0.0),
    };
    Velocity {
        ahead: (speed * cos + back.ahead).min(limits.ahead),
        left: (speed * aside + back.left).clamp(-limits.sideways, limits.sideways),
        turn: (TURN_GAIN * bearing).clamp(-limits.turn, limits.turn),
        ..STAND
    }
}

/// The speed at which the body can take each corner and stop at the end, with half of its brakes.
fn top_speed(rest: Frame, way: &Way, limits: Limits) -> f64 {
    let before = |metres: f64, speed: f64| {
        libm::sqrt(speed * speed + limits.braking * metres).min(speed + GAIN * metres)
    };
    let mut top = limits.ahead.min(before(way.metres_left(rest.point()), 0.0));
    let (mut metres, mut course, sight) = (0.0_f64, None::<f64>, way.sight());
    for [from, to] in way.ahead(rest.point()).filter(|[from, to]| from != to) {
        let direction = libm::atan2(to.y() - from.y(), to.x() - from.x());
        if let Some(course) = course.replace(direction) {
            let angle = libm::remainder(direction - course, TAU).abs().max(1e-3);
            top = top.min(before(
                (metres - sight).max(0.0),
                limits.turn.min(1.5) * sight / angle,
            ));
        }
        metres += from.distance(to);
    }
    top
}

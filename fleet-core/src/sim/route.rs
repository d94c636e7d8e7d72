//! The route of a simulated body: points, each with the time at which the body is there.

use std::time::Duration;

use crate::place::Point;
use crate::time::Time;

pub(super) fn seconds(seconds: f64) -> Duration {
    Duration::try_from_secs_f64(seconds.max(0.0)).unwrap_or(Duration::MAX)
}

/// When each point of `path` is reached.
pub(super) fn timed(path: &[Point], now: Time, speed: f64) -> Vec<(Time, Point)> {
    let mut metres = 0.0;
    let mut route = Vec::with_capacity(path.len());
    for (k, point) in path.iter().enumerate() {
        metres += k
            .checked_sub(1)
            .map_or(0.0, |before| path[before].distance(*point));
        route.push((now + seconds(metres / speed), *point));
    }
    route
}

/// The leg of `route` that is driven at `now`, by the index of its end.
pub(super) fn leg(route: &[(Time, Point)], now: Time) -> usize {
    route
        .partition_point(|(at, _)| *at <= now)
        .clamp(1, route.len().max(2) - 1)
}

/// Where a robot on `route` is at `now`, and the point that it drives to.
pub(super) fn along(route: &[(Time, Point)], now: Time) -> Option<(Point, Point)> {
    let end = leg(route, now);
    let ((left, from), (right, to)) = (*route.get(end - 1)?, *route.get(end).or(route.last())?);
    let whole = right.since(left).as_secs_f64();
    let share = if whole > 0.0 {
        (now.since(left).as_secs_f64() / whole).min(1.0)
    } else {
        1.0
    };
    let mix = |a: f64, b: f64| a + (b - a) * share;
    Some((Point::new(mix(from.x(), to.x()), mix(from.y(), to.y())), to))
}

/// Metres driven on `route` between two moments.
pub(super) fn driven(route: &[(Time, Point)], from: Time, to: Time) -> f64 {
    let at = |now: Time| {
        let end = leg(route, now);
        let whole: f64 = route[..end.min(route.len())]
            .windows(2)
            .map(|pair| pair[0].1.distance(pair[1].1))
            .sum();
        let start = route[(end - 1).min(route.len() - 1)].1;
        whole + along(route, now).map_or(0.0, |(point, _)| start.distance(point))
    };
    (at(to) - at(from)).max(0.0)
}

/// The direction from one point to another, to the nearest of eight.
pub(super) fn heading(from: Point, to: Point) -> Option<f64> {
    const EIGHTH: f64 = core::f64::consts::FRAC_PI_4;
    let (dx, dy) = (to.x() - from.x(), to.y() - from.y());
    if dx == 0.0 && dy == 0.0 {
        return None;
    }
    // tan(pi / 8): where one of the eight directions gives way to the next.
    let (flat, steep) = (
        dy.abs() < 0.414_213_562_373_095 * dx.abs(),
        dx.abs() < 0.414_213_562_373_095 * dy.abs(),
    );
    let eighths = match (dx > 0.0, dy > 0.0) {
        (true, _) if flat => 0.0,
        (false, _) if flat => 4.0,
        (_, true) if steep => 2.0,
        (_, false) if steep => -2.0,
        (true, true) => 1.0,
        (false, true) => 3.0,
        (false, false) => -3.0,
        (true, false) => -1.0,
    };
    Some(eighths * EIGHTH)
}

/// The seconds between two moments in which a body is on `route`.
pub(super) fn under_way(route: &[(Time, Point)], from: Time, to: Time) -> f64 {
    let ends = route.first().zip(route.last());
    ends.map_or(0.0, |((start, _), (end, _))| {
        to.min(*end).since(from.max(*start)).as_secs_f64()
    })
}

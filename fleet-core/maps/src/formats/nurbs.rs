//! The curves of LIF's edges.

use fleet_core::Point;

use super::tree::Node;

/// Straight pieces between two knots. A quarter circle comes out 0.04 % too short.
const PIECES: u32 = 16;

/// Points along a trajectory, without its two ends. `None` if it is no valid curve.
pub(super) fn points(trajectory: &Node<'_>) -> Option<Vec<Point>> {
    let knots = trajectory.get("knotVector").items().ok()?;
    let knots: Vec<f64> = knots
        .iter()
        .map(|knot| knot.number().ok())
        .collect::<Option<_>>()?;
    let mut controls = Vec::new();
    for control in trajectory.get("controlPoints").items().ok()? {
        let weight = control
            .get("weight")
            .optional(|weight| weight.within(1e-9, 1e9))
            .ok()?
            .unwrap_or(1.0);
        let point = control.point().ok()?;
        controls.push([point.x() * weight, point.y() * weight, weight]);
    }
    let degree = knots.len().checked_sub(controls.len() + 1)?;
    if !(1..controls.len().min(16)).contains(&degree) || !knots.is_sorted() {
        return None;
    }
    let pieces = if degree == 1 { 1 } else { PIECES };
    let mut points = Vec::new();
    for span in (degree..controls.len()).filter(|span| knots[*span] < knots[span + 1]) {
        for piece in 1..=pieces {
            let at = knots[span] + (knots[span + 1] - knots[span]) * f64::from(piece) / f64::from(pieces);
            points.push(de_boor(
                controls[span - degree..=span].to_vec(),
                &knots[span - degree..],
                at,
            ));
        }
    }
    points.pop()?;
    Some(points)
}

/// The point at the parameter `at`, from the weighted control points of its span.
fn de_boor(mut controls: Vec<[f64; 3]>, knots: &[f64], at: f64) -> Point {
    let degree = controls.len() - 1;
    for round in 1..=degree {
        for k in (round..=degree).rev() {
            let share = (at - knots[k]) / (knots[k + 1 + degree - round] - knots[k]);
            controls[k] =
                std::array::from_fn(|axis| (1.0 - share) * controls[k - 1][axis] + share * controls[k][axis]);
        }
    }
    let [x, y, weight] = controls[degree];
    Point::new(x / weight, y / weight)
}

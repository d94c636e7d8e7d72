//! Gives a body the lines of its granted way, each once.

use super::body::Body;
use crate::movement::{Way, is_on};

/// Points within so many metres of a line count as on it.
const STRAIGHT: f64 = 1e-6;

#[derive(Debug, Default)]
pub(super) struct Lines {
    /// The ticket of the way that the body follows, and the count of its points up to the last that the body has.
    given: (u32, u32),
    /// Whether the body has refused to extend a drive.
    stops_at_corners: bool,
}

impl Lines {
    /// Whether `way` still has what the body was given.
    pub(super) fn are_part_of(&self, way: Option<&Way>) -> bool {
        match way {
            Some(Way::Drive { ticket, .. }) => *ticket == self.given.0,
            // The body is within the tolerance of its last point, and may come nearer.
            Some(Way::Arrived | Way::End) => true,
            _ => false,
        }
    }

    /// Starts a body that stands.
    pub(super) fn begin(&mut self, way: &Way, body: &mut impl Body) {
        let Way::Drive {
            ticket,
            passed,
            from,
            points,
        } = way
        else {
            return;
        };
        // One drive along a straight run saves such a body a stop at each vertex.
        let is_straight = |end: &usize| is_on(points[end - 1], [*from, points[*end]], STRAIGHT);
        let run = (1..points.len()).take_while(is_straight).last();
        let last = run.filter(|_| self.stops_at_corners).unwrap_or(0);
        if let Some(to) = points.get(last) {
            body.follow(*to);
            self.given = (*ticket, passed.wrapping_add(last as u32 + 1));
            self.extend(way, body);
        }
    }

    /// Gives a body that drives the points that are new.
    pub(super) fn extend(&mut self, way: &Way, body: &mut impl Body) {
        let Way::Drive { passed, points, .. } = way else {
            return;
        };
        for point in points.iter().skip(self.given.1.wrapping_sub(*passed) as usize) {
            self.stops_at_corners = !body.extend(*point);
            if self.stops_at_corners {
                return;
            }
            self.given.1 = self.given.1.wrapping_add(1);
        }
    }
}

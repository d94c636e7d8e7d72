use alloc::vec::Vec;

use crate::place::Point;
use crate::sorted::Sort;

/// Finds the nearest of some points: sorted along x, looked at outwards from the question.
#[derive(Clone)]
pub(crate) struct Nearest {
    /// Sorted; the number is the point's place in what was given.
    points: Vec<(Point, u32)>,
}

impl Nearest {
    pub(crate) fn new(points: impl Iterator<Item = Point>) -> Self {
        let mut points: Vec<(Point, u32)> = points.zip(0..).collect();
        points.order();
        Nearest { points }
    }

    /// The number of the nearest point and how far it is; the lower number of two that are as near.
    ///
    /// Complexity: O(n) at worst, O(sqrt n) where the points are spread evenly.
    pub(super) fn of(&self, point: Point) -> Option<(u32, f64)> {
        let mut best: Option<(f64, u32)> = None;
        for (far, other, number) in self.outwards(point.x()) {
            if best.is_some_and(|(metres, _)| far > metres) {
                break;
            }
            let found = (point.distance(other), number);
            if best.is_none_or(|best| found < best) {
                best = Some(found);
            }
        }
        best.map(|(metres, number)| (number, metres))
    }

    /// All points, by how far they are from `x` along x, which comes first, and with their numbers.
    pub(crate) fn outwards(&self, x: f64) -> impl Iterator<Item = (f64, Point, u32)> + '_ {
        let middle = self.points.partition_point(|(other, _)| other.x() < x);
        let (left, right) = self.points.split_at(middle);
        let (mut left, mut right) = (left.iter().rev().peekable(), right.iter().peekable());
        let far = move |next: Option<&&(Point, u32)>| {
            next.map_or(f64::INFINITY, |(point, _)| (point.x() - x).abs())
        };
        core::iter::from_fn(move || {
            let (before, behind) = (far(left.peek()), far(right.peek()));
            let next = if before < behind {
                left.next()
            } else {
                right.next()
            };
            next.map(|(point, number)| (before.min(behind), *point, *number))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_is_the_nearest_and_the_first_of_equals() {
        let points: Vec<Point> = (0..200)
            .map(|k| Point::new(f64::from(k * 37 % 50), f64::from(k * 61 % 40)))
            .collect();
        let nearest = Nearest::new(points.iter().copied());
        for k in 0..500 {
            let from = Point::new(f64::from(k % 61) - 5.5, f64::from(k * 7 % 53) - 6.0);
            let all = points.iter().zip(0..);
            let expected = all
                .map(|(point, number)| (from.distance(*point), number))
                .min_by(|a, b| a.partial_cmp(b).unwrap())
                .map(|(metres, number)| (number, metres));
            assert_eq!(nearest.of(from), expected);
        }
    }

    #[test]
    fn of_nothing_there_is_no_nearest() {
        let nearest = Nearest::new(core::iter::empty());
        assert_eq!(nearest.of(Point::new(0.0, 0.0)), None);
    }
}

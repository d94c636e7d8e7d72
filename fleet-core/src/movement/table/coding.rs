//! A base as it is stored.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::base::{Base, Discs, Position, Step};
use crate::place::{Place, Point};

#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct StoredBase {
    number: u32,
    ticket: u32,
    radius: u32,
    first: u32,
    start: Option<StoredPoint>,
    /// Each with its bends, its end, whether it is a ride, and its leeway.
    steps: Vec<(Vec<StoredPoint>, StoredPoint, bool, u16)>,
    /// They follow the entry, which has no room for them in format 2.
    #[serde(skip)]
    pub(super) sightings: Discs,
}

/// No point is rounded: robots and vehicles know their stops by the exact numbers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
enum StoredPoint {
    /// Whole micrometres from the last point of this form. That takes a third of the bytes.
    Offset(i64, i64),
    Exact(Point),
}

/// The last point that was stored as an offset.
#[derive(Default)]
struct Cursor([i64; 2]);

impl Cursor {
    fn point(&self) -> Point {
        Point::new(self.0[0] as f64 / 1e6, self.0[1] as f64 / 1e6)
    }

    fn write(&mut self, point: Point) -> StoredPoint {
        let next = Cursor([point.x(), point.y()].map(|metres| libm::round(metres * 1e6) as i64));
        if next.point() != point {
            return StoredPoint::Exact(point);
        }
        let ([x, y], Cursor([from_x, from_y])) = (next.0, core::mem::replace(self, next));
        StoredPoint::Offset(x.wrapping_sub(from_x), y.wrapping_sub(from_y))
    }

    fn read(&mut self, stored: StoredPoint) -> Option<Point> {
        let point = match stored {
            StoredPoint::Exact(point) => point,
            StoredPoint::Offset(x, y) => {
                self.0 = [self.0[0].wrapping_add(x), self.0[1].wrapping_add(y)];
                self.point()
            }
        };
        Place::Point(point).check().ok().map(|_| point)
    }
}

impl StoredBase {
    pub(super) fn of(base: &Base) -> Self {
        let mut cursor = Cursor::default();
        let start = base.start.map(|start| cursor.write(start.point));
        let step = |step: &Step| {
            let bends = step.bends.iter().map(|bend| cursor.write(*bend)).collect();
            (bends, cursor.write(step.end.point), step.by_lift, step.leeway)
        };
        StoredBase {
            number: base.number,
            ticket: base.ticket,
            radius: base.radius,
            first: base.first,
            start,
            steps: base.steps.iter().map(step).collect(),
            sightings: base.sightings,
        }
    }

    /// The numbers of its claim and of its last step.
    pub(super) const fn grant(&self) -> (u32, u32) {
        (self.number, self.first.saturating_add(self.steps.len() as u32))
    }

    /// The base without notes. `None` if a point is out of range.
    pub(super) fn read(&self) -> Option<Base> {
        let mut cursor = Cursor::default();
        let start = match self.start {
            Some(start) => Some(Position::beside(cursor.read(start)?)),
            None if self.steps.is_empty() => None,
            None => return None,
        };
        let step = |(bends, end, by_lift, leeway): &(Vec<StoredPoint>, StoredPoint, bool, u16)| {
            Some(Step {
                bends: bends
                    .iter()
                    .map(|bend| cursor.read(*bend))
                    .collect::<Option<_>>()?,
                end: Position::beside(cursor.read(*end)?),
                by_lift: *by_lift,
                leeway: *leeway,
                lane: None,
            })
        };
        for (point, _) in self.sightings.iter().flatten() {
            Place::Point(*point).check().ok()?;
        }
        Some(Base {
            sightings: self.sightings,
            number: self.number,
            ticket: self.ticket,
            radius: self.radius,
            start,
            first: self.first,
            steps: self.steps.iter().map(step).collect::<Option<_>>()?,
        })
    }
}

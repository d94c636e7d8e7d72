//! How the levels lie side by side in the one plane of a fleet.

use fleet_core::{Point, limits};

use crate::layout::{Layout, Spot};

/// The least room between two levels, in metres.
const GAP: f64 = 20.0;

#[derive(Debug)]
pub(crate) struct Plane {
    /// The lower left corner of all levels, each in its own coordinates.
    pub(crate) low: Point,
    /// Their upper right corner.
    pub(crate) high: Point,
    /// Metres from one level to the next. A power of two, so that few changes of a map change it.
    stride: f64,
    levels: usize,
}

impl Plane {
    pub(crate) fn of(layout: &Layout) -> Result<Self, String> {
        let levels = layout.levels.len();
        let [low, high] = bounds((0..levels).flat_map(|level| outline(layout, level)));
        let stride = ((high.x() - low.x() + GAP).ceil() as u64).next_power_of_two() as f64;
        if high.x() + stride * levels as f64 > limits::COORDINATE {
            return Err("is too wide for so many levels: are its coordinates in metres?".to_owned());
        }
        Ok(Plane {
            low,
            high,
            stride,
            levels,
        })
    }

    pub(crate) fn point(&self, Spot { level, point }: Spot) -> Point {
        Point::new(point.x() + level as f64 * self.stride, point.y())
    }

    pub(crate) fn spot(&self, point: Point) -> Spot {
        let middle = (self.low.x() + self.high.x()) / 2.0;
        let level = (((point.x() - middle) / self.stride).round() as usize).min(self.levels - 1);
        if level == 0 {
            return Spot { level, point };
        }
        // The shift has cost the last digits: people should get back the number that they wrote.
        let x = ((point.x() - level as f64 * self.stride) * 1e9).round() / 1e9;
        Spot {
            level,
            point: Point::new(x, point.y()),
        }
    }
}

/// Points that span a level.
pub(crate) fn outline(layout: &Layout, level: usize) -> impl Iterator<Item = Point> {
    let corners = layout.levels[level]
        .grid
        .iter()
        .flat_map(|grid| [grid.origin, grid.end()]);
    let spots = layout
        .vertices
        .iter()
        .chain(layout.places.iter().map(|place| &place.spot));
    corners.chain(
        spots
            .filter(move |spot| spot.level == level)
            .map(|spot| spot.point),
    )
}

/// The lower left and the upper right corner around `points`.
pub(crate) fn bounds(mut points: impl Iterator<Item = Point>) -> [Point; 2] {
    let first = points.next().unwrap_or_default();
    points.fold([first; 2], |[low, high], point| {
        [
            Point::new(low.x().min(point.x()), low.y().min(point.y())),
            Point::new(high.x().max(point.x()), high.y().max(point.y())),
        ]
    })
}

/// The point at this share of the line from `from` to `to`.
pub(crate) fn along(from: Point, to: Point, share: f64) -> Point {
    Point::new(
        from.x() + (to.x() - from.x()) * share,
        from.y() + (to.y() - from.y()) * share,
    )
}

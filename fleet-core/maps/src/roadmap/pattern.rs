//! Where vertices should go so that lanes follow the walls: in rows along each corridor, and on a lattice that is turned
//! like the building.

use fleet_core::Point;
use fleet_core::movement::VertexUse;

use super::axis::{Axis, unit};
use super::clearance::Clearance;
use super::corridors::{self, Corridor, steps};

/// Walls that differ from the axes by less than this, in radians, count as parallel to them.
const UPRIGHT: f64 = 0.005;

/// The points side by side at one place of a corridor.
pub(super) struct Rank {
    /// From right to left.
    pub(super) points: Vec<(Point, VertexUse)>,
    /// The point between two lanes, for robots that are too large for either.
    pub(super) middle: Option<Point>,
}

/// In the positions of a [`Clearance`].
pub(super) struct Pattern {
    /// Those of the longest corridors come first.
    pub(super) ranks: Vec<Rank>,
    /// A line of the lattice, which begins at one of its points.
    pub(super) lattice: Axis,
}

impl Pattern {
    /// A lattice along the edges of the map, and nothing else.
    pub(super) fn upright(pitch: usize) -> Self {
        let first = (pitch / 2) as f64;
        Pattern {
            ranks: Vec::new(),
            lattice: Axis {
                origin: Point::new(first, first),
                heading: [1.0, 0.0],
            },
        }
    }

    pub(super) fn along_walls(floor: &Clearance<'_>, room: &[f32], middles: &[usize], pitch: usize) -> Self {
        let corridors = corridors::find(floor, room, middles, pitch as f64);
        let ranks = corridors
            .iter()
            .flat_map(|it| ranks(it, floor.radius, pitch as f64));
        Pattern {
            ranks: ranks.collect(),
            lattice: Axis {
                heading: direction_of_walls(floor, room),
                ..Self::upright(pitch).lattice
            },
        }
    }

    /// The points of the lattice row by row, up to the upper right `corner` of the map and somewhat beyond its edges.
    pub(super) fn lattice_points(&self, corner: Point, pitch: f64) -> impl Iterator<Item = Point> + use<> {
        let (axis, [x, y]) = (self.lattice, [corner.x(), corner.y()]);
        let corners = [(0.0, 0.0), (x, 0.0), (0.0, y), (x, y)].map(|(x, y)| Point::new(x, y));
        let range = |positions: [f64; 4]| {
            let mut counts = positions.map(|position| (position / pitch) as i32);
            counts.sort_unstable();
            (counts[0]..=counts[3]).map(move |count| f64::from(count) * pitch)
        };
        let columns = range(corners.map(|corner| axis.along(corner)));
        range(corners.map(|corner| axis.left(corner)))
            .flat_map(move |left| columns.clone().map(move |along| axis.at(along, left)))
    }
}

/// The ranks of a corridor. They begin and end a step outside, so that robots enter it straight.
fn ranks(corridor: &Corridor, radius: f64, pitch: f64) -> impl Iterator<Item = Rank> {
    let (axis, rows) = (corridor.axis, corridor.rows(radius, pitch));
    // Each row gets an equal share of the floor that is to spare.
    let apart = (corridor.span + 2.0 * radius) / rows as f64;
    steps(corridor.length + 2.0 * pitch, pitch).map(move |along| {
        let point = |row: usize| {
            let left = (row as f64 - (rows - 1) as f64 / 2.0) * apart;
            // Robots keep to the right. A row in the middle serves both directions.
            let usage = match 2 * row + 1 == rows {
                true => VertexUse::Any,
                false => VertexUse::OneDirection(axis.heading.map(|it| -left.signum() * it)),
            };
            (axis.at(along - pitch, left), usage)
        };
        Rank {
            points: (0..rows).map(point).collect(),
            middle: (rows == 2).then(|| axis.at(along - pitch, 0.0)),
        }
    })
}

/// The direction to which most walls are parallel, or at a right angle.
///
/// Near a wall, the room grows at a right angle to it. Four times that angle is the same for all four walls of a room, so those
/// vectors can be added up.
fn direction_of_walls(floor: &Clearance<'_>, room: &[f32]) -> [f64; 2] {
    let (reach, width, mut sum) = ((floor.radius / 2.0).ceil() as usize, floor.width, [0.0; 2]);
    let rows = (reach..(room.len() / width).saturating_sub(reach)).step_by(reach);
    let points = rows.flat_map(|y| {
        (reach..width.saturating_sub(reach))
            .step_by(reach)
            .map(move |x| y * width + x)
    });
    for k in points.filter(|k| floor.fits[*k] && f64::from(room[*k]) < 3.0 * floor.radius) {
        let [x, y] = [reach, reach * width].map(|step| f64::from(room[k + step] - room[k - step]));
        let [x, y] = doubled(doubled([x, y].map(|rise| rise / (2 * reach) as f64)));
        sum = [sum[0] + x, sum[1] + y];
    }
    let heading = halved(halved(unit(sum)));
    // A floor without such points gives no number, and fails this test too.
    if heading[1].abs() > UPRIGHT {
        heading
    } else {
        [1.0, 0.0]
    }
}

/// The vector at twice the angle to the x axis.
fn doubled([x, y]: [f64; 2]) -> [f64; 2] {
    [x * x - y * y, 2.0 * x * y]
}

/// The same at half the angle, for a vector of length 1.
fn halved([x, y]: [f64; 2]) -> [f64; 2] {
    [((1.0 + x) / 2.0).sqrt(), ((1.0 - x) / 2.0).sqrt().copysign(y)]
}

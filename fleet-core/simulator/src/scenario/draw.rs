//! Places that are drawn from a seed.

use fleet_core::Point;
use fleet_core::travel::Cell;
use rand::RngExt;
use rand::rngs::Xoshiro256PlusPlus;

use super::random::{between, weighted};
use super::{Floor, Regions};

/// Where a place may be drawn.
#[derive(Clone, Debug)]
pub(crate) enum Area {
    /// Centres of cells.
    Cells(Vec<Point>),
    /// Left, bottom, right, top, in metres; none without area.
    Rectangles(Vec<[f64; 4]>),
}

impl Area {
    /// All of one region.
    pub(crate) fn region(regions: &Regions<'_>, region: usize) -> Self {
        if let Some(site) = regions.site {
            return Area::Cells(site.points(region));
        }
        match regions.floor {
            Floor::Map(map) => {
                let all = [0, 0, map.width() as usize - 1, map.height() as usize - 1];
                Self::cells(regions, region, &[all])
            }
            Floor::Open { width, height } => Area::Rectangles(vec![[0.0, 0.0, *width, *height]]),
        }
    }

    /// The cells of a region in rectangles of first and last column and row: `[column, row, column, row]`.
    pub(crate) fn cells(regions: &Regions<'_>, region: usize, rectangles: &[[usize; 4]]) -> Self {
        let (Some(map), Some(parts)) = (regions.floor.map(), &regions.parts) else {
            return Area::Cells(Vec::new());
        };
        let every = rectangles.iter().flat_map(|[left, top, right, bottom]| {
            (*top..=*bottom).flat_map(move |row| (*left..=*right).map(move |column| (column, row)))
        });
        let cells = every.map(|(column, row)| Cell {
            column: column as u32,
            row: row as u32,
        });
        let cells = cells.filter(|cell| parts.of(*cell) == Some(region));
        Area::Cells(cells.map(|cell| map.centre(cell)).collect())
    }

    /// Whether there is no place in it.
    pub(crate) fn is_empty(&self) -> bool {
        match self {
            Area::Cells(cells) => cells.is_empty(),
            Area::Rectangles(rectangles) => rectangles.is_empty(),
        }
    }

    /// A place in it, each as likely as any other. It must not be empty.
    pub(crate) fn draw(&self, rng: &mut Xoshiro256PlusPlus) -> Point {
        match self {
            Area::Cells(cells) => cells[rng.random_range(0..cells.len())],
            Area::Rectangles(rectangles) => {
                let sizes = rectangles
                    .iter()
                    .map(|[left, bottom, right, top]| (right - left) * (top - bottom));
                let [left, bottom, right, top] = rectangles[weighted(rng, sizes)];
                Point::new(between(rng, (left, right)), between(rng, (bottom, top)))
            }
        }
    }

    /// `count` places, no cell twice; `None` if there are not that many.
    pub(crate) fn draw_apart(mut self, rng: &mut Xoshiro256PlusPlus, count: usize) -> Option<Vec<Point>> {
        (0..count).map(|_| self.take(rng)).collect()
    }

    /// Draws a place, and takes its cell out. `None` if there is none left.
    pub(crate) fn take(&mut self, rng: &mut Xoshiro256PlusPlus) -> Option<Point> {
        match self {
            Area::Cells(cells) if cells.is_empty() => None,
            Area::Cells(cells) => Some(cells.swap_remove(rng.random_range(0..cells.len()))),
            Area::Rectangles(_) => Some(self.draw(rng)),
        }
    }
}

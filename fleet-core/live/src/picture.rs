//! The picture of a map, which the live page and the report draw with the same code.

use fleet_core::Point;
use fleet_core::travel::{Cell, GridMap};
use fleet_maps::SiteMap;
use serde::{Deserialize, Serialize};

/// A map as rows of square cells.
#[derive(Clone, Default, PartialEq, Debug, Serialize, Deserialize)]
pub struct MapPicture {
    /// How many cells a row has.
    pub columns: usize,
    /// One character a cell, the top row first: `.` is free, anything else an obstacle. `k` is drawn as a keep-out area,
    /// and all other obstacles as walls. The cell in column `c` of row `r` has its centre at `x = (c + 0.5) * cell`,
    /// `y = (rows.len() - r - 0.5) * cell` from the map's corner.
    pub rows: Vec<String>,
    /// The side of a cell in metres.
    pub cell: f64,
}

impl MapPicture {
    /// Returns the picture of `grid`, with a `#` for each obstacle.
    pub fn of_grid(grid: &GridMap) -> Self {
        MapPicture::paint(grid, None)
    }

    /// Returns the picture of all levels of `map` with their keep-out areas, and the point of its lower left corner.
    pub fn of_site(map: &SiteMap) -> (Self, Point) {
        let (grid, corner) = map.sketch();
        (MapPicture::paint(&grid, Some(&map.sketch_of_keep_out())), corner)
    }

    fn paint(grid: &GridMap, keep_out: Option<&GridMap>) -> Self {
        let cell = |column, row| match (Cell { column, row }) {
            cell if grid.is_free(cell) => '.',
            cell if keep_out.is_some_and(|keep_out| !keep_out.is_free(cell)) => 'k',
            _ => '#',
        };
        let row = |row| (0..grid.width()).map(|column| cell(column, row)).collect();
        MapPicture {
            columns: grid.width() as usize,
            rows: (0..grid.height()).map(row).collect(),
            cell: grid.cell_size(),
        }
    }
}

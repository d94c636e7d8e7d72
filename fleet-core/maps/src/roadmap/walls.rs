//! The walls of a whole map, for traffic control.

use fleet_core::movement::{Ground, Walls};

use crate::SiteMap;
use crate::grid;
use crate::layout::Spot;

impl SiteMap {
    /// Returns the walls of the levels of cells, in the fleet's plane. The free floor of an occupancy map is open. On a
    /// MovingAI map, robots keep to the lanes.
    ///
    /// # Errors
    /// If a level has too many cells, or they are too small or too large.
    pub fn walls(&self) -> Result<Walls, String> {
        let network = self.network();
        let levels = network.layout.levels.iter().enumerate();
        let mut grids = levels.filter_map(|(level, content)| Some((level, content.grid.as_ref()?)));
        let walls = grids.try_fold(Walls::new(), |walls, (level, grid)| {
            let ground = |x: u32, y: u32| match grid.get((x as i32, y as i32)) {
                Some(grid::Ground::Free | grid::Ground::Margin) if grid.diagonal => Ground::Open,
                Some(grid::Ground::Wall) => Ground::Wall,
                _ => Ground::LanesOnly,
            };
            let origin = network.plane.point(Spot {
                level,
                point: grid.origin,
            });
            walls.with_level(origin, grid.size, [grid.width as u32, grid.height as u32], ground)
        });
        walls.map_err(|invalid| invalid.to_string())
    }
}

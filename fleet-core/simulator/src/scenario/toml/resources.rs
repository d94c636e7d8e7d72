//! The `[[resources]]` of a scenario file.

use fleet_core::resource::{self, Region, Resource};
use fleet_core::travel::Cell;
use fleet_core::{Abilities, Point, RobotId};
use fleet_site::resources::{self, Floor, ResourceTable};

use super::floor;
use super::names::Names;
use super::values::{self, Spot};
use crate::scenario::{Regions, Wrong};

pub(super) type ResourceKeys = ResourceTable<Spot, Vec<String>>;

pub(super) fn read(
    all: &[ResourceKeys],
    floor: &Regions<'_>,
    robots: &Names<'_>,
) -> Result<Vec<Resource>, Wrong> {
    let resources = resources::place(all, &Scene { floor, robots })?;
    resource::check(&resources)?;
    Ok(resources)
}

/// The floor and the robots of a scenario.
struct Scene<'a> {
    floor: &'a Regions<'a>,
    robots: &'a Names<'a>,
}

impl Floor for Scene<'_> {
    type Spot = Spot;
    type Abilities = Vec<String>;

    fn check_level(&self, key: &str) -> Result<(), Wrong> {
        match self.floor.site {
            Some(_) => Ok(()),
            None => Err(Wrong::new(key, "this floor has no levels: leave it out")),
        }
    }

    fn abilities(&self, key: &str, written: &Vec<String>) -> Result<Abilities, Wrong> {
        values::abilities(key, written)
    }

    fn robot(&self, key: &str, name: &str) -> Result<RobotId, Wrong> {
        self.robots.robot(key, name)
    }

    /// A region counts as a zone does: in whole cells on a MovingAI map, otherwise in metres.
    fn region(&self, key: &str, corners: &[f64; 4], level: Option<&str>) -> Result<Region, Wrong> {
        let floor = self.floor;
        let [a, b] = [
            Point::new(corners[0], corners[1]),
            Point::new(corners[2], corners[3]),
        ];
        if let Some(site) = floor.site {
            let on_level = |point| site.point(level, point).map_err(|error| Wrong::new(key, error));
            return Ok(Region::between(on_level(a)?, on_level(b)?));
        }
        floor::check_rectangle(floor.floor, key, corners)?;
        let Some(map) = floor.floor.map() else {
            return Ok(Region::between(a, b));
        };
        let centre = |cell: Point| {
            map.centre(Cell {
                column: cell.x() as u32,
                row: cell.y() as u32,
            })
        };
        Ok(Region::between(centre(a), centre(b)).grown(map.cell_size() / 2.0))
    }

    fn stop(&self, key: &str, spot: &Spot, level: Option<&str>) -> Result<Point, Wrong> {
        floor::place_on(self.floor, key, spot, level)
    }
}

//! The `[[resources]]` of a scenario file.

use fleet_core::resource::{self, Kind, Region, Resource};
use fleet_core::travel::Cell;
use fleet_core::{Ability, Point};
use serde::Deserialize;

use super::floor;
use super::names::Names;
use super::values::{self, Spot};
use crate::scenario::{Regions, Wrong};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ResourceKeys {
    name: String,
    kind: Kind,
    capacity: Option<u32>,
    level: Option<String>,
    #[serde(default)]
    regions: Vec<[f64; 4]>,
    #[serde(default)]
    stops: Vec<Spot>,
    #[serde(default)]
    abilities: Vec<String>,
    #[serde(default)]
    robots: Vec<String>,
}

pub(super) fn read(
    all: &[ResourceKeys],
    floor: &Regions<'_>,
    robots: &Names<'_>,
) -> Result<Vec<Resource>, Wrong> {
    let one = |(k, keys): (usize, &ResourceKeys)| keys.read(&format!("resources[{k}]"), floor, robots);
    let resources = all.iter().enumerate().map(one).collect::<Result<Vec<_>, _>>()?;
    resource::check(&resources)?;
    Ok(resources)
}

impl ResourceKeys {
    fn read(&self, key: &str, floor: &Regions<'_>, robots: &Names<'_>) -> Result<Resource, Wrong> {
        if self.level.is_some() && floor.site.is_none() {
            return Err(Wrong::new(
                format!("{key}.level"),
                "this floor has no levels: leave it out",
            ));
        }
        let mut resource = Resource::new(&self.name, self.kind);
        resource.capacity = self.capacity.unwrap_or(1);
        resource.users = values::abilities(&format!("{key}.abilities"), &self.abilities)?;
        for (k, name) in self.robots.iter().enumerate() {
            let robot = robots.robot(&format!("{key}.robots[{k}]"), name)?;
            resource.users.insert(Ability::of_robot(robot));
        }
        for (k, corners) in self.regions.iter().enumerate() {
            resource
                .regions
                .push(self.region(&format!("{key}.regions[{k}]"), corners, floor)?);
        }
        for (k, spot) in self.stops.iter().enumerate() {
            let stop = floor::place_on(floor, &format!("{key}.stops[{k}]"), spot, self.level.as_deref())?;
            resource.stops.push(stop.into());
        }
        Ok(resource)
    }

    /// A region counts as a zone does: in whole cells on a MovingAI map, otherwise in metres.
    fn region(&self, key: &str, corners: &[f64; 4], floor: &Regions<'_>) -> Result<Region, Wrong> {
        let [a, b] = [
            Point::new(corners[0], corners[1]),
            Point::new(corners[2], corners[3]),
        ];
        if let Some(site) = floor.site {
            let on_level = |point| {
                site.point(self.level.as_deref(), point)
                    .map_err(|error| Wrong::new(key, error))
            };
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
}

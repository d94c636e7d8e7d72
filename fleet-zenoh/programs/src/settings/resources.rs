//! The `[[resources]]` of a settings file.

use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::{Abilities, Ability, Point, RobotId};
use serde::Deserialize;

use super::Settings;
use crate::map::SiteMap;
use crate::{Wrong, names};

/// One resource, as it is written.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ResourceTable {
    name: String,
    kind: Kind,
    capacity: Option<u32>,
    level: Option<String>,
    #[serde(default)]
    regions: Vec<[f64; 4]>,
    #[serde(default)]
    stops: Vec<Spot>,
    #[serde(default)]
    abilities: Abilities,
    #[serde(default)]
    robots: Vec<String>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(
    untagged,
    deny_unknown_fields,
    expecting = "a stop is { x = 1.5, y = 2.0 }, or the name of a place on the map"
)]
enum Spot {
    Named(String),
    Pair([f64; 2]),
    Point { x: f64, y: f64 },
}

impl Settings {
    /// These settings with their resources placed on `map`. Only witnesses need this: robots learn the result.
    pub(crate) fn with_resources(&self, map: Option<&SiteMap>) -> Result<Settings, Wrong> {
        let mut settings = self.clone();
        for (k, table) in self.resources.iter().enumerate() {
            let resource = table
                .read(map)
                .map_err(|wrong| wrong.within(format_args!("resources[{k}]")))?;
            settings.config.resources.push(resource);
        }
        settings.config.check()?;
        Ok(settings)
    }
}

impl ResourceTable {
    fn read(&self, map: Option<&SiteMap>) -> Result<Resource, Wrong> {
        let mut resource = Resource::new(&self.name, self.kind);
        resource.capacity = self.capacity.unwrap_or(1);
        resource.users.clone_from(&self.abilities);
        for (k, name) in self.robots.iter().enumerate() {
            let id = names::id(name).map_err(|error| Wrong::new(format!("robots[{k}]"), error))?;
            resource.users.insert(Ability::of_robot(RobotId::from_u128(id)));
        }
        for (k, [left, bottom, right, top]) in self.regions.iter().copied().enumerate() {
            let corner = |x, y| {
                self.point(x, y, map)
                    .map_err(|error| Wrong::new(format!("regions[{k}]"), error))
            };
            resource
                .regions
                .push(Region::between(corner(left, bottom)?, corner(right, top)?));
        }
        for (k, spot) in self.stops.iter().enumerate() {
            let stop = self
                .stop(spot, map)
                .map_err(|error| Wrong::new(format!("stops[{k}]"), error))?;
            resource.stops.push(stop.into());
        }
        Ok(resource)
    }

    fn stop(&self, spot: &Spot, map: Option<&SiteMap>) -> Result<Point, String> {
        let point = match spot {
            Spot::Named(name) => map
                .ok_or("a named place needs a map: give `map`, or x and y")?
                .place(name)?,
            Spot::Pair([x, y]) | Spot::Point { x, y } => self.point(*x, *y, map)?,
        };
        map.map_or(Ok(()), |map| map.check(point.into()))
            .map_err(|error| error.to_string())?;
        Ok(point)
    }

    fn point(&self, x: f64, y: f64, map: Option<&SiteMap>) -> Result<Point, String> {
        match (map, &self.level) {
            (Some(map), level) => map.point(level.as_deref(), Point::new(x, y)),
            (None, None) => Ok(Point::new(x, y)),
            (None, Some(_)) => Err("a level needs a map: give `map`, or leave `level` out".into()),
        }
    }
}

//! The `[[resources]]` of a settings file or a scenario. The two differ only in how they write places, which a [`Floor`]
//! knows.

use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::{Abilities, Ability, Point, RobotId};
use fleet_maps::SiteMap;
use serde::Deserialize;

use crate::{Wrong, names};

/// One resource, as it is written. `S` is a stop, and `A` the list of abilities.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ResourceTable<S = Spot, A: Default = Abilities> {
    /// The resource's name, in lower case. This key must be given.
    name: String,
    /// Whether the resource is a `bay`, `door`, `lift`, `zone`, `dock` or `charger`. This key must be given.
    kind: Kind,
    /// How many robots may use it at a time, up to 64. The default is 1.
    capacity: Option<u32>,
    /// The level of `regions` and `stops`. The default is the first level.
    level: Option<String>,
    /// The floor that it covers, as a list of `[left, bottom, right, top]`. Widen each region by the robot's radius.
    /// The default is `[]`.
    #[serde(default)]
    regions: Vec<[f64; 4]>,
    /// Its stops, each a named place or a point such as `{ x = 1, y = 2 }`. A charger has one. The default is `[]`.
    #[serde(default = "Vec::new")]
    stops: Vec<S>,
    /// The abilities that let a robot use it. A robot needs just one of them, or to be named in `robots`. By default,
    /// all robots may use it, unless `robots` names some.
    #[serde(default)]
    abilities: A,
    /// The robots that may use it, whatever their abilities. By default, all robots may use it, unless `abilities`
    /// names some.
    #[serde(default)]
    robots: Vec<String>,
}

/// A stop of a resource in a settings file.
#[derive(Clone, Debug, Deserialize)]
#[serde(transparent)]
pub struct Spot(Written);

#[derive(Clone, Debug, Deserialize)]
#[serde(
    untagged,
    deny_unknown_fields,
    expecting = "a stop is { x = 1.5, y = 2.0 }, or the name of a place on the map"
)]
enum Written {
    Named(String),
    Pair([f64; 2]),
    Point { x: f64, y: f64 },
}

/// Knows what the places and names in a file stand for. Each method gets the `key` of its value, for the error.
#[allow(clippy::missing_errors_doc)]
pub trait Floor {
    /// A stop, as the file writes it.
    type Spot;
    /// A list of abilities, as the file writes it.
    type Abilities: Default;

    /// Checks that a resource may name a level.
    fn check_level(&self, _key: &str) -> Result<(), Wrong> {
        Ok(())
    }
    /// Returns the abilities.
    fn abilities(&self, key: &str, written: &Self::Abilities) -> Result<Abilities, Wrong>;
    /// Returns the robot that is called `name`.
    fn robot(&self, key: &str, name: &str) -> Result<RobotId, Wrong>;
    /// Returns the region between two corners, each as x and y.
    fn region(&self, key: &str, corners: &[f64; 4], level: Option<&str>) -> Result<Region, Wrong>;
    /// Returns the position of a stop.
    fn stop(&self, key: &str, spot: &Self::Spot, level: Option<&str>) -> Result<Point, Wrong>;
}

/// Places the resources of a file on `floor`.
///
/// # Errors
/// Names the first field that is wrong.
pub fn place<F: Floor>(
    tables: &[ResourceTable<F::Spot, F::Abilities>],
    floor: &F,
) -> Result<Vec<Resource>, Wrong> {
    let place = |(k, table)| place_one(&format!("resources[{k}]"), table, floor);
    tables.iter().enumerate().map(place).collect()
}

/// Returns the chargers that `map` marks, for a site whose own `chargers` and `resources` have none. Otherwise it is empty.
pub fn chargers_of_map<T>(map: &SiteMap, chargers: &[T], resources: &[Resource]) -> Vec<Point> {
    match chargers.is_empty() && resources.iter().all(|resource| resource.kind != Kind::Charger) {
        true => map.chargers().map(|(_, point)| point).collect(),
        false => Vec::new(),
    }
}

/// Places the resource that is written under `key`.
pub(crate) fn place_one<F: Floor>(
    key: &str,
    table: &ResourceTable<F::Spot, F::Abilities>,
    floor: &F,
) -> Result<Resource, Wrong> {
    let level = table.level.as_deref();
    if level.is_some() {
        floor.check_level(&format!("{key}.level"))?;
    }
    let mut resource = Resource::new(&table.name, table.kind);
    resource.capacity = table.capacity.unwrap_or(1);
    resource.users = floor.abilities(&format!("{key}.abilities"), &table.abilities)?;
    for (k, name) in table.robots.iter().enumerate() {
        let robot = floor.robot(&format!("{key}.robots[{k}]"), name)?;
        resource.users.insert(Ability::of_robot(robot));
    }
    for (k, corners) in table.regions.iter().enumerate() {
        let region = floor.region(&format!("{key}.regions[{k}]"), corners, level)?;
        resource.regions.push(region);
    }
    for (k, spot) in table.stops.iter().enumerate() {
        let stop = floor.stop(&format!("{key}.stops[{k}]"), spot, level)?;
        resource.stops.push(stop.into());
    }
    Ok(resource)
}

/// The floor of a settings file: the site's map, or an open plane without one.
impl Floor for Option<&SiteMap> {
    type Spot = Spot;
    type Abilities = Abilities;

    fn abilities(&self, _key: &str, written: &Abilities) -> Result<Abilities, Wrong> {
        Ok(written.clone())
    }

    fn robot(&self, key: &str, name: &str) -> Result<RobotId, Wrong> {
        let id = names::id(name).map_err(|error| Wrong::new(key, error))?;
        Ok(RobotId::from_u128(id))
    }

    fn region(&self, key: &str, corners: &[f64; 4], level: Option<&str>) -> Result<Region, Wrong> {
        let [left, bottom, right, top] = *corners;
        let corner = |x, y| point(*self, level, x, y).map_err(|error| Wrong::new(key, error));
        Ok(Region::between(corner(left, bottom)?, corner(right, top)?))
    }

    fn stop(&self, key: &str, spot: &Spot, level: Option<&str>) -> Result<Point, Wrong> {
        let point = match (&spot.0, self) {
            (Written::Named(name), Some(map)) => map.place(name),
            (Written::Named(_), None) => Err("a named place needs a map: give `map`, or x and y".into()),
            (Written::Pair([x, y]) | Written::Point { x, y }, _) => point(*self, level, *x, *y),
        };
        let point = point.map_err(|error| Wrong::new(key, error))?;
        self.map_or(Ok(()), |map| map.check(point.into()))
            .map_err(|error| Wrong::new(key, error))?;
        Ok(point)
    }
}

fn point(map: Option<&SiteMap>, level: Option<&str>, x: f64, y: f64) -> Result<Point, String> {
    match (map, level) {
        (Some(map), level) => map.point(level, Point::new(x, y)),
        (None, None) => Ok(Point::new(x, y)),
        (None, Some(_)) => Err("a level needs a map: give `map`, or leave `level` out".into()),
    }
}

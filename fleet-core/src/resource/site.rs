//! The resources that a site names in its settings.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ability::{Abilities, Ability};
use crate::invalid::{Invalid, Problem, at_most, in_range, refuse};
use crate::place::{Place, Point};
use crate::robot::Robot;

/// The most resources of a site.
pub const MAX_RESOURCES: usize = 256;
/// The highest capacity of a resource.
pub const MAX_CAPACITY: u32 = 64;
/// Witnesses tell robots all resources in one frame, beside the other settings.
const MAX_BYTES: usize = 32 * 1024;
/// A robot is at a stop within this many metres in x and y.
const AT_STOP: f64 = 0.4;

/// What a resource is.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Kind {
    /// A place to load or unload.
    Bay,
    /// A door or a gate.
    Door,
    /// A lift, with a stop or a region on each level.
    Lift,
    /// A narrow or crowded part of the floor.
    Zone,
    /// A place to dock at a machine.
    Dock,
    /// A charger. Robots with a low battery ask for one by themselves.
    Charger,
}

impl Kind {
    /// Returns the name of the kind in files and tables.
    pub const fn name(self) -> &'static str {
        match self {
            Kind::Bay => "bay",
            Kind::Door => "door",
            Kind::Lift => "lift",
            Kind::Zone => "zone",
            Kind::Dock => "dock",
            Kind::Charger => "charger",
        }
    }
}

/// A rectangle of floor, with its edges.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct Region {
    /// The corner with the least x and y.
    pub min: Point,
    /// The corner with the greatest x and y.
    pub max: Point,
}

impl Region {
    /// Creates the region between two opposite corners.
    pub fn between(a: Point, b: Point) -> Self {
        // Not `f64::min`, which would hide a NaN from the check of the settings.
        let order = |a: f64, b: f64| if a < b { (a, b) } else { (b, a) };
        let ((left, right), (bottom, top)) = (order(a.x(), b.x()), order(a.y(), b.y()));
        Region {
            min: Point::new(left, bottom),
            max: Point::new(right, top),
        }
    }

    /// Returns this region with `metres` more on each side.
    #[must_use]
    pub fn grown(self, metres: f64) -> Self {
        Region {
            min: Point::new(self.min.x() - metres, self.min.y() - metres),
            max: Point::new(self.max.x() + metres, self.max.y() + metres),
        }
    }

    /// Returns whether `point` is in this region.
    pub fn contains(&self, point: Point) -> bool {
        (self.min.x()..=self.max.x()).contains(&point.x())
            && (self.min.y()..=self.max.y()).contains(&point.y())
    }
}

/// Something that only `capacity` robots may use at a time.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Resource {
    /// Lower-case letters, digits, `-`, `_` and `.`.
    pub name: String,
    /// What the resource is.
    pub kind: Kind,
    /// How many robots may hold it at a time.
    pub capacity: u32,
    /// A robot needs the resource to enter one of these regions.
    #[serde(default)]
    pub regions: Vec<Region>,
    /// A robot needs the resource to stop at one of these places, and for a door, lift or zone also to pass there.
    #[serde(default)]
    pub stops: Vec<Place>,
    /// A robot needs one of these abilities; [`Ability::of_robot`] names a single robot. Empty for all robots.
    #[serde(default)]
    pub users: Abilities,
}

impl Resource {
    /// Creates a resource for any one robot at a time. Add its regions or stops.
    pub fn new(name: impl Into<String>, kind: Kind) -> Self {
        Resource {
            name: name.into(),
            kind,
            capacity: 1,
            regions: Vec::new(),
            stops: Vec::new(),
            users: Abilities::new(),
        }
    }

    /// Returns whether `robot` may use this resource.
    pub fn admits(&self, robot: &Robot) -> bool {
        let fits = |user: &Ability| match user.robot() {
            Some(id) => id == robot.id(),
            None => robot.abilities().contains(user),
        };
        self.users.is_empty() || self.users.iter().any(fits)
    }

    /// Returns whether a robot that stands at `place` is in this resource.
    pub fn covers(&self, place: Place) -> bool {
        match place.point() {
            Some(point) => self.areas().any(|area| area.contains(point)),
            None => self.stops.contains(&place),
        }
    }

    /// Returns the regions, and a small square around each stop.
    pub fn areas(&self) -> impl Iterator<Item = Region> + '_ {
        self.regions.iter().copied().chain(self.squares())
    }

    pub(super) fn squares(&self) -> impl Iterator<Item = Region> + '_ {
        let points = self.stops.iter().filter_map(|stop| stop.point());
        points.map(|point| Region::between(point, point).grown(AT_STOP))
    }

    fn check(&self) -> Result<(), Invalid> {
        check_name("name", &self.name)?;
        in_range("capacity", self.capacity.into(), 1.0, MAX_CAPACITY.into())?;
        if self.kind == Kind::Charger && (self.stops.len(), self.regions.len(), self.capacity) != (1, 0, 1) {
            return refuse(
                "stops",
                "a charger has one stop, no regions and a capacity of 1: name each charger",
            );
        }
        if self.regions.is_empty() && self.stops.is_empty() {
            return refuse("regions", "give regions or stops");
        }
        for (k, Region { min, max }) in self.regions.iter().enumerate() {
            let field = format!("regions[{k}]");
            let corners = Place::Point(*min).check().and(Place::Point(*max).check());
            corners.map_err(|invalid| invalid.within(&field))?;
            if min.x() >= max.x() || min.y() >= max.y() {
                return refuse(&field, "must have an area");
            }
        }
        for (k, stop) in self.stops.iter().enumerate() {
            stop.check()
                .map_err(|invalid| invalid.within(format!("stops[{k}]")))?;
        }
        Ok(())
    }
}

/// Checks the resources of a site.
///
/// # Errors
/// Names the first value that is not valid, such as `resources[2].capacity`.
pub fn check(resources: &[Resource]) -> Result<(), Invalid> {
    at_most("resources", resources.len(), MAX_RESOURCES)?;
    for (k, resource) in resources.iter().enumerate() {
        resource
            .check()
            .map_err(|invalid| invalid.within(format!("resources[{k}]")))?;
        if find(&resources[..k], &resource.name).is_some() {
            return Err(Invalid::new(
                "resources",
                Problem::Duplicate(resource.name.clone()),
            ));
        }
    }
    if postcard::to_vec(resources).is_ok_and(|bytes| bytes.len() > MAX_BYTES) {
        return refuse(
            "resources",
            "take more than 32 KiB: give fewer regions, stops or users",
        );
    }
    Ok(())
}

/// Names follow the rules of abilities.
pub(crate) fn check_name(field: &str, name: &str) -> Result<(), Invalid> {
    Ability::new(name)
        .map(drop)
        .map_err(|invalid| Invalid::new(field, invalid.problem))
}

pub(crate) fn chargers(resources: &[Resource]) -> impl Iterator<Item = &Resource> {
    resources.iter().filter(|resource| resource.kind == Kind::Charger)
}

pub(crate) fn find<'a>(resources: &'a [Resource], name: &str) -> Option<&'a Resource> {
    resources.iter().find(|resource| resource.name == name)
}

/// Appends those of `more` whose names are free. So the first keep their positions.
pub(crate) fn extend(resources: &mut Vec<Resource>, more: &[Resource]) {
    for resource in more {
        if find(resources, &resource.name).is_none() {
            resources.push(resource.clone());
        }
    }
}

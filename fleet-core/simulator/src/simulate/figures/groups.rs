//! Finds the mutex group at a point.

use fleet_core::Point;
use fleet_core::movement::Rules;
use fleet_core::resource::Region;

use super::cause::Cause;

pub(super) struct Groups(Vec<Group>);

struct Group {
    cause: Cause,
    /// A slanted lane has hundreds of areas. These bounds of all of them rule out most points at once.
    bounds: Region,
    areas: Vec<Region>,
}

impl Groups {
    pub(super) fn new(rules: &Rules) -> Self {
        let group = |areas: &[Region]| {
            let Region { min, max } = areas.get(areas.len() / 2)?;
            let middle = Point::new(min.x().midpoint(max.x()), min.y().midpoint(max.y()));
            let areas: Vec<Region> = areas.iter().map(|area| area.grown(rules.tolerance())).collect();
            Some(Group {
                cause: Cause::MutexGroup(middle),
                bounds: areas.iter().copied().reduce(around)?,
                areas,
            })
        };
        Groups(rules.floors_for_one().filter_map(group).collect())
    }

    pub(super) fn at(&self, point: Point) -> Option<Cause> {
        let mut near = self.0.iter().filter(|group| group.bounds.contains(point));
        near.find(|group| group.areas.iter().any(|area| area.contains(point)))
            .map(|group| group.cause)
    }
}

fn around(a: Region, b: Region) -> Region {
    Region::between(
        Point::new(a.min.x().min(b.min.x()), a.min.y().min(b.min.y())),
        Point::new(a.max.x().max(b.max.x()), a.max.y().max(b.max.y())),
    )
}

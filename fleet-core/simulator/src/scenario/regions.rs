use fleet_core::Place;
use fleet_core::travel::{Components, PlaceError};

use super::{Floor, Site};

/// Which parts of a floor can be reached from each other: each has a number.
pub(crate) struct Regions<'f> {
    pub(crate) floor: &'f Floor,
    /// An open floor is one region, number 0.
    pub(crate) parts: Option<Components>,
    /// The map, if the floor is only a picture of it.
    pub(crate) site: Option<&'f Site>,
}

impl<'f> Regions<'f> {
    /// Those of `floor`, in a pass over its cells.
    pub(crate) fn of(floor: &'f Floor) -> Self {
        Regions::on(floor, None)
    }

    pub(crate) fn on(floor: &'f Floor, site: Option<&'f Site>) -> Self {
        let parts = match (floor.map(), site) {
            (Some(map), None) => Some(map.components()),
            _ => None,
        };
        Regions { floor, parts, site }
    }

    /// The region that `place` is in.
    ///
    /// # Errors
    /// If no robot can be there.
    pub(crate) fn at(&self, place: Place) -> Result<usize, PlaceError> {
        if let Some(site) = self.site {
            return site.part(place);
        }
        match (self.floor, &self.parts) {
            (Floor::Map(map), Some(parts)) => parts.of(map.cell_at(place)?).ok_or(PlaceError::Obstacle),
            _ => self.floor.check(place).map(|()| 0),
        }
    }

    /// Why a robot cannot drive to and fro between two places that are in different regions.
    pub(crate) fn gap(&self, from: Place, to: Place) -> String {
        match (self.site, from.point().zip(to.point())) {
            (Some(site), Some(ends)) => site.gap(ends.into()),
            _ => "obstacles are between".to_owned(),
        }
    }

    /// The region with the most cells.
    pub(crate) fn largest(&self) -> usize {
        self.parts.as_ref().and_then(Components::largest).unwrap_or(0)
    }
}

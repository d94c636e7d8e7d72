//! Distances and ways between places: straight lines, matrices, road maps and grid maps.
//!
//! A [`Travel`] belongs to the program that drives a node. The program lends it as `&mut` to the calls that need it. So
//! a `Travel` may keep what it calculated without locks. The road and grid maps do so, within a stated amount of
//! memory.

mod cache;
mod costs;
mod dynamics;
mod euclidean;
mod grid;
mod held_up;
mod matrix;
mod meter;
mod nearest;
mod pairs;
mod road;
mod road_travel;

use alloc::boxed::Box;
use alloc::vec::Vec;

pub use cache::{CacheStats, DEFAULT_CACHE_BYTES, FieldCache};
pub use costs::Costs;
pub use dynamics::{Dynamics, Profile};
pub use euclidean::Euclidean;
pub use grid::{Cell, Components, GridMap, GridTravel, MapError};
pub(crate) use held_up::{HeldUp, StandIns};
pub use matrix::Matrix;
pub(crate) use meter::{AT_ONCE, Meter, Metered, SLICE};
pub(crate) use nearest::Nearest;
pub use road::{Road, RoadMap, RoadMapSpec};
pub use road_travel::RoadTravel;

use crate::limits;
use crate::place::{Place, Point};

/// Finds ways between places, and their lengths.
///
/// Answers must depend only on the two places, never be negative, and be zero from a place to itself. They should keep
/// the triangle inequality. Otherwise plans are feasible but longer than necessary.
pub trait Travel {
    /// Returns the length of the shortest way in metres, or `None` if there is no way or a place is unknown. A length
    /// that is NaN, negative or above [`limits::DISTANCE`] counts as `None`.
    fn distance(&mut self, from: Place, to: Place) -> Option<f64>;

    /// Checks that robots and tasks can be at `place`.
    ///
    /// # Errors
    /// If they cannot: the reason.
    fn check(&self, place: Place) -> Result<(), PlaceError>;

    /// Returns the points of a shortest way from `from` to `to`, with both ends. The robot drives in a straight line
    /// from point to point. Returns `None` if there is no way, or if only its length is known, as in a [`Matrix`].
    fn path(&mut self, from: Place, to: Place) -> Option<Vec<Point>>;

    /// Like [`path`](Self::path), for a simulated body that faces `heading` and needs time to turn. The way must need
    /// the same [resources](crate::resource) as that of `path`, which is the default.
    fn path_facing(&mut self, from: Place, _heading: f64, to: Place) -> Option<Vec<Point>> {
        self.path(from, to)
    }

    /// Returns the way as one [path](Self::path) for each level, with a ride in a lift between two of them. Maps with
    /// levels implement this, so that robots find the [resources](crate::resource) on such a way.
    fn paths(&mut self, from: Place, to: Place) -> Option<Vec<Vec<Point>>> {
        self.path(from, to).map(|path| alloc::vec![path])
    }

    /// Tells the map that distances between `place` and many other places will be needed next. By default, does
    /// nothing.
    fn prepare(&mut self, _place: Place) {}

    /// Returns the length with which nodes plan and bid. By default this is the [`distance`](Self::distance).
    ///
    /// A map on which a distance takes a long search can return the length of a slightly longer way here. The answer
    /// must never be shorter than the distance, because batteries and deadlines rely on it, and must be `None` only if
    /// there is no way.
    #[inline]
    fn estimate(&mut self, from: Place, to: Place) -> Option<f64> {
        self.distance(from, to)
    }

    /// Returns how much processor time the answers take, so that a node can keep each of its calls short. By default
    /// they are taken to cost nothing.
    ///
    /// Implement this if your map searches. A map that wraps another map must pass on this method and
    /// [`estimate`](Self::estimate). Otherwise the node takes each search for free, and its calls become long.
    fn costs(&self) -> Costs {
        Costs::default()
    }
}

// One for all boxes would clash with those that programs have written for their own types.
macro_rules! boxed {
    ($($inner:ty),*) => {$(
        impl Travel for Box<$inner> {
            fn distance(&mut self, from: Place, to: Place) -> Option<f64> {
                (**self).distance(from, to)
            }

            fn check(&self, place: Place) -> Result<(), PlaceError> {
                (**self).check(place)
            }

            fn path(&mut self, from: Place, to: Place) -> Option<Vec<Point>> {
                (**self).path(from, to)
            }

            fn path_facing(&mut self, from: Place, heading: f64, to: Place) -> Option<Vec<Point>> {
                (**self).path_facing(from, heading, to)
            }

            fn paths(&mut self, from: Place, to: Place) -> Option<Vec<Vec<Point>>> {
                (**self).paths(from, to)
            }

            fn prepare(&mut self, place: Place) {
                (**self).prepare(place);
            }

            fn estimate(&mut self, from: Place, to: Place) -> Option<f64> {
                (**self).estimate(from, to)
            }

            fn costs(&self) -> Costs {
                (**self).costs()
            }
        }
    )*};
}

boxed!(dyn Travel + '_, dyn Travel + Send + '_);

/// The length of a way, if there is one. Whatever else a [`Travel`] answers (NaN, a negative length) is no way.
#[inline]
pub(crate) fn way<T: Travel + ?Sized>(travel: &mut T, from: Place, to: Place) -> Option<f64> {
    travel
        .distance(from, to)
        .filter(|metres| (0.0..=limits::DISTANCE).contains(metres))
}

/// Why a place cannot be used with a [`Travel`].
#[derive(Clone, Copy, Debug, PartialEq, thiserror::Error)]
#[non_exhaustive]
pub enum PlaceError {
    /// A coordinate is NaN or infinite.
    #[error("is not finite")]
    NotFinite,
    /// The place is not on the map.
    #[error("is outside the map")]
    Outside,
    /// The place is on an obstacle, where no robot can be.
    #[error("is on an obstacle")]
    Obstacle,
    /// The place is a site, but this map knows only points, or the reverse. Holds the kind of the place: `"site"` or
    /// `"point"`.
    #[error("is a {0}, which this map does not use")]
    WrongKind(&'static str),
    /// No site has this number.
    #[error("is site {site}, but there are {sites} (numbered from 0)")]
    NoSuchSite {
        /// The number of the place.
        site: u32,
        /// How many sites there are. Their numbers begin at 0.
        sites: usize,
    },
}

//! The map of a site: one reader for all formats, and the shortest ways on what it has read.
//!
//! ```
//! use fleet_core::{Place, Travel};
//! use fleet_maps::SiteMap;
//!
//! let map = SiteMap::open("../../examples/scenarios/warehouse.map")?;
//! let free = map.survey().points(0, 100);
//! let metres = map.travel().distance(Place::Point(free[0]), Place::Point(free[50]));
//! assert!(metres.is_some());
//! # Ok::<(), fleet_maps::MapError>(())
//! ```
//!
//! # Levels
//! A fleet knows only one plane. So a [`SiteMap`] lays its levels side by side along x, and the first level keeps its
//! coordinates. [`SiteMap::point`] and [`SiteMap::locate`] convert between a level and that plane.
//!
//! # Distances on large maps
//! If one search of a map would take more than 0.3 ms, the map also offers estimates. It picks up to 1,536 busy corners as
//! hubs, and computes the distances between them. The first time that a place is used, the map finds the paths to the hubs
//! nearby, and keeps them. An estimate is the length of a real path, so it is never too short. Maps with one-way lanes
//! have only exact distances.

mod error;
mod formats;
mod grid;
mod layout;
mod limit;
mod map;
mod picture;
mod plane;
mod roadmap;
mod survey;
mod track;
mod ways;

pub use error::MapError;
pub use formats::{Files, Format};
pub use map::{Location, SiteMap};
pub use roadmap::{LaneLimits, RoadmapFacts, SiteRoadmap};
pub use survey::{LevelFacts, Part, Survey};
pub use track::{Track, TrackAction, TrackEdge, TrackNode, VehicleRules};
pub use ways::{Leg, MapTravel, QuickWays};

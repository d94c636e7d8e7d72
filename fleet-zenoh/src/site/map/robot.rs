//! The map that a robot has now, shared by its node and its body.

use std::fs;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use fleet_core::{Place, Point};
use fleet_maps::SiteMap;
use fleet_site::settings::{RobotTable, Settings};
use fleet_site::{Wrong, names};
use tracing::warn;

/// The map of a robot. It changes when the orchestrators have another one. Clones see the same map.
#[derive(Clone, Debug)]
pub struct RobotMap(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    table: RobotTable,
    /// Whether the settings name a map.
    has_own: bool,
    /// Where the orchestrators' map is kept for the next start.
    kept: PathBuf,
    current: Mutex<Option<Placed>>,
    hash: AtomicU64,
    rides_lifts: AtomicBool,
}

/// A map, and where the robot begins on it.
#[derive(Clone, Debug)]
pub(crate) struct Placed {
    pub(crate) map: SiteMap,
    /// Made in advance, as the node's thread must not wait for it.
    pub(crate) without_lifts: SiteMap,
    /// In the fleet's plane.
    pub(crate) start: Point,
}

impl Placed {
    pub(crate) fn level(&self) -> Option<&str> {
        self.map.locate(self.start).level
    }
}

impl RobotMap {
    /// Reads the map that the settings name, or else the one that the robot got from the orchestrators before.
    ///
    /// # Errors
    /// If the map of the settings cannot be read, or lacks the robot's `site` or `level`.
    pub fn open(settings: &Settings) -> Result<Self, Wrong> {
        let table = settings.robot.clone();
        if table.site.is_some() && (table.at.is_some() || table.level.is_some()) {
            return Err(Wrong::new(
                "robot.site",
                "cannot be combined with robot.at or robot.level: remove one of them",
            ));
        }
        let kept = settings
            .data
            .join(format!("{}.map", names::robot(settings.as_robot()?.id())));
        let (current, hash, rides_lifts) = Default::default();
        let map = RobotMap(Arc::new(Shared {
            table,
            has_own: settings.map.is_some(),
            kept,
            current,
            hash,
            rides_lifts,
        }));
        let kept = fs::read(&map.0.kept).ok();
        let kept = kept.and_then(|bytes| SiteMap::unpack(&bytes).ok());
        let Some(path) = &settings.map else {
            // If the kept one is damaged or outdated, the orchestrators send theirs.
            drop(map.set(kept));
            return Ok(map);
        };
        // The site may keep the reading of an earlier build. Then the orchestrators have sent that, or will.
        let earlier = || SiteMap::open_earlier(path).ok();
        let kept = kept.filter(|kept| earlier().is_some_and(|earlier| earlier.hash() == kept.hash()));
        let own = kept.map_or_else(|| settings.open_map(), |kept| Ok(Some(kept)));
        if let Err(wrong) = own.and_then(|own| map.set(own)) {
            earlier()
                .and_then(|earlier| map.set(Some(earlier)).ok())
                .ok_or(wrong)?;
        }
        Ok(map)
    }

    /// Returns the map, if the robot has one now.
    pub fn get(&self) -> Option<SiteMap> {
        self.placed().map(|placed| placed.map)
    }

    /// Returns the position, and the heading if the map has one, of a place that [`Body::drive`](fleet_core::Body::drive) has
    /// named to a body that stays on its level. `None` without a map.
    pub fn target(&self, place: Place) -> Option<(Point, Option<f64>)> {
        let (placed, point) = (self.placed()?, place.point()?);
        let in_plane = placed.map.point(placed.level(), point).ok()?;
        Some((point, placed.map.locate(in_plane).heading))
    }

    /// Returns the map, and where the robot starts on it in the fleet's plane, if the robot has a map now.
    pub fn with_start(&self) -> Option<(SiteMap, Point)> {
        self.placed().map(|placed| (placed.map, placed.start))
    }

    pub(super) fn has_own(&self) -> bool {
        self.0.has_own
    }

    /// Warns if the settings place the robot on a map that it does not have.
    pub(crate) fn warn_if_missing(&self) {
        if self.hash() == 0 && (self.0.table.site.is_some() || self.0.table.level.is_some()) {
            warn!("robot.site and robot.level have no effect until the orchestrators send a map");
        }
    }

    pub(crate) fn placed(&self) -> Option<Placed> {
        self.0
            .current
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }

    /// Returns the hash of the map, by which nodes compare their maps. It is 0 without a map.
    pub fn hash(&self) -> u64 {
        self.0.hash.load(Ordering::Acquire)
    }

    pub(crate) fn rides_lifts(&self) -> bool {
        self.0.rides_lifts.load(Ordering::Relaxed)
    }

    pub(crate) fn set_rides_lifts(&self, rides: bool) {
        self.0.rides_lifts.store(rides, Ordering::Relaxed);
    }

    /// Takes over the map of the orchestrators, and keeps it for the next start.
    pub(super) fn adopt(&self, map: Option<SiteMap>) -> Result<(), Wrong> {
        if let Err(error) =
            fleet_files::durable::replace(&self.0.kept, map.as_ref().map(SiteMap::pack).unwrap_or_default())
        {
            warn!("data: {}: {error}", self.0.kept.display());
        }
        self.set(map)
    }

    fn set(&self, map: Option<SiteMap>) -> Result<(), Wrong> {
        let hash = super::hash(map.as_ref());
        let placed = map
            .map(|map| {
                self.0.table.start(&map).map(|start| Placed {
                    without_lifts: map.without_lifts(),
                    map,
                    start,
                })
            })
            .transpose()?;
        *self.0.current.lock().unwrap_or_else(PoisonError::into_inner) = placed;
        self.0.hash.store(hash, Ordering::Release);
        Ok(())
    }
}

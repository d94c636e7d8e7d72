//! What a map says of the robots on each lane of its roadmap, for traffic control.

use std::collections::BTreeMap;

use fleet_core::movement::Rules;
use fleet_core::resource::Region;
use fleet_core::{Ability, Invalid, Point};

use super::nearest_wall::WallTree;
use super::{SiteRoadmap, groups};
use crate::limit::Limit;

/// A wall that is this many metres from a lane keeps no robot off it.
const FAR: f64 = 10.0;

/// Which robots may take each lane of some [`Rules`]: by their [abilities](crate::SiteMap::abilities), and by their size.
/// It also has the floor of the mutex groups, each for one robot at a time.
#[derive(Clone, PartialEq, Debug)]
pub struct LaneLimits {
    abilities: Vec<Ability>,
    lanes: Vec<Limit>,
    groups: Vec<Vec<Region>>,
}

impl SiteRoadmap {
    /// Returns the limits for the lanes of `rules`. Their roadmap is this one, or a shifted copy in which the vertices have
    /// the same numbers. Its lanes may have others.
    pub fn limits(&self, rules: &Rules) -> LaneLimits {
        let (network, roadmap) = (self.map.network(), rules.roadmap());
        let (own, its) = (self.roadmap().point(0), roadmap.point(0));
        let to_plane =
            |point: Point| Point::new(point.x() + (own.x() - its.x()), point.y() + (own.y() - its.y()));
        let mut lanes = self.roads.users(roadmap, to_plane);
        let levels = network.layout.levels.iter();
        let walls: Vec<_> = levels
            .map(|level| (!level.walls.is_empty()).then(|| WallTree::new(level.walls.clone())))
            .collect();
        let spot = |point: Point| network.plane.spot(to_plane(point));
        let tolerance = rules.tolerance();
        for (number, limit) in (0..).zip(&mut lanes) {
            let lane = roadmap.lane(number);
            let [from, to] = [lane.from, lane.to].map(|end| spot(roadmap.point(end)));
            let Some(walls) = walls[from.level].as_ref().filter(|_| !lane.by_lift) else {
                continue;
            };
            let bends = roadmap.bends(number).iter().map(|bend| spot(*bend).point);
            let way: Vec<Point> = [from.point].into_iter().chain(bends).chain([to.point]).collect();
            let room = way
                .windows(2)
                .fold(FAR, |most, line| walls.distance([line[0], line[1]], most));
            // As on cells, a robot that strays by the tolerance must still clear the wall.
            let radius = (room < FAR).then_some((room - tolerance).max(0.0));
            *limit = limit.and(Limit {
                radius,
                ..Limit::default()
            });
        }
        let place = |spot| {
            let point = network.plane.point(spot);
            Point::new(point.x() - (own.x() - its.x()), point.y() - (own.y() - its.y()))
        };
        LaneLimits {
            groups: groups::areas(&network.layout, rules, &place),
            abilities: network.layout.types.clone(),
            lanes,
        }
    }
}

impl LaneLimits {
    /// Returns whether a robot whose only ability is `ability` may take `lane`. One that the map does not know limits nothing.
    pub fn allows(&self, lane: u32, ability: &Ability) -> bool {
        let number = self.abilities.iter().position(|known| known == ability);
        let limit = self.lanes.get(lane as usize);
        limit.is_some_and(|limit| number.is_none_or(|number| limit.allows(number)))
    }

    /// Returns the radius of the largest body that fits `lane`, in metres, if the map limits it. It is rounded down to
    /// whole centimetres. The [walls of cells](crate::SiteMap::walls) do not count here.
    pub fn radius(&self, lane: u32) -> Option<f64> {
        self.centimetres(lane).map(|radius| f64::from(radius) / 100.0)
    }

    /// The rules keep a list of lanes for each radius, so there must be few.
    fn centimetres(&self, lane: u32) -> Option<u32> {
        Some((self.lanes.get(lane as usize)?.radius? * 100.0 + 1e-3) as u32)
    }

    /// Returns `rules` with these limits.
    ///
    /// # Errors
    /// If the limits are for rules with more lanes.
    pub fn apply(&self, mut rules: Rules) -> Result<Rules, Invalid> {
        let all = || 0..self.lanes.len() as u32;
        for (number, ability) in self.abilities.iter().enumerate() {
            let lanes: Vec<u32> = all()
                .filter(|lane| self.lanes[*lane as usize].allows(number))
                .collect();
            rules = rules.with_lanes_for(ability.clone(), &lanes)?;
            let [empty, loaded] = [false, true].map(|is_loaded| {
                Vec::from_iter(all().filter(|lane| self.lanes[*lane as usize].allows_with(number, is_loaded)))
            });
            if empty != lanes || loaded != lanes {
                rules = rules.with_lanes_by_load(ability.clone(), &empty, &loaded)?;
            }
        }
        for areas in &self.groups {
            rules = rules.with_floor_for_one(areas)?;
        }
        let mut narrow = BTreeMap::<u32, Vec<u32>>::new();
        for lane in all() {
            if let Some(radius) = self.centimetres(lane) {
                narrow.entry(radius).or_default().push(lane);
            }
        }
        narrow.into_iter().try_fold(rules, |rules, (radius, lanes)| {
            rules.with_narrow_lanes(f64::from(radius) / 100.0, &lanes)
        })
    }
}

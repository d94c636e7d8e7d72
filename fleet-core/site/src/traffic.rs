//! The table `[traffic]` of the settings, and the [`Rules`] that it gives on a map.

use fleet_core::movement::Rules;
use fleet_core::{Invalid, Place, Point};
use fleet_maps::{SiteMap, SiteRoadmap};
use serde::{Deserialize, Serialize};

use crate::Wrong;

/// The default of `radius` on a map that has none, in metres. Occupancy maps have the same by default.
const RADIUS: f64 = 0.22;
/// The default of `tolerance`, in metres. By default Nav2 ends a drive this far from its goal.
const TOLERANCE: f64 = 0.25;
/// A warning names this many places, and counts the others.
const NAMED: usize = 5;

/// The table `[traffic]` of a settings file. Lengths are in metres.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct TrafficTable {
    /// The radius of the disc around the usual robot and its load. A robot can state another. By default it is that of the map.
    pub radius: Option<f64>,
    /// How far a robot may be from its line.
    pub tolerance: Option<f64>,
    /// The first grants wait until this many robots have reported. Without it they wait for a person.
    pub robots: Option<usize>,
    /// How much of its way a robot is granted ahead.
    pub ahead: Option<f64>,
    /// How far a stop may be from the vertex that serves it, where a robot cannot drive to the stop itself.
    pub reach: Option<f64>,
    /// The named places to which idle robots go. If there are none, those that [the map marks](SiteMap::parking). All
    /// other [stations](SiteMap::stations) of the map are left free.
    pub parking: Vec<String>,
    /// Whether robots stop only at the nodes of a LIF layout or an openTCS plant model, as VDA 5050 vehicles must. By default
    /// they do if the settings have the table `[vda5050]`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub whole_edges: Option<bool>,
}

/// The rules of traffic on the map of a site.
#[derive(Clone, Debug)]
pub struct SiteRules {
    map: SiteMap,
    roadmap: SiteRoadmap,
    rules: Rules,
    robots: Option<usize>,
    parking: Vec<String>,
}

impl TrafficTable {
    /// Checks what the roadmap is made from, and `robots`. [`Rules`] checks the rest.
    pub(crate) fn check(&self) -> Result<(), Wrong> {
        for (key, value) in [
            ("traffic.radius", self.radius),
            ("traffic.tolerance", self.tolerance),
        ] {
            if let Some(value) = value.filter(|value| !(0.01..=100.0).contains(value)) {
                let message = format!("must be from 0.01 to 100 metres, but is {value}");
                return Err(Wrong::new(key, message));
            }
        }
        match self.robots {
            Some(0) => Err(Wrong::new("traffic.robots", "must be 1 or more, but is 0")),
            _ => Ok(()),
        }
    }

    /// Returns `radius`, or its default on `map`.
    pub fn radius_on(&self, map: &SiteMap) -> f64 {
        self.radius.or_else(|| map.radius()).unwrap_or(RADIUS)
    }

    /// Derives the roadmap of `map`, for the radius plus the tolerance. On a large map this takes seconds.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn roadmap(&self, map: &SiteMap) -> Result<SiteRoadmap, Wrong> {
        self.check()?;
        let radius = Some(self.radius_on(map) + self.tolerance.unwrap_or(TOLERANCE));
        let roadmap = match self.whole_edges {
            Some(true) => map.roadmap_of_whole_edges(radius),
            _ => map.roadmap(radius),
        };
        roadmap.map_err(|error| Wrong::new("traffic", format_args!("with radius plus tolerance, {error}")))
    }

    /// Derives the [`roadmap`](Self::roadmap), and makes the rules, with the walls and the [limits](SiteRules::limit) of `map`.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn rules(&self, map: &SiteMap) -> Result<SiteRules, Wrong> {
        let (roadmap, tolerance) = (self.roadmap(map)?, self.tolerance.unwrap_or(TOLERANCE));
        let wrong = |invalid| Wrong::from(invalid).within("traffic");
        let walls = map.walls().map_err(|error| Wrong::new("map", error))?;
        let mut rules = Rules::new(roadmap.roadmap().clone(), tolerance)
            .map_err(wrong)?
            .with_walls(walls);
        rules = roadmap.limits(&rules).apply(rules).map_err(wrong)?;
        if roadmap.has_whole_edges()
            && let Ok(cut) = map.roadmap(Some(roadmap.roadmap().radius()))
        {
            rules = rules.with_earlier_roadmap(cut.roadmap().clone()).map_err(wrong)?;
        }
        if let Some(robots) = self.robots {
            rules = rules.with_robots(robots);
        }
        if let Some(ahead) = self.ahead {
            rules = rules.with_ahead(ahead).map_err(wrong)?;
        }
        if let Some(reach) = self.reach {
            rules = rules.with_reach(reach).map_err(wrong)?;
        }
        let (names, parking): (Vec<String>, Vec<Point>) = self.parking_on(map, &rules)?.into_iter().unzip();
        let places = map.stations().map(|(_, point)| point);
        let stations: Vec<Point> = places.filter(|point| !parking.contains(point)).collect();
        let rules = rules.with_parking(&parking).map_err(wrong)?;
        Ok(SiteRules {
            map: map.clone(),
            roadmap,
            rules: rules.with_stations(&stations),
            robots: self.robots,
            parking: names,
        })
    }

    fn parking_on(&self, map: &SiteMap, rules: &Rules) -> Result<Vec<(String, Point)>, Wrong> {
        if self.parking.is_empty() {
            // People have not chosen these, so one that is of no use is no error. The remarks tell of the flaw.
            let is_usable = |(name, point): &(&str, Point)| {
                let vertex = rules.vertex_for(*point).filter(|_| map.place(name) == Ok(*point));
                vertex.is_some_and(|vertex| rules.roadmap().is_connected(vertex))
            };
            let usable = map.parking().filter(is_usable);
            return Ok(usable.map(|(name, point)| (name.to_owned(), point)).collect());
        }
        let place = |(k, name): (usize, &String)| {
            let point = map.place(name).and_then(|point| match rules.vertex_for(point) {
                Some(_) => Ok((name.clone(), point)),
                None => Err(format!("'{name}' {}", off_roadmap(rules))),
            });
            point.map_err(|error| Wrong::new(format!("traffic.parking[{k}]"), error))
        };
        self.parking.iter().enumerate().map(place).collect()
    }
}

impl SiteRules {
    /// Returns the rules, for [`Node::control_movement`](fleet_core::Node::control_movement).
    pub const fn rules(&self) -> &Rules {
        &self.rules
    }

    /// Returns the roadmap of the rules, with its named places.
    pub const fn roadmap(&self) -> &SiteRoadmap {
        &self.roadmap
    }

    /// Returns other `rules` with the limits that these have from the map: the lanes of each graph or vehicle type,
    /// those that are too narrow for large robots, and the mutex groups. Their roadmap may be [shifted](SiteRoadmap::limits).
    ///
    /// # Errors
    /// As [`LaneLimits::apply`](fleet_maps::LaneLimits::apply).
    pub fn limit(&self, rules: Rules) -> Result<Rules, Invalid> {
        self.roadmap.limits(&rules).apply(rules)
    }

    /// Returns the names of the places to which idle robots go: those of the table, or else those of the map.
    pub fn parking(&self) -> &[String] {
        &self.parking
    }

    /// Returns after how many robots have reported the first grants are made. `None` if a person must say so.
    pub const fn robots(&self) -> Option<usize> {
        self.robots
    }

    /// Checks that a robot of the usual size can serve `place`: on open floor with room, or from a vertex within reach.
    ///
    /// # Errors
    /// Says what to do. A place that the map itself refuses is no error here.
    pub fn check_stop(&self, place: Place) -> Result<(), String> {
        let point = self.map.point_of(place).filter(|_| self.map.check(place).is_ok());
        match point.is_some_and(|point| self.rules.vertex_for(point).is_none()) {
            true => Err(off_roadmap(&self.rules)),
            false => Ok(()),
        }
    }

    /// Returns what people should know of the roadmap: why robots could block each other, and where they cannot stop.
    pub fn remarks(&self) -> Vec<String> {
        let (capacity, mut remarks) = (self.rules.roadmap().capacity(), Vec::new());
        let check = map_check(&self.rules);
        if !capacity.flaws.is_empty() {
            remarks.push(format!(
                "the roadmap has flaws, so robots can block each other for ever: {check} shows where"
            ));
        }
        if let Some(robots) = self.robots.filter(|robots| *robots > capacity.robots) {
            remarks.push(format!(
                "the roadmap has room for {} robots to make way for each other, but traffic.robots is {robots}, so they can block each other for ever: see {check}",
                capacity.robots
            ));
        }
        let places = self.map.places();
        let lacking = places.filter(|(_, point)| self.rules.vertex_for(*point).is_none());
        let lacking: Vec<&str> = lacking.map(|(name, _)| name).collect();
        if !lacking.is_empty() {
            let more = if lacking.len() > NAMED { ", ..." } else { "" };
            remarks.push(format!(
                "the roadmap lacks a way to {} of the named places ({}{more}), over open floor or to a vertex within traffic.reach, so tasks cannot stop there: see {check}",
                lacking.len(),
                lacking[..lacking.len().min(NAMED)].join(", ")
            ));
        }
        remarks
    }
}

/// Returns the radius of the bodies and the tolerance that `rules` are made for, in metres.
pub fn sizes(rules: &Rules) -> (f64, f64) {
    let radius = rules.body_radius();
    (readable(radius), readable(rules.roadmap().radius() - radius))
}

/// Says which roadmap `rules` have, in the words that all programs use.
pub fn describe(rules: &Rules) -> String {
    let (vertices, (radius, tolerance)) = (rules.roadmap().vertex_count(), sizes(rules));
    format!(
        "the roadmap has {vertices} vertices, for robots with a radius of {radius} m and a tolerance of {tolerance} m"
    )
}

/// A sum such as 0.2 + 0.1 has too many digits to read.
pub(crate) fn readable(metres: f64) -> f64 {
    (metres * 1e6).round() / 1e6
}

fn off_roadmap(rules: &Rules) -> String {
    format!(
        "is farther than traffic.reach from all vertices of the roadmap, and no robot gets there over open floor: move it away from walls or onto a lane, or raise traffic.reach. {} draws the vertices",
        map_check(rules)
    )
}

/// The command that shows the roadmap of `rules`.
fn map_check(rules: &Rules) -> String {
    let radius = readable(rules.roadmap().radius());
    format!("`fleetctl map check MAP --roadmap --robot-radius {radius}`")
}

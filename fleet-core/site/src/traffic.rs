//! The table `[traffic]` of the settings, and the [`Rules`] that it gives on a map.

use fleet_core::movement::{Footprint, Rules};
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
    /// Whether traffic control is on. With `false`, the other keys have no effect, and robots must avoid each other by
    /// themselves. By default, this is `true` if the settings have the table.
    #[serde(skip_serializing)]
    pub enabled: Option<bool>,
    /// The radius of the disc around any robot that does not state its own, including its load. By default, this is the
    /// map's radius, or 0.22.
    pub radius: Option<f64>,
    /// How far a robot may be from its line. The default is 0.25.
    pub tolerance: Option<f64>,
    /// At a new site, traffic starts when this many robots have reported. Count every robot on the floor. By default,
    /// traffic waits for `fleetctl traffic start`.
    pub robots: Option<usize>,
    /// How many metres of its path are reserved ahead of a robot. A body that stops after each drive gets up to 64
    /// straight lanes, if no other robot needs them. The default is 3.
    pub ahead: Option<f64>,
    /// How far a stop may be from the vertex that serves it, where a robot cannot drive to the stop itself. The default
    /// is 0.5.
    pub reach: Option<f64>,
    /// The named places to which idle robots go. If the list is empty, robots use the map's parking places. The default
    /// is `[]`.
    ///
    /// [`SiteMap::parking`] lists those places. All other [stations](SiteMap::stations) of the map are left free.
    pub parking: Vec<String>,
    /// Whether robots stop only at the nodes of LIF and openTCS maps, as VDA 5050 vehicles must. Otherwise long edges
    /// are cut into lanes. By default, this is `true` if the settings have `[vda5050]`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub whole_edges: Option<bool>,
    /// On an occupancy map, the radius that *the roadmap is made for* (see `docs/src/maps.md#how-the-roadmap-is-made`),
    /// if that is more than `traffic.radius`. It does not change any robot's reserved area. By default, this is
    /// `robot.radius` in a program without a `robot.id`, and otherwise `traffic.radius`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub roadmap_radius: Option<f64>,
    /// The pose error that the roadmap is made for. By default, this is `robot.pose_error` in a program without a
    /// `robot.id`, or else 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub roadmap_pose_error: Option<f64>,
}

/// The rules of traffic on the map of a site.
#[derive(Clone, Debug)]
pub struct SiteRules {
    map: SiteMap,
    roadmap: SiteRoadmap,
    rules: Rules,
    robots: Option<usize>,
    parking: Vec<String>,
    /// The rules that witnesses compare, if the fleet plans on another roadmap.
    plain: Option<Rules>,
    /// The robots that are known to work at the site.
    footprints: Vec<Footprint>,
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
        self.footprint()?;
        match self.robots {
            Some(0) => Err(Wrong::new("traffic.robots", "must be 1 or more, but is 0")),
            _ => Ok(()),
        }
    }

    /// That of the robots for which the roadmap is made.
    fn footprint(&self) -> Result<Footprint, Wrong> {
        let wrong = |key, invalid| Wrong::new(key, Wrong::from(invalid).message);
        let sized = self.roadmap_radius.map_or(Ok(Footprint::new()), |radius| {
            Footprint::new().with_radius(radius)
        });
        let sized = sized.map_err(|invalid: Invalid| wrong("traffic.roadmap_radius", invalid))?;
        sized
            .with_pose_error(self.roadmap_pose_error.unwrap_or(0.0))
            .map_err(|invalid| wrong("traffic.roadmap_pose_error", invalid))
    }

    /// The radius plus the tolerance, and the radius of the roadmap if that is more.
    fn rooms(&self, map: &SiteMap) -> Result<(f64, Option<f64>), Wrong> {
        self.check()?;
        let (radius, tolerance, usual) = (
            self.radius_on(map),
            self.tolerance.unwrap_or(TOLERANCE),
            self.footprint()?,
        );
        let room = readable(usual.radius().unwrap_or(radius) + tolerance + 2.0 * usual.pose_error());
        let is_wider = map.is_occupancy() && room > readable(radius + tolerance);
        Ok((radius + tolerance, is_wider.then_some(room)))
    }

    /// Returns `radius`, or its default on `map`.
    pub fn radius_on(&self, map: &SiteMap) -> f64 {
        self.radius.or_else(|| map.radius()).unwrap_or(RADIUS)
    }

    /// Derives the roadmap of `map`, for the room that the usual robot holds. On a large map this takes seconds.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn roadmap(&self, map: &SiteMap) -> Result<SiteRoadmap, Wrong> {
        let (plain, wider) = self.rooms(map)?;
        let radius = wider.unwrap_or(plain);
        let roadmap = self
            .along_walls(map, radius)
            .map_or_else(|| self.roadmap_for(map, radius), Ok)?;
        Ok(roadmap.through_places().unwrap_or(roadmap))
    }

    /// The [`roadmap`](Self::roadmap), and the plain one if that differs. Witnesses compare the plain one, since each can derive
    /// it, whatever its build and its table `[robot]`.
    fn roadmaps(&self, map: &SiteMap) -> Result<(SiteRoadmap, Option<SiteRoadmap>), Wrong> {
        let (room, wider) = self.rooms(map)?;
        let plain = self.roadmap_for(map, room)?;
        let better = match wider {
            Some(_) => Some(self.roadmap(map)?),
            None => match self.along_walls(map, room) {
                Some(roadmap) => roadmap.through_places().or(Some(roadmap)),
                None => plain.through_places(),
            },
        };
        Ok(match better {
            Some(better) => (better, Some(plain)),
            None => (plain, None),
        })
    }

    /// Vehicles that keep to a track get nothing from the floor beside it.
    fn along_walls(&self, map: &SiteMap, radius: f64) -> Option<SiteRoadmap> {
        match self.whole_edges {
            Some(true) => None,
            _ => map.roadmap_along_walls(Some(radius)),
        }
    }

    fn roadmap_for(&self, map: &SiteMap, radius: f64) -> Result<SiteRoadmap, Wrong> {
        let roadmap = match self.whole_edges {
            Some(true) => map.roadmap_of_whole_edges(Some(radius)),
            _ => map.roadmap(Some(radius)),
        };
        roadmap.map_err(|error| Wrong::new("traffic", format_args!("with radius plus tolerance, {error}")))
    }

    /// Derives the [`roadmap`](Self::roadmap), and makes the rules, with the walls and the [limits](SiteRules::limit) of `map`.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn rules(&self, map: &SiteMap) -> Result<SiteRules, Wrong> {
        let ((roadmap, plain), tolerance) = (self.roadmaps(map)?, self.tolerance.unwrap_or(TOLERANCE));
        let wrong = |invalid| Wrong::from(invalid).within("traffic");
        let walls = map.walls().map_err(|error| Wrong::new("map", error))?;
        let on_floor = |rules: Rules| {
            let rules = rules.with_walls(walls.clone());
            match self.reach {
                Some(reach) => rules.with_reach(reach),
                None => Ok(rules),
            }
        };
        let new = |roadmap: &SiteRoadmap| {
            Rules::new(roadmap.roadmap().clone(), tolerance)
                .and_then(on_floor)
                .map_err(wrong)
        };
        let plain = plain.as_ref().map(new).transpose()?;
        let mut rules = match &plain {
            Some(plain) => plain
                .widened(roadmap.roadmap().clone())
                .and_then(on_floor)
                .map_err(wrong)?,
            None => new(&roadmap)?,
        };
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
            plain,
            footprints: vec![self.footprint()?],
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
    /// Lets the [`remarks`](Self::remarks) name the places that robots with these `footprints` are too large to reach.
    #[must_use]
    pub fn with_footprints(mut self, footprints: &[Footprint]) -> Self {
        let loaded = |it: &Footprint| it.with_radius(it.loaded_radius()?).ok();
        self.footprints.extend(
            footprints
                .iter()
                .copied()
                .chain(footprints.iter().filter_map(loaded)),
        );
        let room = |it: &Footprint| self.rules.room_of(*it);
        self.footprints.sort_by(|a, b| room(a).total_cmp(&room(b)));
        self.footprints.dedup_by_key(|it| room(it));
        self
    }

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
            remarks.push(format!(
                "the roadmap lacks a way to {} of the named places ({}), over open floor or to a vertex within traffic.reach, so tasks cannot stop there: see {check}",
                lacking.len(),
                some_of(&lacking)
            ));
        }
        remarks.extend(self.remarks_on_sizes());
        remarks
    }

    /// For each size, the named places that only smaller robots reach.
    fn remarks_on_sizes(&self) -> impl Iterator<Item = String> {
        let (names, points): (Vec<&str>, Vec<Point>) = self.map.places().unzip();
        let plain = self.plain.as_ref().unwrap_or(&self.rules);
        let mut by_smaller = plain.reached_by(Footprint::new(), &points);
        self.footprints.iter().filter_map(move |footprint| {
            let reached = self.rules.reached_by(*footprint, &points);
            let lost = (0..names.len()).filter(|k| by_smaller[*k] && !reached[*k]);
            let lost: Vec<&str> = lost.map(|k| names[k]).collect();
            by_smaller = reached;
            let room = readable(self.rules.room_of(*footprint).max(self.rules.roadmap().radius()));
            (!lost.is_empty()).then(|| format!(
                "the lanes to {} of the named places ({}) are too narrow for robots that need {room} m or more on each side (radius + tolerance + 2 x pose_error): widen the way, or lower one of these",
                lost.len(), some_of(&lost)
            ))
        })
    }
}

fn some_of(names: &[&str]) -> String {
    let more = if names.len() > NAMED { ", ..." } else { "" };
    format!("{}{more}", names[..names.len().min(NAMED)].join(", "))
}

/// Returns the radius of the bodies and the tolerance that `rules` are made for, in metres.
pub fn sizes(rules: &Rules) -> (f64, f64) {
    (readable(rules.body_radius()), readable(rules.tolerance()))
}

/// Says which roadmap `rules` have, in the words that all programs use.
pub fn describe(rules: &Rules) -> String {
    let (vertices, (radius, tolerance)) = (rules.roadmap().vertex_count(), sizes(rules));
    let spare = readable(rules.roadmap().radius() - rules.body_radius() - rules.tolerance());
    let more = match spare > 0.0 {
        true => format!(", plus {spare} m for their stated size and pose error"),
        false => String::new(),
    };
    format!(
        "the roadmap has {vertices} vertices, for robots with a radius of {radius} m and a tolerance of {tolerance} m{more}"
    )
}

/// A sum such as 0.2 + 0.1 has too many digits to read.
pub(crate) fn readable(metres: f64) -> f64 {
    (metres * 1e6).round() / 1e6
}

fn off_roadmap(rules: &Rules) -> String {
    format!(
        "is farther than traffic.reach from all vertices of the roadmap that no wall hides, and no robot gets there over open floor: move it away from walls or onto a lane, or raise traffic.reach. {} draws the vertices, for robots that need {} m on each side",
        map_check(rules),
        readable(rules.roadmap().radius())
    )
}

/// The command that shows the roadmap of `rules`.
fn map_check(rules: &Rules) -> String {
    let radius = readable(rules.roadmap().radius());
    format!("`fleetctl map check MAP --roadmap --robot-radius {radius}`")
}

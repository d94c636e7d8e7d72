//! What all formats are read into. Nodes hash these types and send them to each other, so their fields must not change.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::{Ability, Point, limits};
use serde::{Deserialize, Serialize};

use crate::error::some_of;
use crate::grid::Grid;
use crate::limit::{self, Limit, TYPES};
use crate::track::Track;

const LEVELS: usize = 200;
/// The most vertices, lanes and named places.
const ITEMS: usize = 1_000_000;
/// The most mutex groups. Traffic control searches the roadmap for each.
const GROUPS: usize = 10_000;
/// The most keys that a remark names.
const KEYS: usize = 40;
/// The largest coordinate, in metres. UTM coordinates fit.
const COORDINATE: f64 = 1e8;

#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub(crate) struct Layout {
    pub(crate) levels: Vec<Level>,
    /// The ends of lanes. On a level of cells, the stops of lifts.
    pub(crate) vertices: Vec<Spot>,
    pub(crate) lanes: Vec<Lane>,
    /// Of several names for one spot, people are shown the first.
    pub(crate) places: Vec<Named>,
    /// The graphs or vehicle types that lanes are for. The hash does not depend on them.
    #[serde(skip)]
    pub(crate) types: Vec<Ability>,
    /// The nodes of the [`Track`], and whether vehicles work at each. The hash does not depend on them.
    #[serde(skip)]
    pub(crate) nodes: BTreeMap<Spot, bool>,
    /// The mutex groups of Open-RMF, by name. The hash does not depend on them.
    #[serde(skip)]
    pub(crate) groups: BTreeMap<String, Group>,
}

/// The ends of each lane of a mutex group, in order. A vertex of the group is both ends.
pub(crate) type Group = BTreeSet<[Spot; 2]>;

#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub(crate) struct Level {
    pub(crate) name: String,
    /// Without cells, robots follow the lanes.
    pub(crate) grid: Option<Grid>,
    /// For pictures, and to keep large robots off narrow lanes. The hash does not depend on them.
    #[serde(skip)]
    pub(crate) walls: Vec<[Point; 2]>,
}

/// A point in the coordinates of its level.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub(crate) struct Spot {
    pub(crate) level: usize,
    pub(crate) point: Point,
}

/// A straight way in one direction. Between two levels, a ride in a lift.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Lane {
    pub(crate) from: usize,
    pub(crate) to: usize,
    pub(crate) metres: f64,
    /// The speed limit, in metres a second. The hash does not depend on it.
    #[serde(skip)]
    pub(crate) limit: Option<f64>,
    /// The hash does not depend on this either.
    #[serde(skip)]
    pub(crate) users: Limit,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Named {
    pub(crate) name: String,
    pub(crate) spot: Spot,
    pub(crate) heading: Option<f64>,
}

/// What a file says that a vertex is for. It is not part of the [`Layout`], so the hash does not depend on it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Mark {
    Parking,
    Charger,
}

pub(crate) type Marks = BTreeSet<(Mark, Spot)>;

pub(crate) fn is_speed(limit: &f64) -> bool {
    (1e-3..=1e3).contains(limit)
}

/// A layout that is being read.
#[derive(Default)]
pub(crate) struct Draft {
    pub(crate) layout: Layout,
    pub(crate) track: Track,
    pub(crate) marks: Marks,
    pub(crate) remarks: BTreeSet<String>,
    /// Keys of the file that may limit robots, and that no reader has taken.
    passed_over: BTreeSet<String>,
    /// How many vertices and places are at each spot.
    taken: BTreeMap<Spot, u32>,
    /// What the file calls each type.
    type_names: BTreeMap<Ability, String>,
}

impl Draft {
    /// The number of the level with this name, which is added if it is new.
    pub(crate) fn level(&mut self, name: &str) -> Result<usize, String> {
        let levels = &mut self.layout.levels;
        if let Some(known) = levels.iter().position(|level| level.name == name) {
            return Ok(known);
        }
        at_most("levels", levels.len() + 1, LEVELS)?;
        levels.push(Level {
            name: name.to_owned(),
            ..Level::default()
        });
        Ok(levels.len() - 1)
    }

    /// A spot of its own at `point`. Tasks carry only points, so a micrometre tells two places at one position apart.
    pub(crate) fn spot(&mut self, level: usize, point: Point) -> Spot {
        let before = self.taken.entry(Spot { level, point }).or_default();
        let point = Point::new(point.x(), point.y() + f64::from(*before) * 1e-6);
        *before += 1;
        Spot { level, point }
    }

    pub(crate) fn vertex(&mut self, level: usize, point: Point) -> usize {
        let spot = self.spot(level, point);
        self.layout.vertices.push(spot);
        self.layout.vertices.len() - 1
    }

    /// Adds a lane of this length, or as long as the straight line.
    pub(crate) fn lane(&mut self, from: usize, to: usize, metres: Option<f64>) -> Result<(), String> {
        self.limited_lane(from, to, metres, None)
    }

    /// The same with a speed limit. One that is not from 0.001 to 1,000 m/s is none: files write 0 for that.
    pub(crate) fn limited_lane(
        &mut self,
        from: usize,
        to: usize,
        metres: Option<f64>,
        limit: Option<f64>,
    ) -> Result<(), String> {
        let Layout { vertices, lanes, .. } = &mut self.layout;
        let metres = metres.unwrap_or_else(|| vertices[from].point.distance(vertices[to].point));
        if from != to {
            lanes.push(Lane {
                from,
                to,
                metres,
                limit: limit.filter(is_speed),
                users: Limit::default(),
            });
        }
        at_most("lanes", lanes.len(), ITEMS)
    }

    /// Keeps the lanes from the number `first` on to these `users`.
    pub(crate) fn reserve(&mut self, first: usize, users: Limit) {
        for lane in &mut self.layout.lanes[first..] {
            lane.users = users;
        }
    }

    /// The bit of the type that the file calls `name`. `kind` is the format's word for such a type.
    pub(crate) fn type_named(&mut self, kind: &str, name: &str) -> u64 {
        let ability = limit::ability(kind, name);
        let bit = self.type_of(&ability);
        if bit != 0
            && *self
                .type_names
                .entry(ability.clone())
                .or_insert_with(|| name.to_owned())
                != name
        {
            self.remark(format!(
                "several names give the ability {ability}, so its robots take the lanes of each: rename one"
            ));
        }
        bit
    }

    /// The bit of a type, which is added if it is new. It is 0 if there are too many.
    pub(crate) fn type_of(&mut self, ability: &Ability) -> u64 {
        let types = &mut self.layout.types;
        let number = types
            .iter()
            .position(|known| known == ability)
            .unwrap_or(types.len());
        if number == TYPES {
            self.remark(format!(
                "only the first {TYPES} graphs or types have an ability: robots of the others take all lanes"
            ));
            return 0;
        }
        if number == types.len() {
            types.push(ability.clone());
        }
        1 << number
    }

    /// Forgets the types if each may take all lanes, as the only graph of a map does.
    pub(crate) fn settle_types(&mut self) {
        let Layout { lanes, types, .. } = &mut self.layout;
        if lanes
            .iter()
            .all(|lane| lane.users.closed == [0; 2] && (0..types.len()).all(|k| lane.users.allows(k)))
        {
            types.clear();
            lanes.iter_mut().for_each(|lane| lane.users.types = None);
        }
    }

    /// Adds a ride from each of these vertices to all that are on other levels.
    pub(crate) fn lift(&mut self, stops: &[usize], metres: f64) -> Result<(), String> {
        at_most("stops of one lift", stops.len(), 5 * LEVELS)?;
        for &from in stops {
            for &to in stops {
                if self.layout.vertices[from].level != self.layout.vertices[to].level {
                    self.lane(from, to, Some(metres))?;
                }
            }
        }
        Ok(())
    }

    /// Names a vertex, unless the name is empty.
    pub(crate) fn name(&mut self, name: &str, vertex: usize, heading: Option<f64>) {
        if !name.is_empty() {
            let (name, spot) = (name.to_owned(), self.layout.vertices[vertex]);
            self.layout.places.push(Named { name, spot, heading });
        }
    }

    /// Adds the lane between two vertices, or one vertex, to a mutex group, unless the name is empty.
    pub(crate) fn group(&mut self, name: &str, ends: [usize; 2]) {
        if !name.is_empty() {
            let [a, b] = ends.map(|end| self.layout.vertices[end]);
            self.layout
                .groups
                .entry(name.to_owned())
                .or_default()
                .insert([a.min(b), a.max(b)]);
            self.remark("each mutex group holds one robot at a time, but only under traffic control");
        }
    }

    pub(crate) fn mark(&mut self, mark: Mark, vertex: usize) {
        self.marks.insert((mark, self.layout.vertices[vertex]));
    }

    /// Keeps the marks of named places on lanes. Only those are sure to be vertices of each roadmap.
    pub(crate) fn settle_marks(&mut self) {
        if self.marks.is_empty() {
            return;
        }
        let Layout {
            vertices,
            lanes,
            places,
            ..
        } = &self.layout;
        let named: BTreeSet<Spot> = places.iter().map(|place| place.spot).collect();
        let ends = lanes
            .iter()
            .flat_map(|lane| [vertices[lane.from], vertices[lane.to]]);
        let usable: BTreeSet<Spot> = ends.filter(|end| named.contains(end)).collect();
        let unused = self
            .marks
            .iter()
            .map(|(_, spot)| *spot)
            .filter(|spot| !usable.contains(spot));
        let unused = unused.collect::<BTreeSet<_>>().len();
        self.marks.retain(|(_, spot)| usable.contains(spot));
        if unused > 0 {
            self.remark(format!(
                "parking places and chargers without a name or a lane are not used: the map has {unused}"
            ));
        }
    }

    pub(crate) fn remark(&mut self, text: impl Into<String>) {
        self.remarks.insert(text.into());
    }

    /// Notes keys that the map does not obey.
    pub(crate) fn pass_over<'a>(&mut self, keys: impl IntoIterator<Item = &'a str>) {
        for key in keys {
            if self.passed_over.len() <= KEYS {
                self.passed_over.insert(format!("{key:.60}"));
            }
        }
    }

    /// Names the keys that were [passed over](Self::pass_over) in one remark.
    pub(crate) fn remark_on_keys(&mut self) {
        let mut keys = Vec::from_iter(std::mem::take(&mut self.passed_over));
        if let Some(more) = keys.get_mut(KEYS) {
            *more = "...".to_owned();
        }
        if !keys.is_empty() {
            let has_limits = self.layout.lanes.iter().any(|lane| lane.limit.is_some());
            let exception = if has_limits {
                " (but traffic control keeps speed limits)"
            } else {
                ""
            };
            self.remark(format!(
                "ways are planned without regard to these keys: {}{exception}",
                keys.join(", ")
            ));
        }
    }

    /// Makes names unique: with the level before them where that helps, and else with a number behind.
    pub(crate) fn settle_names(&mut self) {
        let Layout { places, levels, .. } = &mut self.layout;
        let mut spots = BTreeMap::<String, BTreeMap<usize, BTreeSet<Point>>>::new();
        places.retain(|Named { name, spot, .. }| {
            spots
                .entry(name.clone())
                .or_default()
                .entry(spot.level)
                .or_default()
                .insert(spot.point)
        });
        let mut repeated = BTreeMap::<String, usize>::new();
        for Named { name, spot, .. } in places {
            let by_level = &spots[name];
            if by_level.len() > 1 {
                *name = format!("{}/{name}", levels[spot.level].name);
            }
            if by_level[&spot.level].len() > 1 {
                let count = repeated.entry(name.clone()).or_default();
                *count += 1;
                *name = format!("{name}#{count}");
            }
        }
        if !repeated.is_empty() {
            let names = some_of(repeated.keys());
            self.remark(format!("names that several places have get #1, #2, ...: {names}"));
        }
    }
}

impl Layout {
    /// Checks all that the search for ways relies on, also for a layout from the network.
    pub(crate) fn check(&self) -> Result<(), String> {
        at_most("levels", self.levels.len(), LEVELS)?;
        at_most("vertices", self.vertices.len(), ITEMS)?;
        at_most("lanes", self.lanes.len(), ITEMS)?;
        at_most("named places", self.places.len(), ITEMS)?;
        at_most("graphs or types", self.types.len(), TYPES)?;
        at_most("mutex groups", self.groups.len(), GROUPS)?;
        let grids = self.levels.iter().filter_map(|level| level.grid.as_ref());
        at_most(
            "cells",
            grids.clone().map(|grid| grid.ground.len()).sum(),
            limits::GRID_CELLS,
        )
        .map_err(|error| format!("{error}: crop the levels, or use larger cells"))?;
        if self.vertices.is_empty() && grids.clone().next().is_none() {
            return Err("has no lanes and no cells: robots could be nowhere".to_owned());
        }
        for grid in grids {
            let cells = i64::from(grid.width) * i64::from(grid.height);
            if grid.width < 1 || cells < 1 || cells != grid.ground.len() as i64 {
                return Err("has another number of cells than its size tells".to_owned());
            }
            cell_size("cell size", grid.size)?;
            within("radius", grid.radius, 0.0, 100.0)?;
            in_range(grid.origin).and(in_range(grid.end()))?;
        }
        for spot in self
            .vertices
            .iter()
            .chain(self.places.iter().map(|place| &place.spot))
            .chain(self.groups.values().flatten().flatten())
        {
            self.levels
                .get(spot.level)
                .ok_or("has a place on a level that it lacks")?;
            in_range(spot.point)?;
        }
        for lane in &self.lanes {
            self.vertices
                .get(lane.from.max(lane.to))
                .ok_or("has a lane to a vertex that it lacks")?;
            within("the length of a lane", lane.metres, 0.0, limits::ROAD_LENGTH)?;
            within("the room on a lane", lane.users.radius.unwrap_or(0.0), 0.0, 1e3)?;
        }
        Ok(())
    }

    /// The level of a lane; `None` for a ride in a lift.
    pub(crate) fn level_of(&self, lane: &Lane) -> Option<usize> {
        let level = self.vertices[lane.from].level;
        (level == self.vertices[lane.to].level).then_some(level)
    }
}

fn in_range(point: Point) -> Result<f64, String> {
    within("x", point.x(), -COORDINATE, COORDINATE).and(within("y", point.y(), -COORDINATE, COORDINATE))
}

pub(crate) fn cell_size(key: &str, metres: f64) -> Result<f64, String> {
    within(key, metres, 0.001, 1000.0)
}

pub(crate) fn within(key: &str, value: f64, least: f64, most: f64) -> Result<f64, String> {
    match (least..=most).contains(&value) {
        true => Ok(value),
        false => Err(format!("{key}: must be from {least} to {most}, but is {value:?}")),
    }
}

pub(crate) fn at_most(what: &str, count: usize, most: usize) -> Result<(), String> {
    match count <= most {
        true => Ok(()),
        false => Err(format!("has more than the {most} {what} that can be read")),
    }
}

/// The number of the level with this name, in any letter case.
pub(crate) fn level_named(layout: &Layout, name: &str) -> Result<usize, String> {
    let names = || layout.levels.iter().map(|level| level.name.as_str());
    let found = names().position(|other| other == name);
    found
        .or_else(|| names().position(|other| other.eq_ignore_ascii_case(name)))
        .ok_or_else(|| {
            format!(
                "the map has no level '{name}'; it has {}",
                some_of(names().filter(|name| !name.is_empty()))
            )
        })
}

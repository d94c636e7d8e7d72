//! A map that was read: its hash, its levels and its named places.

use std::collections::BTreeMap;
use std::fmt;
use std::io::Read;
use std::path::Path;
use std::sync::Arc;

use flate2::Compression;
use flate2::read::{ZlibDecoder, ZlibEncoder};
use fleet_core::travel::PlaceError;
use fleet_core::{Ability, Place, Point};
use sha3::{Digest, Sha3_256};

use crate::error::some_of;
use crate::formats::Reading;
use crate::layout::{Layout, Mark, Marks, Spot, level_named};
use crate::limit::Limit;
use crate::ways::Network;
use crate::{Files, Format, MapError, Track, formats};

/// The most bytes of an unpacked map.
const UNPACKED: u64 = 160 << 20;

/// The map of a site. Clones share their memory.
#[derive(Clone)]
pub struct SiteMap(Arc<Content>, Arc<Added>);

/// The places that are not in the map's files.
type Added = BTreeMap<String, Point>;

/// What follows the speed limits in a packed map: the types, the users of each lane, the walls of each level, and the nodes.
type Users = (
    Vec<Ability>,
    Vec<Limit>,
    Vec<Vec<[Point; 2]>>,
    BTreeMap<Spot, bool>,
);

struct Content {
    network: Network,
    hash: u64,
    format: Format,
    remarks: Vec<String>,
    track: Track,
    marks: Marks,
    by_name: BTreeMap<String, usize>,
    by_point: BTreeMap<Point, usize>,
}

/// What a point of the fleet's plane is to people and to a robot's navigation.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct Location<'a> {
    /// The name of the level, if the map has several.
    pub level: Option<&'a str>,
    /// The position, in the coordinates of its own level.
    pub point: Point,
    /// The name of the place, if the map has one exactly there.
    pub name: Option<&'a str>,
    /// How a robot must stand there, in radians from the x axis, if the map tells.
    pub heading: Option<f64>,
}

impl SiteMap {
    /// Reads the map at `path`, and the files that it names. The content tells the [`Format`].
    ///
    /// # Errors
    /// Names the file and what is wrong in it.
    pub fn open(path: impl AsRef<Path>) -> Result<Self, MapError> {
        Self::read(path.as_ref(), &formats::from_disk)
    }

    /// Returns the radius in metres that robots keep from walls, if the map has one.
    pub fn radius(&self) -> Option<f64> {
        let levels = self.network().layout.levels.iter();
        let mut radii = levels.filter_map(|level| Some(level.grid.as_ref()?.radius));
        radii.find(|radius| *radius >= 0.01)
    }

    /// Returns whether each level is an occupancy map. Only then do all lanes of the roadmap follow from the robots' size.
    pub fn is_occupancy(&self) -> bool {
        let mut levels = self.network().layout.levels.iter();
        levels.all(|level| level.grid.as_ref().is_some_and(|grid| grid.diagonal))
    }

    /// Like [`open`](Self::open), but takes the content of all files from `files`.
    ///
    /// # Errors
    /// Names the file and what is wrong in it.
    pub fn read(path: &Path, files: Files<'_>) -> Result<Self, MapError> {
        Self::read_by(path, files, Reading::Corrected)
    }

    /// Like [`open`](Self::open), but gives the hash and the plane that earlier builds gave, for a fleet that began with
    /// them. Levels of Open-RMF are sorted by name, a lift without doors stops everywhere, `free_thresh` alone decides on
    /// unexplored cells, and an id does not win over a name. The `reading` of a site file overrules both functions.
    ///
    /// # Errors
    /// Names the file and what is wrong in it.
    pub fn open_earlier(path: impl AsRef<Path>) -> Result<Self, MapError> {
        Self::read_by(path.as_ref(), &formats::from_disk, Reading::Earlier)
    }

    fn read_by(path: &Path, files: Files<'_>, reading: Reading) -> Result<Self, MapError> {
        formats::read(path, files, reading)
            .and_then(|(format, draft)| {
                Self::new(
                    draft.layout,
                    format,
                    draft.remarks.into_iter().collect(),
                    draft.track,
                    draft.marks,
                )
            })
            .map_err(|message| MapError::new(path, message))
    }

    fn new(
        mut layout: Layout,
        format: Format,
        remarks: Vec<String>,
        track: Track,
        marks: Marks,
    ) -> Result<Self, String> {
        layout.check()?;
        for node in &track.nodes {
            if let Some(level) = layout.levels.iter().position(|level| level.name == node.level) {
                layout.nodes.insert(
                    Spot {
                        level,
                        point: node.point,
                    },
                    node.has_work(),
                );
            }
        }
        let digest = Sha3_256::digest(encode(&layout));
        let hash = digest[..8]
            .iter()
            .fold(0, |hash, byte| hash << 8 | u64::from(*byte));
        let network = Network::new(layout)?;
        let (mut by_name, mut by_point) = (BTreeMap::new(), BTreeMap::new());
        for (k, place) in network.layout.places.iter().enumerate() {
            by_name.entry(place.name.clone()).or_insert(k);
            by_point.entry(network.plane.point(place.spot)).or_insert(k);
        }
        Ok(SiteMap(
            Arc::new(Content {
                network,
                hash: hash.max(1),
                format,
                remarks,
                track,
                marks,
                by_name,
                by_point,
            }),
            Arc::default(),
        ))
    }

    /// Returns this map with more named places, at points of the fleet's plane. They replace those that were added before.
    /// A name that the map has keeps its point.
    ///
    /// The [`hash`](Self::hash) and all ways stay the same, and [`pack`](Self::pack) leaves these places out.
    #[must_use]
    pub fn with_places(&self, places: impl IntoIterator<Item = (String, Point)>) -> Self {
        let new = places
            .into_iter()
            .filter(|(name, _)| !self.0.by_name.contains_key(name));
        SiteMap(self.0.clone(), Arc::new(new.collect()))
    }

    /// Returns the whole map as compressed bytes, for another node.
    pub fn pack(&self) -> Vec<u8> {
        let (layout, mut packed) = (&self.network().layout, Vec::new());
        let mut bytes = encode(layout);
        // The speed limits follow the layout, where builds that do not know them stop reading.
        let limits: Vec<Option<f64>> = layout.lanes.iter().map(|lane| lane.limit).collect();
        let has_users = layout.lanes.iter().any(|lane| lane.users != Limit::default())
            || layout.levels.iter().any(|level| !level.walls.is_empty())
            || !layout.nodes.is_empty()
            || !layout.groups.is_empty();
        if has_users || limits.iter().any(Option::is_some) {
            bytes.extend(postcard::to_vec(&limits).expect("numbers can be written"));
        }
        // The replay of a recording has only the packed map, and must plan the same ways.
        if has_users {
            let users: Users = (
                layout.types.clone(),
                layout.lanes.iter().map(|lane| lane.users).collect(),
                layout.levels.iter().map(|level| level.walls.clone()).collect(),
                layout.nodes.clone(),
            );
            bytes.extend(postcard::to_vec(&users).expect("names and numbers can be written"));
        }
        if !layout.groups.is_empty() {
            bytes.extend(postcard::to_vec(&layout.groups).expect("names and numbers can be written"));
        }
        ZlibEncoder::new(&bytes[..], Compression::default())
            .read_to_end(&mut packed)
            .expect("memory can be read");
        packed
    }

    /// Reads what [`pack`](Self::pack) has made.
    ///
    /// # Errors
    /// If the bytes are damaged.
    pub fn unpack(packed: &[u8]) -> Result<Self, String> {
        let mut bytes = Vec::new();
        let read = ZlibDecoder::new(packed).take(UNPACKED).read_to_end(&mut bytes);
        read.map_err(|error| format!("is damaged: {error}"))?;
        let damaged = |_| "is damaged: its contents are not those of a map".to_owned();
        let (mut layout, rest): (Layout, _) = postcard::take_from_bytes(&bytes).map_err(damaged)?;
        if !rest.is_empty() {
            let (limits, rest): (Vec<Option<f64>>, _) = postcard::take_from_bytes(rest).map_err(damaged)?;
            for (lane, limit) in layout.lanes.iter_mut().zip(limits) {
                lane.limit = limit.filter(crate::layout::is_speed);
            }
            if !rest.is_empty() {
                let ((types, users, walls, nodes), rest): (Users, _) =
                    postcard::take_from_bytes(rest).map_err(damaged)?;
                if !rest.is_empty() {
                    layout.groups = postcard::from_bytes(rest).map_err(damaged)?;
                }
                (layout.types, layout.nodes) = (types, nodes);
                for (lane, users) in layout.lanes.iter_mut().zip(users) {
                    lane.users = users;
                }
                for (level, walls) in layout.levels.iter_mut().zip(walls) {
                    level.walls = walls;
                }
            }
        }
        Self::new(layout, Format::Packed, Vec::new(), Track::default(), Marks::new())
    }

    /// Returns the hash of what was read, for [`Node::set_map`](fleet_core::Node::set_map). It is never 0, and does not
    /// depend on the names, encodings or comments of the files.
    pub fn hash(&self) -> u64 {
        self.0.hash
    }

    /// Returns the format of the file.
    pub fn format(&self) -> Format {
        self.0.format
    }

    /// Returns what people should know of how the files were read.
    pub fn remarks(&self) -> &[String] {
        &self.0.remarks
    }

    /// Returns the nodes and edges as the file names them. The [`hash`](Self::hash) and [`pack`](Self::pack) leave them out.
    pub fn track(&self) -> &Track {
        &self.0.track
    }

    /// Returns the abilities by which a robot says which graph or vehicle type it is of, such as `graph-1`. Traffic control
    /// [keeps it to those lanes](crate::LaneLimits). There are none if all lanes are for all types.
    pub fn abilities(&self) -> &[Ability] {
        &self.network().layout.types
    }

    /// Returns the one of the [`abilities`](Self::abilities) that stands for a `vehicleTypeId` of LIF, or for a routing group of openTCS.
    pub fn ability_of(&self, vehicle_type: &str) -> Option<&Ability> {
        let names = ["vehicle", "group"].map(|kind| crate::limit::ability(kind, vehicle_type));
        self.abilities().iter().find(|ability| names.contains(ability))
    }

    /// Returns the map for a robot that cannot ride lifts. If there are lifts, this takes as long as reading the map.
    #[must_use]
    pub fn without_lifts(&self) -> Self {
        let whole = &self.network().layout;
        if whole.lanes.iter().all(|lane| whole.level_of(lane).is_some()) {
            return self.clone();
        }
        let mut layout = whole.clone();
        layout.lanes.retain(|lane| whole.level_of(lane).is_some());
        let map = Self::new(
            layout,
            self.format(),
            Vec::new(),
            self.track().clone(),
            self.0.marks.clone(),
        );
        let map = map.expect("a map stays valid with fewer lanes");
        SiteMap(map.0, self.1.clone())
    }

    /// Returns all named places, with their points in the fleet's plane.
    pub fn places(&self) -> impl Iterator<Item = (&str, Point)> {
        let Network { layout, plane, .. } = self.network();
        layout
            .places
            .iter()
            .map(|place| (place.name.as_str(), plane.point(place.spot)))
            .chain(self.1.iter().map(|(name, point)| (name.as_str(), *point)))
    }

    /// Returns the [`places`](Self::places) without the nodes of a [`track`](Self::track) that vehicles only pass.
    pub fn stations(&self) -> impl Iterator<Item = (&str, Point)> {
        let Network { layout, plane, .. } = self.network();
        let is_passed = |point: &Point| {
            let place = self.0.by_point.get(point).map(|k| layout.places[*k].spot);
            layout.nodes.get(&place.unwrap_or_else(|| plane.spot(*point))) == Some(&false)
        };
        self.places().filter(move |(_, point)| !is_passed(point))
    }

    /// Returns the named places that the map's own file marks for parking. The [`hash`](Self::hash) and
    /// [`pack`](Self::pack) leave the marks out.
    pub fn parking(&self) -> impl Iterator<Item = (&str, Point)> {
        self.marked(Mark::Parking)
    }

    /// Like [`parking`](Self::parking), for chargers.
    pub fn chargers(&self) -> impl Iterator<Item = (&str, Point)> {
        self.marked(Mark::Charger)
    }

    fn marked(&self, wanted: Mark) -> impl Iterator<Item = (&str, Point)> {
        let marks = self.0.marks.iter().filter(move |(mark, _)| *mark == wanted);
        marks.filter_map(|(_, spot)| {
            let point = self.network().plane.point(*spot);
            Some((self.locate(point).name?, point))
        })
    }

    /// Returns the point of a named place. Letter case counts only where two names differ in nothing else. On a MovingAI
    /// map, the number of a cell is a name too.
    ///
    /// # Errors
    /// If the map has no such place. The message lists similar names.
    pub fn place(&self, name: &str) -> Result<Point, String> {
        if let Some(point) = self.exactly(name.trim()) {
            return Ok(point);
        }
        let lower = name.trim().to_lowercase();
        let mut same = self.places().filter(|(other, _)| other.to_lowercase() == lower);
        if let (Some((_, point)), None) = (same.next(), same.next()) {
            return Ok(point);
        }
        let mut names: Vec<&str> = self.places().map(|(name, _)| name).collect();
        names.sort_by_cached_key(|other| {
            let other = other.to_lowercase();
            let common = other
                .chars()
                .zip(lower.chars())
                .take_while(|(a, b)| a == b)
                .count();
            std::cmp::Reverse((other.contains(&lower), common))
        });
        Err(format!(
            "the map has no place '{name}'; it has {}",
            some_of(names)
        ))
    }

    fn exactly(&self, name: &str) -> Option<Point> {
        let Network { layout, plane, .. } = self.network();
        if let Some(k) = self.0.by_name.get(name) {
            return Some(plane.point(layout.places[*k].spot));
        }
        if let Some(point) = self.1.get(name) {
            return Some(*point);
        }
        let grid = layout.levels[0].grid.as_ref().filter(|grid| !grid.diagonal)?;
        let number = name
            .parse()
            .ok()
            .filter(|number| (0..grid.width * grid.height).contains(number))?;
        Some(grid.centre((number % grid.width, grid.height - 1 - number / grid.width)))
    }

    /// Returns the point of `place`. A numbered place is the one with that number as its name.
    pub fn point_of(&self, place: Place) -> Option<Point> {
        match place {
            Place::Point(point) => Some(point),
            Place::Site(number) => self.exactly(&number.to_string()),
        }
    }

    /// Converts a position on a level to the fleet's plane. Without a `level` it is the first one.
    ///
    /// # Errors
    /// If the map has no such level, or the position is so far outside that it would be on another level.
    pub fn point(&self, level: Option<&str>, point: Point) -> Result<Point, String> {
        let Network { layout, plane, .. } = self.network();
        let level = level.map_or(Ok(0), |name| level_named(layout, name))?;
        let shifted = plane.point(Spot { level, point });
        match plane.spot(shifted).level == level {
            true => Ok(shifted),
            false => Err(format!("{point:?} is outside the map")),
        }
    }

    /// Converts a point of the fleet's plane to its level, and adds what the map says of that place.
    pub fn locate(&self, point: Point) -> Location<'_> {
        let Network { layout, plane, .. } = self.network();
        let place = self.0.by_point.get(&point).map(|k| &layout.places[*k]);
        let spot = place.map_or_else(|| plane.spot(point), |place| place.spot);
        let added = || self.1.iter().find(|(_, at)| **at == point).map(|(name, _)| name);
        Location {
            level: (layout.levels.len() > 1).then(|| layout.levels[spot.level].name.as_str()),
            point: spot.point,
            name: place.map(|place| &place.name).or_else(added).map(String::as_str),
            heading: place.and_then(|place| place.heading),
        }
    }

    /// Checks that a task can be at `place`.
    ///
    /// # Errors
    /// If it is on an obstacle, outside the cells, or more than 2 m from all lanes.
    pub fn check(&self, place: Place) -> Result<(), PlaceError> {
        let point = self.point_of(place).ok_or(PlaceError::Outside)?;
        self.network().access(point)?.usable
    }

    pub(crate) fn network(&self) -> &Network {
        &self.0.network
    }
}

impl fmt::Debug for SiteMap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SiteMap({:016x})", self.hash())
    }
}

fn encode(layout: &Layout) -> Vec<u8> {
    postcard::to_vec(layout).expect("a layout is plain data")
}

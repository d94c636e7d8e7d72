//! The map of a run. A recording holds all of it, and the event log a picture, so neither needs another file.

use fleet_core::travel::{Cell, GridMap, GridTravel};
use fleet_core::{Euclidean, Place, Point, Travel};
use fleet_maps::SiteMap;
use serde::{Deserialize, Serialize};

/// A picture has at most this many named places.
const PLACES: usize = 5_000;

/// The map that a coordinator plans with.
#[derive(Clone)]
#[non_exhaustive]
pub enum Map {
    /// There is no map: the coordinator plans in straight lines.
    None,
    /// The grid of a scenario.
    Grid(GridMap),
    /// The map of a site.
    Site(SiteMap),
    /// The map of a site in the simulator, whose positions count from the corner of the picture.
    SimulatedSite(SiteMap),
}

/// A [`Map`] in a recording.
#[derive(Serialize, Deserialize)]
pub(super) enum PackedMap {
    None,
    Grid(String, f64),
    Site(Vec<u8>),
    SimulatedSite(Vec<u8>),
}

/// A floor plan as pixels.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Picture {
    /// The position of the lower left corner.
    pub origin: [f64; 2],
    cell: f64,
    width: u32,
    height: u32,
    /// Numbers of free and of blocked pixels in turn, row by row from the top.
    runs: Vec<u32>,
    /// The named places, each with its position.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub places: Vec<(String, [f64; 2])>,
    /// The [levels](Map::levels).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub levels: Vec<(String, f64, f64)>,
}

impl Map {
    pub(super) fn picture(&self) -> Option<Picture> {
        let (grid, origin) = match self {
            Map::None => return None,
            Map::Grid(grid) => (grid.clone(), Point::default()),
            Map::Site(map) => map.sketch(),
            Map::SimulatedSite(map) => (map.sketch().0, Point::default()),
        };
        let mut picture = Picture::of(&grid, origin);
        if let Map::Site(map) = self {
            let place = |(name, point): (&str, Point)| Some((name.to_owned(), self.position(point.into())?));
            picture.places = map.places().take(PLACES).filter_map(place).collect();
            picture.levels = Map::levels(map);
        }
        Some(picture)
    }

    /// Returns the levels of `map`, which lie side by side in its picture. Each has its name, the x at which it begins, and
    /// the amount by which x is larger than the level's own.
    pub fn levels(map: &SiteMap) -> Vec<(String, f64, f64)> {
        let ((grid, corner), mut levels) = (map.sketch(), Vec::<(String, f64, f64)>::new());
        for column in 0..grid.width() {
            let x = corner.x() + f64::from(column) * grid.cell_size();
            let location = map.locate(Point::new(x, corner.y()));
            let is_new = |level: &&str| levels.last().is_none_or(|(last, ..)| last != level);
            if let Some(level) = location.level.filter(is_new) {
                levels.push((level.to_owned(), x, x - location.point.x()));
            }
        }
        levels
    }

    /// Returns the position of `place`, to the millimetre.
    pub(super) fn position(&self, place: Place) -> Option<[f64; 2]> {
        let point = place.point().or_else(|| match self {
            Map::Grid(grid) => grid.cell_at(place).ok().map(|cell| grid.centre(cell)),
            Map::Site(map) => map.point_of(place),
            Map::None | Map::SimulatedSite(_) => None,
        })?;
        Some([point.x(), point.y()].map(super::line::rounded))
    }

    pub(super) fn pack(&self) -> PackedMap {
        match self {
            Map::None => PackedMap::None,
            Map::Grid(grid) => PackedMap::Grid(grid.to_text(), grid.cell_size()),
            Map::Site(map) => PackedMap::Site(map.pack()),
            Map::SimulatedSite(map) => PackedMap::SimulatedSite(map.pack()),
        }
    }
}

impl PackedMap {
    pub(super) fn site(&self) -> Option<SiteMap> {
        match self {
            PackedMap::Site(bytes) => SiteMap::unpack(bytes).ok(),
            _ => None,
        }
    }

    pub(super) fn travel(&self) -> Option<Box<dyn Travel>> {
        Some(match self {
            PackedMap::None => Box::new(Euclidean),
            PackedMap::Grid(text, cell) => Box::new(GridTravel::new(
                GridMap::parse(text).ok()?.with_cell_size(*cell).ok()?,
            )),
            PackedMap::Site(bytes) => Box::new(SiteMap::unpack(bytes).ok()?.travel()),
            PackedMap::SimulatedSite(bytes) => {
                let map = SiteMap::unpack(bytes).ok()?;
                Box::new(map.travel().counting_from(map.sketch().1))
            }
        })
    }
}

impl Picture {
    fn of(grid: &GridMap, origin: Point) -> Self {
        let (width, height) = (grid.width(), grid.height());
        let (mut runs, mut length) = (Vec::new(), 0);
        for cell in (0..height).flat_map(|row| (0..width).map(move |column| Cell { column, row })) {
            if grid.is_free(cell) != runs.len().is_multiple_of(2) {
                runs.push(std::mem::take(&mut length));
            }
            length += 1;
        }
        runs.push(length);
        Picture {
            origin: [origin.x(), origin.y()],
            cell: grid.cell_size(),
            width,
            height,
            runs,
            places: Vec::new(),
            levels: Vec::new(),
        }
    }

    /// Returns the pixels as a grid. `None` if the size makes no sense.
    pub fn grid(&self) -> Option<GridMap> {
        let add = |sum: &mut u64, run: &u32| {
            *sum += u64::from(*run);
            Some(*sum)
        };
        let ends: Vec<u64> = self.runs.iter().scan(0, add).collect();
        let grid = GridMap::from_fn(self.width, self.height, |cell| {
            let pixel = u64::from(cell.row) * u64::from(self.width) + u64::from(cell.column);
            ends.partition_point(|end| *end <= pixel).is_multiple_of(2)
        });
        grid.ok()?.with_cell_size(self.cell).ok()
    }
}

//! A floor plan in square cells, and the places on it.

use std::ops::RangeInclusive;

use super::dice::Dice;

/// The side of a cell, in metres. The largest robot fits into one, with its tolerance and its pose error.
pub(super) const CELL: f64 = 1.5;
/// The largest fleet: each robot has a parking place.
pub(crate) const PARKING: usize = 50;
/// Chargers stand in banks. A busy fleet of 50 needs about nine chargers.
const BANKS: usize = 4;
const BANK: usize = 3;
/// Stations are at least this many cells from each other, and from doors and lifts.
const APART: usize = 3;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tile {
    Wall,
    Free,
    Pillar,
    /// A niche in the north or south wall.
    Bay,
    /// A piece of a lane on which nobody drives against this step in x and y.
    OneWay(isize, isize),
}

/// Counts from the lower left corner.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Cell {
    pub(super) level: usize,
    pub(super) y: usize,
    pub(super) x: usize,
}

impl Cell {
    pub(super) const fn at(x: usize, y: usize) -> Self {
        Cell { level: 0, y, x }
    }

    pub(super) const fn beside(self, dx: isize, dy: isize) -> Self {
        Cell {
            x: self.x.wrapping_add_signed(dx),
            y: self.y.wrapping_add_signed(dy),
            ..self
        }
    }

    pub(super) fn centre(self) -> [f64; 2] {
        [self.x, self.y].map(|cells| (cells as f64 + 0.5) * CELL)
    }

    pub(super) const fn is_within(self, cells: usize, other: Cell) -> bool {
        self.level == other.level && self.x.abs_diff(other.x) < cells && self.y.abs_diff(other.y) < cells
    }
}

/// The floor has the columns `1..=width` and the rows `1..=height`. The outer wall lies around them.
#[derive(Default)]
pub(super) struct Plan {
    pub(super) width: usize,
    pub(super) height: usize,
    /// By level, row and column.
    pub(super) tiles: Vec<Vec<Vec<Tile>>>,
    pub(super) doors: Vec<Cell>,
    /// Each has the same cell on both levels.
    pub(super) lifts: Vec<Cell>,
    /// The popular ones come first.
    pub(super) stations: Vec<Cell>,
    pub(super) chargers: Vec<Cell>,
    pub(super) parking: Vec<Cell>,
}

impl Plan {
    pub(super) fn new(width: usize, height: usize, tile: Tile) -> Self {
        let mut plan = Plan {
            width,
            height,
            tiles: vec![vec![vec![Tile::Wall; width + 2]; height + 2]],
            ..Plan::default()
        };
        plan.fill(1..=width, 1..=height, tile);
        plan
    }

    /// On the first level.
    pub(super) fn fill(&mut self, columns: RangeInclusive<usize>, rows: RangeInclusive<usize>, tile: Tile) {
        for row in &mut self.tiles[0][rows] {
            row[columns.clone()].fill(tile);
        }
    }

    pub(super) fn set(&mut self, cell: Cell, tile: Tile) {
        self.tiles[cell.level][cell.y][cell.x] = tile;
    }

    pub(super) fn tile(&self, cell: Cell) -> Tile {
        let row = self.tiles[cell.level].get(cell.y);
        *row.and_then(|row| row.get(cell.x)).unwrap_or(&Tile::Wall)
    }

    /// The cells that are `wanted`, in their order.
    pub(super) fn cells(&self, wanted: impl Fn(Cell) -> bool) -> Vec<Cell> {
        let rows = (0..self.tiles.len()).flat_map(|level| (0..self.height + 2).map(move |y| (level, y)));
        let all = rows.flat_map(|(level, y)| (0..self.width + 2).map(move |x| Cell { level, y, x }));
        all.filter(|cell| wanted(*cell)).collect()
    }

    /// Whether others can drive all around a robot that stands there.
    pub(super) fn is_open(&self, cell: Cell) -> bool {
        (-1..=1).all(|dx| (-1..=1).all(|dy| self.tile(cell.beside(dx, dy)) == Tile::Free))
    }

    /// Whether a station or a door is in `cell`, or in one of the eight around it.
    pub(super) fn is_near_a_place(&self, cell: Cell) -> bool {
        let mut places = self.stations.iter().chain(&self.doors);
        places.any(|place| place.is_within(2, cell))
    }

    /// Makes stations of these cells, until there are `count` in all or none has room.
    pub(super) fn add_stations(&mut self, dice: &mut Dice, mut cells: Vec<Cell>, count: usize) {
        dice.shuffle(&mut cells);
        for cell in cells {
            let is_near = |others: &[Cell], cell: Cell| others.iter().any(|it| it.is_within(APART, cell));
            let is_in_the_way = is_near(&self.doors, cell) || is_near(&self.lifts, Cell::at(cell.x, cell.y));
            if self.stations.len() < count && !is_in_the_way && !is_near(&self.stations, cell) {
                self.stations.push(cell);
            }
        }
    }

    /// Cuts parking places and chargers into the north and south walls, where a robot is in nobody's way.
    pub(super) fn add_bays(&mut self, dice: &mut Dice) {
        let opens = |cell: Cell, dy| self.tile(cell.beside(0, dy)) != Tile::Wall;
        let walls = self.cells(|it| (it.y == 0 && opens(it, 1)) || (it.y > self.height && opens(it, -1)));
        let count = PARKING + BANKS * BANK;
        let stretch = count / BANKS;
        let banks: [usize; BANKS] = std::array::from_fn(|k| k * stretch + dice.between(1, stretch - BANK));
        for k in 0..count {
            let bay = walls[k * walls.len() / count];
            self.set(bay, Tile::Bay);
            match banks.iter().any(|first| (*first..first + BANK).contains(&k)) {
                true => self.chargers.push(bay),
                false => self.parking.push(bay),
            }
        }
        dice.shuffle(&mut self.parking);
    }
}

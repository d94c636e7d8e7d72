//! The six kinds of floor. Each is connected by the way that it is built, and has enough outer wall for the bays.

use super::dice::Dice;
use super::plan::{Cell, Plan, Tile};

/// This many stations are popular.
pub(super) const POPULAR: usize = 4;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Hall,
    Racks,
    Rooms,
    Corridors,
    Lanes,
    Levels,
}

impl Kind {
    pub(super) const ALL: [Kind; 6] = [
        Kind::Hall,
        Kind::Racks,
        Kind::Rooms,
        Kind::Corridors,
        Kind::Lanes,
        Kind::Levels,
    ];

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Kind::Hall => "hall",
            Kind::Racks => "racks",
            Kind::Rooms => "rooms",
            Kind::Corridors => "corridors",
            Kind::Lanes => "lanes",
            Kind::Levels => "levels",
        }
    }

    /// `round` counts the floors of this kind. It gives the number of lifts, so that a few seeds have each.
    pub(super) fn draw(self, dice: &mut Dice, round: usize) -> Plan {
        let stations = dice.between(26, 34);
        let mut plan = match self {
            Kind::Hall => hall(dice),
            Kind::Racks => racks(dice, stations),
            Kind::Rooms => rooms(dice),
            Kind::Corridors => corridors(dice),
            Kind::Lanes => lanes(dice, stations),
            Kind::Levels => levels(dice, 4 - round % 3),
        };
        plan.add_stations(dice, plan.cells(|cell| plan.is_open(cell)), stations);
        plan.add_bays(dice);
        plan
    }
}

/// An open hall with rows of pillars.
fn hall(dice: &mut Dice) -> Plan {
    let mut plan = Plan::new(dice.between(32, 38), dice.between(19, 23), Tile::Free);
    let (along, across) = (dice.between(5, 8), dice.between(5, 7));
    for x in (along..plan.width - 2).step_by(along) {
        for y in (across..plan.height - 2).step_by(across) {
            plan.set(Cell::at(x, y), Tile::Pillar);
        }
    }
    plan
}

/// Two blocks of racks with single and double aisles. The popular stations are on the open floor at both ends.
fn racks(dice: &mut Dice, stations: usize) -> Plan {
    const END: usize = 5;
    const CROSSING: usize = 2;
    let mut aisles = vec![1, 1, 2, 2];
    aisles.extend((0..dice.between(3, 5)).map(|_| dice.between(1, 2)));
    dice.shuffle(&mut aisles);
    aisles.push(END);
    let length = dice.between(7, 10);
    let width = END + aisles.iter().map(|aisle| 2 + aisle).sum::<usize>();
    let mut plan = Plan::new(width, 2 * length + 3 * CROSSING, Tile::Free);
    let blocks = [CROSSING + 1, 2 * CROSSING + length + 1].map(|y| y..=y + length - 1);
    let mut x = END + 1;
    for aisle in aisles {
        for rows in &blocks {
            plan.fill(x..=x + 1, rows.clone(), Tile::Wall);
        }
        x += 2 + aisle;
    }
    let ends = plan.cells(|cell| plan.is_open(cell) && [2, width - 1].contains(&cell.x));
    plan.add_stations(dice, ends, POPULAR + 2);
    let is_aisle =
        |it: Cell| (END + 1..=width - END).contains(&it.x) && blocks.iter().any(|rows| rows.contains(&it.y));
    let shelves = plan.cells(|cell| plan.tile(cell) == Tile::Free && is_aisle(cell));
    plan.add_stations(dice, shelves, stations);
    plan
}

/// Rooms with doors for one robot at a time. Some inner walls have no door, and some have two.
fn rooms(dice: &mut Dice) -> Plan {
    let (columns, rows) = dice.pick(&[(3, 2), (4, 2), (3, 3), (4, 3)]);
    // With one wall each.
    let (wide, deep) = (dice.between(40, 48) / columns, dice.between(26, 31) / rows);
    let mut plan = Plan::new(columns * wide - 1, rows * deep - 1, Tile::Wall);
    for (column, row) in (0..columns).flat_map(|column| (0..rows).map(move |row| (column, row))) {
        let (x, y) = (column * wide, row * deep);
        plan.fill(x + 1..=x + wide - 1, y + 1..=y + deep - 1, Tile::Free);
        if column > 0 {
            plan.doors
                .extend(doorways(dice, deep).iter().map(|at| Cell::at(x, y + at)));
        }
        if row > 0 && (column == 0 || column == columns - 1 || dice.one_in(2)) {
            plan.doors
                .extend(doorways(dice, wide).iter().map(|at| Cell::at(x + at, y)));
        }
    }
    for door in plan.doors.clone() {
        plan.set(door, Tile::Free);
    }
    plan
}

/// Where a wall of this length is open.
fn doorways(dice: &mut Dice, length: usize) -> Vec<usize> {
    match dice.one_in(4) {
        true => vec![2, length - 2],
        false => vec![dice.between(2, length - 2)],
    }
}

/// Two or three halls in a row. Between two of them is a single lane, and mostly a second corridor.
fn corridors(dice: &mut Dice) -> Plan {
    let halls = dice.between(2, 3);
    let (wide, length) = (dice.between(36, 42) / halls, dice.between(9, 14));
    let height = dice.between(18, 22);
    let mut plan = Plan::new(halls * (wide + length) - length, height, Tile::Free);
    for hall in 1..halls {
        let end = hall * (wide + length);
        let gap = end - length + 1..=end;
        plan.fill(gap.clone(), 1..=height, Tile::Wall);
        let mut widths = [1, dice.pick(&[0, 1, 1, 2])];
        dice.shuffle(&mut widths);
        let rows = [dice.between(3, 7), height - dice.between(3, 7)];
        for (y, width) in rows.into_iter().zip(widths).filter(|(_, width)| *width > 0) {
            plan.fill(gap.clone(), y..=y + width - 1, Tile::Free);
        }
    }
    plan
}

/// Streets within a one-way ring. Each begins and ends on the ring, so all have a way back. Stations are dead ends.
fn lanes(dice: &mut Dice, stations: usize) -> Plan {
    let (columns, rows) = (dice.between(5, 6), dice.between(3, 4));
    let (wide, deep) = (dice.between(7, 8), dice.between(6, 7));
    let mut plan = Plan::new(columns * wide + 1, rows * deep + 1, Tile::Wall);
    for column in 0..=columns {
        let (x, way) = (1 + column * wide, direction(dice, column, columns));
        plan.fill(
            x..=x,
            1..=plan.height,
            way.map_or(Tile::Free, |way| Tile::OneWay(0, -way)),
        );
    }
    for row in 0..=rows {
        let (y, way) = (1 + row * deep, direction(dice, row, rows));
        plan.fill(
            1..=plan.width,
            y..=y,
            way.map_or(Tile::Free, |way| Tile::OneWay(way, 0)),
        );
    }
    let blocks =
        (0..columns).flat_map(|column| (0..rows).map(move |row| (1 + column * wide, 1 + row * deep)));
    let mouths = blocks.flat_map(|(x, y)| [(Cell::at(x + 2, y), 1), (Cell::at(x + 5, y + deep), -1)]);
    let mut mouths: Vec<(Cell, isize)> = mouths.collect();
    dice.shuffle(&mut mouths);
    for (mut cell, dy) in mouths.into_iter().take(stations) {
        for _ in 0..dice.between(1, 3) {
            cell = cell.beside(0, dy);
            plan.set(cell, Tile::Free);
        }
        plan.stations.push(cell);
    }
    plan
}

/// The direction of a street, or `None` for both. The first and the last are parts of the ring.
const fn direction(dice: &mut Dice, street: usize, last: usize) -> Option<isize> {
    match street {
        0 => Some(1),
        _ if street == last => Some(-1),
        _ if dice.one_in(3) => None,
        _ if street.is_multiple_of(2) => Some(1),
        _ => Some(-1),
    }
}

/// Two levels with machines on them, and two to four lifts in the west and east walls.
fn levels(dice: &mut Dice, lift_count: usize) -> Plan {
    let (width, height) = (dice.between(26, 32), dice.between(15, 18));
    let mut lifts = vec![
        Cell::at(0, 4),
        Cell::at(width + 1, 4),
        Cell::at(0, height - 3),
        Cell::at(width + 1, height - 3),
    ];
    dice.shuffle(&mut lifts);
    lifts.truncate(lift_count);
    let [mut plan, upper] = [(); 2].map(|()| {
        let mut level = Plan::new(width, height, Tile::Free);
        for x in (7..width - 6).step_by(6) {
            let y = dice.between(4, height - 7);
            level.fill(x..=x + 1, y..=y + dice.between(1, 4), Tile::Wall);
        }
        lifts.iter().for_each(|lift| level.set(*lift, Tile::Free));
        level
    });
    plan.tiles.extend(upper.tiles);
    plan.lifts = lifts;
    plan
}

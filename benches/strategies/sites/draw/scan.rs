//! A floor plan as a laser would draw it: shifted, turned, with ragged walls and specks.

use super::dice::Dice;
use super::plan::{CELL, Cell, Plan, Tile};

/// The side of a pixel, in metres.
pub(super) const PIXEL: f64 = 0.1;
/// A wall seems to be up to this many centimetres from where it is.
const RAGGED: usize = 5;
/// The laser sees this many metres into a wall. What lies behind is unknown.
const DEPTH: f64 = 0.2;
/// One of this many cells of open floor has a speck.
const SPECKS: usize = 120;
/// The shades that Nav2 gives to each kind of pixel.
const FREE: u8 = 254;
const UNKNOWN: u8 = 205;
const OCCUPIED: u8 = 0;

/// How a plan lies in its occupancy map.
pub(super) struct Scan {
    /// Tells the scans of one site apart.
    pub(super) number: u32,
    seed: u32,
    /// The side of a cell of the plan, in metres.
    pub(super) cell: f64,
    /// The cosine and the sine of the angle by which the plan is turned.
    turn: [f64; 2],
    /// Where the plan's lower left corner lies.
    shift: [f64; 2],
}

impl Scan {
    /// `rooms` has the metres that the smallest and the largest robot hold on each side of their lines.
    pub(super) fn draw(seed: u32, number: u32, [smallest, largest]: [f64; 2]) -> Self {
        // All scans of a site show the same building, so its size must not depend on their number.
        let mut dice = Dice::new(seed, 5);
        let (spare, is_narrow) = (dice.hundredths(40, 60), dice.one_in(4));
        let for_two = if is_narrow { CELL } else { 4.0 * smallest + spare };
        let cell = for_two.max(2.0 * largest + spare);

        let mut dice = Dice::new(seed, 100 + 2 * number);
        // The tangent of half the angle gives cosine and sine by arithmetic alone, which is the same on every machine.
        let tangent = if dice.one_in(4) {
            0.0
        } else {
            dice.hundredths(1, 99)
        };
        let square = tangent * tangent;
        Scan {
            number,
            seed,
            cell,
            turn: [1.0 - square, 2.0 * tangent].map(|it| it / (1.0 + square)),
            shift: [(); 2].map(|()| dice.hundredths(100, 300)),
        }
    }

    /// Where the centre of `cell` lies in the map, to a centimetre.
    pub(super) fn centre(&self, cell: Cell) -> [f64; 2] {
        let point = self.in_map([cell.x, cell.y].map(|cells| cells as f64 + 0.5));
        point.map(|metres| (metres * 100.0).round() / 100.0)
    }

    /// Converts a position in cells of the plan to metres of the map.
    fn in_map(&self, cells: [f64; 2]) -> [f64; 2] {
        let ([x, y], [cos, sin]) = (cells.map(|it| it * self.cell), self.turn);
        [
            self.shift[0] + cos * x - sin * y,
            self.shift[1] + sin * x + cos * y,
        ]
    }

    fn is_wall(&self, plan: &Plan, [x, y]: [f64; 2]) -> bool {
        let ([x, y], [cos, sin]) = ([x - self.shift[0], y - self.shift[1]], self.turn);
        let [x, y] = [cos * x + sin * y, cos * y - sin * x].map(|metres| metres / self.cell);
        x < 0.0 || y < 0.0 || plan.tile(Cell::at(x as usize, y as usize)) == Tile::Wall
    }

    /// Returns the lower left corner of the picture, and the picture as a PGM file.
    pub(super) fn picture(&self, plan: &Plan) -> ([f64; 2], Vec<u8>) {
        let [right, top] = [plan.width, plan.height].map(|cells| (cells + 2) as f64);
        let origin = [(self.in_map([0.0, top])[0] - 1.0).floor(), 0.0];
        let end = [self.in_map([right, 0.0])[0], self.in_map([right, top])[1]];
        let pixel = |point: [f64; 2]| [0, 1].map(|axis| ((point[axis] - origin[axis]) / PIXEL) as usize);
        let [width, height] = pixel(end.map(|metres| metres + 1.0));

        let mut dice = Dice::new(self.seed, 101 + 2 * self.number);
        let mut shade = |column: usize, row: usize| {
            let [x, y] = [column, row].map(|pixels| {
                (pixels as f64 + 0.5) * PIXEL + dice.hundredths(0, 2 * RAGGED) - RAGGED as f64 / 100.0
            });
            let is_wall = |[dx, dy]: [f64; 2]| self.is_wall(plan, [origin[0] + x + dx, origin[1] + y + dy]);
            let around = [[DEPTH, DEPTH], [DEPTH, -DEPTH], [-DEPTH, DEPTH], [-DEPTH, -DEPTH]];
            match is_wall([0.0; 2]) {
                false => FREE,
                true if around.into_iter().all(is_wall) => UNKNOWN,
                true => OCCUPIED,
            }
        };
        let mut rows: Vec<Vec<u8>> = (0..height)
            .map(|row| (0..width).map(|column| shade(column, row)).collect())
            .collect();

        // The specks are things in the building, so each scan finds them at the same places.
        let mut dice = Dice::new(self.seed, 6);
        for cell in plan.cells(|cell| plan.is_open(cell) && !plan.is_near_a_place(cell)) {
            if dice.one_in(SPECKS) {
                let [column, row] = pixel(self.centre(cell));
                rows[row][column] = OCCUPIED;
            }
        }
        rows.push(format!("P5\n{width} {height}\n255\n").into());
        rows.reverse();
        (origin, rows.concat())
    }
}

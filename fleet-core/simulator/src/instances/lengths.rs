//! How long the way between two places is: by a formula or from a table, and rounded or not.

use fleet_core::Invalid;
use fleet_core::allocate::search::Ways;

/// The most places whose ways are not plain straight lines. The search keeps those in a table, which has 200 MB then.
pub(super) const MOST_IN_TABLE: usize = 5_000;

/// How the length of each way is rounded. The time that the way takes is rounded with it.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, clap::ValueEnum)]
#[non_exhaustive]
pub enum Rounding {
    /// Not at all, unless the rounding is a part of the metric: CEIL_2D, FLOOR_2D, ATT and GEO.
    #[default]
    None,
    /// As in the published results of the file's family.
    Family,
    /// To the nearest whole number, as in TSPLIB and CVRPLIB.
    Nearest,
    /// Down to one decimal, as in the DIMACS challenge for time windows.
    Tenths,
}

/// Where lengths come from. The formulas are those of TSPLIB 95.
#[derive(Clone, Default, PartialEq, Debug)]
pub(super) enum Metric {
    #[default]
    Euclidean,
    Manhattan,
    Maximum,
    Ceiling,
    Floor,
    /// Pseudo-Euclidean.
    Att,
    /// Kilometres between latitudes and longitudes, which are written as degrees.minutes.
    Geographic,
    /// From the first place to all, from the second to all, and so on.
    Table(Vec<f64>),
}

/// The lengths of the ways between the places of a problem. The default is straight lines in the plane.
#[derive(Clone, Default, Debug)]
pub(super) struct Lengths {
    pub(super) metric: Metric,
    /// The z of each place; empty in the plane.
    pub(super) heights: Vec<f64>,
    pub(super) rounding: Rounding,
}

impl Lengths {
    /// Whether the x and y of the places tell all.
    pub(super) fn are_straight(&self) -> bool {
        self.metric == Metric::Euclidean && self.heights.is_empty() && self.rounding == Rounding::None
    }

    pub(super) fn between(&self, points: &[(f64, f64)], from: usize, to: usize) -> f64 {
        // Tables have a great number there, and the formula of GEO gives 1.
        if from == to {
            return 0.0;
        }
        let (a, b) = (points[from], points[to]);
        let (x, y) = ((a.0 - b.0).abs(), (a.1 - b.1).abs());
        let z = self
            .heights
            .get(from)
            .map_or(0.0, |z| (z - self.heights[to]).abs());
        let squared = x * x + y * y + z * z;
        let length = match &self.metric {
            Metric::Euclidean if self.are_straight() => x.hypot(y),
            Metric::Euclidean => squared.sqrt(),
            Metric::Manhattan => x + y + z,
            Metric::Maximum => x.max(y).max(z),
            Metric::Ceiling => squared.sqrt().ceil(),
            Metric::Floor => squared.sqrt().floor(),
            Metric::Att => (squared / 10.0).sqrt().ceil(),
            Metric::Geographic => kilometres(a, b),
            Metric::Table(table) => table[from * points.len() + to],
        };
        match self.rounding {
            Rounding::None | Rounding::Family => length,
            Rounding::Nearest => length.round(),
            // A difference such as 0.3 - 0.1 is a little below the tenth that it means.
            Rounding::Tenths => (length * 10.0 + 1e-9).floor() / 10.0,
        }
    }

    /// The lengths of all ways, row by row.
    pub(super) fn all<'a>(&'a self, points: &'a [(f64, f64)]) -> impl Iterator<Item = f64> + 'a {
        let places = points.len();
        (0..places * places).map(move |k| self.between(points, k / places, k % places))
    }

    /// The ways as the search takes them.
    pub(super) fn ways(&self, points: &[(f64, f64)]) -> Result<Ways, Invalid> {
        if self.are_straight() {
            return Ok(Ways::straight(points));
        }
        Ways::new(points.len(), self.all(points).collect()).map(Ways::with_shorter_detours)
    }
}

#[expect(
    clippy::approx_constant,
    reason = "published lengths depend on these digits of pi"
)]
fn kilometres(a: (f64, f64), b: (f64, f64)) -> f64 {
    let radians = |angle: f64| 3.141_592 * (angle.trunc() + 5.0 * angle.fract() / 3.0) / 180.0;
    // Those of libm are the same on every machine.
    let across = libm::cos(radians(a.1) - radians(b.1));
    let apart = libm::cos(radians(a.0) - radians(b.0));
    let sum = libm::cos(radians(a.0) + radians(b.0));
    let cosine = 0.5 * ((1.0 + across) * apart - (1.0 - across) * sum);
    (6378.388 * libm::acos(cosine.clamp(-1.0, 1.0)) + 1.0).floor()
}

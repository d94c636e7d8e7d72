//! The work of a site: an endless list of deliveries, of which each run has the beginning.

use super::dice::Dice;
use super::floors::POPULAR;
use super::plan::Cell;

/// One order in this many is critical.
const CRITICAL: usize = 20;
/// Nobody orders a robot for fewer cells.
const SHORTEST: usize = 7;

/// Returns the keys of each order.
pub(super) fn orders(mut dice: Dice, stations: &[Cell]) -> impl Iterator<Item = String> {
    let (popularity, service) = (dice.between(2, 3), dice.between(6, 12));
    let lots = (0..stations.len()).flat_map(|k| vec![k; if k < POPULAR { popularity } else { 1 }]);
    let lots: Vec<usize> = lots.collect();
    let critical = dice.between(0, CRITICAL - 1);
    (0..).map(move |k: usize| {
        let [from, to] = ends(&mut dice, &lots, stations).map(|station| station + 1);
        let service = dice.between(service - 2, service + 2);
        let class = if k % CRITICAL == critical {
            "priority = \"critical\"\n"
        } else {
            ""
        };
        format!("stops = [\"station-{from}\", \"station-{to}\"]\nload = [1]\nservice = {service}\n{class}")
    })
}

/// About one order in five changes its level, if there are two.
fn ends(dice: &mut Dice, lots: &[usize], stations: &[Cell]) -> [usize; 2] {
    loop {
        let ends = [dice.pick(lots), dice.pick(lots)];
        let [from, to] = ends.map(|station| stations[station]);
        if !from.is_within(SHORTEST, to) && (from.level == to.level || dice.one_in(6)) {
            return ends;
        }
    }
}

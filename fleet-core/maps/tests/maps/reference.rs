//! Shortest ways by the plainest methods. Nothing here uses the crate.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

pub(crate) type Cell = (i32, i32);

/// The `open` cells that are more than `radius` cells from all `walls`.
pub(crate) fn clear_of(mut open: BTreeSet<Cell>, walls: &BTreeSet<Cell>, radius: f64) -> BTreeSet<Cell> {
    let around = -(radius as i32)..=radius as i32;
    for (x, y) in walls {
        for (dx, dy) in around
            .clone()
            .flat_map(|dx| around.clone().map(move |dy| (dx, dy)))
        {
            if f64::from(dx).hypot(f64::from(dy)) <= radius {
                open.remove(&(x + dx, y + dy));
            }
        }
    }
    open
}

/// The lengths from `start` to all that it reaches, by improving them until nothing changes.
pub(crate) fn lengths<T: Ord + Clone>(start: T, next: impl Fn(&T) -> Vec<(T, f64)>) -> BTreeMap<T, f64> {
    let (mut best, mut open) = (
        BTreeMap::from([(start.clone(), 0.0)]),
        VecDeque::from([(start, 0.0)]),
    );
    while let Some((at, here)) = open.pop_front() {
        if here > best[&at] {
            continue;
        }
        for (to, step) in next(&at) {
            if best.get(&to).is_none_or(|known| here + step < known - 1e-9) {
                best.insert(to.clone(), here + step);
                open.push_back((to, here + step));
            }
        }
    }
    best
}

/// The steps from a cell that cut no corner.
pub(crate) fn steps(free: &BTreeSet<Cell>, (x, y): Cell, diagonal: bool) -> Vec<(Cell, f64)> {
    let all = [
        (1, 0),
        (0, 1),
        (-1, 0),
        (0, -1),
        (1, 1),
        (1, -1),
        (-1, 1),
        (-1, -1),
    ];
    let allowed = all.into_iter().take(if diagonal { 8 } else { 4 });
    allowed
        .filter(|(dx, dy)| {
            [(x + dx, y + dy), (x + dx, y), (x, y + dy)]
                .iter()
                .all(|cell| free.contains(cell))
        })
        .map(|(dx, dy)| ((x + dx, y + dy), f64::from(dx).hypot(f64::from(dy))))
        .collect()
}

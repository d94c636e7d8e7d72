//! Finds the moves of the timetable that touch a piece of floor.

use alloc::vec;
use alloc::vec::Vec;

use super::booking::{Move, MoveId};
use super::squares::Capsule;
use crate::movement::roadmap::{Line, along};
use crate::movement::zones::Zones;
use crate::place::Point;

/// A piece that reaches over more squares is near to all others.
const WIDE: f64 = 4.0;

/// A short piece of a move. It is listed in the one square that has its centre.
#[derive(Clone, Copy, Debug)]
pub(super) struct Mark {
    pub(super) id: MoveId,
    pub(super) capsule: Capsule,
    centre: Point,
    reach: f64,
}

#[derive(Clone, Debug)]
pub(super) struct Marks {
    side: f64,
    /// By hash of a square.
    squares: Vec<Vec<Mark>>,
    /// The marks of robots that are much larger than a square.
    wide: Vec<Mark>,
    count: usize,
    /// No mark in a square reaches further from its centre.
    reach: f64,
    /// By zone: the moves in it, each with whether it begins there. `None` for a zone that several robots share.
    zones: Vec<Option<Vec<(MoveId, bool)>>>,
}

impl Marks {
    /// Squares of `side` metres.
    pub(super) fn new(side: f64, zones: &Zones) -> Self {
        Marks {
            side,
            squares: vec![Vec::new()],
            wide: Vec::new(),
            count: 0,
            reach: 0.0,
            zones: zones
                .all
                .iter()
                .map(|zone| (!zone.is_shared()).then(Vec::new))
                .collect(),
        }
    }

    fn square(&self, metres: f64) -> i64 {
        libm::floor(metres / self.side) as i64
    }

    fn hash(&self, x: i64, y: i64) -> usize {
        x.wrapping_mul(0x9E37_79B1).wrapping_add(y) as usize & (self.squares.len() - 1)
    }

    fn list(&mut self, centre: Point, reach: f64) -> &mut Vec<Mark> {
        if reach > WIDE * self.side {
            return &mut self.wide;
        }
        self.reach = self.reach.max(reach);
        let hash = self.hash(self.square(centre.x()), self.square(centre.y()));
        &mut self.squares[hash]
    }

    /// The pieces of `capsule`, each with its centre and reach.
    fn pieces(
        &self,
        Capsule { line, radius }: Capsule,
    ) -> impl Iterator<Item = (Capsule, Point, f64)> + use<> {
        let metres = line[0].distance(line[1]);
        let count = (metres / self.side) as u16 / 2 * 2 + 1;
        let reach = radius + metres / f64::from(count) / 2.0;
        cut(line, count.into()).map(move |line| (Capsule { line, radius }, along(line, 0.5), reach))
    }

    pub(super) fn add(&mut self, id: MoveId, new: &Move) {
        for whole in new.capsules() {
            for (capsule, centre, reach) in self.pieces(whole) {
                self.list(centre, reach).push(Mark {
                    id,
                    capsule,
                    centre,
                    reach,
                });
                self.count += 1;
            }
        }
        for &(zone, begins) in &new.zones {
            self.zones[zone as usize]
                .iter_mut()
                .for_each(|moves| moves.push((id, begins)));
        }
        if self.count > self.squares.len() {
            let wider = vec![Vec::new(); self.count.next_power_of_two()];
            for mark in core::mem::replace(&mut self.squares, wider).into_iter().flatten() {
                self.list(mark.centre, mark.reach).push(mark);
            }
        }
    }

    pub(super) fn remove(&mut self, id: MoveId, old: &Move) {
        for whole in old.capsules() {
            for (_, centre, reach) in self.pieces(whole) {
                self.list(centre, reach).retain(|mark| mark.id != id);
                self.count -= 1;
            }
        }
        for (zone, _) in &old.zones {
            self.zones[*zone as usize]
                .iter_mut()
                .for_each(|moves| moves.retain(|(other, _)| *other != id));
        }
    }

    /// Visits all marks that overlap `capsule` and some more, perhaps repeatedly.
    pub(super) fn near(&self, capsule: Capsule, mut visit: impl FnMut(&Mark)) {
        self.wide.iter().for_each(&mut visit);
        for (_, centre, reach) in self.pieces(capsule) {
            if reach > WIDE * self.side {
                return self.squares.iter().flatten().for_each(visit);
            }
            let span = |at: f64| self.square(at - reach - self.reach)..=self.square(at + reach + self.reach);
            let rows = span(centre.y());
            for x in span(centre.x()) {
                for y in rows.clone() {
                    for mark in &self.squares[self.hash(x, y)] {
                        let (dx, dy) = (mark.centre.x() - centre.x(), mark.centre.y() - centre.y());
                        if dx * dx + dy * dy < (reach + mark.reach) * (reach + mark.reach) {
                            visit(mark);
                        }
                    }
                }
            }
        }
    }

    pub(super) fn in_zone(&self, zone: u32) -> &[(MoveId, bool)] {
        self.zones[zone as usize].as_deref().unwrap_or_default()
    }
}

/// `line` in this many equal pieces. The last one ends exactly where `line` does.
pub(super) fn cut(line: Line, count: u32) -> impl Iterator<Item = Line> {
    let at = move |k: u32| {
        if k == count {
            line[1]
        } else {
            along(line, f64::from(k) / f64::from(count))
        }
    };
    (0..count).map(move |k| [at(k), at(k + 1)])
}

//! Finds the straight corridors in which one robot or a few fit side by side.
//!
//! The search begins at a point in the middle between two walls. It measures the floor across the corridor, steps on, and fits
//! a line to the middles that it has found so far. So the line is straight although the walls are ragged, at any angle.

use std::collections::{BTreeSet, VecDeque};

use fleet_core::Point;
use ordered_float::OrderedFloat;

use super::axis::{Axis, unit};
use super::clearance::Clearance;

/// Floor on which more robots fit side by side is a hall.
const MOST_ROWS: usize = 4;
/// A corridor goes on past a door or a crossing of up to this many steps of the lattice.
const OPENING: f64 = 6.0;
/// A corridor of fewer steps counts only as a doorway. Otherwise each pillar near a wall would be one.
const SHORT: f64 = 2.5;
/// A wall may be ragged by half the robot's radius, and always by this many half cells.
const RAGGED: f64 = 3.0;

/// A straight piece of floor, in the positions of a [`Clearance`].
pub(super) struct Corridor {
    /// The centre line. It begins at its origin.
    pub(super) axis: Axis,
    pub(super) length: f64,
    /// How far the centre of a robot can move from one wall to the other.
    pub(super) span: f64,
}

impl Corridor {
    /// How many robots of this `radius` fit side by side, where the lattice has a step of `pitch`.
    pub(super) fn rows(&self, radius: f64, pitch: f64) -> usize {
        match self.span > 2.0 * radius {
            true => (1 + (self.span / pitch) as usize).clamp(2, MOST_ROWS),
            false => 1,
        }
    }
}

/// The floor across a corridor at one place.
#[derive(Clone, Copy)]
struct Section {
    middle: Point,
    span: f64,
}

struct Finder<'a> {
    floor: &'a Clearance<'a>,
    pitch: f64,
}

/// Returns the corridors through any of the `middles`, the longest first.
pub(super) fn find(floor: &Clearance<'_>, room: &[f32], middles: &[usize], pitch: f64) -> Vec<Corridor> {
    let (finder, mut corridors, mut tried) = (Finder { floor, pitch }, Vec::new(), BTreeSet::new());
    let square = |point: Point| [point.x(), point.y()].map(|it| (it / pitch) as i32);
    let most_room = floor.radius + finder.widest() / 2.0;
    for &k in middles {
        let seed = floor.point(k);
        if f64::from(room[k]) >= most_room || !tried.insert(square(seed)) {
            continue;
        }
        let Some((sections, heading)) = finder.follow(seed) else {
            continue;
        };
        let known = corridors.len();
        finder.add_straight_parts(&sections, heading, &mut corridors);
        for Corridor { axis, length, .. } in &corridors[known..] {
            for along in steps(*length, pitch / 2.0) {
                tried.extend([-0.25, 0.25].map(|left| square(axis.at(along, left * pitch))));
            }
        }
    }
    corridors.retain(|corridor| corridor.length >= SHORT * pitch || finder.is_doorway(corridor));
    corridors.sort_by_key(|corridor| OrderedFloat(-corridor.length));
    corridors
}

/// Evenly spread positions from 0 to `length`, at least `step` apart.
pub(super) fn steps(length: f64, step: f64) -> impl Iterator<Item = f64> {
    let count = ((length / step) as u32).max(1);
    (0..=count).map(move |k| length * f64::from(k) / f64::from(count))
}

impl Finder<'_> {
    fn widest(&self) -> f64 {
        MOST_ROWS as f64 * self.pitch
    }

    /// How far a robot that stands `along` the axis can move to the right and to the left. `None` if it does not fit there.
    fn sides(&self, axis: Axis, along: f64) -> Option<[f64; 2]> {
        let free = |sign: f64| {
            let offsets = (0..=(2.0 * self.widest()) as u32).map(|k| f64::from(k) / 2.0);
            offsets
                .take_while(|offset| self.floor.fits_near(axis.at(along, sign * offset)))
                .last()
        };
        Some([free(-1.0)?, free(1.0)?])
    }

    fn section(&self, axis: Axis, along: f64) -> Option<Section> {
        let [right, left] = self.sides(axis, along)?;
        Some(Section {
            middle: axis.at(along, (left - right) / 2.0),
            span: left + right,
        })
    }

    /// The sections of the corridor through `seed` in their order, and its direction.
    fn follow(&self, seed: Point) -> Option<(Vec<Section>, [f64; 2])> {
        let slopes = (-4..4).map(|k| f64::from(k) / 4.0);
        let headings = slopes.flat_map(|slope| [unit([1.0, slope]), unit([-slope, 1.0])]);
        let across = |heading| {
            Some((
                self.section(
                    Axis {
                        origin: seed,
                        heading,
                    },
                    0.0,
                )?,
                heading,
            ))
        };
        let (first, mut heading) = headings
            .filter_map(across)
            .min_by_key(|(section, _)| OrderedFloat(section.span))?;
        if first.span >= self.widest() {
            return None;
        }
        let (mut sections, slack) = (VecDeque::from([first]), (self.floor.radius / 2.0).max(RAGGED));
        // The first end gets a second try, since the direction is better known by then.
        for sign in [1.0, -1.0, 1.0] {
            let mut ahead = 0.0;
            while ahead < OPENING * self.pitch {
                ahead += self.pitch / 2.0;
                let axis = fit(sections.make_contiguous(), heading);
                let end = sections[if sign > 0.0 { sections.len() - 1 } else { 0 }];
                let along = axis.along(end.middle) + sign * ahead;
                let half = sections.iter().map(|it| it.span).sum::<f64>() / (2 * sections.len()) as f64;
                match self.sides(axis, along) {
                    Some([right, left]) if right.min(left) > half - slack => {
                        if right.max(left) < half + slack {
                            let section = self.section(axis, along)?;
                            sections.insert(if sign > 0.0 { sections.len() } else { 0 }, section);
                            (ahead, heading) = (0.0, axis.heading);
                        }
                    }
                    _ => break,
                }
            }
        }
        Some((sections.into(), heading))
    }

    /// Adds the corridor with these `sections`. If a bend or a bump leaves it fewer straight lanes than it has room for, each half gets a try of its own.
    fn add_straight_parts(&self, sections: &[Section], heading: [f64; 2], corridors: &mut Vec<Corridor>) {
        let axis = fit(sections, heading);
        let [start, end] = [0, sections.len() - 1].map(|k| axis.along(sections[k].middle));
        let narrowest = steps(end - start, self.pitch / 8.0).try_fold([self.widest(); 2], |least, along| {
            let [right, left] = self.sides(axis, start + along)?;
            Some([right.min(least[0]), left.min(least[1])])
        });
        let for_two = 2.0 * self.floor.radius;
        let is_for_two = 2 * sections.iter().filter(|it| it.span > for_two).count() > sections.len();
        let can_halve = sections.len() as f64 > 4.0 * SHORT;
        match narrowest {
            Some([right, left]) if right + left > for_two || !is_for_two || !can_halve => {
                corridors.push(Corridor {
                    axis: Axis {
                        origin: axis.at(start, (left - right) / 2.0),
                        ..axis
                    },
                    length: end - start,
                    span: right + left,
                })
            }
            _ if can_halve => {
                let (first, second) = sections.split_at(sections.len() / 2);
                self.add_straight_parts(first, axis.heading, corridors);
                self.add_straight_parts(second, axis.heading, corridors);
            }
            _ => {}
        }
    }

    /// Whether a short corridor has room for at most two, and leads to wider floor at both ends. A niche or a corner does not.
    fn is_doorway(&self, corridor: &Corridor) -> bool {
        let widens = |along| {
            self.section(corridor.axis, along)
                .is_some_and(|it| it.span > corridor.span)
        };
        corridor.rows(self.floor.radius, self.pitch) <= 2
            && widens(-self.pitch)
            && widens(corridor.length + self.pitch)
    }
}

/// The centre line of `sections`. Fewer than three are too close together to correct the `heading`.
fn fit(sections: &[Section], heading: [f64; 2]) -> Axis {
    let axis = Axis::through(sections.iter().map(|section| section.middle), heading);
    match sections.len() {
        ..3 => Axis { heading, ..axis },
        _ => axis,
    }
}

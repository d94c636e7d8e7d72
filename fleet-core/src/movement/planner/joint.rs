//! Searches the joint moves of a few robots, until one of them is at its goal.
//!
//! One robot moves at a time, which loses no solution. The others count as equal, since their goals can wait. The search is
//! weighted A*. It is guided by what it takes to get past each of the others alone (a pattern database, after Culberson and
//! Schaeffer 1998), so it knows of bays and of retreats from the start.

use alloc::collections::BinaryHeap;
use alloc::vec;
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::region::{NEVER, Region};
use crate::sorted::SortedSet;

/// The most robots that move beside the stuck one.
pub(super) const HELPERS: usize = 7;
/// An estimated move counts as this many made ones.
const WEIGHT: u32 = 3;

/// The vertex of the stuck robot, then those of the others, in order.
type Places = [u16; HELPERS + 1];

pub(super) enum Found {
    /// Places in the region's edges, in the order of the moves.
    Moves(Vec<usize>),
    /// All moves were tried.
    Nothing,
    /// The search has reached its bound.
    TooMuch,
}

pub(super) struct Joint<'a> {
    region: &'a Region,
    alone: Vec<u16>,
    with_one: Vec<u16>,
    /// The states that all searches have visited.
    pub(super) work: usize,
}

struct State {
    places: Places,
    moves: u32,
    /// The state before, and the edge from there.
    before: Option<(u32, u32)>,
}

impl<'a> Joint<'a> {
    /// Prepares the search for the robot at the centre of `region`. `None` if it has no way to `goal` even alone.
    pub(super) fn new(region: &'a Region, goal: u16) -> Option<Self> {
        let alone = region.moves_alone(goal);
        (alone[0] != NEVER).then(|| Joint {
            region,
            alone,
            with_one: region.moves_with_one(goal),
            work: region.len() * region.len() / 16,
        })
    }

    /// The moves that a robot on `other` adds for the stuck robot on `own`. `None` if no moves get it past.
    pub(super) fn hindrance(&self, own: u16, other: u16) -> Option<u32> {
        let moves = self.with_one[usize::from(own) * self.region.len() + usize::from(other)];
        (moves != NEVER).then(|| u32::from(moves - self.alone[usize::from(own)]))
    }

    fn estimate(&self, places: &[u16]) -> Option<u32> {
        let alone = Some(self.alone[usize::from(places[0])]).filter(|moves| *moves != NEVER)?;
        let mut others = places[1..].iter();
        others.try_fold(u32::from(alone), |sum, other| {
            Some(sum + self.hindrance(places[0], *other)?)
        })
    }

    /// Searches up to `most` states. The robots on the vertices `helpers` move too, and those on `fixed` do not.
    pub(super) fn search(&mut self, helpers: &[u16], fixed: &[u16], most: usize) -> Found {
        let (region, count) = (self.region, helpers.len() + 1);
        let edges = region.edges.iter();
        let is_open: Vec<bool> = edges
            .map(|edge| !fixed.iter().any(|other| edge.is_blocked_by(*other)))
            .collect();
        let mut places = [0; HELPERS + 1];
        places[1..count].copy_from_slice(helpers);
        places[1..count].sort_unstable();
        let mut states = vec![State {
            places,
            moves: 0,
            before: None,
        }];
        let (mut seen, mut open) = (
            SortedSet::from([key(places)]),
            BinaryHeap::from([Reverse((0, 0, 0))]),
        );
        while let Some(Reverse((_, _, number))) = open.pop() {
            let State { places, moves, .. } = states[number as usize];
            if self.alone[usize::from(places[0])] == 0 {
                let path = core::iter::successors(states[number as usize].before, |(state, _)| {
                    states[*state as usize].before
                });
                let mut edges: Vec<usize> = path.map(|(_, edge)| edge as usize).collect();
                edges.reverse();
                return Found::Moves(edges);
            }
            if states.len() > most {
                return Found::TooMuch;
            }
            for (robot, from) in places[..count].iter().enumerate() {
                for &k in &region.out[usize::from(*from)] {
                    let edge = &region.edges[k];
                    let is_blocked = |other: &u16| other != from && edge.is_blocked_by(*other);
                    if !is_open[k] || (robot > 0 && edge.is_trap) || places[..count].iter().any(is_blocked) {
                        continue;
                    }
                    let mut next = places;
                    next[robot] = edge.to;
                    next[1..count].sort_unstable();
                    let Some(rest) = self.estimate(&next[..count]).filter(|_| seen.insert(key(next))) else {
                        continue;
                    };
                    open.push(Reverse((moves + 1 + WEIGHT * rest, rest, states.len() as u32)));
                    states.push(State {
                        places: next,
                        moves: moves + 1,
                        before: Some((number, k as u32)),
                    });
                    self.work += 1;
                }
            }
        }
        Found::Nothing
    }
}

/// One number compares faster than eight.
fn key(places: Places) -> u128 {
    places.iter().fold(0, |key, place| key << 16 | u128::from(*place))
}

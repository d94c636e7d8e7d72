//! Searches the joint moves of a few robots, until one of them is at its goal.
//!
//! One robot moves at a time, which loses no solution. Others of one kind count as equal, since their goals can wait. The search is
//! weighted A*. It is guided by what it takes to get past each of the others alone (a pattern database, after Culberson and
//! Schaeffer 1998), so it knows of bays and of retreats from the start.

use alloc::collections::BinaryHeap;
use alloc::vec;
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::region::{Edge, LARGEST, NEVER, Region};
use crate::sorted::SortedSet;

/// The most robots that move beside the stuck one.
pub(super) const HELPERS: usize = 7;
/// An estimated move counts as this many made ones.
const WEIGHT: u32 = 3;

/// A robot's kind and its vertex in the region, in one small number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Token(u16);

impl Token {
    pub(super) const fn new(kind: u8, vertex: u16) -> Self {
        Token(kind as u16 * LARGEST as u16 + vertex)
    }

    const fn kind(self) -> u8 {
        (self.0 / LARGEST as u16) as u8
    }

    pub(super) const fn vertex(self) -> u16 {
        self.0 % LARGEST as u16
    }
}

/// The stuck robot, then the others, in order.
type Places = [Token; HELPERS + 1];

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
    goal: u16,
    /// That of the stuck robot.
    kind: u8,
    alone: Vec<u16>,
    /// By kind of the other robot. Empty for a kind that was not met.
    with_one: Vec<Vec<u16>>,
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
    /// Prepares the search for the robot of this `kind` at the centre of `region`. `None` if it has no way to `goal` even alone.
    pub(super) fn new(region: &'a Region, goal: u16, kind: u8) -> Option<Self> {
        let alone = region.moves_alone(goal, kind);
        (alone[0] != NEVER).then(|| Joint {
            region,
            goal,
            kind,
            alone,
            with_one: Vec::new(),
            work: 0,
        })
    }

    /// Prepares it for other robots of this `kind`.
    pub(super) fn meet(&mut self, kind: u8) {
        let k = usize::from(kind);
        self.with_one.resize(self.with_one.len().max(k + 1), Vec::new());
        if self.with_one[k].is_empty() {
            self.with_one[k] = self.region.moves_with_one(self.goal, [self.kind, kind]);
            self.work += self.region.len() * self.region.len() / 16;
        }
    }

    /// The moves that `other` adds for the stuck robot on `own`. `None` if no moves get it past.
    pub(super) fn hindrance(&self, own: u16, other: Token) -> Option<u32> {
        let both = usize::from(own) * self.region.len() + usize::from(other.vertex());
        let moves = self.with_one[usize::from(other.kind())][both];
        (moves != NEVER).then(|| u32::from(moves - self.alone[usize::from(own)]))
    }

    fn estimate(&self, places: &[Token]) -> Option<u32> {
        let own = places[0].vertex();
        let alone = Some(self.alone[usize::from(own)]).filter(|moves| *moves != NEVER)?;
        let mut others = places[1..].iter();
        others.try_fold(u32::from(alone), |sum, other| {
            Some(sum + self.hindrance(own, *other)?)
        })
    }

    /// Searches up to `most` states. The `helpers` move too, and the `fixed` robots do not.
    pub(super) fn search(&mut self, helpers: &[Token], fixed: &[Token], most: usize) -> Found {
        let (region, count) = (self.region, helpers.len() + 1);
        let blocks = |other: &Token, edge: &Edge, kind: u8| {
            edge.is_blocked_by(other.vertex(), region.sizes([kind, other.kind()]))
        };
        let open_edges = |kind: u8| {
            let is_open =
                |edge: &Edge| edge.is_open_to(kind) && !fixed.iter().any(|other| blocks(other, edge, kind));
            region.edges.iter().map(is_open).collect()
        };
        let last = helpers
            .iter()
            .map(|helper| helper.kind())
            .fold(self.kind, u8::max);
        let is_open: Vec<Vec<bool>> = (0..=last).map(open_edges).collect();
        let mut places = [Token::new(self.kind, 0); HELPERS + 1];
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
            if self.alone[usize::from(places[0].vertex())] == 0 {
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
                for &k in &region.out[usize::from(from.vertex())] {
                    let edge = &region.edges[k];
                    let is_blocked = |other: &Token| other != from && blocks(other, edge, from.kind());
                    if !is_open[usize::from(from.kind())][k]
                        || (robot > 0 && edge.is_trap)
                        || places[..count].iter().any(is_blocked)
                    {
                        continue;
                    }
                    let mut next = places;
                    next[robot] = Token::new(from.kind(), edge.to);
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
    places
        .iter()
        .fold(0, |key, place| key << 16 | u128::from(place.0))
}

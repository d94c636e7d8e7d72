//! All windows that a robot can drive, with their costs (after Yukhnevich and Andreychuk 2025, "Enhancing PIBT via
//! multi-action operations").
//!
//! A window names only vertices. A robot turns while it waits, so windows that differ only in their turns are one.

use alloc::vec::Vec;

use super::fields::Field;
use super::graph::{Graph, Link, NONE, STEP};
use super::moves::{LONGEST, Path};

/// A window costs this much for each unit of price. Less than that breaks ties.
const FINE: i64 = 8;
/// The cost of a window that loses one step.
pub(super) const LOST_STEP: i64 = FINE * STEP as i64;
/// A robot on its way pays this for each step of waiting or turning, beside the time. Without it, waiting would be
/// cheaper than any busy lane.
const WAIT: i64 = LOST_STEP / 2;
/// A step away from the goal, which takes another to undo, costs just more than to wait for both.
const AWAY: i64 = 2 * WAIT + 1;
/// A robot with nowhere to go pays this for each move.
const STIR: i64 = LOST_STEP / 16;
/// The most windows of one robot. Only vertices with many lanes give more.
const MOST: usize = 512;
/// The cost of a window that ends where no way to the goal is known. None costs more.
const UNKNOWN: i64 = 1024 * LOST_STEP;

#[derive(Clone, Copy, Debug)]
pub(super) struct Window {
    pub(super) path: Path,
    pub(super) cost: i32,
    /// A bit for each heading that the robot can have at the end.
    headings: u8,
    arrived: bool,
}

impl Window {
    /// The cost from the window's end to the goal, less that of `here`, the robot's cost before it.
    fn rest(&self, graph: &Graph, robot: &Traveller<'_>, here: u32) -> i32 {
        let least = match robot.goal {
            Some((_, field)) if !self.arrived => {
                let costs = field
                    .at(graph, self.path[LONGEST])
                    .unwrap_or_default()
                    .iter()
                    .enumerate();
                let costs = costs.filter(|(heading, _)| self.headings & (1 << heading) != 0);
                costs.map(|(_, cost)| *cost).min().unwrap_or(NONE)
            }
            _ => 0,
        };
        (FINE * (i64::from(least) - i64::from(here))).min(UNKNOWN) as i32
    }
}

/// A robot whose windows are wanted.
pub(super) struct Traveller<'a> {
    pub(super) vertex: u32,
    pub(super) heading: u8,
    /// Its goal and the way there, unless it is idle.
    pub(super) goal: Option<(u32, &'a Field)>,
}

impl Traveller<'_> {
    /// Whether `link` brings the robot no nearer, which stands on `from` with this `heading`.
    fn leads_away(&self, graph: &Graph, from: u32, heading: u8, link: &Link) -> bool {
        self.goal.is_some_and(|(_, field)| {
            let cost = |vertex, heading: u8| {
                field
                    .at(graph, vertex)
                    .map_or(NONE, |costs| costs[usize::from(heading)])
            };
            cost(link.vertex, link.heading) >= cost(from, heading)
        })
    }

    /// Whether `link` leads where the robot could not return from, and not towards its goal.
    fn is_trapped_by(&self, graph: &Graph, link: &Link) -> bool {
        graph.traps[link.lane as usize]
            && self
                .goal
                .is_none_or(|(_, field)| field.least(graph, link.vertex) == NONE)
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Windows {
    all: Vec<Window>,
    /// Where each robot's windows end in `all`.
    ends: Vec<usize>,
    /// Scratch.
    level: Vec<Window>,
    next: Vec<Window>,
    keys: Vec<u64>,
}

impl Windows {
    pub(super) fn clear(&mut self) {
        self.all.clear();
        self.ends.clear();
    }

    /// The windows of `robot`, cheapest first. The first costs 0.
    #[inline]
    pub(super) fn of(&self, robot: u32) -> &[Window] {
        let start = robot
            .checked_sub(1)
            .map_or(0, |before| self.ends[before as usize]);
        &self.all[start..self.ends[robot as usize]]
    }

    /// Adds a robot that has no choice.
    pub(super) fn add_none(&mut self) {
        self.ends.push(self.all.len());
    }

    /// Adds the next robot, which may only make the moves that are `open`. `salt` breaks ties.
    pub(super) fn add(
        &mut self,
        graph: &Graph,
        robot: &Traveller<'_>,
        open: impl Fn(u32, &Link) -> bool,
        salt: u32,
    ) {
        let goal = robot.goal.map_or(NONE, |(goal, _)| goal);
        let own_mouth = graph.mouths.get(goal as usize).copied().unwrap_or(NONE);
        let here = robot
            .goal
            .map_or(0, |(_, field)| field.least(graph, robot.vertex));
        let rest = |window: &Window| window.rest(graph, robot, here);
        self.level.clear();
        self.level.push(Window {
            path: [robot.vertex; LONGEST + 1],
            cost: 0,
            headings: 1 << (usize::from(robot.heading) % graph.headings),
            arrived: false,
        });
        for step in 0..graph.steps {
            self.next.clear();
            for window in &self.level {
                let from = window.path[step];
                let busy = goal != NONE && !window.arrived;
                // With the four bits repeated, a shift is a quarter turn.
                let turned = match graph.turns_take_steps {
                    true => ((window.headings * 0x11) >> 1) | ((window.headings * 0x11) >> 3),
                    false => 0,
                };
                self.next.push(Window {
                    cost: window.cost + if busy { (LOST_STEP + WAIT) as i32 } else { 0 },
                    headings: (window.headings | turned) & ((1 << graph.headings) - 1),
                    arrived: window.arrived || from == goal,
                    ..*window
                });
                for link in graph.out.of(from) {
                    let faces = window.headings & (1 << link.heading) != 0;
                    if !faces || !open(from, link) || robot.is_trapped_by(graph, link) {
                        continue;
                    }
                    let toll = i64::from(graph.prices[link.lane as usize] - STEP);
                    // Of equal windows the one that moves earlier is better: else a robot could put it off for ever.
                    let mut cost = step as i64
                        + if busy {
                            LOST_STEP + FINE / 2 * toll
                        } else {
                            STIR + toll
                        };
                    // Otherwise a robot that is blocked would drive back and forth.
                    if graph.is_for_grants && busy && robot.leads_away(graph, from, link.heading, link) {
                        cost += AWAY;
                    }
                    // A dead end is for those whose goal is in it. Others enter only to make way.
                    let mouth = graph.mouths[link.vertex as usize];
                    if goal != NONE && mouth == from && mouth != own_mouth {
                        cost += LOST_STEP;
                    }
                    let mut path = window.path;
                    path[step + 1..].fill(link.vertex);
                    self.next.push(Window {
                        path,
                        cost: window.cost + cost as i32,
                        headings: 1 << link.heading,
                        arrived: window.arrived || link.vertex == goal,
                    });
                }
            }
            if self.next.len() > MOST {
                // The first only waits, which must stay possible.
                self.next[1..].sort_by_cached_key(|window| window.cost + rest(window));
                self.next.truncate(MOST);
            }
            core::mem::swap(&mut self.level, &mut self.next);
        }
        self.keys.clear();
        for (k, window) in self.level.iter_mut().enumerate() {
            window.cost += rest(window);
            let tie = (k as u32 ^ salt).wrapping_mul(0x9E37_79B9) & 0xFFFF_0000;
            self.keys
                .push((u64::from(window.cost as u32 ^ (1 << 31)) << 32) | u64::from(tie | k as u32));
        }
        self.keys.sort_unstable();
        let sorted = self.keys.iter().map(|key| self.level[usize::from(*key as u16)]);
        let least = sorted.clone().next().map_or(0, |window| window.cost);
        self.all.extend(sorted.map(|window| Window {
            cost: window.cost - least,
            ..window
        }));
        self.ends.push(self.all.len());
    }
}

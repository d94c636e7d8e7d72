//! Finds ways out for stuck robots, within a bound on work, and keeps all other robots clear of them.

use alloc::vec::Vec;
use core::cmp::Reverse;

use super::joint::{Found, HELPERS, Joint, Token};
use super::moves::{Aim, Mover};
use super::progress::GoalProgress;
use super::region::{LARGEST, Region, vertices_near};
use super::scene::Scene;
use super::table::Table;
use super::way_out::{WayOut, lanes_near};
use crate::ids::scramble;
use crate::sorted::{Sort, SortedMap, SortedSet};

/// The vertices and the states of a small search, and of a large one. The large one has all states of 4 robots on 25 vertices.
const SMALL: (usize, usize) = (64, 2_000);
const LARGE: (usize, usize) = (LARGEST, 60_000);
/// On average, searches visit at most this many states in a step.
const STATES_A_STEP: usize = 4_000;
/// To put a lane into a region takes as long as to visit this many states.
const PER_EDGE: usize = 3;

#[derive(Clone, Default, Debug)]
pub(super) struct Jams {
    /// They share no robot, and none of their moves conflict.
    ways: Vec<WayOut>,
    /// Their robots, and the lanes that conflict with their moves.
    led: SortedSet<usize>,
    reserved: SortedSet<u32>,
    /// The states that searches have visited beyond their share.
    debt: usize,
    /// The states that they have visited in all, and their other work in the same unit.
    pub(super) work: usize,
}

enum Outcome {
    /// Robots with their lanes, in order.
    Moves(Vec<(usize, u32)>),
    /// Nobody is in the way who could move.
    NoJam,
    /// Those in the way are getting on, or are led.
    NotYet,
    Unsolvable,
    Unsolved,
}

impl Jams {
    pub(super) fn is_empty(&self) -> bool {
        self.ways.is_empty()
    }

    pub(super) fn leads(&self, robot: usize) -> bool {
        self.led.contains(&robot)
    }

    #[inline]
    pub(super) fn reserves(&self, lane: u32) -> bool {
        !self.ways.is_empty() && self.reserved.contains(&lane)
    }

    /// Ends the ways out that are driven, or cannot be.
    pub(super) fn review(&mut self, scene: &Scene<'_>, progress: &mut [GoalProgress]) {
        self.debt = self.debt.saturating_sub(STATES_A_STEP);
        self.ways.retain_mut(|way| {
            let goes_on = way.review(scene);
            if let Some(progress) = progress.get_mut(way.robot).filter(|_| !goes_on) {
                progress.search_again();
            }
            goes_on
        });
        self.list(scene);
    }

    fn list(&mut self, scene: &Scene<'_>) {
        self.led = self.ways.iter().flat_map(|way| &way.robots).copied().collect();
        self.reserved = self.ways.iter().flat_map(|way| way.needs(scene)).collect();
    }

    /// Searches a way out for the robot that has waited longest for that.
    pub(super) fn search(&mut self, scene: &Scene<'_>, all: &mut [GoalProgress]) {
        let (graph, fingerprint) = (scene.graph, fingerprint(scene));
        let is_due = |(k, progress): &(usize, &GoalProgress)| {
            !self.leads(*k) && progress.needs_search(graph, fingerprint)
        };
        let due = all.iter().enumerate().filter(is_due);
        let longest = due.max_by_key(|(k, progress)| (progress.steps_since_search(), Reverse(*k)));
        let Some((k, Aim::Goal(goal))) = longest.filter(|_| self.debt == 0).map(|(k, it)| (k, it.aim)) else {
            return;
        };
        let (outcome, progress) = (self.solve(scene, k, all), &mut all[k]);
        // A robot that is long stuck stays first in line, or new ways out for others could keep it waiting for ever.
        if !matches!(outcome, Outcome::NotYet) || !progress.is_long_stuck(graph) {
            progress.pause();
        }
        (progress.proof, progress.is_given_up) = match outcome {
            Outcome::Moves(moves) => {
                self.ways.push(WayOut::new(k, goal, &moves));
                self.list(scene);
                (None, false)
            }
            Outcome::NoJam => (None, true),
            Outcome::NotYet => (progress.proof, false),
            Outcome::Unsolvable => (Some(fingerprint), false),
            Outcome::Unsolved => (None, core::mem::replace(&mut progress.needs_large_search, true)),
        };
    }

    fn solve(&mut self, scene: &Scene<'_>, k: usize, all: &[GoalProgress]) -> Outcome {
        let (graph, robots, robot) = (scene.graph, scene.robots, &scene.robots[k]);
        let (size, most) = match all[k].needs_large_search || all[k].lacks_room() {
            true => LARGE,
            false => SMALL,
        };
        let standing: SortedMap<u32, usize> = robots.iter().map(|robot| robot.vertex).zip(0..).collect();
        let mut meets_way_out = false;
        let region = Region::around(graph, robot.vertex, size, |lane, kind, is_inside| {
            let mix = &graph.mix;
            let of_size = |size: u8| {
                let near = vertices_near(mix.between(mix.size(kind), size), lane);
                let near = near.filter_map(|vertex| standing.get(&vertex));
                near.filter(move |other| mix.size(robots[**other].kind) == size)
            };
            let near = || (0..=mix.largest()).flat_map(of_size);
            let is_taken = self.reserves(lane) || near().any(|other| self.leads(*other));
            let is_fixed = |other: &usize| stays(&robots[*other]) || !is_inside(robots[*other].vertex);
            meets_way_out |= is_taken;
            !is_taken && !scene.is_barred(lane, kind) && !near().any(is_fixed)
        });
        self.work = self.work.saturating_add(PER_EDGE * region.edges.len());
        let or_not_yet = |outcome| if meets_way_out { Outcome::NotYet } else { outcome };
        let field = scene.fields.of(k, robot.aim);
        let way = core::iter::successors(Some(robot.vertex), |vertex| {
            Some(field?.next_link(graph, *vertex)?.vertex)
        });
        let goal = way.map_while(|vertex| region.number(vertex)).last();
        let Some(mut joint) = goal.and_then(|goal| Joint::new(&region, goal, robot.kind)) else {
            return or_not_yet(Outcome::NoJam);
        };
        joint.meet(robot.kind);
        // The others as their hindrance, token and number: first those in the way, then the nearest.
        let other = |(&vertex, &other): (&u32, &usize)| {
            let vertex = region
                .number(vertex)
                .filter(|_| other != k && !stays(&robots[other]) && !self.leads(other))?;
            let token = Token::new(robots[other].kind, vertex);
            joint.meet(robots[other].kind);
            Some((joint.hindrance(0, token).unwrap_or(u32::MAX), token, other))
        };
        let mut others: Vec<(u32, Token, usize)> = standing.iter().filter_map(other).collect();
        others.order_by_key(|(hindrance, token, _)| (*hindrance == 0, token.vertex()));
        let in_the_way = others.partition_point(|(hindrance, ..)| *hindrance > 0);
        let gets_on = |&(_, _, other): &(u32, Token, usize)| {
            let has_trip = matches!(all[other].aim, Aim::Goal(goal) if goal != robots[other].vertex);
            has_trip && all[other].has_just_gained()
        };
        // Without a core the escort could do no better than the largest search.
        let is_final = region.is_whole || (size == LARGEST && !graph.has_core);
        let is_long_stuck = all[k].is_long_stuck(graph);
        // A way out stops all robots near it. In a crowd that costs more than it gains, until pushing has failed for long.
        let is_crowd = others.len() >= HELPERS;
        let outcome = if others.iter().any(|(hindrance, ..)| *hindrance == u32::MAX) {
            or_not_yet(if is_final {
                Outcome::Unsolvable
            } else {
                Outcome::Unsolved
            })
        } else if !is_long_stuck
            && !all[k].lacks_room()
            && (others.is_empty() || is_crowd || others[..in_the_way.max(1)].iter().any(gets_on))
        {
            Outcome::NotYet
        } else {
            let tokens: Vec<Token> = others.iter().map(|(_, token, _)| *token).collect();
            // Robots beside the way multiply the states, so they move only if nothing else helps.
            let (few, many) = (in_the_way.min(HELPERS), others.len().min(HELPERS));
            let mut search = |count: usize, most| joint.search(&tokens[..count], &tokens[count..], most);
            let first = (few < many).then(|| search(few, most / 8));
            let solved = first.filter(|found| matches!(found, Found::Moves(_)));
            match solved.unwrap_or_else(|| search(many, most)) {
                Found::Moves(edges) if edges.is_empty() => Outcome::NoJam,
                Found::Moves(edges) => {
                    let places = others.iter().map(|(_, token, other)| (token.vertex(), *other));
                    let mut moves = with_robots(&region, &edges, places.chain([(0, k)]).collect());
                    if !is_long_stuck {
                        end_when_past(scene, k, &mut moves);
                    }
                    Outcome::Moves(moves)
                }
                Found::Nothing if is_final && many == others.len() => or_not_yet(Outcome::Unsolvable),
                Found::Nothing | Found::TooMuch => or_not_yet(Outcome::Unsolved),
            }
        };
        self.debt += joint.work;
        self.work = self.work.saturating_add(joint.work);
        outcome
    }

    /// Sets the windows of the robots that are led, and stops those that would get in their way.
    pub(super) fn lead(&mut self, scene: &Scene<'_>, table: &mut Table) {
        let graph = scene.graph;
        for robot in (0..scene.robots.len()).filter(|_| !self.is_empty()) {
            let is_reserved = |pair: &[u32]| {
                graph
                    .link(pair[0], pair[1])
                    .is_some_and(|link| self.reserves(link.lane))
            };
            if self.leads(robot) || table.paths[robot].windows(2).any(is_reserved) {
                table.stop(graph, robot as u32);
            }
        }
        self.ways.iter_mut().for_each(|way| way.lead(scene, table));
    }
}

/// Whether the robot cannot be moved.
fn stays(robot: &Mover) -> bool {
    robot.aim == Aim::Stand
}

/// Changes when a jam without a solution may have got one. Moves of robots do not count, since they can be undone.
fn fingerprint(scene: &Scene<'_>) -> u64 {
    let standing = scene.robots.iter().filter(|robot| stays(robot));
    let numbers = standing.map(|robot| robot.vertex).chain(scene.fields.barred());
    numbers.fold(scene.robots.len() as u64, |sum, number| {
        scramble(sum ^ u64::from(number))
    })
}

/// The robot that makes each of these moves. `places` has the robot on each vertex before them.
fn with_robots(region: &Region, edges: &[usize], mut places: SortedMap<u16, usize>) -> Vec<(usize, u32)> {
    let step = |edge: &usize| {
        let edge = &region.edges[*edge];
        let robot = places.remove(&edge.from)?;
        places.insert(edge.to, robot);
        Some((robot, edge.lane))
    };
    edges.iter().filter_map(step).collect()
}

/// Leaves out the moves that `robot` makes when it is past the others, so that those are free again sooner.
fn end_when_past(scene: &Scene<'_>, robot: usize, moves: &mut Vec<(usize, u32)>) {
    let size = scene.graph.mix.size(scene.robots[robot].kind);
    let of_others = moves.iter().filter(|(mover, _)| *mover != robot);
    let shared: SortedSet<u32> = of_others
        .flat_map(|(other, lane)| lanes_near(scene, (*other, *lane), size))
        .collect();
    if let Some(last) = moves.iter().rposition(|(_, lane)| shared.contains(lane)) {
        moves.truncate(last + 1);
    }
}

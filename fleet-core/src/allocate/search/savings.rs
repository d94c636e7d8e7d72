//! A first plan for large problems: stops are joined into chains, those first whose joining saves most.
//!
//! This is the savings method (Clarke & Wright 1964, "Scheduling of vehicles from a central depot to a number of
//! delivery points", Operations Research 12), among near stops only. It knows metres, loads and the length of a shift,
//! so it is for [plain](Model::is_plain) models.

use alloc::vec;
use alloc::vec::Vec;

use super::insert::{ALL_GAPS, Orders};
use super::model::{Model, NONE};
use super::route::Route;
use super::spec::Robot;
use super::state::State;
use crate::load::Load;
use crate::sorted::Sort;

/// The number of robots that a chain is offered to, the nearest first.
const OFFERS: usize = 8;

/// What is known of a chain at both of its ends.
#[derive(Clone, Copy)]
struct Chain {
    other_end: u32,
    stops: usize,
    load: Load,
    metres: f64,
    service: f64,
}

/// All stops in chains. Each stop is reckoned with the robot that begins nearest to it.
struct Chains<'a> {
    model: &'a Model,
    robots: Vec<&'a Robot>,
    /// Whether a chain costs the same in both directions.
    reversible: bool,
    /// The two neighbours of each stop, or `NONE`. Unless chains are reversible: the one before, and the one behind.
    neighbours: Vec<[u32; 2]>,
    chains: Vec<Chain>,
}

/// Whether the method is for this problem. In a small one the first plan hardly matters.
pub(super) fn suits(state: &State) -> bool {
    state.plain && state.stops.len() > ALL_GAPS && !state.routes.is_empty()
}

/// Gives chains of stops to the robots of an empty plan, the longest chains first. The tasks of chains that no robot
/// can take stay absent.
pub(super) fn give_chains(state: &mut State, model: &Model, orders: &Orders) {
    let mut chains = Chains::new(state, model, orders);
    let mut savings = Vec::new();
    for a in 0..model.stops.len() as u32 {
        let near = orders.near.of(a).iter();
        let all = near.map(|b| (chains.back(a) + chains.out(*b) - chains.way(a, *b), a, *b));
        savings.extend(all.filter(|(saving, ..)| *saving >= 0.0));
    }
    savings.sort_unstable_by(|x, y| y.0.total_cmp(&x.0).then((x.1, x.2).cmp(&(y.1, y.2))));
    savings.into_iter().for_each(|(_, a, b)| chains.join(a, b));
    let mut chains = chains.into_stops();
    chains.order_by_key(|stops| core::cmp::Reverse(stops.len()));
    let mut unused: Vec<u32> = (0..model.robots.len() as u32).collect();
    for stops in chains {
        if let Some(robot) = give(state, model, &unused, stops) {
            unused.retain(|other| *other != robot);
        }
    }
    let route_of = &state.route_of;
    let is_absent = |task: &u32| route_of[model.tasks[*task as usize].first as usize] == NONE;
    state.absent.retain(is_absent);
}

/// Gives a chain to the nearest of these robots that can do it, and returns that robot.
fn give(state: &mut State, model: &Model, unused: &[u32], stops: Vec<u32>) -> Option<u32> {
    let first = model.stops[stops[0] as usize].at;
    let way = |robot: &u32| {
        (
            model.ways.length(model.robots[*robot as usize].start, first),
            *robot,
        )
    };
    let mut nearest: Vec<(f64, u32)> = unused.iter().map(way).collect();
    let nearer = |a: &(f64, u32), b: &(f64, u32)| a.0.total_cmp(&b.0).then(a.1.cmp(&b.1));
    if nearest.len() > OFFERS {
        nearest.select_nth_unstable_by(OFFERS, nearer);
        nearest.truncate(OFFERS);
    }
    nearest.sort_unstable_by(nearer);
    let mut trial = Route::default();
    trial.stops = stops;
    let mut robots = nearest.into_iter().map(|(_, robot)| robot);
    let robot = robots.find(|robot| {
        let robot = *robot as usize;
        let is_able = |stop: &u32| model.is_able(robot, model.stops[*stop as usize].task);
        trial.time(model, &state.stops, robot);
        trial.stops.iter().all(is_able) && trial.metres.is_finite() && trial.is_kept(model, robot)
    })?;
    state.adopt(model, robot, &mut trial);
    Some(robot)
}

impl<'a> Chains<'a> {
    fn new(state: &State, model: &'a Model, orders: &Orders) -> Self {
        let stops = 0..model.stops.len() as u32;
        let alone = |stop: u32| Chain {
            other_end: stop,
            stops: 1,
            load: model.stops[stop as usize].load,
            metres: model.stops[stop as usize].metres,
            service: model.services(orders.nearest_robot(stop))[stop as usize],
        };
        let robot = |stop: u32| &model.robots[orders.nearest_robot(stop)];
        let returns = |robot: &Robot| robot.end == Some(robot.start);
        Chains {
            model,
            robots: stops.clone().map(robot).collect(),
            reversible: state.symmetric && model.robots.iter().all(returns),
            neighbours: vec![[NONE; 2]; model.stops.len()],
            chains: stops.map(alone).collect(),
        }
    }

    /// Metres from one stop to another.
    fn way(&self, a: u32, b: u32) -> f64 {
        let stops = &self.model.stops;
        self.model
            .ways
            .length(stops[a as usize].leave, stops[b as usize].at)
    }

    /// Metres to a stop from where its robot begins.
    fn out(&self, stop: u32) -> f64 {
        let start = self.robots[stop as usize].start;
        self.model.ways.length(start, self.model.stops[stop as usize].at)
    }

    /// Metres from a stop to where its robot ends.
    fn back(&self, stop: u32) -> f64 {
        let leave = self.model.stops[stop as usize].leave;
        let end = self.robots[stop as usize].end;
        end.map_or(0.0, |end| self.model.ways.length(leave, end))
    }

    /// The side on which a stop can get a neighbour, if the chain is to go on at `side`.
    fn free_side(&self, stop: u32, side: usize) -> Option<usize> {
        let is_free = |side: &usize| self.neighbours[stop as usize][*side] == NONE;
        let other = self.reversible.then_some(1 - side);
        Some(side).filter(is_free).or(other.filter(is_free))
    }

    /// Lets `b` follow `a`, if they are ends of two chains and a robot can do both.
    fn join(&mut self, a: u32, b: u32) {
        let (Some(behind), Some(before)) = (self.free_side(a, 1), self.free_side(b, 0)) else {
            return;
        };
        let (head, tail) = (self.chains[a as usize], self.chains[b as usize]);
        let (first, last) = (head.other_end, tail.other_end);
        let both = Chain {
            other_end: last,
            stops: head.stops + tail.stops,
            load: head.load + tail.load,
            metres: head.metres + self.way(a, b) + tail.metres,
            service: head.service + tail.service,
        };
        let robot = self.robots[first as usize];
        let metres = self.out(first) + both.metres + self.back(last);
        let seconds = metres / robot.speed + both.service;
        let fits = both.stops <= robot.stops
            && (robot.aboard + both.load).fits(&robot.capacity)
            && robot.shift.0 + seconds <= robot.shift.1
            && robot.draw.of(metres, seconds) <= robot.charge;
        if first != b && fits {
            self.neighbours[a as usize][behind] = b;
            self.neighbours[b as usize][before] = a;
            self.chains[first as usize] = both;
            self.chains[last as usize] = Chain {
                other_end: first,
                ..both
            };
        }
    }

    /// The stops of each chain, in their order.
    fn into_stops(self) -> Vec<Vec<u32>> {
        let begins = |stop: &u32| {
            let is_end = self.free_side(*stop, 0).is_some();
            is_end && (!self.reversible || *stop <= self.chains[*stop as usize].other_end)
        };
        let follow = |first: u32| {
            let steps = core::iter::successors(Some((NONE, first)), |(before, stop)| {
                let mut neighbours = self.neighbours[*stop as usize].into_iter();
                let next = neighbours.find(|other| *other != NONE && other != before)?;
                Some((*stop, next))
            });
            steps.map(|(_, stop)| stop).collect()
        };
        (0..self.neighbours.len() as u32)
            .filter(begins)
            .map(follow)
            .collect()
    }
}

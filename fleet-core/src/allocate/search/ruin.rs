//! Taking tasks out: strings of stops that follow each other, in routes that are near each other.
//!
//! Adjacent string removal (Christiaens & Vanden Berghe 2020, "Slack induction by string removals for vehicle routing
//! problems").

use alloc::vec::Vec;

use super::model::{Model, NONE};
use super::near::Near;
use super::state::State;
use super::tails::{self, Hole};
use crate::load::Load;
use crate::random::Random;

/// Stops that are taken out on average.
const REMOVED: f64 = 10.0;
/// The longest string.
const LONGEST: f64 = 10.0;
/// How often a string keeps some stops in its middle.
const SPLIT: f64 = 0.5;
/// How often it keeps one more of them.
const MORE_KEPT: f64 = 0.9;
/// How often two of the routes exchange their tails.
const EXCHANGE: f64 = 0.5;
/// How often an unused robot gets the tail of one.
const HAND_OVER: f64 = 0.05;

/// Takes some tasks out of some routes.
pub(super) fn ruin(state: &mut State, model: &Model, near: &Near, random: &mut Random) {
    let used = state.routes.iter().filter(|route| !route.stops.is_empty());
    let (routes, stops) = used.fold((0, 0), |(routes, stops), route| {
        (routes + 1, stops + route.stops.len())
    });
    if routes == 0 {
        return;
    }
    if !model.links.is_empty() {
        state.along = random.below(2) == 0;
    }
    let average = stops as f64 / f64::from(routes);
    let longest = LONGEST.min(average);
    let most = 4.0 * REMOVED / (1.0 + longest) - 1.0;
    let mut strings = (random.unit() * most + 1.0) as usize;
    let seed = random.below(model.stops.len()) as u32;
    let mut holes = [Hole::default(); 32];
    let mut count = 0;
    for &stop in core::iter::once(&seed).chain(near.of(seed)) {
        if strings == 0 || count == holes.len() {
            break;
        }
        let route = state.route_of[stop as usize];
        if route == NONE {
            continue;
        }
        let known = holes[..count].iter().position(|hole| hole.route == route);
        // A long route passes the same area more than once, as several short ones do.
        let is_elsewhere = |hole: Hole| {
            let apart = hole.gap.abs_diff(state.index_of[stop as usize] as usize);
            state.routes[route as usize].is_long() && apart as f64 > LONGEST
        };
        if known.is_some_and(|k| !is_elsewhere(holes[k])) {
            continue;
        }
        let gap = cut(state, model, random, route, stop, longest);
        holes[known.unwrap_or(count)] = Hole { route, gap };
        count += usize::from(known.is_none());
        strings -= 1;
    }
    // Appointments and docks tie a route to others, so its tail cannot move alone.
    if count > 0 && model.links.is_empty() && !model.has_chargers() {
        let draw = random.unit();
        if draw < HAND_OVER {
            tails::hand_over(state, model, holes[0]);
        } else if draw < HAND_OVER + EXCHANGE {
            tails::exchange(state, model, &holes[..count], random);
        }
    }
}

/// Takes a string with `stop` in it out of its route. Returns the gap where the string began.
fn cut(state: &mut State, model: &Model, random: &mut Random, route: u32, stop: u32, longest: f64) -> usize {
    let size = state.routes[route as usize].stops.len();
    let at = state.index_of[stop as usize] as usize;
    let most = longest.min(size as f64);
    let length = ((random.unit() * most) as usize + 1).min(size);
    let mut kept = 0;
    if length > 1 && length < size && random.unit() < SPLIT {
        kept = 1;
        while length + kept < size && random.unit() < MORE_KEPT {
            kept += 1;
        }
    }
    let whole = length + kept;
    let first = at.saturating_sub(whole - 1);
    let last = at.min(size - whole);
    let begin = first + random.below(last - first + 1);
    let hole = begin + 1 + random.below(length.max(2) - 1);
    state.take(model, route, begin..begin + whole, hole..hole + kept);
    begin
}

impl State {
    /// Takes the tasks of these stops of a route out.
    pub(super) fn take(
        &mut self,
        model: &Model,
        route: u32,
        stops: core::ops::Range<usize>,
        keep: core::ops::Range<usize>,
    ) {
        self.save(route);
        let len = self.absent.len();
        let from = &self.routes[route as usize].stops;
        for (k, stop) in from.iter().enumerate().take(stops.end).skip(stops.start) {
            let task = model.stops[*stop as usize].task;
            let fixed = model.tasks[task as usize].fixed;
            if !fixed && !keep.contains(&k) && !self.absent[len..].contains(&task) {
                self.absent.push(task);
            }
        }
        self.removed += self.absent.len() - len;
        for k in len..self.absent.len() {
            let terms = &model.tasks[self.absent[k] as usize];
            self.route_of[terms.first as usize] = NONE;
            if terms.second != NONE {
                self.route_of[terms.second as usize] = NONE;
            }
        }
        let route_of = &self.route_of;
        self.routes[route as usize]
            .stops
            .retain(|stop| route_of[*stop as usize] != NONE);
        self.changed(model, route);
        if model.draws {
            self.take_what_draws(model, route);
        }
        if !model.links.is_empty() {
            self.take_dependants(model, len, self.along);
        }
    }

    /// If what is put down in a route is not picked up there any more, takes out what puts it down.
    fn take_what_draws(&mut self, model: &Model, route: u32) {
        if self.routes[route as usize].is_kept(model, route as usize) {
            return;
        }
        let stops = self.routes[route as usize].stops.iter();
        let tasks = stops.map(|stop| (model.stops[*stop as usize].task, *stop));
        let draws = |(task, stop): &(u32, u32)| {
            let terms = &model.tasks[*task as usize];
            let single = terms.second == NONE && !terms.fixed;
            single && !Load::ZERO.fits(&model.stops[*stop as usize].dip)
        };
        let drawing: Vec<u32> = tasks.filter(draws).map(|(task, _)| task).collect();
        for task in drawing {
            self.pull(model, task);
            self.absent.push(task);
            self.removed += 1;
        }
    }
}

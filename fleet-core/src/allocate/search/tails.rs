//! Two routes exchange their tails where stops were just taken out.
//!
//! Putting tasks back one by one cannot move a long part of a route to another robot, and seldom begins a new route.
//! An exchange of tails (2-opt*) does both. The holes of a round are a good place for it, because the routes have spare
//! time and room there.

use super::model::{Model, NONE};
use super::state::State;
use crate::random::Random;

/// A gap of a route. The stops behind it are the tail.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Hole {
    pub(super) route: u32,
    pub(super) gap: usize,
}

/// Exchanges the tails behind two of `holes`, if that keeps all rules. O(holes² + stops of the routes).
pub(super) fn exchange(state: &mut State, model: &Model, holes: &[Hole], random: &mut Random) {
    let first = random.below(holes.len());
    for a in 0..holes.len() {
        for b in 0..a {
            let hole = |k: usize| holes[(first + k) % holes.len()];
            if try_exchange(state, model, hole(a), hole(b)) {
                return;
            }
        }
    }
}

/// Gives the tail behind `hole` to the nearest unused robot, if that keeps all rules.
pub(super) fn hand_over(state: &mut State, model: &Model, hole: Hole) {
    let route = &state.routes[hole.route as usize];
    let Some(stop) = route.stops.get(hole.gap).filter(|_| !state.is_full()) else {
        return;
    };
    let metres = |robot: usize| {
        model
            .ways
            .length(model.robots[robot].start, model.stops[*stop as usize].at)
    };
    let unused = (0..state.routes.len()).filter(|robot| state.routes[*robot].stops.is_empty());
    if let Some(robot) = unused.min_by(|a, b| metres(*a).total_cmp(&metres(*b))) {
        let route = robot as u32;
        try_exchange(state, model, hole, Hole { route, gap: 0 });
    }
}

fn try_exchange(state: &mut State, model: &Model, a: Hole, b: Hole) -> bool {
    if !(may_move(state, model, a, b) && may_move(state, model, b, a)) {
        return false;
    }
    swap(state, model, a, b);
    let is_kept = |hole: Hole| {
        let route = &state.routes[hole.route as usize];
        route.metres.is_finite() && route.is_kept(model, hole.route as usize)
    };
    let holds = is_kept(a) && is_kept(b);
    if !holds {
        swap(state, model, a, b);
    }
    holds
}

/// Whether the tail behind `from` may follow the head before `to`. The times are only estimated here.
fn may_move(state: &State, model: &Model, from: Hole, to: Hole) -> bool {
    let (giver, taker) = (
        &state.routes[from.route as usize],
        &state.routes[to.route as usize],
    );
    let (Some(tail), Some(head)) = (giver.spots.get(from.gap), taker.spots.get(to.gap)) else {
        return false;
    };
    let (stops, robot) = (&giver.stops[from.gap..], to.route as usize);
    if stops.is_empty() {
        return true;
    }
    let arrival = head.free + model.ways.length(head.leave, tail.at) / model.robots[robot].speed;
    let is_movable = |stop: &u32| {
        let task = model.stops[*stop as usize].task;
        let terms = &model.tasks[task as usize];
        let is_whole = terms.second == NONE || state.index_of[terms.first as usize] as usize >= from.gap;
        is_whole && !terms.fixed && model.is_able(robot, task)
    };
    !taker.closed && arrival <= tail.latest && stops.iter().all(is_movable)
}

fn swap(state: &mut State, model: &Model, a: Hole, b: Hole) {
    state.save(a.route);
    state.save(b.route);
    let Ok([first, second]) = state
        .routes
        .get_disjoint_mut([a.route as usize, b.route as usize])
    else {
        return;
    };
    let end = first.stops.len();
    first.stops.extend(second.stops.drain(b.gap..));
    second.stops.extend(first.stops.drain(a.gap..end));
    state.changed(model, a.route);
    state.changed(model, b.route);
}

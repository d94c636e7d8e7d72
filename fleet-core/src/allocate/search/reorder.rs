//! A better order of the stops within a long route.
//!
//! Putting tasks back one by one cannot turn a long part of a route round, or move it as a whole. So where a round has
//! changed a long route, a few of its legs are exchanged for shorter ones, as long as that saves anything. Two legs
//! make a 2-opt move. Three make an Or-opt move of any length, or another 3-opt move.
//!
//! Each new leg leads to a near stop, and begins where the last old leg ended (Lin & Kernighan 1973, "An effective
//! heuristic algorithm for the traveling-salesman problem", Operations Research 21). Only stops whose legs have changed
//! are looked at (Bentley 1992, "Fast algorithms for geometric traveling salesman problems", ORSA Journal on Computing 4).

use alloc::vec::Vec;
use core::ops::Range;

use super::model::{Model, NONE, begin};
use super::near::Near;
use super::route::{Route, TOLERANCE};
use super::state::State;

/// The most legs that one move exchanges.
const LEGS: usize = 5;
/// The number of near stops that are tried for each new leg but the last, which closes the move.
const BREADTH: [usize; LEGS - 1] = [10, 5, 3, 2];
/// For each stop that is to be looked at, refused moves may take as long as timing the route this often. So little time
/// is lost where the rules allow hardly any move.
const PATIENCE: f64 = 0.1;
/// Finding a move takes about as long as timing this many stops.
const FINDING: u32 = 20;

/// One end of a leg. The leg across gap `g` has the ends `2 * g` and `2 * g + 1`.
type End = usize;

/// Stops that stay together in a move, by their indices before it.
#[derive(Clone, Default, Debug)]
struct Piece {
    stops: Range<usize>,
    reversed: bool,
}

impl Piece {
    /// The indices in the order after the move.
    fn indices(&self) -> impl Iterator<Item = usize> + use<> {
        let (Range { start, end }, reversed) = (self.stops.clone(), self.reversed);
        (start..end).map(move |k| if reversed { start + end - 1 - k } else { k })
    }
}

/// An exchange of legs.
#[derive(Clone, Default, Debug)]
struct Move {
    /// Both ends of each old leg. A new leg joins the second end of each to the first end of the next, all round.
    ends: [End; 2 * LEGS],
    legs: usize,
    /// What lies between the first and the last old leg, in its new order.
    pieces: [Piece; LEGS - 1],
}

impl Move {
    fn ends(&self) -> &[End] {
        &self.ends[..2 * self.legs]
    }

    fn pieces(&self) -> &[Piece] {
        &self.pieces[..self.legs - 1]
    }

    /// The indices of the stops that move.
    fn span(&self) -> Range<usize> {
        let gaps = || self.ends().iter().map(|end| end / 2);
        gaps().min().unwrap_or(0)..gaps().max().unwrap_or(0)
    }

    /// Follows the new legs to find the pieces. Returns whether they make one route with all stops.
    fn connect(&mut self) -> bool {
        let ends = &self.ends[..2 * self.legs];
        let mut from = (0..ends.len()).min_by_key(|k| ends[*k]).unwrap_or(0);
        for piece in &mut self.pieces[..self.legs - 1] {
            let step = if from % 2 == 1 { 1 } else { ends.len() - 1 };
            let to = ends[(from + step) % ends.len()];
            let reversed = to.is_multiple_of(2);
            let beyond = (0..ends.len()).filter(|k| if reversed { ends[*k] < to } else { ends[*k] > to });
            let Some(next) = beyond.min_by_key(|k| ends[*k].abs_diff(to)) else {
                return false;
            };
            let stops = to.min(ends[next]) / 2..to.max(ends[next]) / 2;
            (*piece, from) = (Piece { stops, reversed }, next);
        }
        true
    }
}

/// The stops that are still to be looked at, and memory for trying moves.
#[derive(Clone, Debug, Default)]
pub(super) struct Reorder {
    todo: Vec<u32>,
    is_todo: Vec<bool>,
    trial: Route,
}

impl Reorder {
    /// Improves the long routes around the legs that are new since the last mark.
    pub(super) fn changes(&mut self, state: &mut State, model: &Model, near: &Near) {
        if !state.touches_long_route() {
            return;
        }
        let is_long = |route: u32| route != NONE && state.routes[route as usize].is_long();
        for pair in state.before().flat_map(|route| route.stops.windows(2)) {
            let [a, b] = [pair[0], pair[1]].map(|stop| stop as usize);
            if state.route_of[a] != state.route_of[b]
                || state.index_of[a].wrapping_add(1) != state.index_of[b]
            {
                let long = pair
                    .iter()
                    .filter(|stop| is_long(state.route_of[**stop as usize]));
                long.for_each(|stop| self.wake(model, *stop));
            }
        }
        self.descend(state, model, near);
    }

    /// Improves the long routes everywhere.
    pub(super) fn all(&mut self, state: &mut State, model: &Model, near: &Near) {
        for route in state.routes.iter().filter(|route| route.is_long()) {
            route.stops.iter().for_each(|stop| self.wake(model, *stop));
        }
        self.descend(state, model, near);
    }

    fn wake(&mut self, model: &Model, stop: u32) {
        self.is_todo.resize(model.stops.len(), false);
        if !core::mem::replace(&mut self.is_todo[stop as usize], true) {
            self.todo.push(stop);
        }
    }

    /// Makes moves until no stop is left to look at.
    fn descend(&mut self, state: &mut State, model: &Model, near: &Near) {
        let mut patience = PATIENCE * self.todo.len() as f64;
        let mut untimed = Vec::new();
        while let Some(stop) = self.todo.pop() {
            self.is_todo[stop as usize] = false;
            let robot = state.route_of[stop as usize];
            let mut look = Look {
                state,
                model,
                near,
                robot,
                route: &state.routes[robot as usize],
                trial: &mut self.trial,
                patience: &mut patience,
                found: Move::default(),
            };
            let Some(found) = look.around(stop) else {
                continue;
            };
            for end in found.ends() {
                if let Some(stop) = stop_at(&state.routes[robot as usize], *end) {
                    self.wake(model, stop);
                }
            }
            if state.plain {
                self.rearrange(state, robot, &found);
                if !untimed.contains(&robot) {
                    untimed.push(robot);
                }
            } else {
                state.adopt(model, robot, &mut self.trial);
            }
        }
        untimed.into_iter().for_each(|robot| state.retime(model, robot));
    }

    /// Makes a move in O(stops that move), and leaves the times of the route as they were.
    fn rearrange(&mut self, state: &mut State, robot: u32, found: &Move) {
        state.save(robot);
        let (stops, moved) = (&mut state.routes[robot as usize].stops, &mut self.trial.stops);
        moved.clear();
        for piece in found.pieces() {
            moved.extend(piece.indices().map(|k| stops[k]));
        }
        for (k, stop) in found.span().zip(moved) {
            stops[k] = *stop;
            state.index_of[*stop as usize] = k as u32;
        }
    }
}

/// The stop at this end of a leg; none where the route begins or ends.
#[inline]
fn stop_at(route: &Route, end: End) -> Option<u32> {
    route.stops.get(end.checked_sub(1)? / 2).copied()
}

/// A search for a move in one route.
struct Look<'a> {
    state: &'a State,
    model: &'a Model,
    near: &'a Near,
    robot: u32,
    route: &'a Route,
    /// The route after the move, unless the model is plain.
    trial: &'a mut Route,
    patience: &'a mut f64,
    found: Move,
}

impl Look<'_> {
    /// The first move that saves anything and takes a leg of this stop away.
    fn around(&mut self, stop: u32) -> Option<Move> {
        if !self.route.metres.is_finite() {
            return None;
        }
        let index = self.state.index_of[stop as usize] as usize;
        let found = [2 * index + 1, 2 * index + 2].into_iter().any(|end| {
            self.found.ends[..2].copy_from_slice(&[end ^ 1, end]);
            self.extend(1, self.way(end ^ 1, end))
        });
        found.then(|| self.found.clone())
    }

    /// Adds a new leg and an old one to a move whose old `legs` are longer than its new ones by `gain`.
    fn extend(&mut self, legs: usize, gain: f64) -> bool {
        let from = self.found.ends[2 * legs - 1];
        let Some(stop) = stop_at(self.route, from) else {
            return false;
        };
        let (state, near) = (self.state, self.near);
        // Less than this may come from rounding alone, and moves could then go round in circles.
        let least = TOLERANCE + 1e-12 * self.route.metres;
        for other in near.of(stop).iter().take(BREADTH[legs - 1]) {
            if *self.patience <= 0.0 {
                return false;
            }
            if state.route_of[*other as usize] != self.robot {
                continue;
            }
            let index = state.index_of[*other as usize] as usize;
            for to in [2 * index + 1, 2 * index + 2] {
                let left = gain - self.way(from, to);
                if left <= least && state.symmetric {
                    return false; // all further stops are farther
                }
                if left <= least || self.found.ends[..2 * legs].contains(&to) {
                    continue;
                }
                self.found.ends[2 * legs..][..2].copy_from_slice(&[to, to ^ 1]);
                self.found.legs = legs + 1;
                let left = left + self.way(to, to ^ 1);
                let saves = left - self.way(to ^ 1, self.found.ends[0]) > least;
                if saves && self.found.connect() && self.is_better(least) {
                    return true;
                }
                if legs + 1 < LEGS && self.extend(legs + 1, left) {
                    return true;
                }
            }
        }
        false
    }

    /// The place of an end: `NONE` behind a route that ends at its last stop.
    #[inline]
    fn place(&self, end: End) -> u32 {
        let spec = &self.model.robots[self.robot as usize];
        match (stop_at(self.route, end), end.is_multiple_of(2)) {
            (Some(stop), true) => self.model.stops[stop as usize].leave,
            (Some(stop), false) => self.model.stops[stop as usize].at,
            (None, true) => spec.start,
            (None, false) => spec.end.unwrap_or(NONE),
        }
    }

    /// The length of a leg between two ends. It is an estimate if the leg turns stops round, and ways are not symmetric.
    #[inline]
    fn way(&self, a: End, b: End) -> f64 {
        let (from, to) = if a.is_multiple_of(2) { (a, b) } else { (b, a) };
        self.length(self.place(from), self.place(to))
    }

    #[inline]
    fn length(&self, from: u32, to: u32) -> f64 {
        if from == NONE || to == NONE {
            return 0.0;
        }
        self.model.ways.length(from, to)
    }

    /// Whether the route keeps all rules after the move, and costs less.
    fn is_better(&mut self, least: f64) -> bool {
        let (state, model, robot) = (self.state, self.model, self.robot as usize);
        if !state.symmetric && !self.is_shorter(least) {
            return false;
        }
        if state.plain {
            return true;
        }
        if !self.may_be_kept() {
            return false;
        }
        let (route, span) = (self.route, self.found.span());
        self.trial.stops.clone_from(&route.stops);
        let moved = self.found.pieces().iter().flat_map(Piece::indices);
        span.zip(moved)
            .for_each(|(k, old)| self.trial.stops[k] = route.stops[old]);
        self.trial.closed = route.closed;
        self.trial.retime(model, &state.stops, robot, &state.docks, &[]);
        let cost = |route: &Route| route.cost + model.weights.makespan * route.finish;
        let better = cost(self.trial) < cost(route) && self.trial.is_kept(model, robot);
        if !better {
            *self.patience -= 1.0;
        }
        better
    }

    /// Whether the move saves metres though the way back has another length. Gives up as soon as all gain is lost.
    fn is_shorter(&self, least: f64) -> bool {
        let (span, pieces) = (self.found.span(), self.found.pieces());
        let stop = |index: usize| &self.model.stops[self.route.stops[index] as usize];
        let old = self.found.ends().chunks(2).map(|leg| self.way(leg[0], leg[1]));
        let (mut gain, mut from) = (old.sum::<f64>(), self.place(2 * span.start));
        for piece in pieces {
            let (first, last) = (piece.stops.start, piece.stops.end - 1);
            let (first, last) = if piece.reversed {
                (last, first)
            } else {
                (first, last)
            };
            gain -= self.length(from, stop(first).at);
            from = stop(last).leave;
        }
        gain -= self.length(from, self.place(2 * span.end + 1));
        let reversed = pieces.iter().filter(|piece| piece.reversed);
        let mut inner = reversed.flat_map(|piece| piece.stops.clone().skip(1));
        gain > least
            && inner.all(|k| {
                let (a, b) = (stop(k - 1), stop(k));
                gain += self.length(a.leave, b.at) - self.length(b.leave, a.at);
                gain > least
            })
    }

    /// Whether the stops may move, each pickup stays before its delivery, and no window is missed even without charges.
    /// Where windows are narrow, this ends after a few stops.
    fn may_be_kept(&mut self) -> bool {
        let (state, model, route) = (self.state, self.model, self.route);
        let (span, pieces) = (self.found.span(), self.found.pieces());
        let services = model.services(self.robot as usize);
        let pace = 1.0 / model.robots[self.robot as usize].speed;
        let (mut leave, mut free) = (route.spots[span.start].leave, route.spots[span.start].free);
        let mut walked = FINDING;
        let mut visit = |piece: usize, index: usize| {
            walked += 1;
            let number = route.stops[index];
            let stop = &state.stops[number as usize];
            let terms = &model.tasks[stop.task as usize];
            let pickup = state.index_of[terms.first as usize] as usize;
            let later = &pieces[piece + usize::from(!pieces[piece].reversed)..];
            let too_early = number == terms.second && later.iter().any(|piece| piece.stops.contains(&pickup));
            let arrive = free + model.ways.length(leave, stop.at) * pace;
            let begun = begin(stop.open, model.windows(stop), arrive);
            (leave, free) = (stop.leave, begun + services[number as usize] + stop.metres * pace);
            let stays = terms.fixed || model.links.is_linked(stop.task);
            !stays && !too_early && begun <= stop.close + TOLERANCE && free <= stop.finish + TOLERANCE
        };
        let kept = (0..pieces.len()).all(|piece| pieces[piece].indices().all(|index| visit(piece, index)));
        let behind = &route.spots[span.end];
        let kept = kept && free + self.length(leave, behind.at) * pace <= behind.latest + TOLERANCE;
        if !kept {
            *self.patience -= f64::from(walked) / route.stops.len() as f64;
        }
        kept
    }
}

//! Where a task costs least: which gaps are looked at, and in which order tasks come.

use alloc::vec::Vec;

use super::gaps::{Gap, Guest};
use super::model::{Model, NONE, Terms};
use super::near::{Near, nearest_places, nearest_stops};
use super::route::View;
use super::state::State;
use super::ways::{Lines, Row};
use crate::random::Random;
use crate::sorted::SortedMap;

/// How often a gap is not looked at.
const BLINK: f64 = 0.01;
/// With more stops than this only gaps beside near stops are looked at.
pub(super) const ALL_GAPS: usize = 256;
/// The number of near stops beside which gaps are looked at.
const NEAR: usize = 40;
/// The number of near stops known for each stop, to take out stops that are near each other.
const KNOWN: usize = 100;
/// The number of near robots with stops that are looked at, at the beginning and the end of their routes.
const NEAR_ROBOTS: usize = 8;
/// The most robots of one depot whose first and last gaps are looked at.
const DEPOT_ROBOTS: usize = 128;
/// The number of near places where robots begin that are looked at for each stop.
const NEAR_STARTS: usize = 64;

/// What tasks are put back by, and how often: chance, size, far ones first, near ones first, short windows, early ones,
/// late ones.
const ORDERS: [(Order, u32); 7] = [
    (Order::Chance, 4),
    (Order::Size, 4),
    (Order::Far, 2),
    (Order::Near, 1),
    (Order::Narrow, 2),
    (Order::Early, 2),
    (Order::Late, 2),
];

#[derive(Clone, Copy)]
enum Order {
    Chance,
    Size,
    Far,
    Near,
    Narrow,
    Early,
    Late,
}

/// What stays the same in every round.
#[derive(Clone, Debug)]
pub(super) struct Orders {
    /// Of each task: size, metres from the nearest start, length, begin and end of its window.
    keys: Vec<[f64; 5]>,
    weights: [u32; 7],
    /// If only some gaps are looked at: the places where robots begin, and who begins there.
    starts: Vec<(u32, Vec<u32>)>,
    /// The nearest of these.
    pub(super) near_starts: Near,
    /// The nearest other stops.
    pub(super) near: Near,
    /// Of each task the metres from or to the nearest start or end, then too.
    ends: Vec<f64>,
    sorted: Vec<(f64, u32)>,
    /// Tasks that are not looked at in this round.
    pub(super) rest: Vec<u32>,
    /// Kinds of which an empty route was looked at, by round.
    seen: Vec<u32>,
    /// Routes that were looked at, by round.
    looked: Vec<u32>,
    round: u32,
}

impl Orders {
    pub(super) fn new(model: &Model) -> Self {
        let starts = starts(model);
        let keys = model.tasks.iter().map(|task| {
            let stop = &model.stops[task.first as usize];
            let last = &model.stops[task.last() as usize];
            let far = starts
                .iter()
                .map(|(start, _)| model.ways.length(*start, stop.at))
                .fold(f64::INFINITY, f64::min);
            let size: f64 = Vec::<f64>::from(stop.load).into_iter().sum();
            [size, far, last.close - stop.open, stop.open, last.close]
        });
        let keys: Vec<[f64; 5]> = keys.collect();
        let windows = model.stops.iter().any(|stop| stop.close < f64::INFINITY);
        let sizes = keys.iter().any(|key| key[0] != 0.0);
        let mut weights = ORDERS.map(|(_, weight)| weight);
        if !windows {
            weights[4..].fill(0);
        }
        if !sizes {
            weights[1] = 0;
        }
        let (mut near_starts, mut ends) = (Near::default(), Vec::new());
        if model.stops.len() > ALL_GAPS {
            let places: Vec<u32> = starts.iter().map(|(place, _)| *place).collect();
            near_starts = nearest_places(&model.ways, &model.stops, &places, NEAR_STARTS);
            ends = nearest_ends(model);
        }
        Orders {
            keys,
            weights,
            starts,
            near_starts,
            near: nearest_stops(&model.ways, &model.stops, KNOWN),
            ends,
            sorted: Vec::new(),
            rest: Vec::new(),
            seen: alloc::vec![0; model.kinds],
            looked: alloc::vec![0; model.robots.len()],
            round: 0,
        }
    }

    /// In a large problem with robots: one of those that begin nearest to a stop.
    pub(super) fn nearest_robot(&self, stop: u32) -> usize {
        self.starts[self.near_starts.of(stop)[0] as usize].1[0] as usize
    }

    /// Whether no empty route of this kind was looked at in this round.
    fn is_first_of_kind(&mut self, model: &Model, robot: u32) -> bool {
        let kind = model.kind[robot as usize] as usize;
        core::mem::replace(&mut self.seen[kind], self.round) != self.round
    }

    /// Whether this route was not looked at in this round.
    fn is_first_look(&mut self, robot: u32) -> bool {
        core::mem::replace(&mut self.looked[robot as usize], self.round) != self.round
    }

    pub(super) fn sort(&mut self, tasks: &mut Vec<u32>, random: &mut Random) {
        let mut draw = random.below(self.weights.iter().sum::<u32>() as usize) as u32;
        let chosen = ORDERS.iter().zip(&self.weights).find(|(_, weight)| {
            let found = draw < **weight;
            draw = draw.saturating_sub(**weight);
            found
        });
        let order = chosen.map_or(Order::Chance, |((order, _), _)| *order);
        let key = |keys: &[f64; 5]| match order {
            Order::Chance => 0.0,
            Order::Size => -keys[0],
            Order::Far => -keys[1],
            Order::Near => keys[1],
            Order::Narrow => keys[2],
            Order::Early => keys[3],
            Order::Late => -keys[4],
        };
        random.shuffle(tasks);
        if matches!(order, Order::Chance) {
            return;
        }
        self.sorted.clear();
        self.sorted
            .extend(tasks.iter().map(|task| (key(&self.keys[*task as usize]), *task)));
        self.sorted.sort_by(|a, b| a.0.total_cmp(&b.0));
        tasks.clear();
        tasks.extend(self.sorted.iter().map(|(_, task)| *task));
    }
}

/// The places where robots begin, that of the first robot first, and who begins there.
fn starts(model: &Model) -> Vec<(u32, Vec<u32>)> {
    let mut index = SortedMap::new();
    let mut starts: Vec<(u32, Vec<u32>)> = Vec::new();
    for (robot, spec) in (0..).zip(&model.robots) {
        let at = *index.entry(spec.start).or_insert_with(|| {
            starts.push((spec.start, Vec::new()));
            starts.len() - 1
        });
        starts[at].1.push(robot);
    }
    starts
}

/// Of each task the metres from or to the nearest start or end.
fn nearest_ends(model: &Model) -> Vec<f64> {
    let mut places: Vec<u32> = model.robots.iter().map(|robot| robot.start).collect();
    places.extend(model.robots.iter().filter_map(|robot| robot.end));
    places.sort_unstable();
    places.dedup();
    let nearest = |task: &Terms| {
        let stop = &model.stops[task.first as usize];
        let way = |place: &u32| {
            let there = model.ways.length(stop.leave, *place);
            there.min(model.ways.length(*place, stop.at))
        };
        places.iter().map(way).fold(f64::INFINITY, f64::min)
    };
    model.tasks.iter().map(nearest).collect()
}

/// What the routes cost more with a task there.
pub(super) fn price(state: &State, model: &Model, route: u32, gap: Gap) -> f64 {
    // Where the longest route counts, the price is for all of the route, so that tasks go to the one that is over
    // first.
    let finish = state.routes[route as usize].finish.max(state.level);
    gap.price - model.weights.makespan * finish
}

/// When to look away: the gaps between are drawn, instead of each one.
pub(super) struct Blink<'a> {
    random: Option<&'a mut Random>,
    left: u32,
}

impl<'a> Blink<'a> {
    pub(super) fn new(random: &'a mut Random) -> Self {
        let random = Some(random);
        let mut blink = Blink { random, left: 0 };
        blink.left = blink.draw();
        blink
    }

    /// Who looks at everything.
    pub(super) const fn never() -> Self {
        Blink {
            random: None,
            left: u32::MAX,
        }
    }

    fn draw(&mut self) -> u32 {
        let random = self.random.as_mut();
        random.map_or(u32::MAX, |random| (random.exponential() / BLINK) as u32)
    }

    fn now(&mut self) -> bool {
        if self.left > 0 {
            self.left -= 1;
            return false;
        }
        self.left = self.draw();
        true
    }
}

/// The route, but none of `except`, and the gap where a task costs least.
pub(super) fn best(
    state: &State,
    model: &Model,
    orders: &mut Orders,
    task: u32,
    except: &[u32],
    blink: &mut Blink<'_>,
) -> Option<(u32, Gap)> {
    orders.round += 1;
    if model.ways.has_table() {
        let mut look = Look::<&[f64]>::new(state, model, task, except, blink);
        return look.best(orders);
    }
    Look::<Lines<'_>>::new(state, model, task, except, blink).best(orders)
}

/// Where a task costs this robot least, from one gap to another.
pub(super) fn offer(
    state: &State,
    model: &Model,
    robot: usize,
    task: u32,
    gaps: (usize, usize),
) -> Option<Gap> {
    let mut blink = Blink::never();
    let (_, gap) = if model.ways.has_table() {
        Look::<&[f64]>::new(state, model, task, &[], &mut blink).only_at(robot as u32, gaps)
    } else {
        Look::<Lines<'_>>::new(state, model, task, &[], &mut blink).only_at(robot as u32, gaps)
    }?;
    let route = &state.routes[robot];
    if gap.lasts && route.charges.is_empty() {
        return Some(gap);
    }
    // What it costs with the charges that it takes then.
    let mut longer = route.clone();
    longer.put(task, model, gap);
    longer.retime(model, &state.stops, robot, &state.docks, &[]);
    let price = longer.cost - route.cost + model.weights.makespan * longer.finish.max(state.level);
    longer.is_kept(model, robot).then_some(Gap { price, ..gap })
}

/// A search for the best gap.
struct Look<'a, 'b, 'c, R> {
    state: &'a State,
    model: &'a Model,
    task: u32,
    except: &'b [u32],
    /// The stops of the task, as they are for robots of this manner.
    first: Guest<'a, R>,
    second: Option<Guest<'a, R>>,
    manner: u32,
    blink: &'b mut Blink<'c>,
    best: Gap,
    route: u32,
}

impl<'a, 'b, 'c, R: Row<'a>> Look<'a, 'b, 'c, R> {
    fn new(
        state: &'a State,
        model: &'a Model,
        task: u32,
        except: &'b [u32],
        blink: &'b mut Blink<'c>,
    ) -> Self {
        let terms = &model.tasks[task as usize];
        let guest = |stop| Guest::new(model, &state.stops, stop);
        Look {
            state,
            model,
            task,
            except,
            first: guest(terms.first),
            second: (terms.second != NONE).then(|| guest(terms.second)),
            manner: NONE,
            blink,
            best: Gap::NONE,
            route: NONE,
        }
    }

    /// The best gap of all that are looked at.
    #[inline]
    fn best(&mut self, orders: &mut Orders) -> Option<(u32, Gap)> {
        let full = self.state.is_full();
        if orders.near_starts.is_empty() {
            self.everywhere(orders, full);
            return self.found();
        }
        if self.second.is_none() {
            self.beside_near(orders);
            self.at_depot(orders);
        } else {
            self.in_near_routes(orders);
        }
        self.at_near_robots(orders, full);
        if self.route == NONE {
            self.everywhere(orders, full);
        }
        self.found()
    }

    /// The best of these gaps of one route.
    fn only_at(&mut self, robot: u32, gaps: (usize, usize)) -> Option<(u32, Gap)> {
        self.at(robot, gaps);
        self.found()
    }

    fn found(&self) -> Option<(u32, Gap)> {
        (self.route != NONE).then_some((self.route, self.best))
    }

    /// Looks at all gaps there are; of empty routes at one of each kind, unless no more robots may be used.
    fn everywhere(&mut self, orders: &mut Orders, full: bool) {
        for robot in 0..self.model.robots.len() as u32 {
            let empty = self.state.routes[robot as usize].stops.is_empty();
            if !empty || (!full && orders.is_first_of_kind(self.model, robot)) {
                self.at(robot, (0, usize::MAX));
            }
        }
    }

    /// Looks at the gaps beside the stops that are nearest to a task of one stop.
    fn beside_near(&mut self, orders: &Orders) {
        let (state, model) = (self.state, self.model);
        let first = model.tasks[self.task as usize].first;
        for near in orders.near.of(first).iter().take(NEAR) {
            if self.is_too_far(*near, orders.ends[self.task as usize]) {
                break;
            }
            let robot = state.route_of[*near as usize];
            if robot != NONE {
                let at = state.index_of[*near as usize] as usize;
                self.at_gap(robot, at);
                self.at_gap(robot, at + 1);
            }
        }
    }

    /// Looks at the first and the last gap of routes that begin at the nearest depot. These gaps are long, so a task
    /// can lie on the way though no stop of the route is near it.
    fn at_depot(&mut self, orders: &Orders) {
        let first = self.model.tasks[self.task as usize].first;
        let Some(start) = orders.near_starts.of(first).first() else {
            return;
        };
        for robot in orders.starts[*start as usize]
            .1
            .iter()
            .take(DEPOT_ROBOTS)
            .skip(NEAR_ROBOTS)
        {
            let stops = self.state.routes[*robot as usize].stops.len();
            if stops > 0 {
                self.at_gap(*robot, 0);
                self.at_gap(*robot, stops);
            }
        }
    }

    /// Looks at one gap for a task of one stop.
    #[inline(always)]
    fn at_gap(&mut self, robot: u32, gap: usize) {
        let spot = &self.state.routes[robot as usize].spots[gap];
        if self
            .first
            .may_undercut(spot, self.model.least_rate, self.best.price)
        {
            self.at(robot, (gap, gap));
        }
    }

    /// Looks at the routes of the stops that are nearest to those of a pair.
    fn in_near_routes(&mut self, orders: &mut Orders) {
        let terms = &self.model.tasks[self.task as usize];
        for stop in [terms.first, terms.second] {
            for k in 0..NEAR.min(orders.near.of(stop).len()) {
                let robot = self.state.route_of[orders.near.of(stop)[k] as usize];
                if robot != NONE && orders.is_first_look(robot) {
                    self.at(robot, (0, usize::MAX));
                }
            }
        }
    }

    /// Looks at the robots that begin nearest: where routes begin and end, and at empty ones.
    fn at_near_robots(&mut self, orders: &mut Orders, full: bool) {
        let (state, model) = (self.state, self.model);
        let terms = &model.tasks[self.task as usize];
        let mut used = 0;
        for near in 0..orders.near_starts.of(terms.first).len() {
            let start = orders.near_starts.of(terms.first)[near] as usize;
            for k in 0..orders.starts[start].1.len() {
                let robot = orders.starts[start].1[k];
                let stops = state.routes[robot as usize].stops.len();
                if used == NEAR_ROBOTS && (full || self.is_start_too_far(robot)) {
                    return;
                }
                if stops == 0 {
                    if !full && orders.is_first_of_kind(model, robot) {
                        self.at(robot, (0, 0));
                    }
                } else if used < NEAR_ROBOTS {
                    used += 1;
                    if terms.second == NONE {
                        self.at_gap(robot, 0);
                        self.at_gap(robot, stops);
                    } else if orders.is_first_look(robot) {
                        self.at(robot, (0, usize::MAX));
                    }
                }
            }
        }
    }

    /// Whether no gap beside a stop as far away as this one, or farther, can cost less than the best, as far as ways
    /// go.
    #[inline]
    fn is_too_far(&self, near: u32, end: f64) -> bool {
        let (model, longest) = (self.model, self.state.longest);
        let near = &model.stops[near as usize];
        let way = self.first.way_from_or_to(near);
        let inner = 2.0 * way - longest.inner;
        let outer = way + way.min(end) - longest.outer;
        model.least_rate * inner.min(outer).min(way) >= self.best.price
    }

    /// Whether an empty route that begins as far away as this one, or farther, costs more than the best, as far as ways
    /// go.
    #[inline]
    fn is_start_too_far(&self, robot: u32) -> bool {
        let start = self.model.robots[robot as usize].start;
        self.model.least_rate * self.first.way_from(start) >= self.best.price
    }

    /// Looks at these gaps of a route.
    #[inline]
    fn at(&mut self, robot: u32, gaps: (usize, usize)) {
        let (model, number) = (self.model, robot as usize);
        let (route, stops) = (&self.state.routes[number], &self.state.stops);
        if route.closed || self.except.contains(&robot) || !model.is_able(number, self.task) {
            return;
        }
        if route.stops.len() + model.stops_of(self.task).count() > model.robots[number].stops {
            return;
        }
        let manner = model.manner[number];
        if manner != self.manner {
            self.manner = manner;
            self.first.suit(model, stops, number);
            if let Some(second) = &mut self.second {
                second.suit(model, stops, number);
            }
        }
        let view = View {
            model,
            stops,
            robot: number,
            level: self.state.level,
        };
        let mut skip = || self.blink.now();
        let found = match &self.second {
            None => route.single(view, &self.first, gaps, &mut self.best, &mut skip),
            Some(second) => route.pair(view, (&self.first, second), gaps.0, &mut self.best, &mut skip),
        };
        if found {
            self.route = robot;
        }
    }
}

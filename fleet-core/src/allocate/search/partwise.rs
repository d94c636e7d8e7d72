//! Large problems, and several processors: part by part.

use alloc::vec::Vec;

use super::parallel::each;
use super::part::Part;
use super::state::State;
use super::{COLD, HOT, Model, Search, Solution, Temperatures, whole_budget};
use crate::random::Random;
use crate::sorted::Sort;

/// Stops of a part. Larger parts have fewer borders; the ways of smaller ones fit into the processor's caches.
const SIZE: usize = 500;
/// Routes that a part has at least.
const ROUTES: usize = 4;
/// One look at all parts takes this much of the budget, ...
const SHARE: f64 = 0.05;
/// ... and this many rounds for each stop: less is not worth the dividing.
const ROUNDS: (f64, f64) = (10.0, 100.0);
/// The first look, before it is known what a round takes.
const FIRST: f64 = 1.0;
/// Of this many stops the farthest is the other end of a part.
const ENDS: usize = 16;

/// A search for large problems, which plans part by part. It divides the robots into groups whose routes are near each
/// other, and runs a [`Search`] for each group by itself. Then it divides the robots again, at other borders. With the
/// feature `parallel` it plans several groups at the same time, in threads.
///
/// A round costs the same however large the problem is, and the plan never gets worse. Some tasks stay where they are:
/// those that wait for other tasks or begin together with others, and those of robots that charge on the way.
///
/// # Example
/// ```
/// use fleet_core::allocate::search::{Model, Partwise, Robot, Stop, Task, Ways, Weights};
///
/// let points: Vec<(f64, f64)> = (0..40).map(|k| (f64::from(k % 8), f64::from(k / 8))).collect();
/// let robots = (0..8).map(Robot::new).collect();
/// let tasks = (8..40).map(|place| Task::new(vec![Stop::new(place)])).collect();
/// let model = Model::new(Ways::straight(&points), robots, tasks, Weights::TRAVEL)?;
///
/// let mut search = Partwise::new(&model, 1, 2);
/// search.run(|rounds| rounds as f64 / 2_000.0);
/// assert_eq!(search.best().cost, 32.0);
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, Debug)]
pub struct Partwise<'a> {
    model: &'a Model,
    state: State,
    random: Random,
    threads: usize,
    heat: (f64, f64),
    rounds: u64,
}

impl<'a> Partwise<'a> {
    /// Creates a search that begins with an empty plan. If tasks wait for each other or form teams, or if there are
    /// chargers, it begins with the first plan of a [`Search`].
    ///
    /// With a budget in rounds, the result depends on `seed` and on `threads`. Without the feature `parallel`,
    /// `threads` affects only the number of groups.
    pub fn new(model: &'a Model, seed: u64, threads: usize) -> Self {
        let state = if model.links.is_empty() && !model.has_chargers() {
            State::new(model)
        } else {
            Search::new(model, seed).progress.state
        };
        Partwise {
            model,
            state,
            random: Random::new(seed),
            threads: threads.max(1),
            heat: (HOT, COLD),
            rounds: 0,
        }
    }

    /// Sets the temperatures at the beginning and at the end, as in [`Search::with_heat`].
    #[must_use]
    pub const fn with_heat(mut self, hot: f64, cold: f64) -> Self {
        self.heat = (hot, cold);
        self
    }

    /// Runs the search until the budget is spent. `spent` gets the number of rounds so far, and returns the part of the
    /// budget that is spent, from 0 to 1. At 1 the search stops.
    pub fn run(&mut self, spent: impl Fn(u64) -> f64 + Sync) {
        let (begun, before) = (spent(self.rounds), self.rounds);
        let heat = Temperatures::new(&self.state, self.heat);
        let mut now = begun;
        while now < 1.0 {
            let stops = self.model.stops.len() as f64;
            let rounds = whole_budget(self.rounds - before, now - begun);
            let share = match rounds / stops {
                whole if whole > 0.0 && whole.is_finite() => {
                    let left = whole * (1.0 - now);
                    let share = (SHARE * whole).clamp(ROUNDS.0, ROUNDS.1);
                    // The last one leaves nothing over that would not do for another.
                    if left < 2.0 * share { left } else { share }
                }
                _ => FIRST,
            };
            if !self.look(share, heat.at(now, rounds), &spent) {
                return;
            }
            now = spent(self.rounds);
        }
    }

    /// Divides all anew, and plans each part for this many rounds a stop. Whether there was anything to plan.
    fn look(&mut self, share: f64, heat: f64, spent: &(impl Fn(u64) -> f64 + Sync)) -> bool {
        let (state, model, before) = (&self.state, self.model, self.rounds);
        let parts = Division::of(state, model).divide(self.threads, &mut self.random);
        let seeded = parts
            .into_iter()
            .map(|part| (self.random.below(usize::MAX) as u64, part));
        let parts: Vec<(u64, Part)> = seeded.collect();
        let found = each(self.threads, &parts, |(seed, part)| {
            let cut = state.cut_out(model, part);
            let most = (share * cut.model.stops.len() as f64).max(1.0);
            let search = Search::resume(&cut.model, *seed, &cut.plan).ok()?;
            let mut search = search.with_heat(heat, heat);
            search.run(|rounds| {
                if spent(before + rounds) >= 1.0 {
                    return 1.0;
                }
                rounds as f64 / most
            });
            Some((search.best(), search.rounds(), cut))
        });
        let mut rounds = 0;
        for (found, took, cut) in found.into_iter().flatten() {
            rounds += took;
            self.state.put_back(model, &cut, &found);
        }
        self.rounds += rounds;
        rounds > 0
    }

    /// Returns the number of rounds so far, of all groups together.
    pub const fn rounds(&self) -> u64 {
        self.rounds
    }

    /// Returns the best plan found so far.
    pub fn best(&self) -> Solution {
        self.state.solution(self.model)
    }
}

/// Routes, robots without one, and tasks without one, that are to be divided.
struct Division<'a> {
    state: &'a State,
    model: &'a Model,
    routes: Vec<u32>,
    empty: Vec<u32>,
    open: Vec<u32>,
}

impl<'a> Division<'a> {
    fn of(state: &'a State, model: &'a Model) -> Self {
        let stays = |robot: &u32| state.routes[*robot as usize].charges.is_empty();
        let robots = (0..model.robots() as u32).filter(stays);
        let (empty, routes) = robots.partition(|robot| state.routes[*robot as usize].stops.is_empty());
        let open = state.absent.iter().copied();
        Division {
            state,
            model,
            routes,
            empty,
            open: open.filter(|task| !model.links.is_linked(*task)).collect(),
        }
    }

    fn stops(&self) -> usize {
        let routes = self.routes.iter();
        let stops = routes.map(|robot| self.state.routes[*robot as usize].stops.len());
        stops.sum::<usize>() + self.open.len()
    }

    /// At least this many parts, as far as there are robots for them.
    fn divide(self, least: usize, random: &mut Random) -> Vec<Part> {
        let robots = self.routes.len() + self.empty.len();
        let parts = self.stops().div_ceil(SIZE).max(least);
        let parts = parts.min(robots / ROUTES).max(1);
        let mut found = Vec::new();
        self.split(parts, random, &mut found);
        found
    }

    /// Cuts across, between two places that are far apart, until there are this many parts.
    fn split(mut self, parts: usize, random: &mut Random, found: &mut Vec<Part>) {
        let ends = (parts > 1).then(|| self.ends(random)).flatten();
        let Some((a, b)) = ends else {
            let mut robots = self.routes;
            robots.append(&mut self.empty);
            found.push(Part {
                robots,
                open: self.open,
            });
            return;
        };
        let (state, model) = (self.state, self.model);
        let side = |place: u32| model.ways.length(a, place) - model.ways.length(b, place);
        let at = |stop: u32| side(model.stops[stop as usize].at);
        let of_route = |robot: &u32| {
            let stops = &state.routes[*robot as usize].stops;
            stops.iter().map(|stop| at(*stop)).sum::<f64>() / stops.len() as f64
        };
        let of_task = |task: &u32| at(model.tasks[*task as usize].first);
        let of_empty = |robot: &u32| side(model.robots[*robot as usize].start);
        // Of robots at one place chance decides.
        random.shuffle(&mut self.empty);
        let first = parts / 2;
        let cut = |all: Vec<u32>, key: &dyn Fn(&u32) -> f64, size: &dyn Fn(&u32) -> usize| {
            let mut all: Vec<(f64, u32)> = all.iter().map(|one| (key(one), *one)).collect();
            all.order_by(|a, b| a.0.total_cmp(&b.0));
            let whole: usize = all.iter().map(|(_, one)| size(one)).sum();
            let mut sum = 0;
            let middle = all.iter().take_while(|(_, one)| {
                sum += size(one);
                sum * parts <= whole * first
            });
            let middle = middle.count();
            let numbers = |all: &[(f64, u32)]| all.iter().map(|(_, one)| *one).collect::<Vec<u32>>();
            (numbers(&all[..middle]), numbers(&all[middle..]))
        };
        let stops = |robot: &u32| state.routes[*robot as usize].stops.len();
        let routes = cut(self.routes, &of_route, &stops);
        let empty = cut(self.empty, &of_empty, &|_| 1);
        let open = cut(self.open, &of_task, &|_| 1);
        let half = |routes, empty, open| Division {
            state,
            model,
            routes,
            empty,
            open,
        };
        half(routes.0, empty.0, open.0).split(first, random, found);
        half(routes.1, empty.1, open.1).split(parts - first, random, found);
    }

    /// Two places of it that are far from each other; nothing if it has no stops.
    fn ends(&self, random: &mut Random) -> Option<(u32, u32)> {
        let (state, model) = (self.state, self.model);
        let mut any = || {
            let k = random.below((self.routes.len() + self.open.len()).max(1));
            let stop = match self.routes.get(k) {
                Some(robot) => {
                    let stops = &state.routes[*robot as usize].stops;
                    stops[random.below(stops.len())]
                }
                None => model.tasks[*self.open.get(k - self.routes.len())? as usize].first,
            };
            Some(model.stops[stop as usize].at)
        };
        let a = any()?;
        let others: Vec<u32> = (0..ENDS).filter_map(|_| any()).collect();
        let far = |place: &u32| model.ways.length(a, *place);
        let b = others.into_iter().max_by(|x, y| far(x).total_cmp(&far(y)))?;
        Some((a, b))
    }
}

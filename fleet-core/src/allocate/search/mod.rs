//! A search for good routes for many robots at once. The longer it runs, the better the plan becomes.
//!
//! In each round the search takes some tasks out of the plan, and puts them back one by one where each costs least
//! (*ruin and recreate*). It takes out strings of stops that follow each other, in routes that are near each other. It
//! keeps the new plan if that costs less. It also keeps some plans that cost a little more, fewer of them as the
//! *temperature* falls. The method is slack induction by string removals with simulated annealing (Christiaens & Vanden
//! Berghe 2020, "Slack induction by string removals for vehicle routing problems", Transportation Science 54). In
//! many rounds, two routes also exchange their tails where stops were taken out.
//!
//! A [`Model`] describes the problem. Places, robots and tasks have numbers, from 0 on.
//!
//! - **A robot** begins at its own place. It ends at its last stop, or at a place that you set. It has a shift,
//!   abilities, a speed and a capacity in up to four dimensions. Its charge must last for the route, or until it
//!   reaches one of the [chargers](Charger), which have a limited number of docks.
//! - **A task** is one stop, or a pickup and then a delivery with other stops between them. It can have time windows
//!   and a deadline. Its prize is the cost of leaving it out. It can also have a cost for taking it away from its
//!   robot. A task can wait for other tasks, or begin together with others, whichever robots do them.
//! - **The cost** of a plan depends on the metres and seconds of each robot, on service, on the end of the last route,
//!   and on the waiting and lateness of each task.
//!
//! All random choices follow from the seed: with the same number of rounds, a search gives the same result on every
//! machine.
//!
//! A round puts about ten tasks back. With up to 256 stops the search looks at all gaps of all routes for each task.
//! With more stops it looks only at the gaps beside the 40 nearest stops. So a round costs about the same in all larger
//! problems with routes of the same length. The total time grows with the number of tasks times the rounds that each task needs. For thousands of
//! tasks, or for several processors, use the [`Partwise`] search.
//!
//! Memory: 400 bytes for each stop, and 8 bytes for each pair of places, or 16 if the way back has another length.
//! Straight ways between more than 2,048 places need no memory for pairs.
//!
//! # The objective
//! A plan costs a weighted sum, in a unit that you choose.
//!
//! | to keep small | set |
//! |---|---|
//! | travel, or seconds of service | `travel` or `work` of the [`Weights`] |
//! | the end of the last route | `makespan` of the [`Weights`], and a little `travel` to break ties |
//! | waiting, or lateness | `waiting` or `lateness` of a [`Task`] |
//! | tasks left out | `prize` of a [`Task`]. For strict priorities, make each prize exceed the sum of all lower prizes |
//! | reassigned tasks | `home` of a [`Task`] |
//! | a robot's own metres, seconds or energy | `cost` of a [`Robot`] |
//! | robots used | `fixed` of a [`Robot`], or call [`Search::run_fewer`] first |
//!
//! [`Model::reasons`] says why a task was left out.
//!
//! # Allocators
//! Each of these is an [`Allocator`] for a [`Model`].
//!
//! | allocator | method | what is proven |
//! |---|---|---|
//! | [`Improve`] | Removes and reinserts stops until its budget ends | It is never worse than the given plan |
//! | [`SequentialAuction`] | The lowest bid wins, task by task | For travel without limits, it costs at most twice the optimum |
//! | [`BundleAuction`] | Robots bid for several tasks at once | |
//! | [`PairwiseExchange`] | Pairs of neighbours replan their routes | It is never worse than the given plan |
//! | [`NearestRobot`] | A baseline, in which the nearest task is next | |
//! | [`OptimalAssignment`] | Gives each robot at most one more task | It finds the best such assignment |
//! | [`Exact`] | Solves up to 14 stops, without `after`, `team` or charging | It finds the optimum |
//!
//! Use [`Search::with_lenience`] if the robots can hardly fit all tasks, and `best_of` to try several seeds at once. Threads
//! need the feature `parallel`.
//!
//! # Long routes and large problems
//! In a route of 80 stops or more, a round takes out strings at several places. Afterwards it exchanges up to five legs
//! at a time for shorter ones, where the route has changed: 2-opt, Or-opt and longer moves. Each move keeps all rules
//! and lowers the cost. No move shifts a stop of a task that is fixed, waits, is waited for or has a team.
//!
//! A problem is *plain* if each task is one stop that may be done at any time, by itself and in any order, time costs
//! nothing, and no robot unloads or charges. It may have capacities, shifts and abilities. With more than 256 stops,
//! such a problem gets a first plan by the savings method too. If the budget has fewer than 100 rounds for each stop,
//! the search then begins colder in proportion, to keep what is good in that plan.
//!
//! # Example
//! ```
//! use fleet_core::allocate::search::{Model, Robot, Search, Stop, Task, Ways, Weights};
//!
//! // Two robots in two corners, and four tasks along the walls.
//! let points = [(0.0, 0.0), (10.0, 10.0), (0.0, 5.0), (0.0, 9.0), (10.0, 5.0), (10.0, 1.0)];
//! let robots = vec![Robot::new(0), Robot::new(1)];
//! let tasks = (2..6).map(|place| Task::new(vec![Stop::new(place)])).collect();
//! let model = Model::new(Ways::straight(&points), robots, tasks, Weights::TRAVEL)?;
//!
//! let mut search = Search::new(&model, 1);
//! search.run(|rounds| rounds as f64 / 1_000.0);
//! let best = search.best();
//! assert_eq!(best.cost, 18.0);
//! assert_eq!(best.routes[0], [(0, 0), (1, 0)]); // task and which of its stops
//! # Ok::<(), fleet_core::Invalid>(())
//! ```

mod allocators;
mod appointments;
mod charge;
mod fewer;
mod gaps;
mod insert;
mod lenience;
mod links;
mod model;
mod near;
mod parallel;
mod part;
mod partwise;
mod paused;
mod reasons;
mod recreate;
mod reorder;
mod resume;
mod route;
mod ruin;
mod savings;
mod spec;
mod state;
mod tails;
mod team;
mod ways;

pub use allocators::{
    Allocator, Budget, BundleAuction, Exact, Improve, NearestRobot, OptimalAssignment, PairwiseExchange,
    Rounds, SequentialAuction,
};
pub use charge::{Charge, Charger};
pub use model::Model;
#[cfg(feature = "parallel")]
pub use parallel::best_of;
pub use partwise::Partwise;
pub(crate) use paused::Paused;
pub use reasons::Reason;
pub use spec::{Rate, Robot, Stop, Task, Weights};
pub use ways::Ways;

use alloc::vec::Vec;

use crate::invalid::Invalid;

use crate::random::Random;
use insert::Orders;
use lenience::Lenience;
use recreate::recreate;
use reorder::Reorder;
use ruin::ruin;
use state::{State, visits};

/// Temperatures at the beginning and at the end, in what an average leg costs.
const HOT: f64 = 1.0;
const COLD: f64 = 0.01;
/// Rounds for each stop that make up for the heat, after a first plan by savings. From 40 to 200 it hardly matters.
const ENOUGH: f64 = 100.0;
/// Rounds between two looks at the budget.
const ROUNDS: u64 = 32;

/// A search for the best routes. You can ask it for the best plan so far at any time.
#[derive(Clone, Debug)]
pub struct Search<'a> {
    model: &'a Model,
    progress: Progress,
}

/// All that changes during a search.
#[derive(Clone, Debug)]
struct Progress {
    state: State,
    orders: Orders,
    reorder: Reorder,
    random: Random,
    current: f64,
    best: Best,
    rounds: u64,
    heat: (f64, f64),
    /// If tasks may be left out for a while.
    lenience: Option<Lenience>,
}

#[derive(Clone, Debug)]
struct Best {
    cost: f64,
    routes: Vec<Vec<u32>>,
    absent: Vec<u32>,
    charges: Vec<Vec<Charge>>,
}

/// One run of a search, from hot to cold.
#[derive(Clone)]
struct Run {
    heat: Temperatures,
    /// The rounds and the spent part of the budget when the run began.
    first: Option<(u64, f64)>,
}

/// How hot it is.
#[derive(Clone)]
struct Temperatures {
    hot: f64,
    cold: f64,
    /// With a budget of fewer rounds the search begins colder, as it could not make up for the loss of its first plan.
    enough: f64,
}

impl Temperatures {
    fn new(state: &State, (hot, cold): (f64, f64)) -> Self {
        let stops = if savings::suits(state) {
            state.stops.len()
        } else {
            0
        };
        let enough = ENOUGH * stops as f64;
        Temperatures { hot, cold, enough }
    }

    /// When this part of the budget is spent, and the whole budget seems to be this many `rounds`.
    fn at(&self, part: f64, rounds: f64) -> f64 {
        let mut hot = self.hot;
        if rounds < self.enough {
            hot = hot.min((hot * rounds / self.enough).max(self.cold));
        }
        let ratio = libm::log(self.cold.max(f64::MIN_POSITIVE) / hot.max(f64::MIN_POSITIVE));
        hot * libm::exp(ratio * part)
    }
}

/// The rounds of a whole budget, if this many `rounds` took this `part` of it. Zero while that is not known.
fn whole_budget(rounds: u64, part: f64) -> f64 {
    if part > 0.0 { rounds as f64 / part } else { 0.0 }
}

/// A plan that a search or an [`Allocator`] found: the routes of all robots, and the tasks left out.
#[derive(Clone, PartialEq, Default, Debug)]
pub struct Solution {
    /// The route of each robot, by number: its stops in order. Each stop is the number of the task, and the index of
    /// the stop in [`Task::stops`].
    pub routes: Vec<Vec<(u32, u32)>>,
    /// The numbers of the tasks that no robot does.
    pub absent: Vec<u32>,
    /// The charges of each robot on its way, by the robot's number. The list is empty if the model has no chargers.
    pub charges: Vec<Vec<Charge>>,
    /// The cost of the whole plan, with the prizes of the tasks left out.
    pub cost: f64,
}

impl<'a> Search<'a> {
    /// Creates a search, and puts the tasks into routes one after the other as a first plan. A large
    /// [plain problem](self#long-routes-and-large-problems) begins with the plan of the savings method if that costs less.
    ///
    /// O(stops squared), to find out which stops are near each other. Large problems with straight ways take less.
    pub fn new(model: &'a Model, seed: u64) -> Self {
        Search::from(model, seed, State::new(model))
    }

    /// Creates a search that begins with a given plan, such as the [best](Search::best) of another search.
    ///
    /// The search puts tasks that the plan does not visit into routes, unless that makes the plan cost more. Robots
    /// charge where and when the plan says, if their charge lasts with that. Otherwise the search chooses their
    /// charges.
    ///
    /// # Errors
    /// If the plan breaks a rule of the model. If one route breaks the rule, the error names it, such as `routes[3]`.
    pub fn resume(model: &'a Model, seed: u64, plan: &Solution) -> Result<Self, Invalid> {
        Ok(Search::from(model, seed, State::of(model, plan)?))
    }

    fn from(model: &'a Model, seed: u64, mut state: State) -> Self {
        let mut orders = Orders::new(model);
        let mut random = Random::new(seed);
        let mut reorder = Reorder::default();
        let is_first = state.used() == 0;
        let mut complete = |state: &mut State, orders: &mut Orders| {
            state.mark(model);
            state.removed = state.absent.len();
            let before = state.cost(model);
            recreate(state, model, orders, f64::INFINITY, &mut random);
            if is_first {
                reorder.all(state, model, &orders.near);
            }
            if !state.holds(model) || state.cost(model) > before {
                state.undo(model); // what was left out is better left out
            }
        };
        complete(&mut state, &mut orders);
        if is_first && savings::suits(&state) {
            let mut chained = State::new(model);
            savings::give_chains(&mut chained, model, &orders);
            complete(&mut chained, &mut orders);
            if chained.cost(model) < state.cost(model) {
                state = chained;
            }
        }
        let current = state.cost(model);
        let progress = Progress {
            best: Best {
                cost: current,
                routes: alloc::vec![Vec::new(); model.robots.len()],
                absent: Vec::new(),
                charges: Vec::new(),
            },
            state,
            orders,
            reorder,
            random,
            current,
            rounds: 0,
            heat: (HOT, COLD),
            lenience: None,
        };
        let mut search = Search { model, progress };
        search.keep(current);
        search
    }

    /// Sets the temperatures at the beginning and at the end of the search, as multiples of the cost of an average leg.
    /// The defaults are 1 and 0.01.
    ///
    /// At a higher temperature the search accepts more plans that cost more for a while. So it tries more, and takes
    /// longer to find good plans. A large [plain problem](self#long-routes-and-large-problems) with a small budget begins
    /// below `hot`.
    #[must_use]
    pub const fn with_heat(mut self, hot: f64, cold: f64) -> Self {
        self.progress.heat = (hot, cold);
        self
    }

    /// Lets the search leave tasks out for a while on the way to a better plan, however high their prizes are. Use this
    /// if the robots have hardly enough room for all tasks.
    #[must_use]
    pub fn with_lenience(mut self) -> Self {
        self.progress.lenience = Some(Lenience::new(self.leg()));
        self
    }

    /// Keeps the present plan, with this cost, as the best.
    fn keep(&mut self, cost: f64) {
        self.progress.best.cost = cost;
        for (kept, route) in self
            .progress
            .best
            .routes
            .iter_mut()
            .zip(&self.progress.state.routes)
        {
            kept.clone_from(&route.stops);
        }
        self.progress.best.absent.clone_from(&self.progress.state.absent);
        if self.model.has_chargers() {
            self.progress.best.charges = self.progress.state.charges(self.model);
        }
    }

    /// Runs the search until the budget is spent.
    ///
    /// The search calls `spent` every 32 rounds, with the number of rounds so far. `spent` returns the part of the
    /// budget that is spent, from 0 to 1. At 1 the search stops. The value also sets the temperature, so the last
    /// rounds are the coldest.
    ///
    /// If `spent` depends only on the rounds, such as `|rounds| rounds as f64 / 10_000.0`, the result is the same on
    /// every machine. If it depends on a clock, it is not.
    pub fn run(&mut self, mut spent: impl FnMut(u64) -> f64) {
        let mut run = self.begin_run();
        loop {
            let part = spent(self.progress.rounds);
            if part >= 1.0 {
                return;
            }
            self.go_on(&mut run, part);
        }
    }

    fn begin_run(&mut self) -> Run {
        self.progress.current = self.counted(self.progress.state.cost(self.model));
        Run {
            heat: self.temperatures(),
            first: None,
        }
    }

    /// Takes the rounds until the next look at the budget, of which this `part` is spent.
    fn go_on(&mut self, run: &mut Run, part: f64) {
        let (before, begun) = *run.first.get_or_insert((self.progress.rounds, part));
        let temperature = run
            .heat
            .at(part, whole_budget(self.progress.rounds - before, part - begun));
        let mut whole = 0;
        for _ in 0..ROUNDS {
            self.round(temperature);
            whole += u64::from(self.progress.state.absent.len() <= self.progress.best.absent.len());
        }
        if let Some(lenience) = &mut self.progress.lenience {
            lenience.adjust(whole);
            self.progress.current = self.counted(self.progress.state.cost(self.model));
        }
    }

    /// The average cost of a leg.
    pub(crate) fn leg(&self) -> f64 {
        let legs = self.progress.state.legs().max(1) as f64;
        self.progress.state.ways(self.model).max(1e-9) / legs
    }

    /// The cost that the search compares: with lenience, tasks left out count for less than their prizes.
    fn counted(&self, cost: f64) -> f64 {
        let relief = |lenience: &Lenience| lenience.relief(self.model, &self.progress.state.absent);
        cost - self.progress.lenience.as_ref().map_or(0.0, relief)
    }

    /// The temperatures for the present routes, in units of cost.
    fn temperatures(&self) -> Temperatures {
        let leg = self.leg();
        Temperatures::new(
            &self.progress.state,
            (self.progress.heat.0 * leg, self.progress.heat.1 * leg),
        )
    }

    fn round(&mut self, temperature: f64) {
        let limit = self.progress.current + temperature * self.progress.random.exponential();
        if !self.change_below(limit) {
            return;
        }
        let cost = self.progress.state.cost(self.model);
        let counted = self.counted(cost);
        if counted < limit {
            self.progress.current = counted;
            if cost < self.progress.best.cost - 1e-9 {
                self.keep(cost);
            }
        } else {
            self.progress.state.undo(self.model);
        }
    }

    /// Takes some tasks out and puts them back; `false`, and nothing is changed, if that breaks a rule.
    fn change(&mut self) -> bool {
        self.change_below(f64::INFINITY)
    }

    /// The same, but gives up as soon as the routes cost `limit` or more.
    fn change_below(&mut self, limit: f64) -> bool {
        self.progress.rounds += 1;
        let (state, model) = (&mut self.progress.state, self.model);
        state.mark(model);
        ruin(
            state,
            model,
            &self.progress.orders.near,
            &mut self.progress.random,
        );
        // A better order may make up for what the tasks cost, and only in plain models it is quickly found.
        let may_recover = state.plain && state.touches_long_route();
        let limit = if may_recover { f64::INFINITY } else { limit };
        let holds = recreate(
            state,
            model,
            &mut self.progress.orders,
            limit,
            &mut self.progress.random,
        ) && {
            self.progress
                .reorder
                .changes(state, model, &self.progress.orders.near);
            state.holds(model)
        };
        if !holds {
            state.undo(model);
        }
        holds
    }

    /// Returns the number of rounds so far.
    pub const fn rounds(&self) -> u64 {
        self.progress.rounds
    }

    /// Returns the best plan found so far.
    pub fn best(&self) -> Solution {
        let routes = self.progress.best.routes.iter();
        Solution {
            routes: routes.map(|stops| visits(self.model, stops)).collect(),
            absent: self.progress.best.absent.clone(),
            charges: self.progress.best.charges.clone(),
            cost: self.progress.best.cost,
        }
    }
}

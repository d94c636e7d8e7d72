//! A run of a search that can wait between its rounds, because it does not borrow its model.

use super::insert::Orders;
use super::lenience::Lenience;
use super::reorder::Reorder;
use super::state::State;
use super::{Best, Model, Run, Search, Solution};
use crate::random::Random;

/// A [`Search`] in the middle of [`Search::run`]. Each method must get the model of that search.
#[derive(Clone)]
pub(crate) struct Paused {
    run: Run,
    state: State,
    orders: Orders,
    reorder: Reorder,
    random: Random,
    current: f64,
    best: Best,
    rounds: u64,
    heat: (f64, f64),
    lenience: Option<Lenience>,
}

impl Paused {
    /// Begins a run.
    pub(crate) fn begin(mut search: Search<'_>) -> Self {
        let run = search.begin_run();
        Paused::of(search, run)
    }

    pub(crate) const fn rounds(&self) -> u64 {
        self.rounds
    }

    /// Takes a few rounds, when this `part` of the budget is spent.
    pub(crate) fn go_on(self, model: &Model, part: f64) -> Self {
        let (mut search, mut run) = self.with(model);
        search.go_on(&mut run, part);
        Paused::of(search, run)
    }

    pub(crate) fn into_best(self, model: &Model) -> Solution {
        self.with(model).0.best()
    }

    fn of(search: Search<'_>, run: Run) -> Self {
        Paused {
            run,
            state: search.state,
            orders: search.orders,
            reorder: search.reorder,
            random: search.random,
            current: search.current,
            best: search.best,
            rounds: search.rounds,
            heat: search.heat,
            lenience: search.lenience,
        }
    }

    fn with(self, model: &Model) -> (Search<'_>, Run) {
        let search = Search {
            model,
            state: self.state,
            orders: self.orders,
            reorder: self.reorder,
            random: self.random,
            current: self.current,
            best: self.best,
            rounds: self.rounds,
            heat: self.heat,
            lenience: self.lenience,
        };
        (search, self.run)
    }
}

//! Doing with fewer robots (the fleet minimisation of Christiaens & Vanden Berghe 2020).
//!
//! A robot is taken away, and its tasks are left out until they fit into the routes of the others. What is left out
//! counts for more each time, so that what is hard to place comes in for what is easy to place elsewhere.

use alloc::vec::Vec;

use super::route::TOLERANCE;
use super::state::State;
use super::{ROUNDS, Search};

/// For each task how often it was left out, and once more.
struct Absences(Vec<u64>);

impl Absences {
    fn sum(&self, tasks: impl IntoIterator<Item = u32>) -> u64 {
        tasks.into_iter().map(|task| self.0[task as usize]).sum()
    }

    fn of(&self, absent: &[u32]) -> u64 {
        self.sum(absent.iter().copied())
    }
}

impl Search<'_> {
    /// Looks for a plan that uses fewer robots than the best so far. It stops when `spent` returns 1, as in
    /// [`run`](Self::run), or when no robot can be spared.
    ///
    /// The new plan leaves out no more tasks than the best so far, and their prizes are no higher in total. It may cost
    /// more. It becomes the best plan. From then on the search does not look for plans with more robots. So
    /// [run](Self::run) the search first, until its best plan has all tasks that more robots could do.
    pub fn run_fewer(&mut self, mut spent: impl FnMut(u64) -> f64) {
        self.go_back();
        let heat = self.temperatures();
        let mut absences = Absences(alloc::vec![1; self.model.tasks.len()]);
        'spare: while self.spare(&absences) {
            let mut found = false;
            while !found {
                let part = spent(self.progress.rounds);
                if part >= 1.0 {
                    break 'spare;
                }
                let temperature = heat.at(part, f64::INFINITY);
                found = (0..ROUNDS).any(|_| self.round_without(&mut absences, temperature));
            }
            self.keep(self.progress.current);
        }
        self.go_back();
        self.progress.state.most = self.progress.state.used();
    }

    /// Goes on from the best so far.
    fn go_back(&mut self) {
        if let Ok(state) = State::of(self.model, &self.best()) {
            self.progress.state = state;
        }
        self.progress.current = self.progress.state.cost(self.model);
    }

    /// Takes away the robot whose tasks were left out least often; none if it is the last, or all have tasks that stay.
    fn spare(&mut self, absences: &Absences) -> bool {
        let (state, model) = (&mut self.progress.state, self.model);
        let task = |stop: &u32| model.stops[*stop as usize].task;
        let stays = |stop: &u32| model.tasks[task(stop) as usize].fixed;
        let free = state.routes.iter().enumerate().filter(|(_, route)| {
            let stops = &route.stops;
            !stops.is_empty() && !stops.iter().any(stays)
        });
        let sum = |stops: &[u32]| absences.sum(stops.iter().map(task));
        let least = free.min_by_key(|(_, route)| sum(&route.stops));
        let Some((robot, stops)) = least.map(|(robot, route)| (robot, route.stops.len())) else {
            return false;
        };
        state.most = state.used() - 1;
        if state.most == 0 {
            return false;
        }
        state.mark(model);
        state.along = true;
        state.take(model, robot as u32, 0..stops, 0..0);
        self.progress.current = self.progress.state.cost(model);
        true
    }

    /// A round that may leave out more tasks than the best, but none that were left out more often than those that are
    /// left out now. Returns whether it leaves out no more than the best.
    fn round_without(&mut self, absences: &mut Absences, temperature: f64) -> bool {
        let before = absences.of(&self.progress.state.absent);
        if !self.change() {
            return false;
        }
        let (absent, best) = (&self.progress.state.absent, &self.progress.best.absent);
        let sum = absences.of(absent);
        absent.iter().for_each(|task| absences.0[*task as usize] += 1);
        let worth = |absent: &[u32]| -> f64 {
            let prizes = absent.iter().map(|task| self.model.tasks[*task as usize].prize);
            prizes.sum()
        };
        let whole = absent.len() <= best.len() && worth(absent) <= worth(best) + TOLERANCE;
        let cost = self.progress.state.cost(self.model);
        let mut as_cheap = || cost < self.progress.current + temperature * self.progress.random.exponential();
        if whole || sum < before || (sum == before && as_cheap()) {
            self.progress.current = cost;
        } else {
            self.progress.state.undo(self.model);
        }
        whole
    }
}

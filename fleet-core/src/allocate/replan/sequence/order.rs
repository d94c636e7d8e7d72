//! The search for a good order of teams: first always the one that can begin soonest, then simulated annealing.

use alloc::vec::Vec;
use core::ops::Range;
use core::time::Duration;

use super::timing::{Candidate, Free, Tally, Team};
use crate::random::Random;
use crate::travel::HeldUp;

/// The work of looking at one pair of a task and a robot.
const PAIR: Duration = Duration::from_nanos(15);
/// For each round of [`Limits::search`](crate::Limits::search), the search looks at this many pairs, and as many again for
/// each new team up to [`NEW`]. By default that takes from 5 to 55 ms.
const PAIRS: u64 = 600;
const NEW: usize = 11;
/// Few teams have few orders: there are at most this many rounds for each two of them.
const ROUNDS: u64 = 25;
/// At first, a change is often kept that loses this share of what a team costs. From 0.1 to 0.5, the last team ends at
/// about the same time.
const HEAT: f64 = 0.25;

/// What the search reads.
pub(super) struct Choices<'a> {
    pub(super) teams: &'a [Team],
    /// For each team, the places that it may have: those of its class.
    pub(super) places: &'a [Range<usize>],
    pub(super) free: &'a [Free],
    /// When the work ends that has its robots already, and what a second costs until all has ended.
    pub(super) end: f64,
    pub(super) second: f64,
}

/// The missed deadlines, which count first, and the cost.
type Score = (usize, f64);

#[derive(Clone)]
pub(super) struct OrderSearch {
    /// The best order so far, as indices of teams.
    pub(super) best: Vec<usize>,
    least: Score,
    order: Vec<usize>,
    score: Score,
    /// How many places of the first order are filled, and the robots after these.
    filled: usize,
    free: Vec<Free>,
    crew: Vec<Candidate>,
    /// Whether each team keeps the place that the last plan gave it, until the annealing begins.
    is_known: Vec<bool>,
    /// The pairs of one round.
    pairs: usize,
    round: u64,
    rounds: u64,
    random: Random,
}

impl OrderSearch {
    /// In each class, the known teams come first.
    pub(super) fn new(choices: &Choices<'_>, is_known: Vec<bool>, effort: u64, seed: u64) -> Self {
        let pairs = choices.teams.iter().map(Team::pairs).sum::<usize>() + choices.free.len() / 8;
        let new = is_known.iter().filter(|is_known| !**is_known).count();
        let budget = effort.saturating_mul(PAIRS * (1 + new.min(NEW)) as u64);
        let others: usize = choices.places.iter().map(|places| places.len() - 1).sum();
        OrderSearch {
            best: (0..choices.teams.len()).collect(),
            least: (0, 0.0),
            order: Vec::new(),
            score: (0, 0.0),
            filled: 0,
            free: choices.free.to_vec(),
            crew: Vec::new(),
            is_known,
            pairs,
            round: 0,
            rounds: (budget / pairs.max(1) as u64).min(ROUNDS * others as u64),
            random: Random::new(seed),
        }
    }

    /// Fills one place, or tries one change. Returns whether the search has ended.
    pub(super) fn step(&mut self, choices: &Choices<'_>, travel: &mut HeldUp<'_>) -> bool {
        travel.charge(PAIR * self.pairs as u32);
        if self.filled < self.best.len() {
            self.fill(choices);
            return false;
        }
        if self.round == self.rounds {
            return true;
        }
        if self.round == 0 {
            self.order.clone_from(&self.best);
            self.score = self.score_of_order(choices);
            self.least = self.score;
        }
        self.round += 1;
        self.try_change(choices);
        false
    }

    fn fill(&mut self, choices: &Choices<'_>) {
        let place = self.filled;
        if !self.is_known[self.best[place]] {
            let begin = |other: usize| {
                (
                    choices.teams[self.best[other]].choose(&self.free, &mut self.crew),
                    other,
                )
            };
            let begins = (place..choices.places[place].end).map(begin);
            let first = begins.min_by(|a, b| a.0.total_cmp(&b.0));
            self.best.swap(place, first.map_or(place, |(_, other)| other));
        }
        choices.teams[self.best[place]].place(&mut self.free, &mut self.crew, &mut Tally::default());
        self.filled += 1;
    }

    /// Swaps two teams of one class, or moves one to the place of the other.
    fn try_change(&mut self, choices: &Choices<'_>) {
        let before = self.order.clone();
        let from = self.random.below(before.len());
        let to = choices.places[from].start + self.random.below(choices.places[from].len());
        if self.random.below(2) == 0 {
            self.order.swap(from, to);
        } else {
            let team = self.order.remove(from);
            self.order.insert(to, team);
        }
        let score = self.score_of_order(choices);
        let heat = HEAT * self.least.1 / before.len() as f64 * (1.0 - self.round as f64 / self.rounds as f64);
        if score > (self.score.0, self.score.1 + heat * self.random.exponential()) {
            self.order = before;
            return;
        }
        self.score = score;
        if score < self.least {
            self.least = score;
            self.best.clone_from(&self.order);
        }
    }

    fn score_of_order(&mut self, choices: &Choices<'_>) -> Score {
        let mut tally = Tally::default();
        self.free.copy_from_slice(choices.free);
        for team in &self.order {
            choices.teams[*team].place(&mut self.free, &mut self.crew, &mut tally);
        }
        (
            tally.missed,
            tally.cost + choices.second * tally.end.max(choices.end),
        )
    }
}

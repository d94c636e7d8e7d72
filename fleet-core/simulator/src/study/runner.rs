//! Runs each case of a study with each seed, on several threads.

use std::collections::BTreeMap;
use std::io::{IsTerminal, stderr};
use std::sync::atomic::{AtomicBool, Ordering};

use indicatif::ProgressBar;

use crate::program::errln;
use crate::program::parallel::{bar, pool};

/// Runs cases until they are done or the program is told to stop. Its bar goes when it is dropped.
pub struct Runner<'a> {
    seeds: &'a [u64],
    threads: usize,
    stop: &'a AtomicBool,
    bar: ProgressBar,
    logs_tenths: bool,
}

/// What came of the runs that ended: each case with its results by seed.
pub struct Runs<C, R> {
    seeds: usize,
    /// In the order in which the cases were given.
    pub cases: Vec<(C, BTreeMap<u64, R>)>,
}

impl<'a> Runner<'a> {
    /// Creates a runner that shows nothing.
    pub fn new(seeds: &'a [u64], threads: usize, stop: &'a AtomicBool) -> Self {
        Runner {
            seeds,
            threads,
            stop,
            bar: ProgressBar::hidden(),
            logs_tenths: false,
        }
    }

    /// Says how many runs these `cases` make, and shows a bar on a terminal. `unit` names the runs.
    pub fn announce(mut self, cases: usize, unit: &str) -> Self {
        let runs = cases * self.seeds.len();
        errln!("{runs} {unit} on {} threads", self.threads.min(runs));
        self.bar = bar(stderr().is_terminal(), runs as u64, unit);
        self
    }

    /// Shows a bar on a terminal. A log gets a line for each tenth of the `runs` instead.
    pub(crate) fn show_progress(&mut self, runs: usize) {
        self.logs_tenths = !stderr().is_terminal();
        self.bar = bar(!self.logs_tenths, runs as u64, "runs");
    }

    /// Runs case after case, so that an interrupted study has whole rows. `one` returns `None` if it was stopped.
    ///
    /// # Errors
    /// The first error of `one`, when the runs under way have ended.
    pub fn run<C: Sync, R: Send>(
        &self,
        cases: Vec<C>,
        one: impl Fn(&C, u64) -> Result<Option<R>, String> + Sync,
    ) -> Result<Runs<C, R>, String> {
        let seeds = self.seeds.len();
        let (all, mut done) = (cases.len() * seeds, 0);
        let mut found = Vec::from_iter(cases.iter().map(|_| BTreeMap::new()));
        let place = |number: u64| (number as usize / seeds, self.seeds[number as usize % seeds]);
        let run = |number| {
            let (case, seed) = place(number);
            one(&cases[case], seed).transpose()
        };
        let goes_on = || !self.stop.load(Ordering::Relaxed);
        pool(all as u64, self.threads, goes_on, run, |number, result| {
            let (case, seed) = place(number);
            found[case].insert(seed, result?);
            self.bar.inc(1);
            done += 1;
            if self.logs_tenths && done * 10 / all > (done - 1) * 10 / all {
                errln!("{done} of {all} runs");
            }
            Ok::<(), String>(())
        })?;
        let cases = cases.into_iter().zip(found).collect();
        Ok(Runs { seeds, cases })
    }
}

impl<C: PartialEq, R> Runs<C, R> {
    /// Returns the results of `case` in the order of their seeds, if all its runs have ended.
    pub fn of(&self, case: &C) -> Option<Vec<&R>> {
        let (_, runs) = self.cases.iter().find(|(known, _)| known == case)?;
        (runs.len() == self.seeds).then(|| runs.values().collect())
    }
}

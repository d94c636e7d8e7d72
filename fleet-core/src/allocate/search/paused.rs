//! A run of a search that can wait between its rounds, because it does not borrow its model.

use super::{Model, Progress, Run, Search, Solution};

/// A [`Search`] in the middle of [`Search::run`]. Each method must get the model of that search.
#[derive(Clone)]
pub(crate) struct Paused {
    run: Run,
    progress: Progress,
}

impl Paused {
    /// Begins a run.
    pub(crate) fn begin(mut search: Search<'_>) -> Self {
        Paused {
            run: search.begin_run(),
            progress: search.progress,
        }
    }

    pub(crate) const fn rounds(&self) -> u64 {
        self.progress.rounds
    }

    /// Takes a few rounds, when this `part` of the budget is spent.
    pub(crate) fn go_on(self, model: &Model, part: f64) -> Self {
        let Paused { mut run, progress } = self;
        let mut search = Search { model, progress };
        search.go_on(&mut run, part);
        Paused {
            run,
            progress: search.progress,
        }
    }

    pub(crate) fn into_best(self, model: &Model) -> Solution {
        let progress = self.progress;
        Search { model, progress }.best()
    }
}

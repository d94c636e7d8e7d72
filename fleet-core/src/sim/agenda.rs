use std::collections::BTreeMap;

use crate::time::Time;

/// What happens next, in order of time and, at one time, in the order in which it was entered.
#[derive(Debug)]
pub(super) struct Agenda<T> {
    entries: BTreeMap<(Time, u64), T>,
    entered: u64,
}

impl<T> Agenda<T> {
    pub(super) fn new() -> Self {
        Agenda {
            entries: BTreeMap::new(),
            entered: 0,
        }
    }

    pub(super) fn enter(&mut self, at: Time, what: T) {
        self.entries.insert((at, self.entered), what);
        self.entered += 1;
    }

    pub(super) fn next_at(&self) -> Option<Time> {
        self.entries.first_key_value().map(|((at, _), _)| *at)
    }

    pub(super) fn pop(&mut self) -> Option<(Time, T)> {
        self.entries.pop_first().map(|((at, _), what)| (at, what))
    }
}

//! What all kinds of storms have in common: parts that can be left out, and the search for those that a failure needs.

use std::fmt::{Debug, Display};

use super::happening::Observer;
use super::network::Faults;
use super::trial::Verdict;
use crate::sorted::Sort;

/// A storm of any kind, which [`shrink_parts`] can make smaller.
pub trait Case {
    /// Names each of its parts to `parts`, always in the same order, and drops those that `parts` does not keep.
    fn sift(&mut self, parts: &mut Parts<'_>);

    /// Runs the storm, and stops when a promise is broken. Storms of settings and of updates tell `observer` nothing.
    fn run(&self, observer: &mut dyn Observer) -> Verdict;

    /// Leaves out the parts with these `numbers`. Returns all parts that the storm had, each with its kind and a
    /// description. The index of a part is its number.
    fn leave_out(&mut self, numbers: &[usize]) -> Vec<String> {
        let mut parts = Parts {
            left_out: numbers,
            names: Vec::new(),
            row: ("", 0),
        };
        self.sift(&mut parts);
        parts.names
    }
}

/// Numbers the parts of a [`Case`], and says which of them stay.
#[derive(Debug)]
pub struct Parts<'a> {
    left_out: &'a [usize],
    names: Vec<String>,
    /// The kind of the latest part, and the number of the first one in this row of that kind.
    row: (&'static str, usize),
}

impl Parts<'_> {
    /// Takes the next part, and returns whether it stays.
    pub fn keeps(&mut self, kind: &'static str, description: &dyn Display) -> bool {
        let number = self.names.len();
        if self.row.0 != kind {
            self.row = (kind, number);
        }
        self.names
            .push(format!("{kind} {}: {description}", number - self.row.1));
        !self.left_out.contains(&number)
    }

    /// Takes each item of `list` for a part.
    pub fn list<T: Debug>(&mut self, kind: &'static str, list: &mut Vec<T>) {
        list.retain(|item| self.keeps(kind, &format_args!("{item:?}")));
    }

    /// Takes the value of `option` for a part, if it has one.
    pub fn option<T: Debug>(&mut self, kind: &'static str, option: &mut Option<T>) {
        option.take_if(|item| !self.keeps(kind, &format_args!("{item:?}")));
    }

    /// Takes the four things that a network can be bad at for parts.
    pub fn network(&mut self, faults: &mut Faults) {
        let good = Faults::default();
        for (name, share) in [
            ("loss", &mut faults.loss),
            ("duplicate", &mut faults.duplicate),
            ("reorder", &mut faults.reorder),
        ] {
            if !self.keeps("network", &format_args!("{name} {share:.3}")) {
                *share = 0.0;
            }
        }
        let (least, most) = (faults.delay_min, faults.delay_max);
        if !self.keeps("network", &format_args!("delay {least:?} to {most:?}")) {
            (faults.delay_min, faults.delay_max) = (good.delay_min, good.delay_max);
        }
    }
}

/// Finds those of `all` parts that a failure does not need, and returns their numbers. `fails` returns whether the storm
/// still fails if it [leaves out](Case::leave_out) the given ones.
///
/// Calls `progress` after each attempt, with the number of parts that are left out so far and the number of all parts.
pub fn shrink_parts(
    all: usize,
    mut fails: impl FnMut(&[usize]) -> bool,
    mut progress: impl FnMut(usize, usize),
) -> Vec<usize> {
    let mut out: Vec<usize> = Vec::new();
    // Halves first, then quarters, and so on: most of a storm is beside the point. Single parts until none can go.
    let mut size = all.div_ceil(2).max(1);
    loop {
        let before = out.len();
        for from in (0..all).step_by(size) {
            let more: Vec<usize> = (from..(from + size).min(all))
                .filter(|part| !out.contains(part))
                .collect();
            if more.is_empty() {
                continue;
            }
            let tried: Vec<usize> = out.iter().copied().chain(more).collect();
            if fails(&tried) {
                out = tried;
            }
            progress(out.len(), all);
        }
        if size == 1 && out.len() == before {
            out.order();
            return out;
        }
        size = size.div_ceil(2);
    }
}

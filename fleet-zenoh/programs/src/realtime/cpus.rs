//! Lists of CPUs.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

/// The highest number that fits the C library's set of CPUs.
const LAST: usize = 1023;

/// A set of CPUs, written as Linux does: `1-3,6`.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct Cpus(BTreeSet<usize>);

impl Cpus {
    pub(super) fn iter(&self) -> impl Iterator<Item = usize> {
        self.0.iter().copied()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn without(&self, other: &Cpus) -> Cpus {
        Cpus(&self.0 - &other.0)
    }
}

impl FromIterator<usize> for Cpus {
    fn from_iter<I: IntoIterator<Item = usize>>(cpus: I) -> Self {
        Cpus(cpus.into_iter().collect())
    }
}

impl FromStr for Cpus {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let number = |text: &str| text.trim().parse::<usize>().ok();
        let mut cpus = BTreeSet::new();
        for part in text.split(',') {
            let (first, last) = part.split_once('-').unwrap_or((part, part));
            match (number(first), number(last)) {
                (Some(first), Some(last)) if first <= last && last <= LAST => cpus.extend(first..=last),
                _ => return Err(format!("give CPUs from 0 to {LAST}, as 1-3 or 1,3")),
            }
        }
        Ok(Cpus(cpus))
    }
}

impl fmt::Display for Cpus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let cpus: Vec<usize> = self.iter().collect();
        let ranges = cpus.chunk_by(|a, b| a + 1 == *b).map(|range| match range {
            [first, .., last] => format!("{first}-{last}"),
            _ => range[0].to_string(),
        });
        f.write_str(&ranges.collect::<Vec<_>>().join(","))
    }
}

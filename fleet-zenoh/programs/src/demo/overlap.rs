//! Whether the fleet worked while it was updated, by what the robots wrote down.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::log::Line;

/// The work during one rollout.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Overlap {
    /// The tasks that robots finished for the first time.
    pub(super) tasks: usize,
    /// The longest time without a finished task, in seconds.
    pub(super) pause: f64,
    seconds: f64,
}

impl Overlap {
    /// `period` is in seconds since 1970.
    pub(super) fn of(lines: &[Line], period: &Range<f64>) -> Self {
        let mut ends = BTreeMap::new();
        for line in lines.iter().filter(|line| line.what == "end") {
            let end = ends.entry(&line.task).or_insert(line.at);
            *end = line.at.min(*end);
        }
        let mut moments: Vec<f64> = ends.into_values().filter(|at| period.contains(at)).collect();
        let tasks = moments.len();
        moments.extend([period.start, period.end]);
        moments.sort_by(f64::total_cmp);
        Overlap {
            tasks,
            pause: moments
                .windows(2)
                .map(|pair| pair[1] - pair[0])
                .fold(0.0, f64::max),
            seconds: period.end - period.start,
        }
    }

    /// Fails if the work stood still. The bound is a share of the rollout, because a slow machine stretches both.
    pub(super) fn check(&self, version: &str) -> Result<(), String> {
        let Overlap { pause, seconds, .. } = *self;
        match pause <= seconds / 2.0 {
            true => Ok(()),
            false => Err(format!(
                "version {version}: no robot finished a task for {pause:.1} s of the rollout's {seconds:.1} s"
            )),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn overlap(ends: &[(&str, f64)]) -> Overlap {
        let line = |(task, at): &(&str, f64)| Line {
            at: *at,
            robot: "robot-1".into(),
            what: "end".into(),
            task: Some((*task).into()),
        };
        Overlap::of(&Vec::from_iter(ends.iter().map(line)), &(10.0..20.0))
    }

    #[test]
    fn only_work_all_through_a_rollout_passes() {
        let steady = overlap(&[("a", 9.0), ("a", 11.0), ("b", 13.0), ("c", 17.0), ("d", 21.0)]);
        assert_eq!((steady.tasks, steady.pause, steady.check("2")), (2, 4.0, Ok(())));
        for ends in [&[("a", 9.0), ("b", 21.0)], &[("a", 10.5), ("b", 11.0)]] {
            assert!(overlap(ends).check("2").is_err());
        }
    }
}

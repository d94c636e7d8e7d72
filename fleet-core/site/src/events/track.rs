//! Drops the states of a robot that a straight line between two others implies.

use super::RobotState;

/// Metres by which a dropped position may differ from the line.
const TOLERANCE: f64 = 0.25;
/// Seconds between two kept states at most.
const INTERVAL: f64 = 10.0;

pub(super) type Sample = (f64, RobotState);

/// The last kept sample, and all samples since.
#[derive(Default)]
pub(super) struct Track(Vec<Sample>);

impl Track {
    /// Adds the newest sample, and returns the samples to write.
    pub(super) fn add(&mut self, sample: Sample) -> Vec<Sample> {
        let mut kept = Vec::new();
        if !self.continues_to(&sample) {
            kept.extend(self.flush());
        }
        if self
            .0
            .last()
            .is_none_or(|last| last.1.activity != sample.1.activity)
        {
            self.0.clear();
            kept.push(sample.clone());
        }
        self.0.push(sample);
        kept
    }

    /// Keeps the newest sample, and returns it unless it is written already.
    pub(super) fn flush(&mut self) -> Option<Sample> {
        let older = self.0.len().saturating_sub(1);
        self.0.drain(..older);
        self.0.first().filter(|_| older > 0).cloned()
    }

    fn continues_to(&self, (end, last): &Sample) -> bool {
        let Some(((start, first), between)) = self.0.split_first() else {
            return true;
        };
        let is_on_line = |(at, state): &Sample| match (first.position, state.position, last.position) {
            (Some(from), Some(here), Some(to)) => {
                let share = (at - start) / (end - start);
                let [dx, dy] = [0, 1].map(|axis| from[axis] + share * (to[axis] - from[axis]) - here[axis]);
                dx * dx + dy * dy <= TOLERANCE * TOLERANCE
            }
            positions => positions == (None, None, None),
        };
        (0.0..=INTERVAL).contains(&(end - start)) && between.iter().all(is_on_line)
    }
}

//! What a check has seen of a body's motion, and the settings that suit it.

use std::fmt;

#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Seen {
    /// The most metres between two poses of a body that stood.
    pub(super) noise: f64,
    /// The most metres between a pose and the line of the drives, and between the end of a drive and its goal.
    pub(super) deviation: f64,
    /// The seconds and metres that the body needed after a halt, and the speed limit at that time.
    pub(super) halt: Option<(f64, f64, f64)>,
}

impl Seen {
    pub(super) fn note_pose(&mut self, [from, to]: [[f64; 2]; 2], at: [f64; 2]) {
        let [dx, dy] = [to[0] - from[0], to[1] - from[1]];
        let aside = (dx * (at[1] - from[1]) - dy * (at[0] - from[0])).abs() / dx.hypot(dy);
        self.deviation = self.deviation.max(aside);
    }
}

impl fmt::Display for Seen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Seen {
            noise,
            deviation,
            halt,
        } = *self;
        // A short check does not meet the worst case, and a moving robot passes a point only within half the tolerance.
        let tolerance = rounded_up((2.0 * noise.max(deviation)).max(0.05), 0.05);
        write!(
            f,
            "its pose varied by {noise:.3} m at rest, and was up to {deviation:.3} m off its way: set traffic.tolerance = {tolerance:.2} or more"
        )?;
        let Some((seconds, metres, speed)) = halt else {
            return Ok(());
        };
        let (stopping, ahead) = (
            rounded_up(1.2 * seconds, 0.1),
            rounded_up(metres + 0.5 * speed, 0.5),
        );
        write!(
            f,
            ". From {speed} m/s it stood after {seconds:.2} s and {metres:.2} m: at that --speed it needs timing.stopping = {stopping:.1} or more, and traffic.ahead = {ahead:.1} or more"
        )
    }
}

fn rounded_up(value: f64, step: f64) -> f64 {
    (value / step - 1e-9).ceil().max(1.0) * step
}

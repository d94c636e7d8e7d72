//! Adds to the readings of a body what the program has found out about it.

use fleet_core::drive::{Mode, Standstill};
use fleet_core::health::{Level, Status};

use crate::setup::{AVAILABILITY, POSE};

#[derive(Default)]
pub(crate) struct Verdicts {
    /// Why the robot loop has last kept the body.
    pub(crate) standstill: Option<Standstill>,
    /// Whether each check has ever failed. A body that has no such readings gets none before that.
    has_failed: [bool; 2],
}

impl Verdicts {
    /// `off_map` says why the pose is not on the map. The rest only warns, because the robot loop has acted on it already.
    pub(super) fn add_to(&mut self, readings: &mut Vec<Status>, off_map: Option<&str>, mode: Mode) {
        let warning = |why: Standstill| (Level::Warn, why.to_string());
        let judged = self
            .standstill
            .filter(|why| matches!(why, Standstill::DoubtedPose | Standstill::Fallen));
        let off_map = off_map.map(|why| (Level::Error, why.to_owned()));
        let faults = [
            (POSE, off_map.or_else(|| judged.map(warning))),
            (
                AVAILABILITY,
                (mode == Mode::Manual).then(|| warning(Standstill::Manual)),
            ),
        ];
        for ((name, fault), has_failed) in faults.into_iter().zip(&mut self.has_failed) {
            *has_failed |= fault.is_some();
            let (level, why) = fault.unwrap_or((Level::Ok, String::new()));
            match readings.iter_mut().find(|status| status.name == name) {
                Some(own) if own.level < level => *own = Status::new(name, level, why),
                None if *has_failed => readings.push(Status::new(name, level, why)),
                _ => {}
            }
        }
    }
}

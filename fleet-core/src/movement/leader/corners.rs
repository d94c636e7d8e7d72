//! What a corner costs the bodies of this fleet. No body tells that, so the leader measures it.

use core::time::Duration;

use crate::ids::RobotId;
use crate::movement::planner::{STEP, heading};
use crate::movement::roadmap::Roadmap;
use crate::sorted::SortedMap;

/// The leader averages over about this many corners. It uses the mean once it has measured `FEWEST`.
const SAMPLES: u32 = 32;
const FEWEST: u32 = 4;
/// A corner costs at most this many steps. A robot that takes longer has met something else.
const DEAREST: f64 = 4.0;

#[derive(Clone, Default, Debug)]
pub(super) struct Corners {
    /// For each robot at a corner: the lane after it, and the steps that it has lost on the lane before.
    turning: SortedMap<RobotId, (u32, f64)>,
    samples: u32,
    mean: f64,
    /// The mean in whole steps. It changes seldom, since the planner must then find all ways anew.
    steps: u32,
}

/// A lane that a robot has driven.
pub(super) struct Driven {
    pub(super) lane: u32,
    /// The lane after it, if the robot need not wait for that.
    pub(super) next: Option<u32>,
    pub(super) taken: Duration,
    /// Metres a second.
    pub(super) speed: f64,
}

impl Corners {
    /// The planner's price for a quarter turn. It is half of the mean, since a robot that turns to make way has stopped
    /// anyway. At the full price robots wait where they could dodge, and a crowd gets a tenth less done.
    pub(super) const fn price(&self) -> u32 {
        self.steps * STEP / 2
    }

    /// A step is the time for a lane of `usual_lane` metres.
    pub(super) fn note(&mut self, robot: RobotId, driven: &Driven, roadmap: &Roadmap, usual_lane: f64) {
        let metres = roadmap.lane(driven.lane).length_at(driven.speed);
        let lost = (driven.taken.as_secs_f64() * driven.speed - metres) / usual_lane;
        if let Some((_, before)) = self
            .turning
            .remove(&robot)
            .filter(|(lane, _)| *lane == driven.lane)
        {
            self.samples = SAMPLES.min(self.samples + 1);
            self.mean += ((before + lost).clamp(-DEAREST, DEAREST) - self.mean) / f64::from(self.samples);
            if self.samples >= FEWEST && (self.mean - f64::from(self.steps)).abs() >= 1.0 {
                self.steps = (self.mean + 0.5) as u32;
            }
        }
        let turns = |next: &u32| heading(roadmap, *next) != heading(roadmap, driven.lane);
        if let Some(next) = driven.next.filter(turns) {
            self.turning.insert(robot, (next, lost));
        }
    }
}

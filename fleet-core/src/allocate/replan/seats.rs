//! What all steps of a replanning look up: the seat of a robot, and the tasks that it may get.

use alloc::vec::Vec;

use super::{KnownTask, Replanner, Seat};
use crate::bid::Decline;
use crate::ids::RobotId;

impl Replanner {
    pub(super) fn seat(&mut self, robot: RobotId) -> Option<&mut Seat> {
        self.seats.get_mut(*self.places.get(&robot)?)
    }

    /// To change its schedule.
    pub(super) fn seat_to_change(&mut self, robot: RobotId) -> Option<&mut Seat> {
        let seat = self.seat(robot)?;
        seat.changed = true;
        Some(seat)
    }

    /// What waits for nothing and nobody else.
    pub(super) fn open(&self) -> Vec<u32> {
        let open = |key: &u32| {
            let known = self.tasks.get(key);
            known.is_some_and(|known| known.after.is_empty() && !known.bound)
        };
        self.waiting.iter().copied().filter(open).collect()
    }
}

pub(super) fn unable(seat: &Seat, known: &KnownTask) -> Option<Decline> {
    let need = seat.robot.lacks(known.task.needs());
    let failed = || known.barred.contains(&seat.robot.id()).then_some(Decline::Failed);
    let is_kept = seat.kept_for >= Some(known.job.urgency()) && known.holder != Some(seat.robot.id());
    need.cloned()
        .map(Decline::Needs)
        .or_else(failed)
        .or(is_kept.then_some(Decline::Team))
}

//! Which task may put down a load that another task has left on the robot.

use super::{Commitments, Own};
use crate::context::Context;
use crate::ids::TaskId;
use crate::load::Load;
use crate::place::Place;
use crate::task::Task;

impl Commitments {
    /// Whether `task` could do its stops only with a stranded load that it was not made for.
    pub(super) fn lacks_load_for(&self, task: &Task) -> bool {
        let (mut load, mut lowest) = (Load::ZERO, Load::ZERO);
        for stop in task.stops() {
            load = load + stop.load;
            lowest = lowest.min(&load);
        }
        if lowest == Load::ZERO {
            return false;
        }
        if let Some(index) = self.unloaded_by(task.id()) {
            let Own { commitment, .. } = &self.own[index];
            let is_free = !self.own[index].is_held && commitment.is_certain() && !commitment.is_awaited();
            return !is_free || !Load::ZERO.fits(&(commitment.load() + lowest));
        }
        let waiting = self
            .own
            .iter()
            .filter(|own| own.waits() && own.commitment.task().is_some());
        let stranded = waiting.fold(Load::ZERO, |sum, own| sum + own.commitment.load());
        // Without a stranded load the schedule decides, since an earlier task of it may bring the load.
        stranded != Load::ZERO && !stranded.fits(&(self.aboard() + lowest))
    }

    /// Books `change` on the load that `task` was made to put down. Returns `false` if it is no such task.
    pub(super) fn unload(&mut self, task: TaskId, change: Load, here: Place, cx: &mut Context<'_>) -> bool {
        let Some(index) = self.unloaded_by(task) else {
            return false;
        };
        // The robot must not go on with the former task, whose load is gone.
        self.own[index].commitment.is_released = true;
        self.change(index, here, cx, |report| report.load = report.load + change);
        true
    }

    fn unloaded_by(&self, task: TaskId) -> Option<usize> {
        self.own
            .iter()
            .position(|own| own.commitment.is_unloaded_by(task))
    }
}

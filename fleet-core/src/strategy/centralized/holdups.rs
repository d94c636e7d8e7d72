//! Applies the [trouble](super::trouble) on the floor to the fleet's tasks and robots.

use alloc::vec::Vec;

use super::facts::Facts;
use crate::config::Config;
use crate::holdup::Holdups;
use crate::ids::RobotId;
use crate::ledger::Phase;
use crate::task::Task;

/// One measurement looks at this many open tasks, and as many held ones.
const TASKS: usize = 256;
/// Holdups take less than a quarter of a frame if there is one of each kind for this many bytes of it.
const HOLDUP_BYTES: usize = 512;

impl Facts {
    /// Measures the detours and queues for the tasks that have not begun.
    pub(super) fn measure_trouble(&mut self, config: &Config) {
        if self.trouble.is_none() {
            return;
        }
        let mut trouble = core::mem::take(&mut self.trouble);
        let records = || self.tasks.ids().filter_map(|task| self.record(task));
        let open = records().filter(|record| self.is_free(record.task.id()));
        let held = records().filter(|record| record.state.phase == Phase::Held);
        let open: Vec<&Task> = open.take(TASKS).map(|record| &*record.task).collect();
        let held: Vec<&Task> = held.take(TASKS).map(|record| &*record.task).collect();
        trouble.measure(
            &open,
            &held,
            Holdups::MOST.min(config.limits.frame / HOLDUP_BYTES),
        );
        self.trouble = trouble;
    }

    /// What holds up a robot on its way to the open tasks. It sets out where the task ends that it has begun.
    pub(super) fn holdups(&self, robot: RobotId) -> Holdups {
        let Some(member) = self.members.get(robot).filter(|_| self.trouble.holds_up()) else {
            return Holdups::default();
        };
        let mut holds = member.holds.iter().filter_map(|task| self.record(*task));
        let begun = holds.find(|record| matches!(record.state.phase, Phase::Running(_)));
        let last = begun.and_then(|record| record.task.stops().last());
        self.trouble
            .holdups(last.map_or(member.robot().pose().place, |stop| stop.place))
    }
}

//! Epochs under which the robot never takes a task again, however late an award arrives.

use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::TaskId;
use crate::sorted::SortedMap;
use crate::time::Time;

/// For each task, the highest epoch that the robot refused or gave back, and when it last did.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Fences(SortedMap<TaskId, (Epoch, Time)>);

impl Fences {
    /// Bars the task under `epoch` and all earlier ones.
    pub(super) fn raise(&mut self, task: TaskId, epoch: Epoch, cx: &Context<'_>) {
        let (now, limit) = (cx.now.time, cx.config.limits.lots);
        let fence = self.0.entry(task).or_insert((epoch, now));
        *fence = (fence.0.max(epoch), now);
        while self.0.len() > limit {
            let oldest = self.0.iter().min_by_key(|(_, (_, at))| *at);
            let Some(oldest) = oldest.map(|(task, _)| *task) else {
                return;
            };
            self.0.remove(&oldest);
        }
    }

    /// An award of a task that was fenced long ago counts from a heartbeat that is forgotten by now.
    pub(super) fn forget_old(&mut self, cx: &Context<'_>) {
        let guard = cx.config.lease.guard();
        self.0.retain(|_, (_, at)| *at + guard + guard > cx.now.time);
    }

    pub(super) fn bars(&self, task: TaskId, epoch: Epoch) -> bool {
        self.0.get(&task).is_some_and(|(fenced, _)| *fenced >= epoch)
    }
}

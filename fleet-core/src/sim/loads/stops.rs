//! The promise B5: no finished pick, drop or action is repeated, and no stop is left out.
//!
//! The bodies say which work they have finished. The check asks no node.

use crate::ids::TaskId;
use crate::load::Load;
use crate::sim::happening::Happening;
use crate::sim::mishap::Wish;
use crate::sim::world::Sim;
use crate::sorted::SortedMap;
use crate::task::Task;

#[derive(Default)]
pub(in crate::sim) struct Stops {
    tasks: SortedMap<TaskId, TrackedTask>,
    /// How much of the finished work of each process has been checked.
    checked: Vec<usize>,
    /// Whether a body has changed what it does since the last look.
    is_due: bool,
    /// How often a pick, a drop or an action was repeated because a person had reopened its task.
    pub(in crate::sim) excused: u64,
}

struct TrackedTask {
    task: Task,
    /// How many of the first stops have been finished, and from which one on they may be repeated.
    finished: usize,
    next: usize,
}

impl Stops {
    pub(in crate::sim) fn observe(&mut self, happening: &Happening<'_>) {
        match happening {
            Happening::Submitted(task) if task.is_done_once() => {
                let known = TrackedTask {
                    task: Task::clone(task),
                    finished: 0,
                    next: 0,
                };
                self.tasks.insert(task.id(), known);
            }
            Happening::Body { .. } => self.is_due = true,
            Happening::Ordered(Wish::Reopen(task)) => {
                self.tasks.entry(*task).and_modify(TrackedTask::reopen);
            }
            _ => {}
        }
    }

    /// The only witness has lost its memory, which breaks A5.
    pub(in crate::sim) fn forget(&mut self) {
        self.tasks.clear();
    }

    pub(in crate::sim) fn look(&mut self, sim: &Sim) -> Result<(), String> {
        if !std::mem::take(&mut self.is_due) {
            return Ok(());
        }
        self.checked.resize(sim.slots.len(), 0);
        for (slot, checked) in sim.slots.iter().zip(&mut self.checked) {
            let finished = slot.body.as_ref().map_or(&[][..], |body| &body.finished);
            let new = finished.get(*checked..).unwrap_or_default();
            *checked = finished.len();
            for (task, stop) in new {
                if let Some(known) = self.tasks.get_mut(task) {
                    let wrong =
                        |what| format!("{:?} has done stop {stop} of {task:?} {what}", slot.node.id());
                    self.excused += u64::from(known.finish(*stop).map_err(wrong)?);
                }
            }
        }
        Ok(())
    }
}

impl TrackedTask {
    /// Returns whether this repeats a pick, a drop or an action as a person has ordered.
    fn finish(&mut self, stop: usize) -> Result<bool, &'static str> {
        let has_effect = self.task.stops()[stop].load != Load::ZERO || self.task.action(stop).is_some();
        if stop > self.finished {
            return Err("before an earlier stop");
        }
        if stop < self.next && has_effect {
            return Err("a second time");
        }
        let is_repeated = stop < self.finished && has_effect;
        (self.finished, self.next) = (self.finished.max(stop + 1), self.next.max(stop + 1));
        Ok(is_repeated)
    }

    /// The fleet may not know that the last of the work was finished, and the person has taken back what was on board before it.
    fn reopen(&mut self) {
        let last = self.next.saturating_sub(1);
        self.next = (0..=last)
            .rfind(|stop| self.task.is_empty_before(*stop))
            .unwrap_or(0);
    }
}

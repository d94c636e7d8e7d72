//! An orchestrator comes back with the data folder of another site, and a person mends that after a while.

use std::time::Duration;

use crate::identity::Identity;
use crate::ids::TaskId;
use crate::ledger::Entry;
use crate::output::Outside;
use crate::place::Place;
use crate::record::TaskRecord;
use crate::sim::happening::Observer;
use crate::sim::mishap::Trouble;
use crate::sim::world::{Sim, SimEvent};
use crate::task::{Stop, Task, TaskSpec};
use crate::time::UtcTime;

/// The person looks at the folders this often.
pub(super) const ROUND: Duration = Duration::from_secs(5);
/// The open task of the other site.
const FOREIGN_TASK: TaskId = TaskId::from_u128(u128::MAX);
/// The name under which the coverage counts that the fleet has needed a person.
const RESCUE: &str = "rescue, a person empties the folder of a robot that missed a new beginning";
const CHOICE: &str = "rescue, a person gives up the outdated folder of the only witness";

fn foreign_identity() -> Identity {
    // The other site is the older one, so it would win if age decided.
    Identity::new(u64::MAX - 1, UtcTime::from_secs(-30 * 86_400))
}

impl Sim {
    /// Lets the next start in `slot` find the folder of another site, which stays there for `span`.
    pub(super) fn swap_folder(&mut self, slot: usize, span: Duration) {
        let task = Task::new(TaskSpec::new(FOREIGN_TASK, vec![Stop::at(Place::at(0.0, 0.0))]));
        let mut record = TaskRecord::new(task.expect("a task with a stop").into(), UtcTime::default());
        record.state = crate::record::TaskState::open();
        let folder = [
            Entry::Fleet(foreign_identity().into()),
            Entry::Regained,
            Entry::Record(record),
        ];
        self.slots[slot].next_folder = Some(folder.into());
        self.human_errors.swapped.insert(slot, self.now + span);
    }

    /// W2: no node of this fleet has the identity or the task of the other site.
    pub(super) fn check_fleet_of(&mut self, slot: usize) {
        let node = &self.slots[slot].node;
        let is_mixed =
            node.fleet_tag() == Some(foreign_identity().tag()) || node.state(FOREIGN_TASK).is_some();
        if is_mixed && !self.human_errors.swapped.contains_key(&slot) {
            let what = format!("{} has taken the memory of another site", node.id());
            self.succession.broken = Some(("W2", what));
        }
    }

    /// Empties the folders of the other site when their time has come.
    ///
    /// If the only witness loses its folder and no robot that remembers the fleet is in reach, a new fleet begins (A5). The
    /// person then empties the folders of the robots that are kept out of it. If the only witness has an outdated folder,
    /// it waits for a person's decision (A4), and the person empties that folder.
    pub(in crate::sim) fn tend_swapped_folders(&mut self, observer: &mut dyn Observer) {
        self.agenda.enter(self.now + ROUND, SimEvent::TendFolders);
        let has_one_witness = self.config.witnesses.len() == 1;
        for slot in 0..self.slots.len() {
            let node = &self.slots[slot].node;
            let is_due = self
                .human_errors
                .swapped
                .get(&slot)
                .is_some_and(|until| *until <= self.now);
            let is_stranded = has_one_witness && matches!(node.kept_out(), Some(Outside::OtherFleet(_)));
            let (id, is_outdated) = (node.id(), node.kept_out() == Some(&Outside::Outdated));
            if !self.slots[slot].up || !(is_due || is_stranded || is_outdated) {
                continue;
            }
            if is_outdated {
                self.human_errors.forgetful.insert(id);
                *self.human_errors.counts.entry(CHOICE).or_default() += 1;
            }
            if is_stranded {
                *self.human_errors.counts.entry(RESCUE).or_default() += 1;
            }
            let (restart, memory) = (Some(Duration::from_secs(1)), false);
            self.befall(slot, Trouble::Crash { restart, memory }, observer);
            self.slots[slot].next_folder = None;
            self.human_errors.swapped.remove(&slot);
        }
    }
}

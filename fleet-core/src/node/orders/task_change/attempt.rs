//! One change of a task, at the witness that has taken it from people.

use alloc::sync::Arc;

use super::error::ChangeError;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::ledger::change::{ChangeMessage, Vote};
use crate::ledger::{TaskRecord, TaskState, Witness};
use crate::sorted::{SortedMap, SortedSet};
use crate::task::{Assurance, Task, TaskChange};
use crate::time::{Repeat, Time};

/// The changed task, or why there is none.
pub(super) type Outcome = Result<Arc<Task>, ChangeError>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Attempt {
    change: TaskChange,
    /// The latest record that a witness has told of. In the second phase, the changed one.
    record: TaskRecord,
    /// The epoch of the decision, and whether it is in its second phase.
    epoch: Epoch,
    is_storing: bool,
    /// A higher epoch that a witness has named.
    outbid: Option<Epoch>,
    /// The witnesses that have agreed in this phase.
    yes: SortedSet<NodeId>,
    /// The robots that are asked to give the task back: under which epoch they had it, and since when they are asked.
    asked: SortedMap<NodeId, (Epoch, Time)>,
    returned: SortedMap<NodeId, Epoch>,
    /// Whether a witness may have stored the change.
    has_written: bool,
    began: Time,
    repeat: Repeat,
}

impl Attempt {
    pub(super) const fn new(change: TaskChange, record: TaskRecord, now: Time) -> Self {
        Attempt {
            change,
            record,
            epoch: Epoch::ZERO,
            is_storing: false,
            outbid: Some(Epoch::ZERO),
            yes: SortedSet::new(),
            asked: SortedMap::new(),
            returned: SortedMap::new(),
            has_written: false,
            began: now,
            repeat: Repeat::at(now),
        }
    }

    pub(super) const fn change(&self) -> &TaskChange {
        &self.change
    }

    pub(super) const fn due(&self) -> Time {
        self.repeat.next()
    }

    /// Whether it has asked the witnesses.
    pub(super) fn is_started(&self) -> bool {
        self.epoch > Epoch::ZERO
    }

    fn task(&self) -> TaskId {
        self.record.task.id()
    }

    /// What people are told if the attempt ends for this reason.
    pub(super) fn failure(&self, why: ChangeError) -> Outcome {
        Err(if self.has_written {
            ChangeError::Unconfirmed
        } else {
            why
        })
    }

    /// Does not start yet, because `node` has not said that it knows changes.
    pub(super) fn wait_for(&mut self, node: NodeId, cx: &Context<'_>) -> Option<Outcome> {
        self.repeat = Repeat::at(cx.now.time + cx.config.retry);
        // By then, a node that has just failed counts as silent, and nobody waits for it.
        let patience = cx.config.suspicion.max(cx.config.heartbeat * 3) + cx.config.retry * 2;
        (self.began + patience <= cx.now.time).then_some(Err(ChangeError::EarlierBuild(node)))
    }

    /// Starts, gives up, or repeats what is not answered.
    pub(super) fn tick(&mut self, witness: &Witness, cx: &mut Context<'_>) -> Option<Outcome> {
        let (now, config, task) = (cx.now.time, cx.config, self.task());
        if !self.is_started() {
            self.began = now;
        }
        let mut asked = self.asked.iter();
        let silent = asked.find(|(_, (_, since))| *since + config.suspicion <= now && !self.is_storing);
        if let Some((robot, _)) = silent {
            return Some(self.failure(ChangeError::Silent(robot.robot())));
        }
        // After its restart, a witness waits a guard for the leases that it may have granted.
        if self.began + config.lease.guard() + config.suspicion <= now || !witness.has_quorum(now) {
            return Some(self.failure(ChangeError::NoMajority));
        }
        if let Some(known) = self.outbid.take() {
            let above = known.max(self.epoch).max(witness.highest_epoch(task));
            (self.epoch, self.is_storing) = (above.next(witness.boot(), witness.id()), false);
            self.yes.clear();
        }
        for (robot, (epoch, _)) in &self.asked {
            cx.out.send_change(*robot, &ChangeMessage::Return(task, *epoch));
        }
        self.ask_witnesses(cx);
        self.repeat = Repeat::at(now + config.retry);
        None
    }

    fn ask_witnesses(&self, cx: &mut Context<'_>) {
        let (edition, task, epoch) = (cx.config.edition, self.task(), self.epoch);
        let message = match self.is_storing {
            true => ChangeMessage::Store {
                edition,
                record: self.record.clone(),
            },
            false => ChangeMessage::Prepare {
                edition,
                task,
                epoch,
                returned: self
                    .returned
                    .iter()
                    .map(|(robot, epoch)| (*robot, *epoch))
                    .collect(),
            },
        };
        // In the first phase also those that have promised: they keep robots from the task while they are asked.
        let is_asked = |witness: &&NodeId| !(self.is_storing && self.yes.contains(witness));
        for witness in cx.config.quorum().all().iter().filter(is_asked) {
            cx.out.send_change(*witness, &message);
        }
    }

    pub(super) fn receive_return(&mut self, robot: NodeId, epoch: Epoch, cx: &mut Context<'_>) {
        if self.asked.get(&robot).is_some_and(|(asked, _)| *asked <= epoch) {
            self.asked.remove(&robot);
            let returned = self.returned.entry(robot).or_default();
            *returned = epoch.max(*returned);
            self.ask_witnesses(cx);
        }
    }

    pub(super) fn receive_begun(&self, robot: NodeId) -> Option<Outcome> {
        let is_asked = self.asked.contains_key(&robot);
        is_asked.then(|| self.failure(ChangeError::Begun(robot.robot())))
    }

    pub(super) fn receive_vote(
        &mut self,
        from: NodeId,
        epoch: Epoch,
        vote: Vote,
        cx: &mut Context<'_>,
    ) -> Option<Outcome> {
        match vote {
            _ if epoch != self.epoch || !self.is_started() => {}
            Vote::Promised(record) if !self.is_storing && record.task.id() == self.task() => {
                self.record.join(&record);
                self.yes.insert(from);
                // Its own promise keeps this witness from using the epoch for another change.
                if self.yes.contains(&epoch.issuer) && self.has_enough(cx) {
                    return self.store(cx).err().map(|error| self.failure(error));
                }
            }
            Vote::Stored if self.is_storing => {
                self.yes.insert(from);
                return self.has_enough(cx).then(|| Ok(self.record.task.clone()));
            }
            Vote::Granted(robots) if !self.is_storing => {
                for (robot, epoch) in robots.into_iter().take(cx.config.limits.batch) {
                    self.ask_robot(robot, epoch, cx);
                }
            }
            Vote::Stale(known) => self.outbid = self.outbid.max(Some(known)),
            Vote::Begun(robot) => return Some(self.failure(ChangeError::Begun(robot))),
            Vote::Ended => return Some(self.failure(ChangeError::Ended)),
            Vote::Promised(_) | Vote::Stored | Vote::Granted(_) => {}
        }
        None
    }

    fn ask_robot(&mut self, robot: NodeId, epoch: Epoch, cx: &mut Context<'_>) {
        let asked = self.asked.get(&robot).map(|(asked, _)| asked);
        let has_room = self.asked.len() + self.returned.len() <= cx.config.limits.robots * 2;
        if has_room && asked.max(self.returned.get(&robot)) < Some(&epoch) {
            self.asked.insert(robot, (epoch, cx.now.time));
            cx.out
                .send_change(robot, &ChangeMessage::Return(self.task(), epoch));
        }
    }

    fn has_enough(&self, cx: &Context<'_>) -> bool {
        let quorum = cx.config.quorum();
        match self.record.task.assurance() {
            Assurance::Exclusive => quorum.is_majority(|witness| self.yes.contains(&witness)),
            Assurance::BestEffort => quorum.all().iter().all(|witness| self.yes.contains(witness)),
        }
    }

    /// Begins the second phase.
    fn store(&mut self, cx: &mut Context<'_>) -> Result<(), ChangeError> {
        let task = self.change.applied_to(&self.record.task)?;
        self.record.task = Arc::new(task.with_revision(Some(self.epoch)));
        self.record.state = TaskState {
            epoch: self.epoch,
            failures: self.record.state.failures,
            ..TaskState::open()
        };
        (self.is_storing, self.has_written, self.outbid) = (true, true, None);
        self.yes.clear();
        self.asked.clear();
        self.ask_witnesses(cx);
        Ok(())
    }
}

//! The people who submit tasks and order things, at whatever witness is there.

use std::sync::Arc;
use std::time::Duration;

use super::happening::{Happening, Observer};
use super::mishap::Wish;
use super::submissions::Submission;
use super::world::{Sim, SimEvent};
use crate::coordinator::SubmitError;
use crate::ids::{NodeId, TaskId};
use crate::ledger::TaskRecord;
use crate::node::Node;
use crate::node::turn::Turn;
use crate::task::Task;

/// How long they wait for an acknowledgement before they submit again, elsewhere.
const PATIENCE: Duration = Duration::from_secs(2);
/// How often they submit after a predecessor that some witness does not know yet.
const TRIES: u32 = 20;

impl Sim {
    /// Submits a task now that is not in the setup. The `observer` learns if a witness
    /// [rejects](Happening::Rejected) it. A [pool](super::Arrivals::Pool) of tasks grows by one.
    pub fn add_task(&mut self, task: Task, observer: &mut dyn Observer) {
        self.coming.push_front((self.now, task));
        self.submit(observer);
    }

    pub(super) fn submit(&mut self, observer: &mut dyn Observer) {
        let Some((_, task)) = self.coming.pop_front() else {
            return;
        };
        let id = task.id();
        observer.observe(self.now, &Happening::Submitted(&Arc::new(task.clone())));
        self.live.insert(id);
        let (tries, taken) = (0, false);
        self.client.waiting.insert(id, Submission { task, tries, taken });
        self.submit_again(id, observer);
    }

    /// Submits a task at the next witness, unless it has been acknowledged meanwhile.
    pub(super) fn submit_again(&mut self, task: TaskId, observer: &mut dyn Observer) {
        let Some(submission) = self.client.waiting.get_mut(&task) else {
            return;
        };
        submission.tries += 1;
        let (content, tries, taken_before) = (submission.task.clone(), submission.tries, submission.taken);
        let witness = self.witnesses[(tries as usize - 1) % self.witnesses.len()];
        let taken = self.turn(witness, observer, |turn| turn.submit(content));
        let final_error = |error: &SubmitError| match error {
            SubmitError::NotReady => false,
            SubmitError::After(_) => self.witnesses.len() == 1 || tries > TRIES,
            _ => true,
        };
        match taken {
            Some(Err(error)) if final_error(&error) && !taken_before => {
                let error = error.to_string();
                observer.observe(self.now, &Happening::Rejected { task, error });
                self.client.waiting.remove(&task);
                self.ended(task);
            }
            taken if self.client.waiting.contains_key(&task) => {
                if let Some(submission) = self.client.waiting.get_mut(&task) {
                    submission.taken |= taken == Some(Ok(()));
                }
                self.agenda
                    .enter(self.now + PATIENCE, SimEvent::SubmitAgain(task));
            }
            _ => {}
        }
    }

    /// A task was to go on, or a robot to be back in service. If that is not so, because an order to the contrary was
    /// given on the other side of a partition, or the witness that took the order is gone with all that it knew, people
    /// say it again.
    pub(super) fn look_again(&mut self, what: Wish, observer: &mut dyn Observer) {
        let (holds, is_relevant) = match what {
            Wish::Pause(task, _) => {
                let is_paused = |record: &TaskRecord| record.task.id() == task && record.order.paused;
                (!self.records().any(is_paused), self.live.contains(&task))
            }
            Wish::Drain(robot, _) => {
                let drained = |node: &Node| node.drain_of(robot).is_some();
                (!self.nodes().any(drained), !self.is_over())
            }
            Wish::Cancel(_) | Wish::Reopen(_) | Wish::Strategy(_) => return,
        };
        if !holds {
            self.command(what, observer);
        } else if is_relevant {
            self.agenda.enter(self.now + PATIENCE, SimEvent::LookAgain(what));
        }
    }

    /// Makes calls at the witness `id` now, and returns their result. `None` if no such witness is up and awake.
    pub fn at_witness<R>(
        &mut self,
        id: NodeId,
        observer: &mut dyn Observer,
        calls: impl FnOnce(&mut Turn<'_>) -> R,
    ) -> Option<R> {
        let mut witnesses = self.witnesses.iter().copied();
        let witness = witnesses.find(|slot| self.slots[*slot].node.id() == id)?;
        self.turn(witness, observer, calls)
    }

    /// Gives an order now, as a [`Command`](super::Command) of the setup does. The `observer` learns when a witness
    /// [takes](Happening::Ordered) it.
    pub fn command(&mut self, what: Wish, observer: &mut dyn Observer) {
        for k in 0..self.witnesses.len() {
            let witness = self.witnesses[k];
            let taken = self.with(witness, observer, |node, now, travel| match what {
                Wish::Cancel(task) => node.turn(now, travel).cancel(task).is_ok(),
                Wish::Pause(task, paused) => node.turn(now, travel).pause(task, paused).is_ok(),
                Wish::Reopen(task) => node.turn(now, travel).reopen(task).is_ok_and(|reopened| reopened),
                Wish::Drain(robot, drain) => node.turn(now, travel).drain(robot, drain).is_ok(),
                Wish::Strategy(strategy) => {
                    node.set_strategy(now, strategy, travel);
                    true
                }
            });
            if taken == Some(true) {
                observer.observe(self.now, &Happening::Ordered(what));
                if matches!(what, Wish::Pause(_, false) | Wish::Drain(_, None)) {
                    self.agenda.enter(self.now + PATIENCE, SimEvent::LookAgain(what));
                }
                return;
            }
        }
        let insists = matches!(what, Wish::Cancel(task) | Wish::Pause(task, false) if self.live.contains(&task))
            || matches!(what, Wish::Drain(_, None) | Wish::Strategy(_));
        if insists {
            self.agenda.enter(self.now + PATIENCE, SimEvent::Command(what));
        }
    }
}

//! What the robot tells the witnesses of its commitments, and what it learns from their answers.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Commitments, Own};
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::ledger::Commitment;
use crate::ledger::commitment::{CommitmentMessage, KIND};
use crate::message::Heard;
use crate::node::robot::news::FinalNews;
use crate::node::robot::tasks::{Held, Tasks};
use crate::output::Event;
use crate::quorum::Quorum;
use crate::record::TaskRecord;
use crate::task::{Assurance, Task};
use crate::time::{Repeat, Time};
use crate::transport::{Class, Destination};

impl Commitments {
    /// Sends what no majority has stored. While a commitment waits, the robot also asks what has become of it.
    pub(in crate::node::robot) fn send(&mut self, tasks: &Tasks, news: &FinalNews, cx: &mut Context<'_>) {
        if !self.next_send.has_come(cx.now.time) {
            return;
        }
        let told = || self.own.iter().filter(|own| own.is_shared && !own.is_noted);
        let (is_stored, waits) = (self.is_stored(tasks.quorum()), told().any(Own::waits));
        if told().next().is_none() || (is_stored && !waits) {
            self.next_send = Repeat::at(Time::NEVER);
            return;
        }
        let lacking = told().filter(|own| own.waits() && own.task.is_none() && !own.commitment.is_released);
        let unstored = told()
            .filter_map(|own| own.commitment.task())
            .filter(|_| !is_stored);
        let message = CommitmentMessage::Store {
            results: news.latest_results(unstored, cx.config.limits.message() / 2),
            boot: self.boot,
            ask: self.ask,
            commitments: told().map(|own| own.commitment.clone()).collect(),
            lacks: lacking.filter_map(|own| own.commitment.task()).collect(),
        };
        let is_urgent = !is_stored && told().any(|own| own.is_held);
        let pause = match is_urgent {
            true => cx.config.retry,
            false => cx.config.heartbeat,
        };
        self.next_send = Repeat::at(cx.now.time + pause);
        for witness in tasks.quorum().all() {
            cx.out
                .send_extension(Destination::Node(*witness), Class::Control, KIND, &message);
        }
    }

    /// Learns from the answer to a heartbeat whether the witness keeps commitments. One that does names each claimed
    /// task that needs a commitment among the news that it has noted, with an epoch that no owner has.
    pub(in crate::node::robot) fn see_build(
        &mut self,
        from: NodeId,
        heard: &Heard,
        tasks: &Tasks,
        cx: &mut Context<'_>,
    ) {
        let is_granted = |held: &&Held| {
            let lease = tasks.claimant().get(held.id());
            Commitment::is_needed_for(held.task())
                && lease.is_some_and(|lease| lease.since() <= heard.ask)
                && heard.refused.iter().all(|(task, ..)| *task != held.id())
        };
        if tasks.iter().any(|held| is_granted(&held)) {
            let was_stored = self.is_stored(tasks.quorum());
            if heard.noted.iter().any(|(_, epoch)| *epoch == Epoch::ZERO) {
                self.earlier.remove(&from);
            } else {
                self.earlier.insert(from);
            }
            self.report_if_stored(was_stored, tasks.quorum(), cx);
        }
    }

    fn report_if_stored(&self, was_stored: bool, quorum: &Quorum, cx: &mut Context<'_>) {
        if !was_stored && self.is_stored(quorum) {
            let waits = |own: &&Own| own.is_held && own.commitment.report.work.is_some();
            for task in self
                .own
                .iter()
                .filter(waits)
                .filter_map(|own| own.commitment.task())
            {
                cx.out.event(Event::Committed(task));
            }
        }
    }

    /// Takes what a witness has stored. Returns the tasks that the robot claims and must not go on with.
    pub(in crate::node::robot) fn take_stored(
        &mut self,
        from: NodeId,
        (boot, ask): (u32, u32),
        commitments: &[Commitment],
        quorum: &Quorum,
        cx: &mut Context<'_>,
    ) -> Vec<TaskId> {
        for other in commitments.iter().take(Commitment::PER_ROBOT) {
            if let Some(index) = self.join(other) {
                self.save(index, cx);
            } else if let Some(own) = self.own.iter_mut().find(|own| own.commitment.key == other.key)
                && !other.is_over()
                && (own.is_noted || ask == 0)
            {
                // That witness is behind, or does not know that this process has the commitment.
                own.is_noted = false;
                self.ask_anew();
            }
        }
        self.clear_taken_over(cx);
        if (boot, ask) == (self.boot, self.ask) {
            let was_stored = self.is_stored(quorum);
            self.stored_by.insert(from);
            let is_stored = self.is_stored(quorum);
            for own in &mut self.own {
                let waits_for_nobody = |task: &Arc<Task>| task.assurance() == Assurance::BestEffort;
                own.is_confirmed |= is_stored || own.task.as_ref().is_some_and(waits_for_nobody);
                own.is_noted |= is_stored && own.is_over();
            }
            self.report_if_stored(was_stored, quorum, cx);
        }
        let is_outdated =
            |own: &&Own| own.is_held && (own.commitment.is_cleared || own.is_in_doubt() || !own.is_confirmed);
        let outdated = self.own.iter().filter(is_outdated);
        outdated.filter_map(|own| own.commitment.task()).collect()
    }

    pub(in crate::node::robot) fn take_content(&mut self, record: &TaskRecord) {
        if record.task.lacks_actions() {
            return;
        }
        let is_of_task = |own: &&mut Own| own.commitment.task() == Some(record.task.id());
        for own in self.own.iter_mut().filter(is_of_task) {
            own.task.get_or_insert_with(|| record.task.clone());
            own.barrier = own.barrier.max(record.state.epoch);
        }
    }
}

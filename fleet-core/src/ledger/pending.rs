//! Changes of records, and pending quorums: a majority has yet to store that a task was submitted, or that it has ended.

use alloc::vec::Vec;

use super::ruling::Ruling;
use super::store::{Known, Ledger};
use super::{Effect, Entry, Witness};
use crate::epoch::Epoch;
use crate::ids::{NodeId, TaskId};
use crate::message::Between;
use crate::record::{Phase, TaskRecord};
use crate::sorted::SortedSet;
use crate::task::OnLoss;
use crate::time::Time;

/// An acceptance or an end that a majority has yet to store.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct PendingQuorum {
    about: (Epoch, Phase),
    /// Who is known to have it, besides this witness.
    agree: SortedSet<NodeId>,
    /// Who is known to know that a majority has it.
    firm: SortedSet<NodeId>,
    pub(super) next: Time,
    tries: u32,
}

impl Witness {
    /// Sees to all that a majority must get to know.
    pub(super) fn stir_all(&mut self, now: Time) {
        let live = self.ledger.iter().filter(|(_, known)| known.ended.is_none());
        let live: Vec<TaskId> = live.map(|(task, _)| task).collect();
        live.into_iter().for_each(|task| self.stir(task, now, false));
    }

    /// If a majority must get to know how `task` stands, sees to it; at once if `mine`, otherwise after those who
    /// come before this witness had time to.
    pub(super) fn stir(&mut self, task: TaskId, now: Time, mine: bool) {
        if !self.is_ready() {
            return;
        }
        let Some(state) = self.ledger.get(task).map(|known| &known.record.state) else {
            return;
        };
        let open = !state.is_accepted() || (state.phase.is_terminal() && !state.settled);
        if !open {
            self.pending.remove(&task);
            return;
        }
        let about = (state.epoch, state.phase.clone());
        if self
            .pending
            .get(&task)
            .is_none_or(|pending| pending.about != about)
        {
            let rank = if mine {
                0
            } else {
                self.peers.rank(self.me, &self.rules, now)
            };
            let next = now + self.rules.retry * rank;
            let pending = PendingQuorum {
                about,
                agree: SortedSet::new(),
                firm: SortedSet::new(),
                next,
                tries: 0,
            };
            self.pending.insert(task, pending);
            self.conclude(task, now);
            self.repeat(task, now); // a first attempt calls for no decision
        }
    }

    /// Tells the others again what a majority must get to know, if it is time to. Returns the end that has to be decided
    /// anew, after several attempts in vain.
    pub(super) fn repeat(&mut self, task: TaskId, now: Time) -> Option<Phase> {
        let retry = self.rules.retry;
        let pending = self
            .pending
            .get_mut(&task)
            .filter(|pending| pending.next <= now)?;
        let tries = pending.tries;
        (pending.next, pending.tries) = (now + retry * (1 << tries.min(3)), tries + 1);
        let (agree, phase) = (pending.agree.clone(), pending.about.1.clone());
        let known = self.ledger.get(task)?;
        let message = Between::Records {
            records: alloc::vec![known.record.clone()],
            scope: None,
            echo: true,
        };
        let is_contested = self.is_contested(task);
        for peer in self.peers.ids() {
            if is_contested || !agree.contains(&peer) {
                self.send(peer, message.clone());
            }
            if is_contested {
                self.send(peer, self.digest(peer, 0, self.sums_of_vote(task)));
            }
        }
        // Some have promised not to take this end any more: it takes a new decision.
        (tries >= 3 && phase.is_terminal()).then_some(phase)
    }

    /// `from` has this record.
    pub(super) fn agrees(&mut self, from: NodeId, theirs: &TaskRecord, now: Time) {
        let task = theirs.task.id();
        let Some(pending) = self.pending.get_mut(&task) else {
            return;
        };
        let Some(mine) = self.ledger.get(task).map(|known| &known.record) else {
            return;
        };
        let firm = theirs.state.settled || (theirs.state.is_accepted() && !mine.state.is_accepted());
        let same = (theirs.state.epoch, &theirs.state.phase) == (mine.state.epoch, &mine.state.phase);
        if mine.is_of_same_task(theirs) && (firm || same) {
            pending.agree.insert(from);
            if firm {
                pending.firm.insert(from);
            }
            self.conclude(task, now);
        }
    }

    /// `from` has lost its memory, and with it the tasks that are not accepted yet.
    pub(super) fn drop_agreements(&mut self, from: NodeId) {
        for pending in self.pending.values_mut() {
            if pending.about.1 == Phase::Submitted {
                pending.agree.remove(&from);
            }
        }
    }

    /// Nothing that `from` has stored counts any more.
    pub(super) fn drop_all_agreements(&mut self, from: NodeId) {
        for pending in self.pending.values_mut() {
            pending.agree.remove(&from);
        }
    }

    /// Stores `record` in place of another content, unless that is accepted.
    pub(super) fn change_vote(&mut self, record: &TaskRecord, now: Time) {
        let task = record.task.id();
        if self
            .own_vote(task)
            .is_some_and(|mine| !mine.is_of_same_task(record))
        {
            self.change(task, now, |mine| {
                mine.clone_from(record);
                true
            });
        }
    }

    /// If a majority has it, it is so.
    fn conclude(&mut self, task: TaskId, now: Time) {
        let Some(pending) = self.pending.get(&task) else {
            return;
        };
        let has = |node: NodeId| node == self.me || pending.agree.contains(&node);
        if !self.rules.panel.is_majority(has) {
            return;
        }
        let pending = pending.clone();
        self.pending.remove(&task);
        self.change(task, now, |record| {
            if record.state.phase.is_terminal() {
                record.state.settled = true;
            } else {
                record.state.phase = Phase::Open;
            }
            true
        });
        if pending.tries > 0 {
            self.announce_outcome(task, &pending);
        }
    }

    /// Tells those who do not know yet that a majority has it.
    fn announce_outcome(&mut self, task: TaskId, pending: &PendingQuorum) {
        let Some(record) = self.ledger.get(task).map(|known| known.record.clone()) else {
            return;
        };
        let peers = self.peers.ids().into_iter();
        for peer in peers.filter(|peer| !pending.firm.contains(peer)) {
            // A witness that gets only the end of an unknown task keeps a tombstone, and never asks for the content.
            let message = if record.state.settled && pending.agree.contains(&peer) {
                Between::Ended(alloc::vec![(task, record.state.clone())])
            } else {
                Between::Records {
                    records: alloc::vec![record.clone()],
                    scope: None,
                    echo: false,
                }
            };
            self.send(peer, message);
        }
    }

    /// Tells all others how a task stands; not without memory, for they take it for consent.
    pub(super) fn push(&mut self, task: TaskId, echo: bool) {
        if let Some(Known { record, .. }) = self.ledger.get(task).filter(|_| self.is_ready()) {
            let records = alloc::vec![record.clone()];
            self.send_all(&Between::Records {
                records,
                scope: None,
                echo,
            });
        }
    }

    /// Changes a record, writes it down and tells of it. A majority may then have to store it.
    pub(super) fn change(&mut self, task: TaskId, now: Time, change: impl FnOnce(&mut TaskRecord) -> bool) {
        let record = |ledger: &Ledger| ledger.get(task).map(|known| known.record.clone());
        let Some(before) = record(&self.ledger) else {
            return;
        };
        if !self.ledger.change(task, now, change) {
            return;
        }
        let Some(record) = record(&self.ledger) else {
            return;
        };
        let (after, order) = (record.state.clone(), record.order);
        let (other_content, ordered) = (before.task != record.task, before.order != order);
        let is_revised = before.task.revision() != record.task.revision();
        let is_displaced = other_content && !before.is_of_same_task(&record);
        let before = before.state;
        if is_displaced {
            self.pending.remove(&task); // those who have agreed have the former content
        }
        if let Some(contest) = self.contests.get_mut(&task).filter(|_| after.is_accepted()) {
            contest.clear();
        }
        if other_content {
            self.store(Entry::Record(record));
            self.miss_actions(task);
        } else if !after.phase.is_owned() || before == after || record.task.on_loss() == OnLoss::Ask {
            // Who owns it, and how far they are, robots go on saying. That must survive a restart only if the task waits
            // for a robot that is lost.
            let state = after.clone();
            self.store(Entry::State { task, state, order });
        }
        if let Phase::Running(stops) = after.phase {
            self.note_progress(task, stops);
        }
        if before != after || is_displaced {
            if after.settled {
                self.note_end(task, now);
            }
            if after.epoch > before.epoch {
                self.outdated(task);
            }
            self.changed(task, (!is_displaced).then_some(before), after);
            self.stir(task, now, false);
        }
        if is_revised || is_displaced {
            // The reason to fail may have been the old deadline.
            let fails = |ruling: &Ruling| matches!(ruling.proposal, Phase::Failed(_));
            self.rulings
                .retain(|other, ruling| *other != task || !fails(ruling));
        }
        if ordered || is_revised {
            self.emit(Effect::Ordered(task));
        }
    }

    /// Others have gone on: that the task is open need not be decided any more.
    fn outdated(&mut self, task: TaskId) {
        if self
            .rulings
            .get(&task)
            .is_some_and(|ruling| !ruling.proposal.is_terminal())
        {
            self.rulings.remove(&task);
        }
    }
}

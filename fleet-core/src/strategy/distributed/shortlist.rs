//! A node in a large fleet: it knows the tasks of its shortlist, and talks only to its rivals.
//!
//! The leading witness draws up the shortlists. While a node has one, it sends nothing to all its neighbours. If no
//! witness sends one for a while, the node goes back to its neighbours, and shares with them the tasks that it knows.

use alloc::vec;
use alloc::vec::Vec;

use super::{Board, Distributed, Heard, Neighbours};
use crate::context::Context;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::fingerprint;
use crate::message::{Compare, Message, Posting, Scope, Sign};
use crate::sorted::{SortedMap, SortedSet};
use crate::time::{Repeat, Time};
use crate::transport::Class;

/// During its first signs, the shortlist of a node in a large fleet is probably on the way.
const FIRST_SIGNS: u32 = 8;
/// A robot sends each change of its bundle this many times. No neighbour forwards it, and a rival that misses it claims
/// the wrong task before the next heartbeat.
const SENDS: u32 = 3;

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Shortlist {
    /// The witness that sends it, and when that witness was heard last.
    from: NodeId,
    heard: Time,
    tasks: SortedSet<TaskId>,
    /// The digest of the list here, and the latest one that the witness named.
    digest: u64,
    expected: u64,
    /// When to ask for what is still missing then.
    next_question: Option<Repeat>,
    rivals: Vec<NodeId>,
    /// When the bundle of each other robot was heard last.
    bundles: SortedMap<RobotId, Time>,
    /// The version of the own bundle that the rivals were sent last, and at the last heartbeat.
    told: u32,
    repeated: u32,
    /// How often the last change is still to be sent.
    sends: u32,
}

impl Shortlist {
    pub(super) fn has(&self, task: TaskId) -> bool {
        self.tasks.contains(&task)
    }

    /// Notes that `robot` has sent its bundle.
    pub(super) fn receive_bundle(&mut self, robot: RobotId, now: Time) {
        self.bundles.insert(robot, now);
    }

    fn ask_by(&mut self, at: Time) {
        self.next_question.get_or_insert(Repeat::at(at)).bring_forward(at);
    }
}

/// Asks `witness` for those of `tasks` that are known by name only. Returns whether there are any.
fn ask_for_content(board: &Board, witness: NodeId, tasks: &SortedSet<TaskId>, cx: &mut Context<'_>) -> bool {
    let nameless = board.nameless(tasks.iter().copied());
    for tasks in nameless.chunks(cx.config.limits.batch) {
        cx.out.send(
            witness,
            Class::Control,
            Message::Compare(Compare::Content(tasks.to_vec())),
        );
    }
    !nameless.is_empty()
}

impl Distributed {
    /// Whether this node has just begun in a large fleet. Until its shortlist comes, it neither bids nor tells of tasks.
    pub(super) fn awaits_shortlist(&self, cx: &Context<'_>) -> bool {
        let robots = self
            .neighbours
            .nodes()
            .len()
            .saturating_sub(cx.config.witnesses.len());
        self.all_choose && self.number <= FIRST_SIGNS && robots > cx.config.limits.invited
    }

    /// Returns the shortlist to update, unless `from` is not to be listened to. Of two witnesses that both take
    /// themselves for the leader, all nodes listen to the first of the settings.
    fn listen_to(&mut self, from: NodeId, cx: &Context<'_>) -> Option<&mut Shortlist> {
        let now = cx.now.time;
        let has_better = |list: &Shortlist| {
            cx.config.ranks_before(list.from, from) && list.heard + cx.config.suspicion > now
        };
        if !cx.config.is_witness(from) || self.shortlist.as_ref().is_some_and(has_better) {
            return None;
        }
        if self.shortlist.is_none() {
            self.leave_neighbours();
            self.agenda.stir(cx);
        }
        let list = self.shortlist.get_or_insert_default();
        (list.from, list.heard) = (from, now);
        Some(list)
    }

    fn leave_neighbours(&mut self) {
        if let Some(cells) = &mut self.cells {
            cells.leave();
        }
        self.neighbours = Neighbours::new(self.me);
        self.neighbours_changed();
        self.consensus.retain(|_| false);
        self.agenda.look_at_all(&self.board);
    }

    /// Takes the digest of the shortlist, and the rivals.
    pub(super) fn take_rivals(&mut self, from: NodeId, sign: Sign, cx: &mut Context<'_>) {
        if self.shortlist.is_none() {
            self.take_shortlist(from, &[], cx);
        }
        let Some(list) = self.listen_to(from, cx) else {
            return;
        };
        let mut rivals = sign.near.unwrap_or_default();
        rivals.truncate(cx.config.limits.robots);
        let mut new = rivals.clone();
        new.retain(|rival| !list.rivals.contains(rival));
        (list.expected, list.rivals) = (sign.digests.1, rivals);
        if list.expected != list.digest {
            // The list itself may be just behind its digest.
            list.ask_by(cx.now.time + cx.config.retry);
            self.agenda.stir(cx);
        }
        if self.consensus.choices().next().is_some() {
            self.send_bundle(&new, 0, cx);
        }
    }

    /// Takes a whole shortlist. A robot forgets all other tasks; a witness keeps them, because robots ask it.
    pub(super) fn take_shortlist(&mut self, from: NodeId, postings: &[Posting], cx: &mut Context<'_>) {
        let (now, limit) = (cx.now.time, cx.config.limits.tasks);
        let Some(list) = self.listen_to(from, cx) else {
            return;
        };
        let tasks: SortedSet<TaskId> = postings.iter().map(|posting| posting.task).collect();
        let before = core::mem::replace(&mut list.tasks, tasks.clone());
        list.digest = postings.iter().map(fingerprint).fold(0, u64::wrapping_add);
        list.ask_by(now + cx.config.retry);
        self.agenda.look_at(before.symmetric_difference(&tasks).copied());
        let is_witness = cx.config.is_witness(self.me);
        if !is_witness {
            self.agenda.look_at(self.board.keep_only(&tasks));
        }
        for posting in postings {
            let heard = match is_witness {
                true => self.board.join(posting, now, limit),
                false => self.board.replace(posting, now, limit),
            };
            if heard == Heard::New {
                self.agenda.look_anew(posting.task, &self.board);
            }
        }
        ask_for_content(&self.board, from, &tasks, cx);
        self.agenda.stir(cx);
    }

    /// Takes the content of listed tasks. How they stand, only the shortlist says.
    pub(super) fn take_contents(&mut self, postings: Vec<Posting>, cx: &Context<'_>) {
        for Posting { task, content, .. } in postings {
            let Some(known) = self.board.posting(task, false) else {
                continue;
            };
            let whole = Posting { content, ..known };
            if self.board.join(&whole, cx.now.time, cx.config.limits.tasks) == Heard::New {
                self.agenda.look_anew(task, &self.board);
                self.agenda.stir(cx);
            }
        }
    }

    /// Asks the witness for a list that was lost, and for the content of new tasks, until all is here.
    pub(super) fn ask_for_missing(&mut self, cx: &mut Context<'_>) {
        let now = cx.now.time;
        let Some(list) = &mut self.shortlist else { return };
        if list.next_question.is_some_and(|next| next.has_come(now)) {
            let (from, is_lost) = (list.from, list.expected != list.digest);
            if is_lost {
                cx.out
                    .send(from, Class::Control, Message::Compare(Compare::shortlist()));
            }
            let waits = ask_for_content(&self.board, from, &list.tasks, cx) || is_lost;
            list.next_question = waits.then(|| Repeat::at(now + cx.config.retry));
        }
        self.agenda
            .think_by(list.next_question.map_or(Time::NEVER, Repeat::next));
    }

    /// Answers a neighbour without a shortlist: it hears no leader, or runs an earlier build. The answer tells it that
    /// this node is there. The digest of a witness also makes it ask for the tasks that it lacks.
    pub(super) fn answer_sign(&mut self, to: NodeId, theirs: &Sign, cx: &mut Context<'_>) {
        // An answer names only its sender. It is not answered, or two nodes with shortlists could go on for ever.
        if theirs.number <= FIRST_SIGNS || theirs.near.as_deref() == Some(&[to]) {
            return;
        }
        self.number += 1;
        let tasks = match cx.config.is_witness(self.me) {
            true => self.board.sum(Scope::ALL),
            false => theirs.digests.1,
        };
        let sign = Sign {
            boot: self.boot,
            number: self.number,
            digests: (theirs.digests.0, tasks),
            reach: theirs.reach,
            near: Some(vec![self.me]),
            others: Vec::new(),
        };
        cx.out.send(to, Class::State, Message::Sign(sign));
    }

    /// Gives up a shortlist that no witness has renewed, once another leader would have been heard.
    pub(super) fn forget_old_shortlist(&mut self, cx: &Context<'_>) {
        let patience = cx.config.suspicion + cx.config.commit;
        let is_old = |list: &mut Shortlist| list.heard + patience <= cx.now.time;
        if self.shortlist.take_if(is_old).is_some() {
            self.consensus.retain(|_| false);
            self.named = None;
            self.agenda.look_at_all(&self.board);
        }
    }

    /// At each heartbeat: repeats the own bundle while it matters, and forgets bundles that are not repeated.
    pub(super) fn renew_bundles(&mut self, cx: &mut Context<'_>) {
        let Some(list) = &mut self.shortlist else { return };
        list.bundles
            .retain(|_, heard| *heard + cx.config.suspicion > cx.now.time);
        self.consensus.retain(|robot| list.bundles.contains_key(&robot));
        let base = core::mem::replace(&mut list.repeated, list.told);
        if base < list.told || self.consensus.choices().next().is_some() {
            let rivals = list.rivals.clone();
            self.send_bundle(&rivals, base, cx);
        }
    }

    /// Sends the rivals what has changed in the own bundle.
    pub(super) fn send_to_rivals(&mut self, cx: &mut Context<'_>) {
        let (Some(list), Some(bundle)) = (&mut self.shortlist, self.consensus.bundle(self.me.robot())) else {
            return;
        };
        if core::mem::replace(&mut list.told, bundle.version()) < list.told {
            list.sends = SENDS;
        }
        if list.sends > 0 {
            list.sends -= 1;
            // All changes since the last heartbeat, so that a rival can follow though it has missed one.
            let (rivals, base) = (list.rivals.clone(), list.repeated);
            self.send_bundle(&rivals, base, cx);
            self.agenda.stir(cx);
        }
    }

    fn send_bundle(&self, to: &[NodeId], base: u32, cx: &mut Context<'_>) {
        if let Some(news) = self.consensus.news(self.me.robot(), base) {
            cx.out.send_each(to, Class::Control, Message::Bundles(vec![news]));
        }
    }
}

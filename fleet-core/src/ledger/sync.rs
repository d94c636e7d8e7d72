//! Witnesses among themselves: signs of life, who leads, catching up.
//!
//! Each sign of life carries a digest of all records that are not settled. Where two digests differ, the witnesses
//! compare ever smaller parts, and exchange only the records that differ. They do not compare tasks that have ended,
//! because each witness forgets them in its own time. Each numbers its tasks in the order in which they were settled
//! there. A witness that was away asks for those after the last number that it read.

use alloc::vec::Vec;

use super::Witness;
use super::statement::Statement;
use crate::features::Features;
use crate::ids::{NodeId, TaskId};
use crate::message::{Between, Digest, Scope};
use crate::quorum::Quorum;
use crate::record::{TaskRecord, TaskState};
use crate::sorted::SortedSet;
use crate::time::Time;

impl Witness {
    /// The link to `node`, if that is a witness, has ended: it counts as silent until it is heard.
    pub(crate) fn link_down(&mut self, node: NodeId) {
        self.peers.link_down(node);
    }

    /// Lets `excuse` move the time at which each other witness was last heard.
    pub(crate) fn excuse(&mut self, excuse: &dyn Fn(&mut Time)) {
        self.peers.excuse(excuse);
    }

    /// Returns whether this witness leads. Of the witnesses that have their memory and seem to be up, the one that the
    /// fewest robots fail to reach leads. A slow disk, and then the order in the settings, breaks ties. Only a
    /// [`Node`](crate::Node) counts robots.
    ///
    /// Two witnesses may lead for a moment, or on the two sides of a partition. That costs messages and nothing else.
    pub fn leads(&self, now: Time) -> bool {
        self.may_lead(now) && self.has_vote() && self.peers.rank(self.me, &self.rules, now) == 0
    }

    /// A majority that is there and does not answer has left this witness behind, or is about to answer.
    fn may_lead(&self, now: Time) -> bool {
        self.is_ready() && (self.is_current() || !self.has_quorum(now))
    }

    /// Returns the witness that leads, as far as this one knows.
    pub fn leader(&self, now: Time) -> Option<NodeId> {
        let leads = |witness: &NodeId| match *witness == self.me {
            true => self.may_lead(now),
            false => self.peers.is_there(*witness, &self.rules, now),
        };
        let candidates = self.rules.panel.all().iter().copied().filter(leads);
        candidates.min_by_key(|witness| self.peers.lead_order(*witness, &self.rules))
    }

    /// Returns whether another witness has shown that it lacks `feature`, when it was last heard.
    pub(crate) fn one_lacks(&self, feature: Features) -> bool {
        self.peers.lacking(feature).next().is_some()
    }

    /// The same, of the witnesses that seem to be up.
    pub(crate) fn one_there_lacks(&self, feature: Features, now: Time) -> bool {
        let mut lacking = self.peers.lacking(feature);
        lacking.any(|witness| self.peers.is_there(witness, &self.rules, now))
    }

    /// Returns whether a [`tick`](Self::tick) at `now` sends a sign of life.
    pub(crate) fn is_sign_due(&self, now: Time) -> bool {
        self.peers.next_beat().is_some_and(|at| at <= now)
    }

    /// Sets what the next signs of life state.
    pub(crate) fn state(&mut self, mut statement: Statement, now: Time) {
        // An earlier build goes by the settings alone. If it were next, nobody would take the lead over.
        if self.one_there_lacks(Features::REACH, now) {
            statement.handicap = 0;
        }
        self.peers.statement = Some(statement);
    }

    /// Returns whether a majority of the witnesses seems to be up, this one included.
    pub fn has_quorum(&self, now: Time) -> bool {
        self.rules
            .panel
            .is_majority(|node| node == self.me || self.peers.is_there(node, &self.rules, now))
    }

    /// Like [`has_quorum`](Self::has_quorum), but a witness counts only once it has said that it has its memory.
    pub(crate) fn has_proven_quorum(&self, now: Time) -> bool {
        let is_there = |node| self.peers.said_ready(node) && self.peers.is_there(node, &self.rules, now);
        self.is_ready()
            && self
                .rules
                .panel
                .is_majority(|node| node == self.me || is_there(node))
    }

    /// Returns the other witnesses.
    pub fn others(&self) -> Vec<NodeId> {
        self.peers.ids()
    }

    /// Returns the other witnesses that seem to be down, or do not have their memory back.
    pub fn silent(&self, now: Time) -> Vec<NodeId> {
        let others = self.peers.ids().into_iter();
        others
            .filter(|witness| !self.peers.is_there(*witness, &self.rules, now))
            .collect()
    }

    /// Replaces the set of witnesses. What this witness has promised stays promised.
    pub fn change_quorum(&mut self, quorum: Quorum, now: Time) {
        self.begin(now);
        // In the editions that this witness has missed, another one may have left and come back without its memory.
        let is_next = quorum.edition().checked_sub(1) == Some(self.rules.panel.edition());
        for witness in self.peers.ids() {
            if !is_next || quorum.seat(witness).is_none() {
                self.drop_all_agreements(witness);
                self.rulings
                    .values_mut()
                    .for_each(|ruling| ruling.drop_vote(witness));
            }
        }
        // The fleet has worked, so a first witness that gets a seat again must learn as any other does.
        self.founders.clear();
        self.rules.panel = quorum;
        self.peers.change(self.me, &self.rules, now, self.is_current());
        self.contests.values_mut().for_each(|contest| contest.clear());
        self.changed_at = now;
    }

    /// Returns whether the successors may replace the present witnesses. No lease may run that the present ones granted
    /// alone, and a majority of the successors must know all that the present ones know.
    pub fn can_complete_change(&self, now: Time) -> bool {
        let edition = self.rules.panel.edition();
        let guard = self.rules.lease.guard();
        let since = |node: NodeId| self.peers.has_edition_since(node, edition);
        let settled = |node: NodeId| match node == self.me {
            true => now >= self.changed_at + guard,
            false => since(node).is_some_and(|since| now >= since + guard),
        };
        let ready = |node: NodeId| match node == self.me {
            true => self.is_ready(),
            false => since(node).is_some() && self.peers.said_ready(node),
        };
        let quorum = &self.rules.panel;
        quorum.is_majority_of_present(settled) && quorum.is_majority_of_successors(ready)
    }

    fn sums_of_sign(&self) -> Vec<(Scope, u64)> {
        let mut sums = alloc::vec![(Scope::ALL, self.ledger.sum(Scope::ALL))];
        sums.extend(self.peers.statement.map(Statement::as_sum));
        sums
    }

    /// Tells an observer what it asks for, and takes nothing over from it.
    pub(crate) fn answer_observer(&mut self, from: NodeId, message: Between) {
        match message {
            Between::Digest(sign) if sign.number > 0 => {
                let mut answer = self.digest(from, sign.number, self.sums_of_sign());
                if let Between::Digest(own) = &mut answer {
                    own.echo = (sign.boot, sign.number);
                }
                self.send(from, answer);
            }
            _ if !self.is_ready() => {}
            Between::Digest(digest) => self.look_into(from, &digest.sums),
            Between::Records {
                records,
                scope,
                echo: true,
            } => {
                let told = records.iter().take(self.rules.batch);
                let known: SortedSet<TaskId> = told.map(|record| record.task.id()).collect();
                self.answer(from, known.iter().copied(), &known, scope);
            }
            Between::Ask(tasks) => self.on_ask(from, &tasks),
            Between::Since { boot, from: number } if boot == self.boot => self.on_since(from, number),
            _ => {}
        }
    }

    pub(super) fn beat(&mut self, now: Time) {
        let (number, sums) = (self.peers.beat(now), self.sums_of_sign());
        for peer in self.peers.ids() {
            let digest = self.digest(peer, number, sums.clone());
            self.send(peer, digest);
        }
    }

    /// Asks the other witnesses about `task`, again and again until this witness knows how it stands. Comparing records
    /// does not tell, because it leaves out tasks that have ended.
    pub fn ask_for(&mut self, task: TaskId) {
        if self.is_missing(task) {
            self.missing.insert(task);
        }
    }

    fn is_missing(&self, task: TaskId) -> bool {
        self.ledger.state(task).is_none() || self.ledger.lacks_actions(task)
    }

    pub(super) fn ask_for_missing(&mut self) {
        let mut missing = core::mem::take(&mut self.missing);
        missing.retain(|task| self.is_missing(*task));
        self.missing = missing;
        let tasks: Vec<TaskId> = self.missing.iter().copied().take(self.rules.batch).collect();
        if !tasks.is_empty() {
            self.send_all(&Between::Ask(tasks));
        }
    }

    pub(super) fn on_ask(&mut self, from: NodeId, tasks: &[TaskId]) {
        if !self.is_ready() {
            return; // what it says would be taken for consent
        }
        let (mut records, mut ended) = (Vec::new(), Vec::new());
        for task in tasks.iter().take(self.rules.batch) {
            match self.ledger.get(*task) {
                Some(known) => records.push(known.record.clone()),
                None => ended.extend(self.ledger.state(*task).map(|state| (*task, state.clone()))),
            }
        }
        self.send_records(from, records, None, false);
        if !ended.is_empty() {
            self.send(from, Between::Ended(ended));
        }
    }

    /// More tasks have ended with `from` than this witness has heard of.
    fn see_ended(&mut self, from: NodeId, digest: &Digest) {
        let same = digest.ended.1 == self.ledger.ended();
        let boot = digest.boot;
        let Some(number) = self.peers.read_so_far(from, boot) else {
            return;
        };
        if same {
            self.peers.have_read(from, boot, digest.ended.0);
        } else if number < digest.ended.0 {
            self.send(from, Between::Since { boot, from: number });
        }
    }

    pub(super) fn on_since(&mut self, to: NodeId, from: u32) {
        let is_behind = from < self.log_from;
        let from = from.max(self.log_from);
        let skip = (from - self.log_from) as usize;
        let tasks: Vec<TaskId> = self
            .log
            .iter()
            .skip(skip)
            .take(16 * self.rules.batch)
            .copied()
            .collect();
        let boot = self.boot;
        if !tasks.is_empty() || is_behind {
            self.send(to, Between::Settled { boot, from, tasks });
        }
    }

    pub(super) fn on_settled(&mut self, from: NodeId, boot: u32, number: u32, tasks: &[TaskId]) {
        let ended = |task: &TaskId| self.ledger.state(*task).is_some_and(|state| state.settled);
        let new: Vec<TaskId> = tasks.iter().filter(|task| !ended(task)).copied().collect();
        for part in new.chunks(self.rules.batch) {
            self.send(from, Between::Ask(part.to_vec()));
        }
        // Asked for again next time, unless the answers come.
        let end = number.saturating_add(tasks.len() as u32);
        if new.is_empty() {
            self.peers.have_read(from, boot, end);
        }
    }

    pub(super) fn on_digest(&mut self, from: NodeId, digest: Digest, of_this_set: bool, now: Time) {
        let same = digest.sums.contains(&(Scope::ALL, self.ledger.sum(Scope::ALL)));
        if self.rules.panel.seat(self.me).is_none() {
            self.peers.forget_if_silent(from, &self.rules, now);
        }
        let has_restarted = digest.number > 0 && digest.boot > self.peers.last_sign(from).0;
        self.peers.receive_sign(from, &digest, now);
        if digest.echo.0 == self.boot {
            self.peers.note_answer(from, digest.echo.1, digest.ready);
            self.see_standing(now);
        }
        if has_restarted && digest.boot > 1 && self.has_vote() && Statement::of(&digest).is_some() {
            // It tells nothing until a majority has answered.
            self.send(from, self.digest(from, 0, Vec::new()));
        }
        if !self.is_ready() || !digest.ready || !of_this_set {
            return;
        }
        for record in self.confirm_votes(from, &digest) {
            self.change_vote(&record, now);
        }
        if has_restarted && digest.boot > 1 {
            // It may have run an earlier build until now.
            self.peers.replace_lacks_details(from, true);
        }
        if self.is_current() && self.peers.replace_lacks_details(from, false) {
            self.send_records(from, self.detailed_records(), None, false);
        }
        if same {
            if digest.echo.0 == self.boot {
                self.peers.was_in_step(from, digest.echo.1);
            }
            self.agrees_on_all(from, now);
        }
        if digest.number > 0 {
            self.see_ended(from, &digest);
        }
        // Of two that see a difference in their signs of life one is enough to look for it.
        let mine_to_look = digest.number == 0 || self.comes_after(from);
        if mine_to_look {
            self.look_into(from, &digest.sums);
        }
    }

    fn comes_after(&self, other: NodeId) -> bool {
        !self.has_vote() || self.rules.panel.seat(self.me) > self.rules.panel.seat(other)
    }

    /// `from` has the very same live tasks, standing the same way.
    fn agrees_on_all(&mut self, from: NodeId, now: Time) {
        let pending: Vec<TaskId> = self.pending.keys().copied().collect();
        for task in pending {
            if let Some(record) = self.ledger.get(task).map(|known| known.record.clone())
                // Equal sums do not show that the other witness has stored the same name and actions.
                && (record.state.is_accepted() || !record.task.has_details())
            {
                self.agrees(from, &record, now);
            }
        }
    }

    /// Tells, or asks closer, where the sums differ.
    fn look_into(&mut self, from: NodeId, sums: &[(Scope, u64)]) {
        let differences = self.ledger.compare(sums, self.rules.batch);
        for scope in differences.whole {
            let records: Vec<TaskRecord> = self.ledger.live_records(scope).cloned().collect();
            self.send_records(from, records, Some(scope), true);
        }
        if !differences.closer.is_empty() {
            let digest = self.digest(from, 0, differences.closer);
            self.send(from, digest);
        }
    }

    fn send_records(&mut self, to: NodeId, records: Vec<TaskRecord>, scope: Option<Scope>, echo: bool) {
        let fitting =
            |witness: &Self, rest: &[TaskRecord]| witness.fitting(rest.iter().map(|one| one.task.id()));
        let whole = records.len() <= fitting(self, &records);
        let mut rest = &records[..];
        while !rest.is_empty() {
            let part;
            (part, rest) = rest.split_at(fitting(self, rest));
            let records = part.to_vec();
            let scope = scope.filter(|_| whole);
            self.send(to, Between::Records { records, scope, echo });
        }
        // What the other has besides is told if one message speaks for the whole part, be it one of nothing.
        if scope.is_some() && (records.is_empty() || !whole) {
            let records = Vec::new();
            self.send(to, Between::Records { records, scope, echo });
        }
    }

    pub(super) fn on_records(
        &mut self,
        from: NodeId,
        records: &[TaskRecord],
        scope: Option<Scope>,
        echo: bool,
        now: Time,
    ) {
        let mut known = SortedSet::new();
        for record in records.iter().take(self.rules.batch) {
            known.insert(record.task.id());
            self.join(record, now);
            self.agrees(from, record, now);
            self.note_vote(from, record);
        }
        if !self.is_ready() {
            return;
        }
        let (mut told, mut winners) = (Vec::new(), Vec::new());
        for record in records.iter().take(self.rules.batch) {
            match self.ended_in_place_of(record) {
                Some(winner) => winners.push(winner.clone()),
                None => told.push(record),
            }
        }
        self.send_records(from, winners, None, false);
        let told = told.into_iter();
        if echo {
            self.answer(from, told.map(|record| record.task.id()), &known, scope);
        } else {
            let live = told.filter(|record| !record.state.settled);
            self.send_ended(from, live.map(|record| record.task.id()));
        }
    }

    /// Another task that has ended under the id of `theirs`. A witness that got only the end would take it for that of its own.
    fn ended_in_place_of(&self, theirs: &TaskRecord) -> Option<&TaskRecord> {
        let mine = &self.ledger.get(theirs.task.id())?.record;
        (mine.state.settled && !theirs.state.is_accepted() && !mine.is_of_same_task(theirs)).then_some(mine)
    }

    /// Whoever tells of a task that has ended here does not know that.
    fn send_ended(&mut self, to: NodeId, told: impl Iterator<Item = TaskId>) {
        let end = |task| {
            let state = self.ledger.state(task).filter(|state| state.settled)?;
            Some((task, state.clone()))
        };
        let ended: Vec<(TaskId, TaskState)> = told.filter_map(end).collect();
        if !ended.is_empty() {
            self.send(to, Between::Ended(ended));
        }
    }

    /// How these tasks stand here, and what else there is in that part.
    fn answer(
        &mut self,
        to: NodeId,
        told: impl Iterator<Item = TaskId>,
        known: &SortedSet<TaskId>,
        scope: Option<Scope>,
    ) {
        let told: Vec<TaskId> = told.collect();
        self.send_ended(to, told.iter().copied());
        let known_here = told.iter().filter_map(|task| self.ledger.get(*task));
        let live = known_here
            .map(|known| &known.record)
            .filter(|record| !record.state.settled);
        let mut live: Vec<TaskRecord> = live.cloned().collect();
        if let Some(scope) = scope.filter(|scope| scope.is_valid()) {
            let more = self.ledger.live_records(scope);
            live.extend(more.filter(|record| !known.contains(&record.task.id())).cloned());
        }
        self.send_records(to, live, None, false);
    }
}

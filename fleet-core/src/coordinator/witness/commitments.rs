//! What a witness does with commitments: it stores them, shares them, and names the loads that are stranded.

use alloc::vec::Vec;

use crate::context::Context;
use crate::coordinator::Coordinator;
use crate::coordinator::facts::{Facts, owner_of};
use crate::coordinator::timers::Timer;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::commitment::{CommitmentMessage, KIND};
use crate::ledger::{Commitment, Commitments, Entry, Phase};
use crate::load::Load;
use crate::membership::Member;
use crate::message::News;
use crate::output::Event;
use crate::record::TaskState;
use crate::task::Assurance;
use crate::transport::{Class, Destination};

/// People are told of a load that is stranded at this many heartbeats in a row. A robot that restarts is back sooner.
/// This only delays the alert, and decides no award.
const STRANDED: u32 = 5;

impl Coordinator {
    pub(crate) fn handle_commitments(
        &mut self,
        from: NodeId,
        message: CommitmentMessage,
        cx: &mut Context<'_>,
    ) {
        match message {
            CommitmentMessage::Store {
                boot,
                ask,
                commitments,
                lacks,
                results,
            } => {
                for result in &results {
                    self.facts.witness.keep_result(result);
                }
                self.catch_up(cx);
                let own = |commitment: &Commitment| commitment.robot() == from.robot();
                if commitments.iter().all(own) && self.store_all((from, boot), false, &commitments, cx) {
                    self.facts.send_content(from, &lacks, cx);
                    self.facts
                        .answer_robot(from.robot(), (boot, ask), &commitments, cx);
                }
            }
            CommitmentMessage::Share {
                boot,
                mut commitments,
            } if cx.config.is_witness(from) => {
                if self.facts.witness.has_left_behind(from) {
                    // The others may be over, and forgotten here.
                    commitments.retain(|theirs| self.facts.commitments.get(theirs.key).is_some());
                }
                self.store_all((from, boot), true, &commitments, cx);
                // The others are shared with each heartbeat.
                let is_news = |theirs: &Commitment| {
                    let mine = self.facts.commitments.get(theirs.key)?;
                    (mine.is_over() && !theirs.is_over()).then(|| mine.clone())
                };
                let over = commitments.iter().filter_map(is_news).collect();
                self.facts.share(&[from], over, cx);
            }
            _ => {}
        }
    }

    /// Whether a witness that asks for its memory has the commitments that bar other robots.
    pub(crate) fn has_shared_commitments(&mut self, witness: NodeId, boot: u32, cx: &Context<'_>) -> bool {
        self.facts.commitments.lets_recover(witness, boot, cx.now.time)
    }

    /// The commitments as they are stored, with those that are over.
    pub(crate) const fn stored_commitments(&self) -> &Commitments {
        &self.facts.commitments
    }

    /// Returns whether all were stored.
    fn store_all(
        &mut self,
        from: (NodeId, u32),
        is_witness: bool,
        commitments: &[Commitment],
        cx: &mut Context<'_>,
    ) -> bool {
        let mut has_all = true;
        for commitment in commitments {
            let table = &self.facts.commitments;
            let fits = table.len() < cx.config.limits.tasks * 2 || table.get(commitment.key).is_some();
            if fits && commitment.is_valid() {
                self.store_commitment(commitment, cx);
                self.facts
                    .commitments
                    .note_holder(commitment.key, from, is_witness);
            } else {
                has_all = false;
            }
        }
        has_all
    }

    fn store_commitment(&mut self, commitment: &Commitment, cx: &mut Context<'_>) {
        let facts = &mut self.facts;
        let was_barred = commitment.task().is_some_and(|task| facts.is_committed(task));
        let state = |one: &Commitment| (one.stops_done(), one.report.load, one.is_cleared);
        let known = facts.commitments.get(commitment.key);
        let unbegun = (commitment.first_stop, Load::ZERO, false);
        let (before, work) = known.map_or((unbegun, None), |one| (state(one), one.report.work));
        let uptime = facts.witness.uptime(cx.now.time);
        let Some(joined) = facts.commitments.join(commitment, cx.now.time, uptime) else {
            return;
        };
        cx.out.store(Entry::Commitment(joined.clone().into()));
        if state(&joined) != before {
            let is_next_stop = joined.stops_done().checked_sub(1) == Some(before.0);
            cx.out.event(Event::Carried {
                change: if is_next_stop { work } else { None },
                commitment: joined.clone().into(),
            });
        }
        self.timers
            .repeat(cx.now.time + cx.config.heartbeat, Timer::Commitments);
        let Some(task) = joined.task() else { return };
        let remember = cx.config.remember;
        if let Some(stops) = facts
            .record(task)
            .and_then(|record| joined.progress_of(record, remember))
        {
            facts.witness.note_progress(task, stops);
        }
        facts.restore_owner(&joined, cx);
        let is_live = facts
            .record(task)
            .is_some_and(|record| !record.state.phase.is_terminal() && joined.is_of(record, remember));
        if joined.is_done() && is_live {
            // A robot that restarts forgets the news that it has not delivered.
            self.news(joined.robot(), task, joined.report.epoch, &News::Done, cx);
        } else if was_barred && !facts.is_committed(task) {
            self.offer(task, cx);
        }
        self.catch_up(cx);
    }

    /// Changes a commitment for a person, and tells the other witnesses at once.
    fn mark(
        &mut self,
        mut commitments: Vec<Commitment>,
        mark: fn(&mut Commitment),
        cx: &mut Context<'_>,
    ) -> bool {
        for commitment in &mut commitments {
            mark(commitment);
            self.store_commitment(commitment, cx);
        }
        let has_any = !commitments.is_empty();
        self.facts.share(&self.facts.witness.others(), commitments, cx);
        has_any
    }

    /// A person wants other robots to have `task`. Returns whether a robot was committed to it.
    pub(super) fn release_commitments(&mut self, task: TaskId, cx: &mut Context<'_>) -> bool {
        let barring = self.facts.commitments.of_task(task).filter(|one| one.bars());
        self.mark(barring.cloned().collect(), |one| one.is_released = true, cx)
    }

    /// A person has taken a load off `robot`: that of `task`, or all that no task moves. Returns whether there was one.
    pub(crate) fn clear_load(&mut self, robot: RobotId, task: Option<TaskId>, cx: &mut Context<'_>) -> bool {
        let facts = &self.facts;
        let is_meant = |one: &&Commitment| {
            let is_idle = facts.is_stranded(one) || one.task().is_none();
            one.robot() == robot && task.is_none_or(|task| one.task() == Some(task)) && is_idle
        };
        let meant = facts.commitments.iter().filter(is_meant).cloned().collect();
        self.mark(meant, |one| one.is_cleared = true, cx)
    }

    /// A person has done the rest of `task` with the load of `robot`. Returns whether the task is to end as done.
    pub(crate) fn deliver_load(&mut self, robot: RobotId, task: TaskId, cx: &mut Context<'_>) -> bool {
        let facts = &self.facts;
        // A cleared load counts too: an earlier leader may have come only that far.
        let is_off = |one: &Commitment| one.is_cleared || facts.is_stranded(one);
        let is_reopened = |one: &Commitment| one.is_cleared && one.is_released;
        let is_meant = |one: &Commitment| {
            one.robot() == robot && one.task() == Some(task) && is_off(one) && !is_reopened(one)
        };
        let has_load = facts.commitments.all().any(is_meant);
        let is_moved = |one: &Commitment| !is_off(one) && one.is_awaited();
        let is_left = |state: &TaskState| match state.phase {
            Phase::Running(_) => state.robot == Some(robot),
            ref phase => !phase.is_terminal(),
        };
        let is_left = facts.record(task).is_some_and(|record| is_left(&record.state));
        if !facts.leading || !has_load || !is_left || facts.commitments.of_task(task).any(is_moved) {
            return false;
        }
        // The end comes first, or the task would be offered to other robots meanwhile.
        self.decisions.push_back((task, Phase::Done, Some(robot)));
        self.clear_load(robot, Some(task), cx);
        self.catch_up(cx);
        true
    }

    /// The commitments that are not over, with the places at which their robots were last heard.
    pub(crate) fn commitments(&self) -> impl Iterator<Item = Commitment> + '_ {
        self.facts.commitments.iter().cloned().map(|mut commitment| {
            let member = self.facts.members.get(commitment.robot());
            if let Some(member) = member.filter(|member| member.is_alive()) {
                commitment.seen.1 = member.robot().pose().place;
            }
            commitment
        })
    }

    pub(crate) fn stranded_loads(&self) -> impl Iterator<Item = Commitment> + '_ {
        self.commitments().filter(|one| self.facts.is_stranded(one))
    }

    /// Runs with each heartbeat while a commitment is not over.
    pub(in crate::coordinator) fn see_commitments(&mut self, cx: &mut Context<'_>) {
        let all: Vec<Commitment> = self.facts.commitments.iter().cloned().collect();
        for commitment in all {
            self.store_commitment(&self.facts.brought_up_to_date(&commitment, cx), cx);
            self.facts.restore_owner(&commitment, cx);
            self.facts.report_if_stranded(&commitment, cx);
        }
        let facts = &mut self.facts;
        let ledger = facts.witness.ledger();
        let is_needed = |over: &Commitment| {
            // The journal of a robot that is being repaired would bring back what people have ended.
            let is_away = !facts.members.get(over.robot()).is_some_and(Member::is_alive);
            over.task().is_some_and(|task| ledger.state(task).is_some())
                || (is_away && !over.is_over_by_report())
        };
        let uptime = facts.witness.uptime(cx.now.time);
        facts.commitments.tidy(uptime, cx.config.remember, is_needed);
        let open: Vec<Commitment> = facts.commitments.iter().cloned().collect();
        if !open.is_empty() {
            self.timers
                .repeat(cx.now.time + cx.config.heartbeat, Timer::Commitments);
        }
        facts.share(&facts.witness.others(), open, cx);
    }
}

impl Facts {
    /// Whether the robot may carry a load that no task moves on.
    fn is_stranded(&self, commitment: &Commitment) -> bool {
        let robot = commitment.robot();
        let is_moved = |task| {
            let state = self.record(task).map(|record| &record.state);
            let owns = state.is_some_and(|state| state.robot == Some(robot) && state.phase.is_owned());
            // The news that a task is done may be here before the commitment that says so.
            let is_done = state.is_some_and(|state| state.robot == Some(robot) && state.phase == Phase::Done);
            commitment.report.left.is_none() && (owns || (is_done && !commitment.is_released))
        };
        let is_unloaded = || {
            let mut records = commitment.unloading_tasks().filter_map(|task| self.record(task));
            records.any(|record| Commitment::is_unloading(&record.task) && owner_of(record) == Some(robot))
        };
        let is_in_work = || commitment.task().is_none_or(is_moved) || is_unloaded();
        commitment.has_load() && !(self.is_there(robot) && is_in_work())
    }

    fn report_if_stranded(&mut self, commitment: &Commitment, cx: &mut Context<'_>) {
        let is_stranded = self.leading && self.is_stranded(commitment);
        let Some(open) = self.commitments.open_mut(commitment.key) else {
            return;
        };
        open.stranded = if is_stranded {
            open.stranded.saturating_add(1)
        } else {
            0
        };
        if open.stranded == STRANDED {
            cx.out.event(Event::Stranded(open.commitment.clone().into()));
        }
    }

    /// The commitment with what this witness knows besides: the task has ended, or the robot is lost at some place.
    fn brought_up_to_date(&self, commitment: &Commitment, cx: &Context<'_>) -> Commitment {
        let mut commitment = commitment.clone();
        let state = commitment
            .task()
            .and_then(|task| self.witness.ledger().state(task));
        commitment.is_released |= state.is_some_and(|state| state.settled);
        let member = self.members.get(commitment.robot());
        if let Some(lost) = member.filter(|member| !member.is_alive()) {
            let (heard, place) = (
                cx.now.utc - cx.now.time.since(lost.heard()),
                lost.robot().pose().place,
            );
            if place != commitment.place() {
                commitment.seen = commitment.seen.max((heard, place));
            }
        }
        commitment
    }

    /// The record may not say who has the task: the witness has restarted, or missed the robot's heartbeats.
    fn restore_owner(&mut self, commitment: &Commitment, cx: &Context<'_>) {
        let is_exclusive = |task: &TaskId| {
            self.record(*task).is_some_and(|record| {
                record.task.assurance() == Assurance::Exclusive
                    && commitment.is_of(record, cx.config.remember)
            })
        };
        if let Some(task) = commitment.task().filter(is_exclusive)
            && commitment.is_awaited()
        {
            let (epoch, stops) = (commitment.report.epoch, Some(commitment.stops_done()));
            self.witness
                .holds(commitment.robot(), task, epoch, stops, cx.now.time);
        }
    }

    /// Tells a robot of the commitments that its present process may not know: it may have lost its journal.
    pub(crate) fn remind_of_commitments(&self, robot: RobotId, boot: u32, cx: &mut Context<'_>) {
        let mut all = self.commitments.of_robot(robot);
        if all.any(|open| !open.is_known_to(robot.node(), boot)) {
            self.answer_robot(robot, (boot, 0), &[], cx);
        }
    }

    /// Sends a robot what is stored of those that it has `told` of, and its other commitments.
    fn answer_robot(
        &self,
        robot: RobotId,
        (boot, ask): (u32, u32),
        told: &[Commitment],
        cx: &mut Context<'_>,
    ) {
        // The robot would take a load on again that it has long put down.
        if !self.witness.is_current() {
            return;
        }
        let others = self.commitments.of_robot(robot).map(|open| &open.commitment);
        let others = others.filter(|other| told.iter().all(|one| one.key != other.key));
        let stored = told.iter().filter_map(|one| self.commitments.get(one.key));
        let commitments = stored
            .chain(others)
            .take(Commitment::PER_ROBOT)
            .cloned()
            .collect();
        let message = CommitmentMessage::Stored {
            boot,
            ask,
            commitments,
        };
        send(robot.node(), &message, cx);
    }

    fn send_content(&self, to: NodeId, tasks: &[TaskId], cx: &mut Context<'_>) {
        for record in tasks
            .iter()
            .take(Commitment::PER_ROBOT)
            .filter_map(|task| self.record(*task))
        {
            send(to, &CommitmentMessage::Content(record.clone()), cx);
        }
    }

    fn share(&self, witnesses: &[NodeId], commitments: Vec<Commitment>, cx: &mut Context<'_>) {
        // A witness gets its memory only after it has shown which commitments it has.
        if !self.witness.is_current() && self.witness.is_ready() {
            return;
        }
        let boot = self.witness.boot();
        for commitments in cx.config.limits.batches(commitments, |_| Commitment::BYTES) {
            let message = CommitmentMessage::Share { boot, commitments };
            witnesses.iter().for_each(|witness| send(*witness, &message, cx));
        }
    }
}

fn send(to: NodeId, message: &CommitmentMessage, cx: &mut Context<'_>) {
    cx.out
        .send_extension(Destination::Node(to), Class::Control, KIND, message);
}

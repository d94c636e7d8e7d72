//! The coordinator: it decides which robot should do each task.
//!
//! By default it plans for the whole fleet, advises each robot of its part, announces the tasks, and awards each to the
//! lowest bid. With plan-based scheduling it awards tasks as the plan says. Where robots choose for themselves, it awards
//! nothing: it tells them of tasks, and can advise them.
//!
//! Every witness has a coordinator beside its ledger. The one that leads awards what is open. The others listen, so that
//! each of them can go on at any moment.
//!
//! # The files
//! This file takes the calls of the node and the timers. Each other file calls only files that the table names before it.
//!
//! | stage | files | what it does |
//! |---|---|---|
//! | tables | `tasks`, `lots`, `services`, `scheduler`, `timers` | keep where each task is on its way, the bids, orders to robots, a search done elsewhere, and what is due |
//! | knowledge | `fleet`, `team`, `post`, `condition`, `waiting` | what is known of tasks, teams and robots, and why a task waits |
//! | queue | `queue`, `backlog`, `patience` | which tasks are ready to be offered, and which are held back |
//! | shortlists | `audience`, `shortlists` | tells robots that choose for themselves in a large fleet of the tasks near them |
//! | planner | `access`, `start`, `plan`, `advise` | a plan for all: to give tasks by it, or as advice to robots that bid or choose |
//! | market | `choice`, `market`, `team_award` | announces queued tasks, takes bids, tells who won |
//! | awards | `awards`, `losses` | offers tasks to winners, repeats that, takes tasks back |
//! | ledger | `follow` | does what changes of the ledger ask for |
//! | inputs | `orders`, `recall`, `claims`, `commitments`, `intake` | what people, robots and other witnesses say |
//!
//! The stages are no pipeline. They share one [`Fleet`], and each can change its fields. They also signal to each other
//! without a call: by a [`Timer`], by `Fleet::decisions`, and by the fields `replans`, `stirred` and `relists`.
//!
//! # From a submission to an award
//! 1. [`submit`](Coordinator::submit) → `catch_up` → `perform` → `changed` → `Fleet::offer` queues the task.
//! 2. [`Timer::Gather`] → `Lots::announce` asks for bids, after `Advisor::advise` if a plan is due.
//! 3. The last bid awards it: [`handle_message`](Coordinator::handle_message) → `Awards::bids` → `close_answered` →
//!    `award` → `offer_to` → `send_award`.

mod access;
mod advise;
mod audience;
mod awards;
mod backlog;
mod choice;
mod claims;
mod commitments;
mod condition;
mod energy;
mod fleet;
mod follow;
mod intake;
mod losses;
mod lots;
mod market;
mod orders;
mod patience;
mod plan;
mod post;
mod queue;
mod recall;
mod scheduler;
mod services;
mod shortlists;
mod start;
mod tasks;
mod team;
mod team_award;
mod timers;
mod waiting;

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use core::time::Duration;

use advise::Advisor;
use awards::Awards;
use fleet::Fleet;
pub use intake::SubmitError;
use plan::{Planner, STEP};
use recall::Recall;
use services::Services;
use shortlists::Shortlists;
use timers::Timer;

use crate::allocate::PlanReply;
use crate::condition::Condition;
use crate::config::Config;
use crate::context::{Context, Moment};
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::{self, Said, TaskRecord, Witness};
use crate::membership::{HaltState, Member};
use crate::message::{Between, Drain, Message, Posting};
use crate::quorum::Quorum;
use crate::regime::Strategy;
use crate::resource;
use crate::time::Time;
use crate::transport::Class;
use crate::waiting::Waiting;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Coordinator {
    fleet: Fleet,
    awards: Awards,
    /// Who is to do what, where tasks are given by plan.
    planner: Planner,
    /// What it would have robots do, where they bid or choose.
    advisor: Advisor,
    shortlists: Shortlists,
    /// Work that was done twice, as far as it was told, until the task is forgotten.
    duplicates: BTreeSet<(TaskId, RobotId)>,
    /// What robots tell, if it began without the memory of a former start.
    recall: Option<Recall>,
}

impl Coordinator {
    pub(crate) fn new(me: NodeId, boot: u32, config: &Config) -> Self {
        let mut fleet = Fleet::new(Witness::new(me, boot, config.rules()), config.strategy);
        fleet.witness.set_frame_limit(config.limits.frame);
        if config.strategy == Strategy::Hybrid {
            fleet.timers.set(Time::ZERO, Timer::Advise);
        }
        Coordinator {
            fleet,
            awards: Awards::new(boot, config.rule),
            planner: Planner::default(),
            advisor: Advisor::default(),
            shortlists: Shortlists::default(),
            duplicates: BTreeSet::new(),
            recall: None,
        }
    }

    /// Takes over what was written down before the restart.
    pub(crate) fn recover(&mut self, entries: Vec<ledger::Entry>, config: &Config) {
        let fleet = &mut self.fleet;
        fleet.services = Services::replay(&entries);
        fleet.timers.set(Time::ZERO, Timer::Services);
        fleet.commitments = ledger::Commitments::replay(&entries);
        fleet.timers.set(Time::ZERO, Timer::Commitments);
        let (me, boot) = (fleet.witness.id(), fleet.witness.boot());
        fleet.witness = Witness::recovered(me, boot, config.rules(), entries);
        fleet.witness.set_frame_limit(config.limits.frame);
        let tasks: Vec<TaskId> = fleet.witness.ledger().iter().map(|(task, _)| task).collect();
        tasks.into_iter().for_each(|task| fleet.know(task));
    }

    pub(crate) fn memory(&self) -> impl Iterator<Item = ledger::Entry> + '_ {
        let of_robots = self
            .fleet
            .services
            .memory()
            .chain(self.fleet.commitments.memory());
        self.fleet.witness.memory().chain(of_robots)
    }

    /// It is to sell, or to leave it to the robots what they do, with advice or without.
    pub(crate) fn set_strategy(&mut self, strategy: Strategy, cx: &mut Context<'_>) {
        let fleet = &mut self.fleet;
        let before = core::mem::replace(&mut fleet.strategy, strategy);
        let sells = !strategy.robots_choose();
        (self.advisor, fleet.replans) = (Advisor::default(), false);
        fleet.timers.set(cx.now.time, Timer::Advise);
        self.shortlists.start(fleet, cx);
        if sells != before.robots_choose() {
            return;
        }
        let tasks: Vec<TaskId> = fleet.tasks.ids().collect();
        for task in tasks {
            match sells {
                true => fleet.offer(task, cx),
                false => self.awards.take_back(task, fleet, cx),
            }
        }
        self.catch_up(cx);
    }

    /// The calendar was set: deadlines come sooner or later than thought.
    pub(crate) fn handle_calendar(&mut self, now: Moment) {
        let fleet = &mut self.fleet;
        fleet.timers.retain(|timer| !matches!(timer, Timer::Deadline(_)));
        let tasks: Vec<TaskId> = fleet.tasks.ids().collect();
        for task in tasks {
            let deadline = fleet.record(task).and_then(|record| record.task.deadline());
            if let Some(deadline) = deadline {
                fleet
                    .timers
                    .set(now.time + deadline.since(now.utc), Timer::Deadline(task));
            }
        }
    }

    pub(crate) fn use_scheduler(&mut self, patience: Option<Duration>) {
        self.fleet.scheduler.patience = patience;
    }

    pub(crate) fn handle_plan(&mut self, reply: PlanReply) {
        self.fleet.scheduler.receive(reply);
    }

    pub(crate) fn record(&self, task: TaskId) -> Option<&TaskRecord> {
        self.fleet.record(task)
    }

    pub(crate) const fn witness(&self) -> &Witness {
        &self.fleet.witness
    }

    pub(crate) fn records(&self) -> impl Iterator<Item = &TaskRecord> {
        self.fleet.witness.ledger().iter().map(|(_, known)| &known.record)
    }

    pub(crate) fn members(&self) -> impl Iterator<Item = &Member> {
        self.fleet.members.iter().map(|(_, member)| member)
    }

    pub(crate) fn member(&self, robot: RobotId) -> Option<&Member> {
        self.fleet.members.get(robot)
    }

    /// A robot waits for resources until about `turn`. Other robots may be better for its further tasks.
    pub(crate) fn expect_delay(&mut self, robot: RobotId, turn: Time, cx: &Context<'_>) {
        if let Some(member) = self.fleet.members.get_mut(robot)
            && member.delay.expect(turn, cx.now.time, cx.config)
            && member.holds.len() > 1
        {
            self.fleet.plan_soon(robot, cx);
        }
    }

    pub(crate) fn drain_of(&self, robot: RobotId) -> Option<Drain> {
        self.fleet.services.drain_of(robot).wish
    }

    /// Whether people have neither drained nor halted the robot.
    pub(crate) fn is_in_service(&self, robot: RobotId) -> bool {
        self.fleet.services.serves(robot)
    }

    pub(crate) fn halt_of(&self, robot: RobotId) -> HaltState {
        self.fleet.services.halt_of(robot)
    }

    /// Why nobody works at a task; none if somebody does, it has ended, or is unknown.
    pub(crate) fn why_waiting(
        &self,
        task: TaskId,
        queue: &resource::Queue,
        now: Moment,
        config: &Config,
    ) -> Option<Waiting> {
        self.fleet.why_waiting(task, queue, now, config)
    }

    /// What a robot does, without the holders of the resources that it waits for; none if it has not reported.
    pub(crate) fn condition(
        &self,
        robot: RobotId,
        queue: &resource::Queue,
        now: Moment,
        config: &Config,
    ) -> Option<Condition> {
        Some(self.fleet.condition(self.member(robot)?, queue, now, config))
    }

    /// When a robot will have done the work at its stop, if that is known.
    pub(crate) fn end_of_work(&self, robot: RobotId, now: Time) -> Option<Time> {
        self.fleet.end_of_work(self.member(robot)?, now)
    }

    pub(crate) fn change_quorum(&mut self, quorum: Quorum, now: Time) {
        self.fleet.witness.change_quorum(quorum, now);
    }

    pub(crate) fn can_complete_change(&self, now: Time) -> bool {
        self.fleet.witness.can_complete_change(now)
    }

    pub(crate) fn leads(&self, now: Time) -> bool {
        self.fleet.witness.leads(now)
    }

    pub(crate) fn leader(&self, now: Time) -> Option<NodeId> {
        self.fleet.witness.leader(now)
    }

    /// Whether `robot` is known, or may still become so.
    pub(crate) fn has_room_for(&self, robot: RobotId, config: &Config) -> bool {
        self.fleet.members.has_room_for(robot, config.limits.robots)
    }

    /// Whether there are robots here that do not hear who leads.
    pub(crate) fn is_called(&self) -> bool {
        !self.fleet.adrift.is_empty()
    }

    /// From now on robots that choose for themselves are told of tasks, or are not. Whether they are and were not before.
    pub(crate) fn begin_to_post(&mut self, told: bool) -> bool {
        self.fleet.begin_to_post(told)
    }

    /// Others speak of these as if they had not ended.
    pub(crate) fn post_ended(&mut self, tasks: impl IntoIterator<Item = TaskId>) {
        self.fleet.post_ended(tasks);
    }

    /// A node has missed its shortlist.
    pub(crate) fn repeat_shortlist(&self, to: NodeId, cx: &mut Context<'_>) {
        self.shortlists.send_again(to, &self.fleet, cx);
    }

    /// What has changed of tasks since this was last asked.
    pub(crate) fn take_postings(&mut self) -> Vec<Posting> {
        self.fleet.take_postings()
    }

    pub(crate) fn next_timeout(&self) -> Option<Time> {
        let times = [self.fleet.timers.next(), self.fleet.witness.next_timeout()];
        times.into_iter().flatten().min()
    }

    pub(crate) fn handle_timeout(&mut self, cx: &mut Context<'_>) {
        self.fleet.witness.tick(cx.now.time);
        self.end_recall(cx);
        self.catch_up(cx);
        while let Some(timer) = self.fleet.timers.pop(cx.now.time) {
            self.ring(timer, cx);
            self.catch_up(cx);
        }
    }

    fn ring(&mut self, timer: Timer, cx: &mut Context<'_>) {
        let (fleet, awards) = (&mut self.fleet, &mut self.awards);
        match timer {
            Timer::Gather => {
                let moves = self.planner.steer(fleet, cx);
                awards.follow(&moves, fleet, cx);
                if fleet.replans && fleet.advises_bidders(cx.config) && cx.now.time >= fleet.plans_from {
                    self.advisor.advise(fleet, cx);
                }
                // Bids fit the plan only if robots know their parts first.
                match self.advisor.is_drafting() {
                    true => fleet.timers.set(cx.now.time + STEP, Timer::Gather),
                    false => {
                        let postponed = fleet.postponed(self.advisor.routes(), cx);
                        let (chosen, routes) = fleet.choose_lots(awards.lots.len(), &postponed, cx);
                        self.advisor.advise_on_backlog(routes, fleet, cx);
                        awards.lots.announce(chosen, fleet, cx);
                    }
                }
                fleet.look_at_queue_again(cx);
            }
            Timer::Repeat { from, until } => awards.lots.repeat((from, until), fleet, cx),
            Timer::Close(lot) if awards.lots.extend(lot, fleet, cx) => {}
            Timer::Close(lot) => {
                awards.lots.close(lot, fleet, cx);
                awards.award(fleet, cx);
            }
            Timer::Retry(task) => awards.retry(task, fleet, cx),
            Timer::Reoffer(task) => fleet.offer_again(task, cx),
            Timer::Silent(robot) => self.silent(robot, cx),
            Timer::Deadline(task) => fleet.see_deadline(task, cx),
            Timer::Begin => {
                awards.award(fleet, cx);
                fleet.advise_soon(cx);
            }
            Timer::Reopen(task) => awards.reopen_again(task, fleet, cx),
            Timer::Services => fleet.tell_services(cx),
            Timer::Commitments => self.see_commitments(cx),
            Timer::Halts => fleet.repeat_halts(cx),
            Timer::Advise => self.advisor.advise(fleet, cx),
            Timer::Shortlists => {
                let ready = !self.is_recalling();
                self.shortlists.tick(ready, &mut self.fleet, cx);
            }
            Timer::Team(task) => fleet.see_team(task, cx),
        }
    }

    /// The link to `node` has ended: until it is heard it is thought to be gone, but leases run on.
    pub(crate) fn link_down(&mut self, node: NodeId, cx: &mut Context<'_>) {
        let fleet = &mut self.fleet;
        fleet.witness.link_down(node);
        fleet.members.link_down(node.robot());
        self.awards.forget_bids(node.robot(), fleet, cx);
        self.catch_up(cx);
    }

    pub(crate) fn handle_message(&mut self, from: RobotId, message: Message, cx: &mut Context<'_>) {
        let (fleet, awards) = (&mut self.fleet, &mut self.awards);
        match message {
            Message::Hello { boot, robot } if robot.id() == from => {
                let limit = cx.config.limits.robots;
                let stranger = fleet.members.get(from).is_none();
                if let Some(arrival) = fleet.members.hello(robot, boot, cx.now.time, limit) {
                    if stranger {
                        fleet.recall(from);
                    }
                    self.arrived(from, arrival, cx);
                }
            }
            Message::Heartbeat(beat) => {
                fleet.remind_of_commitments(from, beat.boot, cx);
                self.heartbeat(from, &beat, cx);
                if beat.charge.is_some() {
                    self.fleet.look_at_ranges(cx);
                }
            }
            Message::Bids(bids) => awards.bids(from, bids, fleet, cx),
            Message::Accept {
                task,
                epoch,
                since,
                bids,
            } => awards.accepted(from, (task, epoch), (since, bids), fleet, cx),
            Message::Refuse {
                task,
                epoch,
                reason,
                known,
                bids,
            } => awards.refused(from, (task, epoch), (reason, known), bids, fleet, cx),
            Message::Report { task, epoch, news } => {
                let said = self.news(from, task, epoch, &news, cx);
                self.catch_up(cx);
                if news.is_final() && said == Said::Kept {
                    cx.out
                        .send(from.node(), Class::Control, Message::Noted { task, epoch });
                }
            }
            Message::Recall {
                records,
                done,
                part,
                more,
            } => self.recalled(from, (&records, &done), (part, more), cx),
            Message::Release(claims) => {
                for (task, epoch) in claims.into_iter().take(cx.config.limits.batch) {
                    fleet.witness.release(from.node(), task, epoch);
                    fleet.released(task, cx);
                }
            }
            _ => {}
        }
        self.catch_up(cx);
    }

    pub(crate) fn handle_witness(
        &mut self,
        from: NodeId,
        edition: u32,
        between: Between,
        cx: &mut Context<'_>,
    ) {
        match between {
            Between::Drains(drains) => self.fleet.learn_drains(from, drains, cx),
            Between::Recover { boot, .. }
                if cx.config.is_witness(from)
                    && !self.fleet.commitments.lets_recover(from, boot, cx.now.time) => {}
            between => self.fleet.witness.handle(from, edition, between, cx.now.time),
        }
        self.catch_up(cx);
    }
}

//! The coordinator: what a witness does beside keeping its ledger. Above all, it decides which robot should do each task.
//!
//! It keeps one plan for the whole fleet, and commits each robot's next few tasks. By default it auctions these. With
//! plan-based scheduling it awards them as the plan says. Where robots choose for themselves, it awards nothing: it tells
//! them of tasks, and can advise them.
//!
//! Every witness has a coordinator beside its ledger. The one that leads awards what is open. The others listen, so that
//! each of them can go on at any moment.
//!
//! # The stages
//! Each stage owns its fields and its timers. It reads the [`Facts`], and returns what comes next.
//!
//! | stage | takes | returns |
//! |---|---|---|
//! | `market`, its queue | a task that may be open | that it is for sale |
//! | `horizon` | what has changed of tasks and robots | a plan, with each robot's next tasks |
//! | `delivery` | the plan | awards, lots, and tasks to call back; it sends the advice |
//! | `proposals`, in place of these two | what a custom allocator proposes | awards, and the lots of teams |
//! | `market` | awards and lots, and the robots' answers | what was accepted, declined, unsold or unanswered |
//! | `shortlists`, with `audience` | the advice | nothing: it tells the robots of a large fleet of the tasks near them |
//! | `briefings` | the floor, and inherited urgency | what each robot must know of them |
//! | `ranges` | unsold tasks | whether no charge allows them |
//!
//! # Where things are
//! | module | what it does |
//! |---|---|
//! | [`witness`] | what every witness does, under all strategies: it takes the inputs, and follows the ledger |
//! | [`planning`] | which robot should do which task |
//! | [`market`] | auctions and awards |
//! | `facts` | what is known of tasks and robots |
//! | `pipeline` | passes on what one stage returns to the next |
//! | `timers` | what a part looks at again later |
//!
//! This file takes the calls of the node and the timers.

mod facts;
mod market;
mod pipeline;
mod planning;
mod timers;
mod witness;

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::time::Duration;

use facts::Facts;
use market::Market;
use planning::delivery::Delivery;
use planning::horizon::Horizon;
use planning::proposals::Proposals;
use timers::{Timer, Timers};
use witness::briefings::Briefings;
pub use witness::intake::SubmitError;
use witness::post::Posts;
use witness::ranges::Ranges;
pub(crate) use witness::reach;
use witness::recall::Recall;
pub(crate) use witness::services::Coverage;
use witness::services::Services;
use witness::shortlists::Shortlists;

use crate::allocate::PlanReply;
use crate::computation::Lendable;
use crate::condition::Condition;
use crate::config::Config;
use crate::context::{Context, Moment};
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::absence::Absences;
use crate::ledger::{self, Phase, Said, TaskRecord, Witness};
use crate::membership::{HaltState, Member, Members};
use crate::message::briefing::Briefing;
use crate::message::progress::ProgressMessage;
use crate::message::{Between, Drain, Message, Posting};
use crate::quorum::Quorum;
use crate::regime::Strategy;
use crate::resource;
use crate::sorted::SortedSet;
use crate::task::Priority;
use crate::time::Time;
use crate::transport::Class;

/// A decision to be made: a task, how it goes on, and who did it.
type Decision = (TaskId, Phase, Option<RobotId>);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Coordinator {
    facts: Facts,
    horizon: Horizon,
    delivery: Delivery,
    proposals: Proposals,
    market: Market,
    shortlists: Shortlists,
    ranges: Ranges,
    briefings: Briefings,
    /// What the node has yet to tell robots of their teams.
    team_news: Vec<(NodeId, ProgressMessage)>,
    /// What robots that choose for themselves are told of tasks.
    posts: Posts,
    timers: Timers<Timer>,
    /// Decisions to be made, in order.
    decisions: VecDeque<Decision>,
    /// Work that was done twice, as far as it was told, until the task is forgotten.
    duplicates: SortedSet<(TaskId, RobotId)>,
    /// What robots tell, if it began without the memory of a former start.
    recall: Option<Recall>,
    /// Until when no robot counts as lost, because this node has stood still.
    grace: Time,
}

impl Coordinator {
    pub(crate) fn new(me: NodeId, boot: u32, config: &Config) -> Self {
        let mut facts = Facts::new(Witness::new(me, boot, config.rules()), config.strategy);
        facts.witness.set_frame_limit(config.limits.frame);
        facts.witness.expect_absences(false);
        Coordinator {
            facts,
            horizon: Horizon::default(),
            delivery: Delivery::default(),
            proposals: Proposals::default(),
            market: Market::new(boot, config.rule),
            shortlists: Shortlists::default(),
            ranges: Ranges::default(),
            briefings: Briefings::default(),
            team_news: Vec::new(),
            posts: Posts::default(),
            timers: Timers::new(),
            decisions: VecDeque::new(),
            duplicates: SortedSet::new(),
            recall: None,
            grace: Time::ZERO,
        }
    }

    /// Takes over what was written down before the restart.
    pub(crate) fn recover(&mut self, entries: Vec<ledger::Entry>, config: &Config) {
        let facts = &mut self.facts;
        facts.services = Services::replay(&entries);
        let (me, boot) = (facts.witness.id(), facts.witness.boot());
        (facts.commitments, facts.witness) = ledger::Commitments::replay(entries, |entries| {
            Witness::recovered(me, boot, config.rules(), entries)
        });
        self.take_stock(config);
    }

    /// A new coordinator with what this one has recovered, if its witness has not [begun](Witness::has_begun). To recover
    /// that again from [`memory`](Self::memory) would put all tasks into memory twice.
    pub(crate) fn hand_on(self, boot: u32, config: &Config) -> Self {
        let mut next = Coordinator::new(self.facts.witness.id(), boot, config);
        next.facts.services = Services::replay(&Vec::from_iter(self.facts.services.memory()));
        next.facts.commitments = self.facts.commitments;
        next.facts.witness.take_over(self.facts.witness);
        next.take_stock(config);
        next
    }

    /// Derives the rest from what was recovered.
    fn take_stock(&mut self, config: &Config) {
        self.timers.set(Time::ZERO, Timer::Services);
        self.timers.set(Time::ZERO, Timer::Commitments);
        let facts = &mut self.facts;
        facts.witness.set_frame_limit(config.limits.frame);
        facts
            .witness
            .expect_absences(facts.commitments.iter().next().is_some());
        let tasks: Vec<TaskId> = facts.witness.ledger().iter().map(|(task, _)| task).collect();
        tasks
            .into_iter()
            .for_each(|task| facts.know(task, config.remember));
    }

    pub(crate) fn memory(&self) -> impl Iterator<Item = ledger::Entry> + '_ {
        let of_robots = self
            .facts
            .services
            .memory()
            .chain(self.facts.commitments.memory(&self.facts.witness));
        self.facts.witness.memory().chain(of_robots)
    }

    /// It is to sell, or to leave it to the robots what they do, with advice or without.
    pub(crate) fn set_strategy(&mut self, strategy: Strategy, cx: &mut Context<'_>) {
        let before = core::mem::replace(&mut self.facts.strategy, strategy);
        let sells = !strategy.robots_choose();
        self.horizon.revise_soon(&self.facts, cx);
        self.shortlists.start(&self.facts, cx);
        if sells != before.robots_choose() {
            return;
        }
        let tasks: Vec<TaskId> = self.facts.tasks.ids().collect();
        for task in tasks {
            match sells {
                true => self.offer(task, cx),
                false => self.market.take_back(task, &self.facts, cx),
            }
        }
        self.catch_up(cx);
    }

    /// The calendar was set: deadlines come sooner or later than thought.
    pub(crate) fn handle_calendar(&mut self, now: Moment) {
        self.timers.retain(|timer| !matches!(timer, Timer::Deadline(_)));
        for task in self.facts.records().map(|record| &record.task) {
            if let Some(deadline) = task.deadline() {
                let at = now.time + deadline.since(now.utc);
                self.timers.set(at, Timer::Deadline(task.id()));
            }
        }
    }

    pub(crate) fn use_scheduler(&mut self, patience: Option<Duration>) {
        self.horizon.use_scheduler(patience);
    }

    pub(crate) fn handle_plan(&mut self, reply: PlanReply) {
        self.horizon.handle_reply(reply);
    }

    pub(crate) fn computations(&mut self) -> impl Iterator<Item = &mut dyn Lendable> {
        self.horizon.computations()
    }

    /// This node has stood still. `excuse` moves the time at which a witness was heard, and no robot is lost before `end`.
    pub(crate) fn excuse(&mut self, excuse: &dyn Fn(&mut Time), end: Time) {
        self.facts.witness.excuse(excuse);
        self.grace = end;
    }

    pub(crate) fn record(&self, task: TaskId) -> Option<&TaskRecord> {
        self.facts.record(task)
    }

    /// The priority of a task, or the one that it has inherited.
    pub(crate) fn priority_of(&self, task: TaskId) -> Option<Priority> {
        Some(self.facts.priority_of(&self.record(task)?.task))
    }

    pub(crate) const fn witness(&self) -> &Witness {
        &self.facts.witness
    }

    pub(crate) fn records(&self) -> impl Iterator<Item = &TaskRecord> {
        self.facts.witness.ledger().iter().map(|(_, known)| &known.record)
    }

    pub(crate) fn members(&self) -> impl Iterator<Item = &Member> {
        self.facts.members.iter().map(|(_, member)| member)
    }

    pub(crate) fn member(&self, robot: RobotId) -> Option<&Member> {
        self.facts.members.get(robot)
    }

    pub(crate) const fn members_mut(&mut self) -> &mut Members {
        &mut self.facts.members
    }

    /// Whether a majority of the other witnesses hears a robot that this one does not.
    pub(crate) fn is_heard_elsewhere(&self, robot: RobotId) -> bool {
        self.facts.reach.is_heard_by_majority(robot)
    }

    /// A robot waits for resources until about `turn`. Other robots may be better for its further tasks.
    pub(crate) fn expect_delay(&mut self, robot: RobotId, turn: Time, cx: &Context<'_>) {
        if let Some(member) = self.facts.members.get_mut(robot)
            && member.delay.expect(turn, cx.now.time, cx.config)
            && member.holds.len() > 1
        {
            self.horizon.stir(robot, &self.facts, cx);
        }
    }

    pub(crate) fn drain_of(&self, robot: RobotId) -> Option<Drain> {
        self.facts.services.drain_of(robot).value
    }

    /// Whether people have neither drained nor halted the robot.
    pub(crate) fn is_in_service(&self, robot: RobotId) -> bool {
        self.facts.services.serves(robot)
    }

    pub(crate) fn halt_of(&self, robot: RobotId) -> HaltState {
        self.facts.services.halt_of(robot)
    }

    /// What a robot does, without the holders of the resources that it waits for; none if it has not reported.
    pub(crate) fn condition(
        &self,
        robot: RobotId,
        queue: &resource::Queue,
        now: Moment,
        config: &Config,
    ) -> Option<Condition> {
        Some(self.facts.condition(self.member(robot)?, queue, now, config))
    }

    /// When a robot will have done the work at its stop, if that is known.
    pub(crate) fn end_of_work(&self, robot: RobotId, now: Time) -> Option<Time> {
        self.facts.end_of_work(self.member(robot)?, now)
    }

    pub(crate) fn change_quorum(&mut self, quorum: Quorum, now: Time) {
        self.facts.witness.change_quorum(quorum, now);
        self.facts.commitments.forget_witnesses();
    }

    pub(crate) fn obey_absences(&mut self, absences: &Absences) {
        self.facts.witness.obey_absences(absences);
    }

    pub(crate) fn see_standing(&mut self, now: Time) {
        self.facts.witness.see_standing(now);
    }

    pub(crate) fn can_complete_change(&self, now: Time) -> bool {
        self.facts.witness.can_complete_change(now)
    }

    pub(crate) fn leads(&self, now: Time) -> bool {
        self.facts.witness.leads(now)
    }

    pub(crate) fn leader(&self, now: Time) -> Option<NodeId> {
        self.facts.witness.leader(now)
    }

    /// Whether `robot` is known, or may still become so.
    pub(crate) fn has_room_for(&self, robot: RobotId, config: &Config) -> bool {
        self.facts.members.has_room_for(robot, config.limits.robots)
    }

    /// Whether there are robots here that do not hear who leads.
    pub(crate) fn is_called(&self) -> bool {
        !self.facts.adrift.is_empty()
    }

    /// From now on robots that choose for themselves are told of tasks, or are not. Whether they are and were not before.
    pub(crate) fn begin_to_post(&mut self, told: bool) -> bool {
        self.posts.begin(told, &self.facts)
    }

    /// Others speak of these as if they had not ended.
    pub(crate) fn post_ended(&mut self, tasks: impl IntoIterator<Item = TaskId>) {
        self.posts.note_ended(tasks, &self.facts);
    }

    /// A node has missed its shortlist.
    pub(crate) fn repeat_shortlist(&self, to: NodeId, cx: &mut Context<'_>) {
        self.shortlists.send_again(to, &self.facts, cx);
    }

    /// What has changed of tasks since this was last asked.
    pub(crate) fn take_postings(&mut self) -> Vec<Posting> {
        // Nobody would end a task on the robots' boards that the other witnesses have forgotten.
        match self.facts.witness.is_current() {
            true => self.posts.take(&self.facts),
            false => Vec::new(),
        }
    }

    /// The briefings that are to be sent now.
    pub(crate) fn take_briefings(&mut self) -> Vec<(RobotId, Briefing)> {
        self.briefings.take()
    }

    pub(crate) fn next_timeout(&self) -> Option<Time> {
        let times = [
            self.facts.witness.next_timeout(),
            self.timers.next(),
            self.horizon.next_timeout(),
            self.delivery.next_timeout(),
            self.proposals.next_timeout(),
            self.market.next_timeout(),
            self.shortlists.next_timeout(),
            self.facts.inheritance.next_timeout(),
            self.briefings.next_timeout(),
        ];
        times.into_iter().flatten().min()
    }

    pub(crate) fn handle_timeout(&mut self, has_slow_disk: bool, cx: &mut Context<'_>) {
        let now = cx.now.time;
        let is_due = |time: Option<Time>| time.is_some_and(|time| time <= now);
        self.facts.state_fitness(has_slow_disk, cx);
        self.facts.witness.tick(now);
        self.end_recall(cx);
        loop {
            self.catch_up(cx);
            if let Some(timer) = self.timers.pop(now) {
                self.ring(timer, cx);
            } else if is_due(self.facts.inheritance.next_timeout()) {
                self.pass_on_urgency(cx);
            } else if is_due(self.briefings.next_timeout()) {
                self.facts.measure_trouble(cx);
                self.briefings.draw_up(&self.horizon, &self.facts, cx);
            } else if is_due(self.market.next_timeout()) {
                self.market.ring(&self.facts, cx);
            } else if is_due(self.horizon.next_timeout()) || is_due(self.delivery.next_timeout()) {
                self.plan_and_deliver(cx);
            } else if is_due(self.proposals.next_timeout()) {
                self.ask_allocator(cx);
            } else if is_due(self.shortlists.next_timeout()) {
                let ready = !self.is_recalling();
                self.shortlists.tick(ready, &self.delivery, &self.facts, cx);
            } else {
                return;
            }
        }
    }

    fn ring(&mut self, timer: Timer, cx: &mut Context<'_>) {
        match timer {
            Timer::Regroup(task) => {
                let until = self.facts.tasks.get(task).and_then(|row| row.apart);
                if until.is_some_and(|until| until <= cx.now.time) {
                    self.regroup(task, cx);
                }
            }
            Timer::Silent(robot) => self.silent(robot, cx),
            Timer::Deadline(task) => self.see_deadline(task, cx),
            Timer::Begin => {
                self.market.award(&self.facts, cx);
                self.horizon.revise_soon(&self.facts, cx);
            }
            Timer::Reopen(task) => self.reopen_again(task, cx),
            Timer::Services => self.send_services(cx),
            Timer::Commitments => self.see_commitments(cx),
            Timer::Halts => self.repeat_halts(cx),
            Timer::Changing(task) => self.end_changing(task, cx),
            Timer::Team(task) => self.see_team(task, cx),
        }
    }

    /// The link to `node` has ended: until it is heard it is thought to be gone, but leases run on.
    pub(crate) fn link_down(&mut self, node: NodeId, cx: &mut Context<'_>) {
        let facts = &mut self.facts;
        facts.witness.link_down(node);
        facts.members.link_down(node.robot());
        let lots = self.market.forget_bids(node.robot(), facts);
        self.market.close_answered(&lots, facts, cx);
        self.catch_up(cx);
    }

    pub(crate) fn handle_message(&mut self, from: RobotId, message: Message, cx: &mut Context<'_>) {
        let (facts, market) = (&mut self.facts, &mut self.market);
        match message {
            Message::Hello { boot, robot } if robot.id() == from => {
                let limit = cx.config.limits.robots;
                let stranger = facts.members.get(from).is_none();
                if let Some(arrival) = facts.members.hello(robot, boot, cx.now.time, limit) {
                    if stranger {
                        facts.recall(from);
                    }
                    self.arrived(from, arrival, cx);
                }
            }
            Message::Heartbeat(beat) => {
                facts.remind_of_commitments(from, beat.boot, cx);
                self.heartbeat(from, &beat, cx);
                if beat.charge.is_some() {
                    self.ranges.look(&self.facts, cx);
                }
            }
            Message::Bids(bids) => market.bids(from, bids, facts, cx),
            Message::Accept {
                task,
                epoch,
                since,
                bids,
            } => market.accepted(from, (task, epoch), (since, bids), facts, cx),
            Message::Refuse {
                task,
                epoch,
                reason,
                known,
                bids,
            } => market.refused(from, (task, epoch), (reason, known), bids, facts, cx),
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
                    self.facts.witness.release(from.node(), task, epoch);
                    self.released(task, cx);
                }
            }
            _ => {}
        }
        self.catch_up(cx);
    }

    pub(crate) fn answer_observer(&mut self, from: NodeId, between: Between, cx: &mut Context<'_>) {
        self.facts.witness.answer_observer(from, between);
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
            Between::Drains(drains) => self.learn_drains(from, drains, cx),
            between => {
                if let Between::Digest(sign) = &between {
                    self.facts.compare_reach(from, sign, cx);
                }
                self.facts.witness.handle(from, edition, between, cx.now.time);
            }
        }
        self.catch_up(cx);
    }
}

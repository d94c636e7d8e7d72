//! The distributed strategy: every robot chooses for itself, tells its neighbours, and claims what it comes to.
//!
//! No node is special. Witnesses say which tasks are open, and that is passed on from neighbour to neighbour, as are the
//! bundles of the robots. A robot that has chosen a task, and was not outbid for a while, claims it, under an epoch of
//! its own making; the witnesses see to it that no other can own it meanwhile.
//!
//! All that is said here may be lost. Signs of life carry digests of what their sender knows; whoever knows otherwise
//! asks.
//!
//! The hybrid strategy is the same in [cells]: robots choose together with those of their cell only, and each task is
//! left to one cell. While a coordinator of all cells is heard, its [advice](advice) is followed instead.
//!
//! In a large fleet, a [shortlist] from the leading witness replaces the neighbours and the cell of each robot.

mod advice;
mod agenda;
mod audience;
mod bid;
mod bidding;
mod board;
mod cell_tasks;
mod cells;
mod choice;
mod neighbours;
mod shortlist;
mod talk;
mod team;
mod window;

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use advice::Advice;
use agenda::Agenda;
use bidding::Bidding;
use board::{Board, Heard};
use cells::Cells;
use choice::{Choosing, Steps};
use neighbours::Neighbours;
use shortlist::Shortlist;
use window::Window;

use crate::allocate::consensus::{Consensus, Gossip};
use crate::computation::{Lendable, Running};
use crate::config::Config;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::{Order, TaskRecord};
use crate::message::{Message, Posting, Scope};
use crate::regime::Strategy;
use crate::schedule::Schedule;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::{Repeat, Time};

pub(crate) use bid::Robot;
pub(crate) use bidding::Claims;

/// What others told of a task.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Recalled {
    /// What people ordered.
    pub(crate) order: Order,
    pub(crate) owner: Option<(RobotId, Epoch)>,
}

/// One node's part in it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Distributed {
    me: NodeId,
    boot: u32,
    board: Board,
    neighbours: Neighbours,
    /// Whether who hears whom has changed since the gossip was told.
    unseen: bool,
    consensus: Consensus,
    /// Versions of the bundle here that were told with signs, within the last [`Config::settle`] and the one before.
    told: VecDeque<(Time, u32)>,
    /// Who must be told of bundles, and who has heard what a neighbour said.
    gossip: Gossip,
    floods: Gossip,
    /// Where robots choose in cells.
    cells: Option<Cells>,
    advice: Advice,
    /// In a large fleet, while a leading witness is heard.
    shortlist: Option<Shortlist>,
    /// Whether all robots choose, whether the one on this node does, and whether this node tells others of tasks.
    all_choose: bool,
    chooses: bool,
    called: bool,
    /// Whether the robot, though it chooses, wants nothing for now.
    holds_back: bool,
    agenda: Agenda,
    /// What others told of tasks, until a witness on this node has been reminded of it.
    recalled: SortedMap<TaskId, Recalled>,
    bidding: Bidding,
    window: Window,
    /// What is left to do for the robot's next choice, and the computation that does so if it did not fit into one call.
    steps: Steps,
    choosing: Running<Choosing>,
    /// Whether that computation has ended, and the robot has yet to claim what it has chosen.
    has_chosen: bool,
    /// Signs given.
    number: u32,
    /// Those whom a sign named last; none if somebody has asked since.
    named: Option<Vec<NodeId>>,
    next_sign: Repeat,
    /// Not before then is a neighbour asked what it knows.
    next_question: Repeat,
}

impl Distributed {
    /// Of a node with the restart count `boot`, and of the robot that it runs on, if it does.
    pub(crate) fn new(
        me: NodeId,
        boot: u32,
        plan: Option<&Schedule>,
        strategy: Strategy,
        config: &Config,
    ) -> Self {
        let longest = config.limits.bundle.max(config.limits.plan);
        let consensus = match plan {
            Some(plan) => Consensus::bidder(me.robot(), boot, longest, plan.clone()),
            None => Consensus::relay(longest),
        };
        Distributed {
            me,
            boot,
            board: Board::default(),
            neighbours: Neighbours::new(me),
            unseen: false,
            consensus,
            told: VecDeque::new(),
            gossip: Gossip::new(),
            floods: Gossip::new(),
            cells: None,
            advice: Advice::default(),
            shortlist: None,
            all_choose: strategy.robots_choose(),
            chooses: strategy.robots_choose(),
            called: false,
            holds_back: false,
            agenda: Agenda::new(),
            recalled: SortedMap::new(),
            bidding: Bidding::default(),
            window: Window::default(),
            steps: Steps::default(),
            choosing: Running::Idle,
            has_chosen: false,
            number: 0,
            named: None,
            next_sign: Repeat::default(),
            next_question: Repeat::default(),
        }
    }

    /// How many nodes it hears directly.
    pub(crate) const fn neighbour_count(&self) -> usize {
        self.neighbours.len()
    }

    /// Whether it does anything.
    pub(crate) const fn takes_part(&self) -> bool {
        self.chooses || self.called
    }

    /// Lets the next [`act`](Self::act) go on with an interrupted choice.
    pub(crate) fn handle_timeout(&mut self, now: Time) {
        self.agenda.handle_timeout();
        if self.choosing.due().is_some_and(|due| due <= now) {
            self.agenda.think_by(now);
        }
    }

    pub(crate) fn next_timeout(&self) -> Time {
        let choosing = self.choosing.due().unwrap_or(Time::NEVER);
        match self.takes_part() {
            true => choosing
                .min(self.next_sign.next())
                .min(self.agenda.next_timeout()),
            false => Time::NEVER,
        }
    }

    pub(crate) fn computation(&mut self) -> &mut dyn Lendable {
        &mut self.choosing
    }

    /// The fleet's `strategy`, whether the robot on this node chooses for itself, and whether others who do are heard by
    /// a witness on this node.
    pub(crate) fn follow(&mut self, strategy: Strategy, chooses: bool, called: bool, cx: &mut Context<'_>) {
        (self.all_choose, self.called) = (strategy.robots_choose(), called);
        if core::mem::replace(&mut self.chooses, chooses) && !chooses {
            self.rest(cx);
        }
        if self.takes_part() {
            self.set_cells(strategy != Strategy::Distributed, cx);
        }
    }

    /// Whether the robot lets others have what it would choose, until further notice.
    pub(crate) fn hold_back(&mut self, holds_back: bool, cx: &Context<'_>) {
        if core::mem::replace(&mut self.holds_back, holds_back) != holds_back {
            self.agenda.stir(cx);
        }
    }

    /// Its robot wants nothing any more: others decide. What it knows is kept for the next time.
    fn rest(&mut self, cx: &mut Context<'_>) {
        self.choosing = Running::Idle;
        self.consensus.set_limit(0);
        self.consensus.think(cx.now.time, &mut cx.travel);
        self.consensus.claim(Vec::new());
        self.bidding.clear();
        self.advice = Advice::default();
        self.agenda.look_at(self.board.iter().map(|(task, _)| task));
        self.send_news(cx);
        self.leave_cell(cx);
        self.shortlist = None;
        self.next_sign = Repeat::default();
        self.agenda.calm();
    }

    /// The tasks that have not ended, as far as is known here.
    pub(crate) fn live(&self) -> impl Iterator<Item = TaskId> + '_ {
        self.board.live(Scope::ALL)
    }

    /// The tasks that have not ended, as far as they are known here, for a witness that has lost its memory. Each has
    /// with it whether all that comes before it is done.
    pub(crate) fn records(&self) -> Vec<(TaskRecord, bool)> {
        self.board.records().collect()
    }

    /// Time has passed, or something has happened: does what is due.
    pub(crate) fn act(&mut self, robot: Option<&mut dyn Robot>, cx: &mut Context<'_>) {
        if !self.takes_part() {
            return;
        }
        let now = cx.now.time;
        let mut robot = robot;
        if self.next_sign.is_due(now, cx.config.heartbeat) {
            self.forget_old_shortlist(cx);
            self.forget_old_advice(cx);
            self.board.tidy(now, cx.config.remember);
            if self.shortlist.is_some() {
                self.renew_bundles(cx);
            } else {
                self.look_around(robot.as_deref_mut(), cx);
                self.give_sign(cx);
            }
            self.agenda.stir(cx);
        }
        if let Some(robot) = robot.as_deref_mut() {
            self.see_claims(robot, cx);
        }
        if now >= self.agenda.due() {
            self.agenda.calm();
            if self.awaits_shortlist(cx) {
                self.choosing = Running::Idle;
                return;
            }
            self.ask_for_missing(cx);
            self.think(robot, cx);
            self.send_news(cx);
        }
    }

    /// A witness on this node says how a task stands. If there are many neighbours, and all hear the witness that leads,
    /// that one alone tells them.
    pub(crate) fn post(&mut self, posting: &Posting, leader: Option<NodeId>, cx: &Context<'_>) {
        let limit = cx.config.limits.tasks;
        let revision = posting.content.as_ref().and_then(|(task, _)| task.revision());
        let known = self.board.get(posting.task);
        let news = known.is_none_or(|post| post.revision() < revision);
        if self.board.join(posting, cx.now.time, limit) == Heard::New {
            let other = leader.filter(|leader| *leader != self.me && self.neighbours.are_many());
            if !other.is_some_and(|leader| self.is_heard_by_all(leader)) {
                self.agenda.queue_to_send(posting.task, news);
            }
            self.agenda.look_anew(posting.task, &self.board);
            self.agenda.stir(cx);
        }
        self.recall(posting.task);
    }

    /// What others told of tasks, for a witness on this node.
    pub(crate) fn take_recalled(&mut self) -> SortedMap<TaskId, Recalled> {
        core::mem::take(&mut self.recalled)
    }

    /// Which nodes are neighbours, and which are there.
    fn look_around(&mut self, robot: Option<&mut (dyn Robot + '_)>, cx: &mut Context<'_>) {
        let now = cx.now.time;
        if self.neighbours.drop_silent(now, self.silence(cx)) {
            self.neighbours_changed();
        }
        self.look_at_cells(robot, cx);
        let known: SortedSet<NodeId> = self.consensus.bundles().map(|(robot, _)| robot.node()).collect();
        for (node, absent) in self.neighbours.presences(now, cx.config.absence) {
            if node != self.me && known.contains(&node) {
                self.consensus.set_absent(node.robot(), absent);
            }
        }
        if self.all_choose {
            self.doubt(cx);
        }
    }

    /// Sees which tasks their owners do not seem to know of. Where a coordinator sells them, owners say nothing here.
    fn doubt(&mut self, cx: &Context<'_>) {
        let (now, silence) = (cx.now.time, self.silence(cx));
        let (consensus, cells, neighbours) = (&self.consensus, &self.cells, &self.neighbours);
        // What a robot of another cell claims is not known here, nor for a while what a new one of this cell does.
        let together = |node| cells.as_ref().is_none_or(|cells| cells.includes(node));
        let claims = |robot: RobotId, task| {
            let said = || consensus.is_claimed_by(task, robot);
            let said = together(robot.node()).then(said).flatten();
            // To whom it is advised, a coordinator knows to be open.
            let there = || neighbours.is_there(robot.node(), now, silence);
            said.or_else(|| there().then_some(!self.advice.names(task)))
        };
        let changed = self.board.doubt(now, cx.config.lease.guard(), claims);
        self.agenda.look_at(changed);
    }

    pub(crate) fn handle_message(&mut self, from: NodeId, message: Message, cx: &mut Context<'_>) {
        if !self.takes_part() {
            return;
        }
        let is_listed = self.shortlist.is_some();
        match message {
            Message::Sign(sign) if sign.is_of_shortlist() => self.take_rivals(from, sign, cx),
            Message::Tasks {
                tasks,
                scope: Some(Scope::SHORTLIST),
            } => self.take_shortlist(from, &tasks, cx),
            Message::Sign(sign) if is_listed => self.answer_sign(from, &sign, cx),
            Message::Tasks { tasks, .. } if is_listed && !cx.config.is_witness(self.me) => {
                self.take_contents(tasks, cx)
            }
            Message::Cells(_) if is_listed => {}
            Message::Sign(sign) => self.sign(from, sign, cx),
            Message::Bundles(_) if self.awaits_shortlist(cx) => {}
            Message::Bundles(news) => self.bundles(from, &news, cx),
            Message::Tasks { tasks, scope } => self.tasks(from, &tasks, scope, cx),
            Message::Compare(compare) => self.compare(from, compare, cx),
            Message::Cells(said) => self.receive_cells(from, said, cx),
            Message::Advice { tasks, .. } => self.take_advice(from, tasks, cx),
            _ => {}
        }
    }
}

//! The requests of this node that wait for their answers.

use alloc::string::ToString;
use alloc::vec::Vec;
use core::time::Duration;

use super::answers::{RobotStatus, TaskEnd, TaskStatus};
use super::message::{KIND, RequestMessage};
use crate::agreement::encode;
use crate::config::Config;
use crate::coordinator::Coordinator;
use crate::features::Features;
use crate::halt::{Halt, HaltId};
use crate::ids::{NodeId, RobotId, TaskId, scramble};
use crate::node::admission::process::Process;
use crate::node::halts::Halts;
use crate::node::part::Part;
use crate::orders::{Command, Mode, Order, Outcome, Progress, Refusal, Stage, TaskOutcome};
use crate::output::{Event, Outbox};
use crate::sorted::{SortedMap, SortedSet};
use crate::task::Task;
use crate::time::{Repeat, Time};
use crate::transport::{Class, Destination};

/// A request that nobody has made for this long has no caller that waits.
const ABANDONED: Duration = Duration::from_secs(5);
/// The longest pause between two repeats of an order. A witness drops one that it has not got for longer.
const LONGEST_PAUSE: Duration = Duration::from_secs(2);
/// The most requests of each kind that are sent. Others wait for room, but for those that stop robots.
const MOST: usize = 4_096;
/// The most bytes that a frame adds to an order or an answer.
pub(crate) const HEAD: usize = 32;
/// A node asks again for the end of a task after this many heartbeats.
pub(super) const RENEWAL: u32 = 5;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Client {
    orders: SortedMap<u64, Request<Progress>>,
    /// What the orders that resume without names may end, by the same numbers.
    earlier: SortedMap<u64, EarlierHalts>,
    /// The orders that this node repeats until a majority has them, by the same numbers, and when it next looks at them.
    kept: SortedMap<u64, Order>,
    next: Option<Repeat>,
    ends: SortedMap<TaskId, Request<Result<TaskEnd, Refusal>>>,
    statuses: SortedMap<TaskId, Request<Result<TaskStatus, Refusal>>>,
    halts: Option<Request<Result<Vec<Halt>, Refusal>>>,
    list: Option<List>,
    next_sweep: Repeat,
    /// What this node asks of the witness on it.
    own: Vec<RequestMessage>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Request<T> {
    /// When the caller first and last asked, and when to send again.
    first: Time,
    asked: Time,
    next: Repeat,
    tries: u32,
    /// The latest answer of each witness, and since when it is final.
    answers: SortedMap<NodeId, (Time, T)>,
    is_told: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct List {
    number: u64,
    asked: Time,
    repeat: Repeat,
    robots: Vec<RobotStatus>,
    /// Set when the last page has come.
    end: Option<Result<(), Refusal>>,
}

/// The halts that were in force when an order was first given. A robot knows only its own, so it asks the witnesses.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct EarlierHalts {
    halts: SortedSet<HaltId>,
    /// The witnesses that have answered. `None` once the order is on its way, since all its tries must be equal.
    listed_by: Option<SortedSet<NodeId>>,
}

impl List {
    fn last(&self) -> Option<RobotId> {
        self.robots.last().map(|status| status.robot.id())
    }
}

impl<T> Request<T> {
    const fn new(now: Time) -> Self {
        Request {
            first: now,
            asked: now,
            next: Repeat::at(now),
            tries: 0,
            answers: SortedMap::new(),
            is_told: false,
        }
    }

    /// Whether to send now. The pause doubles from `first` to `longest`.
    fn is_due(&mut self, now: Time, first: Duration, longest: Duration) -> bool {
        let pause = (first * (1 << self.tries.min(8))).min(longest);
        let is_due = self.next.is_due(now, pause);
        if is_due {
            self.tries = self.tries.saturating_add(1);
        }
        is_due
    }
}

impl Request<Progress> {
    /// The best answer. A witness that is behind may refuse what another one carries out, so a refusal waits for the others.
    fn progress(&self, now: Time, config: &Config) -> Progress {
        let rank = |(since, progress): &&(Time, Progress)| match progress.stage {
            Stage::Done if refusals(&progress.outcome) == 0 => 6,
            // The witness may be gone.
            stage if stage != Stage::Done && now.since(*since) > LONGEST_PAUSE * 3 => 0,
            Stage::InForce => 5,
            Stage::Alone => 4,
            Stage::Waiting => 3,
            Stage::Done if self.answers.len() == config.quorum().all().len() => 2,
            Stage::Done if now.since(*since) >= config.auction => 2,
            Stage::Hindered => 1,
            _ => 0,
        };
        let fewest = |answer: &&(Time, Progress)| usize::MAX - refusals(&answer.1.outcome);
        let best = self
            .answers
            .values()
            .max_by_key(|answer| (rank(answer), fewest(answer)));
        let best = best.filter(|answer| rank(answer) > 0);
        best.map_or_else(|| Stage::Waiting.into(), |(_, progress)| progress.clone())
    }
}

fn refusals(outcome: &Outcome) -> usize {
    let is_refused = |(_, outcome): &&(TaskId, TaskOutcome)| {
        matches!(outcome, TaskOutcome::Refused(_) | TaskOutcome::Contested)
    };
    outcome.tasks.iter().filter(is_refused).count() + usize::from(outcome.refusal.is_some())
}

/// Whether `order` has the same effect whenever it arrives. A late pause or drain would undo a later order.
fn is_safe_to_repeat(order: &Order) -> bool {
    let joins = |command: &Command| {
        matches!(
            command,
            Command::Halt(_) | Command::Submit(_) | Command::Cancel(_)
        )
    };
    order.commands.iter().all(joins)
}

fn refused(refusal: Refusal) -> Progress {
    Progress {
        outcome: refusal.into(),
        ..Stage::Done.into()
    }
}

impl Client {
    fn sweep(&mut self, now: Time) {
        if self.next_sweep.is_due(now, ABANDONED) {
            self.orders.retain(|number, request| {
                now.since(request.asked) < ABANDONED || self.kept.contains_key(number)
            });
            self.earlier.retain(|number, _| self.orders.contains_key(number));
            self.ends
                .retain(|_, request| now.since(request.asked) < ABANDONED);
            self.statuses
                .retain(|_, request| now.since(request.asked) < ABANDONED);
        }
        self.halts
            .take_if(|request| now.since(request.asked) >= ABANDONED);
        self.list.take_if(|list| now.since(list.asked) >= ABANDONED);
    }

    /// Takes the answer of a witness.
    pub(crate) fn receive(&mut self, from: NodeId, answer: RequestMessage, now: Time) {
        match answer {
            RequestMessage::Progress(number, progress) => {
                if let Some(request) = self.orders.get_mut(&number) {
                    let known = request
                        .answers
                        .get(&from)
                        .filter(|(_, it)| it.stage == Stage::Done);
                    // An earlier answer may come later.
                    if known.is_none_or(|(_, known)| refusals(&known.outcome) > 0) {
                        let since = known.map_or(now, |(since, _)| *since);
                        request.answers.insert(from, (since, *progress));
                    }
                }
            }
            RequestMessage::Halts(number, halts) => {
                if let Some((request, earlier)) = self.orders.get(&number).zip(self.earlier.get_mut(&number))
                    && let Some(listed_by) = &mut earlier.listed_by
                {
                    // The answer was under way for a while, so the halts are even older than it says.
                    let older = halts
                        .into_iter()
                        .filter(|(_, age)| *age >= now.since(request.first));
                    earlier.halts.extend(older.map(|(halt, _)| halt));
                    listed_by.insert(from);
                }
            }
            RequestMessage::Ended(task, end) => {
                let request = self.ends.get_mut(&task);
                let is_open = |it: &&mut Request<_>| !matches!(it.answers.get(&from), Some((_, Ok(_))));
                if let Some(request) = request.filter(is_open) {
                    request.answers.insert(from, (now, end));
                }
            }
            RequestMessage::Status(number, task, status) => {
                let request = self.statuses.get_mut(&task);
                if let Some(request) = request.filter(|it| it.first.as_micros() == number) {
                    request.answers.insert(from, (now, status));
                }
            }
            RequestMessage::HaltRecords(number, halts) => {
                if let Some(request) = self.halts.as_mut().filter(|it| it.first.as_micros() == number) {
                    request.answers.insert(from, (now, halts));
                }
            }
            RequestMessage::Robots(number, after, page) => {
                let is_meant =
                    |list: &&mut List| (list.number, list.last(), &list.end) == (number, after, &None);
                if let Some(list) = self.list.as_mut().filter(is_meant) {
                    list.repeat = Repeat::at(now);
                    list.end = match page {
                        Ok((robots, more)) => {
                            list.robots.extend(robots);
                            (!more).then_some(Ok(()))
                        }
                        Err(refusal) => Some(Err(refusal)),
                    };
                }
            }
            _ => {}
        }
    }

    /// Returns what this node has asked of the witness on it.
    pub(crate) fn take_own(&mut self) -> Vec<RequestMessage> {
        core::mem::take(&mut self.own)
    }
}

impl Part for Client {
    fn next_timeout(&self) -> Option<Time> {
        self.next.map(Repeat::next)
    }
}

/// Sends the requests of this node to the witnesses.
pub(crate) struct ClientHandler<'a> {
    pub(crate) client: &'a mut Client,
    pub(crate) out: &'a mut Outbox,
    pub(crate) me: &'a Process,
    pub(crate) config: &'a Config,
    pub(crate) live_config: &'a Config,
    pub(crate) leader: Option<NodeId>,
    pub(crate) halts: &'a Halts,
    pub(crate) coordinator: Option<&'a Coordinator>,
}

impl ClientHandler<'_> {
    /// Sends `order` to the witnesses if that is due, and returns what they have answered so far.
    pub(crate) fn ask_for_order(&mut self, now: Time, order: &Order) -> Progress {
        if let Err(refusal) = self.check_witnesses(order.mode() == Mode::Leader) {
            return refused(refusal);
        }
        if order.is_of_application() {
            return refused(Refusal::Other(
                "only a node with a vote can carry this order out".to_string(),
            ));
        }
        let content = u64::from(order.content()) << 32 | u64::from(order.attempt);
        let number = scramble(order.key() ^ scramble(content));
        let config = self.live_config;
        let client = &mut *self.client;
        client.sweep(now);
        if !client.orders.contains_key(&number) {
            let (bytes, most) = (encode(order).len() + HEAD, config.limits.message());
            if bytes > most {
                let why = alloc::format!(
                    "the order has {bytes} bytes, and a message {most} at most: give fewer tasks at a time"
                );
                return refused(Refusal::Other(why));
            }
            if client.orders.len() >= MOST && order.mode() != Mode::Stop {
                return Stage::Waiting.into();
            }
        }
        let request = client.orders.entry(number).or_insert(Request::new(now));
        request.asked = now;
        let mut progress = request.progress(now, config);
        let is_done = progress.stage == Stage::Done;
        let has_acted = is_done || matches!(progress.stage, Stage::InForce | Stage::Alone);
        progress.is_new = has_acted && !core::mem::replace(&mut request.is_told, true);
        if is_done && order.id.is_none() {
            // Such an order acts each time that it is given.
            client.orders.remove(&number);
            client.earlier.remove(&number);
        } else if !is_done {
            // Without an id, each repeat would act again.
            let start = scramble(request.first.as_micros() ^ scramble(self.me.boot.into()));
            let id = order
                .id
                .or(Some(scramble(number ^ self.me.id.scrambled() ^ start)));
            let is_taken = has_acted || progress.outcome.pending_tasks().next().is_some();
            if is_taken && is_safe_to_repeat(order) && !client.kept.contains_key(&number) {
                client.kept.insert(number, Order { id, ..order.clone() });
                client.next.get_or_insert(Repeat::at(now + config.retry));
            }
            if request.is_due(now, config.retry, LONGEST_PAUSE) {
                self.send_request(number, Order { id, ..order.clone() });
            }
        }
        progress
    }

    fn send_request(&mut self, number: u64, mut order: Order) {
        if order.is_sweeping() && order.seen.is_none() {
            let Some(halts) = self.earlier_halts(number, order.is_fresh) else {
                return self.ask_witnesses(Class::Control, &RequestMessage::ListHalts(number));
            };
            order.seen = Some(halts);
        }
        let is_halt = order.commands.iter().any(|it| matches!(it, Command::Halt(_)));
        let class = if is_halt { Class::Safety } else { Class::Control };
        self.ask_witnesses(class, &RequestMessage::Order(number, order));
    }

    /// Returns the halts that the order with this `number` may end, once enough witnesses have listed them. One is enough for
    /// an order that `is_fresh`, which needs no majority.
    fn earlier_halts(&mut self, number: u64, is_fresh: bool) -> Option<Vec<HaltId>> {
        let (known, quorum) = (self.halts.list(self.coordinator), self.config.quorum());
        let earlier = self.client.earlier.entry(number).or_insert_with(|| EarlierHalts {
            halts: known.iter().map(Halt::id).collect(),
            listed_by: Some(SortedSet::new()),
        });
        earlier.listed_by.take_if(|listed_by| {
            (is_fresh && !listed_by.is_empty()) || quorum.is_majority(|witness| listed_by.contains(&witness))
        });
        earlier
            .listed_by
            .is_none()
            .then(|| earlier.halts.iter().copied().collect())
    }

    /// Sends the orders again that a witness has taken and that no majority has yet, also if their callers have gone.
    pub(crate) fn repeat_kept_orders(&mut self, now: Time) {
        let (client, config) = (&mut *self.client, self.config);
        if client.next.take_if(|next| next.has_come(now)).is_none() {
            return;
        }
        let mut due = Vec::new();
        client.kept.retain(|number, order| {
            let Some(request) = client.orders.get_mut(number) else {
                return false;
            };
            let progress = request.progress(now, config);
            // The fleet may have done an old task and forgotten it since.
            let is_old = now.since(request.first) >= config.remember / 2;
            if let [Command::Submit(tasks)] = &order.commands[..]
                && (is_old || progress.stage == Stage::Done)
                && now.since(request.asked) >= config.retry
            {
                let is_accepted = |task: &TaskId| {
                    let mut outcomes = progress.outcome.tasks.iter();
                    outcomes.any(|(id, it)| {
                        id == task && matches!(it, TaskOutcome::Accepted | TaskOutcome::Ended(_))
                    })
                };
                let lost = tasks.iter().map(Task::id).filter(|task| !is_accepted(task));
                lost.for_each(|task| self.out.event(Event::NotAccepted(task)));
                return false;
            }
            let is_open = progress.stage != Stage::Done && (!is_old || order.mode() == Mode::Stop);
            if is_open && request.is_due(now, config.retry, LONGEST_PAUSE) {
                due.push((*number, order.clone()));
            }
            is_open
        });
        client.next = (!client.kept.is_empty()).then(|| Repeat::at(now + config.retry));
        for (number, order) in due {
            self.send_request(number, order);
        }
    }

    pub(crate) fn ask_for_end(&mut self, now: Time, task: TaskId) -> Result<Option<TaskEnd>, Refusal> {
        self.check_witnesses(false)?;
        let (client, config) = (&mut *self.client, self.config);
        client.sweep(now);
        if client.ends.len() >= MOST && !client.ends.contains_key(&task) {
            return Ok(None);
        }
        let request = client.ends.entry(task).or_insert(Request::new(now));
        request.asked = now;
        let ends = request.answers.values().filter_map(|(_, end)| end.as_ref().ok());
        if let Some(end) = ends.max_by_key(|end| end.results.len()) {
            return Ok(Some(end.clone()));
        }
        // Each majority has a witness that knows an accepted task.
        if config
            .quorum()
            .is_majority(|witness| request.answers.contains_key(&witness))
        {
            let answers = client.ends.remove(&task).map(|request| request.answers);
            let mut refusals = answers.iter().flat_map(SortedMap::values);
            return refusals
                .next()
                .map_or(Ok(None), |(_, refusal)| refusal.clone().map(Some));
        }
        if request.is_due(now, config.heartbeat, config.heartbeat * RENEWAL) {
            request.answers.clear();
            self.ask_witnesses(Class::Control, &RequestMessage::Await(task));
        }
        Ok(None)
    }

    pub(crate) fn ask_for_status(&mut self, now: Time, task: TaskId) -> Result<Option<TaskStatus>, Refusal> {
        let (retry, leader) = (self.live_config.retry, self.leader_that_explains()?);
        let client = &mut *self.client;
        client.sweep(now);
        if client.statuses.len() >= MOST && !client.statuses.contains_key(&task) {
            return Ok(None);
        }
        let request = client.statuses.entry(task).or_insert(Request::new(now));
        request.asked = now;
        if let Some((_, status)) = request.answers.values().next().cloned() {
            client.statuses.remove(&task);
            return status.map(Some);
        }
        if let Some(leader) = leader
            && request.is_due(now, retry, LONGEST_PAUSE)
        {
            let message = RequestMessage::Explain(request.first.as_micros(), task);
            self.ask(leader, Class::Control, &message);
        }
        Ok(None)
    }

    pub(crate) fn ask_for_halts(&mut self, now: Time) -> Result<Option<Vec<Halt>>, Refusal> {
        let (retry, leader) = (self.live_config.retry, self.leader_that_explains()?);
        self.client.sweep(now);
        let request = self.client.halts.get_or_insert(Request::new(now));
        request.asked = now;
        if let Some((_, halts)) = request.answers.values().next().cloned() {
            self.client.halts = None;
            return halts.map(Some);
        }
        if let Some(leader) = leader
            && request.is_due(now, retry, LONGEST_PAUSE)
        {
            let message = RequestMessage::DescribeHalts(request.first.as_micros());
            self.ask(leader, Class::Control, &message);
        }
        Ok(None)
    }

    /// Returns the leader, unless it runs a build that answers no questions about tasks and halts.
    fn leader_that_explains(&self) -> Result<Option<NodeId>, Refusal> {
        match self.leader {
            Some(leader) if self.me.knows_lack(leader, Features::PROGRESS) => {
                Err(Refusal::Unsupported(leader))
            }
            leader => Ok(leader),
        }
    }

    pub(crate) fn ask_for_list(&mut self, now: Time) -> Result<Option<Vec<RobotStatus>>, Refusal> {
        self.check_witnesses(true)?;
        let (retry, leader) = (self.live_config.retry, self.leader);
        let client = &mut *self.client;
        client.sweep(now);
        if let Some(List { robots, end, .. }) = client.list.take_if(|list| list.end.is_some()) {
            return end.transpose().map(|_| Some(robots));
        }
        let list = client.list.get_or_insert(List {
            number: now.as_micros(),
            asked: now,
            repeat: Repeat::at(now),
            robots: Vec::new(),
            end: None,
        });
        list.asked = now;
        if let Some(leader) = leader
            && list.repeat.is_due(now, retry * 2)
        {
            let message = RequestMessage::List(list.number, list.last());
            self.ask(leader, Class::Control, &message);
        }
        Ok(None)
    }

    pub(crate) fn pass_on_marker(&mut self, marker: u64) {
        self.ask_witnesses(Class::Control, &RequestMessage::Marker(marker));
    }

    /// Refuses at once what no witness would answer.
    fn check_witnesses(&self, needs_leader: bool) -> Result<(), Refusal> {
        let witnesses = &self.config.witnesses;
        let is_earlier = |witness: &NodeId| self.me.knows_lack(*witness, Features::REQUESTS);
        if let Some(leader) = self.leader.filter(|leader| needs_leader && is_earlier(leader)) {
            return Err(Refusal::Unsupported(leader));
        }
        match witnesses.iter().all(is_earlier) {
            true => Err(Refusal::Unsupported(witnesses[0])),
            false => Ok(()),
        }
    }

    fn ask_witnesses(&mut self, class: Class, message: &RequestMessage) {
        for witness in self.config.quorum().all() {
            self.ask(*witness, class, message);
        }
    }

    fn ask(&mut self, witness: NodeId, class: Class, message: &RequestMessage) {
        if !self.me.is_admitted() || self.me.knows_lack(witness, Features::REQUESTS) {
            return;
        }
        match witness == self.me.id {
            true => self.client.own.push(message.clone()),
            false => self
                .out
                .send_extension(Destination::Node(witness), class, KIND, message),
        }
    }
}

//! In a large fleet of robots that choose for themselves, the leading witness sends each robot a shortlist.
//!
//! A shortlist has the tasks that the robot holds or is advised to do, and the open tasks whose
//! [audience](super::audience) it is in. Robots whose shortlists share an open task are rivals. Each robot sends its
//! bids only to its rivals. So the bytes for one task do not depend on the size of the fleet.
//!
//! The witness sends a list when it changes, and its digest and the rivals with each heartbeat.

use alloc::vec::Vec;
use core::cmp::Reverse;

use super::audience::Audiences;
use crate::context::Context;
use crate::coordinator::facts::Facts;
use crate::coordinator::planning::delivery::Delivery;
use crate::ids::{NodeId, TaskId};
use crate::ledger::fingerprint;
use crate::message::{Message, Posting, Scope, Sign};
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::time::{Repeat, Time};
use crate::transport::Class;
use crate::travel::AT_ONCE;

/// The most rivals of one robot. If robots that are no rivals claim the same task, the witnesses refuse one of them.
/// From 32 to 64, routes hardly differ. With 16 they are 7 % longer.
const MOST_RIVALS: usize = 32;

/// What one node was sent last.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Sent {
    /// Ordered by task.
    postings: Vec<Posting>,
    digest: u64,
    rivals: Vec<NodeId>,
}

impl Sent {
    fn send_list(&self, to: NodeId, cx: &mut Context<'_>) {
        let (tasks, scope) = (self.postings.clone(), Some(Scope::SHORTLIST));
        cx.out.send(to, Class::Control, Message::Tasks { tasks, scope });
    }

    fn send_sign(&self, to: NodeId, facts: &Facts, cx: &mut Context<'_>) {
        let sign = Sign::of_shortlist(facts.witness.boot(), self.digest, self.rivals.clone());
        cx.out.send(to, Class::State, Message::Sign(sign));
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(crate) struct Shortlists {
    audiences: Audiences,
    sent: SortedMap<NodeId, Sent>,
    /// When all nodes get their digests again.
    next_round: Repeat,
    /// When the lists are looked at next. `None` while the fleet needs none.
    due: Option<Time>,
    /// Whether a shortlist may lack a task, or a robot its shortlist.
    is_outdated: bool,
}

impl Shortlists {
    /// Starts the timer if the fleet needs shortlists.
    pub(crate) fn start(&mut self, facts: &Facts, cx: &Context<'_>) {
        self.due = self.due.or(are_needed(facts, cx).then_some(cx.now.time));
    }

    pub(crate) const fn note_change(&mut self) {
        self.is_outdated = true;
    }

    pub(crate) const fn next_timeout(&self) -> Option<Time> {
        self.due
    }

    /// Sends what is due. A witness that is not `ready` still learns tasks from the robots, which must not forget any.
    pub(crate) fn tick(&mut self, ready: bool, delivery: &Delivery, facts: &Facts, cx: &mut Context<'_>) {
        let now = cx.now.time;
        self.due = are_needed(facts, cx).then(|| now + cx.config.retry.min(cx.config.heartbeat));
        if !(self.due.is_some() && ready && facts.leading) {
            (self.audiences, self.sent) = Default::default();
            return;
        }
        let is_round = self.next_round.is_due(now, cx.config.heartbeat);
        if core::mem::take(&mut self.is_outdated) || is_round {
            let lists = self.draw_up(delivery, facts, cx);
            self.send_news(&lists, is_round, facts, cx);
        }
    }

    /// A node has missed its list or its sign.
    pub(crate) fn send_again(&self, to: NodeId, facts: &Facts, cx: &mut Context<'_>) {
        if let Some(sent) = self.sent.get(&to) {
            sent.send_list(to, cx);
            sent.send_sign(to, facts, cx);
        }
    }

    fn draw_up(&mut self, delivery: &Delivery, facts: &Facts, cx: &mut Context<'_>) -> Lists {
        let mut lists = Lists::new(facts, cx);
        for (task, robot) in facts.claimed() {
            lists.add(task, [robot.node()], facts);
        }
        for (robot, tasks) in delivery.advice() {
            tasks
                .iter()
                .for_each(|task| lists.add(*task, [robot.node()], facts));
        }
        // While the fleet gathers, the first few robots would be the audience of all tasks.
        if cx.now.time >= facts.complete_from(cx.config) {
            let (audiences, has_more) = self.audiences.update(facts, cx);
            if has_more {
                (self.due, self.is_outdated) = (Some(cx.now.time + cx.config.gather + AT_ONCE), true);
            }
            for (task, robots) in audiences {
                lists.add(task, robots.iter().map(|robot| robot.node()), facts);
            }
        }
        lists
    }

    /// Sends the lists that have a new task to bid for. In a round, sends all digests, and all lists that changed.
    fn send_news(&mut self, lists: &Lists, is_round: bool, facts: &Facts, cx: &mut Context<'_>) {
        self.sent.retain(|node, _| lists.of_node.contains_key(node));
        for (node, tasks) in &lists.of_node {
            let listed: Vec<&Listed> = tasks.iter().map(|task| &lists.tasks[task]).collect();
            let digest = listed.iter().map(|one| one.digest).fold(0, u64::wrapping_add);
            let is_stranger = !self.sent.contains_key(node);
            let sent = self.sent.entry(*node).or_default();
            let is_news = |one: &&Listed| {
                let place = sent
                    .postings
                    .binary_search_by_key(&one.posting.task, |old| old.task);
                one.is_open && !place.is_ok_and(|place| sent.postings[place] == one.posting)
            };
            let differs = sent.digest != digest;
            if !(is_round || is_stranger || (differs && listed.iter().any(is_news))) {
                continue;
            }
            if differs {
                sent.postings = listed.iter().map(|one| one.posting.clone()).collect();
                sent.send_list(*node, cx);
            }
            (sent.digest, sent.rivals) = (digest, rivals(*node, &listed));
            sent.send_sign(*node, facts, cx);
            send_changed(*node, &listed, facts, cx);
        }
    }
}

/// Sends the content of the open tasks that people have changed. A node does not ask for content that it has.
fn send_changed(to: NodeId, list: &[&Listed], facts: &Facts, cx: &mut Context<'_>) {
    let changed = list.iter().filter(|one| one.is_open && one.is_changed);
    let postings = changed.filter_map(|one| facts.posting(one.posting.task));
    let bytes = |posting: &Posting| {
        Posting::BYTES + posting.content.as_ref().map_or(0, |(task, _)| task.size_bound())
    };
    for tasks in cx.config.limits.batches(postings, bytes) {
        cx.out
            .send(to, Class::Control, Message::Tasks { tasks, scope: None });
    }
}

/// Lost robots count too, so that a fleet near the limit does not change back and forth.
fn are_needed(facts: &Facts, cx: &Context<'_>) -> bool {
    facts.strategy.robots_choose() && facts.members.len() > cx.config.limits.invited
}

/// A task that is on some shortlists.
struct Listed {
    posting: Posting,
    digest: u64,
    is_open: bool,
    is_changed: bool,
    readers: Vec<NodeId>,
}

/// The shortlists of all nodes, as they should be now.
struct Lists {
    of_node: SortedMap<NodeId, SortedSet<TaskId>>,
    tasks: SortedMap<TaskId, Listed>,
    /// The most tasks of a list: it is sent in one frame.
    longest: usize,
}

impl Lists {
    /// Creates empty lists. Witnesses get one too, which stops them telling all robots of all tasks.
    fn new(facts: &Facts, cx: &Context<'_>) -> Self {
        let alive = facts.members.alive();
        let witnesses = cx.config.witnesses.iter().chain(&cx.config.successors);
        let nodes = alive.map(|(robot, _)| robot.node()).chain(witnesses.copied());
        Lists {
            of_node: nodes.map(|node| (node, SortedSet::new())).collect(),
            tasks: SortedMap::new(),
            longest: cx.config.limits.frame / Posting::BYTES,
        }
    }

    /// Puts `task` and the rest of its team on the lists of `nodes`, as far as these have room.
    fn add(&mut self, task: TaskId, nodes: impl IntoIterator<Item = NodeId> + Clone, facts: &Facts) {
        for task in [task].into_iter().chain(facts.team_of(task)) {
            let Some(mut listed) = self.tasks.remove(&task).or_else(|| Listed::of(task, facts)) else {
                continue;
            };
            for node in nodes.clone() {
                let list = self.of_node.get_mut(&node);
                if list.is_some_and(|list| list.len() < self.longest && list.insert(task)) {
                    listed.readers.push(node);
                }
            }
            self.tasks.insert(task, listed);
        }
    }
}

impl Listed {
    /// Returns `None` for a task that has ended or is not accepted.
    fn of(task: TaskId, facts: &Facts) -> Option<Self> {
        let mut posting = facts.posting(task)?;
        let (content, _) = posting.content.take()?;
        (!posting.state.phase.is_terminal()).then(|| Listed {
            digest: fingerprint(&posting),
            posting,
            is_open: facts.is_free(task),
            is_changed: content.revision().is_some(),
            readers: Vec::new(),
        })
    }
}

/// Returns the nodes that share the most open tasks with `node`.
fn rivals(node: NodeId, list: &[&Listed]) -> Vec<NodeId> {
    let open = list.iter().filter(|one| one.is_open);
    // The first readers of a task are the nearest ones, and so the likely winners.
    let readers = open.flat_map(|one| one.readers.iter().take(MOST_RIVALS));
    let mut others: Vec<NodeId> = readers.copied().filter(|other| *other != node).collect();
    others.order();
    let mut shares: Vec<&[NodeId]> = others.chunk_by(PartialEq::eq).collect();
    shares.order_by_key(|share| Reverse(share.len()));
    shares.iter().take(MOST_RIVALS).map(|share| share[0]).collect()
}

//! What a node says to its neighbours, what they say, and what it answers.

use alloc::vec::Vec;

use super::{Distributed, Heard, Recalled};
use crate::bundle::{Bundle, BundleNews, Followed};
use crate::config::Limits;
use crate::context::Context;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::ledger::Order;
use crate::message::{Compare, Message, Posting, Scope, Sign};
use crate::sorted::{Sort, SortedSet};
use crate::time::Time;
use crate::transport::Class;

/// Nothing is told again more often than so.
const TOLD: usize = 16;

/// `postings` in messages that keep to the limits of their length.
fn batches(postings: impl Iterator<Item = Posting>, limits: &Limits) -> Vec<Vec<Posting>> {
    limits.batches(postings, |posting| {
        let content = posting.content.as_ref();
        Posting::BYTES + content.map_or(0, |(task, _)| task.size_bound())
    })
}

/// Which version of a bundle is known here: none, if it is only a part of one.
fn version(robot: RobotId, bundle: &Bundle) -> (RobotId, u32, u32) {
    let whole = bundle.is_whole().then(|| bundle.version());
    (robot, bundle.boot(), whole.unwrap_or_default())
}

/// What to ask for after news that do not follow from the bundle known here. Each answer is another one than these news: else two
/// nodes would ask and answer for ever.
fn missing(news: &BundleNews, known: &Bundle) -> Option<(RobotId, u32, u32)> {
    let (robot, boot, from) = version(news.robot, known);
    let contradicts = news.boot == boot && news.base <= from;
    match news.base {
        0 => None, // all was told, and is refused
        _ if contradicts => Some((robot, boot, 0)),
        _ => Some((robot, boot, from)),
    }
}

fn send_compare(to: NodeId, compare: Compare, cx: &mut Context<'_>) {
    cx.out.send(to, Class::Control, Message::Compare(compare));
}

impl Distributed {
    pub(super) fn sign(&mut self, from: NodeId, mut sign: Sign, cx: &mut Context<'_>) {
        let (now, limit) = (cx.now.time, cx.config.limits.robots);
        if !self.neighbours.note(from, sign.boot, sign.number, now, limit) {
            return;
        }
        for (robot, boot, number) in &sign.others {
            if robot.node() != self.me {
                self.neighbours.note(robot.node(), *boot, *number, now, limit);
            }
        }
        let changed = self.neighbours.receive(from, &mut sign, now);
        if changed {
            self.neighbours_changed();
        }
        if self.neighbours.is_to_be_asked(from, changed) {
            cx.out.send(from, Class::State, Message::Compare(Compare::Near));
        }
        let (here, patience) = (self.digests(), cx.config.heartbeat * 4);
        let mut theirs = sign.digests;
        if !self.is_together_with(from) {
            theirs.0 = here.0;
        }
        let differs = self.neighbours.differs(from, theirs, here, now, patience);
        if (differs.0 || differs.1) && self.next_question.is_due(now, cx.config.retry) {
            self.ask(from, differs, cx);
        }
        let incomplete = self
            .board
            .actions_to_ask_for(cx.config.is_witness(from), now, cx.config);
        if !incomplete.is_empty() {
            send_compare(from, Compare::Content(incomplete), cx);
        }
    }

    /// Shows a neighbour what is known here, for it to tell what it knows besides.
    fn ask(&mut self, neighbour: NodeId, (bundles, tasks): (bool, bool), cx: &mut Context<'_>) {
        if bundles {
            let known = self.consensus.bundles();
            let known = known.map(|(robot, bundle)| version(robot, bundle));
            send_compare(neighbour, Compare::Bundles(known.collect()), cx);
        }
        if tasks {
            let compare = Compare::Tasks(alloc::vec![(Scope::ALL, self.board.sum(Scope::ALL))]);
            send_compare(neighbour, compare, cx);
        }
    }

    pub(super) fn bundles(&mut self, from: NodeId, news: &[BundleNews], cx: &mut Context<'_>) {
        let mut missed = Vec::new();
        let mut changed = false;
        self.unseen |= self.neighbours.are_many() && self.neighbours.meet(from, cx.now.time);
        self.see_neighbours();
        for news in news.iter().take(cx.config.limits.batch) {
            if !self.is_together_with(news.robot.node()) {
                continue;
            }
            let known = self.consensus.bundle(news.robot).is_some();
            if !known && self.consensus.bundles().count() >= cx.config.limits.robots {
                continue;
            }
            let (robot, now) = (news.robot, cx.now.time);
            if let Some(list) = &mut self.shortlist {
                list.receive_bundle(robot, now);
                if robot.node() != self.me {
                    self.consensus.set_absent(robot, false);
                }
            } else {
                // The robot will be absent one day, though no sign of it was ever heard.
                self.neighbours
                    .note(robot.node(), news.boot, 0, now, cx.config.limits.robots);
            }
            match self.gossip.learn(from, news, &mut self.consensus) {
                Followed::Changed { .. } => changed = true,
                Followed::Known => {}
                Followed::Gap => {
                    let known = self.consensus.bundle(news.robot);
                    missed.extend(known.and_then(|bundle| missing(news, bundle)));
                }
            }
        }
        if !missed.is_empty() {
            send_compare(from, Compare::Missed(missed), cx);
        }
        if changed {
            self.agenda.stir(cx);
        }
    }

    pub(super) fn compare(&mut self, from: NodeId, compare: Compare, cx: &mut Context<'_>) {
        match compare {
            Compare::Bundles(known) => {
                let named: SortedSet<RobotId> = known.iter().map(|(robot, ..)| *robot).collect();
                let all = self.consensus.bundles().map(|(robot, _)| robot);
                let unknown = all.filter(|robot| !named.contains(robot));
                let unknown: Vec<_> = unknown.map(|robot| (robot, 0, 0)).collect();
                self.send_missing(from, known.into_iter().chain(unknown), cx);
            }
            Compare::Missed(known) => self.send_missing(from, known.into_iter(), cx),
            Compare::Tasks(sums) => self.look_into(from, &sums, cx),
            Compare::Near => self.named = None,
            Compare::Content(tasks) => {
                let known =
                    |task: &TaskId| self.board.get(*task).is_some_and(|post| post.content().is_some());
                let tasks = tasks.into_iter().take(cx.config.limits.batch);
                let tasks: Vec<TaskId> = tasks.filter(known).collect();
                self.send_tasks(from, &tasks, None, cx);
            }
        }
    }

    fn send_missing(
        &mut self,
        to: NodeId,
        known: impl Iterator<Item = (RobotId, u32, u32)>,
        cx: &mut Context<'_>,
    ) {
        let news = known.filter_map(|(robot, boot, version)| {
            let bundle = self.consensus.bundle(robot)?;
            let newer = (bundle.boot(), bundle.version()) > (boot, version);
            let base = if bundle.boot() == boot { version } else { 0 };
            newer.then(|| bundle.news(robot, base))
        });
        let news: Vec<BundleNews> = news.take(cx.config.limits.robots).collect();
        for part in news.chunks(cx.config.limits.batch) {
            cx.out.send(to, Class::Control, Message::Bundles(part.to_vec()));
        }
    }

    pub(super) fn tasks(
        &mut self,
        from: NodeId,
        tasks: &[Posting],
        scope: Option<Scope>,
        cx: &mut Context<'_>,
    ) {
        let (now, limit) = (cx.now.time, cx.config.limits.tasks);
        // Of many neighbours each compares what it knows with others before this node could tell all of them.
        let many = self.neighbours.are_many();
        let relayed = self.is_heard_by_all(from);
        let mut outdated = Vec::new();
        for posting in tasks.iter().take(cx.config.limits.batch) {
            match self.board.join(posting, now, limit) {
                Heard::New => {
                    self.agenda.look_anew(posting.task, &self.board);
                    if !relayed || (scope.is_some() && !many) {
                        self.agenda.queue_to_send(posting.task, posting.content.is_some());
                    }
                    self.recall(posting.task);
                    self.agenda.stir(cx);
                }
                Heard::Ended => outdated.push(posting.task),
                Heard::Known => {}
            }
        }
        let nameless = self.board.nameless(tasks.iter().map(|posting| posting.task));
        if !nameless.is_empty() {
            send_compare(from, Compare::Content(nameless), cx);
        }
        if let Some(scope) = scope.filter(|scope| scope.is_valid()) {
            let named: SortedSet<TaskId> = tasks.iter().map(|posting| posting.task).collect();
            outdated.extend(self.board.live(scope).filter(|task| !named.contains(task)));
            let knows_less = |posting: &&Posting| {
                let mine = self.board.posting(posting.task, true);
                mine.is_some_and(|mine| mine != **posting)
            };
            outdated.extend(tasks.iter().filter(knows_less).map(|posting| posting.task));
        }
        outdated.order();
        outdated.dedup();
        self.send_tasks(from, &outdated, None, cx);
    }

    /// Tells, or asks closer, where the sums differ.
    fn look_into(&mut self, from: NodeId, sums: &[(Scope, u64)], cx: &mut Context<'_>) {
        let differences = self.board.compare(sums, cx.config.limits.batch);
        for scope in differences.whole {
            let tasks: Vec<TaskId> = self.board.live(scope).collect();
            self.send_tasks(from, &tasks, Some(scope), cx);
        }
        if !differences.closer.is_empty() {
            send_compare(from, Compare::Tasks(differences.closer), cx);
        }
    }

    /// Sends tasks with all that is known of them; if they are all of a part, that is said where one message says all.
    fn send_tasks(&mut self, to: NodeId, tasks: &[TaskId], scope: Option<Scope>, cx: &mut Context<'_>) {
        let postings = tasks.iter().filter_map(|task| self.board.posting(*task, true));
        let mut parts = batches(postings, &cx.config.limits);
        if parts.is_empty() && scope.is_some() {
            parts.push(Vec::new());
        }
        let scope = scope.filter(|_| parts.len() == 1);
        for tasks in parts {
            cx.out.send(to, Class::Control, Message::Tasks { tasks, scope });
        }
    }

    /// What people ordered of a task, and who owns it, may be news to a witness on this node: also if it has said so itself,
    /// and forgot.
    pub(super) fn recall(&mut self, task: TaskId) {
        let Some(post) = self.board.get(task) else { return };
        let owner = post.last_owner().map(|robot| (robot, post.epoch()));
        let order = post.last_order();
        if owner.is_some() || order != Order::default() {
            self.recalled.insert(task, Recalled { order, owner });
        }
    }

    pub(super) fn give_sign(&mut self, cx: &mut Context<'_>) {
        self.number += 1;
        let changed = |nodes: &Vec<NodeId>| match &self.named {
            Some(named) => named != nodes && !self.neighbours.are_many(),
            None => true,
        };
        let neighbours = Some(self.neighbours.nodes().to_vec()).filter(changed);
        if neighbours.is_some() {
            self.named = neighbours.clone();
        }
        let sign = Sign {
            boot: self.boot,
            number: self.number,
            digests: self.digests(),
            reach: self.neighbours.reach(),
            near: neighbours,
            others: self.neighbours.take_unsent(),
        };
        let sign = Message::Sign(sign);
        match self.speaks_to_all() {
            true => cx.out.neighbours(Class::State, &sign),
            false => self.send_to_circle(Class::State, sign, cx),
        }
        self.resend_bundle(cx);
    }

    /// What the robot here came to want is told again with each sign, as long as others are waited for: it may have been
    /// lost.
    fn resend_bundle(&mut self, cx: &mut Context<'_>) {
        let me = self.me.robot();
        let Some(bundle) = self.consensus.bundle(me) else {
            return;
        };
        let waited = |since: Time| since + cx.config.settle <= cx.now.time;
        while self.told.get(1).is_some_and(|(at, _)| waited(*at)) || self.told.len() >= TOLD {
            self.told.pop_front();
        }
        let base = self.told.front().map_or(0, |(_, version)| *version);
        let news = (base < bundle.version()).then(|| bundle.news(me, base));
        self.told.push_back((cx.now.time, bundle.version()));
        if let Some(news) = news {
            self.send_to_circle(Class::Control, Message::Bundles(alloc::vec![news]), cx);
        }
    }

    fn digests(&self) -> (u64, u64) {
        (self.consensus.digest(), self.board.sum(Scope::ALL))
    }

    /// Tells all neighbours what is new.
    pub(super) fn send_news(&mut self, cx: &mut Context<'_>) {
        let tasks = self.agenda.take_to_send();
        if self.shortlist.is_some() {
            return self.send_to_rivals(cx);
        }
        let postings = tasks.into_iter();
        let postings = postings.filter_map(|(task, whole)| self.board.posting(task, whole));
        for tasks in batches(postings, &cx.config.limits) {
            self.send_to_neighbours(Class::Control, Message::Tasks { tasks, scope: None }, cx);
        }
        self.see_neighbours();
        let mut news = self.gossip.tell(&self.consensus);
        while !news.is_empty() {
            let more = news.split_off(news.len().min(cx.config.limits.batch));
            self.send_to_circle(Class::Control, Message::Bundles(news), cx);
            news = more;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::BundleBid;

    fn news(version: u32, base: u32, keep: u32, tasks: &[u128]) -> BundleNews {
        let bid = |task: &u128| BundleBid {
            task: TaskId::from_u128(*task),
            cost: crate::objective::Cost::default(),
        };
        BundleNews {
            robot: RobotId::from_u128(1),
            boot: 2,
            version,
            base,
            claims: None,
            keep,
            bids: tasks.iter().map(bid).collect(),
            cut: false,
        }
    }

    /// What is asked for after `told`, by a node that knows version 3 with two bids.
    fn asked(told: &BundleNews) -> Option<(u32, u32)> {
        let mut known = Bundle::new(2);
        known.follow(&news(3, 0, 0, &[7, 8]), 4);
        assert_eq!(known.follow(told, 4), Followed::Gap);
        missing(told, &known).map(|(_, boot, version)| (boot, version))
    }

    #[test]
    fn no_question_leads_to_the_same_answer_again() {
        assert_eq!(asked(&news(5, 4, 0, &[])), Some((2, 3)), "version 4 was missed");
        assert_eq!(asked(&news(4, 3, 3, &[])), Some((2, 0)), "another version 3");
        assert_eq!(asked(&news(4, 0, 0, &[1, 2, 3, 4, 5])), None, "too long");
    }
}

//! Auctions and awards.
//!
//! This is the way of each task from its submission to the robot that takes it: queued, bid for, awarded, accepted.
//!
//! The market does not choose which tasks are sold, nor does it change what is known. It is given [`Listing`]s, and its
//! [`News`] say what has come of them.

mod announce;
mod awards;
mod bidders;
mod lots;
mod queue;
mod sales;
mod team_award;

use alloc::collections::VecDeque;
use alloc::vec::Vec;

pub(super) use announce::Listing;
pub(super) use bidders::Bidders;
use lots::Lots;
use sales::Sale;

use super::facts::Facts;
use super::timers::Timers;
use crate::allocate::Rule;
use crate::bid::Decline;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::sorted::SortedMap;
use crate::time::Time;

/// What the coordinator has to follow up.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum News {
    /// The task is for sale, and waits to be listed.
    Queued(TaskId),
    /// The robot has accepted the task, and names it in its heartbeats from the one with this number on.
    Accepted(TaskId, RobotId, u32),
    /// This robot has declined a task that was planned for it.
    Declined(TaskId, RobotId, Decline),
    /// Nobody took the task, for these reasons. It rests.
    Unsold(TaskId, Vec<(RobotId, Decline)>),
    /// The award of the task came to nothing, and no lease of it can run. With the robot, if that had accepted it.
    Unanswered(TaskId, Option<RobotId>),
}

/// A timer whose reason has gone does nothing.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
enum Timer {
    /// Announce the lots from one number until another again, to those who have not answered.
    Repeat(u32, u32),
    /// Stop waiting for answers to a lot.
    Close(u32),
    /// Repeat an award.
    Retry(TaskId),
    /// Offer a task again.
    Reoffer(TaskId),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Market {
    /// The restart count of this coordinator: its epochs are told by it.
    boot: u32,
    /// The tasks that have been for sale here, until they end.
    sales: SortedMap<TaskId, Sale>,
    lots: Lots,
    timers: Timers<Timer>,
    news: VecDeque<News>,
}

impl Market {
    pub(super) fn new(boot: u32, rule: Rule) -> Self {
        Market {
            boot,
            sales: SortedMap::new(),
            lots: Lots::new(rule),
            timers: Timers::new(),
            news: VecDeque::new(),
        }
    }

    pub(super) fn poll(&mut self) -> Option<News> {
        self.news.pop_front()
    }

    /// Lots with lower numbers are sold.
    pub(super) fn open_from(&self) -> u32 {
        self.lots.open_from()
    }

    pub(super) fn next_timeout(&self) -> Option<Time> {
        self.timers.next()
    }

    /// Does the next thing that is due.
    pub(super) fn ring(&mut self, facts: &Facts, cx: &mut Context<'_>) {
        let Some(timer) = self.timers.pop(cx.now.time) else {
            return;
        };
        match timer {
            Timer::Repeat(from, until) => self.repeat(from, until, facts, cx),
            Timer::Close(lot) if self.extend(lot, facts, cx) => {}
            Timer::Close(lot) => {
                self.close(lot, facts, cx);
                self.award(facts, cx);
            }
            Timer::Retry(task) => self.retry(task, facts, cx),
            Timer::Reoffer(task) => self.offer_again(task, facts, cx.now.time),
        }
    }
}

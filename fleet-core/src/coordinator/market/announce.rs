//! Asking robots what tasks would cost them: announcing, waiting for answers, closing.

use alloc::vec::Vec;
use core::time::Duration;

use super::bidders::Bidders;
use super::lots::Bidding;
use super::sales::Stage;
use super::{Facts, Market, Timer};
use crate::bid::Decline;
use crate::config::Limits;
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::message::{Answer, Lot, Message};
use crate::sorted::SortedMap;
use crate::standing::Standing;
use crate::time::Time;
use crate::transport::Class;
use crate::travel::{AT_ONCE, SLICE};

/// The work of seeing whether one robot can do one task.
const LOOK: Duration = Duration::from_nanos(40);

/// A task that is to be sold now.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Listing {
    pub(crate) task: TaskId,
    pub(crate) standing: Standing,
    /// The robot that the plan has for it.
    pub(crate) planned: Option<RobotId>,
}

/// `lots` in messages that keep to the limits of their length.
fn batches(lots: Vec<Lot>, limits: &Limits) -> Vec<Vec<Lot>> {
    limits.batches(lots, |lot| lot.task.size_bound())
}

fn announce_to(lots: SortedMap<RobotId, Vec<Lot>>, cx: &mut Context<'_>) {
    for (robot, lots) in lots {
        for batch in batches(lots, &cx.config.limits) {
            cx.out
                .send(robot.node(), Class::Control, Message::Announce(batch));
        }
    }
}

impl Market {
    /// Asks for bids, as far as robots can keep more lots in mind. If listings are left, returns when to try them again.
    pub(crate) fn announce(
        &mut self,
        listings: &[Listing],
        bidders: &Bidders,
        facts: &Facts,
        cx: &mut Context<'_>,
    ) -> Option<Time> {
        let responsive = facts.members.responsive(cx.now.time, cx.config);
        let (mut to_all, mut to_some) = (Vec::new(), SortedMap::<RobotId, Vec<Lot>>::new());
        let (from, enough, mut again) = (self.lots.next(), cx.travel.work() + SLICE, None);
        for listing in listings {
            // Teams come as a whole.
            let is_full = self.lots.len() >= cx.config.limits.lots;
            if (is_full || cx.travel.work() >= enough) && !facts.is_bound(listing.task) {
                again = Some(cx.now.time + if is_full { cx.config.retry } else { AT_ONCE });
                continue;
            }
            cx.travel.charge(LOOK * facts.members.len() as u32);
            let Some((lot, invited)) = self.open_for(listing, bidders, facts, cx) else {
                continue;
            };
            if invited.len() * 2 > responsive {
                to_all.push(lot);
            } else {
                invited
                    .into_iter()
                    .for_each(|robot| to_some.entry(robot).or_default().push(lot.clone()));
            }
        }
        for batch in batches(to_all, &cx.config.limits) {
            cx.out.broadcast(Class::Control, Message::Announce(batch));
        }
        announce_to(to_some, cx);
        let until = self.lots.next();
        if from < until {
            self.timers
                .set(cx.now.time + cx.config.retry, Timer::Repeat(from, until));
        }
        again
    }

    /// A lot for a task, and who is asked to bid for it; without anybody to ask, it waits.
    fn open_for(
        &mut self,
        listing: &Listing,
        bidders: &Bidders,
        facts: &Facts,
        cx: &mut Context<'_>,
    ) -> Option<(Lot, Vec<RobotId>)> {
        let (task, standing) = (listing.task, listing.standing);
        let item = &facts.record(task)?.task;
        let sale = self
            .sales
            .get_mut(&task)
            .filter(|sale| sale.stage == Stage::Queued)?;
        sale.planned = listing.planned;
        let (invited, booked) = bidders.invite(item, sale.planned, sale.reach, facts, cx);
        if invited.is_empty() {
            let full = booked.into_iter().map(|robot| (robot, Decline::Full));
            self.unsold(task, full.chain(facts.unable(task, cx.now.time)).collect(), cx);
            return None;
        }
        let number = self.lots.open(task, standing, cx.now.utc, invited.clone());
        self.timers
            .set(cx.now.time + cx.config.auction, Timer::Close(number));
        sale.stage = Stage::Bidding(number);
        let lot = Lot {
            number,
            task: (**item).clone(),
            standing,
            first_stop: facts.first_stop(task),
        };
        Some((lot, invited))
    }

    /// Asks those again who have not answered.
    pub(super) fn repeat(&mut self, from: u32, until: u32, facts: &Facts, cx: &mut Context<'_>) {
        let mut again = SortedMap::<RobotId, Vec<Lot>>::new();
        for (number, sale) in self.lots.waiting(from, until) {
            let Some(record) = facts.record(sale.task) else {
                continue;
            };
            for robot in &sale.waiting {
                again.entry(*robot).or_default().push(Lot {
                    number,
                    task: (*record.task).clone(),
                    standing: sale.standing,
                    first_stop: facts.first_stop(sale.task),
                });
            }
        }
        if !again.is_empty() {
            self.timers
                .set(cx.now.time + cx.config.retry, Timer::Repeat(from, until));
        }
        announce_to(again, cx);
    }

    /// Waits once more for answers to a lot, if the robot that it is planned for has not answered. That robot is likely
    /// to be the cheapest. Returns whether the lot stays open.
    pub(super) fn extend(&mut self, lot: u32, facts: &Facts, cx: &Context<'_>) -> bool {
        let is_awaited = self.lots.get(lot).is_some_and(|sale| {
            let awaited = self.planned(sale.task).filter(|it| sale.waiting.contains(it));
            let planned = awaited.and_then(|robot| facts.members.get(robot));
            // A robot that has been silent all along may be gone.
            planned.is_some_and(|member| cx.now.time.since(member.heard()) < cx.config.auction)
        });
        let extends = is_awaited && self.lots.note_extension(lot);
        if extends {
            self.timers
                .set(cx.now.time + cx.config.auction, Timer::Close(lot));
        }
        extends
    }

    /// Stops waiting for answers to a lot.
    pub(super) fn close(&mut self, lot: u32, facts: &Facts, cx: &mut Context<'_>) {
        let Some(sale) = self.lots.get(lot) else {
            return;
        };
        if !sale.is_closed() {
            self.put_up(lot, facts);
        }
        self.drop_unwanted(lot, facts, cx);
    }

    /// The waiting for answers to a lot is over: it can be awarded, alone or with its team.
    pub(super) fn put_up(&mut self, lot: u32, facts: &Facts) {
        let task = self.lots.get(lot).map(|sale| sale.task);
        match task.is_some_and(|task| facts.is_bound(task)) {
            true => self.lots.bind(lot),
            false => self.lots.enter(lot),
        }
    }

    /// A lot that has been closed without a bid is taken off the market, to be offered again.
    pub(super) fn drop_unwanted(&mut self, lot: u32, facts: &Facts, cx: &mut Context<'_>) {
        if self.lots.get(lot).is_some_and(Bidding::is_unwanted) {
            self.give_up(lot, facts, cx);
        }
    }

    /// Nobody is to be had for it: it is offered again later.
    pub(super) fn give_up(&mut self, lot: u32, facts: &Facts, cx: &mut Context<'_>) {
        let Some(sale) = self.lots.get(lot) else { return };
        let (task, declined) = (sale.task, declined(sale, facts, cx.now.time));
        self.withdraw(lot);
        self.unsold(task, declined, cx);
    }

    /// Takes a lot off the market.
    pub(super) fn withdraw(&mut self, lot: u32) {
        let Some(sale) = self.lots.remove(lot) else {
            return;
        };
        if let Some(sale) = self.sales.get_mut(&sale.task).filter(|sale| sale.lot().is_some()) {
            sale.stage = Stage::Idle;
        }
    }
}

/// Who did not bid for a lot, and why.
pub(super) fn declined(sale: &Bidding, facts: &Facts, now: Time) -> Vec<(RobotId, Decline)> {
    let answers = sale
        .answers
        .iter()
        .filter_map(|(robot, (_, answer))| match answer {
            Answer::Decline(Decline::TooCostly) => {
                let own = facts.prices.objection(*robot, sale.task);
                Some((*robot, own.unwrap_or(Decline::TooCostly)))
            }
            Answer::Decline(reason) => Some((*robot, reason.clone())),
            Answer::Bid(_) => None,
        });
    answers.chain(facts.unable(sale.task, now)).collect()
}

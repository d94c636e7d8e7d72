//! Offering tasks to the robots that won them, until these accept or refuse; and taking them back.

use alloc::boxed::Box;
use alloc::vec::Vec;

use super::announce::{Listing, declined};
use super::lots::{Bidding, without_rival};
use super::sales::{Offer, Stage, Taker};
use super::team_award::TeamAward;
use super::{Facts, Market, News, Timer};
use crate::allocate::Award as Winner;
use crate::bid::Decline;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::holdup::Holdup;
use crate::ids::{RobotId, TaskId};
use crate::message::{Answer, Award, Lot, Message};
use crate::objective::Cost;
use crate::output::{Awarded, Event};
use crate::planted::{self, Bug};
use crate::pricing::OwnTerm;
use crate::sorted::SortedSet;
use crate::time::Time;
use crate::transport::Class;

impl Market {
    /// Offers to winners what can be awarded.
    pub(crate) fn award(&mut self, facts: &Facts, cx: &mut Context<'_>) {
        if !facts.may_award(cx.now.time) {
            return;
        }
        let mut teams = self.team_awards(facts, cx);
        loop {
            let next = self.lots.next_urgency();
            let first = |team: &mut TeamAward| next.is_none_or(|next| next <= team.urgency);
            if let Some(team) = teams.pop_if(first) {
                for (lot, winner) in self.take_team(&team, facts) {
                    self.offer_to(lot, winner, facts, cx);
                }
            } else if let Some((lot, winner)) = self.lots.next_winner() {
                self.offer_to(lot, winner, facts, cx);
            } else {
                return;
            }
        }
    }

    fn offer_to(&mut self, lot: u32, winner: Winner, facts: &Facts, cx: &mut Context<'_>) {
        let Some(robot) = facts.members.by_seat(winner.robot) else {
            return;
        };
        let Some(task) = self.lots.get(lot).map(|sale| sale.task) else {
            return;
        };
        let Some(sale) = self.sales.get_mut(&task) else {
            return;
        };
        let Some(known) = facts.witness.ledger().get(task) else {
            return;
        };
        let above = known
            .promise
            .epoch
            .max(known.record.state.epoch)
            .max(sale.highest_epoch);
        sale.highest_epoch = above.next(self.boot, facts.witness.id());
        let offer = Offer {
            robot,
            lot,
            cost: winner.cost,
            second: winner.second,
            first: cx.now.time,
            sent: cx.now.time,
        };
        sale.stage = Stage::Awarded(offer);
        let epoch = sale.highest_epoch;
        if let Some(sale) = self.lots.get_mut(lot) {
            let explanation = explain(sale, epoch, offer, facts, cx.now.time);
            sale.holdups = holdups(&explanation, facts, cx);
            sale.explanation = Some(Box::new(explanation));
        }
        self.lots.offered(robot);
        self.send_award(task, facts, cx);
    }

    /// Awards a task to the robot that it is planned for, whatever others would ask for it.
    pub(crate) fn give(&mut self, listing: &Listing, facts: &Facts, cx: &mut Context<'_>) {
        let member = listing.planned.and_then(|robot| facts.members.get(robot));
        let (Some(sale), Some(member)) = (self.sales.get_mut(&listing.task), member) else {
            return;
        };
        sale.planned = listing.planned;
        let lot = self.lots.open_for_one(listing.task, listing.standing, cx.now.utc);
        self.offer_to(lot, without_rival(member.seat, Cost::ZERO), facts, cx);
    }

    /// Sends an award, or repeats it.
    fn send_award(&mut self, task: TaskId, facts: &Facts, cx: &mut Context<'_>) {
        let Some(sale) = self.sales.get_mut(&task) else {
            return;
        };
        let Some(record) = facts.record(task) else { return };
        let Some(offer) = sale.offer() else { return };
        let Some(member) = facts.members.get(offer.robot) else {
            return;
        };
        let Some(bidding) = self.lots.get(offer.lot) else {
            return;
        };
        sale.stage = Stage::Awarded(Offer {
            sent: cx.now.time,
            ..offer
        });
        let award = Award {
            lot: Lot {
                number: offer.lot,
                task: (*record.task).clone(),
                standing: bidding.standing,
                first_stop: facts.first_stop(record.task.id()),
            },
            epoch: sale.highest_epoch,
            boot: member.boot(),
            limit: offer.second,
            rebid: self.lots.others_of(offer.robot, offer.lot, cx.config.limits.lots),
        };
        cx.out
            .send(offer.robot.node(), Class::Control, Message::Award(award));
        if !planted::is(Bug::AwardOnce) {
            self.timers.set(cx.now.time + cx.config.retry, Timer::Retry(task));
        }
    }

    /// An award may have been lost. It is repeated for as long as a lease lasts; if even then nothing is heard of
    /// it, though the robot may be heard, others get the task once no lease of it can run.
    pub(super) fn retry(&mut self, task: TaskId, facts: &Facts, cx: &mut Context<'_>) {
        let (now, lease) = (cx.now.time, cx.config.lease);
        let offer = match self.stage(task) {
            // It said that it would, and never came to own it.
            Stage::Accepted(taker) if taker.at + lease.guard() <= now => {
                return self.news.push_back(News::Unanswered(task, Some(taker.robot)));
            }
            Stage::Awarded(offer) if offer.sent + cx.config.retry <= now => offer,
            _ => return, // of an earlier award; a later timer sees to this one
        };
        if facts.members.is_responsive(offer.robot, now, cx.config) && now < offer.first + lease.length() {
            self.send_award(task, facts, cx);
        } else if now < offer.sent + lease.guard() {
            self.timers.set(now + cx.config.retry, Timer::Retry(task));
        } else {
            self.news.push_back(News::Unanswered(task, None));
        }
    }

    /// Whether `robot` has it under this epoch, as far as is known here.
    pub(crate) fn is_with(&self, task: TaskId, holder: (RobotId, Epoch), facts: &Facts) -> bool {
        facts.tasks.owner(task) == Some(holder) || self.taker(task) == Some(holder)
    }

    pub(crate) fn accepted(
        &mut self,
        from: RobotId,
        (task, epoch): (TaskId, Epoch),
        (since, bids): (u32, Vec<(u32, Answer)>),
        facts: &Facts,
        cx: &mut Context<'_>,
    ) {
        if let Some(offer) = self.take_offer(from, task, epoch) {
            if let Some(sale) = self.lots.get_mut(offer.lot)
                && let Some(awarded) = sale.explanation.take()
            {
                let prices = own_prices(&awarded, facts);
                cx.out.event(Event::Awarded(awarded));
                if !prices.is_empty() {
                    cx.out.event(Event::OwnPrices { task, robots: prices });
                }
                let robots = core::mem::take(&mut sale.holdups);
                if !robots.is_empty() {
                    cx.out.event(Event::Holdups { task, robots });
                }
            }
            self.withdraw(offer.lot);
            let (robot, at) = (from, cx.now.time);
            self.set_stage(task, Stage::Accepted(Taker { robot, epoch, at }));
            self.news.push_back(News::Accepted(task, robot, since));
            self.timers.set(at + cx.config.lease.guard(), Timer::Retry(task));
        } else if !self.is_with(task, (from, epoch), facts) {
            cx.out
                .send(from.node(), Class::Control, Message::Cancel { task, epoch });
        }
        self.renew(from, bids, facts, cx);
    }

    pub(crate) fn refused(
        &mut self,
        from: RobotId,
        (task, epoch): (TaskId, Epoch),
        (reason, known): (Decline, Option<Epoch>),
        bids: Vec<(u32, Answer)>,
        facts: &Facts,
        cx: &mut Context<'_>,
    ) {
        if epoch.issuer == facts.witness.id()
            && let Some(sale) = self.sales.get_mut(&task)
        {
            sale.highest_epoch = sale.highest_epoch.max(known.unwrap_or_default());
        }
        if self.taker(task) == Some((from, epoch)) {
            self.contended(task, facts, cx);
            self.renew(from, bids, facts, cx);
        } else if let Some(offer) = self.take_offer(from, task, epoch) {
            self.see_decline(task, from, &reason);
            if self.lots.get(offer.lot).is_some_and(Bidding::is_without_bids) {
                // The plan does not know enough of this robot: now all are asked for their price.
                self.sales.entry(task).or_default().by_bids = true;
                self.withdraw(offer.lot);
                self.offer(task, facts);
                return self.renew(from, bids, facts, cx);
            }
            if let Some(member) = facts.members.get(from) {
                let answer = Answer::Decline(reason);
                self.lots.answer(offer.lot, from, member.seat, answer);
            }
            self.put_up(offer.lot, facts);
            self.renew(from, bids, facts, cx);
            self.drop_unwanted(offer.lot, facts, cx);
        } else {
            self.renew(from, bids, facts, cx);
        }
    }

    fn see_decline(&mut self, task: TaskId, robot: RobotId, reason: &Decline) {
        let is_planned = self.planned(task) == Some(robot);
        // These two say nothing of what the robot can do.
        if is_planned && !matches!(reason, Decline::Dearer | Decline::NotGranted) {
            self.news.push_back(News::Declined(task, robot, reason.clone()));
        }
    }

    /// The robot's bids are fresh, so it may win again.
    fn renew(&mut self, from: RobotId, bids: Vec<(u32, Answer)>, facts: &Facts, cx: &mut Context<'_>) {
        let Some(member) = facts.members.get(from) else {
            return;
        };
        if !self.lots.has_offer(from) {
            self.lots.renewed(member.seat);
        }
        self.bids(from, bids, facts, cx);
    }

    pub(crate) fn bids(
        &mut self,
        from: RobotId,
        bids: Vec<(u32, Answer)>,
        facts: &Facts,
        cx: &mut Context<'_>,
    ) {
        let Some(seat) = facts.members.get(from).map(|member| member.seat) else {
            return;
        };
        let lots = bids.iter().map(|(lot, _)| *lot).collect();
        for (lot, answer) in bids {
            if let (Some(bidding), Answer::Decline(reason)) = (self.lots.get(lot), &answer) {
                self.see_decline(bidding.task, from, reason);
            }
            self.lots.answer(lot, from, seat, answer);
        }
        self.close_answered(&lots, facts, cx);
    }

    /// Closes those of `lots` for which nobody is waited for any more, and awards what can be.
    pub(crate) fn close_answered(&mut self, lots: &SortedSet<u32>, facts: &Facts, cx: &mut Context<'_>) {
        for lot in lots {
            let sale = self.lots.get(*lot);
            if sale.is_some_and(|sale| sale.is_closed() || sale.waiting.is_empty()) {
                self.close(*lot, facts, cx);
            }
        }
        self.award(facts, cx);
    }

    /// Nobody waits for the bids of `robot`, or reckons with them, any more. Returns the lots that it was asked for.
    pub(crate) fn forget_bids(&mut self, robot: RobotId, facts: &Facts) -> SortedSet<u32> {
        let seat = facts.members.get(robot).map(|member| member.seat);
        let lots = seat.map(|seat| self.lots.forget_bidder(robot, seat));
        lots.unwrap_or_default()
    }

    /// `robot` will answer no award any more. Returns the tasks that it was awarded or has accepted.
    pub(crate) fn give_up_on(&mut self, robot: RobotId) -> SortedSet<TaskId> {
        self.lots.answered(robot);
        let tasks = self.sales.keys().copied();
        tasks.filter(|task| self.winner(*task) == Some(robot)).collect()
    }

    /// The offer of `task` under `epoch` to `robot`, which has answered it.
    fn take_offer(&mut self, robot: RobotId, task: TaskId, epoch: Epoch) -> Option<Offer> {
        let sale = self
            .sales
            .get_mut(&task)
            .filter(|sale| sale.highest_epoch == epoch)?;
        let offer = sale.offer().filter(|offer| offer.robot == robot)?;
        sale.stage = Stage::Bidding(offer.lot);
        self.lots.answered(robot);
        Some(offer)
    }

    /// The task has ended.
    pub(crate) fn forget(&mut self, task: TaskId, facts: &Facts, cx: &mut Context<'_>) {
        self.take_back(task, facts, cx);
        self.sales.remove(&task);
    }

    /// Nobody is offered it, nobody may bid for it.
    pub(crate) fn take_back(&mut self, task: TaskId, facts: &Facts, cx: &mut Context<'_>) {
        let Some(sale) = self.sales.get_mut(&task) else {
            return;
        };
        let (lot, offer) = (sale.lot(), sale.offer());
        sale.stage = Stage::Idle;
        if let Some(lot) = lot {
            self.withdraw(lot);
        }
        if let Some(offer) = offer
            && let Some(member) = facts.members.get(offer.robot)
        {
            // It may win again, with the bids that are known of it: if they are out of date, it refuses.
            self.lots.answered(offer.robot);
            self.lots.renewed(member.seat);
            self.award(facts, cx);
        }
    }
}

/// Returns what `offer` was decided by: the answers to its `sale` at this moment.
fn explain(sale: &Bidding, epoch: Epoch, offer: Offer, facts: &Facts, now: Time) -> Awarded {
    let bids = sale
        .answers
        .iter()
        .filter_map(|(robot, (_, answer))| match answer {
            Answer::Bid(bid) => Some((*robot, *bid)),
            Answer::Decline(_) => None,
        });
    Awarded {
        task: sale.task,
        epoch,
        robot: offer.robot,
        cost: offer.cost,
        second: offer.second,
        opened: sale.opened,
        bids: bids.collect(),
        declined: declined(sale, facts, now),
        silent: sale.waiting.iter().copied().collect(),
    }
}

/// The bidders that the floor holds up.
fn holdups(award: &Awarded, facts: &Facts, cx: &mut Context<'_>) -> Vec<(RobotId, Holdup)> {
    let (Some(_), Some(record)) = (facts.trouble.holdups(), facts.record(award.task)) else {
        return Vec::new();
    };
    let all = award
        .bids
        .iter()
        .map(|(robot, _)| (*robot, facts.holdup(*robot, &record.task, cx)));
    all.filter(|(_, holdup)| *holdup != Holdup::default()).collect()
}

/// What the winner and the other bidders have added by themselves.
fn own_prices(award: &Awarded, facts: &Facts) -> Vec<(RobotId, OwnTerm)> {
    let bidders = award.bids.iter().map(|(robot, _)| *robot);
    let robots: SortedSet<RobotId> = bidders.chain([award.robot]).collect();
    let term = |robot: RobotId| {
        let price = facts.prices.of(robot, award.task).cloned().unwrap_or_default();
        let slowness = facts.prices.slowness(robot).map_or(1.0, |factor| factor.0);
        Some((robot, OwnTerm::of(&price, slowness)?))
    };
    robots.into_iter().filter_map(term).collect()
}

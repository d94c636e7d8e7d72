//! Offering tasks to the robots that won them, until these accept or refuse; and taking them back.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use super::fleet::Fleet;
use super::lots::{Lots, Sale};
use super::market::declined;
use super::plan::Move;
use super::tasks::{Offer, Row, Since, Sold, Stage, Taker};
use super::team_award::TeamAward;
use super::timers::Timer;
use crate::allocate::{Award as Winner, Rule};
use crate::bid::Decline;
use crate::context::Context;
use crate::epoch::Epoch;
use crate::ids::{RobotId, TaskId};
use crate::message::{Answer, Award, Lot, Message};
use crate::objective::Cost;
use crate::output::{Awarded, Event};
use crate::planted::{self, Bug};
use crate::time::Time;
use crate::transport::Class;

/// What is for sale, and who was offered it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Awards {
    /// The restart count of this coordinator: its epochs are told by it.
    boot: u32,
    pub(super) lots: Lots,
}

impl Awards {
    pub(super) fn new(boot: u32, rule: Rule) -> Self {
        Awards {
            boot,
            lots: Lots::new(rule),
        }
    }

    /// Offers to winners what can be awarded.
    pub(super) fn award(&mut self, fleet: &mut Fleet, cx: &mut Context<'_>) {
        if !fleet.may_award(cx.now.time) {
            return;
        }
        let mut teams = self.lots.team_awards(fleet, cx);
        loop {
            let next = self.lots.next_urgency();
            let first = |team: &mut TeamAward| next.is_none_or(|next| next <= team.urgency);
            if let Some(team) = teams.pop_if(first) {
                for (lot, winner) in self.lots.take_team(&team, fleet) {
                    self.offer_to(lot, winner, fleet, cx);
                }
            } else if let Some((lot, winner)) = self.lots.next_winner() {
                self.offer_to(lot, winner, fleet, cx);
            } else {
                return;
            }
        }
    }

    fn offer_to(&mut self, lot: u32, winner: Winner, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let Some(robot) = fleet.members.by_seat(winner.robot) else {
            return;
        };
        let Some(task) = self.lots.get(lot).map(|sale| sale.task) else {
            return;
        };
        let Some(row) = fleet.tasks.get_mut(task) else {
            return;
        };
        let Some(known) = fleet.witness.ledger().get(task) else {
            return;
        };
        let above = known.promise.epoch.max(known.record.state.epoch).max(row.floor);
        row.floor = above.next(self.boot, fleet.witness.id());
        let offer = Offer {
            robot,
            lot,
            cost: winner.cost,
            second: winner.second,
            first: cx.now.time,
            sent: cx.now.time,
        };
        row.set_stage(Stage::Awarded(offer));
        let epoch = row.floor;
        if let Some(sale) = self.lots.get_mut(lot) {
            sale.explanation = Some(Box::new(explain(sale, epoch, offer, fleet, cx.now.time)));
        }
        self.lots.offered(robot);
        self.send_award(task, fleet, cx);
    }

    /// Does what follows from a plan.
    pub(super) fn follow(&mut self, moves: &[Move], fleet: &mut Fleet, cx: &mut Context<'_>) {
        for step in moves {
            match *step {
                Move::Give(task, robot) => self.give(task, robot, fleet, cx),
                Move::Return(task, robot, epoch) => fleet.call_back(task, robot, epoch, cx),
            }
        }
    }

    /// Offers a task to the robot that it is planned for, whatever others would ask for it.
    fn give(&mut self, task: TaskId, robot: RobotId, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let (Some(record), Some(member)) = (fleet.record(task), fleet.members.get(robot)) else {
            return;
        };
        let (standing, seat) = (
            cx.scheme.standing(&record.task, record.submitted, cx.now.utc),
            member.seat,
        );
        fleet.tasks.dequeue(task);
        let lot = self.lots.open_for_one(task, standing, cx.now.utc);
        let winner = Winner {
            lot: 0,
            robot: seat,
            cost: Cost::ZERO,
            second: None,
        };
        self.offer_to(lot, winner, fleet, cx);
    }

    /// Sends an award, or repeats it.
    pub(super) fn send_award(&self, task: TaskId, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let Some(row) = fleet.tasks.get_mut(task) else {
            return;
        };
        let Some(record) = fleet.witness.ledger().get(task).map(|known| &known.record) else {
            return;
        };
        let Some(offer) = row.offer() else { return };
        let Some(member) = fleet.members.get(offer.robot) else {
            return;
        };
        let Some(sale) = self.lots.get(offer.lot) else {
            return;
        };
        row.set_stage(Stage::Awarded(Offer {
            sent: cx.now.time,
            ..offer
        }));
        let award = Award {
            lot: Lot {
                number: offer.lot,
                task: (*record.task).clone(),
                standing: sale.standing,
            },
            epoch: row.floor,
            boot: member.boot(),
            limit: offer.second,
            rebid: self.lots.others_of(offer.robot, offer.lot, cx.config.limits.lots),
        };
        cx.out
            .send(offer.robot.node(), Class::Control, Message::Award(award));
        if !planted::is(Bug::AwardOnce) {
            fleet
                .timers
                .set(cx.now.time + cx.config.retry, Timer::Retry(task));
        }
    }

    pub(super) fn accepted(
        &mut self,
        from: RobotId,
        (task, epoch): (TaskId, Epoch),
        (since, bids): (u32, Vec<(u32, Answer)>),
        fleet: &mut Fleet,
        cx: &mut Context<'_>,
    ) {
        if let Some(offer) = self.take_offer(from, task, epoch, fleet) {
            let sale = self.lots.get_mut(offer.lot);
            if let Some(awarded) = sale.and_then(|sale| sale.explanation.take()) {
                cx.out.event(Event::Awarded(awarded));
            }
            self.lots.withdraw(offer.lot, fleet);
            let at = cx.now.time;
            let start = (from, fleet.boot_of(from));
            if let Some(row) = fleet.tasks.get_mut(task) {
                let robot = from;
                row.set_stage(Stage::Accepted(Taker { robot, epoch, at }));
                let start = Some(start);
                row.since = Since { start, ask: since };
            }
            fleet.timers.set(at + cx.config.lease.guard(), Timer::Retry(task));
        } else if !fleet.tasks.get(task).is_some_and(|row| row.is_with(from, epoch)) {
            cx.out
                .send(from.node(), Class::Control, Message::Cancel { task, epoch });
        }
        self.renew(from, bids, fleet, cx);
    }

    pub(super) fn refused(
        &mut self,
        from: RobotId,
        (task, epoch): (TaskId, Epoch),
        (reason, known): (Decline, Option<Epoch>),
        bids: Vec<(u32, Answer)>,
        fleet: &mut Fleet,
        cx: &mut Context<'_>,
    ) {
        let taken = |row: &Row| {
            row.taker()
                .is_some_and(|taker| (taker.robot, taker.epoch) == (from, epoch))
        };
        if let Some(row) = fleet
            .tasks
            .get_mut(task)
            .filter(|_| epoch.issuer == fleet.witness.id())
        {
            row.floor = row.floor.max(known.unwrap_or_default());
        }
        if fleet.tasks.get(task).is_some_and(taken) {
            fleet.contended(task, cx);
            self.renew(from, bids, fleet, cx);
        } else if let Some(offer) = self.take_offer(from, task, epoch, fleet) {
            if fleet.is_planned(task, cx.config)
                && let Some(row) = fleet.tasks.get_mut(task)
            {
                // The plan does not know enough of this robot: now all are asked for their price.
                row.by_bids = true;
                self.lots.withdraw(offer.lot, fleet);
                fleet.offer(task, cx);
                return self.renew(from, bids, fleet, cx);
            }
            if let Some(member) = fleet.members.get(from) {
                let answer = Answer::Decline(reason);
                self.lots.answer(offer.lot, from, member.seat, answer);
            }
            self.lots.put_up(offer.lot, fleet);
            self.renew(from, bids, fleet, cx);
            self.lots.drop_unwanted(offer.lot, fleet, cx);
        } else {
            self.renew(from, bids, fleet, cx);
        }
    }

    /// The robot's bids are fresh, so it may win again.
    fn renew(&mut self, from: RobotId, bids: Vec<(u32, Answer)>, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let Some(member) = fleet.members.get(from) else {
            return;
        };
        if !self.lots.has_offer(from) {
            self.lots.renewed(member.seat);
        }
        self.bids(from, bids, fleet, cx);
    }

    pub(super) fn bids(
        &mut self,
        from: RobotId,
        bids: Vec<(u32, Answer)>,
        fleet: &mut Fleet,
        cx: &mut Context<'_>,
    ) {
        let Some(seat) = fleet.members.get(from).map(|member| member.seat) else {
            return;
        };
        let lots = bids.iter().map(|(lot, _)| *lot).collect();
        for (lot, answer) in bids {
            self.lots.answer(lot, from, seat, answer);
        }
        self.close_answered(&lots, fleet, cx);
    }

    /// Closes those of `lots` for which nobody is waited for any more, and awards what can be.
    pub(super) fn close_answered(&mut self, lots: &BTreeSet<u32>, fleet: &mut Fleet, cx: &mut Context<'_>) {
        for lot in lots {
            let sale = self.lots.get(*lot);
            if sale.is_some_and(|sale| sale.is_closed() || sale.waiting.is_empty()) {
                self.lots.close(*lot, fleet, cx);
            }
        }
        self.award(fleet, cx);
    }

    /// Nobody waits for the bids of `robot`, or reckons with them, any more.
    pub(super) fn forget_bids(&mut self, robot: RobotId, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let seat = fleet.members.get(robot).map(|member| member.seat);
        let lots = seat.map(|seat| self.lots.forget_bidder(robot, seat));
        self.close_answered(&lots.unwrap_or_default(), fleet, cx);
    }

    /// The offer of `task` under `epoch` to `robot`, which has answered it.
    fn take_offer(&mut self, robot: RobotId, task: TaskId, epoch: Epoch, fleet: &mut Fleet) -> Option<Offer> {
        let row = fleet.tasks.get_mut(task).filter(|row| row.floor == epoch)?;
        let offer = row.offer().filter(|offer| offer.robot == robot)?;
        row.set_stage(Stage::Bidding(offer.lot));
        self.lots.answered(robot);
        Some(offer)
    }

    /// Nobody is offered it, nobody may bid for it.
    pub(super) fn take_back(&mut self, task: TaskId, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let sold = fleet.tasks.take_back(task);
        self.clear(sold, fleet, cx);
    }

    /// What was for sale is not any more.
    pub(super) fn clear(&mut self, sold: Option<Sold>, fleet: &mut Fleet, cx: &mut Context<'_>) {
        let Some(Sold { lot, offer }) = sold else { return };
        if let Some(lot) = lot {
            self.lots.withdraw(lot, fleet);
        }
        if let Some(offer) = offer
            && let Some(member) = fleet.members.get(offer.robot)
        {
            // It may win again, with the bids that are known of it: if they are out of date, it refuses.
            self.lots.answered(offer.robot);
            self.lots.renewed(member.seat);
            self.award(fleet, cx);
        }
    }
}

/// Returns what `offer` was decided by: the answers to its `sale` at this moment.
fn explain(sale: &Sale, epoch: Epoch, offer: Offer, fleet: &Fleet, now: Time) -> Awarded {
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
        declined: declined(sale, fleet, now),
        silent: sale.waiting.iter().copied().collect(),
    }
}

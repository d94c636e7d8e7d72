//! Many auctions at once: which lots there are, who bids for them, and who wins.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::allocate::{Auction, Award, Rule};
use crate::holdup::Holdup;
use crate::ids::{RobotId, TaskId};
use crate::message::Answer;
use crate::objective::Cost;
use crate::output::Awarded;
use crate::sorted::{SortedMap, SortedSet};
use crate::standing::{Standing, Urgency};
use crate::time::UtcTime;

/// All lots that are for sale.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Lots {
    auction: Auction,
    lots: SortedMap<u32, Bidding>,
    /// The lot in each slot of the auction.
    slots: SortedMap<usize, u32>,
    next: u32,
    bidders: SortedMap<RobotId, Bidder>,
    /// Lots that are awarded together with those of their team, once the waiting for answers is over.
    bound: SortedSet<u32>,
    /// Bidders that are kept for a team until others of it have answered.
    reserved: SortedSet<usize>,
}

/// One lot.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Bidding {
    pub(super) task: TaskId,
    pub(super) standing: Standing,
    pub(super) opened: UtcTime,
    /// Who was asked, by id.
    invited: Vec<RobotId>,
    pub(super) waiting: SortedSet<RobotId>,
    pub(super) answers: SortedMap<RobotId, (usize, Answer)>,
    /// Why the robot that is offered the lot won it. Other robots go on bidding until that robot has accepted.
    pub(super) explanation: Option<Box<Awarded>>,
    /// What the floor had added to the bids by then.
    pub(super) holdups: Vec<(RobotId, Holdup)>,
    /// Its place in the auction, once the waiting is over and until it is awarded.
    slot: Option<usize>,
    closed: bool,
    /// Whether the wait for answers was extended.
    extended: bool,
}

impl Bidding {
    /// Whether answers are waited for no more.
    pub(super) const fn is_closed(&self) -> bool {
        self.closed
    }

    /// Whether it is awarded by plan, and nobody was asked.
    pub(super) fn is_without_bids(&self) -> bool {
        self.invited.is_empty()
    }

    /// Whether it has no bid, though it is in the auction.
    pub(super) fn is_unwanted(&self) -> bool {
        let bids = |(_, answer): &(usize, Answer)| matches!(answer, Answer::Bid(_));
        self.slot.is_some() && !self.answers.values().any(bids)
    }
}

/// A robot that was asked for its price.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Bidder {
    /// The lots that it was invited to and that are open.
    lots: SortedSet<u32>,
    /// Whether it was offered a task and has not answered.
    offered: bool,
}

impl Lots {
    pub(super) fn new(rule: Rule) -> Self {
        Lots {
            auction: Auction::new(rule),
            lots: SortedMap::new(),
            slots: SortedMap::new(),
            next: 1,
            bidders: SortedMap::new(),
            bound: SortedSet::new(),
            reserved: SortedSet::new(),
        }
    }

    /// How many there are.
    pub(super) fn len(&self) -> usize {
        self.lots.len()
    }

    /// The number of the next one.
    pub(super) const fn next(&self) -> u32 {
        self.next
    }

    /// Lots with lower numbers are sold.
    pub(super) fn open_from(&self) -> u32 {
        self.lots.first_key_value().map_or(self.next, |(lot, _)| *lot)
    }

    pub(super) fn get(&self, lot: u32) -> Option<&Bidding> {
        self.lots.get(&lot)
    }

    pub(super) fn get_mut(&mut self, lot: u32) -> Option<&mut Bidding> {
        self.lots.get_mut(&lot)
    }

    /// Those from one number to another that wait for answers.
    pub(super) fn waiting(&self, from: u32, until: u32) -> impl Iterator<Item = (u32, &Bidding)> {
        let lots = self.lots.range(from..until).map(|(lot, bidding)| (*lot, bidding));
        lots.filter(|(_, bidding)| !bidding.closed)
    }

    /// A new lot, for which `invited` are asked.
    pub(super) fn open(
        &mut self,
        task: TaskId,
        standing: Standing,
        now: UtcTime,
        invited: Vec<RobotId>,
    ) -> u32 {
        let lot = self.next;
        self.next += 1;
        for robot in &invited {
            self.bidders.entry(*robot).or_default().lots.insert(lot);
        }
        let bidding = Bidding {
            task,
            standing,
            opened: now,
            waiting: invited.iter().copied().collect(),
            invited,
            answers: SortedMap::new(),
            explanation: None,
            holdups: Vec::new(),
            slot: None,
            closed: false,
            extended: false,
        };
        self.lots.insert(lot, bidding);
        lot
    }

    /// A lot that is planned for one robot: nobody else is asked.
    pub(super) fn open_for_one(&mut self, task: TaskId, standing: Standing, now: UtcTime) -> u32 {
        let lot = self.open(task, standing, now, Vec::new());
        if let Some(bidding) = self.lots.get_mut(&lot) {
            bidding.closed = true;
        }
        lot
    }

    pub(super) fn answer(&mut self, lot: u32, robot: RobotId, seat: usize, answer: Answer) {
        let Some(bidding) = self.lots.get_mut(&lot) else {
            return;
        };
        if bidding.invited.binary_search(&robot).is_err() {
            return;
        }
        bidding.waiting.remove(&robot);
        if let Some(slot) = bidding.slot {
            self.auction.bid(slot, seat, price(&answer));
        }
        bidding.answers.insert(robot, (seat, answer));
    }

    /// The waiting for answers is over: it is awarded to the lowest bidder.
    pub(super) fn enter(&mut self, lot: u32) {
        self.bound.remove(&lot);
        let Some(bidding) = self.lots.get_mut(&lot) else {
            return;
        };
        let slot = self.auction.open(bidding.standing.urgency);
        for (seat, answer) in bidding.answers.values() {
            self.auction.bid(slot, *seat, price(answer));
        }
        (bidding.slot, bidding.closed) = (Some(slot), true);
        self.slots.insert(slot, lot);
    }

    /// The waiting for answers is over: it is put aside, to be awarded together with others of its team.
    pub(super) fn bind(&mut self, lot: u32) {
        if let Some(bidding) = self.lots.get_mut(&lot) {
            bidding.closed = true;
            self.bound.insert(lot);
        }
    }

    /// Notes that the wait for answers is extended. `false` if it is over, or was extended before.
    pub(super) fn note_extension(&mut self, lot: u32) -> bool {
        let bidding = self.lots.get_mut(&lot).filter(|bidding| !bidding.closed);
        bidding.is_some_and(|bidding| !core::mem::replace(&mut bidding.extended, true))
    }

    /// Those that were put aside.
    pub(super) fn bound(&self) -> Vec<u32> {
        self.bound.iter().copied().collect()
    }

    pub(super) fn unbind(&mut self, lot: u32) {
        self.bound.remove(&lot);
    }

    /// The next lot that can be awarded, taken out of the auction, and who won it.
    pub(super) fn next_winner(&mut self) -> Option<(u32, Award)> {
        let award = self.auction.next()?;
        let lot = self.slots.remove(&award.lot)?;
        self.lots.get_mut(&lot)?.slot = None;
        Some((lot, award))
    }

    /// How urgent what `next_winner` would award is.
    pub(super) fn next_urgency(&self) -> Option<Urgency> {
        self.auction.next_urgency()
    }

    /// Takes a lot off the market.
    pub(super) fn remove(&mut self, lot: u32) -> Option<Bidding> {
        let bidding = self.lots.remove(&lot)?;
        self.bound.remove(&lot);
        if let Some(slot) = bidding.slot {
            self.auction.withdraw(slot);
            self.slots.remove(&slot);
        }
        for robot in &bidding.invited {
            if let Some(bidder) = self.bidders.get_mut(robot) {
                bidder.lots.remove(&lot);
            }
        }
        Some(bidding)
    }

    /// The lots that `robot` is asked for besides this one, the latest `most` of them.
    pub(super) fn others_of(&self, robot: RobotId, lot: u32, most: usize) -> Vec<u32> {
        let lots = self.bidders.get(&robot).into_iter().flat_map(|it| &it.lots);
        let mut others: Vec<u32> = lots.copied().filter(|other| *other != lot).collect();
        others.split_off(others.len().saturating_sub(most))
    }

    /// `robot` is offered a task: it wins nothing else until it has answered.
    pub(super) fn offered(&mut self, robot: RobotId) {
        self.bidders.entry(robot).or_default().offered = true;
    }

    /// `robot` has answered, or is not to have the task any more.
    pub(super) fn answered(&mut self, robot: RobotId) {
        if let Some(bidder) = self.bidders.get_mut(&robot) {
            bidder.offered = false;
        }
    }

    pub(super) fn has_offer(&self, robot: RobotId) -> bool {
        self.bidders.get(&robot).is_some_and(|bidder| bidder.offered)
    }

    /// A bidder may win again.
    pub(super) fn renewed(&mut self, seat: usize) {
        self.reserved.remove(&seat);
        self.auction.renewed(seat);
    }

    pub(super) fn is_passed_over(&self, seat: usize) -> bool {
        self.auction.is_passed_over(seat)
    }

    /// A bidder may not win until it is renewed.
    pub(super) fn pass_over(&mut self, seat: usize) {
        self.auction.pass_over(seat);
    }

    /// Keeps bidders for a team that waits for others.
    pub(super) fn reserve(&mut self, seats: impl IntoIterator<Item = usize>) {
        self.reserved.extend(seats);
    }

    /// Those that were kept may win again.
    pub(super) fn release_reserved(&mut self) {
        for seat in core::mem::take(&mut self.reserved) {
            self.renewed(seat);
        }
    }

    /// Nobody waits for the bids of a robot, or reckons with them, any more. Returns the lots that it was asked for.
    pub(super) fn forget_bidder(&mut self, robot: RobotId, seat: usize) -> SortedSet<u32> {
        let bidder = self.bidders.get_mut(&robot);
        let lots = bidder.map(|bidder| core::mem::take(&mut bidder.lots));
        let lots = lots.unwrap_or_default();
        for lot in &lots {
            let Some(bidding) = self.lots.get_mut(lot) else {
                continue;
            };
            bidding.waiting.remove(&robot);
            bidding.answers.remove(&robot);
            if let Some(slot) = bidding.slot {
                self.auction.bid(slot, seat, None);
            }
        }
        self.auction.renewed(seat);
        lots
    }
}

/// The award to the robot in this `seat`, where no second bid limits the price.
pub(super) const fn without_rival(seat: usize, cost: Cost) -> Award {
    Award {
        lot: 0,
        robot: seat,
        cost,
        second: None,
    }
}

pub(super) fn price(answer: &Answer) -> Option<Cost> {
    match answer {
        Answer::Bid(bid) => Cost::new(bid.cost()),
        Answer::Decline(_) => None,
    }
}

//! The sequential auction that gives the waiting tasks of a plan to robots.

use alloc::vec::Vec;
use core::cmp::Reverse;

use ordered_float::OrderedFloat;

use super::seats::unable;
use super::{Replanner, Seat};
use crate::allocate::auction::{Auction, Rule};
use crate::allocate::sale::{Bidders, Effects, Lot, sell};
use crate::objective::Cost;
use crate::sorted::Sort;
use crate::standing::Urgency;
use crate::travel::{Travel, way};

/// An auction with more pairs of a robot and a task than this begins with a round among near robots. This only
/// bounds the work: from 10,000 to a million, routes hardly differ.
const MANY_PAIRS: usize = 50_000;
/// This many robots bid for each task in that round. From 12 to 24, routes hardly differ. With 6 they are 4 % longer.
const NEAR_BIDDERS: usize = 12;

impl Replanner {
    /// A sequential auction of all that is open.
    pub(super) fn auction_off<T: Travel + ?Sized>(&mut self, travel: &mut T) {
        let mut open = self.open();
        if open.len() * self.seats.len() > MANY_PAIRS {
            // One urgency after the other, or less urgent tasks would take the room that distant urgent ones need.
            let urgency = |key: &u32| self.tasks[key].job.urgency();
            open.order_by_key(|key| Reverse(urgency(key)));
            let classes = open
                .chunk_by(|a, b| urgency(a) == urgency(b))
                .map(<[u32]>::to_vec);
            for mut class in classes.collect::<Vec<_>>() {
                self.auction_among(NEAR_BIDDERS, &class, travel);
                class.retain(|key| self.waiting.contains(key));
                self.auction_among(usize::MAX, &class, travel);
            }
        } else {
            self.auction_among(usize::MAX, &open, travel);
        }
    }

    /// Returns the `most` robots that start nearest to a task.
    fn nearest<T: Travel + ?Sized>(&self, key: u32, most: usize, travel: &mut T) -> Vec<usize> {
        if most >= self.seats.len() {
            return (0..self.seats.len()).collect();
        }
        let first = self.tasks[&key].job.first();
        let metres = |seat: &Seat| way(travel, seat.schedule.start().place, first).unwrap_or(f64::INFINITY);
        let mut robots: Vec<_> = self.seats.iter().map(metres).map(OrderedFloat).zip(0..).collect();
        robots.select_nth_unstable(most);
        robots[..most].iter().map(|(_, robot)| *robot).collect()
    }

    /// A sequential auction of the tasks `keys`, each among this many `bidders`.
    fn auction_among<T: Travel + ?Sized>(&mut self, bidders: usize, keys: &[u32], travel: &mut T) {
        let invited = alloc::vec![Vec::new(); self.seats.len()];
        let tasks = keys.iter().map(|key| *key as usize).collect();
        sell(
            Rule::LowestBid,
            tasks,
            &mut Seats {
                plan: self,
                bidders,
                invited,
                for_sale: Vec::new(),
                travel,
            },
        );
    }
}

struct Seats<'a, T: ?Sized> {
    plan: &'a mut Replanner,
    /// How many robots bid for a new lot.
    bidders: usize,
    /// The lots that each robot bids for.
    invited: Vec<Vec<Lot>>,
    /// The task of each open lot, by the number of the lot.
    for_sale: Vec<Option<usize>>,
    travel: &'a mut T,
}

impl<T: Travel + ?Sized> Seats<'_, T> {
    fn price(&mut self, robot: usize, lot: Lot) -> Option<Cost> {
        let (seat, known) = (&self.plan.seats[robot], &self.plan.tasks[&(lot.task as u32)]);
        if seat.schedule.not_begun() >= seat.room || unable(seat, known).is_some() {
            return None;
        }
        Cost::new(seat.schedule.quote(&known.job, self.travel).ok()?.terms.total())
    }
}

impl<T: Travel + ?Sized> Bidders for Seats<'_, T> {
    fn urgency(&self, task: usize) -> Urgency {
        self.plan.tasks[&(task as u32)].job.urgency()
    }

    fn bid(&mut self, new: &[Lot], auction: &mut Auction) {
        // Later lots are displaced tasks, for which the near robots are too busy.
        let bidders = core::mem::replace(&mut self.bidders, usize::MAX);
        for lot in new {
            self.for_sale
                .resize(self.for_sale.len().max(lot.number + 1), None);
            self.for_sale[lot.number] = Some(lot.task);
            for robot in self.plan.nearest(lot.task as u32, bidders, self.travel) {
                self.invited[robot].push(*lot);
                auction.bid(lot.number, robot, self.price(robot, *lot));
            }
        }
    }

    fn bid_again(&mut self, robot: usize, _: &[Lot], auction: &mut Auction) {
        self.invited[robot].retain(|lot| self.for_sale[lot.number] == Some(lot.task));
        for k in 0..self.invited[robot].len() {
            let lot = self.invited[robot][k];
            auction.bid(lot.number, robot, self.price(robot, lot));
        }
    }

    fn take(&mut self, robot: usize, lot: Lot) -> Effects {
        self.for_sale[lot.number] = None;
        let (seat, job) = (
            &mut self.plan.seats[robot],
            &self.plan.tasks[&(lot.task as u32)].job,
        );
        let mut effects = Effects::default();
        if let Ok(quote) = seat.schedule.quote(job, self.travel) {
            self.plan.waiting.remove(&job.key());
            self.plan.waiting.extend(&quote.displaced);
            effects
                .tasks
                .extend(quote.displaced.iter().map(|key| *key as usize));
            seat.schedule.accept(job, quote);
            seat.changed = true;
        }
        effects
    }
}

//! The sequential auction that gives the waiting tasks of a plan to robots.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::cmp::Reverse;

use ordered_float::OrderedFloat;

use super::{Replanner, Seat, unable};
use crate::allocate::auction::{Auction, Rule};
use crate::objective::Cost;
use crate::travel::{Travel, way};

/// An auction with more pairs of a robot and a task than this begins with a round among near robots.
const MANY_PAIRS: usize = 50_000;
/// So many robots bid for each task in that round.
const NEAR_BIDDERS: usize = 12;

impl Replanner {
    /// A sequential auction of all that is open.
    pub(super) fn auction_off<T: Travel + ?Sized>(&mut self, travel: &mut T) {
        let mut open = self.open();
        if open.len() * self.seats.len() > MANY_PAIRS {
            // One urgency after the other, or less urgent tasks would take the room that distant urgent ones need.
            let urgency = |key: &u32| self.tasks[key].job.urgency();
            open.sort_by_key(|key| Reverse(urgency(key)));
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

    /// A sequential auction of the tasks `keys`, each among so many `bidders`.
    fn auction_among<T: Travel + ?Sized>(&mut self, bidders: usize, keys: &[u32], travel: &mut T) {
        let mut auction = Auction::new(Rule::LowestBid);
        let mut lots: BTreeMap<usize, u32> = BTreeMap::new();
        let mut invited: Vec<Vec<(usize, u32)>> = alloc::vec![Vec::new(); self.seats.len()];
        for key in keys {
            let lot = auction.open(self.tasks[key].job.urgency());
            lots.insert(lot, *key);
            for robot in self.nearest(*key, bidders, travel) {
                invited[robot].push((lot, *key));
            }
        }
        for (robot, own) in invited.iter().enumerate() {
            self.bid(robot, &mut auction, own, travel);
        }
        while let Some(award) = auction.next() {
            let Some(key) = lots.remove(&award.lot) else { break };
            let (seat, known) = (&mut self.seats[award.robot], &self.tasks[&key]);
            let mut displaced = Vec::new();
            if let Ok(quote) = seat.schedule.quote(&known.job, travel) {
                displaced.clone_from(&quote.displaced);
                seat.schedule.accept(&known.job, quote);
                seat.changed = true;
                self.waiting.remove(&key);
            }
            self.waiting.extend(&displaced);
            invited[award.robot].retain(|(lot, key)| lots.get(lot) == Some(key));
            self.bid(award.robot, &mut auction, &invited[award.robot], travel);
            for key in displaced {
                let lot = auction.open(self.tasks[&key].job.urgency());
                lots.insert(lot, key);
                for (robot, own) in invited.iter_mut().enumerate() {
                    own.push((lot, key));
                    self.bid(robot, &mut auction, &[(lot, key)], travel);
                }
            }
        }
    }

    fn bid<T: Travel + ?Sized>(
        &self,
        robot: usize,
        auction: &mut Auction,
        lots: &[(usize, u32)],
        travel: &mut T,
    ) {
        let seat = &self.seats[robot];
        let has_room = seat.schedule.not_begun() < seat.room;
        for (lot, key) in lots {
            let known = &self.tasks[key];
            let quote = match unable(seat, known) {
                None if has_room => seat.schedule.quote(&known.job, travel).ok(),
                _ => None,
            };
            auction.bid(
                *lot,
                robot,
                quote.and_then(|quote| Cost::new(quote.terms.total())),
            );
        }
        auction.renewed(robot);
    }
}

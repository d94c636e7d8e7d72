//! The sequential auction: one award after the other.

use alloc::vec::Vec;

use super::work::Work;
use super::{Allocator, Budget};
use crate::allocate::sale::{Bidders, Effects, Lot, sell};
use crate::allocate::search::{Model, Solution};
use crate::allocate::{Auction, Rule};
use crate::invalid::Invalid;
use crate::objective::Cost;

/// An allocator that runs a sequential single-item auction: it awards one task after the other, each to its lowest
/// bidder. The [rule](Rule) says which task is next. By default it is the task with the lowest bid. After each award
/// the winner bids again for all other tasks.
///
/// A bid is what the task adds to the cost of the robot's route, at the best place in it. If the
/// [makespan](crate::allocate::search::Weights::makespan) has a cost, the bid also includes that cost for the whole new
/// route.
///
/// If only the sum of all ways counts and robots have no limits (MiniSum), the result costs at most twice the optimum
/// (Lagoudakis et al. 2005, "Auction-based multi-robot routing"). It takes O(robots x tasks) bids at first, and
/// O(tasks) after each award.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct SequentialAuction {
    /// The rule that chooses the next task. The default is [`Rule::LowestBid`].
    pub rule: Rule,
}

impl Allocator for SequentialAuction {
    fn allocate(
        &self,
        model: &Model,
        plan: Option<&Solution>,
        budget: &mut dyn Budget,
    ) -> Result<Solution, Invalid> {
        let mut robots = Robots {
            work: Work::new(model, plan)?,
            for_sale: Vec::new(),
            budget,
            rounds: 0,
            is_spent: false,
        };
        loop {
            robots.for_sale = alloc::vec![false; model.tasks()];
            sell(self.rule, robots.new_tasks(), &mut robots);
            if robots.is_spent || !robots.work.put_teams() {
                return Ok(robots.work.finish());
            }
        }
    }
}

struct Robots<'a, 'b> {
    work: Work<'a>,
    /// Whether each task has an open lot.
    for_sale: Vec<bool>,
    budget: &'b mut dyn Budget,
    rounds: u64,
    is_spent: bool,
}

impl Robots<'_, '_> {
    /// Returns the tasks that can be awarded and were not for sale until now.
    fn new_tasks(&mut self) -> Vec<usize> {
        let open = self.work.open().into_iter().map(|task| task as usize);
        open.filter(|task| !core::mem::replace(&mut self.for_sale[*task], true))
            .collect()
    }
}

impl Bidders for Robots<'_, '_> {
    fn goes_on(&mut self) -> bool {
        self.is_spent = self.budget.spent(self.rounds) >= 1.0;
        self.rounds += 1;
        !self.is_spent
    }

    fn bid(&mut self, new: &[Lot], auction: &mut Auction) {
        (0..self.work.model.robots()).for_each(|robot| self.bid_again(robot, new, auction));
    }

    fn bid_again(&mut self, robot: usize, open: &[Lot], auction: &mut Auction) {
        for lot in open {
            let gap = self.work.offer(robot, lot.task as u32);
            auction.bid(lot.number, robot, gap.and_then(|gap| Cost::new(gap.price)));
        }
    }

    fn take(&mut self, robot: usize, lot: Lot) -> Effects {
        let (task, mut effects) = (lot.task as u32, Effects::default());
        self.for_sale[lot.task] = false;
        if let Some(gap) = self.work.offer(robot, task) {
            effects.robots.extend(
                self.work
                    .put(robot, task, gap)
                    .into_iter()
                    .map(|robot| robot as usize),
            );
        }
        if !self.work.model.links.behind(task).is_empty() {
            effects.tasks = self.new_tasks();
        }
        effects
    }
}

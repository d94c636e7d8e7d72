//! The loop of a sequential auction within one program: offer, award, let the winner bid again.
//!
//! Each kind of plan has its own [`Bidders`], which say what tasks cost and take them.

use alloc::vec::Vec;

use super::auction::{Auction, Rule};
use crate::standing::Urgency;

/// A task that is for sale.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Lot {
    /// The number of the lot in the [`Auction`].
    pub(super) number: usize,
    /// The number by which the bidders know the task.
    pub(super) task: usize,
}

/// What an award has changed, besides the plan of its winner.
#[derive(Default)]
pub(super) struct Effects {
    /// Robots whose plans have changed too.
    pub(super) robots: Vec<usize>,
    /// Tasks that are for sale now: they were displaced, or have waited for the awarded one.
    pub(super) tasks: Vec<usize>,
}

/// The robots of a plan.
pub(super) trait Bidders {
    /// Only needed if the tasks differ in urgency.
    fn urgency(&self, _task: usize) -> Urgency {
        Urgency::LEAST
    }

    /// Whether the budget allows another award.
    fn goes_on(&mut self) -> bool {
        true
    }

    /// All robots bid for `new` lots.
    fn bid(&mut self, new: &[Lot], auction: &mut Auction);

    /// A robot whose plan has changed bids again for the `open` lots.
    fn bid_again(&mut self, robot: usize, open: &[Lot], auction: &mut Auction);

    /// A robot has won a lot, and puts the task into its plan.
    fn take(&mut self, robot: usize, lot: Lot) -> Effects;
}

/// Awards `tasks` one after the other, and returns those that are left. Their lots are numbered from 0, in order.
pub(super) fn sell(rule: Rule, mut tasks: Vec<usize>, bidders: &mut impl Bidders) -> Vec<usize> {
    let (mut auction, mut open) = (Auction::new(rule), Vec::new());
    loop {
        if !tasks.is_empty() {
            let before = open.len();
            open.extend(tasks.iter().map(|&task| Lot {
                number: auction.open(bidders.urgency(task)),
                task,
            }));
            bidders.bid(&open[before..], &mut auction);
        }
        let Some((place, award)) = bidders.goes_on().then(|| auction.next_with_place()).flatten() else {
            return open.iter().map(|lot| lot.task).collect();
        };
        let effects = bidders.take(award.robot, open.remove(place));
        let others = effects.robots.into_iter().filter(|robot| *robot != award.robot);
        for robot in [award.robot].into_iter().chain(others) {
            bidders.bid_again(robot, &open, &mut auction);
        }
        auction.renewed(award.robot);
        tasks = effects.tasks;
    }
}

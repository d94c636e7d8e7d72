//! The auction where nothing but ways counts.
//!
//! The price of a lot is that of one gap in one plan then, and an award takes away one gap and brings two. So it is
//! enough to know the two lowest bids for each lot: after an award every lot looks at the two new gaps, and only those
//! that were to fill the one that is gone look further. No table of lots and robots is kept.

use alloc::vec::Vec;

use ordered_float::OrderedFloat;

use super::auction::{Auction, Offer, Rule};
use super::problem::Problem;
use super::sale::{Bidders, Effects, Lot};
use crate::schedule::{Errand, Gap, Insertion, Job, Schedule};
use crate::travel::Travel;

/// What a robot asks, and the task before which it would put the lot.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Bid {
    pub(super) cost: f64,
    robot: u32,
    gap: u32,
}

/// Before no task: at the end of a plan.
const END: u32 = u32::MAX;

impl Bid {
    pub(super) const NONE: Bid = Bid {
        cost: f64::INFINITY,
        robot: u32::MAX,
        gap: END,
    };

    /// Nobody was asked yet.
    pub(super) const UNKNOWN: Bid = Bid {
        cost: f64::NAN,
        ..Bid::NONE
    };

    /// For a place in a plan, whichever it is.
    pub(super) const fn of_plan(cost: f64) -> Self {
        Bid { cost, ..Bid::NONE }
    }

    /// Whether it says for which gap it is.
    pub(super) const fn is_for_gap(&self) -> bool {
        self.robot != Bid::NONE.robot
    }

    /// Of equal bids that of the robot with the lower number is lower.
    fn is_below(&self, other: &Bid) -> bool {
        self.cost < other.cost || self.cost == other.cost && self.robot < other.robot
    }

    fn is_for(&self, robot: u32, gap: u32) -> bool {
        self.robot == robot && self.gap == gap
    }

    fn offer(self) -> Option<Offer> {
        (self != Bid::NONE).then_some((OrderedFloat(self.cost), self.robot))
    }
}

/// The lowest bid of a robot with these gaps that is not above `most`.
#[inline]
pub(super) fn cheapest<'a, T: Travel + ?Sized>(
    robot: u32,
    gaps: impl IntoIterator<Item = &'a Gap>,
    errand: &Errand,
    most: f64,
    travel: &mut T,
) -> Bid {
    let mut most = most.min(errand.worth()).min(f64::MAX);
    let mut bid = Bid::NONE;
    for gap in gaps {
        if let Some(cost) = errand.price(gap, most, travel) {
            most = cost;
            let gap = gap.before.unwrap_or(END);
            bid = Bid { cost, robot, gap };
        }
    }
    bid
}

/// What an award did to the plan of its winner.
#[derive(Clone, Debug)]
pub(super) struct Change {
    robot: u32,
    /// The task before which a gap was filled.
    filled: u32,
    /// The gaps in its place.
    new: [Gap; 2],
}

impl Change {
    /// Puts `job` into the schedule of `robot`, which has these gaps until then.
    pub(super) fn make(
        robot: usize,
        schedule: &mut Schedule,
        job: &Job,
        insertion: &Insertion,
        gaps: &mut Vec<Gap>,
    ) -> Option<Self> {
        let filled = schedule.gap(insertion.gap)?.before;
        schedule.insert(job, insertion);
        let behind = insertion.gap + job.stops.len();
        let new = [schedule.gap(insertion.gap)?, schedule.gap(behind)?];
        let place = gaps.iter().position(|gap| gap.before == filled)?;
        gaps.splice(place..=place, new);
        Some(Change {
            robot: robot as u32,
            filled: filled.unwrap_or(END),
            new,
        })
    }

    /// What the robot asks at least that asked no less than `before`.
    #[inline]
    pub(super) fn least<T: Travel + ?Sized>(&self, before: f64, errand: &Errand, travel: &mut T) -> f64 {
        let lower = |least: f64, gap| {
            let price = errand.least(gap, travel);
            if price < least { price } else { least }
        };
        self.new.iter().fold(before, lower)
    }

    /// What the robot, which has these gaps now, asks instead of what it asked `before`.
    pub(super) fn rebid<T: Travel + ?Sized>(
        &self,
        before: Bid,
        gaps: &[Gap],
        errand: &Errand,
        travel: &mut T,
    ) -> Bid {
        let new = cheapest(self.robot, &self.new, errand, before.cost, travel);
        if new != Bid::NONE {
            new
        } else if before.is_for(self.robot, self.filled) {
            cheapest(self.robot, gaps, errand, f64::INFINITY, travel)
        } else {
            before
        }
    }
}

/// A lot and its lowest bids.
struct Lowest {
    task: usize,
    for_all: bool,
    /// Whether `second` is a bid, not only a bound.
    known: bool,
    best: Bid,
    /// Nobody but the best bidder bids below this.
    second: Bid,
    /// `None` if there is no way between its stops.
    errand: Option<Errand>,
}

/// The tasks of `tier` as lots, if only ways count for all of them in all schedules.
fn lots(
    tier: &[usize],
    jobs: &[Option<Job>],
    problem: &Problem,
    schedules: &[Schedule],
) -> Option<Vec<Lowest>> {
    let lot = |&task: &usize| {
        let errand = match &jobs[task] {
            Some(job) => Some(Errand::of(job, problem.objective())?),
            None => None,
        };
        Some(Lowest {
            task,
            for_all: problem.tasks()[task].needs().is_empty(),
            known: true,
            best: Bid::NONE,
            second: Bid::NONE,
            errand,
        })
    };
    let lots: Vec<Lowest> = tier.iter().map(lot).collect::<Option<_>>()?;
    // They are equally urgent: what goes for one goes for all.
    let one = lots.iter().find_map(|lot| lot.errand);
    one.is_none_or(|errand| schedules.iter().all(|schedule| schedule.takes_by_ways(&errand)))
        .then_some(lots)
}

/// The schedules of a problem during an auction.
pub(super) struct Routes<'a, T: ?Sized> {
    pub(super) problem: &'a Problem,
    pub(super) jobs: &'a [Option<Job>],
    pub(super) schedules: &'a mut [Schedule],
    /// The gaps of each schedule.
    pub(super) gaps: Vec<Vec<Gap>>,
    /// What the last award did to the gaps of its winner.
    pub(super) change: Option<Change>,
    /// Each award so far, as its robot and its task.
    pub(super) sales: Vec<(usize, usize)>,
    pub(super) travel: &'a mut T,
}

impl<'a, T: Travel + ?Sized> Routes<'a, T> {
    pub(super) fn new(
        problem: &'a Problem,
        jobs: &'a [Option<Job>],
        schedules: &'a mut [Schedule],
        travel: &'a mut T,
    ) -> Self {
        let gaps = schedules
            .iter()
            .map(|schedule| schedule.gaps().collect())
            .collect();
        Routes {
            problem,
            jobs,
            schedules,
            gaps,
            change: None,
            sales: Vec::new(),
            travel,
        }
    }

    pub(super) fn take(&mut self, robot: usize, task: usize) -> Effects {
        self.sales.push((robot, task));
        let schedule = &mut self.schedules[robot];
        self.change = self.jobs[task].as_ref().and_then(|job| {
            let insertion = schedule.best_insertion(job, self.travel).ok()?;
            Change::make(robot, schedule, job, &insertion, &mut self.gaps[robot])
        });
        Effects::default()
    }
}

/// The bidders where only ways count.
pub(super) struct ByWays<'r, 'a, T: ?Sized> {
    routes: &'r mut Routes<'a, T>,
    lowest: Vec<Lowest>,
    rule: Rule,
}

impl<'r, 'a, T: ?Sized> ByWays<'r, 'a, T> {
    /// `None` if more than ways count for a task of `tier`.
    pub(super) fn new(tier: &[usize], rule: Rule, routes: &'r mut Routes<'a, T>) -> Option<Self> {
        let lowest = lots(tier, routes.jobs, routes.problem, routes.schedules)?;
        Some(ByWays { routes, lowest, rule })
    }
}

impl<T: Travel + ?Sized> Bidders for ByWays<'_, '_, T> {
    fn bid(&mut self, new: &[Lot], auction: &mut Auction) {
        let prices = Prices::new(self.routes.problem, &self.routes.gaps, self.rule);
        for &Lot { number, .. } in new {
            prices.find_best(&mut self.lowest[number], f64::NEG_INFINITY, self.routes.travel);
            self.lowest[number].update_auction(number, auction);
        }
    }

    fn bid_again(&mut self, _: usize, open: &[Lot], auction: &mut Auction) {
        let Some(change) = self.routes.change.take() else {
            return;
        };
        let prices = Prices::new(self.routes.problem, &self.routes.gaps, self.rule);
        for &Lot { number, .. } in open {
            if prices.follow(&mut self.lowest[number], &change, self.routes.travel) {
                self.lowest[number].update_auction(number, auction);
            }
        }
    }

    fn take(&mut self, robot: usize, lot: Lot) -> Effects {
        self.routes.take(robot, lot.task)
    }
}

impl Lowest {
    fn update_auction(&self, number: usize, auction: &mut Auction) {
        let second = self.known.then_some(self.second);
        auction.lead(number, self.best.offer(), second.and_then(Bid::offer));
    }

    /// Takes note of a bid of a robot that is not the best bidder and has asked more so far, if anything.
    fn lower(&mut self, bid: Bid) {
        if bid.is_below(&self.best) {
            (self.second, self.known) = (self.best, true);
            self.best = bid;
        } else if bid.is_below(&self.second) {
            (self.second, self.known) = (bid, true);
        }
    }
}

struct Prices<'a> {
    problem: &'a Problem,
    /// Those of each robot.
    gaps: &'a [Vec<Gap>],
    /// Whether second bids count.
    seconds: bool,
}

impl<'a> Prices<'a> {
    fn new(problem: &'a Problem, gaps: &'a [Vec<Gap>], rule: Rule) -> Self {
        Prices {
            problem,
            gaps,
            seconds: rule == Rule::Regret,
        }
    }

    fn is_able(&self, robot: usize, lot: &Lowest) -> bool {
        lot.for_all || self.problem.unable(robot, lot.task).is_none()
    }

    /// Asks all for their bids until one is as low as `lower_bound`, below which there is none.
    fn find_best<T: Travel + ?Sized>(&self, lot: &mut Lowest, lower_bound: f64, travel: &mut T) {
        (lot.best, lot.second, lot.known) = (Bid::NONE, Bid::NONE, true);
        let Some(errand) = lot.errand else { return };
        for (robot, gaps) in self.gaps.iter().enumerate() {
            if self.is_able(robot, lot) {
                let bid = cheapest(robot as u32, gaps, &errand, lot.second.cost, travel);
                lot.lower(bid);
                if bid.cost <= lower_bound {
                    (lot.second, lot.known) = (bid, false);
                    return;
                }
            }
        }
    }

    /// Asks all but the best bidder until one bids as low as the bound.
    fn find_second<T: Travel + ?Sized>(&self, lot: &mut Lowest, travel: &mut T) {
        let lower_bound = core::mem::replace(&mut lot.second, Bid::NONE).cost;
        lot.known = true;
        let Some(errand) = lot.errand else { return };
        for (robot, gaps) in self.gaps.iter().enumerate() {
            if robot as u32 != lot.best.robot && self.is_able(robot, lot) {
                let bid = cheapest(robot as u32, gaps, &errand, lot.second.cost, travel);
                lot.lower(bid);
                if bid.cost <= lower_bound {
                    return;
                }
            }
        }
    }

    /// Finds the lowest bids after a change; whether they may be others.
    #[inline]
    fn follow<T: Travel + ?Sized>(&self, lot: &mut Lowest, change: &Change, travel: &mut T) -> bool {
        let (robot, filled) = (change.robot, change.filled);
        let Some(errand) = lot.errand.as_ref() else {
            return false;
        };
        let leads = lot.best.robot == robot;
        let most = if leads { lot.best.cost } else { lot.second.cost };
        let new = cheapest(robot, &change.new, errand, most, travel);
        let best_rises = lot.best.is_for(robot, filled);
        let second_rises = lot.known && lot.second.is_for(robot, filled);
        if new == Bid::NONE && !best_rises && !second_rises || !self.is_able(robot as usize, lot) {
            return false;
        }
        match (leads, new == Bid::NONE) {
            (true, false) => lot.best = new,
            (true, true) => self.replace_best(lot, travel),
            (false, false) => {
                if lot.second.robot == robot {
                    lot.second = new;
                }
                lot.lower(new);
            }
            (false, true) => lot.known = false,
        }
        if self.seconds && !lot.known {
            self.find_second(lot, travel);
        }
        true
    }

    /// The best bidder asks more than it did.
    #[inline(never)]
    fn replace_best<T: Travel + ?Sized>(&self, lot: &mut Lowest, travel: &mut T) {
        let Some(errand) = &lot.errand else { return };
        let robot = lot.best.robot;
        let gaps = &self.gaps[robot as usize];
        let own = cheapest(robot, gaps, errand, lot.second.cost, travel);
        if own.is_below(&lot.second) {
            lot.best = own;
        } else if lot.known {
            (lot.best, lot.known) = (lot.second, false);
        } else {
            self.find_best(lot, lot.second.cost, travel);
        }
    }
}

use alloc::vec;
use alloc::vec::Vec;

use super::auction::{Auction, Rule};
use super::problem::{Plan, Problem, Unserved};
use super::sale::{Bidders, Effects, Lot, sell};
use super::ways::{Bid, ByWays, Routes, cheapest};
use crate::bid::Decline;
use crate::objective::Cost;
use crate::schedule::{Errand, Job, Schedule};
use crate::sorted::Sort;
use crate::travel::Travel;

/// Plans by a sequential single-item auction (Lagoudakis et al. 2005, "Auction-based multi-robot routing").
///
/// The most urgent tasks come first. Among equally urgent ones, `rule` says which is next. Each task goes to the robot
/// whose schedule takes it at the lowest price.
///
/// A task that no robot can take when its turn comes is left out. This is so even if a less urgent task would have made
/// it possible, such as a pickup before a lone delivery. The next round takes it.
///
/// After an award, only the winner bids again. So `n` tasks over `m` robots need `m n` bids first and at most `n^2 / 2`
/// later, each O(visits of one robot). For MiniSum without deadlines, the result costs at most twice the optimum.
///
/// Where only ways count (no deadline, no price on time, no battery, one urgency), a later bid looks only at the two
/// gaps that the award made, and memory is O(n + m). Elsewhere it is O(m n).
///
/// # Example
/// ```
/// use fleet_core::allocate::{Problem, Rule, sequential_auction};
/// use fleet_core::travel::Euclidean;
/// use fleet_core::urgency::Scheme;
/// use fleet_core::{Objective, Place, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, UtcTime};
///
/// let robot = |k, x| Robot::new(RobotSpec::new(RobotId::from_u128(k), Place::at(x, 0.0))).unwrap();
/// let task = |k, x| Task::new(TaskSpec::new(TaskId::from_u128(k), vec![Stop::at(Place::at(x, 0.0))])).unwrap();
/// let problem = Problem::new(
///     vec![robot(1, 0.0), robot(2, 100.0)],
///     vec![task(1, 10.0), task(2, 20.0), task(3, 90.0)],
///     Objective::minisum(),
///     &Scheme::FixedClasses,
///     UtcTime::from_secs(0),
/// );
/// let plan = sequential_auction(&problem, Rule::LowestBid, &mut Euclidean);
/// assert_eq!(plan.terms(&problem).total(), 30.0);
/// assert!(plan.unserved.is_empty());
/// ```
pub fn sequential_auction<T: Travel + ?Sized>(problem: &Problem, rule: Rule, travel: &mut T) -> Plan {
    sell_all(problem, rule, travel).0
}

/// Also returns each sale as its robot and its task, in order.
pub(super) fn sell_all<T: Travel + ?Sized>(
    problem: &Problem,
    rule: Rule,
    travel: &mut T,
) -> (Plan, Vec<(usize, usize)>) {
    let mut plan = Plan {
        schedules: problem.empty_schedules(),
        unserved: Vec::new(),
    };
    let (jobs, mut sales) = (problem.jobs(travel), Vec::new());
    for tier in tiers(problem) {
        let mut routes = Routes::new(problem, &jobs, &mut plan.schedules, travel);
        let left = auction_off(&tier, rule, &mut routes);
        sales.append(&mut routes.sales);
        plan.unserved.extend(left.into_iter().map(|task| Unserved {
            task,
            reasons: reasons(task, &jobs, problem, &plan.schedules, travel),
        }));
    }
    (plan, sales)
}

/// The tasks by urgency, the most urgent first.
fn tiers(problem: &Problem) -> Vec<Vec<usize>> {
    let urgency = |task: &usize| problem.standings()[*task].urgency;
    let mut order: Vec<usize> = (0..problem.tasks().len()).collect();
    order.order_by_key(|task| core::cmp::Reverse(urgency(task)));
    order
        .chunk_by(|a, b| urgency(a) == urgency(b))
        .map(<[usize]>::to_vec)
        .collect()
}

/// Puts all it can of equally urgent tasks into the schedules, and returns the rest.
fn auction_off<T: Travel + ?Sized>(tier: &[usize], rule: Rule, routes: &mut Routes<'_, T>) -> Vec<usize> {
    if let Some(mut bidders) = ByWays::new(tier, rule, routes) {
        return sell(rule, tier.to_vec(), &mut bidders);
    }
    let errand = |task: &usize| Errand::of(routes.jobs[*task].as_ref()?, routes.problem.objective());
    let (errands, asked) = (
        tier.iter().map(errand).collect(),
        vec![Vec::new(); routes.schedules.len()],
    );
    sell(
        rule,
        tier.to_vec(),
        &mut BySchedules {
            routes,
            errands,
            asked,
        },
    )
}

/// The bidders where not only ways count for all robots and lots.
struct BySchedules<'r, 'a, T: ?Sized> {
    routes: &'r mut Routes<'a, T>,
    errands: Vec<Option<Errand>>,
    /// What each robot asked last for each lot where only ways counted.
    asked: Vec<Vec<Bid>>,
}

impl<T: Travel + ?Sized> Bidders for BySchedules<'_, '_, T> {
    fn bid(&mut self, new: &[Lot], auction: &mut Auction) {
        (0..self.asked.len()).for_each(|robot| self.bid_again(robot, new, auction));
    }

    fn bid_again(&mut self, robot: usize, open: &[Lot], auction: &mut Auction) {
        let Routes {
            problem,
            jobs,
            schedules,
            gaps,
            change,
            travel,
            ..
        } = &mut *self.routes;
        let (schedule, gaps, asked) = (&schedules[robot], &gaps[robot], &mut self.asked[robot]);
        for &Lot { number, task } in open
            .iter()
            .filter(|lot| problem.unable(robot, lot.task).is_none())
        {
            let errand = self.errands[number].as_ref();
            let Some(errand) = errand.filter(|errand| schedule.takes_by_ways(errand)) else {
                let insertion = jobs[task]
                    .as_ref()
                    .and_then(|job| schedule.best_insertion(job, *travel).ok());
                let cost = insertion.and_then(|insertion| Cost::new(insertion.terms.total()));
                auction.bid(number, robot, cost);
                continue;
            };
            asked.resize(self.errands.len(), Bid::NONE);
            let before = asked[number];
            asked[number] = match change {
                Some(change) => change.rebid(before, gaps, errand, *travel),
                None => cheapest(robot as u32, gaps, errand, f64::INFINITY, *travel),
            };
            if asked[number].cost != before.cost {
                auction.bid(number, robot, Cost::new(asked[number].cost));
            }
        }
    }

    fn take(&mut self, robot: usize, lot: Lot) -> Effects {
        self.routes.take(robot, lot.task)
    }
}

pub(super) fn reasons<T: Travel + ?Sized>(
    task: usize,
    jobs: &[Option<Job>],
    problem: &Problem,
    schedules: &[Schedule],
    travel: &mut T,
) -> Vec<Decline> {
    let mut reason = |robot: usize, schedule: &Schedule| {
        let refusal = |job: &Job| schedule.best_insertion(job, travel).err();
        let unable = problem.unable(robot, task);
        unable
            .or_else(|| jobs[task].as_ref().and_then(refusal))
            .unwrap_or(Decline::Unreachable)
    };
    schedules
        .iter()
        .enumerate()
        .map(|(robot, schedule)| reason(robot, schedule))
        .collect()
}

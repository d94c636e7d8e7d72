//! Awarding all tasks of a team together, to as many robots, or none.

use alloc::vec::Vec;

use super::lots::{Bidding, price, without_rival};
use super::sales::Sale;
use super::{Facts, Market};
use crate::allocate::{Award as Winner, assignment};
use crate::context::Context;
use crate::ids::{RobotId, TaskId};
use crate::objective::Cost;
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::standing::Urgency;

/// The lots of a team, and the robot that is to have each.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct TeamAward {
    /// That of its most urgent task.
    pub(super) urgency: Urgency,
    /// Lot, robot and price.
    winners: Vec<(u32, RobotId, Cost)>,
}

/// Whether a team can be awarded.
enum Verdict {
    /// In this way.
    Award(TeamAward),
    /// There are too few robots for it, or one of its tasks is not for sale.
    Impossible,
    /// Others of the team are still being bid for.
    Waits,
}

impl Market {
    /// The teams that can be awarded, the most urgent last. Those that cannot, for want of robots or because one of their
    /// tasks is not for sale, are taken off the market.
    pub(super) fn team_awards(&mut self, facts: &Facts, cx: &mut Context<'_>) -> Vec<TeamAward> {
        self.lots.release_reserved();
        let mut teams = SortedMap::<TaskId, Vec<u32>>::new();
        for lot in self.lots.bound() {
            let task = self.lots.get(lot).map(|sale| sale.task);
            let lead = task.filter(|task| facts.is_bound(*task));
            match lead.and_then(|task| facts.record(task)?.task.lead()) {
                Some(lead) => teams.entry(lead).or_default().push(lot),
                None => self.lots.enter(lot),
            }
        }
        let mut awards = Vec::new();
        for lots in teams.into_values() {
            match self.team_award(&lots, facts) {
                Verdict::Award(award) => awards.push(award),
                Verdict::Impossible => lots.into_iter().for_each(|lot| self.give_up(lot, facts, cx)),
                Verdict::Waits => {}
            }
        }
        awards.order_by_key(|award| {
            (
                award.urgency,
                award.winners.first().map(|(lot, ..)| core::cmp::Reverse(*lot)),
            )
        });
        awards
    }

    /// Gives these lots of one team to the planned robots if all of them bid, and else to the cheapest ones.
    fn team_award(&self, lots: &[u32], facts: &Facts) -> Verdict {
        let Some(sale) = lots.iter().find_map(|lot| self.lots.get(*lot)) else {
            return Verdict::Waits;
        };
        let mut taken = SortedSet::new();
        for fellow in facts.team_of(sale.task) {
            if facts.tasks.get(fellow).is_none() {
                return Verdict::Impossible;
            }
            match (
                self.holder(fellow, facts),
                self.sales.get(&fellow).and_then(Sale::lot),
            ) {
                (Some(robot), _) => drop(taken.insert(robot)),
                (None, Some(lot)) if lots.contains(&lot) => {}
                (None, None) if !self.is_queued(fellow) => return Verdict::Impossible,
                (None, _) => return Verdict::Waits,
            }
        }
        // A bid says what one robot pays, but not how long its fellows wait, nor which team needs it next. The plan knows.
        let planned = |lot: &Bidding, robot| self.planned(lot.task) == Some(robot);
        self.cheapest(lots, &taken, &planned)
            .or_else(|| self.cheapest(lots, &taken, &|_, _| true))
            .map_or(Verdict::Impossible, Verdict::Award)
    }

    fn cheapest(
        &self,
        lots: &[u32],
        taken: &SortedSet<RobotId>,
        may_win: &dyn Fn(&Bidding, RobotId) -> bool,
    ) -> Option<TeamAward> {
        let sales = || lots.iter().filter_map(|lot| self.lots.get(*lot));
        let bidders = sales().flat_map(|sale| sale.answers.keys().copied());
        let robots: SortedSet<RobotId> = bidders.filter(|robot| !taken.contains(robot)).collect();
        let robots: Vec<RobotId> = robots.into_iter().collect();
        let cost = |lot: u32, robot: RobotId| {
            let bidding = self.lots.get(lot).filter(|lot| may_win(lot, robot))?;
            price(&bidding.answers.get(&robot)?.1)
        };
        let cells = lots
            .iter()
            .flat_map(|lot| robots.iter().map(move |robot| cost(*lot, *robot)));
        let costs: Vec<f64> = cells
            .map(|cost| cost.map_or(f64::INFINITY, Cost::value))
            .collect();
        let columns = assignment(lots.len(), robots.len(), &costs).ok()?.columns;
        let winner = |(lot, column): (&u32, &Option<usize>)| {
            let robot = robots[(*column)?];
            Some((*lot, robot, cost(*lot, robot)?))
        };
        let winners: Option<Vec<_>> = lots.iter().zip(&columns).map(winner).collect();
        Some(TeamAward {
            urgency: sales().map(|sale| sale.standing.urgency).max()?,
            winners: winners?,
        })
    }

    /// Who is to be offered which lot of a team, if all its robots can be offered something now. Otherwise those that can
    /// wait for the others: what is less urgent does not come between.
    pub(super) fn take_team(&mut self, team: &TeamAward, facts: &Facts) -> Vec<(u32, Winner)> {
        let seat = |(_, robot, _): &(u32, RobotId, Cost)| facts.members.get(*robot).map(|member| member.seat);
        let seats: Vec<usize> = team.winners.iter().filter_map(seat).collect();
        let (busy, free): (Vec<usize>, Vec<usize>) =
            seats.iter().partition(|seat| self.lots.is_passed_over(**seat));
        for seat in &free {
            self.lots.pass_over(*seat);
        }
        if !busy.is_empty() || free.len() < team.winners.len() {
            self.lots.reserve(free);
            return Vec::new();
        }
        // Not the lowest bid for this one, perhaps: it has no limit.
        let winner =
            |(&(lot, _, cost), seat): (&(u32, RobotId, Cost), usize)| (lot, without_rival(seat, cost));
        let winners: Vec<_> = team.winners.iter().zip(seats).map(winner).collect();
        winners.iter().for_each(|(lot, _)| self.lots.unbind(*lot));
        winners
    }
}

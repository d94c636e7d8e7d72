//! Two robots at a time share out anew what they have.

use alloc::vec::Vec;

use super::neighbours::{disjoint, nearest_first, shares};
use super::{Allocator, Budget, BundleAuction};
use crate::allocate::search::part::Part;
use crate::allocate::search::state::State;
use crate::allocate::search::{Model, Search, Solution};
use crate::invalid::Invalid;

/// An allocator for robots that talk only to their neighbours. It begins with the result of a [`BundleAuction`], or
/// with the given plan if that costs less. Then pairs of neighbours meet, round after round. Each pair plans its own
/// two routes again, and keeps the result if that costs less.
///
/// Such meetings are known as gossip (Franceschelli et al. 2013, "Gossip algorithms for heterogeneous multi-vehicle
/// routing problems", Nonlinear Analysis: Hybrid Systems 10). A meeting finds all contracts between two robots: one
/// task, several tasks, and swaps (Sandholm 1998, "Contract types for satisficing task allocation").
///
/// **What a pair knows:** its own two routes, and its share of the tasks that no robot has. In each round such a task
/// belongs to the nearest pair, so no two pairs take the same task. A pair knows no other route. It must learn when the
/// last of the other routes ends only if the [makespan](crate::allocate::search::Weights::makespan) has a cost. What a
/// pair saves, the whole plan saves, so the plan never gets worse.
///
/// **Rounds:** in a round each robot meets at most one other robot. A robot without a partner improves its route alone.
/// In a tournament each robot meets its 16 nearest neighbours once, the nearest pairs first. The allocator stops after
/// a tournament without any gain, or when the budget is spent. The budget counts the search rounds of all pairs.
///
/// **Limits:** the result need not be the optimum, as the allocator does not find exchanges among three robots. Tasks
/// that wait for others or form teams stay where they are, at the agreed times. So do all tasks of a robot that charges
/// on the way.
///
/// **Messages:** in each round a pair sends two bundles, one there and one back. For each task that no robot has, each
/// pair sends one number: how near the task is. A tournament has about 32 rounds, however many robots there are. It has
/// at most 16 times as many meetings of pairs as there are robots.
///
/// **Work:** a meeting takes O(stops of the pair squared), and the given number of rounds of the [search](Search).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PairwiseExchange {
    /// The seed of all random choices. The default is 0.
    pub seed: u64,
    /// The number of search rounds in each meeting. The default is 512.
    pub rounds: u64,
}

impl Default for PairwiseExchange {
    fn default() -> Self {
        PairwiseExchange { seed: 0, rounds: 512 }
    }
}

impl Allocator for PairwiseExchange {
    fn allocate(
        &self,
        model: &Model,
        plan: Option<&Solution>,
        budget: &mut dyn Budget,
    ) -> Result<Solution, Invalid> {
        let bundles = BundleAuction::default().allocate(model, plan, budget)?;
        let mut state = State::of(model, &bundles)?;
        if let Some(plan) = plan {
            let given = State::of(model, plan)?;
            if given.cost(model) < state.cost(model) {
                state = given;
            }
        }
        let mut fleet = Fleet {
            model,
            state,
            exchange: *self,
            meetings: 0,
            rounds: 0,
        };
        while fleet.tournament(budget) {}
        Ok(fleet.state.solution(model))
    }
}

/// Robots that meet.
struct Fleet<'a> {
    model: &'a Model,
    state: State,
    exchange: PairwiseExchange,
    meetings: u64,
    /// Those of all meetings.
    rounds: u64,
}

impl Fleet<'_> {
    /// Lets all neighbours meet once. Whether that brought anything, and there is budget for more.
    fn tournament(&mut self, budget: &mut dyn Budget) -> bool {
        let robots = 0..self.model.robots() as u32;
        let stays = |robot: &u32| self.state.routes[*robot as usize].charges.is_empty();
        let robots: Vec<u32> = robots.filter(stays).collect();
        let mut waiting = nearest_first(&self.state, self.model, &robots);
        let mut better = false;
        loop {
            let groups = disjoint(&mut waiting, &robots);
            let shares = shares(&self.state, self.model, &groups);
            for (group, share) in groups.iter().zip(shares) {
                if budget.spent(self.rounds) >= 1.0 {
                    return false;
                }
                better |= self.meet(group, share, budget);
            }
            if waiting.is_empty() {
                return better;
            }
        }
    }

    /// These robots share out what they have, and this share of what nobody has. Whether that is better than it was.
    fn meet(&mut self, robots: &[u32], share: Vec<u32>, budget: &mut dyn Budget) -> bool {
        let part = Part {
            robots: robots.to_vec(),
            open: share,
        };
        let cut = self.state.cut_out(self.model, &part);
        let found = self.search(&cut.model, &cut.plan, budget);
        found.is_some_and(|found| self.state.put_back(self.model, &cut, &found))
    }

    /// The best that is found for a part of the problem. Nothing if its robots have to charge after all.
    fn search(&mut self, part: &Model, plan: &Solution, budget: &mut dyn Budget) -> Option<Solution> {
        let seed = self.exchange.seed.wrapping_add(self.meetings);
        self.meetings += 1;
        let mut search = Search::resume(part, seed, plan).ok()?;
        let (before, most) = (self.rounds, self.exchange.rounds.max(1) as f64);
        search.run(|rounds| {
            if budget.spent(before + rounds) >= 1.0 {
                return 1.0;
            }
            rounds as f64 / most
        });
        self.rounds += search.rounds();
        Some(search.best())
    }
}

//! Pushing: a robot takes a window, and those in its way must find others (after Okumura et al. 2022, "Priority
//! inheritance with backtracking for iterative multi-agent path finding").
//!
//! The same chain of pushes serves twice. First each robot pushes those of lower priority, whatever it costs them. Then
//! the local search keeps chains that lower the weighted cost of all windows, or, early on, raise it a little.

use alloc::vec;
use alloc::vec::Vec;

use super::graph::Graph;
use super::table::Table;
use super::windows::{LOST_STEP, Windows};
use crate::random::Random;

/// The most robots in one chain.
const DEEPEST: usize = 32;
/// A chain may push the same robot this often.
const REPEATS: u32 = 8;
/// The windows after which a chain gives up: of a robot that pushes by priority, and of the local search.
const PUSH_WORK: u64 = 3000;
const SEARCH_WORK: u64 = 300;
/// The scale of the rises in cost that the local search accepts at its beginning. It falls to 0.
const HEAT: i64 = 4 * LOST_STEP;
/// More than any chain costs.
const ANY_COST: i64 = i64::MAX / 4;

pub(super) struct Search<'a> {
    graph: &'a Graph,
    windows: &'a Windows,
    table: &'a mut Table,
    /// By robot: how much its cost counts.
    weights: &'a [i64],
    /// By robot: the weighted cost of its window.
    costs: Vec<i64>,
    /// By robot: whether it cannot be pushed now.
    fixed: Vec<bool>,
    /// By robot: the last chain that pushed it, and how often.
    pushes: Vec<(u64, u32)>,
    chain: u64,
    /// The robots that are pushed and have no window yet.
    lifted: Vec<u32>,
    /// Windows that were looked at, and the count at which the chain gives up.
    pub(super) work: u64,
    limit: u64,
    /// The most robots that may be lifted at once: 1 or 2.
    wide: usize,
}

impl<'a> Search<'a> {
    pub(super) fn new(
        graph: &'a Graph,
        windows: &'a Windows,
        table: &'a mut Table,
        weights: &'a [i64],
    ) -> Self {
        let robots = 0..weights.len() as u32;
        let cost = |robot: u32| {
            let all = windows.of(robot);
            let kept = all
                .iter()
                .find(|window| window.path == table.paths[robot as usize]);
            kept.or(all.last()).map_or(0, |window| i64::from(window.cost)) * weights[robot as usize]
        };
        Search {
            costs: robots.clone().map(cost).collect(),
            fixed: robots.map(|robot| windows.of(robot).is_empty()).collect(),
            pushes: vec![(0, 0); weights.len()],
            chain: 0,
            lifted: Vec::new(),
            work: 0,
            limit: 0,
            wide: 1,
            graph,
            windows,
            table,
            weights,
        }
    }

    /// Lets each robot in `order` take the best window that it can get by pushing later ones.
    pub(super) fn by_priority(&mut self, order: &[u32]) {
        for &robot in order {
            if !self.fixed[robot as usize] && self.costs[robot as usize] > 0 {
                self.change(robot, 0, ANY_COST, PUSH_WORK);
            }
            self.fixed[robot as usize] = true;
        }
        for &robot in order {
            self.fixed[robot as usize] = self.windows.of(robot).is_empty();
        }
    }

    /// Looks at about `work` windows in search of a lower cost.
    pub(super) fn improve(&mut self, work: u64, random: &mut Random) {
        let end = self.work + work;
        self.wide = 2;
        while self.work < end {
            // A draw is work too, so that the search ends when all have their best windows.
            self.work += 8;
            let robot = random.below(self.costs.len());
            if self.fixed[robot] || self.costs[robot] == 0 {
                continue;
            }
            let slack = random.falling(HEAT * end.saturating_sub(self.work) as i64 / work as i64);
            let windows = self.windows.of(robot as u32);
            let within = windows.partition_point(|window| {
                i64::from(window.cost) * self.weights[robot] <= self.costs[robot] + slack
            });
            self.change(robot as u32, random.below(within.max(1)), slack, SEARCH_WORK);
        }
    }

    /// Gives `robot` a window from its `first` on, if that raises the cost of all by at most `slack`.
    fn change(&mut self, robot: u32, first: usize, slack: i64, work: u64) {
        self.chain += 1;
        self.limit = self.work + work;
        let old = self.table.paths[robot as usize];
        self.table.lift(robot);
        if !self.place(robot, first, slack + self.costs[robot as usize], 0) {
            self.table.put(robot, &old);
        }
    }

    /// Finds windows for `robot` and all that are lifted, which together cost at most `allowed`. If it fails, the table
    /// has the same windows in it as before.
    fn place(&mut self, robot: u32, first: usize, allowed: i64, depth: usize) -> bool {
        let (graph, windows) = (self.graph, self.windows);
        let waiting = self.lifted.len();
        let room = if depth < DEEPEST { self.wide - waiting } else { 0 };
        self.fixed[robot as usize] = true;
        let mut placed = false;
        for window in &windows.of(robot)[first..] {
            let cost = i64::from(window.cost) * self.weights[robot as usize];
            if cost > allowed || self.work >= self.limit {
                break;
            }
            self.work += 1;
            let (mut pushed, mut count) = ([0; 2], 0);
            let possible = self.table.conflicts(graph, robot, &window.path, |other| {
                if pushed[..count].contains(&other) {
                    return true;
                }
                if count == room
                    || self.fixed[other as usize]
                    || self.pushes[other as usize] == (self.chain, REPEATS)
                {
                    return false;
                }
                pushed[count] = other;
                count += 1;
                true
            });
            if !possible {
                continue;
            }
            let old = pushed.map(|other| self.table.paths[other as usize]);
            let mut left = allowed - cost;
            for &other in &pushed[..count] {
                let (chain, times) = self.pushes[other as usize];
                self.pushes[other as usize] = (self.chain, if chain == self.chain { times + 1 } else { 1 });
                self.table.lift(other);
                self.lifted.push(other);
                left += self.costs[other as usize];
            }
            if !self.table.closes_ring(graph, &window.path) {
                self.table.put(robot, &window.path);
                placed = self.place_next(left, depth + 1);
                if placed {
                    self.costs[robot as usize] = cost;
                    break;
                }
                self.table.lift(robot);
            }
            self.lifted.truncate(waiting);
            for (&other, path) in pushed[..count].iter().zip(&old) {
                self.table.put(other, path);
            }
        }
        self.fixed[robot as usize] = false;
        placed
    }

    fn place_next(&mut self, allowed: i64, depth: usize) -> bool {
        let Some(robot) = self.lifted.pop() else {
            return true;
        };
        let placed = self.place(robot, 0, allowed, depth);
        if !placed {
            self.lifted.push(robot);
        }
        placed
    }
}

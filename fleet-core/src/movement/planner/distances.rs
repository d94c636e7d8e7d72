//! The cheapest way from every state to one goal: Dijkstra's search, backwards, with a bucket for each cost.

use alloc::vec::Vec;

use super::graph::{DEAREST, Graph, NONE};

const BUCKETS: usize = DEAREST as usize + 1;

#[derive(Clone, Debug)]
pub(super) struct Distances {
    /// By state; `NONE` where no way leads to the goal.
    pub(super) costs: Vec<u32>,
    /// The states that have a way, cheapest first.
    pub(super) order: Vec<u32>,
    buckets: Vec<Vec<u32>>,
}

impl Distances {
    pub(super) fn new() -> Self {
        Distances {
            costs: Vec::new(),
            order: Vec::new(),
            buckets: alloc::vec![Vec::new(); BUCKETS],
        }
    }

    /// Finds the costs of ways to `goal` that use no `closed` lane.
    pub(super) fn find(&mut self, graph: &Graph, goal: u32, closed: &[bool]) {
        let shift = graph.headings.trailing_zeros();
        let Distances {
            costs,
            order,
            buckets,
        } = self;
        costs.clear();
        costs.resize(graph.vertices() << shift, NONE);
        order.clear();
        for state in goal << shift..(goal + 1) << shift {
            costs[state as usize] = 0;
            buckets[0].push(state);
        }
        let (mut open, mut cost) = (graph.headings, 0_u32);
        while open > 0 {
            let mut bucket = core::mem::take(&mut buckets[cost as usize % BUCKETS]);
            open -= bucket.len();
            for state in bucket.drain(..) {
                if costs[state as usize] != cost {
                    continue;
                }
                order.push(state);
                let mut reach = |state: u32, price: u32| {
                    let cost = cost.saturating_add(price);
                    if cost < costs[state as usize] {
                        costs[state as usize] = cost;
                        buckets[cost as usize % BUCKETS].push(state);
                        open += 1;
                    }
                };
                let heading = state & ((1 << shift) - 1);
                for link in graph.into.of(state >> shift) {
                    if u32::from(link.heading) == heading && !closed[link.lane as usize] {
                        reach((link.vertex << shift) | heading, graph.prices[link.lane as usize]);
                    }
                }
                if shift > 0 {
                    reach(state ^ 1, graph.turn_price);
                    reach(state ^ 3, graph.turn_price);
                }
            }
            buckets[cost as usize % BUCKETS] = bucket;
            cost = cost.saturating_add(1);
        }
    }

    /// The state after `state` on a cheapest way, and the lane to it if that is no turn. `None` at the goal.
    pub(super) fn next(&self, graph: &Graph, state: u32) -> Option<(u32, Option<u32>)> {
        let shift = graph.headings.trailing_zeros();
        let (cost, heading) = (self.costs[state as usize], state & ((1 << shift) - 1));
        let leads = |next: u32, price: u32| self.costs[next as usize].checked_add(price) == Some(cost);
        let ahead = graph.out.of(state >> shift).iter().find_map(|link| {
            let next = (link.vertex << shift) | heading;
            (u32::from(link.heading) == heading && leads(next, graph.prices[link.lane as usize]))
                .then_some((next, Some(link.lane)))
        });
        ahead.or_else(|| {
            let mut turns = [state ^ 1, state ^ 3].into_iter();
            Some((
                turns.find(|next| shift > 0 && leads(*next, graph.turn_price))?,
                None,
            ))
        })
    }
}

//! What it costs others if a robot takes a delivery now.
//!
//! Deliveries move robots, so some pickups have many drops near them and others none. Robots that always take the nearest
//! pickup use up the first kind, and in the end drive far for the second. An auction in which each drop bids for the pickup
//! to follow it shows that: pickups in demand get a high price (Bertsekas 1988, "The auction algorithm").

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;
use core::time::Duration;

use super::backlog::{Entry, straight};
use crate::place::Place;

/// Each drop bids for this many of the nearest pickups, and this often on average. From 16 to 32, routes hardly differ.
/// With 8, most of the gain is lost.
const BIDS: usize = 16;
/// The share of a price that counts. At the full price many tasks are equally good, and robots take far ones. From 0.5 to
/// 0.7, routes hardly differ.
const TRUST: f64 = 0.7;
/// The most deliveries that get prices. This only bounds the work, which grows with the square. Among more, ways are short.
const MOST: usize = 2_000;

/// The work for each pair of a drop and a pickup.
const PAIR: Duration = Duration::from_nanos(8);

/// Returns for each entry the metres that it adds to later ways if it is taken now, relative to the average delivery.
/// Routes end at `ends`. Ways count as straight. It also returns its work.
pub(super) fn prices(entries: &[Arc<Entry>], ends: &[Place]) -> (Vec<f64>, Duration) {
    let mut prices = vec![0.0; entries.len()];
    let moves = |task: &usize| straight(entries[*task].first(), entries[*task].last()) > 0.0;
    let pickups: Vec<(Place, usize)> = (0..entries.len())
        .filter(moves)
        .map(|task| (entries[task].first(), task))
        .collect();
    if !(3..=MOST).contains(&pickups.len()) || ends.len() >= pickups.len() {
        return (prices, Duration::ZERO);
    }
    let drops = pickups
        .iter()
        .map(|(_, task)| (entries[*task].last(), Some(*task)));
    let nearest = |(from, own): (Place, Option<usize>)| {
        let others = pickups.iter().filter(|(_, task)| Some(*task) != own);
        let mut near: Vec<(f64, usize)> = others.map(|(to, task)| (straight(from, *to), *task)).collect();
        let most = BIDS.min(near.len());
        near.select_nth_unstable_by(most - 1, |a, b| a.0.total_cmp(&b.0).then(a.1.cmp(&b.1)));
        near[..most].to_vec()
    };
    let bidders: Vec<_> = drops
        .chain(ends.iter().map(|end| (*end, None)))
        .map(nearest)
        .collect();
    // With this least raise, the bids of one drop can add up to the length of the ways that it knows.
    let reach = bidders
        .iter()
        .filter_map(|near| Some(near.last()?.0))
        .sum::<f64>()
        / bidders.len() as f64;
    let raise = reach / BIDS as f64;
    let (mut winners, mut losers) = (
        vec![None; entries.len()],
        (0..bidders.len()).collect::<VecDeque<_>>(),
    );
    for _ in 0..BIDS * bidders.len() {
        // As many bidders get nothing as there are routes: these end there.
        let Some(bidder) = losers.pop_front().filter(|_| losers.len() >= ends.len()) else {
            break;
        };
        let (mut best, mut second) = ((f64::INFINITY, 0), f64::INFINITY);
        for (metres, task) in &bidders[bidder] {
            let offer = (metres + prices[*task], *task);
            (best, second) = if offer < best {
                (offer, best.0)
            } else {
                (best, second.min(offer.0))
            };
        }
        prices[best.1] += second - best.0 + raise;
        losers.extend(winners[best.1].replace(bidder));
    }
    let mean = prices.iter().sum::<f64>() / pickups.len() as f64;
    pickups
        .iter()
        .for_each(|(_, task)| prices[*task] = (prices[*task] - mean) * TRUST);
    (prices, PAIR * (bidders.len() * pickups.len()) as u32)
}

//! The core of a roadmap, and what hangs off it.

use alloc::vec;
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::Lane;
use super::lists::Lists;
use crate::computation::Slicer;
use crate::graph::BreadthFirst;
use crate::sorted::Sort;

const NONE: u32 = u32::MAX;

/// The nanoseconds for each vertex and each arc in one pass over a graph.
pub(super) const PASS: u64 = 10;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Core,
    /// It hangs from this vertex of the core.
    DeadEnd(u32),
    /// It is in the largest connected part of a roadmap that has no core.
    Connected,
    CutOff,
}

/// The role of each vertex, and the number of dead ends.
pub(super) async fn roles(count: usize, lanes: &[Lane], slicer: &mut Slicer) -> (Vec<Role>, usize) {
    let mut in_lift = vec![false; count];
    for ride in lanes.iter().filter(|lane| lane.by_lift) {
        (in_lift[ride.from as usize], in_lift[ride.to as usize]) = (true, true);
    }
    let all: Vec<_> = lanes.iter().map(|lane| (lane.from, lane.to)).collect();
    let mut driven = all.clone();
    driven.retain(|&(from, to)| !in_lift[from as usize] && !in_lift[to as usize]);
    let near = neighbours(&strong_parts(count, &driven, slicer).await, &driven);
    slicer.count(count + 2 * driven.len(), PASS).await;
    let core = largest_block(&near);
    slicer.count(count + near.total(), PASS).await;

    let part = strong_parts(count, &all, slicer).await;
    let mut roles = vec![Role::CutOff; count];
    if core.is_empty() {
        let members = Lists::of(count, part.iter().copied().zip(0..));
        let largest = (0..count)
            .rev()
            .map(|k| members.get(k))
            .max_by_key(|part| part.len());
        for &vertex in largest.unwrap_or_default() {
            roles[vertex as usize] = Role::Connected;
        }
        return (roles, 0);
    }
    let near = neighbours(&part, &all);
    slicer.count(count + near.total(), PASS).await;
    // Each vertex carries the vertex of the core from which it was reached.
    let mut search = BreadthFirst::new(core.iter().map(|&vertex| (vertex, vertex)));
    while let Some((at, mouth)) = search.pop() {
        roles[at as usize] = if at == mouth {
            Role::Core
        } else {
            Role::DeadEnd(mouth)
        };
        for &next in near.get(at as usize) {
            search.reach(next, mouth);
        }
    }
    let is_in_dead_end = |vertex: u32| matches!(roles[vertex as usize], Role::DeadEnd(_));
    let marks = flood(&near, 0..count as u32, is_in_dead_end);
    let dead_ends = (0..count as u32).filter(|&vertex| marks[vertex as usize] == vertex);
    (roles, dead_ends.count())
}

/// For each vertex, the size of the largest part that a way leads to, and in which a way leads from each vertex to each other.
pub(super) async fn room_ahead(count: usize, lanes: &[Lane], slicer: &mut Slicer) -> Vec<u32> {
    let arcs: Vec<_> = lanes.iter().map(|lane| (lane.from, lane.to)).collect();
    let mut sizes = vec![0; count];
    for part in strong_parts(count, &arcs, slicer).await {
        sizes[part as usize] += 1;
    }
    let mut parts: Vec<u32> = (0..count as u32)
        .filter(|part| sizes[*part as usize] > 0)
        .collect();
    parts.order_by_key(|part| Reverse(sizes[*part as usize]));
    let backwards = Lists::of(count, arcs.iter().map(|&(from, to)| (to, from)));
    let marks = flood(&backwards, parts.into_iter(), |_| true);
    slicer.count(count + arcs.len(), PASS).await;
    marks.into_iter().map(|part| sizes[part as usize]).collect()
}

/// Marks each vertex with the first of `starts` that leads to it over open vertices, or else with `NONE`.
fn flood(next: &Lists<u32>, starts: impl Iterator<Item = u32>, is_open: impl Fn(u32) -> bool) -> Vec<u32> {
    let (mut marks, mut search) = (vec![NONE; next.count()], BreadthFirst::new([]));
    for start in starts.filter(|start| is_open(*start)) {
        search.reach(start, ());
        while let Some((at, ())) = search.pop() {
            marks[at as usize] = start;
            for &to in next.get(at as usize).iter().filter(|to| is_open(**to)) {
                search.reach(to, ());
            }
        }
    }
    marks
}

/// For each vertex, one that stands for all to which there is a way and a way back (Kosaraju).
pub(super) async fn strong_parts(count: usize, arcs: &[(u32, u32)], slicer: &mut Slicer) -> Vec<u32> {
    let forwards = Lists::of(count, arcs.iter().copied());
    let (mut seen, mut finished, mut way) = (vec![false; count], Vec::new(), Vec::new());
    for root in 0..count {
        if !core::mem::replace(&mut seen[root], true) {
            way.push((root, forwards.get(root).iter()));
        }
        while let Some((at, rest)) = way.last_mut() {
            if let Some(&next) = rest.find(|next| !seen[**next as usize]) {
                seen[next as usize] = true;
                way.push((next as usize, forwards.get(next as usize).iter()));
            } else {
                finished.push(*at as u32);
                way.pop();
            }
        }
    }
    slicer.count(count + arcs.len(), PASS).await;
    let backwards = Lists::of(count, arcs.iter().map(|&(from, to)| (to, from)));
    let part = flood(&backwards, finished.into_iter().rev(), |_| true);
    slicer.count(count + arcs.len(), PASS).await;
    part
}

/// The neighbours of each vertex within its part, whatever the direction of the arcs.
fn neighbours(part: &[u32], arcs: &[(u32, u32)]) -> Lists<u32> {
    let within = arcs
        .iter()
        .filter(|(from, to)| part[*from as usize] == part[*to as usize]);
    Lists::of(
        part.len(),
        within.flat_map(|&(from, to)| [(from, to), (to, from)]),
    )
}

/// The largest set of three or more vertices that no single one cuts in two (Hopcroft and Tarjan), in order. Of
/// several, the one with the lowest numbers.
fn largest_block(near: &Lists<u32>) -> Vec<u32> {
    let (mut depth, mut best) = (vec![NONE; near.count()], Vec::new());
    for root in 0..near.count() {
        if depth[root] != NONE {
            continue;
        }
        depth[root] = 0;
        // For each vertex of the way: the least depth that its subtree touches, and where that begins in `pending`.
        let mut way = vec![(root, near.get(root).iter(), 0, 0)];
        let mut pending = Vec::new();
        while let Some((at, mut rest, low, first)) = way.pop() {
            if let Some(&next) = rest.next() {
                let known = depth[next as usize];
                way.push((at, rest, low.min(known), first));
                if known == NONE {
                    let deeper = depth[at] + 1;
                    depth[next as usize] = deeper;
                    way.push((
                        next as usize,
                        near.get(next as usize).iter(),
                        deeper,
                        pending.len(),
                    ));
                    pending.push(next);
                }
            } else if let Some((parent, _, parents_low, _)) = way.last_mut() {
                *parents_low = low.min(*parents_low);
                if low >= depth[*parent] {
                    let mut block = pending.split_off(first);
                    block.push(*parent as u32);
                    block.order();
                    if block.len() > best.len().max(2) || block.len() == best.len() && block < best {
                        best = block;
                    }
                }
            }
        }
    }
    best
}

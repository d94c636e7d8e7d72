//! The lanes and lifts of a map, with the roads that were derived for its cells, as one graph.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::movement::RoadmapBuilder;
use fleet_core::{Invalid, Point};

use super::cells::Derived;
use super::roads::Roads;
use crate::layout::Spot;
use crate::limit::Limit;
use crate::ways::{Foot, Network};

/// A place that is within this many metres of a lane is on it.
const ON_LANE: f64 = 0.1;

/// Adds a level of cells. Returns the vertex of each stop that has one.
pub(super) fn add_cells(
    network: &Network,
    level: usize,
    derived: Derived,
    builder: &mut RoadmapBuilder,
) -> Result<BTreeMap<Spot, u32>, Invalid> {
    let shift = |point: Point| network.plane.point(Spot { level, point });
    let mut numbers = vec![0; derived.points.len()];
    for (number, point) in numbers.iter_mut().zip(derived.points) {
        if let Some((point, usage)) = point {
            *number = builder.vertex_for(shift(point), usage)?;
        }
    }
    for (from, to, way) in derived.roads {
        let metres = way.windows(2).map(|pair| pair[0].distance(pair[1])).sum();
        let mut bends: Vec<_> = way[1..way.len() - 1].iter().copied().map(shift).collect();
        builder.road(numbers[from], numbers[to], &bends, metres)?;
        bends.reverse();
        builder.road(numbers[to], numbers[from], &bends, metres)?;
    }
    let stops = derived.stops.into_iter();
    Ok(stops
        .map(|(point, k)| (Spot { level, point }, numbers[k]))
        .collect())
}

/// The levels that consist of lanes.
#[derive(Default)]
pub(super) struct Lanes {
    /// The metres from each spot to the next ones, and the speed limit.
    next: BTreeMap<Spot, BTreeMap<Spot, (f64, Option<f64>)>>,
    /// Who may drive from one spot to the next.
    users: BTreeMap<[Spot; 2], Limit>,
    /// The spot of the graph at which each place and each stop of a lift is.
    stops: BTreeMap<Spot, Spot>,
    /// The levels whose edges stay whole.
    whole: BTreeSet<usize>,
}

impl Lanes {
    /// Joins each of `stops` to the nearest lane, unless it is too far. The edges between `nodes` stay whole.
    pub(super) fn of(network: &Network, stops: &BTreeSet<Spot>, nodes: &BTreeSet<Spot>) -> Self {
        let (layout, mut lanes) = (&network.layout, Lanes::default());
        let has_lanes = |spot: &&Spot| layout.levels[spot.level].grid.is_none();
        let mut feet = BTreeMap::<usize, Vec<(f64, Spot)>>::new();
        lanes.stops.extend(nodes.iter().map(|node| (*node, *node)));
        lanes.whole.extend(nodes.iter().map(|node| node.level));
        for &stop in stops.difference(nodes).filter(has_lanes) {
            let access = network.access(network.plane.point(stop));
            let Some(access) = access.ok().filter(|access| access.usable.is_ok()) else {
                continue;
            };
            if let Foot::Lanes(shares) = &access.foot {
                for &(lane, share) in shares {
                    feet.entry(lane).or_default().push((share, access.spot));
                }
            }
            let metres = stop.point.distance(access.spot.point);
            if metres > ON_LANE {
                lanes.join(stop, access.spot, metres, None, Limit::default());
                lanes.join(access.spot, stop, metres, None, Limit::default());
            }
            lanes
                .stops
                .insert(stop, if metres > ON_LANE { stop } else { access.spot });
        }
        for (k, lane) in layout.lanes.iter().enumerate() {
            let (from, to) = (layout.vertices[lane.from], layout.vertices[lane.to]);
            if from.level == to.level && has_lanes(&&from) {
                let mut ends = feet.remove(&k).unwrap_or_default();
                ends.sort_by(|a, b| a.0.total_cmp(&b.0));
                let mut last = (0.0, from);
                for end in ends.into_iter().chain([(1.0, to)]) {
                    lanes.join(
                        last.1,
                        end.1,
                        lane.metres * (end.0 - last.0),
                        lane.limit,
                        lane.users,
                    );
                    last = end;
                }
            }
        }
        for spot in lanes.stops.values() {
            lanes.next.entry(*spot).or_default();
        }
        lanes
    }

    fn join(&mut self, from: Spot, to: Spot, metres: f64, limit: Option<f64>, users: Limit) {
        if from != to {
            let others = self.users.entry([from, to]).or_insert(users);
            *others = others.or(users);
            self.next.entry(to).or_default();
            let new = (metres, limit);
            let cost =
                |(metres, limit): (f64, Option<f64>)| (metres, limit.map_or(0.0, |limit| metres / limit));
            let known = self.next.entry(from).or_default().entry(to).or_insert(new);
            if cost(new) < cost(*known) {
                *known = new;
            }
        }
    }

    /// The spots that robots only pass, and that are too close to the next for a vertex, as those of a curve. An edge
    /// that stays whole has no vertex at all. Each has its two neighbours.
    fn bends(&self, spacing: f64) -> BTreeMap<Spot, [Spot; 2]> {
        let mut around = BTreeMap::<Spot, BTreeSet<Spot>>::new();
        for (from, next) in &self.next {
            for to in next.keys() {
                around.entry(*from).or_default().insert(*to);
                around.entry(*to).or_default().insert(*from);
            }
        }
        for stop in self.stops.values() {
            around.remove(stop);
        }
        let leads = |from: Spot, to: Spot| self.next[&from].contains_key(&to);
        let bends = around.into_iter().filter_map(|(spot, around)| {
            let [a, b] = <[Spot; 2]>::try_from(Vec::from_iter(around)).ok()?;
            let is_passed = leads(a, spot) == leads(spot, b) && leads(b, spot) == leads(spot, a);
            let is_close = spot.point.distance(a.point).min(spot.point.distance(b.point)) < spacing;
            (is_passed && (is_close || self.whole.contains(&spot.level))).then_some((spot, [a, b]))
        });
        bends.collect()
    }

    /// Adds all to `builder`, which must be empty, and notes their users in `roads`. Returns the vertex of each stop that has one.
    pub(super) fn add(
        &self,
        network: &Network,
        builder: &mut RoadmapBuilder,
        roads: &mut Roads,
    ) -> Result<BTreeMap<Spot, u32>, Invalid> {
        let mut bends = self.bends(builder.spacing());
        let (mut numbers, mut passed) = (BTreeMap::new(), BTreeSet::new());
        let ends: Vec<_> = self
            .next
            .keys()
            .filter(|spot| !bends.contains_key(spot))
            .collect();
        for &spot in &ends {
            let point = network.plane.point(*spot);
            let vertex = match self.whole.contains(&spot.level) {
                true => builder.node(point)?,
                false => builder.vertex(point)?,
            };
            numbers.insert(*spot, vertex);
        }
        // What no road from an end has passed is a ring of bends. One of them becomes its vertex.
        let rings: Vec<_> = bends.keys().copied().collect();
        for &start in ends.into_iter().chain(&rings) {
            if passed.contains(&start) {
                continue;
            }
            if bends.remove(&start).is_some() {
                numbers.insert(start, builder.vertex(network.plane.point(start))?);
            }
            for (&first, &(mut metres, limit)) in &self.next[&start] {
                let (mut before, mut at, mut way) = (start, first, Vec::new());
                let (mut users, mut limits) = (self.users[&[start, first]], vec![limit]);
                while let Some(&[a, b]) = bends.get(&at) {
                    passed.insert(at);
                    way.push(network.plane.point(at));
                    (before, at) = (at, if a == before { b } else { a });
                    let next = self.next[&before][&at];
                    metres += next.0;
                    limits.push(next.1);
                    users = users.and(self.users[&[before, at]]);
                }
                builder.road_with_limits(numbers[&start], numbers[&at], &way, metres, &limits)?;
                roads.add([numbers[&start], numbers[&at]], way, users);
            }
        }
        roads.ends = numbers.len() as u32;
        Ok(self
            .stops
            .iter()
            .map(|(stop, spot)| (*stop, numbers[spot]))
            .collect())
    }
}

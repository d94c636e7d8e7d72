//! Floor that holds one robot at a time although it has room for more, such as a lift or a door.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::lists::Lists;
use super::parts::{PASS, strong_parts};
use super::sweep::OVERLAPS;
use super::{Floor, Graph, Lane, Roadmap};
use crate::computation::{Slicer, at_once};
use crate::invalid::{Invalid, Problem};
use crate::sorted::{Sort, SortedMap, SortedSet};

/// The nanoseconds for each conflict that is copied and sorted, and for each piece of floor that is looked up.
const CONFLICT: u64 = 10;
const LOOK_UP: u64 = 100;

impl Roadmap {
    /// For each lift, its stops.
    pub(in crate::movement) fn lifts(&self) -> Vec<SortedSet<u32>> {
        let rides = self.graph.lanes.iter().filter(|lane| lane.by_lift);
        let rides: Vec<_> = rides
            .flat_map(|lane| [(lane.from, lane.to), (lane.to, lane.from)])
            .collect();
        let parts = at_once(strong_parts(self.vertex_count(), &rides, &mut Slicer::default()));
        let mut lifts = SortedMap::<u32, SortedSet<u32>>::new();
        for (stop, _) in rides {
            lifts.entry(parts[stop as usize]).or_default().insert(stop);
        }
        lifts.into_values().collect()
    }

    /// Checks that zones with these `sizes`, in pieces of floor, do not add too many conflicts.
    pub(in crate::movement) fn check_zones(sizes: impl Iterator<Item = usize>) -> Result<(), Invalid> {
        if sizes
            .map(|size| size.saturating_pow(2))
            .fold(0, usize::saturating_add)
            > OVERLAPS
        {
            let problem =
                Problem::Other("cover too many lanes for traffic control: make the regions smaller");
            return Err(Invalid::new("resources", problem));
        }
        Ok(())
    }

    /// The same roadmap, in which all floor of one zone conflicts.
    pub(in crate::movement) async fn with_zones(
        &self,
        zones: &[Vec<Floor>],
        slicer: &mut Slicer,
    ) -> Result<Roadmap, Invalid> {
        Self::check_zones(zones.iter().map(Vec::len))?;
        let mut more = SortedMap::<Floor, Vec<&[Floor]>>::new();
        for zone in zones {
            zone.iter()
                .for_each(|floor| more.entry(*floor).or_default().push(zone));
            slicer.count(zone.len(), LOOK_UP).await;
        }
        let of = |floor| {
            let mut all = self.conflicts(floor).to_vec();
            more.get(&floor)
                .into_iter()
                .flatten()
                .for_each(|zone| all.extend(*zone));
            all
        };
        Ok(self.changed(self.graph.clone(), of, slicer).await)
    }

    /// For each vertex, its *hub*: the vertex that stands for all that it is joined with, both ways, within the `zones`.
    pub(in crate::movement) async fn hubs(&self, zones: &[Vec<Floor>], slicer: &mut Slicer) -> Vec<u32> {
        let mut arcs = Vec::new();
        for zone in zones {
            let has = |vertex: u32| zone.binary_search(&Floor::Vertex(vertex)).is_ok();
            let lanes = zone
                .iter()
                .filter_map(|floor| floor.lane())
                .map(|lane| self.lane(lane));
            arcs.extend(
                lanes
                    .map(|lane| (lane.from, lane.to))
                    .filter(|(from, to)| has(*from) && has(*to)),
            );
        }
        strong_parts(self.vertex_count(), &arcs, slicer).await
    }

    /// For the `hub` of each lift, the metres that its shortest ride counts as.
    pub(in crate::movement) fn rides(&self, hub: impl Fn(u32) -> u32) -> SortedMap<u32, f64> {
        let mut rides = SortedMap::new();
        for ride in self
            .graph
            .lanes
            .iter()
            .filter(|lane| lane.by_lift && hub(lane.from) == hub(lane.to))
        {
            let shortest = rides.entry(hub(ride.from)).or_insert(ride.length);
            *shortest = ride.length.min(*shortest);
        }
        rides
    }

    /// The roadmap for a planner, to which a zone is one vertex. Lanes keep their numbers, and lead from hub to hub. One
    /// that leads into a lift includes a ride.
    pub(in crate::movement) async fn contracted(&self, hubs: &[u32], slicer: &mut Slicer) -> Roadmap {
        let rides = self.rides(|vertex| hubs[vertex as usize]);
        let lane = |lane: &Lane| {
            let [from, to] = [lane.from, lane.to].map(|vertex| hubs[vertex as usize]);
            Lane {
                least_time: lane.least_time,
                ..Lane::driven(from, to, lane.length + rides.get(&to).copied().unwrap_or(0.0))
            }
        };
        let lanes: Vec<Lane> = self.graph.lanes.iter().map(lane).collect();
        let hub = |floor: Floor| match floor {
            Floor::Vertex(vertex) => Floor::Vertex(hubs[vertex as usize]),
            Floor::Lane(k) if lanes[k as usize].from == lanes[k as usize].to => {
                Floor::Vertex(lanes[k as usize].to)
            }
            Floor::Lane(_) => floor,
        };
        // A robot on a hub may be anywhere in it. One on a lane may first have to cross the hub that the lane leaves.
        let mut users = SortedMap::<Floor, Vec<Floor>>::new();
        for floor in self.floors().filter(|floor| hub(*floor) != *floor) {
            users.entry(hub(floor)).or_insert_with(|| alloc::vec![hub(floor)]);
        }
        slicer.count(lanes.len(), 2 * PASS).await;
        for (k, lane) in (0..).zip(&lanes) {
            for end in [lane.from, lane.to] {
                if let Some(users) = users.get_mut(&Floor::Vertex(end))
                    && lane.from != lane.to
                {
                    users.push(Floor::Lane(k));
                }
            }
            slicer.count(2, PASS).await;
        }
        // For each hub, the planner's floor that conflicts with any of the floor in it.
        let mut near_hubs = SortedMap::<Floor, SortedSet<Floor>>::new();
        for floor in self.floors() {
            let conflicts = self.conflicts(floor);
            if users.contains_key(&hub(floor)) {
                near_hubs
                    .entry(hub(floor))
                    .or_default()
                    .extend(conflicts.iter().copied().map(hub));
                slicer.count(conflicts.len(), 2 * CONFLICT).await;
            }
            slicer.count(1, PASS).await;
        }
        let of = |user: Floor| {
            let (mut others, mut all) = (Vec::new(), Vec::new());
            if hub(user) == user {
                let ends = match user {
                    Floor::Vertex(vertex) => [vertex; 2],
                    Floor::Lane(lane) => [lanes[lane as usize].from, lanes[lane as usize].to],
                };
                let near = ends
                    .into_iter()
                    .filter_map(|end| near_hubs.get(&Floor::Vertex(end)));
                others.extend(near.flatten().copied());
            }
            if !users.contains_key(&hub(user)) {
                others.extend(self.conflicts(user).iter().copied().map(hub));
            }
            for other in &in_order(others) {
                all.extend(
                    users
                        .get(other)
                        .map_or(core::slice::from_ref(other), Vec::as_slice),
                );
            }
            all
        };
        let (points, bends) = (self.graph.points.clone(), self.graph.bends.clone());
        let graph = Graph::new(points, lanes.clone(), bends, slicer).await;
        self.changed(Arc::new(graph), of, slicer).await
    }

    async fn changed(
        &self,
        graph: Arc<Graph>,
        conflicts_of: impl Fn(Floor) -> Vec<Floor>,
        slicer: &mut Slicer,
    ) -> Roadmap {
        let mut conflicts = Lists::new();
        for floor in self.floors() {
            let others = conflicts_of(floor);
            slicer.count(1, LOOK_UP + others.len() as u64 * CONFLICT).await;
            conflicts.push(in_order(others).into_iter().filter(|other| *other != floor));
        }
        Roadmap {
            radius: self.radius,
            graph,
            uses: self.uses.clone(),
            conflicts: Arc::new(conflicts),
        }
    }
}

fn in_order(mut floors: Vec<Floor>) -> Vec<Floor> {
    floors.order();
    floors.dedup();
    floors
}

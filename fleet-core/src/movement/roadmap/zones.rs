//! Floor that holds one robot at a time although it has room for more, such as a lift or a door.

use alloc::vec::Vec;

use super::lists::Lists;
use super::parts::strong_parts;
use super::sweep::OVERLAPS;
use super::{Floor, Lane, Roadmap};
use crate::invalid::{Invalid, Problem};
use crate::sorted::{Sort, SortedMap, SortedSet};

impl Roadmap {
    /// For each lift, its stops.
    pub(in crate::movement) fn lifts(&self) -> Vec<SortedSet<u32>> {
        let rides = self.0.lanes.iter().filter(|lane| lane.by_lift);
        let rides: Vec<_> = rides
            .flat_map(|lane| [(lane.from, lane.to), (lane.to, lane.from)])
            .collect();
        let (parts, mut lifts) = (
            strong_parts(self.vertex_count(), &rides),
            SortedMap::<u32, SortedSet<u32>>::new(),
        );
        for (stop, _) in rides {
            lifts.entry(parts[stop as usize]).or_default().insert(stop);
        }
        lifts.into_values().collect()
    }

    /// The same roadmap, in which all floor of one zone conflicts.
    pub(in crate::movement) fn with_zones(&self, zones: &[Vec<Floor>]) -> Result<Roadmap, Invalid> {
        if zones
            .iter()
            .map(|zone| zone.len().saturating_pow(2))
            .fold(0, usize::saturating_add)
            > OVERLAPS
        {
            let problem =
                Problem::Other("cover too many lanes for traffic control: make the regions smaller");
            return Err(Invalid::new("resources", problem));
        }
        let mut more = SortedMap::<Floor, Vec<Floor>>::new();
        for zone in zones {
            zone.iter()
                .for_each(|floor| more.entry(*floor).or_default().extend(zone));
        }
        let of = |floor| [self.conflicts(floor), more.get(&floor).map_or(&[], Vec::as_slice)].concat();
        Ok(self.changed(self.0.lanes.clone(), of))
    }

    /// For each vertex, its *hub*: the vertex that stands for all that it is joined with, both ways, within the `zones`.
    pub(in crate::movement) fn hubs(&self, zones: &[Vec<Floor>]) -> Vec<u32> {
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
        strong_parts(self.vertex_count(), &arcs)
    }

    /// For the `hub` of each lift, the metres that its shortest ride counts as.
    pub(in crate::movement) fn rides(&self, hub: impl Fn(u32) -> u32) -> SortedMap<u32, f64> {
        let mut rides = SortedMap::new();
        for ride in self
            .0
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
    pub(in crate::movement) fn contracted(&self, hubs: &[u32]) -> Roadmap {
        let rides = self.rides(|vertex| hubs[vertex as usize]);
        let lane = |lane: &Lane| {
            let [from, to] = [lane.from, lane.to].map(|vertex| hubs[vertex as usize]);
            Lane {
                least_time: lane.least_time,
                ..Lane::driven(from, to, lane.length + rides.get(&to).copied().unwrap_or(0.0))
            }
        };
        let lanes: Vec<Lane> = self.0.lanes.iter().map(lane).collect();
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
            let Floor::Vertex(vertex) = hub(floor) else {
                continue;
            };
            let ends = |(k, lane): (u32, &Lane)| {
                (lane.from != lane.to && [lane.from, lane.to].contains(&vertex)).then_some(Floor::Lane(k))
            };
            let all = || (0..).zip(&lanes).filter_map(ends).chain([hub(floor)]).collect();
            users.entry(hub(floor)).or_insert_with(all);
        }
        let users = |floor: Floor| {
            users
                .get(&hub(floor))
                .cloned()
                .unwrap_or_else(|| alloc::vec![hub(floor)])
        };
        let mut conflicts = SortedMap::<Floor, Vec<Floor>>::new();
        for floor in self.floors() {
            let others = in_order(self.conflicts(floor).iter().copied().map(hub).collect());
            let others: Vec<Floor> = others.into_iter().flat_map(users).collect();
            users(floor)
                .into_iter()
                .for_each(|user| conflicts.entry(user).or_default().extend(&others));
        }
        self.changed(lanes.clone(), |floor| {
            conflicts.get(&floor).cloned().unwrap_or_default()
        })
    }

    fn changed(&self, lanes: Vec<Lane>, conflicts_of: impl Fn(Floor) -> Vec<Floor>) -> Roadmap {
        let mut conflicts = Lists::new();
        for floor in self.floors() {
            conflicts.push(
                in_order(conflicts_of(floor))
                    .into_iter()
                    .filter(|other| *other != floor),
            );
        }
        Self::with_conflicts(
            self.radius(),
            self.0.points.clone(),
            lanes,
            self.0.bends.clone(),
            conflicts,
        )
    }
}

fn in_order(mut floors: Vec<Floor>) -> Vec<Floor> {
    floors.order();
    floors.dedup();
    floors
}

//! Lifts and resources as floor for one robot at a time, and as single vertices for the planner.

use alloc::collections::VecDeque;
use alloc::vec;
use alloc::vec::Vec;

use super::roadmap::{Floor, Roadmap, reaches};
use super::rules::Rules;
use crate::invalid::{Invalid, Problem};
use crate::resource::{Region, Resource};
use crate::sorted::{Sort, SortedMap};

#[derive(Clone, Debug)]
pub(super) struct Zones {
    /// The roadmap on which each zone is one vertex, its hub.
    pub(super) planned: Roadmap,
    /// By vertex. Empty without zones.
    hubs: Vec<u32>,
    /// The vertices in zones, in order.
    inside: Vec<u32>,
}

impl Zones {
    /// Finds the zones, and lets the roadmap of `rules` keep robots apart in them. Idle robots leave them.
    pub(super) fn apply(rules: &mut Rules, resources: &[Resource]) -> Result<Self, Invalid> {
        if let Some(k) = resources.iter().position(|resource| !resource.users.is_empty()) {
            let problem = Problem::Other(
                "must admit all robots under traffic control: any robot may have to make way there",
            );
            return Err(Invalid::new(alloc::format!("resources[{k}]"), problem));
        }
        let roadmap = rules.roadmap.clone();
        let floor_of = |areas: Vec<Region>| {
            let is_reached = |line| areas.iter().any(|area| reaches(line, *area, rules.tolerance));
            roadmap
                .floors()
                .filter(|floor| roadmap.lines(*floor).any(is_reached))
                .collect()
        };
        let mut zones = roadmap.lifts();
        zones.extend(resources.iter().flat_map(areas).map(floor_of));
        if zones.is_empty() {
            return Ok(Zones {
                planned: roadmap,
                hubs: Vec::new(),
                inside: Vec::new(),
            });
        }
        let vertex = |floor: &Floor| {
            if let Floor::Vertex(vertex) = floor {
                Some(*vertex)
            } else {
                None
            }
        };
        let mut inside: Vec<u32> = zones.iter().flatten().filter_map(vertex).collect();
        inside.order();
        let mut stations = [&rules.stations, &inside[..]].concat();
        stations.order();
        (rules.roadmap, rules.stations) = (roadmap.with_zones(&zones)?, stations.into());
        let hubs = roadmap.hubs(&zones);
        Ok(Zones {
            planned: rules.roadmap.contracted(&hubs),
            hubs,
            inside,
        })
    }

    /// The vertex that the planner has in place of `vertex`.
    pub(super) fn hub(&self, vertex: u32) -> u32 {
        self.hubs.get(vertex as usize).copied().unwrap_or(vertex)
    }

    pub(super) fn contain(&self, vertex: u32) -> bool {
        self.inside.binary_search(&vertex).is_ok()
    }

    /// The lanes that lead into a zone.
    pub(super) fn entrances(&self) -> Vec<u32> {
        let lanes = self
            .inside
            .iter()
            .flat_map(|vertex| self.planned.lanes_to(*vertex));
        lanes.copied().collect()
    }

    /// The lanes from one vertex to another of the same hub, without leaving it. `None` if each way has a `barred` lane.
    pub(super) fn across(&self, roadmap: &Roadmap, [from, to]: [u32; 2], barred: &[u32]) -> Option<Vec<u32>> {
        let (mut next, mut queue) = (SortedMap::new(), VecDeque::from([to]));
        while let Some(vertex) = queue.pop_front().filter(|vertex| *vertex != from) {
            for &lane in roadmap.lanes_to(vertex) {
                let before = roadmap.lane(lane).from;
                let is_open = self.hub(before) == self.hub(to) && barred.binary_search(&lane).is_err();
                if is_open && before != to && !next.contains_key(&before) {
                    next.insert(before, lane);
                    queue.push_back(before);
                }
            }
        }
        let after = |lane: &u32| next.get(&roadmap.lane(*lane).to).copied();
        let lanes = core::iter::successors(next.get(&from).copied(), after);
        (from == to || next.contains_key(&from)).then(|| lanes.collect())
    }
}

/// The areas of each zone of a resource. If it has a slot for each of its stops, these are zones of their own.
fn areas(resource: &Resource) -> Vec<Vec<Region>> {
    match resource.regions.is_empty() && resource.capacity as usize >= resource.stops.len() {
        true => resource.areas().map(|area| vec![area]).collect(),
        false => vec![resource.areas().collect()],
    }
}

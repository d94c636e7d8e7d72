//! Reads a table of format 1, which was one document and named the vertices and lanes of one roadmap.

use alloc::vec::Vec;

use serde::Deserialize;

use super::base::{Base, Position, Step};
use super::{Head, Table};
use crate::agreement::decode;
use crate::ids::RobotId;
use crate::movement::footprint::Size;
use crate::movement::order::Closure;
use crate::movement::rules::Rules;
use crate::place::Point;
use crate::sorted::{SortedMap, SortedSet};

/// The first byte of the document.
const FORMAT: u8 = 1;

#[derive(Deserialize)]
struct EarlierTable {
    id: u64,
    /// The hash of the rules.
    roadmap: u64,
    waits_for: Option<SortedSet<RobotId>>,
    follows_a_loss: bool,
    closures: Vec<Closure>,
    bases: SortedMap<RobotId, EarlierBase>,
}

/// A point beside the roadmap, the straight line from there to a vertex, and lanes from there on.
#[derive(Deserialize)]
struct EarlierBase {
    number: u32,
    ticket: u32,
    beside: Option<Point>,
    vertex: Option<u32>,
    /// The number of the step that ends at `vertex`.
    first: u32,
    lanes: Vec<u32>,
}

/// The table in `document`, if that is of format 1.
///
/// If it is for another roadmap, its numbers mean nothing. The result is then a table with this `id` that waits for its robots.
pub(super) fn read(document: &[u8], id: u64, rules: &Rules) -> Option<Table> {
    let earlier: EarlierTable = decode(document.strip_prefix(&[FORMAT])?)?;
    let mut table = Table {
        head: Head {
            id: earlier.id,
            waits_for: earlier.waits_for,
            follows_a_loss: earlier.follows_a_loss,
            closures: earlier.closures,
        },
        bases: SortedMap::new(),
    };
    let mut known = [rules].into_iter().chain(rules.earlier.as_deref());
    let converted = known.find(|its| its.hash == earlier.roadmap).and_then(|its| {
        let bases = earlier.bases.iter();
        bases
            .map(|(robot, base)| Some((*robot, base.converted(its)?)))
            .collect()
    });
    let Some(bases) = converted else {
        let holders = earlier
            .bases
            .iter()
            .filter(|(_, base)| base.beside.is_some() || base.vertex.is_some());
        let mut next = Table::after(&table, id);
        next.head
            .waits_for
            .get_or_insert_default()
            .extend(holders.map(|(robot, _)| *robot));
        return Some(next);
    };
    table.bases = bases;
    for base in table.bases.values_mut().filter(|_| earlier.roadmap != rules.hash) {
        base.steps.iter_mut().for_each(|step| step.lane = None);
        base.locate(&rules.roadmap);
    }
    Some(table)
}

impl EarlierBase {
    /// `None` if the roadmap lacks one of its numbers.
    fn converted(&self, rules: &Rules) -> Option<Base> {
        let roadmap = &rules.roadmap;
        let vertex = match self.vertex {
            Some(vertex) if vertex as usize >= roadmap.vertex_count() => return None,
            None if !self.lanes.is_empty() => return None,
            vertex => vertex.map(|vertex| Position::of(vertex, roadmap)),
        };
        let entry = self.beside.and(vertex).map(Step::straight_to);
        let along =
            |lane: &u32| ((*lane as usize) < roadmap.lane_count()).then(|| Step::along(*lane, roadmap));
        Some(Base {
            sightings: [None; 2],
            number: self.number,
            ticket: self.ticket,
            radius: rules.radius_for(Size::default()),
            start: self.beside.map(Position::beside).or(vertex),
            first: if self.beside.is_some() { 0 } else { self.first },
            steps: entry
                .map(Some)
                .into_iter()
                .chain(self.lanes.iter().map(along))
                .collect::<Option<_>>()?,
        })
    }
}

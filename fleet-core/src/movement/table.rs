//! Who holds which floor: the document that a majority stores.

use alloc::vec;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use super::message::{ClaimId, Step, Steps};
use super::order::Closure;
use super::roadmap::{Floor, Line, Roadmap};
use super::rules::Rules;
use crate::agreement::{decode, encode};
use crate::ids::RobotId;
use crate::place::Point;
use crate::sorted::{SortedMap, SortedSet};
use crate::store::{self, Store};

/// The first byte of the document.
const FORMAT: u8 = 1;

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct Table {
    /// Tells this table from one that was lost. Claims are for one table.
    pub(super) id: u64,
    /// The hash of the roadmap.
    pub(super) roadmap: u64,
    /// `None` once the table grants. Until then: the robots that held floor in the table before it.
    pub(super) waits_for: Option<SortedSet<RobotId>>,
    /// Whether robots have held floor that no table knows. Closures may be lost too, so only a person starts this one.
    pub(super) follows_a_loss: bool,
    pub(super) closures: Vec<Closure>,
    /// A robot that was removed stays, without floor, so that its late claims are refused.
    pub(super) bases: SortedMap<RobotId, Base>,
}

/// The floor of one robot: a point beside the roadmap, the straight line from there to a vertex, and lanes from there on.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(super) struct Base {
    pub(super) number: u32,
    pub(super) ticket: u32,
    pub(super) beside: Option<Point>,
    pub(super) vertex: Option<u32>,
    /// The number of the step that ends at `vertex`. A claim at a vertex begins with 1. One on a lane begins with 0, so
    /// that step 1 is the rest of that lane.
    pub(super) first: u32,
    pub(super) lanes: Vec<u32>,
}

impl Table {
    /// A table that follows `former`, which was lost or is for another roadmap.
    pub(super) fn new(id: u64, rules: &Rules, former: Option<Table>) -> Self {
        let former = former.unwrap_or_default();
        let holders = former.holders().map(|(robot, _)| robot);
        Table {
            id,
            roadmap: rules.hash,
            waits_for: Some(
                holders
                    .chain(former.waits_for.iter().flatten().copied())
                    .collect(),
            ),
            follows_a_loss: former.follows_a_loss && former.waits_for.is_some(),
            closures: former.closures.clone(),
            bases: SortedMap::new(),
        }
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        encode(&(FORMAT, self))
    }

    /// The table in `store`. If that has none for these rules, a new one with this `id`.
    pub(super) fn read(store: &Store, id: u64, rules: &Rules) -> Self {
        let bytes = store
            .get(store::FLOOR)
            .and_then(|document| document.value().strip_prefix(&[FORMAT]));
        match bytes.and_then(decode::<Table>) {
            Some(table) if table.fits(rules) => table,
            former => Table::new(id, rules, former),
        }
    }

    /// Whether the numbers in the table are those of the rules' roadmap.
    fn fits(&self, rules: &Rules) -> bool {
        let (vertices, lanes) = (rules.roadmap.vertex_count(), rules.roadmap.lane_count());
        let fits = |base: &Base| {
            base.vertex
                .map_or(base.lanes.is_empty(), |vertex| (vertex as usize) < vertices)
                && base.lanes.iter().all(|lane| (*lane as usize) < lanes)
        };
        self.roadmap == rules.hash && self.bases.values().all(fits)
    }

    pub(super) fn holders(&self) -> impl Iterator<Item = (RobotId, &Base)> {
        let holders = self.bases.iter().filter(|(_, base)| base.holds_floor());
        holders.map(|(robot, base)| (*robot, base))
    }

    /// For how many robots the table waits before it grants. `None` if it waits for a person.
    pub(super) fn expected(&self, rules: &Rules) -> Option<usize> {
        Some(
            rules
                .robots
                .filter(|_| !self.follows_a_loss)?
                .max(self.waits_for.as_ref().map_or(0, SortedSet::len)),
        )
    }

    /// Whether all robots that the table waits for have reported.
    pub(super) fn is_complete(&self, rules: &Rules) -> bool {
        let holds = |robot: &RobotId| self.bases.get(robot).is_some_and(Base::holds_floor);
        let has_enough = self
            .expected(rules)
            .is_some_and(|robots| self.holders().count() >= robots);
        has_enough && self.waits_for.iter().flatten().all(holds)
    }

    pub(super) fn claim_of(&self, robot: RobotId) -> ClaimId {
        let base = self.bases.get(&robot);
        let (number, ticket) = base.map_or((0, 0), |base| (base.number, base.ticket));
        ClaimId {
            table: self.id,
            number,
            ticket,
        }
    }
}

impl Base {
    /// The base of a robot that has claimed to stand `at` a point, in place of this one.
    ///
    /// Where a body stands is a fact, so it gets that floor whoever else holds it.
    pub(super) fn claimed(&self, id: ClaimId, at: Point, rules: &Rules) -> Base {
        let roadmap = &rules.roadmap;
        let is_under = |floor: &Floor| rules.is_under(*floor, at);
        let ends = self.lanes.iter().map(|lane| roadmap.lane(*lane).to);
        let vertices = self.vertex.into_iter().chain(ends).map(Floor::Vertex);
        // Its own floor comes first, because that conflicts with nobody's.
        let mut own = vertices.chain(self.lanes.iter().copied().map(Floor::Lane));
        let any = || {
            roadmap
                .vertices_near(at, rules.tolerance)
                .first()
                .copied()
                .map(Floor::Vertex)
        };
        let mut base = Base {
            number: id.number,
            ticket: id.ticket,
            ..Base::default()
        };
        match own.find(is_under).or_else(any) {
            Some(Floor::Vertex(vertex)) => (base.vertex, base.first) = (Some(vertex), 1),
            Some(Floor::Lane(lane)) => base.put_on(lane, roadmap),
            None => base.beside = Some(at),
        }
        base
    }

    /// The robot stands somewhere on `lane`, and may drive to its end.
    pub(super) fn put_on(&mut self, lane: u32, roadmap: &Roadmap) {
        (self.beside, self.vertex) = (None, Some(roadmap.lane(lane).from));
        (self.first, self.lanes) = (0, vec![lane]);
    }

    /// Frees what lies before the end of the step `reached`. Returns whether that was anything.
    pub(super) fn advance(&mut self, reached: u32, roadmap: &Roadmap) -> bool {
        let Some(passed) = reached.checked_sub(self.first).filter(|_| self.vertex.is_some()) else {
            return false;
        };
        let passed = self.lanes.len().min(passed as usize);
        if let Some(last) = self.lanes.drain(..passed).next_back() {
            (self.vertex, self.first) = (Some(roadmap.lane(last).to), self.first + passed as u32);
        }
        self.beside.take().is_some() || passed > 0
    }

    /// Frees all floor, and ends the claim.
    pub(super) fn remove(&mut self) {
        if self.holds_floor() {
            *self = Base {
                number: self.number.wrapping_add(1),
                ..Base::default()
            };
        }
    }

    pub(super) const fn holds_floor(&self) -> bool {
        self.beside.is_some() || self.vertex.is_some()
    }

    /// The steps that the robot has not reported as finished.
    pub(super) fn steps_left(&self) -> usize {
        self.lanes.len() + usize::from(self.beside.is_some() && self.vertex.is_some())
    }

    /// The number of the last step.
    pub(super) fn last(&self) -> u32 {
        self.first.saturating_add(self.lanes.len() as u32)
    }

    /// The vertex at which the last step ends.
    pub(super) fn end(&self, roadmap: &Roadmap) -> Option<u32> {
        self.lanes
            .last()
            .map(|lane| roadmap.lane(*lane).to)
            .or(self.vertex)
    }

    /// The floor on the roadmap. A lane includes its ends.
    pub(super) fn floor(&self) -> impl Iterator<Item = Floor> + '_ {
        let vertex = self.vertex.filter(|_| self.lanes.is_empty()).map(Floor::Vertex);
        vertex
            .into_iter()
            .chain(self.lanes.iter().copied().map(Floor::Lane))
    }

    /// The floor beside the roadmap.
    pub(super) fn line_beside(&self, roadmap: &Roadmap) -> Option<Line> {
        let from = self.beside?;
        Some([from, self.vertex.map_or(from, |vertex| roadmap.point(vertex))])
    }

    pub(super) fn lines<'a>(&'a self, roadmap: &'a Roadmap) -> impl Iterator<Item = Line> + 'a {
        let on_roadmap = self.floor().flat_map(|floor| roadmap.lines(floor));
        self.line_beside(roadmap).into_iter().chain(on_roadmap)
    }

    pub(super) fn steps(&self, rules: &Rules) -> Option<Steps> {
        let roadmap = &rules.roadmap;
        let vertex = self.vertex.map(|vertex| roadmap.point(vertex));
        let entry = self.beside.and(vertex).map(|vertex| Step {
            points: vec![vertex],
            by_lift: false,
        });
        let step = |lane: &u32| Step {
            points: [roadmap.bends(*lane), &[roadmap.point(roadmap.lane(*lane).to)]].concat(),
            by_lift: roadmap.lane(*lane).by_lift,
        };
        Some(Steps {
            tolerance: rules.tolerance.into(),
            start: self.beside.or(vertex)?,
            first: if self.beside.is_some() { 0 } else { self.first },
            further: entry.into_iter().chain(self.lanes.iter().map(step)).collect(),
        })
    }
}

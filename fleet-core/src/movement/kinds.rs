//! The kinds of robots in a fleet, by their size and by where they may drive, and the lanes of each kind.

use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;

use super::planner::{KINDS, Mix};
use super::roadmap::{Floor, Line, Roadmap, VertexUse, discs_overlap};
use super::rules::Rules;
use super::table::{Base, Position};
use super::zones::Zones;
use crate::computation::Slicer;
use crate::place::Point;
use crate::sorted::{Sort, SortedMap, SortedSet};

/// The most size classes. The planner has a roadmap for each pair of them.
const SIZES: usize = 4;

/// What a robot's ways depend on.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Build {
    /// That of its base.
    pub(super) radius: u32,
    pub(super) rights: Rights,
}

/// Where a robot may drive, whatever its size. By default, everywhere.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Rights {
    /// The numbers of the zones that it may not enter.
    pub(super) forbidden: Vec<usize>,
    /// The numbers of the types whose lanes it keeps to.
    pub(super) types: Vec<usize>,
}

#[derive(Clone, Debug)]
pub(super) struct Kinds {
    pub(super) rules: Rules,
    pub(super) zones: Arc<Zones>,
    pub(super) mix: Mix,
    /// By size class. The first is the roadmap's, also for smaller robots.
    radii: Vec<f64>,
    /// The first may take all lanes.
    kinds: Vec<Kind>,
    /// `None` for robots that the planner cannot move.
    builds: SortedMap<Build, Option<u8>>,
}

#[derive(Clone, Debug)]
struct Kind {
    size: u8,
    rights: Rights,
    /// By vertex: the one that stands for its part of the kind's lanes, and the vertices of that part. Empty while the
    /// fleet has one kind.
    parts: Vec<(u32, u32)>,
}

impl Kinds {
    /// One kind, of the roadmap's size.
    pub(super) fn new(rules: Rules, zones: Arc<Zones>) -> Self {
        Kinds {
            mix: Mix::uniform(&zones.planned),
            radii: vec![rules.roadmap.radius()],
            kinds: vec![Kind {
                size: 0,
                rights: Rights::default(),
                parts: Vec::new(),
            }],
            builds: SortedMap::new(),
            rules,
            zones,
        }
    }

    /// The same kinds under `rules` that differ only in their stations and parking places.
    pub(super) fn with_rules(&self, rules: Rules) -> Self {
        Kinds {
            rules,
            ..self.clone()
        }
    }

    /// Whether robots of this build are of the first kind.
    pub(super) fn is_plain(&self, build: &Build) -> bool {
        build.rights == Rights::default() && build.radius <= self.rules.plain_radius()
    }

    /// Whether these are the builds that the kinds were made for.
    pub(super) fn are_for(&self, builds: &SortedSet<Build>) -> bool {
        self.builds.keys().eq(builds.iter())
    }

    /// The kinds for a fleet with these `builds`, beside the plain one. A new size takes as long as the conflicts of a roadmap.
    pub(super) async fn with(&self, builds: SortedSet<Build>, slicer: &mut Slicer) -> Self {
        let mut next = Kinds::new(self.rules.clone(), self.zones.clone());
        let plain = self.rules.plain_radius();
        let larger = builds
            .iter()
            .map(|build| build.radius)
            .filter(|radius| *radius > plain);
        for radius in size_classes(larger.collect()) {
            let Some(roadmaps) = self.roadmaps_for(radius, &next.radii, slicer).await else {
                break;
            };
            next.mix.roadmaps.extend(roadmaps);
            next.radii.push(radius);
        }
        for build in builds {
            let metres = f64::from(build.radius) / 1e6;
            let size = next
                .radii
                .iter()
                .position(|radius| metres <= *radius || build.radius <= plain);
            let kind = match size {
                Some(size) => next.add(size as u8, &build.rights, slicer).await,
                None => None,
            };
            next.builds.insert(build, kind);
        }
        if !next.builds.is_empty() {
            for kind in 0..next.kinds.len() {
                let parts = next
                    .rules
                    .roadmap
                    .parts(next.lanes_of(kind as u8, None), slicer)
                    .await;
                next.kinds[kind].parts = with_sizes(parts);
            }
        }
        next
    }

    /// Says of a lane whether robots of this kind may take it while they are loaded or not. With `None`, either will do.
    pub(super) fn lanes_of(&self, kind: u8, is_loaded: Option<bool>) -> impl Fn(u32) -> bool {
        let own = &self.kinds[usize::from(kind)].rights.types;
        let then = self.rules.with_load(own, is_loaded);
        move |lane| {
            let is_for_other_load = !self.rules.is_for(lane, own);
            self.rules.is_for(lane, &then) && (is_for_other_load || !self.mix.is_shut(lane, kind))
        }
    }

    /// Whether the lanes of this kind depend on what its robots carry.
    pub(super) fn has_load_limits(&self, kind: u8) -> bool {
        let own = &self.kinds[usize::from(kind)].rights.types;
        *own != self.rules.with_load(own, None)
    }

    /// The roadmaps between a disc of `radius` and each of the `smaller` ones, and then another of its own size. `None` if such
    /// discs have too many conflicts.
    async fn roadmaps_for(&self, radius: f64, smaller: &[f64], slicer: &mut Slicer) -> Option<Vec<Roadmap>> {
        let mut roadmaps = Vec::new();
        for other in [smaller, &[radius]].concat() {
            let mean = (radius + other) / 2.0;
            roadmaps.push(
                match self.mix.roadmaps.iter().find(|known| known.radius() == mean) {
                    Some(known) => known.clone(),
                    None => self.zones.planned_for(mean, slicer).await.ok()?,
                },
            );
        }
        Some(roadmaps)
    }

    /// Returns the number of this kind, unless there are too many.
    async fn add(&mut self, size: u8, rights: &Rights, slicer: &mut Slicer) -> Option<u8> {
        let known = self
            .kinds
            .iter()
            .position(|kind| kind.size == size && kind.rights == *rights);
        if known.is_some() || self.kinds.len() == KINDS {
            return known.map(|kind| kind as u8);
        }
        let (rules, roadmap, radius) = (&self.rules, &self.rules.roadmap, self.radii[usize::from(size)]);
        let mut shut = Vec::new();
        for lane in 0..roadmap.lane_count() as u32 {
            if (size > 0 && rules.is_too_narrow(lane, radius)) || !rules.is_for(lane, &rights.types) {
                shut.push(lane);
            }
            slicer.count(1, 50).await;
        }
        for zone in &rights.forbidden {
            shut.extend(&self.zones.all[*zone].entrances);
        }
        let number = self.kinds.len() as u8;
        self.mix.shut.resize(roadmap.lane_count(), 0);
        for lane in shut {
            // The planner does not see the lanes within a hub, so such a robot must stay out of all of it.
            let planned = self.zones.planned.lane(lane);
            let into_hub = self.zones.planned.lanes_to(planned.to).iter();
            // One that has grown in there leaves by the lanes that it fits.
            let from_outside = into_hub.filter(|lane| self.zones.planned.lane(**lane).from != planned.to);
            // Between the two sides of a door lies a centre line for large robots, so the sides do not matter.
            let is_side = |end| matches!(roadmap.use_of(end), VertexUse::OneDirection(_));
            let is_needed = !is_side(roadmap.lane(lane).from) && !is_side(roadmap.lane(lane).to);
            if planned.from == planned.to && is_needed {
                from_outside.for_each(|lane| self.mix.shut[*lane as usize] |= 1 << number);
            }
            self.mix.shut[lane as usize] |= 1 << number;
        }
        self.mix.sizes.push(size);
        self.kinds.push(Kind {
            size,
            rights: rights.clone(),
            parts: Vec::new(),
        });
        Some(number)
    }

    /// `None` if the planner cannot move such robots, also because these kinds were not made for them.
    pub(super) fn of(&self, build: &Build) -> Option<u8> {
        match self.is_plain(build) {
            true => Some(0),
            false => *self.builds.get(build)?,
        }
    }

    /// The radius with which robots of this kind are planned.
    pub(super) fn radius(&self, kind: u8) -> f64 {
        self.radii[usize::from(self.mix.size(kind))]
    }

    /// The radius of each size class.
    pub(super) fn radii(&self) -> impl Iterator<Item = (f64, u8)> {
        self.radii.iter().copied().zip(0..)
    }

    pub(super) fn may_enter(&self, kind: u8, zone: usize) -> bool {
        !self.kinds[usize::from(kind)].rights.forbidden.contains(&zone)
    }

    /// Whether robots of this kind have a lane from `vertex`.
    pub(super) fn can_leave(&self, kind: u8, vertex: u32) -> bool {
        let mut lanes = self.rules.roadmap.lanes_from(vertex).iter();
        kind == 0 || lanes.any(|lane| !self.mix.is_shut(*lane, kind))
    }

    /// The vertex that stands for all between which robots of this kind can drive to and fro.
    pub(super) fn part(&self, kind: u8, vertex: u32) -> u32 {
        let parts = &self.kinds[usize::from(kind)].parts;
        parts.get(vertex as usize).map_or(0, |(part, _)| *part)
    }

    /// Whether its kind keeps a robot on `from` from getting `to` a vertex, or back.
    pub(super) fn separates(&self, kind: u8, [from, to]: [u32; 2]) -> bool {
        let are_joined = |kind| self.part(kind, from) == self.part(kind, to);
        let mut lanes = self.rules.roadmap.lanes_to(to).iter();
        kind > 0 && !are_joined(kind) && (are_joined(0) || lanes.all(|lane| self.mix.is_shut(*lane, kind)))
    }

    /// The vertices that can be the anchor of a robot of this kind at `point`. Those with the most floor behind them come first.
    pub(super) fn anchors(&self, kind: u8, point: Point) -> impl Iterator<Item = u32> {
        let parts = &self.kinds[usize::from(kind)].parts;
        let mut near = self.rules.vertices_around(point);
        if kind > 0 {
            near.order_by_key(|vertex| core::cmp::Reverse(parts[*vertex as usize].1));
        }
        near.into_iter().filter(move |vertex| {
            let line = [point, self.rules.roadmap.point(*vertex)];
            let mut zones = self.zones.all.iter();
            self.rules.walls.is_open(line, self.radius(kind))
                && zones.all(|zone| zone.has(Floor::Vertex(*vertex)) || !zone.is_touched(line))
        })
    }

    /// Where a robot of this kind stands to serve `stop`.
    pub(super) fn position_for(&self, kind: u8, stop: Point) -> Option<Position> {
        let (roadmap, on_roadmap) = (&self.rules.roadmap, |vertex| {
            Position::of(vertex, &self.rules.roadmap)
        });
        let anchored = |anchor| Position {
            point: stop,
            vertex: Some(anchor),
        };
        let at_vertex = roadmap
            .vertex_at(stop)
            .filter(|vertex| self.can_leave(kind, *vertex));
        at_vertex
            .map(on_roadmap)
            .or_else(|| self.anchors(kind, stop).next().map(anchored))
            .or_else(|| self.rules.vertex_within_reach(stop).map(on_roadmap))
    }

    /// The lanes on which robots would touch a disc of `radius` on `line`, each with the least size class that does. With
    /// `may_leave`, a lane from a vertex that is touched already does not count.
    pub(super) fn lanes_near(&self, line: Line, radius: f64, may_leave: bool) -> Vec<(u32, u8)> {
        let roadmap = &self.rules.roadmap;
        let least = |lane: u32| {
            let touches = |floor, its: f64| {
                roadmap
                    .lines(floor)
                    .any(|other| discs_overlap(line, other, (radius + its) / 2.0))
            };
            let leaves = |its| may_leave && touches(Floor::Vertex(roadmap.lane(lane).from), its);
            let (_, size) = self
                .radii()
                .find(|(its, _)| touches(Floor::Lane(lane), *its) && !leaves(*its))?;
            Some((lane, size))
        };
        let reach = radius + self.radii[self.radii.len() - 1];
        self.rules
            .lanes_around(line, reach)
            .into_iter()
            .filter_map(least)
            .collect()
    }

    /// The lanes that a robot which stays on its `base` keeps others from, each with the least size class. It is planned
    /// with this `radius`.
    pub(super) fn lanes_held(&self, base: &Base, radius: f64) -> Vec<(u32, u8)> {
        let roadmap = &self.rules.roadmap;
        let near = base.floor(roadmap).flat_map(|floor| roadmap.blocked_by(floor));
        let mut lanes: Vec<(u32, u8)> = near.filter_map(|floor| Some((floor.lane()?, 0))).collect();
        let is_plain = self.builds.is_empty() && base.steps.iter().all(|step| step.leeway == 0);
        let room: Vec<(Line, f64)> = match is_plain {
            true => base.lines_beside(roadmap).map(|line| (line, radius)).collect(),
            false => base.capsules().collect(),
        };
        lanes.extend(
            room.into_iter()
                .flat_map(|(line, held)| self.lanes_near(line, held.max(radius), false)),
        );
        for zone in self.zones.all.iter().filter(|zone| !zone.is_shared()) {
            if base.counted_lines().any(|line| zone.is_touched(line)) {
                lanes.extend(zone.lanes().map(|lane| (lane, 0)));
            }
        }
        lanes
    }

    /// The same for the places at which the body of `base` was sighted.
    pub(super) fn lanes_sighted(&self, base: &Base) -> impl Iterator<Item = (u32, u8)> {
        base.sighted()
            .flat_map(|(line, radius)| self.lanes_near(line, radius, false))
    }
}

/// The radii of the classes for robots that are larger than the roadmap's, in metres. Of two that are alike, the larger stands for both.
fn size_classes(radii: SortedSet<u32>) -> Vec<f64> {
    let mut radii = Vec::from_iter(radii);
    while radii.len() >= SIZES {
        let nearest = (0..radii.len() - 1).min_by_key(|k| radii[k + 1] - radii[*k]);
        radii.remove(nearest.unwrap_or(0));
    }
    radii
        .into_iter()
        .map(|micrometres| f64::from(micrometres) / 1e6)
        .collect()
}

/// Adds to the part of each vertex how many vertices that part has.
fn with_sizes(parts: Vec<u32>) -> Vec<(u32, u32)> {
    let mut sizes = vec![0; parts.len()];
    parts.iter().for_each(|part| sizes[*part as usize] += 1);
    parts
        .into_iter()
        .map(|part| (part, sizes[part as usize]))
        .collect()
}

//! Cuts roads into lanes.

use alloc::vec::Vec;

use super::lists::Lists;
use super::sweep::{self, Line};
use super::{Lane, RADII, Roadmap, VertexUse};
use crate::computation::{Slicer, at_once};
use crate::invalid::{Invalid, at_most, in_range, refuse};
use crate::limits;
use crate::place::{Place, Point};
use crate::sorted::{SortedMap, SortedSet};
use crate::travel::RoadMapSpec;

/// The least metres between two robots on one road.
const MARGIN: f64 = 0.1;
/// The most cuts in a row that a road goes without, because robots would stand in the way of another road there.
const SKIPPED: usize = 5;

/// Makes a [`Roadmap`] from roads that may bend, and from rides in lifts.
///
/// Roads are cut evenly into lanes of one to two [spacings](Self::spacing); shorter ones stay whole.
/// Where a road crosses or joins another, up
/// to five cuts are left out, so that no robot waits there. The two directions of a road share their vertices.
#[derive(Clone, Debug)]
pub struct RoadmapBuilder {
    radius: f64,
    points: Vec<Point>,
    /// By vertex, up to the last one that is not for all robots.
    uses: Vec<VertexUse>,
    /// Each road, forwards and backwards.
    roads: SortedMap<Course, [Option<Direction>; 2]>,
    rides: SortedMap<(u32, u32), f64>,
    /// Roads between two of these vertices are not cut.
    nodes: SortedSet<u32>,
}

/// The start of a road, its end, and the bends between them.
type Course = (u32, u32, Vec<Point>);

/// One direction of a road.
#[derive(Clone, PartialEq, PartialOrd, Debug)]
struct Direction {
    length: f64,
    /// For each line of the course, the seconds that the whole road would take at its speed limit. Empty without limits.
    least_times: Vec<f64>,
}

/// A point at which a road may be cut.
struct Cut {
    point: Point,
    /// The share of the road that lies behind.
    share: f64,
    /// The number of bends that lie behind.
    bends: usize,
}

impl RoadmapBuilder {
    /// Begins a roadmap for discs of `radius` metres.
    ///
    /// # Errors
    /// If the radius is not from 0.01 to 100.
    pub fn new(radius: f64) -> Result<Self, Invalid> {
        Ok(RoadmapBuilder {
            radius: in_range("radius", radius, RADII[0], RADII[1])?,
            points: Vec::new(),
            uses: Vec::new(),
            roads: SortedMap::new(),
            rides: SortedMap::new(),
            nodes: SortedSet::new(),
        })
    }

    /// Returns the least metres between the cuts of a road: a robot's diameter and 0.1 m.
    pub fn spacing(&self) -> f64 {
        2.0 * self.radius + MARGIN
    }

    /// Adds a vertex, and returns the number that it has in the roadmap.
    ///
    /// # Errors
    /// If the point is out of range, or there are too many vertices.
    pub fn vertex(&mut self, point: Point) -> Result<u32, Invalid> {
        at_most("vertices", self.points.len() + 1, Roadmap::MAX_VERTICES)?;
        Place::Point(point).check()?;
        self.points.push(point);
        Ok(self.points.len() as u32 - 1)
    }

    /// Adds a [vertex](Self::vertex) that is meant for some robots.
    ///
    /// # Errors
    /// As for a vertex.
    pub fn vertex_for(&mut self, point: Point, usage: VertexUse) -> Result<u32, Invalid> {
        let vertex = self.vertex(point)?;
        if usage != VertexUse::Any {
            self.uses.resize(vertex as usize, VertexUse::Any);
            self.uses.push(usage);
        }
        Ok(vertex)
    }

    /// Adds a [vertex](Self::vertex) of a layout whose vehicles stop only at nodes. A road between two nodes stays whole.
    ///
    /// # Errors
    /// As for a vertex.
    pub fn node(&mut self, point: Point) -> Result<u32, Invalid> {
        let vertex = self.vertex(point)?;
        self.nodes.insert(vertex);
        Ok(vertex)
    }

    /// Adds one direction of a road that leads over `bends`, and counts as `length` metres. Of two equal roads, the
    /// shorter one stays.
    ///
    /// # Errors
    /// If an end is no vertex, a number is out of range, or there are too many roads.
    pub fn road(&mut self, from: u32, to: u32, bends: &[Point], length: f64) -> Result<(), Invalid> {
        self.limited_road(from, to, bends, length, 0.0)
    }

    /// Adds a [road](Self::road) with speed limits, at which it takes `least_time` seconds.
    ///
    /// # Errors
    /// As for a road, or if the time is negative or not finite.
    pub fn limited_road(
        &mut self,
        from: u32,
        to: u32,
        bends: &[Point],
        length: f64,
        least_time: f64,
    ) -> Result<(), Invalid> {
        in_range("least_time", least_time, 0.0, f64::MAX)?;
        self.add_road([from, to], bends, length, &|_| least_time)
    }

    /// Adds a [road](Self::road) whose straight lines have these speed `limits`, in metres a second. Each lane that it is
    /// cut into gets the lowest limit of its own lines.
    ///
    /// # Errors
    /// As for a road, if a limit is not from 0.001 to 1,000, or unless `limits` has one item more than `bends`.
    pub fn road_with_limits(
        &mut self,
        from: u32,
        to: u32,
        bends: &[Point],
        length: f64,
        limits: &[Option<f64>],
    ) -> Result<(), Invalid> {
        if limits.len() != bends.len() + 1 {
            return refuse("limits", "must have an item for each line");
        }
        for limit in limits.iter().flatten() {
            in_range("limits", *limit, 1e-3, 1e3)?;
        }
        self.add_road([from, to], bends, length, &|line| {
            limits[line].map_or(0.0, |limit| length / limit)
        })
    }

    fn add_road(
        &mut self,
        [from, to]: [u32; 2],
        bends: &[Point],
        length: f64,
        least_time: &dyn Fn(usize) -> f64,
    ) -> Result<(), Invalid> {
        self.check(from, to, length)?;
        for bend in bends {
            Place::Point(*bend)
                .check()
                .map_err(|invalid| invalid.within("bends"))?;
        }
        let there = (from, to, bends.to_vec());
        let back = (to, from, bends.iter().rev().copied().collect());
        let direction = usize::from(back < there);
        let known = &mut self.roads.entry(there.min(back)).or_default()[direction];
        let times = (0..=bends.len()).map(|line| least_time([line, bends.len() - line][direction]));
        let has_limits = times.clone().any(|seconds| seconds > 0.0);
        let least_times = times.filter(|_| has_limits).collect();
        let new = Direction { length, least_times };
        *known = known.take().filter(|known| *known <= new).or(Some(new));
        Ok(())
    }

    /// Adds one direction of a ride in a lift. It is not cut, and takes up floor only at its ends.
    ///
    /// # Errors
    /// As for a [road](Self::road).
    pub fn ride(&mut self, from: u32, to: u32, length: f64) -> Result<(), Invalid> {
        self.check(from, to, length)?;
        if from != to {
            let known = self.rides.entry((from, to)).or_insert(length);
            *known = known.min(length);
        }
        Ok(())
    }

    fn check(&self, from: u32, to: u32, length: f64) -> Result<(), Invalid> {
        for (field, vertex) in [("from", from), ("to", to)] {
            if vertex as usize >= self.points.len() {
                return refuse(
                    field,
                    "names a vertex that is not in `vertices` (numbered from 0)",
                );
            }
        }
        in_range("length", length, 0.0, limits::ROAD_LENGTH)?;
        at_most("lanes", self.roads.len() + self.rides.len(), Roadmap::MAX_LANES)
    }

    /// Cuts the roads, and finds conflicts, core and dead ends.
    ///
    /// # Errors
    /// If the roadmap would be [too large](Roadmap#limits).
    pub fn build(self) -> Result<Roadmap, Invalid> {
        let mut points = self.points.clone();
        let (mut lanes, mut all_bends) = (Vec::new(), Lists::new());
        for (((from, to, bends), [there, back]), cuts) in self.roads.iter().zip(self.cuts()?) {
            let mut ends = Vec::from([(*from, 0.0, 0)]);
            for cut in cuts {
                ends.push((points.len() as u32, cut.share, cut.bends));
                points.push(cut.point);
            }
            ends.push((*to, 1.0, bends.len()));
            for pair in ends.windows(2).filter(|pair| pair[0].0 != pair[1].0) {
                let ((a, start, first), (b, end, last)) = (pair[0], pair[1]);
                let bends = bends[first..last].iter().copied();
                let piece = |from, to, road: &Direction| {
                    let times = road.least_times.get(first..=last).unwrap_or_default();
                    Lane {
                        least_time: times.iter().copied().fold(0.0, f64::max) * (end - start),
                        ..Lane::driven(from, to, road.length * (end - start))
                    }
                };
                if let Some(road) = there {
                    lanes.push(piece(a, b, road));
                    all_bends.push(bends.clone());
                }
                if let Some(road) = back {
                    lanes.push(piece(b, a, road));
                    all_bends.push(bends.rev());
                }
            }
        }
        lanes.extend(self.rides.iter().map(|(&(from, to), &length)| Lane {
            by_lift: true,
            ..Lane::driven(from, to, length)
        }));
        Ok(Roadmap {
            uses: self.uses.into(),
            ..Roadmap::new(self.radius, points, lanes, all_bends)?
        })
    }

    fn lines<'a>(&self, (from, to, bends): &'a Course) -> impl Iterator<Item = Line> + use<'a> {
        super::lines(self.points[*from as usize], bends, self.points[*to as usize])
    }

    /// The cuts of each road.
    fn cuts(&self) -> Result<Vec<Vec<Cut>>, Invalid> {
        let (mut shapes, mut even, mut count) = (Lists::new(), Vec::new(), self.points.len());
        for course in self.roads.keys() {
            let metres: f64 = self.lines(course).map(|[from, to]| from.distance(to)).sum();
            let pieces = match self.nodes.contains(&course.0) && self.nodes.contains(&course.1) {
                true => 1,
                false => ((metres / self.spacing() + 1e-9) as usize).max(1),
            };
            count = count.saturating_add(pieces - 1);
            at_most("vertices", count, Roadmap::MAX_VERTICES)?;
            even.push(cut_evenly(self.lines(course), metres, pieces));
            shapes.push(self.lines(course));
        }
        if count == self.points.len() {
            return Ok(even);
        }
        self.points.iter().for_each(|point| shapes.push([[*point; 2]]));
        let given = shapes.count();
        even.iter()
            .flatten()
            .for_each(|cut| shapes.push([[cut.point; 2]]));
        let near = at_once(sweep::overlaps(
            &shapes,
            self.radius,
            |shape| shape as usize,
            &mut Slicer::default(),
        ))?;
        let mut shape = given;
        for (road, (cuts, (from, to, _))) in even.iter_mut().zip(self.roads.keys()).enumerate() {
            let in_the_way: Vec<bool> = (shape..shape + cuts.len())
                .map(|cut| near.get(cut).iter().any(|other| *other < given && *other != road))
                .collect();
            shape += cuts.len();
            let mut wanted = in_the_way
                .chunk_by(|a, b| a == b)
                .flat_map(|run| run.iter().map(|in_the_way| !in_the_way || run.len() > SKIPPED));
            let (mut last, end) = (self.points[*from as usize], self.points[*to as usize]);
            cuts.retain(|cut| {
                // Around a bend, two cuts are nearer than the road between them is long.
                let has_room = cut.point.distance(last).min(cut.point.distance(end)) >= 2.0 * self.radius;
                let stays = wanted.next() == Some(true) && has_room;
                if stays {
                    last = cut.point;
                }
                stays
            });
        }
        Ok(even)
    }
}

/// Cuts `lines`, which are `metres` long together, into equal pieces.
fn cut_evenly(lines: impl Iterator<Item = Line>, metres: f64, pieces: usize) -> Vec<Cut> {
    let mut shares = (1..pieces).map(|k| k as f64 / pieces as f64).peekable();
    let (mut cuts, mut behind) = (Vec::new(), 0.0);
    for (bends, line) in lines.enumerate() {
        let length = line[0].distance(line[1]);
        while let Some(share) = shares.next_if(|share| share * metres < behind + length) {
            let point = sweep::along(line, (share * metres - behind) / length);
            cuts.push(Cut { point, share, bends });
        }
        behind += length;
    }
    cuts
}

impl Roadmap {
    /// Makes the roadmap of straight roads, for discs of `radius` metres. The vertices of `roads` keep their numbers.
    /// [`RoadmapBuilder`] tells how roads are cut, and also takes bends and lifts.
    ///
    /// # Errors
    /// Names the radius, vertex or edge that is wrong, or the [limit](Roadmap#limits) that the roadmap would exceed.
    pub fn of_roads(roads: &RoadMapSpec, radius: f64) -> Result<Roadmap, Invalid> {
        let mut builder = RoadmapBuilder::new(radius)?;
        at_most("vertices", roads.vertices.len(), Roadmap::MAX_VERTICES)?;
        at_most("edges", roads.edges.len(), Roadmap::MAX_LANES)?;
        for (k, point) in roads.vertices.iter().enumerate() {
            let added = builder.vertex(*point);
            added.map_err(|invalid| invalid.within(format_args!("vertices[{k}]")))?;
        }
        for (k, road) in roads.edges.iter().enumerate() {
            let mut added = builder.road(road.from, road.to, &[], road.length);
            if !road.one_way {
                added = added.and_then(|()| builder.road(road.to, road.from, &[], road.length));
            }
            added.map_err(|invalid| invalid.within(format_args!("edges[{k}]")))?;
        }
        builder.build()
    }
}

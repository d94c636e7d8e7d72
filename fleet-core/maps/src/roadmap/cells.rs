//! Derives vertices and roads for a level of cells.
//!
//! Vertices go to the stops, to rows along corridors, to a lattice on open floor, and to the centre lines of the passages that
//! are left. The rows of a corridor do not bend around a stop. Such a stop overlaps them, and is connected last.

use std::collections::{BTreeMap, BTreeSet};

use fleet_core::Point;
use fleet_core::movement::{Roadmap, VertexUse};
use petgraph::unionfind::UnionFind;

use super::clearance::Clearance;
use super::pattern::Pattern;
use super::vertices::{Road, Vertex, Vertices};
use crate::grid::Grid;

/// The most vertices with a lattice that had to be widened. The rest is left for the cuts of long roads.
const WIDENED: usize = Roadmap::MAX_VERTICES / 5 * 4;

/// Two points that are fewer half cells apart count as one.
const SAME_POINT: f64 = 0.1;

/// How the lanes lie on an occupancy map.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Course {
    /// Along the edges of the map. This must never change: witnesses of all builds compare the roadmap that it gives.
    Upright,
    AlongWalls,
}

/// Vertices and roads, in the coordinates of their level.
pub(super) struct Derived {
    /// `None` for one that was left out: robots have no business in its part of the level.
    pub(super) points: Vec<Option<(Point, VertexUse)>>,
    pub(super) roads: Vec<Road>,
    /// The vertex of each stop at which the robot has room.
    pub(super) stops: BTreeMap<Point, usize>,
}

/// A stop at which the robot has room: its point in metres, and its vertex.
type Stop = (Point, Vertex);

/// Each of the `stops` comes with whether it should be a dead end.
pub(super) fn derive(
    grid: &Grid,
    [radius, spacing]: [f64; 2],
    stops: &BTreeMap<Point, bool>,
    course: Course,
) -> Result<Derived, String> {
    let (floor, room) = Clearance::new(grid, radius);
    let with_room = |stop: &Point| Some((*stop, vertex(&floor, floor.of_metres(*stop), VertexUse::Any)?));
    let (usable, middles): (Vec<Stop>, _) =
        (stops.keys().filter_map(with_room).collect(), floor.middles(&room));
    let place = |lattice: &Lattice| {
        let pattern = match course {
            Course::AlongWalls if has_fine_cells(grid, radius) => {
                Pattern::along_walls(&floor, &room, &middles, lattice.pitch)
            }
            _ => Pattern::upright(lattice.pitch),
        };
        let mut placed = Placed::stops_and_rows(&floor, &pattern, &usable, lattice.pitch);
        placed.fill(&floor, &room, (&pattern, lattice), &middles)?;
        Some(placed)
    };
    let placed = lattices(grid, radius, spacing, floor.radius)
        .iter()
        .find_map(place);
    let placed = placed.ok_or_else(|| {
        format!(
            "vertices: has more than the {} allowed: crop the map, or close unused floor with `keep_out`",
            Roadmap::MAX_VERTICES
        )
    })?;
    // The shares of the floor need as much memory again.
    drop((room, middles));
    // A road of two spacings would be cut.
    Ok(placed.connect(&floor, stops, 4.0 * spacing / grid.size))
}

/// Whether `grid` is an occupancy map on which a robot of this `radius` is at least four cells wide. On a coarser one, the corner
/// of a room could not be told from a corridor with ragged walls.
pub(super) fn has_fine_cells(grid: &Grid, radius: f64) -> bool {
    grid.diagonal && radius >= 2.0 * grid.size
}

/// A vertex at `point`, if the robot has room there.
fn vertex(floor: &Clearance<'_>, point: Point, usage: VertexUse) -> Option<Vertex> {
    let anchor = floor.anchor(point)?;
    Some(Vertex { point, anchor, usage })
}

/// The vertices of a level before they have roads.
struct Placed<'a> {
    /// Those on which robots can all stand at once. They begin with the `stops`.
    vertices: Vertices<'a>,
    stops: Vec<Point>,
    /// Those that overlap them. They begin with the `stops_in_rows`.
    overlapping: Vertices<'a>,
    stops_in_rows: Vec<Point>,
}

impl<'a> Placed<'a> {
    fn stops_and_rows(floor: &'a Clearance<'a>, pattern: &Pattern, stops: &[Stop], pitch: usize) -> Self {
        let (mut rows, mut middles) = (Vertices::new(floor, pitch), Vec::new());
        let mut sides = Vertices::new(floor, pitch);
        for rank in &pattern.ranks {
            for &(point, usage) in &rank.points {
                if let Some(vertex) = vertex(floor, point, usage)
                    && !rows.are_near(point, 2.0 * floor.radius)
                {
                    rows.add(vertex);
                    if usage != VertexUse::Any {
                        sides.add(vertex);
                    }
                }
            }
            middles.extend(
                rank.middle
                    .and_then(|point| vertex(floor, point, VertexUse::Overlapping)),
            );
        }
        let mut placed = Placed {
            vertices: Vertices::new(floor, pitch),
            stops: Vec::new(),
            overlapping: Vertices::new(floor, pitch),
            stops_in_rows: Vec::new(),
        };
        for &(stop, vertex) in stops {
            // A stop in an alcove needs a road that bends, and one on a vertex of a row simply takes its place.
            if sides.are_in_sight(vertex.point, pitch as f64) && !rows.are_near(vertex.point, SAME_POINT) {
                placed.stops_in_rows.push(stop);
                let usage = VertexUse::Overlapping;
                placed.overlapping.add(Vertex { usage, ..vertex });
            } else {
                placed.stops.push(stop);
                placed.vertices.add(vertex);
            }
        }
        for middle in middles {
            if !placed.overlapping.are_near(middle.point, floor.radius / 2.0)
                && !rows.are_near(middle.point, SAME_POINT)
            {
                placed.overlapping.add(middle);
            }
        }
        for vertex in rows.all {
            if !placed.vertices.are_near(vertex.point, 2.0 * floor.radius) {
                placed.vertices.add(vertex);
            }
        }
        placed
    }

    /// Adds the lattice, and then the `middles` of passages. `None` if the vertices are too many.
    fn fill(
        &mut self,
        floor: &Clearance<'_>,
        room: &[f32],
        (pattern, lattice): (&Pattern, &Lattice),
        middles: &[usize],
    ) -> Option<()> {
        let pitch = lattice.pitch as f64;
        let with_room = |point: Point| {
            let k = floor.nearest(point)?;
            if !floor.fits[k] || f64::from(room[k]) < lattice.open {
                return None;
            }
            Some((
                point,
                if floor.point(k) == point {
                    k
                } else {
                    floor.anchor(point)?
                },
            ))
        };
        let open = pattern.lattice_points(floor.point(room.len() - 1), pitch);
        let middles = middles.iter().map(|k| (floor.point(*k), *k));
        for (point, anchor) in open.filter_map(with_room).chain(middles) {
            if !self.vertices.are_near(point, pitch) {
                let usage = VertexUse::Any;
                self.vertices.add(Vertex { point, anchor, usage });
            }
            if self.vertices.all.len() + self.overlapping.all.len() > lattice.most {
                return None;
            }
        }
        Some(())
    }

    /// The roads of the overlapping vertices are shorter than `reach`.
    fn connect(self, floor: &Clearance<'_>, dead_ends: &BTreeMap<Point, bool>, reach: f64) -> Derived {
        let mut vertices = self.vertices;
        let mut roads = vertices.connect(&Vec::from_iter(self.stops.iter().map(|stop| dead_ends[stop])));
        let first = vertices.all.len();
        self.overlapping
            .all
            .into_iter()
            .for_each(|vertex| vertices.add(vertex));
        roads.extend(vertices.connect_overlapping(first, reach));
        let stops = self.stops.into_iter().zip(0..);
        let stops: BTreeMap<Point, usize> =
            stops.chain(self.stops_in_rows.into_iter().zip(first..)).collect();

        let is_used = used(vertices.all.len(), &roads, &stops);
        roads.retain(|(from, ..)| is_used[*from]);
        for point in roads.iter_mut().flat_map(|(.., way)| way) {
            *point = floor.in_metres(*point);
        }
        let mut points: Vec<_> = vertices
            .all
            .iter()
            .map(|it| (floor.in_metres(it.point), it.usage))
            .collect();
        // A stop keeps its exact coordinates.
        stops.iter().for_each(|(stop, vertex)| points[*vertex].0 = *stop);
        let points = points.into_iter().zip(is_used);
        Derived {
            points: points.map(|(point, is_used)| is_used.then_some(point)).collect(),
            roads,
            stops,
        }
    }
}

/// Where vertices go on open floor, in the positions of a [`Clearance`].
struct Lattice {
    pitch: usize,
    /// The least room at one of its points.
    open: f64,
    /// The most vertices of the level.
    most: usize,
}

/// The densest lattice, and then wider ones for a floor on which it has too many vertices. `disc` is `radius` in half cells.
fn lattices(grid: &Grid, radius: f64, spacing: f64, disc: f64) -> Vec<Lattice> {
    let most = Roadmap::MAX_VERTICES;
    // Where a robot fits into a cell, the cells are the lattice.
    if 2.0 * radius <= grid.size {
        return vec![Lattice {
            pitch: 2,
            open: 0.0,
            most,
        }];
    }
    let spacing = 2.0 * spacing / grid.size - 1e-9;
    let densest = spacing.ceil() as usize;
    // A road of two spacings would be cut again.
    let wider = |pitch: &usize| Some(pitch + pitch.div_ceil(10)).filter(|it| (*it as f64) < 2.0 * spacing);
    let all = std::iter::successors(Some(densest), wider).map(|pitch| Lattice {
        pitch,
        open: disc + pitch as f64 / 4.0,
        most: if pitch == densest { most } else { WIDENED },
    });
    all.collect()
}

/// Whether each vertex is in the largest connected part, or in one with a stop.
fn used(count: usize, roads: &[Road], stops: &BTreeMap<Point, usize>) -> Vec<bool> {
    let mut parts = UnionFind::new(count);
    for (from, to, _) in roads {
        parts.union(*from, *to);
    }
    let (parts, mut sizes) = (parts.into_labeling(), vec![0_usize; count]);
    parts.iter().for_each(|part| sizes[*part] += 1);
    let largest = (0..count).max_by_key(|part| sizes[*part]);
    let kept: BTreeSet<_> = stops.values().map(|stop| parts[*stop]).chain(largest).collect();
    parts.iter().map(|part| kept.contains(part)).collect()
}

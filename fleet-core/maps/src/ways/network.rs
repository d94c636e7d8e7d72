//! The graph of a whole map, and how places are linked to it.

use std::collections::BTreeMap;

use fleet_core::Point;
use fleet_core::travel::PlaceError;

use super::corners::Corners;
use super::graph::{self, Graph, Search};
use super::hubs::Hubs;
use super::landmarks::Landmarks;
use super::{Leg, Length, Link, NONE, lanes, length, metres};
use crate::grid::{Cell, Grid, Ground};
use crate::layout::{Layout, Spot};
use crate::plane::Plane;

/// How far a task may be from the lanes, in metres.
const BESIDE_LANE: f64 = 2.0;
/// The most corners of obstacles, and the most arcs between them.
const CORNERS: usize = 1_000_000;
const ARCS: usize = 24_000_000;
/// A graph is large if a search of it takes more nanoseconds than this.
const LARGE: usize = 300_000;
const SPECKLED: &str = "has too many small obstacles to plan on: remove the specks, or use larger cells";

pub(crate) struct Network {
    pub(crate) layout: Layout,
    pub(crate) plane: Plane,
    /// For each level of cells.
    corners: Vec<Option<Corners>>,
    /// Of all vertices: those of the layout, then the corners.
    pub(super) spots: Vec<Spot>,
    /// The vertices of the layout, by their points in the plane.
    vertices: BTreeMap<Point, usize>,
    pub(super) forwards: Graph,
    /// The graph with all arcs turned, unless that is the same.
    pub(super) backwards: Option<Graph>,
    /// About how many nanoseconds it takes to link a place to the graph.
    links_work: usize,
    /// Only a large graph without one-way lanes has these two.
    landmarks: Option<Landmarks>,
    pub(super) hubs: Option<Hubs>,
}

/// Where a robot joins the cells or lanes.
pub(crate) enum Foot {
    Cell(Cell),
    Vertex(usize),
    /// Lanes, each with the share of it that lies behind.
    Lanes(Vec<(usize, f64)>),
}

/// How a point is reached.
pub(crate) struct Access {
    pub(crate) foot: Foot,
    /// Where the foot is.
    pub(crate) spot: Spot,
    /// Whether robots may be sent there. A robot that believes itself to be there can leave in any case.
    pub(crate) usable: Result<(), PlaceError>,
    /// From the point to its foot.
    pub(super) offset: Length,
}

impl Network {
    pub(crate) fn new(layout: Layout) -> Result<Self, String> {
        let plane = Plane::of(&layout)?;
        let mut spots = layout.vertices.clone();
        let lanes = layout.lanes.iter();
        let mut arcs: Vec<_> = lanes
            .map(|lane| (lane.from as u32, lane.to as u32, length(lane.metres)))
            .collect();
        let turned = |arcs: &[(u32, u32, Length)]| {
            Vec::from_iter(arcs.iter().map(|&(from, to, length)| (to, from, length)))
        };
        // The arcs of corners, which can be millions, all lead both ways.
        let has_one_ways = Graph::new(spots.len(), turned(&arcs)) != Graph::new(spots.len(), arcs.clone());
        let mut corners = Vec::new();
        for (level, content) in layout.levels.iter().enumerate() {
            let linked = content
                .grid
                .as_ref()
                .map(|grid| link_corners(&layout, level, grid, &mut spots, &mut arcs));
            corners.push(linked.transpose()?);
        }
        let backwards = has_one_ways.then(|| Graph::new(spots.len(), turned(&arcs)));
        let forwards = Graph::new(spots.len(), arcs);
        let prepared = (!has_one_ways && forwards.work() > LARGE).then(|| {
            let (landmarks, busiest) = Landmarks::new(&forwards);
            (landmarks, Hubs::new(&forwards, &busiest))
        });
        let (landmarks, hubs) = prepared.unzip();
        let levels = layout.levels.iter().zip(&corners);
        let links_work =
            levels.filter_map(|(level, corners)| Some(corners.as_ref()?.work(level.grid.as_ref()?)));
        Ok(Network {
            links_work: links_work.max().unwrap_or(500),
            landmarks,
            hubs,
            vertices: layout
                .vertices
                .iter()
                .map(|spot| plane.point(*spot))
                .zip(0..)
                .collect(),
            backwards,
            layout,
            plane,
            corners,
            spots,
            forwards,
        })
    }

    fn cells(&self, level: usize) -> Option<(&Grid, &Corners)> {
        self.layout.levels[level]
            .grid
            .as_ref()
            .zip(self.corners[level].as_ref())
    }

    /// About how many nanoseconds it takes to estimate a first distance of a place, to estimate any, and to find a route.
    pub(super) fn work(&self) -> [usize; 3] {
        let (links, search) = (self.links_work, self.forwards.work());
        // Landmarks lead a search past most of the graph, but less well where each vertex has many arcs.
        let led = 2 * self.forwards.vertices() + self.forwards.arcs() * 9 / 10;
        match &self.hubs {
            Some(hubs) => [links + hubs.work() * 3 / 2, 420, 2 * links + led],
            // A search from one place of a pair serves both, and that for a route ends at its goal.
            None => [links + search * 2 / 3, 140, 2 * links + search * 2 / 3],
        }
    }

    pub(crate) fn access(&self, point: Point) -> Result<Access, PlaceError> {
        if !point.x().is_finite() || !point.y().is_finite() {
            return Err(PlaceError::NotFinite);
        }
        let spot = self.plane.spot(point);
        let (foot, at, offset, usable);
        if let Some((grid, _)) = self.cells(spot.level) {
            let cell = grid.cell(spot.point);
            usable = match grid.get(cell).ok_or(PlaceError::Outside)? {
                Ground::Free | Ground::Margin => Ok(()),
                Ground::Wall | Ground::KeepOut => Err(PlaceError::Obstacle),
                Ground::Unknown => Err(PlaceError::Outside),
            };
            let free = grid
                .free_near(cell)
                .ok_or(usable.err().unwrap_or(PlaceError::Obstacle))?;
            (foot, at) = (Foot::Cell(free), grid.centre(free));
            offset = grid.centre(cell).distance(at);
        } else {
            (foot, at) = match self.vertices.get(&point) {
                Some(vertex) => (Foot::Vertex(*vertex), self.spots[*vertex].point),
                None => lanes::nearest(&self.layout, spot).ok_or(PlaceError::Outside)?,
            };
            offset = spot.point.distance(at);
            usable = if offset <= BESIDE_LANE {
                Ok(())
            } else {
                Err(PlaceError::Outside)
            };
        }
        Ok(Access {
            foot,
            spot: Spot { point: at, ..spot },
            usable,
            offset: length(offset),
        })
    }

    /// The vertices over which a robot leaves the foot of `access`, and those over which it arrives.
    pub(super) fn links(&self, access: &Access) -> [Vec<Link>; 2] {
        let both = match &access.foot {
            Foot::Vertex(vertex) => vec![(*vertex as u32, 0)],
            Foot::Cell(cell) => {
                let (grid, corners) = self
                    .cells(access.spot.level)
                    .expect("a cell is on a level of cells");
                corners
                    .vertex(*cell)
                    .map_or_else(|| corners.around(grid, *cell), |vertex| vec![(vertex, 0)])
            }
            Foot::Lanes(lanes) => {
                let ends = lanes.iter().map(|&(k, share)| {
                    let lane = self.layout.lanes[k];
                    let link = |vertex: usize, share: f64| (vertex as u32, length(lane.metres * share));
                    (link(lane.to, 1.0 - share), link(lane.from, share))
                });
                return ends.collect::<(Vec<_>, Vec<_>)>().into();
            }
        };
        [both.clone(), both]
    }

    /// The length from point to point, if the way between their feet that passes a vertex is `over` long.
    pub(super) fn whole(&self, from: &Access, to: &Access, over: Length) -> Length {
        let between = self.direct(from, to, over).unwrap_or(over);
        between.saturating_add(from.offset).saturating_add(to.offset)
    }

    /// The length of a way between two feet that passes no vertex, if it is less than `than`.
    fn direct(&self, from: &Access, to: &Access, than: Length) -> Option<Length> {
        match (&from.foot, &to.foot) {
            (Foot::Cell(a), Foot::Cell(b)) if from.spot.level == to.spot.level => {
                let (grid, corners) = self.cells(from.spot.level)?;
                Some(corners.span(*a, *b)).filter(|span| *span < than && corners.is_open(grid, *a, *b))
            }
            (Foot::Lanes(starts), Foot::Lanes(ends)) => {
                let ahead = starts.iter().filter_map(|(k, start)| {
                    let (_, end) = ends.iter().find(|(other, end)| other == k && end >= start)?;
                    Some(length(self.layout.lanes[*k].metres * (end - start)))
                });
                ahead.min().filter(|length| *length < than)
            }
            _ => None,
        }
    }

    /// The spots of a shortest way from foot to foot, each with the length up to it.
    fn waypoints(&self, from: &Access, to: &Access) -> Option<Vec<(Spot, Length)>> {
        let ([leaving, _], [_, arriving]) = (self.links(from), self.links(to));
        let mut before = vec![None; self.spots.len()];
        let mut ends = arriving.clone();
        ends.sort_unstable();
        let mut best = self.direct(from, to, NONE).unwrap_or(NONE);
        let bound = self
            .landmarks
            .as_ref()
            .map(|landmarks| landmarks.towards(&arriving));
        let goes_on = |vertex: u32, length: Length, sum: Length| {
            let end = ends.get(ends.partition_point(|end| end.0 < vertex));
            if let Some((_, more)) = end.filter(|end| end.0 == vertex) {
                best = best.min(length.saturating_add(*more));
            }
            // A small graph sees all equally short ways, so that it chooses the one that a whole search would.
            !ends.is_empty() && (sum < best || sum == best && bound.is_none())
        };
        let ahead = |vertex| bound.as_ref().map_or(0, |bound| bound(vertex));
        let improved = |vertex: u32, over| before[vertex as usize] = Some(over);
        let mut search = Search::new(&self.forwards);
        search.run(&self.forwards, &leaving, ahead, goes_on, improved);
        let field = search.field;
        let (last, whole) = graph::best(&field, &arriving);
        if let Some(direct) = self.direct(from, to, whole) {
            return Some(vec![(from.spot, 0), (to.spot, direct)]);
        }
        if whole == NONE {
            return None;
        }
        let back = std::iter::successors(Some(last), |vertex| before[*vertex as usize]);
        let mut way = vec![(to.spot, whole)];
        way.extend(back.map(|vertex| (self.spots[vertex as usize], field[vertex as usize])));
        way.push((from.spot, 0));
        way.reverse();
        Some(way)
    }

    pub(super) fn route(&self, from: Point, to: Point) -> Option<Vec<Leg>> {
        let (start, end) = (self.access(from).ok()?, self.access(to).ok()?);
        if from == to {
            return Some(Vec::new());
        }
        end.usable.ok()?;
        let (mut legs, mut at) = (Vec::new(), from);
        let mut go = |to: Point, metres: Option<f64>, by_lift| {
            if to != at {
                legs.push(Leg {
                    to,
                    metres: metres.unwrap_or_else(|| at.distance(to)),
                    by_lift,
                });
                at = to;
            }
        };
        go(self.plane.point(start.spot), None, false);
        for pair in self.waypoints(&start, &end)?.windows(2) {
            let ((a, before), (b, after)) = (pair[0], pair[1]);
            match self.cells(a.level).filter(|_| a.level == b.level) {
                Some((grid, corners)) => {
                    let bends = corners.bends(grid, grid.cell(a.point), grid.cell(b.point));
                    for point in bends.into_iter().map(|cell| grid.centre(cell)).chain([b.point]) {
                        go(self.plane.point(Spot { point, ..b }), None, false);
                    }
                }
                None => go(
                    self.plane.point(b),
                    Some(metres(after - before)),
                    a.level != b.level,
                ),
            }
        }
        go(to, None, false);
        Some(legs)
    }
}

/// Adds the corners of a level to the graph, and joins the stops of its lifts to them.
fn link_corners(
    layout: &Layout,
    level: usize,
    grid: &Grid,
    spots: &mut Vec<Spot>,
    arcs: &mut Vec<(u32, u32, Length)>,
) -> Result<Corners, String> {
    let mut stops = Vec::new();
    for (spot, vertex) in layout
        .vertices
        .iter()
        .zip(0..)
        .filter(|(spot, _)| spot.level == level)
    {
        let cell = grid.cell(spot.point);
        if !grid.is_free(cell) {
            return Err("has a lift that stops on an obstacle".to_owned());
        }
        stops.push((cell, vertex));
    }
    let corners = Corners::new(grid, stops.iter().map(|(cell, _)| *cell), spots.len() as u32);
    for (cell, stop) in stops {
        arcs.extend(
            corners
                .vertex(cell)
                .into_iter()
                .flat_map(|corner| [(stop, corner, 0), (corner, stop, 0)]),
        );
    }
    for (cell, from) in corners.cells.iter().zip(corners.first..) {
        if corners.cells.len() > CORNERS || arcs.len() > ARCS {
            return Err(SPECKLED.to_owned());
        }
        spots.push(Spot {
            level,
            point: grid.centre(*cell),
        });
        // Each pair is found from both ends, so one end adds both arcs.
        for (to, length) in corners
            .around(grid, *cell)
            .into_iter()
            .filter(|(to, _)| *to > from)
        {
            arcs.extend([(from, to, length), (to, from, length)]);
        }
    }
    Ok(corners)
}

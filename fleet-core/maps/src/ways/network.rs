//! The graph of a whole map, and how places are linked to it.

use std::collections::BTreeMap;

use fleet_core::Point;
use fleet_core::travel::PlaceError;

use super::corners::Corners;
use super::graph::{self, Graph};
use super::{Leg, Length, Link, NONE, lanes, length, metres};
use crate::grid::{Cell, Grid, Ground};
use crate::layout::{Layout, Spot};
use crate::plane::Plane;

/// How far a task may be from the lanes, in metres.
const BESIDE_LANE: f64 = 2.0;
/// The most corners of obstacles, and the most arcs between them.
const CORNERS: usize = 1_000_000;
const ARCS: usize = 24_000_000;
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
        Ok(Network {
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

    /// The length of a way between two feet that passes no vertex, if it is less than `than`.
    pub(super) fn direct(&self, from: &Access, to: &Access, than: Length) -> Option<Length> {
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
        let field = self
            .forwards
            .search(&leaving, |vertex, over| before[vertex as usize] = Some(over));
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

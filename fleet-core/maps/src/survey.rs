//! The size of a map, and its connected parts.

use fleet_core::Point;
use fleet_core::travel::{self, Components, GridMap, PlaceError};
use petgraph::algo::kosaraju_scc;
use petgraph::graph::{DiGraph, NodeIndex};
use serde::Serialize;

use crate::SiteMap;
use crate::grid::{Cell, Grid};
use crate::layout::Spot;
use crate::plane::{bounds, outline};
use crate::ways::{Foot, Network};

/// The connected parts of a map. Within a part, a robot gets from each place to each other and back.
pub struct Survey {
    pub(crate) map: SiteMap,
    /// For each level of cells: its rooms, and the position of the first one in `part_of`.
    rooms: Vec<Option<(Components, usize)>>,
    /// For all vertices, and then all rooms.
    pub(crate) part_of: Vec<usize>,
    parts: Vec<Part>,
}

/// The size of a connected part.
#[derive(Clone, Copy, Default, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct Part {
    /// The area of the part's free cells, in square metres.
    pub area: f64,
    /// The number of vertices in the part.
    pub vertices: usize,
}

/// The size of a level.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct LevelFacts {
    /// The name of the level; empty if the file gives none.
    pub name: String,
    /// The lower left and upper right corner of the level, in metres.
    pub bounds: [Point; 2],
    /// The columns and rows of the level, if it consists of cells.
    pub cells: Option<[i32; 2]>,
    /// The side of a cell, in metres.
    pub cell_size: Option<f64>,
    /// The metres that robots keep from walls.
    pub radius: Option<f64>,
    /// The number of vertices on the level.
    pub vertices: usize,
    /// The number of lanes on the level. Each direction counts.
    pub lanes: usize,
    /// The number of rides in lifts that begin here.
    pub rides: usize,
}

impl Survey {
    fn of(map: SiteMap) -> Self {
        let layout = &map.network().layout;
        let mut graph = DiGraph::<Part, ()>::new();
        for _ in &layout.vertices {
            graph.add_node(Part {
                area: 0.0,
                vertices: 1,
            });
        }
        graph.extend_with_edges(layout.lanes.iter().map(|lane| (lane.from as u32, lane.to as u32)));
        let mut add_rooms = |grid: &Grid| {
            let is_free = |cell: travel::Cell| grid.is_free((cell.column as i32, cell.row as i32));
            let cells = GridMap::from_fn(grid.width as u32, grid.height as u32, is_free);
            let (rooms, first) = (
                cells.expect("the size was checked").components(),
                graph.node_count(),
            );
            for room in 0..rooms.count() {
                graph.add_node(Part {
                    area: rooms.size(room) as f64 * grid.size * grid.size,
                    vertices: 0,
                });
            }
            (rooms, first)
        };
        let rooms = layout
            .levels
            .iter()
            .map(|level| level.grid.as_ref().map(&mut add_rooms))
            .collect();
        let mut survey = Survey {
            map: map.clone(),
            rooms,
            part_of: vec![0; graph.node_count()],
            parts: Vec::new(),
        };
        for (spot, stop) in layout.vertices.iter().zip(0..) {
            let grid = layout.levels[spot.level].grid.as_ref();
            if let Some(room) = grid.and_then(|grid| survey.room(spot.level, grid.cell(spot.point))) {
                graph.extend_with_edges([(stop, room as u32), (room as u32, stop)]);
            }
        }
        let size = |nodes: &[NodeIndex]| Part {
            area: nodes.iter().map(|node| graph[*node].area).sum(),
            vertices: nodes.iter().map(|node| graph[*node].vertices).sum(),
        };
        let mut parts: Vec<_> = kosaraju_scc(&graph)
            .into_iter()
            .map(|nodes| (size(&nodes), nodes))
            .collect();
        let weight = |part: &Part| part.area + part.vertices as f64;
        parts.sort_by(|a, b| weight(&b.0).total_cmp(&weight(&a.0)).then(a.1.cmp(&b.1)));
        for (number, (part, nodes)) in parts.into_iter().enumerate() {
            nodes
                .iter()
                .for_each(|node| survey.part_of[node.index()] = number);
            survey.parts.push(part);
        }
        survey
    }

    fn room(&self, level: usize, (x, y): Cell) -> Option<usize> {
        let (rooms, first) = self.rooms[level].as_ref()?;
        Some(
            first
                + rooms.of(travel::Cell {
                    column: x as u32,
                    row: y as u32,
                })?,
        )
    }

    pub(crate) fn part_of_cell(&self, level: usize, cell: Cell) -> Option<usize> {
        self.room(level, cell).map(|room| self.part_of[room])
    }

    /// Returns the parts, the largest first. Their positions in this list are their numbers.
    pub fn parts(&self) -> &[Part] {
        &self.parts
    }

    /// Returns the number of the part that `point` is in. A one-way lane between two parts counts to the smaller one.
    ///
    /// # Errors
    /// If no task can be there.
    pub fn part(&self, point: Point) -> Result<usize, PlaceError> {
        let network = self.map.network();
        let access = network.access(point)?;
        access.usable?;
        let part = match access.foot {
            Foot::Cell(cell) => self.part_of_cell(access.spot.level, cell),
            Foot::Vertex(vertex) => Some(self.part_of[vertex]),
            Foot::Lanes(lanes) => {
                let lanes = lanes.iter().map(|(k, _)| network.layout.lanes[*k]);
                lanes
                    .map(|lane| self.part_of[lane.from].max(self.part_of[lane.to]))
                    .min()
            }
        };
        part.ok_or(PlaceError::Obstacle)
    }

    /// Returns at most `most` points that are spread over a part: vertices, and centres of cells.
    pub fn points(&self, part: usize, most: usize) -> Vec<Point> {
        let everywhere = [f64::MIN, f64::MAX].map(|end| Point::new(end, end));
        self.points_within(part, most, everywhere)
    }

    /// Like [`points`](Self::points), between a lower left and an upper right corner in the coordinates of each level.
    pub fn points_within(&self, part: usize, most: usize, [low, high]: [Point; 2]) -> Vec<Point> {
        let (xs, ys) = (&(low.x()..=high.x()), &(low.y()..=high.y()));
        let Network { layout, plane, .. } = self.map.network();
        let all = || {
            let vertices = layout.vertices.iter().zip(&self.part_of).filter(|(spot, its)| {
                **its == part && xs.contains(&spot.point.x()) && ys.contains(&spot.point.y())
            });
            let grids = layout
                .levels
                .iter()
                .enumerate()
                .filter_map(|(k, level)| Some((k, level.grid.as_ref()?)));
            let cells = grids.flat_map(|(level, grid)| {
                let mut columns = (0..grid.width).filter(|x| xs.contains(&grid.centre((*x, 0)).x()));
                let columns = columns
                    .next()
                    .map_or(0..0, |first| first..columns.next_back().unwrap_or(first) + 1);
                let rows = (0..grid.height).filter(move |y| ys.contains(&grid.centre((0, *y)).y()));
                let cells = rows
                    .flat_map(move |y| columns.clone().map(move |x| (x, y)))
                    .filter(move |cell| self.part_of_cell(level, *cell) == Some(part));
                cells.map(move |cell| Spot {
                    level,
                    point: grid.centre(cell),
                })
            });
            vertices.map(|(spot, _)| *spot).chain(cells)
        };
        let step = all().count().div_ceil(most.max(1)).max(1);
        all()
            .step_by(step)
            .take(most)
            .map(|spot| plane.point(spot))
            .collect()
    }

    /// Returns the sizes of all levels.
    pub fn levels(&self) -> Vec<LevelFacts> {
        let layout = &self.map.network().layout;
        let levels = layout.levels.iter().enumerate().map(|(k, level)| {
            let grid = level.grid.as_ref();
            let leaving = layout
                .lanes
                .iter()
                .filter(|lane| layout.vertices[lane.from].level == k);
            let rides = leaving
                .clone()
                .filter(|lane| layout.level_of(lane).is_none())
                .count();
            LevelFacts {
                name: level.name.clone(),
                bounds: bounds(outline(layout, k)),
                cells: grid.map(|grid| [grid.width, grid.height]),
                cell_size: grid.map(|grid| grid.size),
                radius: grid.map(|grid| grid.radius),
                vertices: layout.vertices.iter().filter(|spot| spot.level == k).count(),
                lanes: leaving.count() - rides,
                rides,
            }
        });
        levels.collect()
    }
}

impl SiteMap {
    /// Finds the connected parts of the map. O(cells + lanes).
    pub fn survey(&self) -> Survey {
        Survey::of(self.clone())
    }
}

//! Vertices, lanes and their conflicts.

mod builder;
mod capacity;
mod lists;
mod parts;
mod sweep;
mod zones;

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::{fmt, iter};

pub use builder::RoadmapBuilder;
pub use capacity::{Capacity, Flaw};
use lists::Lists;
use parts::{PASS, Role};
pub(super) use sweep::{Line, distance, distance_to, rest_of, share_of};
pub(crate) use sweep::{along, discs_overlap, is_on, nearest_on, reaches};

use crate::computation::{Slicer, at_once};
use crate::invalid::{Invalid, at_most, in_range};
use crate::place::Point;
use crate::resource::Region;
use crate::sorted::Sort;
use crate::travel::{Cell, GridMap};

/// The least and the greatest radius, in metres.
const RADII: [f64; 2] = [0.01, 100.0];
/// A point is at a vertex if it is within this many metres.
const AT_VERTEX: f64 = 1.5e-6;

/// A piece of floor that a robot can hold.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[non_exhaustive]
pub enum Floor {
    /// The disc of a robot that stands on the vertex with this number.
    Vertex(u32),
    /// All that the disc covers on the lane with this number, with both ends.
    Lane(u32),
}

impl Floor {
    pub(super) const fn vertex(self) -> Option<u32> {
        match self {
            Floor::Vertex(vertex) => Some(vertex),
            Floor::Lane(_) => None,
        }
    }

    pub(super) const fn lane(self) -> Option<u32> {
        match self {
            Floor::Lane(lane) => Some(lane),
            Floor::Vertex(_) => None,
        }
    }
}

/// Which robots a vertex is meant for. The planner prefers ways that agree with this, but any robot may use any vertex.
#[derive(Clone, Copy, Default, PartialEq, Debug)]
#[non_exhaustive]
pub enum VertexUse {
    /// All robots, in all directions.
    #[default]
    Any,
    /// The vertex is on one side of a corridor, for robots that drive along this vector of length 1. Oncoming robots keep
    /// clear of it, and no robot likes to wait there.
    OneDirection([f64; 2]),
    /// The vertex overlaps others on purpose: it is a stop in a corridor, or on the centre line for large robots. So it adds
    /// nothing to the [capacity](Roadmap::capacity), and is no flaw.
    Overlapping,
}

/// A way from one vertex to another, in one direction.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct Lane {
    /// The vertex where the lane begins.
    pub from: u32,
    /// The vertex where the lane ends.
    pub to: u32,
    /// The metres that the lane counts as.
    pub length: f64,
    /// Whether the lane is a ride in a lift, which takes up floor only at its ends.
    pub by_lift: bool,
    /// The seconds that the lane takes at its speed limit. It is 0 without a limit.
    pub least_time: f64,
}

impl Lane {
    const fn driven(from: u32, to: u32, length: f64) -> Self {
        Lane {
            from,
            to,
            length,
            by_lift: false,
            least_time: 0.0,
        }
    }

    /// In metres a second.
    pub(super) fn speed_limit(&self) -> Option<f64> {
        (self.least_time > 0.0 && self.length > 0.0).then(|| self.length / self.least_time)
    }

    /// The metres that a robot of this `speed` drives elsewhere in the time that it needs here.
    pub(super) fn length_at(&self, speed: f64) -> f64 {
        self.length.max(self.least_time * speed)
    }
}

/// The floor as robots share it: vertices where a robot can stand and turn, and directed lanes between them.
///
/// Robots are discs of one radius. Two pieces of [`Floor`] *conflict* if discs on them can overlap. Discs that only
/// touch do not overlap.
///
/// The *core* is the largest part in which a way leads from each vertex to each other, and that no single vertex cuts
/// in two. It has at least three vertices, so a tree has none. The stops of lifts are never in it. What hangs off the
/// core is a *dead end*.
///
/// Vertices and lanes are numbered from 0. Clones share their memory.
///
/// # Limits
/// A roadmap has at most 250,000 vertices, a million lanes and 30 million conflicts.
///
/// # Example
/// ```
/// use fleet_core::movement::Roadmap;
/// use fleet_core::travel::GridMap;
///
/// // Two rows of three cells, and one more cell below.
/// let grid = GridMap::from_fn(3, 3, |cell| cell.row < 2 || cell.column == 0)?;
/// let roadmap = Roadmap::of_grid(&grid, 0.4)?;
/// assert_eq!((roadmap.vertex_count(), roadmap.lane_count()), (7, 16));
/// assert_eq!(roadmap.dead_end(6), Some(3));
/// assert_eq!(roadmap.capacity().robots, 5);
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone)]
pub struct Roadmap {
    radius: f64,
    graph: Arc<Graph>,
    /// By vertex. Those beyond its end are for any robot.
    uses: Arc<[VertexUse]>,
    /// Those of all vertices, then those of all lanes.
    conflicts: Arc<Lists<Floor>>,
}

/// All that does not depend on the size of the robots.
struct Graph {
    points: Vec<Point>,
    /// The points in their order, each with its vertex.
    sorted: Vec<(Point, u32)>,
    lanes: Vec<Lane>,
    bends: Lists<Point>,
    leaving: Lists<u32>,
    arriving: Lists<u32>,

    roles: Vec<Role>,
    dead_ends: usize,
}

impl Graph {
    async fn new(points: Vec<Point>, lanes: Vec<Lane>, bends: Lists<Point>, slicer: &mut Slicer) -> Self {
        let count = points.len();
        let mut sorted: Vec<_> = points.iter().copied().zip(0..).collect();
        sorted.order();
        slicer.count(count, 10 * PASS).await;
        let leaving = Lists::of(count, lanes.iter().map(|lane| lane.from).zip(0..));
        let arriving = Lists::of(count, lanes.iter().map(|lane| lane.to).zip(0..));
        slicer.count(count + lanes.len(), 2 * PASS).await;
        let (roles, dead_ends) = parts::roles(count, &lanes, slicer).await;
        Graph {
            points,
            sorted,
            lanes,
            bends,
            leaving,
            arriving,
            roles,
            dead_ends,
        }
    }

    /// The lines of each vertex, then of each lane.
    async fn shapes(&self, slicer: &mut Slicer) -> Lists<Line> {
        let mut shapes = Lists::new();
        self.points.iter().for_each(|point| shapes.push([[*point; 2]]));
        for (k, lane) in self.lanes.iter().enumerate() {
            let (from, to) = (self.points[lane.from as usize], self.points[lane.to as usize]);
            match lane.by_lift {
                true => shapes.push([[from; 2], [to; 2]]),
                false => shapes.push(lines(from, self.bends.get(k), to)),
            }
            slicer.count(1, 3 * PASS).await;
        }
        shapes
    }
}

/// The straight lines of a way.
fn lines(from: Point, bends: &[Point], to: Point) -> impl Iterator<Item = Line> {
    let starts = iter::once(from).chain(bends.iter().copied());
    starts.zip(bends.iter().copied().chain([to])).map(|(a, b)| [a, b])
}

impl Roadmap {
    /// The most vertices of a roadmap.
    pub const MAX_VERTICES: usize = 250_000;
    const MAX_LANES: usize = 1_000_000;

    fn new(radius: f64, points: Vec<Point>, lanes: Vec<Lane>, bends: Lists<Point>) -> Result<Self, Invalid> {
        at_most("lanes", lanes.len(), Self::MAX_LANES)?;
        let slicer = &mut Slicer::default();
        let graph = at_once(Graph::new(points, lanes, bends, slicer));
        at_once(Self::of_graph(Arc::new(graph), radius, slicer))
    }

    async fn of_graph(graph: Arc<Graph>, radius: f64, slicer: &mut Slicer) -> Result<Self, Invalid> {
        let (count, shapes) = (graph.points.len() as u32, graph.shapes(slicer).await);
        let floor = |shape: u32| shape.checked_sub(count).map_or(Floor::Vertex(shape), Floor::Lane);
        let conflicts = Arc::new(sweep::overlaps(&shapes, radius, floor, slicer).await?);
        Ok(Roadmap {
            radius,
            graph,
            uses: Arc::from([]),
            conflicts,
        })
    }

    /// Makes the roadmap of a grid, for discs of `radius` metres. It has a vertex in each free cell, row by row from
    /// the top, and lanes both ways between the four neighbours. A disc that is wider than a cell reaches into walls.
    ///
    /// # Errors
    /// If the radius is not from 0.01 to 100, or the roadmap would be [too large](Roadmap#limits).
    pub fn of_grid(grid: &GridMap, radius: f64) -> Result<Roadmap, Invalid> {
        in_range("radius", radius, RADII[0], RADII[1])?;
        at_most("vertices", grid.free_count(), Self::MAX_VERTICES)?;
        let cells: Vec<_> = grid.free_cells().map(|cell| (cell.row, cell.column)).collect();
        let mut lanes = Vec::new();
        for (&(row, column), from) in cells.iter().zip(0..) {
            let around = [
                (row.wrapping_sub(1), column),
                (row, column.wrapping_sub(1)),
                (row, column + 1),
                (row + 1, column),
            ];
            let free = around.iter().filter_map(|cell| cells.binary_search(cell).ok());
            lanes.extend(free.map(|to| Lane::driven(from, to as u32, grid.cell_size())));
        }
        let points = cells
            .iter()
            .map(|&(row, column)| grid.centre(Cell { column, row }));
        Self::new(radius, points.collect(), lanes, Lists::new())
    }

    /// The same vertices and lanes, with the conflicts of discs of another `radius`.
    pub(super) async fn with_radius(&self, radius: f64, slicer: &mut Slicer) -> Result<Roadmap, Invalid> {
        Ok(Roadmap {
            uses: self.uses.clone(),
            ..Self::of_graph(self.graph.clone(), radius, slicer).await?
        })
    }

    /// Returns the radius of the robots, in metres.
    pub fn radius(&self) -> f64 {
        self.radius
    }

    /// Returns the number of vertices.
    pub fn vertex_count(&self) -> usize {
        self.graph.points.len()
    }

    /// Returns the number of lanes. Each direction counts.
    pub fn lane_count(&self) -> usize {
        self.graph.lanes.len()
    }

    /// Returns the position of a vertex.
    ///
    /// # Panics
    /// If there is no such vertex.
    pub fn point(&self, vertex: u32) -> Point {
        self.graph.points[vertex as usize]
    }

    /// Returns which robots a vertex is meant for.
    pub fn use_of(&self, vertex: u32) -> VertexUse {
        self.uses.get(vertex as usize).copied().unwrap_or_default()
    }

    /// Whether any vertex is not for [all robots](VertexUse::Any).
    pub(super) fn has_uses(&self) -> bool {
        !self.uses.is_empty()
    }

    /// Returns the vertex at `point`, to a micrometre. Of several, it is the nearest.
    pub fn vertex_at(&self, point: Point) -> Option<u32> {
        self.vertices_near(point, AT_VERTEX).first().copied()
    }

    /// The vertices within this many `metres` of `point`, the nearest first.
    pub(super) fn vertices_near(&self, point: Point, metres: f64) -> Vec<u32> {
        let sorted = &self.graph.sorted;
        let rest = &sorted[sorted.partition_point(|(other, _)| other.x() < point.x() - metres)..];
        let column = rest
            .iter()
            .take_while(|(other, _)| other.x() <= point.x() + metres);
        let mut near: Vec<_> = column
            .filter(|(other, _)| (other.y() - point.y()).abs() <= metres && other.distance(point) <= metres)
            .collect();
        near.order_by(|a, b| a.0.distance(point).total_cmp(&b.0.distance(point)));
        near.into_iter().map(|(_, vertex)| *vertex).collect()
    }

    /// The vertices in `region`, in no order.
    pub(super) fn vertices_in(&self, region: Region) -> impl Iterator<Item = u32> {
        let sorted = &self.graph.sorted;
        let rest = &sorted[sorted.partition_point(|(point, _)| point.x() < region.min.x())..];
        let columns = rest
            .iter()
            .take_while(move |(point, _)| point.x() <= region.max.x());
        columns
            .filter(move |(point, _)| region.contains(*point))
            .map(|(_, vertex)| *vertex)
    }

    /// The last vertex to which lanes lead from `vertex` that each bring a robot nearer to `point`.
    pub(super) fn nearest_from(&self, vertex: u32, point: Point) -> u32 {
        let metres = |vertex: &u32| self.point(*vertex).distance(point);
        let nearer = |from: &u32| {
            let next = self.lanes_from(*from).iter().map(|lane| self.lane(*lane).to);
            next.min_by(|a, b| metres(a).total_cmp(&metres(b)))
                .filter(|next| metres(next) < metres(from))
        };
        iter::successors(Some(vertex), nearer).last().unwrap_or(vertex)
    }

    /// The straight lines on which the centre of a robot on `floor` can be.
    pub(super) fn lines(&self, floor: Floor) -> impl Iterator<Item = Line> {
        let (from, bends, to) = match floor {
            Floor::Vertex(vertex) => (vertex, &[][..], vertex),
            Floor::Lane(lane) => (self.lane(lane).from, self.bends(lane), self.lane(lane).to),
        };
        let (from, to) = (self.point(from), self.point(to));
        let is_ride = matches!(floor, Floor::Lane(lane) if self.lane(lane).by_lift);
        let ride = is_ride.then_some([to; 2]);
        lines(from, bends, if is_ride { from } else { to }).chain(ride)
    }

    /// `floor`, and all that conflicts with it.
    pub(super) fn blocked_by(&self, floor: Floor) -> impl Iterator<Item = Floor> {
        self.conflicts(floor).iter().copied().chain([floor])
    }

    /// All vertices, then all lanes.
    pub(super) fn floors(&self) -> impl Iterator<Item = Floor> + Clone + use<> {
        let (vertices, lanes) = (0..self.vertex_count() as u32, 0..self.lane_count() as u32);
        vertices.map(Floor::Vertex).chain(lanes.map(Floor::Lane))
    }

    /// Returns the lanes that begin at `vertex`, in order.
    pub fn lanes_from(&self, vertex: u32) -> &[u32] {
        self.graph.leaving.get(vertex as usize)
    }

    /// Returns the lanes that end at `vertex`, in order.
    pub fn lanes_to(&self, vertex: u32) -> &[u32] {
        self.graph.arriving.get(vertex as usize)
    }

    /// Returns the lane with this number.
    ///
    /// # Panics
    /// If there is no such lane.
    pub fn lane(&self, lane: u32) -> Lane {
        self.graph.lanes[lane as usize]
    }

    /// The vertices that the lanes from `vertex` lead to.
    pub(super) fn next_vertices(&self, vertex: u32) -> impl Iterator<Item = u32> {
        self.lanes_from(vertex).iter().map(|lane| self.lane(*lane).to)
    }

    /// Returns the points that a lane passes between its ends. A straight lane has none.
    pub fn bends(&self, lane: u32) -> &[Point] {
        self.graph.bends.get(lane as usize)
    }

    /// Returns all other floor that conflicts with `floor`, in order. So a lane conflicts with its own ends.
    pub fn conflicts(&self, floor: Floor) -> &[Floor] {
        let count = self.vertex_count();
        match floor {
            Floor::Vertex(vertex) if vertex as usize >= count => &[],
            Floor::Vertex(vertex) => self.conflicts.get(vertex as usize),
            Floor::Lane(lane) => self.conflicts.get(count.saturating_add(lane as usize)),
        }
    }

    /// For each vertex, how many vertices a robot on it can still drive around on. It falls where no way leads back.
    pub(super) async fn room_ahead(&self, slicer: &mut Slicer) -> Vec<u32> {
        parts::room_ahead(self.vertex_count(), &self.graph.lanes, slicer).await
    }

    /// For each vertex, one that stands for all to which open lanes lead, and from which they lead back.
    pub(super) async fn parts(&self, is_open: impl Fn(u32) -> bool, slicer: &mut Slicer) -> Vec<u32> {
        let mut arcs = Vec::new();
        for (number, lane) in (0..).zip(&self.graph.lanes) {
            if is_open(number) {
                arcs.push((lane.from, lane.to));
            }
            slicer.count(1, 2 * PASS).await;
        }
        parts::strong_parts(self.vertex_count(), &arcs, slicer).await
    }

    fn role(&self, vertex: u32) -> Role {
        self.graph
            .roles
            .get(vertex as usize)
            .copied()
            .unwrap_or(Role::CutOff)
    }

    /// Returns whether `vertex` is in the core.
    pub fn is_core(&self, vertex: u32) -> bool {
        self.role(vertex) == Role::Core
    }

    /// Returns whether a way leads from the core to `vertex`, and one back. Without a core, the largest connected part
    /// stands in for it.
    pub fn is_connected(&self, vertex: u32) -> bool {
        self.role(vertex) != Role::CutOff
    }

    /// Returns the vertex of the core from which the dead end of `vertex` hangs, or `None` if it is in no dead end.
    /// A level with several lifts hangs from several vertices: this is the one that is the fewest lanes away.
    pub fn dead_end(&self, vertex: u32) -> Option<u32> {
        match self.role(vertex) {
            Role::DeadEnd(mouth) => Some(mouth),
            _ => None,
        }
    }

    /// Returns the number of dead ends. One that branches counts once.
    pub fn dead_end_count(&self) -> usize {
        self.graph.dead_ends
    }
}

impl fmt::Debug for Roadmap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Roadmap")
            .field("radius", &self.radius())
            .field("vertices", &self.vertex_count())
            .field("lanes", &self.lane_count())
            .finish_non_exhaustive()
    }
}

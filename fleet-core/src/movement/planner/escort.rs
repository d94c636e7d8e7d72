//! Brings one robot to its goal when pushing and searching have failed it.
//!
//! The escort finds the free vertex that is nearest to the robot's next one, and moves everybody between them up by
//! one. Where there is none, the robot is blocked in a dead end. Then the escort leads all robots out of that dead end,
//! and lets no other in.

use alloc::vec::Vec;

use super::fields::Field;
use super::graph::{Graph, Link, Lists, NONE, quarters};
use super::moves::{Aim, LONGEST, Mover};
use super::scene::{PATIENCE, Scene};
use super::settings::Spacing;
use super::table::Table;
use crate::graph::breadth_first;

#[derive(Clone, Debug)]
pub(super) struct Escort {
    pub(super) robot: u32,
    goal: u32,
    /// The mouth of the dead end that is closed to others, or `NONE`.
    mouth: u32,
    /// From the robot that is led, over those that move up, to a free vertex.
    way: Vec<u32>,
    /// The steps since the way last became shorter or was driven, and the steps that are left in all.
    stalled: u32,
    left: usize,
}

impl Escort {
    pub(super) fn new(graph: &Graph, robot: u32, goal: u32) -> Self {
        Escort {
            robot,
            goal,
            mouth: NONE,
            way: Vec::new(),
            stalled: 0,
            left: 64 * graph.vertices(),
        }
    }

    /// The vertices that are kept for the robots on the way.
    pub(super) fn way(&self) -> &[u32] {
        &self.way
    }

    /// Whether the move leads into the dead end that is closed to others.
    #[inline]
    pub(super) fn bars(&self, graph: &Graph, from: u32, to: u32) -> bool {
        from == self.mouth && graph.mouths[to as usize] == from
    }

    /// Sets the windows of the robots on the way. Returns `false` if the escort has ended.
    pub(super) fn lead(&mut self, scene: &Scene<'_>, table: &mut Table) -> bool {
        let robot = scene.robots.get(self.robot as usize);
        let Some(robot) =
            robot.filter(|robot| robot.aim == Aim::Goal(self.goal) && robot.vertex != self.goal)
        else {
            return false;
        };
        self.stalled += 1;
        self.left -= 1;
        // A way is kept until it is driven: robots that turn for ever new ones would never move.
        let free = self
            .way
            .iter()
            .position(|vertex| table.standing_on(*vertex).is_none());
        if free.is_some_and(|free| free + 1 < self.way.len()) {
            self.stalled = 0;
        }
        self.way
            .truncate(free.filter(|free| *free > 0).map_or(0, |free| free + 1));
        let is_cut = self.way.iter().any(|vertex| stands(scene, table, *vertex))
            || self
                .way
                .windows(2)
                .any(|pair| is_barred(scene, table, pair[0], pair[1]));
        if self.way.is_empty() || is_cut {
            let Some(way) = self.find_way(scene, table, robot) else {
                return false;
            };
            self.way = way;
        }
        if self.stalled > PATIENCE || self.left == 0 {
            return false;
        }
        self.move_up(scene, table);
        true
    }

    fn find_way(&mut self, scene: &Scene<'_>, table: &Table, robot: &Mover) -> Option<Vec<u32>> {
        let graph = scene.graph;
        if let Some((from, to)) = self.next_to_leave(scene, table) {
            return self.way_through(scene, table, from, to);
        }
        let next = next_vertex(scene, scene.fields.of(self.robot as usize, robot.aim)?, robot)?;
        let way = self.way_through(scene, table, robot.vertex, next);
        let mouth = graph.mouths[next as usize];
        if way.is_some() || mouth == NONE || self.mouth != NONE {
            return way;
        }
        self.mouth = mouth;
        let (from, to) = self.next_to_leave(scene, table)?;
        self.way_through(scene, table, from, to)
    }

    /// The move towards the mouth of the robot that is nearest to it, while others are in the closed dead end.
    fn next_to_leave(&self, scene: &Scene<'_>, table: &Table) -> Option<(u32, u32)> {
        if self.mouth == NONE {
            return None;
        }
        let graph = scene.graph;
        let inside =
            |vertex: u32| graph.mouths[vertex as usize] == self.mouth && !stands(scene, table, vertex);
        let taken = |vertex: u32| vertex != self.mouth && table.standing_on(vertex).is_some();
        let other = |vertex: u32| taken(vertex) && table.standing_on(vertex) != Some(self.robot);
        nearest(&graph.into, self.mouth, |link| inside(link.vertex), other)?;
        let way = nearest(&graph.into, self.mouth, |link| inside(link.vertex), taken)?;
        Some((way[way.len() - 1], way[way.len() - 2]))
    }

    /// `from`, `to`, and the vertices up to the nearest free one.
    fn way_through(&self, scene: &Scene<'_>, table: &Table, from: u32, to: u32) -> Option<Vec<u32>> {
        let graph = scene.graph;
        let open = |link: &Link| {
            let closed = self.mouth != NONE && graph.mouths[link.vertex as usize] == self.mouth;
            let start = graph.roadmap.lane(link.lane).from;
            let is_barred = is_barred(scene, table, start, link.vertex) || graph.traps[link.lane as usize];
            link.vertex != from && !closed && !is_barred && !stands(scene, table, link.vertex)
        };
        if stands(scene, table, to) || is_barred(scene, table, from, to) {
            return None;
        }
        let mut way = nearest(&graph.out, to, open, |vertex| table.standing_on(vertex).is_none())?;
        way.insert(0, from);
        Some(way)
    }

    /// Stops the robots whose windows lead onto the way, or into the closed dead end.
    fn clear_way(&self, graph: &Graph, table: &mut Table) {
        for &vertex in &self.way {
            table.visitors(vertex).for_each(|robot| table.stop(graph, robot));
        }
        if self.mouth != NONE {
            for robot in table.visitors(self.mouth) {
                let path = table.paths[robot as usize];
                if path.windows(2).any(|pair| self.bars(graph, pair[0], pair[1])) {
                    table.stop(graph, robot);
                }
            }
        }
    }

    fn move_up(&self, scene: &Scene<'_>, table: &mut Table) {
        let graph = scene.graph;
        self.clear_way(graph, table);
        let mut earliest = 0;
        for pair in self.way.windows(2).rev() {
            let (Some(robot), Some(link)) = (table.standing_on(pair[0]), graph.link(pair[0], pair[1])) else {
                return;
            };
            let leaves =
                earliest.max(graph.turns(scene.robots[robot as usize].heading as u8, link.heading) as usize);
            if leaves >= graph.steps {
                return;
            }
            let mut path = [pair[0]; LONGEST + 1];
            path[leaves + 1..].fill(pair[1]);
            table.lift(robot);
            if !table.fits(graph, robot, &path) {
                // On tight maps a robot beside the way can block it, or following can be too close.
                table.stop(graph, robot);
                return;
            }
            table.put(robot, &path);
            earliest = leaves + usize::from(graph.spacing == Spacing::Gaps);
        }
    }
}

fn stands(scene: &Scene<'_>, table: &Table, vertex: u32) -> bool {
    table
        .standing_on(vertex)
        .is_some_and(|robot| scene.robots[robot as usize].aim == Aim::Stand)
}

/// Whether the robot on `from` may not move up.
fn is_barred(scene: &Scene<'_>, table: &Table, from: u32, to: u32) -> bool {
    let kind = table
        .standing_on(from)
        .map_or(0, |robot| scene.robots[robot as usize].kind);
    let link = scene.graph.link(from, to);
    link.is_some_and(|link| scene.is_barred(link.lane, kind))
}

/// The next vertex on the robot's cheapest way.
fn next_vertex(scene: &Scene<'_>, field: &Field, robot: &Mover) -> Option<u32> {
    let graph = scene.graph;
    let links = graph
        .out
        .of(robot.vertex)
        .iter()
        .filter(|link| !scene.fields.closed[usize::from(robot.kind)][link.lane as usize]);
    let costs = links.filter_map(|link| {
        let rest = field.at(graph, link.vertex)?[usize::from(link.heading)];
        let price =
            graph.prices[link.lane as usize] + graph.turn_price * quarters(robot.heading as u8, link.heading);
        Some((rest.checked_add(price)?, link.vertex))
    });
    costs.min().map(|(_, vertex)| vertex)
}

/// The vertices from `start` to the nearest one that is `wanted`, over links that are `open`.
fn nearest(
    links: &Lists<Link>,
    start: u32,
    open: impl Fn(&Link) -> bool,
    wanted: impl Fn(u32) -> bool,
) -> Option<Vec<u32>> {
    let edges = |vertex| links.of(vertex).iter().map(|link| (link, link.vertex));
    let way = breadth_first(start, edges, open, wanted)?;
    let vertices = way.iter().rev().map(|link| link.vertex);
    Some([start].into_iter().chain(vertices).collect())
}

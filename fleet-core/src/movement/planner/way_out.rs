//! The moves that get a stuck robot past others. They are made in their order, but many at once where they do not conflict.

use alloc::vec::Vec;

use super::graph::heading;
use super::moves::{Aim, LONGEST};
use super::scene::{PATIENCE, Scene};
use super::table::Table;
use crate::movement::Floor;
use crate::sorted::{Sort, SortedSet};

#[derive(Clone, Debug)]
pub(super) struct WayOut {
    pub(super) robot: usize,
    goal: u32,
    /// All that move, in order. None of them moves otherwise until the last has.
    pub(super) robots: Vec<usize>,
    moves: Vec<Step>,
    /// How long no robot has moved, and the steps that are left in all.
    stalled: u32,
    left: usize,
}

#[derive(Clone, Copy, Debug)]
struct Step {
    robot: usize,
    lane: u32,
    is_made: bool,
}

impl WayOut {
    /// `moves` are robots with their lanes.
    pub(super) fn new(robot: usize, goal: u32, moves: &[(usize, u32)]) -> Self {
        let mut robots: Vec<usize> = moves.iter().map(|(robot, _)| *robot).collect();
        robots.order();
        robots.dedup();
        let step = |&(robot, lane): &(usize, u32)| Step {
            robot,
            lane,
            is_made: false,
        };
        WayOut {
            robot,
            goal,
            robots,
            moves: moves.iter().map(step).collect(),
            stalled: 0,
            left: 50 * PATIENCE as usize + 16 * moves.len(),
        }
    }

    /// The lanes that conflict with the moves that are left.
    pub(super) fn needs<'a>(&'a self, scene: &'a Scene<'_>) -> impl Iterator<Item = u32> + 'a {
        let left = self.moves.iter().filter(|step| !step.is_made);
        left.flat_map(|step| lanes_near(scene, (step.robot, step.lane), scene.graph.mix.largest()))
    }

    /// Takes back the moves that robots have not made after all. Returns whether moves are left that can still be made.
    pub(super) fn review(&mut self, scene: &Scene<'_>) -> bool {
        let (graph, robots) = (scene.graph, scene.robots);
        let is_wanted = robots
            .get(self.robot)
            .is_some_and(|robot| robot.aim == Aim::Goal(self.goal));
        let are_all_here = self.robots.iter().all(|robot| *robot < robots.len());
        if !is_wanted || !are_all_here || self.stalled > PATIENCE || self.left == 0 {
            return false;
        }
        for &robot in &self.robots {
            let (vertex, mut start) = (robots[robot].vertex, None);
            for step in self.moves.iter_mut().rev().filter(|step| step.robot == robot) {
                let lane = graph.roadmap.lane(step.lane);
                if step.is_made && lane.to == vertex {
                    start = Some(vertex);
                    break;
                }
                (step.is_made, start) = (false, Some(lane.from));
            }
            if start != Some(vertex) {
                return false;
            }
        }
        self.moves.iter().any(|step| !step.is_made)
    }

    /// Sets the windows of its robots, which all wait before. Each makes its next move, unless an earlier one conflicts with that.
    pub(super) fn lead(&mut self, scene: &Scene<'_>, table: &mut Table) {
        let graph = scene.graph;
        let (mut earlier, mut seen) = (SortedSet::new(), Vec::new());
        for step in self.moves.iter_mut().filter(|step| !step.is_made) {
            let is_next = !seen.contains(&step.robot) && !earlier.contains(&step.lane);
            if !seen.contains(&step.robot) {
                seen.push(step.robot);
            }
            let (robot, lane) = (&scene.robots[step.robot], graph.roadmap.lane(step.lane));
            if is_next && robot.aim != Aim::Stand && !scene.is_barred(step.lane, robot.kind) {
                let turns = graph.turns(robot.heading as u8, heading(&graph.roadmap, step.lane)) as usize;
                let mut path = [lane.from; LONGEST + 1];
                path[turns + 1..].fill(lane.to);
                table.lift(step.robot as u32);
                if table.fits(graph, step.robot as u32, &path) {
                    table.put(step.robot as u32, &path);
                    (step.is_made, self.stalled) = (turns == 0, 0);
                } else {
                    table.stop(graph, step.robot as u32);
                }
            }
            if seen.len() == self.robots.len() {
                break;
            }
            earlier.extend(lanes_near(scene, (step.robot, step.lane), graph.mix.largest()));
        }
        self.stalled += 1;
        self.left -= 1;
    }
}

/// `lane`, and the lanes on which a robot of this `size` class would be in conflict with `robot` there.
pub(super) fn lanes_near<'a>(
    scene: &Scene<'a>,
    (robot, lane): (usize, u32),
    size: u8,
) -> impl Iterator<Item = u32> + use<'a> {
    let mix = &scene.graph.mix;
    let roadmap = mix.between(mix.size(scene.robots[robot].kind), size);
    roadmap.blocked_by(Floor::Lane(lane)).filter_map(Floor::lane)
}

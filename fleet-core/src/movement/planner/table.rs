//! Who is where after each step of the windows. All that decides whether two moves conflict is here.

use alloc::vec;
use alloc::vec::Vec;

use super::graph::{Graph, NONE};
use super::moves::{LONGEST, Path};
use super::settings::Spacing;

/// The windows of all robots. Those that are put in never conflict.
#[derive(Clone, Debug)]
pub(super) struct Table {
    /// By vertex and step.
    holders: Vec<[u32; LONGEST + 1]>,
    /// By robot; also while it is lifted.
    pub(super) paths: Vec<Path>,
    /// By robot: its size class.
    pub(super) sizes: Vec<u8>,
}

impl Table {
    pub(super) fn new(graph: &Graph) -> Self {
        Table {
            holders: vec![[NONE; LONGEST + 1]; graph.vertices()],
            paths: Vec::new(),
            sizes: Vec::new(),
        }
    }

    /// Begins again with these windows. Robots whose windows conflict wait instead. No two may begin in conflict.
    pub(super) fn restart(&mut self, graph: &Graph, paths: &[Path]) {
        (0..self.paths.len() as u32).for_each(|robot| self.lift(robot));
        self.paths.clear();
        for (robot, path) in paths.iter().enumerate() {
            self.paths.push(*path);
            if self.fits(graph, robot as u32, path) {
                self.put(robot as u32, path);
            } else {
                self.stop(graph, robot as u32);
            }
        }
    }

    /// The robot that stands on `vertex` before the step.
    pub(super) fn standing_on(&self, vertex: u32) -> Option<u32> {
        Some(self.holders[vertex as usize][0]).filter(|robot| *robot != NONE)
    }

    /// The robots that are on `vertex` after any step.
    pub(super) fn visitors(&self, vertex: u32) -> impl Iterator<Item = u32> + use<> {
        self.holders[vertex as usize]
            .into_iter()
            .filter(|robot| *robot != NONE)
    }

    #[inline]
    pub(super) fn put(&mut self, robot: u32, path: &Path) {
        self.paths[robot as usize] = *path;
        for (step, &vertex) in path.iter().enumerate() {
            self.holders[vertex as usize][step] = robot;
        }
    }

    /// Takes the robot's window out, if it is in.
    #[inline]
    pub(super) fn lift(&mut self, robot: u32) {
        for (step, &vertex) in self.paths[robot as usize].iter().enumerate() {
            let holder = &mut self.holders[vertex as usize][step];
            if *holder == robot {
                *holder = NONE;
            }
        }
    }

    /// Lets the robot wait, and with it all who counted on its leaving.
    pub(super) fn stop(&mut self, graph: &Graph, robot: u32) {
        self.lift(robot);
        let mut lifted = vec![robot];
        while let Some(robot) = lifted.pop() {
            let wait = [self.paths[robot as usize][0]; LONGEST + 1];
            while let Some(other) = self.first_conflict(graph, robot, &wait) {
                self.lift(other);
                lifted.push(other);
            }
            self.put(robot, &wait);
        }
    }

    pub(super) fn fits(&self, graph: &Graph, robot: u32, path: &Path) -> bool {
        self.conflicts(graph, robot, path, |_| false) && !self.closes_ring(graph, path)
    }

    fn first_conflict(&self, graph: &Graph, robot: u32, path: &Path) -> Option<u32> {
        let mut first = None;
        self.conflicts(graph, robot, path, |other| {
            first = Some(other);
            false
        });
        first
    }

    /// Asks `accept` about each robot in conflict with the `path` of `mover`, perhaps repeatedly, until it refuses one. Returns whether
    /// it refused none.
    #[inline]
    pub(super) fn conflicts(
        &self,
        graph: &Graph,
        mover: u32,
        path: &Path,
        mut accept: impl FnMut(u32) -> bool,
    ) -> bool {
        let mut clear = |robot: u32| robot == NONE || accept(robot);
        let mut here = &self.holders[path[0] as usize];
        for step in 0..LONGEST {
            let there = &self.holders[path[step + 1] as usize];
            if !clear(there[step + 1]) {
                return false;
            }
            let (ahead, behind) = (there[step], here[step + 1]);
            // Two robots cannot swap their vertices.
            let may_follow =
                |robot: u32| robot == NONE || (ahead != behind && graph.spacing != Spacing::Gaps);
            if !((may_follow(ahead) || clear(ahead)) && (may_follow(behind) || clear(behind))) {
                return false;
            }
            here = there;
        }
        let is_clear_of = |size: u8| {
            let sizes = [self.sizes[mover as usize], size];
            (0..LONGEST).all(|step| {
                graph
                    .near(path[step], path[step + 1], sizes)
                    .iter()
                    .all(|&(from, to)| {
                        let robot = self.holders[from as usize][step];
                        let makes_it = robot == self.holders[to as usize][step + 1];
                        !makes_it || self.sizes.get(robot as usize) != Some(&size) || clear(robot)
                    })
            })
        };
        !graph.is_tight || (0..=graph.mix.largest()).all(is_clear_of)
    }

    /// Whether `path`, which has no conflict, would complete a ring of moves that the rules forbid.
    #[inline]
    pub(super) fn closes_ring(&self, graph: &Graph, path: &Path) -> bool {
        graph.spacing == Spacing::Following
            && (0..graph.steps)
                .filter(|&step| path[step] != path[step + 1])
                .any(|step| {
                    // This ends, as no two robots enter the same vertex.
                    let mut vertex = path[step + 1];
                    while let Some(ahead) = self.paths.get(self.holders[vertex as usize][step] as usize) {
                        vertex = ahead[step + 1];
                    }
                    vertex == path[step]
                })
    }
}

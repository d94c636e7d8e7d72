//! Plans the moves of all robots on a roadmap, one step at a time.

mod bars;
mod distances;
mod escort;
mod fields;
mod graph;
mod guidance;
mod jams;
mod joint;
mod mix;
mod moves;
mod progress;
mod region;
mod scene;
mod search;
mod settings;
mod table;
mod way_out;
mod windows;

use alloc::format;
use alloc::sync::Arc;
use alloc::vec;
use alloc::vec::Vec;
use core::cmp::Reverse;
use core::mem::take;

pub(super) use self::bars::Bars;
use self::escort::Escort;
use self::fields::{Field, Fields};
use self::graph::{Graph, Link, NONE, heading};
use self::jams::Jams;
pub(super) use self::mix::{KINDS, Mix};
pub use self::moves::{Aim, Heading, Move, Mover};
use self::moves::{LONGEST, Path};
use self::progress::GoalProgress;
use self::scene::Scene;
use self::search::Search;
pub use self::settings::{PlannerSettings, Spacing};
use self::table::Table;
use self::windows::{Traveller, Windows};
use crate::computation::{Slicer, at_once};
use crate::invalid::{Invalid, Problem, refuse};
use crate::movement::{Floor, Roadmap};
use crate::random::Random;

/// Ways lead around a robot that has stood for this many steps. Others wait for it before that.
const LONG_STAND: u32 = 10;
/// A state of a search of joint moves takes as long as this many windows, and so does all that a step does for one robot.
const PER_STATE: usize = 10;
const PER_ROBOT: usize = 200;

/// Plans the moves of robots that all take their steps together, so that no two moves conflict.
///
/// In a step a robot drives along one lane, turns by a quarter, or waits. The planner has no clock: the same roadmap,
/// settings and calls give the same moves.
///
/// # Method
/// 1. **Guidance.** A lane costs more where robots are expected to come the other way, so aisles tend to become one-way.
/// 2. **Pushing.** Each robot plans up to five steps ahead, and the robot with the oldest goal chooses first. It may push
///    another robot aside, which may push the next.
/// 3. **Search.** The planner tries further pushes that lower the cost of all plans together.
///    [`PlannerSettings::with_effort`] sets how many.
/// 4. **Jams.** If a robot has come no nearer to its goal for 80 steps, the planner searches the joint moves of up to eight
///    robots. If there is no solution, [`Move::lacks_room`] says so. If the search grows too large, the planner clears the
///    robot's path by moving the other robots one at a time.
///
/// A robot with [`Aim::Idle`] stays until other robots push it aside, and a robot with [`Aim::Stand`] never moves.
///
/// # Limits
/// - Only the default spacing, [`Spacing::Gaps`], keeps robots apart during a step. With `Following` or `Rings`, robots
///   wider than 0.7 of a lane's length overlap in a right-angled corner. In sharper corners, smaller robots do too.
/// - Guidance expects trips between any two vertices, and does not learn from the real goals.
/// - On a large map, a robot may wait up to 16 steps while the planner computes the distances to its goal.
///
/// # Example
/// ```
/// use fleet_core::movement::{Aim, Heading, Mover, Planner, PlannerSettings, Roadmap};
/// use fleet_core::travel::GridMap;
///
/// let roadmap = Roadmap::of_grid(&GridMap::from_fn(4, 2, |_| true)?, 0.4)?;
/// let mut planner = Planner::new(&roadmap, &PlannerSettings::new(2))?;
/// let mut robots = [Mover::new(0, Heading::East, Aim::Goal(3)), Mover::new(3, Heading::West, Aim::Goal(0))];
/// for _ in 0..20 {
///     let moves = planner.step(&robots)?;
///     robots.iter_mut().zip(&moves).for_each(|(robot, step)| robot.advance(step));
/// }
/// assert_eq!(robots.map(|robot| robot.vertex), [3, 0]);
/// # Ok::<(), fleet_core::Invalid>(())
/// ```
#[derive(Clone, Debug)]
pub struct Planner {
    graph: Arc<Graph>,
    effort: u32,
    /// Whether only the escort moves robots.
    is_lame: bool,
    random: Random,
    fields: Fields,
    table: Table,
    windows: Windows,
    progress: Vec<GoalProgress>,
    /// For each robot, the steps for which it has stood.
    stood: Vec<u32>,
    jams: Jams,
    escort: Option<Escort>,
    /// By vertex: whether it is on the escort's way. All `false` between steps.
    kept: Vec<bool>,
    /// The windows that the steps have looked at, and their other work in the same unit.
    work: usize,
}

impl Planner {
    /// Creates a planner, and works out its guidance: as much work as up to 1,000 searches of the whole roadmap.
    ///
    /// # Errors
    /// If the effort is above [`PlannerSettings::MAX_EFFORT`].
    pub fn new(roadmap: &Roadmap, settings: &PlannerSettings) -> Result<Self, Invalid> {
        if settings.effort > PlannerSettings::MAX_EFFORT {
            return Err(out_of_range(
                "effort",
                settings.effort,
                PlannerSettings::MAX_EFFORT.into(),
            ));
        }
        Ok(at_once(Planner::prepare(
            roadmap,
            settings,
            &mut Slicer::default(),
        )))
    }

    /// Does the work of [`new`](Self::new) for valid `settings`. It cannot pause while it works out the guidance.
    pub(super) async fn prepare(roadmap: &Roadmap, settings: &PlannerSettings, slicer: &mut Slicer) -> Self {
        let (mut graph, mut random) = (
            Graph::new(roadmap, settings, slicer).await,
            Random::new(settings.seed),
        );
        if settings.guidance {
            guidance::set_prices(&mut graph, settings.robots, &mut random);
        }
        Planner {
            effort: settings.effort,
            is_lame: settings.is_lame,
            random,
            fields: Fields::new(&graph, settings.cache_bytes),
            table: Table::new(&graph),
            windows: Windows::default(),
            progress: Vec::new(),
            stood: Vec::new(),
            jams: Jams::default(),
            escort: None,
            kept: vec![false; graph.vertices()],
            work: 0,
            graph: Arc::new(graph),
        }
    }

    /// Returns the next move of each robot, in the order of `robots`.
    ///
    /// Keep that order from call to call: the planner remembers each robot's window and how long it has waited. The
    /// moves keep the rules also if robots come, go, or are not where the last moves led.
    ///
    /// # Errors
    /// If a vertex or goal is not on the roadmap, or two robots stand on the same or on conflicting vertices. The planner
    /// is then as before.
    pub fn step(&mut self, robots: &[Mover]) -> Result<Vec<Move>, Invalid> {
        self.check(robots)?;
        let kept: Vec<Path> = robots
            .iter()
            .enumerate()
            .map(|(k, robot)| self.kept_window(k, robot))
            .collect();
        self.table.sizes = robots
            .iter()
            .map(|robot| self.graph.mix.size(robot.kind))
            .collect();
        self.table.restart(&self.graph, &kept);
        self.note_progress(robots);
        self.help_the_stuck(robots);
        self.list_windows(robots);
        let (order, weights) = self.priorities(robots);
        let mut search = Search::new(&self.graph, &self.windows, &mut self.table, &weights);
        search.by_priority(&order);
        search.improve(
            100 * u64::from(self.effort) * robots.len() as u64,
            &mut self.random,
        );
        let others = PER_ROBOT * robots.len() + self.graph.vertices() / 256;
        self.work = self.work.saturating_add(search.work as usize + others);
        Ok(robots
            .iter()
            .enumerate()
            .map(|(k, robot)| self.first_move(k, robot))
            .collect())
    }

    /// Plans for these kinds of robots from now on.
    pub(super) async fn set_mix(&mut self, mix: &Mix, slicer: &mut Slicer) {
        Arc::make_mut(&mut self.graph).set_mix(mix, slicer).await;
        self.fields.forget();
        (self.jams, self.escort) = (Jams::default(), None);
    }

    /// Forgets the robots of earlier steps. Lets the next ones take other ways than over these `lanes`, and opens all others.
    pub(super) fn begin_anew(&mut self, lanes: &Bars) {
        (self.progress, self.jams, self.escort) = (Vec::new(), Jams::default(), None);
        self.table = Table::new(&self.graph);
        self.fields.close(lanes);
    }

    /// The work of the steps since the last call, as a number of windows that take as long to look at.
    pub(super) fn take_work(&mut self) -> usize {
        let (states, costs) = (take(&mut self.jams.work), take(&mut self.fields.work));
        take(&mut self.work) + PER_STATE * states + costs
    }

    /// Lets robots wait before these lanes, and no others.
    pub(super) fn keep_clear(&mut self, lanes: Bars) {
        self.fields.kept_clear = lanes;
    }

    fn check(&self, robots: &[Mover]) -> Result<(), Invalid> {
        let vertices = self.graph.vertices();
        let (mut taken, mix) = (vec![None; vertices], &self.graph.mix);
        for (k, robot) in robots.iter().enumerate() {
            let field = |name: &str| format!("robots[{k}].{name}");
            let last = vertices as f64 - 1.0;
            if robot.vertex as usize >= vertices {
                return Err(out_of_range(&field("vertex"), robot.vertex, last));
            }
            if let Aim::Goal(goal) = robot.aim
                && goal as usize >= vertices
            {
                return Err(out_of_range(&field("aim"), goal, last));
            }
            let own = mix.size(robot.kind);
            let is_near_one_of = |size: u8| {
                let mut around = mix
                    .between(own, size)
                    .conflicts(Floor::Vertex(robot.vertex))
                    .iter();
                around.any(
                    |floor| matches!(floor, Floor::Vertex(other) if taken[*other as usize] == Some(size)),
                )
            };
            let problem = if taken[robot.vertex as usize].is_some() {
                "is the vertex of an earlier robot: give each robot its own"
            } else if (0..=mix.largest()).any(is_near_one_of) {
                "is so near to an earlier robot that they overlap: move one of them"
            } else {
                taken[robot.vertex as usize] = Some(own);
                continue;
            };
            return refuse(field("vertex"), problem);
        }
        Ok(())
    }

    /// The rest of the robot's last window if it can still drive that, else a wait.
    fn kept_window(&self, k: usize, robot: &Mover) -> Path {
        let wait = [robot.vertex; LONGEST + 1];
        let Some(last) = self
            .table
            .paths
            .get(k)
            .filter(|last| last[1] == robot.vertex && robot.aim != Aim::Stand)
        else {
            return wait;
        };
        let path: Path = core::array::from_fn(|step| last[LONGEST.min(step + 1)]);
        let is_open = |pair: &[u32]| {
            let link = self.graph.link(pair[0], pair[1]);
            link.is_none_or(|link| !self.fields.is_barred(&self.graph, link.lane, robot.kind))
        };
        let earliest = |link: &Link| self.graph.turns(robot.heading as u8, link.heading) as usize;
        match self.departure(&path) {
            Some((step, link)) if earliest(link) <= step && path.windows(2).all(is_open) => path,
            _ => wait,
        }
    }

    /// The step in which a window first leaves its vertex, and the lane.
    fn departure(&self, path: &Path) -> Option<(usize, &Link)> {
        let step = path[1..].iter().position(|vertex| *vertex != path[0])?;
        Some((step, self.graph.link(path[0], path[step + 1])?))
    }

    fn note_progress(&mut self, robots: &[Mover]) {
        self.progress.resize(robots.len(), GoalProgress::new(Aim::Idle));
        self.stood.resize(robots.len(), 0);
        let mut obstacles = Vec::new();
        for (stood, robot) in self.stood.iter_mut().zip(robots) {
            *stood = if robot.aim == Aim::Stand {
                stood.saturating_add(1)
            } else {
                0
            };
            if *stood > LONG_STAND {
                obstacles.push((robot.vertex, self.graph.mix.size(robot.kind)));
            }
        }
        self.fields.avoid(&self.graph, obstacles);
        self.fields.serve(&self.graph, robots);
        for (k, (progress, robot)) in self.progress.iter_mut().zip(robots).enumerate() {
            let cost = way(&self.graph, &self.fields, k, robot)
                .map_or(NONE, |(_, field)| field.least(&self.graph, robot.vertex));
            progress.note(robot.aim, cost);
        }
    }

    /// Moves the robots that pushing has failed: by a search of their joint moves, or else by the escort.
    fn help_the_stuck(&mut self, robots: &[Mover]) {
        let scene = Scene {
            graph: &self.graph,
            fields: &self.fields,
            robots,
        };
        self.jams.review(&scene, &mut self.progress);
        if self.escort.is_none() {
            let waiting = self.progress.iter().enumerate();
            let longest = waiting
                .filter(|(_, progress)| progress.is_long_stuck(&self.graph))
                .filter(|(_, progress)| progress.is_given_up || self.is_lame)
                .max_by_key(|(k, progress)| (progress.stuck, Reverse(*k)));
            match longest.map(|(k, progress)| (k, progress.aim)) {
                Some((k, Aim::Goal(goal))) if self.jams.is_empty() => {
                    self.escort = Some(Escort::new(&self.graph, k as u32, goal));
                }
                // New ways out would keep the escort waiting.
                None if !self.is_lame => self.jams.search(&scene, &mut self.progress),
                _ => {}
            }
        }
        self.jams.lead(&scene, &mut self.table);
        if let Some(ended) = self
            .escort
            .take_if(|escort| !escort.lead(&scene, &mut self.table))
            && let Some(progress) = self.progress.get_mut(ended.robot as usize)
        {
            // If the escort has failed, the others get their turn first.
            progress.begin_anew();
        }
    }

    /// The goal of robot `k` and its field, if the robot can get there.
    fn trip(&self, k: usize, robot: &Mover) -> Option<(u32, &Field)> {
        way(&self.graph, &self.fields, k, robot).filter(|_| !self.progress[k].lacks_room())
    }

    fn list_windows(&mut self, robots: &[Mover]) {
        let (graph, escort) = (&self.graph, self.escort.as_ref());
        let escorted = escort.map_or(&[][..], Escort::way);
        escorted
            .iter()
            .for_each(|vertex| self.kept[*vertex as usize] = true);
        let mut windows = take(&mut self.windows);
        windows.clear();
        for (k, robot) in robots.iter().enumerate() {
            let is_led = self.kept[robot.vertex as usize] || self.jams.leads(k);
            if robot.aim == Aim::Stand || is_led || self.is_lame {
                windows.add_none();
                continue;
            }
            let salt = self.random.below(1 << 30) as u32;
            let traveller = Traveller {
                vertex: robot.vertex,
                heading: robot.heading as u8,
                goal: self.trip(k, robot),
            };
            let open = |from, &Link { vertex: to, lane, .. }: &Link| {
                !self.fields.is_barred(graph, lane, robot.kind)
                    && !self.jams.reserves(lane)
                    && escort.is_none_or(|escort| !self.kept[to as usize] && !escort.bars(graph, from, to))
            };
            windows.add(graph, &traveller, open, salt);
        }
        self.windows = windows;
        escorted
            .iter()
            .for_each(|vertex| self.kept[*vertex as usize] = false);
    }

    /// The robots in the order in which they choose, and how much each counts in the search.
    ///
    /// Those that leave a dead end come first, and those with nowhere to go last. Otherwise the oldest goal comes first:
    /// an order that seldom changes keeps two robots from pushing each other back and forth.
    fn priorities(&self, robots: &[Mover]) -> (Vec<u32>, Vec<i64>) {
        let mouth = |vertex: u32| self.graph.mouths[vertex as usize];
        let rank = |(k, robot): (usize, &Mover)| {
            let way = self.trip(k, robot).filter(|(goal, _)| *goal != robot.vertex);
            let leaves = way.map(|(goal, _)| ![NONE, mouth(goal)].contains(&mouth(robot.vertex)));
            (Reverse(leaves), Reverse(self.progress[k].age), k as u32)
        };
        let mut ranks: Vec<_> = robots.iter().enumerate().map(rank).collect();
        ranks.sort_unstable();
        let mut weights = vec![1; robots.len()];
        for (place, &(Reverse(leaves), _, k)) in ranks.iter().enumerate() {
            if let Some(leaves) = leaves {
                let weight = 24 - (16 * place / robots.len()) as i64;
                weights[k as usize] = if leaves { 2 * weight } else { weight };
            }
        }
        (ranks.into_iter().map(|(_, _, k)| k).collect(), weights)
    }

    fn first_move(&self, k: usize, robot: &Mover) -> Move {
        let (graph, path) = (&self.graph, self.table.paths[k]);
        let field = self.fields.of(k, robot.aim);
        let costs = field.and_then(|field| field.at(graph, robot.vertex));
        let now = robot.heading as u8;
        let (lane, facing) = match self.departure(&path) {
            Some((0, link)) => (Some(link.lane), Heading::of(heading(&graph.roadmap, link.lane))),
            _ if !graph.turns_take_steps => (None, robot.heading),
            departure => {
                let cost = |heading: u8| costs.map_or(0, |costs| costs[usize::from(heading)]);
                let best = || (0..4).min_by_key(|heading| (cost(*heading), graph.turns(now, *heading)));
                let wanted = departure
                    .map(|(_, link)| link.heading)
                    .or_else(best)
                    .unwrap_or(now);
                let (left, right) = (robot.heading.left(), robot.heading.right());
                let turned = match wanted.wrapping_sub(now) % 4 {
                    0 => robot.heading,
                    1 => left,
                    2 if cost(left as u8) <= cost(right as u8) => left,
                    _ => right,
                };
                (None, turned)
            }
        };
        Move {
            path,
            steps: graph.steps,
            lane,
            heading: facing,
            lacks_room: self.progress[k].lacks_room(),
            cut_off: costs.is_some_and(|costs| costs[0] == NONE),
            to_go: way(graph, &self.fields, k, robot).map(|(_, field)| field.least(graph, robot.vertex)),
        }
    }
}

/// The robot's goal and its field, if a way leads there.
fn way<'a>(graph: &Graph, fields: &'a Fields, k: usize, robot: &Mover) -> Option<(u32, &'a Field)> {
    let Aim::Goal(goal) = robot.aim else { return None };
    let field = fields.of(k, robot.aim)?;
    (field.least(graph, robot.vertex) != NONE).then_some((goal, field))
}

fn out_of_range(field: &str, value: u32, max: f64) -> Invalid {
    let value = f64::from(value);
    Invalid::new(field, Problem::OutOfRange { value, min: 0.0, max })
}

//! The planner of paths on drawn maps. A checker that knows only the roadmap and the rules judges every step.

use fleet_core::Point;
use fleet_core::movement::{
    Aim, Floor, Heading, Move, Mover, Planner, PlannerSettings, Roadmap, RoadmapBuilder, Spacing,
};
use fleet_core::travel::GridMap;
use rand::rngs::Xoshiro256PlusPlus as Random;
use rand::{RngExt, SeedableRng};

use crate::effort::pick;

const SPACINGS: [Spacing; 3] = [Spacing::Gaps, Spacing::Following, Spacing::Rings];
const HEADINGS: [Heading; 4] = [Heading::East, Heading::North, Heading::West, Heading::South];

fn grid(rows: &[&str]) -> Roadmap {
    let map = GridMap::from_fn(rows[0].len() as u32, rows.len() as u32, |cell| {
        rows[cell.row as usize].as_bytes()[cell.column as usize] == b'.'
    });
    Roadmap::of_grid(&map.unwrap(), 0.4).unwrap()
}

fn drawn_grid(random: &mut Random, radius: f64) -> Roadmap {
    let (width, height) = (random.random_range(3..9), random.random_range(3..9));
    let map = GridMap::from_fn(width, height, |cell| cell.row == 0 || random.random_bool(0.75));
    Roadmap::of_grid(&map.unwrap(), radius).unwrap()
}

/// Roads at any angle, which cross and come close. Some are one-way.
fn drawn_roads(random: &mut Random) -> Roadmap {
    let mut builder = RoadmapBuilder::new(0.4).unwrap();
    let points: Vec<Point> = (0..8)
        .map(|_| Point::new(random.random_range(0.0..9.0), random.random_range(0.0..9.0)))
        .collect();
    for point in &points {
        builder.vertex(*point).unwrap();
    }
    for k in 0..12 {
        let (from, to) = (k % 8, (k + if k < 8 { 1 } else { random.random_range(2..7) }) % 8);
        let length = points[from as usize].distance(points[to as usize]);
        builder.road(from, to, &[], length).unwrap();
        if random.random_bool(0.7) {
            builder.road(to, from, &[], length).unwrap();
        }
    }
    builder.build().unwrap()
}

fn any_vertex(roadmap: &Roadmap, random: &mut Random) -> u32 {
    random.random_range(0..roadmap.vertex_count() as u32)
}

fn clash(roadmap: &Roadmap, one: Floor, other: Floor) -> bool {
    one == other || roadmap.conflicts(one).contains(&other)
}

fn is_free(roadmap: &Roadmap, robots: &[Mover], vertex: u32) -> bool {
    robots
        .iter()
        .all(|robot| !clash(roadmap, Floor::Vertex(robot.vertex), Floor::Vertex(vertex)))
}

/// What is wrong with these moves, each from a vertex to a vertex, if anything.
fn fault(roadmap: &Roadmap, spacing: Spacing, moves: &[(u32, u32)]) -> Option<String> {
    let mut floors = Vec::new();
    for &(from, to) in moves {
        match roadmap
            .lanes_from(from)
            .iter()
            .find(|lane| roadmap.lane(**lane).to == to)
        {
            _ if from == to => floors.push(Floor::Vertex(from)),
            Some(lane) => floors.push(Floor::Lane(*lane)),
            None => return Some(format!("no lane from {from} to {to}")),
        }
    }
    let follows = |behind: usize, ahead: usize| {
        spacing != Spacing::Gaps
            && moves[behind].1 == moves[ahead].0
            && !clash(roadmap, Floor::Vertex(moves[behind].0), floors[ahead])
            && !clash(roadmap, Floor::Vertex(moves[ahead].1), floors[behind])
    };
    for a in 0..moves.len() {
        if let Some(b) =
            (0..a).find(|&b| clash(roadmap, floors[a], floors[b]) && !follows(a, b) && !follows(b, a))
        {
            return Some(format!("{:?} conflicts with {:?}", moves[a], moves[b]));
        }
        let ahead = |k: &usize| (0..moves.len()).find(|other| other != k && moves[*other].0 == moves[*k].1);
        let mut chain = std::iter::successors(ahead(&a), ahead).take(moves.len());
        if spacing != Spacing::Rings && chain.any(|k| k == a) {
            return Some(format!("{:?} is in a ring", moves[a]));
        }
    }
    None
}

/// A planner whose every answer is checked.
struct Checked {
    roadmap: Roadmap,
    planner: Planner,
    spacing: Spacing,
    turns: bool,
}

impl Checked {
    fn new(roadmap: &Roadmap, settings: PlannerSettings, spacing: Spacing, turns: bool) -> Self {
        Checked {
            roadmap: roadmap.clone(),
            planner: Planner::new(roadmap, &settings.with_spacing(spacing).with_turns(turns)).unwrap(),
            spacing,
            turns,
        }
    }

    fn plan(&mut self, robots: &[Mover]) -> Vec<Move> {
        let moves = self.planner.step(robots).unwrap();
        assert_eq!(moves.len(), robots.len());
        let mut places: Vec<u32> = robots.iter().map(|robot| robot.vertex).collect();
        for step in 0..moves.first().map_or(0, |first| first.window().len()) {
            let next: Vec<u32> = moves.iter().map(|planned| planned.window()[step]).collect();
            let pairs: Vec<_> = places.into_iter().zip(next.clone()).collect();
            assert_eq!(
                fault(&self.roadmap, self.spacing, &pairs),
                None,
                "step {step} of the windows"
            );
            places = next;
        }
        for (robot, step) in robots.iter().zip(&moves) {
            self.check_one(robot, step);
        }
        moves
    }

    fn check_one(&self, robot: &Mover, step: &Move) {
        assert_eq!(step.vertex(), step.window()[0]);
        if robot.aim == Aim::Stand {
            assert_eq!((step.vertex(), step.heading()), (robot.vertex, robot.heading));
        }
        let Some(lane) = step.lane().map(|lane| self.roadmap.lane(lane)) else {
            assert_eq!(step.vertex(), robot.vertex);
            assert_ne!(step.heading(), robot.heading.left().left());
            return;
        };
        assert_eq!((lane.from, lane.to), (robot.vertex, step.vertex()));
        let (from, to) = (self.roadmap.point(lane.from), self.roadmap.point(lane.to));
        let (dx, dy) = (to.x() - from.x(), to.y() - from.y());
        let along = [dx, dy, -dx, -dy][HEADINGS
            .iter()
            .position(|heading| *heading == step.heading())
            .unwrap()];
        assert!(along >= dx.abs().max(dy.abs()), "it does not face its lane");
        assert!(
            !self.turns || step.heading() == robot.heading,
            "it turns and drives at once"
        );
    }

    fn step(&mut self, robots: &mut [Mover]) -> Vec<Move> {
        let moves = self.plan(robots);
        robots
            .iter_mut()
            .zip(&moves)
            .for_each(|(robot, step)| robot.advance(step));
        moves
    }

    /// The steps until each robot with a goal has been there; it is idle from then on.
    fn finish(&mut self, robots: &mut [Mover], most: u32) -> Option<u32> {
        (1..=most).find(|_| {
            self.step(robots);
            for robot in robots
                .iter_mut()
                .filter(|robot| robot.aim == Aim::Goal(robot.vertex))
            {
                robot.aim = Aim::Idle;
            }
            robots.iter().all(|robot| !matches!(robot.aim, Aim::Goal(_)))
        })
    }
}

fn east(vertex: u32, aim: Aim) -> Mover {
    Mover::new(vertex, Heading::East, aim)
}

fn quick(robots: usize) -> PlannerSettings {
    PlannerSettings::new(robots).with_effort(1)
}

#[test]
fn the_checker_finds_each_kind_of_fault() {
    let square = grid(&["..", ".."]);
    let ring = [(0, 1), (1, 3), (3, 2), (2, 0)];
    let refused = |moves: &[(u32, u32)]| SPACINGS.map(|spacing| fault(&square, spacing, moves).is_some());
    for moves in [
        &[(0, 3)][..],
        &[(0, 1), (1, 0)],
        &[(0, 1), (3, 1)],
        &[(0, 1), (1, 1)],
    ] {
        assert_eq!(refused(moves), [true; 3], "{moves:?}");
    }
    assert_eq!(refused(&ring[..2]), [true, false, false]);
    assert_eq!(refused(&ring), [true, true, false]);
}

#[test]
fn moves_never_conflict_whatever_robots_do() {
    let (seeds, mut driven) = (pick(18, 90), 0);
    for seed in 0..seeds {
        let random = &mut Random::seed_from_u64(seed);
        let roadmap = match seed / 6 % 3 {
            0 => drawn_grid(random, 0.4),
            1 => drawn_grid(random, 0.6),
            _ => drawn_roads(random),
        };
        let count = random.random_range(1..=roadmap.vertex_count());
        let settings = quick(count)
            .with_seed(seed)
            .with_cache_bytes(if seed % 5 == 0 { 0 } else { 1 << 20 });
        let mut checked = Checked::new(&roadmap, settings, SPACINGS[seed as usize % 3], seed % 2 == 0);
        let mut robots: Vec<Mover> = Vec::new();
        for step in 0..200 {
            // Calm stretches are long enough for an escort.
            let wild = step < 40 || step % 50 == 0;
            while wild && robots.len() < count && random.random_bool(0.8) {
                let vertex = any_vertex(&roadmap, random);
                if is_free(&roadmap, &robots, vertex) {
                    robots.push(east(vertex, Aim::Goal(any_vertex(&roadmap, random))));
                }
            }
            if wild && !robots.is_empty() && random.random_bool(0.1) {
                robots.swap_remove(random.random_range(0..robots.len()));
            }
            let moves = checked.plan(&robots);
            if wild && random.random_bool(0.1) {
                continue;
            }
            for (robot, step) in robots.iter_mut().zip(&moves) {
                robot.advance(step);
                driven += u32::from(step.lane().is_some());
                if wild && random.random_bool(0.05) {
                    robot.heading = HEADINGS[random.random_range(0..4)];
                }
                if robot.aim == Aim::Goal(robot.vertex) || (wild && random.random_bool(0.05)) {
                    let goal = Aim::Goal(any_vertex(&roadmap, random));
                    robot.aim = [Aim::Stand, Aim::Idle]
                        .get(random.random_range(0..12))
                        .copied()
                        .unwrap_or(goal);
                }
            }
        }
    }
    assert!(
        u64::from(driven) > 10_000 * seeds / 90,
        "only {driven} moves were checked"
    );
}

#[test]
fn all_arrive_if_the_core_has_a_free_vertex() {
    let mut tried = 0;
    let seeds = pick(30, 120);
    for seed in 0..seeds {
        let random = &mut Random::seed_from_u64(seed);
        let roadmap = drawn_grid(random, 0.4);
        let all = 0..roadmap.vertex_count() as u32;
        let core = all.clone().filter(|vertex| roadmap.is_core(*vertex)).count();
        if core < 4 {
            continue;
        }
        tried += 1;
        let connected: Vec<u32> = all.filter(|vertex| roadmap.is_connected(*vertex)).collect();
        let count = if seed % 5 < 2 {
            core - 1
        } else {
            random.random_range(1..core)
        };
        let mut free = connected.clone();
        let robot = |_| {
            let vertex = free.swap_remove(random.random_range(0..free.len()));
            east(
                vertex,
                Aim::Goal(connected[random.random_range(0..connected.len())]),
            )
        };
        let mut robots: Vec<Mover> = (0..count).map(robot).collect();
        let mut checked = Checked::new(
            &roadmap,
            quick(count).with_seed(seed),
            SPACINGS[seed as usize % 3],
            seed % 2 == 0,
        );
        assert!(
            checked.finish(&mut robots, 20_000).is_some(),
            "seed {seed}: {robots:?}"
        );
    }
    assert!(tried > seeds / 2, "only {tried} maps had a core");
}

#[test]
fn a_robot_alone_takes_the_fewest_steps() {
    let roadmap = grid(&["....", "....", "...."]);
    for (turns, steps) in [(true, 7), (false, 5)] {
        let mut checked = Checked::new(&roadmap, quick(1).with_guidance(false), Spacing::Gaps, turns);
        assert_eq!(checked.finish(&mut [east(11, Aim::Goal(0))], 20), Some(steps));
    }
}

#[test]
fn a_full_ring_turns_only_where_the_rules_allow_it() {
    let roadmap = grid(&["..", ".."]);
    let arrives = SPACINGS.map(|spacing| {
        let mut robots = [(0, 1), (1, 3), (3, 2), (2, 0)].map(|(from, to)| east(from, Aim::Goal(to)));
        Checked::new(&roadmap, quick(4), spacing, true)
            .finish(&mut robots, 200)
            .is_some()
    });
    assert_eq!(arrives, [false, false, true]);
}

#[test]
fn idle_robots_stay_until_they_are_pushed_out_of_a_deep_dead_end() {
    let roadmap = grid(&["...........", "...@@@@@@@@", "...@@@@@@@@"]);
    for spacing in SPACINGS {
        let mut checked = Checked::new(&roadmap, quick(4), spacing, true);
        let idle = [10, 9, 6, 0].map(|vertex| east(vertex, Aim::Idle));
        let mut robots = idle;
        for _ in 0..10 {
            checked.step(&mut robots);
            assert_eq!(robots, idle);
        }
        robots[3].aim = Aim::Goal(10);
        assert!(
            checked.finish(&mut robots, 400).is_some(),
            "{spacing:?}: {robots:?}"
        );
    }
}

#[test]
fn ways_lead_around_a_robot_that_stands_and_a_robot_without_one_is_told() {
    let wall = ".@@@@@@@.";
    let roadmap = grid(&[".........", wall, wall, wall, wall, "........."]);
    let mut checked = Checked::new(&roadmap, quick(2), Spacing::Gaps, true);
    let mut robots = [east(0, Aim::Goal(8)), east(4, Aim::Stand)];
    assert!(checked.finish(&mut robots, 60).is_some());
    robots[0].aim = Aim::Goal(4);
    assert!(checked.step(&mut robots)[0].is_cut_off());
    robots[1].aim = Aim::Idle;
    assert!(!checked.step(&mut robots)[0].is_cut_off());
    assert!(checked.finish(&mut robots, 20).is_some());
}

#[test]
fn robots_cross_a_large_map_without_memory_for_it() {
    let map = GridMap::from_fn(60, 60, |cell| cell.column % 6 != 3 || cell.row % 20 < 2).unwrap();
    let roadmap = Roadmap::of_grid(&map, 0.4).unwrap();
    let last = roadmap.vertex_count() as u32 - 1;
    let steps = [0, 1 << 20].map(|bytes| {
        let mut robots = [0, 1, last].map(|vertex| east(vertex, Aim::Goal(last - vertex)));
        let settings = quick(3).with_guidance(false).with_cache_bytes(bytes);
        Checked::new(&roadmap, settings, Spacing::Gaps, true)
            .finish(&mut robots, 400)
            .unwrap()
    });
    assert!(steps[0] <= steps[1] + 10, "{steps:?}");
}

/// The errands of 40 robots among pillars in 150 steps, and all their moves.
fn errands(settings: PlannerSettings) -> (u32, Vec<Move>) {
    let map = GridMap::from_fn(13, 13, |cell| cell.column % 3 == 0 || cell.row % 2 == 0).unwrap();
    let (roadmap, random) = (
        Roadmap::of_grid(&map, 0.4).unwrap(),
        &mut Random::seed_from_u64(1),
    );
    let mut checked = Checked::new(&roadmap, settings, Spacing::Rings, true);
    let mut robots: Vec<Mover> = (0..40)
        .map(|k| east(3 * k, Aim::Goal(any_vertex(&roadmap, random))))
        .collect();
    let (mut done, mut moves) = (0, Vec::new());
    for _ in 0..150 {
        moves.extend(checked.step(&mut robots));
        for robot in robots
            .iter_mut()
            .filter(|robot| robot.aim == Aim::Goal(robot.vertex))
        {
            robot.aim = Aim::Goal(any_vertex(&roadmap, random));
            done += 1;
        }
    }
    (done, moves)
}

#[test]
fn guidance_and_search_raise_the_errands_done() {
    let settings = PlannerSettings::new(40);
    let (plain, _) = errands(settings.clone().with_guidance(false).with_effort(0));
    let (guided, _) = errands(settings.clone().with_effort(0));
    let (both, _) = errands(settings);
    assert!(plain < guided && guided < both, "{plain}, {guided}, {both}");
}

#[test]
fn the_same_seed_gives_the_same_moves() {
    let [one, again, other] = [1, 1, 2].map(|seed| errands(quick(40).with_seed(seed)).1);
    assert!(one == again && one != other);
}

#[test]
fn wrong_input_is_refused_by_its_field() {
    let map = GridMap::from_fn(4, 1, |_| true).unwrap();
    let roadmap = Roadmap::of_grid(&map, 0.6).unwrap();
    let mut planner = Planner::new(&roadmap, &quick(2)).unwrap();
    for (second, error) in [
        (
            east(4, Aim::Idle),
            "robots[1].vertex: must be from 0 to 3, but is 4",
        ),
        (
            east(3, Aim::Goal(9)),
            "robots[1].aim: must be from 0 to 3, but is 9",
        ),
        (
            east(0, Aim::Stand),
            "robots[1].vertex: is the vertex of an earlier robot",
        ),
        (
            east(1, Aim::Idle),
            "robots[1].vertex: is so near to an earlier robot",
        ),
    ] {
        let refused = planner
            .step(&[east(0, Aim::Idle), second])
            .unwrap_err()
            .to_string();
        assert!(refused.starts_with(error), "{refused}");
    }
    assert_eq!(planner.step(&[]), Ok(Vec::new()));
    let refused = Planner::new(&roadmap, &quick(2).with_effort(u32::MAX)).unwrap_err();
    assert_eq!(refused.field, "effort");
}

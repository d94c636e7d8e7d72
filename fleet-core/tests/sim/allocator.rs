//! Custom allocators: they decide who does what, and cannot break the fleet.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use fleet_core::allocate::custom::{CustomAllocator, Rejection, View};
use fleet_core::sim::trial::run_storm_with_allocator;
use fleet_core::sim::{Arrivals, Invariants, Mishap, Scale, Setup, Sim, Storm, Trouble};
use fleet_core::{
    Config, Decline, Euclidean, Load, NodeId, Phase, Place, Robot, RobotId, RobotSpec, Scheduling,
};
use fleet_core::{Stop, Strategy, Task, TaskId, TaskSpec, Time, Travel, UtcTime};

/// Proposes anything: tasks and robots of this view, of earlier ones and of none, and each several times.
#[derive(Debug, Default)]
struct Hostile(Mutex<Memory>);

#[derive(Debug, Default)]
struct Memory {
    random: u64,
    tasks: BTreeSet<TaskId>,
    robots: BTreeSet<RobotId>,
    rejections: BTreeSet<String>,
}

impl CustomAllocator for Hostile {
    fn propose(&self, view: &View<'_>, _: &mut dyn Travel) -> Vec<(TaskId, RobotId)> {
        let memory = &mut *self.0.lock().unwrap();
        let open = view.open.iter().map(|open| open.task.id());
        memory.tasks.extend(open.chain([TaskId::from_u128(u128::MAX)]));
        let robots = view.robots.iter().map(|robot| robot.robot.id());
        memory
            .robots
            .extend(robots.chain([RobotId::from_u128(u128::MAX)]));
        let robots: Vec<RobotId> = memory.robots.iter().copied().collect();
        let mut proposals = Vec::new();
        for task in memory.tasks.iter().flat_map(|task| [*task; 3]) {
            memory.random = memory
                .random
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1);
            proposals.push((task, robots[(memory.random >> 33) as usize % robots.len()]));
        }
        proposals
    }

    fn rejected(&self, _: UtcTime, _: TaskId, _: RobotId, why: Rejection) {
        let kind = format!("{why:?}").split('(').next().unwrap().to_string();
        self.0.lock().unwrap().rejections.insert(kind);
    }
}

#[test]
fn all_promises_hold_in_storms_with_a_hostile_allocator() {
    let among_robots = Scale {
        witnesses: 5,
        among_robots: true,
        ..Scale::SMALL
    };
    let with_teams = Scale {
        teams: 3,
        ..Scale::SMALL
    };
    let few = Scale {
        robots: 4,
        tasks: 10,
        ..Scale::SMALL
    };
    let mut rejections = BTreeSet::new();
    let storms = (0..2).flat_map(|seed| {
        let [plain, among_robots, with_teams] =
            [Scale::SMALL, among_robots, with_teams].map(|scale| Storm::draw(seed, scale));
        [
            plain,
            among_robots,
            with_teams,
            Storm::draw(seed, few).with_resources(),
        ]
    });
    for mut storm in storms {
        let (seed, scale) = (storm.seed, storm.scale);
        storm.config.scheduling = [Scheduling::AuctionBased, Scheduling::PlanBased][seed as usize % 2];
        let hostile = Arc::new(Hostile::default());
        let verdict = run_storm_with_allocator(&storm, hostile.clone(), &mut ());
        assert_eq!(verdict.violation, None, "seed {seed} of {scale:?}");
        assert!(verdict.coverage.of("task: done") > 0);
        rejections.append(&mut hostile.0.lock().unwrap().rejections);
    }
    assert_eq!(
        Vec::from_iter(rejections),
        ["Declined", "NoCandidate", "NotOpen", "Twice"]
    );
}

/// Proposes one robot for all tasks, or none.
#[derive(Debug, Default)]
struct Always(Option<RobotId>, Mutex<Vec<Rejection>>);

impl CustomAllocator for Always {
    fn propose(&self, view: &View<'_>, _: &mut dyn Travel) -> Vec<(TaskId, RobotId)> {
        let open = view.open.iter();
        open.filter_map(|open| Some((open.task.id(), self.0?))).collect()
    }

    fn rejected(&self, _: UtcTime, _: TaskId, _: RobotId, why: Rejection) {
        self.1.lock().unwrap().push(why);
    }
}

const NEAR: RobotId = RobotId::from_u128(1);
const FAR: RobotId = RobotId::from_u128(2);
const WITNESS: NodeId = NodeId::from_u128(100);

/// Two robots that can carry nothing, and a task every 20 s right beside one of them.
fn setup(load: Load) -> Setup {
    let robot = |id, x| Robot::new(RobotSpec::new(id, Place::at(x, 0.0))).unwrap();
    let task = |k: u32| {
        let at = Stop::at(Place::at(0.0, f64::from(k)));
        let stops = vec![at.loading(load), at.loading(Load::ZERO - load)];
        let task = Task::new(TaskSpec::new(TaskId::from_u128(k.into()), stops)).unwrap();
        (Duration::from_secs(20) * k, task)
    };
    let robots = vec![robot(NEAR, 0.0), robot(FAR, 10.0)];
    let tasks = Arrivals::Timed((1..5).map(task).collect());
    Setup::new(Config::new(WITNESS), Box::new(Euclidean), robots, tasks)
}

/// Returns who has done how many tasks in 200 s, and the broken promises.
fn run(setup: Setup, allocator: Arc<Always>) -> (BTreeMap<RobotId, usize>, Vec<&'static str>) {
    let mut invariants = Invariants::of(&setup.config, &setup.robots, Time::ZERO);
    let mut sim = Sim::new(setup).unwrap().with_allocator(allocator).unwrap();
    while !sim.is_over() && sim.step(Time::from_secs(200), &mut invariants) {
        invariants.look(&sim);
    }
    invariants.finish(&sim);
    let mut done = BTreeMap::new();
    for record in sim.records().filter(|record| record.state.phase == Phase::Done) {
        *done.entry(record.state.robot.unwrap()).or_default() += 1;
    }
    let broken = invariants.violations().iter();
    (done, broken.map(|violation| violation.promise).collect())
}

#[test]
fn the_allocator_decides_also_after_a_restart_of_the_witness() {
    let mut setup = setup(Load::default());
    setup.mishaps.push(Mishap {
        node: WITNESS,
        at: Time::from_secs(50),
        what: Trouble::Crash {
            restart: Some(Duration::from_secs(1)),
            memory: true,
        },
    });
    let far = Arc::new(Always(Some(FAR), Mutex::default()));
    assert_eq!(run(setup, far), (BTreeMap::from([(FAR, 4)]), vec![]));
}

#[test]
fn an_allocator_that_proposes_nothing_breaks_the_promises_of_progress() {
    let found = run(setup(Load::default()), Arc::default());
    assert_eq!(found, (BTreeMap::new(), vec!["L5", "L3"]));
}

#[test]
fn an_allocator_that_insists_is_told_why_the_robot_refuses_and_does_not_fill_the_network() {
    let far = Arc::new(Always(Some(FAR), Mutex::default()));
    let found = run(setup(Load::new(&[1.0]).unwrap()), far.clone());
    assert_eq!(found, (BTreeMap::new(), vec!["L5", "L3"]));
    let rejections = far.1.lock().unwrap();
    assert!(
        rejections
            .iter()
            .all(|why| *why == Rejection::Declined(Decline::Load))
    );
    // Four tasks, each proposed about once a second.
    assert!((100..1500).contains(&rejections.len()), "{}", rejections.len());
}

#[test]
fn strategies_under_which_robots_choose_refuse_an_allocator() {
    for strategy in [Strategy::Distributed, Strategy::Hybrid] {
        let mut setup = setup(Load::default());
        setup.config.strategy = strategy;
        let refused = Sim::new(setup)
            .unwrap()
            .with_allocator(Arc::new(Always::default()));
        let error = refused.err().unwrap().to_string();
        assert!(error.starts_with("strategy: must be centralized"), "{error}");
    }
}

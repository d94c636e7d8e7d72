//! The longest step of a leader while it prepares its roadmap anew, for a new door and for a robot that has grown.
//!
//! The baseline prepares the roadmap with that door in one call, as a node does when it starts. The floors are open grids.

use std::time::{Duration, Instant};

use criterion::{BenchmarkId, Criterion, SamplingMode, criterion_group, criterion_main};
use fleet_core::drive::BodyState;
use fleet_core::movement::{Footprint, Roadmap, Rules};
use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::settings::Change;
use fleet_core::travel::GridMap;
use fleet_core::{
    Body, Config, Driver, Euclidean, MemoryNetwork, MemoryTransport, Node, NodeId, Pilot, Place, Point, Pose,
    Progress, Robot, RobotId, RobotSpec, Task, Time, UtcTime,
};

const LEADER: NodeId = NodeId::from_u128(100);
const START: Place = Place::at(0.5, 0.5);

/// A body that only stands, and says how large it is.
struct Post(Footprint);

impl Body for Post {
    fn stops_by_itself(&self) -> bool {
        true
    }

    fn read_state(&self) -> BodyState {
        let mut state = BodyState::of(self);
        state.footprint = self.0;
        state
    }

    fn drive(&mut self, _: Place) {}

    fn work(&mut self, _: &Task, _: usize) {}

    fn halt(&mut self) {}

    fn look(&mut self, _: Time) -> Progress {
        Progress::Finished
    }

    fn pose(&self) -> Pose {
        START.into()
    }
}

struct Site {
    now: Time,
    leader: Driver<MemoryTransport>,
    robot: Pilot<Post, Euclidean, MemoryTransport>,
}

impl Site {
    fn new(rules: &Rules) -> Self {
        let (network, config) = (MemoryNetwork::new(), Config::new(LEADER));
        let robot = Robot::new(RobotSpec::new(RobotId::from_u128(1), START)).expect("the fields are valid");
        let robot = Node::robot(config.clone(), robot, 1).expect("the settings are valid");
        let link = network.join(robot.id());
        let mut site = Site {
            now: Time::ZERO,
            leader: Driver::new(leader(config, rules), network.join(LEADER)),
            robot: Pilot::new(Driver::new(robot, link), Euclidean, Post(Footprint::new())),
        };
        site.longest_step();
        site
    }

    /// Runs for five seconds of the fleet's time, in which computing is free.
    fn longest_step(&mut self) -> Duration {
        let (end, mut longest) = (self.now + Duration::from_secs(5), Duration::ZERO);
        while self.now < end {
            let (now, began) = (self.now, Instant::now());
            self.leader.step(now, &mut Euclidean);
            longest = longest.max(began.elapsed());
            self.robot
                .step(|| now, UtcTime::from_secs(0) + now.since(Time::ZERO));
            let soon = now + Duration::from_millis(10);
            self.now = self.leader.wake().map_or(soon, |wake| wake.clamp(now, soon));
        }
        longest
    }

    fn add_door(&mut self) -> Duration {
        let mut change = Change::new(self.leader.node().fleet_settings(), "bench", "a new door");
        change.set_resources(vec![door()]);
        let began = Instant::now();
        let written = self
            .leader
            .turn(self.now, &mut Euclidean)
            .change_settings(&change);
        written.expect("the change is valid");
        began.elapsed().max(self.longest_step())
    }

    fn grow(&mut self) -> Duration {
        self.robot.body_mut().0 = Footprint::new().with_radius(0.6).expect("it is in range");
        self.longest_step()
    }
}

fn door() -> Resource {
    let mut door = Resource::new("door", Kind::Door);
    door.regions = vec![Region::between(Point::new(10.0, 10.0), Point::new(12.0, 11.0))];
    door
}

fn leader(config: Config, rules: &Rules) -> Node {
    let mut node = Node::coordinator(config, LEADER, 1).expect("the settings are valid");
    node.control_movement(rules.clone()).expect("the door is small");
    node
}

fn rules(columns: u32) -> Rules {
    let grid = GridMap::from_fn(columns, columns / 2, |_| true).expect("the size is valid");
    let roadmap = Roadmap::of_grid(&grid, 0.4).expect("the size is valid");
    Rules::new(roadmap, 0.1).expect("it is in range").with_robots(1)
}

fn in_one_call(rules: &Rules) -> Duration {
    let config = Config {
        resources: vec![door()],
        ..Config::new(LEADER)
    };
    let began = Instant::now();
    let _node = leader(config, rules);
    began.elapsed()
}

fn new_door(rules: &Rules) -> Duration {
    Site::new(rules).add_door()
}

fn new_size(rules: &Rules) -> Duration {
    let mut site = Site::new(rules);
    site.add_door();
    site.grow()
}

fn roadmaps(criterion: &mut Criterion) {
    let is_test = std::env::args().any(|argument| argument == "--test");
    let mut group = criterion.benchmark_group("roadmap");
    // A sample is one run, which takes far longer than the step that it reports.
    let moment = Duration::from_millis(1);
    group.sampling_mode(SamplingMode::Flat).sample_size(10);
    group.warm_up_time(moment).measurement_time(moment);
    let cases = [in_one_call, new_door, new_size];
    for &columns in if is_test { &[40][..] } else { &[126, 400] } {
        let rules = rules(columns);
        for (name, case) in ["in one call", "new door", "new size"].into_iter().zip(cases) {
            group.bench_function(BenchmarkId::new(name, columns * columns / 2), |bencher| {
                bencher.iter_custom(|repeats| (0..repeats).map(|_| case(&rules)).sum());
            });
        }
    }
    group.finish();
}

criterion_group!(benches, roadmaps);
criterion_main!(benches);

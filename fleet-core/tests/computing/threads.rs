//! Fleets in which every node gives its jobs to a second thread. That thread has a map of its own, and may be late.

use std::cell::Cell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use std::time::Duration;

use fleet_core::drive::BodyState;
use fleet_core::movement::{Footprint, Roadmap, Rules};
use fleet_core::node::{Job, Replay};
use fleet_core::resource::{Kind, Region, Resource};
use fleet_core::settings::Change;
use fleet_core::travel::GridMap;
use fleet_core::{
    Body, Config, Driver, MemoryNetwork, MemoryTransport, Node, NodeId, Phase, Pilot, Place, Point, Pose,
    Progress, Robot, RobotId, RobotSpec, Stop, Strategy, Task, TaskId, TaskSpec, Time, UtcTime,
};

use super::{Costly, orders};

const CHIEF: NodeId = NodeId::from_u128(100);
const SEARCH: Duration = Duration::from_millis(1);
const TICK: Duration = Duration::from_millis(10);

/// A body that is at each goal at once.
struct Cart {
    place: Place,
    footprint: Footprint,
    /// The tasks whose last stop it has served.
    finished: Vec<TaskId>,
}

impl Body for Cart {
    fn stops_by_itself(&self) -> bool {
        true
    }

    fn read_state(&self) -> BodyState {
        let mut state = BodyState::of(self);
        state.footprint = self.footprint;
        state
    }

    fn drive(&mut self, to: Place) {
        self.place = to;
    }

    fn work(&mut self, task: &Task, stop: usize) {
        if stop + 1 == task.stops().len() {
            self.finished.push(task.id());
        }
    }

    fn halt(&mut self) {}

    fn look(&mut self, _: Time) -> Progress {
        Progress::Finished
    }

    fn pose(&self) -> Pose {
        self.place.into()
    }
}

/// The second thread of a node. It does one slice in every `pace` ticks.
struct Thread {
    map: Costly,
    jobs: VecDeque<Job>,
    slices: usize,
    pace: u64,
}

impl Thread {
    fn new(pace: u64) -> Self {
        Thread {
            map: Costly::new(SEARCH),
            jobs: VecDeque::new(),
            slices: 0,
            pace,
        }
    }

    fn tick(&mut self, node: &mut Node, now: Time) {
        self.jobs.extend(std::iter::from_fn(|| node.take_job()));
        let ticks = now.as_micros() / TICK.as_micros() as u64;
        if ticks.is_multiple_of(self.pace)
            && let Some(mut job) = self.jobs.pop_front()
        {
            self.slices += 1;
            match job.advance(&mut self.map) {
                true => node.handle_job(now, job, &mut self.map),
                false => self.jobs.push_back(job),
            }
        }
    }
}

struct Member {
    pilot: Pilot<Cart, Costly, MemoryTransport>,
    thread: Thread,
    /// The time that the map of the node's own thread has searched.
    searched: Rc<Cell<Duration>>,
}

struct Site {
    now: Time,
    chief: Driver<MemoryTransport>,
    map: Costly,
    thread: Thread,
    robots: Vec<Member>,
    /// The longest time that the map of a robot has searched in one step.
    longest: Duration,
}

impl Site {
    /// The thread of the first robot is the fastest, and each further one is slower.
    fn new(strategy: Strategy, robots: u32) -> Self {
        let network = MemoryNetwork::new();
        let config = Config {
            strategy,
            ..Config::new(CHIEF)
        };
        let member = |k: u32| {
            let (place, map) = (Place::at(f64::from(10 * k) + 0.5, 10.5), Costly::new(SEARCH));
            let robot = Robot::new(RobotSpec::new(RobotId::from_u128(k.into()), place)).unwrap();
            let node = Node::robot(config.clone(), robot, 1).unwrap();
            let cart = Cart {
                place,
                footprint: Footprint::new(),
                finished: Vec::new(),
            };
            let link = network.join(node.id());
            Member {
                searched: map.spent.clone(),
                pilot: Pilot::new(Driver::new(node, link), map, cart),
                thread: Thread::new((k * k).into()),
            }
        };
        let chief = Node::recording_coordinator(config.clone(), CHIEF, 1).unwrap();
        Site {
            now: Time::ZERO,
            chief: Driver::new(chief, network.join(CHIEF)),
            map: Costly::new(SEARCH),
            thread: Thread::new(1),
            robots: (1..=robots).map(member).collect(),
            longest: Duration::ZERO,
        }
    }

    fn tick(&mut self) {
        let (now, utc) = (self.now, UtcTime::from_secs(0) + self.now.since(Time::ZERO));
        self.chief.node_mut().set_utc(now, utc);
        self.chief.step(now, &mut self.map);
        self.thread.tick(self.chief.node_mut(), now);
        while self.chief.next_event().is_some() {}
        for robot in &mut self.robots {
            let before = robot.searched.get();
            robot.pilot.step(|| now, utc);
            self.longest = self.longest.max(robot.searched.get() - before);
            robot.thread.tick(robot.pilot.driver_mut().node_mut(), now);
        }
        self.now = now + TICK;
    }

    fn wait(&mut self, seconds: u64) {
        let end = self.now + Duration::from_secs(seconds);
        self.until("the time has passed", |site| site.now >= end);
    }

    #[track_caller]
    fn until(&mut self, what: &str, holds: impl Fn(&Self) -> bool) {
        let end = self.now + Duration::from_secs(300);
        while !holds(self) {
            assert!(self.now < end, "not within five minutes: {what}");
            self.tick();
        }
    }

    fn submit(&mut self, task: Task) {
        self.chief.turn(self.now, &mut self.map).submit(task).unwrap();
    }

    fn has_ended_all(&self) -> bool {
        let mut records = self.chief.node().records();
        records.all(|record| record.state.phase.is_terminal())
    }

    /// Sends a robot to `(x, 10.5)`, and waits until it has worked there.
    fn go_to(&mut self, number: u128, x: f64) {
        let id = TaskId::from_u128(number);
        self.submit(Task::new(TaskSpec::new(id, vec![Stop::at(Place::at(x, 10.5))])).unwrap());
        self.until("the task has ended", Site::has_ended_all);
        assert_eq!(self.chief.node().record(id).unwrap().state.phase, Phase::Done);
    }
}

#[test]
fn robots_bid_and_choose_on_their_second_threads_while_tasks_come_and_go() {
    for strategy in [Strategy::Centralized, Strategy::Distributed, Strategy::Hybrid] {
        let mut site = Site::new(strategy, 4);
        site.wait(5);
        for (k, task) in (1..).zip(orders(120)) {
            site.submit(task);
            if k > 80 {
                (0..3).for_each(|_| site.tick());
                let cancelled = TaskId::from_u128(2 * (k - 80));
                // It may be done already.
                _ = site.chief.turn(site.now, &mut site.map).cancel(cancelled);
            }
        }
        site.until("all tasks have ended", Site::has_ended_all);

        let mut finished = BTreeMap::<TaskId, usize>::new();
        for task in site.robots.iter().flat_map(|robot| &robot.pilot.body().finished) {
            *finished.entry(*task).or_default() += 1;
        }
        assert!(finished.values().all(|times| *times == 1), "{strategy:?}");
        let mut kept = (1..=120).filter(|k| k % 2 == 1 || *k > 80).map(TaskId::from_u128);
        assert!(kept.all(|task| finished.contains_key(&task)), "{strategy:?}");
        // Under the hybrid strategy, a robot looks only at the few tasks that it is advised to take.
        if strategy != Strategy::Hybrid {
            assert!(
                site.robots.iter().all(|robot| robot.thread.slices > 0),
                "{strategy:?}"
            );
        }
        // The map of the node's own thread has not seen what the second thread has measured.
        assert!(site.longest <= 40 * SEARCH, "{strategy:?}: {:?}", site.longest);
    }
}

/// One robot on a floor with 10,000 vertices.
fn large_floor() -> (Site, Rules) {
    let roadmap = Roadmap::of_grid(&GridMap::from_fn(100, 100, |_| true).unwrap(), 0.4).unwrap();
    let rules = Rules::new(roadmap, 0.1).unwrap().with_robots(1);
    let mut site = Site::new(Strategy::Centralized, 1);
    site.chief.node_mut().control_movement(rules.clone()).unwrap();
    site.wait(5);
    (site, rules)
}

/// Adds a zone for one robot, and returns its region.
fn add_cell(site: &mut Site) -> Region {
    let region = Region::between(Point::new(14.0, 9.0), Point::new(17.0, 12.0));
    let mut cell = Resource::new("cell", Kind::Zone);
    cell.regions = vec![region];
    let mut change = Change::new(site.chief.node().fleet_settings(), "anna", "a new cell");
    change.set_resources(vec![cell]);
    site.chief
        .turn(site.now, &mut site.map)
        .change_settings(&change)
        .unwrap();
    region
}

#[test]
fn the_roadmap_is_prepared_for_a_new_resource_on_the_second_thread() {
    let (mut site, rules) = large_floor();
    let region = add_cell(&mut site);
    site.wait(3);
    assert!(site.thread.slices >= 3, "{}", site.thread.slices);

    // Only a leader that has the new zones sends an idle robot out of the cell.
    site.go_to(1, 15.5);
    site.until("the robot has left the cell", |site| {
        !region.contains(site.robots[0].pilot.body().place.point().unwrap())
    });
    let recording = site.chief.node_mut().take_recording().unwrap();
    let mut replay = Replay::default().with_movement(rules);
    replay.play(&recording, &mut Costly::new(SEARCH)).unwrap();
}

#[test]
fn a_leader_without_a_second_thread_prepares_its_roadmap_only_in_timeouts() {
    let (mut site, _) = large_floor();
    add_cell(&mut site);
    let (mut now, node) = (site.now, site.chief.node_mut());
    node.handle_timeout(now, &mut site.map);
    // If each of these paid for a slice, the preparation would be over after them.
    for _ in 0..100 {
        now = now + Duration::from_micros(2);
        node.link_down(now, NodeId::from_u128(7), &mut site.map);
    }
    assert!(node.take_job().is_some());
}

#[test]
fn a_robot_that_has_grown_drives_on_when_the_roadmap_is_prepared_for_its_size() {
    let (mut site, _) = large_floor();
    site.robots[0].pilot.body_mut().footprint = Footprint::new().with_radius(0.7).unwrap();
    site.go_to(1, 20.5);
    assert!(site.thread.slices >= 3, "{}", site.thread.slices);
}

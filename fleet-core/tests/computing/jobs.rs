//! A coordinator's long computations, in slices and on another thread.

use std::collections::BTreeMap;
use std::time::Duration;

use fleet_core::message::KINDS;
use fleet_core::node::Replay;
use fleet_core::{
    Config, Driver, Euclidean, Event, MemoryNetwork, MemoryTransport, Node, NodeId, Robot, RobotId,
    RobotSpec, Scheduling, TaskId, Time, Transport, wire,
};

use super::{Costly, orders, place};

const CHIEF: NodeId = NodeId::from_u128(100);
const SEARCH: Duration = Duration::from_micros(500);

struct Site {
    now: Time,
    chief: Driver<MemoryTransport>,
    map: Costly,
    robots: Vec<Driver<MemoryTransport>>,
    /// The first robot that each task was awarded to.
    awards: BTreeMap<TaskId, RobotId>,
    /// The longest time that the map has searched in one step of the coordinator.
    longest: Duration,
    /// How often the coordinator has said that a job is overdue.
    overdue: usize,
}

impl Site {
    /// Twenty robots that stand still, and a coordinator that has just got 240 orders.
    fn new() -> Self {
        let network = MemoryNetwork::new();
        let config = Config {
            scheduling: Scheduling::PlanBased,
            ..Config::new(CHIEF)
        };
        let robot = |k| {
            let robot = Robot::new(RobotSpec::new(RobotId::from_u128(k), place(k))).unwrap();
            let node = Node::robot(config.clone(), robot, 1).unwrap();
            Driver::new(node, network.join(NodeId::from_u128(k)))
        };
        let chief = Node::recording_coordinator(config.clone(), CHIEF, 1).unwrap();
        let mut site = Site {
            now: Time::ZERO,
            chief: Driver::new(chief, network.join(CHIEF)),
            map: Costly::new(SEARCH),
            robots: (1..=20).map(robot).collect(),
            awards: BTreeMap::new(),
            longest: Duration::ZERO,
            overdue: 0,
        };
        site.run(Duration::from_secs(5), |_| {});
        for task in orders(240) {
            site.chief.turn(site.now, &mut site.map).submit(task).unwrap();
        }
        site
    }

    /// Steps all nodes whenever one asks for it, and calls `lend` after each step of the coordinator.
    fn run(&mut self, span: Duration, mut lend: impl FnMut(&mut Self)) {
        let end = self.now + span;
        while self.now < end {
            let before = self.map.spent.get();
            self.chief.step(self.now, &mut self.map);
            self.longest = self.longest.max(self.map.spent.get() - before);
            lend(self);
            while let Some(event) = self.chief.next_event() {
                self.overdue += usize::from(event == Event::JobOverdue);
                if let Event::Awarded(award) = event {
                    self.awards.entry(award.task).or_insert(award.robot);
                }
            }
            for robot in &mut self.robots {
                robot.step(self.now, &mut Euclidean);
                while robot.next_event().is_some() {}
            }
            let soon = self.now + Duration::from_millis(5);
            self.now = self.chief.wake().map_or(soon, |wake| wake.clamp(self.now, soon));
        }
    }
}

/// Does each job of the coordinator on a map of its own. Returns how many there were.
fn with_thread(site: &mut Site) -> usize {
    let mut jobs = 0;
    site.run(Duration::from_secs(2), |site| {
        while let Some(mut job) = site.chief.node_mut().take_job() {
            let job = std::thread::spawn(move || {
                while !job.advance(&mut Euclidean) {}
                job
            });
            site.chief
                .node_mut()
                .handle_job(site.now, job.join().unwrap(), &mut site.map);
            jobs += 1;
        }
    });
    jobs
}

#[test]
fn slices_are_short_and_reach_the_same_plan_as_a_thread() {
    let (mut sliced, mut threaded) = (Site::new(), Site::new());
    sliced.run(Duration::from_secs(2), |_| {});
    assert!(sliced.map.spent.get() > Duration::from_millis(200));
    assert!(
        sliced.longest <= Duration::from_millis(25),
        "{:?}",
        sliced.longest
    );
    assert!(
        with_thread(&mut threaded) >= 2,
        "the first revision and its search"
    );
    assert!(sliced.awards.len() >= 100, "{}", sliced.awards.len());
    assert_eq!(sliced.awards, threaded.awards);
}

#[test]
fn a_recording_replays_whoever_has_done_the_jobs() {
    for has_thread in [false, true] {
        let mut site = Site::new();
        match has_thread {
            true => _ = with_thread(&mut site),
            false => site.run(Duration::from_secs(2), |_| {}),
        }
        let (recording, mut replay) = (site.chief.node_mut().take_recording().unwrap(), Replay::default());
        let events = replay.play(&recording, &mut Costly::new(SEARCH)).unwrap();
        assert!(
            events
                .iter()
                .filter(|event| matches!(event, Event::Awarded(_)))
                .count()
                >= 100
        );
    }
}

#[test]
fn a_robot_that_is_lost_during_a_revision_gets_no_awards() {
    let (mut site, mut job) = (Site::new(), None);
    site.run(Duration::from_secs(1), |site| {
        job = job.take().or_else(|| site.chief.node_mut().take_job());
    });
    let mut lost = site.robots.pop().unwrap();
    site.run(Duration::from_secs(20), |_| {});
    site.chief
        .node_mut()
        .handle_job(site.now, job.unwrap(), &mut Euclidean);
    site.run(Duration::from_secs(2), |_| {});
    assert!(site.awards.len() >= 19, "{}", site.awards.len());
    while let Some(incoming) = lost.transport_mut().recv() {
        assert_ne!(wire::kind(&incoming.frame).map(|kind| KINDS[kind]), Some("award"));
    }
}

#[test]
fn a_job_that_is_never_given_back_is_begun_anew() {
    let (mut site, mut lost, mut lost_at) = (Site::new(), None, None);
    site.run(Duration::from_secs(59), |site| {
        lost = lost.take().or_else(|| site.chief.node_mut().take_job());
        lost_at = lost_at.or(lost.as_ref().map(|_| site.now));
    });
    assert_eq!(site.awards.len(), 0);
    site.run(Duration::from_secs(3), |site| {
        let is_overdue = site.now >= lost_at.unwrap() + Duration::from_secs(60);
        assert!(!is_overdue || site.chief.node_mut().take_job().is_none());
    });
    let awards = site.awards.clone();
    assert!(awards.len() >= 100, "{}", awards.len());
    let before = site.chief.node().clone();
    site.chief
        .node_mut()
        .handle_job(site.now, lost.unwrap(), &mut Euclidean);
    assert_eq!(
        site.chief.node().poll_timeout(),
        before.poll_timeout(),
        "a late job is ignored"
    );
    assert_eq!(site.overdue, 1);

    // The thread has answered after all, so it gets the next jobs.
    for task in orders(480).skip(240) {
        site.chief.turn(site.now, &mut site.map).submit(task).unwrap();
    }
    assert!(with_thread(&mut site) > 0);
}

//! A coordinator and two robots survive any frames at any time, keep no more than their limits, and answer with bounded
//! numbers of frames that the others can read.
//!
//! The input is a sequence of steps: a byte that says what happens, and where, and what it needs. Frames and messages of
//! the fuzzer's making come in the name of another node of the fleet, and what the nodes say to each other arrives as
//! well.
#![no_main]

use std::time::Duration;

use fleet_core::message::{Drain, Message};
use fleet_core::travel::Euclidean;
use fleet_core::wire::encode;
use fleet_core::{
    Config, Node, NodeId, Place, Pose, Report, Robot, RobotId, RobotSpec, Stop, Strategy, Task, TaskId,
    TaskSpec, Time,
};
use fleet_fuzz::testbed::{Script, Testbed};
use fleet_fuzz::{Input, of_this_version};
use libfuzzer_sys::fuzz_target;

/// The coordinator and the robots, in the order of the fleet.
const NODES: [NodeId; 3] = [NodeId::from_u128(1), NodeId::from_u128(2), NodeId::from_u128(3)];
/// They, a stranger, and tasks that messages of the fuzzer's making speak of.
const IDS: [u128; 8] = [1, 2, 3, 10, 11, 0, 4, 12];

const FRAME: usize = 4 * 1024;
const TASKS: usize = 32;
const ROBOTS: usize = 3;
/// Frames that may follow from one step at most.
const ANSWERS: usize = 2_000;

/// A network that loses nothing.
struct Lossless;

impl Script for Lossless {
    type Key = usize;
}

struct Fleet {
    bed: Testbed<Lossless>,
    boot: u32,
}

fn config() -> Config {
    let mut config = Config::new(NODES[0]);
    config.chargers = vec![Place::at(5.0, 5.0)];
    config.refuges = vec![Place::at(0.0, 5.0)];
    config.limits.frame = FRAME;
    config.limits.tasks = TASKS;
    config.limits.robots = ROBOTS;
    config.limits.search = 10; // an input is to take milliseconds
    config
}

fn node(k: usize, boot: u32) -> Node {
    if k == 0 {
        return Node::coordinator(config(), NODES[0], boot).expect("valid settings");
    }
    let at = Place::at(50.0 * (k - 1) as f64, 0.0);
    let robot = Robot::new(RobotSpec::new(NODES[k].robot(), at)).expect("a valid robot");
    Node::robot(config(), robot, boot).expect("valid settings")
}

impl Fleet {
    fn new() -> Self {
        let mut bed = Testbed::empty(Time::ZERO, Lossless);
        bed.nodes.extend([0, 1, 2].map(|k| (k, node(k, 1))));
        Fleet { bed, boot: 1 }
    }

    fn step(&mut self, input: &mut Input<'_>) -> Option<()> {
        let step = input.byte()?;
        let (now, which) = (self.bed.now, usize::from(step / 8));
        let robot = 1 + which % 2;
        match step % 8 {
            0 => drop(self.bed.receive(robot, 0, &of_this_version(input.frame(1)?))),
            1 => drop(self.bed.receive(0, robot, &of_this_version(input.frame(1)?))),
            2 => self.submit(input.byte()?),
            3 => drop(self.bed.node(0).turn(now, &mut Euclidean).cancel(task(input)?)),
            4 => {
                let task = task(input)?;
                let report = match input.byte()? % 4 {
                    0 => Report::Begun,
                    1 => Report::StopDone,
                    2 => Report::Failed("so".into()),
                    _ => Report::GiveBack,
                };
                let _ = self.bed.node(robot).report(now, task, report, &mut Euclidean);
            }
            5 => self
                .bed
                .wait(Duration::from_millis(10 * u64::from(input.byte()?))),
            6 => {
                let to = which % 3;
                let from = (to + 1 + which / 3 % 2) % 3;
                if let Some(message) = input.value::<Message>() {
                    self.bed.receive(from, to, &encode(&message));
                }
            }
            _ => self.command(robot, input)?,
        }
        self.bed.settle_within(ANSWERS);
        self.check_limits();
        Some(())
    }

    fn submit(&mut self, k: u8) {
        let mut spec = TaskSpec::new(
            TaskId::from_u128(k.into()),
            vec![Stop::at(Place::at(k.into(), 0.0))],
        );
        if k > 200 {
            spec.after = vec![TaskId::from_u128((k - 200).into())];
        }
        let task = Task::new(spec).expect("a valid task");
        let now = self.bed.now;
        let _ = self.bed.node(0).turn(now, &mut Euclidean).submit(task);
    }

    /// What people, and the bodies of robots, want besides.
    fn command(&mut self, robot: usize, input: &mut Input<'_>) -> Option<()> {
        let (now, travel) = (self.bed.now, &mut Euclidean);
        let id: RobotId = NODES[robot].robot();
        match input.byte()? % 10 {
            0 => drop(self.bed.node(0).turn(now, travel).pause(task(input)?, true)),
            1 => drop(self.bed.node(0).turn(now, travel).pause(task(input)?, false)),
            2 => drop(self.bed.node(0).turn(now, travel).reopen(task(input)?)),
            3 => drop(
                self.bed
                    .node(0)
                    .turn(now, travel)
                    .drain(id, input.value::<Option<Drain>>()?),
            ),
            4 => self
                .bed
                .node(0)
                .set_strategy(now, input.value::<Strategy>()?, travel),
            5 => self.bed.node(0).link_down(now, NODES[robot], travel),
            6 => self.bed.node(robot).link_down(now, NODES[0], travel),
            7 => drop(
                self.bed
                    .node(robot)
                    .moved(Pose::new(Place::at(input.byte()?.into(), 0.0), 0.0)),
            ),
            8 => {
                self.boot += 1;
                self.bed.nodes.insert(robot, node(robot, self.boot));
            }
            _ => {
                self.boot += 1;
                let memory: Vec<Vec<u8>> = self.bed.node(0).memory().collect();
                let next = node(0, self.boot).with_memory(memory);
                self.bed
                    .nodes
                    .insert(0, next.expect("what it remembers can be read"));
            }
        }
        Some(())
    }

    fn check_limits(&self) {
        for node in self.bed.nodes.values() {
            assert!(node.records().count() <= TASKS);
            assert!(node.members().count() <= ROBOTS);
        }
    }
}

fn task(input: &mut Input<'_>) -> Option<TaskId> {
    Some(TaskId::from_u128(input.byte()?.into()))
}

fuzz_target!(|bytes: &[u8]| {
    let (mut fleet, mut input) = (Fleet::new(), Input::new(bytes, &IDS));
    while fleet.step(&mut input).is_some() {}
});

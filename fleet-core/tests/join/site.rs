//! Processes over a network without faults but those that a test asks for. Two of them may have one name.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use fleet_core::ledger::Phase;
use fleet_core::message::KINDS;
use fleet_core::output::Outside;
use fleet_core::travel::Euclidean;
use fleet_core::{
    Config, Event, Node, NodeId, Output, Place, Report, Robot, RobotId, RobotSpec, Stop, Task, TaskId,
    TaskSpec, Time, wire,
};

use crate::testbed::{Frame, Script, Testbed};

pub(crate) const CHIEF: NodeId = NodeId::from_u128(1000);

/// A process is known by its place: its number in the order of starting.
pub(crate) type Site = Testbed<Processes>;

#[derive(Default)]
pub(crate) struct Processes {
    started: usize,
    /// The nodes of killed processes, as they were at their end.
    killed: BTreeMap<usize, Node>,
    /// Nothing gets through to these, or from them.
    cut: BTreeSet<usize>,
    at_work: BTreeMap<usize, TaskId>,
    /// Pairs of processes between which nothing gets through.
    parted: Vec<[usize; 2]>,
    /// The last frame of each kind that each process has sent.
    last: BTreeMap<(usize, &'static str), Vec<u8>>,
    pub(crate) told: Vec<(usize, Event)>,
    /// Moments at which a process began a task that another one was at.
    pub(crate) doubles: Vec<(Time, TaskId)>,
}

pub(crate) fn config(witnesses: u128) -> Config {
    let mut config = Config::new(CHIEF);
    config.witnesses = (0..witnesses).map(|k| NodeId::from_u128(1000 + k)).collect();
    config
}

pub(crate) fn robot(k: u128, x: f64) -> Robot {
    Robot::new(RobotSpec::new(RobotId::from_u128(k), Place::at(x, 0.0))).unwrap()
}

pub(crate) fn task_id(k: u128) -> TaskId {
    TaskId::from_u128(k)
}

fn kind(frame: &[u8]) -> Option<&'static str> {
    const SHORT_INTRODUCTION: u8 = 84;
    let is_short = frame.get(8) == Some(&SHORT_INTRODUCTION);
    wire::kind(frame)
        .map(|kind| KINDS[kind])
        .or(is_short.then_some("introduction"))
}

impl Script for Processes {
    type Key = usize;

    fn observe(site: &mut Site, place: usize, output: &Output) {
        let (now, all) = (site.now, &mut site.script);
        match output {
            Output::Send(outgoing) => {
                if let Some(kind) = kind(&outgoing.frame) {
                    all.last.insert((place, kind), outgoing.frame.to_vec());
                }
            }
            Output::Event(event) => {
                if matches!(event, Event::Start { .. } | Event::Stop { .. }) {
                    all.at_work.remove(&place);
                }
                if let Event::Start { task, .. } = event {
                    if all.at_work.values().any(|other| *other == task.id()) {
                        all.doubles.push((now, task.id()));
                    }
                    all.at_work.insert(place, task.id());
                }
                all.told.push((place, event.clone()));
            }
            _ => {}
        }
    }

    fn carry(&mut self, Frame { from, to, bytes }: Frame<usize>) -> Option<Arc<[u8]>> {
        let is_cut = self.cut.contains(&from) || self.cut.contains(&to) || self.parted.contains(&[from, to]);
        (!is_cut).then_some(bytes)
    }
}

impl Site {
    pub(crate) fn new() -> Self {
        Testbed::empty(Time::from_secs(100), Processes::default())
    }

    /// Starts a process; its place.
    pub(crate) fn start(&mut self, node: Node) -> usize {
        let place = self.started;
        self.started += 1;
        self.nodes.insert(place, node);
        place
    }

    /// Starts the witnesses of `config`, which have never worked before, and robots at 0, 10, 20 ... metres.
    pub(crate) fn of(config: &Config, robots: u128) -> Self {
        let mut site = Site::new();
        for (k, id) in config.witnesses.iter().enumerate() {
            let node = Node::coordinator(config.clone(), *id, 1).unwrap();
            site.start(node.joining(900 + k as u64));
        }
        if config.witnesses.len() > 1 {
            site.run(config.suspicion.as_secs_f64()); // they listen for robots that remember a fleet
        }
        site.run(config.lease.guard().as_secs_f64() + 3.0); // they cannot know that they are new
        for k in 1..=robots {
            let node = Node::robot(config.clone(), robot(k, 10.0 * (k - 1) as f64), 1).unwrap();
            site.start(node.joining(k as u64));
        }
        site.run(5.0);
        site
    }

    pub(crate) fn kill(&mut self, place: usize) {
        self.script.killed.extend(self.nodes.remove_entry(&place));
        self.at_work.remove(&place);
    }

    /// The node of a process, also if that was killed.
    pub(crate) fn last_node(&mut self, place: usize) -> &mut Node {
        let killed = self.script.killed.get_mut(&place);
        killed.or(self.nodes.get_mut(&place)).unwrap()
    }

    pub(crate) fn cut(&mut self, place: usize, cut: bool) {
        if cut {
            self.cut.insert(place);
        } else {
            self.cut.remove(&place);
        }
    }

    pub(crate) fn cut_between(&mut self, one: usize, other: usize) {
        self.parted.extend([[one, other], [other, one]]);
    }

    /// Ends all cuts between two processes.
    pub(crate) fn join_all(&mut self) {
        self.parted.clear();
    }

    /// Whether the others have let it in.
    pub(crate) fn is_inside(&self, place: usize) -> bool {
        self.nodes[&place].takes_part()
    }

    pub(crate) fn is_ready(&self, place: usize) -> bool {
        self.nodes[&place].is_ready()
    }

    pub(crate) fn last_frame(&self, place: usize, kind: &'static str) -> Vec<u8> {
        self.last[&(place, kind)].clone()
    }

    pub(crate) fn at_work(&self, place: usize) -> Option<TaskId> {
        self.at_work.get(&place).copied()
    }

    /// Submits a task of this many seconds of work at `x` metres.
    pub(crate) fn submit(&mut self, at: usize, k: u128, x: f64, seconds: u64) {
        let stop = Stop::at(Place::at(x, 0.0)).lasting(Duration::from_secs(seconds));
        let task = Task::new(TaskSpec::new(task_id(k), vec![stop])).unwrap();
        let now = self.now;
        self.node(at).turn(now, &mut Euclidean).submit(task).unwrap();
        self.settle();
    }

    pub(crate) fn phase(&self, at: usize, k: u128) -> Option<Phase> {
        let record = self.nodes[&at].record(task_id(k))?;
        Some(record.state.phase.clone())
    }

    /// A robot finishes the task that it is at.
    pub(crate) fn finish(&mut self, place: usize) {
        let (now, task) = (self.now, self.at_work.remove(&place).unwrap());
        for report in [Report::Begun, Report::StopDone] {
            self.node(place)
                .report(now, task, report, &mut Euclidean)
                .unwrap();
        }
        self.settle();
    }

    pub(crate) fn run(&mut self, seconds: f64) {
        let end = self.now + Duration::from_secs_f64(seconds);
        self.settle();
        while let Some(next) = self.next().filter(|next| *next <= end) {
            self.now = self.now.max(next);
            self.wake();
        }
        self.now = end;
    }

    /// Lets time pass until `done`; how long it took.
    #[track_caller]
    pub(crate) fn wait(&mut self, seconds: f64, done: impl Fn(&Site) -> bool) -> f64 {
        let start = self.now;
        while !done(self) {
            let took = self.now.since(start).as_secs_f64();
            assert!(took < seconds, "not within {seconds} s; told: {:#?}", self.told);
            self.run(0.05);
        }
        self.now.since(start).as_secs_f64()
    }

    fn next(&self) -> Option<Time> {
        self.nodes.values().filter_map(Node::poll_timeout).min()
    }

    /// Why a process was kept out, each time.
    pub(crate) fn kept_out(&self, place: usize) -> Vec<Outside> {
        let told = self.told.iter().filter(|(k, _)| *k == place);
        let outside = told.filter_map(|(_, event)| match event {
            Event::KeptOut(outside) => Some(outside.clone()),
            _ => None,
        });
        outside.collect()
    }
}

//! Processes over a network without faults but those that a test asks for. Two of them may have one name.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use fleet_core::ledger::Phase;
use fleet_core::message::KINDS;
use fleet_core::output::Outside;
use fleet_core::transport::Destination;
use fleet_core::travel::Euclidean;
use fleet_core::{
    Config, Event, Node, NodeId, Output, Place, Report, Robot, RobotId, RobotSpec, Stop, Task, TaskId,
    TaskSpec, Time, wire,
};

pub(crate) const CHIEF: NodeId = NodeId::from_u128(1000);

struct Process {
    node: Node,
    up: bool,
    /// Nothing gets through to it, or from it.
    cut: bool,
    /// A program of the first version, which does not know introductions.
    old: bool,
    at_work: Option<TaskId>,
}

pub(crate) struct Site {
    pub(crate) now: Time,
    processes: Vec<Process>,
    /// Pairs of processes between which nothing gets through.
    parted: Vec<[usize; 2]>,
    queue: VecDeque<(usize, Destination, Vec<u8>)>,
    /// The last frame of each kind that each process has sent.
    last: BTreeMap<(usize, &'static str), Vec<u8>>,
    pub(crate) journals: BTreeMap<usize, Vec<Vec<u8>>>,
    pub(crate) told: Vec<(usize, Event)>,
    /// Moments at which two processes were at one task.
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

impl Site {
    pub(crate) fn new() -> Self {
        Site {
            now: Time::from_secs(100),
            processes: Vec::new(),
            parted: Vec::new(),
            queue: VecDeque::new(),
            last: BTreeMap::new(),
            journals: BTreeMap::new(),
            told: Vec::new(),
            doubles: Vec::new(),
        }
    }

    /// Starts a process; its place.
    pub(crate) fn start(&mut self, node: Node) -> usize {
        self.processes.push(Process {
            node,
            up: true,
            cut: false,
            old: false,
            at_work: None,
        });
        self.processes.len() - 1
    }

    /// Starts the witnesses of `config`, which have never worked before, and robots at 0, 10, 20 ... metres.
    pub(crate) fn of(config: &Config, robots: u128) -> Self {
        let mut site = Site::new();
        for (k, id) in config.witnesses.iter().enumerate() {
            let node = Node::coordinator(config.clone(), *id, 1).unwrap();
            site.start(node.joining(900 + k as u64));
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
        self.processes[place].up = false;
        self.processes[place].at_work = None;
    }

    pub(crate) fn cut(&mut self, place: usize, cut: bool) {
        self.processes[place].cut = cut;
    }

    pub(crate) fn cut_between(&mut self, one: usize, other: usize) {
        self.parted.extend([[one, other], [other, one]]);
    }

    /// From now on it is a program of the first version.
    pub(crate) fn is_old(&mut self, place: usize) {
        self.processes[place].old = true;
    }

    pub(crate) fn node(&mut self, place: usize) -> &mut Node {
        &mut self.processes[place].node
    }

    /// Whether the others have let it in.
    pub(crate) fn is_inside(&self, place: usize) -> bool {
        self.processes[place].node.takes_part()
    }

    pub(crate) fn is_ready(&self, place: usize) -> bool {
        self.processes[place].node.is_ready()
    }

    pub(crate) fn last_frame(&self, place: usize, kind: &'static str) -> Vec<u8> {
        self.last[&(place, kind)].clone()
    }

    pub(crate) fn at_work(&self, place: usize) -> Option<TaskId> {
        self.processes[place].at_work
    }

    /// Submits a task of this many seconds of work at `x` metres.
    pub(crate) fn submit(&mut self, at: usize, k: u128, x: f64, seconds: u64) {
        let stop = Stop::at(Place::at(x, 0.0)).lasting(Duration::from_secs(seconds));
        let task = Task::new(TaskSpec::new(task_id(k), vec![stop])).unwrap();
        let now = self.now;
        self.node(at).submit(now, task, &mut Euclidean).unwrap();
        self.settle();
    }

    pub(crate) fn phase(&self, at: usize, k: u128) -> Option<Phase> {
        let record = self.processes[at].node.record(task_id(k))?;
        Some(record.state.phase.clone())
    }

    /// A robot finishes the task that it is at.
    pub(crate) fn finish(&mut self, place: usize) {
        let (now, task) = (self.now, self.processes[place].at_work.take().unwrap());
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
            for k in 0..self.processes.len() {
                let (now, process) = (self.now, &mut self.processes[k]);
                if process.up && process.node.poll_timeout().is_some_and(|at| at <= now) {
                    process.node.handle_timeout(now, &mut Euclidean);
                }
            }
            self.settle();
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
        let up = self.processes.iter().filter(|process| process.up);
        up.filter_map(|process| process.node.poll_timeout()).min()
    }

    fn settle(&mut self) {
        loop {
            (0..self.processes.len()).for_each(|k| self.collect(k));
            let Some((from, to, frame)) = self.queue.pop_front() else {
                return;
            };
            if let Some(kind) = wire::kind(&frame) {
                self.last.insert((from, KINDS[kind]), frame.clone());
            }
            for k in 0..self.processes.len() {
                if self.hears(from, k, to, &frame) {
                    let (id, now) = (self.processes[from].node.id(), self.now);
                    let node = &mut self.processes[k].node;
                    node.handle_frame(now, id, &frame, &mut Euclidean);
                    self.collect(k);
                }
            }
        }
    }

    fn hears(&self, from: usize, k: usize, to: Destination, frame: &[u8]) -> bool {
        let (sender, process) = (&self.processes[from], &self.processes[k]);
        let is_meant = match to {
            Destination::Node(node) => process.node.id() == node,
            Destination::Robots => process.node.body().is_some(),
            _ => true,
        };
        let kind = wire::kind(frame).map(|kind| KINDS[kind]);
        let unknown = process.old && matches!(kind, Some("introduction" | "recall"));
        let linked = process.up && !process.cut && !sender.cut && !self.parted.contains(&[from, k]);
        // A transport does not give a node what is from its own name.
        is_meant && linked && !unknown && process.node.id() != sender.node.id()
    }

    fn collect(&mut self, k: usize) {
        if !self.processes[k].up {
            return;
        }
        while let Some(output) = self.processes[k].node.poll_output() {
            match output {
                Output::Store(entry) => self.journals.entry(k).or_default().push(entry.encode()),
                Output::Send(outgoing) => self.queue.push_back((k, outgoing.to, outgoing.frame.to_vec())),
                Output::Event(event) => {
                    match &event {
                        Event::Start { task, .. } => self.processes[k].at_work = Some(task.id()),
                        Event::Stop { .. } => self.processes[k].at_work = None,
                        _ => {}
                    }
                    self.told.push((k, event));
                }
                _ => {}
            }
        }
        let mut at_work: Vec<TaskId> = self.processes.iter().filter_map(|one| one.at_work).collect();
        at_work.sort();
        for pair in at_work.windows(2) {
            if pair[0] == pair[1] {
                self.doubles.push((self.now, pair[0]));
            }
        }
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

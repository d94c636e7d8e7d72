//! Real nodes with journals on a network without delay, and simulated fleets of the same shape.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use fleet_core::orders::{Command, Order, Progress, Rights, Stage};
use fleet_core::sim::{Arrivals, Happening, Observer, Setup};
use fleet_core::transport::{Destination, Outgoing};
use fleet_core::{
    Assurance, Config, Euclidean, Event, Node, NodeId, Output, Phase, Place, Report, Robot, RobotId,
};
use fleet_core::{RobotSpec, Stop, Strategy, Succession, Task, TaskId, TaskSpec, Time};

const TICK: Duration = Duration::from_millis(50);
/// The number of an observer.
pub(super) const LAPTOP: u128 = 100;

pub(super) const fn id(k: u128) -> NodeId {
    NodeId::from_u128(k)
}

pub(super) fn place(k: u128) -> Place {
    Place::at((k * 7 % 41) as f64, (k * 11 % 37) as f64)
}

pub(super) fn robot(k: u128) -> Robot {
    Robot::new(RobotSpec::new(RobotId::from_u128(k), place(k))).unwrap()
}

pub(super) fn task_at(k: u128, at: Place, assurance: Assurance) -> Task {
    let mut spec = TaskSpec::new(
        TaskId::from_u128(k),
        vec![Stop::at(at).lasting(Duration::from_secs(5))],
    );
    spec.assurance = assurance;
    Task::new(spec).unwrap()
}

pub(super) fn task(k: u128) -> Task {
    task_at(k, place(k), Assurance::Exclusive)
}

pub(super) fn submit(task: Task) -> Order {
    Order::new(task.id().uuid().as_u64_pair().1, Command::Submit(vec![task]))
}

/// The first three robots are the first witnesses.
pub(super) fn config() -> Config {
    let mut config = Config::new(id(1));
    (config.witnesses, config.strategy) = ([1, 2, 3].map(id).into(), Strategy::Distributed);
    config
}

pub(super) fn setup(config: Config, robots: u128, tasks: impl Iterator<Item = (u64, Task)>) -> Setup {
    let tasks = tasks.map(|(at, task)| (Duration::from_secs(at), task));
    let robots = (1..=robots).map(robot).collect();
    Setup::new(
        config,
        Box::new(Euclidean),
        robots,
        Arrivals::Timed(tasks.collect()),
    )
}

/// What a simulation has shown.
#[derive(Default)]
pub(super) struct Seen {
    pub(super) done: BTreeSet<TaskId>,
    pub(super) events: Vec<(NodeId, Event)>,
    pub(super) bytes: usize,
    pub(super) longest: usize,
}

impl Seen {
    pub(super) fn count(&self, is_meant: impl Fn(&Event) -> bool) -> usize {
        self.events.iter().filter(|(_, event)| is_meant(event)).count()
    }
}

impl Observer for Seen {
    fn observe(&mut self, _: Time, happening: &Happening<'_>) {
        match happening {
            Happening::Sent { frame, .. } => {
                (self.bytes, self.longest) = (self.bytes + frame.len(), self.longest.max(frame.len()));
            }
            Happening::Event {
                event: Event::Task { task, phase, .. },
                ..
            } => {
                self.done.extend((*phase == Phase::Done).then_some(task));
            }
            Happening::Event { node, event } => self.events.push((*node, (*event).clone())),
            _ => {}
        }
    }
}

/// Tells two observers.
pub(super) struct Both<T>(pub(super) Seen, pub(super) T);

impl<T: Observer> Observer for Both<T> {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        self.0.observe(now, happening);
        self.1.observe(now, happening);
    }
}

/// Robots do each task a second after its start, wherever it is.
pub(super) struct Fleet {
    pub(super) now: Time,
    pub(super) config: Config,
    pub(super) succession: Option<Succession>,
    pub(super) requires_founding: bool,
    pub(super) rights: Rights,
    pub(super) asks: bool,
    pub(super) is_linked: Box<dyn Fn(u128, u128) -> bool>,
    /// What the robots say of their work.
    pub(super) result: String,
    pub(super) events: Vec<(u128, Event)>,
    pub(super) sent: Vec<(u128, Outgoing)>,
    nodes: BTreeMap<u128, Node>,
    /// The restart count and the entries of each node.
    pub(super) journals: BTreeMap<u128, (u32, Vec<Vec<u8>>)>,
    work: BTreeMap<u128, (TaskId, Time)>,
}

impl Fleet {
    pub(super) fn new() -> Self {
        Fleet {
            now: Time::ZERO,
            config: config(),
            succession: Some(Succession::default()),
            requires_founding: false,
            rights: Rights::all(),
            asks: true,
            is_linked: Box::new(|_, _| true),
            result: "clean".into(),
            events: Vec::new(),
            sent: Vec::new(),
            nodes: BTreeMap::new(),
            journals: BTreeMap::new(),
            work: BTreeMap::new(),
        }
    }

    /// Starts this many robots, and lets them find each other.
    pub(super) fn with_robots(mut self, robots: u128) -> Self {
        (1..=robots).for_each(|k| self.start(k));
        self.run(15);
        self
    }

    /// Starts a robot, or an observer if `k` is 100 or more, with the journal that it has.
    pub(super) fn start(&mut self, k: u128) {
        let (boot, entries) = self.journals.entry(k).or_default();
        *boot += 1;
        let node = match k {
            ..100 => Node::robot(self.config.clone(), robot(k), *boot),
            _ => Node::observer(self.config.clone(), id(k), *boot),
        };
        let mut node = node.unwrap().with_memory(entries).unwrap();
        if self.asks {
            node = node.joining((self.now.as_micros() << 16) + k as u64 * 4);
        }
        node.set_rights(self.rights.clone());
        self.succession
            .iter()
            .for_each(|rules| node.manage_witnesses(rules.clone()));
        if self.requires_founding {
            node.require_founding();
        }
        self.nodes.insert(k, node);
    }

    pub(super) fn kill(&mut self, k: u128) {
        self.nodes.remove(&k);
        self.work.remove(&k);
    }

    pub(super) fn wipe(&mut self, k: u128) {
        self.journals.remove(&k);
    }

    /// Writes the journal of `k` anew, as a driver does from time to time.
    pub(super) fn compact(&mut self, k: u128) {
        self.journals.get_mut(&k).unwrap().1 = self.nodes[&k].memory().collect();
    }

    pub(super) fn node(&mut self, k: u128) -> &mut Node {
        self.nodes.get_mut(&k).unwrap()
    }

    pub(super) fn witnesses(&self, k: u128) -> Vec<u128> {
        let quorum = self.nodes[&k].config().quorum();
        quorum.all().iter().map(|node| node.uuid().as_u128()).collect()
    }

    /// By the last order that its body has got.
    pub(super) fn is_halted(&self, k: u128) -> bool {
        let mut own = self.events.iter().rev().filter(|(at, _)| *at == k);
        let last = own.find(|(_, event)| matches!(event, Event::Halted | Event::Resumed));
        last.is_some_and(|(_, event)| *event == Event::Halted)
    }

    pub(super) fn run(&mut self, seconds: u64) {
        let until = self.now + Duration::from_secs(seconds);
        while self.now < until {
            self.tick();
        }
    }

    /// Repeats a call at `k` until it has an answer, for a minute at most.
    pub(super) fn ask<R>(
        &mut self,
        k: u128,
        mut call: impl FnMut(&mut Node, Time) -> Option<R>,
    ) -> Option<R> {
        (0..1_200).find_map(|_| {
            self.tick();
            call(self.nodes.get_mut(&k).unwrap(), self.now)
        })
    }

    pub(super) fn order(&mut self, k: u128, order: &Order) -> Progress {
        let done = |node: &mut Node, now| {
            Some(node.send_order(now, order, &mut Euclidean)).filter(|it| it.stage == Stage::Done)
        };
        self.ask(k, done).expect("the order has an outcome")
    }

    /// Lets `k` submit the task with this number, and waits for its end.
    pub(super) fn does_task(&mut self, k: u128, number: u128) -> bool {
        self.order(k, &submit(task(number)));
        let end = self.ask(k, |node, now| {
            node.ask_end(now, TaskId::from_u128(number), &mut Euclidean)
                .unwrap()
        });
        end.is_some_and(|end| end.phase == Phase::Done)
    }

    pub(super) fn tick(&mut self) {
        self.now = self.now + TICK;
        let (now, mut frames) = (self.now, VecDeque::new());
        for k in Vec::from_iter(self.nodes.keys().copied()) {
            let node = self.nodes.get_mut(&k).unwrap();
            if let Some((task, _)) = self.work.get(&k).copied().filter(|(_, at)| *at <= now) {
                self.work.remove(&k);
                let done = Report::StopDoneWith(self.result.clone());
                for report in [Report::Begun, done] {
                    let _ = node.report(now, task, report, &mut Euclidean);
                }
            }
            if node.poll_timeout().is_some_and(|at| at <= now) {
                node.handle_timeout(now, &mut Euclidean);
            }
            self.perform(k, &mut frames);
        }
        while let Some((from, outgoing)) = frames.pop_front() {
            let gets = |to: &u128| match outgoing.to {
                Destination::Node(node) => node == id(*to),
                Destination::Robots => *to < 100,
                _ => true,
            };
            let linked = self
                .nodes
                .keys()
                .copied()
                .filter(|to| *to != from && (self.is_linked)(from, *to));
            for to in Vec::from_iter(linked.filter(gets)) {
                self.node(to)
                    .handle_frame(now, id(from), &outgoing.frame, &mut Euclidean);
                self.perform(to, &mut frames);
            }
            self.sent.push((from, outgoing));
        }
    }

    fn perform(&mut self, k: u128, frames: &mut VecDeque<(u128, Outgoing)>) {
        while let Some(output) = self.node(k).poll_output() {
            match output {
                Output::Store(entry) => self.journals.get_mut(&k).unwrap().1.push(entry.encode()),
                Output::Send(outgoing) => frames.push_back((k, outgoing)),
                Output::Event(event) => {
                    if let Event::Start { task, .. } = &event {
                        self.work
                            .insert(k, (task.id(), self.now + Duration::from_secs(1)));
                    }
                    self.events.push((k, event));
                }
                _ => {}
            }
        }
    }
}

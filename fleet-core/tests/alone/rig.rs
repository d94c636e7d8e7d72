//! Real nodes with journals on a network without delay, and simulated fleets of the same shape.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use fleet_core::orders::{Command, Order, Progress, Rights, Stage};
use fleet_core::sim::{Arrivals, Happening, Observer, Setup};
use fleet_core::transport::Outgoing;
use fleet_core::{
    Assurance, Config, Euclidean, Event, Node, NodeId, Output, Phase, Place, Report, Robot, RobotId,
};
use fleet_core::{RobotSpec, Stop, Strategy, Succession, Task, TaskId, TaskSpec, Time};

use crate::testbed::{Frame, Script, Testbed};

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
pub(super) type Fleet = Testbed<Rig>;

/// The restart count and the journal of a node.
pub(super) type Folder = (u32, Vec<Vec<u8>>);

pub(super) struct Rig {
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
    boots: BTreeMap<u128, u32>,
    work: BTreeMap<u128, (TaskId, Time)>,
}

impl Script for Rig {
    type Key = u128;

    fn observe(fleet: &mut Fleet, k: u128, output: &Output) {
        match output {
            Output::Send(outgoing) => fleet.sent.push((k, outgoing.clone())),
            Output::Event(event) => {
                if let Event::Start { task, .. } = event {
                    let end = fleet.now + Duration::from_secs(1);
                    fleet.work.insert(k, (task.id(), end));
                }
                fleet.events.push((k, event.clone()));
            }
            _ => {}
        }
    }

    fn carry(&mut self, frame: Frame<u128>) -> Option<Arc<[u8]>> {
        (self.is_linked)(frame.from, frame.to).then_some(frame.bytes)
    }
}

impl Fleet {
    pub(super) fn new() -> Self {
        let rig = Rig {
            config: config(),
            succession: Some(Succession::default()),
            requires_founding: false,
            rights: Rights::all(),
            asks: true,
            is_linked: Box::new(|_, _| true),
            result: "clean".into(),
            events: Vec::new(),
            sent: Vec::new(),
            boots: BTreeMap::new(),
            work: BTreeMap::new(),
        };
        Testbed::empty(Time::ZERO, rig)
    }

    /// Starts this many robots, and lets them find each other.
    pub(super) fn with_robots(mut self, robots: u128) -> Self {
        (1..=robots).for_each(|k| self.start(k));
        self.run(self.config.suspicion.as_secs() + 15);
        self
    }

    /// Starts a robot, or an observer if `k` is 100 or more, with the journal that it has.
    pub(super) fn start(&mut self, k: u128) {
        let boot = *self.boots.entry(k).and_modify(|boot| *boot += 1).or_insert(1);
        let node = match k {
            ..100 => Node::robot(self.config.clone(), robot(k), boot),
            _ => Node::observer(self.config.clone(), id(k), boot),
        };
        let mut node = node
            .unwrap()
            .with_memory(self.journals.entry(k).or_default())
            .unwrap();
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
        self.boots.remove(&k);
        self.journals.remove(&k);
    }

    pub(super) fn folder(&self, k: u128) -> Folder {
        (self.boots[&k], self.journals[&k].clone())
    }

    pub(super) fn set_folder(&mut self, k: u128, (boot, journal): Folder) {
        self.boots.insert(k, boot);
        self.journals.insert(k, journal);
    }

    /// Writes the journal of `k` anew, as a driver does from time to time.
    pub(super) fn compact(&mut self, k: u128) {
        self.journals.insert(k, self.nodes[&k].memory().collect());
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
        self.script.work.retain(|k, (task, end)| {
            if *end <= self.now {
                let node = self.nodes.get_mut(k).unwrap();
                for report in [Report::Begun, Report::StopDoneWith(self.script.result.clone())] {
                    let _ = node.report(self.now, *task, report, &mut Euclidean);
                }
            }
            *end > self.now
        });
        self.wake();
    }
}

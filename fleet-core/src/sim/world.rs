//! A simulated fleet: its nodes, network and bodies, and what observers see of them.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use super::agenda::Agenda;
use super::clock::Clock;
use super::happening::{Happening, Observer};
use super::human_error::HumanErrors;
use super::mishap::{Command, Mishap, Trouble, Wish};
use super::network::{Faults, Network, Partition, Topology};
use super::operator::Operator;
use super::piloted::Piloted;
use super::setup::{Arrivals, Breakdown, Setup, SetupError};
use super::slot::Slot;
use super::submissions::Client;
use crate::config::Config;
use crate::ids::{NodeId, RobotId, TaskId};
use crate::invalid::Invalid;
use crate::ledger::TaskRecord;
use crate::node::Node;
use crate::place::Place;
use crate::sorted::{Sort, SortedMap, SortedSet};
use crate::task::Task;
use crate::time::Time;
use crate::travel::Travel;

/// Something that is to happen.
#[derive(Debug)]
pub(super) enum SimEvent {
    /// A node's timeout, if it is still the one that was asked for.
    Wake(usize),
    /// A node has done the work that it was busy with.
    Computed(usize),
    /// A frame arrives.
    Frame {
        from: NodeId,
        to: usize,
        frame: Arc<[u8]>,
    },
    /// A body's milestone, if it is still at that turn.
    Body { robot: usize, turn: u64 },
    /// A robot with hardware makes its next step.
    Tick(usize),
    /// The next task is submitted.
    Submit,
    /// A task that was not acknowledged is submitted again.
    SubmitAgain(TaskId),
    /// People order something.
    Command(Wish),
    /// People look whether what they ordered holds.
    LookAgain(Wish),
    /// People change the settings, or look whether their change has taken effect.
    Settings,
    /// A robot of another fleet needs a resource.
    Watched(super::resources::Sighting),
    /// People halt a robot (`true`), or see to it that it goes on.
    Halt(RobotId, bool),
    /// A person comes by, and again after this time.
    Visit(std::time::Duration),
    /// A person looks for robots that are down for this long, and takes them off the floor.
    ClearFloor(std::time::Duration),
    /// A pallet or a person comes, goes or moves.
    Blockers,
    /// The safety check of a body begins to fail, or passes again.
    Safety { robot: usize, fails: bool },
    /// Something happens to a node.
    Trouble { slot: usize, what: Trouble },
    /// A node is up again.
    Restart { slot: usize, memory: bool },
    /// A process that stood still goes on.
    Resume { slot: usize, what: Trouble },
    /// A partition begins or heals.
    Partition { number: usize, begins: bool },
    /// People do something to a node.
    Incident(usize),
    /// One of two processes of one name is stopped.
    EndTwin(usize),
    /// A person trusts the copies from which all witnesses have started.
    TrustCopies,
    /// A person looks for data folders that are of another fleet.
    TendFolders,
    /// In a storm: people write a document, and perhaps something befalls a witness.
    Succession,
}

/// What a robot has done since the start, and its state now.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct RobotTotals {
    /// The robot.
    pub robot: RobotId,
    /// Metres that the robot has driven.
    pub metres: f64,
    /// Charge of the battery, from 0 to 1; `None` without a battery.
    pub charge: Option<f64>,
    /// Whether the robot is up. It is not after a crash, or if its battery is empty.
    pub up: bool,
}

/// A running simulation.
///
/// # Example
/// ```
/// use fleet_core::sim::{Arrivals, Fingerprint, Setup, Sim};
/// use fleet_core::travel::Euclidean;
/// use fleet_core::{Config, NodeId, Place, Robot, RobotId, RobotSpec, Stop, Task, TaskId, TaskSpec, Time};
///
/// let run = || {
///     let robot = |k| Robot::new(RobotSpec::new(RobotId::from_u128(k), Place::at(k as f64, 0.0))).unwrap();
///     let task = |k| TaskSpec::new(TaskId::from_u128(k), vec![Stop::at(Place::at(k as f64, 5.0))]);
///     let tasks = (1..9).map(|k| (Default::default(), Task::new(task(k)).unwrap())).collect();
///     let config = Config::new(NodeId::from_u128(100));
///     let mut setup = Setup::new(config, Box::new(Euclidean), vec![robot(1), robot(2)], Arrivals::Timed(tasks));
///     setup.faults.loss = 0.2;
///     let mut sim = Sim::new(setup).unwrap();
///     let mut fingerprint = Fingerprint::new();
///     assert!(sim.run(Time::from_secs(600), &mut fingerprint));
///     fingerprint
/// };
/// assert_eq!(run(), run());
/// ```
pub struct Sim {
    pub(super) now: Time,
    pub(super) slots: Vec<Slot>,
    pub(super) index: SortedMap<NodeId, usize>,
    /// The places of the witnesses among the slots, and of the robots.
    pub(super) witnesses: Vec<usize>,
    pub(super) robots: Vec<usize>,
    pub(super) network: Network,
    /// Where nodes without a body are.
    pub(super) places: BTreeMap<NodeId, Place>,
    pub(super) agenda: Agenda<SimEvent>,
    pub(super) travel: Box<dyn Travel>,
    pub(super) config: Config,
    /// Tasks that are still to be submitted, with their times.
    pub(super) coming: VecDeque<(Time, Task)>,
    pub(super) client: Client,
    pub(super) operator: Operator,
    pub(super) tending: super::loads::Tending,
    pub(super) pool: bool,
    /// Tasks submitted and not ended.
    pub(super) live: SortedSet<TaskId>,
    pub(super) human_errors: HumanErrors,
    pub(super) floor: super::movement::Bodies,
    pub(super) succession: super::succession::State,
    pub(super) channel: Option<super::channel::Channel>,
}

impl Sim {
    /// Creates a simulation at time zero, with all nodes at their places.
    ///
    /// # Errors
    /// If a value of the setup is invalid.
    pub fn new(setup: Setup) -> Result<Self, SetupError> {
        setup.check()?;
        let mut sim = Sim {
            now: Time::ZERO,
            slots: Vec::with_capacity(setup.robots.len() + 1),
            index: SortedMap::new(),
            witnesses: Vec::new(),
            robots: Vec::new(),
            network: Network::new(setup.faults, setup.topology, setup.seed)
                .with_sites(setup.sites)
                .with_spikes(setup.spikes)
                .with_lost(setup.lose),
            places: setup.places,
            agenda: Agenda::new(),
            travel: setup.travel,
            config: setup.config,
            coming: VecDeque::new(),
            client: Client::default(),
            operator: Operator::default(),
            tending: super::loads::Tending::default(),
            pool: false,
            live: SortedSet::new(),
            human_errors: HumanErrors::default(),
            floor: super::movement::Bodies::new(setup.seed),
            succession: super::succession::State::default(),
            channel: None,
        };
        let bodies: SortedSet<NodeId> = setup.robots.iter().map(|robot| robot.id().node()).collect();
        for witness in sim.config.witnesses.clone() {
            if !bodies.contains(&witness) {
                let node = Node::coordinator(sim.config.clone(), witness, 1)?;
                sim.add(node, None, &setup.clocks);
            }
        }
        for robot in setup.robots {
            let body = Piloted::new(&robot, setup.charging_time, &sim.config);
            let node = Node::robot(sim.config.clone(), robot, 1)?;
            sim.add(node, Some(body), &setup.clocks);
        }
        sim.witnesses = sim
            .config
            .witnesses
            .iter()
            .map(|witness| sim.index[witness])
            .collect();
        sim.plan_arrivals(setup.arrivals);
        for Breakdown { robot, at, repair } in setup.breakdowns {
            let what = Trouble::Crash {
                restart: repair,
                memory: false,
            };
            let slot = sim.index[&robot.node()];
            sim.agenda.enter(at, SimEvent::Trouble { slot, what });
        }
        for Mishap { node, at, what } in setup.mishaps {
            let slot = sim.index[&node];
            sim.agenda.enter(at, SimEvent::Trouble { slot, what });
        }
        for Command { at, what } in setup.commands {
            sim.agenda.enter(at, SimEvent::Command(what));
        }
        for cut in setup.partitions {
            sim.add_partition(cut);
        }
        Ok(sim)
    }

    pub(super) fn add(&mut self, node: Node, body: Option<Piloted>, clocks: &BTreeMap<NodeId, Clock>) {
        let (slot, id) = (self.slots.len(), node.id());
        self.index.insert(id, slot);
        self.network.join(id);
        if body.is_some() {
            self.robots.push(slot);
        }
        let journals = self.config.witnesses.contains(&id);
        let clock = clocks.get(&id).copied().unwrap_or_default();
        self.slots.push(Slot::new(node, body, clock, journals));
        self.agenda.enter(Time::ZERO, SimEvent::Wake(slot));
        self.plan_milestone(slot);
    }

    fn plan_arrivals(&mut self, arrivals: Arrivals) {
        match arrivals {
            Arrivals::Timed(mut tasks) => {
                tasks.order_by_key(|(after, _)| *after);
                for (after, task) in tasks {
                    self.coming.push_back((Time::ZERO + after, task));
                    self.agenda.enter(Time::ZERO + after, SimEvent::Submit);
                }
            }
            Arrivals::Pool { open, tasks } => {
                self.pool = true;
                self.coming = tasks.into_iter().map(|task| (Time::ZERO, task)).collect();
                (0..open.min(self.coming.len()))
                    .for_each(|_| self.agenda.enter(Time::ZERO, SimEvent::Submit));
            }
        }
    }

    /// Changes the faults of the network from now on, except for links between [sites](super::Sites) that have their
    /// own.
    ///
    /// # Errors
    /// If the faults are invalid. Nothing has changed then.
    pub fn set_faults(&mut self, faults: Faults) -> Result<(), Invalid> {
        faults.check()?;
        self.network.set_faults(faults);
        Ok(())
    }

    /// Adds a partition after those of the setup. It has no effect on frames that are under way.
    pub fn add_partition(&mut self, cut: Partition) {
        let edges = [(cut.from, true), (cut.until, false)];
        let number = self.network.add_partition(cut);
        for (at, begins) in edges {
            self.agenda
                .enter(at.max(self.now), SimEvent::Partition { number, begins });
        }
    }

    /// Changes which nodes are direct neighbours from now on.
    ///
    /// # Errors
    /// If the topology is invalid for these nodes. Nothing has changed then.
    pub fn set_topology(&mut self, topology: Topology) -> Result<(), Invalid> {
        topology.check(|node| self.index.contains_key(node))?;
        self.network.set_topology(topology);
        Ok(())
    }

    /// Returns the simulated time.
    pub fn now(&self) -> Time {
        self.now
    }

    /// Returns the number of tasks that are still to be submitted.
    pub fn coming(&self) -> usize {
        self.coming.len()
    }

    /// Returns the number of tasks that were submitted and have not ended.
    pub fn open(&self) -> usize {
        self.live.len()
    }

    /// Returns whether all tasks have been submitted and have ended.
    pub fn is_over(&self) -> bool {
        self.live.is_empty() && self.coming.is_empty()
    }

    /// Returns the records of all tasks, from the first witness that is up and takes part. If there is none, they come
    /// from the first witness.
    pub fn records(&self) -> impl Iterator<Item = &TaskRecord> {
        let takes_part = |slot: &Slot| slot.up && slot.node.takes_part();
        let first = self.witnesses.iter().find(|slot| takes_part(&self.slots[**slot]));
        let first = first.or(self.witnesses.first());
        first
            .into_iter()
            .flat_map(|slot| self.slots[*slot].node.records())
    }

    /// Returns the nodes that are up: first the coordinators, then the robots.
    pub fn nodes(&self) -> impl Iterator<Item = &Node> {
        self.slots.iter().filter(|slot| slot.up).map(|slot| &slot.node)
    }

    /// Returns what the clock of `node` shows now.
    pub fn clock_of(&self, node: NodeId) -> Time {
        self.index
            .get(&node)
            .map_or(self.now, |slot| self.slots[*slot].clock.show(self.now))
    }

    /// Returns the totals of each robot up to now, in the order of the setup.
    pub fn robots(&self) -> impl Iterator<Item = RobotTotals> + '_ {
        self.slots.iter().filter_map(|slot| {
            let mut body = slot.body.as_deref()?.clone();
            body.settle(self.now);
            let robot = slot.node.id().robot();
            Some(RobotTotals {
                robot,
                metres: body.metres(),
                charge: body.level(),
                up: slot.up,
            })
        })
    }

    /// Tells of something that the process in this place did, or that was done to it.
    pub(super) fn notify(&self, slot: usize, happening: &Happening<'_>, observer: &mut dyn Observer) {
        if self.slots[slot].number > 0 {
            observer.process(self.slots[slot].number);
        }
        observer.observe(self.now, happening);
    }

    /// A body has begun to do something else: tells the observer, and enters when that will end.
    pub(super) fn show(&mut self, slot: usize, observer: &mut dyn Observer) {
        let Slot { node, body, .. } = &self.slots[slot];
        let Some(body) = body else { return };
        let happening = Happening::Body {
            robot: node.id().robot(),
            pose: body.pose(),
            doing: body.doing(),
            charge: body.level().map(|level| (level * 1e6) as u32),
            route: body.route(),
        };
        self.notify(slot, &happening, observer);
        self.plan_milestone(slot);
    }

    /// Enters when the body in this place needs its next step.
    pub(super) fn plan_milestone(&mut self, robot: usize) {
        let Some(body) = &mut self.slots[robot].body else {
            return;
        };
        self.floor.see(robot, self.now, body);
        body.turn += 1;
        let (at, turn) = (body.next().max(self.now), body.turn);
        if at < Time::NEVER {
            self.agenda.enter(at, SimEvent::Body { robot, turn });
        }
    }
}

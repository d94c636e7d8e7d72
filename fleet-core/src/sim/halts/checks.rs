//! The promises H1 to H3. What people have ordered says which robots must stand, and the bodies say whether they do.

use crate::halt::HaltId;
use crate::ids::{NodeId, RobotId};
use crate::node::Node;
use crate::output::Event;
use crate::quorum::Quorum;
use crate::sim::happening::{Doing, Happening, Observer};
use crate::sim::mishap::Trouble;
use crate::sim::storm::Storm;
use crate::sim::trial::Coverage;
use crate::sim::world::Sim;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;

/// Whom an order is for. That of the site has all robots of the storm.
#[derive(Clone, Debug)]
pub(super) struct Scope {
    pub(super) is_site: bool,
    pub(super) robots: SortedSet<RobotId>,
}

/// A halt that people have given.
#[derive(Default)]
struct Given {
    name: Option<HaltId>,
    is_locked: bool,
    /// The robots for which nobody has been entitled to end it.
    robots: SortedSet<RobotId>,
    /// The robots that must know of it.
    bound: SortedSet<RobotId>,
    /// When a witness answered that a majority has it, and whether one has lost its memory since it was given.
    stored: Option<Time>,
    may_be_forgotten: bool,
    /// The witnesses that had it when a person was told that it is in force, and that have not lost their memory since.
    takers: SortedSet<NodeId>,
}

pub(super) struct Checks<'a> {
    /// By the number of the plan.
    halts: SortedMap<usize, Given>,
    /// People can read the name of a halt, and end it, before the one who gave it has an answer.
    ended: SortedSet<HaltId>,
    /// When each node last restarted.
    starts: SortedMap<NodeId, Time>,
    quorum: Quorum,
    pub(super) coverage: Coverage,
    observer: &'a mut dyn Observer,
}

impl<'a> Checks<'a> {
    pub(super) fn new(storm: &Storm, observer: &'a mut dyn Observer) -> Self {
        Checks {
            halts: SortedMap::new(),
            ended: SortedSet::new(),
            starts: SortedMap::new(),
            quorum: storm.config.quorum(),
            coverage: Coverage::default(),
            observer,
        }
    }

    pub(super) fn note_halt(&mut self, plan: usize, scope: &Scope, is_locked: bool) {
        let given = Given {
            is_locked,
            robots: scope.robots.clone(),
            ..Given::default()
        };
        self.halts.insert(plan, given);
    }

    pub(super) fn note_given(&mut self, plan: usize, name: HaltId, stored: Option<Time>) {
        if self.ended.contains(&name) {
            self.halts.remove(&plan);
        }
        if let Some(halt) = self.halts.get_mut(&plan) {
            (halt.name, halt.stored) = (Some(name), halt.stored.or(stored));
            self.coverage
                .count("halt: stored by a majority", stored.is_some().into());
        }
    }

    /// A person is told that a halt is in force, although no majority has it yet.
    pub(super) fn note_taken(&mut self, plan: usize, sim: &Sim) {
        let Some(halt) = self.halts.get_mut(&plan) else {
            return;
        };
        let witnesses = sim.nodes().filter(|node| node.config().is_witness(node.id()));
        let takers = witnesses.filter(|node| node.halts().iter().any(|known| Some(known.id()) == halt.name));
        halt.takers.extend(takers.map(Node::id));
    }

    /// An order may release these robots from the halts that are there now, and not locked.
    pub(super) fn allow(&mut self, scope: &Scope) {
        for halt in self.halts.values_mut().filter(|halt| !halt.is_locked) {
            halt.robots.retain(|robot| !scope.robots.contains(robot));
        }
    }

    pub(super) fn allow_by_name(&mut self, name: HaltId) {
        self.ended.insert(name);
        self.halts.retain(|_, halt| halt.name != Some(name));
    }

    /// A halt binds a robot that it has reached, whatever the robot is told afterwards.
    pub(super) fn note_holders(&mut self, sim: &Sim) {
        for node in sim.nodes().filter(|node| node.is_halted()) {
            let (robot, known) = (node.id().robot(), node.halts());
            for halt in self.halts.values_mut() {
                if known
                    .iter()
                    .any(|known| Some(known.id()) == halt.name && known.covers(robot))
                {
                    halt.bound.insert(robot);
                }
            }
        }
    }

    pub(super) fn look(&self, sim: &Sim) -> Result<(), (&'static str, String)> {
        for slot in &sim.slots {
            let robot = slot.node.id().robot();
            let acts = slot
                .body
                .as_ref()
                .is_some_and(|body| body.is_driving() || matches!(body.doing(), Doing::Working(_)));
            let binds = |halt: &&Given| halt.bound.contains(&robot) && halt.robots.contains(&robot);
            if acts && let Some(name) = self.halts.values().find(binds).and_then(|halt| halt.name) {
                return Err((
                    "H1",
                    format!("{robot:?} drives or works, although {name} covers it"),
                ));
            }
        }
        Ok(())
    }

    /// In the calm, each robot has each halt that a majority has stored, or that a witness has taken which still runs.
    pub(super) fn all_are_halted(&self, sim: &Sim) -> Result<(), (&'static str, String)> {
        // The only witness has nobody to get a halt back from.
        let is_kept =
            |halt: &&Given| halt.stored.is_some() && !(halt.may_be_forgotten && self.quorum.all().len() == 1);
        let is_taken = |halt: &&Given| sim.nodes().any(|node| halt.takers.contains(&node.id()));
        for halt in self.halts.values().filter(|halt| is_kept(halt) || is_taken(halt)) {
            let mut covered = sim
                .nodes()
                .filter(|node| halt.robots.contains(&node.id().robot()));
            if let Some((free, name)) = covered.find(|node| !node.is_halted()).zip(halt.name) {
                return Err((
                    if halt.stored.is_some() { "H2" } else { "H3" },
                    format!("{:?} is free, although nobody has ended {name} for it", free.id()),
                ));
            }
        }
        Ok(())
    }

    fn note_start(&mut self, now: Time, node: NodeId, has_memory: bool) {
        self.starts.insert(node, now);
        for halt in self.halts.values_mut() {
            if !has_memory {
                halt.bound.remove(&node.robot());
                halt.takers.remove(&node);
                halt.may_be_forgotten |= self.quorum.all().contains(&node);
            } else if halt.bound.contains(&node.robot()) && halt.robots.contains(&node.robot()) {
                self.coverage.count("robot: restarted under a halt", 1);
            }
        }
    }

    /// A majority of the witnesses has let `node` in.
    fn note_join(&mut self, node: NodeId) {
        let start = self.starts.get(&node).copied().unwrap_or(Time::ZERO);
        for halt in self
            .halts
            .values_mut()
            .filter(|halt| !halt.may_be_forgotten && halt.robots.contains(&node.robot()))
        {
            if halt.stored.is_some_and(|stored| stored < start) && halt.bound.insert(node.robot()) {
                self.coverage.count("robot: joined under a halt", 1);
            }
        }
    }
}

impl Observer for Checks<'_> {
    fn observe(&mut self, now: Time, happening: &Happening<'_>) {
        match happening {
            Happening::Trouble {
                node,
                what: Trouble::Crash { memory, .. },
                begins: false,
            } => self.note_start(now, *node, *memory),
            Happening::Event {
                node,
                event: Event::Joined { heard, .. },
            } if self.quorum.is_majority(|witness| heard.contains(&witness)) => self.note_join(*node),
            Happening::Event {
                event: Event::Witnesses(edition),
                ..
            } if edition.number() > self.quorum.edition() => self.quorum = edition.quorum(),
            _ => {}
        }
        self.observer.observe(now, happening);
    }
}

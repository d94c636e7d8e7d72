//! The settings of a node, and the bounds on what it keeps and does.

use alloc::string::ToString;
use alloc::vec::Vec;
use core::time::Duration;

use ordered_float::OrderedFloat;
use serde::{Deserialize, Serialize};

use crate::ability::Abilities;
use crate::allocate::Rule;
use crate::bandwidth::Bandwidth;
use crate::edition::Edition;
use crate::ids::NodeId;
use crate::invalid::{Invalid, Problem, at_most, in_range, refuse};
use crate::ledger::{LeaseTerms, Rules};
use crate::limits;
use crate::objective::Objective;
use crate::place::Place;
use crate::quorum::Quorum;
use crate::regime::Strategy;
use crate::sorted::SortedSet;
use crate::urgency::Scheme;

/// The settings of a node. Start from [`Config::new`] and change the fields that differ.
///
/// All nodes of a fleet need the same settings. Only [`stopping`](Self::stopping), [`degrade`](Self::degrade),
/// [`restore`](Self::restore), [`bandwidth`](Self::bandwidth) and [`limits`](Self::limits) may differ from
/// node to node.
///
/// A settings file needs only `witnesses` and the fields that differ from the defaults. A time has the
/// fields `secs` and `nanos`. Here is such a file, as JSON:
///
/// ```
/// use fleet_core::{Config, NodeId};
///
/// let file = r#"{
///     "witnesses": ["00000000-0000-0000-0000-000000000064"],
///     "attempts": 5,
///     "limits": { "plan": 8 }
/// }"#;
/// let config: Config = serde_json::from_str(file)?;
/// let mut same = Config::new(NodeId::from_u128(100));
/// (same.attempts, same.limits.plan) = (5, 8);
/// assert_eq!(config, same);
/// # Ok::<(), serde_json::Error>(())
/// ```
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default = "without_witnesses")]
pub struct Config {
    /// The nodes that store all tasks and grant leases, in the same order on every node. The first one that is up
    /// leads.
    ///
    /// Name one coordinator, three or five of them, or some of the robots.
    pub witnesses: Vec<NodeId>,
    /// The witnesses that will replace the present ones, during a [change of witnesses](crate::Node::change_witnesses).
    /// Otherwise empty, which is the default.
    pub successors: Vec<NodeId>,
    /// The number of this set of witnesses. Default: 1. Each step of a
    /// [change of witnesses](crate::Node::change_witnesses) raises it by one.
    ///
    /// Two different sets must never have the same number. So let one person or program give out the numbers.
    pub edition: u32,
    /// The strategy that the fleet starts with: which nodes decide which robot should do a task. Default:
    /// `Centralized`. [`Node::set_strategy`](crate::Node::set_strategy) changes it while the fleet works.
    pub strategy: Strategy,
    /// What the fleet minimises: the prices of a metre, a second, a joule and lateness.
    pub objective: Objective,
    /// How the urgency of a task follows from its priority, its times and its waiting time. Robots do the most urgent
    /// task first. Default: by priority and then by age, with a share of the work for lower priorities.
    pub scheme: Scheme,
    /// How the coordinator awards tasks under [`Strategy::Centralized`]. Default: by auction.
    pub scheduling: Scheduling,
    /// In an auction, which of several equally urgent tasks the coordinator awards first. Default: the one with the
    /// lowest bid.
    pub rule: Rule,
    /// The most tasks that a coordinator's plan gives to one robot, as a multiple of the fleet's average. Default:
    /// 1.75. At least 1.
    ///
    /// Tasks that a robot has begun do not count. A higher value shortens the routes, a lower one ends the work sooner.
    /// The bound holds for plans that award tasks, and for those that are only advice. The average counts the tasks that
    /// are expected soon, and is 12 at most.
    pub room: OrderedFloat<f64>,
    /// The time between two heartbeats of a robot. Default: 1 s.
    pub heartbeat: Duration,
    /// How long a robot may act without an answer from a majority of the witnesses. Default: 5 s, for clocks that are
    /// wrong by at most 0.1 %.
    ///
    /// It must be longer than [`heartbeat`](Self::heartbeat) plus [`stopping`](Self::stopping).
    pub lease: LeaseTerms,
    /// How long before the end of its lease a robot begins to stop. Default: 0.5 s.
    ///
    /// Set it to the time for a safe stop, plus the longest time between two turns of the robot's control loop.
    pub stopping: Duration,
    /// How long a witness must be silent until the other nodes take it for lost, and the next witness leads. Default: 3
    /// s. It must be longer than [`heartbeat`](Self::heartbeat).
    pub suspicion: Duration,
    /// How long a robot waits for another leader before it continues [without one](crate::Mode). Default: 3 s. The time
    /// begins when the robot has not heard the leader for [`suspicion`](Self::suspicion).
    pub degrade: Duration,
    /// How long a robot must hear a leader again before it relies on it. Default: 10 s. A silence of
    /// [`suspicion`](Self::suspicion) begins this time anew.
    pub restore: Duration,
    /// How long witnesses keep the content of a task that has ended. Default: 1 h.
    pub keep: Duration,
    /// How long witnesses remember the id of a task that has ended. Default: 24 h. At least [`keep`](Self::keep).
    ///
    /// After that, a task with the same id is a new task. So choose a time that is longer than any frame, and any
    /// repeated submission, can be late.
    pub remember: Duration,
    /// How long the coordinator collects new tasks before it announces them together. Default: 50 ms.
    pub gather: Duration,
    /// The longest time that the coordinator waits for the bids of an auction. Default: 1 s.
    pub auction: Duration,
    /// The time until a node repeats a message that needs an answer and has none. Default: 250 ms.
    pub retry: Duration,
    /// The time until the coordinator offers a task again that no robot took. Default: 5 s.
    pub reoffer: Duration,
    /// For robots that choose their tasks themselves: how long a choice must stand before the robot claims the task.
    /// Default: 300 ms.
    ///
    /// Meanwhile the robot tells its choice with each heartbeat. So another robot that can do the task for less can
    /// take it.
    pub settle: Duration,
    /// For robots that choose their tasks themselves: how long a choice must stand if the robot would do the task
    /// later. Default: 5 s.
    ///
    /// It holds for tasks behind the next [`Limits::ahead`] ones of the robot's plan. Another robot may be able to do
    /// such a task for less.
    pub commit: Duration,
    /// For robots that choose their tasks themselves: the silence after which other robots ignore a robot's choices.
    /// Default: 10 s.
    ///
    /// News of a robot also counts if other robots forward it. So choose a time longer than a message needs through the
    /// whole network. It must be longer than [`heartbeat`](Self::heartbeat).
    pub absence: Duration,
    /// How long a robot keeps a task of a team while another task of the team has no robot. Default: 30 s. Then the
    /// robot returns the task, and the coordinator offers the team again later.
    pub team_found: Duration,
    /// How long a robot waits at the first stop of its task for the other robots of the team. Default: 10 min. Then it
    /// returns the task.
    ///
    /// The other robots may have a long way, or other tasks to finish first.
    pub team_there: Duration,
    /// How many attempts at a task may fail before the task has failed. Default: 3.
    ///
    /// A robot that failed at a task does not get it again for [`reoffer`](Self::reoffer). This time doubles with each
    /// further failure, up to sixteen times `reoffer`.
    pub attempts: u32,
    /// The places where robots wait that were cut off and lost a task with [`Alone::Retreat`](crate::Alone::Retreat).
    /// Without a place, which is the default, such a robot stays where it is.
    pub refuges: Vec<Place>,
    /// The places where robots can charge. Without a place, which is the default, no robot is sent to charge.
    pub chargers: Vec<Place>,
    /// The battery level below which an idle robot goes to charge, from 0 to 1. Default: 0.25. A robot goes sooner if it
    /// needs the charge for a task, or for the way to a charger.
    ///
    /// Above it, idle robots use the chargers among the [`resources`](Self::resources) that are free. They take all tasks
    /// meanwhile, and give way to robots that need the charger.
    pub charge_below: OrderedFloat<f64>,
    /// The battery level at which a charging robot takes tasks again, from 0 to 1. Default: 0.9. At least
    /// [`charge_below`](Self::charge_below). Before that level, a robot leaves its charger only for a critical task, for
    /// a robot that cannot wait, or because the level has stopped rising.
    pub charge_to: OrderedFloat<f64>,
    /// How many bytes a second this node may send, unless it is a witness. Default: no limit.
    pub bandwidth: Bandwidth,
    /// The abilities that tasks may need. Witnesses refuse a task that needs any other. Default: `None`, which allows
    /// all abilities.
    pub abilities: Option<Abilities>,
    /// How much this node keeps, sends and does at a time.
    pub limits: Limits,
    /// The bays, doors, lifts, zones, docks and chargers that robots take turns at. None by default. With any, each
    /// robot's program must ask [`Node::next_move`](crate::Node::next_move).
    pub resources: Vec<crate::resource::Resource>,
}

/// How the coordinator awards tasks to robots under [`Strategy::Centralized`].
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Scheduling {
    /// The coordinator auctions each task. The robot with the lowest bid gets it.
    #[default]
    AuctionBased,
    /// The coordinator makes one plan for all tasks that no robot has begun, and gives each robot its part. It auctions
    /// only tasks that a robot refuses or fails at, and the tasks of teams.
    PlanBased,
}

/// What a settings file leaves out. Witnesses have no default: [`Config::check`] refuses a file that names none.
fn without_witnesses() -> Config {
    let mut config = Config::new(NodeId::default());
    config.witnesses.clear();
    config
}

/// Limits on what a node keeps, sends and does at a time. Each limit must be at least 1, except
/// [`search`](Self::search).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Limits {
    /// The most robots that the coordinator asks to bid on one task. Default: 64.
    ///
    /// If more are able, it asks those that can be there first. If none takes the task, it asks twice as many next
    /// time.
    ///
    /// Where robots choose their tasks themselves, all of them hear of all tasks in a fleet up to this size. In a
    /// larger fleet, the leading witness sends each robot a shortlist of tasks near it.
    pub invited: usize,
    /// The most tasks in the plan of one robot. Default: 32.
    pub plan: usize,
    /// For robots that choose their tasks themselves: the most tasks that a robot bids for at a time. Default: 10.
    pub bundle: usize,
    /// For robots that choose their tasks themselves: how many of its next tasks a robot claims after
    /// [`Config::settle`]. Default: 2. It claims later tasks after [`Config::commit`], unless a
    /// coordinator advises them.
    pub ahead: usize,
    /// Under [`Strategy::Hybrid`]: the most robots in one cell. Default: 16.
    pub cell: usize,
    /// How many rounds a coordinator searches for a better plan, for every 20 new tasks. Default: 500.
    ///
    /// Fewer new tasks count as 20. The search ends after ten rounds for each task of the plan. If tasks wait outside
    /// the plan, it is shorter in proportion. Over time, a coordinator searches at most 250 rounds a second.
    pub search: u64,
    /// The most tasks in one message. Default: 64.
    pub batch: usize,
    /// The most tasks that a coordinator offers at a time, and that a robot keeps as offers. Default: 4,096.
    pub lots: usize,
    /// The most tasks that a witness keeps. Default: 1,000,000. When it is full, it refuses new tasks.
    pub tasks: usize,
    /// The most robots that a witness accepts. Default: 100,000.
    pub robots: usize,
    /// The most bytes of a frame. Default: 65,536. At least 32. The node sends a longer message in pieces, and drops a
    /// longer frame that arrives.
    pub frame: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Limits {
            invited: 64,
            plan: 32,
            bundle: 10,
            ahead: 2,
            cell: 16,
            search: 500,
            batch: 64,
            lots: 4_096,
            tasks: 1_000_000,
            robots: 100_000,
            frame: 64 * 1024,
        }
    }
}

impl Limits {
    /// A piece of this many bytes is half head.
    pub(crate) const LEAST_FRAME: usize = 32;

    /// The most bytes of a message, which may come in pieces.
    pub(crate) fn message(&self) -> usize {
        self.frame.max(2 * Limits::default().frame)
    }

    /// `items` in messages of this many at most, and of as many bytes as a frame may have, if each takes up to `bytes`.
    pub(crate) fn batches<T>(
        &self,
        items: impl IntoIterator<Item = T>,
        bytes: impl Fn(&T) -> usize,
    ) -> Vec<Vec<T>> {
        let (mut batches, mut length) = (Vec::<Vec<T>>::new(), 0);
        for item in items {
            let more = bytes(&item);
            match batches.last_mut() {
                Some(batch) if batch.len() < self.batch && length + more <= self.frame => {
                    batch.push(item);
                    length += more;
                }
                _ => {
                    batches.push(alloc::vec![item]);
                    length = more;
                }
            }
        }
        batches
    }
}

impl Config {
    /// Returns the default settings, with `coordinator` as the only witness. Each field says its default.
    pub fn new(coordinator: NodeId) -> Self {
        Config {
            witnesses: alloc::vec![coordinator],
            successors: Vec::new(),
            edition: 1,
            strategy: Strategy::Centralized,
            objective: Objective::default(),
            scheme: Scheme::Ageing {
                patience: Duration::from_secs(600),
            },
            scheduling: Scheduling::default(),
            rule: Rule::default(),
            room: OrderedFloat(1.75),
            heartbeat: Duration::from_secs(1),
            lease: LeaseTerms::new(Duration::from_secs(5), 0.001).expect("in range"),
            stopping: Duration::from_millis(500),
            suspicion: Duration::from_secs(3),
            degrade: Duration::from_secs(3),
            restore: Duration::from_secs(10),
            keep: Duration::from_secs(3600),
            remember: Duration::from_secs(24 * 3600),
            gather: Duration::from_millis(50),
            auction: Duration::from_secs(1),
            retry: Duration::from_millis(250),
            reoffer: Duration::from_secs(5),
            settle: Duration::from_millis(300),
            commit: Duration::from_secs(5),
            absence: Duration::from_secs(10),
            team_found: Duration::from_secs(30),
            team_there: Duration::from_secs(600),
            attempts: 3,
            refuges: Vec::new(),
            chargers: Vec::new(),
            resources: Vec::new(),
            charge_below: OrderedFloat(0.25),
            charge_to: OrderedFloat(0.9),
            bandwidth: Bandwidth::default(),
            abilities: None,
            limits: Limits::default(),
        }
    }

    /// Checks that the settings are valid and fit together.
    ///
    /// # Errors
    /// If a setting is not valid. The error names the first such setting.
    pub fn check(&self) -> Result<(), Invalid> {
        self.objective
            .check()
            .map_err(|invalid| invalid.within("objective"))?;
        for (field, span) in [
            ("heartbeat", self.heartbeat),
            ("auction", self.auction),
            ("retry", self.retry),
            ("reoffer", self.reoffer),
            ("team_found", self.team_found),
            ("team_there", self.team_there),
        ] {
            if span.is_zero() {
                return Err(Invalid::new(field, Problem::NotPositive(0.0)));
            }
        }
        // Settings that are read from a file or from a witness do not come by `LeaseTerms::new`.
        LeaseTerms::new(self.lease.length(), self.lease.drift())?;
        if self.lease.length() <= self.heartbeat + self.stopping {
            return refuse("lease", "must be longer than heartbeat plus stopping");
        }
        self.check_witnesses()?;
        crate::resource::check(&self.resources)?;
        in_range("room", self.room.0, 1.0, 1e6)?;
        in_range("charge_below", self.charge_below.0, 0.0, 1.0)?;
        in_range("charge_to", self.charge_to.0, self.charge_below.0, 1.0)?;
        let limits = [
            ("limits.invited", self.limits.invited),
            ("limits.plan", self.limits.plan),
            ("limits.bundle", self.limits.bundle),
            ("limits.ahead", self.limits.ahead),
            ("limits.cell", self.limits.cell),
            ("limits.batch", self.limits.batch),
            ("limits.lots", self.limits.lots),
            ("limits.tasks", self.limits.tasks),
            ("limits.robots", self.limits.robots),
            ("limits.frame", self.limits.frame),
            ("attempts", self.attempts as usize),
        ];
        if let Some((field, _)) = limits.into_iter().find(|(_, limit)| *limit == 0) {
            return Err(Invalid::new(field, Problem::NotPositive(0.0)));
        }
        if self.limits.frame < Limits::LEAST_FRAME {
            return refuse(
                "limits.frame",
                "must be at least 32, or no piece of a message fits",
            );
        }
        Ok(())
    }

    /// The places of all chargers, the shared ones first.
    pub(crate) fn docks(&self) -> impl Iterator<Item = Place> {
        let shared = crate::resource::chargers(&self.resources).map(|charger| charger.stops[0]);
        shared.chain(self.chargers.iter().copied())
    }

    /// The places of all chargers that `robot` may use. None for a robot without a battery.
    pub(crate) fn docks_of(&self, robot: &crate::robot::Robot) -> Vec<Place> {
        if robot.battery().is_none() || crate::planted::is(crate::planted::Bug::NoWayBack) {
            return Vec::new();
        }
        let shared = crate::resource::chargers(&self.resources).filter(|charger| charger.admits(robot));
        let shared = shared.map(|charger| charger.stops[0]);
        shared.chain(self.chargers.iter().copied()).collect()
    }

    fn check_witnesses(&self) -> Result<(), Invalid> {
        if self.witnesses.is_empty() {
            return Err(Invalid::new("witnesses", Problem::Empty));
        }
        for (field, set) in [("witnesses", &self.witnesses), ("successors", &self.successors)] {
            at_most(field, set.len(), limits::WITNESSES)?;
            let mut seen = SortedSet::new();
            if let Some(twice) = set.iter().find(|witness| !seen.insert(**witness)) {
                return Err(Invalid::new(field, Problem::Duplicate(twice.to_string())));
            }
        }
        if self.suspicion <= self.heartbeat {
            return refuse("suspicion", "must be longer than heartbeat");
        }
        if self.absence <= self.heartbeat {
            return refuse("absence", "must be longer than heartbeat");
        }
        if self.remember < self.keep {
            return Err(Invalid::new("remember", Problem::Before("end of keep")));
        }
        Ok(())
    }

    /// Returns the witnesses, as a [`Quorum`] that tells which of them are a majority.
    pub fn quorum(&self) -> Quorum {
        Quorum::new(self.edition, &self.witnesses, &self.successors)
    }

    /// The witnesses of these settings.
    pub(crate) fn witness_set(&self) -> Edition {
        Edition {
            number: self.edition,
            witnesses: self.witnesses.clone(),
            successors: self.successors.clone(),
            offered_boot: None,
        }
    }

    pub(crate) fn set_witnesses(&mut self, edition: &Edition) {
        self.edition = edition.number;
        self.witnesses.clone_from(&edition.witnesses);
        self.successors.clone_from(&edition.successors);
    }

    /// Takes the next step of a change of the set of witnesses.
    pub(crate) fn follow(
        &mut self,
        edition: u32,
        witnesses: Vec<NodeId>,
        successors: Vec<NodeId>,
    ) -> Result<(), Invalid> {
        if Some(edition) != self.edition.checked_add(1) {
            return refuse("edition", "must be the next one");
        }
        let begins = self.successors.is_empty() && witnesses == self.witnesses && !successors.is_empty();
        let completes = !self.successors.is_empty() && witnesses == self.successors && successors.is_empty();
        if !begins && !completes {
            return refuse(
                "witnesses",
                "must stay while successors are named, then be the successors",
            );
        }
        (self.edition, self.witnesses, self.successors) = (edition, witnesses, successors);
        Ok(())
    }

    /// Returns whether `node` is a witness, or becomes one in the present change of witnesses.
    pub fn is_witness(&self, node: NodeId) -> bool {
        self.witnesses.contains(&node) || self.successors.contains(&node)
    }

    /// Whether `witness` comes before `other` in the order in which witnesses lead.
    pub(crate) fn ranks_before(&self, witness: NodeId, other: NodeId) -> bool {
        let rank = |node| {
            self.witnesses
                .iter()
                .chain(&self.successors)
                .position(|one| *one == node)
        };
        rank(witness) < rank(other)
    }

    /// How long a robot leaves a task to others that it failed at, after this many failures in all: longer each time.
    pub(crate) fn pause_after(&self, failures: u32) -> Duration {
        self.reoffer * (1 << failures.saturating_sub(1).min(4))
    }

    /// Whether there is one witness and no other.
    pub(crate) fn has_one_witness(&self) -> bool {
        self.witnesses.len() == 1 && self.successors.is_empty()
    }

    /// Returns the settings that the [`ledger`](crate::ledger) needs.
    pub fn rules(&self) -> Rules {
        Rules {
            panel: self.quorum(),
            lease: self.lease,
            heartbeat: self.heartbeat,
            suspicion: self.suspicion,
            retry: self.retry,
            keep: self.keep,
            remember: self.remember,
            tasks: self.limits.tasks,
            batch: self.limits.batch,
        }
    }
}

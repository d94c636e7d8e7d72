//! The result of a placement.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;
use core::time::Duration;

use serde::Serialize;

use super::model::micros;
use super::state::State;
use crate::sorted::SortedMap;

/// For each robot: the planned round trip to each server that it reaches.
type RoundTrips = SortedMap<String, SortedMap<String, Duration>>;

/// Where everything runs, now and after each single fault.
#[derive(Clone, PartialEq, Debug, Serialize)]
pub struct Placement {
    /// One decision for each instance, in the order of the components' names.
    pub decisions: Vec<Decision>,
    /// One fallback for each machine, each link, and each robot without any link.
    pub fallbacks: Vec<Fallback>,
    /// Whether `decisions` are proven to be the best.
    pub optimal: bool,
    #[serde(skip)]
    pub(super) round_trips: RoundTrips,
    /// The longest round trip that each component allows.
    #[serde(skip)]
    pub(super) bounds: SortedMap<String, Duration>,
}

impl Placement {
    /// Returns the fallback for `loss`. `None` means that the site has no such machine or link.
    pub fn fallback(&self, loss: &Loss) -> Option<&Fallback> {
        self.fallbacks
            .iter()
            .find(|fallback| match (&fallback.loss, loss) {
                (Loss::Link(ends), Loss::Link(asked)) => ends.iter().all(|end| asked.contains(end)),
                (known, _) => known == loss,
            })
    }
}

/// Where one instance of a component runs.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
#[non_exhaustive]
pub struct Assignment {
    /// The name of the component.
    pub component: String,
    /// The number of the instance among those of the component, from 1.
    pub instance: usize,
    /// The robot that the instance works for. `None` for a shared component.
    pub robot: Option<String>,
    /// The machine. `None` means that the instance is stopped.
    pub machine: Option<String>,
    /// Whether the reduced version runs.
    pub reduced: bool,
}

impl Assignment {
    pub(super) fn of(state: &State<'_>, index: usize) -> Self {
        let (model, host) = (state.model, state.hosts[index]);
        let instance = &model.instances[index];
        Assignment {
            component: instance.name.into(),
            instance: index - instance.siblings.start + 1,
            robot: instance.robot.map(|robot| model.name(robot).into()),
            machine: host.map(|host| model.name(host.machine).into()),
            reduced: host.is_some_and(|host| host.reduced),
        }
    }

    /// Returns the machine, unless the instance is stopped or runs on its own robot.
    pub fn server(&self) -> Option<&str> {
        self.machine.as_deref().filter(|_| self.machine != self.robot)
    }
}

impl fmt::Display for Assignment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.machine, self.reduced) {
            (None, _) => write!(f, "{} stopped", self.component),
            (Some(machine), false) => write!(f, "{} on {machine}", self.component),
            (Some(machine), true) => write!(f, "{} reduced on {machine}", self.component),
        }
    }
}

/// An assignment with its reasons.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[non_exhaustive]
pub struct Decision {
    /// Where the instance runs.
    #[serde(flatten)]
    pub assignment: Assignment,
    /// Whether the instance is on the robot because it is safety-critical.
    pub critical: bool,
    /// The planned round trip from the robot, in seconds.
    pub round_trip: Option<f64>,
    /// The machines that could be better, each with what rules it out while all other instances stay.
    pub rejected: Vec<(String, Obstacle)>,
}

/// Why an instance cannot run on a machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, thiserror::Error)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Obstacle {
    /// No route leads there from a robot, or from the other end of a flow.
    #[error("no route")]
    NoRoute,
    /// The round trip is above the component's bound.
    #[error("round trip too long")]
    Latency,
    /// The route is less available than the component needs.
    #[error("availability too low")]
    Availability,
    /// The machine has too little left of this field of [`Resources`](super::Resources).
    #[error("not enough {0}")]
    Resource(&'static str),
    /// A link has no room for a flow.
    #[error("not enough bandwidth")]
    Bandwidth,
    /// Another replica of the component runs on that machine.
    #[error("has another replica")]
    Replica,
}

/// A single fault.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Loss {
    /// This machine is down.
    Machine(String),
    /// The link between these machines is down.
    Link([String; 2]),
    /// All links of this robot are down.
    Isolated(String),
}

impl fmt::Display for Loss {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Loss::Machine(machine) => f.write_str(machine),
            Loss::Link([a, b]) => write!(f, "the link from {a} to {b}"),
            Loss::Isolated(robot) => write!(f, "all links of {robot}"),
        }
    }
}

/// What changes after a fault. Robots that the fault does not affect keep their placement.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
#[non_exhaustive]
pub struct Fallback {
    /// The fault for which this fallback is prepared.
    pub loss: Loss,
    /// The new assignment of each instance that changes.
    pub moves: Vec<Assignment>,
}

pub(super) fn decision(state: &mut State<'_>, index: usize) -> Decision {
    let chosen = state.hosts[index];
    let round_trip = chosen.and_then(|host| state.round_trip(index, host.machine).ok());
    let cost = chosen
        .zip(round_trip)
        .map(|(host, round_trip)| state.cost(index, host, round_trip));
    let mut rejected = Vec::new();
    state.set(index, None);
    for host in state.candidates(index) {
        let route = state.round_trip(index, host.machine);
        let is_better = cost.is_none_or(|cost| state.cost(index, host, route.unwrap_or(u64::MAX)) < cost);
        if is_better && let Err(obstacle) = route.and_then(|_| state.fits(index, host)) {
            rejected.push((state.model.name(host.machine).into(), obstacle));
        }
    }
    state.set(index, chosen);
    Decision {
        assignment: Assignment::of(state, index),
        critical: state.model.instances[index].is_critical(),
        round_trip: round_trip.map(|micros| micros as f64 / 1e6),
        rejected,
    }
}

pub(super) fn round_trips(state: &State<'_>) -> RoundTrips {
    let model = state.model;
    let of_robot = |robot: &usize| {
        let servers = model.servers.iter().filter_map(|server| {
            let route = state.network.route(*robot, *server)?;
            Some((
                model.name(*server).into(),
                Duration::from_micros(route.round_trip),
            ))
        });
        (model.name(*robot).into(), servers.collect())
    };
    model.robots.iter().map(of_robot).collect()
}

pub(super) fn bounds(state: &State<'_>) -> SortedMap<String, Duration> {
    let components = state.model.site.components.iter();
    components
        .map(|(name, component)| (name.clone(), Duration::from_micros(micros(component.bound()))))
        .collect()
}

//! Tasks in answers.

use std::collections::BTreeMap;

use fleet_core::ledger::TaskRecord;
use fleet_core::output::Awarded;
use fleet_core::{Cost, Decline, Epoch, Holdup, Phase, RobotId, Waiting};
use fleet_maps::SiteMap;
use serde::{Deserialize, Serialize};

use super::bid_parts::{BidPart, BidRates};
use super::loads::StrandedLoad;
use crate::names;
use crate::tasks::json::Task;

/// A task, and how far it has come.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct TaskState {
    /// What was submitted.
    #[serde(flatten)]
    pub task: Task,
    /// The only robot that may do the task.
    pub only_for: Option<String>,
    /// `submitted`, `open`, `held`, `running`, `done`, `failed` or `cancelled`.
    pub phase: String,
    /// The robot that has the task, or had it last.
    pub robot: Option<String>,
    /// The ownership: its count, and the restart count and name of the node that began it.
    pub epoch: (u32, u32, String),
    /// Why nobody works at the task.
    pub waits: Option<String>,
    /// Why the task has failed.
    pub reason: Option<String>,
    /// When it was submitted, in seconds since 1970.
    pub submitted: f64,
    /// How often a robot has failed at it.
    pub failures: u32,
    /// Whether it is paused.
    pub paused: bool,
    /// How many stops are done, while the task runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stops_done: Option<u32>,
    /// What the robots' bodies have said of their work. [`of`](Self::of) leaves this empty.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub results: Vec<StopResult>,
    /// The loads of the task that are stranded on robots.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stranded: Vec<StrandedLoad>,
}

impl TaskState {
    /// Describes the task of `record`, which `waits` for this reason.
    pub fn of(record: &TaskRecord, waits: Option<&Waiting>, map: Option<&SiteMap>) -> Self {
        let (mut task, state) = (Task::of(&record.task, map), &record.state);
        TaskState {
            only_for: task.robot.take(),
            task,
            phase: state.phase.name().to_owned(),
            robot: state.robot.map(names::robot),
            epoch: epoch(state.epoch),
            waits: waits.map(waiting),
            reason: failure(&state.phase),
            submitted: record.submitted.as_secs_f64(),
            failures: state.failures,
            paused: record.order.paused,
            results: Vec::new(),
            stranded: Vec::new(),
            stops_done: match state.phase {
                Phase::Running(stops) => Some(stops),
                _ => None,
            },
        }
    }
}

/// What a robot's body has said of its work at a stop.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct StopResult {
    /// The number of the stop, from 0.
    pub stop: usize,
    /// What the body has said.
    pub text: String,
}

impl StopResult {
    /// Describes the results that `node` keeps of `task`.
    pub fn all(node: &fleet_core::Node, task: fleet_core::TaskId) -> Vec<Self> {
        let describe = |result: &fleet_core::StopResult| StopResult {
            stop: result.stop(),
            text: result.text().to_owned(),
        };
        node.results(task).iter().map(describe).collect()
    }
}

/// The answer to [`List`](super::List).
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TaskPage<T = TaskState> {
    /// The tasks, in the order of their ids.
    pub tasks: Vec<T>,
    /// Whether more tasks follow.
    #[serde(default)]
    pub more: bool,
    /// Whether the orchestrator leads.
    #[serde(default)]
    pub leads: bool,
    /// All stranded loads, also those of tasks that are not kept any more.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stranded: Vec<StrandedLoad>,
}

/// The answer to [`Explain`](super::Explain).
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Explanation {
    /// The task.
    #[serde(flatten)]
    pub state: TaskState,
    /// Whether the orchestrator leads.
    pub leads: bool,
    /// The latest award, if this orchestrator has held the auction.
    pub award: Option<Award>,
    /// The robots that declined, if the latest auction had no winner.
    pub unsold: Option<Vec<Declined>>,
}

/// How a task went to its robot.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Award {
    /// The winner.
    pub robot: String,
    /// The ownership that began, as in [`TaskState::epoch`].
    pub epoch: (u32, u32, String),
    /// The winner's price.
    pub cost: f64,
    /// The next best price.
    pub second: Option<f64>,
    /// When the auction began, in seconds since 1970.
    pub opened: f64,
    /// All bids.
    pub bids: Vec<Bid>,
    /// The robots that declined.
    pub declined: Vec<Declined>,
    /// The robots that did not answer.
    pub silent: Vec<String>,
    /// What the winner has added by itself. An award by the plan has this too, and no bids.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub own: Option<OwnTerm>,
}

impl Award {
    /// Describes an award.
    pub fn of(award: &Awarded) -> Self {
        Award {
            robot: names::robot(award.robot),
            epoch: epoch(award.epoch),
            cost: award.cost.value(),
            second: award.second.map(Cost::value),
            opened: award.opened.as_secs_f64(),
            bids: award
                .bids
                .iter()
                .map(|(robot, bid)| Bid::of(*robot, bid))
                .collect(),
            declined: award.declined.iter().map(Declined::of).collect(),
            silent: award.silent.iter().copied().map(names::robot).collect(),
            own: None,
        }
    }

    /// Describes an award, and splits each bid into [parts](Bid::parts) by these `rates`.
    pub fn with_parts(award: &Awarded, rates: &BidRates) -> Self {
        let mut described = Award::of(award);
        for (described, (_, bid)) in described.bids.iter_mut().zip(&award.bids) {
            described.parts = rates.parts(&bid.terms);
        }
        described
    }

    /// Adds what [`Event::OwnPrices`](fleet_core::Event::OwnPrices) says of the robots.
    #[must_use]
    pub fn with_own_prices(mut self, prices: &[(RobotId, fleet_core::OwnTerm)]) -> Self {
        let by_name: BTreeMap<_, _> = prices
            .iter()
            .map(|(robot, it)| (names::robot(*robot), it))
            .collect();
        let own = |robot: &String| by_name.get(robot).copied().map(OwnTerm::of);
        self.own = own(&self.robot);
        self.bids.iter_mut().for_each(|bid| bid.own = own(&bid.robot));
        self
    }

    /// Adds what [`Event::Holdups`](fleet_core::Event::Holdups) says of the bids.
    #[must_use]
    pub fn with_holdups(mut self, holdups: &[(RobotId, Holdup)]) -> Self {
        let by_name: BTreeMap<_, _> = holdups
            .iter()
            .map(|(robot, it)| (names::robot(*robot), it))
            .collect();
        for bid in &mut self.bids {
            if let Some(holdup) = by_name.get(&bid.robot) {
                [bid.detour, bid.queue] =
                    [holdup.detour, holdup.queue].map(|it| (it > 0).then_some(f64::from(it)));
            }
        }
        self
    }
}

/// The price of one robot.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Bid {
    /// The robot.
    pub robot: String,
    /// The sum of the terms.
    pub cost: f64,
    /// The terms that are not zero.
    pub terms: BTreeMap<String, f64>,
    /// The same cost for people: the metres, the time until the task is done, and what urgency adds.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub parts: Vec<BidPart>,
    /// The extra metres around closures and stuck robots that the terms include.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detour: Option<f64>,
    /// The seconds in queues at the stops that the terms include.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<f64>,
    /// What the robot has added by itself. The terms include it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub own: Option<OwnTerm>,
}

impl Bid {
    pub(super) fn of(robot: RobotId, bid: &fleet_core::Bid) -> Self {
        let terms = bid.terms.named().into_iter().filter(|(_, value)| *value != 0.0);
        Bid {
            robot: names::robot(robot),
            cost: bid.cost(),
            terms: terms.map(|(name, value)| (name.to_owned(), value)).collect(),
            ..Bid::default()
        }
    }
}

/// What a robot has added to its price by itself.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct OwnTerm {
    /// Its cost for the task.
    pub cost: f64,
    /// How many seconds longer it needs for the task.
    pub time: f64,
    /// How many times as long its drives take.
    pub slowness: f64,
}

impl OwnTerm {
    pub(super) fn of(term: &fleet_core::OwnTerm) -> Self {
        OwnTerm {
            cost: term.cost(),
            time: term.time().as_secs_f64(),
            slowness: term.slowness(),
        }
    }
}

/// A robot that did not bid.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Declined {
    /// The robot.
    pub robot: String,
    /// Why it declined.
    pub reason: String,
}

impl Declined {
    /// Describes why a robot declined.
    pub fn of((robot, decline): &(RobotId, Decline)) -> Self {
        Declined {
            robot: names::robot(*robot),
            reason: decline.describe(&|id| names::name(id.as_u128())),
        }
    }
}

pub(super) fn epoch(epoch: Epoch) -> (u32, u32, String) {
    (epoch.count, epoch.boot, names::node(epoch.issuer))
}

/// Why a task waits, with the names that people know.
pub(super) fn waiting(why: &Waiting) -> String {
    why.describe(&|id| names::name(id.as_u128()))
}

pub(super) fn failure(phase: &Phase) -> Option<String> {
    match phase {
        Phase::Failed(reason) => Some(reason.clone()),
        _ => None,
    }
}

//! The question which robot would do a task, and when.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::question::{Question, Verb};
use super::task::{Bid, Declined, OwnTerm};
use crate::names;

/// Asks the robots what they would bid for a task. Nothing is submitted or reserved.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct GetEstimate {
    /// The task, as [`tasks::task`](crate::tasks::task) reads it. It needs no id.
    pub task: Value,
}

impl GetEstimate {
    /// Creates the question. [`tasks::json`](crate::tasks::json) writes a task.
    pub const fn new(task: Value) -> Self {
        GetEstimate { task }
    }
}

impl Question for GetEstimate {
    type Answer = Estimate;

    fn verb(&self) -> Verb {
        Verb::Estimate
    }

    fn is_best(answer: &Self::Answer) -> bool {
        answer.leads
    }
}

/// What the robots would bid for a task if it were auctioned now. It promises nothing.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct Estimate {
    /// The robot with the lowest bid. Null if no robot can take the task now.
    pub robot: Option<String>,
    /// When that robot would finish the task, in seconds since 1970.
    pub end: Option<f64>,
    /// When the estimate was made, in seconds since 1970.
    pub at: f64,
    /// How many tasks that are at least as urgent have no robot yet. With any, the task may end later.
    pub waiting: usize,
    /// All bids, the lowest first.
    pub bids: Vec<EstimatedBid>,
    /// The robots that cannot take the task now.
    pub declined: Vec<Declined>,
    /// The robots that did not answer.
    pub silent: Vec<String>,
    /// Whether the orchestrator leads.
    pub leads: bool,
}

/// What one robot would bid, beside the tasks that it has.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default)]
#[non_exhaustive]
pub struct EstimatedBid {
    /// The robot and its price.
    #[serde(flatten)]
    pub bid: Bid,
    /// When its work at the first stop would begin, in seconds since 1970.
    pub begin: f64,
    /// When it would finish the task, in seconds since 1970.
    pub end: f64,
}

impl Estimate {
    /// Describes an estimate that was made `at` this time.
    pub fn of(estimate: &fleet_core::Estimate, at: fleet_core::UtcTime) -> Self {
        let describe = |one: &fleet_core::EstimatedBid| EstimatedBid {
            bid: Bid {
                own: one.own.as_ref().map(OwnTerm::of),
                ..Bid::of(one.robot, &one.bid)
            },
            begin: one.begin.as_secs_f64(),
            end: one.end.as_secs_f64(),
        };
        let best = estimate.bids.first();
        Estimate {
            robot: best.map(|best| names::robot(best.robot)),
            end: best.map(|best| best.end.as_secs_f64()),
            at: at.as_secs_f64(),
            waiting: estimate.waiting,
            bids: estimate.bids.iter().map(describe).collect(),
            declined: estimate.declined.iter().map(Declined::of).collect(),
            silent: estimate.silent.iter().copied().map(names::robot).collect(),
            leads: false,
        }
    }
}

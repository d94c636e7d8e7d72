//! The search for a better plan, as a request that another thread or machine can answer.

use alloc::vec::Vec;
use core::fmt;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::replan::{Effort, Routes, Snapshot};
use super::search::{Budget, Rounds};
use crate::ids::RobotId;
use crate::invalid::{Invalid, Problem};
use crate::pricing::valid_slowness;
use crate::sorted::SortedSet;
use crate::travel::Travel;

/// The first byte of an encoded request or reply.
const FORMAT: u8 = 1;
/// That of a request in which robots have own prices. The slowness of each robot and the prices of each task follow it.
const WITH_PRICES: u8 = 2;
/// A scheduler renews no leases, so it can search this many times as long as a coordinator.
const EXTRA_EFFORT: u64 = 4;

/// A coordinator's plan, with everything that a scheduler needs to improve it except the map.
///
/// See [`Node::use_scheduler`](crate::Node::use_scheduler).
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PlanRequest {
    pub(crate) number: u64,
    pub(crate) snapshot: Snapshot,
    /// The robots around which the plan has changed.
    pub(crate) unsearched: SortedSet<RobotId>,
    pub(crate) effort: Effort,
}

/// A scheduler's answer to a [`PlanRequest`], for [`Node::handle_plan`](crate::Node::handle_plan).
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct PlanReply {
    pub(crate) number: u64,
    pub(crate) routes: Routes,
    /// The robots for which the budget did not last.
    pub(crate) unsearched: SortedSet<RobotId>,
}

impl PlanRequest {
    /// Searches for a better plan, one group of neighbouring robots after the other. `travel` must be the coordinator's
    /// map.
    ///
    /// One round of `budget` is one group. The first group is always searched. The coordinator asks again for the groups
    /// that are left.
    pub fn solve<T: Travel + ?Sized>(self, budget: &mut dyn Budget, travel: &mut T) -> PlanReply {
        let (now, mut unsearched) = (self.snapshot.now, self.unsearched);
        let mut plan = self.snapshot.into_plan(travel);
        plan.replan(now, &mut Rounds(0), travel);
        let effort = Effort {
            times: EXTRA_EFFORT,
            ..self.effort
        };
        let mut groups = 0;
        while let Some(middle) = unsearched.first().copied() {
            for robot in plan.search_around(middle, effort, travel).0 {
                unsearched.remove(&robot);
            }
            groups += 1;
            if budget.spent(groups) >= 1.0 {
                break;
            }
        }
        PlanReply {
            number: self.number,
            routes: plan.routes(),
            unsearched,
        }
    }

    /// Returns the request as bytes, to send to another machine.
    pub fn encode(&self) -> Vec<u8> {
        let slowness = Vec::from_iter(self.snapshot.robots.iter().map(|one| one.slowness));
        let prices = Vec::from_iter(self.snapshot.tasks.iter().map(|one| one.prices.clone()));
        match slowness.iter().all(Option::is_none) && prices.iter().all(Option::is_none) {
            true => encode(FORMAT, self),
            false => encode(WITH_PRICES, &(self, slowness, prices)),
        }
    }

    /// Reads what [`encode`](Self::encode) wrote.
    ///
    /// # Errors
    /// If the bytes are damaged, or have another version of the format.
    pub fn decode(bytes: &[u8]) -> Result<Self, Invalid> {
        let (mut request, slowness, prices): (Self, Vec<Option<f64>>, Vec<_>) = match bytes {
            [WITH_PRICES, ..] => decode("request", WITH_PRICES, bytes)?,
            _ => (decode("request", FORMAT, bytes)?, Vec::new(), Vec::new()),
        };
        for (one, slowness) in request.snapshot.robots.iter_mut().zip(slowness) {
            one.slowness = slowness.map(|stated| valid_slowness(stated).into());
        }
        for (one, prices) in request.snapshot.tasks.iter_mut().zip(prices) {
            one.prices = prices;
        }
        request.snapshot.objective.check()?;
        Ok(request)
    }
}

/// Shows only the size, since events get logged and a request may have thousands of tasks.
impl fmt::Debug for PlanRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PlanRequest")
            .field("number", &self.number)
            .field("robots", &self.snapshot.robots.len())
            .field("tasks", &self.snapshot.tasks.len())
            .finish_non_exhaustive()
    }
}

impl PlanReply {
    /// Returns the reply as bytes, to send to another machine.
    pub fn encode(&self) -> Vec<u8> {
        encode(FORMAT, self)
    }

    /// Reads what [`encode`](Self::encode) wrote.
    ///
    /// # Errors
    /// If the bytes are damaged, or have another version of the format.
    pub fn decode(bytes: &[u8]) -> Result<Self, Invalid> {
        decode("reply", FORMAT, bytes)
    }
}

fn encode(format: u8, value: &impl Serialize) -> Vec<u8> {
    postcard::to_extend(value, alloc::vec![format]).expect("plain data is serialisable")
}

fn decode<T: DeserializeOwned>(what: &str, format: u8, bytes: &[u8]) -> Result<T, Invalid> {
    let problem = match bytes {
        [first, body @ ..] if *first == format => match postcard::take_from_bytes(body) {
            Ok((value, [])) => return Ok(value),
            _ => "is damaged",
        },
        _ => "has an unknown format: run the same release as coordinator and scheduler",
    };
    Err(Invalid::new(what, Problem::Other(problem)))
}

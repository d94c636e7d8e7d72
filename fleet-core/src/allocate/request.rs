//! The search for a better plan, as a request that another thread or machine can answer.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::replan::{Effort, Planning, Routes, Snapshot};
use super::search::Budget;
use crate::computation::Computation;
use crate::holdup::Holdups;
use crate::ids::RobotId;
use crate::invalid::{Invalid, Problem};
use crate::pricing::valid_slowness;
use crate::sorted::SortedSet;
use crate::travel::{Meter, Metered, StandIns, Travel};

/// The first byte of an encoded request or reply.
const FORMAT: u8 = 1;
/// That of a request in which robots have own prices. The slowness of each robot and the prices of each task follow it.
const WITH_PRICES: u8 = 2;
/// That of a request while the floor holds robots up. The holdups follow the prices.
const WITH_HOLDUPS: u8 = 3;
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
    #[serde(skip)]
    pub(crate) holdups: Option<Arc<Holdups>>,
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
        let (number, mut unsearched) = (self.number, self.unsearched.clone());
        let effort = Effort {
            times: EXTRA_EFFORT,
            ..self.effort
        };
        let mut planning = PlanRequest { effort, ..self }.begin();
        let mut meter = Meter::default();
        let travel = &mut Metered::new(travel, &mut meter);
        for groups in 1.. {
            planning.finish(travel);
            unsearched.retain(|robot| !planning.searched.contains(robot));
            match unsearched.first() {
                Some(middle) if budget.spent(groups) < 1.0 => planning.then_search_around(*middle, effort),
                _ => break,
            }
        }
        PlanReply {
            number,
            routes: planning.plan.routes(),
            unsearched,
        }
    }

    /// Returns the work on the first group.
    pub(crate) fn begin(self) -> Planning {
        let mut planning = Planning::new(self.snapshot, None, StandIns::of(self.holdups));
        if let Some(middle) = self.unsearched.first() {
            planning.then_search_around(*middle, self.effort);
        }
        planning
    }

    /// Returns the request as bytes, to send to another machine.
    pub fn encode(&self) -> Vec<u8> {
        let slowness = Vec::from_iter(self.snapshot.robots.iter().map(|one| one.slowness));
        let prices = Vec::from_iter(self.snapshot.tasks.iter().map(|one| one.prices.clone()));
        if self.holdups.is_some() {
            encode(WITH_HOLDUPS, &(self, slowness, prices, &self.holdups))
        } else if slowness.iter().any(Option::is_some) || prices.iter().any(Option::is_some) {
            encode(WITH_PRICES, &(self, slowness, prices))
        } else {
            encode(FORMAT, self)
        }
    }

    /// Reads what [`encode`](Self::encode) wrote.
    ///
    /// # Errors
    /// If the bytes are damaged, or have another version of the format.
    pub fn decode(bytes: &[u8]) -> Result<Self, Invalid> {
        let (mut request, slowness, prices): (Self, Vec<Option<f64>>, Vec<_>) = match bytes {
            [WITH_HOLDUPS, ..] => {
                let (request, slowness, prices, holdups) = decode("request", WITH_HOLDUPS, bytes)?;
                (PlanRequest { holdups, ..request }, slowness, prices)
            }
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
    postcard::serialize_with_flavor(value, alloc::vec![format]).expect("plain data is serialisable")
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

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::allocate::search::Rounds;
    use crate::allocate::{RobotInPlan, TaskInPlan};
    use crate::holdup::WayTable;
    use crate::sorted::SortedMap;
    use crate::urgency::{PriorityScheme, Scheme};
    use crate::{Euclidean, Objective, Place, Robot, RobotSpec, Stop, Task, TaskId, TaskSpec, UtcTime};

    /// Returns the robot that a scheduler gives a task to, if the way of the near one is this many metres longer.
    fn planned(metres: u16) -> u128 {
        let (now, [near, stop, far]) = (UtcTime::default(), [0.0, 5.0, 20.0].map(|x| Place::at(x, 0.0)));
        let in_plan = |(id, place)| RobotInPlan {
            robot: Robot::new(RobotSpec::new(RobotId::from_u128(id), place)).unwrap(),
            free: (place, now),
            waits_for_team: false,
            room: 2,
            docks: Vec::new(),
            slowness: None,
            kept_for: None,
        };
        let task = Task::new(TaskSpec::new(TaskId::from_u128(1), vec![Stop::at(stop)])).unwrap();
        let one = TaskInPlan {
            standing: Scheme::FixedClasses.standing(&task, now, now),
            task: Arc::new(task),
            bound: false,
            holder: None,
            barred: SortedSet::new(),
            prices: None,
        };
        let ways = WayTable {
            stops: vec![stop],
            rows: vec![(near, vec![metres]), (far, vec![])],
        };
        let sent = PlanRequest {
            number: 1,
            snapshot: Snapshot {
                now,
                objective: Objective::minisum(),
                group: 10,
                robots: [(1, near), (2, far)].map(in_plan).into(),
                tasks: vec![one],
                routes: Vec::new(),
            },
            unsearched: [RobotId::from_u128(1)].into_iter().collect(),
            effort: Effort {
                rounds: 10,
                new: 1,
                is_draft: true,
                times: 1,
            },
            holdups: Holdups::new(Arc::new(ways), SortedMap::new()),
        };
        let received = PlanRequest::decode(&sent.encode()).unwrap();
        let routes = received.solve(&mut Rounds(1), &mut Euclidean).routes;
        let (robot, _) = routes.iter().find(|(_, tasks)| !tasks.is_empty()).unwrap();
        robot.uuid().as_u128()
    }

    #[test]
    fn a_scheduler_plans_with_the_holdups() {
        assert_eq!([planned(9), planned(11)], [1, 2]);
    }
}

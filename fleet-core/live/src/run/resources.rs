//! Which robot waited for which resource in a run, and when it held it.

use std::collections::BTreeMap;

use fleet_core::resource::{Change, Purpose, Resource};
use fleet_core::{NodeId, RobotId};
use fleet_site::events::ResourceDetails;
use serde::Serialize;
use serde_json::{Value, json};

use crate::report::{Fact, SummaryGroup};

pub(super) struct ResourceLog {
    resources: Vec<ResourceDetails>,
    robots: BTreeMap<NodeId, usize>,
    requests: Vec<Request>,
    open: BTreeMap<(NodeId, Purpose), usize>,
}

/// Who asks for a resource.
#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum User {
    /// The index of a robot of the report.
    Robot(usize),
    /// The name of a robot that the fleet only watches.
    Watched(String),
}

/// Times are seconds from the start.
#[derive(Serialize)]
struct Request {
    robot: User,
    wanted: Vec<String>,
    held: Vec<String>,
    asked: f64,
    granted: Option<f64>,
    ended: Option<f64>,
}

/// How a resource was used. Waits are in seconds, and include those that ended without a grant.
#[derive(Debug, Serialize)]
pub struct ResourceFigures {
    name: String,
    grants: usize,
    /// The share of the capacity that was held.
    utilisation: f64,
    mean_wait: f64,
    longest_wait: f64,
}

impl ResourceLog {
    pub(super) fn new(resources: &[Resource], robots: impl Iterator<Item = RobotId>) -> Self {
        ResourceLog {
            robots: robots.map(RobotId::node).zip(0..).collect(),
            ..ResourceLog::of(resources.iter().map(ResourceDetails::of).collect())
        }
    }

    pub(super) const fn of(resources: Vec<ResourceDetails>) -> Self {
        ResourceLog {
            resources,
            robots: BTreeMap::new(),
            requests: Vec::new(),
            open: BTreeMap::new(),
        }
    }

    /// Ends all requests of a robot that broke down.
    pub(super) fn lose_all(&mut self, now: f64, robot: RobotId) {
        for purpose in [Purpose::Way, Purpose::Charging] {
            self.change(now, (robot.node(), purpose), &Change::Lost);
        }
    }

    pub(super) fn change(&mut self, now: f64, key: (NodeId, Purpose), change: &Change) -> Option<()> {
        match change {
            Change::Waiting(wanted) => {
                let request = self.ask(User::Robot(*self.robots.get(&key.0)?), wanted.clone(), now);
                self.open.insert(key, request);
            }
            Change::Granted(grant) => {
                let held = grant.slots.iter().map(|slot| slot.resource.clone());
                self.grant(*self.open.get(&key)?, held.collect(), now);
            }
            _ => {
                let request = self.open.remove(&key)?;
                self.end(request, now);
            }
        }
        Some(())
    }

    /// Adds a request, and returns its number.
    pub(super) fn ask(&mut self, robot: User, wanted: Vec<String>, now: f64) -> usize {
        self.requests.push(Request {
            robot,
            wanted,
            held: Vec::new(),
            asked: now,
            granted: None,
            ended: None,
        });
        self.requests.len() - 1
    }

    pub(super) fn grant(&mut self, request: usize, held: Vec<String>, now: f64) {
        let request = &mut self.requests[request];
        (request.held, request.granted) = (held, Some(now));
    }

    pub(super) fn end(&mut self, request: usize, now: f64) {
        self.requests[request].ended = Some(now);
    }

    pub(super) fn figures(&self, end: f64) -> Vec<ResourceFigures> {
        let one = |resource: &ResourceDetails| {
            let concerns = |request: &&Request| {
                request
                    .granted
                    .map_or(&request.wanted, |_| &request.held)
                    .contains(&resource.name)
            };
            let requests = || self.requests.iter().filter(concerns);
            let waits: Vec<f64> = requests()
                .map(|it| it.granted.or(it.ended).unwrap_or(end) - it.asked)
                .collect();
            let holds: Vec<f64> = requests()
                .filter_map(|it| Some(it.ended.unwrap_or(end) - it.granted?))
                .collect();
            let sum = |values: &[f64]| values.iter().fold(0.0, |sum, value| sum + value);
            ResourceFigures {
                name: resource.name.clone(),
                grants: holds.len(),
                utilisation: sum(&holds) / (end.max(1e-6) * f64::from(resource.capacity)),
                mean_wait: sum(&waits) / waits.len().max(1) as f64,
                longest_wait: waits.into_iter().fold(0.0, f64::max),
            }
        };
        self.resources.iter().map(one).collect()
    }

    /// What the report's script needs. `None` at a site without resources.
    pub(super) fn story(&self) -> Option<Value> {
        (!self.resources.is_empty()).then(|| json!({ "all": self.resources, "requests": self.requests }))
    }
}

impl ResourceFigures {
    /// Returns the figures of `all` resources in groups of label and value.
    pub fn groups(all: &[ResourceFigures]) -> impl Iterator<Item = SummaryGroup> {
        let group = |title: &str, value: fn(&ResourceFigures) -> String| SummaryGroup {
            title: title.into(),
            rows: all.iter().map(|it| Fact::new(&it.name, value(it))).collect(),
        };
        let groups = [
            group("Resources held", |it| format!("{:.0} %", it.utilisation * 100.0)),
            group("Queued, mean", |it| format!("{:.0} s", it.mean_wait)),
            group("Queued, longest", |it| format!("{:.0} s", it.longest_wait)),
        ];
        groups.into_iter().filter(|group| !group.rows.is_empty())
    }
}

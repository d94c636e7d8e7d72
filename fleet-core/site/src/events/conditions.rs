//! Conditions that last: the health of programs, the use of resources, and rollouts.
//!
//! The log looks at them once a second, and at each step of a rollout. It writes a line when one has changed. Each
//! file begins with all of them.

use std::collections::BTreeMap;

use fleet_core::health::{Level, Status};
use fleet_core::resource::{Kind, Resource, Usage, User};
use fleet_core::rollout::{Outcome, Progress, Rollout, Step};
use fleet_core::{Node, Time};
use serde::{Deserialize, Serialize};

use super::{LogEvent, Names};

/// The health of one program.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Health {
    /// The name of the program.
    pub node: String,
    /// The level of the program as a whole.
    pub level: Level,
    /// The checks that are not OK.
    pub problems: Vec<Problem>,
}

/// A check that is not OK.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
#[allow(missing_docs)] // as in `Status`
pub struct Problem {
    pub check: String,
    pub level: Level,
    pub message: String,
}

/// Describes a resource.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
#[allow(missing_docs)] // as in `Resource`
pub struct ResourceDetails {
    pub name: String,
    pub kind: Kind,
    pub capacity: u32,
    /// Left, bottom, right and top of each.
    pub areas: Vec<[f64; 4]>,
}

/// Who holds a resource, and who waits for it.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ResourceUse {
    /// The name of the resource.
    pub resource: String,
    /// The names of the holders.
    pub holders: Vec<String>,
    /// The queue, from its head. A robot that needs any charger counts for the one that it is planned for.
    pub waiting: Vec<String>,
    /// Those of both lists that the fleet only watches.
    pub watched: Vec<String>,
}

/// How far a rollout is.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
#[allow(missing_docs)] // as in `fleetctl rollout status`
pub struct RolloutState {
    pub version: String,
    pub stage: String,
    pub group: usize,
    pub groups: usize,
    pub reason: String,
}

/// The part of one robot in a rollout.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Update {
    /// The robot.
    pub robot: String,
    /// The version of the rollout.
    pub version: String,
    /// `preparing`, `installing`, `proving`, `going back`, `back`, `stuck`, or the outcome.
    pub state: String,
    /// Whether the robot has failed, refused or timed out.
    pub fault: bool,
}

/// What a condition is about: a kind of line, and a name.
pub(super) type Subject = (&'static str, String);

/// The conditions that a witness knows, before they have names.
#[derive(Debug)]
pub(super) struct Conditions {
    /// Each resource with its holders and its queue.
    resources: Vec<(ResourceDetails, Vec<User>, Vec<User>)>,
    rollout: Option<Rollout>,
}

impl Health {
    /// Creates the health of the program `node` from its checks.
    pub fn new(node: &str, level: Level, checks: &[Status]) -> Self {
        let problem = |check: &Status| Problem {
            check: check.name.clone(),
            level: check.level,
            message: check.message.clone(),
        };
        let problems = checks.iter().filter(|check| check.level != Level::Ok);
        Health {
            node: node.to_owned(),
            level,
            problems: problems.map(problem).collect(),
        }
    }

    fn levels(&self) -> impl Iterator<Item = (&String, Level)> {
        self.problems
            .iter()
            .map(|problem| (&problem.check, problem.level))
    }
}

impl ResourceDetails {
    /// Describes `resource` for a log or a report.
    pub fn of(resource: &Resource) -> Self {
        let areas = resource
            .areas()
            .map(|area| [area.min.x(), area.min.y(), area.max.x(), area.max.y()]);
        ResourceDetails {
            name: resource.name.clone(),
            kind: resource.kind,
            capacity: resource.capacity,
            areas: areas.map(|area| area.map(super::line::rounded)).collect(),
        }
    }
}

impl Conditions {
    pub(super) fn of(node: &Node, now: Time) -> Self {
        let users = |usage: Usage<'_>| {
            let is_charger = usage.resource.kind == Kind::Charger;
            let waiting = usage
                .waiting
                .into_iter()
                .filter(|user| !is_charger || user.turn.is_some() || user.blocked);
            (
                ResourceDetails::of(usage.resource),
                usage.holders,
                waiting.collect(),
            )
        };
        Conditions {
            resources: node.resource_usage(now).map(users).collect(),
            ..Conditions::of_rollout(node)
        }
    }

    pub(super) fn of_rollout(node: &Node) -> Self {
        Conditions {
            resources: Vec::new(),
            rollout: node.rollout().cloned(),
        }
    }

    pub(super) fn entries(self, names: &dyn Names) -> Vec<LogEvent> {
        let mut entries = Vec::new();
        for (details, holders, queue) in self.resources {
            let usage = ResourceUse::of(&details.name, &holders, &queue, names);
            entries.extend([
                LogEvent::Resource(Box::new(details)),
                LogEvent::Usage(Box::new(usage)),
            ]);
        }
        if let Some(rollout) = self.rollout {
            let version = &rollout.artefact.version;
            entries.extend(rollout.robots.iter().filter_map(|(robot, progress)| {
                Some(LogEvent::Update(Box::new(Update {
                    state: state(progress)?.to_owned(),
                    robot: names.robot(*robot),
                    version: version.clone(),
                    fault: progress.is_faulty() || progress.is_stuck(),
                })))
            }));
            entries.push(LogEvent::Rollout(Box::new(RolloutState {
                version: version.clone(),
                stage: rollout.stage.to_string(),
                group: rollout.group + 1,
                groups: rollout.plan.groups.len(),
                reason: rollout.reason,
            })));
        }
        entries
    }
}

impl ResourceUse {
    fn of(resource: &str, holding: &[User], queue: &[User], names: &dyn Names) -> Self {
        let (mut holders, mut waiting, mut watched) = (Vec::new(), Vec::new(), Vec::new());
        for (k, user) in holding.iter().chain(queue).enumerate() {
            let name = user.watched.clone().unwrap_or_else(|| names.node(user.node));
            // Several orchestrators ask for one watched robot.
            if holders.contains(&name) || waiting.contains(&name) {
                continue;
            }
            watched.extend(user.watched.clone());
            match k < holding.len() {
                true => holders.push(name),
                false => waiting.push(name),
            }
        }
        ResourceUse {
            resource: resource.to_owned(),
            holders,
            waiting,
            watched,
        }
    }
}

/// `None` until the rollout has come to the robot.
fn state(progress: &Progress) -> Option<&'static str> {
    Some(match progress.step {
        Step::Idle if progress.is_stuck() => "stuck",
        Step::Idle if progress.outcome == Some(Outcome::Updated) && !progress.has_new => "back",
        Step::Idle => progress.outcome?.name(),
        _ if progress.reverts => "going back",
        Step::Preparing => "preparing",
        Step::Installing => "installing",
        _ => "proving",
    })
}

impl LogEvent {
    /// `None` if the line tells of no condition.
    pub(super) fn subject(&self) -> Option<Subject> {
        Some(match self {
            LogEvent::Health(health) => ("health", health.node.clone()),
            LogEvent::Resource(details) => ("resource", details.name.clone()),
            LogEvent::Usage(usage) => ("usage", usage.resource.clone()),
            LogEvent::Rollout(_) => ("rollout", String::new()),
            LogEvent::Update(update) => ("update", update.robot.clone()),
            _ => return None,
        })
    }

    /// Whether this line does more than repeat the `latest` condition of its subject. If so, it becomes the latest.
    pub(super) fn is_news(&self, latest: &mut BTreeMap<Subject, LogEvent>) -> bool {
        let Some(subject) = self.subject() else {
            return true;
        };
        let is_news = latest.get(&subject).is_none_or(|last| !self.repeats(last));
        if is_news {
            latest.insert(subject, self.clone());
        }
        is_news
    }

    fn repeats(&self, last: &LogEvent) -> bool {
        match (self, last) {
            // The messages have readings, which change all the time.
            (LogEvent::Health(health), LogEvent::Health(last)) => health.levels().eq(last.levels()),
            _ => self == last,
        }
    }
}

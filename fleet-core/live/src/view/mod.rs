//! What a witness knows of its fleet, for the page.

mod alerts;
mod bodies;
mod floor;
mod halts;
mod progress;
mod robots;
mod rollout;
mod tasks;

use std::collections::BTreeMap;

use fleet_core::ledger::TaskRecord;
use fleet_core::{Condition, Node, NodeId, RobotId, Time, UtcTime};
use fleet_site::protocol::ResourceUse;
use fleet_site::retirement::Roster;
use serde_json::Value;

use crate::answer::{Answer, Shape};
use crate::shapes::{Fleet, Witness};
use crate::{Acknowledgements, History, Names, Query, incidents};

/// Answers the page's queries from one witness. An answer takes one pass over the tasks and robots, and changes nothing.
pub struct View<'a> {
    node: &'a Node,
    roster: Roster<'a>,
    now: Time,
    utc: UtcTime,
    history: &'a History,
    names: &'a dyn Names,
}

impl<'a> View<'a> {
    /// Looks at `node` when its own clock shows `now`, and the calendar `utc`.
    pub fn new(node: &'a Node, now: Time, utc: UtcTime, history: &'a History, names: &'a dyn Names) -> Self {
        View {
            node,
            roster: Roster::of(node, now),
            now,
            utc,
            history,
            names,
        }
    }

    /// Answers a query.
    pub fn look(&self, query: &Query) -> Answer {
        Answer(match query {
            Query::Fleet => Shape::Fleet(Box::new(self.fleet())),
            Query::Tasks(filter) => Shape::Tasks(self.tasks(filter)),
            Query::Task(name) => self.task(name).map(Box::new).map_or(Shape::Unknown, Shape::Task),
            Query::Robot(name) => self
                .robot(name)
                .map(Box::new)
                .map_or(Shape::Unknown, Shape::Robot),
            Query::Day => Shape::Day(self.history.day().clone()),
        })
    }

    /// Answers a query in JSON. The answer is `null` if the witness knows no such task or robot.
    pub fn answer(&self, query: &Query) -> Value {
        self.look(query).json()
    }

    fn fleet(&self) -> Fleet {
        let (mut phases, mut active) = (BTreeMap::<&str, usize>::new(), Vec::<&TaskRecord>::new());
        for record in self.node.records() {
            *phases.entry(record.state.phase.name()).or_default() += 1;
            active.extend((!record.state.phase.is_terminal()).then_some(record));
        }
        let witness = |node: &NodeId| Witness {
            name: self.names.node(*node),
            silent: self.node.silent_witnesses().any(|other| other == *node),
            link: None,
        };
        let ids = self.roster.members().map(|member| member.robot().id());
        let conditions: Vec<(RobotId, Condition)> = ids
            .filter_map(|robot| Some((robot, self.node.condition(self.now, robot)?)))
            .collect();
        let floor = self.node.floor(self.now);
        let holders = floor.as_ref().map_or(&[][..], |floor| &floor.holders);
        let findings = self.findings(&active, &conditions, holders);
        let mut fleet = Fleet {
            now: self.utc.as_secs_f64(),
            from: self.names.node(self.node.id()),
            leader: self.leader().map(|leader| self.names.node(leader)),
            strategy: self.node.regime().strategy,
            phases: phases
                .into_iter()
                .map(|(phase, count)| (phase.to_owned(), count))
                .collect(),
            active: active.len(),
            witnesses: self.node.config().witnesses.iter().map(witness).collect(),
            resources: ResourceUse::all(self.node, self.now, |node| self.names.robot(node.robot())),
            floor: floor.as_ref().map(|floor| self.floor(floor)),
            alerts: findings.troubles.iter().map(alerts::plain).collect(),
            findings: Some(findings),
            stranded: self.stranded(),
            committed: self.committed().map(|(task, _)| self.names.task(task)).collect(),
            halts: self.halts(),
            unreported: self.unreported(),
            rollout: self.rollout(),
            robots: self.robots(&active),
            conditions: self.conditions(&conditions),
            retired: Vec::from_iter(self.roster.retired().map(|(robot, _)| self.names.robot(robot))),
            headings: self.headings(),
            next_stops: self.next_stops(active),
            auctions: self.history.latest_auctions(self.names),
            events: self.history.latest_events(self.names),
            ..Fleet::default()
        };
        fleet.incidents = incidents::all(&fleet, &Acknowledgements::default());
        fleet
    }

    fn leader(&self) -> Option<NodeId> {
        self.node
            .leads(self.now)
            .then(|| self.node.id())
            .or(self.node.leader())
    }
}

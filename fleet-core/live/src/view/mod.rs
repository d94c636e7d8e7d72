//! What a witness knows of its fleet, as JSON for the page.

mod alerts;
mod numbers;
pub(crate) mod resources;
mod robots;
mod rollout;
mod tasks;

use std::collections::BTreeMap;

use fleet_core::ledger::TaskRecord;
use fleet_core::{Node, NodeId, Time, UtcTime};
use serde_json::{Value, json};

use crate::{History, Names, Query};
pub(crate) use numbers::position;
use numbers::rounded;

/// Answers the page's queries from one witness. An answer takes one pass over the tasks and robots, and changes nothing.
pub struct View<'a> {
    node: &'a Node,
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
            now,
            utc,
            history,
            names,
        }
    }

    /// Answers a query. The answer is `null` if the witness knows no such task or robot.
    pub fn answer(&self, query: &Query) -> Value {
        match query {
            Query::Fleet => self.fleet(),
            Query::Tasks(filter) => self.tasks(filter),
            Query::Task(name) => self.task(name).into(),
            Query::Robot(name) => self.robot(name).into(),
        }
    }

    fn fleet(&self) -> Value {
        let (mut phases, mut active) = (BTreeMap::<&str, usize>::new(), Vec::<&TaskRecord>::new());
        for record in self.node.records() {
            *phases.entry(record.state.phase.name()).or_default() += 1;
            active.extend((!record.state.phase.is_terminal()).then_some(record));
        }
        let witness = |node: &NodeId| {
            let silent = self.node.silent_witnesses().any(|other| other == *node);
            json!({ "name": self.names.node(*node), "silent": silent })
        };
        let mut fleet = json!({
            "now": self.utc.as_secs_f64(), "from": self.names.node(self.node.id()),
            "leader": self.leader().map(|leader| self.names.node(leader)),
            "strategy": self.node.regime().strategy, "phases": phases, "active": active.len(),
        });
        // Inside `json!` these lists would be copied.
        fleet["witnesses"] = self.node.config().witnesses.iter().map(witness).collect();
        fleet["resources"] =
            resources::resources_json(self.node, self.now, |node| self.names.robot(node.robot()));
        fleet["alerts"] = self.alerts(&active);
        fleet["rollout"] = self.rollout().into();
        fleet["robots"] = self.robots(&active);
        fleet["next_stops"] = self.next_stops(active);
        fleet["auctions"] = self.history.latest_auctions(self.names);
        fleet["events"] = self.history.latest_events(self.names);
        fleet
    }

    fn leader(&self) -> Option<NodeId> {
        self.node
            .leads(self.now)
            .then(|| self.node.id())
            .or(self.node.leader())
    }
}

//! Views of the fleet, from the orchestrator that knows most.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use fleet_core::{Event, NodeId, RobotId, TaskId, Turn};
use fleet_live::{History, Names, Query, Reason, View};
use fleet_maps::SiteMap;
use fleet_zenoh::Handle;
use serde_json::{Value, json};

use super::peers::{Peers, Responder};
use super::{health, schedule};
use crate::health::Board;
use crate::links::{self, Neighbours};
use crate::{names, node};

/// How long the node may take to answer.
const NODE: Duration = Duration::from_secs(2);

/// The history of this orchestrator. Only the node's thread locks it.
#[derive(Clone, Default)]
pub(crate) struct SharedHistory(Arc<Mutex<History>>);

impl SharedHistory {
    pub(crate) fn note(&self, event: &Event) {
        self.lock().note(node::utc(), event);
    }

    fn view(&self, turn: &Turn<'_>, query: &Query) -> Value {
        View::new(turn.node, turn.now, node::utc(), &self.lock(), &SiteNames).answer(query)
    }

    fn lock(&self) -> MutexGuard<'_, History> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The sources of the views.
#[derive(Clone)]
pub(crate) struct Views {
    pub(crate) id: NodeId,
    pub(crate) node: Handle,
    pub(crate) history: SharedHistory,
    pub(crate) board: Board,
    pub(crate) links: Neighbours,
    pub(crate) map: Option<SiteMap>,
    pub(crate) peers: Peers,
}

impl Views {
    /// Answers the other orchestrators.
    pub(super) fn serve(self) -> Result<Responder, String> {
        let (peers, topic) = (self.peers.clone(), format!("page/view/{}", self.id));
        peers.serve(&topic, move |query| {
            self.own(&serde_json::from_slice(query).ok()?).ok()
        })
    }

    /// The leader's view, or this orchestrator's if the leader has none.
    pub(super) fn best(&self, query: &Query) -> Result<Value, String> {
        let (history, asked, id) = (self.history.clone(), query.clone(), self.id);
        // A leader makes its view in the same call, as each call wakes the node's thread.
        let (leader, heard, own) = self.ask(move |turn| {
            let mut heard = turn.node.config().witnesses.clone();
            heard.retain(|node| turn.node.silent_witnesses().all(|silent| silent != *node));
            let leader = turn.node.leader();
            let own = leader
                .is_none_or(|leader| leader == id)
                .then(|| history.view(turn, &asked));
            (leader, heard, own)
        })?;
        let best = own
            .map(|view| self.with_health(query, view))
            .or_else(|| self.of(leader?, query));
        let mut view = best.map_or_else(|| self.own(query), Ok)?;
        match query {
            Query::Task(_) if view["auction"].is_null() && view["robot"].is_string() => {
                // An earlier leader may have held the auction.
                let others = heard.into_iter().filter(|node| Some(*node) != leader);
                let mut auctions = others.filter_map(|node| Some(self.of(node, query)?["auction"].take()));
                view["auction"] = auctions.find(|auction| auction["winner"] == view["robot"]).into();
            }
            Query::Robot(name) if view["silence"].is_null() => {
                if let Some(visits) = SiteNames
                    .robot_id(name)
                    .and_then(|robot| schedule::ask(&self.peers, robot))
                {
                    fleet_live::add_schedule(&mut view, &visits, &SiteNames);
                }
            }
            _ => {}
        }
        if let Some(reason) = self.reason(query, &view) {
            fleet_live::add_reason(&mut view, &reason);
        }
        Ok(view)
    }

    /// Asks the robot of a task that no auction explains.
    fn reason(&self, query: &Query, view: &Value) -> Option<Reason> {
        let Query::Task(task) = query else { return None };
        let robot = SiteNames.robot_id(fleet_live::robot_to_ask(view)?)?;
        schedule::ask_reason(&self.peers, robot, SiteNames.task_id(task)?)
    }

    fn of(&self, orchestrator: NodeId, query: &Query) -> Option<Value> {
        self.peers
            .ask(&format!("page/view/{orchestrator}"), &json!(query))
            .filter(Value::is_object)
    }

    fn own(&self, query: &Query) -> Result<Value, String> {
        let (history, asked) = (self.history.clone(), query.clone());
        let view = self.ask(move |turn| history.view(turn, &asked))?;
        Ok(self.with_health(query, view))
    }

    /// Adds the health reports and the quality of links, which the node does not know.
    fn with_health(&self, query: &Query, mut view: Value) -> Value {
        match query {
            Query::Fleet => {
                health::add_to_fleet(&self.board, &mut view);
                self.add_links(view["witnesses"].as_array_mut().into_iter().flatten());
            }
            Query::Robot(_) if view.is_object() => {
                view["health"] = health::of_robot(&self.board, &view).into();
                self.add_links([&mut view]);
            }
            _ => {}
        }
        view
    }

    fn add_links<'a>(&self, nodes: impl IntoIterator<Item = &'a mut Value>) {
        for node in nodes {
            let id = node["name"].as_str().and_then(|name| names::id(name).ok());
            let report = id.and_then(|id| self.links.report(NodeId::from_u128(id)));
            node["link"] = report.as_ref().map(links::json).into();
        }
    }

    fn ask<R: Send + 'static>(
        &self,
        question: impl FnOnce(&mut Turn<'_>) -> R + Send + 'static,
    ) -> Result<R, String> {
        let answer = self.node.ask(question).wait(NODE);
        answer.map_err(|error| format!("the orchestrator is busy: {error}"))
    }
}

struct SiteNames;

impl Names for SiteNames {
    fn task(&self, task: TaskId) -> String {
        names::task(task)
    }

    fn node(&self, node: NodeId) -> String {
        names::node(node)
    }

    fn task_id(&self, name: &str) -> Option<TaskId> {
        names::id(name).ok().map(TaskId::from_u128)
    }

    fn robot_id(&self, name: &str) -> Option<RobotId> {
        names::id(name).ok().map(RobotId::from_u128)
    }
}

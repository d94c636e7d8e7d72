//! Views of the fleet, from the orchestrator that knows most.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use fleet_core::health::Level;
use fleet_core::{Event, NodeId, RobotId, TaskId, Turn};
use fleet_live::{Answer, History, Names, Query, Reason, View};
use fleet_maps::SiteMap;
use fleet_site::protocol::Health;
use fleet_zenoh::Handle;

use super::peers::{Peers, Responder};
use super::schedule;
use crate::health::Board;
use crate::links::{self, Neighbours};
use crate::names;

/// How long the node may take to answer.
const NODE: Duration = Duration::from_secs(2);

/// The history of this orchestrator. Only the node's thread locks it.
#[derive(Clone, Default)]
pub(crate) struct SharedHistory(Arc<Mutex<History>>);

impl SharedHistory {
    pub(crate) fn note(&self, event: &Event, turn: &Turn<'_>) {
        self.lock().note(turn.utc(), event);
    }

    fn view(&self, turn: &Turn<'_>, query: &Query) -> Answer {
        View::new(turn.node, turn.now, turn.utc(), &self.lock(), &SiteNames).look(query)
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
            Some(self.own(&serde_json::from_slice(query).ok()?).ok()?.json())
        })
    }

    /// The leader's view, or this orchestrator's if the leader has none.
    pub(super) fn best(&self, query: &Query) -> Result<Answer, String> {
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
        // An earlier leader may have held the auction.
        let mut others = heard.into_iter().filter(|node| Some(*node) != leader);
        while view.lacks_auction()
            && let Some(node) = others.next()
        {
            self.of(node, query)
                .into_iter()
                .for_each(|other| view.add_auction(other));
        }
        let robot = view.responsive_robot().and_then(|name| SiteNames.robot_id(name));
        if let Some(visits) = robot.and_then(|robot| schedule::ask(&self.peers, robot)) {
            view.add_schedule(&visits, &SiteNames);
        }
        if let Some(reason) = self.reason(query, &view) {
            view.add_reason(&reason);
        }
        Ok(view)
    }

    /// Asks the robot of a task that no auction explains.
    fn reason(&self, query: &Query, view: &Answer) -> Option<Reason> {
        let Query::Task(task) = query else { return None };
        let robot = SiteNames.robot_id(view.robot_to_ask()?)?;
        schedule::ask_reason(&self.peers, robot, SiteNames.task_id(task)?)
    }

    fn of(&self, orchestrator: NodeId, query: &Query) -> Option<Answer> {
        Answer::read(
            query,
            &self.peers.ask(&format!("page/view/{orchestrator}"), query)?,
        )
    }

    fn own(&self, query: &Query) -> Result<Answer, String> {
        let (history, asked) = (self.history.clone(), query.clone());
        let view = self.ask(move |turn| history.view(turn, &asked))?;
        Ok(self.with_health(query, view))
    }

    /// Adds the health reports and the quality of links, which the node does not know.
    fn with_health(&self, query: &Query, mut view: Answer) -> Answer {
        let named = |mut health: Health| {
            health
                .nodes
                .iter_mut()
                .for_each(|node| node.node = names::readable(&node.node));
            health
        };
        match query {
            Query::Fleet => view.add_health(&named(self.board.answer(|_, level| level != Level::Ok))),
            Query::Robot(name) => {
                let known = names::id(name).map(names::name).unwrap_or_default();
                view.add_health(&named(self.board.answer(|node, _| node == known)));
            }
            _ => {}
        }
        view.add_links(|name| {
            Some(links::quality(
                &self.links.report(NodeId::from_u128(names::id(name).ok()?))?,
            ))
        });
        view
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
        names::shown(task.uuid().as_u128())
    }

    fn node(&self, node: NodeId) -> String {
        names::shown(node.uuid().as_u128())
    }

    fn task_id(&self, name: &str) -> Option<TaskId> {
        names::id(name).ok().map(TaskId::from_u128)
    }

    fn robot_id(&self, name: &str) -> Option<RobotId> {
        names::id(name).ok().map(RobotId::from_u128)
    }
}

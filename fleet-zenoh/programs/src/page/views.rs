//! Views of the fleet, from the orchestrator that knows most.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use fleet_core::{Event, NodeId, Turn};
use fleet_live::{Acknowledgements, Answer, Day, History, Names, Query, Reason, View};
use fleet_maps::SiteMap;
use fleet_site::traffic::SiteRules;
use fleet_zenoh::Handle;

use super::peers::{Peers, Responder};
use super::schedule::{self, Schedules};
use crate::alerts;
use crate::health::Board;
use crate::links::{self, Neighbours};
use crate::names::{self, Shown};
use crate::site::Site;

/// How long the node may take to answer.
const NODE: Duration = Duration::from_secs(2);

/// The history of this orchestrator.
#[derive(Clone)]
pub(crate) struct SharedHistory(Arc<Mutex<History>>);

/// A view as the node's thread makes it.
struct Draft(Answer, Acknowledgements);

impl SharedHistory {
    pub(super) fn after(day: Day) -> Self {
        SharedHistory(Arc::new(Mutex::new(History::after(day))))
    }

    pub(crate) fn note(&self, event: &Event, turn: &Turn<'_>) {
        self.lock().note(turn.utc(), event);
    }

    fn view(&self, turn: &Turn<'_>, query: &Query) -> Draft {
        let view = View::new(turn.node, turn.now, turn.utc(), &self.lock(), &Shown).look(query);
        Draft(view, alerts::acknowledgements(turn.node).unwrap_or_default())
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, History> {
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
    pub(crate) traffic: Option<SiteRules>,
    pub(crate) site: Site,
    pub(crate) peers: Peers,
    pub(crate) schedules: Schedules,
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
    pub(crate) fn best(&self, query: &Query) -> Result<Answer, String> {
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
        if *query == Query::Day {
            // The leader may have been down for a part of the day.
            for node in others.by_ref() {
                let other = if node == id {
                    self.own(query).ok()
                } else {
                    self.of(node, query)
                };
                other.into_iter().for_each(|other| view.add_day(other));
            }
        }
        if let (Query::Fleet, Some(files), Some(present)) = (query, &self.map, self.site.map()) {
            let known: BTreeSet<&str> = files.places().map(|(name, _)| name).collect();
            view.add_places(present.places().filter(|(name, _)| !known.contains(name)));
        }
        view.add_ends(&Shown, |robot| {
            self.schedules.recent(&self.peers, Shown.robot_id(robot)?)
        });
        while view.lacks_auction()
            && let Some(node) = others.next()
        {
            self.of(node, query)
                .into_iter()
                .for_each(|other| view.add_auction(other));
        }
        let robot = view.responsive_robot().and_then(|name| Shown.robot_id(name));
        if let Some(visits) = robot.and_then(|robot| schedule::ask(&self.peers, robot)) {
            view.add_schedule(&visits, &Shown);
            view.add_top_speed(robot.and_then(|robot| schedule::ask_top_speed(&self.peers, robot)));
        }
        if let Some(reason) = self.reason(query, &view) {
            view.add_reason(&reason);
        }
        if let Some(map) = &self.map {
            view.add_levels(map);
        }
        Ok(view)
    }

    /// Asks the robot of a task that no auction explains.
    fn reason(&self, query: &Query, view: &Answer) -> Option<Reason> {
        let Query::Task(task) = query else { return None };
        let robot = Shown.robot_id(view.robot_to_ask()?)?;
        schedule::ask_reason(&self.peers, robot, Shown.task_id(task)?)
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
    fn with_health(&self, query: &Query, Draft(mut view, acknowledgements): Draft) -> Answer {
        match query {
            Query::Fleet => {
                view.add_health(&alerts::unwell(&self.board));
                view.add_acknowledgements(&acknowledgements);
            }
            Query::Robot(name) => {
                let known = names::id(name).map(names::name).unwrap_or_default();
                view.add_health(&alerts::readable(self.board.answer(|node, _| node == known)));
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

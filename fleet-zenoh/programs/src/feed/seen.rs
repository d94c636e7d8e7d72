//! What the node and the request server tell the writer of a feed.

use fleet_core::{Event, TaskId, Turn, UtcTime};
use fleet_site::protocol::TaskEvent;

use super::loads::Carried;
use super::log::Log;
use super::progress::TaskUpdate;
use super::steps::Step;
use super::stored::Stored;
use crate::site::Site;

/// The node lists this many tasks at a time.
const LISTED: usize = 250;

/// Which events a feed has.
///
/// An earlier build gives its readers all entries that it can fetch or open. So the kinds that it does not know have a feed of
/// their own.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    /// Stops, ends and stranded loads: what a reader gets who names no kind.
    Stops,
    /// All kinds.
    History,
}

impl Scope {
    /// The end of the name of its file, and the topic of its entries.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Scope::Stops => "feed",
            Scope::History => "history",
        }
    }
}

pub(super) enum Seen {
    TaskUpdate(TaskUpdate),
    Step(Step),
    Carried(Box<Carried>),
    Order(Box<TaskEvent>),
}

impl Seen {
    pub(super) fn of(event: &Event, turn: &Turn<'_>, scope: Scope) -> Vec<Self> {
        let mut seen = Vec::new();
        if scope == Scope::History {
            seen.extend(Step::of(event, turn).into_iter().map(Seen::Step));
            seen.extend(Carried::of(event, turn.node).map(Box::new).map(Seen::Carried));
        }
        seen.extend(TaskUpdate::of(event, turn.node).map(Seen::TaskUpdate));
        seen
    }

    /// All that the node knows of some tasks from `first` on, for a feed that may have missed events. Also returns the task
    /// that comes next, if there is one.
    pub(super) fn list(turn: &Turn<'_>, scope: Scope, first: Option<TaskId>) -> (Vec<Self>, Option<TaskId>) {
        let (node, mut seen) = (&*turn.node, Vec::new());
        let records = || node.records_from(first.unwrap_or(TaskId::from_u128(0)));
        // A commitment outlasts the record of its task, and one task can have many.
        let mut committed = node
            .stored_commitments_from(first)
            .map(|one| one.task())
            .skip(LISTED);
        let ends = [
            records().nth(LISTED).map(|record| record.task.id()),
            committed.find(|task| *task > first).flatten(),
        ];
        let next = ends.into_iter().flatten().min();
        let wanted = |task: Option<TaskId>| first <= task && (next.is_none() || task < next);
        let records = || records().take_while(|record| wanted(Some(record.task.id())));
        if scope == Scope::History {
            seen.extend(
                records()
                    .flat_map(|record| Step::all(node, record))
                    .map(Seen::Step),
            );
            let commitments = node
                .stored_commitments_from(first)
                .take_while(|one| wanted(one.task()));
            let carried = commitments.filter_map(|one| Carried::known(one, node));
            seen.extend(carried.map(Box::new).map(Seen::Carried));
        }
        let tasks = records().filter_map(|record| TaskUpdate::of_record(node, record));
        // To a node that has just started, all robots seem lost. A leader tells of each stranded load when it takes over.
        let loads = (turn.leads() && node.is_ready()).then(|| node.stranded_loads());
        let loads = loads.into_iter().flatten().filter(|load| wanted(load.task()));
        seen.extend(
            tasks
                .chain(loads.map(Box::new).map(TaskUpdate::Stranded))
                .map(Seen::TaskUpdate),
        );
        (seen, next)
    }

    /// When the task was submitted, or the commitment began.
    pub(super) fn since(&self) -> Option<UtcTime> {
        match self {
            Seen::TaskUpdate(update) => update.since(),
            Seen::Step(step) => step.since,
            Seen::Carried(carried) => Some(carried.since()),
            Seen::Order(_) => None,
        }
    }

    pub(super) fn events(self, log: &Log, site: &Site, at: UtcTime) -> Vec<Stored> {
        let since = self.since();
        let events = match self {
            Seen::TaskUpdate(update) => update.events(log, site, at),
            Seen::Step(step) => vec![step.event(at)],
            Seen::Carried(carried) => carried.events(site, at),
            Seen::Order(event) => vec![*event],
        };
        events
            .into_iter()
            .map(|event| Stored::new(event, since))
            .collect()
    }
}

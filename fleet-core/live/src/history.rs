//! The recent past of a fleet, which a node does not keep: auctions, events and figures.

use std::collections::{BTreeMap, VecDeque};

use fleet_core::output::{Awarded, Reopened};
use fleet_core::{Decline, Event, Node, Phase, RobotId, TaskId, Terms, Time, UtcTime};
use fleet_site::protocol::{BidRates, reopening};

use crate::Names;
use crate::day::{Day, Tally};
use crate::shapes::{self, Decliners, Happening};

/// The history keeps this many auctions. One takes about 1 KB, however large the fleet is.
const AUCTIONS: usize = 5_000;
/// An auction keeps this many bids, and names this many robots for each reason to decline.
const ROBOTS: usize = 10;
/// The overview lists this many auctions, and this many events.
const LATEST: usize = 8;

/// The latest auctions and events, and the figures of the last day. Its memory is bounded.
#[derive(Debug, Default)]
pub struct History {
    auctions: BTreeMap<TaskId, Auction>,
    /// The tasks of these auctions, oldest first.
    order: VecDeque<TaskId>,
    events: VecDeque<(UtcTime, Event)>,
    tally: Tally,
}

#[derive(Debug)]
pub(crate) struct Auction {
    winner: RobotId,
    cost: f64,
    second: Option<f64>,
    pub(crate) opened: UtcTime,
    closed: UtcTime,
    bidders: usize,
    bids: Vec<(RobotId, f64, Terms)>,
    /// The reason, how many robots gave it, and the first of them. Robots without a reason did not answer.
    others: Vec<(Option<Decline>, usize, Vec<RobotId>)>,
}

impl History {
    /// Creates a history that goes on from the figures of an earlier run.
    pub fn after(day: Day) -> Self {
        let mut history = History::default();
        history.tally.day = day;
        history
    }

    /// Adds to the figures what has happened since the last call. Call this once a second, with a witness.
    pub fn count(&mut self, node: &Node, now: Time, utc: UtcTime) {
        self.tally.look(node, now, utc);
    }

    /// Returns the figures of the last day.
    pub const fn day(&self) -> &Day {
        &self.tally.day
    }

    /// Notes an event of a node, if the page shows such events.
    pub fn note(&mut self, at: UtcTime, event: &Event) {
        match event {
            Event::Awarded(award) => self.award(at, award),
            Event::Task {
                reopened: Some(Reopened::Replanned),
                ..
            } => {}
            Event::Task {
                reopened: Some(_), ..
            }
            | Event::Task {
                phase: Phase::Failed(_),
                ..
            }
            | Event::RobotLost(_)
            | Event::Drained(_)
            | Event::Leader(Some(_))
            | Event::WitnessSilent(_)
            | Event::WitnessHeard(_) => {
                self.events.push_front((at, event.clone()));
                self.events.truncate(LATEST);
            }
            _ => {}
        }
    }

    fn award(&mut self, at: UtcTime, award: &Awarded) {
        if self
            .auctions
            .insert(award.task, Auction::new(at, award))
            .is_some()
        {
            self.order.retain(|task| *task != award.task);
        }
        self.order.push_back(award.task);
        if self.order.len() > AUCTIONS
            && let Some(oldest) = self.order.pop_front()
        {
            self.auctions.remove(&oldest);
        }
    }

    /// The auction that gave `task` to `robot`.
    pub(crate) fn auction(&self, task: TaskId, robot: RobotId) -> Option<&Auction> {
        self.auctions.get(&task).filter(|auction| auction.winner == robot)
    }

    pub(crate) fn latest_auctions(&self, names: &dyn Names) -> Vec<shapes::Auction> {
        let brief = |task: &TaskId| shapes::Auction {
            task: Some(names.task(*task)),
            ..self.auctions[task].brief(names)
        };
        self.order.iter().rev().take(LATEST).map(brief).collect()
    }

    pub(crate) fn latest_events(&self, names: &dyn Names) -> Vec<Happening> {
        let line = |(at, event): &(UtcTime, Event)| {
            let (kind, name, text) = describe(event, names)?;
            Some(Happening {
                at: at.as_secs_f64(),
                kind: kind.to_owned(),
                name,
                text,
            })
        };
        self.events.iter().filter_map(line).collect()
    }
}

/// The kind and name of an event's subject, and the rest of the sentence.
fn describe(event: &Event, names: &dyn Names) -> Option<(&'static str, String, String)> {
    Some(match event {
        Event::Task {
            task,
            phase: Phase::Failed(why),
            ..
        } => ("task", names.task(*task), format!("failed: {why}")),
        Event::Task {
            task,
            reopened: Some(why),
            ..
        } => {
            let why = reopening(why);
            ("task", names.task(*task), format!("is open again: {why}"))
        }
        Event::RobotLost(robot) => (
            "robot",
            names.robot(*robot),
            "is silent, and counts as lost".into(),
        ),
        Event::Drained(robot) => ("robot", names.robot(*robot), "is out of service".into()),
        Event::Leader(Some(node)) => ("node", names.node(*node), "leads".into()),
        Event::WitnessSilent(node) => ("node", names.node(*node), "fell silent".into()),
        Event::WitnessHeard(node) => ("node", names.node(*node), "is back".into()),
        _ => return None,
    })
}

impl Auction {
    fn new(closed: UtcTime, award: &Awarded) -> Self {
        let mut bids: Vec<_> = award
            .bids
            .iter()
            .map(|(robot, bid)| (*robot, bid.terms.total(), bid.terms))
            .collect();
        // The winner is kept even if its bid was not among the lowest.
        bids.sort_by(|a, b| {
            (a.0 != award.robot)
                .cmp(&(b.0 != award.robot))
                .then(a.1.total_cmp(&b.1))
        });
        let mut auction = Auction {
            winner: award.robot,
            cost: award.cost.value(),
            second: award.second.map(fleet_core::Cost::value),
            opened: award.opened,
            closed,
            bidders: bids.len(),
            bids: bids[..bids.len().min(ROBOTS)].to_vec(),
            others: Vec::new(),
        };
        award
            .declined
            .iter()
            .for_each(|(robot, why)| auction.count(*robot, Some(why)));
        award.silent.iter().for_each(|robot| auction.count(*robot, None));
        auction
    }

    fn count(&mut self, robot: RobotId, reason: Option<&Decline>) {
        match self
            .others
            .iter_mut()
            .find(|(other, ..)| other.as_ref() == reason)
        {
            Some((_, count, robots)) => {
                *count += 1;
                robots.extend((*count <= ROBOTS).then_some(robot));
            }
            None => self.others.push((reason.cloned(), 1, vec![robot])),
        }
    }

    pub(crate) fn brief(&self, names: &dyn Names) -> shapes::Auction {
        shapes::Auction {
            winner: names.robot(self.winner),
            cost: self.cost,
            second: self.second,
            bidders: self.bidders,
            closed: self.closed.as_secs_f64(),
            ..shapes::Auction::default()
        }
    }

    pub(crate) fn full(&self, names: &dyn Names, rates: &BidRates) -> shapes::Auction {
        let bid = |(robot, cost, terms): &(RobotId, f64, Terms)| {
            (
                names.robot(*robot),
                *cost,
                terms.named().map(|(_, value)| value).into(),
            )
        };
        let reason = |why: &Decline| why.describe(&|id| names.of_node(id.as_u128()));
        let group = |(why, count, robots): &(Option<Decline>, usize, Vec<RobotId>)| Decliners {
            reason: why.as_ref().map(reason),
            total: *count,
            robots: robots.iter().map(|robot| names.robot(*robot)).collect(),
        };
        shapes::Auction {
            opened: Some(self.opened.as_secs_f64()),
            bids: Some(self.bids.iter().map(bid).collect()),
            parts: self.bids.iter().map(|(.., terms)| rates.parts(terms)).collect(),
            left_out: Some(self.bidders - self.bids.len()),
            declined: Some(self.others.iter().map(group).collect()),
            ..self.brief(names)
        }
    }
}

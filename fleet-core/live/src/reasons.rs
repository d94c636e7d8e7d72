//! Why a robot has a task that no auction gave it. Only the robot knows its own bid and its schedule, so a program adds
//! the reason to a [`View`](crate::View)'s answer afterwards.

use std::collections::VecDeque;

use fleet_core::output::Awarded;
use fleet_core::{Cost, Event, Node, Place, Strategy, TaskId, Terms, Travel};
use serde::{Deserialize, Serialize};

use crate::shapes::{Detour, OwnBid, Task};

/// A robot remembers this many choices, and this many tasks that it has started.
const TASKS: usize = 500;

/// What one robot remembers of its latest tasks. Its memory is bounded.
#[derive(Debug, Default)]
pub struct Reasons {
    /// The newest come first, here and below.
    choices: VecDeque<(TaskId, Choice)>,
    started: VecDeque<(TaskId, Detour)>,
}

/// What a robot can say about one of its tasks.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Reason {
    task: TaskId,
    choice: Option<Choice>,
    detour: Option<Detour>,
}

/// The bid with which a robot chose a task itself.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
struct Choice {
    epoch: u32,
    terms: Terms,
    /// The lowest bid that the robot had heard from another one.
    second: Option<f64>,
}

impl Reasons {
    /// Returns whether [`note`](Self::note) needs such events.
    pub const fn needs(event: &Event) -> bool {
        matches!(event, Event::Awarded(_) | Event::Start { stops_done: 0, .. })
    }

    /// Notes an event of a robot's `node`.
    pub fn note(&mut self, event: &Event, node: &Node, travel: &mut dyn Travel) {
        match event {
            Event::Awarded(award) => remember(&mut self.choices, award.task, Choice::of(award, node)),
            // From now on the task shrinks in the schedule, and at last it leaves.
            Event::Start {
                task, stops_done: 0, ..
            } => remember(&mut self.started, task.id(), Detour::of(task.id(), node, travel)),
            _ => {}
        }
    }

    /// Returns what the robot on `node` knows of `task`.
    pub fn of(&self, task: TaskId, node: &Node, travel: &mut dyn Travel) -> Reason {
        Reason {
            task,
            choice: recall(&self.choices, task),
            detour: recall(&self.started, task).or_else(|| Detour::of(task, node, travel)),
        }
    }
}

fn remember<T>(list: &mut VecDeque<(TaskId, T)>, task: TaskId, value: Option<T>) {
    if let Some(value) = value {
        list.push_front((task, value));
        list.truncate(TASKS);
    }
}

fn recall<T: Copy>(list: &VecDeque<(TaskId, T)>, task: TaskId) -> Option<T> {
    list.iter()
        .find_map(|(known, value)| (*known == task).then_some(*value))
}

impl Choice {
    fn of(award: &Awarded, node: &Node) -> Option<Self> {
        // A robot that is a witness also reports the auctions that it holds.
        let sells =
            node.config().witnesses.contains(&node.id()) && node.regime().strategy == Strategy::Centralized;
        match award.bids[..] {
            [(robot, bid)] if robot.node() == node.id() && !sells => Some(Choice {
                epoch: award.epoch.count,
                terms: bid.terms,
                second: award.second.map(Cost::value),
            }),
            _ => None,
        }
    }
}

impl Detour {
    /// `None` if the schedule lacks the task, or a way is missing.
    fn of(task: TaskId, node: &Node, travel: &mut dyn Travel) -> Option<Self> {
        let (robot, visits) = (node.body()?, Vec::from_iter(node.plan()));
        let first = visits.iter().position(|(other, _)| *other == task)?;
        let (before, rest) = visits.split_at(first);
        let (own, after) = rest.split_at(rest.iter().take_while(|(other, _)| *other == task).count());
        let from = before.last().map_or(robot.pose().place, |(_, visit)| visit.place);
        let next = after.first().map(|(_, visit)| visit.place);
        let with = length(from, own.iter().map(|(_, visit)| visit.place).chain(next), travel)?;
        let metres = (with - length(from, next, travel)?).max(0.0);
        let work = own
            .iter()
            .map(|(_, visit)| visit.end.since(visit.begin).as_secs_f64());
        Some(Detour {
            metres,
            seconds: metres / robot.speed() + work.sum::<f64>(),
        })
    }
}

fn length(mut from: Place, places: impl IntoIterator<Item = Place>, travel: &mut dyn Travel) -> Option<f64> {
    let leg = |to| travel.distance(std::mem::replace(&mut from, to), to);
    places.into_iter().map(leg).sum()
}

impl Reason {
    pub(crate) fn add_to(&self, task: &mut Task) {
        // The robot may have chosen the task under an earlier ownership.
        let choice = self.choice.filter(|choice| choice.epoch == task.epoch);
        let rates = task.rates;
        task.choice = Some(choice.map(|Choice { terms, second, .. }| OwnBid {
            cost: terms.total(),
            terms: terms.named().map(|(_, value)| value).into(),
            parts: rates.map(|rates| rates.parts(&terms)).unwrap_or_default(),
            second,
        }));
        task.detour = Some(self.detour);
    }
}

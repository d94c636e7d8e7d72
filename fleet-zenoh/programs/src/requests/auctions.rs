//! The latest auctions, which an orchestrator remembers to explain them.

use std::collections::BTreeMap;

use fleet_core::output::Awarded;
use fleet_core::{Decline, Event, Holdup, OwnTerm, RobotId, TaskId};

/// The oldest auctions give way beyond this many bytes. One auction grows with the fleet.
const BYTES: usize = 8 << 20;

/// How tasks came to their robots, or did not.
#[derive(Default)]
pub(super) struct Auctions {
    /// Each with the number of its latest news.
    by_task: BTreeMap<TaskId, (u64, Box<Auction>)>,
    /// The same tasks, by that number.
    order: BTreeMap<u64, TaskId>,
    news: u64,
    bytes: usize,
}

#[derive(Default)]
pub(super) struct Auction {
    pub(super) award: Option<Awarded>,
    pub(super) holdups: Vec<(RobotId, Holdup)>,
    pub(super) prices: Vec<(RobotId, OwnTerm)>,
    pub(super) declined: Vec<(RobotId, Decline)>,
}

impl Auction {
    fn bytes(&self) -> usize {
        let answers =
            |it: &Awarded| size_of_val(&*it.bids) + size_of_val(&*it.declined) + size_of_val(&*it.silent);
        size_of::<Auction>()
            + self.award.as_ref().map_or(0, answers)
            + size_of_val(&*self.holdups)
            + size_of_val(&*self.prices)
            + size_of_val(&*self.declined)
    }
}

impl Auctions {
    pub(super) fn get(&self, task: TaskId) -> Option<&Auction> {
        self.by_task.get(&task).map(|(_, auction)| &**auction)
    }

    pub(super) fn note(&mut self, event: &Event) {
        match event {
            Event::Awarded(award) => self.change(award.task, |it| {
                *it = Auction {
                    award: Some((**award).clone()),
                    ..Auction::default()
                };
            }),
            Event::Holdups { task, robots } => self.change(*task, |it| it.holdups.clone_from(robots)),
            Event::OwnPrices { task, robots, .. } => self.change(*task, |it| it.prices.clone_from(robots)),
            Event::Unsold { task, declined, .. } => self.change(*task, |it| it.declined.clone_from(declined)),
            _ => {}
        }
    }

    fn change(&mut self, task: TaskId, change: impl FnOnce(&mut Auction)) {
        if let Some((news, known)) = self.by_task.get(&task) {
            self.bytes -= known.bytes();
            self.order.remove(news);
        }
        self.news += 1;
        self.order.insert(self.news, task);
        let (news, auction) = self.by_task.entry(task).or_default();
        *news = self.news;
        change(auction);
        self.bytes += auction.bytes();
        while self.bytes > BYTES
            && let Some((_, oldest)) = self.order.pop_first()
        {
            self.bytes -= self.by_task.remove(&oldest).map_or(0, |(_, it)| it.bytes());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_auctions_give_way_whatever_their_ids() {
        let mut auctions = Auctions::default();
        let declined = vec![(RobotId::from_u128(1), Decline::Unreachable); 50];
        let tasks = Vec::from_iter((1..=20_000).rev().map(TaskId::from_u128));
        let (waiting, others) = tasks.split_last().unwrap();
        for task in others.iter().flat_map(|task| [*task, *waiting]) {
            auctions.change(task, |it| it.declined.clone_from(&declined));
            assert!(auctions.get(task).is_some());
        }
        let kept = Vec::from_iter(
            tasks
                .iter()
                .filter_map(|task| auctions.get(*task).and(Some(*task))),
        );
        let each = auctions.get(TaskId::from_u128(1)).unwrap().bytes();
        assert_eq!(kept, tasks[tasks.len() - BYTES / each..]);
    }
}

//! Lets the caller do the long computations of a node on another thread.

use alloc::boxed::Box;

use crate::computation::Computation;
use crate::sorted::{SortedMap, SortedSet};
use crate::time::Time;
use crate::travel::{HeldUp, Meter, Travel};

/// A long computation of a node, which another thread can do: a plan, a robot's bids or its choice of tasks, the search
/// for a way out of a jam, or the preparation of a roadmap.
///
/// A job owns everything that it reads except the map. [`Node::take_job`](crate::Node::take_job) returns one.
#[derive(Clone, Debug)]
pub struct Job {
    ticket: u64,
    computation: Box<dyn Computation>,
    meter: Meter,
    is_done: bool,
}

impl Job {
    /// Computes for about 10 ms, and returns whether the job is done. `travel` must give the answers of the node's map.
    pub fn advance(&mut self, travel: &mut dyn Travel) -> bool {
        if !self.is_done {
            self.is_done = self
                .computation
                .advance(&mut HeldUp::new(travel, &mut self.meter, None));
        }
        self.is_done
    }

    /// Returns the number by which the node knows the job.
    pub const fn ticket(&self) -> u64 {
        self.ticket
    }

    /// Does all the rest.
    pub(crate) fn finish(mut self, travel: &mut dyn Travel) -> Box<dyn Computation> {
        while !self.advance(travel) {}
        self.computation
    }
}

/// The jobs that the caller has taken.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Loans {
    last_ticket: u64,
    /// By ticket: until when each job that has not come back is awaited.
    deadlines: SortedMap<u64, Time>,
    /// Those that have not come back in time. The next one might not either, so the node lends none until they are back.
    lost: SortedSet<u64>,
}

impl Loans {
    /// Returns the ticket for the next job, unless the node lends none now.
    pub(crate) fn next_ticket(&self) -> Option<u64> {
        self.lost.is_empty().then_some(self.last_ticket + 1)
    }

    pub(crate) fn lend(&mut self, ticket: u64, computation: Box<dyn Computation>, deadline: Time) -> Job {
        self.last_ticket = ticket;
        self.deadlines.insert(ticket, deadline);
        Job {
            ticket,
            computation,
            meter: Meter::default(),
            is_done: false,
        }
    }

    /// Returns the ticket of a job that has not come back in time.
    pub(crate) fn overdue(&self, now: Time) -> Option<u64> {
        let mut deadlines = self.deadlines.iter();
        deadlines.find_map(|(ticket, deadline)| (*deadline <= now).then_some(*ticket))
    }

    /// Waits for a job no longer. It `is_lost` if the node has still needed it.
    pub(crate) fn end(&mut self, ticket: u64, is_lost: bool) {
        self.lost.extend(is_lost.then_some(ticket));
        self.deadlines.remove(&ticket);
    }

    pub(crate) fn take_back(&mut self, ticket: u64) {
        self.lost.remove(&ticket);
        self.deadlines.remove(&ticket);
    }
}
